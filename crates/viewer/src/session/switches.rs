//! The switches of the mechanisms and of traffic, and "Add a node". Each turns on whatever it needs, by ordinary commands.

use ringside_lab::ring::key_count;
use ringside_lab::scenario::Workload;
use ringside_lab::{Command, Duration, EntryKind, NodeId};

use super::Session;
use super::advance::has_reads;
use crate::state::mechanism::Mechanism;

/// The number of keys that a cluster is given before a join, if it has fewer.
const KEYS_FOR_A_JOIN: u64 = 7;

/// The rate at which these keys are written, per second. It leaves slow nodes time for each write.
const WRITES_PER_SECOND: f64 = 100.0;

/// The virtual time in which the last of these writes reaches all its replicas.
const SETTLING: Duration = Duration::from_ms(500);

impl Session {
    pub(super) fn switch_mechanism(&mut self, mechanism: Mechanism, on: bool) {
        self.complete_seek();
        let before = self.lab().cluster().settings().clone();
        if self.execute_user_command(self.switch_command(mechanism, on)).is_ok() {
            self.report_switches(&before, Some(mechanism));
        }
    }

    pub(crate) fn switch_command(&self, mechanism: Mechanism, on: bool) -> Command {
        let mut settings = self.lab().cluster().settings().clone();
        mechanism.switch(&mut settings, on);
        Command::Settings(Box::new(settings))
    }

    /// Switches traffic on or off. A scenario keeps its own workload. Any other run gets a workload that is dense enough
    /// for a share of stale reads in each second.
    pub(super) fn switch_traffic(&mut self, on: bool) {
        self.process_due_events();
        let mut traffic = Workload { on, ..self.lab().workload().clone() };
        if on && !(self.run.scenario.workload.on && has_reads(&traffic)) {
            traffic = Workload {
                on,
                rate: 200.0,
                read_share: 0.75,
                keys: 20,
                clients: 20,
                ..Workload::default()
            };
        }
        if self.execute_user_command(Command::Workload(traffic)).is_ok() && on {
            self.set_playing(true);
        }
    }

    /// Lets the next node join. During a partition, it joins on Ann's side.
    pub(super) fn add_node(&mut self) {
        self.process_due_events();
        let join = Command::Join(NodeId(self.lab().cluster().nodes().count() as u16));
        let before = self.lab().cluster().settings().clone();
        let lacks_keys = key_count(self.lab()) < KEYS_FOR_A_JOIN;
        let other_sides = self.lab().sides().into_iter().skip(1);
        // A challenge counts every command, so the student gives only the one that she has asked for.
        let is_prepared = self.guide.is_in_challenge() || (before.gossip.on && !lacks_keys);
        let first =
            if is_prepared { join.clone() } else { self.switch_command(Mechanism::Gossip, true) };
        if self.execute_user_command(first).is_err() {
            return;
        }
        if !is_prepared {
            if lacks_keys {
                self.add_keys(KEYS_FOR_A_JOIN.saturating_sub(key_count(self.lab())));
            }
            if let Err(error) = self.execute(join) {
                return self.refuse(error.to_string());
            }
        }
        for side in other_sides {
            _ = self.execute(Command::Partition(side));
        }
        self.report_switches(&before, None);
    }

    /// Lets the clients of a workload write this many new keys, and runs until they have.
    pub(crate) fn add_keys(&mut self, count: u64) {
        let before = self.lab().workload().clone();
        let inserts = Workload {
            on: true,
            rate: WRITES_PER_SECOND,
            read_share: 0.0,
            insert_share: 1.0,
            ..Workload::default()
        };
        let started = self.execute(Command::Workload(inserts));
        assert!(started.is_ok(), "the workload is valid");
        let mut begun = 0;
        while begun < count {
            let written = self.lab().entries_written();
            self.run.timeline.step();
            let entries = self.lab().journal(written..u64::MAX);
            begun += entries.filter(|entry| matches!(entry.kind, EntryKind::Invoked { .. })).count()
                as u64;
        }
        let restored = self.execute(Command::Workload(before));
        assert!(restored.is_ok(), "the workload was in force before");
        self.run.timeline.advance_to(self.run.timeline.now() + SETTLING);
    }
}

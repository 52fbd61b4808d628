//! The switches of the mechanisms, "Add a node" and "Start traffic". Each turns on whatever it needs, by ordinary commands.

use ringside_lab::ring::key_count;
use ringside_lab::scenario::Workload;
use ringside_lab::{Command, Duration, EntryKind, NodeId};

use super::Session;
use crate::state::mechanism::Mechanism;

/// The number of keys that a cluster is given before a join, if it has fewer. The opening has as many.
const KEYS_FOR_A_JOIN: u64 = 7;

/// The rate at which these keys are written, per second. It leaves slow nodes time for each write.
const WRITES_PER_SECOND: f64 = 100.0;

/// The virtual time in which the last of these writes reaches all its replicas.
const SETTLING: Duration = Duration::from_ms(500);

impl Session {
    pub(super) fn switch_mechanism(&mut self, mechanism: Mechanism, on: bool) {
        self.complete_seek();
        _ = self.execute_user_command(self.switch_command(mechanism, on));
    }

    pub(crate) fn switch_command(&self, mechanism: Mechanism, on: bool) -> Command {
        let mut settings = self.lab().cluster().settings().clone();
        mechanism.switch(&mut settings, on);
        Command::Settings(Box::new(settings))
    }

    /// Switches on a workload that is dense enough for a share of stale reads in each second.
    pub(super) fn start_traffic(&mut self) {
        let traffic = Workload {
            on: true,
            rate: 200.0,
            read_share: 0.75,
            keys: 20,
            clients: 20,
            ..Workload::default()
        };
        if self.execute_user_command(Command::Workload(traffic)).is_ok() {
            self.set_playing(true);
        }
    }

    /// Lets the next node join. During a partition, it joins on Ann's side.
    pub(super) fn add_node(&mut self) {
        self.process_due_events();
        let join = Command::Join(NodeId(self.lab().cluster().nodes().count() as u16));
        let has_gossip = self.lab().cluster().settings().gossip.on;
        let lacks_keys = key_count(self.lab()) < KEYS_FOR_A_JOIN;
        let other_sides = self.lab().sides().into_iter().skip(1);
        // A challenge counts every command, so the student gives only the one that she has asked for.
        let is_prepared = self.guide.is_in_challenge() || (has_gossip && !lacks_keys);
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

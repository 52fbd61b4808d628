//! The switches of the mechanisms and of traffic, and "Add a node". Each turns on whatever it needs, by ordinary commands.

use ringside_lab::present::{coordinators_under_traffic, filling_traffic, present_traffic};
use ringside_lab::scenario::Workload;
use ringside_lab::story::Picture;
use ringside_lab::views::ring::key_count;
use ringside_lab::{Command, CoordinatorChoice, Duration, EntryKind, NodeId};
use ringside_language::{count, text};
use ringside_sorted::SortedSet;

use super::Session;
use crate::state::mechanism::Mechanism;
use crate::state::view::ViewKind;

/// The number of keys that a cluster is given before a join, if it has fewer.
const KEYS_FOR_A_JOIN: u64 = 7;

/// The virtual time in which the last added key reaches all its replicas.
const SETTLING: Duration = Duration::from_ms(500);

impl Session {
    pub(super) fn switch_mechanism(&mut self, mechanism: Mechanism, on: bool) {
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

    /// Switches the traffic that Settings shows on or off.
    pub(crate) fn switch_traffic(&mut self, on: bool) {
        self.process_due_events();
        self.set_traffic(Workload { on, ..present_traffic(self.lab()) });
    }

    /// Starts or stops some traffic, and gives the clients the coordinators that go with that.
    pub(super) fn set_traffic(&mut self, traffic: Workload) {
        let on = traffic.on;
        let mut choice = if on {
            Some(coordinators_under_traffic(self.lab()))
        } else {
            self.choice_before_traffic()
        };
        choice.take_if(|choice| {
            *choice == self.lab().cluster().coordinator() || self.guide.is_in_challenge()
        });
        let is_switched = match choice {
            Some(choice) => {
                self.execute_user_command(Command::Coordinator(choice)).is_ok()
                    && self.execute(Command::Workload(traffic)).is_ok()
            }
            None => self.execute_user_command(Command::Workload(traffic)).is_ok(),
        };
        if is_switched && on {
            self.set_playing(true);
            // A lesson chooses its own pictures, except while the student practises with nothing hidden.
            let is_free = !self.guide.is_lesson_shown() && self.selection.hidden.is_empty();
            if self.layout.picture_of(ViewKind::Ring) == Picture::OneKey && is_free {
                self.layout.choose_for_its_view(Picture::AllKeys);
            }
        }
        if is_switched && on && choice.is_some() {
            self.add_side_effect(text!("Each client keeps to one node.").to_owned());
        }
    }

    /// Returns how clients chose their coordinators before traffic fixed them, or `None` if it has not. People go on choosing so.
    pub(crate) fn choice_before_traffic(&self) -> Option<CoordinatorChoice> {
        let mut choice = self.run.scenario.cluster.coordinator;
        let mut before_traffic = None;
        let commands = self.lab().commands();
        for (index, (at, command)) in commands.iter().enumerate() {
            if let Command::Coordinator(new) = command {
                let starts_traffic = matches!(commands.get(index + 1), Some((then, Command::Workload(traffic))) if then == at && traffic.on);
                before_traffic =
                    (starts_traffic && *new == CoordinatorChoice::Fixed).then_some(choice);
                choice = *new;
            }
        }
        before_traffic
    }

    /// Lets the next node join. During a partition, it joins on Ann's side.
    pub(super) fn add_node(&mut self) {
        self.process_due_events();
        let join = Command::Join(NodeId(self.lab().cluster().nodes().count() as u16));
        let before = self.lab().cluster().settings().clone();
        let lacking_keys = KEYS_FOR_A_JOIN.saturating_sub(key_count(self.lab()));
        let other_sides = self.lab().sides().into_iter().skip(1);
        // A challenge counts every command, so the student gives only the one that they have asked for.
        let is_prepared = self.guide.is_in_challenge() || (before.gossip.on && lacking_keys == 0);
        let first =
            if is_prepared { join.clone() } else { self.switch_command(Mechanism::Gossip, true) };
        if self.execute_user_command(first).is_err() {
            return;
        }
        if !is_prepared {
            if lacking_keys > 0 {
                self.add_keys(lacking_keys);
            }
            if let Err(error) = self.execute(join) {
                return self.refuse(error.to_string());
            }
        }
        for side in other_sides {
            _ = self.execute(Command::Partition(side));
        }
        self.report_switches(&before, None);
        if !is_prepared && lacking_keys > 0 {
            self.add_side_effect(count!(
                lacking_keys,
                "# key was added first.",
                "# keys were added first."
            ));
        }
    }

    /// Lets the clients of a workload write this many new keys, and runs until they have.
    pub(crate) fn add_keys(&mut self, count: u64) {
        let before = self.lab().workload().clone();
        let filling = filling_traffic(&present_traffic(self.lab()));
        let started = self.execute(Command::Workload(filling));
        assert!(started.is_ok(), "the workload is valid");
        let mut added = SortedSet::new();
        while (added.len() as u64) < count {
            let written = self.lab().entries_written();
            self.run.timeline.step();
            let lab = self.lab();
            for entry in lab.journal(written..u64::MAX) {
                if let EntryKind::Invoked { key, .. } = &entry.kind
                    && lab.cluster().nodes().all(|node| node.disk.get(key).is_none())
                {
                    added.insert(key.position());
                }
            }
        }
        let restored = self.execute(Command::Workload(before));
        assert!(restored.is_ok(), "the workload was in force before");
        self.run.timeline.advance_to(self.run.timeline.now() + SETTLING);
    }
}

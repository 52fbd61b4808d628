//! A run: a scenario with its seed, its cluster in virtual time, and the commands given to it.
//!
//! A run does not depend on its observers. The same scenario, seed and commands give the same journal, however the time
//! is divided into steps.

mod error;
mod execute;
mod formats;
mod journal_words;
mod link;
mod schedule;

pub use error::{CommandError, LinkError};
pub use formats::formats;
pub(crate) use link::FORMAT as LINK_FORMAT;
pub use link::{address, clean_link, has_link};
pub(crate) use schedule::Due;
pub use schedule::Refusal;

use ringside_sim::{Cluster, Regions};
use ringside_sorted::SortedMap;
use ringside_store::{Instant, RequestId};

use crate::scenario::ScenarioError;
use crate::scenario::{Command, Event, LatencyModel, Legs, Load, Scenario, Service};
use crate::words::{Person, Reason};
use journal_words::JournalWords;
use link::Packed;
use schedule::Schedule;

/// A scenario with its seed, and the commands given to it.
#[derive(Clone, Debug)]
pub(crate) struct Run {
    pub(crate) scenario: Scenario,
    pub(crate) cluster: Cluster,
    /// The load, also while it is off.
    pub(crate) load: Load,
    pub(crate) latency: LatencyModel,
    pub(crate) legs: Option<Legs>,
    /// The regions that were set by themselves. If there are none, those of the legs' preset are in force.
    pub(crate) regions: Option<Regions>,
    pub(crate) service: Service,
    /// The commands of the scenario and of plans that are still due.
    pub(crate) schedule: Schedule,
    /// The commands and refusals that the journal describes, as the reader is to read them.
    pub(crate) journal_words: JournalWords,
    /// The user's commands: those that were executed, and those of a link that are still to be repeated.
    commands: Vec<(Instant, Command)>,
    done: usize,
    /// The least R and W that single requests have chosen.
    pub(crate) least_own_r: u16,
    pub(crate) least_own_w: u16,
    /// The command that repeats each person's last request.
    last_requests: SortedMap<Person, Command>,
}

/// A command of the user that a run has executed.
pub(crate) struct ByHand {
    pub(crate) command: Command,
    /// The request of a put, get or delete.
    pub(crate) request: Option<RequestId>,
}

impl Run {
    /// Opens a run at time zero.
    ///
    /// # Errors
    ///
    /// Names the scenario's field that is impossible.
    pub(crate) fn open(scenario: Scenario) -> Result<Self, ScenarioError> {
        let config = scenario.to_config()?;
        let cluster =
            Cluster::new(config).map_err(|error| ScenarioError::new("load", error.reason()))?;
        let events = scenario.events.iter().map(|event| (event.at, event.command.clone()));
        let schedule = Schedule::new(events);
        Ok(Self {
            load: scenario.load.clone(),
            latency: scenario.network.latency.clone(),
            legs: scenario.network.legs.clone(),
            regions: scenario.network.regions,
            service: scenario.cluster.service.clone(),
            scenario,
            cluster,
            schedule,
            commands: Vec::new(),
            journal_words: JournalWords::default(),
            done: 0,
            least_own_r: u16::MAX,
            least_own_w: u16::MAX,
            last_requests: SortedMap::new(),
        })
    }

    /// Opens the run of a link at time zero, with the moment at which the link was copied.
    ///
    /// # Errors
    ///
    /// Refuses a damaged link, one of another format, and one whose run is impossible.
    pub(crate) fn open_link(link: &str) -> Result<(Self, Instant), LinkError> {
        let Packed { scenario, commands, moment } = Packed::unpack(link)?;
        // Nodes that join by the schedule or by a command can be named. The cluster itself refuses a name
        // that is used too early.
        let scheduled = scenario.events.iter().map(|event| &event.command);
        let mut nodes = scheduled.fold(scenario.cluster.nodes, |nodes, it| it.nodes_after(nodes));
        for (index, (at, command)) in commands.iter().enumerate() {
            let within = |error: ScenarioError| error.within(format!("commands[{index}]"));
            command.check(nodes).map_err(within)?;
            scenario.check_type(command).map_err(within)?;
            nodes = command.nodes_after(nodes);
            let before = index.checked_sub(1).map(|before| commands[before].0);
            if before.is_some_and(|before| before > *at) || *at > moment {
                return Err(LinkError::Damaged);
            }
        }
        let run = Self::open(scenario)?;
        Ok((Self { commands, ..run }, moment))
    }

    /// Returns the virtual time.
    pub(crate) const fn now(&self) -> Instant {
        self.cluster.now()
    }

    /// Packs the run up to now into a link's text. If the run was stopped between two events of one instant, the link
    /// leads to the end of that instant.
    pub(crate) fn link(&self) -> Packed {
        let (scenario, commands) = (self.scenario.clone(), self.commands().to_vec());
        Packed { scenario, commands, moment: self.now() }
    }

    /// As [`Run::link`], but with the commands ahead of the present moment. The link leads to `furthest`, or to the
    /// last command if that is later.
    pub(crate) fn whole_link(&self, furthest: Instant) -> Packed {
        let (scenario, commands) = (self.scenario.clone(), self.commands.clone());
        let moment = commands.last().map_or(furthest, |(at, _)| furthest.max(*at));
        Packed { scenario, commands, moment }
    }

    /// Returns a scenario that leads to the present state: the run's own, with the user's commands in its
    /// schedule.
    pub(crate) fn to_scenario(&self) -> Scenario {
        let mut scenario = self.scenario.clone();
        let by_hand = self
            .commands()
            .iter()
            .map(|(at, command)| Event { at: at.since(Instant::ZERO), command: command.clone() });
        // Commands of one instant keep their order: the schedule is first, as it was in the run.
        let (before, more) = (scenario.events.len() as u32, by_hand.len() as u32);
        scenario.events.extend(by_hand);
        for event in &mut scenario.events {
            // Plans of a run are numbered from the end of its schedule.
            if let Command::Cancel(number) = &mut event.command
                && *number >= before
            {
                *number += more;
            }
        }
        scenario.duration = scenario.duration.max(self.now().since(Instant::ZERO));
        scenario
    }

    /// Returns a copy to continue from, with the journal's entries from `first` on.
    pub(crate) fn copy_since(&mut self, first: u64) -> Self {
        // The journal is set aside while the rest is cloned: it is most of a run.
        let journal = std::mem::take(self.cluster.journal_mut());
        let mut copy = self.clone();
        *copy.cluster.journal_mut() = journal.copy_since(first);
        *self.cluster.journal_mut() = journal;
        copy
    }

    /// The user's commands up to now, each with its time.
    pub(crate) fn commands(&self) -> &[(Instant, Command)] {
        &self.commands[..self.done]
    }

    /// The user's commands, including those in the future after a seek to the past.
    pub(crate) fn all_commands(&self) -> &[(Instant, Command)] {
        &self.commands
    }

    /// Replaces the user's commands. Those that have been executed must be the same.
    pub(crate) fn set_commands(&mut self, commands: Vec<(Instant, Command)>) {
        self.commands = commands;
    }

    /// Notes that the user has given a command now. Those that were still to be repeated are discarded.
    pub(crate) fn add_command(&mut self, command: Command) {
        self.commands.truncate(self.done);
        self.commands.push((self.now(), command));
        self.done += 1;
    }

    /// Returns the times of the next command of the schedule and of the user.
    fn due(&self) -> (Option<Instant>, Option<Instant>) {
        let scheduled = self.schedule.next_at();
        let by_hand = self.commands.get(self.done).map(|(at, _)| *at);
        (scheduled, by_hand)
    }

    /// Returns the time of the next command of either.
    pub(crate) fn next_command(&self) -> Option<Instant> {
        let (scheduled, by_hand) = self.due();
        scheduled.into_iter().chain(by_hand).min()
    }

    /// Executes the next command, and returns it if it is one of the user and was not refused. At one instant, the
    /// schedule is before the user.
    pub(crate) fn execute_next(&mut self) -> Option<ByHand> {
        let (scheduled, by_hand) = self.due();
        let is_scheduled = scheduled.is_some_and(|at| by_hand.is_none_or(|by_hand| at <= by_hand));
        let command = if is_scheduled {
            self.schedule.pop()
        } else {
            self.done += 1;
            self.commands.get(self.done - 1).map(|(_, command)| command.clone())
        };
        let command = command?;
        match self.execute(&command) {
            Ok(request) => (!is_scheduled).then_some(ByHand { command, request }),
            Err(error) => {
                self.note_refusal(&command, &error);
                None
            }
        }
    }

    /// Writes into the journal that a command was refused.
    fn note_refusal(&mut self, command: &Command, error: &CommandError) {
        self.cluster.note_refusal(&self.journal_words.write(|| error.to_string()));
        let reason = error.to_string();
        let (at, command) = (self.now(), command.words());
        self.schedule.note_refusal(Refusal { at, command, reason });
    }
}

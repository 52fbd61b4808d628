//! A run: a scenario with its seed, its cluster in virtual time, and the commands given to it.
//!
//! A command has one of two sources:
//!
//! - A *scheduled* command waits in the `Schedule` until its time. It is one of the scenario's events, or a command
//!   that the user has *planned* for a later time.
//! - A *user command* is executed as soon as the user gives it, and is recorded with its time. After the user *rewinds*
//!   (goes back to an earlier time) or opens a link, the recorded commands are *replayed* as their times are reached.
//!
//! A *link* in this file is a URL that shares a run, not a network link.
//!
//! The same scenario, seed and commands give the same journal, whether time advances in small steps or in large steps.

mod error;
mod execute;
mod formats;
mod journal_translations;
mod link;
mod schedule;

pub use error::{CommandError, LinkError};
pub use formats::formats;
pub use link::{
    FORMAT as LINK_FORMAT, checksum, clean_link, has_link, pack_bytes, unpack_bytes, url_fragment,
};
pub(crate) use schedule::PlannedCommand;
pub use schedule::Refusal;

use ringside_sim::{Cluster, Regions};
use ringside_sorted::SortedMap;
use ringside_store::{Instant, Operation, Quorum};

use crate::format::{Person, Reason};
use crate::scenario::ScenarioError;
use crate::scenario::{Command, Event, LatencyModel, Legs, Scenario, Service, Workload};
use journal_translations::JournalTranslations;
use link::LinkContent;
use schedule::Schedule;

/// A scenario with its seed, and the commands given to it.
#[derive(Clone, Debug)]
pub(crate) struct Run {
    pub(crate) scenario: Scenario,
    pub(crate) cluster: Cluster,
    /// N, R and W at the start, after the consistency levels have been applied.
    pub(crate) first_quorum: Quorum,
    /// The workload's settings, which are kept while the workload is off.
    pub(crate) workload: Workload,
    pub(crate) latency: LatencyModel,
    /// Separate delays for the four legs of an operation (write, acknowledgement, read and answer), if any are set.
    pub(crate) legs: Option<Legs>,
    /// The regions that were set explicitly. If this is `None` and `legs` is a preset with regions, the preset's
    /// regions apply.
    pub(crate) regions: Option<Regions>,
    /// The time that a node takes per message, and the size of its mailbox.
    pub(crate) service: Service,
    /// The scheduled commands that are still to be executed.
    pub(crate) schedule: Schedule,
    /// The translations of the English texts with which the journal describes planned and refused commands.
    pub(crate) journal_translations: JournalTranslations,
    /// The user's commands with their times. After a rewind, or when a link was just opened, the list includes future
    /// commands that are still to be replayed.
    all_commands: Vec<(Instant, Command)>,
    /// The number of commands at the start of `all_commands` that have been executed.
    executed_count: usize,
    /// The R or W that the latest request has chosen for itself, until the observer of hazards takes it.
    pub(crate) own_quorum: Option<(Operation, u16)>,
    /// For each person (a named client, such as Ann), the command that repeats that person's last request.
    last_requests: SortedMap<Person, Command>,
}

impl Run {
    /// Opens a run at time zero.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub(crate) fn open(scenario: Scenario) -> Result<Self, ScenarioError> {
        scenario.check()?;
        Self::open_valid(scenario)
    }

    /// Like [`Self::open`], for a scenario that is known to be valid.
    pub(crate) fn open_valid(scenario: Scenario) -> Result<Self, ScenarioError> {
        let config = scenario.to_config_unchecked()?;
        // Only the workload can still be invalid at this point. Scenario files call the workload `load`.
        let cluster = Cluster::new(config)
            .map_err(|error| ScenarioError::new("load", error.reason()))?
            .with_clients(scenario.clients)
            .with_time_of_day(scenario.cluster.time_of_day.unwrap_or_default());
        let events = scenario.events.iter().map(|event| (event.at, event.command.clone()));
        let schedule = Schedule::new(events);
        Ok(Self {
            first_quorum: cluster.quorum(),
            workload: scenario.workload.clone(),
            latency: scenario.network.latency.clone(),
            legs: scenario.network.legs.clone(),
            regions: scenario.network.regions,
            service: scenario.cluster.service.clone(),
            scenario,
            cluster,
            schedule,
            all_commands: Vec::new(),
            journal_translations: JournalTranslations::default(),
            executed_count: 0,
            own_quorum: None,
            last_requests: SortedMap::new(),
        })
    }

    /// Opens a link's run at time zero. Also returns the time at which the link was copied.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged, has an unsupported format, or contains an invalid run.
    pub(crate) fn open_link(link: &str) -> Result<(Self, Instant), LinkError> {
        let LinkContent { scenario, commands, copied_at } = LinkContent::unpack(link)?;
        // A command may name a node that joins later, so `node_count` includes the nodes that join through the schedule
        // or through earlier commands. A command that runs before its node has joined passes this check, but the
        // cluster refuses that command during the replay.
        let scheduled = scenario.events.iter().map(|event| &event.command);
        let mut node_count = scheduled.fold(scenario.cluster.nodes, |node_count, command| {
            command.node_count_after(node_count)
        });
        for (index, (at, command)) in commands.iter().enumerate() {
            let add_path = |error: ScenarioError| error.within(format!("commands[{index}]"));
            command.check(node_count).map_err(add_path)?;
            // Checks that a request fits the type of its key, which may be a counter or a set.
            scenario.check_type(command).map_err(add_path)?;
            node_count = command.node_count_after(node_count);
            // The commands must be in order of time, and none may be later than the time at which the link was copied.
            let previous_at = index.checked_sub(1).map(|previous| commands[previous].0);
            if previous_at.is_some_and(|previous_at| previous_at > *at) || *at > copied_at {
                return Err(LinkError::Damaged);
            }
        }
        let run = Self::open(scenario)?;
        Ok((Self { all_commands: commands, ..run }, copied_at))
    }

    /// Returns the virtual time.
    pub(crate) const fn now(&self) -> Instant {
        self.cluster.now()
    }

    /// Returns the content of a link to the run up to now. If the run was stopped between two events of one instant,
    /// the link opens at the end of that instant.
    pub(crate) fn link(&self) -> LinkContent {
        let scenario = self.scenario.clone();
        let commands = self.executed_commands().to_vec();
        LinkContent { scenario, commands, copied_at: self.now() }
    }

    /// Like [`Run::link`], but includes future commands. `furthest` is the latest time that the run reached before any
    /// rewind. The link opens at that time, or at the last command if that is later.
    pub(crate) fn link_with_future_commands(&self, furthest: Instant) -> LinkContent {
        let scenario = self.scenario.clone();
        let commands = self.all_commands.clone();
        let opens_at = commands.last().map_or(furthest, |(at, _)| furthest.max(*at));
        LinkContent { scenario, commands, copied_at: opens_at }
    }

    /// Returns a scenario that reproduces the run up to `until`: the run's scenario with the user's `commands` added to
    /// its schedule.
    pub(crate) fn to_scenario(&self, commands: &[(Instant, Command)], until: Instant) -> Scenario {
        let mut scenario = self.scenario.clone();
        let user_events = commands
            .iter()
            .map(|(at, command)| Event { at: at.since(Instant::ZERO), command: command.clone() });
        // Commands at the same instant keep their order: scheduled commands come first, as they did in the run.
        let scheduled_count = scenario.events.len() as u32;
        let user_count = user_events.len() as u32;
        scenario.events.extend(user_events);
        for event in &mut scenario.events {
            // `Cancel` refers to a command by number. The scenario's events are numbered first, and commands planned
            // during the run come after them. Adding events therefore shifts the numbers of the planned commands.
            if let Command::Cancel(number) = &mut event.command
                && *number >= scheduled_count
            {
                *number += user_count;
            }
        }
        scenario.duration = scenario.duration.max(until.since(Instant::ZERO));
        scenario
    }

    /// Returns a clone from which the run can continue. The clone's journal has only the entries from `first_entry` on.
    /// `self` is borrowed mutably, but is unchanged afterwards.
    pub(crate) fn clone_with_journal_from(&mut self, first_entry: u64) -> Self {
        // Take the journal out before cloning, because it is the largest part of a run.
        let journal = std::mem::take(self.cluster.journal_mut());
        let mut copy = self.clone();
        *copy.cluster.journal_mut() = journal.copy_since(first_entry);
        *self.cluster.journal_mut() = journal;
        copy
    }

    /// The user's commands up to now, each with its time.
    pub(crate) fn executed_commands(&self) -> &[(Instant, Command)] {
        &self.all_commands[..self.executed_count]
    }

    /// The user's commands, including the future commands that are still to be replayed.
    pub(crate) fn all_commands(&self) -> &[(Instant, Command)] {
        &self.all_commands
    }

    /// Replaces the user's commands. The commands that were already executed must stay the same.
    pub(crate) fn set_commands(&mut self, commands: Vec<(Instant, Command)>) {
        self.all_commands = commands;
    }

    /// Records a command that the user has just given, and discards the future commands that were still to be replayed.
    pub(crate) fn add_command(&mut self, command: Command) {
        self.all_commands.truncate(self.executed_count);
        self.all_commands.push((self.now(), command));
        self.executed_count += 1;
    }

    /// Returns the time of the next scheduled command and the time of the user's next command.
    fn next_due_times(&self) -> (Option<Instant>, Option<Instant>) {
        let scheduled_at = self.schedule.next_at();
        let user_at = self.all_commands.get(self.executed_count).map(|(at, _)| *at);
        (scheduled_at, user_at)
    }

    /// Returns the time of the next command, whether it comes from the schedule or from the user.
    pub(crate) fn next_command_time(&self) -> Option<Instant> {
        let (scheduled_at, user_at) = self.next_due_times();
        scheduled_at.into_iter().chain(user_at).min()
    }

    /// Executes the next command. At the same instant, scheduled commands come before the user's commands.
    pub(crate) fn execute_next(&mut self) {
        let (scheduled_at, user_at) = self.next_due_times();
        let is_scheduled =
            scheduled_at.is_some_and(|at| user_at.is_none_or(|user_at| at <= user_at));
        let command = if is_scheduled {
            self.schedule.pop()
        } else {
            self.executed_count += 1;
            self.all_commands.get(self.executed_count - 1).map(|(_, command)| command.clone())
        };
        if let Some(command) = command
            && let Err(error) = self.execute(&command)
        {
            self.record_refusal(&command, &error);
        }
    }

    /// Records that a command was refused, both in the journal and in the schedule's list of refusals.
    fn record_refusal(&mut self, command: &Command, error: &CommandError) {
        // The journal gets the error in English, and the list gets it in the user's language.
        self.cluster.note_refusal(&self.journal_translations.record(|| error.to_string()));
        let reason = error.to_string();
        let at = self.now();
        let command = command.describe();
        self.schedule.note_refusal(Refusal { at, command, reason });
    }
}

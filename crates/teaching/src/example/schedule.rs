//! Assigns times to an example's lines. Each line starts after the previous line has ended, so the lines are run to
//! find their times.

use ringside_lab::format::capitalised;
use ringside_lab::scenario::{Event, ExampleText, MAX_EVENTS};
use ringside_lab::settings::Order;
use ringside_lab::{
    Command, Duration, Instant, Interest, Lab, MessageKind, NodeId, RequestId, Scenario,
};
use ringside_language::text;

use super::actions::{Actions, finish};
use super::cast::Cast;
use super::error::{ExampleError, Suggestion};
use super::setup::{Sizes, first_action};
use super::statement::{Parsed, Statement};
use super::{Example, Step};

/// The time between the end of a line and the start of the next.
const GAP: Duration = Duration::from_us(200);
/// The interval at which `wait_until` checks its condition.
const LOOK: Duration = Duration::from_ms(100);
/// The time after which `wait_until` gives up.
const PATIENCE: Duration = Duration::from_secs(120);
/// The maximum number of journal entries in an example's run. Only gossip during long waits comes near this limit.
const MAX_ENTRIES: u64 = 3_000_000;

/// A run that records each command with its time and its source line.
pub(super) struct Scheduler<'script> {
    pub(super) lab: Lab,
    events: Vec<Event>,
    /// The source line of each event in `events`.
    lines: Vec<u32>,
    /// The line that is being run.
    current: Option<&'script Parsed>,
    /// The requests that the next line may have to wait for.
    open: Vec<RequestId>,
}

/// Runs the lines, and returns the scenario with their commands as its events.
pub(super) fn schedule(
    lines: &[Parsed],
    cast: &Cast,
    setup: Scenario,
    text: &str,
) -> Result<Example, ExampleError> {
    let lab =
        Lab::open(setup.clone()).map_err(|error| failure(lines.first(), &error.to_string()))?;
    let mut scheduler = Scheduler {
        lab: lab.for_interest(Interest::Operations),
        events: Vec::new(),
        lines: Vec::new(),
        current: lines.first(),
        open: Vec::new(),
    };
    let mut actions = Actions::new(cast, Sizes::at_start(lines, cast)?);
    let (beginning, later) = lines.split_at(first_action(lines));
    if setup.store.hints.on {
        scheduler.command(Command::HoldHints)?;
    }
    for parsed in beginning {
        scheduler.current = Some(parsed);
        for (key, value) in parsed.statement.starting_values() {
            scheduler
                .command(Command::Preload { key: cast.key(key), value: value.text.clone() })?;
        }
    }
    // Wait out the largest clock lag, so that the starting values have older timestamps than any later write.
    let lag_us = lines.iter().map(|parsed| match parsed.statement {
        Statement::Clock(_, skew) if setup.store.versions.order == Order::LastWriteWins => {
            skew.0.min(0).unsigned_abs()
        }
        _ => 0,
    });
    scheduler.wait(GAP)?;
    scheduler.wait(Duration::from_us(lag_us.max().unwrap_or_default()))?;
    let begins = scheduler.lab.now();

    let mut steps: Vec<Step> = Vec::new();
    let clocks = beginning.iter().filter(|parsed| matches!(parsed.statement, Statement::Clock(..)));
    let played: Vec<&Parsed> = clocks.chain(later).collect();
    for (index, group) in played.chunk_by(|_, next| next.is_meanwhile).enumerate() {
        if index == 0 && group[0].is_meanwhile {
            return Err(group[0].line.correct(
                &group[0].line.tokens[0],
                text!("No action comes before this line."),
                "",
            ));
        }
        scheduler.current = Some(group[0]);
        scheduler.wait(GAP)?;
        actions.prepare(&mut scheduler, group)?;
        let first = steps.len();
        let start = scheduler.lab.now();
        for parsed in group {
            scheduler.current = Some(parsed);
            let sentence = actions.start(&mut scheduler, parsed)?;
            steps.push(Step {
                line: parsed.line.number,
                start,
                end: start,
                is_question: parsed.is_question,
                sentence,
            });
        }
        finish(&mut scheduler, group)?;
        steps[first..].iter_mut().for_each(|step| step.end = scheduler.lab.now());
    }
    scheduler.wait(GAP)?;
    let Scheduler { lab, events, lines: numbers, current, .. } = scheduler;
    let example = Some(ExampleText { text: text.to_owned(), lines: numbers });
    let scenario = Scenario { events, example, duration: lab.now().since_start(), ..setup };
    scenario.check().map_err(|error| failure(current, &error.to_string()))?;
    Ok(Example { scenario, steps, begins })
}

/// Builds the error for a line that the cluster cannot run. `reason` is a clause, which is turned into a sentence.
fn failure(parsed: Option<&Parsed>, reason: &str) -> ExampleError {
    let reason = format!("{}.", capitalised(reason));
    match parsed {
        Some(parsed) => {
            ExampleError { suggestion: Suggestion::Nothing, ..parsed.error(reason, "") }
        }
        None => {
            ExampleError { line: 1, word: String::new(), reason, suggestion: Suggestion::Nothing }
        }
    }
}

impl Scheduler<'_> {
    /// Issues a command now, and records it as part of the current line.
    pub(super) fn command(&mut self, command: Command) -> Result<(), ExampleError> {
        if self.events.len() == MAX_EVENTS {
            return Err(failure(
                self.current,
                &text!(
                    "an example can have up to {MOST_EVENTS} commands",
                    MOST_EVENTS = MAX_EVENTS
                ),
            ));
        }
        let request = self
            .lab
            .command(command.clone())
            .map_err(|error| failure(self.current, &error.to_string()))?;
        self.open.extend(request);
        self.events.push(Event { at: self.lab.now().since_start(), command });
        self.lines.push(self.current.map_or(1, |parsed| parsed.line.number));
        Ok(())
    }

    pub(super) fn wait(&mut self, time: Duration) -> Result<(), ExampleError> {
        self.run_to(self.lab.now() + time)
    }

    fn run_to(&mut self, until: Instant) -> Result<(), ExampleError> {
        if self.lab.advance(until, MAX_ENTRIES.saturating_sub(self.lab.entries_written())) {
            return Ok(());
        }
        Err(failure(
            self.current,
            text!(
                "the example is too long to run, because the nodes gossip all the time; use shorter times or fewer nodes"
            ),
        ))
    }

    /// Runs until all messages have arrived and all requests have ended, except requests that wait for a late message.
    pub(super) fn wait_for_messages(&mut self) -> Result<(), ExampleError> {
        while self.is_busy()
            && let Some(due) = self.lab.cluster().next_due()
        {
            self.run_to(due)?;
        }
        let cluster = self.lab.cluster();
        self.open.retain(|request| cluster.is_waiting_for_delivery(*request));
        Ok(())
    }

    fn is_busy(&self) -> bool {
        let cluster = self.lab.cluster();
        let is_moving = cluster.in_flight().any(|flight| {
            flight.held.is_none()
                && !matches!(flight.kind, MessageKind::Gossip | MessageKind::GossipAnswer)
        });
        // A coordinator asks for hints only at its timeout.
        let may_hint = |request: RequestId| {
            cluster.settings().hints.on
                && cluster
                    .nodes_and_people()
                    .any(|view| view.node.is_some_and(|node| node.is_coordinating(request)))
        };
        let is_open = |request: &RequestId| {
            !cluster.is_waiting_for_delivery(*request)
                && (cluster.deadline(*request).is_some() || may_hint(*request))
        };
        is_moving || self.open.iter().any(is_open)
    }

    /// Runs until a condition holds, for at most two minutes. Returns whether the condition holds.
    pub(super) fn wait_until(
        &mut self,
        holds: &mut dyn FnMut(&Lab) -> bool,
    ) -> Result<bool, ExampleError> {
        let latest = self.lab.now() + PATIENCE;
        while !holds(&self.lab) {
            if self.lab.now() >= latest {
                return Ok(false);
            }
            self.wait(LOOK)?;
        }
        Ok(true)
    }

    /// Runs until each of `nodes` suspects exactly the members that it cannot hear. Does nothing without hinted
    /// handoff.
    pub(super) fn wait_for_detectors(
        &mut self,
        mut nodes: Vec<NodeId>,
    ) -> Result<(), ExampleError> {
        if self.lab.cluster().settings().hints.on {
            self.wait_until(&mut |lab| {
                nodes.retain(|node| !is_detector_right(lab, *node));
                nodes.is_empty()
            })?;
        }
        Ok(())
    }
}

fn is_detector_right(lab: &Lab, id: NodeId) -> bool {
    let cluster = lab.cluster();
    let running =
        cluster.node(id).filter(|view| id.person().is_some() || !view.disk.status().is_gone());
    running.and_then(|view| view.node).is_none_or(|node| {
        node.ring().nodes().iter().all(|peer| {
            let is_heard = cluster.node(*peer).is_some_and(|view| view.up)
                && !cluster.cuts().contains(&(*peer, id));
            node.believes_up(*peer) == is_heard
        })
    })
}

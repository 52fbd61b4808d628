//! Assigns times to the lines of a typed example. Each line starts when the previous line has ended. The only way to
//! know when a line ends is to simulate it, so this module runs the whole example and records the time of each command.
//!
//! A *typed example* is a short script that a user types. It begins with setup lines, such as `nodes A B C` and
//! `x = v0`. The lines after the setup are its actions.

use ringside_lab::format::capitalised;
use ringside_lab::scenario::{Event, ExampleText, MAX_EVENTS};
use ringside_lab::{Command, Interest, Lab, Scenario};
use ringside_language::text;
use ringside_sim::MessageKind;
use ringside_store::{Duration, Instant, NodeId, RequestId};

use super::actions::{ActionRunner, wait_for_group};
use super::cast::Cast;
use super::error::{ExampleError, Suggestion};
use super::setup::{QuorumSizes, first_action_index};
use super::statement::{ParsedLine, Statement};
use super::waits::{self, MAX_ENTRIES, Pace, SlowPart, USUAL_MARGIN};
use super::{Example, ExampleStep};

/// The time between the end of a line and the start of the next.
const LINE_GAP: Duration = Duration::from_us(200);
/// The interval at which `wait_until` checks its condition.
const POLL_INTERVAL: Duration = Duration::from_ms(100);
/// The time after which `wait_until` gives up.
const WAIT_TIMEOUT: Duration = Duration::from_secs(120);

/// Runs an example in a simulated cluster, and records each command with its time and its source line.
pub(super) struct Scheduler<'script> {
    pub(super) lab: Lab,
    pace: Pace,
    has_slowed_wait: bool,
    events: Vec<Event>,
    /// The source line of each event in `events`.
    event_lines: Vec<u32>,
    /// The line that is being run.
    current_line: Option<&'script ParsedLine>,
    /// The requests that have begun and are not yet known to have ended. The next line may have to wait for them.
    open_requests: Vec<RequestId>,
}

/// Runs the lines, starting from `base_scenario`. Returns the compiled example, whose scenario has the lines'
/// commands as timed events. `cast` holds the names that the example uses, and `text` is the example's source text.
pub(super) fn schedule(
    lines: &[ParsedLine],
    cast: &Cast,
    base_scenario: &Scenario,
    text: &str,
    first_pace: Pace,
) -> Result<Example, ExampleError> {
    let lab = Lab::open(base_scenario.clone())
        .map_err(|error| run_error(lines.first(), &error.to_string()))?;
    let new_scheduler = |pace| Scheduler {
        // Turn off the observers that are not about operations, which saves time.
        lab: lab.clone().for_interest(Interest::Operations),
        pace,
        has_slowed_wait: false,
        events: Vec::new(),
        event_lines: Vec::new(),
        current_line: lines.first(),
        open_requests: Vec::new(),
    };
    // Slowing changes the digest, so it is only for examples that are otherwise too long.
    if matches!(first_pace, Pace::Usual) && waits::check(lines, base_scenario, Pace::Usual).is_ok()
    {
        let mut scheduler = new_scheduler(Pace::Usual);
        let result = run_lines(&mut scheduler, lines, cast, base_scenario, text);
        if result.is_ok() || scheduler.lab.entries_written() < MAX_ENTRIES {
            return result;
        }
    }
    waits::check(lines, base_scenario, Pace::Slowed)?;
    run_lines(&mut new_scheduler(Pace::Slowed), lines, cast, base_scenario, text)
}

/// Does the work of [`schedule`] with a scheduler whose run has not begun.
fn run_lines<'script>(
    scheduler: &mut Scheduler<'script>,
    lines: &'script [ParsedLine],
    cast: &Cast,
    base_scenario: &Scenario,
    text: &str,
) -> Result<Example, ExampleError> {
    let mut action_runner = ActionRunner::new(cast, QuorumSizes::at_start(lines, cast)?);
    let (setup_lines, action_lines) = lines.split_at(first_action_index(lines));
    if base_scenario.store.hints.on {
        // In an example, hints are delivered only when a `deliver hints` line says so.
        scheduler.command(Command::HoldHints)?;
    }
    for parsed in setup_lines {
        scheduler.current_line = Some(parsed);
        for (key, value) in parsed.statement.starting_values() {
            scheduler.command(Command::Preload {
                key: cast.key_spelling(key),
                value: value.text.clone(),
            })?;
        }
    }
    scheduler.wait(LINE_GAP)?;
    let initial_wait = waits::initial_wait(lines, base_scenario);
    scheduler.pass_time(initial_wait.map_or(Duration::ZERO, |(time, _)| time))?;
    let actions_begin_at = scheduler.lab.now();

    let mut steps: Vec<ExampleStep> = Vec::new();
    // A `clock` line may be part of the setup, but it needs a command, so it runs like an action.
    let clock_lines =
        setup_lines.iter().filter(|parsed| matches!(parsed.statement, Statement::Clock(..)));
    let lines_to_run: Vec<&ParsedLine> = clock_lines.chain(action_lines).collect();
    // A group is one line together with the `meanwhile` lines after it. All lines of a group start at the same time.
    let groups: Vec<_> = lines_to_run.chunk_by(|_, next| next.is_meanwhile).collect();
    for (index, group) in groups.iter().copied().enumerate() {
        if index == 0 && group[0].is_meanwhile {
            return Err(group[0].line.error_with_correction(
                &group[0].line.tokens[0],
                text!("No action comes before this line."),
                "",
            ));
        }
        scheduler.current_line = Some(group[0]);
        scheduler.wait(LINE_GAP)?;
        action_runner.wait_for_detectors(scheduler, group)?;
        let first_step_index = steps.len();
        let start = scheduler.lab.now();
        for parsed in group {
            scheduler.current_line = Some(parsed);
            let sentence = action_runner.start(scheduler, parsed)?;
            steps.push(ExampleStep {
                line: parsed.line.number,
                start,
                end: start,
                is_question: parsed.is_question,
                sentence,
            });
        }
        wait_for_group(scheduler, group, groups.get(index + 1).map(|next| next[0]))?;
        steps[first_step_index..].iter_mut().for_each(|step| step.end = scheduler.lab.now());
    }
    scheduler.wait(LINE_GAP)?;
    let scenario = Scenario {
        events: scheduler.events.clone(),
        example: Some(ExampleText { text: text.to_owned(), lines: scheduler.event_lines.clone() }),
        duration: scheduler.lab.now().since_start(),
        ..base_scenario.clone()
    };
    scenario.check().map_err(|error| run_error(scheduler.current_line, &error.to_string()))?;
    Ok(Example { scenario, steps, actions_begin_at, has_slowed_wait: scheduler.has_slowed_wait })
}

/// Builds the error for a line that the cluster cannot run. `reason` is given in lower case and without a full stop,
/// and is turned into a sentence.
fn run_error(parsed: Option<&ParsedLine>, reason: &str) -> ExampleError {
    if let Some(parsed) = parsed {
        return parsed.run_error(reason);
    }
    let reason = format!("{}.", capitalised(reason));
    ExampleError { line: 1, word: String::new(), reason, suggestion: Suggestion::Nothing }
}

impl Scheduler<'_> {
    /// Issues a command now, and records it as part of the current line.
    pub(super) fn command(&mut self, command: Command) -> Result<(), ExampleError> {
        if self.events.len() == MAX_EVENTS {
            return Err(run_error(
                self.current_line,
                &text!("an example can have up to {MAX_EVENTS} commands"),
            ));
        }
        let request = self
            .lab
            .command(command.clone())
            .map_err(|error| run_error(self.current_line, &error.to_string()))?;
        self.open_requests.extend(request);
        self.events.push(Event { at: self.lab.now().since_start(), command });
        self.event_lines.push(self.current_line.map_or(1, |parsed| parsed.line.number));
        Ok(())
    }

    /// Runs through a wait that the example asks for, which may be long.
    pub(super) fn pass_time(&mut self, duration: Duration) -> Result<(), ExampleError> {
        let end = self.lab.now() + duration;
        let usual = self.lab.cluster().settings().clone();
        if let Some(slow) = SlowPart::of(duration, self.pace).filter(|_| usual.gossip.on) {
            self.has_slowed_wait = true;
            self.wait(USUAL_MARGIN)?;
            self.command(Command::Settings(Box::new(slow.settings(&usual))))?;
            self.wait(slow.length())?;
            self.command(Command::Settings(Box::new(usual)))?;
        }
        self.run_to(end)
    }

    fn wait(&mut self, duration: Duration) -> Result<(), ExampleError> {
        self.run_to(self.lab.now() + duration)
    }

    fn run_to(&mut self, until: Instant) -> Result<(), ExampleError> {
        if self.lab.advance(until, MAX_ENTRIES.saturating_sub(self.lab.entries_written())) {
            return Ok(());
        }
        Err(run_error(self.current_line, waits::too_much_gossip()))
    }

    /// Runs until all messages have arrived and all requests have ended. Does not wait for a request with a `late to`
    /// clause, because that request's messages are held back until a `deliver` line.
    pub(super) fn wait_for_messages(&mut self) -> Result<(), ExampleError> {
        while self.is_busy()
            && let Some(due) = self.lab.cluster().next_due()
        {
            self.run_to(due)?;
        }
        let cluster = self.lab.cluster();
        // Only requests whose messages are held back can still be in progress now.
        self.open_requests.retain(|request| cluster.is_waiting_for_delivery(*request));
        Ok(())
    }

    /// Whether `wait_for_messages` has to keep running. Gossip never ends, so it does not count.
    fn is_busy(&self) -> bool {
        let cluster = self.lab.cluster();
        let has_messages_in_flight = cluster.in_flight().any(|flight| {
            flight.held.is_none()
                && !matches!(flight.kind, MessageKind::Gossip | MessageKind::GossipAnswer)
        });
        // A coordinator creates hints for silent replicas only when the request times out, which may be after the
        // client has its answer. So with hints, a request is in progress for as long as any node still coordinates it.
        let may_create_hints = |request: RequestId| {
            cluster.settings().hints.on
                && cluster
                    .nodes_and_people()
                    .any(|view| view.node.is_some_and(|node| node.is_working_on(request)))
        };
        // A request has a deadline only until it ends.
        let must_wait_for = |request: &RequestId| {
            !cluster.is_waiting_for_delivery(*request)
                && (cluster.deadline(*request).is_some() || may_create_hints(*request))
        };
        has_messages_in_flight || self.open_requests.iter().any(must_wait_for)
    }

    /// Runs until a condition holds, for at most two minutes. Returns whether the condition holds.
    pub(super) fn wait_until(
        &mut self,
        condition: &mut dyn FnMut(&Lab) -> bool,
    ) -> Result<bool, ExampleError> {
        let deadline = self.lab.now() + WAIT_TIMEOUT;
        while !condition(&self.lab) {
            if self.lab.now() >= deadline {
                return Ok(false);
            }
            self.wait(POLL_INTERVAL)?;
        }
        Ok(true)
    }

    /// Runs until the failure detector of each of `nodes` is accurate. Does nothing if hinted handoff is off.
    pub(super) fn wait_for_detectors(
        &mut self,
        mut nodes: Vec<NodeId>,
    ) -> Result<(), ExampleError> {
        if self.lab.cluster().settings().hints.on {
            self.wait_until(&mut |lab| {
                nodes.retain(|node| !is_detector_accurate(lab, *node));
                nodes.is_empty()
            })?;
        }
        Ok(())
    }
}

/// Whether node `id` suspects exactly the ring members that are down or cut off from `id`. Also returns `true` if `id`
/// itself is down or has left the ring.
fn is_detector_accurate(lab: &Lab, id: NodeId) -> bool {
    let cluster = lab.cluster();
    // A person, such as Ann, has a hidden node that coordinates her requests. That node is never a member of the ring,
    // but its detector must be checked too.
    let view =
        cluster.node(id).filter(|view| id.person().is_some() || !view.disk.status().is_gone());
    view.and_then(|view| view.node).is_none_or(|node| {
        node.ring().nodes().iter().all(|peer| {
            let is_reachable = cluster.node(*peer).is_some_and(|view| view.up)
                && !cluster.cuts().contains(&(*peer, id));
            node.believes_up(*peer) == is_reachable
        })
    })
}

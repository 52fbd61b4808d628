//! Diagrams of events, as in Lamport's "Time, Clocks, and the Ordering of Events in a Distributed System" (1978).
//!
//! ```
//! use ringside_teaching::example::{EventDiagram, EventOrder};
//!
//! let diagram = EventDiagram::parse("P1: a b\nP2: c d\nb -> c\na and d?").unwrap();
//! assert_eq!((diagram.events[3].lamport, &diagram.events[3].vector), (4, &vec![2, 2]));
//! assert_eq!(diagram.order(0, 3), EventOrder::Before);
//! ```
//!
//! Every event, also a send or a receive, advances the clocks of its process by one. An event is named by its index in
//! [`EventDiagram::events`].

mod named_messages;
mod parse;
mod timestamps;

use ringside_lab::format::{client_text, first_few, joined};
use ringside_language::text;

use super::error::{ExampleError, Warning, displayed_word, first_names};
use super::line::{check_size_and_characters, normalized};
use super::narration::explain_misplaced;
use super::warnings::MAX_WARNINGS;

/// The maximum number of events that a sentence lists.
const MAX_LISTED_EVENTS: usize = 12;

/// A diagram of events, with their timestamps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventDiagram {
    /// The title, if a line gives one.
    pub title: Option<String>,
    /// The names of the processes, in the order of their lines.
    pub processes: Vec<String>,
    /// The first line of each process.
    process_lines: Vec<u32>,
    /// The events, process by process.
    pub events: Vec<TimedEvent>,
    /// Each message, as the event that sends it and the event that receives it.
    pub messages: Vec<[usize; 2]>,
    /// The questions, in the order of their lines.
    pub questions: Vec<EventQuestion>,
}

/// An event with its timestamps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimedEvent {
    /// The name.
    pub name: String,
    /// The index of its process.
    pub process: usize,
    /// The number of the line that lists the event.
    pub line: u32,
    /// The Lamport timestamp, from 1.
    pub lamport: u32,
    /// The vector timestamp, with an entry for each process.
    pub vector: Vec<u32>,
    /// The previous event of its process.
    previous: Option<usize>,
    /// The events whose messages it receives.
    senders: Vec<usize>,
}

/// A line that asks for the order of two events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventQuestion {
    /// The number of the line.
    pub line: u32,
    /// The two events, as the line names them.
    pub events: [usize; 2],
}

/// The order of one event relative to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum EventOrder {
    /// The first event happened before the second.
    Before,
    /// The second event happened before the first.
    After,
    /// Neither event happened before the other.
    Concurrent,
}

impl EventOrder {
    /// Returns the order as one word.
    pub fn word(self) -> &'static str {
        match self {
            Self::Before => text!("before" in "order of events"),
            Self::After => text!("after" in "order of events"),
            Self::Concurrent => text!("concurrent" in "order of events"),
        }
    }
}

impl TimedEvent {
    /// Formats the vector timestamp: `[2,1,0]`.
    pub fn vector_text(&self) -> String {
        format!("[{}]", joined(&self.vector).replace(' ', ""))
    }

    /// Lists the events that come directly before this one.
    fn predecessors(&self) -> impl Iterator<Item = usize> {
        self.previous.into_iter().chain(self.senders.iter().copied())
    }
}

impl EventDiagram {
    /// Whether a text is meant as a diagram: it has a line for a process, and an arrow line, a `send(m)` or a question
    /// about two events. No valid example or history has such lines.
    pub fn looks_like_diagram(text: &str) -> bool {
        parse::looks_like_diagram(text)
    }

    /// Parses a diagram, and computes its timestamps.
    ///
    /// # Errors
    ///
    /// Returns an error at the first word that cannot be parsed, or at an arrow that closes a cycle.
    pub fn parse(text: &str) -> Result<Self, ExampleError> {
        let text = normalized(text);
        check_size_and_characters(&text)?;
        let (mut diagram, message_lines) =
            parse::parse(&text).map_err(|error| explain_misplaced(error, &text))?;
        timestamps::assign(&mut diagram, &message_lines)?;
        Ok(diagram)
    }

    /// Says in one line how the text was read.
    pub fn summary(&self) -> String {
        let describe = |(process, name): (usize, &String)| {
            let events = self.events.iter().filter(|event| event.process == process);
            let names: Vec<String> = events.map(|event| event.name.clone()).collect();
            format!("{} ({})", displayed_word(name), first_names(&names))
        };
        let processes: Vec<String> = self.processes.iter().enumerate().map(describe).collect();
        text!(
            "Processes: {processes}. Messages: {messages}.",
            processes = first_few(&processes, 6),
            messages = self.messages.len()
        )
    }

    /// Lists the first few words that are accepted, but probably mean something else.
    pub fn warnings(&self) -> Vec<Warning> {
        let about_names = self.events.iter().filter_map(|event| {
            let reason = if event.name.eq_ignore_ascii_case("then") {
                text!("This word is read as an event. List only the names of the events.")
            } else {
                named_messages::why_name_is_doubtful(&event.name)?
            };
            Some(Warning::new(event.line, &event.name, reason))
        });
        let processes = self.processes.iter().zip(&self.process_lines).enumerate();
        let about_processes = processes.filter_map(|(process, (name, line))| {
            if self.events.iter().all(|event| event.process != process) {
                return Some(Warning::new(
                    *line,
                    name,
                    text!("This is read as a process without events."),
                ));
            }
            Warning::about_name(*line, name)
        });
        about_processes
            .chain(about_names)
            .chain(self.about_unreached_events())
            .take(MAX_WARNINGS)
            .collect()
    }

    /// Whether `earlier` happened before `later`, or is the same event.
    fn reaches(&self, earlier: usize, later: usize) -> bool {
        let process = self.events[earlier].process;
        self.events[earlier].vector[process] <= self.events[later].vector[process]
    }

    /// Compares two different events.
    pub fn order(&self, first: usize, second: usize) -> EventOrder {
        if self.reaches(first, second) {
            EventOrder::Before
        } else if self.reaches(second, first) {
            EventOrder::After
        } else {
            EventOrder::Concurrent
        }
    }

    /// Returns a path between two events, from the earlier to the later, or an empty list if they are concurrent. Each
    /// step is a message or stays within a process.
    pub fn path(&self, first: usize, second: usize) -> Vec<usize> {
        let (earlier, later) = match self.order(first, second) {
            EventOrder::Before => (first, second),
            EventOrder::After => (second, first),
            EventOrder::Concurrent => return Vec::new(),
        };
        let mut path = vec![later];
        let mut current = later;
        while self.events[current].process != self.events[earlier].process {
            // Go back to the event at which this process learned of `earlier`, which it can only do by a message.
            let Some(source) =
                self.events[current].predecessors().find(|other| self.reaches(earlier, *other))
            else {
                unreachable!("an event knows of another process only through its predecessors");
            };
            if self.events[source].process != self.events[current].process {
                path.extend([current, source]);
            }
            current = source;
        }
        path.push(earlier);
        path.dedup();
        path.reverse();
        path
    }

    fn name(&self, event: usize) -> String {
        client_text(&self.events[event].name)
    }

    fn process_name(&self, event: usize) -> String {
        client_text(&self.processes[self.events[event].process])
    }

    /// Lists the names of the first few events.
    pub fn list(&self, events: &[usize]) -> String {
        let names: Vec<String> = events.iter().map(|event| self.name(*event)).collect();
        first_few(&names, MAX_LISTED_EVENTS)
    }

    /// Answers a question with a sentence, and justifies the answer with a path or with two entries of the vectors.
    pub fn answer(&self, question: EventQuestion) -> [String; 2] {
        let [one, other] = question.events;
        let first = self.name(one);
        let second = self.name(other);
        let names: Vec<String> =
            self.path(one, other).iter().map(|event| self.name(*event)).collect();
        let by_path = text!("The path is {path}.", path = names.join(" → "));
        match self.order(one, other) {
            EventOrder::Before => [text!("{first} happened before {second}."), by_path],
            EventOrder::After => [text!("{first} happened after {second}."), by_path],
            EventOrder::Concurrent => [
                text!("{first} and {second} are concurrent."),
                format!("{} {}", self.describe_lead(one, other), self.describe_lead(other, one)),
            ],
        }
    }

    fn describe_lead(&self, event: usize, other: usize) -> String {
        let process = self.events[event].process;
        text!(
            "{event} is ahead in the entry of {process}: {own} > {others}.",
            own = self.events[event].vector[process],
            others = self.events[other].vector[process],
            process = self.process_name(event),
            event = self.name(event)
        )
    }

    /// Gives an event's timestamps in a sentence.
    pub fn describe_timestamps(&self, event: usize) -> String {
        text!(
            "{name} has the Lamport timestamp {lamport} and the vector {vector}.",
            name = self.name(event),
            lamport = self.events[event].lamport,
            vector = self.events[event].vector_text()
        )
    }

    /// Says how an event's timestamps follow from those of the events directly before it.
    pub fn describe_rule(&self, event: usize) -> String {
        let process = self.process_name(event);
        let timed = &self.events[event];
        let earlier = self.list(&timed.predecessors().collect::<Vec<_>>());
        match (timed.predecessors().count(), timed.senders.is_empty()) {
            (0, _) => text!("It is the first event of {process}, which counts from 0 to 1."),
            (1, true) => {
                text!("{process} takes the timestamps of {earlier}, and counts one event.")
            }
            (1, false) => {
                text!("{process} receives the timestamps of {earlier}, and counts one event.")
            }
            _ => {
                text!(
                    "{process} receives a message, takes the maximum over {earlier}, and counts one event."
                )
            }
        }
    }
}

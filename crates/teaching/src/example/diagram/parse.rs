//! Parses the lines of a diagram: `P1: a b` for a process, `b -> c` for a message, and `a and d?` for a question.

use std::collections::BTreeMap;

use ringside_lab::scenario::MAX_EXAMPLE_BYTES;
use ringside_language::text;
use ringside_sorted::sort_by_key;

use super::{EventDiagram, EventQuestion, TimedEvent, named_messages};
use crate::example::error::{ExampleError, Suggestion};
use crate::example::line::{ARROWS, Line, MAX_LINES, before_comment, normalized, strip_bullets};
use crate::example::puzzle_lines::refusal;
use crate::example::{TextbookHistory, statement};

const MAX_PROCESSES: usize = 100;
const MAX_EVENTS: usize = 10_000;
/// The words that may stand between the two events of a question.
const CONNECTIVES: [&str; 6] = ["and", "or", "vs", "||", "before", "->"];

/// The meaning of a line. The texts are names of processes and events.
enum DiagramLine<'text> {
    Title(&'text str),
    Process(&'text str, Vec<&'text str>),
    Messages(Vec<[&'text str; 2]>),
    Question([&'text str; 2]),
}

/// Returns a line without its bullet, its comment and its final full stop, and with one spelling of arrows.
fn clean(line: &str) -> String {
    let statement = before_comment(strip_bullets(line));
    let statement = statement.trim_end().trim_end_matches(['.', ';']).to_owned();
    ARROWS.iter().fold(statement, |statement, arrow| statement.replace(arrow, "->"))
}

pub(super) fn looks_like_diagram(text: &str) -> bool {
    let beginning: String = text.chars().take(MAX_EXAMPLE_BYTES).collect();
    let beginning = normalized(&beginning);
    let mut has_process = false;
    let mut has_relation = false;
    for line in beginning.lines().take(MAX_LINES) {
        // `title -> x` and `x = a->b` belong to other kinds of text.
        let has_other_meaning = || is_example_line(line) || TextbookHistory::parse(line).is_ok();
        match parse_line(1, &clean(line)) {
            Ok(Some(DiagramLine::Process(_, events))) => {
                has_process = has_process || (!events.is_empty() && !is_example_line(line));
                let sends = events.into_iter().any(named_messages::sends_named_message);
                has_relation = has_relation || (sends && !has_other_meaning());
            }
            Ok(Some(DiagramLine::Messages(_) | DiagramLine::Question(_))) => {
                has_relation = has_relation || !has_other_meaning();
            }
            _ => {}
        }
    }
    has_process && has_relation
}

fn is_example_line(line: &str) -> bool {
    Line::tokenize(1, line).and_then(statement::parse).is_ok()
}

fn error(line: u32, word: &str, reason: &str, sample: &str) -> ExampleError {
    ExampleError {
        suggestion: Suggestion::Sample(sample.to_owned()),
        ..refusal(line, word, reason)
    }
}

/// Splits a list at spaces, commas and semicolons.
fn words(list: &str) -> Vec<&str> {
    let is_separator = |character: char| character.is_whitespace() || ",;".contains(character);
    list.split(is_separator).filter(|word| !word.is_empty()).collect()
}

/// Parses a result of [`clean`]. Returns `None` for an empty line.
fn parse_line(number: u32, line: &str) -> Result<Option<DiagramLine<'_>>, ExampleError> {
    let Some(first_word) = line.split_whitespace().next() else { return Ok(None) };
    if first_word.trim_end_matches(':').eq_ignore_ascii_case("title") {
        return Ok(Some(DiagramLine::Title(line[first_word.len()..].trim())));
    }
    if let Some((name, events)) = line.split_once(':').filter(|(name, _)| !name.trim().is_empty()) {
        if events.contains("->") {
            let reason = text!(
                "This line has two meanings. Type either “{first}” or “{second}”.",
                first = format!("{name}: {}", words(&events.replace("->", " ")).join(" ")),
                second = events.trim()
            );
            return Err(refusal(number, "", reason));
        }
        let events = words(events).into_iter().filter(|word| !word.eq_ignore_ascii_case("and"));
        return Ok(Some(DiagramLine::Process(name.trim(), events.collect())));
    }
    let parsed = match line.strip_suffix('?') {
        Some(question) => parse_question(question).map(DiagramLine::Question),
        None => parse_messages(line).map(DiagramLine::Messages),
    };
    parsed.map(Some).ok_or_else(|| {
        let reason = text!(
            "A line of a diagram lists the events of a process, is an arrow between two events, or asks about two events."
        );
        let sample = if line.contains("->") { "b -> c" } else { "a and d?" };
        error(number, first_word, reason, sample)
    })
}

fn parse_question(question: &str) -> Option<[&str; 2]> {
    let is_connective =
        |word: &str| CONNECTIVES.iter().any(|other| word.eq_ignore_ascii_case(other));
    match words(question)[..] {
        [first, connective, second] if is_connective(connective) => Some([first, second]),
        [first, second] if question.contains(',') => Some([first, second]),
        [both] => both.split_once("->").or(both.split_once("||")).map(Into::into),
        _ => None,
    }
}

/// Parses arrows such as `a -> b, c -> d` or `a -> b -> c`.
fn parse_messages(line: &str) -> Option<Vec<[&str; 2]>> {
    let mut messages = Vec::new();
    for chain in line.split([',', ';']) {
        let names: Vec<&str> = chain.split("->").map(str::trim).collect();
        if names.len() < 2 || names.iter().any(|name| words(name).len() != 1) {
            return None;
        }
        messages.extend(names.windows(2).map(|pair| [pair[0], pair[1]]));
    }
    Some(messages)
}

/// Parses a text. Returns a diagram without timestamps, and the line of each message.
pub(super) fn parse(text: &str) -> Result<(EventDiagram, Vec<u32>), ExampleError> {
    let cleaned: Vec<String> = text.lines().map(clean).collect();
    let mut lines = Vec::new();
    for (line, number) in cleaned.iter().zip(1..) {
        lines.extend(parse_line(number, line)?.map(|line| (line, number)));
    }
    let mut diagram = EventDiagram::default();
    let indices = add_events(&mut diagram, &lines)?;
    let find = |name: &str, number: u32| {
        let reason = text!("No process lists this event.");
        indices.get(&name.to_lowercase()).copied().ok_or_else(|| refusal(number, name, reason))
    };
    let mut message_lines = Vec::new();
    for (line, number) in lines {
        match line {
            DiagramLine::Title(title) => diagram.title = Some(title.to_owned()),
            DiagramLine::Process(..) => {}
            DiagramLine::Messages(messages) => {
                for [sender, receiver] in messages {
                    let message = [find(sender, number)?, find(receiver, number)?];
                    let senders = &mut diagram.events[message[1]].senders;
                    if !senders.contains(&message[0]) {
                        senders.push(message[0]);
                        diagram.messages.push(message);
                        message_lines.push(number);
                    }
                }
            }
            DiagramLine::Question([first, second]) => {
                let events = [find(first, number)?, find(second, number)?];
                if events[0] == events[1] {
                    return Err(refusal(
                        number,
                        second,
                        text!("A question needs two different events."),
                    ));
                }
                diagram.questions.push(EventQuestion { line: number, events });
            }
        }
    }
    for [sender, receiver] in named_messages::pairs(&diagram) {
        diagram.events[receiver].senders.push(sender);
        diagram.messages.push([sender, receiver]);
        message_lines.push(diagram.events[receiver].line);
    }
    Ok((diagram, message_lines))
}

/// Adds the processes and their events. Returns the index of each event by its lowercase name.
fn add_events(
    diagram: &mut EventDiagram,
    lines: &[(DiagramLine<'_>, u32)],
) -> Result<BTreeMap<String, usize>, ExampleError> {
    for (line, number) in lines {
        let DiagramLine::Process(process_name, names) = line else { continue };
        let lowercase = process_name.to_lowercase();
        let known = diagram.processes.iter().position(|other| other.to_lowercase() == lowercase);
        let process = known.unwrap_or(diagram.processes.len());
        if known.is_none() {
            diagram.processes.push((*process_name).to_owned());
            diagram.process_lines.push(*number);
        }
        diagram.events.extend(names.iter().map(|name| TimedEvent {
            name: (*name).to_owned(),
            process,
            line: *number,
            ..TimedEvent::default()
        }));
        if process == MAX_PROCESSES || diagram.events.len() > MAX_EVENTS {
            let reason = text!(
                "A diagram can have up to {MAX_PROCESSES} processes and {MAX_EVENTS} events."
            );
            return Err(refusal(*number, "", reason));
        }
    }
    // A process may continue on a later line.
    sort_by_key(&mut diagram.events, |event| event.process);
    let mut indices = BTreeMap::new();
    let mut previous_process = None;
    let mut follows_verb = false;
    for (index, event) in diagram.events.iter_mut().enumerate() {
        if indices.insert(event.name.to_lowercase(), index).is_some() {
            let reason = if named_messages::receives_named_message(&event.name) {
                text!(
                    "Another event has this name. Number the receivers of one message, as in “recv1(m)” and “recv2(m)”, or draw arrows."
                )
            } else if follows_verb {
                text!(
                    "Another event has this name. Put the name of a message in brackets, as in “send(m1)”."
                )
            } else {
                text!("Another event has this name. Letter case does not matter in names.")
            };
            let as_remark = named_messages::why_name_is_doubtful(&event.name);
            return Err(refusal(event.line, &event.name, as_remark.unwrap_or(reason)));
        }
        if !event.name.contains(char::is_alphanumeric) {
            let reason = text!("The name of an event needs a letter or a digit.");
            return Err(error(event.line, &event.name, reason, "P1: a b"));
        }
        event.previous = (previous_process == Some(event.process)).then(|| index - 1);
        previous_process = Some(event.process);
        follows_verb = named_messages::is_verb(&event.name);
    }
    Ok(indices)
}

//! The answers of a run's requests, as lines for people and as JSON for programs.

use ringside_lab::answers::{Answer, AnswerSubject, KeyHoldings, Status};
use ringside_lab::format::{client_name, moment};
use ringside_lab::{ClientId, Operation};
use ringside_teaching::example::statement_of;
use serde::Serialize;
use serde_json::{Map, Value, json};

/// The widest question behind which answers are still aligned.
const WIDEST: usize = 48;

/// An answer as JSON.
#[derive(Serialize)]
pub(crate) struct AnswerJson<'answer> {
    #[serde(skip_serializing_if = "Option::is_none")]
    line: Option<u32>,
    at_ms: f64,
    key: &'answer str,
    #[serde(flatten)]
    result: EntryResult<'answer>,
    answer: &'answer str,
    #[serde(skip_serializing_if = "str::is_empty")]
    reason: &'answer str,
}

#[derive(Serialize)]
#[serde(untagged)]
enum EntryResult<'answer> {
    Request {
        client: String,
        operation: &'static str,
        #[serde(skip_serializing_if = "Option::is_none")]
        value: Option<&'answer str>,
        outcome: Status,
        values: &'answer [String],
    },
    Show {
        operation: &'static str,
        replicas: Vec<String>,
        held: Map<String, Value>,
        hints: Vec<Value>,
    },
}

impl<'answer> AnswerJson<'answer> {
    pub(crate) fn of(answer: &'answer Answer) -> Self {
        let result = match &answer.subject {
            AnswerSubject::Request(requested) => EntryResult::Request {
                client: client_name(ClientId::of(requested.request)),
                operation: match requested.operation {
                    Operation::Get => "read",
                    Operation::Put => "write",
                    Operation::Delete => "delete",
                    Operation::Add => "add",
                    Operation::Subtract => "subtract",
                    Operation::Remove => "remove",
                },
                value: requested.written_value.as_deref(),
                outcome: requested.status,
                values: &requested.returned_values,
            },
            AnswerSubject::Show(KeyHoldings { replicas, nodes, hints, .. }) => EntryResult::Show {
                operation: "show",
                replicas: replicas.iter().map(ToString::to_string).collect(),
                held: nodes.iter().map(|held| (held.node.to_string(), json!(held.values))).collect(),
                hints: hints.iter().map(|hint| json!({"holder": hint.holder.to_string(), "replica": hint.replica.to_string(), "values": hint.values})).collect(),
            },
        };
        Self {
            line: answer.line,
            at_ms: answer.at.as_ms(),
            key: &answer.key,
            result,
            answer: &answer.summary,
            reason: &answer.reason,
        }
    }
}

/// Lists the statements of a typed example, each with its answer. Requests that were made by hand follow with their times.
pub(crate) fn with_lines(text: &str, answers: &[Answer]) -> Vec<String> {
    let mut rows = Vec::new();
    for (line, number) in text.lines().zip(1..) {
        let statement = statement_of(line);
        if !statement.is_empty() && !statement.to_lowercase().starts_with("title ") {
            rows.push((
                number.to_string(),
                statement,
                answers.iter().find(|answer| answer.line == Some(number)),
            ));
        }
    }
    rows.extend(answers.iter().filter(|answer| answer.line.is_none()).map(timed));
    table(&rows)
}

/// Lists requests with their times and answers.
pub(crate) fn with_times(answers: &[Answer]) -> Vec<String> {
    table(&answers.iter().map(timed).collect::<Vec<_>>())
}

/// A request's location (its line or its time), its question, and its answer if there is one.
type AnswerRow<'answer> = (String, String, Option<&'answer Answer>);

fn timed(answer: &Answer) -> AnswerRow<'_> {
    (moment(answer.at), answer.describe_request(), Some(answer))
}

fn table(rows: &[AnswerRow<'_>]) -> Vec<String> {
    let location_width =
        rows.iter().map(|(location, ..)| location.chars().count()).max().unwrap_or_default();
    let asked = rows
        .iter()
        .filter(|(.., answer)| answer.is_some())
        .map(|(_, question, _)| question.chars().count());
    let width = asked.filter(|width| *width <= WIDEST).max().unwrap_or_default();
    let mut lines = Vec::new();
    for (location, question, answer) in rows {
        let Some(answer) = answer else {
            lines.push(format!("{location:>location_width$}  {question}"));
            continue;
        };
        lines.push(format!(
            "{location:>location_width$}  {question:<width$}  -> {}",
            answer.summary
        ));
        if !answer.reason.is_empty() {
            lines.push(format!("{:location_width$}      {}", "", answer.reason));
        }
    }
    lines.iter().map(|line| printable(line)).collect()
}

/// Replaces the control characters of a user's text, which a terminal would obey.
pub(crate) fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

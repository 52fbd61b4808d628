//! The answers of a run's requests, as lines for people and as JSON for programs.

use ringside_lab::answers::{
    Answer, AnswerSubject, KeyHoldings, Move, Recorder, Report, ReportSubject, Status,
};
use ringside_lab::format::{client_name, moment};
use ringside_lab::{ClientId, Lab, Operation};
use ringside_teaching::example::{
    Expectation, Narration, Script, statement_of, statement_without_answer,
};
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
    #[serde(skip_serializing_if = "Option::is_none")]
    expected: Option<&'answer str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    as_expected: Option<bool>,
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
    fn new(answer: &'answer Answer, expectation: Option<&'answer Expectation>) -> Self {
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
            expected: expectation.map(|expectation| expectation.expected.as_str()),
            as_expected: expectation.map(|expectation| expectation.is_met),
        }
    }
}

/// The answers of a run, and what else is known about the lines of its typed example.
pub(crate) struct RunAnswers {
    answers: Vec<Answer>,
    reports: Vec<Report>,
    expectations: Vec<Expectation>,
    /// The lines with an everyday wording, in the form of the manual.
    readings: Vec<(u32, String)>,
    /// The line that says how the text was read.
    summary: Option<String>,
    narration: Narration,
}

/// A statement or a request, as it is printed.
struct Row {
    /// The number of its line, or its time.
    location: String,
    question: String,
    answer: Option<String>,
    /// The sentences that are printed below it.
    remarks: Vec<String>,
}

impl RunAnswers {
    pub(crate) fn new(lab: &Lab, recorder: &Recorder) -> Self {
        let mut answers = recorder.answers(lab);
        // A scenario file can carry any text, so the text may be invalid.
        let example = lab.scenario().example.as_ref();
        let script = example.and_then(|example| Script::parse(&example.text).ok());
        let summary = script.as_ref().map(|script| script.summary(lab.scenario()));
        let narration = script.as_ref().map(Script::narration).cloned().unwrap_or_default();
        let (expectations, readings) =
            script.map_or_default(|script| (script.review(&mut answers), script.readings()));
        Self { answers, reports: recorder.reports(lab), expectations, readings, summary, narration }
    }

    fn expectation(&self, answer: &Answer) -> Option<&Expectation> {
        self.expectations.iter().find(|expectation| Some(expectation.line) == answer.line)
    }

    pub(crate) fn requests_json(&self) -> Vec<AnswerJson<'_>> {
        self.answers
            .iter()
            .map(|answer| AnswerJson::new(answer, self.expectation(answer)))
            .collect()
    }

    pub(crate) fn reports_json(&self) -> Vec<Value> {
        self.reports.iter().map(report_json).collect()
    }

    /// Lists the statements of a typed example, each with its answer. Other requests follow with their times.
    pub(crate) fn lines(&self, lab: &Lab) -> Vec<String> {
        let text = lab.scenario().example.as_ref().map_or("", |example| &example.text);
        let mut rows = Vec::new();
        for (line, number) in text.lines().zip(1..) {
            let statement = statement_of(line);
            if let Some(words) = self.narration.words_within(number..number + 1) {
                rows.push(Row {
                    location: String::new(),
                    question: format!("“{words}”"),
                    answer: None,
                    remarks: Vec::new(),
                });
            } else if !statement.is_empty()
                && !statement.to_lowercase().starts_with("title ")
                && !self.narration.has_line(number)
            {
                rows.push(self.row_of_line(number, line, statement));
            }
        }
        rows.extend(self.answers.iter().filter(|answer| answer.line.is_none()).map(|answer| Row {
            location: moment(answer.at),
            question: answer.describe_request(),
            answer: Some(answer.summary.clone()),
            remarks: vec![answer.reason.clone()],
        }));
        self.summary.iter().cloned().chain(table(&rows)).collect()
    }

    fn row_of_line(&self, number: u32, line: &str, statement: String) -> Row {
        let reading = self.readings.iter().find(|(other, _)| *other == number);
        let remarks = reading.iter().map(|(_, reading)| format!("Read as: {reading}")).collect();
        let mut row =
            Row { location: number.to_string(), question: statement, answer: None, remarks };
        if let Some(answer) = self.answers.iter().find(|answer| answer.line == Some(number)) {
            let mut summary = answer.summary.clone();
            if let Some(expectation) = self.expectation(answer) {
                row.question = statement_without_answer(line);
                summary +=
                    if expectation.is_met { "  (as expected)" } else { "  (NOT as expected)" };
            }
            row.answer = Some(summary);
            row.remarks.push(answer.reason.clone());
        } else if let Some(report) = self.reports.iter().find(|report| report.line == number) {
            row.remarks.push(report.reason.clone());
        }
        row
    }
}

fn report_json(report: &Report) -> Value {
    let moves = |moves: &[Move], noun: &str| -> Value {
        let to_json = |Move { what, from, to }: &Move| {
            let [from, to] = [from, to].map(|node| node.map(|node| node.to_string()));
            json!({ noun: what, "from": from, "to": to })
        };
        moves.iter().map(to_json).collect()
    };
    let mut fields = json!({
        "line": report.line,
        "keys": moves(&report.moved_keys, "key"),
        "reason": report.reason,
    });
    match &report.subject {
        ReportSubject::Sync { hashes } => {
            let hashes = hashes.iter().map(|hash| {
                json!({ "range": hash.range, "level": hash.level, "index": hash.index, "same": hash.is_same })
            });
            fields["hashes"] = hashes.collect();
        }
        ReportSubject::MemberChange { ranges } => fields["ranges"] = moves(ranges, "range"),
        ReportSubject::Remark => {}
    }
    fields
}

fn table(rows: &[Row]) -> Vec<String> {
    let location_width =
        rows.iter().map(|row| row.location.chars().count()).max().unwrap_or_default();
    let asked =
        rows.iter().filter(|row| row.answer.is_some()).map(|row| row.question.chars().count());
    let width = asked.filter(|width| *width <= WIDEST).max().unwrap_or_default();
    let mut lines = Vec::new();
    for Row { location, question, answer, remarks } in rows {
        lines.push(match answer {
            Some(answer) => format!("{location:>location_width$}  {question:<width$}  -> {answer}"),
            None => format!("{location:>location_width$}  {question}"),
        });
        for remark in remarks.iter().filter(|remark| !remark.is_empty()) {
            lines.push(format!("{:location_width$}      {remark}", ""));
        }
    }
    lines.iter().map(|line| printable(line)).collect()
}

/// Replaces the control characters of a user's text, which a terminal would obey.
pub(crate) fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

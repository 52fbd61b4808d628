//! Describes verdicts on linearizability and on sequential and causal consistency, with operations in textbook notation.

use ringside_lab::checker::ordering::{
    Cause, Explanation, Model, OrderingContradiction, OrderingVerdict, Precedence, Why, check,
    linearization,
};
use ringside_lab::checker::register::{self, Contradiction, SearchLimits};
use ringside_lab::checker::{Call, Datum, History, OperationId};
use ringside_lab::format::{Reason, capitalised};
use ringside_language::text;

/// The maximum number of operations that a sentence lists.
const MAX_LISTED_OPERATIONS: usize = 40;

fn format_datum(datum: &Datum) -> String {
    if *datum == Datum::Nil { "NIL".to_owned() } else { datum.to_string() }
}

/// Formats an operation as textbooks do, without its process: `W(x)a`.
pub fn notation(history: &History<Datum, Datum>, id: OperationId) -> String {
    let Some(operation) = history.get(id) else { return String::new() };
    let key = if operation.key == Datum::Nil { "x".to_owned() } else { operation.key.to_string() };
    match &operation.call {
        Call::Write(value) => format!("W({key}){}", format_datum(value)),
        Call::Read(value) => {
            format!("R({key}){}", value.as_ref().map_or_default(format_datum))
        }
        Call::Cas { from, to } => {
            format!("CAS({key}){}→{}", format_datum(from), format_datum(to))
        }
    }
}

/// Formats an operation with its process: `P1:W(x)a`.
pub fn notation_with_process(history: &History<Datum, Datum>, id: OperationId) -> String {
    let process = history.get(id).map(|operation| history.process_name(operation.process));
    format!("{}:{}", process.unwrap_or_default(), notation(history, id))
}

/// A consistency model that a typed history can be checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Consistency {
    /// Linearizability, which needs real time.
    Linearizable,
    /// Sequential consistency.
    Sequential,
    /// Causal consistency.
    Causal,
}

/// The verdict of any model's checker, with its explanation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExplainedVerdict {
    /// The model that was checked.
    pub model: Consistency,
    /// Whether the history satisfies the model, or `None` if the checker reached a limit.
    pub holds: Option<bool>,
    /// The orders that explain the reads.
    pub orders: Vec<Explanation>,
    /// The operations that contradict each other.
    pub contradiction: Vec<OperationId>,
    /// The sentences that justify the verdict.
    pub sentences: Vec<String>,
}

impl Consistency {
    /// Asks whether the history satisfies the model.
    pub fn question(self) -> &'static str {
        match self {
            Self::Linearizable => text!("Is this history linearizable?"),
            Self::Sequential => text!("Is this history sequentially consistent?"),
            Self::Causal => text!("Is this history causally consistent?"),
        }
    }

    /// Checks a history whose keys begin with `initial`.
    pub fn check(
        self,
        history: &History<Datum, Datum>,
        initial: &Datum,
        limits: SearchLimits,
    ) -> ExplainedVerdict {
        let mut explained = ExplainedVerdict {
            model: self,
            holds: None,
            orders: Vec::new(),
            contradiction: Vec::new(),
            sentences: Vec::new(),
        };
        if self == Self::Linearizable {
            explained.check_linearizability(history, initial, limits);
            return explained;
        }
        let model = if self == Self::Causal { Model::Causal } else { Model::Sequential };
        let verdict = check(history, initial, model, limits);
        explained.sentences = sentences(history, &verdict);
        match verdict {
            OrderingVerdict::Explained(orders) => {
                ExplainedVerdict { holds: Some(true), orders, ..explained }
            }
            OrderingVerdict::Contradicted(OrderingContradiction { operations, .. }) => {
                ExplainedVerdict { holds: Some(false), contradiction: operations, ..explained }
            }
            OrderingVerdict::Unknown(_) | OrderingVerdict::Unsupported(_) => explained,
        }
    }
}

impl ExplainedVerdict {
    fn check_linearizability(
        &mut self,
        history: &History<Datum, Datum>,
        initial: &Datum,
        limits: SearchLimits,
    ) {
        let report = register::check(history, initial, limits);
        self.holds = report.is_linearizable();
        if let Some((_, witness)) = report.witness() {
            self.contradiction.clone_from(&witness.operations);
            self.sentences = real_time_sentences(history, &witness.contradiction);
        } else if let Some((_, exhausted)) = report.exhausted() {
            self.sentences = sentences(history, &OrderingVerdict::Unknown(exhausted));
        } else if let Some(order) = linearization(history, initial, limits) {
            let explanation = Explanation { process: None, order };
            self.sentences.push(describe_order(history, &explanation));
            self.orders.push(explanation);
        }
    }

    /// Returns the verdict in one sentence.
    pub fn headline(&self) -> &'static str {
        match (self.model, self.holds) {
            (_, None) => text!("The answer is unknown."),
            (Consistency::Linearizable, Some(true)) => text!("The history is linearizable."),
            (Consistency::Linearizable, _) => text!("The history is not linearizable."),
            (Consistency::Sequential, Some(true)) => {
                text!("The history is sequentially consistent.")
            }
            (Consistency::Sequential, _) => text!("The history is not sequentially consistent."),
            (Consistency::Causal, Some(true)) => text!("The history is causally consistent."),
            (Consistency::Causal, _) => text!("The history is not causally consistent."),
        }
    }
}

/// Explains why a history is not linearizable.
fn real_time_sentences(
    history: &History<Datum, Datum>,
    contradiction: &Contradiction,
) -> Vec<String> {
    let name = |id: OperationId| notation_with_process(history, id);
    let precedence = |earlier: OperationId, later: OperationId| {
        let value = |id: OperationId| {
            let call = history.get(id).map(|operation| &operation.call);
            call.and_then(|call| call.written().or(call.observed())).map_or_default(format_datum)
        };
        text!(
            "{earlier} ends before {later} begins, so the value {old} comes before the value {new}.",
            old = value(earlier),
            new = value(later),
            earlier = name(earlier),
            later = name(later)
        )
    };
    match *contradiction {
        Contradiction::NeverWritten { read, .. } => {
            vec![text!("{read} returns a value that nobody has written.", read = name(read))]
        }
        Contradiction::BeforeItsWrite { read, write } => vec![text!(
            "{read} ends before {write} begins, and so cannot return its value.",
            read = name(read),
            write = name(write)
        )],
        Contradiction::TwoOrders { first: Some(first), then, second, again } => vec![
            precedence(first, then),
            precedence(second, again),
            text!("No order satisfies all of these.").to_owned(),
        ],
        Contradiction::TwoOrders { first: None, second, again, .. } => vec![text!(
            "{earlier} ends before {later} begins, so the initial value is gone by then.",
            earlier = name(second),
            later = name(again)
        )],
        Contradiction::NoOrder { .. } => vec![
            text!("No order of these operations keeps real time and lets every read return the latest write.").to_owned(),
        ],
    }
}

/// Whether the history reads 0 but never `NIL`, and satisfies the model if its keys begin with 0. The author of such
/// a history has probably left out its initial value.
pub fn holds_from_zero(
    history: &History<Datum, Datum>,
    model: Consistency,
    limits: SearchLimits,
) -> bool {
    let zero = Datum::Int(0);
    let is_read = |value: &Datum| {
        history.operations().iter().any(|operation| operation.call.observed() == Some(value))
    };
    is_read(&zero)
        && !is_read(&Datum::Nil)
        && model.check(history, &zero, limits).holds == Some(true)
}

/// Explains a verdict in sentences. They give the orders of operations that explain the reads, the steps of the
/// contradiction, or the reason why the checker could not decide.
pub fn sentences(history: &History<Datum, Datum>, verdict: &OrderingVerdict) -> Vec<String> {
    match verdict {
        OrderingVerdict::Explained(explanations) => {
            explanations.iter().map(|explanation| describe_order(history, explanation)).collect()
        }
        OrderingVerdict::Contradicted(contradiction) => {
            contradiction_sentences(history, contradiction)
        }
        OrderingVerdict::Unknown(exhausted) => {
            vec![format!("{}.", capitalised(&exhausted.reason()))]
        }
        OrderingVerdict::Unsupported(cas) => {
            vec![text!(
                "Causal memory has only reads and writes, but {cas} is a compare-and-set.",
                cas = notation_with_process(history, *cas)
            )]
        }
    }
}

fn describe_order(
    history: &History<Datum, Datum>,
    Explanation { process, order }: &Explanation,
) -> String {
    let mut listed: Vec<String> = order
        .iter()
        .take(MAX_LISTED_OPERATIONS)
        .map(|id| notation_with_process(history, *id))
        .collect();
    if order.len() > MAX_LISTED_OPERATIONS {
        listed.push(text!("and {more} more", more = order.len() - MAX_LISTED_OPERATIONS));
    }
    let order = listed.join(", ");
    match process {
        Some(process) => {
            text!("An order for {process}: {order}.", process = history.process_name(*process))
        }
        None => text!("An order that explains all reads: {order}."),
    }
}

fn contradiction_sentences(
    history: &History<Datum, Datum>,
    contradiction: &OrderingContradiction,
) -> Vec<String> {
    let name = |id: OperationId| notation_with_process(history, id);
    let cycle = match &contradiction.cause {
        Cause::Unwritten(read) => {
            return vec![text!(
                "{read} returns a value that nobody has written.",
                read = name(*read)
            )];
        }
        Cause::NoOrder => {
            return vec![
                text!("No order of these operations lets every read return the latest write.")
                    .to_owned(),
            ];
        }
        Cause::Cycle(cycle) => cycle,
    };
    let step = |precedence: &Precedence| {
        let earlier = name(precedence.earlier);
        let later = name(precedence.later);
        match precedence.why {
            Why::ProgramOrder => {
                text!(
                    "{earlier} must come before {later}, because one process did them in that order."
                )
            }
            Why::ReadsFrom => text!("{earlier} must come before {later}, which returns its value."),
            Why::StillRead(read) => text!(
                "{earlier} must come before {later}, because {read} follows both and returns the value of {later}.",
                read = name(read)
            ),
            Why::NotYetReplaced => {
                text!(
                    "{earlier} must come before {later}, because {later} replaces the value that it returns."
                )
            }
        }
    };
    cycle.iter().map(step).chain([text!("No order satisfies all of these.").to_owned()]).collect()
}

//! Describes verdicts on sequential and causal consistency, with operations in textbook notation.

use ringside_lab::checker::ordering::{
    Cause, Explanation, Model, OrderingContradiction, OrderingVerdict, Precedence, Why, check,
};
use ringside_lab::checker::register::SearchLimits;
use ringside_lab::checker::{Call, Datum, History, OperationId};
use ringside_lab::format::{Reason, capitalised};
use ringside_language::text;

/// The maximum number of operations that a sentence lists.
const MAX_LISTED_OPERATIONS: usize = 40;

/// Formats an operation as textbooks do, without its process: `W(x)a`.
pub fn notation(history: &History<Datum, Datum>, id: OperationId) -> String {
    let Some(operation) = history.get(id) else { return String::new() };
    let format_datum =
        |datum: &Datum| if *datum == Datum::Nil { "NIL".to_owned() } else { datum.to_string() };
    let key = if operation.key == Datum::Nil { "x".to_owned() } else { operation.key.to_string() };
    match &operation.call {
        Call::Write(value) => format!("W({key}){}", format_datum(value)),
        Call::Read(value) => {
            format!("R({key}){}", value.as_ref().map(format_datum).unwrap_or_default())
        }
        Call::Cas { from, to } => {
            format!("CAS({key}){}\u{2192}{}", format_datum(from), format_datum(to))
        }
    }
}

/// Formats an operation with its process: `P1:W(x)a`.
pub fn notation_with_process(history: &History<Datum, Datum>, id: OperationId) -> String {
    let process = history.get(id).map(|operation| history.process_name(operation.process));
    format!("{}:{}", process.unwrap_or_default(), notation(history, id))
}

/// Returns the verdict in one sentence.
pub fn headline(model: Model, verdict: &OrderingVerdict) -> &'static str {
    match (model, verdict) {
        (Model::Sequential, OrderingVerdict::Explained(_)) => {
            text!("The history is sequentially consistent.")
        }
        (Model::Sequential, OrderingVerdict::Contradicted(_)) => {
            text!("The history is not sequentially consistent.")
        }
        (Model::Causal, OrderingVerdict::Explained(_)) => {
            text!("The history is causally consistent.")
        }
        (Model::Causal, OrderingVerdict::Contradicted(_)) => {
            text!("The history is not causally consistent.")
        }
        (_, OrderingVerdict::Unknown(_) | OrderingVerdict::Unsupported(_)) => {
            text!("The answer is unknown.")
        }
    }
}

/// Whether the history reads 0 but never `NIL`, and satisfies the model if its keys begin with 0. The author of such
/// a history has probably left out its initial value.
pub fn holds_from_zero(
    history: &History<Datum, Datum>,
    model: Model,
    limits: SearchLimits,
) -> bool {
    let zero = Datum::Int(0);
    let is_read = |value: &Datum| {
        history.operations().iter().any(|operation| operation.call.observed() == Some(value))
    };
    is_read(&zero)
        && !is_read(&Datum::Nil)
        && matches!(check(history, &zero, model, limits), OrderingVerdict::Explained(_))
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

//! `ringside check`.

mod arguments;
mod initial;
mod ordering;
mod register;
mod session;
mod size;
mod updates;
mod witness;

use std::process::ExitCode;

use anyhow::{Context as _, Result, bail};
use ringside_lab::checker::ordering::Model as OrderingModel;
use ringside_lab::checker::{Datum, RecordedHistory, read_in_order};
use ringside_lab::format::{first_few, shortened_message};
use ringside_teaching::example::{TextKind, TextbookHistory};
use serde::Serialize;
use serde_json::Value;

pub(crate) use arguments::Check;
use arguments::Model;
use size::HistorySize;

use crate::input;
use crate::output::print_json;
use crate::terminal::{print_wrapped, warn};

/// The exit status if the history violates the consistency model.
const DOES_NOT_HOLD: u8 = 1;
/// The exit status if it is unknown whether the history satisfies the consistency model.
const UNKNOWN: u8 = 3;

/// The files of a folder that may be the history: Jepsen's own first. `latest` is its link to the last test.
const IN_FOLDER: [&str; 4] = ["history.edn", "history.jsonl", "history.json", "latest/history.edn"];

/// The JSON object of a check, with the fields of its model.
#[derive(Serialize)]
struct CheckSummary<'a> {
    file: String,
    model: &'static str,
    #[serde(flatten)]
    size: &'a HistorySize,
    #[serde(flatten)]
    result: &'a serde_json::Map<String, Value>,
    time_ms: f64,
}

/// The result of a checker: whether the model holds (`None` if unknown), with the details as JSON and as lines of text.
struct CheckResult {
    holds: Option<bool>,
    json: Value,
    lines: Vec<String>,
}

/// A history with what is needed to check it.
struct Input {
    record: RecordedHistory,
    /// The value that the keys began with.
    initial: Datum,
    /// Whether a line of the file gives the initial value.
    is_initial_in_file: bool,
    /// Whether the history was typed in the notation of textbooks.
    is_typed: bool,
    model: Model,
}

/// Checks a history and prints the result.
#[expect(clippy::disallowed_types, reason = "it measures how long the check took")]
pub(crate) fn check(arguments: &Check) -> Result<ExitCode> {
    let path = input::find_in_folder(&arguments.file, &IN_FOLDER)?;
    let file = input::name(&path);
    let text = input::read(&path)?;
    let start = std::time::Instant::now();
    let Input { record, initial, is_initial_in_file, is_typed, model } =
        read(&text, arguments).with_context(|| file.clone())?;
    let size = HistorySize::of(&record.history);
    if size.succeeded == 0 {
        bail!("{file}: {size}: there is nothing to check");
    }
    let check_ordering = |model: OrderingModel| {
        ordering::check(&record, &initial, is_initial_in_file, model, arguments.limits())
    };
    let (model, mut result) = match model {
        Model::Register => {
            let mut result = register::check(&record, &initial, arguments.limits());
            if is_typed && result.holds == Some(true) {
                ordering::add_linearization(&record, &initial, arguments.limits(), &mut result);
            }
            updates::add(&record, &initial, &mut result);
            ("register", result)
        }
        Model::Session => ("session", session::check(&record, &initial)),
        Model::Sequential => ("sequential", check_ordering(OrderingModel::Sequential)?),
        Model::Causal => ("causal", check_ordering(OrderingModel::Causal)?),
    };
    let time_ms = start.elapsed().as_secs_f64() * 1_000.0;
    if let Some(remark) = size.remark(result.holds) {
        result.lines.push(format!("  {remark}"));
        result.json["remark"] = remark.into();
    }
    if !record.ignored_fields.is_empty() {
        let names = shortened_message(&first_few(&record.ignored_fields, 6));
        warn(&format!(
            "all operations are assumed to use one key; if one of these fields names the key, rename it to key: {names}"
        ));
    }
    if arguments.json {
        let empty = serde_json::Map::new();
        let result = result.json.as_object().unwrap_or(&empty);
        let summary = CheckSummary { file, model, size: &size, result, time_ms };
        print_json(&summary)?;
    } else {
        result.lines.push(format!("{size}, {time_ms:.1} ms"));
        print_wrapped(&result.lines.join("\n"))?;
    }
    Ok(match result.holds {
        Some(true) => ExitCode::SUCCESS,
        Some(false) => ExitCode::from(DOES_NOT_HOLD),
        None => ExitCode::from(UNKNOWN),
    })
}

/// Reads a history in any format.
fn read(text: &str, arguments: &Check) -> Result<Input> {
    let kind = TextKind::of(text);
    if kind == TextKind::Diagram {
        bail!("this is a diagram of events, not a history; use `ringside run`");
    }
    if kind != TextKind::History {
        let record = read_in_order(text, arguments.order())?;
        let initial = arguments.initial.clone();
        let model = arguments.model.unwrap_or(Model::Register);
        return Ok(Input { record, initial, is_initial_in_file: false, is_typed: false, model });
    }
    let typed = TextbookHistory::parse(text)?;
    let has_bars = !typed.bars.is_empty();
    let model =
        arguments.model.unwrap_or(if has_bars { Model::Register } else { Model::Sequential });
    if !has_bars && matches!(model, Model::Register | Model::Session) {
        bail!(
            "this model needs real time, which the history does not have; use --model sequential or --model causal, or draw bars such as |--W(x)1--|"
        );
    }
    for warning in &typed.warnings {
        warn(&warning.message());
    }
    let is_initial_in_file = typed.initial.is_some();
    let (own, remark) = typed.initial_value();
    let initial = if arguments.initial == Datum::Nil {
        remark.inspect(|remark| warn(remark));
        own
    } else if is_initial_in_file && own != arguments.initial {
        bail!("the history begins with {own}, but --initial says {}", arguments.initial);
    } else {
        arguments.initial.clone()
    };
    Ok(Input { record: typed.record, initial, is_initial_in_file, is_typed: true, model })
}

/// Returns a verdict as JSON: true, false or "unknown".
fn verdict(holds: Option<bool>) -> Value {
    holds.map_or_else(|| "unknown".into(), Value::Bool)
}

//! `ringside run` for a typed history: prints the verdict of each model, as the editor does.

use std::process::ExitCode;

use anyhow::{Context as _, Result};
use ringside_lab::checker::register::SearchLimits;
use ringside_teaching::example::{TextbookHistory, Warning, text_only_scenario};
use serde_json::{Value, json};

use crate::arguments::RunArguments;
use crate::input::title_of;
use crate::output::{print_json, print_scenario_link};
use crate::terminal::{print_wrapped, warn};

/// Decides the history `text`, which came from the input `name`.
pub(crate) fn run_history(name: &str, text: &str, arguments: &RunArguments) -> Result<ExitCode> {
    arguments.refuse_run_options("a history")?;
    let typed = TextbookHistory::parse(text).with_context(|| name.to_owned())?;
    let title = typed.title.clone().unwrap_or_else(|| title_of(name));
    let (_, remark) = typed.initial_value();
    for warning in typed.warnings.iter().map(Warning::message).chain(remark.map(str::to_owned)) {
        warn(&format!("{name}: {warning}"));
    }
    let verdicts = typed.models().iter().map(|model| typed.check(*model, SearchLimits::default()));
    if arguments.link {
        print_scenario_link(text_only_scenario(text, &title))?;
    } else if arguments.json {
        let verdicts = verdicts.map(|verdict| {
            json!({ "model": verdict.model, "holds": verdict.holds, "reason": verdict.sentences.join(" ") })
        });
        print_json(&json!({ "title": title, "verdicts": verdicts.collect::<Value>() }))?;
    } else {
        let paragraphs = verdicts
            .map(|verdict| format!("{}\n  {}", verdict.headline(), verdict.sentences.join("\n  ")));
        print_wrapped(&format!(
            "{}\n\n{}",
            typed.summary,
            paragraphs.collect::<Vec<_>>().join("\n\n")
        ))?;
    }
    Ok(ExitCode::SUCCESS)
}

//! `ringside run` for a diagram of events: prints their timestamps, and answers its questions.

use std::process::ExitCode;

use anyhow::{Context as _, Result};
use ringside_teaching::example::{EventDiagram, text_only_scenario};
use serde_json::{Value, json};

use crate::answers::printable;
use crate::arguments::RunArguments;
use crate::input::title_of;
use crate::output::{print_json, print_scenario_link};
use crate::terminal::{print, print_wrapped, warn};

/// Answers the diagram `text`, which came from the input `name`.
pub(crate) fn run_diagram(name: &str, text: &str, arguments: &RunArguments) -> Result<ExitCode> {
    arguments.refuse_run_options("a diagram of events")?;
    let diagram = EventDiagram::parse(text).with_context(|| name.to_owned())?;
    for warning in diagram.warnings() {
        warn(&format!("{name}: {}", warning.message()));
    }
    let title = &diagram.title.clone().unwrap_or_else(|| title_of(name));
    if arguments.link {
        print_scenario_link(text_only_scenario(text, title))?;
    } else if arguments.json {
        print_json(&to_json(&diagram, title))?;
    } else {
        print(&format!("{}\n{}\n\n{}", printable(title), diagram.summary(), table(&diagram)))?;
        for question in &diagram.questions {
            print_wrapped(&format!("\n{}", diagram.answer(*question).join("\n  ")))?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn table(diagram: &EventDiagram) -> String {
    let width = |names: &mut dyn Iterator<Item = &String>, heading: &str| {
        names.map(|name| name.chars().count()).fold(heading.len(), usize::max).min(40)
    };
    let process_width = width(&mut diagram.processes.iter(), "process");
    let event_width = width(&mut diagram.events.iter().map(|event| &event.name), "event");
    let row = |process: &str, event: &str, lamport: &str, vector: &str| {
        printable(&format!(
            "{process:process_width$}  {event:event_width$}  {lamport:>7}  {vector}"
        ))
    };
    let heading = format!("vector [{}]", diagram.processes.join(","));
    let mut rows = vec![row("process", "event", "Lamport", &heading)];
    rows.extend(diagram.events.iter().map(|event| {
        let process = &diagram.processes[event.process];
        row(process, &event.name, &event.lamport.to_string(), &event.vector_text())
    }));
    rows.join("\n")
}

fn to_json(diagram: &EventDiagram, title: &str) -> Value {
    let name = |event: usize| &diagram.events[event].name;
    let events = diagram.events.iter().map(|event| {
        json!({
            "name": event.name,
            "process": diagram.processes[event.process],
            "lamport": event.lamport,
            "vector": event.vector,
        })
    });
    let questions = diagram.questions.iter().map(|question| {
        let [first, second] = question.events;
        json!({
            "line": question.line,
            "events": question.events.map(name),
            "answer": diagram.order(first, second),
            "path": diagram.path(first, second).into_iter().map(name).collect::<Vec<_>>(),
            "reason": diagram.answer(*question).join(" "),
        })
    });
    json!({
        "title": title,
        "processes": diagram.processes,
        "events": events.collect::<Value>(),
        "questions": questions.collect::<Value>(),
    })
}

//! The details panel of the Versions view. It lists the selected key's versions with their full clocks, offers ways to
//! resolve siblings, and names lost writes. All of this comes from a `Lineage`, which holds the known versions of one
//! key and the nodes that store them.

use ringside_lab::settings::Order;
use ringside_lab::views::versions::{Dropped, Lineage, WriteOutcome};
use ringside_language::{count, text};
use ringside_viewer::format;
use ringside_viewer::state::notice::Notice;
use ringside_viewer::views::versions::{
    StatesFrame, StatesRow, VersionsFrame, VersionsMessage, value_name,
};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::widgets::glossary::Term;
use crate::widgets::{Explained, text_table};

pub(crate) fn details(runtime: &Runtime, frame: &VersionsFrame) -> Html {
    let lineage = &frame.lineage;
    let headings = [text!("Version"), text!("Vector clock"), text!("Held by"), text!("Written")];
    let rows =
        lineage.newest_first().into_iter().map(|index| version_row(lineage, index)).collect();
    html! {
        <>
            if frame.can_merge {
                { resolve_siblings_form(runtime, lineage) }
            }
            { text_table(text!("All versions, newest first"), &headings, rows) }
            <p><Explained of={Term::Clock}>{ describe_clock_kind(lineage) }</Explained>{ " " }{ describe_recording_start(lineage) }</p>
            <p><Explained of={Term::LastWriteWins}>{ text!("Last write wins") }</Explained>{ ": " }{ describe_lost_writes(lineage) }</p>
        </>
    }
}

/// Renders the details panel for a counter or a set: a table with the full state that each replica holds, followed by
/// the result of merging these states, and the *true value* that results from all acknowledged updates.
pub(crate) fn state_details(frame: &StatesFrame) -> Html {
    let to_table_row = |row: &StatesRow| {
        let cells = frame
            .columns
            .iter()
            .zip(&row.cells)
            .map(|(column, cell)| format!("{column}: {}", cell.text()));
        let parts: Vec<String> =
            cells.chain(row.clock.iter().map(|clock| text!("clock {clock}"))).collect();
        vec![row.value.clone(), parts.join(", "), row.label.clone()]
    };
    let rows = frame.inputs.iter().chain(&frame.result).map(to_table_row).collect();
    html! {
        <>
            { text_table(text!("All states"), &[text!("Value"), text!("State"), text!("Held by")], rows) }
            if frame.result.is_some() {
                <p>{ &frame.confirmed_value_text }</p>
            }
        </>
    }
}

/// Returns the table row of a version: its value, its clock, the nodes that hold it, and how its write ended.
fn version_row(lineage: &Lineage, index: usize) -> Vec<String> {
    let version = &lineage.versions[index];
    let mut holder_names = Vec::new();
    for holder in &lineage.holders {
        // A holder is a node. Its `versions`, and those of its hints, are indices into `lineage.versions`.
        holder_names.extend(holder.versions.contains(&index).then(|| holder.node.to_string()));
        for hint in holder.hints.iter().filter(|hint| hint.versions.contains(&index)) {
            holder_names.push(text!(
                "{node} for {target}",
                node = holder.node,
                target = hint.target
            ));
        }
    }
    let writer_and_time = version.writer.map(|writer| {
        format!("{}, {}", format::client_name(writer.client), format::moment(writer.at))
    });
    let outcome = match version.outcome {
        _ if version.expired => text!("expired"),
        WriteOutcome::Acknowledged => text!("acknowledged"),
        WriteOutcome::Failed => text!("failed"),
        WriteOutcome::Unknown => text!("not acknowledged yet"),
    };
    vec![
        value_name(lineage, index),
        version.clock.clone(),
        format::joined(&holder_names),
        writer_and_time.map_or_else(
            || outcome.to_owned(),
            |writer_and_time| format!("{writer_and_time}; {outcome}"),
        ),
    ]
}

/// Renders the form that resolves siblings. Each sibling has a button that replaces all siblings with that sibling's
/// value. The form also has a text field for a value that the user has merged by hand.
fn resolve_siblings_form(runtime: &Runtime, lineage: &Lineage) -> Html {
    let keep_button = |index: &usize| {
        let message = VersionsMessage::Replace(lineage.versions[*index].value.clone());
        html! {
            <button type="button" onclick={runtime.send_callback(message)}>
                { text!("Keep {value}", value = value_name(lineage, *index)) }
            </button>
        }
    };
    let submit_runtime = runtime.clone();
    let on_submit = move |event: SubmitEvent| {
        event.prevent_default();
        let field = event
            .target_dyn_into::<Element>()
            .and_then(|form| form.query_selector("input").ok()?);
        if let Some(field) = field.and_then(|field| field.dyn_into::<HtmlInputElement>().ok()) {
            match field.value() {
                value if value.is_empty() => {
                    submit_runtime.send(Notice::refused(text!("Type the merged value first.")));
                }
                value => submit_runtime.send(VersionsMessage::Replace(Some(value))),
            }
        }
    };
    html! {
        <form class="details-row" autocomplete="off" onsubmit={on_submit}>
            <>{ for lineage.current.iter().map(keep_button) }</>
            <label class="field">
                <span class="field-name">{ text!("Or merge by hand") }</span>
                <input type="text" maxlength="200" spellcheck="false" autocapitalize="off" />
            </label>
            <button type="submit" class="primary">{ text!("Write merged") }</button>
        </form>
    }
}

fn describe_clock_kind(lineage: &Lineage) -> &'static str {
    match lineage.order {
        Order::Dotted => text!("The store uses dotted version vectors."),
        Order::Plain => text!("The store uses plain version vectors."),
        Order::LastWriteWins => text!("The store uses last write wins."),
    }
}

/// Says since when the key's versions have been recorded, and how many earlier versions the table leaves out.
fn describe_recording_start(lineage: &Lineage) -> String {
    let mut sentences = Vec::from_iter(lineage.complete_since.map(|at| {
        text!(
            "This key’s history is recorded from {at}. Older versions are shown only if a disk still holds them.",
            at = format::moment(at)
        )
    }));
    if lineage.omitted_count > 0 {
        sentences.push(count!(
            lineage.omitted_count as u64,
            "# earlier version is left out.",
            "# earlier versions are left out."
        ));
    }
    sentences.join(" ")
}

/// Describes two kinds of lost writes. The first kind is hypothetical: writes that last write wins would have dropped.
/// The second kind is real: writes that the store dropped although no later writer had seen them.
///
/// The text follows the label "Last write wins: ", so it starts in lower case.
fn describe_lost_writes(lineage: &Lineage) -> String {
    let list_writes = |dropped: &[Dropped]| {
        let value_label = |value: &Option<String>| {
            value.as_deref().map_or_else(|| text!("a delete").to_owned(), format::describe_value)
        };
        let labels: Vec<String> = dropped
            .iter()
            .map(|write| format!("{} ({})", value_label(&write.value), write.dot))
            .collect();
        format::first_few(&labels, 12)
    };
    let last_write_wins = &lineage.last_write_wins;
    let mut sentences = Vec::new();
    if !last_write_wins.would_drop.is_empty() {
        sentences.push(text!(
            "it would have dropped {writes}.",
            writes = list_writes(&last_write_wins.would_drop)
        ));
    } else if !last_write_wins.in_force {
        sentences.push(text!("it would have dropped nothing so far.").to_owned());
    } else {
        sentences.push(text!("the store uses it.").to_owned());
    }
    if !last_write_wins.did_drop.is_empty() {
        sentences.push(text!(
            "The store has dropped {writes}, which no later writer had seen.",
            writes = list_writes(&last_write_wins.did_drop)
        ));
    }
    sentences.join(" ")
}

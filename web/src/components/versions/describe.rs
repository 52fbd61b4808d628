//! Descriptions of versions in words.

use ringside_lab::versions::{Lineage, LineageVersion, WriteEnding};
use ringside_lab::words::list;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::value_text;
use ringside_viewer::format;

/// Returns a version's value, or `deleted` for a tombstone.
pub(super) fn value(version: &LineageVersion) -> String {
    let value = version.value.as_ref();
    value.map_or_else(|| text!("deleted").to_owned(), |value| format::client_text(value))
}

/// Renders a version's value with its mark, or `deleted` for a tombstone.
pub(super) fn marked(version: &LineageVersion) -> Html {
    version.value.as_ref().map_or_else(|| html! { { text!("deleted") } }, |value| value_text(value))
}

/// Describes by which client and when a version was written.
pub(super) fn written(version: &LineageVersion) -> String {
    match (&version.writer, version.written) {
        (Some(writer), _) => {
            format!("{}, {}", format::client_name(writer.client), format::moment(writer.at))
        }
        (None, Some(at)) => text!("timestamp {at}", at = format::moment(at)),
        (None, None) => text!("writer unknown").to_owned(),
    }
}

/// Describes how a write ended for its client.
pub(super) fn ending(ending: WriteEnding) -> &'static str {
    match ending {
        WriteEnding::Acknowledged => text!("acknowledged"),
        WriteEnding::Failed => text!("failed, but stored on the replicas that it reached"),
        WriteEnding::Unknown => text!("not acknowledged yet"),
    }
}

/// Lists the nodes that hold a version, as `A`, or `A for C` for a hint.
pub(super) fn held_by(lineage: &Lineage, place: usize) -> Vec<String> {
    let mut held = Vec::new();
    for holder in &lineage.holders {
        if holder.holds.contains(&place) {
            held.push(holder.node.to_string());
        }
        for hint in holder.hints.iter().filter(|hint| hint.holds.contains(&place)) {
            held.push(text!("{node} for {target}", node = holder.node, target = hint.target));
        }
    }
    held
}

/// Describes which nodes hold a version, from the result of [`held_by`].
pub(super) fn holders(held: &[String]) -> String {
    if held.is_empty() {
        text!("held by no node").to_owned()
    } else {
        text!("held by {nodes}", nodes = list(held))
    }
}

//! The writes of a key that last write wins has dropped, or would have dropped.

use std::rc::Rc;

use ringside_lab::settings::Order;
use ringside_lab::versions::{Dropped, Lineage};
use ringside_lab::words::list;
use ringside_language::{count, text};
use yew::prelude::*;

use crate::components::widgets::glossary::Term;
use ringside_viewer::format;

/// The props of `LastWriteWins`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The versions.
    pub(super) lineage: Rc<Lineage>,
}

/// The number and the list of the writes that last write wins has dropped, or would have dropped.
#[component]
pub(super) fn LastWriteWins(props: &Props) -> Html {
    let lineage = &props.lineage;
    let latest = &lineage.latest;
    let dropped: Vec<&Dropped> = latest.did_drop.iter().chain(&latest.would_drop).collect();
    html! {
        <section class="latest" aria-labelledby="latest-heading">
            <h3 id="latest-heading" data-term={Term::LastWriteWins.name()}>
                { if latest.in_force {
                    text!("Writes dropped by last write wins")
                } else {
                    text!("Writes that last write wins would have dropped")
                } }
            </h3>
            <p>{ would_drop(lineage) }</p>
            <p>{ did_drop(lineage) }</p>
            <ul class="latest-dropped" tabindex="0" aria-label={text!("Dropped writes")}>
                { for dropped.iter().map(|it| html! {
                    <li key={it.dot.to_string()}>
                        <b>{ value(it) }</b>
                        <span class="versions-dot">{ it.dot.to_string() }</span>
                        <span class="latest-why">{ reason(it) }</span>
                    </li>
                }) }
            </ul>
        </section>
    }
}

fn value(dropped: &Dropped) -> String {
    let value = dropped.value.as_ref();
    value.map_or_else(|| text!("a delete").to_owned(), |value| format::client_text(value))
}

/// Counts the writes that last write wins would have dropped in the conflicts so far.
fn would_drop(lineage: &Lineage) -> String {
    let latest = &lineage.latest;
    if latest.conflicts == 0 {
        return match lineage.foremost.as_slice() {
            [] | [_] if latest.in_force => String::new(),
            [] | [_] => text!("No conflict so far: nothing would have been dropped.").to_owned(),
            places if latest.in_force => {
                let name = |place: &usize| lineage.versions[*place].name();
                let names: Vec<String> = places.iter().map(name).collect();
                let kept: Vec<String> = lineage.current.iter().map(name).collect();
                text!(
                    "{versions} were written without knowledge of each other. Once they meet, {kept} is kept and the others are dropped.",
                    versions = list(&names),
                    kept = list(&kept)
                )
            }
            _ => text!("No concurrent versions have met so far.").to_owned(),
        };
    }
    count!(
        latest.conflicts as u64,
        "# conflict so far, among {writes}: last write wins would have dropped {dropped} of them, {acknowledged} acknowledged.",
        "# conflicts so far, among {writes}: last write wins would have dropped {dropped} of them, {acknowledged} acknowledged.",
        writes = count!(latest.writes as u64, "# write", "# writes"),
        dropped = latest.would_drop.len(),
        acknowledged = latest.would_drop.iter().filter(|it| it.acknowledged).count()
    )
}

/// Counts the writes that were dropped.
fn did_drop(lineage: &Lineage) -> String {
    let dropped = &lineage.latest.did_drop;
    let acknowledged = dropped.iter().filter(|it| it.acknowledged).count();
    match (dropped.len() as u64, lineage.order) {
        (0, _) if lineage.latest.in_force => {
            text!("Last write wins is in force, and has dropped no unseen write to this key.")
                .to_owned()
        }
        (0, _) => String::new(),
        (writes, Order::Plain) => count!(
            writes,
            "# write lost to a write whose writer had not seen it, {acknowledged} acknowledged: a plain version vector took that write for its successor.",
            "# writes lost to a write whose writer had not seen it, {acknowledged} acknowledged: a plain version vector took that write for its successor."
        ),
        (writes, _) => count!(
            writes,
            "# write lost to a write whose writer had not seen it, {acknowledged} acknowledged.",
            "# writes lost to a write whose writer had not seen it, {acknowledged} acknowledged."
        ),
    }
}

/// Describes how a dropped write had ended, when it was written, and which write replaced it.
fn reason(dropped: &Dropped) -> String {
    let by = dropped.by;
    match (dropped.written.map(format::moment), dropped.acknowledged) {
        (Some(at), true) => text!("acknowledged, timestamp {at}; replaced by {by}"),
        (Some(at), false) => text!("timestamp {at}; replaced by {by}"),
        (None, true) => text!("acknowledged, replaced by {by}"),
        (None, false) => text!("replaced by {by}"),
    }
}

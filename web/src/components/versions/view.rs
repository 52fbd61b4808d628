//! The versions lens as a whole.

use std::rc::Rc;

use ringside_lab::settings::Order;
use ringside_lab::versions::Lineage;
use ringside_lab::{Dot, NodeId};
use ringside_language::{count, text};
use ringside_viewer::features::versions::{VersionsMessage, VersionsState};
use ringside_viewer::format;
use yew::prelude::*;

use super::clocks::Clocks;
use super::compared::compared;
use super::graph::VersionGraph;
use super::last_write_wins::LastWriteWins;
use super::resolve::Resolve;
use crate::runtime::use_runtime;

/// The props of `VersionsLens`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The versions, or `None` while no key is selected.
    pub(crate) lineage: Option<Rc<Lineage>>,
    /// The state of the lens.
    pub(crate) state: VersionsState,
    /// The node that the user sends requests to, or `None` for any replica.
    pub(crate) through: Option<NodeId>,
    /// Whether time runs.
    pub(crate) playing: bool,
}

/// The graph of the versions, the siblings to resolve, the clocks, and what last write wins would drop.
#[component]
pub(crate) fn VersionsLens(props: &Props) -> Html {
    let Props { lineage, state, through, playing } = props;
    let runtime = use_runtime();
    let on_choose = use_callback(runtime, |dot: Dot, runtime| {
        runtime.send(VersionsMessage::Choose(dot));
    });
    let Some(lineage) = lineage else {
        return empty(text!("Type a key to see its versions."));
    };
    if lineage.versions.is_empty() {
        return empty(&text!(
            "“{key}” has not been written yet. Put a value.",
            key = format::client_text(&lineage.key)
        ));
    }
    let compared = compared(lineage, &state.chosen);
    html! {
        <section class="versions-lens lens-view" aria-labelledby="versions-heading">
            <header class="versions-head lens-head">
                <h2 id="versions-heading">{ text!("Versions of “{key}”", key = format::client_text(&lineage.key)) }</h2>
                { agreement(lineage) }
            </header>
            <div class="lens-room versions-body" tabindex="-1">
                <VersionGraph lineage={lineage.clone()} {compared} on_choose={on_choose.clone()} />
                <Resolve lineage={lineage.clone()} resolution={state.resolution.clone()} merged={state.merged.clone()} through={*through}
                    playing={*playing} />
                <Clocks lineage={lineage.clone()} {compared} {on_choose} />
                <LastWriteWins lineage={lineage.clone()} />
                <p class="versions-history">{ history(lineage) }</p>
            </div>
        </section>
    }
}

fn empty(text: &str) -> Html {
    html! {
        <section class="versions-lens lens-view" aria-labelledby="versions-heading">
            <header class="versions-head lens-head"><h2 id="versions-heading">{ text!("Versions") }</h2></header>
            <div class="lens-room versions-body"><p class="empty">{ text.to_owned() }</p></div>
        </section>
    }
}

/// Renders whether the replicas hold one version or siblings, and whether they agree.
fn agreement(lineage: &Lineage) -> Html {
    let replicas = lineage.holders.iter().filter(|it| it.rank.is_some());
    let agreed = replicas.clone().all(|it| it.holds == lineage.current);
    let siblings = lineage.current.len();
    let (class, text) = match (siblings, agreed) {
        (0, _) => ("is-apart", text!("no copy is left").to_owned()),
        (1, true) => ("is-agreed", text!("one version, on all replicas").to_owned()),
        (1, false) => ("is-apart", text!("one version will remain; replicas differ").to_owned()),
        (_, true) => ("is-apart", text!("{siblings} siblings, on all replicas")),
        (_, false) => ("is-apart", text!("{siblings} siblings; replicas differ")),
    };
    html! { <span class={classes!("verdict", class)}>{ text }</span> }
}

/// Describes where the known history begins, and which clocks the store uses.
fn history(lineage: &Lineage) -> String {
    let order = match lineage.order {
        Order::Dotted => text!("Dotted version vectors in force."),
        Order::Plain => text!("Plain version vectors in force."),
        Order::LastWriteWins => text!("Last write wins in force."),
    };
    let begins = match lineage.since {
        None => text!("The history of this key is known since the start of the run.").to_owned(),
        Some(at) => text!(
            "The history of this key is known since {at}; of older versions only those are known that a disk still holds.",
            at = format::moment(at)
        ),
    };
    let left_out = (lineage.left_out > 0).then(|| {
        count!(
            lineage.left_out as u64,
            "# earlier version is left out.",
            "# earlier versions are left out."
        )
    });
    let sentences: Vec<String> = [order.to_owned(), begins].into_iter().chain(left_out).collect();
    sentences.join(" ")
}

//! The gossip lens as a whole.

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_lab::gossip::Beliefs;
use ringside_language::text;
use ringside_viewer::features::gossip::{GossipFrame, GossipMessage, GossipState};
use ringside_viewer::state::theme::Theme;
use ringside_viewer::{Mechanism, Message};
use yew::prelude::*;

use super::belief::BeliefKind;
use super::matrix::{DENSE, Matrix, ROOMY};
use super::pair::Pair;
use crate::runtime::{Runtime, use_runtime};

/// The props of `GossipLens`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The latest frame, or `None` just after the lens was opened.
    pub(crate) frame: Option<Rc<GossipFrame>>,
    /// The state of the lens.
    pub(crate) state: GossipState,
    /// The colours.
    pub(crate) theme: Theme,
    /// Whether time runs.
    pub(crate) playing: bool,
}

/// The matrix of beliefs, and the failure detection of the selected pair.
#[component]
pub(crate) fn GossipLens(props: &Props) -> Html {
    let Props { frame, state, theme, playing } = props;
    let runtime = use_runtime();
    let on_choose =
        use_callback(runtime.clone(), |(observer, subject): (NodeId, NodeId), runtime| {
            runtime.send(GossipMessage::Choose(observer, subject));
        });
    let body = frame.as_ref().map(|frame| {
        let beliefs = frame.beliefs.clone();
        let listed = Rc::new(listed(&beliefs, state.errors_only));
        let listed_nodes = listed.len();
        html! {
            <>
                { head(&runtime, &beliefs, state.errors_only) }
                if listed.is_empty() {
                    <p class="empty">{ text!("No belief is wrong: there is nothing to list.") }</p>
                } else {
                    <Matrix beliefs={beliefs.clone()} {listed} pair={state.pair} on_choose={on_choose.clone()} />
                }
                <Pair {beliefs} pair={state.pair} phi_trace={frame.phi_trace.clone()} theme={*theme}
                    playing={*playing} {on_choose} />
                { legend(listed_nodes) }
            </>
        }
    });
    html! {
        <section class="gossip lens-view" aria-labelledby="gossip-heading">
            <h2 id="gossip-heading" class="visually-hidden">{ text!("Gossip: what each node believes about the others") }</h2>
            <div class="lens-room" tabindex="0" role="group" aria-label={text!("Beliefs")}>
                { body.unwrap_or_default() }
            </div>
        </section>
    }
}

/// Returns the indices of the nodes that are listed.
fn listed(beliefs: &Beliefs, errors_only: bool) -> Vec<usize> {
    let is_wrong = |observer: usize, subject: usize| {
        let row = beliefs.rows[observer].as_ref();
        observer != subject && row.is_some_and(|row| row[subject].error.is_some())
    };
    let all = 0..beliefs.truths.len();
    let is_listed = |node: &usize| {
        !errors_only || all.clone().any(|other| is_wrong(*node, other) || is_wrong(other, *node))
    };
    all.clone().filter(is_listed).collect()
}

fn head(runtime: &Runtime, beliefs: &Beliefs, errors_only: bool) -> Html {
    let on_switch = runtime.sends(Message::Switch(Mechanism::Gossip, true));
    let on_errors = runtime.sends(GossipMessage::SetErrorsOnly(!errors_only));
    html! {
        <div class="lens-lead">
            if !beliefs.on {
                <p class="lens-sentence">
                    { text!("Gossip is off: no node learns which nodes join, leave or are down, and each believes that all others are up.") }
                </p>
                <button type="button" class="primary" onclick={on_switch}>
                    { text!("Switch gossip on") }
                </button>
            }
            <button type="button" class="lens-filter" aria-pressed={errors_only.to_string()}
                onclick={on_errors}>
                { text!("Only errors") }
            </button>
        </div>
    }
}

fn legend(nodes: usize) -> Html {
    html! {
        <div class="beliefs-legend">
            <p id="beliefs-how">
                { text!("Each row shows what one node believes, each column is about one node. The arrow keys move, Enter selects.") }
                if nodes <= ROOMY {
                    { " " }{ text!("In a cell, inc is the incarnation and hb the heartbeat.") }
                }
                if nodes >= DENSE {
                    { " " }{ text!("Light means up, dark means suspect; striped or dotted means wrong.") }
                }
            </p>
            <ul aria-label={text!("Signs")}>
                { for BeliefKind::ALL.map(|kind| html! {
                    <li key={kind.class()}>
                        <span class={classes!("belief-key", kind.class())} aria-hidden="true">
                            { kind.sign() }
                        </span>
                        { kind.word() }
                    </li>
                }) }
                <li>
                    <span class="belief-key is-wrong" aria-hidden="true"></span>
                    { text!("framed: wrong") }
                </li>
            </ul>
        </div>
    }
}

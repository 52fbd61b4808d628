//! The page with all controls.

use crate::components::widgets::draw;
use yew::prelude::*;

use super::stage::operation;
use super::{lesson, open_lens, story};
use crate::components::checklist::ChecklistPanel;
use crate::components::controls::{
    FaultsPanel, KeyForm, LoadPanel, MechanismsPanel, NetworkPanel, QuorumPanel,
};
use crate::components::invariants::{InvariantsButton, InvariantsPanel};
use crate::components::operation::{Counters, Lists, ReplicasPanel};
use crate::components::ring::Stage;
use crate::components::shell::{Header, LENS_BODY, LensTabs, SkipButtons};
use crate::components::staleness::{ObjectivesPanel, StalenessStrip, VerdictPanel};
use crate::components::time::{MarkJumps, StepAnnouncer, TimeBar, Transport, WhyPanel};
use crate::state::State;
use crate::state::disclosures::Disclosure;
use crate::state::lens::Lens;
use crate::state::partition::is_unnoticed;

/// Renders the page with all controls.
pub(super) fn whole(state: &State, notices: Html) -> Html {
    let frame = &state.snapshot.frame;
    html! {
        <>
            <header class="masthead">
                { draw!(SkipButtons) }
                { draw!(Header { origin: state.origin, scenario: state.scenario.clone(), theme: state.theme,
                    playing: state.playing, lens: state.lens,
                    is_told: state.story.is_some(), is_taught: state.lesson.is_some() }) }
                { notices }
            </header>
            { story(state) }
            <main class="workspace">
                { view(state) }
                <div class="columns">
                    { controls(state) }
                    { instruments(state) }
                </div>
            </main>
            <div class="bottom-bar">
                { time(state) }
                { draw!(StepAnnouncer { lines: state.snapshot.log.clone(), now: frame.now, playing: state.playing,
                    jumped: state.time.jump.is_some() }) }
                { draw!(Counters { totals: frame.totals.clone(), digest: frame.digest.clone() }) }
            </div>
        </>
    }
}

/// Renders the controls of time: the time bar with its marks, and the transport buttons.
fn time(state: &State) -> Html {
    let (snapshot, time) = (&state.snapshot, &state.time);
    let (position, now) = (&snapshot.position, snapshot.frame.now);
    html! {
        <>
            <div class="time-controls">
                { draw!(TimeBar { position: position.clone(), now, seeking: time.seeking,
                    jump: time.jump.clone() }) }
                { draw!(Transport { playing: state.playing, speed: state.speed, pace: snapshot.pace,
                    passed: snapshot.passed, stride: time.stride, now }) }
            </div>
            { draw!(MarkJumps { ticks: position.ticks.clone(), kind: time.kind, runs: position.runs.clone(),
                shown: position.shown }) }
        </>
    }
}

/// Renders the strip of objectives, the lens tabs and the open lens.
fn view(state: &State) -> Html {
    let board = state.snapshot.board.clone();
    html! {
        <div class="view">
            <StalenessStrip {board} verdict={state.verdict()}>
                { draw!(InvariantsButton { frame: state.snapshot.invariants.clone(), is_open: state.invariants }) }
            </StalenessStrip>
            { draw!(LensTabs { lens: state.lens }) }
            <div id={LENS_BODY} class="lens-body" role="tabpanel" tabindex="-1"
                aria-labelledby={state.lens.tab_id()}>
                if state.lens == Lens::Ring {
                    { draw!(Stage { snapshot: state.snapshot.clone(), ring: state.ring, aim: state.aim(),
                        chosen: state.chosen.clone(), highlighted: state.time.highlighted.clone(),
                        hidden: state.hidden }) }
                } else {
                    { open_lens(state) }
                }
            </div>
        </div>
    }
}

/// Renders the controls: the form for requests, and below it either the common controls or, in their
/// place, all mechanisms.
fn controls(state: &State) -> Html {
    let frame = &state.snapshot.frame;
    let mechanisms = state.disclosures.is_open(Disclosure::Mechanisms);
    html! {
        <div class="column controls">
            { draw!(KeyForm { nodes: frame.nodes.len(), form: state.request_form(),
                key_before: state.key_before.clone(),
                reader: state.snapshot.reader.clone(), is_unnoticed: is_unnoticed(frame),
                default_ttl: frame.settings.deletes.default_ttl, mechanisms }) }
            if mechanisms {
                { draw!(MechanismsPanel { snapshot: state.snapshot.clone(), disclosures: state.disclosures }) }
            } else {
                { common_controls(state) }
            }
        </div>
    }
}

/// Renders the controls that are used most.
fn common_controls(state: &State) -> Html {
    let frame = &state.snapshot.frame;
    html! {
        <>
            { draw!(QuorumPanel { quorum: frame.quorum, promise: frame.promise.clone(),
                levels: frame.levels, centres: frame.centres_promise, settings: frame.settings.clone(),
                nodes: state.snapshot.dial.members().len().max(1) }) }
            { draw!(FaultsPanel { chosen: state.chosen.clone(), snapshot: state.snapshot.clone(),
                more: state.disclosures.is_open(Disclosure::MoreFaults) }) }
            { draw!(LoadPanel { load: frame.load.clone() }) }
            { draw!(NetworkPanel { latency: frame.latency.clone(), legs: frame.legs.clone(),
                loss: frame.loss }) }
        </>
    }
}

/// Renders the instruments: the operation, its explanation or the replicas, and the lists.
fn instruments(state: &State) -> Html {
    if state.lesson.is_some() {
        return html! {
            <div class="column instruments">
                { lesson(state, operation(state)) }
            </div>
        };
    }
    if state.invariants {
        return html! {
            <div class="column instruments">
                { draw!(InvariantsPanel { list: state.snapshot.invariants.list.clone(), selected: state.key.clone() }) }
            </div>
        };
    }
    if state.lens == Lens::Staleness {
        return judgements(state);
    }
    let frame = &state.snapshot.frame;
    html! {
        <div class="column instruments">
            { draw!(ChecklistPanel { checklist: state.checklist.clone(), is_open: false,
                snapshot: state.snapshot.clone() }) }
            { operation(state) }
            if let Some(why) = &state.time.why {
                { draw!(WhyPanel { why: why.clone() }) }
            } else {
                { draw!(ReplicasPanel { key_frame: frame.key.clone(), form: state.request_form() }) }
                { draw!(Lists { snapshot: state.snapshot.clone(), tab: state.tab, picked: state.picked,
                    playing: state.playing }) }
            }
        </div>
    }
}

/// Renders the verdict and the objectives, which replace the instruments in the staleness lens.
fn judgements(state: &State) -> Html {
    let snapshot = &state.snapshot;
    html! {
        <div class="column instruments">
            { draw!(VerdictPanel { verdict: state.verdict() }) }
            { draw!(ObjectivesPanel { snapshot: snapshot.clone(),
                timescale: state.timescale, speed: state.speed.ratio() }) }
        </div>
    }
}

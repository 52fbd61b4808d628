//! The panels beside the picture.

use ringside_lab::orders::Question;
use ringside_lab::promises::Strength;
use ringside_viewer::View;
use ringside_viewer::state::disclosures::Disclosure;
use ringside_viewer::state::layout::{Presentation, SidePanel};
use yew::prelude::*;

use crate::components::checklist::ChecklistPanel;
use crate::components::controls::{FaultsPanel, KeyForm, LoadPanel, MechanismsPanel, NetworkPanel};
use crate::components::invariants::InvariantsPanel;
use crate::components::lessons::lesson_panel;
use crate::components::operation::{Counters, Lists, OperationPanel, ReplicasPanel};
use crate::components::orders::Proof;
use crate::components::shell::RunPanel;
use crate::components::staleness::{ObjectivesPanel, VerdictPanel};
use crate::components::time::{MarkJumps, TimeBar, Transport, WhyPanel};
use crate::components::widgets::Panel;
use crate::runtime::Runtime;

pub(super) fn request(_: &Runtime, view: &View) -> Html {
    let frame = &view.snapshot.frame;
    html! {
        <KeyForm nodes={frame.nodes.len()} form={view.form.clone()} key_before={view.selection.previous_key.clone()}
            reader={view.snapshot.reader.clone()} default_ttl={frame.settings.deletes.default_ttl} />
    }
}

pub(super) fn operation(_: &Runtime, view: &View) -> Html {
    let frame = &view.snapshot.frame;
    html! {
        <>
            if let Some(why) = &view.time.why {
                <WhyPanel why={why.clone()} />
            }
            <OperationPanel operation={frame.operation.clone()} now={frame.now} playing={view.playing}
                selected={view.selection.operation.is_some()} follows={view.following} />
            <ReplicasPanel key_frame={frame.key.clone()} form={view.form.clone()} />
        </>
    }
}

pub(super) fn promises(_: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    html! {
        <>
            <InvariantsPanel list={snapshot.invariants.clone()} selected={view.selection.key.clone()}
                proofs={snapshot.proofs.clone()} quorum={snapshot.frame.quorum} />
            <VerdictPanel verdict={snapshot.verdict.clone()} />
        </>
    }
}

pub(super) fn objectives(_: &Runtime, view: &View) -> Html {
    html! {
        <ObjectivesPanel snapshot={view.snapshot.clone()} timescale={view.layout.timescale} speed={view.speed.ratio()} />
    }
}

pub(super) fn log(_: &Runtime, view: &View) -> Html {
    let frame = &view.snapshot.frame;
    html! {
        <>
            <Lists snapshot={view.snapshot.clone()} tab={view.layout.tab} picked={view.selection.message}
                playing={view.playing} />
            <Counters totals={frame.totals.clone()} digest={frame.digest.clone()} />
        </>
    }
}

pub(super) fn faults(_: &Runtime, view: &View) -> Html {
    html! {
        <FaultsPanel chosen={view.selection.nodes.clone()} snapshot={view.snapshot.clone()}
            more={view.layout.disclosures.is_open(Disclosure::MoreFaults)} />
    }
}

pub(super) fn workload(_: &Runtime, view: &View) -> Html {
    html! { <LoadPanel load={view.snapshot.frame.load.clone()} /> }
}

pub(super) fn network(_: &Runtime, view: &View) -> Html {
    let frame = &view.snapshot.frame;
    html! { <NetworkPanel latency={frame.latency.clone()} legs={frame.legs.clone()} loss={frame.loss} /> }
}

pub(super) fn mechanisms(_: &Runtime, view: &View) -> Html {
    html! { <MechanismsPanel snapshot={view.snapshot.clone()} disclosures={view.layout.disclosures} /> }
}

pub(super) fn time(_: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    let position = &snapshot.position;
    let now = snapshot.frame.now;
    html! {
        <Panel name="time-controls" title={SidePanel::Time.title()}>
            <Transport speed={view.speed} pace={snapshot.pace}
                passed={snapshot.passed} stride={view.time.stride} {now} />
            <MarkJumps ticks={position.ticks.clone()} kind={view.time.kind} runs={position.runs.clone()}
                shown={position.shown} />
            <TimeBar position={position.clone()} {now} seeking={view.seeking} jump={view.time.jump.clone()} />
        </Panel>
    }
}

pub(super) fn run(_: &Runtime, view: &View) -> Html {
    html! { <RunPanel scenario={view.scenario.clone()} lens={view.layout.lens} /> }
}

pub(super) fn checklist(_: &Runtime, view: &View) -> Html {
    html! { <ChecklistPanel checklist={view.checklist.clone()} snapshot={view.snapshot.clone()} /> }
}

pub(super) fn lesson(runtime: &Runtime, view: &View) -> Html {
    view.snapshot
        .lesson
        .as_ref()
        .map(|frame| lesson_panel(runtime, view, frame))
        .unwrap_or_default()
}

/// Renders what the guarantee of N, R and W rests on. In a lesson it would give answers away.
pub(super) fn proof(_: &Runtime, view: &View) -> Html {
    let frame = &view.snapshot.frame;
    let answer = view.snapshot.proofs.get(frame.quorum, Question::StaleRead);
    let is_excepted = frame.promise.strength() != Strength::Kept;
    html! {
        if !view.is_taught() && view.presentation != Presentation::Stage {
            <Proof answer={answer.cloned()} question={Question::StaleRead} is_brief=true {is_excepted} />
        }
    }
}

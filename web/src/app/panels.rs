//! The contents of the panel beside the picture.

use ringside_lab::orders::{Question, Setting};
use ringside_lab::promises::Strength;
use yew::prelude::*;

use crate::components::checklist::ChecklistPanel;
use crate::components::controls::{FaultsPanel, KeyForm, LoadPanel, MechanismsPanel, NetworkPanel};
use crate::components::invariants::InvariantsPanel;
use crate::components::operation::{Counters, Lists, OperationPanel, ReplicasPanel};
use crate::components::orders::Proof;
use crate::components::shell::RunPanel;
use crate::components::staleness::{ObjectivesPanel, VerdictPanel};
use crate::components::time::{MarkJumps, TimeBar, Transport, WhyPanel};
use crate::components::widgets::Panel;
use crate::state::State;
use crate::state::layout::{Layout, SidePanel};
use ringside_viewer::state::disclosures::Disclosure;

/// Renders the contents of a panel.
pub(super) fn panel(state: &State, panel: SidePanel) -> Html {
    let snapshot = state.snapshot.clone();
    let (frame, playing) = (&state.snapshot.frame, state.playing);
    match panel {
        SidePanel::Request => html! {
            <KeyForm nodes={frame.nodes.len()} form={state.request_form()} key_before={state.key_before.clone()}
                reader={snapshot.reader.clone()} default_ttl={frame.settings.deletes.default_ttl} />
        },
        SidePanel::Operation => html! {
            <>
                if let Some(why) = &state.time.why {
                    <WhyPanel why={why.clone()} />
                }
                <OperationPanel operation={frame.operation.clone()} now={frame.now} {playing}
                    selected={state.operation.is_some()} follows={state.following()} />
                <ReplicasPanel key_frame={frame.key.clone()} form={state.request_form()} />
            </>
        },
        SidePanel::Promises => html! {
            <>
                <InvariantsPanel list={snapshot.invariants.clone()} selected={state.key.clone()}
                    setting={Setting::of_frame(frame, frame.quorum).ok()} />
                <VerdictPanel verdict={state.verdict()} />
            </>
        },
        SidePanel::Objectives => html! {
            <ObjectivesPanel {snapshot} timescale={state.timescale} speed={state.speed.ratio()} />
        },
        SidePanel::Log => html! {
            <>
                <Lists {snapshot} tab={state.tab} picked={state.picked} {playing} />
                <Counters totals={frame.totals.clone()} digest={frame.digest.clone()} />
            </>
        },
        SidePanel::Faults => html! {
            <FaultsPanel chosen={state.chosen.clone()} {snapshot} more={state.disclosures.is_open(Disclosure::MoreFaults)} />
        },
        SidePanel::Load => html! { <LoadPanel load={frame.load.clone()} /> },
        SidePanel::Network => html! {
            <NetworkPanel latency={frame.latency.clone()} legs={frame.legs.clone()} loss={frame.loss} />
        },
        SidePanel::Mechanisms => {
            html! { <MechanismsPanel {snapshot} disclosures={state.disclosures} /> }
        }
        SidePanel::Time => time(state),
        SidePanel::Run => html! {
            <RunPanel origin={state.origin} scenario={state.scenario.clone()} {playing} lens={state.lens} />
        },
        SidePanel::Checklist => {
            html! { <ChecklistPanel checklist={state.checklist.clone()} {snapshot} /> }
        }
    }
}

/// Renders what the promise of N, R and W rests on. In a lesson it would give answers away.
pub(super) fn proof(state: &State) -> Html {
    let frame = &state.snapshot.frame;
    let is_shown = !state.is_taught() && state.layout() != Layout::Stage;
    let setting = Setting::of_frame(frame, frame.quorum).ok().filter(|_| is_shown);
    let is_excepted = frame.promise.strength() != Strength::Kept;
    html! { <Proof {setting} question={Question::StaleRead} is_brief=true {is_excepted} /> }
}

/// Renders the steps, the speed, and the run by seconds with its marks.
fn time(state: &State) -> Html {
    let (snapshot, time) = (&state.snapshot, &state.time);
    let (position, now) = (&snapshot.position, snapshot.frame.now);
    html! {
        <Panel name="time-controls" title={SidePanel::Time.title()}>
            <Transport playing={state.playing} speed={state.speed} pace={snapshot.pace} passed={snapshot.passed}
                stride={time.stride} {now} />
            <MarkJumps ticks={position.ticks.clone()} kind={time.kind} runs={position.runs.clone()} shown={position.shown} />
            <TimeBar position={position.clone()} {now} seeking={time.seeking} jump={time.jump.clone()} />
        </Panel>
    }
}

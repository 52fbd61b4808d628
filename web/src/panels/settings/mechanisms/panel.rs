//! The panel with a switch or a slider for every mechanism of the store.

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_viewer::Snapshot;
use ringside_viewer::state::disclosures::{Disclosure, Disclosures, MechanismGroup};
use yew::prelude::*;

use super::catalog::{GROUPS, spec_of};
use super::group::MechanismSection;
use super::handle::{InForce, SettingsHandle};
use super::spec::Spec;
use super::{anti_entropy, hints, streaming};
use crate::runtime::{Runtime, use_runtime};

/// The state that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct MechanismsPanelProps {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
    /// The open groups.
    pub(crate) disclosures: Disclosures,
}

/// All groups of mechanisms, each of which opens on its own.
#[component]
pub(crate) fn MechanismsPanel(props: &MechanismsPanelProps) -> Html {
    let runtime = use_runtime();
    let MechanismsPanelProps { snapshot, disclosures } = props;
    let frame = &snapshot.frame;
    let in_force = InForce { coordinator: snapshot.traffic_coordinators, ..InForce::of(frame) };
    let handle = SettingsHandle { runtime, in_force: Rc::new(in_force) };
    let group = |group: MechanismGroup| {
        html! {
            <MechanismSection key={group as u8} {group} handle={handle.clone()}
                counters={(spec_of(group).counters)(frame).text()}
                open={disclosures.is_open(Disclosure::Group(group))} />
        }
    };
    html! { <div class="mechanism-list">{ for GROUPS.into_iter().map(group) }</div> }
}

/// Renders only the period and the rate of each background repair that is on, and the hint window.
pub(crate) fn repair_rates(runtime: &Runtime, frame: &Frame) -> Html {
    let handle = SettingsHandle { runtime: runtime.clone(), in_force: Rc::new(InForce::of(frame)) };
    let section = |spec: &Spec, sliders: Html| {
        let name = spec.title.text();
        let is_on = spec.switch.is_some_and(|switch| *switch(&mut frame.settings.clone()));
        html! {
            if is_on {
                <section class="repair-rates" aria-label={name}><h3>{ name }</h3>{ sliders }</section>
            }
        }
    };
    html! {
            <>
                { section(&anti_entropy::SPEC, anti_entropy::pace(&handle)) }
                { section(&hints::SPEC, html! { <>{ hints::pace(&handle) }{ hints::window(&handle) }</> }) }
                { section(&streaming::SPEC, streaming::pace(&handle)) }
            </>
    }
}

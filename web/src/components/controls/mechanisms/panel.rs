//! The panel with a switch or a slider for every mechanism of the store.

use std::rc::Rc;

use ringside_viewer::Snapshot;
use ringside_viewer::state::disclosures::{Disclosure, Disclosures, MechanismGroup};
use ringside_viewer::state::layout::{SidePanel, StalenessChart};
use ringside_viewer::state::view::ViewKind;
use yew::prelude::*;

use super::catalog::{GROUPS, spec_of};
use super::group::MechanismSection;
use super::handle::{InForce, SettingsHandle};
use crate::components::widgets::Panel;
use crate::runtime::use_runtime;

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
    let layout = runtime.model().layout;
    // "Tune anti-entropy" leads here from the SLOs.
    use_effect_with(
        layout.view == ViewKind::Staleness && layout.staleness_chart == StalenessChart::Slos,
        |is_beside_slos| {
            let id = format!("mechanism-{}-body", MechanismGroup::AntiEntropy as u8);
            if let Some(sliders) =
                gloo::utils::document().get_element_by_id(&id).filter(|_| *is_beside_slos)
            {
                sliders.scroll_into_view_with_bool(false);
            }
        },
    );
    let MechanismsPanelProps { snapshot, disclosures } = props;
    let frame = &snapshot.frame;
    let handle = SettingsHandle { runtime, in_force: Rc::new(InForce::of(frame)) };
    let group = |group: MechanismGroup| {
        html! {
            <MechanismSection key={group as u8} {group} handle={handle.clone()}
                counters={(spec_of(group).counters)(frame).text()}
                open={disclosures.is_open(Disclosure::Group(group))} />
        }
    };
    html! {
        <Panel name="mechanisms" title={SidePanel::Mechanisms.title()}>
            <div class="mechanism-list">{ for GROUPS.into_iter().map(group) }</div>
        </Panel>
    }
}

//! The Staleness view as a whole, and its panel of details.

use ringside_language::text;
use ringside_viewer::state::layout::{SidePanel, StalenessChart};
use ringside_viewer::{LayoutMessage, LensFrame, View};
use yew::prelude::*;

use super::charts::Charts;
use super::curve::{CurveDetails, curve};
use super::live::LiveChart;
use crate::components::shell::back_to_ring;
use crate::components::widgets::Panel;
use crate::keys;
use crate::keys::{KeyScope, Navigation};
use crate::runtime::Runtime;

/// Renders the chosen chart under the buttons that choose it.
pub(crate) fn staleness_view(runtime: &Runtime, view: &View) -> Html {
    let shown = view.layout.staleness_chart;
    let on_key = {
        let runtime = runtime.clone();
        Callback::from(move |event: KeyboardEvent| {
            if keys::within(KeyScope::Panel, &event.key()) == Some(Navigation::Leave) {
                // Elsewhere this key deselects the selected nodes.
                event.stop_propagation();
                back_to_ring(&runtime);
            }
        })
    };
    let choice = |chart: StalenessChart| {
        html! {
            <button type="button" aria-pressed={(chart == shown).to_string()}
                onclick={runtime.sends(LayoutMessage::ShowChart(chart))}>{ chart.title() }</button>
        }
    };
    let details =
        if shown == StalenessChart::Slos { SidePanel::Objectives } else { SidePanel::Measurements };
    html! {
        <section class="staleness lens-view" aria-labelledby="staleness-heading" onkeydown={on_key}>
            <h2 id="staleness-heading" class="visually-hidden">{ text!("Staleness, predicted and measured") }</h2>
            <div class="view-tools">
                { for StalenessChart::ALL.map(choice) }
                // An embedded run has no panels, and a lesson needs their place.
                if view.embedding.is_none() && !view.is_taught() {
                    <button type="button" class="view-details" onclick={runtime.sends(LayoutMessage::ShowPanel(Some(details)))}>
                        { text!("Details") }
                    </button>
                }
            </div>
            if shown == StalenessChart::AfterWrite {
                { curve(view) }
            } else if let LensFrame::Strips(strips) = &view.snapshot.lens {
                <LiveChart title={shown.title()} strips={strips.clone()} theme={view.layout.theme} />
            }
        </section>
    }
}

/// Renders the figures of the curve, and the charts of the whole run.
pub(crate) fn measurements_panel(_: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    html! {
        <Panel name="measurements" title={SidePanel::Measurements.title()}>
            <CurveDetails readings={snapshot.readings.clone()} predictions={snapshot.predictions.clone()}
                read_out_ms={view.layout.read_out_ms} quorum={snapshot.frame.quorum} />
            <Charts readings={snapshot.readings.clone()} theme={view.layout.theme} playing={view.playing} />
        </Panel>
    }
}

//! The choice of the latencies from which the advisor recommends N, R and W: a preset, or the run's network.

use ringside_lab::pbs::Preset;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::features::advisor::{AdvisorMessage, AdvisorState, LatencySource};
use ringside_viewer::state::layout::SettingsGroup;
use yew::prelude::*;

use crate::components::widgets::{Choice, Select};
use crate::runtime::Runtime;

/// The value of the choice that is no preset.
const NETWORK_CHOICE: &str = "network";

/// Renders the list of latencies, and the way to the run's own.
pub(super) fn latency_choice(runtime: &Runtime, state: &AdvisorState) -> Html {
    let mut choices = vec![Choice::new("", text!("Choose\u{2026}"))];
    choices.extend(Preset::ALL.into_iter().map(|preset| Choice::new(preset.name(), preset.name())));
    choices.push(Choice::new(NETWORK_CHOICE, text!("This run\u{2019}s network")));
    let value = match &state.latencies {
        None => "",
        Some((LatencySource::Preset(preset), _)) => preset.name(),
        Some((LatencySource::Network, _)) => NETWORK_CHOICE,
    };
    let onclick = runtime.send_callback(LayoutMessage::ShowSettings(Some(SettingsGroup::Network)));
    let runtime = runtime.clone();
    let on_choose = move |value: String| {
        if !value.is_empty() {
            runtime.send(AdvisorMessage::UseLatencies(
                value.parse().map_or(LatencySource::Network, LatencySource::Preset),
            ));
        }
    };
    html! {
        <section class="advisor-latencies" aria-label={text!("Latencies")}>
            <div class="advisor-source">
                <Select label={text!("Latencies")} {choices} {value} {on_choose} />
                <button type="button" {onclick}>{ text!("Set this run\u{2019}s delays") }</button>
            </div>
        </section>
    }
}

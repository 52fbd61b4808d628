//! The switches of the four mechanisms that a lecture needs, and the switch of traffic.

use ringside_lab::Settings;
use ringside_language::text;

use ringside_viewer::state::disclosures::Disclosure;
use ringside_viewer::state::layout::{SettingsGroup, SidePanel};
use ringside_viewer::{LayoutMessage, Mechanism, Message};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::shell::focus_view;
use crate::widgets::{Icon, described_switch, icon, named_switch};

/// Renders the switches. Each turns on whatever its mechanism needs.
pub(crate) fn switches(runtime: &Runtime, settings: &Settings) -> Html {
    if !runtime.allows(&Message::SwitchMechanism(Mechanism::MAIN[0], true)) {
        return Html::default();
    }
    let switch = |mechanism: Mechanism| {
        let on = mechanism.is_on(settings);
        html! {
            <div>
                { named_switch(mechanism.title(), on, runtime.send_callback(Message::SwitchMechanism(mechanism, !on))) }
                { group_button(runtime, mechanism.title(), LayoutMessage::ShowMechanism(mechanism.group())) }
            </div>
        }
    };
    html! {
        <div class="switches" role="group" aria-label={text!("Repairs and fallbacks")}>
            { for Mechanism::MAIN.map(switch) }
        </div>
    }
}

/// Renders the switch of traffic. The styles show it beside the requests, or in the footer of a low window.
pub(crate) fn traffic_switch(runtime: &Runtime, is_on: Option<bool>) -> Option<Html> {
    let is_on = is_on?;
    let onclick = runtime.send_callback(Message::SwitchTraffic(!is_on));
    Some(html! {
        <div class="traffic">
            { described_switch(text!("Traffic"), Some(text!("requests of other clients")), is_on, onclick) }
            { group_button(runtime, text!("Traffic"), LayoutMessage::ShowSettings(Some(SettingsGroup::Traffic))) }
        </div>
    })
}

/// Renders the button beside a switch, which opens Settings at that switch's group.
fn group_button(runtime: &Runtime, name: &str, message: LayoutMessage) -> Option<Html> {
    let label = text!("Options of {name}");
    runtime.model().offers_settings().then(|| html! {
        <button type="button" class="icon-button switch-options" aria-label={label.clone()} title={label} onclick={runtime.send_callback(message)}>
            { icon(Icon::Sliders) }
        </button>
    })
}

/// Renders the button that opens Settings. The styles show it in the top bar, or below the switches.
pub(crate) fn settings_button(runtime: &Runtime) -> Html {
    let onclick = runtime.send_callback(LayoutMessage::ShowPanel(Some(SidePanel::Settings)));
    html! { <button type="button" class="settings-button" {onclick}>{ SidePanel::Settings.title() }</button> }
}

/// Renders the button with which a phone shows the switches and the rarer controls from now on.
pub(crate) fn unfold_button(runtime: &Runtime) -> Html {
    let unfold = |runtime: &Runtime| {
        runtime.send(LayoutMessage::ToggleDisclosure(Disclosure::Controls));
        focus_view();
    };
    html! { <button type="button" class="link fold" onclick={runtime.callback(unfold)}>{ text!("All controls") }</button> }
}

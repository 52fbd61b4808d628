//! The bar of Stage: what a teacher toggles in class, and the line of state that remains while those controls rest.

mod menus;
mod resting;

use ringside_language::text;
use ringside_viewer::ViewModel;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::stage::Controls;
use yew::prelude::*;

use super::controls::{
    QuorumControls, RequestControls, fault_buttons, level_choices, traffic_switch,
};
use super::time::play_button;
use crate::browser::styles;
use crate::browser::wake_lock::WakeLock;
use crate::runtime::Runtime;
use resting::Resting;

const STYLES: &str = include_str!("../../../../static/styles/stage.css");

/// Renders the bar. In any other layout, only the second window shows it, and needs only its line of state.
pub(crate) fn stage_bar(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let has_bar = model.stage.has_bar() || model.stage.has_second_window;
    html! { <>if model.stage.is_projected { <KeepAwake /> } if has_bar { { bar(runtime, model) } }</> }
}

/// Keeps the display awake for as long as it is rendered.
#[component]
fn KeepAwake() -> Html {
    use_effect_with((), |()| {
        let lock = WakeLock::hold();
        move || drop(lock)
    });
    // Without an element of its own, Yew would take the bar for its place, even in the update that removes the bar.
    html! { <template /> }
}

fn bar(runtime: &Runtime, model: &ViewModel) -> Html {
    let state = model.state_line();
    html! {
        <footer class="stage-bar">
            // The controls and the caption say the same to a screen reader.
            <p class="stage-state" aria-hidden="true">
                <>{ for state.quorum.iter().map(|size| html! { <b>{ size }</b> }) }</>
                <span>{ state.settings.join(" · ") }</span>
                <small><bdi>{ state.title }</bdi>{ state.position }</small>
            </p>
            if model.stage.has_bar() && !model.guide.shows_figure() { { controls(runtime, model) } }
            if model.stage.controls == Controls::RestingBar { <Resting /> }
        </footer>
    }
}

fn controls(runtime: &Runtime, model: &ViewModel) -> Html {
    let levels = model.snapshot.frame.levels;
    let [n, r, w] = QuorumControls::new(model).steppers(runtime, true);
    let [read_level, write_level] = level_choices(runtime, levels);
    let requests = RequestControls::new(model);
    let [network, node, _] = fault_buttons(runtime, &model.snapshot);
    let other_side = requests.others().next();
    html! {
        <div class="stage-controls" role="group" aria-label={text!("Controls")}>
            { n }
            if levels.read.is_some() { { read_level } } else { { r } }
            if levels.write.is_some() { { write_level } } else { { w } }
            { requests.button(runtime, Verb::Put) }
            { requests.button(runtime, Verb::Get) }
            <div class="stage-network">{ network }</div>
            <div class="stage-node">{ node }</div>
            { traffic_switch(runtime, model.traffic()) }
            <div class="stage-across">{ other_side.and_then(|person| requests.button_as(runtime, person, Verb::Put, true)) }</div>
            { menus::views(runtime, model) }
            { play_button(runtime, model) }
            { menus::more(runtime, model, &requests) }
        </div>
    }
}

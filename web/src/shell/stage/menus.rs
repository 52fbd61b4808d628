//! The two menus in the bar of Stage.

use ringside_lab::story::Picture;
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, ViewModel};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::shell::controls::{RequestControls, fault_buttons, switches, traffic_switch};
use crate::shell::focus_view;
use crate::shell::menus::{menu, menu_entry};

/// The element ids of the menus.
const VIEWS: &str = "stage-views";
const MORE: &str = "stage-more";

/// Renders the menu of the views, with their pictures and charts.
pub(super) fn views(runtime: &Runtime, model: &ViewModel) -> Html {
    let layout = &model.layout;
    let entry = |title: &'static str, is_shown: bool, onclick: Callback<MouseEvent>| {
        html! {
            <button type="button" popovertarget={VIEWS} popovertargetaction="hide" aria-current={is_shown.then_some("true")}
                {onclick}>{ title }</button>
        }
    };
    let picture = |picture: Picture| {
        let is_offered = picture != Picture::AllKeys || model.guide.allows_all_keys();
        let title =
            if picture == Picture::Ranges { text!("Ranges and load") } else { picture.title() };
        let show = runtime.send_callback(LayoutMessage::ShowPicture(picture));
        is_offered.then(|| entry(title, layout.picture() == picture, show))
    };
    let grouped = [ViewKind::Ring, ViewKind::Staleness];
    let others =
        Picture::ALL.into_iter().filter(|picture| !grouped.contains(&ViewKind::of(*picture)));
    let group = |name: &'static str, entries: Html| {
        html! { <div role="group" aria-label={name}><b aria-hidden="true">{ name }</b>{ entries }</div> }
    };
    let entries = html! {
        <>
            { for grouped.map(|view| group(view.title(), view.pictures().filter_map(picture).collect())) }
            { group(text!("Other views"), others.filter_map(picture).collect()) }
        </>
    };
    html! {
        <>
            <button type="button" class="stage-view" popovertarget={VIEWS} aria-label={format!("{}: {}", text!("View"), layout.view().title())}>
                <span>{ layout.view().title() }</span>
            </button>
            { menu(VIEWS, text!("View"), entries) }
        </>
    }
}

/// Renders "More". Its styles show the crash and the traffic only where the bar has no room for them.
pub(super) fn more(runtime: &Runtime, model: &ViewModel, requests: &RequestControls) -> Html {
    let [_, node, add_node] = fault_buttons(runtime, &model.snapshot);
    let other_sides =
        requests.others().flat_map(|person| [Verb::Put, Verb::Get].map(|verb| (person, verb)));
    // The bar has the first of them.
    let other_sides = other_sides
        .skip(1)
        .filter_map(|(person, verb)| requests.button_as(runtime, person, verb, true));
    let panels = [SidePanel::Overlap, SidePanel::Guarantees, SidePanel::Log, SidePanel::Settings]
        .into_iter();
    let panels = panels
        .filter(|panel| *panel != SidePanel::Settings || model.offers_settings())
        .map(|panel| {
            menu_entry(
                MORE,
                panel.title(),
                runtime.send_callback(LayoutMessage::ShowPanel(Some(panel))),
            )
        });
    let show_all = runtime.callback(|runtime| {
        runtime.send(LayoutMessage::ShowAllControls(true));
        focus_view();
    });
    let entries = html! {
        <>
            <div onclick={close_after_button} onsubmit={|_| close_menus()}>
                { requests.fields(runtime) }
                { requests.remarks(runtime) }
                { switches(runtime, &model.snapshot.frame.settings) }
                { traffic_switch(runtime, model.traffic()) }
                <div class="stage-node">{ node }</div>
                { add_node }
                <>{ for other_sides }</>
                { requests.button(runtime, Verb::Delete) }
            </div>
            <div onclick={close_after_button}>
                { requests.why_button(runtime) }
                <>{ for panels }</>
                <button type="button" onclick={show_all}>
                    { text!("All controls") }{ " " }<small>{ text!("with the tabs and the timeline") }</small>
                </button>
            </div>
        </>
    };
    html! {
        <>
            <button type="button" popovertarget={MORE}>{ text!("More") }</button>
            { menu(MORE, text!("More"), entries) }
        </>
    }
}

/// Closes the menu after a click on any of its buttons, because it covers the picture in which the effect appears.
#[expect(clippy::needless_pass_by_value, reason = "Yew passes events by value")]
fn close_after_button(event: MouseEvent) {
    if event
        .target_unchecked_into::<Element>()
        .closest("button")
        .is_ok_and(|button| button.is_some())
    {
        close_menus();
    }
}

pub(super) fn close_menus() {
    if let Ok(Some(menu)) = gloo::utils::document().query_selector(".menu:popover-open") {
        _ = menu.unchecked_ref::<HtmlElement>().hide_popover();
    }
}

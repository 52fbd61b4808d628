//! Buttons that choose the layout of the page.

use ringside_language::text;
use yew::prelude::*;

use super::language_buttons::LanguageButtons;
use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::use_run;
use crate::state::Action;
use crate::state::controls::{Controls, Layout};
use crate::state::lens::Lens;

/// The button that leads from another lens back to the ring, where there are no tabs.
#[component]
pub(crate) fn BackToRing() -> Html {
    let engine = use_run();
    let on_click = Callback::from(move |_: MouseEvent| engine.dispatch(Action::Look(Lens::Ring)));
    html! {
        <button type="button" class="back-to-ring" onclick={on_click}>{ text!("Back to the ring") }</button>
    }
}

/// The layout of the page.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) layout: Layout,
    /// Whether a lesson fills the page, which leaves no room for all controls.
    #[prop_or_default]
    pub(crate) is_taught: bool,
}

/// A button for stage mode, and one for all controls or back to a few.
#[component]
pub(crate) fn LayoutButtons(props: &Props) -> Html {
    let engine = use_run();
    let act = |action: Action| {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| engine.dispatch(action.clone()))
    };
    let is_staged = props.layout == Layout::Stage;
    // Only the small stage has room for words.
    let class = (props.layout != Layout::Small).then_some("icon-button");
    let stage = if is_staged { text!("Leave stage mode") } else { text!("Stage mode") };
    let (controls, words, hint) = match props.layout {
        Layout::Whole => {
            (Controls::Few, text!("Few controls"), text!("Show the ring and a few controls"))
        }
        Layout::Small | Layout::Stage | Layout::Embedded => {
            (Controls::All, text!("All controls"), text!("Show the whole page"))
        }
    };
    let said = |words: &'static str| {
        html! { if class.is_none() { <span>{ words }</span> } }
    };
    html! {
        <>
            <button type="button" {class} aria-label={stage}
                title={text!("{stage}: large letters for a room (L)")} aria-keyshortcuts="Alt+L L"
                onclick={act(Action::ToggleStage)}>
                { draw!(Icon { picture: if is_staged { Picture::Close } else { Picture::Screen } }) }
                { said(stage) }
            </button>
            if !is_staged && !props.is_taught {
                <button type="button" {class} aria-label={words} title={hint}
                    onclick={act(Action::SetControls(controls))}>
                    { draw!(Icon { picture: Picture::Dials }) }{ said(words) }
                </button>
                { draw!(LanguageButtons { is_short: class.is_some() }) }
            }
        </>
    }
}

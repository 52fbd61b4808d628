//! The button that opens the list of invariants.

use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::use_run;
use crate::state::Action;
use crate::state::invariants::InvariantsFrame;

/// The id of the button, to which the focus returns when the list is closed.
pub(super) const BUTTON: &str = "invariants-button";

/// The props of `InvariantsButton`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The state of the invariants.
    pub(crate) frame: InvariantsFrame,
    pub(crate) is_open: bool,
}

/// The number of invariants that the run has broken, as a button that opens or closes their list.
#[component]
pub(crate) fn InvariantsButton(props: &Props) -> Html {
    let engine = use_run();
    let Props { frame, is_open } = props;
    let (class, picture) = match frame.broken {
        0 => ("is-fine", Picture::Fine),
        _ => ("is-page", Picture::Page),
    };
    let on_click = {
        let next = !*is_open;
        Callback::from(move |_: MouseEvent| engine.dispatch(Action::ShowInvariants(next)))
    };
    html! {
        <button type="button" id={BUTTON} class="strip-cell strip-verdict" aria-expanded={is_open.to_string()}
            title={text!("See what this configuration promises, and what has held")} onclick={on_click}>
            <span class="strip-name">{ text!("Invariants") }</span>
            <span class={classes!("slo-state", class)}>
                { draw!(Icon { picture }) }<span>{ frame.words() }</span>
            </span>
        </button>
    }
}

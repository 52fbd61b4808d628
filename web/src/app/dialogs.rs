//! The dialogs and the explanations of terms, which any layout can show.

use yew::prelude::*;

use crate::components::export::DropTarget;
use crate::components::invariants::FindDialog;
use crate::components::shell::Help;
use crate::components::time::StepAnnouncer;
use crate::components::widgets::Explainer;
use crate::state::State;

/// Renders the dialogs, of which most are closed.
pub(super) fn dialogs(state: &State) -> Html {
    html! {
        <>
            <Explainer snapshot={state.snapshot.clone()} />
            <FindDialog state={state.find.clone()} selected={state.key.clone()} />
            <Help shortcuts={state.shortcuts} />
            <DropTarget />
            <StepAnnouncer lines={state.snapshot.log.clone()} now={state.snapshot.frame.now} playing={state.playing}
                jumped={state.time.jump.is_some()} />
        </>
    }
}

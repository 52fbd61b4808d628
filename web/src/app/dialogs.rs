//! The dialogs, and other overlays.

use ringside_viewer::View;
use ringside_viewer::state::layout::Dialog;
use yew::prelude::*;

use crate::components::export::DropTarget;
use crate::components::invariants::FindDialog;
use crate::components::runs::RunsDialog;
use crate::components::shell::Help;
use crate::components::time::StepAnnouncer;
use crate::components::widgets::Explainer;
use crate::runtime::Runtime;

pub(super) fn overlays(_: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    html! {
        <>
            <Explainer snapshot={snapshot.clone()} />
            <DropTarget />
            <StepAnnouncer lines={snapshot.log.clone()} now={snapshot.frame.now} playing={view.playing}
                jumped={view.time.jump.is_some()} />
        </>
    }
}

pub(super) fn runs(_: &Runtime, _: &View) -> Html {
    html! { <RunsDialog /> }
}

pub(super) fn find(_: &Runtime, view: &View) -> Html {
    html! { <FindDialog state={view.snapshot.find.clone()} selected={view.selection.key.clone()} /> }
}

pub(super) fn help(_: &Runtime, view: &View) -> Html {
    html! { <Help keys={view.layout.keys} is_open={view.layout.dialog == Some(Dialog::Help)} /> }
}

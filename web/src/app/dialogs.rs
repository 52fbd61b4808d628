//! The dialogs, and other overlays.

use ringside_viewer::ViewModel;
use ringside_viewer::state::layout::Dialog;
use yew::prelude::*;

use crate::browser::styles;
use crate::modes::gallery::RunsDialog;
use crate::panels::find::FindDialog;
use crate::panels::guarantees;
use crate::runs::editor::ScenarioEditor;
use crate::runs::export::DropTarget;
use crate::runtime::Runtime;
use crate::shell::time::StepAnnouncer;
use crate::shell::{Help, TrafficAnnouncer};
use crate::widgets::{Explainer, FocusRescue};

pub(super) fn overlays(_: &Runtime, model: &ViewModel) -> Html {
    // The target for dropped files shares its styles with the dialog of exports.
    styles::add(include_str!("../../../static/styles/export.css"));
    let snapshot = &model.snapshot;
    html! {
        <>
            <Explainer snapshot={snapshot.clone()} />
            <DropTarget />
            <StepAnnouncer lines={snapshot.log.clone()} now={snapshot.frame.now} step_count={model.step_count} />
            <TrafficAnnouncer snapshot={snapshot.clone()} />
            <FocusRescue snapshot={snapshot.clone()} />
        </>
    }
}

pub(super) fn runs(_: &Runtime, _: &ViewModel) -> Html {
    styles::add(include_str!("../../../static/styles/gallery.css"));
    html! { <RunsDialog /> }
}

pub(super) fn find(_: &Runtime, model: &ViewModel) -> Html {
    guarantees::add_styles();
    html! { <FindDialog state={model.snapshot.find_dialog.clone()} selected={model.selection.key.clone()} /> }
}

pub(super) fn help(_: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../static/styles/help.css"));
    html! { <Help keys={model.layout.key_settings} is_open={model.layout.dialog == Some(Dialog::Help)} /> }
}

pub(super) fn editor(_: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../static/styles/editor.css"));
    html! { <ScenarioEditor is_open={model.layout.dialog == Some(Dialog::Editor)} /> }
}

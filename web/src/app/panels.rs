//! The panels beside the picture.

use ringside_viewer::ViewModel;
use ringside_viewer::state::layout::SidePanel;
use yew::prelude::*;

use crate::browser::styles;
use crate::modes::lesson::lesson_panel;
use crate::panels::guarantees::{self, InvariantsPanel};
use crate::panels::log::LogPanel;
use crate::panels::run::RunPanel;
use crate::panels::why::WhyCard;
use crate::runtime::Runtime;
use crate::shell::controls::{QuorumControls, RequestOptions};
use crate::widgets::Panel;

pub(super) fn request(_: &Runtime, model: &ViewModel) -> Html {
    let frame = &model.snapshot.frame;
    html! {
        <RequestOptions node_count={frame.nodes.len()} form={model.form.clone()}
            client_reads={model.snapshot.client_reads.clone()} settings={frame.settings.clone()} />
    }
}

pub(super) fn why(_: &Runtime, model: &ViewModel) -> Html {
    html! { <WhyCard snapshot={model.snapshot.clone()} /> }
}

pub(super) fn guarantees(_: &Runtime, model: &ViewModel) -> Html {
    guarantees::add_styles();
    let snapshot = &model.snapshot;
    html! {
        <InvariantsPanel list={snapshot.invariant_statuses.clone()} selected={model.selection.key.clone()}
            proofs={snapshot.model_check_results.clone()} quorum={snapshot.frame.quorum} guarantee={snapshot.frame.read_guarantee.clone()} />
    }
}

pub(super) fn overlap(runtime: &Runtime, model: &ViewModel) -> Html {
    html! { <Panel name="overlap" title={SidePanel::Overlap.title()}>{ QuorumControls::new(model).overlap(runtime) }</Panel> }
}

pub(super) fn log(_: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../static/styles/log.css"));
    html! { <LogPanel snapshot={model.snapshot.clone()} filter={model.selection.log_filter.clone()} /> }
}

pub(super) fn run(_: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../static/styles/editor.css"));
    html! { <RunPanel scenario={model.scenario.clone()} snapshot={model.snapshot.clone()} /> }
}

pub(super) fn lesson(runtime: &Runtime, model: &ViewModel) -> Html {
    model.snapshot.lesson.as_ref().map_or_default(|frame| lesson_panel(runtime, model, frame))
}

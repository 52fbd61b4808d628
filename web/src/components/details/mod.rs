//! The panel "Details": the open view's data that its picture does not show.

mod compare;
mod gossip;
mod merkle;
mod ranges;
mod twins;
mod versions;

pub(crate) use merkle::pair_select;
pub(crate) use twins::comparison_selects;

use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{Message, ViewFrame, ViewModel};
use yew::prelude::*;

use crate::browser::styles;
use crate::components::widgets::{Choice, Panel, Select};
use crate::runtime::Runtime;

const STYLES: &str = include_str!("../../../../static/styles/details.css");

pub(crate) fn details_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    super::staleness::add_styles();
    let contents = match &model.snapshot.view_frame {
        ViewFrame::Versions(frame) => versions::details(runtime, frame),
        ViewFrame::States(frame) => versions::state_details(frame),
        ViewFrame::Merkle(frame) => merkle::details(runtime, frame),
        ViewFrame::Ranges(frame) => ranges::details(&frame.data, &model.snapshot.frame),
        ViewFrame::Gossip(frame) => gossip::details(runtime, model, frame),
        ViewFrame::Twins(frame) => twins::details(runtime, frame),
        ViewFrame::Compare(frame) => compare::details(runtime, frame),
        ViewFrame::Nothing
        | ViewFrame::Messages(_)
        | ViewFrame::Strips(_)
        | ViewFrame::Nodes(_)
        | ViewFrame::History(_)
        | ViewFrame::Diagram(_) => Html::default(),
    };
    html! { <Panel name="details" title={SidePanel::Details.title()}>{ contents }</Panel> }
}

/// Renders a list of named options, each with the message that chooses it.
fn select(
    runtime: &Runtime,
    label: &'static str,
    options: Vec<(String, Message)>,
    chosen: &str,
) -> Html {
    let choices: Vec<Choice> =
        options.iter().map(|(name, _)| Choice::new(name.clone(), name.clone())).collect();
    let runtime = runtime.clone();
    let on_choose = move |name: String| {
        if let Some((_, message)) = options.iter().find(|(other, _)| *other == name) {
            runtime.send(message.clone());
        }
    };
    html! { <Select {label} {choices} value={chosen.to_owned()} {on_choose} /> }
}

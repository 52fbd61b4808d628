//! The views: the buttons, the components and the details of each.
//!
//! | Folder | What it shows |
//! |---|---|
//! | [`ring`] | the ring, and the quorum votes of a request |
//! | [`messages`] | the votes over time |
//! | [`versions`] | vector-clock conflicts |
//! | [`merkle`] | Merkle diffs |
//! | [`staleness`] | the live staleness charts |
//! | [`compare`], [`gossip`], [`twins`] | the choices of R and W; failure detection; two runs side by side |
//!
//! The viewer lays out every picture, in its own `views/NAME/picture`. Here, [`picture`] only draws the result.

pub(crate) mod compare;
mod gossip;
mod merkle;
mod messages;
pub(crate) mod picture;
pub(crate) mod ring;
pub(crate) mod staleness;
mod twins;
mod versions;

use ringside_viewer::modes::example::Subject;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, ViewFrame, ViewModel};
use yew::prelude::*;

use crate::browser::styles;
use crate::runtime::Runtime;
use crate::widgets::{Choice, Panel, Select};
use picture::{ScenePicture, buttons, view_frame};

const STYLES: &str = include_str!("../../../static/styles/details.css");

/// Renders the open view, if it is a scene other than the ring.
pub(crate) fn scene_view(runtime: &Runtime, model: &ViewModel) -> Html {
    let tools = match &model.snapshot.view_frame {
        // A lesson and an embedded run show only the picture.
        _ if model.is_lesson_shown() || model.embedding.is_some() => Vec::new(),
        _ if let Some(example) = &model.snapshot.example
            && example.subject != Subject::Store =>
        {
            example
                .models
                .iter()
                .map(|(model, is_shown)| messages::model_tool(*model, *is_shown))
                .collect()
        }
        ViewFrame::Messages(_) if model.snapshot.example.is_some() => Vec::new(),
        ViewFrame::Messages(frame) => messages::tools(frame),
        ViewFrame::Merkle(frame) => merkle::tools(model, frame),
        ViewFrame::Versions(frame) if !frame.lineage.is_register => versions::tools(model),
        ViewFrame::Twins(frame) => twins::tools(frame),
        _ => Vec::new(),
    };
    let paging = match &model.snapshot.view_frame {
        ViewFrame::Messages(frame) => frame.paging,
        _ => None,
    };
    let picture = html! {
        <>
            <ScenePicture playing={model.playing} lesson={model.snapshot.lesson.clone()}
                menu={model.selection.menu.map(|subject| (subject, model.snapshot.clone()))} />
            { paging.map(|paging| messages::paging_buttons(runtime, paging)) }
        </>
    };
    let selects = match &model.snapshot.view_frame {
        ViewFrame::Twins(frame) if !tools.is_empty() => {
            twins::comparison_selects(runtime, frame, &model.snapshot.position)
        }
        ViewFrame::Merkle(frame) if !model.is_lesson_shown() && model.embedding.is_none() => {
            merkle::pair_select(runtime, frame)
        }
        _ => Html::default(),
    };
    let details = (model.layout.view() != ViewKind::Messages).then_some(SidePanel::Details);
    view_frame(
        runtime,
        model,
        html! { <>{ selects }{ buttons(runtime, tools) }</> },
        details,
        picture,
    )
}

/// Renders the panel "Details": the open view's data that its picture does not show.
pub(crate) fn details_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    staleness::add_styles();
    let contents = match &model.snapshot.view_frame {
        ViewFrame::Versions(frame) => versions::details(runtime, frame),
        ViewFrame::States(frame) => versions::state_details(frame),
        ViewFrame::Merkle(frame) => merkle::details(runtime, frame),
        ViewFrame::Ranges(frame) => ring::ranges::details(frame, &model.snapshot.frame),
        ViewFrame::Gossip(frame) => gossip::details(runtime, model, frame),
        ViewFrame::Twins(frame) => twins::details(runtime, frame),
        ViewFrame::Compare(frame) => compare::details(runtime, frame),
        ViewFrame::Nothing
        | ViewFrame::AllKeys(_)
        | ViewFrame::Messages(_)
        | ViewFrame::Strips(_)
        | ViewFrame::OneWrite(_)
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

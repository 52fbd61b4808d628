//! The views that are a scene, each with its buttons.

use ringside_lab::checker::ordering::Model;
use ringside_language::text;
use ringside_viewer::features::example::ExampleMessage;
use ringside_viewer::features::hash_ring::{HashRingFrame, HashRingMessage};
use ringside_viewer::features::merkle::{MerkleFrame, MerkleMessage};
use ringside_viewer::features::twins::TwinsMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{Message, SelectionMessage, ViewFrame, ViewModel};
use yew::prelude::*;

use super::frame::{Tool, view_frame};
use super::scene::ScenePicture;
use crate::runtime::Runtime;

/// Renders the open view.
pub(crate) fn scene_view(runtime: &Runtime, model: &ViewModel) -> Html {
    let tools = match &model.snapshot.view_frame {
        // A lesson and an embedded run show only the picture.
        _ if model.is_lesson_shown() || model.embedding.is_some() => Vec::new(),
        _ if let Some(model) =
            model.snapshot.example.as_ref().and_then(|example| example.model) =>
        {
            let models =
                [(Model::Sequential, text!("Sequential")), (Model::Causal, text!("Causal"))];
            Vec::from(models.map(|(other, name)| {
                Tool::choice(name, ExampleMessage::ShowModel(other).into(), other == model)
            }))
        }
        ViewFrame::Messages(_) if model.snapshot.example.is_some() => Vec::new(),
        ViewFrame::Messages(frame) => {
            let [previous, next] = frame
                .neighbours
                .map(|request| Some(SelectionMessage::SelectOperation(request?).into()));
            vec![
                Tool::action(text!("Previous"), previous),
                Tool::action(text!("Next operation"), next),
            ]
        }
        ViewFrame::Merkle(frame) => merkle_tools(frame),
        ViewFrame::HashRing(frame) => hash_ring_tools(frame),
        ViewFrame::Twins(frame) => {
            let next = frame.runs.is_some().then(|| TwinsMessage::ToNextDifference.into());
            vec![Tool::action(text!("Next difference"), next)]
        }
        _ => Vec::new(),
    };
    let picture = html! { <ScenePicture playing={model.playing} /> };
    view_frame(runtime, model, tools, SidePanel::Details, picture)
}

fn merkle_tools(frame: &MerkleFrame) -> Vec<Tool> {
    let Some(line) = frame.exchange_frame.as_ref().and_then(|shown| shown.summary.as_ref()) else {
        return Vec::new();
    };
    let is_over = line.ended.is_some() && (line.has_repaired || line.differing_key_count == 0);
    vec![
        Tool::action(
            text!("Previous"),
            frame.is_compared.then(|| MerkleMessage::StepBack(line.id).into()),
        ),
        Tool::action(
            text!("Next comparison"),
            (!is_over).then(|| MerkleMessage::StepForward(line.id).into()),
        ),
        Tool::action(
            text!("Watch again"),
            Some(MerkleMessage::WatchAgain(line.id, line.began_at).into()),
        ),
    ]
}

fn hash_ring_tools(frame: &HashRingFrame) -> Vec<Tool> {
    let mut tools = vec![Tool::action(text!("Add a node"), Some(Message::AddNode))];
    if let Some(change) = frame.last_change {
        let shows_handover = frame.handover.is_some();
        let name = if change.joins { text!("Last join") } else { text!("Last leave") };
        tools.push(Tool::choice(
            text!("Key"),
            HashRingMessage::ShowHandover(false).into(),
            !shows_handover,
        ));
        tools.push(Tool::choice(name, HashRingMessage::ShowHandover(true).into(), shows_handover));
    }
    tools
}

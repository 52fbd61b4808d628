//! Pictures as plain data: geometry, shapes and colours by name. `web` paints them.

pub mod board;
pub mod charts;
pub mod cuts;
pub mod demos;
mod diagram;
mod gossip;
mod history;
mod illustration;
pub mod incident;
mod lanes;
mod merkle;
pub mod messages;
pub mod postmortem;
pub mod ring;
pub mod scene;
mod states;
pub mod tiles;
mod twins;
mod versions;

pub use crate::drawing::{Curve, Point, strips, svg_number, svg_point, values};

use crate::features::ViewFrame;
use crate::state::view::ViewKind;
use crate::viewer::Viewer;
use scene::{MovingLayer, Scene, Size};

/// Lays out the picture of the open view at the present moment, or returns `None` if that view has no scene.
pub fn scene_of(viewer: &Viewer, size: Size) -> Option<Scene> {
    let model = viewer.model();
    let snapshot = &model.snapshot;
    if let Some(table) = snapshot.puzzle.as_ref().and_then(|frame| frame.table()) {
        return Some(messages::draw(
            &table.diagram,
            table.diagram.frozen_at?,
            &table.value_marks,
            size,
        ));
    }
    if let Some(shown) = snapshot.lesson.as_ref().and_then(|frame| frame.illustration.as_ref()) {
        return Some(illustration::draw(shown, size));
    }
    let marks = &snapshot.value_marks;
    let lab = viewer.lab();
    Some(match &snapshot.view_frame {
        ViewFrame::Messages(frame) => {
            messages::draw(frame, frame.frozen_at.unwrap_or(lab.now()), marks, size)
        }
        ViewFrame::History(frame) => history::draw(frame, size),
        ViewFrame::Diagram(frame) => diagram::draw(frame, size),
        ViewFrame::Versions(frame) => versions::draw(frame, marks, size),
        ViewFrame::States(frame) => states::draw(frame, marks, size),
        ViewFrame::Merkle(frame) => merkle::draw(frame, lab, marks, size),
        ViewFrame::Ranges(frame) => ring::ranges::draw(frame, &model, size),
        ViewFrame::Gossip(frame) => gossip::draw(frame, snapshot, lab, size),
        ViewFrame::Twins(frame) => twins::draw(frame, &model, size),
        ViewFrame::Nothing if model.layout.view == ViewKind::Ring => ring::draw(&model, size),
        ViewFrame::Nothing | ViewFrame::Strips(_) | ViewFrame::Nodes(_) | ViewFrame::Compare(_) => {
            return None;
        }
    })
}

/// Returns what moves on top of the open view's scene at the present moment.
pub fn moving_layer_of(viewer: &Viewer, scene: &Scene) -> MovingLayer {
    match &viewer.model().snapshot.view_frame {
        ViewFrame::Gossip(frame) => gossip::moving_layer(frame, viewer.lab(), scene),
        _ => moving_layer_of_ring(viewer, scene),
    }
}

/// Lays out the Ring view without "Ranges". Unlike [`scene_of`], it is a part of the first download.
pub fn scene_of_ring(viewer: &Viewer, size: Size) -> Option<Scene> {
    Some(ring::draw(&viewer.model(), size))
}

/// Returns the messages on the ring of a scene at the present moment.
pub fn moving_layer_of_ring(viewer: &Viewer, scene: &Scene) -> MovingLayer {
    let ring = scene.ring.as_ref();
    ring.map(|ring| ring.place_messages(&viewer.moving_messages())).unwrap_or_default()
}

//! Chooses the picture of the open view. A picture is plain data, which `web` paints.

use crate::drawing::scene::{MovingLayer, Scene, Size, with_notes};
use crate::model::ViewFrame;
use crate::modes::example::picture::{diagram, history};
use crate::modes::lesson::picture::illustration;
use crate::state::view::ViewKind;
use crate::viewer::Viewer;
use crate::views::ring::picture::{takeover, with_motion};
use crate::views::{gossip, merkle, messages, ring, twins, versions};

/// Lays out the picture of the open view at the present moment, or returns `None` if that view has no scene.
pub fn scene_of(viewer: &Viewer, size: Size) -> Option<Scene> {
    annotated(viewer, size, &|size| lay_out(viewer, size))
}

/// Lays out a scene with its highlight and its notes.
fn annotated(
    viewer: &Viewer,
    size: Size,
    lay_out: &dyn Fn(Size) -> Option<Scene>,
) -> Option<Scene> {
    let highlight = viewer.model().selection.highlight();
    Some(highlighted(with_notes(size, &highlight, lay_out, |scene| scene)?, viewer))
}

fn highlighted(mut scene: Scene, viewer: &Viewer) -> Scene {
    scene.highlight(&viewer.model().selection.highlight());
    scene
}

fn lay_out(viewer: &Viewer, size: Size) -> Option<Scene> {
    let model = viewer.model();
    let snapshot = &model.snapshot;
    if let Some(table) = snapshot.puzzle.as_ref().and_then(|frame| frame.table()) {
        return Some(messages::picture::draw(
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
            messages::picture::draw(frame, frame.frozen_at.unwrap_or(lab.now()), marks, size)
        }
        ViewFrame::History(frame) => history::draw(frame, size),
        ViewFrame::Diagram(frame) => diagram::draw(frame, size),
        ViewFrame::Versions(frame) => {
            versions::picture::draw(frame, &snapshot.motions, marks, size)
        }
        ViewFrame::States(frame) => versions::picture::states::draw(frame, marks, size),
        ViewFrame::Merkle(frame) => merkle::picture::draw(frame, lab, marks, size),
        ViewFrame::Ranges(frame) => {
            with_motion(ring::picture::ranges::draw(frame, &model, size), &model)
        }
        ViewFrame::AllKeys(frame) => ring::picture::all_keys::draw(frame, &model, size),
        ViewFrame::Gossip(frame) => gossip::picture::draw(frame, snapshot, lab, size),
        ViewFrame::Twins(frame) => twins::picture::draw(frame, &model, size),
        ViewFrame::Nothing if model.layout.view() == ViewKind::Ring => {
            with_motion(ring::picture::draw(&model, size), &model)
        }
        ViewFrame::Nothing
        | ViewFrame::Strips(_)
        | ViewFrame::OneWrite(_)
        | ViewFrame::Nodes(_)
        | ViewFrame::Compare(_) => {
            return None;
        }
    })
}

/// Returns what moves on top of the open view's scene at the present moment.
pub fn moving_layer_of(viewer: &Viewer, scene: &Scene) -> MovingLayer {
    let snapshot = &viewer.model().snapshot;
    match &snapshot.view_frame {
        ViewFrame::Merkle(frame) => {
            merkle::picture::moving_layer(frame, viewer.lab(), &snapshot.value_marks, scene)
                .unwrap_or_default()
        }
        ViewFrame::Gossip(frame) => gossip::picture::moving_layer(frame, viewer.lab(), scene),
        ViewFrame::AllKeys(frame) => {
            let mut layer = moving_layer_of_ring(viewer, scene);
            let has_hints = snapshot.frame.nodes.iter().any(|node| !node.hints.is_empty());
            layer.dots.take_if(|_| has_hints || !frame.transfers.is_empty());
            layer
        }
        _ => moving_layer_with_keys(viewer, scene),
    }
}

/// Lays out the ring's picture "One key". Unlike [`scene_of`], it is a part of the first download.
pub fn scene_of_ring(viewer: &Viewer, size: Size) -> Option<Scene> {
    Some(highlighted(ring::picture::draw(&viewer.model(), size), viewer))
}

/// Like [`scene_of_ring`], but with the walk, takeovers and notes.
pub fn scene_of_moving_ring(viewer: &Viewer, size: Size) -> Option<Scene> {
    let model = viewer.model();
    annotated(viewer, size, &|size| Some(with_motion(ring::picture::draw(&model, size), &model)))
}

/// Returns the messages on the ring of a scene at the present moment.
pub fn moving_layer_of_ring(viewer: &Viewer, scene: &Scene) -> MovingLayer {
    let ring = scene.ring.as_ref();
    ring.map_or_default(|ring| ring.place_messages(&viewer.moving_messages()))
}

/// Like [`moving_layer_of_ring`], but with the dots of streamed keys.
pub fn moving_layer_with_keys(viewer: &Viewer, scene: &Scene) -> MovingLayer {
    let mut layer = moving_layer_of_ring(viewer, scene);
    if let Some(ring) = &scene.ring {
        takeover::carry_keys(&mut layer, ring, viewer.lab());
    }
    // The dots of gossip would be taken for keys.
    let snapshot = &viewer.model().snapshot;
    let do_keys_move =
        snapshot.frame.read_guarantee.are_ranges_moving || !snapshot.motions.is_empty();
    layer.dots.take_if(|_| snapshot.takeover.is_some() && do_keys_move);
    layer
}

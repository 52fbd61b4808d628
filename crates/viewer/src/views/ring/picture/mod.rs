//! The ring of the Dynamo paper: the nodes, the walk from the selected key to its replicas, the people who make
//! requests, and a card for each holder of the key.
//!
//! With one token each, the nodes stand at their tokens. With virtual nodes, the tokens form a *band*,
//! and the nodes stand inside it. Angles are *turns*: fractions of the full circle, clockwise.
//!
//! [`RingLayout`] decides where the nodes and the people stand. Labels then take the space that is left. Ring, Gossip
//! and Twins share this picture. While time runs, `web` draws the dots of its traffic on a canvas.

pub mod all_keys;
mod bars;
mod boundary;
mod card;
mod cards;
pub mod cuts;
mod faults;
mod geometry;
mod groups;
mod keys;
mod layout;
mod messages;
mod nodes;
mod people;
pub(crate) mod ranges;
mod space;
pub(crate) mod takeover;
mod track;
mod votes;
mod walk;

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::story::RingDetail;
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::views::ring::ranges::KeyPoint;
use ringside_lab::views::ring::{HolderFrame, RingFrame};
use ringside_lab::{NodeId, Person};
use ringside_language::text;

pub use boundary::Boundary;
pub use geometry::Circle;
pub use keys::KeyDot;
pub(crate) use layout::{LayoutInput, top_turn};
pub use layout::{PlacedNode, RingLayout};
pub use messages::{MessageLook, PlacedMessage};
pub use people::{PERSON_OUTLINE, PlacedPerson};

use crate::drawing::Point;
use crate::drawing::scene::{GroupRole, Rect, Scene, Size, Text};
use crate::drawing::values::ValueMarks;
use crate::model::ViewModel;
use cards::Rooms;

/// A ring that is being drawn into a scene.
pub(crate) struct RingPicture<'view> {
    pub(crate) scene: &'view mut Scene,
    pub(crate) layout: RingLayout,
    pub(crate) frame: &'view Frame,
    pub(crate) ring: &'view RingFrame,
    pub(crate) marks: &'view ValueMarks,
    /// The holders of the key that are drawn as such.
    pub(crate) holders: &'view [HolderFrame],
}

/// Lays out the picture "One key".
pub(crate) fn draw(model: &ViewModel, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let rooms = Rooms::new(size, model.has_stage_bar());
    let mut picture = RingPicture::of_model(&mut scene, model, rooms.ring);
    picture.draw_track_and_walk();
    picture.draw_cluster(model);
    let introduced = model.snapshot.introduced;
    if introduced != Some(OpeningStage::Key) {
        picture.draw_cards(&rooms, model);
    }
    picture.draw_notes(model);
    if introduced.is_none() {
        picture.label_keys();
    }
    picture.finish();
    scene
}

/// Adds to a picture of the ring what is not a part of the first download: a takeover, and the motion of the walk.
pub(crate) fn with_motion(mut scene: Scene, model: &ViewModel) -> Scene {
    let Some(layout) = scene.ring.as_deref().cloned() else { return scene };
    let snapshot = &model.snapshot;
    let mut picture = RingPicture {
        scene: &mut scene,
        layout,
        frame: &snapshot.frame,
        ring: &snapshot.ring,
        marks: &snapshot.value_marks,
        holders: &[],
    };
    if let Some(takeover) = &snapshot.takeover {
        picture.draw_takeover(takeover, model);
    }
    walk::add_moves(&mut picture, model);
    picture.finish();
    scene
}

/// Returns the holders of the key, unless a step hides them.
fn shown_holders(model: &ViewModel) -> &[HolderFrame] {
    if model.selection.hides(RingDetail::Walk) { &[] } else { &model.snapshot.ring.holders }
}

/// Returns the keys that have a dot, unless a step hides them.
fn other_keys(model: &ViewModel) -> &[KeyPoint] {
    if model.selection.hides(RingDetail::OtherKeys) { &[] } else { &model.snapshot.key_sample }
}

impl<'view> RingPicture<'view> {
    /// Lays out the ring of "One key" in `room`.
    fn of_model(scene: &'view mut Scene, model: &'view ViewModel, room: Rect) -> Self {
        let holders = shown_holders(model);
        let large_nodes: Vec<NodeId> = holders.iter().map(|holder| holder.node).collect();
        let input = LayoutInput {
            key_turn: model.snapshot.frame.key.as_ref().map(|key| key.position),
            person: (!model.selection.hides(RingDetail::People)).then_some(model.form.person),
            ..LayoutInput::new(&model.scenario, &model.snapshot.ring, room, &large_nodes)
        };
        Self::with_layout(scene, model, &input, holders)
    }

    /// Lays out a main picture, in which the nodes that the user or the guide has chosen keep their names.
    fn with_layout(
        scene: &'view mut Scene,
        model: &'view ViewModel,
        input: &LayoutInput<'_>,
        holders: &'view [HolderFrame],
    ) -> Self {
        let snapshot = &model.snapshot;
        let ring = &*snapshot.ring;
        let coordinator = ring.answer.as_ref().and_then(|answer| answer.coordinator);
        let mut named_nodes = Vec::from_iter(coordinator);
        named_nodes.extend(model.selection.nodes.iter().chain(&*model.selection.outlined));
        named_nodes.extend(model.selection.inspected);
        let highlighted = &model.selection.emphasis.highlighted;
        named_nodes.extend(
            snapshot
                .members
                .iter()
                .filter(|node| !highlighted.is_empty() && highlighted.contains(&node.to_string())),
        );
        named_nodes.extend(model.form.chosen_coordinator);
        let layout = RingLayout::new(&LayoutInput {
            named_nodes: &named_nodes,
            shows_tokens: true,
            has_large_names: model.is_projected(),
            dragged_line: snapshot.dragged_partition_line,
            caption: Some(&model.caption),
            ..*input
        });
        scene.describe(&text!("A ring of {nodes} nodes.", nodes = layout.nodes.len()));
        Self { scene, layout, frame: &snapshot.frame, ring, marks: &snapshot.value_marks, holders }
    }

    /// Draws a small ring with its nodes and people, but without tokens and cards.
    pub(crate) fn draw_small(
        scene: &'view mut Scene,
        room: Rect,
        frame: &'view Frame,
        ring: &'view RingFrame,
        model: &'view ViewModel,
    ) {
        let marks = &model.snapshot.value_marks;
        let large_nodes: Vec<NodeId> = ring.holders.iter().map(|holder| holder.node).collect();
        let layout = RingLayout::new(&LayoutInput {
            person: Some(Person::FIRST),
            ..LayoutInput::new(&model.scenario, ring, room, &large_nodes)
        });
        let mut picture = Self { scene, layout, frame, ring, marks, holders: &ring.holders };
        picture.draw_track();
        picture.draw_faults();
        picture.draw_nodes(&[]);
        picture.draw_people();
        picture.describe_holders(&[RingDetail::Clocks]);
        picture.begin_layer("figures");
    }

    /// Draws the faults, the nodes, the people and the keys.
    fn draw_cluster(&mut self, model: &ViewModel) {
        let selection = &model.selection;
        self.draw_faults();
        self.draw_nodes(
            &[&selection.nodes[..], &selection.outlined[..], selection.inspected.as_slice()]
                .concat(),
        );
        let is_first_picture = model.snapshot.introduced == Some(OpeningStage::Introduction);
        if !is_first_picture && model.snapshot.introduced != Some(OpeningStage::Key) {
            self.draw_people();
        }
        // On a band, the key's label would take the room of the numbers. The names of zones matter more than both.
        let numbers_go_first = self.layout.has_band && self.frame.groups().is_empty();
        if numbers_go_first {
            self.number_replicas();
        }
        if !is_first_picture {
            self.draw_keys(other_keys(model), None);
        }
        self.label_groups(model);
        if !numbers_go_first {
            self.number_replicas();
        }
    }

    /// Draws the labels that are left out if there is no room.
    fn draw_notes(&mut self, model: &ViewModel) {
        self.begin_layer("notes");
        self.label_faults();
        self.label_nodes(model);
        self.label_chosen_coordinator(model);
    }

    /// Hands the layout to the scene, so that the app can put buttons and messages on it.
    pub(crate) fn finish(self) {
        self.scene.ring = Some(Rc::new(self.layout));
    }

    /// Begins a group of shapes with the scene's own origin. The app redraws only the groups that have changed.
    pub(crate) fn begin_layer(&mut self, name: &str) {
        self.begin_group(name, Point::default());
    }

    /// Begins a layer that a motion can find.
    fn begin_role(&mut self, name: &str, role: GroupRole) {
        self.begin_layer(name);
        self.scene.set_role(role);
    }

    fn begin_group(&mut self, name: &str, origin: Point) {
        // Twins has two rings in one scene.
        let key = format!("{name} at {}", self.layout.ring.centre.x as u32);
        self.scene.begin_group(key, origin, false);
    }

    /// Adds a text, and keeps later labels and the messages off it.
    fn label(&mut self, text: Text) {
        self.layout.space.take(text.area());
        self.scene.text(text);
    }

    /// Adds a text at the nearest free place within `reach` of its own place. Returns whether there was room.
    fn label_near(&mut self, text: Text, reach: f64) -> bool {
        let Some(area) = self.layout.space.nearest(text.area().grown(2.0), reach, &|_| true) else {
            return false;
        };
        self.label(Text { at: area.centre, ..text });
        true
    }
}

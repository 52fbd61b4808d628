//! The ring of the Dynamo paper: the nodes, the walk from the selected key to its replicas, the people who make
//! requests, and a label for each holder of the key. At rest it keeps the arrows and the quorums of the shown request.
//!
//! With one token each, the nodes stand at their tokens. With virtual nodes, the tokens form a *band*,
//! and the nodes stand inside it. Angles are *turns*: fractions of the full circle, clockwise.
//!
//! [`RingLayout`] decides where the nodes and the people stand. Labels then take the space that is left. Ring, Gossip
//! and Twins share this picture. While time runs, `web` draws the dots of its traffic on a canvas.

pub mod all_keys;
mod bars;
mod boundary;
pub mod cuts;
mod faults;
mod geometry;
mod groups;
mod keys;
mod label;
mod labels;
mod layout;
mod line;
mod messages;
mod nodes;
mod people;
mod quorums;
pub(crate) mod ranges;
mod rooms;
mod routes;
mod space;
pub(crate) mod takeover;
mod tints;
mod track;
mod trail;
mod votes;
mod walk;

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::story::Detail;
use ringside_lab::story::opening::OpeningStage;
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
use crate::drawing::scene::{Align, GroupRole, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::model::{Snapshot, ViewModel};
use crate::state::motion::Motions;
use line::{block_size, draw_block, wrapped};
use quorums::DrawnQuorum;
use rooms::{RULE_HEIGHT, Rooms};
use votes::{Ballot, VOTES_HEIGHT};

/// The number of words from which a picture is too much to read, so that optional words are left out.
const MAX_WORDS: usize = 50;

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
    let rooms = Rooms::new(size, !model.stage.has_quorum_panel);
    let mut picture = RingPicture::of_model(&mut scene, model, &rooms);
    let Snapshot { introduced, motions, ring, .. } = &*model.snapshot;
    let selection = &model.selection;
    let has_people = !matches!(introduced, Some(OpeningStage::Introduction | OpeningStage::Key));
    let has_labels = has_people && !picture.holders.is_empty();
    // The worst case would answer a question about the quorums.
    let has_quorums =
        has_labels && ring.shows_quorums && (ring.answer.is_some() || !model.hides_answers());
    picture.draw_track_and_walk();
    let highlighted = &selection.emphasis.highlighted;
    let quorums = if has_quorums { picture.draw_quorums(motions, highlighted) } else { Vec::new() };
    picture.draw_faults();
    if has_people {
        picture.draw_people();
    }
    let has_arrows = has_labels && !selection.hides(Detail::Arrows);
    let arrows = if has_arrows { picture.draw_arrows(&ring.trail) } else { Vec::new() };
    picture.draw_nodes(
        &[&selection.nodes[..], &selection.outlined[..], selection.inspected.as_slice()].concat(),
    );
    picture.label_groups(model);
    picture.number_replicas();
    picture.take_outlines(&quorums);
    picture.take_arrows(&arrows);
    if *introduced != Some(OpeningStage::Introduction) {
        picture.draw_keys(&model.selection, &model.snapshot.key_sample, None);
    }
    if has_labels {
        picture.draw_labels_and_votes(&rooms, model, has_quorums);
        picture.label_arrows(&arrows);
        if has_quorums && ring.answer.is_none() {
            picture.label_worst_case();
        }
        picture.name_quorums(&quorums);
    }
    picture.draw_notes(model, if has_labels { picture.holders } else { &[] });
    if has_labels {
        picture.label_walk_on();
    }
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
    if model.selection.hides(Detail::Walk) { &[] } else { &model.snapshot.ring.holders }
}

/// Lists the nodes of some holders, the voters first. On a crowded ring, the last ones become ticks.
fn by_importance(holders: &[HolderFrame], ring: &RingFrame) -> Vec<NodeId> {
    let voters = [&ring.quorums.write, &ring.quorums.read];
    let has_voted = |node: &NodeId| {
        ring.shows_quorums && voters.iter().any(|voters| voters.nodes.contains(node))
    };
    let (voted, others): (Vec<NodeId>, Vec<NodeId>) =
        holders.iter().map(|holder| holder.node).partition(has_voted);
    [voted, others].concat()
}

impl<'view> RingPicture<'view> {
    /// Lays out the ring of "One key" in its room.
    fn of_model(scene: &'view mut Scene, model: &'view ViewModel, rooms: &Rooms) -> Self {
        let holders = shown_holders(model);
        let large_nodes = by_importance(holders, &model.snapshot.ring);
        let input = LayoutInput {
            key_turn: model.snapshot.frame.key.as_ref().map(|key| key.position),
            person: (!model.selection.hides(Detail::People)).then_some(model.form.person),
            around: rooms.around,
            ..LayoutInput::new(&model.scenario, &model.snapshot.ring, rooms.ring, &large_nodes)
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
            has_large_names: model.stage.has_large_names(),
            dragged_line: snapshot.dragged_partition_line,
            caption: Some(&model.caption),
            ..*input
        });
        scene.describe(&text!("A ring of {nodes} nodes.", nodes = layout.nodes.len()));
        Self { scene, layout, frame: &snapshot.frame, ring, marks: &snapshot.value_marks, holders }
    }

    /// Draws a small ring with its people, arrows and quorums, but without tokens and the labels of nodes. Beside
    /// much other text, the quorums get their short names.
    pub(crate) fn draw_small(
        scene: &'view mut Scene,
        room: Rect,
        frame: &'view Frame,
        ring: &'view RingFrame,
        model: &'view ViewModel,
        is_beside_much_text: bool,
    ) {
        let marks = &model.snapshot.value_marks;
        let large_nodes = by_importance(&ring.holders, ring);
        let layout = RingLayout::new(&LayoutInput {
            person: Some(Person::FIRST),
            ..LayoutInput::new(&model.scenario, ring, room, &large_nodes)
        });
        let mut picture = Self { scene, layout, frame, ring, marks, holders: &ring.holders };
        let has_quorums = ring.answer.is_some();
        picture.draw_track();
        let mut quorums =
            if has_quorums { picture.draw_quorums(&Motions::default(), &[]) } else { Vec::new() };
        if is_beside_much_text {
            quorums.iter_mut().for_each(DrawnQuorum::shorten_name);
        }
        picture.draw_faults();
        picture.draw_people();
        let arrows = picture.draw_arrows(&ring.trail);
        picture.draw_nodes(&[]);
        picture.take_outlines(&quorums);
        picture.take_arrows(&arrows);
        picture.name_quorums(&quorums);
        picture.describe_holders(&[Detail::Clocks]);
        if has_quorums {
            picture.describe_quorums(true);
        }
        picture.begin_layer("figures");
    }

    /// Draws the labels of the holders, the votes and the rule: beside the ring, or in rows below it.
    fn draw_labels_and_votes(&mut self, rooms: &Rooms, model: &ViewModel, has_quorums: bool) {
        let answer = self.ring.answer.as_ref().filter(|_| !model.selection.hides(Detail::Votes));
        let ballot = Ballot::of(answer, &model.snapshot.motions);
        let rule = model.overlap_rule().filter(|_| !model.stage.has_quorum_panel);
        let mut rows = rooms.rows;
        let mut take_last_row = |height: f64| {
            let rows = rows.as_mut()?;
            *rows =
                Rect::new(rows.centre.moved(0.0, -height / 2.0), rows.width, rows.height - height);
            Some(Rect::new(
                rows.centre.moved(0.0, f64::midpoint(rows.height, height)),
                rows.width,
                height,
            ))
        };
        let rule_row = take_last_row(if model.stage.has_quorum_panel { 0.0 } else { RULE_HEIGHT });
        let votes_row = take_last_row(VOTES_HEIGHT);
        // The votes and the rule get their places first, so that they stay there while the labels change.
        let spared = self.usual_label_places();
        let place = ballot.and_then(|ballot| match votes_row {
            Some(row) => Some(ballot.place_in(row)),
            None => self.place_ballot(&ballot, rooms.label_width() + 10.0, &spared),
        });
        if let Some(rule) = rule {
            self.draw_rule(rule, rooms.label_width(), rule_row, &spared);
        }
        self.draw_labels(rooms, rows, model);
        self.describe_holders(&model.selection.hidden);
        if let Some(ballot) = &ballot {
            self.describe_votes(ballot);
            // A vote passes over the labels on its way.
            place.into_iter().for_each(|place| {
                self.draw_votes(ballot, place, !model.selection.hides(Detail::VoteTimes));
            });
        }
        self.describe_trail();
        if has_quorums {
            self.describe_quorums(self.shows_overlap(model));
        }
        rule.into_iter().for_each(|rule| self.scene.describe(&rule.describe()));
    }

    /// Draws the notes that are left out if there is no room. Those of the `labelled` nodes stand in their labels.
    fn draw_notes(&mut self, model: &ViewModel, labelled: &[HolderFrame]) {
        self.begin_layer("notes");
        self.label_faults();
        self.label_nodes(model, labelled);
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

    /// Returns the number of words that the picture can still take.
    fn words_left(&self) -> usize {
        MAX_WORDS.saturating_sub(self.scene.texts().map(|(text, _)| text.word_count()).sum())
    }

    /// Adds a text, and keeps later labels and the messages off it.
    fn label(&mut self, text: Text) {
        self.layout.space.take(text.area());
        self.scene.text(text);
    }

    /// Writes a note of at most this width near the middle of the ring, if there is room.
    pub(crate) fn label_centre(&mut self, note: &str, width: f64) {
        let lines = wrapped(TextStyle::Note, note, width, false);
        let size = block_size(&lines);
        let ring = self.layout.ring;
        let ideal = Rect::new(ring.centre, size.width, size.height);
        if let Some(area) =
            self.layout.space.nearest(ideal, 0.6 * ring.radius, &|area| ring.contains(area))
        {
            self.layout.space.take(area);
            draw_block(self.scene, self.marks, &lines, area, Align::Middle);
        }
    }

    /// Adds a text at the nearest free place within `reach` of its own place. Returns whether there was room.
    pub(crate) fn label_near(&mut self, text: Text, reach: f64) -> bool {
        let Some(area) = self.layout.space.nearest(text.area().grown(2.0), reach, &|_| true) else {
            return false;
        };
        self.label(Text { at: area.centre, ..text });
        true
    }
}

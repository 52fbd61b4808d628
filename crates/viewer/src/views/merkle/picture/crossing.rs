//! The moving layer of an exchange: each hash crosses to meet its twin, then the keys' digests, and then the versions.
//!
//! They move at the run's own times, and the hashes and digests are read from the message itself.

use ringside_lab::Lab;
use ringside_lab::views::merkle::{
    Cargo, Crossing, ExchangeFrame, MessageFate, ShownTrees, crossing,
};
use ringside_language::{count, text};

use super::layout::BOX_HEIGHT;
use super::{draw_hash_box, draw_label, repair_path, values_of};
use crate::drawing::Point;
use crate::drawing::scene::{MovingLayer, Paint, Rect, Scene};
use crate::drawing::values::ValueMarks;
use crate::views::merkle::MerkleFrame;

/// The distance from a hash that has crossed to its twin. The sign of their comparison stands between them.
const TWIN_DISTANCE: f64 = BOX_HEIGHT + 20.0;
/// The hashes that have arrived stay beside their twins until the next message has come this share of its way.
const LINGER_SHARE: f64 = 0.5;
/// The share of its time in which a hash leaves its row.
const LIFT_SHARE: f64 = 0.15;

/// The places of a node in the left tree and in the right tree.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct HashPlaces {
    pub(super) number: u32,
    pub(super) hashes: [Point; 2],
    /// The width of its box, and the distance to the next row of boxes on the side on which a hash crosses.
    pub(super) width: f64,
    pub(super) row_height: f64,
    /// Where the values of its key would be drawn, if it were a leaf.
    pub(super) values: [Point; 2],
}

impl HashPlaces {
    /// Returns where a hash waits beside its twin on `side`. The roots have no room above them.
    fn beside_twin(&self, side: usize) -> Point {
        let distance = TWIN_DISTANCE.min(self.row_height - BOX_HEIGHT - 1.0).max(BOX_HEIGHT + 1.0);
        self.hashes[side].moved(0.0, if self.number == 1 { distance } else { -distance })
    }

    /// Returns the place of a hash that leaves its own row, and then crosses between the rows.
    fn on_its_way(&self, from_side: usize, progress: f64) -> Point {
        let lifted = self.beside_twin(from_side);
        if progress < LIFT_SHARE {
            return self.hashes[from_side].towards(lifted, progress / LIFT_SHARE);
        }
        lifted
            .towards(self.beside_twin(1 - from_side), (progress - LIFT_SHARE) / (1.0 - LIFT_SHARE))
    }
}

struct Layer<'frame> {
    /// A scene of its own, so that the layer is drawn with the methods of the still picture.
    scene: Scene,
    places: &'frame [HashPlaces],
    exchange: &'frame ExchangeFrame,
    trees: &'frame ShownTrees,
}

pub(crate) fn moving_layer(
    frame: &MerkleFrame,
    lab: &Lab,
    marks: &ValueMarks,
    still: &Scene,
) -> Option<MovingLayer> {
    let exchange = frame.exchange_frame.as_ref()?;
    let trees = frame.trees.as_ref()?;
    let Crossing { from, progress, cargo } =
        crossing(lab, frame.exchange()?.id, exchange.trees.as_ref()?.range)?;
    let mut layer =
        Layer { scene: Scene::new(still.size), places: &still.hash_places, exchange, trees };
    let from_side = usize::from(from == trees.ends[1]);
    if progress < LINGER_SHARE {
        layer.draw_arrived_hashes(from_side);
    }
    let label = match cargo {
        Cargo::Hashes { count: 0, .. } => Some(text!("equal").to_owned()),
        Cargo::Hashes { of_range, count } => {
            let rest = (count - layer.draw_hashes(&of_range, from_side, progress)) as u64;
            (rest > 0).then(|| count!(rest, "+# hash", "+# hashes"))
        }
        Cargo::Digests(digests) if digests.is_empty() => Some(text!("no keys").to_owned()),
        Cargo::Digests(digests) => {
            let rest = (digests.len() - layer.draw_digests(&digests, from_side, progress)) as u64;
            (rest > 0).then(|| count!(rest, "+# key", "+# keys"))
        }
        Cargo::Versions => {
            layer.draw_versions(marks, from_side, progress);
            None
        }
    };
    if let Some(label) = label {
        draw_label(&mut layer.scene, &label, Paint::Sign, from_side, progress);
    }
    let shapes = layer.scene.groups.into_iter().flat_map(|group| group.shapes).collect();
    Some(MovingLayer { shapes, ..MovingLayer::default() })
}

impl<'frame> Layer<'frame> {
    fn place(&self, number: u32) -> Option<&'frame HashPlaces> {
        self.places.iter().find(|place| place.number == number)
    }

    /// Lists the drawn leaves with the key that each of them names.
    fn leaves(&self) -> impl Iterator<Item = (&'frame HashPlaces, &'frame str)> + use<'frame> {
        let trees = self.trees;
        let key = move |number| Some(trees.node(number)?.key.as_ref()?.name.as_str());
        self.places.iter().filter_map(move |place| Some((place, key(place.number)?)))
    }

    fn draw_copy(&mut self, hash: u64, place: &HashPlaces, at: Point) {
        draw_hash_box(
            &mut self.scene,
            Paint::Fallback,
            Rect::new(at, place.width, BOX_HEIGHT),
            hash,
            if place.width < 31.0 { 2 } else { 3 },
        );
    }

    /// Draws the hashes whose twins are in the picture, and returns their number. The two children of a node cross
    /// together, and those with the longest way first, so that no pair passes another.
    fn draw_hashes(&mut self, hashes: &[(u32, u64)], from_side: usize, progress: f64) -> usize {
        let mut drawn: Vec<_> = hashes
            .iter()
            .filter_map(|(number, hash)| Some((self.place(*number)?, *hash)))
            .collect();
        ringside_sorted::sort_few_by_key(&mut drawn, |(place, _)| place.number);
        if from_side == 0 {
            drawn.reverse();
        }
        let pairs: Vec<_> =
            drawn.chunk_by(|(one, _), (other, _)| one.number / 2 == other.number / 2).collect();
        for (index, pair) in pairs.iter().enumerate() {
            let Some(progress) = turn_of(index, pairs.len(), progress) else { break };
            for (place, hash) in *pair {
                self.draw_copy(*hash, place, place.on_its_way(from_side, progress));
            }
        }
        drawn.len()
    }

    /// Draws the hashes that the node on `side` has just compared beside its own. The still picture has the results.
    fn draw_arrived_hashes(&mut self, side: usize) {
        let ExchangeFrame { messages, ends, trees: compared, .. } = self.exchange;
        let arrived =
            messages.iter().rfind(|message| matches!(message.fate, MessageFate::Arrived(_)));
        let Some(message) = arrived.filter(|message| message.to == self.trees.ends[side]) else {
            return;
        };
        let nodes = compared.iter().flat_map(|compared| &compared.nodes);
        for node in nodes.filter(|node| Some(node.level) == message.level) {
            let Some(place) = self.place(node.number) else { continue };
            let hash = node.hashes[usize::from(message.from == ends[1])];
            self.draw_copy(hash, place, place.beside_twin(side));
        }
    }

    /// Draws the digests of the keys that name a leaf, and returns their number.
    fn draw_digests(
        &mut self,
        digests: &[(String, u64)],
        from_side: usize,
        progress: f64,
    ) -> usize {
        let digest_of =
            |name| digests.iter().find(|(key, _)| key == name).map(|(_, digest)| *digest);
        let drawn: Vec<_> =
            self.leaves().filter_map(|(place, name)| Some((place, digest_of(name)?))).collect();
        for (index, (place, digest)) in drawn.iter().enumerate() {
            if let Some(progress) =
                turn_of(index, drawn.len(), progress).filter(|progress| *progress < 1.0)
            {
                self.draw_copy(*digest, place, repair_path(place.values, from_side).at(progress));
            }
        }
        drawn.len()
    }

    fn draw_versions(&mut self, marks: &ValueMarks, from_side: usize, progress: f64) {
        let ExchangeFrame { differing_keys, ends, .. } = self.exchange;
        for (place, name) in self.leaves() {
            let Some(key) = differing_keys.iter().find(|key| key.key == name) else { continue };
            let sent = &key.held_now[usize::from(self.trees.ends[from_side] == ends[1])];
            let path = repair_path(place.values, from_side);
            self.scene.path(Paint::Dotted, path.path());
            self.scene.values(marks, &values_of(sent), path.at(progress), 24.0);
        }
    }
}

/// Divides a message's flight among the things that it carries. Returns the progress of one, or `None` before its turn.
fn turn_of(index: usize, count: usize, progress: f64) -> Option<f64> {
    let own = progress * count as f64 - index as f64;
    (own >= 0.0).then_some(own.min(1.0))
}

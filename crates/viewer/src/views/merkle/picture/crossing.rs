//! The moving layer of an exchange: each hash crosses to meet its twin, then the keys' digests, and then the versions.
//!
//! They move at the run's own times, and the hashes and digests are read from the message itself.

use ringside_lab::Lab;
use ringside_lab::views::merkle::{Cargo, Crossing, ExchangeFrame, Fate, ShownTrees, crossing};
use ringside_language::{count, text};

use super::layout::{BOX_HEIGHT, BOX_WIDTH};
use super::{draw_hash_box, draw_label, repair_path, values_of};
use crate::drawing::scene::{MovingLayer, Paint, Rect, Scene};
use crate::drawing::values::ValueMarks;
use crate::drawing::{Curve, Point};
use crate::views::merkle::MerkleFrame;

/// The distance from a hash that has crossed to its twin. The sign of their comparison stands between them.
const TWIN_DISTANCE: f64 = BOX_HEIGHT + 20.0;
/// The hashes that have arrived stay beside their twins until the next message has come this share of its way.
const LINGER_SHARE: f64 = 0.5;

/// The places of a node in the left tree and in the right tree.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct HashPlaces {
    pub(super) number: u32,
    pub(super) hashes: [Point; 2],
    /// Where the values of its key would be drawn, if it were a leaf.
    pub(super) values: [Point; 2],
}

impl HashPlaces {
    /// Returns where a hash waits beside its twin on `side`. The roots have no room above them.
    fn beside_twin(&self, side: usize) -> Point {
        self.hashes[side].moved(0.0, if self.number == 1 { TWIN_DISTANCE } else { -TWIN_DISTANCE })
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

    fn draw_copy(&mut self, hash: u64, at: Point) {
        draw_hash_box(
            &mut self.scene,
            Paint::Fallback,
            Rect::new(at, BOX_WIDTH, BOX_HEIGHT),
            hash,
            3,
        );
    }

    /// Draws the hashes whose twins are in the picture, and returns their number.
    fn draw_hashes(&mut self, hashes: &[(u32, u64)], from_side: usize, progress: f64) -> usize {
        let mut drawn_count = 0;
        for &(number, hash) in hashes {
            let Some(place) = self.place(number) else { continue };
            let from = place.hashes[from_side];
            let to = place.beside_twin(1 - from_side);
            let bend = Point::new(f64::midpoint(from.x, to.x), to.y);
            self.draw_copy(hash, Curve([from, bend, to]).at(progress));
            drawn_count += 1;
        }
        drawn_count
    }

    /// Draws the hashes that the node on `side` has just compared beside its own. The still picture has the results.
    fn draw_arrived_hashes(&mut self, side: usize) {
        let ExchangeFrame { messages, ends, trees: compared, .. } = self.exchange;
        let arrived = messages.iter().rfind(|message| matches!(message.fate, Fate::Arrived(_)));
        let Some(message) = arrived.filter(|message| message.to == self.trees.ends[side]) else {
            return;
        };
        let nodes = compared.iter().flat_map(|compared| &compared.nodes);
        for node in nodes.filter(|node| Some(node.level) == message.level) {
            let Some(place) = self.place(node.number) else { continue };
            let hash = node.hashes[usize::from(message.from == ends[1])];
            self.draw_copy(hash, place.beside_twin(side));
        }
    }

    /// Draws the digests of the keys that name a leaf, and returns their number.
    fn draw_digests(
        &mut self,
        digests: &[(String, u64)],
        from_side: usize,
        progress: f64,
    ) -> usize {
        let mut drawn_count = 0;
        for (place, name) in self.leaves() {
            let Some((_, digest)) = digests.iter().find(|(key, _)| key == name) else { continue };
            self.draw_copy(*digest, repair_path(place.values, from_side).at(progress));
            drawn_count += 1;
        }
        drawn_count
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

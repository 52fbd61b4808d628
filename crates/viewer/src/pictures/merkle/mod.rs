//! The picture of Merkle trees: two trees with their hashes, the keys that differ, and the bytes that were sent.
//!
//! An *exchange* is one round of anti-entropy between two replicas, called its `ends`. `side` is 0 for the replica
//! that began it, and 1 for the other. "Node" means a node of a tree. `ValueMarks` gives each stored value a colour
//! and a shape. The `try_*` methods of `Scene` draw only if there is room.

mod layout;

use ringside_lab::frame::VersionFrame;
use ringside_lab::merkle::{DifferingKeyFrame, ExchangeFrame, LeafKey, TreeNode};
use ringside_lab::{Contents, Endpoint, Lab, MessageKind};
use ringside_language::{count, text};

use super::Point;
use super::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use super::values::ValueMarks;
use super::{Curve, svg_point};
use crate::features::merkle::MerkleFrame;
use crate::format;
use layout::{BOX_HEIGHT, BOX_WIDTH, Below, Placed, Room};

/// The distance from the top of the scene to the roots.
const TOP_MARGIN: f64 = 20.0;
/// The height reserved below the last level, for the keys and for the two bars that compare byte counts.
const BOTTOM_MARGIN: f64 = 150.0;
/// The minimum height of a row, which shows one level of a tree. It fits a hash, a collapsed subtree and its key count.
const MIN_ROW_HEIGHT: f64 = 68.0;
/// The distance from a leaf to its key.
const KEY_OFFSET: f64 = 40.0;
/// The least width for each leaf of a tree that is drawn whole. It fits a hash.
const LEAST_LEAF_WIDTH: f64 = 42.0;
/// The same for leaves with one key at most. They can do with half a hash, and their keys take turns on two lines.
const LEAST_SLIM_LEAF_WIDTH: f64 = 24.0;
/// The number of lines for the keys of such a leaf.
const KEY_LINES: usize = 2;

/// The layout of the two replicas' trees for one range of the ring.
struct Trees<'frame> {
    frame: &'frame MerkleFrame,
    exchange: &'frame ExchangeFrame,
    /// The index of the drawn range among the ranges that the replicas share.
    range_index: usize,
    /// The positions of the two roots.
    roots: [Point; 2],
    /// The nodes to draw, with positions relative to the root. Both trees use the same layout.
    nodes: Vec<Placed>,
    /// The vertical distance from the roots to the bottom of the trees. A subtree that the exchange has not reached yet
    /// is drawn as a triangle down to this depth.
    tree_height: f64,
    /// If the trees are drawn whole, the keys of each leaf. Otherwise it is empty.
    leaf_keys: &'frame [[Vec<LeafKey>; 2]],
    /// The width of the box of a hash.
    box_width: f64,
    /// Whether the boxes of the leaves have only half that width.
    has_slim_leaves: bool,
}

pub(super) fn draw(frame: &MerkleFrame, lab: &Lab, marks: &ValueMarks, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let Some((exchange, compared_trees)) = frame
        .exchange_frame
        .as_ref()
        .and_then(|exchange| Some((exchange, exchange.trees.as_ref()?)))
    else {
        scene.path(Paint::Absent, triangle(size.centre().moved(0.0, -110.0), 300.0, 220.0));
        scene.describe(text!("No two nodes hold the same keys."));
        return scene;
    };
    let height = size.height - TOP_MARGIN - BOTTOM_MARGIN;
    let row_count =
        ((height / MIN_ROW_HEIGHT) as u8 + 1).clamp(3, 6).min(compared_trees.depth.max(2) + 1);
    let width = (size.width / 2.0 - if size.is_narrow() { 8.0 } else { 30.0 }).min(460.0);
    let room =
        Room { width, rows: row_count, row_height: (height / f64::from(row_count - 1)).min(90.0) };
    // The replica with the lower number stays on the left, whichever of the two began the exchange.
    let shares = if exchange.ends[0] < exchange.ends[1] { [0.25, 0.75] } else { [0.75, 0.25] };
    let mut trees = Trees {
        frame,
        exchange,
        range_index: compared_trees.index,
        roots: shares.map(|share| Point::new(share * size.width, TOP_MARGIN)),
        nodes: layout::place_nodes(compared_trees, frame.deepest_level, room),
        tree_height: f64::from(row_count - 1) * room.row_height + 30.0,
        leaf_keys: &[],
        box_width: BOX_WIDTH,
        has_slim_leaves: false,
    };
    let width = size.width / 2.0 - 18.0;
    let leaf_width = width / f64::from(1_u32 << compared_trees.depth);
    let has_single_keys = compared_trees.leaf_keys.iter().flatten().all(|keys| keys.len() <= 1);
    let least_width = if has_single_keys { LEAST_SLIM_LEAF_WIDTH } else { LEAST_LEAF_WIDTH };
    if !compared_trees.leaf_keys.is_empty() && leaf_width >= least_width {
        let row_height = ((height - 16.0) / f64::from(compared_trees.depth.max(1))).min(90.0);
        trees.nodes = layout::place_whole_tree(
            compared_trees,
            frame.deepest_level,
            Room { width, row_height, ..room },
        );
        trees.leaf_keys = &compared_trees.leaf_keys;
        trees.has_slim_leaves = leaf_width < LEAST_LEAF_WIDTH;
        let box_room = if trees.has_slim_leaves { 2.0 * leaf_width } else { leaf_width };
        trees.box_width = BOX_WIDTH.min(box_room - 2.0);
    }
    trees.describe(&mut scene);
    // The arrows come first, so that they pass behind the labels of other leaves.
    if exchange.summary.is_some() {
        trees.draw_repairs(&mut scene);
    }
    for side in [0, 1] {
        trees.draw_tree(&mut scene, marks, side);
    }
    trees.draw_comparison_sign(&mut scene);
    if let Some(summary) = &exchange.summary {
        draw_bytes(&mut scene, exchange);
        trees.draw_message(&mut scene, lab, marks);
        scene.is_animated = lab.is_under_way(summary.id);
    }
    scene
}

impl Trees<'_> {
    /// Converts a position relative to the root of one tree to a position in the scene.
    fn position(&self, side: usize, at: Point) -> Point {
        self.roots[side].moved(at.x, at.y)
    }

    /// Lists the keys below a node that are known to differ.
    fn differing_keys_below(&self, node: TreeNode) -> impl Iterator<Item = &DifferingKeyFrame> {
        // Nodes are numbered as in a binary heap, so shifting a leaf's number right by `levels_below` bits gives the
        // number of its ancestor at the level of `node`.
        let levels_below = self.exchange.depth - node.level;
        self.exchange.differing_keys.iter().filter(move |key| {
            key.range_index == self.range_index && key.leaf >> levels_below == node.number
        })
    }

    /// Returns the differing key to draw for a leaf: the selected key if the leaf has it, and otherwise the first key.
    fn differing_key_to_draw(&self, leaf: TreeNode) -> Option<&DifferingKeyFrame> {
        // `false` sorts before `true`, so the selected key is the minimum.
        self.differing_keys_below(leaf)
            .min_by_key(|key| Some(&key.key) != self.frame.selected_key.as_ref())
    }

    fn draw_tree(&self, scene: &mut Scene, marks: &ValueMarks, side: usize) {
        let replica_name = self.exchange.ends[side].to_string();
        let beside_root = self.roots[side].moved(-BOX_WIDTH / 2.0 - 12.0, 0.0);
        scene.text(Text::big(beside_root, replica_name).aligned(Align::End));
        for placed in &self.nodes {
            let at = self.position(side, placed.at);
            let hashes = self.frame.hashes(&placed.node);
            // During an exchange, `is_compared` is set once the root hashes have arrived.
            let differs = hashes[0] != hashes[1] && self.frame.is_compared && placed.is_reached;
            // `parent` is the nearest ancestor that is drawn. `skipped_levels` is the number of levels in between,
            // which were left out to save room.
            if let Some((parent, skipped_levels)) = placed.parent {
                let from = self.position(side, parent).moved(0.0, BOX_HEIGHT / 2.0);
                let paint = match (skipped_levels, differs) {
                    (1.., _) => Paint::Dashed,
                    (0, true) => Paint::Strong,
                    (0, false) => Paint::Line,
                };
                scene.line(paint, from, at.moved(0.0, -BOX_HEIGHT / 2.0));
            }
            self.draw_below_node(scene, marks, side, placed);
            let paint = match (differs, placed.is_reached) {
                (true, _) => Paint::Ink,
                (false, true) => Paint::Plain,
                (false, false) => Paint::Shade,
            };
            let mut hash = short_hash(hashes[side]);
            let mut width = self.box_width;
            if self.has_slim_leaves && placed.below != Below::Children {
                hash.truncate(2);
                width /= 2.0;
            }
            scene.rect(paint, Rect::new(at, width, BOX_HEIGHT), 8.0);
            scene.text(Text::new(TextStyle::Hash, at, hash).inverse_if(differs));
        }
    }

    /// Draws what hangs below a node whose children are not drawn: a differing key, or a triangle for the whole
    /// subtree.
    fn draw_below_node(&self, scene: &mut Scene, marks: &ValueMarks, side: usize, placed: &Placed) {
        let at = self.position(side, placed.at);
        let node = placed.node;
        let key_count_label = count!(node.key_counts[side], "# key", "# keys");
        match placed.below {
            Below::Children => {}
            _ if !self.leaf_keys.is_empty() => self.draw_leaf(scene, marks, side, placed),
            Below::Keys => self.draw_key(scene, marks, side, placed),
            // A tall triangle stands for a subtree that the exchange has not reached yet, or for a whole tree that is
            // equal on both sides.
            Below::Unreached | Below::Equal
                if placed.below == Below::Unreached || node.level == 0 =>
            {
                let height = self.tree_height - placed.at.y - BOX_HEIGHT / 2.0;
                let width = if node.level == 0 {
                    scene.size.width * 0.4
                } else {
                    (0.6 * height).min(130.0)
                };
                scene.path(Paint::Shade, triangle(at.moved(0.0, 10.0), width, height));
                scene
                    .try_text_over_lines(Text::note(at.moved(0.0, height + 24.0), key_count_label));
            }
            // A small triangle stands for any other collapsed subtree.
            _ => {
                let hashes = self.frame.hashes(&node);
                let differs = hashes[0] != hashes[1];
                let differing_count = self.differing_keys_below(node).count() as u64;
                let paint = if differs { Paint::Ink } else { Paint::Shade };
                scene.path(paint, triangle(at.moved(0.0, 8.0), BOX_WIDTH + 6.0, 25.0));
                let label = if differs && differing_count > 0 {
                    count!(differing_count, "# differs", "# differ")
                } else {
                    key_count_label
                };
                // Do not label an empty subtree with "0 keys", unless it differs.
                if differs || node.key_counts[side] > 0 {
                    scene.try_text_over_lines(Text::note(at.moved(0.0, 43.0), label));
                }
            }
        }
    }

    fn draw_key(&self, scene: &mut Scene, marks: &ValueMarks, side: usize, leaf: &Placed) {
        let at = self.position(side, leaf.at).moved(0.0, KEY_OFFSET);
        let Some(key) = self.differing_key_to_draw(leaf.node) else {
            scene.try_text_over_lines(Text::note(
                at,
                count!(leaf.node.key_counts[side], "# key", "# keys"),
            ));
            return;
        };
        // Until the exchange has delivered a version of this key, show the versions as they were when compared.
        // Afterwards, show the current versions.
        let versions =
            if key.deliveries.is_empty() { &key.held_when_compared } else { &key.held_now };
        scene.values(marks, &values_of(&versions[side]), at, 27.0);
        let name = TextStyle::Note.fit(&key.key, 80.0);
        let label = match self.differing_keys_below(leaf.node).count() - 1 {
            0 => name,
            others => format!("{name} +{others}"),
        };
        scene.try_text_over_lines(Text::note(at.moved(0.0, 27.0), label));
    }

    /// Lists the keys below a leaf of a whole tree, under the value of the first key. A key that differs comes first.
    fn draw_leaf(&self, scene: &mut Scene, marks: &ValueMarks, side: usize, leaf: &Placed) {
        let at = self.position(side, leaf.at).moved(0.0, KEY_OFFSET);
        let differing =
            self.differing_key_to_draw(leaf.node).map(|key| (&key.key, &key.held_now[side]));
        let held = &self.leaf_keys[leaf.node.number as usize - self.leaf_keys.len()][side];
        let others = held
            .iter()
            .map(|held| (&held.key, &held.versions))
            .filter(|(key, _)| differing.is_none_or(|(first, _)| first != *key));
        let keys: Vec<_> = differing.into_iter().chain(others).collect();
        let Some((_, versions)) = keys.first() else { return };
        scene.values(marks, &values_of(versions), at, 24.0);
        let count = keys.len().max(leaf.node.key_counts[side] as usize);
        for (line, (key, _)) in keys.iter().enumerate().take(KEY_LINES) {
            let label = if line + 1 == KEY_LINES && count > KEY_LINES {
                format!("+{}", count - line)
            } else {
                TextStyle::Note.fit(key, self.box_width)
            };
            let line = line + usize::from(self.has_slim_leaves && leaf.node.number % 2 == 1);
            scene.try_text_over_lines(Text::note(at.moved(0.0, 25.0 + 20.0 * line as f64), label));
        }
    }

    /// Draws an "equal" or "not equal" sign between the trees, for the comparison of the roots.
    fn draw_comparison_sign(&self, scene: &mut Scene) {
        let Some(root) = self.nodes.first().filter(|_| self.frame.is_compared) else { return };
        let hashes = self.frame.hashes(&root.node);
        let differs = hashes[0] != hashes[1];
        let at = Point::new(scene.size.width / 2.0, TOP_MARGIN);
        scene.try_text(
            Text::new(TextStyle::Huge, at, if differs { "\u{2260}" } else { "=" }).bad_if(differs),
        );
    }

    /// Returns the y coordinate of the deepest level that is drawn.
    fn deepest_y(&self) -> f64 {
        TOP_MARGIN + self.nodes.iter().map(|placed| placed.at.y).fold(0.0, f64::max)
    }

    /// Returns the way of a leaf's key from one tree to the other.
    fn repair_path(&self, leaf: &Placed, from_side: usize) -> Curve {
        let [from, to] = [from_side, 1 - from_side]
            .map(|side| self.position(side, leaf.at).moved(0.0, KEY_OFFSET));
        if !self.leaf_keys.is_empty() {
            // Pass below the keys of the other leaves.
            let bend = from.towards(to, 0.5).moved(0.0, 90.0);
            return Curve([from.moved(0.0, 58.0), bend, to.moved(0.0, 60.0)]);
        }
        let inset = 26.0_f64.copysign(to.x - from.x);
        Curve([
            from.moved(inset, 6.0),
            from.towards(to, 0.5).moved(0.0, 64.0),
            to.moved(-inset, 6.0),
        ])
    }

    /// Draws an arrow for each key that the exchange has repaired.
    fn draw_repairs(&self, scene: &mut Scene) {
        for leaf in self.nodes.iter().filter(|placed| placed.below == Below::Keys) {
            let Some(key) = self.differing_key_to_draw(leaf.node) else { continue };
            for (receiver, ..) in key.deliveries.iter().filter(|(.., changed)| *changed) {
                // The sender is side 1 if the receiver is side 0, and the other way round.
                let path @ Curve([_, bend, to]) =
                    self.repair_path(leaf, usize::from(*receiver == self.exchange.ends[0]));
                scene.path(Paint::Strong, path.path());
                scene.arrow_head(Paint::Strong, bend, to);
            }
        }
    }

    /// Draws the exchange's message in flight.
    fn draw_message(&self, scene: &mut Scene, lab: &Lab, marks: &ValueMarks) {
        let ends = self.exchange.ends;
        let exchange_id = self.exchange.summary.as_ref().map(|summary| summary.id);
        let flight = lab.in_flight().find(|flight| Some(flight.request) == exchange_id);
        let message_in_flight = flight.map(|flight| {
            let from_side = usize::from(flight.from != Endpoint::Node(ends[0]));
            (flight.kind, from_side, flight.progress(lab.now()))
        });
        let mut is_message_drawn = false;
        for leaf in self.nodes.iter().filter(|placed| placed.below == Below::Keys) {
            let Some(key) = self.differing_key_to_draw(leaf.node) else { continue };
            if let Some((MessageKind::TreeVersions, from_side, progress)) = message_in_flight
                && !key.held_now[from_side].is_empty()
                && key.held_now[0] != key.held_now[1]
            {
                let path = self.repair_path(leaf, from_side);
                scene.path(Paint::Line, path.path());
                scene.values(marks, &values_of(&key.held_now[from_side]), path.at(progress), 27.0);
                is_message_drawn = true;
            }
        }
        if let Some((kind, from_side, progress)) = message_in_flight.filter(|_| !is_message_drawn) {
            // Any other message is drawn as an icon. It stays in the gap between the trees, so that it covers no hash.
            let max_offset = if scene.size.is_narrow() { 6.0 } else { 70.0 };
            let x = (2.0 * progress - 1.0)
                * f64::copysign(max_offset, self.roots[1 - from_side].x - self.roots[from_side].x);
            let y = if self.leaf_keys.is_empty() { self.deepest_y() } else { TOP_MARGIN + 10.0 };
            let at = Point::new(scene.size.width / 2.0 + x, y + 34.0);
            let contents =
                if kind == MessageKind::TreeVersions { Contents::Other } else { Contents::Hashes };
            scene.try_message_icon(marks, &contents, at);
        }
    }

    /// Describes the trees for screen readers.
    fn describe(&self, scene: &mut Scene) {
        let [a, b] = self.exchange.ends;
        let range = self.range_index + 1;
        let range_count = self.exchange.ranges.len();
        scene.describe(&text!(
            "The Merkle trees of {a} and {b}, range {range} of {ranges}.",
            ranges = range_count
        ));
        for placed in self.nodes.iter().filter(|placed| placed.is_reached) {
            let hashes = self.frame.hashes(&placed.node);
            let [one, other] = hashes.map(short_hash);
            let level = placed.node.level;
            scene.describe(&if hashes[0] == hashes[1] {
                text!("Level {level}: both have {one}.")
            } else {
                text!("Level {level}: {one} and {other} differ.")
            });
            if let Some(key) =
                self.differing_key_to_draw(placed.node).filter(|_| placed.below == Below::Keys)
            {
                scene.describe(&text!(
                    "This leaf has the key {key}.",
                    key = format::short_key(&key.key)
                ));
            }
        }
    }
}

/// Draws two bars: the bytes that the exchange has sent, and the bytes that sending all keys would take.
fn draw_bytes(scene: &mut Scene, exchange: &ExchangeFrame) {
    let Size { width, height } = scene.size;
    let max_length = (width - 380.0).clamp(60.0, 380.0);
    let compared = count!(exchange.compared_hash_count(), "# hash compared", "# hashes compared");
    let left = (width - max_length) / 2.0 - 70.0;
    let max_bytes = exchange.bytes.sent.max(exchange.bytes.all_versions_bytes).max(1) as f64;
    let bars = [
        (text!("sent" in "bytes"), exchange.bytes.sent, Paint::Ink, height - 36.0),
        (text!("all keys"), exchange.bytes.all_versions_bytes, Paint::Shade, height - 12.0),
    ];
    let counts = [compared, count!(exchange.bytes.key_count, "# key", "# keys")];
    for ((name, bytes, paint, y), count) in bars.into_iter().zip(counts) {
        let figures = format!("{}, {count}", format::bytes(bytes));
        let length = (bytes as f64 / max_bytes * max_length).max(3.0);
        let start = Point::new(left, y);
        scene.text(Text::note(start.moved(-12.0, 0.0), name).aligned(Align::End));
        scene.rect(paint, Rect::from_left(start, length, 14.0), 3.0);
        scene.text(Text::note(start.moved(length + 10.0, 0.0), &figures).aligned(Align::Start));
        scene.describe(&format!("{}: {figures}.", format::capitalised(name)));
    }
}

fn values_of(versions: &[VersionFrame]) -> Vec<Option<&str>> {
    versions.iter().map(|version| version.value.as_deref()).collect()
}

fn triangle(top: Point, width: f64, height: f64) -> String {
    format!("M{}l{:.1} {height:.1}h{:.1}z", svg_point(top), width / 2.0, -width)
}

/// Returns the first four hexadecimal digits of a hash. An empty subtree has the hash zero, and shows as `0000`.
fn short_hash(hash: u64) -> String {
    format!("{:04x}", hash >> 48)
}

//! The picture of Merkle trees: two trees with their hashes, the keys that differ, and the bytes that were sent.
//!
//! An *exchange* is one round of anti-entropy between two replicas, called its `ends`. `side` is 0 for the left
//! tree, and 1 for the right. "Node" means a node of a tree. `ValueMarks` gives each stored value a colour
//! and a shape. The `try_*` methods of `Scene` draw only if there is room.

mod crossing;
mod findings;
mod layout;
mod range;
mod ripple;

use ringside_lab::frame::VersionFrame;
use ringside_lab::views::merkle::{
    DifferingKeyFrame, ExchangeFrame, SMALL_TREE_DEPTH, ShownNode, ShownTrees, WriteProgress,
};
use ringside_lab::{Lab, NodeId};
use ringside_language::{count, text};

use crate::drawing::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::drawing::{Curve, Point, svg_point};
use crate::format;
use crate::views::merkle::MerkleFrame;
use crate::views::ring::picture::top_turn;
pub(crate) use crossing::{HashPlaces, moving_layer};
use layout::{BOX_HEIGHT, BOX_WIDTH, Placed};

/// The distance from the top of the scene to the roots.
const TOP_MARGIN: f64 = 30.0;
/// The height below the leaves: for their keys, the way of a repair, and the costs.
const BOTTOM_MARGIN: f64 = 168.0;
/// The distance from a leaf to the name of its key, and between the lines below it.
const KEY_OFFSET: f64 = 25.0;
const LINE_HEIGHT: f64 = 18.0;
const BAR_PITCH: f64 = 22.0;
/// The number of keys from which trees usually pay off.
const MANY_KEYS: u64 = 50;

/// The layout of the two replicas' trees for one range of the ring.
struct Picture<'frame> {
    frame: &'frame MerkleFrame,
    exchange: &'frame ExchangeFrame,
    trees: &'frame ShownTrees,
    marks: &'frame ValueMarks,
    /// The positions of the two roots.
    roots: [Point; 2],
    /// The nodes to draw, with positions relative to the root. Both trees use the same layout.
    nodes: Vec<Placed<'frame>>,
    /// The room for each leaf.
    leaf_width: f64,
}

pub(crate) fn draw(frame: &MerkleFrame, lab: &Lab, marks: &ValueMarks, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let (Some(exchange), Some(trees)) = (&frame.exchange_frame, &frame.trees) else {
        scene.path(Paint::Absent, triangle(size.centre().moved(0.0, -110.0), 300.0, 220.0));
        scene.describe(text!("No two nodes hold the same keys."));
        return scene;
    };
    let width = size.width / 2.0 - if size.is_narrow() { 12.0 } else { 24.0 };
    let height = size.height - TOP_MARGIN - BOTTOM_MARGIN;
    let picture = Picture {
        frame,
        exchange,
        trees,
        marks,
        roots: [0.25, 0.75].map(|share| Point::new(share * size.width, TOP_MARGIN)),
        nodes: layout::place_nodes(trees, exchange.summary.is_some(), width, height),
        leaf_width: if trees.depth <= SMALL_TREE_DEPTH {
            width / f64::from(1_u32 << trees.depth)
        } else {
            2.0 * BOX_WIDTH
        },
    };
    picture.describe(&mut scene);
    let [one, other] = trees.ends;
    if [(one, other), (other, one)].iter().any(|link| lab.cluster().cuts().contains(link)) {
        let top = Point::new(size.width / 2.0, TOP_MARGIN + 22.0);
        scene.line(Paint::Broken, top, top.moved(0.0, height + 30.0));
    }
    picture.draw_summary(&mut scene);
    for side in [0, 1] {
        let is_down = lab.cluster().node(trees.ends[side]).is_some_and(|view| !view.up);
        picture.draw_tree(&mut scene, side, is_down);
    }
    picture.draw_rippling(&mut scene, "sign", trees.root(), &|scene, root| {
        let at = Point::new(size.width / 2.0, TOP_MARGIN);
        scene.try_text(Text::new(TextStyle::Huge, at, sign(root.differs())).bad_if(root.differs()));
    });
    scene.begin_group("notes".to_owned(), Point::default(), false);
    picture.draw_repairs(&mut scene);
    if let Some(lost) = exchange.lost_message() {
        draw_label(&mut scene, text!("lost"), Paint::Warning, picture.side_of(lost.from), 0.5);
    }
    if let Some(range) = &exchange.trees {
        range::draw_range(
            &mut scene,
            exchange.ranges[range.index].bounds,
            top_turn(lab.scenario()),
        );
    }
    scene.hash_places = picture.nodes.iter().map(|placed| picture.places(placed)).collect();
    picture.draw_findings(&mut scene);
    picture.draw_clocks(&mut scene);
    scene
}

impl Picture<'_> {
    fn position(&self, side: usize, placed: &Placed<'_>) -> Point {
        self.roots[side].moved(placed.at.x, placed.at.y)
    }

    fn places(&self, placed: &Placed<'_>) -> HashPlaces {
        HashPlaces {
            number: placed.node.number,
            hashes: [0, 1].map(|side| self.position(side, placed)),
            width: self.hash_area(0, placed).width,
            row_height: match placed.parent {
                Some(parent) => placed.at.y - self.nodes[parent].at.y,
                None => self.nodes.get(1).map_or(f64::MAX, |child| child.at.y),
            },
            values: [0, 1].map(|side| self.value_position(side, placed)),
        }
    }

    fn side_of(&self, node: NodeId) -> usize {
        usize::from(node == self.trees.ends[1])
    }

    /// Whether the leaves have room for only two digits. Their keys then take turns on two lines.
    fn has_slim_leaves(&self) -> bool {
        self.leaf_width < 33.0
    }

    /// Whether the user's write has changed this hash.
    fn is_written(&self, side: usize, node: &ShownNode) -> bool {
        self.frame.write.as_ref().is_some_and(|write| write.progress[side] == WriteProgress::Stored)
            && self.trees.selected_leaf.is_some_and(|leaf| node.leads_to(leaf))
            && !self.frame.earlier_hashes[side].contains(&(node.number, node.hashes[side]))
    }

    /// Whether the exchange leaves a node out, because a hash above it was equal.
    fn is_skipped(&self, placed: &Placed<'_>) -> bool {
        placed
            .parent
            .map(|parent| &self.nodes[parent])
            .is_some_and(|parent| parent.node.differed == Some(false) || self.is_skipped(parent))
    }

    fn draw_tree(&self, scene: &mut Scene, side: usize, is_down: bool) {
        scene.begin_group(format!("tree {side}"), Point::default(), false);
        let name = self.trees.ends[side].to_string();
        scene.name_group(name.clone());
        let beside_root = self.roots[side].moved(-BOX_WIDTH / 2.0 - 12.0, 0.0);
        scene.text(Text::big(beside_root, name).aligned(Align::End).bad_if(is_down));
        for placed in &self.nodes {
            let Some(parent) = placed.parent.map(|parent| &self.nodes[parent]) else { continue };
            let is_on_trail = self.exchange.summary.is_none()
                && (placed.node.differs() || self.is_written(side, placed.node));
            let paint = if placed.node.level() > parent.node.level() + 1 {
                Paint::Dashed
            } else if placed.node.differed == Some(true) {
                Paint::StaleTick
            } else if is_on_trail {
                Paint::Strong
            } else {
                Paint::Rule
            };
            scene.line(
                paint,
                self.position(side, parent).moved(0.0, BOX_HEIGHT / 2.0),
                self.position(side, placed).moved(0.0, -BOX_HEIGHT / 2.0),
            );
        }
        for placed in &self.nodes {
            let number = placed.node.number;
            self.draw_rippling(
                scene,
                &format!("hash {side} {number}"),
                placed.node,
                &|scene, node| {
                    self.draw_hash(scene, side, placed, node);
                },
            );
            scene
                .hashes
                .extend((side == 0).then(|| (number, self.hash_area(side, placed).grown(5.0))));
        }
        scene.begin_group(format!("keys {side}"), Point::default(), false);
        scene.name_group(self.trees.ends[side].to_string());
        // The selected key comes first, so that its name has room.
        let (selected, others): (Vec<_>, Vec<_>) = self
            .nodes
            .iter()
            .enumerate()
            .partition(|(_, placed)| Some(placed.node.number) == self.trees.selected_leaf);
        for (index, placed) in selected.into_iter().chain(others) {
            if placed.node.level() == self.trees.depth {
                self.draw_keys(scene, side, placed);
            } else if self.nodes.iter().all(|other| other.parent != Some(index)) {
                self.draw_closed_subtree(scene, side, placed);
            } else if self.is_written(side, placed.node)
                && placed.node.level() < 2
                && self.frame.ripples_ms[side].is_none()
                && !scene.size.is_narrow()
                && let Some((_, hash)) = self.frame.earlier_hashes[side]
                    .iter()
                    .find(|(number, _)| *number == placed.node.number)
            {
                let at = self.position(side, placed).moved(BOX_WIDTH / 2.0 + 10.0, 0.0);
                scene.try_text_over_lines(
                    Text::note(at, text!("was {hash}", hash = short_hash(*hash, 3)))
                        .aligned(Align::Start),
                );
            }
        }
    }

    fn hash_area(&self, side: usize, placed: &Placed<'_>) -> Rect {
        let is_leaf = placed.node.level() == self.trees.depth;
        let width = if is_leaf { BOX_WIDTH.min(self.leaf_width - 2.0) } else { BOX_WIDTH };
        Rect::new(self.position(side, placed), width, BOX_HEIGHT)
    }

    /// Draws a place of one tree with the hash that `node` has.
    fn draw_hash(&self, scene: &mut Scene, side: usize, placed: &Placed<'_>, node: &ShownNode) {
        let area @ Rect { centre: at, width, .. } = self.hash_area(side, placed);
        let is_leaf = node.level() == self.trees.depth;
        let write = self.frame.write.as_ref().filter(|_| self.is_written(side, node));
        let paint = match node.differed {
            Some(true) => Paint::StaleSign,
            _ if write.is_some() => Paint::Selected,
            _ if self.is_skipped(placed) => Paint::Shade,
            _ => Paint::Sign,
        };
        let digits = if is_leaf && self.has_slim_leaves() { 2 } else { 3 };
        draw_hash_box(scene, paint, area, node.hashes[side], digits);
        // The mark stands at the corner that faces away from the parent.
        let corner = at.moved(
            if node.number.is_multiple_of(2) { -0.3 } else { 0.3 } * width,
            -BOX_HEIGHT / 2.0 - 8.0,
        );
        if let Some(write) = write {
            scene.value(self.marks, write.value.as_deref(), corner.moved(0.0, 2.0), 16.0);
        } else if node.differed == Some(false)
            || (node.differed.is_some() && node.differs())
            || (is_leaf && node.differs() && self.exchange.summary.is_none())
        {
            scene
                .try_text(Text::note(corner, sign(node.differs())).strong().bad_if(node.differs()));
        }
    }

    fn draw_closed_subtree(&self, scene: &mut Scene, side: usize, placed: &Placed<'_>) {
        let key_count = placed.node.key_counts[side];
        if key_count == 0 {
            return;
        }
        let top = self.position(side, placed).moved(0.0, BOX_HEIGHT / 2.0);
        let paint = if placed.node.differed == Some(true) { Paint::Amber } else { Paint::Shade };
        scene.path(paint, triangle(top, BOX_WIDTH, 8.0));
        let label = if scene.size.is_narrow() {
            key_count.to_string()
        } else {
            count!(key_count, "# key", "# keys")
        };
        scene.try_text_over_lines(Text::note(top.moved(0.0, 16.5), label));
    }

    /// Names one key of a leaf, and counts the others. The selected key and a key that differs also show their values.
    fn draw_keys(&self, scene: &mut Scene, side: usize, leaf: &Placed<'_>) {
        let Some(key) = &leaf.node.key else { return };
        let is_selected = key.name == self.frame.selected_key;
        let is_held = !key.versions[side].is_empty();
        let is_slim = self.has_slim_leaves();
        let line = if is_slim { f64::from(leaf.node.number % 2) } else { 0.0 };
        let at = self.position(side, leaf).moved(0.0, KEY_OFFSET + line * LINE_HEIGHT);
        if is_held {
            let room = if is_slim { 2.0 } else { 1.0 } * self.leaf_width
                + if is_selected { 12.0 } else { 0.0 };
            let name = Text::note(at, TextStyle::Note.fit(&key.name, room));
            scene.try_text(if is_selected { name.strong() } else { name });
        }
        let others = leaf.node.key_counts[side].saturating_sub(is_held.into());
        if others > 0 {
            scene.try_text(Text::note(at.moved(0.0, LINE_HEIGHT), format!("+{others}")));
        }
        if is_held
            && (is_selected
                || self.exchange.differing_keys.iter().any(|other| other.key == key.name))
        {
            scene.values(
                self.marks,
                &values_of(&key.versions[side]),
                self.value_position(side, leaf),
                24.0,
            );
        }
    }

    /// Draws the two clocks of one key: a key that differs, or else the key just written. Equal values have different
    /// hashes if their clocks differ.
    fn draw_clocks(&self, scene: &mut Scene) {
        let written = self.nodes.iter().filter(|leaf| {
            Some(leaf.node.number) == self.trees.selected_leaf
                && (self.frame.write.is_some() || leaf.node.differs())
        });
        let leaves = written.chain(self.differing_leaves().map(|(leaf, _)| leaf));
        let keys = leaves.filter_map(|leaf| Some((leaf, leaf.node.key.as_ref()?)));
        let first = keys.min_by_key(|(_, key)| {
            (key.stamps[0] == key.stamps[1], key.name != self.frame.selected_key)
        });
        let Some((leaf, key)) = first else { return };
        let room = scene.size.width / 2.0 - 12.0;
        for (side, stamp) in key.stamps.iter().enumerate().filter(|(_, stamp)| !stamp.is_empty()) {
            let label = TextStyle::Note.fit(stamp, room);
            let leeway = (room - TextStyle::Note.width(&label)).max(0.0) / 2.0;
            let middle = self.roots[side].x;
            let mut at = self.value_position(side, leaf).moved(0.0, 26.0);
            at.x = at.x.clamp(middle - leeway, middle + leeway);
            // Under the former value, a bare clock would seem to be that value's.
            let below = Text::note(at.moved(0.0, LINE_HEIGHT), text!("now {clock}", clock = label));
            let mut lines = [Text::note(at, &label), below].into_iter();
            // The clocks of siblings do not fit on one line.
            if key.versions[side].len() == 1
                && let Some(text) = lines.find(|text| scene.is_free(text.area()))
            {
                scene.try_text_over_lines(text);
            }
            scene.describe(&format!(
                "{}: {} {stamp}.",
                self.trees.ends[side],
                format::short_key(&key.name)
            ));
        }
    }

    fn value_position(&self, side: usize, leaf: &Placed<'_>) -> Point {
        let has_two_lines =
            self.has_slim_leaves() || leaf.node.key_counts.iter().any(|count| *count > 1);
        self.position(side, leaf)
            .moved(0.0, KEY_OFFSET + 22.0 + if has_two_lines { LINE_HEIGHT } else { 0.0 })
    }

    /// Lists the drawn leaves whose key was found to differ.
    fn differing_leaves(&self) -> impl Iterator<Item = (&Placed<'_>, &DifferingKeyFrame)> {
        self.nodes.iter().filter_map(|leaf| {
            let name = &leaf.node.key.as_ref()?.name;
            Some((leaf, self.exchange.differing_keys.iter().find(|key| key.key == *name)?))
        })
    }

    /// Lists the costs that get a bar: the bytes that were sent, beside those of other trees or of all keys. While sending
    /// all keys would be cheaper, the bars are only in Details.
    fn bars(&self) -> Vec<(String, u64, Paint)> {
        let bytes = &self.exchange.bytes;
        let leaves = |depth: u8| count!(1_u64 << depth, "sent with # leaf", "sent with # leaves");
        let summary = self.exchange.summary.as_ref();
        if let Some((depth, earlier)) = self.frame.cost_at_other_depth {
            let own = summary.map(|_| (leaves(self.trees.depth), bytes.sent, Paint::Ink));
            return own.into_iter().chain([(leaves(depth), earlier, Paint::Shade)]).collect();
        }
        // With few keys, the bars would vanish again in the course of the exchange.
        let is_settled =
            summary.is_some_and(|summary| summary.ended.is_some() || bytes.key_count >= MANY_KEYS);
        if !is_settled || bytes.sent > bytes.all_versions_bytes {
            return Vec::new();
        }
        let all_keys = count!(bytes.key_count, "the # shared key", "all # shared keys");
        vec![
            (text!("sent" in "bytes").to_owned(), bytes.sent, Paint::Ink),
            (all_keys, bytes.all_versions_bytes, Paint::Shade),
        ]
    }

    /// Says below the trees what an exchange has cost, or else which keys the trees have.
    fn draw_summary(&self, scene: &mut Scene) {
        let mut at = Point::new(scene.size.width / 2.0, scene.size.height - 12.0);
        let [one, other] = self.trees.root().key_counts;
        let bars = self.bars();
        draw_bytes(scene, &bars);
        at.y -= BAR_PITCH * bars.len() as f64;
        let summary = if self.exchange.summary.is_some() {
            let compared =
                self.trees.nodes.iter().filter(|node| node.differed.is_some()).count() as u32;
            let drawn =
                self.nodes.iter().filter(|placed| placed.node.differed.is_some()).count() as u32;
            let elsewhere = self.exchange.compared_hash_count().saturating_sub(compared);
            let mut parts = vec![count!(compared, "# hash compared", "# hashes compared")];
            parts.extend((drawn < compared).then(|| text!("({drawn} drawn)")));
            parts.extend((elsewhere > 0).then(|| text!("+ {elsewhere} in other ranges")));
            parts.join(" ")
        } else if self.trees.selected_leaf.is_some() && !self.frame.selected_key.is_empty() {
            let key = TextStyle::Note.fit(&self.frame.selected_key, 110.0);
            count!(
                one.max(other),
                "# key in the range of “{key}”",
                "# keys in the range of “{key}”"
            )
        } else {
            count!(one.max(other), "# key", "# keys")
        };
        scene.describe(&format!("{summary}."));
        scene.try_text(Text::note(at, summary));
    }

    /// Describes the roots and the marked nodes for screen readers.
    fn describe(&self, scene: &mut Scene) {
        let [a, b] = self.trees.ends;
        let range = self.exchange.trees.as_ref().map_or(0, |trees| trees.index) + 1;
        scene.describe(&text!(
            "The Merkle trees of {a} and {b}, range {range} of {ranges}.",
            ranges = self.exchange.ranges.len()
        ));
        let nodes = self.nodes.iter().map(|placed| placed.node);
        for node in
            nodes.filter(|node| node.number == 1 || node.differed.is_some() || node.differs())
        {
            let [one, other] = node.hashes.map(|hash| short_hash(hash, 3));
            let level = node.level();
            scene.describe(&if node.differs() {
                text!("Level {level}: {one} and {other} differ.")
            } else if node.differed == Some(true) {
                text!("Level {level}: the hashes differed, and now both are {one}.")
            } else {
                text!("Level {level}: both have {one}.")
            });
            if let Some(key) =
                node.key.as_ref().filter(|_| node.differs() || node.differed == Some(true))
            {
                scene.describe(&text!(
                    "This leaf has the key {key}.",
                    key = format::short_key(&key.name)
                ));
            }
        }
    }
}

fn draw_hash_box(scene: &mut Scene, paint: Paint, area: Rect, hash: u64, digits: usize) {
    scene.rect(paint, area, 7.0);
    scene.text(Text::new(TextStyle::Monospace, area.centre, short_hash(hash, digits)));
}

/// Returns the way of a leaf's key from its place in one tree to the other, below the keys of the other leaves.
fn repair_path(places: [Point; 2], from_side: usize) -> Curve {
    let [from, to] = [from_side, 1 - from_side].map(|side| places[side].moved(0.0, 12.0));
    let inset = 16.0_f64.copysign(to.x - from.x);
    Curve([from.moved(inset, 0.0), from.towards(to, 0.5).moved(0.0, 40.0), to.moved(-inset, 0.0)])
}

/// Draws the label of a message that has come this share of its way. It stays in the gap between the trees, so that it
/// covers no hash.
fn draw_label(scene: &mut Scene, label: &str, paint: Paint, from_side: usize, progress: f64) {
    let (label, direction) = match from_side {
        0 => (format!("{label} →"), 1.0),
        _ => (format!("← {label}"), -1.0),
    };
    let reach = if scene.size.is_narrow() { 0.0 } else { 0.05 * direction * scene.size.width };
    let at = Point::new(scene.size.width / 2.0 + (progress - 0.5) * reach, TOP_MARGIN + 36.0);
    let text = Text::note(at, label).strong().bad_if(paint == Paint::Warning);
    // The label gives way to a hash that crosses.
    if scene.is_free(text.area()) {
        scene.rect(paint, text.area().grown(5.0), 12.0);
        scene.text(text);
    }
}

/// Draws a bar for each number of bytes, at the bottom of the picture.
fn draw_bytes(scene: &mut Scene, bars: &[(String, u64, Paint)]) {
    let Size { width, height } = scene.size;
    let max_length = (width - 380.0).clamp(60.0, 380.0);
    let left = (width - max_length) / 2.0;
    let max_bytes = bars.iter().map(|(_, bytes, _)| *bytes).fold(1, u64::max) as f64;
    for (index, &(ref name, bytes, paint)) in bars.iter().enumerate() {
        let y = height - 12.0 - BAR_PITCH * (bars.len() - 1 - index) as f64;
        let figures = format::bytes(bytes);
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

const fn sign(differs: bool) -> &'static str {
    if differs { "≠" } else { "=" }
}

/// Returns the first hexadecimal digits of a hash, or a dash for an empty subtree.
fn short_hash(hash: u64, digits: usize) -> String {
    if hash == 0 { "–".to_owned() } else { format!("{hash:016x}")[..digits].to_owned() }
}

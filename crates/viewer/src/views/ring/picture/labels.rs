//! The places of the labels: outside the ring beside their nodes, or in rows below it.
//!
//! If the labels do not fit or have too many words, long values are cut first. Then equal holders share a label, siblings share a line, and at
//! last a count stands for the rest.

use ringside_lab::story::Detail;
use ringside_language::text;

use super::geometry::{Span, spread};
use super::label::{Label, LabelStyle};
use super::line::{LINE_HEIGHT, Line, block_size, draw_block};
use super::rooms::{Rooms, penalty};
use super::{PlacedNode, RingLayout, RingPicture};
use crate::drawing::scene::{Align, GroupRole, Paint, Rect, Size, Text, TextStyle};
use crate::drawing::{Curve, Point};
use crate::format;
use crate::model::ViewModel;

/// The maximum number of labels. More would be too much to read.
const MAX_LABELS: usize = 7;
/// The words that the labels leave to the votes, the quorums, the arrows and the faults.
const RESERVED_WORDS: usize = 12;
const ARROW_WORDS: usize = 3;
/// The number of labels that stay, however many words they have.
const MIN_LABELS: usize = 3;
/// The size of a label with a short value and a state.
const USUAL_SIZE: Size = Size { width: 125.0, height: 46.0 };
/// The gap between two labels above each other.
const GAP: f64 = 8.0;
/// A label that is further from its node has a line to it.
const NEAR: f64 = 34.0;
/// The distances in a row between two lines of one label, and between two labels.
const LINE_SPACING: f64 = 10.0;
const LABEL_SPACING: f64 = 26.0;

/// A label with its place.
struct PlacedLabel {
    /// Its blocks of lines. A label in rows has a block for each line.
    blocks: Vec<(Vec<Line>, Rect)>,
    align: Align,
    leader: Option<[Point; 2]>,
    /// Whether it has to hide the lines that pass behind it.
    is_on_lines: bool,
}

impl RingLayout {
    /// Returns the side of the ring on which a node's label stands, and the height that it would like.
    fn outlook(&self, node: &PlacedNode) -> (f64, f64) {
        let side = if node.disc.centre.x < self.ring.centre.x { -1.0 } else { 1.0 };
        (side, self.ring.grown(if self.has_band { 16.0 } else { 12.0 }).at(node.turn).y)
    }

    /// Returns the line from a node to its label, unless the label stands next to that node and no other.
    fn leader(&self, node: &PlacedNode, area: Rect) -> Option<[Point; 2]> {
        let gap = |node: &PlacedNode| {
            area.nearest_to(node.disc.centre).distance(node.disc.centre) - node.disc.radius
        };
        let own_gap = gap(node);
        let mut others =
            self.nodes.iter().filter(|other| other.has_disc() && other.node != node.node);
        let end = Rect { height: (area.height - LINE_HEIGHT).max(0.0), ..area.grown(3.0) }
            .nearest_to(node.disc.centre);
        (own_gap > NEAR || others.any(|other| gap(other) < own_gap + 8.0))
            .then(|| [node.disc.centre.stepped(end, node.disc.radius + 2.0), end])
    }

    /// Finds and takes the best place for a node's label, near the height `y`.
    fn place_label(&mut self, node: &PlacedNode, lines: Vec<Line>, y: f64) -> Option<PlacedLabel> {
        let size = block_size(&lines);
        let cost = |area: Rect| {
            let distance = area.nearest_to(node.disc.centre).distance(node.disc.centre);
            let is_blocked = self.leader(node, area).is_some_and(|[from, to]| {
                let mut spots =
                    (0..12).map(|step| Rect::square(from.towards(to, f64::from(step) / 12.0), 1.0));
                spots.any(|spot| !node.outline().overlaps(spot) && !self.space.covers_nothing(spot))
            });
            let is_across =
                self.boundary().is_some_and(|line| line.side_of(area) != Some(node.side));
            distance - node.disc.radius
                + penalty(&[
                    (is_blocked, 90.0),
                    (!self.space.is_free(area), 170.0),
                    (is_across, 200.0),
                ])
        };
        let area = self.cheapest(y, &|side, y| self.beside_ring(size, side, y), &cost)?;
        let leader = self.leader(node, area);
        let is_on_lines = !self.space.is_free(area);
        self.space.take(Rect { height: area.height + GAP - 0.5, ..area });
        if let Some([from, to]) = leader {
            self.space.take_curve(Curve([from, from.towards(to, 0.5), to]));
        }
        let align = if area.centre.x < self.ring.centre.x { Align::End } else { Align::Start };
        Some(PlacedLabel { blocks: vec![(lines, area)], align, leader, is_on_lines })
    }

    /// Places all labels beside their nodes, or none. The labels of each side keep the order of their nodes.
    fn place_beside(
        &mut self,
        labels: &[Label<'_>],
        style: LabelStyle,
    ) -> Option<Vec<(usize, PlacedLabel)>> {
        let before = self.space.clone();
        let room = self.space.room();
        let nodes = labels
            .iter()
            .enumerate()
            .filter_map(|(index, label)| Some((index, *self.node(label.nodes[0])?)));
        let mut nodes: Vec<(usize, PlacedNode)> = nodes.collect();
        ringside_sorted::sort_few_by_key(&mut nodes, |(_, node)| node.disc.centre.y as usize);
        let mut placed = Vec::new();
        for is_right in [true, false] {
            let mut own = nodes.clone();
            own.retain(|(_, node)| (self.outlook(node).0 > 0.0) == is_right);
            let lines = |index: usize| labels[index].lines(style, labels[index].nodes.len() > 1);
            let blocks: Vec<Vec<Line>> = own.iter().map(|(index, _)| lines(*index)).collect();
            let spans = own.iter().zip(&blocks).map(|((_, node), lines)| Span {
                middle: self.outlook(node).1,
                length: block_size(lines).height + GAP,
            });
            let top = room.corner().y;
            let heights = spread(&spans.collect::<Vec<_>>(), top, top + room.height);
            for (((index, node), lines), y) in own.into_iter().zip(blocks).zip(heights) {
                let Some(label) = self.place_label(&node, lines, y) else {
                    self.space = before;
                    return None;
                };
                placed.push((index, label));
            }
        }
        Some(placed)
    }
}

/// Places all labels in rows, or none. With `are_packed`, several labels can share a row.
fn place_in_rows(
    labels: &[Label<'_>],
    style: LabelStyle,
    rows: Rect,
    are_packed: bool,
) -> Option<Vec<(usize, PlacedLabel)>> {
    let start = rows.corner().moved(0.0, LINE_HEIGHT / 2.0);
    let right = start.x + rows.width;
    let mut next = start;
    let mut placed = Vec::new();
    for (index, label) in labels.iter().enumerate() {
        let lines = label.lines(style, true);
        let width: f64 = lines.iter().map(|line| line.width() + LINE_SPACING).sum();
        if index > 0 && (!are_packed || next.x + width > right) {
            next = Point::new(start.x, next.y + LINE_HEIGHT);
        }
        let mut blocks = Vec::new();
        for line in lines {
            if next.x + line.width() > right {
                next = Point::new(start.x + LABEL_SPACING, next.y + LINE_HEIGHT);
            }
            let area = Rect::from_left(next, line.width(), line.height());
            next.x += line.width() + LINE_SPACING;
            blocks.push((vec![line], area));
        }
        next.x += LABEL_SPACING - LINE_SPACING;
        placed.push((
            index,
            PlacedLabel { blocks, align: Align::Start, leader: None, is_on_lines: false },
        ));
    }
    (next.y + LINE_HEIGHT / 2.0 <= rows.corner().y + rows.height + 0.1).then_some(placed)
}

impl RingPicture<'_> {
    /// Lists the places that labels of the usual size would take, which the votes and the rule leave free.
    pub(super) fn usual_label_places(&self) -> Vec<Rect> {
        let nodes =
            self.holders.iter().take(MAX_LABELS).filter_map(|holder| self.layout.node(holder.node));
        let outlooks = nodes.map(|node| self.layout.outlook(node));
        outlooks.map(|(side, y)| self.layout.beside_ring(USUAL_SIZE, side, y)).collect()
    }

    /// Draws the labels of the holders beside the ring, or else in `rows`.
    pub(super) fn draw_labels(&mut self, rooms: &Rooms, rows: Option<Rect>, model: &ViewModel) {
        let shows_stamps = !model.selection.hides(Detail::Clocks);
        let mut style =
            LabelStyle { width: rooms.label_width(), wraps: true, max_versions: 3, shows_stamps };
        let mut labels = self.labels(model, style.width);
        let words_left = self.words_left();
        let mut is_shared = false;
        let mut hidden_count = 0;
        let placed = loop {
            let lines = labels.iter().flat_map(|label| label.lines(style, false));
            let word_count: usize = lines.map(|line| line.word_count()).sum();
            // The words on the arrows give way before a label does.
            let is_wordy = if style.max_versions > 1 {
                word_count + RESERVED_WORDS > words_left
            } else {
                labels.len() > MIN_LABELS && word_count + RESERVED_WORDS - ARROW_WORDS > words_left
            };
            let placed = match rows {
                _ if labels.len() > MAX_LABELS || is_wordy => None,
                Some(rows) => {
                    let rows = without_last_row(rows, hidden_count > 0);
                    place_in_rows(&labels, style, rows, false)
                        .or_else(|| place_in_rows(&labels, style, rows, true))
                }
                None => self.layout.place_beside(&labels, style),
            };
            if let Some(placed) = placed {
                break placed;
            } else if style.wraps && labels.len() <= MAX_LABELS {
                style.wraps = false;
            } else if !is_shared {
                labels = Label::shared(labels);
                is_shared = true;
                style.wraps = true;
            } else if style.max_versions > 1 {
                (style.wraps, style.max_versions) = (false, 1);
            } else {
                let least_important =
                    (0..labels.len()).rev().min_by_key(|index| labels[*index].importance());
                hidden_count +=
                    labels.remove(least_important.expect("no labels always fit")).nodes.len();
            }
        };
        for (index, label) in placed {
            self.draw_label(&labels[index], &label);
        }
        self.begin_role("more labels", GroupRole::OfReplicas);
        if hidden_count > 0 {
            let room = rows.unwrap_or(rooms.around);
            let count = Text::note(Point::default(), text!("+{more} more", more = hidden_count));
            let corner = room.centre.moved(room.width / 2.0, room.height / 2.0);
            let at =
                Rect::new(corner, TextStyle::Note.width(&count.content) + 4.0, LINE_HEIGHT - 2.0)
                    .pushed_into(room)
                    .centre;
            if rows.is_some() {
                self.scene.text(Text { at, ..count });
            } else {
                self.label_near(Text { at, ..count }, room.width);
            }
        }
    }

    fn draw_label(&mut self, label: &Label<'_>, placed: &PlacedLabel) {
        let role = if let [node] = label.nodes[..] {
            GroupRole::Label(node)
        } else {
            GroupRole::OfReplicas
        };
        self.begin_role(&format!("label {}", format::joined(&label.nodes)), role);
        label.nodes.iter().for_each(|node| self.scene.name_group(node.to_string()));
        if let Some([from, to]) = placed.leader {
            self.scene.line(Paint::Line, from, to);
        }
        for (lines, area) in &placed.blocks {
            if placed.is_on_lines {
                self.scene.rect(Paint::Paper, *area, 4.0);
            }
            draw_block(self.scene, self.marks, lines, *area, placed.align);
        }
    }
}

fn without_last_row(rows: Rect, is_taken: bool) -> Rect {
    let cut = if is_taken { LINE_HEIGHT } else { 0.0 };
    Rect::new(rows.centre.moved(0.0, -cut / 2.0), rows.width, rows.height - cut)
}

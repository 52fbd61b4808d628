//! The nodes with their faults and their stale replicas, and what lies between them: hints and transfers.

use ringside_lab::NodeId;
use ringside_lab::frame::Frame;
use ringside_lab::views::ring::all_keys::{KeyTransfer, TransferKind};
use ringside_language::{count, text};

use super::legend::{Entry, Symbol};
use super::{AllKeysPicture, word_count};
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Text, TextStyle};
use crate::format;
use crate::views::ring::all_keys::AllKeysFrame;
use crate::views::ring::picture::PlacedNode;
use crate::views::ring::picture::nodes::fit_name;
use crate::views::ring::picture::space::{Space, areas_around};

/// The most nodes that get a note of one kind.
const MAX_NOTES: usize = 5;
/// A node gets no count for this many stale replicas, which the writes on their way can cause.
const FEW_STALE_REPLICAS: u64 = 2;
/// The distance by which a note may move from its place.
const NOTE_REACH: f64 = 45.0;
/// The most hints' holders that get a note. With more, none does.
const MAX_HOLDERS: usize = 8;

/// Lists the nodes that carry their number of stale replicas.
pub(super) fn stalest(keys: &AllKeysFrame) -> Vec<(NodeId, u64)> {
    let is_behind = keys.census.as_ref().is_some_and(|census| census.overdue > 0);
    let nodes = keys.stale_nodes.iter().take(MAX_NOTES).copied();
    nodes.filter(|(_, count)| is_behind && *count > FEW_STALE_REPLICAS).collect()
}

/// Lists the nodes that keep their names on a crowded ring, the most important first.
pub(super) fn named(frame: &Frame, outlined: &[NodeId], stalest: &[(NodeId, u64)]) -> Vec<NodeId> {
    let unwell = frame.nodes.iter().filter(|node| format::node_state(node).is_some());
    let mut nodes = outlined.to_vec();
    nodes.extend(unwell.map(|node| node.id).take(MAX_NOTES));
    nodes.extend(stalest.iter().map(|(node, _)| node));
    nodes
}

impl AllKeysPicture<'_> {
    pub(super) fn draw_faults(&mut self) {
        self.ring.begin_layer("track");
        self.ring.draw_group_arcs();
        self.ring.draw_faults();
    }

    fn nodes_with_discs(&self) -> Vec<PlacedNode> {
        self.ring.layout.nodes.iter().copied().filter(PlacedNode::has_disc).collect()
    }

    /// Returns the word for a node that is not well, and whether it fits into the node's disc.
    fn state_of(&self, node: &PlacedNode) -> Option<(Text, bool)> {
        let state = &self.ring.frame.nodes[node.node.index()];
        let word = format::node_state(state)?;
        let text = Text::note(Point::default(), word).strong().bad_if(!state.up || state.paused);
        let fits = text.area().width <= 1.8 * node.disc.radius;
        Some((text, fits))
    }

    pub(super) fn draw_nodes(&mut self, outlined: &[NodeId]) {
        self.ring.draw_ticks(&|node| !node.up || node.paused);
        let origin = Point::default();
        for node in &self.nodes_with_discs() {
            self.ring.begin_group(&format!("node {}", node.node), node.disc.centre);
            self.ring.scene.name_group(node.node.to_string());
            let state = &self.ring.frame.nodes[node.node.index()];
            let edge = if outlined.contains(&node.node) { Paint::Thick } else { Paint::Strong };
            let paints: &[Paint] = if !state.up || state.paused {
                &[Paint::Down]
            } else {
                &[self.fill_of_side(node.side), edge]
            };
            let radius = node.disc.radius;
            for paint in paints {
                self.ring.scene.circle(*paint, origin, radius);
            }
            let note = self.state_of(node).filter(|(_, fits)| *fits).map(|(note, _)| note);
            let name = node.node.to_string();
            let width = 2.0 * radius - 4.0;
            let fits =
                |style: &TextStyle| style.width(&name) <= width && style.size() <= 1.15 * radius;
            let style = [TextStyle::Large, TextStyle::Bold].into_iter().find(fits);
            let style = style.unwrap_or(TextStyle::StrongNote);
            let at = origin.moved(0.0, if note.is_some() { -9.5 } else { 0.0 });
            self.ring.scene.text(Text::new(style, at, fit_name(&name, style, width)));
            if let Some(note) = note {
                self.ring.scene.text(Text { at: origin.moved(0.0, 10.0), ..note });
            }
        }
        self.ring.draw_side_numbers();
    }

    /// Returns the ends of a transfer's arrow, unless one of its nodes has left.
    fn arrow(&self, transfer: &KeyTransfer) -> Option<[Point; 2]> {
        let from = self.ring.layout.node(transfer.from)?.disc;
        let to = self.ring.layout.node(transfer.to)?.disc;
        Some([
            from.centre.stepped(to.centre, from.radius + 5.0),
            to.centre.stepped(from.centre, to.radius + 5.0),
        ])
    }

    pub(super) fn draw_transfers(&mut self) {
        self.ring.begin_layer("transfers");
        for transfer in &self.keys.transfers {
            let Some([start, tip]) = self.arrow(transfer) else { continue };
            let KeyTransfer { kind, from, to, .. } = *transfer;
            let scene = &mut *self.ring.scene;
            scene.line(Paint::Transfer, start, tip);
            scene.arrow_head(Paint::Strong, start, tip);
            if kind == TransferKind::Exchange {
                scene.arrow_head(Paint::Strong, tip, start);
            }
            scene.describe(&match kind {
                TransferKind::Exchange => text!("{from} and {to} compare and repair."),
                TransferKind::Hints => text!("{from} delivers hints to {to}."),
                TransferKind::Stream => text!("{from} streams keys to {to}."),
            });
        }
    }

    /// Finds room for a note inside the ring, near a node.
    fn area_inside(&self, space: &Space, node: &PlacedNode, size: Rect) -> Option<Rect> {
        let layout = &self.ring.layout;
        let lane = if layout.has_band { 0.0 } else { self.band.width / 2.0 + self.band.lane_width };
        let circle =
            layout.node_circle.grown(-node.disc.radius.max(lane) - size.height / 2.0 - 4.0);
        let distance = |other: &PlacedNode, area: Rect| other.disc.centre.distance(area.centre);
        let is_its_own = |area: Rect| {
            let mut discs = layout.nodes.iter().filter(|other| other.has_disc());
            self.band.inner().contains(area)
                && discs.all(|other| distance(other, area) >= distance(node, area))
        };
        space.nearest(
            Rect { centre: circle.at(node.turn), ..size },
            NOTE_REACH + size.width / 2.0,
            &is_its_own,
        )
    }

    /// Puts a note beside a node, on a sign if that has a paint.
    fn label_node(&mut self, node: &PlacedNode, label: Text, sign: Option<Paint>) {
        if word_count(&label.content) > self.spare_words() {
            return;
        }
        let size = label.area().grown(if sign.is_some() { 3.5 } else { 1.0 });
        let beside = self.ring.take_area_beside(node, size);
        let Some(area) = beside.or_else(|| self.area_inside(&self.ring.layout.space, node, size))
        else {
            return;
        };
        self.ring.layout.space.take(area);
        if let Some(paint) = sign {
            self.ring.scene.rect(paint, area, area.height / 2.0);
        }
        self.ring.scene.text(Text { at: area.centre, ..label });
    }

    /// Says which nodes are not well, and how many stale replicas the `stalest` have.
    pub(super) fn label_nodes(&mut self, stalest: &[(NodeId, u64)]) {
        self.ring.begin_layer("notes");
        let nodes = self.nodes_with_discs();
        let states = nodes.iter().filter_map(|node| Some((node, self.state_of(node)?)));
        for (node, (note, is_inside)) in states.take(MAX_NOTES).collect::<Vec<_>>() {
            self.ring.scene.describe(&format!("{}: {}.", node.node, note.content));
            if !is_inside {
                self.label_node(node, note, None);
            }
        }
        for &(node, stale) in stalest {
            let words = text!("{share} stale", share = format::thousands(stale));
            self.ring.scene.describe(&format!("{node}: {words}."));
            if let Some(placed) = nodes.iter().find(|placed| placed.node == node) {
                self.label_node(
                    placed,
                    Text::note(Point::default(), words).strong(),
                    Some(Paint::StaleSign),
                );
            }
        }
    }

    /// Names the faults, the transfers and the hints. Returns the legend's entries for what has no room.
    pub(super) fn label_hub(&mut self) -> Vec<Entry> {
        self.ring.begin_layer("hub");
        if self.words.sides.len() == 2 {
            self.label_partition();
        } else {
            self.ring.label_faults();
        }
        let mut entries = Vec::new();
        for (kind, words) in [
            (TransferKind::Exchange, text!("compare and repair")),
            (TransferKind::Hints, text!("hints" in "an arrow")),
            (TransferKind::Stream, text!("streaming" in "an arrow")),
        ] {
            let of_kind = self.keys.transfers.iter().filter(|transfer| transfer.kind == kind);
            let Some([start, tip]) = of_kind.filter_map(|one| self.arrow(one)).next_back() else {
                continue;
            };
            if !self.label_over_lines(Text::note(start.towards(tip, 0.5), words).strong()) {
                entries.push(Entry { symbol: Symbol::Transfer, words: words.to_owned() });
            }
        }
        if self.keys.transfers.iter().any(|transfer| transfer.kind == TransferKind::Exchange) {
            let words = text!("compared last").to_owned();
            entries.push(Entry { symbol: Symbol::Outline, words });
        }
        entries.extend(self.label_hints());
        entries
    }

    /// Names a partition in two sides: on its line, or else in the middle.
    fn label_partition(&mut self) {
        let layout = &self.ring.layout;
        let ends = layout.boundary().map(|boundary| layout.ends_of(boundary));
        let at = ends.map_or(layout.ring.centre, |[from, to]| from.towards(to, 0.5));
        self.label_over_lines(
            Text::note(at, text!("partition" in "on the ring")).strong().bad_if(true),
        );
    }

    /// Adds a text near its place, and hides the lines behind it. Returns whether there was room.
    fn label_over_lines(&mut self, text: Text) -> bool {
        let space = &self.ring.layout.space;
        let hub = self.band.inner().grown(-self.band.lane_width);
        let mut areas = areas_around(text.area().grown(2.0), 2.0 * NOTE_REACH);
        let area = areas.find(|area| hub.contains(*area) && space.covers_nothing(*area));
        let Some(area) = area.filter(|_| word_count(&text.content) <= self.spare_words()) else {
            return false;
        };
        self.ring.scene.rect(Paint::Paper, area, 4.0);
        self.ring.label(Text { at: area.centre, ..text });
        true
    }

    /// Names the hints of every node that holds some, unless a partition lasts. If one of these notes has no room, returns their sum instead.
    fn label_hints(&mut self) -> Option<Entry> {
        let frame = self.ring.frame;
        let hints_of = |node: &PlacedNode| &frame.nodes[node.node.index()].hints;
        let holders: Vec<PlacedNode> = self
            .ring
            .layout
            .nodes
            .iter()
            .filter(|node| !hints_of(node).is_empty())
            .copied()
            .collect();
        let all: Vec<(NodeId, u32)> = holders.iter().flat_map(hints_of).copied().collect();
        let [sum, _] = describe_hints(&all);
        if all.is_empty() {
            return None;
        }
        self.ring.scene.describe(&format!("{sum}."));
        if !self.words.sides.is_empty() {
            return None;
        }
        let place_all = |form: usize| {
            let mut space = self.ring.layout.space.clone();
            let mut spare_words = self.spare_words();
            let place = |node: &PlacedNode| {
                let note = Text::note(Point::default(), &describe_hints(hints_of(node))[form]);
                spare_words = spare_words.checked_sub(word_count(&note.content))?;
                let area = self.area_inside(&space, node, note.area().grown(1.0))?;
                space.take(area);
                Some(Text { at: area.centre, ..note })
            };
            holders.iter().map(place).collect::<Option<Vec<Text>>>()
        };
        let are_named = holders.len() <= MAX_HOLDERS && holders.iter().all(PlacedNode::has_disc);
        // Several targets would make the notes too long to tell whose they are.
        let first_form = usize::from(all.iter().any(|(target, _)| *target != all[0].0));
        let Some(notes) = (first_form..2).filter(|_| are_named).find_map(place_all) else {
            return Some(Entry { symbol: Symbol::None, words: sum });
        };
        for note in notes {
            self.ring.scene.rect(Paint::Paper, note.area(), 4.0);
            self.ring.label(note);
        }
        None
    }
}

/// Counts some hints, with their targets and without.
fn describe_hints(hints: &[(NodeId, u32)]) -> [String; 2] {
    let sum: u32 = hints.iter().map(|(_, count)| count).sum();
    let mut targets: Vec<NodeId> = hints.iter().map(|(target, _)| *target).collect();
    ringside_sorted::sort_by_key(&mut targets, |node| *node);
    targets.dedup();
    let nodes = format::first_few(&targets, 3);
    [count!(sum, "# hint for {nodes}", "# hints for {nodes}"), count!(sum, "# hint", "# hints")]
}

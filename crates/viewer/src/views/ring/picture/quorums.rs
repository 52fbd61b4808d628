//! The quorums on the ring: a tinted area for the write, a dashed outline for the read, and the rule R + W > N.

use ringside_lab::NodeId;
use ringside_lab::story::Detail;
use ringside_lab::views::ring::{OverlapRule, Voters};
use ringside_language::{count, text};

use super::RingPicture;
use super::line::{Line, block_size, draw_block, wrapped};
use super::rooms::penalty;
use super::votes::FLIGHT;
use crate::drawing::Point;
use crate::drawing::area::{Area, Spot};
use crate::drawing::scene::{Align, Beat, GroupRole, Move, Paint, Rect, Size, Text, TextStyle};
use crate::format;
use crate::model::ViewModel;
use crate::state::motion::{Motion, Motions};

/// The distance by which a read quorum reaches beyond its nodes. A write quorum reaches half as far.
const PADDING: f64 = 12.0;
/// The scale from which an area grows when a vote joins it.
const GROWTH_SCALE: f64 = 0.45;
/// The maximum number of replicas between which the names leave the way free.
const MAX_SPARED_REPLICAS: usize = 5;

/// The area of a quorum that has been drawn, and still needs its name.
pub(super) struct DrawnQuorum {
    area: Area,
    paint: Paint,
    members: Vec<NodeId>,
    /// Whether all members are highlighted.
    is_bright: bool,
    /// The ways to name it, longest first.
    names: Vec<Vec<Line>>,
}

impl DrawnQuorum {
    pub(super) fn shorten_name(&mut self) {
        self.names.remove(0);
    }
}

impl RingPicture<'_> {
    /// Whether the picture says which nodes are in both quorums.
    pub(super) fn shows_overlap(&self, model: &ViewModel) -> bool {
        self.ring.shows_quorums && !model.hides_answers() && !model.selection.hides(Detail::Flags)
    }

    fn area_around(&self, members: &[NodeId], paint: Paint) -> Area {
        let spots = self.layout.nodes.iter().map(|node| Spot {
            centre: node.disc.centre,
            radius: node.disc.radius,
            is_member: members.contains(&node.node),
        });
        let share = if paint == Paint::ReadQuorum { 1.0 } else { 0.5 };
        Area::around(&spots.collect::<Vec<_>>(), self.layout.ring.centre, PADDING, share)
    }

    /// Draws the areas of both quorums, as far as they have members.
    pub(super) fn draw_quorums(
        &mut self,
        motions: &Motions,
        highlighted: &[String],
    ) -> Vec<DrawnQuorum> {
        let quorums = &self.ring.quorums;
        let hue = quorums.written_value.as_ref().map(|value| self.marks.mark_of(value).hue);
        let mut drawn = Vec::new();
        for (voters, paint) in
            [(&quorums.write, Paint::WriteQuorum(hue)), (&quorums.read, Paint::ReadQuorum)]
        {
            let mut members = voters.nodes.clone();
            members.retain(|node| self.layout.node(*node).is_some());
            if !members.is_empty() {
                let area = self.draw_area(&members, paint, motions);
                let is_bright = members.iter().all(|node| highlighted.contains(&node.to_string()));
                if is_bright {
                    self.scene.keep_bright();
                }
                let names = self.names(voters, paint);
                drawn.push(DrawnQuorum { area, paint, members, is_bright, names });
            }
        }
        drawn
    }

    /// Draws an area. While the vote of its last member lands, it grows out of the area of the earlier members.
    fn draw_area(&mut self, members: &[NodeId], paint: Paint, motions: &Motions) -> Area {
        let area = self.area_around(members, paint);
        let answer = self.ring.answer.as_ref();
        let is_voting = answer
            .and_then(|answer| answer.votes.as_ref())
            .is_some_and(|votes| votes.are_of_write == (paint != Paint::ReadQuorum));
        let (last, earlier) = members.split_last().expect("an area has a member");
        let vote = answer.filter(|_| is_voting).map(|answer| Motion::Vote(answer.request, *last));
        let growth =
            vote.and_then(|vote| motions.start_of(&vote)).map(|start_ms| FLIGHT.delayed(start_ms));
        let origin = self.layout.node(members[0]).expect("members are on the ring").disc.centre;
        if let Some(growth) = growth.filter(|_| !earlier.is_empty()) {
            let path = self.area_around(earlier, paint).path(Point::default());
            self.scene.begin_passing_group(Point::default(), vec![(Move::Vanish, growth)]);
            self.scene.path(paint, path);
        }
        self.begin_group(&format!("{} {}", quorum_key(paint), format::joined(members)), origin);
        self.scene.set_role(GroupRole::Quorum);
        self.scene.path(paint, area.path(origin));
        if let Some(growth) = growth {
            self.scene.add_move(Move::ScaleFrom(GROWTH_SCALE), growth);
            self.scene.add_move(Move::Appear, Beat { length_ms: growth.length_ms / 2.0, ..growth });
        }
        area
    }

    fn names(&self, voters: &Voters, paint: Paint) -> Vec<Vec<Line>> {
        let needed = voters.needed;
        let is_whole = voters.nodes.len() + voters.missing == needed;
        let (long, short) = match (paint == Paint::ReadQuorum, self.ring.answer.is_some()) {
            (true, true) => {
                (text!("read quorum").to_owned(), text!("read" in "operation").to_owned())
            }
            (false, true) => {
                (text!("write quorum").to_owned(), text!("write" in "operation").to_owned())
            }
            (true, false) => (text!("a read needs R = {needed}"), format!("R = {needed}")),
            (false, false) if is_whole => {
                (text!("a write needs W = {needed}"), format!("W = {needed}"))
            }
            // The last write has reached fewer replicas than the next one will need.
            (false, false) => {
                (text!("the last write").to_owned(), text!("write" in "operation").to_owned())
            }
        };
        let lack = (voters.missing > 0).then(|| {
            let words = count!(voters.missing as u64, "lacks # vote", "lacks # votes");
            Line::new(TextStyle::StrongNote, &words).bad_if(true)
        });
        let form = |name: &str| {
            [Line::new(TextStyle::StrongNote, name)].into_iter().chain(lack.clone()).collect()
        };
        vec![form(&long), form(&short)]
    }

    /// Tells a screen reader the members of both quorums, and their overlap.
    pub(super) fn describe_quorums(&mut self, shows_overlap: bool) {
        let quorums = &self.ring.quorums;
        let names = |nodes: &[NodeId]| format::first_few(nodes, 9);
        if self.ring.answer.is_none() {
            self.scene.describe(text!("The picture shows the smallest possible overlap."));
        }
        for (voters, is_write) in [(&quorums.write, true), (&quorums.read, false)] {
            let nodes = names(&voters.nodes);
            if !voters.nodes.is_empty() {
                self.scene.describe(&if is_write {
                    text!("Write quorum: {nodes}.")
                } else {
                    text!("Read quorum: {nodes}.")
                });
            }
            if !voters.nodes.is_empty() && voters.missing > 0 {
                self.scene.describe(&count!(
                    voters.missing as u64,
                    "It lacks # vote.",
                    "It lacks # votes."
                ));
            }
        }
        if !shows_overlap || quorums.write.nodes.is_empty() || quorums.read.nodes.is_empty() {
            return;
        }
        match &quorums.in_both()[..] {
            [] if quorums.lapses.is_empty() => self.scene.describe(text!("No node is in both.")),
            [] => {}
            nodes => self.scene.describe(&text!("In both: {nodes}.", nodes = names(nodes))),
        }
        for (node, why) in &quorums.lapses {
            self.scene.describe(&format!("{node}: {why}."));
        }
    }

    /// Keeps later labels off the outlines of the areas.
    pub(super) fn take_outlines(&mut self, drawn: &[DrawnQuorum]) {
        for outline in drawn.iter().flat_map(|quorum| &quorum.area.0) {
            self.layout.space.take_line(outline);
        }
    }

    /// Writes the name of each area at its outline, away from the ways of the messages between replicas.
    pub(super) fn name_quorums(&mut self, drawn: &[DrawnQuorum]) {
        let replicas = self.holders.iter().take(MAX_SPARED_REPLICAS);
        let ends: Vec<Point> = replicas
            .filter_map(|holder| Some(self.layout.node(holder.node)?.disc.centre))
            .collect();
        for (index, from) in ends.iter().enumerate() {
            ends[..index].iter().for_each(|to| self.layout.space.take_line(&[*from, *to]));
        }
        for quorum in drawn {
            let place = |lines| Some((lines, self.place_for_name(quorum, drawn, lines)?));
            let places = quorum.names.iter().map(Vec::as_slice).filter_map(place).zip([0.0, 120.0]);
            let best = places.min_by_key(|((_, (_, cost)), loss)| (cost + loss) as u32);
            let Some(((lines, (area, _)), _)) = best else { continue };
            self.layout.space.take(area);
            self.begin_role(&format!("name of {}", quorum_key(quorum.paint)), GroupRole::Quorum);
            self.scene.rect(Paint::Paper, area, 12.0);
            self.scene.rect(quorum.paint, area, 12.0);
            let inner = Rect { height: block_size(lines).height, ..area };
            draw_block(self.scene, self.marks, lines, inner, Align::Middle);
            if quorum.is_bright {
                self.scene.keep_bright();
            }
        }
    }

    /// Returns the best place at the outline of an area, with its cost. That is half way between two members.
    fn place_for_name(
        &self,
        quorum: &DrawnQuorum,
        all: &[DrawnQuorum],
        lines: &[Line],
    ) -> Option<(Rect, f64)> {
        let size = block_size(lines);
        let [width, height] = [size.width + 14.0, size.height + 4.0];
        let space = &self.layout.space;
        let mut best = None;
        let mut least_cost = f64::MAX;
        for way in quorum.area.0.iter().flat_map(|outline| outline.array_windows().step_by(2)) {
            let outwards = Point::default().beside(*way, -1.0);
            let reach = f64::midpoint(outwards.x.abs() * (width - height), height) + 5.0;
            let area = Rect::new(way[0].beside(*way, -reach), width, height);
            let members = quorum.members.iter().filter_map(|node| self.layout.node(*node));
            let distance =
                members.map(|node| node.disc.centre.distance(way[0])).fold(120.0, f64::min);
            let cost = (120.0 - distance) / 2.0;
            if cost >= least_cost || !self.layout.has_room_for(area) {
                continue;
            }
            let others = || all.iter().filter(|other| other.paint != quorum.paint);
            let is_at_other = |by: f64| {
                let mut points = others().flat_map(|other| other.area.0.iter().flatten());
                points.any(|point| area.grown(by).contains(Rect::square(*point, 0.0)))
            };
            let cost = cost
                + penalty(&[
                    (others().any(|other| other.area.contains(area.centre)), 200.0),
                    (is_at_other(14.0), 70.0),
                    (space.covers_text(area.grown(10.0)), 45.0),
                    (space.crosses_line(area.grown(-4.0)), 110.0),
                    (!space.is_clear_of_ring(area), 60.0),
                ]);
            if cost < least_cost {
                (best, least_cost) = (Some(area), cost);
            }
        }
        Some((best?, least_cost))
    }

    /// Says in the middle of the ring that the areas are the worst case, if there is room.
    pub(super) fn label_worst_case(&mut self) {
        self.begin_role("worst case", GroupRole::Quorum);
        self.label_centre(text!("the smallest possible overlap"), 130.0);
    }

    /// States the rule beside the ring within a width, or else in a `row`.
    pub(super) fn draw_rule(
        &mut self,
        rule: OverlapRule,
        width: f64,
        row: Option<Rect>,
        spared: &[Rect],
    ) {
        self.begin_role("rule", GroupRole::Quorum);
        let is_bad = !rule.is_kept;
        if let Some(row) = row {
            let sums = rule.sums().map_or_default(|sums| sums.join(": "));
            let forms = [rule.describe(), sums, rule.verdict.to_owned()];
            let fitting = forms
                .into_iter()
                .find(|form| !form.is_empty() && TextStyle::StrongNote.width(form) <= row.width);
            let start = row.centre.moved(-row.width / 2.0, 0.0);
            if let Some(words) = fitting {
                self.scene
                    .text(Text::note(start, words).strong().aligned(Align::Start).bad_if(is_bad));
            }
            return;
        }
        let sums = rule.sums().into_iter().flatten();
        let mut lines: Vec<Line> =
            sums.map(|sum| Line::new(TextStyle::Large, &sum).bad_if(is_bad)).collect();
        let style = if lines.is_empty() { TextStyle::Bold } else { TextStyle::StrongNote };
        let width = width.min(200.0);
        lines.extend(wrapped(style, rule.verdict, width, is_bad));
        let near = Point::new(self.layout.space.room().corner().x, self.layout.ring.centre.y);
        if let Some(area) =
            self.layout.take_block(Size { width, ..block_size(&lines) }, near, spared)
        {
            draw_block(self.scene, self.marks, &lines, area, Align::Start);
        }
    }
}

const fn quorum_key(paint: Paint) -> &'static str {
    if matches!(paint, Paint::ReadQuorum) { "read quorum" } else { "write quorum" }
}

//! Partitions, and links that are cut or clogged.

use ringside_lab::NodeId;
use ringside_language::text;
use ringside_sorted::sort_by;

use super::{Boundary, Circle, RingLayout, RingPicture};
use crate::drawing::scene::{Paint, Rect, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;
use crate::views::ring::picture::cuts::Cuts;

/// The radius of the badge with a side's number.
pub(super) const BADGE_RADIUS: f64 = 9.5;
/// The maximum number of single links that are drawn.
const MAX_DRAWN_LINKS: usize = 40;
/// The maximum number of clogged links that are named.
const MAX_LISTED_CLOGS: usize = 4;

/// Lists the badges that number the sides, each with the index of its side. Every disc has one, and so has every tick that
/// has room for it.
pub(super) fn side_badges(layout: &RingLayout) -> Vec<(Circle, usize)> {
    let mut badges: Vec<(Circle, usize)> = Vec::new();
    if !layout.has_numbered_sides() {
        return badges;
    }
    let discs = || layout.nodes.iter().filter(|node| node.has_disc());
    for node in discs().chain(layout.nodes.iter().filter(|node| !node.has_disc())) {
        let around = Circle { radius: node.disc.radius.max(7.0) + BADGE_RADIUS, ..node.disc };
        let style = if layout.has_large_names { TextStyle::Huge } else { TextStyle::Large };
        let name = Rect::new(
            node.disc.centre.moved(0.0, -0.4 * node.disc.radius),
            style.width(&node.node.to_string()).min(2.0 * node.disc.radius - 9.0),
            style.size() + 2.0,
        );
        let is_free = |badge: &Circle| {
            let digits = side_number(badge.centre, node.side).area();
            let covers_name = node.is_large && name.overlaps(digits);
            layout.space.room().contains(badge.bounds())
                && (!layout.has_band || layout.ring.grown(-13.0).contains(digits))
                && !badges.iter().any(|(other, side)| {
                    other.centre.distance(badge.centre) < 1.8 * BADGE_RADIUS
                        || side_number(other.centre, *side).area().overlaps(digits)
                })
                && !covers_name
                && !discs().any(|other| other.node != node.node && other.disc.overlaps(digits))
        };
        // A badge stands straight inside its node. That of a large disc first tries the places that leave the middle free.
        let turns: &[f64] = if node.is_large {
            &[0.36, 0.64, 0.5, 0.43, 0.57, 0.0, 0.1, 0.9]
        } else if node.has_disc() {
            &[0.5, 0.46, 0.54, 0.4, 0.6, 0.0]
        } else {
            &[0.5, 0.0]
        };
        let other_turns = (0..40).map(|step| f64::from(step) / 40.0).filter(|_| node.has_disc());
        let mut candidates = turns
            .iter()
            .copied()
            .chain(other_turns)
            .map(|turn| Circle::new(around.at(node.turn + turn), BADGE_RADIUS));
        let is_own = |badge: &Circle| {
            !discs().any(|other| {
                other.node != node.node && other.disc.grown(4.0).overlaps(badge.bounds())
            })
        };
        let best = candidates.clone().find(|badge| is_free(badge) && is_own(badge));
        if let Some(badge) = best.or_else(|| candidates.find(is_free).filter(|_| node.has_disc())) {
            badges.push((badge, node.side));
        }
    }
    badges
}

fn side_number(at: Point, side: usize) -> Text {
    Text::note(at, (side + 1).to_string()).strong().inverse_if(true)
}

impl RingLayout {
    /// Returns the ends of a partition's line. It separates nodes and not tokens, so it ends inside a band unless people
    /// stand outside.
    pub(super) fn ends_of(&self, boundary: Boundary) -> [Point; 2] {
        if self.has_wide_band {
            boundary.ends(&|area| self.ring.grown(-8.0).contains(area))
        } else if self.has_band && self.people.is_empty() {
            boundary.ends(&|area| self.ring.grown(-6.0).contains(area))
        } else {
            boundary.ends(&|area| self.space.room().contains(area))
        }
    }
}

impl RingPicture<'_> {
    /// Draws the line or the cuts of a partition, and the single links that carry no messages.
    pub(crate) fn draw_faults(&mut self) {
        self.begin_layer("faults");
        let layout = &self.layout;
        let sides = &self.ring.topology.sides;
        if let Some(boundary) = layout.boundary() {
            let [from, to] = layout.ends_of(boundary);
            self.scene.line(Paint::Bad, from, to);
        } else if layout.has_numbered_sides() {
            let cuts =
                layout.borders().into_iter().map(|turn| layout.node_circle.tick(turn, 14.0, 14.0));
            self.scene.path(Paint::Bad, cuts.collect());
        }
        // The line says on which side a highlighted node stands.
        self.scene.keep_bright();
        if !sides.is_empty() {
            let mut names: Vec<String> =
                sides.iter().map(|side| format::first_few(&side.nodes, 8)).collect();
            sort_by(&mut names, Ord::cmp);
            self.scene.describe(&text!("It is partitioned: {sides}.", sides = names.join(" | ")));
        }
        let cuts = if sides.is_empty() { &self.frame.cuts[..] } else { &[] };
        for links in [cuts, &self.frame.clogs] {
            for &(from, to) in links.iter().take(MAX_DRAWN_LINKS) {
                let is_one_way = !links.contains(&(to, from));
                let Some((sender, receiver)) = layout.node(from).zip(layout.node(to)) else {
                    continue;
                };
                let curve = layout.route_between(sender, receiver, false);
                if is_one_way || from < to {
                    // Two bars across the link tell it from a lost message.
                    let bars = [-3.0, 3.0].map(|shift| {
                        let at = curve.at(0.5).stepped(curve.0[2], shift);
                        let [one, other] = [-8.0, 8.0]
                            .map(|side| svg_point(at.beside([curve.0[0], curve.0[2]], side)));
                        format!("M{one}L{other}")
                    });
                    self.scene.path(Paint::Lost, curve.path() + &bars.concat());
                }
                if is_one_way {
                    self.scene.arrow_head(Paint::Bad, curve.at(0.9), curve.at(1.0));
                }
            }
        }
    }

    pub(crate) fn draw_side_numbers(&mut self) {
        self.begin_layer("sides");
        for (badge, side) in side_badges(&self.layout) {
            self.draw_side_number(badge.centre, side);
        }
    }

    pub(super) fn draw_side_number(&mut self, at: Point, side: usize) {
        self.scene.circle(Paint::BadInk, at, BADGE_RADIUS);
        self.label(side_number(at, side));
    }

    /// Names the partition, and the links that are cut or clogged.
    pub(super) fn label_faults(&mut self) {
        let room = self.layout.space.room();
        let mut labels = Vec::new();
        if let Some(boundary) = self.layout.boundary() {
            let label =
                |end| Text::note(end, text!("partition" in "on the ring")).strong().bad_if(true);
            _ = self
                .layout
                .ends_of(boundary)
                .into_iter()
                .any(|end| self.label_near(label(end), 80.0));
        } else if self.layout.has_numbered_sides() {
            labels.push(text!("{sides} sides", sides = self.ring.topology.sides.len()));
        } else if !self.frame.cuts.is_empty() {
            let nodes = self.frame.nodes.iter().map(|node| node.id);
            let members: Vec<NodeId> =
                nodes.filter(|node| self.layout.node(*node).is_some()).collect();
            labels.extend(
                Cuts::new(&members, &self.frame.cuts).describe().map(|cuts| text!("cut: {cuts}")),
            );
        }
        if !self.frame.clogs.is_empty() {
            labels.push(describe_clogs(&self.frame.clogs));
        }
        for label in labels {
            self.scene.describe(&format!("{label}."));
            let corner = room.corner().moved(40.0, room.height - 10.0);
            let text = Text::note(corner, TextStyle::StrongNote.fit(&label, 130.0));
            self.label_near(text.strong().bad_if(true), room.height);
        }
    }
}

/// Names the clogged links, or counts them if they are many.
fn describe_clogs(clogs: &[(NodeId, NodeId)]) -> String {
    if clogs.len() > MAX_LISTED_CLOGS {
        return text!("clogged: {number} links", number = clogs.len());
    }
    let links: Vec<String> = clogs.iter().map(|(from, to)| format!("{from} → {to}")).collect();
    text!("clogged: {links}", links = links.join(", "))
}

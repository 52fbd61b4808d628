//! Zones and data centres on the ring.
//!
//! With virtual nodes, the nodes of each data centre, or else of each zone, stand together on an arc. A node whose arc
//! does not tell its group has a *tag* with the group's number.

use ringside_lab::NodeId;
use ringside_lab::frame::NodeGroup;

use super::layout::BAND_REACH;
use super::space::areas_around;
use super::{PlacedNode, RingPicture};
use crate::drawing::scene::{Paint, Rect, Text};
use crate::drawing::{Point, svg_point};
use crate::format;
use crate::model::ViewModel;

/// The height of a group's name with its margin, which is enough for a button of 24 px.
const NAME_HEIGHT: f64 = 30.0;
/// The width of the arrow that marks a name as a button.
const ARROW_WIDTH: f64 = 10.0;

impl RingPicture<'_> {
    /// Returns the turns of the first and the last node of a group, if the group has an arc.
    fn arc_of(&self, group: NodeGroup) -> Option<[f64; 2]> {
        let mut nodes = self.layout.nodes.iter().filter(|node| node.group == Some(group));
        let first = nodes.next()?;
        Some([first.turn, nodes.next_back().unwrap_or(first).turn])
    }

    pub(super) fn draw_group_arcs(&mut self) {
        for group in self.frame.groups() {
            if let Some([start, end]) = self.arc_of(group) {
                let paint =
                    if self.frame.is_group_down(group) { Paint::DownGroup } else { Paint::Group };
                self.scene.path(paint, self.layout.node_circle.arc(start, end + 0.001));
            }
        }
        // On a crowded ring the arcs touch, so a gap separates them.
        let borders = self.layout.borders_where(|node, next| node.group != next.group);
        let gaps = borders.into_iter().map(|turn| self.layout.node_circle.tick(turn, 22.0, 22.0));
        self.scene.path(Paint::Gap, gaps.collect());
    }

    /// Tags the nodes, and names each data centre, or else each zone, once.
    pub(super) fn label_groups(&mut self, model: &ViewModel) {
        self.begin_layer("tags");
        for node in self.layout.nodes.clone().iter().filter(|node| node.has_disc()) {
            let smallest = self.frame.nodes[node.node.index()].groups.last().copied();
            if let Some(group) = smallest.filter(|_| smallest != node.group) {
                self.draw_tag(node, group);
            }
        }
        self.begin_layer("groups");
        let is_button = model.guide.has_row_of_offers() && model.embedding.is_none();
        for group in self.frame.groups() {
            let nodes: Vec<NodeId> = self.frame.members_of(group).map(|node| node.id).collect();
            self.scene.describe(&format!("{}: {}.", group.title(), format::first_few(&nodes, 8)));
            if group.centre.is_none() || group.zone.is_none() {
                self.draw_group_name(group, is_button);
            }
        }
    }

    fn draw_tag(&mut self, node: &PlacedNode, group: NodeGroup) {
        let layout = &self.layout;
        let text = Text::note(layout.node_circle.grown(8.0).at(node.turn), group.number());
        let ideal = text.area().grown(2.0);
        let is_beside = |area: &Rect| {
            let mut others = layout.nodes.iter().filter(|other| other.node != node.node);
            node.outline().grown(4.0).overlaps(*area)
                && layout.space.covers_nothing(*area)
                && (!layout.has_band || layout.ring.grown(-BAND_REACH).contains(*area))
                && !others.any(|other| other.outline().grown(4.0).overlaps(*area))
        };
        if let Some(area) = areas_around(ideal, node.disc.radius + 36.0).find(is_beside) {
            self.draw_sign(group, area, Text { at: area.centre, ..text });
        }
    }

    fn draw_group_name(&mut self, group: NodeGroup, is_button: bool) {
        let text = Text::note(Point::default(), group.title()).strong();
        let arrow_width = if is_button { ARROW_WIDTH } else { 0.0 };
        let Some(area) = self.area_for_name(group, text.area().width + arrow_width + 12.0) else {
            return;
        };
        // A name that found no room at its own arc points to that arc.
        let own_nodes = self.layout.nodes.iter().filter(|node| node.group == Some(group));
        if !(self.layout.ring.contains(area) && self.is_nearest(group, area))
            && let Some(node) =
                own_nodes.min_by_key(|node| node.disc.centre.distance(area.centre) as u32)
        {
            let end = node.disc.centre.stepped(area.centre, node.disc.radius);
            self.scene.line(Paint::Line, area.centre, end);
        }
        let at = area.centre.moved(-arrow_width / 2.0, 0.0);
        self.draw_sign(group, area.grown(-2.0), Text { at, ..text });
        self.layout.space.take(area);
        if is_button {
            let arrow = svg_point(area.centre.moved(area.width / 2.0 - 14.0, -2.0));
            self.scene.path(Paint::Ink, format!("M{arrow}h8l-4 5z"));
            self.layout.group_buttons.push((group, area));
        }
    }

    fn draw_sign(&mut self, group: NodeGroup, area: Rect, text: Text) {
        let is_down = self.frame.is_group_down(group);
        self.scene.rect(if is_down { Paint::Warning } else { Paint::Plain }, area, 5.0);
        self.scene.text(text.bad_if(is_down));
        self.layout.space.take(area);
    }

    /// Whether the node that is nearest to an area stands on a group's arc.
    fn is_nearest(&self, group: NodeGroup, area: Rect) -> bool {
        let distance = |node: &&PlacedNode| node.disc.centre.distance(area.centre) as u32;
        self.layout.nodes.iter().min_by_key(distance).is_some_and(|node| node.group == Some(group))
    }

    /// Finds room for a name at its group's arc. Without arcs, the names form a legend at the top left.
    fn area_for_name(&self, group: NodeGroup, width: f64) -> Option<Rect> {
        let layout = &self.layout;
        let room = layout.space.room();
        let area_at = |centre: Point| Rect::new(centre, width, NAME_HEIGHT);
        let Some([start, end]) = self.arc_of(group) else {
            let first = area_at(room.corner().moved(width / 2.0 + 1.0, NAME_HEIGHT / 2.0 + 1.0));
            for x in [0.0, room.width - width - 2.0] {
                for row in 0..(room.height / NAME_HEIGHT) as u32 {
                    let area = first.moved(Point::new(x, f64::from(row) * (NAME_HEIGHT + 0.1)));
                    if layout.space.is_free(area) && !layout.ring.contains(area) {
                        return Some(area);
                    }
                }
            }
            return layout.space.nearest(area_at(room.centre), room.width, &|_| true);
        };
        let turn = f64::midpoint(start, end);
        let ideal = area_at(layout.node_circle.grown(-45.0).at(turn));
        areas_around(ideal, 200.0)
            .find(|area| layout.space.is_free(*area) && self.is_nearest(group, *area))
            .or_else(|| layout.space.nearest(ideal, room.width, &|_| true))
    }
}

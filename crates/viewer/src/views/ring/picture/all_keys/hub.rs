//! The hub: the nodes with their faults, the hints that they hold and deliver, and the selected key.

use ringside_lab::NodeId;
use ringside_language::{count, text};

use super::{AllKeysPicture, side_paint};
use crate::drawing::scene::{Paint, Rect, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;
use crate::model::ViewModel;
use crate::views::ring::picture::PlacedNode;

/// The most nodes that get a note of one kind.
const MAX_NOTES: usize = 5;

impl AllKeysPicture<'_> {
    pub(super) fn draw_hub(&mut self, model: &ViewModel, highlighted: &[NodeId]) {
        self.ring.begin_layer("track");
        self.ring.draw_group_arcs();
        self.ring.draw_faults();
        self.draw_deliveries();
        self.ring.draw_ticks(&|node| !node.up || node.paused);
        for node in &self.nodes_with_discs() {
            let state = &self.ring.frame.nodes[node.node.index()];
            let is_silent = !state.up || state.paused;
            self.ring.draw_node(
                node,
                if is_silent { Paint::Down } else { side_paint(node.side) },
                None,
            );
            if !is_silent {
                let width =
                    if highlighted.contains(&node.node) { Paint::Written } else { Paint::Strong };
                self.ring.scene.circle(width, Point::default(), node.disc.radius);
            }
        }
        self.ring.draw_side_numbers();
        self.ring.label_groups(model);
    }

    fn nodes_with_discs(&self) -> Vec<PlacedNode> {
        self.ring.layout.nodes.iter().copied().filter(PlacedNode::has_disc).collect()
    }

    fn draw_deliveries(&mut self) {
        self.ring.begin_layer("deliveries");
        for delivery in &self.keys.repairs.deliveries {
            let layout = &self.ring.layout;
            let (Some(from), Some(to)) = (layout.node(delivery.from), layout.node(delivery.to))
            else {
                continue;
            };
            let start = from.disc.centre.stepped(to.disc.centre, from.disc.radius + 3.0);
            let tip = to.disc.centre.stepped(from.disc.centre, to.disc.radius + 4.0);
            if delivery.from != delivery.to {
                self.ring
                    .scene
                    .path(Paint::Delivery, format!("M{}L{}", svg_point(start), svg_point(tip)));
                self.ring.scene.arrow_head(Paint::StaleTick, start, tip);
            }
        }
    }

    /// Says which nodes are down, paused, slow, joining or leaving, and names the other faults.
    pub(super) fn label_states(&mut self) {
        self.ring.begin_layer("states");
        let frame = self.ring.frame;
        let with_state = self
            .nodes_with_discs()
            .into_iter()
            .filter_map(|node| Some((node, format::node_state(&frame.nodes[node.node.index()])?)));
        for (node, word) in with_state.take(MAX_NOTES) {
            let state = &frame.nodes[node.node.index()];
            self.ring.scene.describe(&format!("{}: {word}.", node.node));
            let note =
                Text::note(Point::default(), word).strong().bad_if(!state.up || state.paused);
            self.label_node(&node, note);
        }
        if self.ring.layout.boundary().is_none() {
            self.ring.label_faults();
        }
    }

    fn label_node(&mut self, node: &PlacedNode, label: Text) -> bool {
        self.has_words_for(&label.content, 0) && self.ring.label_node(node, label)
    }

    /// Adds what gives way to the legend: the hints that each node holds, and the selected key.
    pub(super) fn label_hub(&mut self) {
        self.ring.begin_layer("hints");
        let frame = self.ring.frame;
        let hints_of = |node: &PlacedNode| -> u32 {
            frame.nodes[node.node.index()].hints.iter().map(|(_, count)| count).sum()
        };
        for node in self.nodes_with_discs().iter().filter(|node| hints_of(node) > 0).take(MAX_NOTES)
        {
            let hints = hints_of(node);
            let forms = [
                count!(hints, "holds # hint", "holds # hints"),
                count!(hints, "# hint", "# hints"),
            ];
            self.ring.scene.describe(&format!("{} {}.", node.node, forms[0]));
            _ = forms
                .into_iter()
                .any(|form| self.label_node(node, Text::note(Point::default(), form)));
        }
        self.ring.begin_layer("key");
        if let Some(key) = &frame.key {
            self.draw_selected_key(&key.key, key.position);
        }
    }

    /// Frames the replicas of the selected key, if its name fits beside them.
    fn draw_selected_key(&mut self, key: &str, position: f64) {
        let hub = self.tracks.hub;
        let turn = self.tracks.turn_of_key(&self.keys.reach, position);
        let words = text!("key {key}", key = TextStyle::StrongNote.fit(key, 70.0));
        let ideal =
            Rect::new(hub.grown(-16.0).at(turn), TextStyle::StrongNote.width(&words) + 8.0, 21.0);
        let area = self.ring.layout.space.nearest(ideal, 50.0, &|area| hub.contains(area));
        let Some(area) = area.filter(|_| self.has_words_for(&words, 0)) else { return };
        let width = self.tracks.lane().radius - hub.radius;
        let half = hub.turns(3.0);
        let scene = &mut *self.ring.scene;
        scene.path(Paint::Strong, hub.grown(-1.0).sector(width, turn - half, turn + half));
        scene.line(
            Paint::Strong,
            hub.grown(-1.0).at(turn),
            area.grown(-8.0).nearest_to(hub.at(turn)),
        );
        scene.rect(Paint::Ink, area, area.height / 2.0);
        self.ring.label(Text::note(area.centre, words).strong().inverse_if(true));
    }
}

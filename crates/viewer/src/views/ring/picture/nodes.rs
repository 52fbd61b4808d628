//! The nodes of a ring: their discs, and the notes beside them.

use ringside_lab::NodeId;
use ringside_lab::frame::NodeFrame;
use ringside_lab::views::ring::{Divergence, HolderFrame, Role};
use ringside_language::{count, text};

use super::layout::HALO;
use super::{PlacedNode, RingPicture};
use crate::drawing::Point;
use crate::drawing::scene::{GroupRole, Paint, Rect, Text, TextColour, TextStyle};
use crate::format;
use crate::model::ViewModel;

/// The maximum number of nodes that get a note.
const MAX_NOTES: usize = 5;

impl RingPicture<'_> {
    pub(super) fn draw_nodes(&mut self, outlined: &[NodeId]) {
        self.draw_ticks(&|node| !node.up || node.paused);
        for node in self.layout.nodes.clone().iter().filter(|node| node.has_disc()) {
            let state = &self.frame.nodes[node.node.index()];
            let holder = self.holders.iter().find(|holder| holder.node == node.node);
            let paint = match holder {
                _ if !state.up || state.paused => Paint::Stopped,
                _ if outlined.contains(&node.node) => Paint::Selected,
                Some(_) => Paint::Card,
                None => Paint::Plain,
            };
            self.draw_node(node, paint, holder.filter(|_| node.is_large));
        }
        self.draw_side_numbers();
    }

    /// Draws the nodes that have no disc. The tick of a node that `is_marked` is longer, and red.
    pub(crate) fn draw_ticks(&mut self, is_marked: &dyn Fn(&NodeFrame) -> bool) {
        self.begin_layer("ticks");
        for (paint, reach) in [(Paint::Strong, 5.0), (Paint::Bad, 8.0)] {
            let nodes = self.layout.nodes.iter().filter(|node| {
                !node.has_disc()
                    && is_marked(&self.frame.nodes[node.node.index()]) == (paint == Paint::Bad)
            });
            let ticks = nodes.map(|node| self.layout.node_circle.tick(node.turn, reach, reach));
            self.scene.path(paint, ticks.collect());
        }
    }

    /// Draws a node's disc with its name, and with the marks of its values if a `holder` is given.
    pub(crate) fn draw_node(
        &mut self,
        node: &PlacedNode,
        paint: Paint,
        holder: Option<&HolderFrame>,
    ) {
        self.begin_group(&format!("node {}", node.node), node.disc.centre);
        self.scene.set_role(GroupRole::Node(node.node));
        self.scene.name_group(node.node.to_string());
        self.draw_disc(node, paint, holder);
    }

    pub(super) fn draw_disc(
        &mut self,
        node: &PlacedNode,
        paint: Paint,
        holder: Option<&HolderFrame>,
    ) {
        let name = node.node.to_string();
        let origin = Point::default();
        let radius = node.disc.radius;
        if node.is_large && holder.is_none() && !self.layout.has_band {
            self.scene.circle(Paint::Paper, origin, radius + HALO);
        }
        self.scene.circle(paint, origin, radius);
        let width = 2.0 * radius - if node.is_large { 9.0 } else { 4.0 };
        let height = radius * if holder.is_some() { 1.25 } else { 1.7 };
        let styles = [TextStyle::Huge, TextStyle::Large, TextStyle::Bold];
        // Among the holders of a key, the other nodes stay in the background.
        let is_bystander = paint == Paint::Plain && !self.holders.is_empty();
        let allowed = match (self.layout.has_large_names, node.is_large) {
            (true, _) => &styles[..],
            (false, true) => &styles[1..],
            (false, false) => &styles[2..],
        };
        let fitting =
            allowed.iter().find(|style| style.width(&name) <= width && style.size() <= height);
        let style = fitting.copied().unwrap_or(TextStyle::StrongNote);
        let is_name_large = style == TextStyle::Huge;
        let name_y = holder.map_or(0.0, |_| radius * if is_name_large { -0.33 } else { -0.43 });
        let name = Text::new(style, Point::new(0.0, name_y), fit_name(&name, style, width));
        let tone = if is_bystander { TextColour::Muted } else { name.tone };
        self.scene.text(
            Text { tone, ..name }.inverse_if(paint == Paint::Ink).bad_if(paint == Paint::Stopped),
        );
        let Some(holder) = holder else { return };
        let (y, size) = if is_name_large { (0.52, 0.66) } else { (0.36, 0.8) };
        self.scene.values(self.marks, &holder.values(), Point::new(0.0, y * radius), size * radius);
    }

    /// Draws the notes beside the nodes that have no label.
    pub(super) fn label_nodes(&mut self, model: &ViewModel, labelled: &[HolderFrame]) {
        let mut note_count = 0;
        for node in self.layout.nodes.clone().iter().filter(|node| node.has_disc()) {
            let skew_us = self.frame.nodes[node.node.index()].skew_us;
            if skew_us != 0 {
                self.scene.describe(&format!("{}: {}.", node.node, format::clock_error(skew_us)));
            }
            if labelled.iter().any(|holder| holder.node == node.node) {
                continue;
            }
            for (index, note) in self.notes(model, node.node, None).into_iter().enumerate() {
                let short = Text { content: text!("wrong clock").to_owned(), ..note.clone() };
                let is_clock = index == 0 && skew_us != 0;
                let is_drawn = note_count < MAX_NOTES
                    && note.word_count() <= self.words_left()
                    && (self.label_node(node, note) || (is_clock && self.label_node(node, short)));
                note_count += usize::from(is_drawn);
            }
        }
    }

    /// Marks the coordinator that the user has chosen. The label names the node, because it may not fit beside it.
    pub(super) fn label_chosen_coordinator(&mut self, model: &ViewModel) {
        let Some(node) = model.form.chosen_coordinator else { return };
        let Some(placed) = self.layout.node(node).copied() else { return };
        self.scene.describe(&text!("Write and Read now go through {node}."));
        let label = Text::note(placed.disc.centre, text!("through {node}")).strong();
        if !self.label_node(&placed, label.clone()) {
            self.label_near(label, self.layout.ring.radius);
        }
    }

    /// Lists the error of a node's clock, and at most one further note: its state, or its hints under a workload. A `holder`
    /// has a label, which says some of that already.
    pub(super) fn notes(
        &self,
        model: &ViewModel,
        node: NodeId,
        holder: Option<&HolderFrame>,
    ) -> Vec<Text> {
        let skew_us = self.frame.nodes[node.index()].skew_us;
        let error = (skew_us != 0)
            .then(|| Text::note(Point::default(), format::clock_error(skew_us)).strong());
        error.into_iter().chain(self.note(model, node, holder)).collect()
    }

    fn note(&self, model: &ViewModel, node: NodeId, holder: Option<&HolderFrame>) -> Option<Text> {
        let state = &self.frame.nodes[node.index()];
        let plain = |content: &str| Some(Text::note(Point::default(), content));
        let is_silent = !state.up || state.paused;
        // A holder's label already says that it is down, slow or joining.
        let is_in_label = holder.is_some_and(|holder| {
            let is_flagged_slow =
                state.is_slow() && matches!(holder.divergence, None | Some(Divergence::Stale));
            is_silent || is_flagged_slow || holder.role == Role::NextReplica
        });
        let word = format::node_state(state).filter(|_| !is_in_label);
        let hints: u32 = state.hints.iter().map(|(_, count)| count).sum();
        let is_under_traffic = self.frame.workload.on || model.scenario.workload.on;
        let count =
            (is_under_traffic && hints > 0).then(|| count!(hints, "holds # hint", "holds # hints"));
        match (word, count) {
            (Some(word), Some(count)) if !is_silent => return plain(&format!("{word}, {count}")),
            (Some(word), _) => return plain(word).map(|text| text.bad_if(is_silent)),
            (None, Some(count)) => return plain(&count),
            (None, None) => {}
        }
        let is_suspected = self.frame.nodes.iter().any(|other| other.suspects.contains(&node));
        plain(text!("suspected")).filter(|_| is_suspected && self.frame.cuts.is_empty())
    }

    /// Adds a text beside a node, if there is room. Returns whether there was.
    pub(crate) fn label_node(&mut self, node: &PlacedNode, text: Text) -> bool {
        let Some(area) = self.take_area_beside(node, text.area().grown(1.0)) else { return false };
        let start = self.scene.next_shape();
        self.scene.text(Text { at: area.centre, ..text });
        self.scene.name_since(start, node.node.to_string());
        true
    }

    /// Takes a free area of the size of `wanted` that touches a node's outline and no other.
    pub(crate) fn take_area_beside(&mut self, node: &PlacedNode, wanted: Rect) -> Option<Rect> {
        let layout = &self.layout;
        let outline = node.outline();
        let ideal = Rect { centre: layout.node_circle.grown(8.0).at(node.turn), ..wanted };
        let is_beside = |area: Rect| {
            let mut others =
                layout.nodes.iter().filter(|other| other.has_disc() && other.node != node.node);
            outline.grown(if node.has_disc() { 6.0 } else { 14.0 }).overlaps(area)
                && !outline.overlaps(area)
                // A font with tall letters reaches beyond the area.
                && layout.space.room().contains(Rect { height: area.height + 4.0, ..area })
                && !others.any(|other| other.outline().grown(6.0).overlaps(area))
                && layout
                    .boundary()
                    .is_none_or(|boundary| boundary.side_of(area) == Some(node.side))
        };
        let area =
            layout.space.nearest(ideal, outline.radius + wanted.width / 2.0 + 16.0, &is_beside)?;
        self.layout.space.take(area);
        Some(area)
    }
}

/// Shortens a node's name to a width. Where an ellipsis would take most of the room, the name keeps only its number, or else its
/// first letters.
pub(super) fn fit_name(name: &str, style: TextStyle, width: f64) -> String {
    let fitted = style.fit(name, width);
    if style.width(name) <= width || fitted.chars().count() > 3 {
        return fitted;
    }
    let number = &name[name.trim_end_matches(|letter: char| letter.is_ascii_digit()).len()..];
    let mut letters = name[..name.len() - number.len()].to_owned();
    while style.width(&letters) + style.width(number) > width && letters.pop().is_some() {}
    let mut short = letters + number;
    while style.width(&short) > width && !short.is_empty() {
        short.remove(0);
    }
    short
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_keeps_what_tells_it_from_the_others() {
        let fit = |name, width| fit_name(name, TextStyle::StrongNote, width);
        assert_eq!(
            [fit("Madrid12", 75.0), fit("Madrid12", 35.0), fit("Madrid12", 22.0)],
            ["Madrid12", "M12", "12"]
        );
        assert_eq!(fit("Frankfurt", 22.0), "Fr");
    }
}

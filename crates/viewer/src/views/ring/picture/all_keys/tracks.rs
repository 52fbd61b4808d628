//! The segments of the tracks: their tints, their letters and their outlines.

use ringside_lab::NodeId;
use ringside_lab::views::ring::all_keys::KeyRange;

use super::{AllKeysPicture, Band, LANE_WIDTH, LETTER_ROOM, MAX_DRAWN_RANGES, bands, side_paint};
use crate::drawing::scene::{Paint, Text, TextStyle};
use crate::drawing::svg_point;
use crate::views::ring::picture::nodes::fit_name;

/// With more ranges than this, no line separates them.
const MAX_SEPARATED_RANGES: usize = 100;
/// The distance between two lines of the hatching.
const HATCH_PITCH: f64 = 7.0;
/// The gap between two tracks.
const TRACK_GAP: f64 = 2.0;

impl AllKeysPicture<'_> {
    /// Lists the stretches of a track whose nodes `is_counted` accepts.
    fn bands_of(&self, track: usize, is_counted: &dyn Fn(NodeId) -> bool) -> Vec<Band> {
        bands(&self.keys.reach.ranges, &|range| {
            let has_all = self.tracks.count == 1;
            let nodes = if has_all {
                &range.replicas[..]
            } else {
                range.replicas.get(track..=track).unwrap_or_default()
            };
            nodes.iter().filter(|node| is_counted(**node)).count() as f64
                / nodes.len().max(1) as f64
        })
    }

    /// Returns the SVG path of some stretches of a track. A stretch fills its share of the track's width.
    fn fill(&self, track: usize, bands: &[Band]) -> String {
        let edge = self.tracks.edge(track);
        let width = self.tracks.width - TRACK_GAP;
        bands.iter().map(|band| edge.sector(width * band.share, band.start, band.end)).collect()
    }

    pub(super) fn draw_segments(&mut self) {
        self.ring.begin_layer("segments");
        let nodes = &self.ring.frame.nodes;
        let mut sides = vec![0; nodes.len()];
        for member in &self.ring.ring.topology.members {
            sides[member.node.index()] = member.side.min(2);
        }
        let is_silent = |node: NodeId| !nodes[node.index()].up || nodes[node.index()].paused;
        let last_side = sides.iter().copied().max().unwrap_or_default();
        for track in 0..self.tracks.count {
            let all = self.bands_of(track, &|_| true);
            self.ring.scene.path(side_paint(0), self.fill(track, &all));
            // Where sides share a bin, the later sides lie on top of the earlier.
            for side in 1..=last_side {
                let tinted = self.bands_of(track, &|node| sides[node.index()] >= side);
                self.ring.scene.path(side_paint(side), self.fill(track, &tinted));
            }
            let silent = self.bands_of(track, &is_silent);
            self.ring.scene.path(Paint::Paper, self.fill(track, &silent));
            self.ring.scene.path(Paint::Hatching, self.hatching(track, &silent));
        }
        let ranges = &self.keys.reach.ranges;
        if ranges.len() <= MAX_SEPARATED_RANGES {
            let width = self.tracks.lane().radius - self.tracks.hub.radius - TRACK_GAP;
            let lines = ranges.iter().map(|range| self.tracks.hub.tick(range.end, 0.0, width));
            self.ring.scene.path(Paint::Line, lines.collect());
        }
    }

    fn hatching(&self, track: usize, bands: &[Band]) -> String {
        let edge = self.tracks.edge(track);
        let pitch = edge.turns(HATCH_PITCH);
        let mut path = String::new();
        for band in bands {
            let width = (self.tracks.width - TRACK_GAP) * band.share;
            let slant = edge.turns(0.6 * width).min(band.end - band.start);
            let count = ((band.end - band.start - slant) / pitch) as u32;
            for turn in (0..=count).map(|index| band.start + f64::from(index) * pitch) {
                let [from, to] = [edge.at(turn), edge.grown(width).at(turn + slant)].map(svg_point);
                path.extend(["M", &from, "L", &to]);
            }
        }
        path
    }

    /// Outlines the segments that an exchange compares, those of the `pointed` node, and those that are being fetched.
    pub(super) fn draw_outlines(&mut self, exchanges: &[[NodeId; 2]], pointed: Option<NodeId>) {
        self.ring.begin_layer("outlines");
        for track in 0..self.tracks.count {
            let is_outlined = |range: &KeyRange| {
                let has_all = self.tracks.count == 1;
                let is_here = |node: &NodeId| {
                    if has_all {
                        range.replicas.contains(node)
                    } else {
                        range.replicas.get(track) == Some(node)
                    }
                };
                let is_compared = |pair: &[NodeId; 2]| {
                    pair.iter().all(|node| range.replicas.contains(node))
                        && pair.iter().any(is_here)
                };
                pointed.as_ref().is_some_and(is_here) || exchanges.iter().any(is_compared)
            };
            let outlined = bands(&self.keys.reach.ranges, &|range| f64::from(is_outlined(range)));
            self.ring.scene.path(Paint::Strong, self.fill(track, &outlined));
        }
        let mut dashed = String::new();
        for fetch in self.keys.fetches.iter().take(MAX_DRAWN_RANGES) {
            // A node is no replica of a range until it has fetched it, so its segment lies in the lane until then.
            let (edge, width) = match self.track_of(fetch.to, f64::midpoint(fetch.start, fetch.end))
            {
                Some(track) => (self.tracks.edge(track), self.tracks.width - TRACK_GAP),
                None => (self.tracks.lane(), LANE_WIDTH - 1.0),
            };
            dashed += &edge.sector(width, fetch.start, fetch.end);
        }
        self.ring.scene.path(Paint::Fetching, dashed);
    }

    /// Returns the track on which a node stores the keys at a turn, or `None` if it is no replica of them.
    pub(super) fn track_of(&self, node: NodeId, turn: f64) -> Option<usize> {
        let replicas = &self.keys.reach.range_at(turn)?.replicas;
        Some(self.tracks.of_place(replicas.iter().position(|replica| *replica == node)?))
    }

    /// Names the node of each segment that has room for that.
    pub(super) fn draw_letters(&mut self) {
        self.ring.begin_layer("letters");
        let tracks = self.tracks;
        if tracks.count < self.ring.frame.quorum.n().into() {
            return;
        }
        for range in self.keys.reach.ranges.iter().filter(|range| tracks.has_letters(range)) {
            for (track, node) in range.replicas.iter().enumerate() {
                let name = fit_name(&node.to_string(), TextStyle::StrongNote, tracks.width + 4.0);
                let circle = tracks.middle(track).grown(-TRACK_GAP / 2.0);
                // On narrow tracks, a letter steps back until it is clear of its neighbour.
                _ = [0.0, 5.0, 10.0, 15.0].into_iter().any(|shift| {
                    let at = circle.at(range.end - circle.turns(0.6 * LETTER_ROOM + shift));
                    self.ring.scene.try_text(Text::note(at, name.clone()).strong())
                });
            }
        }
    }
}

//! The band, which says who can use each range, and the small circles, which show why.

use std::f64::consts::TAU;

use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::ring::all_keys::{Access, KeyRange, TransferKind};
use ringside_lab::{NodeId, Status};
use ringside_language::text;
use ringside_sorted::sort_by;

use super::legend::{Entry, Symbol};
use super::{AllKeysPicture, Band, REPLICA_RADIUS, word_count};
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene, Text, TextStyle};
use crate::views::cases::CaseMessage;
use crate::views::ring::all_keys::rough_percent;
use crate::views::ring::picture::nodes::fit_name;
use crate::views::ring::picture::{Circle, PlacedNode};

/// With more ranges than this, a range would be thinner than a few pixels, so the band shows a sample of this size.
const MAX_DRAWN_RANGES: usize = 360;
/// With more ranges than this, no line separates them.
const MAX_SEPARATED_RANGES: usize = 100;
/// The words that the band leaves for the legend and the nodes.
const WORDS_FOR_THE_REST: usize = 5;
/// A text along the band has no neighbour to run into, so it may use a little of the margin of its estimated width.
const WIDTH_FACTOR: f64 = 0.92;
/// The distance between the middles of two small circles.
const REPLICA_PITCH: f64 = 2.0 * REPLICA_RADIUS + 1.5;
/// The most reasons that the card of a range gives.
const MAX_REASONS: usize = 3;
const LINE_HEIGHT: f64 = 19.0;

/// A stretch of the band that looks like one of its ranges.
#[derive(Clone, Copy)]
struct Stretch<'view> {
    start: f64,
    end: f64,
    range: &'view KeyRange,
}

impl Band {
    /// Draws some stretches, each given by its ends. A side's tint has a dark edge: the outer one for the first side,
    /// and the inner one for the second. So the sides differ also where the tint is pale, and without colours.
    pub(super) fn draw(self, scene: &mut Scene, access: Access, stretches: &[[f64; 2]]) {
        let (fill, side) = match access {
            Access::OnlySide(0) => (Paint::FirstSide, Some(0)),
            Access::OnlySide(_) => (Paint::SecondSide, Some(1)),
            Access::OneSideWrites(0) | Access::OneSideReads(0) => (Paint::PaleFirstSide, Some(0)),
            Access::OneSideWrites(_) | Access::OneSideReads(_) => (Paint::PaleSecondSide, Some(1)),
            Access::Nobody(_) => (Paint::Failing, None),
            Access::AllButOutages => (Paint::Excluded, None),
            Access::Unmarked | Access::BothSides | Access::SomeSides { .. } => return,
        };
        scene.path(fill, self.sectors(stretches));
        let (paint, edge) = match side {
            Some(0) => (Paint::FirstSideEdge, self.outer().grown(-1.5)),
            Some(_) => (Paint::SecondSideEdge, self.inner().grown(1.5)),
            None => return,
        };
        scene.path(paint, stretches.iter().map(|[start, end]| edge.arc(*start, *end)).collect());
    }

    pub(super) fn sectors(self, stretches: &[[f64; 2]]) -> String {
        stretches.iter().map(|[start, end]| self.inner().sector(self.width, *start, *end)).collect()
    }
}

impl<'view> AllKeysPicture<'view> {
    /// Lists the stretches, clockwise. Neighbours that `are_alike` form one.
    fn stretches(&self, are_alike: &dyn Fn(&KeyRange, &KeyRange) -> bool) -> Vec<Stretch<'view>> {
        let reach = &self.keys.reach;
        let mut stretches: Vec<Stretch<'view>> = Vec::new();
        for index in 0..reach.ranges.len().min(MAX_DRAWN_RANGES) {
            let stretch = if reach.ranges.len() <= MAX_DRAWN_RANGES {
                let range = &reach.ranges[index];
                Stretch { start: range.start, end: range.end, range }
            } else {
                let [start, end] =
                    [index, index + 1].map(|end| end as f64 / MAX_DRAWN_RANGES as f64);
                Stretch { start, end, range: &reach.ranges[reach.index_at(start.midpoint(end))] }
            };
            match stretches.last_mut().filter(|last| are_alike(last.range, stretch.range)) {
                Some(last) => last.end = stretch.end,
                None => stretches.push(stretch),
            }
        }
        stretches
    }

    pub(super) fn draw_band(&mut self, pointed: Option<&KeyRange>) {
        self.ring.begin_layer("band");
        let band = self.band;
        let mut stretches = self.stretches(&|one, other| one.access == other.access);
        self.ring.scene.path(Paint::Surface, band.sectors(&[[0.0, 1.0]]));
        let mut lines = band.inner().arc(0.0, 1.0) + &band.outer().arc(0.0, 1.0);
        while let Some(access) = stretches.first().map(|first| first.range.access) {
            let alike = stretches.extract_if(.., |stretch| stretch.range.access == access);
            let ends: Vec<_> = alike.map(|stretch| [stretch.start, stretch.end]).collect();
            band.draw(self.ring.scene, access, &ends);
        }
        let ranges = &self.keys.reach.ranges;
        if ranges.len() <= MAX_SEPARATED_RANGES {
            lines.extend(ranges.iter().map(|range| band.inner().tick(range.end, 0.0, band.width)));
        }
        self.ring.scene.path(Paint::BandLine, lines);
        self.outline_ranges(pointed);
        self.lead_to_failures();
    }

    /// Outlines the range that the user points at, or else the ranges that the latest exchange has compared.
    fn outline_ranges(&mut self, pointed: Option<&KeyRange>) {
        self.ring.begin_layer("outlines");
        let mut transfers = self.keys.transfers.iter();
        let ends = if let Some(range) = pointed {
            vec![[range.start, range.end]]
        } else if let Some(exchange) = transfers.rfind(|last| last.kind == TransferKind::Exchange) {
            let is_shared = |range: &KeyRange| {
                range.replicas.contains(&exchange.from) && range.replicas.contains(&exchange.to)
            };
            let mut stretches = self.stretches(&|one, other| is_shared(one) == is_shared(other));
            stretches.retain(|stretch| is_shared(stretch.range));
            stretches.iter().map(|stretch| [stretch.start, stretch.end]).collect()
        } else {
            return;
        };
        self.ring.scene.path(Paint::Strong, self.band.sectors(&ends));
    }

    /// Lets a click on a range with an outage show one of its failed requests.
    fn lead_to_failures(&mut self) {
        let Band { circle, width, .. } = self.band;
        let has_band = self.ring.layout.has_band;
        let stretches = self.stretches(&|one, other| has_band && one.outages == other.outages);
        for Stretch { start, end, range } in stretches {
            if range.outages.is_empty() {
                continue;
            }
            let among = Among::Phase { turns: Some([start, end]), sides: None, is_read: None };
            let count = ((end - start) / circle.turns(width / 2.0)).ceil();
            for index in 0..count as u32 {
                let at = circle.at(start + (end - start) * (f64::from(index) + 0.5) / count);
                let message = CaseMessage::Show(CaseKind::FailedRequest, among);
                self.ring.scene.cases.push((Rect::square(at, 0.8 * width), message));
            }
        }
    }

    /// Returns the ends of the longest part of a stretch that no node's disc covers.
    fn free_part(&self, stretch: Stretch<'_>) -> [f64; 2] {
        let Stretch { mut start, mut end, .. } = stretch;
        let layout = &self.ring.layout;
        for node in layout.nodes.iter().filter(|node| node.has_disc() && !layout.has_band) {
            let half = self.band.circle.turns(node.disc.radius + 2.0);
            let next = start + (node.turn + half - start).rem_euclid(1.0) - half;
            // The only node of a ring stands at both ends of its range.
            for turn in [next, next + 1.0] {
                if turn - half < end && turn < start.midpoint(end) {
                    start = turn + half;
                } else if turn - half < end {
                    end = turn - half;
                }
            }
        }
        [start, end]
    }

    /// Writes on the band who can use each range. Returns the legend's entries for the words that do not fit, and for
    /// the share of the ring that is red.
    pub(super) fn label_band(&mut self) -> Vec<Entry> {
        self.ring.begin_layer("band words");
        let circle = self.band.circle;
        // On a crowded ring, the nodes' ticks cross the band.
        let layout = &self.ring.layout;
        let is_clear = layout.has_band || layout.nodes.iter().all(PlacedNode::has_disc);
        let stretches =
            self.stretches(&|one, other| layout.has_band && is_worded_alike(one, other));
        let worded = stretches.iter().filter_map(|stretch| {
            Some((stretch.range, self.free_part(*stretch), self.words.access(stretch.range)?))
        });
        let worded: Vec<_> = worded.collect();
        let fits = |[start, end]: [f64; 2], words: &str| {
            let length = (end - start).min(0.45) * TAU * circle.radius;
            is_clear && WIDTH_FACTOR * TextStyle::StrongNote.width(words) <= length
        };
        let mut spare_words = self.spare_words().saturating_sub(WORDS_FOR_THE_REST);
        let is_in_full = worded.iter().all(|(_, ends, [full, _])| fits(*ends, full))
            && worded.iter().map(|(.., [full, _])| word_count(full)).sum::<usize>() <= spare_words;
        let has_all = worded.iter().all(|(_, ends, [_, brief])| fits(*ends, brief))
            && worded.iter().map(|(.., [_, brief])| word_count(brief)).sum::<usize>()
                <= spare_words;
        let mut entries = Vec::new();
        for (range, share) in self.kinds() {
            let Some([full, _]) = self.words.access(range) else { continue };
            let share = rough_percent(share);
            self.ring.scene.describe(&text!("On {share} of the ring: {outage}.", outage = full));
            let symbol = Symbol::Band(range.access);
            let is_red = matches!(range.access, Access::Nobody(_));
            if !has_all {
                let words = if is_red { format!("{full}: {share}") } else { full };
                spare_words = spare_words.saturating_sub(word_count(&words));
                entries.push(Entry { symbol, words });
            } else if is_red {
                entries.push(Entry { symbol, words: text!("{share} of the ring") });
            }
        }
        for (range, ends, [full, brief]) in worded {
            let words = if is_in_full { full } else { brief };
            if fits(ends, &words) && word_count(&words) <= spare_words {
                spare_words -= word_count(&words);
                self.write_on_band(ends, range.access, words);
            }
        }
        entries
    }

    fn write_on_band(&mut self, [start, end]: [f64; 2], access: Access, words: String) {
        let circle = self.band.circle;
        let middle = if end - start > 0.99 { circle.top } else { start.midpoint(end) };
        let reach = if is_in_lower_half(circle, middle) { -0.3 } else { 0.3 };
        let text = Text::note(Point::default(), words).strong();
        let text = text.bad_if(matches!(access, Access::Nobody(_)));
        self.ring.scene.text_on_path(text, circle.arc(middle - reach, middle + reach));
    }

    /// Lists one range for each wording, with the share of the ring that has it. Red comes first, and then the largest.
    fn kinds(&self) -> Vec<(&'view KeyRange, f64)> {
        let mut kinds: Vec<(&KeyRange, f64)> = Vec::new();
        for range in &self.keys.reach.ranges {
            match kinds.iter_mut().find(|(other, _)| is_worded_alike(range, other)) {
                Some((_, share)) => *share += range.share(),
                None => kinds.push((range, range.share())),
            }
        }
        let weight = |(range, share): &(&KeyRange, f64)| {
            share + f64::from(matches!(range.access, Access::Nobody(_)))
        };
        sort_by(&mut kinds, |one, other| weight(other).total_cmp(&weight(one)));
        kinds
    }

    /// Draws each range's replicas beside it, where they fit. Returns whether any did.
    pub(super) fn draw_replicas(&mut self) -> bool {
        self.ring.begin_layer("replicas");
        let circle = self.band.outer().grown(REPLICA_RADIUS + 1.5);
        let layout = &self.ring.layout;
        let has_short_names =
            layout.nodes.iter().all(|node| node.node.to_string().chars().count() == 1);
        if layout.has_band || !has_short_names || !layout.nodes.iter().all(PlacedNode::has_disc) {
            return false;
        }
        let mut has_any = false;
        for stretch in self.stretches(&|_, _| false) {
            let [start, end] = self.free_part(stretch);
            let middle = start.midpoint(end);
            let count = stretch.range.replicas.len() as f64;
            let pitch = circle.turns(REPLICA_PITCH);
            let step = if is_in_lower_half(circle, middle) { -pitch } else { pitch };
            let place =
                |index: usize| circle.at(middle + step * (index as f64 - (count - 1.0) / 2.0));
            let is_free = |index: usize| {
                self.ring
                    .layout
                    .space
                    .covers_nothing(Rect::square(place(index), 1.5 * REPLICA_RADIUS))
            };
            if count * pitch > end - start + pitch || !(0..count as usize).all(is_free) {
                continue;
            }
            for (index, node) in stretch.range.replicas.iter().enumerate() {
                self.ring.layout.space.take_disc(Circle::new(place(index), REPLICA_RADIUS));
                self.draw_replica(
                    stretch.range,
                    *node,
                    Rect::square(place(index), 2.0 * REPLICA_RADIUS),
                );
            }
            has_any = true;
        }
        has_any
    }

    /// Draws the small circle of a replica. It is dashed if the node is down, or still fetches the range.
    fn draw_replica(&mut self, range: &KeyRange, node: NodeId, area: Rect) {
        let state = &self.ring.frame.nodes[node.index()];
        let is_silent = !state.up || state.paused;
        let middle = range.start.midpoint(range.end);
        let is_fetching = state.status == Status::Joining
            || self.keys.fetches.iter().any(|fetch| {
                fetch.to == node
                    && (middle - fetch.start).rem_euclid(1.0) <= fetch.end - fetch.start
            });
        let fill = self.fill_of_side(self.ring.ring.topology.side_of(node).unwrap_or_default());
        let paints: &[Paint] = match (is_silent, is_fetching) {
            (true, _) => &[Paint::Down],
            (false, true) => &[fill, Paint::Fetching],
            (false, false) => &[fill, Paint::Line],
        };
        for paint in paints {
            self.ring.scene.rect(*paint, area, REPLICA_RADIUS);
        }
        let name = fit_name(&node.to_string(), TextStyle::StrongNote, area.width - 4.0);
        self.ring.scene.text(Text::note(area.centre, name).strong().bad_if(is_silent));
    }

    /// Lays a card over the middle of the ring, with the replicas of the range that the user points at, and their counts.
    pub(super) fn draw_pointed_range(&mut self, range: &KeyRange) {
        self.ring.begin_layer("pointed range");
        let circle = self.band.inner();
        let max_width = self.ring.layout.space.room().width - 20.0;
        let access =
            self.words.access(range).map(|[full, _]| Text::note(Point::default(), full).strong());
        let reasons = range.outages.iter().take(MAX_REASONS);
        let reasons =
            reasons.map(|outage| Text::note(Point::default(), self.words.reason(*outage)));
        let lines: Vec<Text> = access.into_iter().chain(reasons).collect();
        let names =
            range.replicas.iter().map(|node| TextStyle::StrongNote.width(&node.to_string()));
        let pitch = (names.fold(0.0, f64::max) + 10.0).max(REPLICA_PITCH);
        let per_row = range.replicas.len().min((1.4 * circle.radius / pitch) as usize).max(1);
        let rows = range.replicas.chunks(per_row);
        let width =
            lines.iter().map(|line| line.area().width).fold(per_row as f64 * pitch, f64::max);
        let height = rows.len() as f64 * REPLICA_PITCH + lines.len() as f64 * LINE_HEIGHT;
        let card = Rect::new(circle.centre, width.min(max_width), height).grown(7.0);
        let target = circle.at(range.start.midpoint(range.end));
        self.ring.scene.line(Paint::Strong, card.nearest_to(target), target);
        self.ring.scene.rect(Paint::Card, card, 10.0);
        let mut at = circle.centre.moved(0.0, (REPLICA_PITCH - height) / 2.0);
        for row in rows {
            for (index, node) in row.iter().enumerate() {
                let centre = at.moved(pitch * (index as f64 - (row.len() - 1) as f64 / 2.0), 0.0);
                self.draw_replica(
                    range,
                    *node,
                    Rect::new(centre, pitch - 1.5, 2.0 * REPLICA_RADIUS),
                );
            }
            at.y += REPLICA_PITCH;
        }
        for line in lines {
            self.ring.scene.text(Text { at, ..line });
            at.y += LINE_HEIGHT;
        }
    }
}

fn is_worded_alike(one: &KeyRange, other: &KeyRange) -> bool {
    let excluded = |range: &KeyRange| {
        range.outages.iter().map(|outage| (outage.coordinators, outage.stops)).collect::<Vec<_>>()
    };
    one.access == other.access
        && (one.access != Access::AllButOutages || excluded(one) == excluded(other))
}

/// In the lower half of the ring, texts run counter-clockwise, so that they are not upside down.
fn is_in_lower_half(circle: Circle, turn: f64) -> bool {
    circle.at(turn).y > circle.centre.y + 0.2 * circle.radius
}

//! The picture "Ranges": each range in the tint of its owner, what a join or a leave moves, and a bar for each node.

use ringside_lab::scenario::Tokens;
use ringside_lab::story::Detail;
use ringside_lab::views::ring::ranges::Handover;
use ringside_language::{count, text};

use super::geometry::{Span, spread};
use super::layout::BAND_REACH;
use super::nodes::fit_name;
use super::tints::{HUES, Tints};
use super::{Circle, LayoutInput, RingPicture, bars, shown_holders};
use crate::drawing::Point;
use crate::drawing::scene::{GroupRole, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::Hue;
use crate::format;
use crate::model::ViewModel;
use crate::state::tokens::TokenChoice;
use crate::views::ring::ranges::{BarsKind, HotKey, Range, RangesFrame};

/// With more ranges than this, the band has no lines between them.
const MAX_SEPARATED_RANGES: usize = 100;
/// The maximum number of moved ranges that are labelled with their two owners.
const MAX_MOVE_LABELS: usize = 3;
/// The maximum number of tokens that are labelled with their numbers.
const MAX_NUMBERS: usize = 40;
/// With more tokens for each node than this, the tokens have no discs.
const MAX_TOKENS_WITH_DISCS: usize = 8;
/// The least width of the bars beside the ring.
const BARS_WIDTH: f64 = 310.0;

pub(crate) fn draw(frame: &RangesFrame, model: &ViewModel, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let selection = &model.selection;
    let snapshot = &model.snapshot;
    let has_bars = frame.has_shares() && !selection.hides(Detail::Shares);
    let (ring_room, bars_room) = rooms(size, has_bars);
    let handover = frame.handover.as_deref();
    let mut notable =
        handover.map_or_default(|handover| [&handover.joined[..], &handover.left].concat());
    notable.extend(selection.inspected.iter().chain(&*selection.outlined).chain(&*selection.nodes));
    let highlighted = &selection.emphasis.highlighted;
    notable.extend(snapshot.members.iter().filter(|node| highlighted.contains(&node.to_string())));
    let tints = Tints::new(frame, &notable, model.scenario.cluster.nodes);
    let key = snapshot.frame.key.as_ref().filter(|_| frame.shows_key);
    let holders = if key.is_some() && handover.is_none() { shown_holders(model) } else { &[] };
    let mut large_nodes = notable.clone();
    large_nodes.extend(holders.iter().map(|holder| holder.node));
    large_nodes.extend(snapshot.members.iter().filter(|_| snapshot.members.len() <= HUES.len()));
    let input = LayoutInput {
        key_turn: key.map(|key| key.position),
        ..LayoutInput::new(&model.scenario, &snapshot.ring, ring_room, &large_nodes)
    };
    let mut picture = RingPicture::with_layout(&mut scene, model, &input, holders);
    picture.scene.describe(&count!(
        frame.ranges.len() as u64,
        "It has # range.",
        "It has # ranges."
    ));
    if picture.layout.has_band && has_bars && !picture.needs_nodes(frame) {
        picture.layout.remove_nodes();
    }
    picture.draw_band(frame, &tints);
    picture.draw_walk();
    picture.draw_faults();
    picture.draw_owners(frame, model, &tints);
    if let Some(key) = key {
        picture.number_replicas();
        picture.draw_keys(selection, &model.snapshot.key_sample, frame.number_at(key.position));
    }
    picture.label_groups(model);
    if let BarsKind::Work { hot_key: Some(hot_key), .. } = &frame.bars.kind {
        picture.draw_hot_key(hot_key);
    }
    let has_named_tokens = picture.layout.has_band && picture.draw_token_discs(frame, &tints);
    picture.begin_layer("ranges");
    picture.label_band(frame);
    if picture.layout.has_band && !has_named_tokens {
        picture.name_owners(frame);
    }
    picture.begin_layer("middle");
    picture.label_middle(&middle_lines(frame, model, has_bars));
    picture.scene.keep_bright();
    picture.draw_notes(model, &[]);
    picture.finish();
    if let Some(room) = bars_room {
        bars::draw(&mut scene, room, frame, model, &tints, &notable);
    }
    scene
}

/// Returns the room of the ring, and that of the bars: beside the ring, or below it in a narrow scene.
fn rooms(size: Size, has_bars: bool) -> (Rect, Option<Rect>) {
    let Size { width, height } = size;
    if !has_bars {
        return (Rect::between([0.0, width], [0.0, height]), None);
    }
    let stacked_height = (height - bars::LEAST_HEIGHT).min(0.8 * width);
    if width - BARS_WIDTH < stacked_height.min(height) {
        let bars = Rect::between([2.0, width - 2.0], [stacked_height, height]);
        return (Rect::between([0.0, width], [0.0, stacked_height]), Some(bars));
    }
    let ring_width = (width - BARS_WIDTH).min(height + 40.0);
    let margin = (width - ring_width - 1.5 * BARS_WIDTH).max(0.0) / 2.0;
    let border = margin + ring_width;
    (
        Rect::between([margin, border], [0.0, height]),
        Some(Rect::between([border + 4.0, width - margin - 2.0], [0.0, height])),
    )
}

/// Returns the lines in the middle of the ring, the figure first.
fn middle_lines(frame: &RangesFrame, model: &ViewModel, has_bars: bool) -> Vec<String> {
    let cluster = &model.scenario.cluster;
    let tokens = |number: u16| count!(number, "# token", "# tokens");
    let each = text!("for each node").to_owned();
    match (&frame.bars.kind, TokenChoice::of(&model.scenario)) {
        (BarsKind::Handover { moved }, _) if has_bars => {
            vec![moved.clone(), text!("changes its owner").to_owned()]
        }
        (BarsKind::Work { hot_key: Some(key), .. }, ..) => vec![
            format::whole_percent(key.share),
            text!("of the load is “{key}”", key = key.name),
            text!("replicas: {nodes}", nodes = format::first_few(&key.replicas, 5)),
        ],
        (BarsKind::Handover { .. }, ..) => Vec::new(),
        (.., Some(TokenChoice::Random(number)))
            if matches!(cluster.tokens, Tokens::Weighted(_)) =>
        {
            vec![tokens(number), text!("for a 1× node").to_owned()]
        }
        (.., Some(TokenChoice::Random(number))) => {
            vec![tokens(number), each, text!("at random").to_owned()]
        }
        (.., Some(TokenChoice::Even)) => vec![tokens(1), each],
        _ => cluster
            .partitions
            .map_or_default(|number| vec![number.to_string(), text!("equal ranges").to_owned()]),
    }
}

impl RingPicture<'_> {
    /// Whether something happens at the nodes or between them. Otherwise the bars stand for the nodes inside a band.
    fn needs_nodes(&self, frame: &RangesFrame) -> bool {
        let is_streaming = !frame.data.fetches.is_empty();
        let has_cuts = !self.frame.cuts.is_empty() || !self.frame.clogs.is_empty();
        frame.shows_key || is_streaming || has_cuts || !self.frame.groups().is_empty()
    }

    /// Draws each range in the tint of its owner. The ranges that move are wider, and have an outline.
    fn draw_band(&mut self, frame: &RangesFrame, tints: &Tints) {
        self.draw_track();
        let ring = self.layout.ring;
        self.layout.space.take_track(ring, BAND_REACH + 1.0);
        let moved = moved_ranges(frame.handover.as_deref());
        // Until the motion reaches it, a range has the tint of its former owner.
        let transfers = frame.handover.iter().flat_map(|handover| &handover.transfers);
        let former =
            transfers.map(|range| Range { start: range.start, end: range.end, owner: range.from });
        self.scene.path(Paint::OwnedBand(None), ring.arc(0.0, 1.0));
        self.draw_tinted(&frame.ranges, tints, Paint::OwnedBand);
        self.draw_tinted(&former.collect::<Vec<_>>(), tints, Paint::OwnedBand);
        let mut lines =
            ring.grown(-BAND_REACH).arc(0.0, 1.0) + &ring.grown(BAND_REACH).arc(0.0, 1.0);
        if frame.ranges.len() <= MAX_SEPARATED_RANGES {
            lines.extend(
                frame.ranges.iter().map(|range| ring.tick(range.end, BAND_REACH, BAND_REACH)),
            );
        }
        self.scene.path(Paint::Rule, lines);
        self.begin_role("moved ranges", GroupRole::MovedRanges);
        // An outline at the ends would fill a short range.
        let outline = |range: &Range| {
            let margin = ring.turns(if range.length() > ring.turns(8.0) { 2.5 } else { 0.5 });
            ring.arc(range.end + margin, range.start - margin)
        };
        self.scene.path(Paint::MarkedBand, moved.iter().map(outline).collect());
        let untinted = moved.iter().filter(|range| tints.of(range.owner).is_none());
        self.scene.path(
            Paint::MovedBand(None),
            untinted.map(|range| ring.arc(range.end, range.start)).collect(),
        );
        self.draw_tinted(&moved, tints, Paint::MovedBand);
    }

    /// Draws the ranges of the nodes that have a tint, backwards from their tokens.
    fn draw_tinted(&mut self, ranges: &[Range], tints: &Tints, paint: fn(Option<Hue>) -> Paint) {
        let ring = self.layout.ring;
        for (node, hue) in &tints.0 {
            let owned = ranges.iter().filter(|range| range.owner == *node);
            let start = self.scene.next_shape();
            self.scene.path(
                paint(Some(*hue)),
                owned.map(|range| ring.arc(range.end, range.start)).collect(),
            );
            self.scene.name_since(start, node.to_string());
        }
    }

    /// Draws the nodes in their tints. A node that leaves is only an outline, also once it has gone.
    fn draw_owners(&mut self, frame: &RangesFrame, model: &ViewModel, tints: &Tints) {
        let selection = &model.selection;
        if !self.layout.has_band {
            self.begin_layer("moved tokens");
            self.draw_moved_tokens();
        }
        self.draw_ticks(&|node| !node.up || node.paused);
        for node in self.layout.nodes.clone().iter().filter(|node| node.has_disc()) {
            let paint = bars::disc_paint(frame, self.frame, tints, node.node);
            self.draw_node(node, paint, None);
            let is_chosen = selection.inspected == Some(node.node)
                || selection.nodes.contains(&node.node)
                || selection.outlined.contains(&node.node);
            let outline = if is_chosen { Paint::Strong } else { Paint::Rule };
            if is_chosen || matches!(paint, Paint::Owner(_)) {
                self.scene
                    .path(outline, Circle::new(Point::default(), node.disc.radius).arc(0.0, 1.0));
            }
        }
        self.draw_side_numbers();
        self.begin_layer("former node");
        if let Some(handover) = frame.handover.as_deref().filter(|_| !self.layout.has_band)
            && let [transfer] = handover.transfers[..]
            && self.layout.node(transfer.from).is_none()
        {
            let disc = Circle::new(self.layout.ring.at(transfer.end), 21.0);
            if self.layout.space.covers_nothing(disc.bounds()) {
                self.scene.circle(Paint::Paper, disc.centre, disc.radius);
                self.scene.circle(Paint::Absent, disc.centre, disc.radius);
                self.scene.text(Text::word(
                    disc.centre,
                    fit_name(&transfer.from.to_string(), TextStyle::Bold, 36.0),
                ));
                self.layout.space.take_disc(disc);
            }
        }
    }

    /// Draws each token as a small disc of its node, inside the band, if the tokens are few and the nodes leave room. Returns
    /// whether the discs have the nodes' names.
    fn draw_token_discs(&mut self, frame: &RangesFrame, tints: &Tints) -> bool {
        let ring = self.layout.ring;
        let circle = ring.grown(-BAND_REACH - 20.0);
        let count = frame.ranges.len();
        let widest_pitch = 1.0 / circle.turns(count as f64);
        let radius = (widest_pitch / 2.0 - 0.5).min(11.0);
        let is_few = count <= MAX_TOKENS_WITH_DISCS * frame.bars.rows.len() && radius >= 4.0;
        if !is_few || !self.layout.nodes.is_empty() {
            return false;
        }
        let name_at = |centre: Point, range: &Range| {
            let name = fit_name(&range.owner.to_string(), TextStyle::StrongNote, 2.0 * radius);
            Text::note(centre, name).strong()
        };
        // The corners of a name can reach beyond its disc.
        let areas = frame.ranges.iter().map(|range| name_at(Point::default(), range).area());
        let diagonal = areas
            .map(|area| Point::new(area.width, area.height).distance(Point::default()))
            .fold(0.0, f64::max);
        let has_names = radius >= 8.5 && diagonal + 0.1 <= widest_pitch;
        let pitch = (2.0 * radius + 1.0).max(if has_names { diagonal + 0.1 } else { 0.0 });
        // The first range ends after the top of the ring.
        let span = |range: &Range| Span { middle: range.end.fract(), length: circle.turns(pitch) };
        let spans: Vec<Span> = frame.ranges.iter().map(span).collect();
        self.begin_layer("tokens");
        for (range, turn) in frame.ranges.iter().zip(spread(&spans, 0.0, 1.0)) {
            let start = self.scene.next_shape();
            let centre = circle.at(turn);
            self.scene.line(
                Paint::Line,
                ring.grown(-BAND_REACH).at(range.end),
                circle.grown(radius).at(turn),
            );
            self.scene.circle(Paint::Owner(tints.of(range.owner)), centre, radius);
            if has_names {
                self.scene.text(name_at(centre, range));
            }
            self.scene.name_since(start, range.owner.to_string());
            self.layout.space.take_disc(Circle::new(centre, radius));
        }
        has_names
    }

    fn draw_hot_key(&mut self, key: &HotKey) {
        self.begin_layer("hot key");
        // A short walk is drawn long enough for its arrow.
        let circle = self.layout.key_circle();
        let end = key.walk_end.max(key.turn + circle.turns(26.0));
        let last = key
            .replicas
            .last()
            .and_then(|node| self.layout.node(*node))
            .filter(|_| !self.layout.has_band);
        let gap = last.map_or(0.0, |node| circle.turns(node.outline().radius));
        self.draw_arrow(circle, key.turn, end - gap, 7.0);
        self.draw_selected_key(&key.name, key.turn, None);
    }

    /// Marks zero, and names the two owners of what moves and the numbers of the tokens.
    fn label_band(&mut self, frame: &RangesFrame) {
        let ring = self.layout.ring;
        let transfers = frame.handover.as_deref().map_or(&[][..], |handover| &handover.transfers);
        for range in transfers.iter().filter(|_| transfers.len() <= MAX_MOVE_LABELS) {
            let at = ring.grown(-48.0).at(f64::midpoint(range.start, range.end));
            let [from, to] =
                [range.from, range.to].map(|node| TextStyle::Bold.fit(&node.to_string(), 70.0));
            let start = self.scene.next_shape();
            self.label_near(Text::word(at, format!("{from} → {to}")), 60.0);
            self.scene.name_since(start, range.to.to_string());
        }
        if frame.has_shares() {
            self.label_zero();
        }
        if frame.shows_key {
            self.label_tokens(frame);
        }
    }

    /// Writes on the band who owns each range that is long enough.
    fn name_owners(&mut self, frame: &RangesFrame) {
        let ring = self.layout.ring;
        let moved = moved_ranges(frame.handover.as_deref());
        for range in
            moved.iter().chain(&frame.ranges).filter(|range| range.length() >= ring.turns(12.0))
        {
            let name = TextStyle::StrongNote.fit(&range.owner.to_string(), 2.0 * BAND_REACH);
            let start = self.scene.next_shape();
            self.label_on_band(Text::note(ring.at(range.middle()), name).strong());
            self.scene.name_since(start, range.owner.to_string());
        }
    }

    fn label_zero(&mut self) {
        let ring = self.layout.ring;
        let is_on_node = !self.layout.space.covers_nothing(Rect::square(ring.at(0.0), 2.0));
        if !is_on_node {
            self.scene.path(Paint::Strong, ring.tick(0.0, BAND_REACH, BAND_REACH + 1.0));
        }
        _ = [BAND_REACH + 8.5, -BAND_REACH - 12.0, -44.0].into_iter().any(|offset| {
            let zero = Text::note(ring.grown(offset).at(0.0), "0").strong();
            let is_free = self.layout.space.covers_nothing(zero.area())
                && !self.layout.nodes.iter().any(|node| node.disc.overlaps(zero.area()));
            is_free.then(|| self.label(zero)).is_some()
        });
    }

    /// Writes each token's number beside it, if the scenario places the tokens.
    fn label_tokens(&mut self, frame: &RangesFrame) {
        if self.layout.has_band {
            for range in frame.ranges.iter().take(MAX_NUMBERS) {
                let Some(number) = frame.number_at(range.end) else { continue };
                _ = [32.0, -32.0].into_iter().any(|offset| {
                    let at = self.layout.ring.grown(offset).at(range.end);
                    self.label_near(Text::note(at, number.to_string()), 20.0)
                });
            }
            return;
        }
        for node in self.layout.nodes.clone().iter().filter(|node| node.has_disc()) {
            if let Some(number) = frame.number_at(node.ideal_turn) {
                self.label_node(node, Text::note(Point::default(), number.to_string()));
            }
        }
    }

    /// Writes a figure with its explanation in the middle of the ring, as far as there is room.
    fn label_middle(&mut self, lines: &[String]) {
        let Some((figure, notes)) = lines.split_first() else { return };
        self.scene.describe(&format!("{}.", lines.join(" ")));
        let top = self.layout.ring.centre.moved(0.0, -9.5 * notes.len() as f64 - 2.0);
        let notes = notes
            .iter()
            .zip(0..)
            .map(|(note, row)| Text::note(top.moved(0.0, 23.0 + 19.0 * f64::from(row)), note));
        let texts: Vec<Text> = std::iter::once(Text::big(top, figure)).chain(notes).collect();
        let fitting_count =
            texts.iter().take_while(|text| self.layout.space.is_free(text.area())).count();
        // A figure is not shown without its meaning.
        for text in texts.into_iter().take(fitting_count).filter(|_| fitting_count > 1) {
            self.label(text);
        }
    }
}

/// Lists the ranges that change their owner, each with its new one.
fn moved_ranges(handover: Option<&Handover>) -> Vec<Range> {
    let transfers = handover.iter().flat_map(|handover| &handover.transfers);
    transfers.map(|range| Range { start: range.start, end: range.end, owner: range.to }).collect()
}

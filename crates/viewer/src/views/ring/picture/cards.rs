//! The places of the cards: in columns beside the ring, or below it.
//!
//! If the cards do not fit, they first shrink to one row. Then equal holders share a card, long values are cut, and at last
//! a count stands for the rest.

use ringside_lab::story::RingDetail;
use ringside_language::text;
use ringside_sorted::sort_by_key;

use super::RingPicture;
use super::card::{Card, CardStyle, Density, ROW_HEIGHT};
use super::geometry::{Span, spread};
use super::votes::Ballot;
use crate::drawing::Point;
use crate::drawing::scene::{GroupRole, Paint, Rect, Size, Text};
use crate::model::ViewModel;

const COLUMN_WIDTH: f64 = 212.0;
/// The least height below the ring: three cards of one row, and the votes.
const LEAST_STACK_HEIGHT: f64 = 122.0;
/// The gap between two cards.
const GAP: f64 = 3.0;
/// The maximum number of cards. More would be too much to read.
const MAX_CARDS: usize = 7;
/// The maximum number of versions on all cards together.
const MAX_VERSIONS: usize = 12;
/// A value that wraps has as many words as this many further versions.
const WRAP_WEIGHT: usize = 3;

/// The parts of a scene for the ring and for the cards. They depend only on its size, so the ring never moves.
pub(super) struct Rooms {
    pub(super) ring: Rect,
    /// The room on the right or below the ring, and then the room on the left if there is one.
    pub(super) cards: Vec<Rect>,
    /// Whether the cards stand below the ring.
    pub(super) is_stacked: bool,
}

impl Rooms {
    /// Divides a scene. Above the bar of Stage, the cards have one wide column, so that no side stays empty.
    pub(super) fn new(size: Size, has_stage_bar: bool) -> Self {
        let Size { width, height } = size;
        let centre = size.centre();
        let stack_height = (height - 0.82 * width).max(LEAST_STACK_HEIGHT);
        if width - COLUMN_WIDTH < (height - stack_height).max(310.0) {
            let ring_height = height - stack_height;
            let stack = Rect::new(
                centre.moved(0.0, ring_height / 2.0),
                width.min(560.0) - 2.0,
                stack_height,
            );
            let ring = Rect::new(centre.moved(0.0, -stack_height / 2.0), width, ring_height);
            return Self { ring, cards: vec![stack], is_stacked: true };
        }
        let has_room_for_two = width - 2.0 * COLUMN_WIDTH >= 0.94 * height;
        let column_count = if has_room_for_two && !has_stage_bar { 2 } else { 1 };
        let widest = COLUMN_WIDTH * if has_stage_bar { 1.5 } else { 1.2 };
        let ring_width = (width - column_count as f64 * COLUMN_WIDTH).min(height + 70.0);
        let column_width = ((width - ring_width) / column_count as f64).min(widest);
        let shift = if column_count == 1 { -column_width / 2.0 } else { 0.0 };
        let ring = Rect::new(centre.moved(shift, 0.0), ring_width, height);
        let column = |sign: f64| {
            Rect::new(
                ring.centre.moved(sign * f64::midpoint(ring_width, column_width), 0.0),
                column_width - 4.0,
                height,
            )
        };
        Self { ring, cards: [1.0, -1.0].map(column)[..column_count].to_vec(), is_stacked: false }
    }
}

fn height_of(cards: &[Card<'_>], style: CardStyle) -> f64 {
    cards.iter().map(|card| card.height(style) + GAP).sum()
}

/// Lists the heights at which a column passes from one side of a partition to another.
fn side_borders(cards: &[Card<'_>], tops: &[f64], style: CardStyle) -> impl Iterator<Item = f64> {
    let pairs = cards.windows(2).zip(tops.windows(2));
    pairs
        .filter(|(pair, _)| pair[0].side.zip(pair[1].side).is_some_and(|(one, other)| one != other))
        .map(move |(pair, tops)| f64::midpoint(tops[0] + pair[0].height(style), tops[1]))
}

/// Counts the versions on some cards, of which a wrapped one counts for more.
fn weight_of(cards: &[Card<'_>], style: CardStyle) -> usize {
    cards
        .iter()
        .map(|card| card.version_count(style) + WRAP_WEIGHT * card.wrapped_count(style))
        .sum()
}

impl<'view> RingPicture<'view> {
    pub(super) fn draw_cards(&mut self, rooms: &Rooms, model: &ViewModel) {
        if self.holders.is_empty() {
            return;
        }
        let shows_stamps = !model.selection.hides(RingDetail::Clocks);
        self.describe_holders(&model.selection.hidden);
        let room = rooms.cards[0];
        let mut style = CardStyle {
            width: room.width,
            density: if rooms.is_stacked { Density::Compact } else { Density::Roomy },
            max_versions: 3,
            shows_stamps,
            shows_times: model.guide.shows_times(),
        };
        let mut cards = self.cards(&model.selection.hidden);
        let mut is_shared = false;
        let mut hidden_count = 0;
        let columns = loop {
            let height = room.height - if hidden_count > 0 { ROW_HEIGHT } else { 0.0 };
            let columns = self.in_columns(&cards, rooms, style);
            if cards.len() <= MAX_CARDS
                && weight_of(&cards, style) <= MAX_VERSIONS
                && columns.iter().all(|column| height_of(column, style) <= height)
            {
                break columns;
            }
            if !style.is_compact() {
                style.density = Density::Compact;
            } else if !is_shared {
                cards = Card::shared(cards);
                is_shared = true;
            } else if style.density != Density::Cut {
                style.density = Density::Cut;
            } else if style.max_versions > 1 {
                style.max_versions = 1;
            } else {
                let least_important =
                    (0..cards.len()).rev().min_by_key(|index| cards[*index].importance());
                hidden_count += cards.remove(least_important.unwrap_or_default()).nodes.len();
            }
        };
        self.place_cards(&columns, rooms, style, hidden_count, model);
    }

    fn place_cards(
        &mut self,
        columns: &[Vec<Card<'_>>],
        rooms: &Rooms,
        style: CardStyle,
        hidden_count: usize,
        model: &ViewModel,
    ) {
        let room = rooms.cards[0];
        let count_height = if hidden_count > 0 { ROW_HEIGHT } else { 0.0 };
        let mut leaders = Vec::new();
        let mut borders = Vec::new();
        let mut ballot = None;
        for (column, room) in columns.iter().zip(&rooms.cards) {
            let top = room.corner().y;
            let tops =
                self.tops(column, style, [top, top + room.height - count_height], rooms.is_stacked);
            borders
                .extend(side_borders(column, &tops, style).map(|y| Point::new(room.corner().x, y)));
            for (card, top) in column.iter().zip(tops) {
                let corner = Point::new(room.corner().x, top);
                self.draw_card(card, style, corner);
                ballot = ballot.or(Ballot::of(card, style, corner, &model.snapshot.motions));
                let heading = Rect::from_left(corner.moved(0.0, 16.0), room.width, 0.0);
                leaders.extend(self.leader(card, heading).map(|ends| (card.nodes[0], ends)));
            }
        }
        // A vote passes over the other cards on its way.
        if let Some(ballot) = ballot {
            self.draw_votes(&ballot);
        }
        self.begin_role("leaders", GroupRole::OfReplicas);
        for start in borders {
            self.scene.line(Paint::Broken, start, start.moved(room.width, 0.0));
        }
        for (node, [from, to]) in leaders.into_iter().filter(|_| !rooms.is_stacked) {
            let start = self.scene.next_shape();
            self.scene.line(Paint::Rule, from, to);
            self.scene.name_since(start, node.to_string());
        }
        if hidden_count > 0 {
            let at = room.centre.moved(0.0, (room.height - ROW_HEIGHT) / 2.0);
            self.scene.text(Text::note(at, text!("+{more} more", more = hidden_count)));
        }
    }

    /// Returns the point on the ring that a card belongs to.
    fn anchor(&self, card: &Card<'_>) -> Point {
        self.layout.node(card.nodes[0]).map_or(self.layout.ring.centre, |node| node.disc.centre)
    }

    /// Puts each card into the nearest column on its node's side of a partition, unless that column is full.
    fn in_columns(
        &self,
        cards: &[Card<'view>],
        rooms: &Rooms,
        style: CardStyle,
    ) -> Vec<Vec<Card<'view>>> {
        let mut columns = vec![Vec::new(); rooms.cards.len()];
        for card in cards {
            let anchor = self.anchor(card);
            let is_across = |room: &Rect| {
                self.layout.boundary().is_some_and(|line| {
                    line.depth(anchor) * line.depth(Point::new(room.centre.x, anchor.y)) < 0.0
                })
            };
            let is_left = match rooms.cards.iter().position(is_across) {
                Some(index) => index == 0,
                None => anchor.x < self.layout.ring.centre.x - 1.0,
            };
            let nearest = usize::from(is_left) % columns.len();
            let is_full = height_of(&columns[nearest], style) + card.height(style) + GAP
                > rooms.cards[0].height;
            let index = (nearest + usize::from(is_full)) % columns.len();
            columns[index].push(card.clone());
        }
        // Two columns follow the preference list around the ring, and a single column follows it from the top.
        let rank = |card: &Card<'_>| match rooms.cards.len() {
            1 => cards.iter().take_while(|other| other.nodes != card.nodes).count(),
            _ => self.anchor(card).y as usize,
        };
        for column in columns.iter_mut().filter(|_| !rooms.is_stacked) {
            // A single column keeps the cards of each data centre together, and any column those of each side.
            sort_by_key(column, |card| {
                let centre = self.layout.node(card.nodes[0]).and_then(|node| node.group?.centre);
                let same_side = cards.iter().filter(|other| other.side == card.side);
                let side_top = same_side.map(|other| self.anchor(other).y as u32).min();
                (centre.filter(|_| rooms.cards.len() == 1), side_top, card.side, rank(card))
            });
        }
        columns
    }

    /// Returns the upper edge of each card in a column, as near to the height of its node as the other cards allow.
    fn tops(
        &self,
        cards: &[Card<'_>],
        style: CardStyle,
        [top, bottom]: [f64; 2],
        is_stacked: bool,
    ) -> Vec<f64> {
        // If possible, every card keeps room for the votes, so that no card moves when a request begins.
        let with_votes = |card: &Card<'_>| card.holding_height(style) + style.votes_height() + GAP;
        let keeps_room = !is_stacked && cards.iter().map(with_votes).sum::<f64>() <= bottom - top;
        let span = |card: &Card<'_>| {
            let length = if keeps_room { with_votes(card) } else { card.height(style) + GAP };
            let ideal_top = if is_stacked { top } else { self.anchor(card).y - 18.0 };
            Span { middle: ideal_top + length / 2.0, length }
        };
        let spans: Vec<Span> = cards.iter().map(span).collect();
        let middles = spread(&spans, top, bottom);
        spans.iter().zip(middles).map(|(span, middle)| middle + (GAP - span.length) / 2.0).collect()
    }

    /// Returns the line from a node to the `heading` of its card, or `None` if it would cross the ring or anything
    /// else.
    fn leader(&mut self, card: &Card<'_>, heading: Rect) -> Option<[Point; 2]> {
        let [node] = card.nodes[..] else { return None };
        let outline = self.layout.node(node)?.outline();
        let end = heading.nearest_to(outline.centre);
        let start = outline.centre.stepped(end, outline.radius + 3.0);
        let centre = self.layout.ring.centre;
        let inner_radius = centre.distance(outline.centre) - outline.radius;
        let space = &mut self.layout.space;
        let spots: Vec<Rect> = (0..12)
            .map(|step| Rect::square(start.towards(end, f64::from(step) / 12.0), 2.0))
            .collect();
        let is_in_the_way = |spot: &Rect| {
            centre.distance(spot.centre) < inner_radius
                || (space.room().contains(*spot) && !space.is_free(*spot))
        };
        if spots.iter().any(is_in_the_way) {
            return None;
        }
        spots.into_iter().for_each(|spot| space.take(spot));
        Some([start, end])
    }
}

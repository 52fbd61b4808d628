//! The picture "All keys": the nodes, a track around them for each replica of a key, and the outer arcs.
//!
//! ```text
//!   centre    hub            tracks       lane          arcs
//!     +     the nodes    | 1 | 2 | 3 |  conflicts   | what fails |
//! ```
//!
//! The hub is the ring of the other pictures, with their nodes and faults.

mod arcs;
mod cards;
mod hub;
mod legend;
mod marks;
mod tracks;

use ringside_lab::views::ring::all_keys::{KeyRange, MAX_TRACKS, Reach};
use ringside_language::text;

use super::cards::Rooms;
use super::{Circle, LayoutInput, RingLayout, RingPicture, top_turn};
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene, Size};
use crate::model::ViewModel;
use crate::state::layout::DisplayMode;
use crate::views::ring::all_keys::AllKeysFrame;
use crate::views::ring::all_keys::outages::OutageWords;

const ARC_WIDTH: f64 = 20.0;
/// The width of the lane between the tracks and the arcs.
const LANE_WIDTH: f64 = 11.0;
/// The least width of a track in which letters do not touch those of the next track.
const LETTERED_TRACK_WIDTH: f64 = 19.0;
const LEAST_HUB_RADIUS: f64 = 66.0;
/// The room at the end of a segment for the name of its node, along the innermost track.
const LETTER_ROOM: f64 = 17.0;
/// With more ranges than this, a range would be thinner than a few pixels, so bins show their shares.
const MAX_DRAWN_RANGES: usize = 400;
const BINS: usize = 180;
/// The height that the cards and the legend get below the ring, at least.
const LEAST_STACK_HEIGHT: f64 = 150.0;
/// The most words in the picture. Optional texts give way to this limit.
const MAX_WORDS: usize = 50;

/// The circles of the picture.
#[derive(Clone, Copy)]
struct Tracks {
    /// The inner edge of the first track.
    hub: Circle,
    count: usize,
    width: f64,
}

impl Tracks {
    fn new(room: Rect, top: f64, n: usize) -> Self {
        let outer = room.width.min(room.height) / 2.0 - 1.0 - ARC_WIDTH - LANE_WIDTH;
        let count = if n > MAX_TRACKS { 1 } else { n };
        // Up to N = 3, a track keeps its place when N changes.
        let usual = (outer / 10.0).max(LETTERED_TRACK_WIDTH);
        let total = (usual * if n > 3 { 3.6 } else { 3.0 }).min(outer - LEAST_HUB_RADIUS).max(18.0);
        let width = if n > MAX_TRACKS { total } else { total / n.max(3) as f64 };
        Self { hub: Circle { centre: room.centre, radius: outer - total, top }, count, width }
    }

    /// Returns the inner edge of a track. The track after the last is the lane.
    fn edge(self, track: usize) -> Circle {
        self.hub.grown(self.width * track as f64)
    }

    fn middle(self, track: usize) -> Circle {
        self.edge(track).grown(self.width / 2.0)
    }

    /// Returns the inner edge of the lane.
    fn lane(self) -> Circle {
        self.edge(self.count)
    }

    /// Returns the inner edge of the arcs.
    fn arcs(self) -> Circle {
        self.lane().grown(LANE_WIDTH)
    }

    /// Returns the track of the replica at a place of the preference list.
    fn of_place(self, place: usize) -> usize {
        place.min(self.count - 1)
    }

    /// Whether a range has room for the names of its nodes.
    fn has_letters(self, range: &KeyRange) -> bool {
        self.width >= 12.0 && range.share() >= self.hub.turns(2.2 * LETTER_ROOM)
    }

    /// Returns the turn at which a key is drawn. The keys of a range move together to leave its letters free.
    fn turn_of_key(self, reach: &Reach, turn: f64) -> f64 {
        match reach.range_at(turn).filter(|range| self.has_letters(range)) {
            Some(range) => {
                let start = range.start + self.hub.turns(4.0);
                let end = range.end - self.hub.turns(LETTER_ROOM);
                start + (end - start) * (turn - range.start).rem_euclid(1.0) / range.share()
            }
            None => turn,
        }
    }
}

/// A stretch of the ring of which a share has some property.
#[derive(Clone, Copy)]
struct Band {
    start: f64,
    end: f64,
    share: f64,
}

/// Lists the stretches whose ranges have a property, to the degree from 0 to 1 that `share_of` gives. Neighbours with
/// the same share are merged. If the ranges are too many to draw, the stretches are bins.
fn bands(ranges: &[KeyRange], share_of: &dyn Fn(&KeyRange) -> f64) -> Vec<Band> {
    let mut bands: Vec<Band> = Vec::new();
    let chunk_length =
        if ranges.len() > MAX_DRAWN_RANGES { ranges.len().div_ceil(BINS) } else { 1 };
    for chunk in ranges.chunks(chunk_length) {
        let start = chunk[0].start;
        let end = chunk[chunk.len() - 1].end;
        let share = match chunk {
            [range] => share_of(range),
            _ => {
                chunk.iter().map(|range| share_of(range) * range.share()).sum::<f64>()
                    / (end - start)
            }
        };
        match bands.last_mut() {
            Some(last) if (last.share - share).abs() < 1e-9 => last.end = end,
            _ => bands.push(Band { start, end, share }),
        }
    }
    bands.retain(|band| band.share > 0.0);
    bands
}

/// Returns the tint of a side's nodes and segments.
const fn side_paint(side: usize) -> Paint {
    match side {
        0 => Paint::FirstSide,
        1 => Paint::SecondSide,
        _ => Paint::OtherSides,
    }
}

fn word_count(text: &str) -> usize {
    text.split(' ')
        .filter(|word| word.chars().filter(|letter| letter.is_alphabetic()).count() > 1)
        .count()
}

/// The picture that is being drawn.
struct AllKeysPicture<'view> {
    ring: RingPicture<'view>,
    keys: &'view AllKeysFrame,
    tracks: Tracks,
    words: OutageWords<'view>,
}

impl AllKeysPicture<'_> {
    /// Whether a text would keep the picture within [`MAX_WORDS`], with `spare` words left for later texts.
    fn has_words_for(&self, text: &str, spare: usize) -> bool {
        let scene = &self.ring.scene;
        let texts = scene.texts().map(|(text, _)| text).chain(scene.texts_on_paths());
        texts.map(|text| word_count(&text.content)).sum::<usize>() + word_count(text) + spare
            <= MAX_WORDS
    }
}

/// The parts of the scene for the ring, the cards and the legend.
struct Areas {
    ring: Rect,
    cards: Rect,
    /// The legend's own column, or `None` if it follows the cards.
    legend: Option<Rect>,
    is_stacked: bool,
}

impl Areas {
    fn new(size: Size) -> Self {
        let rooms = Rooms::new(size);
        if !rooms.is_stacked {
            let legend = rooms.cards.get(1).copied();
            return Self { ring: rooms.ring, cards: rooms.cards[0], legend, is_stacked: false };
        }
        let ring_height = (size.height - LEAST_STACK_HEIGHT).min(size.width);
        let margin = (size.width - 560.0).max(0.0) / 2.0 + 1.0;
        Self {
            ring: Rect::new(
                Point::new(size.width / 2.0, ring_height / 2.0),
                size.width,
                ring_height,
            ),
            cards: Rect::between([margin, size.width - margin], [ring_height + 2.0, size.height]),
            legend: None,
            is_stacked: true,
        }
    }
}

pub(crate) fn draw(keys: &AllKeysFrame, model: &ViewModel, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let snapshot = &model.snapshot;
    let frame = &snapshot.frame;
    let areas = Areas::new(size);
    let tracks = Tracks::new(areas.ring, top_turn(&model.scenario), frame.quorum.n().into());
    let selection = &model.selection;
    let mut named_nodes = [&selection.nodes[..], &selection.highlighted[..]].concat();
    named_nodes.extend(selection.inspected);
    let highlighted = named_nodes.clone();
    let unwell = frame.nodes.iter().filter(|node| crate::format::node_state(node).is_some());
    named_nodes.extend(unwell.map(|node| node.id).take(6));
    let is_large = model.presentation == DisplayMode::Stage || snapshot.has_second_window;
    let mut layout = RingLayout::new(&LayoutInput {
        named_nodes: &named_nodes,
        hub_radius: Some(tracks.hub.radius),
        has_large_names: is_large && tracks.hub.radius >= 120.0,
        dragged_line: snapshot.dragged_partition_line,
        ..LayoutInput::new(&model.scenario, &snapshot.ring, areas.ring, &[])
    });
    let reach = (tracks.arcs().radius + ARC_WIDTH - tracks.hub.radius) / 2.0;
    layout.space.take_track(tracks.hub.grown(reach), reach + 1.0);
    scene.describe(&text!("A ring of {nodes} nodes.", nodes = layout.nodes.len()));
    let marks = &snapshot.value_marks;
    let mut picture = AllKeysPicture {
        ring: RingPicture {
            scene: &mut scene,
            layout,
            frame,
            ring: &snapshot.ring,
            marks,
            holders: &[],
        },
        keys,
        tracks,
        words: OutageWords { frame, sides: &snapshot.ring.topology.sides },
    };
    let exchanges = picture.shown_exchanges();
    picture.draw_segments();
    picture.draw_keys();
    picture.draw_outlines(&exchanges, selection.pointed.or(selection.inspected));
    picture.draw_hub(model, &highlighted);
    let below_cards = picture.draw_cards(&areas);
    let unlabelled = picture.draw_arcs(&exchanges);
    picture.draw_letters();
    picture.label_states();
    picture.draw_legend(areas.legend.unwrap_or(below_cards), unlabelled);
    picture.label_hub();
    picture.ring.finish();
    scene
}

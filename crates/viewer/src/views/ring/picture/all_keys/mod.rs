//! The picture "All keys": the ring of "One key", with a band that says who can use each range.
//!
//! ```text
//!   centre     hub          lane            band          circles
//!     +     arrows, hints | stale ticks | who can use | the replicas
//! ```
//!
//! The nodes stand on the band, or inside the lane if they have several tokens.

mod band;
mod cards;
mod legend;
mod marks;
mod nodes;

use std::rc::Rc;

use ringside_lab::story::Detail;
use ringside_lab::views::ring::all_keys::Access;
use ringside_language::text;

use super::{Circle, LayoutInput, RingLayout, RingPicture};
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene, Size};
use crate::model::ViewModel;
use crate::views::ring::all_keys::{AllKeysFrame, RangeWords};

/// The radius of the small circle that stands for a range's replica.
const REPLICA_RADIUS: f64 = 11.0;
/// The height that the cards and the counts need below the ring.
const STACK_HEIGHT: f64 = 118.0;
/// The further height for the legend of a band whose words do not fit.
const LEGEND_HEIGHT: f64 = 40.0;
/// With more ranges than this, a small ring has no room for their words.
const MAX_WORDED_RANGES: usize = 6;
/// The most words in the picture. Optional texts give way to this limit.
const MAX_WORDS: usize = 50;

/// The band of the ranges, and the lane inside it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Band {
    /// The middle of the band.
    circle: Circle,
    width: f64,
    /// The length of the longest stack of ticks.
    lane_width: f64,
}

impl Band {
    fn new(layout: &RingLayout, room: Rect) -> Self {
        if layout.has_band {
            return Self { circle: layout.ring.grown(13.0), width: 24.0, lane_width: 20.0 };
        }
        let margin = room.width.min(room.height) / 2.0 - 1.0 - layout.ring.radius;
        let width = (2.0 * (margin - 2.0 * REPLICA_RADIUS - 2.0)).clamp(22.0, 32.0);
        Self { circle: layout.ring, width, lane_width: (layout.ring.radius / 6.0).min(30.0) }
    }

    fn inner(self) -> Circle {
        self.circle.grown(-self.width / 2.0)
    }

    fn outer(self) -> Circle {
        self.circle.grown(self.width / 2.0)
    }

    /// Returns the turn of a point, if the point lies on the band.
    pub fn turn_at(self, point: Point) -> Option<f64> {
        let Circle { centre, radius, top } = self.circle;
        let angle = libm::atan2(point.x - centre.x, centre.y - point.y);
        ((point.distance(centre) - radius).abs() <= self.width / 2.0)
            .then_some(top + angle / std::f64::consts::TAU)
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
    band: Band,
    words: RangeWords<'view>,
}

impl AllKeysPicture<'_> {
    /// Returns the number of words that the picture can still take.
    fn spare_words(&self) -> usize {
        let scene = &self.ring.scene;
        let texts = scene.texts().map(|(text, _)| text).chain(scene.texts_on_paths());
        MAX_WORDS.saturating_sub(texts.map(|text| word_count(&text.content)).sum())
    }

    /// Returns the fill of what belongs to a side. Only the two sides of a simple partition have tints.
    fn fill_of_side(&self, side: usize) -> Paint {
        match (self.words.sides.len(), side) {
            (2, 0) => Paint::FirstSide,
            (2, _) => Paint::SecondSide,
            _ => Paint::Surface,
        }
    }
}

/// The least width of the cards beside the ring, and their least height below it.
const COLUMN_WIDTH: f64 = 212.0;
const LEAST_STACK_HEIGHT: f64 = 122.0;

/// The parts of the scene for the ring, and for the cards with the legend.
#[derive(Clone, Copy)]
struct Areas {
    ring: Rect,
    cards: Rect,
    is_stacked: bool,
}

impl Areas {
    /// Puts the cards on the right of the ring, or below it in a narrow scene. The ring stands in the middle if there is
    /// room, except above the bar of Stage, where the cards are wider.
    fn new(size: Size, has_stage_bar: bool, range_count: usize) -> Self {
        let Size { width, height } = size;
        let stack_height = (height - 0.82 * width).max(LEAST_STACK_HEIGHT);
        if width - COLUMN_WIDTH < (height - stack_height).max(310.0) {
            let legend_height = if range_count > MAX_WORDED_RANGES { LEGEND_HEIGHT } else { 0.0 };
            let top = height - stack_height.max(STACK_HEIGHT + legend_height);
            let margin = (width - width.min(560.0)) / 2.0 + 1.0;
            return Self {
                ring: Rect::between([0.0, width], [0.0, top]),
                cards: Rect::between([margin, width - margin], [top, height]),
                is_stacked: true,
            };
        }
        let is_centred = width - 2.0 * COLUMN_WIDTH >= 0.94 * height && !has_stage_bar;
        let side_count = if is_centred { 2.0 } else { 1.0 };
        let widest = COLUMN_WIDTH * if has_stage_bar { 1.5 } else { 1.2 };
        let ring_width = (width - side_count * COLUMN_WIDTH).min(height + 70.0);
        let column_width = ((width - ring_width) / side_count).min(widest);
        let centre = size.centre().moved(if is_centred { 0.0 } else { -column_width / 2.0 }, 0.0);
        let column = centre.moved(f64::midpoint(ring_width, column_width), 0.0);
        Self {
            ring: Rect::new(centre, ring_width, height),
            cards: Rect::new(column, column_width - 4.0, height),
            is_stacked: false,
        }
    }
}

pub(crate) fn draw(keys: &AllKeysFrame, model: &ViewModel, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let snapshot = &model.snapshot;
    let ranges = &keys.reach.ranges;
    let areas = Areas::new(size, model.stage.has_wide_picture(), ranges.len());
    let selection = &model.selection;
    let mut outlined = [&selection.nodes[..], &selection.outlined[..]].concat();
    outlined.extend(selection.inspected);
    let has_words = ranges.iter().any(|range| range.access != Access::Unmarked);
    let mut stalest = nodes::stalest(keys);
    // In a partition, the band and the cards lead.
    stalest.retain(|(node, _)| {
        !selection.hides(Detail::Counts)
            && snapshot.sides.is_empty()
            && (!has_words || !snapshot.frame.nodes[node.index()].up)
    });
    let mut layout = RingLayout::new(&LayoutInput {
        named_nodes: &nodes::named(&snapshot.frame, &outlined, &stalest),
        shows_tokens: true,
        has_wide_band: true,
        has_large_names: model.stage.has_large_names(),
        dragged_line: snapshot.dragged_partition_line,
        ..LayoutInput::new(&model.scenario, &snapshot.ring, areas.ring, &[])
    });
    let band = Band::new(&layout, areas.ring);
    let taken_width = band.width + band.lane_width + 2.0;
    layout.space.take_track(band.outer().grown(-taken_width / 2.0), taken_width / 2.0);
    scene.describe(&text!("A ring of {nodes} nodes.", nodes = layout.nodes.len()));
    scene.band = Some((band, Rc::clone(&keys.reach)));
    let mut picture = AllKeysPicture {
        ring: RingPicture {
            scene: &mut scene,
            layout,
            frame: &snapshot.frame,
            ring: &snapshot.ring,
            marks: &snapshot.value_marks,
            holders: &[],
        },
        keys,
        band,
        words: RangeWords::new(snapshot),
    };
    let pointed = selection.pointed_range.and_then(|index| ranges.get(index));
    picture.draw_band(pointed);
    picture.draw_faults();
    if !selection.hides(Detail::Ticks) {
        picture.draw_keys();
    }
    picture.draw_transfers();
    picture.draw_nodes(&outlined);
    let has_replicas = !selection.hides(Detail::ReplicaCircles) && picture.draw_replicas();
    let below_cards = picture.draw_cards(areas);
    let has_counts = !selection.hides(Detail::Counts);
    let below_counts =
        if has_counts { picture.draw_counts(below_cards, areas.is_stacked) } else { below_cards };
    picture.ring.label_groups(model);
    let mut entries = picture.label_band();
    picture.label_nodes(&stalest);
    entries.extend(picture.label_hub());
    entries.extend(has_replicas.then(legend::Entry::of_replica));
    picture.draw_legend(below_counts, &entries);
    if let Some(range) = pointed {
        picture.draw_pointed_range(range);
    }
    picture.ring.finish();
    scene
}

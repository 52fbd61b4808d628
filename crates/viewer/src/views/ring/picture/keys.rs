//! The selected key with its label, and the dots of other keys.

use ringside_lab::story::Detail;
use ringside_lab::views::ring::ranges::KeyPoint;
use ringside_language::text;

use super::layout::KEY_RADIUS;
use super::space::areas_around;
use super::track::WALK_OFFSET;
use super::{Circle, RingLayout, RingPicture};
use crate::drawing::scene::{GroupRole, Paint, Rect, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::state::selection::Selection;

const DOT_RADIUS: f64 = 4.0;
/// With more dots than this, none has its name beside it.
const MAX_NAMED_KEYS: usize = 16;
/// The distance by which the key's label may move before it is shortened.
const NEAR: f64 = 70.0;
const LABEL_HEIGHT: f64 = 20.0;

/// The dot of a key that is not selected.
#[derive(Clone, Debug, PartialEq)]
pub struct KeyDot {
    /// The key.
    pub key: String,
    /// The centre of the dot.
    pub at: Point,
}

impl RingLayout {
    pub(super) fn key_circle(&self) -> Circle {
        self.ring.grown(if self.has_band { WALK_OFFSET } else { 0.0 })
    }
}

impl RingPicture<'_> {
    /// Draws the keys. A dot is filled and red if the key's replicas disagree.
    pub(super) fn draw_keys(
        &mut self,
        selection: &Selection,
        sample: &[KeyPoint],
        key_number: Option<i64>,
    ) {
        let sample = if selection.hides(Detail::OtherKeys) { &[] } else { sample };
        let circle = self.layout.key_circle();
        let selected = self.frame.key.as_ref();
        self.begin_layer("other keys");
        let mut agreeing = String::new();
        let mut disagreeing = String::new();
        for point in sample.iter().filter(|point| selected.is_none_or(|key| key.key != point.key)) {
            let at = circle.at(point.position);
            if self.layout.space.covers_nothing(Rect::square(at, DOT_RADIUS)) {
                let path = if point.stands_out { &mut disagreeing } else { &mut agreeing };
                path.extend(["M", &svg_point(at), "m-4 0a4 4 0 0 0 8 0a4 4 0 0 0-8 0"]);
                self.layout.key_dots.push(KeyDot { key: point.key.clone(), at });
            }
        }
        self.scene.path(Paint::Plain, agreeing);
        self.scene.path(Paint::BadInk, disagreeing);
        self.begin_role("key", GroupRole::Key);
        if let Some(key) = selected.filter(|_| !selection.hides(Detail::Key)) {
            self.draw_selected_key(&key.key, key.position, key_number);
        }
    }

    pub(super) fn draw_selected_key(&mut self, key: &str, turn: f64, number: Option<i64>) {
        let circle = self.layout.key_circle();
        let dot = Circle::new(circle.at(turn), KEY_RADIUS);
        self.scene.circle(Paint::Ink, dot.centre, dot.radius);
        self.layout.space.take_disc(dot);
        let [long, short] = [130.0, 60.0].map(|width| {
            let name = text!("“{key}”", key = TextStyle::Note.fit(key, width));
            number.map_or_else(|| name.clone(), |number| format!("{name}: {number}"))
        });
        let whole = text!("key {key}", key = long);
        let space = &self.layout.space;
        // The label stands on the side of the dot that the nodes' labels or the tokens leave free.
        let offset = if self.layout.has_band { 20.0 } else { -22.0 };
        let area_for = |words: &String| {
            Rect::new(
                circle.grown(offset).at(turn),
                TextStyle::Note.width(words) + 4.0,
                LABEL_HEIGHT,
            )
        };
        let free = [(&whole, NEAR), (&long, NEAR), (&whole, 2.0 * NEAR)].into_iter().find_map(
            |(words, reach)| Some((words, space.nearest(area_for(words), reach, &|_| true)?)),
        );
        let over_lines = || {
            let mut areas = areas_around(area_for(&short), space.room().width);
            Some((&short, areas.find(|area| self.layout.has_room_for(*area))?))
        };
        let Some((words, area)) = free.or_else(over_lines) else { return };
        let end = area.nearest_to(dot.centre);
        if end.distance(dot.centre) > 36.0 {
            self.scene.line(Paint::Line, dot.centre.stepped(end, KEY_RADIUS), end);
        }
        if !space.is_free(area) {
            self.scene.rect(Paint::Paper, area, 4.0);
        }
        self.label(Text::note(area.centre, words));
    }

    /// Names the other keys, if they are few and no request needs the room.
    pub(super) fn label_keys(&mut self) {
        let most_named = if self.layout.has_band { MAX_NAMED_KEYS / 4 } else { MAX_NAMED_KEYS };
        if self.ring.shows_quorums
            || !self.ring.trail.is_empty()
            || self.layout.key_dots.len() > most_named
        {
            return;
        }
        let dots = self.layout.key_dots.clone();
        // A name among dots that stand close together would not tell which dot it means.
        let stands_alone = |dot: &&KeyDot| {
            dots.iter().filter(|other| other.at.distance(dot.at) < LABEL_HEIGHT).count() == 1
        };
        for dot in dots.iter().filter(stands_alone) {
            let at = dot.at.stepped(self.layout.ring.centre, 22.0);
            self.label_near(Text::note(at, TextStyle::Note.fit(&dot.key, 70.0)), 24.0);
        }
    }
}

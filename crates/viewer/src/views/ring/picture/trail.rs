//! The arrows that messages leave on the ring: dark if they counted, grey if not, and red up to a cross if they were lost.

use ringside_lab::views::ring::{Arrow, Fate};
use ringside_lab::{ClientId, Endpoint, Loss, MessageKind};
use ringside_language::text;

use super::RingPicture;
use super::line::{Line, borrowed};
use crate::drawing::scene::{Align, GroupRole, Paint, Rect, TextStyle, sized_arrow_head};
use crate::drawing::{Curve, Point, svg_point};
use crate::format;

/// The maximum number of arrows that are drawn.
const MAX_ARROWS: usize = 24;
/// The maximum number of arrows that have the same words.
const MAX_REPEATS: usize = 2;
/// The words that the arrows leave to the quorums and the faults.
const RESERVED_WORDS: usize = 7;
const LABEL_HEIGHT: f64 = 24.0;
/// The places that a label tries, as fractions of its arrow.
const LABEL_PLACES: [f64; 7] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74];
/// The length of an arrow that its label leaves visible.
const VISIBLE_LENGTH: f64 = 34.0;

/// An arrow with the part of its route that it has travelled.
pub(crate) struct DrawnArrow<'view> {
    arrow: &'view Arrow,
    curve: Curve,
}

impl<'view> RingPicture<'view> {
    /// Draws the arrows without their labels, the dark ones last.
    pub(crate) fn draw_arrows(&mut self, trail: &'view [Arrow]) -> Vec<DrawnArrow<'view>> {
        let counted = trail.iter().filter(|arrow| arrow.fate == Fate::Counted);
        let arrows = counted.chain(trail.iter().filter(|arrow| arrow.fate != Fate::Counted));
        let routed = arrows.filter_map(|arrow| {
            let route = self.layout.route(arrow.kind, arrow.from, arrow.to)?;
            Some(DrawnArrow { arrow, curve: route.until(self.travelled(arrow.fate, route)) })
        });
        let drawn: Vec<DrawnArrow<'view>> = routed.take(MAX_ARROWS).collect();
        for &DrawnArrow { arrow, curve } in drawn.iter().rev() {
            self.begin_arrow("arrow", arrow);
            let [_, control_point, tip] = curve.0;
            let (line, head, head_length) = match arrow.fate {
                Fate::Counted => (Paint::Thick, Paint::Ink, 16.0),
                Fate::Uncounted => (Paint::Uncounted, Paint::Grey, 12.0),
                Fate::Lost(_) => {
                    self.scene.path(Paint::Lost, curve.path());
                    self.scene
                        .path(Paint::Bad, format!("M{}m-8-8l16 16m0-16l-16 16", svg_point(tip)));
                    continue;
                }
            };
            let shaft = curve.until((1.0 - 0.8 * head_length / curve.length()).max(0.1));
            self.scene.path(line, shaft.path());
            self.scene.path(head, sized_arrow_head(control_point, tip, head_length));
        }
        drawn
    }

    /// Returns the fraction of its route that a message has travelled.
    fn travelled(&self, fate: Fate, route: Curve) -> f64 {
        let crossing = self.layout.boundary().and_then(|line| {
            let side = line.depth(route.0[0]);
            let step = route.points(50).position(|point| line.depth(point) * side <= 0.0)?;
            Some(step as f64 / 50.0)
        });
        match fate {
            Fate::Counted | Fate::Uncounted => 1.0,
            Fate::Lost(Loss::Cut) => crossing.unwrap_or(0.5),
            Fate::Lost(Loss::Down | Loss::Full) => (1.0 - 14.0 / route.length()).max(0.5),
            Fate::Lost(Loss::Chance | Loss::Dropped) => 0.6,
        }
    }

    /// Begins a group that stays bright with the node or the person at an arrow's far end from the coordinator.
    fn begin_arrow(&mut self, name: &str, arrow: &Arrow) {
        let [from, to] = [arrow.from, arrow.to].map(format::endpoint_name);
        self.begin_role(&format!("{name} {from} to {to}"), GroupRole::OfReplicas);
        let answer = self.ring.answer.as_ref();
        let coordinator = answer.and_then(|answer| answer.coordinator).map(Endpoint::Node);
        for end in [arrow.from, arrow.to].into_iter().filter(|end| Some(*end) != coordinator) {
            self.scene.brighten_with(format::endpoint_name(end));
        }
    }

    /// Keeps later labels off the arrows, and off the way of a request that has just begun.
    pub(crate) fn take_arrows(&mut self, drawn: &[DrawnArrow<'_>]) {
        for DrawnArrow { arrow, curve } in drawn {
            self.layout.space.take_curve(*curve);
            if matches!(arrow.fate, Fate::Lost(_)) {
                self.layout.space.take(Rect::square(curve.0[2], 18.0));
            }
        }
        let answer = self.ring.answer.as_ref().filter(|_| drawn.is_empty());
        if let Some(answer) = answer
            && let Some(node) = answer.near.map(Endpoint::Node)
            && let Some(route) = self.layout.route(
                MessageKind::Request,
                Endpoint::Client(ClientId::of(answer.request)),
                node,
            )
        {
            self.layout.space.take_curve(route);
        }
    }

    /// Writes on each arrow what it has carried, as far as there is room.
    pub(crate) fn label_arrows(&mut self, drawn: &[DrawnArrow<'_>]) {
        let mut words_left = self.words_left().saturating_sub(RESERVED_WORDS);
        for (index, &DrawnArrow { arrow, curve }) in drawn.iter().enumerate() {
            let repeats = drawn[..index].iter().filter(|other| other.arrow.words == arrow.words);
            let words =
                if repeats.count() < MAX_REPEATS || arrow.words == "#" { &arrow.words } else { "" };
            let values = match arrow.values.as_deref() {
                Some([]) => Line::new(TextStyle::Note, text!("nothing")),
                values => Line::default().marks(&borrowed(values.unwrap_or_default())),
            };
            let style =
                if arrow.fate == Fate::Counted { TextStyle::StrongNote } else { TextStyle::Note };
            let whole = match arrow.values.as_deref() {
                Some([]) if !words.is_empty() => {
                    Line::new(style, &format!("{words}:")).followed_by(values.clone())
                }
                _ => values.clone().words(style, words),
            };
            let forms = [whole.bad_if(matches!(arrow.fate, Fate::Lost(_))), values];
            let mut placed = forms
                .iter()
                .filter(|form| !form.is_empty() && form.word_count() <= words_left)
                .filter_map(|form| Some((form, self.place_on_arrow(curve, form.width(), drawn)?)));
            let Some((form, area)) = placed.next() else { continue };
            words_left -= form.word_count();
            self.layout.space.take(area);
            self.begin_arrow("arrow label", arrow);
            let paint = if arrow.fate == Fate::Counted { Paint::Sign } else { Paint::Plain };
            self.scene.rect(paint, area, LABEL_HEIGHT / 2.0);
            form.draw(self.scene, self.marks, area.centre, Align::Middle);
        }
    }

    /// Finds a place on an arrow, or beside a short one. It covers other arrows only if it must.
    fn place_on_arrow(&self, curve: Curve, width: f64, all: &[DrawnArrow<'_>]) -> Option<Rect> {
        let [start, _, end] = curve.0;
        let size =
            Rect::new(Point::default(), (width + 12.0).max(LABEL_HEIGHT + 2.0), LABEL_HEIGHT);
        let along = start.direction_to(end);
        let covered = (size.width / along.x.abs()).min(size.height / along.y.abs());
        let reach = f64::midpoint(along.y.abs() * size.width, along.x.abs() * size.height) + 2.0;
        let is_long = curve.length() >= covered + VISIBLE_LENGTH;
        let offsets = if is_long { &[0.0, reach, -reach][..] } else { &[reach, -reach] };
        let places = offsets.iter().flat_map(|offset| {
            LABEL_PLACES
                .map(|fraction| size.moved(curve.at(fraction).beside([start, end], *offset)))
        });
        let holds = |area: Rect, point: Point| area.contains(Rect::square(point, 0.0));
        let is_on_head =
            |area: Rect| all.iter().any(|other| holds(area.grown(12.0), other.curve.0[2]));
        let mut places =
            places.filter(|area| self.layout.has_room_for(*area) && !is_on_head(*area));
        let is_alone = |area: &Rect| {
            let mut others = all.iter().filter(|other| other.curve.0 != curve.0);
            !others.any(|other| other.curve.points(24).any(|point| holds(area.grown(2.0), point)))
        };
        places.clone().find(is_alone).or_else(|| places.next())
    }

    /// Tells a screen reader of the losses and the repairs. The votes and the quorums say the rest.
    pub(super) fn describe_trail(&mut self) {
        for arrow in self.ring.trail.iter().take(MAX_ARROWS) {
            let is_repair = matches!(
                arrow.kind,
                MessageKind::Repair | MessageKind::HandOff | MessageKind::TreeVersions
            );
            let [from, to] = [arrow.from, arrow.to].map(format::endpoint_name);
            if matches!(arrow.fate, Fate::Lost(_)) {
                let kind = format::kind_name(arrow.kind);
                self.scene.describe(&text!("Lost from {from} to {to}: {kind}."));
            } else if is_repair {
                self.scene.describe(&text!("From {from} to {to}: {what}.", what = arrow.words));
            }
        }
    }
}

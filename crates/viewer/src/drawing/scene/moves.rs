//! How the groups of a scene move during a [`Motion`](crate::state::motion::Motion).
//!
//! A scene is always laid out as its still picture. A motion only adds moves to its groups, and some passing groups. Every
//! move leads to the still picture, so each frame is a function of the scene and of the motion's progress.

use super::{Scene, ShapeGroup};
use crate::drawing::Point;

/// A stretch of a motion, in milliseconds on the clock of the motions.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Beat {
    pub(crate) start_ms: f64,
    pub(crate) length_ms: f64,
}

impl Beat {
    pub(crate) const fn new(start_ms: f64, length_ms: f64) -> Self {
        Self { start_ms, length_ms }
    }

    /// Returns a beat without a duration, in which one text replaces another.
    pub(crate) const fn at(start_ms: f64) -> Self {
        Self::new(start_ms, 0.001)
    }

    pub(crate) const fn delayed(self, by_ms: f64) -> Self {
        Self::new(self.start_ms + by_ms, self.length_ms)
    }

    pub(crate) const fn end_ms(self) -> f64 {
        self.start_ms + self.length_ms
    }
}

/// What a group does during a beat. Before the beat, the group waits in the move's first pose.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Move {
    Appear,
    /// Only for a passing group.
    Vanish,
    /// The group comes from this offset.
    SlideFrom(Point),
    /// The group grows or shrinks from this scale, around its origin.
    ScaleFrom(f64),
    /// The drawn part of its lines changes evenly from one length to another.
    Trace([f64; 2]),
}

impl Move {
    /// Returns the move of a group whose point `to` comes from the point `from`.
    pub(crate) const fn slide(from: Point, to: Point) -> Self {
        Self::SlideFrom(from.moved(-to.x, -to.y))
    }
}

/// How a group is drawn in one frame, compared with the still picture.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pose {
    pub offset: Point,
    pub scale: f64,
    pub opacity: f64,
    /// The length up to which its lines are drawn, or `None` if they are whole.
    pub traced_length: Option<f64>,
}

impl Pose {
    pub const STILL: Self =
        Self { offset: Point::new(0.0, 0.0), scale: 1.0, opacity: 1.0, traced_length: None };
}

impl ShapeGroup {
    /// Returns the group's pose after a motion has played for `elapsed_ms`, or `None` if the group does not move.
    pub fn pose_at(&self, elapsed_ms: f64) -> Option<Pose> {
        let mut pose = Pose::STILL;
        for (change, beat) in &self.moves {
            let share = ((elapsed_ms - beat.start_ms) / beat.length_ms).clamp(0.0, 1.0);
            let eased = share * share * (3.0 - 2.0 * share);
            match *change {
                Move::Appear => pose.opacity *= eased,
                Move::Vanish => pose.opacity *= 1.0 - eased,
                Move::SlideFrom(offset) => pose.offset = offset.towards(Point::default(), eased),
                Move::ScaleFrom(scale) => pose.scale = 1.0 + (scale - 1.0) * (1.0 - eased),
                Move::Trace([from, to]) if share < 1.0 || self.is_passing => {
                    pose.traced_length = Some(from + (to - from) * share);
                }
                Move::Trace(_) => {}
            }
        }
        (!self.moves.is_empty()).then_some(pose)
    }
}

impl Scene {
    /// Begins a group that only a motion shows. One of its moves must make it vanish.
    pub(crate) fn begin_passing_group(&mut self, origin: Point, moves: Vec<(Move, Beat)>) {
        let key = format!("passing {}", self.groups.len());
        self.groups.push(ShapeGroup {
            key,
            origin,
            is_passing: true,
            moves,
            ..ShapeGroup::default()
        });
    }

    /// Adds a move to the group that is being drawn.
    pub(crate) fn add_move(&mut self, change: Move, beat: Beat) {
        self.current_group().moves.push((change, beat));
    }

    /// Moves the group that is being drawn behind the first group that `is_above` accepts.
    pub(crate) fn lower_group(&mut self, is_above: &dyn Fn(&ShapeGroup) -> bool) {
        if let Some(index) = self.groups.iter().position(is_above) {
            self.groups[index..].rotate_right(1);
        }
    }

    /// Lets the groups come from their places in an earlier picture. A group that looks different there changes halfway.
    pub(crate) fn continue_from(&mut self, earlier: Self, beat: Beat) {
        let first_half = Beat::new(beat.start_ms, beat.length_ms / 2.0);
        let halfway = Beat::at(first_half.end_ms());
        for group in &mut self.groups {
            if earlier.groups.iter().all(|old| old.key != group.key) {
                group.moves.push((Move::Appear, first_half.delayed(beat.length_ms)));
            }
        }
        for mut old in earlier.groups {
            let index = self.groups.iter().position(|group| group.key == old.key);
            if let Some(group) = index.map(|index| &mut self.groups[index]) {
                let slide = (Move::slide(old.origin, group.origin), beat);
                group.moves.push(slide);
                if group.shapes == old.shapes {
                    continue;
                }
                group.moves.push((Move::Appear, halfway));
                old.origin = group.origin;
                old.moves = vec![slide, (Move::Vanish, halfway)];
            } else {
                old.moves = vec![(Move::Vanish, first_half)];
            }
            old.key.insert_str(0, "earlier ");
            old.is_passing = true;
            self.groups.insert(index.unwrap_or(self.groups.len()), old);
        }
    }
}

//! How the groups of a scene move during a [`Motion`](crate::state::motion::Motion).
//!
//! A scene is always laid out as its still picture. A motion only adds moves to its groups, and some passing groups. Every
//! move leads to the still picture, so each frame is a function of the scene and of the motion's progress.

use super::ShapeGroup;
use crate::drawing::Point;

/// A stretch of a motion, in milliseconds from its beginning.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Beat {
    pub(crate) start_ms: f64,
    pub(crate) length_ms: f64,
}

impl Beat {
    pub(crate) const fn new(start_ms: f64, length_ms: f64) -> Self {
        Self { start_ms, length_ms }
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

//! How the groups of a scene move during a [`Motion`](crate::state::motion::Motion).
//!
//! A scene is always laid out as its still picture. A motion only adds moves to its groups, and some passing groups. Every
//! move leads to the still picture, so each frame is a function of the scene and of the motion's progress.

use ringside_lab::NodeId;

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

    /// Returns one of `count` equal parts.
    pub(crate) const fn part(self, index: usize, count: usize) -> Self {
        let length_ms = self.length_ms / count as f64;
        Self::new(self.start_ms + index as f64 * length_ms, length_ms)
    }
}

/// What a group stands for, if a motion has to find it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GroupRole {
    Track,
    /// The label of the selected key.
    Key,
    WalkArc,
    WalkHead,
    /// The arc from the last replica to the fallbacks.
    WalkOn,
    /// The number that the walk gives to a replica.
    Count(NodeId),
    Node(NodeId),
    Label(NodeId),
    /// The area of a quorum, or its name.
    Quorum,
    /// Anything else that shows which nodes are the replicas.
    OfReplicas,
    MovedRanges,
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
    /// The drawn part of its lines changes evenly from one length to another. A later trace takes over when it begins.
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
        let mut length = None;
        for (change, beat) in &self.moves {
            let share = ((elapsed_ms - beat.start_ms) / beat.length_ms).clamp(0.0, 1.0);
            let eased = share * share * (3.0 - 2.0 * share);
            match *change {
                Move::Appear => pose.opacity *= eased,
                Move::Vanish => pose.opacity *= 1.0 - eased,
                Move::SlideFrom(offset) => pose.offset = offset.towards(Point::default(), eased),
                Move::ScaleFrom(scale) => pose.scale = 1.0 + (scale - 1.0) * (1.0 - eased),
                Move::Trace([from, to]) if length.is_none() || elapsed_ms >= beat.start_ms => {
                    length = Some(from + (to - from) * share);
                }
                Move::Trace(_) => {}
            }
        }
        let is_tracing = |(change, beat): &(Move, Beat)| {
            matches!(change, Move::Trace(_)) && elapsed_ms < beat.end_ms()
        };
        pose.traced_length =
            length.filter(|_| self.is_passing || self.moves.iter().any(is_tracing));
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

    /// Lets a motion find the group that is being drawn.
    pub(crate) fn set_role(&mut self, role: GroupRole) {
        self.current_group().role = Some(role);
    }

    /// Returns the group with a role. A small picture, or a question, leaves some out.
    pub(crate) fn group_mut(&mut self, role: GroupRole) -> Option<&mut ShapeGroup> {
        self.groups.iter_mut().find(|group| group.role == Some(role))
    }

    /// Adds a move to the group with a role, if the picture has it.
    pub(crate) fn add_move_to(&mut self, role: GroupRole, change: Move, beat: Beat) {
        if let Some(group) = self.group_mut(role) {
            group.moves.push((change, beat));
        }
    }

    /// Moves the group that is being drawn behind the first group that `is_above` accepts.
    pub(crate) fn lower_group(&mut self, is_above: &dyn Fn(&ShapeGroup) -> bool) {
        if let Some(index) = self.groups.iter().position(is_above) {
            self.groups[index..].rotate_right(1);
        }
    }

    /// Lets the groups come from their places in an earlier picture. A group that looks different there changes halfway,
    /// and one that has become pale fades during `fading`.
    pub(crate) fn continue_from(&mut self, earlier: Self, beat: Beat, fading: Beat) {
        let was_bright = |group: &ShapeGroup| {
            earlier.groups.iter().any(|old| old.key == group.key && !old.is_faded)
        };
        let paled = self.groups.iter().filter(|group| group.is_faded && was_bright(group));
        let paled: Vec<String> = paled.map(|group| group.key.clone()).collect();
        self.slide_from(earlier, beat);
        for key in paled {
            let Some(index) = self.groups.iter().position(|group| group.key == key) else {
                continue;
            };
            let pale = &mut self.groups[index];
            let mut bright = ShapeGroup {
                key: format!("bright {key}"),
                is_faded: false,
                is_passing: true,
                ..pale.clone()
            };
            bright.moves.push((Move::Vanish, fading));
            pale.moves.push((Move::Appear, Beat::at(fading.start_ms)));
            self.groups.insert(index + 1, bright);
        }
    }

    fn slide_from(&mut self, earlier: Self, beat: Beat) {
        let first_half = Beat::new(beat.start_ms, beat.length_ms / 2.0);
        let halfway = Beat::at(first_half.end_ms());
        for group in &mut self.groups {
            if earlier.groups.iter().all(|old| old.key != group.key) {
                group.moves.push((Move::Appear, first_half.delayed(beat.length_ms)));
            }
        }
        // The two pictures fill the same room, but one may have larger units.
        let scale = self.size.width / earlier.size.width;
        let scaling = |beat| (self.size != earlier.size).then_some((Move::ScaleFrom(scale), beat));
        let [during, after] = [beat, first_half.delayed(first_half.length_ms)].map(scaling);
        for mut old in earlier.groups {
            old.origin = Point::default().towards(old.origin, scale);
            let index = self.groups.iter().position(|group| group.key == old.key);
            if let Some(group) = index.map(|index| &mut self.groups[index]) {
                let slide = (Move::slide(old.origin, group.origin), beat);
                group.moves.extend([slide].into_iter().chain(during));
                if group.shapes == old.shapes {
                    continue;
                }
                group.moves.push((Move::Appear, halfway));
                old.origin = group.origin;
                old.moves = [slide, (Move::Vanish, halfway)].into_iter().chain(during).collect();
            } else {
                old.moves = [(Move::Vanish, first_half)].into_iter().chain(after).collect();
            }
            old.key.insert_str(0, "earlier ");
            old.is_passing = true;
            self.groups.insert(index.unwrap_or(self.groups.len()), old);
        }
    }
}

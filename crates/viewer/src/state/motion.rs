//! The explanations that move. Each shows a step that takes no virtual time, and ends in the still picture.
//!
//! An explanation has *beats*, such as "the first replica" or "column A". The user can hold it, and play one beat at a
//! time. The times of the beats are defined here, and the pictures take them from here.

use ringside_lab::{Dot, NodeId, RequestId};

use crate::drawing::scene::Beat;

/// The most time that one frame adds to a motion, in milliseconds. A hidden tab gets no frames.
const MAX_FRAME_MS: f64 = 100.0;

/// The time in which something appears or vanishes.
pub(crate) const FADE_MS: f64 = 150.0;
/// The key waits before it flies to its hash, so that it flies only after a pause in the typing.
pub(crate) const FLIGHT: Beat = Beat::new(450.0, 650.0);
/// The time in which the walk passes all its tokens.
const WALK_MS: f64 = 1_600.0;
/// The arcs of new replicas grow.
pub(crate) const GROWTH: Beat = Beat::new(300.0, 1_400.0);
/// The other cards make room for a new version.
pub(crate) const SHIFT: Beat = Beat::new(0.0, 400.0);
/// The new card, or the counters of a merge, are on their way from the parents.
pub(crate) const DESCENT: Beat = Beat::new(750.0, 950.0);
/// The coordinator has stamped its counter, and leaves.
pub(crate) const EXIT: Beat = Beat::new(2_600.0, 100.0);
/// The columns of two clocks are compared, one after the other.
pub(crate) const COLUMNS: Beat = Beat::new(100.0, 1_800.0);

/// What a picture explains by its motion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Motion {
    /// The selected key flies to its hash, and the walk counts its replicas.
    NewKey,
    /// The walk counts the replicas of a key that is in its place already.
    Walk,
    /// N has changed, so the walk goes on or back from these replicas.
    WalkFrom(Vec<NodeId>),
    /// After a join, a leave or a removal, the arcs of the new replicas grow.
    Takeover,
    /// A node's vote goes from the coordinator into its slot.
    Vote(RequestId, NodeId),
    /// The last vote that a request needs lands, and lights the line at R or W.
    Quorum(RequestId),
    /// A version leaves its parents with their clock, and its coordinator stamps it.
    Birth(Dot),
    /// The clocks or the timestamps of concurrent versions are compared.
    Comparison,
    /// The hashes of a node's Merkle tree change from a leaf up to the root.
    Ripple(NodeId),
}

impl Motion {
    /// Returns the real time that it takes at the default speed, in milliseconds.
    pub const fn duration_ms(&self) -> f64 {
        match self {
            Self::NewKey | Self::Birth(_) => 3_000.0,
            Self::Comparison => 2_600.0,
            Self::Walk | Self::WalkFrom(_) | Self::Takeover => 2_000.0,
            Self::Quorum(_) | Self::Ripple(_) => 1_400.0,
            Self::Vote(..) => 400.0,
        }
    }

    /// Whether the user can hold it. Votes and ripples only accompany messages, which Step plays.
    const fn is_explanation(&self) -> bool {
        !matches!(self, Self::Vote(..) | Self::Quorum(_) | Self::Ripple(_))
    }

    /// Returns the beat in which a walk passes all its tokens.
    pub(crate) const fn walk(&self) -> Beat {
        Beat::new(if matches!(self, Self::NewKey) { FLIGHT.end_ms() } else { 100.0 }, WALK_MS)
    }

    /// Lists the times at which a held motion rests. A walk has `step_count` tokens, and a comparison as many columns.
    fn rests_ms(&self, step_count: usize) -> Vec<f64> {
        let ends =
            |beat: Beat| (0..step_count).map(move |index| beat.part(index, step_count).end_ms());
        match self {
            Self::NewKey => [FLIGHT.end_ms()].into_iter().chain(ends(self.walk())).collect(),
            Self::Walk | Self::WalkFrom(_) => ends(self.walk()).collect(),
            Self::Takeover => vec![GROWTH.start_ms],
            Self::Birth(_) => vec![DESCENT.start_ms, DESCENT.end_ms() + 1.0, EXIT.start_ms],
            // The frame of a column is still there.
            Self::Comparison => ends(COLUMNS).map(|end_ms| end_ms - FADE_MS).collect(),
            Self::Vote(..) | Self::Quorum(_) | Self::Ripple(_) => Vec::new(),
        }
    }

    /// Returns how long the run's time may wait for it, in milliseconds.
    const fn hold_ms(&self) -> f64 {
        match self {
            Self::Vote(..) | Self::Ripple(_) => 0.0,
            Self::Quorum(_) => 450.0,
            // The news of the change has to spread before any key is streamed.
            Self::Takeover => 1_000.0,
            _ => self.duration_ms(),
        }
    }
}

/// The motions that play or wait for their turn. They share one clock, so a new motion does not disturb the others.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Motions {
    /// Each motion with its start on that clock.
    playing: Vec<(Motion, f64)>,
    /// The explanations that have ended while a later one plays. A step back may return to them.
    ended: Vec<(Motion, f64)>,
    elapsed_ms: f64,
    last_frame_ms: Option<f64>,
    /// The time up to which the motions play while they are held.
    held_until_ms: Option<f64>,
    /// The number of tokens that the walk passes, or of columns that are compared. The open view sets it.
    pub(crate) step_count: usize,
}

impl Motions {
    pub const fn is_empty(&self) -> bool {
        self.playing.is_empty()
    }

    /// Lists the motions, each with its start in milliseconds.
    pub fn list(&self) -> &[(Motion, f64)] {
        &self.playing
    }

    pub(crate) fn start_of(&self, motion: &Motion) -> Option<f64> {
        self.playing.iter().find(|(other, _)| other == motion).map(|(_, start_ms)| *start_ms)
    }

    /// Returns the time at which the picture is still again.
    pub fn end_ms(&self) -> f64 {
        let ends = self.playing.iter().map(|(motion, start_ms)| start_ms + motion.duration_ms());
        ends.fold(self.elapsed_ms, f64::max)
    }

    pub(crate) fn elapsed_ms(&self) -> Option<f64> {
        (!self.is_empty()).then_some(self.elapsed_ms)
    }

    /// Whether an explanation plays or is held.
    pub(crate) fn has_explanation(&self) -> bool {
        self.playing.iter().any(|(motion, _)| motion.is_explanation())
    }

    pub const fn is_held(&self) -> bool {
        self.held_until_ms.is_some()
    }

    /// Whether the next frame changes the picture.
    pub(crate) fn is_moving(&self) -> bool {
        !self.is_empty() && self.held_until_ms.is_none_or(|until_ms| self.elapsed_ms < until_ms)
    }

    /// Stops the motions where they are.
    pub(crate) const fn hold(&mut self) {
        self.held_until_ms = Some(self.elapsed_ms);
    }

    /// Lets the motions play to their end.
    pub(crate) const fn release(&mut self) {
        self.held_until_ms = None;
        self.last_frame_ms = None;
    }

    /// Lets held motions play to the end of the next beat, or with `jumps` shows that end at once.
    pub(crate) fn step(&mut self, jumps: bool) {
        let from_ms = self.held_until_ms.unwrap_or(self.elapsed_ms);
        let later = self.rests_ms().filter(|rest_ms| *rest_ms > from_ms);
        let until_ms = later.fold(self.end_ms(), f64::min);
        self.held_until_ms = Some(until_ms);
        self.last_frame_ms = None;
        self.move_to(if jumps { until_ms } else { from_ms });
    }

    /// Shows the end of the previous beat of held motions, or else their beginning.
    pub(crate) fn step_back(&mut self) {
        self.playing.splice(..0, std::mem::take(&mut self.ended));
        let from_ms = self.held_until_ms.unwrap_or(self.elapsed_ms);
        let earlier = self.rests_ms().filter(|rest_ms| *rest_ms < from_ms);
        let until_ms = earlier.fold(0.0, f64::max);
        self.held_until_ms = Some(until_ms);
        self.move_to(until_ms);
    }

    fn rests_ms(&self) -> impl Iterator<Item = f64> {
        self.playing.iter().flat_map(|(motion, start_ms)| {
            let rests = motion.rests_ms(self.step_count.max(1)).into_iter();
            rests.map(move |rest_ms| start_ms + rest_ms)
        })
    }

    /// Begins a motion now. If it plays already, it begins again.
    pub(crate) fn begin(&mut self, motion: Motion) {
        self.playing.retain(|(other, _)| *other != motion);
        self.playing.push((motion, self.elapsed_ms));
    }

    /// Lets a motion begin once all others have ended.
    pub(crate) fn queue(&mut self, motion: Motion) {
        self.playing.push((motion, self.end_ms()));
    }

    /// Advances to the animation frame at `now_ms`. Returns whether a motion has ended.
    pub(crate) fn advance(&mut self, now_ms: f64, tempo: f64) -> bool {
        let last_frame_ms = self.last_frame_ms.replace(now_ms).unwrap_or(now_ms);
        let elapsed_ms =
            self.elapsed_ms + (now_ms - last_frame_ms).clamp(0.0, MAX_FRAME_MS) * tempo;
        self.move_to(self.held_until_ms.map_or(elapsed_ms, |until_ms| elapsed_ms.min(until_ms)))
    }

    /// Sets the clock, and returns whether a motion has ended.
    fn move_to(&mut self, elapsed_ms: f64) -> bool {
        self.elapsed_ms = elapsed_ms;
        let count = self.playing.len();
        let has_ended =
            |(motion, start_ms): &mut (Motion, f64)| elapsed_ms >= *start_ms + motion.duration_ms();
        let ended = self.playing.extract_if(.., has_ended);
        self.ended.extend(ended.filter(|(motion, _)| motion.is_explanation()));
        if self.is_empty() {
            *self = Self::default();
        }
        self.playing.len() < count
    }

    /// Returns a motion for which the run's time may wait now.
    pub(crate) fn awaited(&self) -> Option<&Motion> {
        let mut playing = self.playing.iter();
        let awaited =
            playing.find(|(motion, start_ms)| self.elapsed_ms < start_ms + motion.hold_ms());
        awaited.map(|(motion, _)| motion)
    }
}

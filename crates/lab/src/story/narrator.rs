//! The narrator: plays a story at the automatic pace.

use ringside_store::Instant;

use super::View;
use super::timing::{TimedStep, TimedStory};
use crate::lab::Lab;
use crate::story::pace::{Attention, Stretch, Stride};

/// The real time that reading any caption takes, before its words are counted, in milliseconds.
const READ_START_MS: f64 = 1_200.0;
/// The additional reading time for each word of a caption, in milliseconds.
const READ_WORD_MS: f64 = 240.0;
/// The real time that it takes to skip from one operation of a story to the next, in milliseconds.
const GAP_MS: f64 = 1_200.0;
/// The maximum real time between two calls of [`Narrator::cue`] in a rehearsal, in milliseconds.
const TICK_MS: f64 = 50.0;

/// The narrator's instruction for what the player of a story does next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Cue {
    /// Advance the run at this speed. A speed of zero pauses the run while a caption is read.
    Run(Stretch),
    /// Show the step with this index, and then ask for the next cue.
    Show(usize),
    /// Wait until the user continues the story.
    Stop,
    /// The story is over.
    End,
}

/// Tracks the progress of a story that is being played, and decides what happens next.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Narrator {
    /// The number of steps that have been shown.
    shown: usize,
    /// The real time since the last step was shown, at the default pace, in milliseconds.
    since_ms: f64,
    /// The virtual time at which the current skip to the next step began, or `None` if there is no such skip.
    gap: Option<Instant>,
    /// Whether the story is waiting for the user at the step that was shown last.
    stopped: bool,
}

impl Narrator {
    /// Creates a narrator that has shown the first `shown` steps.
    #[must_use]
    pub fn after(shown: usize) -> Self {
        Self { shown, ..Self::default() }
    }

    /// The number of steps that have been shown.
    pub const fn shown(&self) -> usize {
        self.shown
    }

    /// Whether the last caption has been shown for as long as it takes to read it.
    pub fn is_read(&self, timed_story: &TimedStory) -> bool {
        let last = self.shown.checked_sub(1).and_then(|last| timed_story.steps.get(last));
        last.is_none_or(|last| self.since_ms >= reading_ms(&last.step.caption))
    }

    /// Continues a story that has stopped.
    pub const fn go_on(&mut self) {
        self.stopped = false;
    }

    /// Adds real time that has passed, in milliseconds at the default pace.
    pub fn pass(&mut self, real_ms: f64) {
        self.since_ms += real_ms;
    }

    /// Returns the instruction for the current state of the run. After [`Cue::Run`], call [`Narrator::pass`] with the
    /// real time that has passed, and then call this again.
    pub fn cue(&mut self, timed_story: &TimedStory, lab: &Lab) -> Cue {
        if self.stopped {
            return Cue::Stop;
        }
        let now = lab.now();
        let last = self.shown.checked_sub(1).and_then(|last| timed_story.steps.get(last));
        let is_read = self.is_read(timed_story);
        let Some(next) = timed_story.steps.get(self.shown) else {
            let stretch = last.and_then(|last| dwell(last, is_read, lab));
            return stretch.map_or(Cue::End, Cue::Run);
        };
        if now >= next.shown {
            if !is_read {
                return Cue::Run(Stretch::still(now));
            }
            (self.since_ms, self.gap, self.stopped) = (0.0, None, next.step.stop);
            self.shown += 1;
            return Cue::Show(self.shown - 1);
        }
        if now >= next.from {
            // Let the user finish reading the caption before the run continues.
            if !is_read {
                return Cue::Run(Stretch::still(now));
            }
            let attention = next.request.map_or(Attention::Messages, Attention::Operation);
            return Cue::Run(lab.pace(attention).until(next.shown));
        }
        if self.gap.is_none()
            && let Some(stretch) = last.and_then(|last| dwell(last, is_read, lab))
        {
            return Cue::Run(stretch.until(next.from));
        }
        let gap = *self.gap.get_or_insert(now);
        let gap_ms = next.step.over.map_or(GAP_MS, |over| over.as_ms().max(1.0));
        let us_per_ms = next.from.since(gap).as_us().max(1) as f64 / gap_ms;
        Cue::Run(Stretch { until: next.from, us_per_ms, skips: next.step.over.is_none() })
    }
}

/// Returns the minimum real time for which a caption is shown, in milliseconds.
fn reading_ms(caption: &str) -> f64 {
    READ_START_MS + READ_WORD_MS * caption.split_whitespace().count() as f64
}

/// Returns the pace just after a step. The run follows the step's operation to its end, and then lingers until the
/// caption has been read. Returns `None` once both are done.
fn dwell(last: &TimedStep, is_read: bool, lab: &Lab) -> Option<Stretch> {
    let followed = last.request.filter(|request| lab.is_under_way(*request));
    match followed {
        Some(request) => Some(lab.pace(Attention::Operation(request))),
        None if is_read => None,
        None if matches!(last.view, Some(View::Staleness | View::OverTime | View::Slos)) => {
            Some(lab.pace(Attention::Figures))
        }
        None => {
            let stretch = lab.pace(Attention::Messages);
            Some(if stretch.skips { Stretch::still(lab.now()) } else { stretch })
        }
    }
}

/// The real times of a story's steps when it is played at the default pace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Rehearsal {
    /// The real time at which each step is shown, in milliseconds.
    pub steps_ms: Vec<f64>,
    /// The real length of the story, in milliseconds.
    pub length_ms: f64,
}

impl TimedStory {
    /// Plays the story on a run that is at time zero, and measures its real times at the default pace.
    pub fn rehearse(&self, mut lab: Lab) -> Rehearsal {
        self.rehearse_with(&mut lab, &mut |_, _| {})
    }

    /// Like [`TimedStory::rehearse`], but calls `watch` with the run and the elapsed real time after each advance.
    pub fn rehearse_with(&self, lab: &mut Lab, watch: &mut dyn FnMut(&Lab, f64)) -> Rehearsal {
        let mut narrator = Narrator::default();
        let mut rehearsal = Rehearsal::default();
        let mut stride = Stride::default();
        loop {
            match narrator.cue(self, lab) {
                Cue::End => return rehearsal,
                Cue::Stop => narrator.go_on(),
                Cue::Show(_) => rehearsal.steps_ms.push(rehearsal.length_ms),
                Cue::Run(stretch) => {
                    let mut left_ms = TICK_MS;
                    let until = stride.take(lab.now(), stretch, &mut left_ms);
                    lab.advance_to(until);
                    narrator.pass(TICK_MS - left_ms);
                    rehearsal.length_ms += TICK_MS - left_ms;
                    watch(lab, rehearsal.length_ms);
                }
            }
        }
    }
}

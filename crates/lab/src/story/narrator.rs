//! Plays a story: a series of steps, each of which shows a caption at some point of a run.
//!
//! The narrator decides when each step is shown and how fast virtual time runs in between. All real times in this file
//! assume the default pace, at which the user has neither sped the story up nor slowed it down.
//!
//! A *gap* is the virtual time between one step's operation and the next step's operation. The run fast-forwards over
//! gaps. Elsewhere, the function `pace` chooses a speed that suits what the user is watching (an `Attention`).

use ringside_store::Instant;

use super::Picture;
use super::timing::{TimedStep, TimedStory};
use crate::lab::Lab;
use crate::story::pace::{Attention, Stretch, TimeConverter, pace, pace_of_script};

/// The real time that reading any caption takes, before its words are counted, in milliseconds.
const READING_BASE_MS: f64 = 1_200.0;
/// The additional reading time for each word of a caption, in milliseconds.
const READING_MS_PER_WORD: f64 = 240.0;
/// The real time that it takes to fast-forward over a gap, in milliseconds.
const FAST_FORWARD_MS: f64 = 1_200.0;
/// The maximum real time between two calls of [`Narrator::cue`] in [`TimedStory::rehearse`], in milliseconds.
const TICK_MS: f64 = 50.0;

/// The narrator's instruction to the code that plays a story.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Cue {
    /// Advance the run. The [`Stretch`] gives the speed, and the virtual time up to which that speed applies. The speed
    /// is zero while the run waits for the user to read a caption.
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
    steps_shown: usize,
    /// The real time since the latest step was shown, at the default pace, in milliseconds.
    since_shown_ms: f64,
    /// The virtual time at which the run began to fast-forward to the next step, or `None` if it has not begun.
    gap_start: Option<Instant>,
    /// Whether the story is waiting for the user at the step that was shown last.
    is_stopped: bool,
}

impl Narrator {
    /// Creates a narrator that has shown the first `steps_shown` steps.
    #[must_use]
    pub fn with_steps_shown(steps_shown: usize) -> Self {
        Self { steps_shown, ..Self::default() }
    }

    /// The number of steps that have been shown.
    pub const fn steps_shown(&self) -> usize {
        self.steps_shown
    }

    /// Whether the current caption has been shown for as long as it takes to read it.
    pub fn is_caption_read(&self, timed_story: &TimedStory) -> bool {
        let shown_step =
            self.steps_shown.checked_sub(1).and_then(|index| timed_story.steps.get(index));
        shown_step.is_none_or(|shown_step| {
            let step = &shown_step.definition;
            (step.is_self_paced && step.stop) || self.since_shown_ms >= reading_ms(&step.caption)
        })
    }

    /// Continues a story that has stopped.
    pub const fn resume(&mut self) {
        self.is_stopped = false;
    }

    /// Adds real time that has passed, in milliseconds at the default pace.
    pub fn add_elapsed(&mut self, real_ms: f64) {
        self.since_shown_ms += real_ms;
    }

    /// Returns the instruction for the current state of the run. After [`Cue::Run`], call [`Narrator::add_elapsed`]
    /// with the real time that has passed, and then call this again.
    pub fn cue(&mut self, timed_story: &TimedStory, lab: &Lab) -> Cue {
        if self.is_stopped {
            return Cue::Stop;
        }
        let now = lab.now();
        let shown_step =
            self.steps_shown.checked_sub(1).and_then(|index| timed_story.steps.get(index));
        let is_caption_read = self.is_caption_read(timed_story);
        let Some(next_step) = timed_story.steps.get(self.steps_shown) else {
            let stretch = shown_step
                .and_then(|shown_step| stretch_after_step(shown_step, is_caption_read, lab));
            return stretch.map_or(Cue::End, Cue::Run);
        };
        if now >= next_step.caption_at {
            if !is_caption_read {
                return Cue::Run(Stretch::paused(now));
            }
            (self.since_shown_ms, self.gap_start, self.is_stopped) =
                (0.0, None, next_step.definition.stop);
            self.steps_shown += 1;
            return Cue::Show(self.steps_shown - 1);
        }
        if next_step.definition.is_self_paced && next_step.definition.playback_time.is_none() {
            let gap = next_step.at.since(shown_step.map_or(Instant::ZERO, |step| step.at));
            return Cue::Run(if is_caption_read {
                pace_of_script(lab, gap.as_us() as f64 / FAST_FORWARD_MS).ending_by(next_step.at)
            } else {
                Stretch::paused(now)
            });
        }
        // From `slow_motion_from` on, the next step's operation is in progress, so play it slowly enough to watch.
        if now >= next_step.slow_motion_from {
            // Let the user finish reading the caption before the run continues.
            if !is_caption_read {
                return Cue::Run(Stretch::paused(now));
            }
            let attention = next_step.request.map_or(Attention::Messages, Attention::Operation);
            return Cue::Run(pace(lab, attention).ending_by(next_step.caption_at));
        }
        // Before the gap begins, let the shown step's operation end and its caption be read.
        if self.gap_start.is_none()
            && let Some(stretch) = shown_step
                .and_then(|shown_step| stretch_after_step(shown_step, is_caption_read, lab))
        {
            return Cue::Run(stretch.ending_by(next_step.slow_motion_from));
        }
        // Fast-forward over the gap to the next step's operation. This takes `FAST_FORWARD_MS` of real time, unless
        // the step gives another duration in its `playback_time` field.
        let gap_start = *self.gap_start.get_or_insert(now);
        let fast_forward_ms = next_step
            .definition
            .playback_time
            .map_or(FAST_FORWARD_MS, |duration| duration.as_ms().max(1.0));
        let us_per_ms =
            next_step.slow_motion_from.since(gap_start).as_us().max(1) as f64 / fast_forward_ms;
        Cue::Run(Stretch {
            until: next_step.slow_motion_from,
            us_per_ms,
            is_skipping: next_step.definition.playback_time.is_none(),
        })
    }
}

/// Returns the minimum real time for which a caption is shown, in milliseconds.
fn reading_ms(caption: &str) -> f64 {
    READING_BASE_MS + READING_MS_PER_WORD * caption.split_whitespace().count() as f64
}

/// Returns how to advance the run just after a step was shown. The run first plays the step's operation to its end,
/// and then continues slowly or pauses until the caption has been read. Returns `None` once both are done.
fn stretch_after_step(shown_step: &TimedStep, is_caption_read: bool, lab: &Lab) -> Option<Stretch> {
    let running_request = shown_step.request.filter(|request| lab.is_under_way(*request));
    match running_request {
        Some(request) => Some(pace(lab, Attention::Operation(request))),
        None if is_caption_read => None,
        // These views show charts, which need virtual time to keep passing.
        None if matches!(
            shown_step.view,
            Some(Picture::AfterWrite | Picture::OverTime | Picture::Slos | Picture::Nodes)
        ) =>
        {
            Some(pace(lab, Attention::Measurements))
        }
        None => {
            let stretch = pace(lab, Attention::Messages);
            // `stretch.is_skipping` is set if no message is moving. Pause in that case, instead of skipping ahead while
            // the user reads the caption.
            Some(if stretch.is_skipping { Stretch::paused(lab.now()) } else { stretch })
        }
    }
}

/// The real times of a story's steps when it is played at the default pace.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Rehearsal {
    /// The real time at which each step is shown, in milliseconds.
    pub step_times_ms: Vec<f64>,
    /// The real length of the story, in milliseconds.
    pub length_ms: f64,
}

impl TimedStory {
    /// Plays the story without displaying it, to measure its real times at the default pace. `lab` must be at time
    /// zero.
    pub fn rehearse(&self, mut lab: Lab) -> Rehearsal {
        self.rehearse_with(&mut lab, &mut |_, _| {})
    }

    /// Like [`TimedStory::rehearse`], but calls `on_tick` with the run and the elapsed real time after each advance.
    pub fn rehearse_with(&self, lab: &mut Lab, on_tick: &mut dyn FnMut(&Lab, f64)) -> Rehearsal {
        let mut narrator = Narrator::default();
        let mut rehearsal = Rehearsal::default();
        let mut time_converter = TimeConverter::default();
        loop {
            match narrator.cue(self, lab) {
                Cue::End => return rehearsal,
                Cue::Stop => narrator.resume(),
                Cue::Show(_) => rehearsal.step_times_ms.push(rehearsal.length_ms),
                Cue::Run(stretch) => {
                    let mut remaining_ms = TICK_MS;
                    let until = time_converter.advance(lab.now(), stretch, &mut remaining_ms);
                    lab.advance_to(until);
                    narrator.add_elapsed(TICK_MS - remaining_ms);
                    rehearsal.length_ms += TICK_MS - remaining_ms;
                    on_tick(lab, rehearsal.length_ms);
                }
            }
        }
    }
}

//! Seeking to another time in the run. A seek works for a few milliseconds at a time, so that the app stays responsive.
//!
//! A *landmark* is a kind of event that a seek can search for, such as the end of an operation. A *mark* is one notable
//! event on the timeline, such as a stale read. The *scrubber* is the slider that moves through time. A *jump* is the
//! user's move to another time, by one seek or by a drag of the scrubber. The app can then summarise what differs
//! between the jump's start and its end.

use std::rc::Rc;

use ringside_lab::timeline::{FrameDiff, Landmark, Mark, SearchBack, SearchForward, Timeline};
use ringside_lab::{Instant, RequestId};
use ringside_language::text;

use super::{Playback, Session};
use crate::state::time::{JumpSummary, Seeking};
use crate::{Change, Deadline, Message, format};

/// The real time for which a new seek may work before it waits for the next animation frame, in milliseconds. Most
/// seeks finish within this time.
const FIRST_BUDGET_MS: f64 = 24.0;

/// The real time after which the progress of a seek is shown, in milliseconds.
const SHOW_PROGRESS_AFTER_MS: f64 = 150.0;

/// The number of events that a forward search processes between two deadline checks.
const SLICE_EVENTS: u32 = 200;

/// The goal of a seek.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Goal {
    /// This virtual time.
    Moment(Instant),
    /// Just after the journal entry with this number, which was written at this time.
    Entry(u64, Instant),
    /// The last landmark before the entry with this number.
    LandmarkBefore(Landmark, u64),
    /// The next landmark, searching no further than this time.
    NextLandmark(Landmark, Instant),
}

/// The action to take when a seek reaches its goal.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Arrival {
    /// Do nothing.
    DoNothing,
    /// Do nothing yet, because the user may still be holding the scrubber.
    Scrubbing,
    /// Summarise the changes since the seek began.
    Summarise,
    /// Summarise the changes, name this mark in the summary, and select the mark's operation.
    SummariseMark(Mark),
    /// Summarise the changes, and select this operation.
    SummariseAndSelect(RequestId),
    /// Select this operation.
    Select(RequestId),
    /// Explain the operation of this mark.
    Explain(Mark),
    /// Show the story's step with this index, and start playback if `should_play` is set.
    ShowStoryStep { index: usize, should_play: bool },
}

/// A seek that is under way.
pub(crate) struct Seek {
    goal: Goal,
    arrival: Arrival,
    began_ms: f64,
    /// The run's time after the first slice of work. Progress is measured from this time, because the first slice may
    /// rewind to a checkpoint.
    progress_origin: Option<Instant>,
    /// The operation to select or explain on arrival. A search sets it when it finds its landmark.
    request: Option<RequestId>,
    /// The timeline from before a forward search. It is restored if nothing is found, so that a failed search does not
    /// extend the run.
    saved_timeline: Option<Timeline>,
    /// The landmark that was searched for, if the search has failed.
    missed_landmark: Option<Landmark>,
}

impl Seek {
    pub(super) const fn plays_on_arrival(&self) -> bool {
        matches!(self.arrival, Arrival::ShowStoryStep { should_play: true, .. })
    }

    /// Abandons an unfinished seek. A forward search returns to where it began.
    pub(super) fn abandon(self, timeline: &mut Timeline) {
        if let Some(saved_timeline) = self.saved_timeline {
            *timeline = saved_timeline;
        }
    }

    /// Does one slice of work. Returns whether the seek has ended.
    fn run_slice(&mut self, timeline: &mut Timeline) -> bool {
        let has_ended = match self.goal {
            Goal::Moment(to) => timeline.seek_slice(to),
            Goal::Entry(entry_number, at) => timeline.seek_entry_slice(entry_number, at),
            Goal::LandmarkBefore(landmark, before_entry) => {
                match timeline.search_back(landmark, before_entry) {
                    SearchBack::Found { at, number, request } => {
                        self.goal = Goal::Entry(number, at);
                        self.request = request;
                    }
                    SearchBack::ContinueBefore(number) => {
                        self.goal = Goal::LandmarkBefore(landmark, number);
                    }
                    SearchBack::Nothing => self.missed_landmark = Some(landmark),
                }
                self.missed_landmark.is_some()
            }
            Goal::NextLandmark(landmark, until) => {
                match timeline.search_forward(landmark, SLICE_EVENTS) {
                    SearchForward::Found { request, .. } => {
                        self.request = request;
                        self.saved_timeline = None;
                        true
                    }
                    SearchForward::NotYet if timeline.now() <= until => false,
                    SearchForward::NotYet | SearchForward::Nothing => {
                        self.missed_landmark = Some(landmark);
                        true
                    }
                }
            }
        };
        self.progress_origin.get_or_insert(timeline.now());
        has_ended
    }
}

impl Session {
    /// Starts a seek that the user has asked for. Any open story (a run that is narrated step by step) is suspended.
    pub(crate) fn seek_for_user(&mut self, goal: Goal, arrival: Arrival) {
        self.suspend_story();
        self.seek(goal, arrival);
    }

    /// Starts a seek, and stops any playback, replay or other seek.
    pub(crate) fn seek(&mut self, goal: Goal, arrival: Arrival) {
        self.set_playback(Playback::Paused);
        // End the opening, which is the scripted write and read that the app plays on a first visit.
        self.run.opening = None;
        let (request, is_summarised) = match arrival {
            Arrival::DoNothing | Arrival::ShowStoryStep { .. } => (None, false),
            Arrival::Scrubbing | Arrival::Summarise => (None, true),
            Arrival::SummariseMark(mark) => (mark.request, true),
            Arrival::SummariseAndSelect(request) => (Some(request), true),
            Arrival::Select(request) => (Some(request), false),
            Arrival::Explain(mark) => (mark.request, false),
        };
        if !is_summarised {
            self.frame_before_jump = None;
        } else if self.frame_before_jump.is_none() {
            self.frame_before_jump = Some(self.lab().frame(&self.selection.focus()));
        }
        self.set_playback(Playback::Seeking(Box::new(Seek {
            goal,
            arrival,
            began_ms: self.now_ms(),
            progress_origin: None,
            request,
            saved_timeline: matches!(goal, Goal::NextLandmark(..))
                .then(|| self.run.timeline.clone()),
            missed_landmark: None,
        })));
        self.continue_seek(&self.deadline(FIRST_BUDGET_MS));
    }

    /// Completes the seek immediately, if there is one. Call this before reading or changing the run.
    pub(crate) fn complete_seek(&mut self) {
        self.continue_seek(&self.deadline(f64::INFINITY));
    }

    pub(super) fn continue_seek(&mut self, deadline: &Deadline) {
        let Playback::Seeking(seek) = &mut self.playback else { return };
        if !deadline.repeat_until(&mut || seek.run_slice(&mut self.run.timeline)) {
            return;
        }
        let Seek { arrival, request, missed_landmark, .. } = **seek;
        self.set_playback(Playback::Paused);
        self.record_change(Change::Seek);
        self.arrive(arrival, request);
        if let Some(landmark) = missed_landmark {
            self.notify_no_effect(describe_missed_landmark(landmark));
        }
    }

    /// Performs the `arrival` action of a seek that has ended. `request` is the operation that the seek led to.
    fn arrive(&mut self, arrival: Arrival, request: Option<RequestId>) {
        let mut summary = match arrival {
            Arrival::Summarise | Arrival::SummariseAndSelect(_) => self.summarise_jump(None),
            Arrival::SummariseMark(mark) => self.summarise_jump(Some(mark)),
            _ => None,
        };
        match (arrival, request) {
            (Arrival::ShowStoryStep { index, should_play }, _) => {
                self.show_story_step(index);
                self.set_playing(should_play);
            }
            (Arrival::Explain(_), Some(request)) => self.post(Message::Explain(request)),
            (_, Some(request)) => {
                let old_key = self.selection.shown_key().map(str::to_owned);
                let new_key = self.select_operation(request);
                // If selecting the operation has changed the selected key, the summary says so.
                if let (Some(summary), Some(old_key), Some(new_key)) =
                    (&mut summary, old_key, new_key)
                    && old_key != new_key
                {
                    summary.old_and_new_key = Some([old_key, new_key]);
                }
            }
            (_, None) => {}
        }
        self.time.jump = summary.map(Rc::new);
    }

    /// Summarises the changes since the scrubber was grabbed. If a seek is in progress, the summary is made when that
    /// seek ends.
    pub(super) fn release_scrubber(&mut self) {
        if let Playback::Seeking(seek) = &mut self.playback {
            if seek.arrival == Arrival::Scrubbing {
                seek.arrival = Arrival::Summarise;
            }
        } else if let Some(jump) = self.summarise_jump(None) {
            self.time.jump = Some(Rc::new(jump));
        }
    }

    /// Summarises the changes since the jump began. Returns `None` if the jump led neither to a mark nor to another
    /// time.
    fn summarise_jump(&mut self, mark: Option<Mark>) -> Option<JumpSummary> {
        let start_frame = self.frame_before_jump.take()?;
        let end_frame = self.lab().frame(&self.selection.focus());
        if mark.is_none() && start_frame.now == end_frame.now {
            return None;
        }
        let FrameDiff { is_backward, time_apart, changes } = end_frame.diff_from(&start_frame);
        let destination = mark.map(|mark| {
            let mark_name = format::capitalised(mark.kind.name());
            text!("{what} at {at}", at = format::moment(mark.at), what = mark_name)
        });
        let time_apart = format::measured_duration(time_apart);
        Some(JumpSummary {
            destination: destination.unwrap_or_default(),
            time_apart: if is_backward {
                text!("{apart} earlier", apart = time_apart)
            } else {
                text!("{apart} later", apart = time_apart)
            },
            changes,
            request: mark.and_then(|mark| mark.request),
            old_and_new_key: None,
        })
    }

    /// Returns the progress of the seek, or `None` if there is no seek.
    pub(super) fn seek_progress(&self) -> Option<Seeking> {
        let Playback::Seeking(seek) = &self.playback else { return None };
        let to = match seek.goal {
            Goal::Moment(at) | Goal::Entry(_, at) => Some(at),
            Goal::LandmarkBefore(..) | Goal::NextLandmark(..) => None,
        };
        let progress = match (to, seek.progress_origin) {
            (Some(to), Some(origin)) if to > origin => {
                let done = self.run.timeline.now().since(origin);
                done.as_us() as f64 / to.since(origin).as_us() as f64
            }
            _ => 0.0,
        };
        let is_slow = self.now_ms() - seek.began_ms >= SHOW_PROGRESS_AFTER_MS;
        Some(Seeking { to, progress: is_slow.then_some(progress) })
    }
}

/// Returns the notice for a landmark that was not found.
fn describe_missed_landmark(landmark: Landmark) -> &'static str {
    match landmark {
        Landmark::Message(_) => {
            text!("The selected operation has no further message in this direction.")
        }
        Landmark::End(_) => text!("The selected operation does not end within 10 s."),
        Landmark::AnyEnd => text!("No operation ends in this direction within 10 s."),
        Landmark::Exchange | Landmark::ExchangeStep(_) => {
            text!("None was found in this run so far, so the time is unchanged.")
        }
    }
}

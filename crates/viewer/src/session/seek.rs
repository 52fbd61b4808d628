//! Seeking to another time in the run. A seek works for a few milliseconds at a time, so that the app stays responsive.
//!
//! A *landmark* is a kind of event that a seek can search for, such as a step of a Merkle exchange. A *mark* is one
//! notable event on the timeline, such as a stale read.

use ringside_lab::timeline::{Landmark, Mark, SearchBack, SearchForward, Timeline};
use ringside_lab::{Instant, Lab, RequestId};
use ringside_language::text;

use super::{Change, Playback, Session};
use crate::environment::Deadline;
use crate::guide::Event;
use crate::message::Message;

/// The real time for which a seek may work before it waits for the next animation frame, in milliseconds. Most
/// seeks finish within this time.
pub(super) const SEEK_BUDGET_MS: f64 = 40.0;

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
    /// The present moment, with a checkpoint shortly before this time.
    CheckpointBefore(Instant),
}

/// The action to take when a seek reaches its goal.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum FollowUp {
    /// Do nothing.
    DoNothing,
    /// Name this mark, and select its operation.
    ShowMark(Mark),
    /// Select this operation.
    Select(RequestId),
    /// Select the user's latest request, unless it is this one, which was their latest before the seek.
    FollowOwnRequests(Option<RequestId>),
    /// Take a step back.
    StepBack,
    /// Explain this operation.
    Explain(RequestId),
    /// Follow this exchange of Merkle trees.
    FollowExchange(RequestId),
    /// Show the story's summary, after its last step, which has this index.
    ShowSummary(usize),
    /// Show the story's step with this index.
    ShowStoryStep {
        index: usize,
        /// Whether the step comes after the one that was shown.
        is_ahead: bool,
    },
}

/// A seek that is under way.
pub(crate) struct Seek {
    goal: Goal,
    follow_up: FollowUp,
    /// Whether time runs once the goal is reached.
    pub(super) then_play: bool,
    /// The timeline from before a forward search. It is restored if nothing is found, so that a failed search does not
    /// extend the run.
    saved_timeline: Option<Timeline>,
    /// The copy of the run that is on its way to a checkpoint.
    scout: Option<Lab>,
    /// Whether the search for a landmark has failed.
    has_failed: bool,
}

impl Seek {
    /// Abandons an unfinished seek. A forward search returns to where it began.
    pub(super) fn abandon(self, timeline: &mut Timeline) {
        if let Some(saved_timeline) = self.saved_timeline {
            *timeline = saved_timeline;
        }
    }

    /// Does one slice of work. Returns whether the seek has ended.
    fn run_slice(&mut self, timeline: &mut Timeline) -> bool {
        match self.goal {
            Goal::Moment(to) => timeline.seek_slice(to),
            Goal::CheckpointBefore(to) => timeline.prepare_rewind(to, &mut self.scout),
            Goal::Entry(entry_number, at) => timeline.seek_entry_slice(entry_number, at),
            Goal::LandmarkBefore(landmark, before_entry) => {
                match timeline.search_back(landmark, before_entry) {
                    SearchBack::Found { at, number, .. } => {
                        self.goal = Goal::Entry(number, at);
                    }
                    SearchBack::ContinueBefore(number) => {
                        self.goal = Goal::LandmarkBefore(landmark, number);
                    }
                    SearchBack::Nothing => self.has_failed = true,
                }
                self.has_failed
            }
            Goal::NextLandmark(landmark, until) => {
                match timeline.search_forward(landmark, SLICE_EVENTS) {
                    SearchForward::Found { .. } => {
                        self.saved_timeline = None;
                        true
                    }
                    SearchForward::NotYet if timeline.now() <= until => false,
                    SearchForward::NotYet | SearchForward::Nothing => {
                        self.has_failed = true;
                        true
                    }
                }
            }
        }
    }
}

impl Session {
    /// Starts a seek that the user has asked for. The guide waits.
    pub(crate) fn seek_for_user(&mut self, goal: Goal, follow_up: FollowUp) {
        self.suspend_guide();
        self.seek(goal, follow_up);
    }

    /// Starts a seek, and stops any playback, skip or other seek. Whatever needs its end belongs in `follow_up`.
    pub(crate) fn seek(&mut self, goal: Goal, follow_up: FollowUp) {
        self.seek_for_ms(goal, follow_up, SEEK_BUDGET_MS);
    }

    /// Goes to a moment without a seek's slices. Only a script may jump, whose whole run has just been simulated in one go:
    /// a lesson's, or a typed example's.
    pub(crate) fn jump_in_script(&mut self, to: Instant, follow_up: FollowUp) {
        self.seek_for_ms(Goal::Moment(to), follow_up, f64::INFINITY);
    }

    fn seek_for_ms(&mut self, goal: Goal, follow_up: FollowUp, budget_ms: f64) {
        self.complete_replay();
        self.set_playback(Playback::Paused);
        self.guide.handle(Event::Seek);
        self.reached_mark = None;
        self.first_offer = None;
        self.set_playback(Playback::Seeking(Box::new(Seek {
            goal,
            follow_up,
            then_play: false,
            saved_timeline: matches!(goal, Goal::NextLandmark(..))
                .then(|| self.run.timeline.clone()),
            scout: None,
            has_failed: false,
        })));
        self.continue_seek(&self.deadline(budget_ms));
    }

    pub(crate) fn continue_seek(&mut self, deadline: &Deadline) {
        let Playback::Seeking(seek) = &mut self.playback else { return };
        if !deadline.repeat_until(&mut || seek.run_slice(&mut self.run.timeline)) {
            return;
        }
        let Seek { follow_up, has_failed, then_play, .. } = **seek;
        self.set_playback(Playback::Paused);
        self.record_change(Change::Seek);
        self.arrive(follow_up);
        self.set_playing(then_play);
        if has_failed {
            self.notify_no_effect(text!(
                "None was found in this run so far, so the time is unchanged."
            ));
        }
    }

    /// Performs the `follow_up` action of a seek that has ended.
    fn arrive(&mut self, follow_up: FollowUp) {
        match follow_up {
            FollowUp::DoNothing => {}
            FollowUp::StepBack => self.take_step(false),
            FollowUp::ShowMark(mark) => {
                if let Some(request) = mark.request {
                    self.select_operation(request);
                }
                self.reached_mark = Some(mark);
            }
            FollowUp::Select(request) => _ = self.select_operation(request),
            FollowUp::FollowOwnRequests(earlier_latest) => self.follow_own_requests(earlier_latest),
            FollowUp::Explain(request) => self.post(Message::Explain(request)),
            FollowUp::FollowExchange(exchange) => self.follow_exchange(exchange),
            FollowUp::ShowSummary(index) => {
                self.show_story_step(index);
                self.guide.show_summary();
            }
            FollowUp::ShowStoryStep { index, is_ahead } => {
                self.show_story_step(index);
                if is_ahead {
                    self.begin_step_motion(index);
                }
            }
        }
    }
}

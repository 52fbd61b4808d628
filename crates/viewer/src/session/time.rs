//! The time controls: steps, jumps to marks, and the choice of a branch.
//!
//! A *mark* is one notable event on the timeline, such as a stale read. A *landmark* is a kind of event that a step
//! searches for, such as the end of an operation. A *seek* moves the run to another point in time: its `Goal` says
//! where to go, and its `Arrival` says what to do there. A *branch* is an alternative continuation of the run, which
//! arises when the user gives a command at an earlier time.

use ringside_lab::guarantees::{Invariant, Violation};
use ringside_lab::timeline::{Column, Landmark, Mark, MarkKind};
use ringside_lab::{Duration, Instant};
use ringside_language::text;

use super::{Arrival, Goal, Session};
use crate::state::speed::SpeedChoice;
use crate::state::storage::StorageKey;
use crate::state::time::Stride;
use crate::state::view::ViewKind;
use crate::{Change, TimeMessage};

/// How far ahead a step searches for its landmark, in virtual time.
const STEP_SEARCH_TIME: Duration = Duration::from_ms(10_000);

impl Session {
    pub(super) fn handle_time(&mut self, message: TimeMessage) {
        match message {
            TimeMessage::Play(should_play) => self.set_playing(should_play),
            TimeMessage::SetSpeed(speed) => self.set_speed(speed),
            TimeMessage::StepForward(stride) => self.step(stride, true),
            TimeMessage::StepBack(stride) => self.step(stride, false),
            TimeMessage::Scrub(to) => {
                let to = to.min(self.run.timeline.furthest());
                self.seek_for_user(Goal::Moment(to), Arrival::Scrubbing);
            }
            TimeMessage::ReleaseScrubber => self.release_scrubber(),
            TimeMessage::ToStart => {
                self.seek_for_user(Goal::Moment(Instant::ZERO), Arrival::Summarise);
            }
            TimeMessage::ToEnd => {
                self.seek_for_user(Goal::Moment(self.run.timeline.furthest()), Arrival::Summarise);
            }
            TimeMessage::ToNextMark => self.seek_adjacent_mark(true),
            TimeMessage::ToPreviousMark => self.seek_adjacent_mark(false),
            TimeMessage::ToMark(mark) => self.seek_mark(mark, Arrival::SummariseMark(mark)),
            TimeMessage::ToEntry(entry_number, at) => {
                self.seek_for_user(Goal::Entry(entry_number, at), Arrival::Summarise);
            }
            TimeMessage::ToColumn(Some(Column { at, entry, request, .. })) => {
                let arrival = request.map_or(Arrival::DoNothing, Arrival::Select);
                self.seek_for_user(Goal::Entry(entry, at), arrival);
            }
            TimeMessage::ToColumn(None) => {
                self.seek_for_user(Goal::Moment(Instant::ZERO), Arrival::DoNothing);
            }
            TimeMessage::ToOperation(at, request) => {
                self.seek_for_user(Goal::Moment(at), Arrival::SummariseAndSelect(request));
            }
            TimeMessage::ToEvidence(invariant, evidence) => {
                self.seek_evidence(invariant, &evidence);
            }
            TimeMessage::ExplainAt(mark) => self.seek_mark(mark, Arrival::Explain(mark)),
            TimeMessage::SwitchBranch(index) => self.switch_branch(index),
            TimeMessage::RunToMeasure => self.start_measurement(),
            TimeMessage::SetMarkKind(kind) => self.time.mark_kind = kind,
            TimeMessage::SetStride(stride) => self.time.stride = stride,
            TimeMessage::DismissJumpSummary => self.time.jump = None,
        }
    }

    /// Sets the speed that the user has chosen, and stores it for later visits. A story (a scripted run with captions)
    /// normally restores the previous speed when it ends, but the user's choice cancels that.
    pub(super) fn set_speed(&mut self, speed: SpeedChoice) {
        self.speed = speed;
        self.pacing.restart();
        if let Some(story) = &mut self.story {
            story.speed_before_story = None;
        }
        self.store(StorageKey::Speed, &speed.encode());
    }

    /// Steps forward or back by one `stride`: one event, one message of the selected operation, or one operation.
    pub(super) fn step(&mut self, stride: Stride, forward: bool) {
        self.complete_seek();
        let selected = self.selected_operation().map(|operation| operation.request);
        let landmark = match (stride, selected) {
            (Stride::Event, _) => return self.step_by_event(forward),
            // An operation has a deadline only while it is in progress. If the selected operation is in progress, step
            // to the end of that operation and not of any other.
            (Stride::Operation, Some(request))
                if forward && self.lab().cluster().deadline(request).is_some() =>
            {
                Landmark::End(request)
            }
            (Stride::Operation, _) => Landmark::AnyEnd,
            (Stride::Message, Some(request)) => Landmark::Message(request),
            (Stride::Message, None) => {
                return self.notify_no_effect(text!(
                    "No operation is selected. Write or read, or select an operation in the event \
                     log."
                ));
            }
        };
        let timeline = &self.run.timeline;
        let search_limit = timeline.now() + STEP_SEARCH_TIME;
        let goal = match landmark {
            // Search only the entries before the present moment, so that a landmark just reached is not found again.
            _ if !forward => Goal::LandmarkBefore(landmark, timeline.first_present_entry()),
            Landmark::AnyEnd => Goal::NextLandmark(landmark, timeline.furthest().max(search_limit)),
            // Even an operation that times out sends its last messages soon afterwards, so there is no need to search
            // beyond `search_limit`.
            _ => Goal::NextLandmark(landmark, search_limit),
        };
        self.seek_for_user(goal, Arrival::DoNothing);
    }

    fn step_by_event(&mut self, forward: bool) {
        self.pause_for_user();
        // Remove a notice about an earlier action that was refused or had no effect.
        self.dismiss_refusal_notice();
        if forward && !self.run.timeline.step() {
            self.notify_no_effect(text!("Nothing is left to happen: no message is in flight."));
        } else if !forward && !self.run.timeline.step_back() {
            self.notify_no_effect(text!("This is the start of the run."));
        }
    }

    /// Seeks to the next or the previous mark of the chosen kind, and selects its operation.
    pub(super) fn seek_adjacent_mark(&mut self, forward: bool) {
        self.complete_seek();
        let timeline = &self.run.timeline;
        let kind = self.time.mark_kind;
        let mark = if forward { timeline.next_mark(kind) } else { timeline.previous_mark(kind) };
        match mark.copied() {
            Some(mark) => self.seek_mark(mark, Arrival::SummariseMark(mark)),
            None => self.notify_no_effect(describe_missing_mark(kind, forward)),
        }
    }

    fn seek_mark(&mut self, mark: Mark, arrival: Arrival) {
        // The mark of an SLO alert has no journal entry, because SLOs are checked after each second of virtual time.
        // Such a mark can only be reached by its time.
        let goal = if mark.is_between_entries() {
            Goal::Moment(mark.at)
        } else {
            Goal::Entry(mark.entry_number, mark.at)
        };
        self.seek_for_user(goal, arrival);
    }

    /// Seeks to the event that broke an invariant, and explains that event. If the invariant is about the key's
    /// versions, this also opens the Versions view.
    fn seek_evidence(&mut self, invariant: Invariant, evidence: &Violation) {
        // `Arrival::Explain` takes a mark, so build one of the kind that is closest to the invariant.
        let kind = match invariant {
            Invariant::Durable => MarkKind::LostWrite,
            Invariant::Overlap | Invariant::Agreement => MarkKind::StaleRead,
            Invariant::ReadYourWrites => MarkKind::MissedOwnWrite,
            Invariant::MonotonicReads => MarkKind::BackwardRead,
            Invariant::Siblings => MarkKind::Conflict,
            Invariant::MonotonicWrites | Invariant::WritesFollowReads | Invariant::Linearizable => {
                MarkKind::NotLinearizable
            }
        };
        if matches!(
            invariant,
            Invariant::Siblings | Invariant::MonotonicWrites | Invariant::WritesFollowReads
        ) {
            self.show_view(ViewKind::Versions);
        }
        let mark =
            Mark { at: evidence.at, entry_number: evidence.entry, kind, request: evidence.request };
        self.seek_mark(mark, Arrival::Explain(mark));
    }

    /// Pauses, and shows the branch with this index. The undo stack is cleared, because it belongs to the old branch.
    fn switch_branch(&mut self, index: usize) {
        self.pause_for_user();
        self.run.timeline = self.run.branches.switch(index, self.run.timeline.clone());
        if let Some(story) = &mut self.story {
            story.is_run_changed = true;
        }
        self.run.undo_points.clear();
        self.tour = None;
        self.record_change(Change::Branch);
        self.last_shown.forget_run(self.run.timeline.lab());
        self.select_own_operation();
    }
}

/// Returns the notice that there is no later or earlier mark of this kind, or of any kind for `None`.
fn describe_missing_mark(kind: Option<MarkKind>, forward: bool) -> String {
    match (kind.map(MarkKind::name), forward) {
        (None, true) => text!("No later marks yet.").to_owned(),
        (None, false) => text!("No earlier marks.").to_owned(),
        (Some(kind), true) => text!("No later {kind} yet."),
        (Some(kind), false) => text!("No earlier {kind}."),
    }
}

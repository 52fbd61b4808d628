//! The time controls: steps, jumps to marks, and the choice of a branch.
//!
//! A *mark* is one notable event on the timeline, such as a stale read. A *seek* moves the run to another point in
//! time: its `Goal` says where to go, and its `FollowUp` says what to do there. A *branch* is an alternative
//! continuation of the run, which arises when the user gives a command at an earlier time.

use ringside_lab::frame::last_user_request;
use ringside_lab::guarantees::{Invariant, Violation};
use ringside_lab::story::Picture;
use ringside_lab::timeline::{Column, Drawn, DrawnMessages, Mark, MarkKind};
use ringside_lab::views::ring::repair_task;
use ringside_lab::{Duration, Instant};
use ringside_language::text;

use super::{EntryKind, FollowUp, Goal, Playback, Replay, SavedBranches, Session};
use crate::guide::Event;
use crate::message::{RunMessage, TimeMessage};
use crate::state::layout::{ChartSpan, SidePanel};
use crate::state::speed::SpeedChoice;
use crate::state::storage::StorageKey;
use crate::state::view::{StepStops, ViewKind};
use crate::views::cases::spec::CaseMessage;

/// The most virtual time that a step passes over. Under traffic, the figures change every second.
const STEP_REACH: Duration = Duration::from_secs(10);
const STEP_REACH_UNDER_TRAFFIC: Duration = Duration::from_secs(1);

impl Session {
    pub(super) fn handle_time(&mut self, message: TimeMessage) {
        match message {
            TimeMessage::Play(should_play) => self.set_playing(should_play),
            TimeMessage::SetSpeed(speed) => self.set_speed(speed),
            TimeMessage::StepForward => self.step(true),
            TimeMessage::StepBack => self.step(false),
            TimeMessage::ToMoment(at) => {
                let at = at.min(self.run.timeline.furthest());
                self.seek_moment(at);
            }
            TimeMessage::ToEnd => self.seek_moment(self.run.timeline.furthest()),
            TimeMessage::ToMark(mark) => self.seek_mark(mark),
            TimeMessage::ToColumn(column)
                if column.request.is_some() && self.layout.shows_all_keys() =>
            {
                self.post(CaseMessage::ShowColumn(column));
            }
            TimeMessage::ToColumn(column) => self.seek_column(&column),
            TimeMessage::ToOperation(at, request) => {
                self.seek_for_user(Goal::Moment(at), FollowUp::Select(request));
            }
            TimeMessage::ToEvidence(invariant, evidence) => {
                self.seek_evidence(invariant, &evidence);
            }
            TimeMessage::SwitchBranch(index) => self.switch_branch(index),
            TimeMessage::SkipTenMinutes => self.skip_ten_minutes(),
            TimeMessage::StopReplay if self.is_replaying_link() => self.post(RunMessage::CutReplay),
            TimeMessage::StopReplay => self.end_skip(),
            TimeMessage::ContinueReplay => {
                self.replay_timing.is_held = false;
                self.notice = None;
            }
        }
    }

    fn seek_moment(&mut self, at: Instant) {
        let follow_up = FollowUp::FollowOwnRequests(last_user_request(self.lab()));
        self.seek_for_user(Goal::Moment(at), follow_up);
    }

    /// Seeks to a column of the timeline, and selects its request.
    pub(crate) fn seek_column(&mut self, column: &Column) {
        let follow_up = column.request.map_or(FollowUp::DoNothing, FollowUp::Select);
        self.seek_for_user(Goal::Entry(column.entry, column.at), follow_up);
    }

    fn skip_ten_minutes(&mut self) {
        if self.guide.is_in_challenge() || self.is_replaying() {
            return;
        }
        let then_play = self.is_playing();
        self.record_action(EntryKind::Run);
        self.pause_for_user();
        self.guide.handle(Event::Measurement);
        self.layout.chart_span = ChartSpan::WholeRun;
        let now = self.run.timeline.now();
        self.set_playback(Playback::Replaying(Replay {
            until: now + Duration::from_secs(600),
            position: None,
            then_play,
            skip_from: Some(now),
        }));
    }

    /// Sets the speed that the user has chosen, and stores it for later visits. A story (a scripted run with captions)
    /// normally restores the previous speed when it ends, but the user's choice cancels that.
    pub(super) fn set_speed(&mut self, speed: SpeedChoice) {
        self.speed = speed;
        self.pacing.restart();
        self.guide.handle(Event::SpeedChoice);
        self.save_in_browser(StorageKey::Speed, &speed.encode());
    }

    /// Steps forward or back to the next change of the open view. The log shows every event.
    pub(super) fn step(&mut self, forward: bool) {
        self.pause_for_user();
        let earliest = self.reach_of_step(false);
        if forward || self.run.timeline.is_rewind_short(earliest) {
            self.take_step(forward);
        } else {
            self.seek(Goal::CheckpointBefore(earliest), FollowUp::StepBack);
        }
    }

    /// Returns the moment beyond which a step does not go.
    fn reach_of_step(&self, forward: bool) -> Instant {
        let now = self.run.timeline.now();
        let reach = if self.lab().workload().on { STEP_REACH_UNDER_TRAFFIC } else { STEP_REACH };
        if forward {
            now + reach
        } else {
            Instant::from_us(now.as_us().saturating_sub(reach.as_us()))
        }
    }

    pub(super) fn take_step(&mut self, forward: bool) {
        self.step_count += 1;
        // Remove a notice about an earlier action that was refused or had no effect.
        self.dismiss_refusal_notice();
        let reach = self.reach_of_step(forward);
        let drawn = (self.layout.panel != Some(SidePanel::Log)).then(|| self.drawn());
        let earlier_latest = last_user_request(self.lab());
        let timeline = &mut self.run.timeline;
        let has_stepped = match (drawn, forward) {
            (None, true) => timeline.step(),
            (None, false) => timeline.step_back(),
            (Some(drawn), true) => timeline.step_to_drawn(drawn, reach),
            (Some(drawn), false) => timeline.step_back_to_drawn(drawn, reach),
        };
        self.follow_own_requests(earlier_latest);
        if !has_stepped {
            self.notify_no_effect(if forward {
                text!("Nothing is left to happen: no message is in flight.")
            } else {
                text!("This is the start of the run.")
            });
        }
    }

    /// Returns what the open view draws.
    fn drawn(&self) -> Drawn {
        let layout = &self.layout;
        let has_one_key =
            (layout.shows_ring() && !layout.shows_all_keys()) || layout.shows_one_write();
        let (is_of_one_key, messages) = match layout.view().spec().stops {
            StepStops::OneKey(messages) => (true, messages),
            StepStops::Cluster(messages) => (false, messages),
            StepStops::ByPicture if has_one_key => (true, DrawnMessages::OfRequests),
            StepStops::ByPicture => (false, DrawnMessages::None),
        };
        let key = self.selection.shown_key().filter(|_| is_of_one_key);
        let repair = key.and_then(|key| repair_task(self.lab(), key));
        Drawn {
            key: key.map(|key| self.lab().key(key).position()),
            requests: [self.shown_operation().filter(|_| is_of_one_key), repair],
            follows_traffic: is_of_one_key && self.follows_workload(),
            messages,
        }
    }

    /// Whether the timeline shows SLO alerts. It does while the SLOs are on screen.
    /// Anywhere else, an alert would have nothing to do with what the user is looking at.
    pub(super) fn shows_alerts(&self) -> bool {
        let layout = &self.layout;

        layout.picture() == Picture::Slos
    }

    /// Seeks to the next or the previous mark, and selects its operation.
    pub(super) fn seek_adjacent_mark(&mut self, forward: bool) {
        let timeline = &self.run.timeline;
        let shows_alerts = self.shows_alerts();
        let is_shown = |kind| shows_alerts || kind != MarkKind::Alert;
        let mark =
            if forward { timeline.next_mark(is_shown) } else { timeline.previous_mark(is_shown) };
        match mark.copied() {
            Some(mark) => self.seek_mark(mark),
            None if forward => self.notify_no_effect(text!("No later marks yet.")),
            None => self.notify_no_effect(text!("No earlier marks.")),
        }
    }

    fn seek_mark(&mut self, mark: Mark) {
        // The mark of an SLO alert has no journal entry, because SLOs are checked after each second of virtual time.
        // Such a mark can only be reached by its time.
        let goal = if mark.is_between_entries() {
            Goal::Moment(mark.at)
        } else {
            Goal::Entry(mark.entry_number, mark.at)
        };
        self.seek_for_user(goal, FollowUp::ShowMark(mark));
    }

    /// Seeks to the event that broke an invariant, and explains its operation. If the invariant is about the key's
    /// versions, this opens the Versions view instead.
    fn seek_evidence(&mut self, invariant: Invariant, evidence: &Violation) {
        let is_about_versions = matches!(
            invariant,
            Invariant::Siblings | Invariant::MonotonicWrites | Invariant::WritesFollowReads
        );
        if is_about_versions {
            self.show_view(ViewKind::Versions);
        }
        let follow_up = match evidence.request {
            Some(request) if is_about_versions => FollowUp::Select(request),
            Some(request) => FollowUp::Explain(request),
            None => FollowUp::DoNothing,
        };
        self.seek_for_user(Goal::Entry(evidence.entry, evidence.at), follow_up);
    }

    /// Pauses, and shows the branch with this index.
    fn switch_branch(&mut self, index: usize) {
        if index == self.run.branches.shown() || index >= self.run.branches.names().len() {
            return;
        }
        self.record_action(EntryKind::Run);
        self.pause_for_user();
        self.show_branches(&SavedBranches { shown: index, ..self.saved_state().branches });
        self.guide.handle(Event::BranchSwitch);
        self.select_own_operation();
    }
}

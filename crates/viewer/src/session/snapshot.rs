//! Building snapshots and view models, which present the session as plain data.
//!
//! "Mark" has two uses here. A *value mark* (`ValueMarks`) is the colour and shape with which a value is drawn. A
//! *timeline mark* is a notable event of the run, such as a stale read or an alert.

use std::rc::Rc;

use ringside_lab::frame;
use ringside_lab::frame::Frame;
use ringside_lab::hash_ring::holds_several_keys;
use ringside_lab::hash_ring::overdue_keys;
use ringside_lab::ring;
use ringside_lab::ring::shown_messages;
use ringside_lab::ring::{Narration, RingFrame, ShownMessage, Topic};
use ringside_lab::timeline::MarkKind;
use ringside_lab::{Lab, Refusal, RequestId};
use ringside_language::text;

use super::sides::grouped_nodes;
use super::{Playback, Session};
use crate::features::readings::KeyVerdict;
use crate::guide::Pacer;
use crate::pictures::values::ValueMarks;
use crate::state::layout::SidePanel;
use crate::state::storage::StorageKey;
use crate::state::timeline_position::TimelinePosition;
use crate::{Snapshot, ViewFrame, ViewModel};

/// Data kept from the last snapshot, so that the next snapshot can reuse the parts that have not changed.
#[derive(Debug, Default)]
pub(super) struct LastShown {
    operation: Option<RequestId>,
    /// The last scheduled command that was refused.
    refusal: Option<Refusal>,
    value_marks: Rc<ValueMarks>,
}

impl LastShown {
    /// Forgets the previous run. `lab` is the new run, which may already have refused some scheduled commands. The
    /// last refusal is recorded as shown, so that only later refusals are reported to the user.
    pub(super) fn forget_run(&mut self, lab: &Lab) {
        self.operation = None;
        self.refusal = lab.refusals().last().cloned();
    }
}

impl Session {
    /// Returns the operation that the last snapshot showed.
    pub(crate) const fn shown_operation(&self) -> Option<RequestId> {
        self.last_shown.operation
    }

    /// Assigns value marks to `values`, which are the selected key's values in the open view. Each value gets a shape
    /// that no other value has, in that view or on the ring.
    pub(crate) fn assign_value_marks(&mut self, snapshot: &mut Snapshot, values: &[&str]) {
        let Some(key) = &snapshot.frame.key else { return };
        if !self.last_shown.value_marks.has_all(&key.key, values) {
            let mut all_values = shown_values(&snapshot.frame, &snapshot.ring);
            all_values.extend(values);
            Rc::make_mut(&mut self.last_shown.value_marks).assign(&key.key, &all_values);
            snapshot.value_marks = self.last_shown.value_marks.clone();
        }
    }

    /// Reacts to the events since the last snapshot:
    ///
    /// - records the finished tasks in the checklist of things to try;
    /// - reports a scheduled command that was refused;
    /// - closes the menu of a message that has moved on;
    /// - updates whether messages are too fast to draw.
    pub(crate) fn observe_run(&mut self) {
        let lab = self.run.timeline.lab();
        let previous_done_count = self.checklist.count();
        self.checklist.mark_done(lab.tasks_done());
        let refusal = lab.refusals().last().cloned();
        if self.checklist.count() != previous_done_count {
            self.store(StorageKey::Checklist, &self.checklist.encode());
        }
        if let Some(refusal) = &refusal
            && self.last_shown.refusal.as_ref() != Some(refusal)
        {
            self.report_schedule_refusal(refusal);
        }
        self.last_shown.refusal = refusal;
        self.close_outdated_menu();
        self.update_is_too_fast();
    }

    /// Returns a snapshot of the run at the current moment, without the data that features add.
    pub(crate) fn snapshot(&mut self) -> Snapshot {
        self.offered_by_view = None;
        let frame = self.selected_frame();
        let opening = self.guide.opening_stage(&self.run.timeline);
        let ring = self.ring_frame(&frame);
        self.record_shown(&frame, &ring);
        let position = self.timeline_position();
        let lab = self.lab();
        let client_reads = match self.selection.shown_key() {
            Some(key) if self.layout.panel == Some(SidePanel::Request) => {
                Some(frame::client_reads(lab, key, self.request_form().person.client()))
            }
            _ => None,
        };
        let sides = lab.sides();
        Snapshot {
            offers: self.offers(&frame, &ring),
            caption: ring.caption.clone(),
            ring: Rc::new(ring),
            value_marks: self.last_shown.value_marks.clone(),
            has_several_keys: holds_several_keys(lab),
            overdue_key_counts: overdue_keys(lab),
            members: lab.members(),
            grouped_nodes: grouped_nodes(lab, &frame),
            drawn_line: self.drawn_line(&sides),
            sides,
            partition_command: self.partition_command(&frame),
            frame,
            opening,
            stale_and_total_reads: lab.current_quorum_read_counts(),
            client_reads,
            pace: self.pacing.fixed.pace(),
            skipped_time: self.pacing.automatic.skipped(lab.now()),
            position,
            replay_progress: match self.playback {
                Playback::Replaying(replay) => {
                    Some(lab.now().as_ms() / replay.until.as_ms().max(1.0))
                }
                _ => None,
            },
            // The remaining fields are placeholders, which the features fill in.
            log: Rc::default(),
            slo_status: Rc::default(),
            verdict: KeyVerdict::unchecked(self.selection.shown_key()),
            why: None,
            guarantees: None,
            staleness_readings: Rc::default(),
            predictions: Rc::default(),
            model_check_results: Rc::default(),
            view_frame: ViewFrame::Nothing,
            example: None,
            lesson: None,
            find: None,
            advisor: None,
            has_second_window: false,
        }
    }

    /// Builds the data of the Ring view: the nodes that hold the selected key, and the caption.
    fn ring_frame(&self, frame: &Frame) -> RingFrame {
        let is_scripted = self.guide.pacer(&self.run.timeline) == Some(Pacer::Script);
        let narration = if is_scripted { Narration::WithoutRepairs } else { Narration::Everything };
        let mut ring = ring::ring_frame(self.lab(), frame, narration);
        if ring.topic == Topic::UnnoticedFault && self.skips_idle_time() {
            let skip_text = if frame.cuts.is_empty() {
                text!("Time skips ahead until the other nodes suspect the failed node.")
            } else {
                text!("Time skips ahead until the nodes suspect each other.")
            };
            skip_text.clone_into(&mut ring.caption.detail);
        }
        ring
    }

    pub(crate) fn view_model(&self, snapshot: Rc<Snapshot>) -> ViewModel {
        ViewModel {
            caption: self.guide.caption(&snapshot.caption, &self.run.scenario.title),
            snapshot,
            scenario: self.run.scenario.clone(),
            origin: self.run.origin,
            playing: self.is_playing(),
            speed: self.speed,
            seeking: self.is_seeking().then(|| self.lab().now()),
            reached_mark: self.reached_mark,
            selection: self.selection.clone(),
            follows_latest: self.following(),
            form: self.request_form(),
            layout: self.layout,
            presentation: self.presentation(),
            embedding: self.embedding(),
            language: self.environment.language,
            can_undo: self.can_undo(),
            guide: self.guide.clone(),
            leading_mode: self.leading_mode(),
            checklist: self.checklist.clone(),
            notice: self.notice.as_ref().map(|(notice, _)| notice.clone()),
            parts: self.parts.clone(),
        }
    }

    /// Remembers which operation is shown, and assigns value marks to the values on the ring.
    fn record_shown(&mut self, frame: &Frame, ring: &RingFrame) {
        if let Some(key) = &frame.key {
            let values = shown_values(frame, ring);
            if !self.last_shown.value_marks.has_all(&key.key, &values) {
                Rc::make_mut(&mut self.last_shown.value_marks).assign(&key.key, &values);
            }
        }
        let request = frame.operation.as_ref().map(|operation| operation.request);
        // Skip changes to a counter or a set (`is_update`), because repeating such a change, like adding 1, is useful.
        if request != self.last_shown.operation
            && let Some(value) = frame
                .operation
                .as_ref()
                .filter(|operation| !operation.operation.is_update())
                .and_then(|operation| operation.value.as_ref())
        {
            // The newly shown operation wrote `value`. Let the request form propose another value, because writing the
            // same value again would show no change.
            self.form.value.on_written(value);
        }
        self.last_shown.operation = request;
    }

    /// Returns the data for drawing the timeline. The timeline is a row of columns. Each column stands for one or more
    /// consecutive events, where an event is an operation or a change to the cluster.
    fn timeline_position(&self) -> TimelinePosition {
        let timeline = &self.run.timeline;
        let columns = timeline.columns();
        let shows_alerts = self.shows_alerts();
        let alerts = timeline.marks().filter(|mark| shows_alerts && mark.kind == MarkKind::Alert);
        // For each alert, find the index of the last column at or before it.
        let alert_columns = alerts.map(|mark| {
            columns.partition_point(|column| column.entry <= mark.entry_number).saturating_sub(1)
        });
        TimelinePosition {
            alert_columns: alert_columns.collect(),
            // The number of columns that lie before the current moment.
            past_column_count: columns
                .partition_point(|column| column.entry < timeline.lab().entries_written()),
            columns: Rc::new(columns.to_vec()),
            furthest: timeline.furthest(),
            runs: self.run.branches.names(),
            shown_run: self.run.branches.shown(),
        }
    }

    /// Lists the messages to draw on the ring. While time runs too fast to follow them, only held messages are listed.
    pub(crate) fn messages_to_draw(&self) -> Vec<ShownMessage> {
        let mut messages =
            shown_messages(self.lab(), self.selection.shown_key(), self.last_shown.operation);
        if self.are_messages_too_fast()
            || self.is_fast_forwarding()
            || matches!(self.playback, Playback::Measuring(_))
        {
            messages.retain(|message| message.flight.held.is_some());
        }
        messages
    }
}

/// Lists the values of the selected key that the ring shows.
fn shown_values<'view>(frame: &'view Frame, ring: &'view RingFrame) -> Vec<&'view str> {
    let held_versions = ring.holders.iter().flat_map(|holder| &holder.versions);
    let mut values: Vec<&str> =
        held_versions.filter_map(|version| version.value.as_deref()).collect();
    if let Some(answer) = &ring.answer {
        let answer_values =
            answer.values.iter().flatten().chain(&answer.missed).chain([&answer.parent]);
        values.extend(answer_values.filter_map(Option::as_deref));
        values.extend(frame.operation.as_ref().and_then(|operation| operation.value.as_deref()));
    }
    values
}

//! The parts of a snapshot that the session builds: the ring, the value marks, and the timeline.
//!
//! A *value mark* is the colour and shape with which a value is drawn.

use std::rc::Rc;

use ringside_lab::crdt::DataType;
use ringside_lab::format::indicator_name;
use ringside_lab::frame::Frame;
use ringside_lab::slo::Severity;
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::timeline::MarkKind;
use ringside_lab::views::ring::{
    self, Caption, Narration, RingFrame, ShownMessage, Topic, shown_messages,
};
use ringside_lab::views::staleness::calm_seconds;
use ringside_lab::{ClientId, Lab, MessageKind, Refusal, RequestId};
use ringside_language::text;

use super::headline::Lead;
use super::{Playback, Session};
use crate::drawing::values::ValueMarks;
use crate::effect::Timer;
use crate::guide::Pacer;
use crate::state::layout::SidePanel;
use crate::state::motion::Motion;
use crate::state::pace::{Pace, SkippedTime};
use crate::state::timeline_position::TimelinePosition;
use crate::state::view::ViewKind;

/// The number of messages in flight above which the ring counts as crowded.
const MAX_CALM_MESSAGES: usize = 60;

/// Data kept from the last snapshot, so that the next snapshot can reuse the parts that have not changed.
#[derive(Debug, Default)]
pub(super) struct LastShown {
    operation: Option<RequestId>,
    /// The last scheduled command that was refused.
    refusal: Option<Refusal>,
    /// The first line of the ring's caption.
    headline: String,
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

    /// Reacts to the events since the last snapshot:
    ///
    /// - reports a scheduled command that was refused;
    /// - closes the card of a message, or the panel of a node, that is gone;
    /// - gives up a chosen coordinator that is gone;
    /// - leaves "All keys" if the guide does not allow it;
    /// - updates whether messages are too fast to draw.
    pub(crate) fn observe_run(&mut self) {
        let refusal = self.lab().refusals().last().cloned();
        if let Some(refusal) = &refusal
            && self.last_shown.refusal.as_ref() != Some(refusal)
        {
            self.report_schedule_refusal(refusal);
        }
        self.last_shown.refusal = refusal;
        self.close_outdated_menu();
        self.forget_departed_coordinator();
        let has_node =
            self.selection.inspected.is_some_and(|node| self.lab().cluster().node(node).is_some());
        if !has_node
            && (self.selection.inspected.is_some() || self.layout.panel == Some(SidePanel::Node))
        {
            self.show_panel(None);
        }
        if !self.guide.allows_all_keys() {
            self.layout.leave_all_keys();
        }
        self.selection.pointed_range.take_if(|_| !self.layout.shows_all_keys());
        self.update_is_too_fast();
    }

    /// Builds the frame of the selected key and operation, and the data of the Ring view. Records both as shown.
    pub(crate) fn build_and_record_frames(&mut self) -> (Frame, RingFrame) {
        let frame = self.selected_frame();
        let ring = self.ring_frame(&frame);
        self.record_shown(&frame, &ring);
        self.wait_for_reader(&ring.caption);
        self.land_new_votes(ring.answer.as_ref());
        (frame, ring)
    }

    /// Gives the user time to read a new caption. A caption whose first line stays only grows, and needs none.
    fn wait_for_reader(&mut self, caption: &Caption) {
        if self.last_shown.headline != caption.headline {
            self.last_shown.headline.clone_from(&caption.headline);
            if self.is_playing() {
                let words =
                    [&caption.headline, &caption.detail].map(|line| line.split(' ').count());
                self.guide.allow_reading(words.iter().sum());
            }
        }
    }

    /// Whether the outcome in the ring's caption still leads the caption of the open view.
    pub(crate) fn is_outcome_news(&mut self, ring: &RingFrame) -> bool {
        let now_ms = self.now_ms();
        let lead = self.headline.update(self.run.timeline.lab(), ring, &self.layout, now_ms);
        if let Lead::ForMs(remaining_ms) = lead
            && self.playback.is_paused()
        {
            self.start_timer(Timer::Headline, remaining_ms.ceil() as u32);
        }
        lead != Lead::Over
    }

    /// Names an SLO whose harm goes on, and counts the other alerts, for a link to them. In another view, without traffic, beside a story,
    /// or on Stage, an alert would only distract.
    pub(crate) fn alert(&self) -> Option<String> {
        if self.layout.view() != ViewKind::Staleness
            || !self.lab().workload().on
            || self.shows_alerts()
            || self.stage().is_on()
            || !self.may_offer()
            || self.guide.lesson().is_some()
        {
            return None;
        }
        let status = self.lab().slos(self.layout.timescale);
        let firing = status.objectives.iter().filter(|slo| slo.state != Severity::Fine);
        let harmful: Vec<_> =
            firing.clone().filter(|slo| calm_seconds(self.lab(), slo).is_none()).collect();
        let Some(worst) = harmful.iter().rev().max_by_key(|slo| slo.state) else {
            return (firing.count() > 0).then(|| text!("Alert about earlier requests").to_owned());
        };
        let name = indicator_name(worst.objective.indicator);
        Some(match firing.count() - 1 {
            0 => text!("Alert: {name}"),
            more => text!("Alert: {name} and {more} more"),
        })
    }

    /// Returns how well the run keeps up with the fixed speed that the user has chosen.
    pub(crate) const fn pace(&self) -> Pace {
        self.pacing.fixed.pace()
    }

    /// Returns the idle time that the automatic pace is skipping, or has skipped a moment ago.
    pub(crate) fn skipped_time(&self) -> Option<SkippedTime> {
        self.pacing.automatic.skipped(self.lab().now())
    }

    /// Builds the data of the Ring view: the nodes that hold the selected key, and the caption.
    fn ring_frame(&self, frame: &Frame) -> RingFrame {
        let is_scripted = self.guide.pacer(&self.run.timeline) == Some(Pacer::Script);
        let narration = if self.is_overlap_on_ring() {
            Narration::Overlap
        } else if is_scripted {
            Narration::WithoutRepairs
        } else if self.is_key_news() {
            Narration::WithoutChanges
        } else if self.guide.shows_times() {
            Narration::Everything
        } else {
            Narration::WithoutTimes
        };
        let mut ring = ring::ring_frame(self.lab(), frame, narration);
        let is_answer = ring.answer.is_none() && self.guide.hides_answers();
        ring.shows_quorums &= !self.hides_quorums() && !is_answer;
        // A visitor who has already changed N, R or W gets the caption of that change.
        if self.introduced() == Some(OpeningStage::Introduction) {
            ring.caption = Caption::new(
                text!("This database runs on five computers, called nodes."),
                text!("Each value is stored on several nodes, so that it survives a crash."),
            );
        }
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

    /// Remembers which operation is shown, and assigns value marks to the values on the ring.
    fn record_shown(&mut self, frame: &Frame, ring: &RingFrame) {
        let key = &self.selection.key;
        if self.run.scenario.data_type(key) == Some(DataType::Counter) {
            // The replicas show totals, which nobody has written.
            ValueMarks::fix_first(
                &mut self.value_marks,
                ["1", "2", "3", "4", "5", "6", "7", "8"].into_iter(),
            );
        } else {
            ValueMarks::fix_first(&mut self.value_marks, self.run.timeline.written_values(key));
        }
        ValueMarks::assign_shared(&mut self.value_marks, &shown_values(frame, ring));
        let request = frame.operation.as_ref().map(|operation| operation.request);
        if request != self.last_shown.operation
            && self.motion.is_watched
            && let Some(value) = frame
                .operation
                .as_ref()
                .filter(|operation| !operation.operation.is_update())
                .and_then(|operation| operation.value.as_ref())
        {
            // The newly shown operation wrote `value`. Let the request form propose another value, because writing the
            // same value again would show no change. Updates of a counter or a set are exempt, because repeating an
            // update, like adding 1, is useful.
            self.form.value.on_written(value);
        }
        self.last_shown.operation = request;
        if !self.is_replaying() {
            self.form.value.skip_held_values(&|value| {
                ring.holders.iter().any(|holder| holder.values().contains(&Some(value)))
            });
        }
    }

    /// Returns the data for drawing the timeline. The timeline is a row of columns. Each column stands for one or more
    /// consecutive events, where an event is an operation or a change to the cluster.
    pub(crate) fn timeline_position(&self) -> TimelinePosition {
        let timeline = &self.run.timeline;
        let columns = timeline.columns();
        let shows_alerts = self.shows_alerts();
        // `marks()` lists the notable events of the run, such as stale reads and alerts.
        let alerts = timeline.marks().filter(|event| shows_alerts && event.kind == MarkKind::Alert);
        // For each alert, find the index of the last column at or before it. Positions are the numbers of entries in
        // the journal, the run's record of everything that has happened.
        let alert_columns = alerts.map(|alert| {
            columns.partition_point(|column| column.entry <= alert.entry_number).saturating_sub(1)
        });
        TimelinePosition {
            alert_columns: alert_columns.collect(),
            past_column_count: columns
                .partition_point(|column| column.entry < timeline.lab().entries_written()),
            columns: Rc::new(columns.to_vec()),
            furthest: timeline.furthest(),
            branch_names: Rc::new(self.run.branches.names()),
            shown_branch: self.run.branches.shown(),
        }
    }

    /// Whether the run plays with more messages in flight than anybody can follow.
    fn is_crowded(&self) -> bool {
        self.is_playing() && self.lab().in_flight().nth(MAX_CALM_MESSAGES).is_some()
    }

    /// Lists the messages to draw on the ring. If they move too fast to watch, lists only those held in place.
    pub(crate) fn messages_to_draw(&self) -> Vec<ShownMessage> {
        let mut messages = if self.hides_key() {
            shown_messages(self.lab(), None, None)
        } else {
            shown_messages(self.lab(), self.selection.shown_key(), self.last_shown.operation)
        };
        // The reply leaves once the deciding vote has landed.
        if let Some(Motion::Quorum(request)) = self.awaited_motion() {
            messages.retain(|ShownMessage { flight, .. }| {
                (flight.request, flight.kind) != (*request, MessageKind::Reply)
            });
        }
        // To a class, the still dots of background messages look like dirt on the screen.
        let is_still = !self.is_playing() && self.stage().is_projected;
        if self.layout.shows_ranges() || (is_still && self.layout.view() != ViewKind::Gossip) {
            messages.retain(|message| message.contents.is_some());
        }
        let are_all_dots = self.layout.shows_all_keys() && !self.are_messages_too_fast();
        let is_rushing = self.is_fast_forwarding() && self.lab().workload().on;
        if are_all_dots || (is_rushing && !self.layout.shows_ranges()) {
            for message in messages.iter_mut().filter(|message| message.flight.held.is_none()) {
                message.contents = None;
            }
        } else if self.are_messages_too_fast()
            || self.is_fast_forwarding()
            || matches!(self.playback, Playback::Measuring(_))
        {
            messages.retain(|message| message.flight.held.is_some());
        } else if self.is_crowded() {
            // In a crowd, the requests of other clients become dots until time stops.
            for ShownMessage { flight, contents, .. } in &mut messages {
                let client = ClientId::of(flight.request);
                let is_of_workload = !client.is_user() && !client.is_background();
                if is_of_workload
                    && flight.held.is_none()
                    && Some(flight.request) != self.last_shown.operation
                {
                    *contents = None;
                }
            }
        }
        messages
    }
}

/// Lists the values of the selected key that the ring shows.
pub(crate) fn shown_values<'view>(frame: &'view Frame, ring: &'view RingFrame) -> Vec<&'view str> {
    let held_versions = ring.holders.iter().flat_map(|holder| &holder.versions);
    let mut values: Vec<&str> =
        held_versions.filter_map(|version| version.value.as_deref()).collect();
    values
        .extend(ring.people.iter().flat_map(|person| &person.values).filter_map(Option::as_deref));
    let former = ring.holders.iter().filter_map(|holder| holder.former_values.as_ref());
    values
        .extend(former.flatten().chain([&ring.quorums.written_value]).filter_map(Option::as_deref));
    if let Some(answer) = &ring.answer {
        values.extend(answer.values.iter().flatten().map(String::as_str));
        values.extend(answer.missed.iter().chain([&answer.parent]).filter_map(Option::as_deref));
        let answered = frame
            .operation
            .iter()
            .flat_map(|operation| &operation.replicas)
            .flat_map(|replica| &replica.versions);
        values.extend(answered.filter_map(|version| version.value.as_deref()));
        values.extend(frame.operation.as_ref().and_then(|operation| operation.value.as_deref()));
    }
    values
}

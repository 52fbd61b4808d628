//! Snapshots and views: the session as plain data.

use std::cmp::Reverse;
use std::rc::Rc;

use ringside_lab::copies::ShownMessage;
use ringside_lab::frame::Frame;
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::timeline::MarkKind;
use ringside_lab::{InFlight, Instant, Lab, NodeId, Refusal, RequestId, Token};

use super::sides::is_fault_unnoticed;
use super::{Playback, Session};
use crate::features::readings::KeyVerdict;
use crate::pictures::ranges::Dial;
use crate::state::layout::SidePanel;
use crate::state::storage::StorageKey;
use crate::state::timeline_position::{Ticks, TimelinePosition};
use crate::{LensFrame, Snapshot, View};

/// The most messages in flight that a snapshot lists.
const LISTED_FLIGHTS: usize = 12;

/// What the last snapshot showed. The next one reuses what has not changed.
#[derive(Debug, Default)]
pub(super) struct Shown {
    operation: Option<RequestId>,
    /// The last refused command of the schedule.
    refusal: Option<Refusal>,
    tokens: Rc<Vec<Token>>,
    dial: Rc<Dial>,
    ticks: Rc<Ticks>,
    /// The furthest moment, the number of marks and the last mark that the ticks were counted for.
    ticks_source: Option<(Instant, usize, Option<u64>)>,
}

impl Shown {
    /// Forgets the previous run. What the schedule of `lab` has refused so far is not reported.
    pub(super) fn forget_run(&mut self, lab: &Lab) {
        self.operation = None;
        self.refusal = lab.refusals().last().cloned();
        self.ticks_source = None;
    }
}

impl Session {
    /// The operation that the last snapshot showed.
    pub(crate) const fn shown_operation(&self) -> Option<RequestId> {
        self.shown.operation
    }

    /// The places of the nodes in the last snapshot.
    pub(crate) const fn dial(&self) -> &Rc<Dial> {
        &self.shown.dial
    }

    /// Reacts to what has happened in the run since the last snapshot.
    pub(crate) fn observe_run(&mut self) {
        let lab = self.run.timeline.lab();
        self.form.has_crossed &= !lab.cluster().cuts().is_empty();
        let done_before = self.checklist.count();
        self.checklist.tick(lab.tasks_done());
        let refusal = lab.refusals().last().cloned();
        if self.checklist.count() != done_before {
            self.store(StorageKey::Checklist, &self.checklist.written());
        }
        if let Some(refusal) = &refusal
            && self.shown.refusal.as_ref() != Some(refusal)
        {
            self.report_schedule_refusal(refusal);
        }
        self.shown.refusal = refusal;
        self.check_message_speed();
    }

    /// Returns the run at the present moment, without the data of any feature.
    pub(crate) fn snapshot(&mut self) -> Snapshot {
        let mut frame = self.run.timeline.frame(&self.selection.focus());
        let opening = self.opening_stage();
        if opening == Some(OpeningStage::AtRest) {
            // The first value was written before anybody looked.
            frame.operation = None;
        }
        self.note_shown(&frame);
        let position = self.timeline_position();
        let lab = self.lab();
        let reader = match self.selection.shown_key() {
            Some(key) if self.layout.panel == Some(SidePanel::Request) => {
                Some(lab.reader(key, self.request_form().person.client()))
            }
            _ => None,
        };
        Snapshot {
            copies: Rc::new(lab.copies(&frame)),
            has_several_keys: lab.holds_several_keys(),
            overdue_keys: lab.overdue_keys(),
            sides: self.sides(),
            partition: self.partition(&frame),
            is_fault_unnoticed: is_fault_unnoticed(&frame),
            frame,
            opening,
            reads: lab.reads_in_force(),
            tokens: self.shown.tokens.clone(),
            dial: self.shown.dial.clone(),
            reader,
            flights: self.listed_flights(),
            flying: lab.in_flight().count(),
            pace: self.pacing.fixed.pace(),
            passed: self.pacing.automatic.skipped(),
            position,
            replayed: match self.playback {
                Playback::Replaying(replay) => {
                    Some(lab.now().as_ms() / replay.until.as_ms().max(1.0))
                }
                _ => None,
            },
            log: Rc::default(),
            board: Rc::default(),
            verdict: KeyVerdict::before_any(self.selection.shown_key()),
            invariants: None,
            readings: Rc::default(),
            predictions: Rc::default(),
            proofs: Rc::default(),
            lens: LensFrame::Nothing,
            lens_sentence: None,
            lesson: None,
            find: None,
            advisor: None,
            is_presented: false,
        }
    }

    pub(crate) fn view(&self, snapshot: Rc<Snapshot>) -> View {
        View {
            snapshot,
            scenario: self.run.scenario.clone(),
            origin: self.run.origin,
            playing: self.is_playing(),
            speed: self.speed,
            seeking: self.seek_progress(),
            time: self.time.clone(),
            selection: self.selection.clone(),
            following: self.following(),
            form: self.request_form(),
            layout: self.layout,
            presentation: self.presentation(),
            embedding: self.embedding(),
            language: self.environment.language,
            story: self.story.clone(),
            lesson: self.lesson.clone(),
            guide: self.guide(),
            slide: self.slide.clone(),
            checklist: self.checklist.clone(),
            notice: self.notice.as_ref().map(|(notice, _)| notice.clone()),
            parts: self.parts.clone(),
        }
    }

    fn note_shown(&mut self, frame: &Frame) {
        let request = frame.operation.as_ref().map(|operation| operation.request);
        if request != self.shown.operation
            && let Some(value) =
                frame.operation.as_ref().and_then(|operation| operation.value.as_ref())
        {
            // To write the value that somebody has just written would change nothing.
            self.form.value.note_written(value);
        }
        self.shown.operation = request;
        if self.shown.tokens.as_slice() != self.lab().tokens() {
            self.shown.tokens = Rc::new(self.lab().tokens().to_vec());
        }
        let members = self.members(frame);
        if self.shown.dial.members() != members {
            self.shown.dial = Rc::new(Dial::new(members));
        }
    }

    /// Returns the nodes on the ring. A node that joins is among them before it owns any token.
    pub(super) fn members(&self, frame: &Frame) -> Vec<NodeId> {
        let lab = self.lab();
        let mut owns_token = vec![false; frame.nodes.len()];
        for token in lab.tokens() {
            if let Some(owns) = owns_token.get_mut(token.node.index()) {
                *owns = true;
            }
        }
        let members = frame.nodes.iter().filter(|node| {
            let has_left = node.status.is_gone() || lab.cluster().is_gone(node.id);
            owns_token[node.id.index()] || !has_left
        });
        members.map(|node| node.id).collect()
    }

    fn timeline_position(&mut self) -> TimelinePosition {
        let timeline = &self.run.timeline;
        let furthest = timeline.furthest();
        let last_mark = timeline.marks().next_back().map(|mark| mark.number);
        let source = Some((furthest, timeline.marks().len(), last_mark));
        if self.shown.ticks_source != source && self.layout.panel == Some(SidePanel::Time) {
            self.shown.ticks_source = source;
            self.shown.ticks = Rc::new(Ticks::new(timeline.marks(), furthest));
        }
        let line = timeline.line();
        let alerts = timeline.marks().filter(|mark| mark.kind == MarkKind::Alert).map(|mark| {
            line.partition_point(|column| column.entry <= mark.number).saturating_sub(1)
        });
        TimelinePosition {
            alerts: alerts.collect(),
            behind: line.partition_point(|column| column.entry < timeline.lab().written()),
            line: Rc::new(line.to_vec()),
            furthest,
            ticks: self.shown.ticks.clone(),
            runs: self.run.branches.names(),
            shown: self.run.branches.shown(),
        }
    }

    /// Lists the messages that the user can act on: the selected one, the held ones and, in a pause, the next to arrive.
    fn listed_flights(&self) -> Vec<InFlight> {
        let rank = |flight: &InFlight| {
            let is_selected = Some(flight.id) == self.selection.message;
            (Reverse(is_selected), Reverse(flight.held.is_some()), flight.arrives, flight.id)
        };
        let is_playing = self.is_playing();
        let mut listed: Vec<InFlight> = Vec::with_capacity(LISTED_FLIGHTS + 1);
        for flight in self.lab().in_flight().filter(|flight| !is_playing || flight.held.is_some()) {
            let index = listed.partition_point(|other| rank(other) < rank(&flight));
            listed.insert(index, flight);
            listed.truncate(LISTED_FLIGHTS);
        }
        listed
    }

    pub(crate) fn moving_messages(&self) -> Vec<ShownMessage> {
        let mut messages =
            self.lab().shown_messages(self.selection.shown_key(), self.shown.operation);
        if self.is_flowing() || matches!(self.playback, Playback::Measuring(_)) {
            messages.retain(|message| message.flight.held.is_some());
        }
        messages
    }
}

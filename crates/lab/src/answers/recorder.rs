//! Records the requests of a run while it advances, and turns each into an [`Answer`]: its result, with an explanation.
//!
//! A `RecordedRequest` holds a request's journal entries, and an `OperationRecord` that summarises them.
//!
//! The recorder also carries out the scenario's `show` commands, which list the values of a key on each node.

use std::collections::{BTreeMap, VecDeque};

use ringside_language::text;
use ringside_sim::{ClientId, Entry, EntryKind, Intervention};
use ringside_sorted::sort_by_key;
use ringside_store::{Instant, Operation, RequestId};

use super::erasures::Erasures;
use super::hint_fates::HintFates;
use super::holdings::{describe_clocks, describe_states};
use super::member_changes::MemberChanges;
use super::read_reasons::ReadExplainer;
use super::record::RecordedRequest;
use super::remarks::Remarks;
use super::sync_reports::Syncs;
use super::{
    Answer, AnswerSubject, Report, RequestResult, Status, describe_values, reasons, update_reasons,
    values_or_initial,
};
use crate::analysis::OperationAnalysis;
use crate::answers::holdings::holdings_of;
use crate::lab::Lab;
use crate::observers::{Interest, OperationRecord, VersionRule};
use crate::scenario::{Command, Scenario, ScenarioError};

/// Records the requests that the user makes or the scenario schedules, but not the requests of the workload.
#[derive(Debug)]
pub struct Recorder {
    requests: Vec<RecordedRequest>,
    request_indices_by_id: BTreeMap<RequestId, usize>,
    /// The scenario's future commands, other than `show`, in order of time. The `usize` is the command's index in the
    /// scenario's events.
    pending_commands: VecDeque<(Instant, usize, Command)>,
    /// The scenario's future `show` commands, in the same form as `pending_commands`.
    pending_shows: VecDeque<(Instant, usize, Command)>,
    answers_to_shows: Vec<Answer>,
    /// The rule that currently orders versions.
    version_rule: VersionRule,
    has_workload: bool,
    pub(super) erasures: Erasures,
    pub(super) hint_fates: HintFates,
    pub(super) remarks: Remarks,
    syncs: Syncs,
    member_changes: MemberChanges,
}

impl Recorder {
    /// Creates a recorder for a run that has not begun.
    pub fn new(lab: &Lab) -> Self {
        let events = lab.scenario().events.iter().enumerate();
        let mut events: Vec<_> = events
            .map(|(index, event)| (Instant::ZERO + event.at, index, event.command.clone()))
            .collect();
        sort_by_key(&mut events, |(at, ..)| *at);
        let (pending_shows, other_commands) = events.into_iter().partition(|(.., command)| {
            matches!(command, Command::Show(_) | Command::ShowClocks(_))
        });
        Self {
            requests: Vec::new(),
            request_indices_by_id: BTreeMap::new(),
            pending_commands: other_commands,
            pending_shows,
            answers_to_shows: Vec::new(),
            version_rule: VersionRule::of(&lab.scenario().store),
            has_workload: false,
            erasures: Erasures::new(lab.scenario()),
            hint_fates: HintFates::new(lab),
            remarks: Remarks::default(),
            syncs: Syncs::new(lab.scenario()),
            member_changes: MemberChanges::new(lab),
        }
    }

    /// Runs a scenario to its end, and returns the recorder with the run.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn of_whole_run(scenario: Scenario) -> Result<(Self, Lab), ScenarioError> {
        let end = Instant::ZERO + scenario.duration;
        // Save time by recording only client operations, and not the details that the app's views need.
        let mut lab = Lab::open(scenario)?.for_interest(Interest::Operations);
        let mut recorder = Self::new(&lab);
        // `advance` returns `false` when it stops early to look at the disks.
        while !recorder.advance(&mut lab, end, u64::MAX, &mut |_| {}) {}
        Ok((recorder, lab))
    }

    /// Whether a workload has made any request.
    pub const fn has_workload(&self) -> bool {
        self.has_workload
    }

    /// Advances the run like [`Lab::advance_with`], but also returns early after a `show` command, a join or a leave,
    /// and before a wipe.
    /// Returns `true` if the run has reached `until`.
    pub fn advance(
        &mut self,
        lab: &mut Lab,
        until: Instant,
        max_entries: u64,
        sink: &mut dyn FnMut(&Entry),
    ) -> bool {
        let next_show = self.pending_shows.front().map(|(at, ..)| *at);
        let stops = [next_show, self.member_changes.next_check(), self.erasures.next_check()];
        let stop_at = stops.into_iter().flatten().fold(until, Instant::min);
        let has_reached_stop = lab.advance_with(stop_at, max_entries, &mut |entry| {
            self.observe(entry);
            sink(entry);
        });
        if has_reached_stop {
            self.member_changes.check(lab, stop_at);
            let keys = self.requests.iter().map(|request| &request.record.key);
            self.erasures.check(lab, stop_at, &keys);
        }
        while has_reached_stop
            && let Some((at, event_index, command)) =
                self.pending_shows.pop_front_if(|(at, ..)| *at <= stop_at)
            && let Command::Show(key) | Command::ShowClocks(key) = &command
        {
            let holdings = holdings_of(lab, key);
            // The remarks name the replicas, the nodes that are down, and the hints.
            let mut remarks = holdings.remarks(key);
            if holdings.data_type.is_some() {
                remarks.extend(describe_states(lab, key));
            } else if matches!(command, Command::ShowClocks(_)) {
                remarks.extend(describe_clocks(lab, key));
            }
            self.answers_to_shows.push(Answer {
                line: example_line(lab, event_index),
                at,
                ended_at: Some(at),
                key: key.clone(),
                summary: holdings.describe(),
                reason: remarks.join(" "),
                subject: AnswerSubject::Show(holdings),
            });
        }
        has_reached_stop && stop_at == until
    }

    fn observe(&mut self, entry: &Entry) {
        self.erasures.observe(entry);
        self.hint_fates.observe(entry);
        self.remarks.observe(entry, &mut self.hint_fates);
        self.syncs.observe(entry);
        self.member_changes.observe(entry);
        match &entry.kind {
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                self.version_rule = VersionRule::of(settings);
            }
            EntryKind::Invoked { request: id, .. } if !ClientId::of(*id).is_user() => {
                self.has_workload = true;
            }
            EntryKind::Invoked { request: id, key, .. } => {
                let scheduled_command =
                    self.take_scheduled_command(entry.at, ClientId::of(*id), key.name());
                self.request_indices_by_id.insert(*id, self.requests.len());
                let record = OperationRecord::begin(entry, self.version_rule);
                self.requests.extend(record.map(|record| RecordedRequest {
                    record,
                    is_preload: matches!(scheduled_command, Some((_, Command::Preload { .. }))),
                    event_index: scheduled_command.map(|(index, _)| index),
                    entries: vec![entry.clone()],
                }));
            }
            kind if !self.requests.is_empty() => {
                let id = kind.request().filter(|id| ClientId::of(*id).is_user());
                if let Some(index) = id.and_then(|id| self.request_indices_by_id.get(&id)) {
                    self.requests[*index].add(entry);
                }
            }
            _ => {}
        }
    }

    /// Finds the scheduled command that caused a request, removes it from `pending_commands`, and returns it with its
    /// index in the scenario's events. Returns `None` if the request was not scheduled, but made by the user.
    fn take_scheduled_command(
        &mut self,
        now: Instant,
        client: ClientId,
        key: &str,
    ) -> Option<(usize, Command)> {
        while self.pending_commands.pop_front_if(|(at, ..)| *at < now).is_some() {}
        let mut due_commands = self.pending_commands.iter().take_while(|(at, ..)| *at == now);
        let position = due_commands.position(|(.., command)| match command {
            Command::Retry(person) => person.client() == client,
            // A preload writes a key's starting value, using a client that is located at a node.
            Command::Preload { key: preloaded_key, .. } => {
                preloaded_key == key && client.node().is_some()
            }
            other => other
                .request()
                .is_some_and(|request| request.client == client && request.key == key),
        })?;
        self.pending_commands.remove(position).map(|(_, index, command)| (index, command))
    }

    /// Returns the request that contains `record`, which must come from this recorder.
    pub(super) fn request(&self, record: &OperationRecord) -> &RecordedRequest {
        let id = record.request;
        &self.requests[self.request_indices_by_id[&id]]
    }

    /// Returns the answers so far, in the order in which they were requested.
    pub fn answers(&self, lab: &Lab) -> Vec<Answer> {
        let mut records_by_key: BTreeMap<&str, Vec<&OperationRecord>> = BTreeMap::new();
        for RecordedRequest { record, .. } in &self.requests {
            records_by_key.entry(record.key.name()).or_default().push(record);
        }
        let mut answers = Vec::new();
        for request in self.requests.iter().filter(|request| !request.is_preload) {
            let record = &request.record;
            let key_records = &records_by_key[record.key.name()];
            // Leave out the operations that began after this operation had ended.
            let end = key_records.partition_point(|other| !record.precedes(other));
            let mut latest_first = key_records[..end].iter().rev().copied();
            let voters = request.frame().voters();
            let analysis = OperationAnalysis::among(lab, record.clone(), voters, &mut latest_first);
            answers.push(self.build_answer(lab, request, &analysis));
        }
        answers.extend(self.answers_to_shows.iter().cloned());
        sort_by_key(&mut answers, |answer| answer.at);
        answers
    }

    /// Returns the reports so far, in the order of their lines. Only a typed example has reports.
    pub fn reports(&self, lab: &Lab) -> Vec<Report> {
        let mut reports = self.syncs.reports(lab.scenario());
        reports.extend(self.member_changes.reports(lab.now()));
        reports.extend(self.remarks.reports(lab.scenario()));
        sort_by_key(&mut reports, |report| report.line);
        reports
    }

    fn build_answer(
        &self,
        lab: &Lab,
        request: &RecordedRequest,
        analysis: &OperationAnalysis<'_>,
    ) -> Answer {
        let record = &request.record;
        let key = &record.key;
        let values = record.read_result().map_or_default(|found| values_or_initial(key, found));
        let summary = match request.status() {
            Status::Ok if record.operation == Operation::Get => describe_values(&values),
            Status::Ok => text!("ok").to_owned(),
            Status::Failed => text!("failed").to_owned(),
            Status::Unknown => text!("unknown").to_owned(),
        };
        // First explain a failure or a missing reply, if there was one.
        let mut sentences = reasons::of_outcome(request);
        if let Some(result) = record.read_result() {
            let event = request.event_index.map(|index| &lab.scenario().events[index]);
            if let Some(Command::Request(asked)) = event.map(|event| &event.command) {
                sentences.extend(reasons::of_silent_replicas(request, asked));
            }
            let entries = request.entries.iter().collect();
            let explainer = ReadExplainer { recorder: self, analysis, result, entries };
            sentences.extend(if key.data_type().is_some() {
                explainer.reasons_for_crdt()
            } else {
                explainer.reasons()
            });
        } else if record.operation.is_update() {
            sentences.extend(update_reasons::of_update(request, &analysis.others));
        }
        Answer {
            line: request.event_index.and_then(|event_index| example_line(lab, event_index)),
            at: record.invoked.at,
            ended_at: record.returned.as_ref().map(|(end, _)| end.at),
            key: key.name().to_owned(),
            subject: AnswerSubject::Request(RequestResult {
                request: record.request,
                operation: record.operation,
                written_value: record.value.as_ref().map(|value| value.as_str().to_owned()),
                status: request.status(),
                returned_values: values,
            }),
            summary,
            reason: sentences.join(" "),
        }
    }
}

/// Returns the source line of an event, if the scenario was made from a typed example (a script that the user typed).
fn example_line(lab: &Lab, event_index: usize) -> Option<u32> {
    lab.scenario().example.as_ref()?.lines.get(event_index).copied()
}

//! The reasons for the result of a successful read. Its *voters* are the nodes whose answers counted towards R.

use ringside_language::{count, text};
use ringside_store::settings::Order;
use ringside_store::version::Siblings;

use super::Explainer;
use super::names::{operation_title, result_name, version_name, write_name};
use super::writes::{describe_arrivals, describe_write_quorum};
use crate::analysis::delivery::{DeliveryState, WriteFate, arrival_before_sibling};
use crate::analysis::{AcknowledgedWrite, SeenWrite, entries_of};
use crate::format::{capitalised, client_name};
use crate::frame::operation_frame;
use crate::observers::{Anomaly, OperationRecord};
use crate::sentences::{self, payload_name};
use crate::views::ring::list_nodes;

impl Explainer<'_> {
    /// Lists the reasons for `result`, the most important first.
    pub(super) fn read_reasons(&self, result: &Siblings) -> Vec<String> {
        let analysis = &self.analysis;
        let unconfirmed = analysis
            .unconfirmed_write()
            .map(|(write, why)| sentences::unconfirmed_write(&write_name(write), why));
        let has_siblings = result.len() > 1 && result.is_live();
        let mut reasons = Vec::new();
        if let Some(missed) = analysis.explaining_missed_write() {
            reasons = self.missed_write_reasons(missed);
            reasons.extend(unconfirmed);
        } else if analysis.is_stale() {
            reasons.push(self.describe_read_quorum());
            reasons
                .push(text!("The answer lacks a write that is older than the journal.").to_owned());
            reasons.extend(unconfirmed);
        } else if has_siblings {
            reasons = self.sibling_reasons();
            reasons.extend(unconfirmed);
            let nodes = list_nodes(&analysis.voters);
            reasons.push(if result.len() == 2 {
                text!("The read heard from {nodes}, and found both versions.")
            } else {
                text!(
                    "The read heard from {nodes}, and found {number} versions.",
                    number = result.len()
                )
            });
        } else {
            reasons.extend(unconfirmed.or_else(|| self.describe_source(result)));
            reasons.push(self.describe_read_quorum());
            reasons.extend(self.fresh_read_reasons(result));
        }
        reasons
    }

    /// Says how a missed write succeeded, who answered the read, and why those nodes lacked the write.
    fn missed_write_reasons(&self, missed: AcknowledgedWrite<'_>) -> Vec<String> {
        let write = missed.record;
        let write_frame = operation_frame(entries_of(self.lab, write.request));
        let mut reasons = vec![match write_frame {
            Some(frame) => describe_write_quorum(self.lab, write, &frame),
            None => {
                text!("Before the read began, {write} had succeeded.", write = write_name(write))
            }
        }];
        reasons.push(self.describe_read_quorum());
        reasons.extend(self.why_voters_lacked(write));
        if self.analysis.is_sibling_of_result(missed) {
            let what = payload_name(write);
            reasons
                .push(text!("The read missed a sibling: {what} does not replace what it found."));
        } else if self.analysis.anomalies.contains(&Anomaly::BackwardRead) {
            reasons.extend(self.analysis.missed_previously_read_write().map(describe_earlier_read));
        }
        reasons
    }

    fn why_voters_lacked(&self, write: &OperationRecord) -> Vec<String> {
        describe_arrivals(&self.analysis.arrivals_at_voters(self.lab, write), write)
    }

    fn describe_read_quorum(&self) -> String {
        let read = operation_title(&self.analysis.operation);
        let nodes = list_nodes(&self.analysis.voters);
        // A consistency level that counts answers by data centre does not simply take the first answers.
        if let Some(level) = self.frame.level.filter(|level| level.needs_centres()) {
            return text!("At {level}, {read} needed to hear only from {nodes}.");
        }
        let read = capitalised(&read);
        count!(
            self.frame.needed,
            "{read} needed R = # answer, and {nodes} was first.",
            "{read} needed R = # answers, and {nodes} were first."
        )
    }

    /// Says who wrote the latest two siblings, and why the later writer had not seen the earlier write.
    fn sibling_reasons(&self) -> Vec<String> {
        let mut writes = self.analysis.returned_writes();
        let (Some(later), Some(earlier)) = (writes.next(), writes.next()) else {
            return vec![text!("The versions are siblings: none replaces another.").to_owned()];
        };
        let mut reasons = vec![describe_writers(earlier, later)];
        // Only with dotted version vectors do siblings prove that neither writer had seen the other write.
        if !later.rule.is_only(Order::Dotted) {
            reasons
                .push(text!("Neither clock covers the other, so the store keeps both.").to_owned());
            return reasons;
        }
        reasons.extend(sentences::cause_of_siblings(&self.analysis));
        let what = payload_name(earlier);
        let who = client_name(later.client());
        match arrival_before_sibling(self.lab, earlier, later) {
            Some((node, WriteFate::Stored(_))) => {
                reasons.push(text!("{node} already had {what}, but {who} had not read it."));
            }
            Some((node, WriteFate::Undelivered(delivery)))
                if !matches!(delivery.state, DeliveryState::Lost(..)) =>
            {
                reasons.push(text!("When {who} wrote, {what} was still on its way to {node}."));
            }
            Some(arrival) => reasons.extend(describe_arrivals(&[arrival], earlier)),
            None => {}
        }
        reasons
    }

    /// Says how the result of a read that missed no write relates to the last acknowledged write.
    fn describe_source(&self, result: &Siblings) -> Option<String> {
        let Some(last_write) = self.analysis.last_write() else {
            return Some(
                text!("No recent write of the key had succeeded before the read.").to_owned(),
            );
        };
        let write = write_name(last_write.record);
        let is_returned = result.contains(last_write.version.dot);
        if !result.is_live() && !last_write.version.is_tombstone() {
            let what = payload_name(last_write.record);
            Some(text!("The last value, {what}, may have expired or been deleted."))
        } else if is_returned || !result.is_live() || result.state().is_some() {
            let write = capitalised(&write);
            Some(text!("{write} was the last to succeed before the read."))
        } else if self.analysis.dropped_write().is_some() {
            // A later reason names both writes.
            None
        } else if result.iter().any(|version| version.supersedes(last_write.version)) {
            Some(text!("The answer is newer than {write}, the last to succeed before the read."))
        } else {
            let source = self.analysis.returned_writes().next()?;
            Some(text!("The answer comes from {write}.", write = write_name(source)))
        }
    }

    /// Lists further reasons for a read that missed no acknowledged write, such as replicas that disagreed.
    fn fresh_read_reasons(&self, result: &Siblings) -> Vec<String> {
        let analysis = &self.analysis;
        let mut reasons = Vec::new();
        // If the result has no value and no anomaly, the value was deleted or has expired, which needs no reason here.
        if (result.is_live() || !analysis.anomalies.is_empty())
            && let Some(seen) = analysis.missed_previously_read_write()
        {
            reasons.push(describe_earlier_read(seen));
            if let Some(write) = seen.write {
                reasons.extend(self.why_voters_lacked(write));
            }
        }
        if let Some(dropped) = analysis.dropped_write() {
            reasons.push(sentences::dropped_write(&dropped, &payload_name));
        } else if let Some(own_write) = analysis.missed_own_write() {
            reasons.push(text!(
                "{who} had already written {what}, which this answer lacks.",
                who = capitalised(&client_name(own_write.record.client())),
                what = payload_name(own_write.record)
            ));
        }
        if let Some(disagreement) = analysis.disagreement(&self.entries) {
            let stale_values = result_name(&analysis.operation.key, disagreement.stale_answer);
            reasons.push(sentences::disagreement(&disagreement, &stale_values, result));
        } else if result.state().is_some() && analysis.voters.len() > 1 {
            // Only a counter or a set has a state.
            reasons.push(text!("The read merged the states of those replicas.").to_owned());
        }
        reasons
    }
}

fn describe_earlier_read(seen: SeenWrite<'_>) -> String {
    text!(
        "{who} had already read {what}, which this answer lacks.",
        who = capitalised(&client_name(seen.read.client())),
        what = version_name(seen.version)
    )
}

/// Says who made two writes: `Ann wrote yellow, and Ben wrote green.`
fn describe_writers(earlier: &OperationRecord, later: &OperationRecord) -> String {
    let clause = |write: &OperationRecord| {
        let who = client_name(write.client());
        if write.value.is_some() {
            text!("{who} wrote {value}", value = payload_name(write))
        } else {
            text!("{who} deleted the value")
        }
    };
    let first = capitalised(&clause(earlier));
    let is_same_writer = earlier.client() == later.client();
    if is_same_writer && earlier.value == later.value {
        text!("{first} twice.")
    } else if is_same_writer && earlier.value.is_some() && later.value.is_some() {
        text!("{first}, and then {value}.", value = payload_name(later))
    } else {
        text!("{first}, and {second}.", second = clause(later))
    }
}

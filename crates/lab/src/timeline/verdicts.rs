//! Verdicts on keys, and the marks that they add to the timeline.

use ringside_sorted::SortedSet;

use ringside_language::text;
use ringside_store::RequestId;

use super::{Mark, MarkKind, Timeline};
use crate::frame::log::log_with_anomalies;
use crate::frame::{Focus, Frame, LogFilter, LogLine};
use crate::observers::Anomaly;
use crate::panels::why::Explanation;
use crate::verdict::{Verdict, ViolatingAnswer};

impl Timeline {
    /// Checks the history of a key so far, as [`Lab::verdict`](crate::Lab::verdict) does. The answer that made the
    /// history non-linearizable gets a mark, and its operation has that anomaly from then on.
    pub fn verdict(&mut self, key: &str) -> Option<Verdict> {
        let verdict = self.lab.verdict(key)?;
        if let Some((violation, witness)) = verdict.broken_by.zip(verdict.witness.as_ref()) {
            self.mark_violation(violation, &witness.why);
        }
        Some(verdict)
    }

    /// Returns the frame of the present moment, as [`Lab::frame`](crate::Lab::frame) does, with what the verdicts
    /// so far say of the selected operation.
    pub fn frame(&self, focus: &Focus) -> Frame {
        let mut frame = self.lab.frame(focus);
        if let Some(operation) = &mut frame.operation
            && operation.outcome.is_some()
            && self.violating_answers.contains_key(&operation.request)
            && !operation.anomalies.iter().any(Anomaly::is_stale)
        {
            operation.anomalies.push(Anomaly::NotLinearizable);
        }
        frame
    }

    /// Returns the last `count` lines of the event log, as [`log`](crate::frame::log) does, with what the
    /// verdicts so far say of the operations.
    pub fn log(&self, count: usize) -> Vec<LogLine> {
        self.filtered_log(count, &LogFilter::default())
    }

    /// Like [`Self::log`], with only the lines that pass a filter.
    pub fn filtered_log(&self, count: usize, filter: &LogFilter) -> Vec<LogLine> {
        log_with_anomalies(&self.lab, count, filter, |request| {
            self.violating_answers.contains_key(&request).then_some(Anomaly::NotLinearizable)
        })
    }

    fn mark_violation(&mut self, violation: ViolatingAnswer, why: &str) {
        if self.violating_answers.insert(violation.request, (violation, why.to_owned())).is_none() {
            let mark = Mark::from(violation);
            let is_before =
                |other: &Mark| (other.at, other.entry_number) <= (mark.at, mark.entry_number);
            self.marks.insert(self.marks.partition_point(is_before), mark);
        }
    }

    /// Drops the marks of a discarded future.
    pub(super) fn retain_marks(&mut self, is_kept: impl Fn(&Mark) -> bool) {
        self.marks.retain(is_kept);
        let broken = self.marks.iter().filter(|mark| mark.kind == MarkKind::NotLinearizable);
        let broken: SortedSet<RequestId> = broken.filter_map(|mark| mark.request).collect();
        self.violating_answers.retain(|request, _| broken.contains(request));
    }

    /// Adds to the explanation of an answer that it broke the history of its key, if it has come by now. `anomalies` are
    /// those of its operation.
    pub(super) fn add_linearizability_note(
        &self,
        explanation: &mut Explanation,
        anomalies: &[Anomaly],
    ) {
        let violation = self.violating_answers.get(&explanation.request);
        let Some((_, why)) =
            violation.filter(|(violation, _)| violation.entry < self.lab.entries_written())
        else {
            return;
        };
        // The reasons of a stale read already say what is wrong with its answer.
        if !anomalies.iter().any(Anomaly::is_stale) {
            explanation.reasons.truncate(Explanation::MAX_REASONS - 1);
            let verdict = text!(
                "No single server could have given this answer, so the key is not linearizable."
            );
            explanation.reasons.push(verdict.to_owned());
        }
        explanation.details.push(why.clone());
    }
}

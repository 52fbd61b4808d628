//! When Versions explains a write or a conflict by a motion.

use std::rc::Rc;

use ringside_lab::Dot;
use ringside_lab::settings::Order;

use super::{MAX_ENTRIES, VersionsFrame};
use crate::state::motion::{Motion, Motions};

/// What the view has shown so far.
#[derive(Debug, Default)]
pub(super) struct Shown {
    /// The frame of the last snapshot, if the view was open.
    pub(super) last: Option<Rc<VersionsFrame>>,
    /// The key and the versions that were last shown with their comparison.
    compared: (String, Vec<Dot>),
}

impl Shown {
    /// Begins the motions for what is new in a frame, and remembers the frame. The writes of traffic have no motion.
    pub(super) fn explain(
        &mut self,
        mut frame: VersionsFrame,
        motions: &mut Motions,
        may_explain: bool,
    ) -> Rc<VersionsFrame> {
        let lineage = &frame.lineage;
        let last = self.last.take().filter(|last| last.lineage.key == lineage.key);
        let newest = frame.dots(&frame.newest);
        let is_by_person = |dot: &&Dot| {
            let writer = lineage.find(**dot).and_then(|version| lineage.versions[version].writer);
            writer.is_some_and(|writer| writer.client.is_user())
        };
        let is_opened = last.is_none();
        let mut has_birth = false;
        match last {
            Some(last) if last.dots(&last.newest) == newest => {
                frame.earlier = last.earlier.clone().filter(|_| !motions.is_empty());
            }
            Some(last) if may_explain => {
                *motions = Motions::default();
                for dot in newest
                    .iter()
                    .filter(is_by_person)
                    .filter(|dot| last.lineage.find(**dot).is_none())
                {
                    motions.begin(Motion::Birth(*dot));
                    has_birth = true;
                }
                frame.earlier = has_birth
                    .then(|| Rc::new(VersionsFrame { earlier: None, ..Rc::unwrap_or_clone(last) }));
            }
            _ => *motions = Motions::default(),
        }
        if frame.compares_clocks {
            let is_wanted = has_birth || is_opened || newest.iter().all(|dot| is_by_person(&dot));
            let subject = (lineage.key.clone(), newest);
            if frame.newest.len() > 1 && may_explain && is_wanted && subject != self.compared {
                motions.queue(Motion::Comparison);
            }
            self.compared = subject;
        }
        motions.step_count = compared_column_count(&frame);
        self.last.insert(Rc::new(frame)).clone()
    }
}

/// Lists the motions that explain the newest versions: the birth of each, and then their comparison.
pub(super) fn repeatable(frame: &VersionsFrame) -> Vec<Motion> {
    let is_by_person = |version: &usize| {
        frame.lineage.versions[*version].writer.is_some_and(|writer| writer.client.is_user())
    };
    if frame.newest.len() < 2 && !frame.newest.iter().any(is_by_person) {
        return Vec::new();
    }
    let births = frame.dots(&frame.newest).into_iter().map(Motion::Birth);
    let is_compared = frame.compares_clocks && frame.newest.len() > 1;
    births.chain(is_compared.then_some(Motion::Comparison)).collect()
}

/// Counts the columns in which the newest clocks are compared. Timestamps and clocks with a gap are compared as a whole.
fn compared_column_count(frame: &VersionsFrame) -> usize {
    let lineage = &frame.lineage;
    let newest = || frame.newest.iter().map(|version| &lineage.versions[*version]);
    if lineage.order == Order::LastWriteWins
        || newest().filter(|version| !version.has_gap()).count() < 2
    {
        return 1;
    }
    let is_used =
        |entry: &usize| newest().any(|version| version.clock_entries[*entry].latest() > 0);
    (0..lineage.actors.len()).filter(is_used).count().min(MAX_ENTRIES)
}

//! When Versions explains a write or a conflict by a motion.

use std::rc::Rc;

use ringside_lab::Dot;

use super::VersionsFrame;
use crate::state::motion::{Motion, Motions};

/// What the view has shown so far.
#[derive(Debug, Default)]
pub(super) struct Shown {
    /// The frame of the last snapshot, if the view was open.
    pub(super) last: Option<Rc<VersionsFrame>>,
    /// The key and the versions that were last shown with their comparison.
    compared: (String, Vec<Dot>),
    pub(super) is_replay_wanted: bool,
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
        let is_replay = std::mem::take(&mut self.is_replay_wanted);
        if is_replay {
            newest.iter().for_each(|dot| motions.queue(Motion::Birth(*dot)));
        }
        if frame.compares_clocks {
            let is_wanted = has_birth || is_opened || newest.iter().all(|dot| is_by_person(&dot));
            let subject = (lineage.key.clone(), newest);
            if frame.newest.len() > 1
                && (is_replay || (may_explain && is_wanted && subject != self.compared))
            {
                motions.queue(Motion::Comparison);
            }
            self.compared = subject;
        }
        self.last.insert(Rc::new(frame)).clone()
    }
}

//! The way from a promise to its evidence.

use ringside_lab::promises::{Evidence, Invariant};
use ringside_lab::timeline::{Mark, MarkKind};

use super::Engine;
use crate::state::Action;
use crate::state::lens::Lens;

impl Engine {
    /// Goes to the event that broke an invariant. Its operation is explained there, or the versions of its key are
    /// shown if they are what is wrong.
    pub(crate) fn to_evidence(&self, invariant: Invariant, evidence: &Evidence) {
        let kind = match invariant {
            Invariant::Durable => MarkKind::LostUpdate,
            Invariant::Overlap | Invariant::Agreement => MarkKind::StaleRead,
            Invariant::ReadYourWrites => MarkKind::MissedWrite,
            Invariant::MonotonicReads => MarkKind::BackwardRead,
            Invariant::Siblings => MarkKind::Conflict,
            Invariant::MonotonicWrites | Invariant::WritesFollowReads | Invariant::Linearizable => {
                MarkKind::NotLinearizable
            }
        };
        let Evidence { at, entry: number, request, .. } = *evidence;
        if matches!(
            invariant,
            Invariant::Siblings | Invariant::MonotonicWrites | Invariant::WritesFollowReads
        ) {
            self.dispatch(Action::Look(Lens::Versions));
        }
        self.explain_at(Mark { at, number, kind, request });
    }

    /// Selects a key and shows its versions at each replica.
    pub(crate) fn show_copies(&self, key: &str) {
        self.dispatch(Action::SetKey(key.to_owned()));
        self.dispatch(Action::Look(Lens::Versions));
    }
}

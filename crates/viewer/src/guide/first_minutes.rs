//! The first five minutes: the steps that the filled button leads through after the opening. They show each of the five
//! animations once, in one run.

use ringside_lab::story::View;
use ringside_language::{Label, label};

use crate::state::offer::Offer;

/// N, R and W from which the steps begin. The opening's own offer leads there.
pub(super) const QUORUM: [u16; 3] = [3, 2, 2];

/// An ordinary action, with the question that it answers and the view that shows the answer.
pub(super) struct Step {
    pub(super) question: Label,
    pub(super) offer: Offer,
    pub(super) view: View,
}

const fn step(question: Label, offer: Offer, view: View) -> Step {
    Step { question, offer, view }
}

pub(super) const STEPS: [Step; 15] = [
    step(label!("What if the network splits?"), Offer::Partition, View::Ring),
    step(label!("Can Ann still write?"), Offer::Write, View::Ring),
    step(label!("Can Ben write too?"), Offer::WriteAsBen, View::Ring),
    step(label!("What if one vote were enough?"), Offer::RewindWithW(1), View::Ring),
    step(label!("What if the network is whole again?"), Offer::Heal, View::Ring),
    step(label!("Which write is newer?"), Offer::CompareClocks, View::Versions),
    step(label!("How do two values become one?"), Offer::Merge, View::Versions),
    step(label!("What if a replica misses a write?"), Offer::LoseWrite, View::Merkle),
    step(label!("How does it find what it missed?"), Offer::CompareTrees, View::Merkle),
    step(label!("What happens with many keys and clients?"), Offer::StartTraffic, View::OverTime),
    step(label!("What if one answer were enough?"), Offer::ChangeR(2, 1), View::OverTime),
    step(label!("Can stale reads be ruled out?"), Offer::UseMajorities(2), View::OverTime),
    step(label!("What if the network splits now?"), Offer::Partition, View::OverTime),
    step(label!("Which keys fail?"), Offer::ShowAllKeys, View::AllKeys),
    step(label!("And after the partition?"), Offer::Heal, View::AllKeys),
];

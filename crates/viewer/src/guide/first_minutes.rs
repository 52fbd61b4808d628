//! The first five minutes: the steps that the filled button leads through after the opening. They show each of the five
//! animations once, in one run.

use ringside_lab::story::Picture;
use ringside_language::{Label, label};

use crate::state::offer::Offer;

/// N, R and W from which the steps begin. The opening's own offer leads there.
pub(super) const QUORUM: [u16; 3] = [3, 2, 2];

/// An ordinary action, with the question that it answers and the view that shows the answer.
pub(super) struct Step {
    pub(super) question: Label,
    pub(super) offer: Offer,
    pub(super) view: Picture,
}

const fn step(question: Label, offer: Offer, view: Picture) -> Step {
    Step { question, offer, view }
}

pub(super) const STEPS: [Step; 15] = [
    step(label!("What if the network splits?"), Offer::Partition, Picture::OneKey),
    step(label!("Can Ann still write?"), Offer::Write, Picture::OneKey),
    step(label!("Can Ben write too?"), Offer::WriteAsBen, Picture::OneKey),
    step(label!("What if one vote were enough?"), Offer::RewindWithW(1), Picture::OneKey),
    step(label!("What if the network is whole again?"), Offer::Heal, Picture::OneKey),
    step(label!("Which write is newer?"), Offer::CompareClocks, Picture::Versions),
    step(label!("How do two values become one?"), Offer::Merge, Picture::Versions),
    step(label!("What if a replica misses a write?"), Offer::LoseWrite, Picture::Merkle),
    step(label!("How does it find what it missed?"), Offer::CompareTrees, Picture::Merkle),
    step(
        label!("What happens with many keys and clients?"),
        Offer::StartTraffic,
        Picture::OverTime,
    ),
    step(label!("What if one answer were enough?"), Offer::ChangeR(2, 1), Picture::OverTime),
    step(label!("Can stale reads be ruled out?"), Offer::UseMajorities(2), Picture::OverTime),
    step(label!("What if the network splits now?"), Offer::Partition, Picture::OverTime),
    step(label!("Which keys fail?"), Offer::ShowAllKeys, Picture::AllKeys),
    step(label!("And after the partition?"), Offer::Heal, Picture::AllKeys),
];

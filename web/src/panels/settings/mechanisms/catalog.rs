//! The groups of mechanisms, in the order of the panel.

use super::spec::Spec;
use super::{
    anti_entropy, coordinator, deletes, gossip, hints, quorums, read_repair, service, streaming,
    versions,
};
use ringside_viewer::state::disclosures::MechanismGroup;

/// The groups, in the order of the panel.
pub(super) const GROUPS: [MechanismGroup; 10] = [
    MechanismGroup::Versions,
    MechanismGroup::Quorums,
    MechanismGroup::Coordinator,
    MechanismGroup::ReadRepair,
    MechanismGroup::Hints,
    MechanismGroup::AntiEntropy,
    MechanismGroup::Gossip,
    MechanismGroup::Streaming,
    MechanismGroup::Deletes,
    MechanismGroup::Service,
];

/// Returns the texts and controls of a group.
pub(super) const fn spec_of(group: MechanismGroup) -> &'static Spec {
    match group {
        MechanismGroup::Versions => &versions::SPEC,
        MechanismGroup::Quorums => &quorums::SPEC,
        MechanismGroup::Coordinator => &coordinator::SPEC,
        MechanismGroup::ReadRepair => &read_repair::SPEC,
        MechanismGroup::Hints => &hints::SPEC,
        MechanismGroup::AntiEntropy => &anti_entropy::SPEC,
        MechanismGroup::Gossip => &gossip::SPEC,
        MechanismGroup::Streaming => &streaming::SPEC,
        MechanismGroup::Deletes => &deletes::SPEC,
        MechanismGroup::Service => &service::SPEC,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_group_is_listed_once_with_texts_of_its_own() {
        for (index, one) in GROUPS.into_iter().enumerate() {
            assert_eq!(one as usize, index);
            assert!(spec_of(one).sentence.english().ends_with('.'));
            for other in &GROUPS[..index] {
                assert_ne!(spec_of(one).title, spec_of(*other).title);
            }
        }
    }
}

//! Disclosures: sections of the app that can be opened to see more.

/// A part of the app that can be opened to see more.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disclosure {
    /// The switches of all mechanisms, in place of the simpler controls.
    Mechanisms,
    /// The less common faults.
    MoreFaults,
    /// A group of the mechanisms.
    Group(MechanismGroup),
    /// The controls that a phone folds away.
    Controls,
}

/// A group of mechanisms, in the order in which they are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MechanismGroup {
    /// Version tracking.
    Versions,
    /// Quorum rules, digests and speculation.
    Quorums,
    /// The choice of the coordinator.
    Coordinator,
    /// Read repair.
    ReadRepair,
    /// Hinted handoff.
    Hints,
    /// Anti-entropy with Merkle trees.
    AntiEntropy,
    /// Membership gossip and failure detection.
    Gossip,
    /// Streaming of ranges at joins and leaves.
    Streaming,
    /// Deletes and values that expire.
    Deletes,
    /// Service time and mailbox of a node.
    Service,
}

impl Disclosure {
    const fn bit(self) -> u16 {
        match self {
            Self::Mechanisms => 1,
            Self::MoreFaults => 1 << 1,
            Self::Controls => 1 << 13,
            Self::Group(group) => 1 << (2 + group as u16),
        }
    }
}

/// The bit with which earlier releases stored "Duplication and reordering". Both are among the rare faults.
const NETWORK_GROUP_BIT: u16 = 1 << 12;

/// The set of open disclosures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Disclosures(u16);

impl Disclosures {
    /// Whether a section is open.
    pub const fn is_open(self, disclosure: Disclosure) -> bool {
        self.0 & disclosure.bit() != 0
    }

    /// Returns the set with one disclosure toggled.
    #[must_use]
    pub const fn toggled(self, disclosure: Disclosure) -> Self {
        Self(self.0 ^ disclosure.bit())
    }

    /// Returns the set in which one group of mechanisms is open, and the other groups are closed.
    #[must_use]
    pub const fn with_only(self, group: MechanismGroup) -> Self {
        let others = Disclosure::Mechanisms.bit()
            | Disclosure::MoreFaults.bit()
            | Disclosure::Controls.bit();
        Self(self.0 & others | Disclosure::Group(group).bit())
    }

    /// Reads the form that [`Self::encode`] returns; bits without a meaning do nothing.
    pub fn read(text: &str) -> Self {
        let bits: u16 = text.parse().unwrap_or_default();
        if bits & NETWORK_GROUP_BIT == 0 {
            Self(bits)
        } else {
            Self(bits & !NETWORK_GROUP_BIT | Disclosure::MoreFaults.bit())
        }
    }

    /// The form that the browser stores.
    pub fn encode(self) -> String {
        self.0.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_disclosure_opens_by_itself() {
        let all = [Disclosure::Mechanisms, Disclosure::MoreFaults];
        let groups = [
            Disclosure::Group(MechanismGroup::Versions),
            Disclosure::Group(MechanismGroup::Service),
        ];
        let all = all.into_iter().chain(groups);
        let mut open = Disclosures::default();
        for disclosure in all {
            assert!(!open.is_open(disclosure));
            open = open.toggled(disclosure);
            assert!(open.is_open(disclosure));
        }
        assert!(!open.toggled(Disclosure::Mechanisms).is_open(Disclosure::Mechanisms));
    }
}

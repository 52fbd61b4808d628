//! The mechanisms of the store that one switch turns on and off.

use ringside_lab::Settings;
use ringside_lab::settings::{Holder, ReadRepair};
use ringside_language::text;

use super::disclosures::MechanismGroup;

/// A mechanism with a switch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mechanism {
    /// Read repair.
    ReadRepair,
    /// Hinted handoff.
    HintedHandoff,
    /// Anti-entropy with Merkle trees.
    AntiEntropy,
    /// The sloppy quorum.
    SloppyQuorum,
    /// Gossip and failure detection.
    Gossip,
    /// The streaming of ranges at joins and leaves.
    Streaming,
}

impl Mechanism {
    /// The mechanisms whose switches are on the main screen.
    pub const MAIN: [Self; 4] =
        [Self::ReadRepair, Self::HintedHandoff, Self::AntiEntropy, Self::SloppyQuorum];

    /// The mechanisms that an operator can switch in an incident.
    pub const REPAIRS: [Self; 4] =
        [Self::ReadRepair, Self::HintedHandoff, Self::AntiEntropy, Self::Streaming];

    /// The name of the switch.
    pub fn title(self) -> &'static str {
        match self {
            Self::ReadRepair => text!("Read repair"),
            Self::HintedHandoff => text!("Hinted handoff"),
            Self::AntiEntropy => text!("Anti-entropy"),
            Self::SloppyQuorum => text!("Sloppy quorum"),
            Self::Gossip => text!("Gossip"),
            Self::Streaming => text!("Streaming"),
        }
    }

    /// Returns the group of Settings that has its controls.
    pub const fn group(self) -> MechanismGroup {
        match self {
            Self::ReadRepair => MechanismGroup::ReadRepair,
            Self::HintedHandoff => MechanismGroup::Hints,
            Self::AntiEntropy => MechanismGroup::AntiEntropy,
            Self::SloppyQuorum => MechanismGroup::Quorums,
            Self::Gossip => MechanismGroup::Gossip,
            Self::Streaming => MechanismGroup::Streaming,
        }
    }

    /// Whether the mechanism is on.
    pub fn is_on(self, settings: &Settings) -> bool {
        match self {
            Self::ReadRepair => settings.read_repair != ReadRepair::Off,
            Self::HintedHandoff => settings.hints.on,
            Self::AntiEntropy => settings.anti_entropy.on,
            Self::SloppyQuorum => settings.quorum.sloppy,
            Self::Gossip => settings.gossip.on,
            Self::Streaming => settings.streaming.on,
        }
    }

    /// Switches the mechanism on with all that it needs, or switches only the mechanism off.
    pub const fn switch(self, settings: &mut Settings, on: bool) {
        match self {
            Self::ReadRepair if on => settings.read_repair = ReadRepair::Asynchronous,
            Self::ReadRepair => settings.read_repair = ReadRepair::Off,
            Self::HintedHandoff => settings.hints.on = on,
            Self::AntiEntropy => settings.anti_entropy.on = on,
            Self::SloppyQuorum if on => {
                settings.quorum.sloppy = true;
                // A fallback replaces only a suspected node, and votes only with a hint of its own.
                settings.gossip.on = true;
                settings.hints.on = true;
                settings.hints.count = true;
                settings.hints.holder = Holder::StandIn;
            }
            Self::SloppyQuorum => settings.quorum.sloppy = false,
            Self::Gossip => settings.gossip.on = on,
            Self::Streaming => settings.streaming.on = on,
        }
    }
}

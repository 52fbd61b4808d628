//! The parts of a picture that a step can leave out.

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

use super::Picture;

/// A part of a picture that a step can hide. The order is that of the menu "Show".
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Detail {
    /// The selected key's dot and name on the ring.
    Key,
    /// The walk from the key, and everything else that shows which nodes are its replicas: labels, arrows and quorums.
    Walk,
    /// The people, with what they have asked and got.
    People,
    /// The arrows of the shown request.
    Arrows,
    /// The areas of the write's and the read's quorum, with their rule.
    Quorums,
    /// The vector clocks, timestamps, ranks and totals in the ring's labels.
    Clocks,
    /// The coordinator's votes, the quorums with their rule, and the panel with N, R and W.
    Votes,
    /// The times under the votes.
    VoteTimes,
    /// The dots of the keys that are not selected.
    OtherKeys,
    /// The nodes' shares of the ring, and the share that moves.
    Shares,
    /// The circles that name each range's replicas in "All keys".
    ReplicaCircles,
    /// The marks of the keys, of stale replicas and of conflicts in "All keys".
    Ticks,
    /// The counts of stale replicas and of conflicts in "All keys".
    Counts,
    /// The clocks on the cards of Versions, and their comparison.
    VersionClocks,
    /// The nodes that hold each version.
    Holders,
    /// The coloured shape of each version's value.
    Shapes,
    /// The words "stale", "concurrent" and "in both".
    Flags,
    // The plots of "Over time" have the names by which they are highlighted.
    StaleReads,
    FailedRequests,
    Latency,
    StaleReplicas,
    Conflicts,
    LostWrites,
    RefusedHints,
    MissedOwnWrites,
    /// N, R, W and the mechanisms, on Stage and in the handout.
    StateLine,
}

impl Detail {
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the name in files and addresses.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Whether a picture has this detail.
    pub const fn is_part_of(self, picture: Picture) -> bool {
        match self {
            Self::People
            | Self::Arrows
            | Self::Quorums
            | Self::Clocks
            | Self::Votes
            | Self::VoteTimes => {
                matches!(picture, Picture::OneKey)
            }
            Self::Key | Self::Walk | Self::OtherKeys => {
                matches!(picture, Picture::OneKey | Picture::Ranges)
            }
            Self::Shares => matches!(picture, Picture::Ranges),
            Self::ReplicaCircles | Self::Ticks | Self::Counts => {
                matches!(picture, Picture::AllKeys)
            }
            Self::VersionClocks | Self::Holders | Self::Shapes => {
                matches!(picture, Picture::Versions)
            }
            Self::Flags => matches!(picture, Picture::OneKey | Picture::Versions),
            Self::StaleReads
            | Self::FailedRequests
            | Self::Latency
            | Self::StaleReplicas
            | Self::Conflicts
            | Self::LostWrites
            | Self::RefusedHints
            | Self::MissedOwnWrites => matches!(picture, Picture::OverTime),
            Self::StateLine => true,
        }
    }
}

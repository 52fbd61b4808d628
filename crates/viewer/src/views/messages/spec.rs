//! The policy and the messages of the Messages view.

use ringside_lab::MessageKind;
use ringside_lab::story::Picture;
use ringside_lab::timeline::DrawnMessages;
use ringside_lab::views::messages::PagePosition;
use ringside_language::{label, text};

use crate::state::view::{StepStops, ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Diagram",
    title: Picture::Messages.label(),
    tooltip: label!("The messages of one operation, in space and time"),
    shortcut_key: 'D',
    tab_id: "tab-messages",
    pace: ViewPace::Key,
    stops: StepStops::OneKey(DrawnMessages::OfRequests),
    keeps_outcome: true,
    needs_predictions: false,
};

/// An action in "All messages".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AllMessagesMessage {
    /// Shows the latest page of all messages (`true`), or returns to the selected operation.
    Show(bool),
    /// Shows another page.
    TurnTo(PagePosition),
    /// Shows or hides a family of messages.
    ToggleFamily(Family),
}

/// A family of messages: the kinds that belong to one conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// Requests of clients and their replies.
    Client,
    /// Writes to replicas and their acknowledgements.
    Write,
    /// Reads of versions or digests, and their answers.
    Read,
    /// Read repair.
    Repair,
    /// Hinted handoff.
    Hints,
    /// Gossip.
    Gossip,
    /// Merkle anti-entropy.
    Merkle,
    /// Streams of keys that move because nodes join or leave.
    Streams,
}

impl Family {
    /// All families, in the order of their buttons.
    pub const ALL: [Self; 8] = [
        Self::Client,
        Self::Write,
        Self::Read,
        Self::Repair,
        Self::Hints,
        Self::Gossip,
        Self::Merkle,
        Self::Streams,
    ];

    /// Returns the family of a kind of message.
    pub const fn of(kind: MessageKind) -> Self {
        match kind {
            MessageKind::Request | MessageKind::Reply => Self::Client,
            MessageKind::Write | MessageKind::WriteAck => Self::Write,
            MessageKind::Read
            | MessageKind::ReadAnswer
            | MessageKind::Digest
            | MessageKind::DigestAnswer => Self::Read,
            MessageKind::Repair | MessageKind::RepairAck => Self::Repair,
            MessageKind::Hint | MessageKind::HandOff | MessageKind::HandOffAck => Self::Hints,
            MessageKind::Gossip | MessageKind::GossipAnswer => Self::Gossip,
            MessageKind::TreeHashes | MessageKind::TreeKeys | MessageKind::TreeVersions => {
                Self::Merkle
            }
            MessageKind::StreamRequest | MessageKind::StreamPart => Self::Streams,
        }
    }

    /// Returns the family's name on its button.
    pub fn name(self) -> &'static str {
        match self {
            Self::Client => text!("client"),
            Self::Write => text!("write" in "legend"),
            Self::Read => text!("read" in "legend"),
            Self::Repair => text!("repair"),
            Self::Hints => text!("hints"),
            Self::Gossip => text!("gossip"),
            Self::Merkle => text!("Merkle"),
            Self::Streams => text!("streams"),
        }
    }
}

/// A set of families of messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FamilySet(u8);

impl Default for FamilySet {
    /// Returns all families except gossip, which would crowd out the others.
    fn default() -> Self {
        Self(u8::MAX).toggled(Family::Gossip)
    }
}

impl FamilySet {
    /// Whether a family is in the set.
    pub const fn contains(self, family: Family) -> bool {
        self.0 & Self::bit(family) != 0
    }

    /// Returns the set with a family added, or removed if it was there.
    pub(crate) const fn toggled(self, family: Family) -> Self {
        Self(self.0 ^ Self::bit(family))
    }

    const fn bit(family: Family) -> u8 {
        1 << family as u8
    }
}

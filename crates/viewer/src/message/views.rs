//! The messages of the views. Each view defines its own in its `spec.rs`.

use super::{FeatureMessage, Message};
use crate::chunk::Chunk;
use crate::state::view::ViewKind;
use crate::views::cases::spec::CaseMessage;
use crate::views::compare::spec::CompareMessage;
use crate::views::gossip::spec::GossipViewMessage;
use crate::views::merkle::spec::MerkleMessage;
use crate::views::messages::spec::AllMessagesMessage;
use crate::views::ring::spec::RangesMessage;
use crate::views::twins::spec::TwinsMessage;
use crate::views::versions::spec::VersionsMessage;

/// Defines [`ViewMessage`] from a list of `Variant(Type) => chunk`. A value of each type can be sent directly, and
/// reaches the feature of that chunk.
macro_rules! view_messages {
    ($($variant:ident($group:ty) => $chunk:expr),* $(,)?) => {
        /// A message for one of the views.
        #[derive(Clone, Debug)]
        pub enum ViewMessage {
            $($variant($group)),*
        }

        impl ViewMessage {
            /// Returns the chunk whose feature takes this message.
            pub(crate) const fn chunk(&self) -> Chunk {
                match self {
                    $(Self::$variant(_) => $chunk),*
                }
            }
        }

        $(
            impl From<$group> for Message {
                fn from(message: $group) -> Self {
                    Self::View(ViewMessage::$variant(message))
                }
            }

            impl FeatureMessage for $group {
                fn from_message(message: Message) -> Option<Self> {
                    match message {
                        Message::View(ViewMessage::$variant(message)) => Some(message),
                        _ => None,
                    }
                }
            }
        )*
    };
}

view_messages!(
    Ranges(RangesMessage) => Chunk::Ranges,
    AllMessages(AllMessagesMessage) => Chunk::View(ViewKind::Messages),
    Versions(VersionsMessage) => Chunk::View(ViewKind::Versions),
    Merkle(MerkleMessage) => Chunk::View(ViewKind::Merkle),
    Case(CaseMessage) => Chunk::Cases,
    Compare(CompareMessage) => Chunk::View(ViewKind::Compare),
    Gossip(GossipViewMessage) => Chunk::View(ViewKind::Gossip),
    Twins(TwinsMessage) => Chunk::View(ViewKind::Twins),
);

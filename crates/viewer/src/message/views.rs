//! The messages of the views. Each view defines its own in its `spec.rs`.

use super::{FeatureMessage, Message};
use crate::part::Part;
use crate::state::view::ViewKind;
use crate::views::cases::spec::CaseMessage;
use crate::views::compare::spec::CompareMessage;
use crate::views::gossip::spec::GossipViewMessage;
use crate::views::merkle::spec::MerkleMessage;
use crate::views::messages::spec::AllMessagesMessage;
use crate::views::ring::spec::RangesMessage;
use crate::views::twins::spec::TwinsMessage;
use crate::views::versions::spec::VersionsMessage;

/// Defines [`ViewMessage`] from a list of `Variant(Type) => part`. A value of each type can be sent directly, and
/// reaches the feature of that part.
macro_rules! view_messages {
    ($($variant:ident($group:ty) => $part:expr),* $(,)?) => {
        /// A message for one of the views.
        #[derive(Clone, Debug)]
        pub enum ViewMessage {
            $($variant($group)),*
        }

        impl ViewMessage {
            /// Returns the part whose feature takes this message.
            pub(crate) const fn part(&self) -> Part {
                match self {
                    $(Self::$variant(_) => $part),*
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
    Ranges(RangesMessage) => Part::Ranges,
    AllMessages(AllMessagesMessage) => Part::View(ViewKind::Messages),
    Versions(VersionsMessage) => Part::View(ViewKind::Versions),
    Merkle(MerkleMessage) => Part::View(ViewKind::Merkle),
    Case(CaseMessage) => Part::Cases,
    Compare(CompareMessage) => Part::View(ViewKind::Compare),
    Gossip(GossipViewMessage) => Part::View(ViewKind::Gossip),
    Twins(TwinsMessage) => Part::View(ViewKind::Twins),
);

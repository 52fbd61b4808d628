//! The appearance of the kinds of messages: family, colour and shape.

mod shape;

pub use crate::state::family::{Family, FamilySet};
pub use shape::DotShape;

use ringside_lab::MessageKind;
use ringside_language::{Label, label};

/// The appearance of a kind of message. Shape and colour identify the conversation. A filled dot is a request
/// or a delivery, a hollow dot is an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageStyle {
    /// The family, which determines the colour.
    pub family: Family,
    /// The purpose of the message, as a clause for a tooltip.
    pub meaning: Label,
    /// The outline of the dot.
    pub shape: DotShape,
    /// Whether the dot is filled.
    pub filled: bool,
}

impl MessageStyle {
    /// Returns the appearance of a kind.
    pub const fn of(kind: MessageKind) -> Self {
        use Family::{Client, Gossip, Hints, Merkle, Read, Repair, Streams, Write};
        match kind {
            MessageKind::Request => {
                asks(Client, DotShape::Circle, label!("a client asks a node to coordinate"))
            }
            MessageKind::Reply => {
                answers(Client, DotShape::Circle, label!("the coordinator answers the client"))
            }
            MessageKind::Write => {
                asks(Write, DotShape::Square, label!("the coordinator sends a replica a version"))
            }
            MessageKind::WriteAck => {
                answers(Write, DotShape::Square, label!("a replica has stored it"))
            }
            MessageKind::Read => asks(
                Read,
                DotShape::Triangle,
                label!("the coordinator asks a replica for its versions"),
            ),
            MessageKind::ReadAnswer => {
                answers(Read, DotShape::Triangle, label!("a replica returns its versions"))
            }
            MessageKind::Digest => asks(
                Read,
                DotShape::Funnel,
                label!("asks a replica for only a hash of its versions"),
            ),
            MessageKind::DigestAnswer => {
                answers(Read, DotShape::Funnel, label!("a replica returns the hash"))
            }
            MessageKind::Repair => {
                asks(Repair, DotShape::Diamond, label!("updates a stale replica"))
            }
            MessageKind::RepairAck => {
                answers(Repair, DotShape::Diamond, label!("the replica has stored it"))
            }
            MessageKind::Hint => {
                asks(Hints, DotShape::Hexagon, label!("a write to keep for an unreachable replica"))
            }
            MessageKind::HandOff => {
                asks(Hints, DotShape::House, label!("delivers a hint to its replica"))
            }
            MessageKind::HandOffAck => {
                answers(Hints, DotShape::House, label!("the replica has stored it"))
            }
            MessageKind::Gossip => {
                asks(Gossip, DotShape::Speck, label!("a node sends its view of the cluster"))
            }
            MessageKind::GossipAnswer => {
                answers(Gossip, DotShape::Speck, label!("the other node answers with its own view"))
            }
            MessageKind::TreeHashes => {
                asks(Merkle, DotShape::Plus, label!("a node sends part of its Merkle tree"))
            }
            MessageKind::TreeKeys => {
                answers(Merkle, DotShape::Plus, label!("lists the keys under hashes that differ"))
            }
            MessageKind::TreeVersions => {
                asks(Merkle, DotShape::Star, label!("sends the versions that differ"))
            }
            MessageKind::StreamRequest => {
                asks(Streams, DotShape::Bar, label!("asks for the keys of a new range"))
            }
            MessageKind::StreamPart => {
                answers(Streams, DotShape::Bar, label!("sends a batch of the range’s keys"))
            }
        }
    }
}

const fn asks(family: Family, shape: DotShape, meaning: Label) -> MessageStyle {
    MessageStyle { family, meaning, shape, filled: true }
}

const fn answers(family: Family, shape: DotShape, meaning: Label) -> MessageStyle {
    MessageStyle { family, meaning, shape, filled: false }
}

impl Family {
    /// Returns the family's kinds of messages, in the order of `MessageKind::ALL`.
    pub fn kinds(self) -> impl Iterator<Item = MessageKind> {
        MessageKind::ALL.into_iter().filter(move |kind| MessageStyle::of(*kind).family == self)
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::format::kind_name;

    use super::*;

    #[test]
    fn no_two_kinds_look_the_same_without_colour() {
        for (index, &one) in MessageKind::ALL.iter().enumerate() {
            for &other in &MessageKind::ALL[..index] {
                assert_ne!(kind_name(one), kind_name(other));
                let one = MessageStyle::of(one);
                let other = MessageStyle::of(other);
                assert_ne!((one.shape, one.filled), (other.shape, other.filled));
            }
        }
    }

    #[test]
    fn each_shape_belongs_to_one_family() {
        for &one in &MessageKind::ALL {
            for &other in &MessageKind::ALL {
                let one = MessageStyle::of(one);
                let other = MessageStyle::of(other);
                assert!(one.shape != other.shape || one.family == other.family);
            }
            let shape = MessageStyle::of(one).shape;
            assert_eq!(shape.radius().is_none(), shape.corners().len() >= 3);
        }
    }

    #[test]
    fn every_kind_is_in_the_legend_once() {
        let listed: Vec<MessageKind> = Family::ALL.into_iter().flat_map(Family::kinds).collect();
        assert_eq!(listed, MessageKind::ALL);
    }
}

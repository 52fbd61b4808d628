//! The one model of faults: which kinds there are, when they begin and end, and which of them hold.
//!
//! Charts, captions, Messages, predictions and goals all ask this model. It has no texts.

mod active;
mod sides;
mod transition;

use ringside_store::NodeId;

pub use active::ActiveFaults;
pub use sides::clean_sides;
pub use transition::Aspect;
pub(crate) use transition::Transition;

/// A fault that lasts until something ends it. The fault of a link names its sender, and then its receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A node has crashed or was wiped.
    Down(NodeId),
    /// A node keeps its memory, but handles nothing.
    Paused(NodeId),
    /// A node's messages take longer on their way.
    Slow(NodeId),
    /// A node takes longer for each message, so that messages queue.
    Overloaded(NodeId),
    /// A node's wall clock is wrong.
    WrongClock(NodeId),
    /// Some links are cut. However many they are, they make one fault.
    Cuts,
    /// A link holds its messages back.
    Clog(NodeId, NodeId),
    /// A link takes longer.
    SlowLink(NodeId, NodeId),
    /// A link loses some messages.
    LossyLink(NodeId, NodeId),
    /// The whole network loses some messages.
    Loss,
    /// The scenario lets some links lose messages throughout the run.
    UnreliableLinks,
}

/// What a fault does to requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Impact {
    /// This node answers nothing.
    Stops(NodeId),
    /// This node answers late.
    Slows(NodeId),
    /// Some links deliver nothing.
    Blocks,
    /// Some links lose or delay messages.
    Impairs,
    /// Writes get wrong timestamps.
    Misdates,
}

impl Fault {
    /// Returns what the fault does to requests.
    pub const fn impact(self) -> Impact {
        match self {
            Self::Down(node) | Self::Paused(node) => Impact::Stops(node),
            Self::Slow(node) | Self::Overloaded(node) => Impact::Slows(node),
            Self::WrongClock(_) => Impact::Misdates,
            Self::Cuts | Self::Clog(..) => Impact::Blocks,
            Self::SlowLink(..) | Self::LossyLink(..) | Self::Loss | Self::UnreliableLinks => {
                Impact::Impairs
            }
        }
    }

    /// Lists the node that has the fault, or the ends of its link. The fault counts only while they are members.
    pub fn nodes(self) -> Vec<NodeId> {
        match self {
            Self::Down(node)
            | Self::Paused(node)
            | Self::Slow(node)
            | Self::Overloaded(node)
            | Self::WrongClock(node) => vec![node],
            Self::Clog(from, to) | Self::SlowLink(from, to) | Self::LossyLink(from, to) => {
                vec![from, to]
            }
            Self::Cuts | Self::Loss | Self::UnreliableLinks => Vec::new(),
        }
    }

    /// Whether the measured curve leaves out the reads during this fault. A scenario can have the other faults from its
    /// start to its end, so the curve includes their reads, and says so.
    pub const fn defeats_predictions(self) -> bool {
        match self.impact() {
            Impact::Stops(_) | Impact::Slows(_) | Impact::Blocks => true,
            Impact::Impairs | Impact::Misdates => false,
        }
    }
}

//! Actors and dots: the names of single writes.

use std::cmp::Ordering;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::NodeId;

/// An actor that counts writes: a node, with one generation of its disk.
///
/// A node whose disk was wiped has forgotten how far it had counted. If it continued under its old
/// name, it would give the name of an old write to a new one, and replicas would mistake the new
/// write for one that they have. So each wipe begins a new generation (Riak calls it an actor
/// epoch).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Actor {
    /// The node.
    pub node: NodeId,
    /// The number of disks that the node had before this one.
    pub generation: u16,
}

impl Actor {
    /// Returns a number that is unique to this actor.
    pub const fn identity(self) -> u64 {
        (self.node.0 as u64) << 16 | self.generation as u64
    }

    /// Whether earlier disks may have had this identity too, because generations stop rising at `u16::MAX`.
    pub(crate) const fn may_reuse_dots(self) -> bool {
        self.generation == u16::MAX
    }
}

impl Ord for Actor {
    /// Orders by node and generation.
    fn cmp(&self, other: &Self) -> Ordering {
        self.identity().cmp(&other.identity())
    }
}

impl PartialOrd for Actor {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for Actor {
    /// Writes the node's letter, with a prime for each generation up to the third: `A`, `A'`,
    /// `A''`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.generation {
            few @ 0..=3 => write!(f, "{}{}", self.node, &"'''"[..usize::from(few)]),
            many => write!(f, "{}'{many}", self.node),
        }
    }
}

/// The name of one write: the `counter`th that `actor` named for one key.
///
/// Dots separate a write from its causal past (Preguiça et al., "Dotted version vectors", 2012).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Dot {
    /// The actor that named the write.
    pub actor: Actor,
    /// Its number among the actor's writes to the key, from 1.
    pub counter: u64,
}

impl fmt::Display for Dot {
    /// Writes the actor and the counter, as in `A1`. If the actor's name ends in a digit, a colon separates the two,
    /// as in `L1:1`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let actor = self.actor.to_string();
        let ends_in_digit = actor.ends_with(|last: char| last.is_ascii_digit());
        write!(f, "{actor}{}{}", if ends_in_digit { ":" } else { "" }, self.counter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Names;

    #[test]
    fn a_counter_never_runs_into_the_name_of_its_actor() {
        let names = Names { nodes: vec!["L".to_owned(), "L1".to_owned()], people: Vec::new() };
        let written = |node, generation, counter| {
            let dot = Dot { actor: Actor { node: NodeId(node), generation }, counter };
            names.in_texts(|| dot.to_string())
        };
        let dots = [written(0, 0, 11), written(1, 0, 1), written(1, 1, 1), written(0, 4, 1)];
        assert_eq!(dots, ["L11", "L1:1", "L1'1", "L'4:1"]);
    }
}

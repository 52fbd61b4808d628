//! Identifiers of nodes and requests.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::Names;

/// The number of a node.
///
/// Most nodes are members of the cluster. In addition, each *person* (a named client, such as Ann) can have a hidden
/// node, which stores no keys and only coordinates that person's requests.
///
/// A `NodeId` is displayed as the node's [name](Names). The default names are letters, counted like the columns of a
/// spreadsheet: A to Z, then AA.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub u16);

impl NodeId {
    /// The maximum number of people who can have a node of their own.
    pub const MAX_PEOPLE: usize = 8;

    /// The number of the first person's node. It lies far above the numbers of members.
    const FIRST_PERSON: u16 = 0x3FF0;

    /// Returns the number as an index into a table with one row for each member. Do not use this for a person's node,
    /// whose number is far beyond the end of such a table.
    pub const fn index(self) -> usize {
        self.0 as usize
    }

    /// Returns the hidden node of the person with this number, which must be below [`NodeId::MAX_PEOPLE`]. Such a node
    /// is never a member and has no place on the ring. It only coordinates that person's requests (Dynamo, section
    /// 6.4).
    pub const fn of_person(person: usize) -> Self {
        Self(Self::FIRST_PERSON + person as u16)
    }

    /// Returns the number of the person whose node this is, or `None` for a member.
    pub const fn person(self) -> Option<usize> {
        // For a member, the subtraction wraps around to a large number, which fails the test below.
        let person = self.0.wrapping_sub(Self::FIRST_PERSON) as usize;
        if person < Self::MAX_PEOPLE { Some(person) } else { None }
    }

    /// Returns the node's default name: 0 is `A`, 25 is `Z`, and 26 is `AA`.
    pub(crate) fn letters(self) -> String {
        let mut letters = String::new();
        let mut remaining = u32::from(self.0) + 1;
        while remaining > 0 {
            letters.insert(0, char::from(b'A' + ((remaining - 1) % 26) as u8));
            remaining = (remaining - 1) / 26;
        }
        letters
    }

    /// Parses a default name such as `A` or `AA`. This is the inverse of `letters`.
    pub(crate) fn from_letters(text: &str) -> Option<Self> {
        let number = text.bytes().try_fold(0_u32, |number, letter| {
            letter
                .is_ascii_uppercase()
                .then(|| number.saturating_mul(26).saturating_add(u32::from(letter - b'A') + 1))
        })?;
        u16::try_from(number.checked_sub(1)?).ok().map(Self)
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // `with_shown_names` gives the node names for display. Serialization and parsing use `with_file_names`, which
        // gives the names in the file that is being read or written.
        f.pad(&Names::with_shown_names(|names| names.of(*self)))
    }
}

/// The error of parsing a text that is not a node's name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseNodeIdError {
    text: String,
    /// The names of the first three nodes, as examples of valid names.
    first_names: [String; 3],
}

impl ParseNodeIdError {
    /// Returns the text that was refused, cut to 40 characters.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the names of the first three nodes, as examples of valid names.
    pub const fn first_names(&self) -> &[String; 3] {
        &self.first_names
    }
}

impl fmt::Display for ParseNodeIdError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = self.first_names.join(", ");
        write!(f, "{:?} is not a node name: nodes are called {names} and so on", self.text)
    }
}

impl std::error::Error for ParseNodeIdError {}

impl FromStr for NodeId {
    type Err = ParseNodeIdError;

    fn from_str(text: &str) -> Result<Self, ParseNodeIdError> {
        // Look the text up among the node names of the file that is being read or written. Outside a file, only the
        // default names apply.
        Names::with_file_names(|names| {
            names.find(text).ok_or_else(|| ParseNodeIdError {
                text: text.chars().take(40).collect(),
                first_names: [0, 1, 2].map(|number| names.of(Self(number))),
            })
        })
    }
}

impl Serialize for NodeId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.serialize_str(&Names::with_file_names(|names| names.of(*self)))
        } else {
            serializer.serialize_u16(self.0)
        }
    }
}

impl<'de> Deserialize<'de> for NodeId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            String::deserialize(deserializer)?.parse().map_err(de::Error::custom)
        } else {
            u16::deserialize(deserializer).map(Self)
        }
    }
}

/// The cause of a message: a client's request, or a background task that a node began by itself, such as a gossip
/// round. The number is unique in a run.
///
/// The code that drives the nodes chooses the ids of clients' requests. Their top two bits must not be `01`, because
/// that pattern marks a background task. The id of a task has these fields, from the highest bit to the lowest:
///
/// - 2 bits: `01`, which is [`RequestId::BACKGROUND`]
/// - 14 bits: the number of the node
/// - 16 bits: the node's generation, which counts how often its disk was wiped
/// - 32 bits: the number of the task
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct RequestId(pub u64);

impl RequestId {
    /// The bit that marks a background task, within the upper 16 bits of its id.
    pub const BACKGROUND: u16 = 0x4000;

    /// Returns the id of a background task of `node`.
    pub(crate) const fn background(node: NodeId, generation: u16, task_number: u64) -> Self {
        let upper_bits = (Self::BACKGROUND | node.0) as u64;
        Self(upper_bits << 48 | (generation as u64) << 32 | (task_number & 0xFFFF_FFFF))
    }

    /// If this id belongs to a background task, returns the node that began the task. Returns
    /// `None` if the id belongs to a client's request.
    pub const fn background_node(self) -> Option<NodeId> {
        let upper_bits = (self.0 >> 48) as u16;
        // Compare the top two bits.
        match upper_bits & 0xC000 {
            Self::BACKGROUND => Some(NodeId(upper_bits & !Self::BACKGROUND)),
            _ => None,
        }
    }
}

impl From<RequestId> for u64 {
    fn from(request: RequestId) -> Self {
        request.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_count_like_spreadsheet_columns() {
        let names = [(0, "A"), (25, "Z"), (26, "AA"), (51, "AZ"), (52, "BA"), (701, "ZZ")];
        for (number, name) in names {
            assert_eq!(NodeId(number).to_string(), name);
        }
        for number in 0..=u16::MAX {
            assert_eq!(NodeId(number).to_string().parse(), Ok(NodeId(number)));
        }
        for bad in ["", "a", "A1", "Ä", "ZZZZZZZZZZ"] {
            assert!(bad.parse::<NodeId>().is_err(), "{bad:?} is no name");
        }
    }
}

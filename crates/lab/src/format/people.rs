//! The people who make requests.

use ringside_sim::ClientId;
use ringside_store::{Names, NodeId};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// A person who makes requests. Each has one memory, whatever node the person goes through.
///
/// Files call the first two `you` and `other`, or any person by their name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Person(u8);

/// The words for the first two people in files without names.
const UNNAMED: [&str; 2] = ["you", "other"];

impl Person {
    /// The first person, Ann by default. She makes the user's requests, unless the user chooses the second.
    pub const FIRST: Self = Self(0);
    /// The second person, Ben by default, who knows nothing of what the first does.
    pub const SECOND: Self = Self(1);
    /// The first two people.
    pub const ANN_AND_BEN: [Self; 2] = [Self::FIRST, Self::SECOND];
    /// The people whom the user plays: Ann, Ben and Cy, each on one side of a partition.
    pub const PLAYED: [Self; 3] = [Self::FIRST, Self::SECOND, Self(2)];

    /// Returns the person on the side with this index. If there are more sides than people, the last person has the rest.
    pub fn on_side(index: usize) -> Self {
        Self(index.min(NodeId::MAX_PEOPLE - 1) as u8)
    }

    /// Returns the index of the person's own side.
    pub const fn side(self) -> usize {
        self.0 as usize
    }

    /// Returns the person with this client, or `None` if it is another client.
    pub fn of(client: ClientId) -> Option<Self> {
        Some(Self(client.person()? as u8))
    }

    /// Returns the person whose own node this is, or `None` for a node of the cluster.
    pub fn of_node(node: NodeId) -> Option<Self> {
        Some(Self(node.person()? as u8))
    }

    /// Returns the person's name, which is the same in every language.
    pub fn name(self) -> String {
        self.node().to_string()
    }

    /// Returns the person's client.
    pub const fn client(self) -> ClientId {
        ClientId::of_person(self.0 as usize)
    }

    /// Returns the node on which the person coordinates, if the scenario names them.
    pub const fn node(self) -> NodeId {
        NodeId::of_person(self.0 as usize)
    }
}

impl Serialize for Person {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if !serializer.is_human_readable() {
            return serializer.serialize_u8(self.0);
        }
        match UNNAMED.get(usize::from(self.0)) {
            Some(word) if Names::with_file_names(|names| names.people.is_empty()) => {
                serializer.serialize_str(word)
            }
            _ => self.node().serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Person {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if !deserializer.is_human_readable() {
            let number = u8::deserialize(deserializer)?;
            let is_known = usize::from(number) < NodeId::MAX_PEOPLE;
            return is_known
                .then_some(Self(number))
                .ok_or_else(|| de::Error::custom("too many people"));
        }
        let name = String::deserialize(deserializer)?;
        let named = name.parse().ok().and_then(Self::of_node);
        let unnamed =
            UNNAMED.iter().position(|word| *word == name).map(|index| Self::ANN_AND_BEN[index]);
        named.or(unnamed).ok_or_else(|| {
            de::Error::custom(format!(
                "{name:?} is not a person: use \"you\", \"other\", or a name from names.people"
            ))
        })
    }
}

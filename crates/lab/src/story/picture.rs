//! The pictures that the app can show. Each has one name in links, stories and typed examples.

use ringside_language::{Label, label};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// A picture of the app. The Ring and Staleness views have several, and every other view has one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Picture {
    /// The selected key on the ring, with its replicas and the votes of a request.
    #[default]
    OneKey,
    /// Every key with its stale replicas, the ranges that cannot reach a quorum, and what clients get.
    AllKeys,
    /// The owner of each range.
    Ranges,
    /// The messages of the selected operation.
    Messages,
    /// The versions of the selected key.
    Versions,
    /// Two Merkle trees compared.
    Merkle,
    /// The replicas of one write over time, with its inconsistency window.
    OneWrite,
    /// The share of stale reads against the time since a write, both predicted and measured.
    AfterWrite,
    /// Stale reads, failed requests, latency and stale replicas over time.
    OverTime,
    /// The quantity that each SLO measures.
    Slos,
    /// The table with one row for each node.
    Nodes,
    /// The table of R and W.
    Compare,
    /// Which nodes each node knows and suspects.
    Gossip,
    /// Two runs side by side.
    Twins,
}

impl Picture {
    /// All pictures, in the order of their buttons.
    pub const ALL: [Self; 14] = [
        Self::OneKey,
        Self::AllKeys,
        Self::Ranges,
        Self::Messages,
        Self::Versions,
        Self::Merkle,
        Self::OneWrite,
        Self::AfterWrite,
        Self::OverTime,
        Self::Slos,
        Self::Nodes,
        Self::Compare,
        Self::Gossip,
        Self::Twins,
    ];

    /// The name of the Staleness view. It names no single chart, so each format says which chart it opens.
    pub const STALENESS: &str = "staleness";

    /// Returns the name in links, stories and typed examples.
    pub const fn name(self) -> &'static str {
        match self {
            Self::OneKey => "ring",
            Self::AllKeys => "all-keys",
            Self::Ranges => "ranges",
            Self::Messages => "diagram",
            Self::Versions => "versions",
            Self::Merkle => "merkle",
            Self::OneWrite => "one-write",
            Self::AfterWrite => "after-a-write",
            Self::OverTime => "over-time",
            Self::Slos => "slos",
            Self::Nodes => "nodes",
            Self::Compare => "compare",
            Self::Gossip => "gossip",
            Self::Twins => "twins",
        }
    }

    pub const fn label(self) -> Label {
        match self {
            Self::OneKey => label!("One key"),
            Self::AllKeys => label!("All keys"),
            Self::Ranges => label!("Ranges"),
            Self::Messages => label!("Messages"),
            Self::Versions => label!("Versions"),
            Self::Merkle => label!("Merkle trees"),
            Self::OneWrite => label!("One write"),
            Self::AfterWrite => label!("After a write"),
            Self::OverTime => label!("Over time"),
            Self::Slos => label!("SLOs"),
            Self::Nodes => label!("Nodes"),
            Self::Compare => label!("Compare"),
            Self::Gossip => label!("Gossip"),
            Self::Twins => label!("Twins"),
        }
    }

    /// Returns the words on the picture's button.
    pub fn title(self) -> &'static str {
        self.label().text()
    }

    /// Finds a picture by its name or by its English title. Case does not matter, and a space or an underscore counts as
    /// a hyphen. `staleness` is the chart that [`Self::STALENESS`] means in the caller's format.
    pub fn find(name: &str, staleness: Self) -> Option<Self> {
        let normalized = |name: &str| name.to_ascii_lowercase().replace([' ', '_'], "-");
        match normalized(name).as_str() {
            Self::STALENESS => Some(staleness),
            // Stored links and stories have this name.
            "hash-ring" => Some(Self::Ranges),
            name => Self::ALL.into_iter().find(|picture| {
                picture.name() == name || normalized(picture.label().english()) == name
            }),
        }
    }
}

impl Serialize for Picture {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for Picture {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        const NAMES: [&str; Picture::ALL.len()] = {
            let mut names = [""; Picture::ALL.len()];
            let mut index = 0;
            while index < names.len() {
                names[index] = Picture::ALL[index].name();
                index += 1;
            }
            names
        };
        let name = String::deserialize(deserializer)?;
        Self::find(&name, Self::AfterWrite).ok_or_else(|| de::Error::unknown_variant(&name, &NAMES))
    }
}

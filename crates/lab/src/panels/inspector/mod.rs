//! A look inside a node or a message.

mod message;
mod node;

pub use message::MessageContents;
pub use node::{NodeContents, node_contents};

use ringside_store::Settings;
use ringside_store::version::{Siblings, Version};

use crate::format::stamp;

/// A key with its versions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyContents {
    /// The key.
    pub key: String,
    /// The versions. A message that only asks for the key has none.
    pub versions: Vec<StampedValue>,
}

/// A value with what orders it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StampedValue {
    /// The value, or `None` for a tombstone.
    pub value: Option<String>,
    /// The vector clock, the timestamp or the rank.
    pub stamp: String,
}

impl StampedValue {
    fn of(version: &Version, settings: &Settings) -> Self {
        let value = version.value.as_ref().map(|value| value.as_str().to_owned());
        Self { value, stamp: stamp(version, settings, &|_| true) }
    }
}

impl KeyContents {
    fn new(key: &str, siblings: &Siblings, settings: &Settings) -> Self {
        let versions = siblings.iter().map(|version| StampedValue::of(version, settings));
        Self { key: key.to_owned(), versions: versions.collect() }
    }
}

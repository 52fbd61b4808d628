//! Keys, their positions on the ring, and values.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};

use serde::{Serialize, Serializer};
use twox_hash::XxHash3_64;

use smol_str::SmolStr as Text;

use crate::crdt::DataType;

/// A position on the ring: the circle of the numbers from 0 to 2^64 - 1, clockwise.
pub type Position = u64;

/// A key with its position on the ring.
///
/// Keys are ordered by position, then by name, so that a range of the ring is a range of keys.
/// As in Riak, the data type is part of the key, so every request and message carries it.
#[derive(Clone, Debug)]
pub struct Key {
    position: Position,
    name: Text,
    data_type: Option<DataType>,
}

impl Key {
    /// Creates a key from its name. Its position is the xxh3 hash of the name.
    pub fn new(name: &str) -> Self {
        Self::placed(name, XxHash3_64::oneshot(name.as_bytes()))
    }

    /// Creates a key at an explicit position, as in worked examples.
    pub fn placed(name: &str, position: Position) -> Self {
        Self { position, name: name.into(), data_type: None }
    }

    /// Returns the same key with a type. All requests for a key must give it the same type.
    #[must_use]
    pub fn with_type(self, data_type: Option<DataType>) -> Self {
        Self { data_type, ..self }
    }

    /// The key's type, or `None` if the store does not interpret its values.
    pub const fn data_type(&self) -> Option<DataType> {
        self.data_type
    }

    /// Creates the smallest key at a position, for use as the lower bound of a range of keys.
    pub(crate) fn at(position: Position) -> Self {
        Self::placed("", position)
    }

    /// The key's position on the ring.
    pub const fn position(&self) -> Position {
        self.position
    }

    /// The key's name.
    pub fn name(&self) -> &str {
        self.name.as_str()
    }
}

impl PartialEq for Key {
    fn eq(&self, other: &Self) -> bool {
        self.position == other.position && self.name == other.name
    }
}

impl Eq for Key {}

impl Hash for Key {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.position.hash(state);
    }
}

impl Ord for Key {
    fn cmp(&self, other: &Self) -> Ordering {
        // Two keys seldom share a position.
        self.position.cmp(&other.position).then_with(|| self.name.cmp(&other.name))
    }
}

impl PartialOrd for Key {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Formats the key for use in a sentence. [`Key::name`] returns the raw name.
impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_in_sentence(self.name(), f)
    }
}

impl Serialize for Key {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.name.serialize(serializer)
    }
}

/// A value: text that the store does not interpret. It is cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Value(Text);

impl Value {
    /// Creates a value from a text.
    pub fn new(text: &str) -> Self {
        Self(text.into())
    }

    /// The text.
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }
}

/// Formats the value for use in a sentence. [`Value::as_str`] returns the raw text.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_in_sentence(self.as_str(), f)
    }
}

/// Writes a client's text so that it cannot garble the surrounding sentence. Empty text becomes `""`. Text with
/// right-to-left characters is wrapped in directional isolates (Unicode Standard Annex 9, section 2.4).
fn write_in_sentence(text: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    const FIRST_STRONG_ISOLATE: char = '\u{2068}';
    const POP_ISOLATE: char = '\u{2069}';
    match text {
        "" => f.write_str("\"\""),
        text if text.chars().any(affects_text_direction) => {
            write!(f, "{FIRST_STRONG_ISOLATE}{text}{POP_ISOLATE}")
        }
        text => f.write_str(text),
    }
}

/// Whether a character belongs to a right-to-left script or changes the text direction.
const fn affects_text_direction(character: char) -> bool {
    matches!(
        character,
        '\u{590}'..='\u{8ff}'
            | '\u{200e}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}'
            | '\u{2066}'..='\u{2069}'
            | '\u{fb1d}'..='\u{fdff}'
            | '\u{fe70}'..='\u{fefe}'
            | '\u{10800}'..='\u{10fff}'
            | '\u{1e800}'..='\u{1efff}'
    )
}

impl Serialize for Value {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_does_not_garble_the_sentence_around_it() {
        let written = |text: &str| format!("put {} = {}", Key::new("k"), Value::new(text));
        assert_eq!(written("blue 1"), "put k = blue 1");
        assert_eq!(written(""), "put k = \"\"");
        let arabic = "\u{642}\u{64a}\u{645}\u{629}";
        let hebrew = "\u{5de}\u{5e4}\u{5ea}\u{5d7}";
        assert_eq!(written(arabic), format!("put k = \u{2068}{arabic}\u{2069}"));
        assert_eq!(Key::new(hebrew).to_string(), format!("\u{2068}{hebrew}\u{2069}"));
        assert_eq!((Key::new(hebrew).name(), Value::new("").as_str()), (hebrew, ""));
    }
}

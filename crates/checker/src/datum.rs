//! The keys and values in a history file, which is a log of client operations in JSON or in EDN, Clojure's data format.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::fmt;
use std::str::FromStr;

use serde::de::{Error, MapAccess, SeqAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::read;

/// A key or a value in a history file. It can represent any JSON or EDN value.
///
/// The checkers never interpret a datum. They only compare datums, and treat equal datums as the same key or value.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Datum {
    /// `nil` or `null`: the value of a register before anything was written.
    #[default]
    Nil,
    /// A boolean.
    Bool(bool),
    /// A 64-bit integer.
    Int(i64),
    /// A string.
    Text(String),
    /// Any other single token, stored as text: a keyword with its colon (`:ok`), a symbol, a character, or a number
    /// that is not a 64-bit integer. In JSON it is written as a string.
    Word(String),
    /// A vector, list or array.
    List(Vec<Datum>),
    /// A set. In JSON it is written as an array.
    Set(BTreeSet<Datum>),
    /// A map or object.
    Map(BTreeMap<Datum, Datum>),
    /// A tagged datum, such as `#inst "2026-01-31"`, with the name of the tag. In JSON it is written as a string.
    Tagged(String, Box<Datum>),
}

impl Datum {
    /// Returns the elements of a list, or an empty slice if this datum is not a list.
    pub fn as_list(&self) -> &[Self] {
        if let Self::List(list) = self { list } else { &[] }
    }

    /// Converts a two-element list into a pair. Returns `None` for any other datum.
    pub(crate) fn into_pair(self) -> Option<(Self, Self)> {
        let Self::List(list) = self else { return None };
        let [first, second] = <[Self; 2]>::try_from(list).ok()?;
        Some((first, second))
    }
}

/// Parses a datum that a user has typed. The syntax is EDN or JSON, but strings need no quotes: `blue` is the string
/// "blue". Text that cannot be parsed also becomes a string, so this never fails.
impl FromStr for Datum {
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Self, Infallible> {
        let is_edn_literal = |word: &str| {
            word.starts_with([':', '\\', '#', '+', '-'])
                || word.starts_with(|character: char| character.is_ascii_digit())
        };
        // `parse_datum` is the EDN parser. To that parser, JSON's `null` and unquoted strings are symbols, so it
        // returns them as `Datum::Word`.
        Ok(match read::parse_datum(text) {
            Some(Self::Word(word)) if word == "null" => Self::Nil,
            Some(Self::Word(word)) if !is_edn_literal(&word) => Self::Text(word),
            Some(datum) => datum,
            None => Self::Text(text.to_owned()),
        })
    }
}

/// Reads a datum from JSON, where `1` and `1.0` are the same number.
impl<'de> Deserialize<'de> for Datum {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(JsonVisitor)
    }
}

struct JsonVisitor;

impl<'de> Visitor<'de> for JsonVisitor {
    type Value = Datum;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Datum, E> {
        Ok(Datum::Nil)
    }

    fn visit_bool<E>(self, boolean: bool) -> Result<Datum, E> {
        Ok(Datum::Bool(boolean))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Datum, E> {
        Ok(Datum::Int(number))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Datum, E> {
        Ok(i64::try_from(number).map_or_else(|_| Datum::Word(number.to_string()), Datum::Int))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Datum, E> {
        // Floats represent every integer up to 2^53 exactly, so a whole number in that range becomes an `Int`.
        if number.abs() <= (1_u64 << 53) as f64 && number.fract() == 0.0 {
            return Ok(Datum::Int(number as i64));
        }
        // The JSON parser reads an integer of more than 64 bits as a float. Reject it, because two different integers
        // could round to the same float.
        if number >= u64::MAX as f64 || number <= i64::MIN as f64 {
            return Err(E::custom(
                "a number larger than 64 bits would lose digits: write it as a string",
            ));
        }
        Ok(Datum::Word(format!("{number:?}")))
    }

    fn visit_str<E>(self, text: &str) -> Result<Datum, E> {
        Ok(Datum::Text(text.to_owned()))
    }

    fn visit_string<E>(self, text: String) -> Result<Datum, E> {
        Ok(Datum::Text(text))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<Datum, A::Error> {
        let mut list = Vec::new();
        while let Some(datum) = elements.next_element()? {
            list.push(datum);
        }
        Ok(Datum::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Datum, A::Error> {
        let mut map = BTreeMap::new();
        while let Some((key, datum)) = entries.next_entry::<String, Datum>()? {
            let key = Datum::Text(key);
            if map.contains_key(&key) {
                return Err(A::Error::custom(format!("the object has the field {key} twice")));
            }
            map.insert(key, datum);
        }
        Ok(Datum::Map(map))
    }
}

impl fmt::Display for Datum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fn write_bracketed<'datum>(
            f: &mut fmt::Formatter<'_>,
            brackets: [&str; 2],
            elements: impl Iterator<Item = &'datum Datum>,
        ) -> fmt::Result {
            f.write_str(brackets[0])?;
            for (index, datum) in elements.enumerate() {
                if index > 0 {
                    f.write_str(" ")?;
                }
                write!(f, "{datum}")?;
            }
            f.write_str(brackets[1])
        }
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Bool(boolean) => write!(f, "{boolean}"),
            Self::Int(number) => write!(f, "{number}"),
            Self::Text(text) | Self::Word(text) => f.write_str(text),
            Self::List(list) => write_bracketed(f, ["[", "]"], list.iter()),
            Self::Set(set) => write_bracketed(f, ["#{", "}"], set.iter()),
            Self::Map(map) => {
                write_bracketed(f, ["{", "}"], map.iter().flat_map(|(key, value)| [key, value]))
            }
            Self::Tagged(tag, datum) => write!(f, "#{tag} {datum}"),
        }
    }
}

impl Serialize for Datum {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Nil => serializer.serialize_unit(),
            Self::Bool(boolean) => serializer.serialize_bool(*boolean),
            Self::Int(number) => serializer.serialize_i64(*number),
            Self::Text(text) | Self::Word(text) => serializer.serialize_str(text),
            Self::List(list) => serializer.collect_seq(list),
            Self::Set(set) => serializer.collect_seq(set),
            Self::Map(map) => {
                // JSON keys must be strings, but a map's key can be any datum, so each key is converted to a string.
                let mut object = serializer.serialize_map(Some(map.len()))?;
                for (key, datum) in map {
                    object.serialize_entry(&key.to_string(), datum)?;
                }
                object.end()
            }
            Self::Tagged(..) => serializer.collect_str(self),
        }
    }
}

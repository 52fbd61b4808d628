//! The tokens of the nodes on the ring, in the form of scenario files.

use std::fmt;

use ringside_language::text;
use ringside_sim::MAX_NODES;
use ringside_store::{Partitioning, Position};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::{Serialize, Serializer, de};

use super::bounds::{CheckResult, check_range};
use crate::scenario::ScenarioError;

/// The maximum number of random tokens per node.
const MAX_RANDOM_TOKENS: u16 = 256;
/// The maximum number of positions on a ring with explicitly placed tokens.
const MAX_RING_POSITIONS: u32 = 1_000_000_000;

/// The tokens of the nodes. In files, `8` gives each node eight random tokens, and
/// `{"ring": 1000, "at": [100, 300, 500]}` gives each node one token at an explicit position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Tokens {
    /// The number of each node's random tokens, 1 to 256.
    Random(u16),
    /// One token for each node, at a given position.
    Placed(PlacedTokens),
}

/// One token for each node, at a given position: `{"ring": 1000, "at": [100, 300, 500]}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlacedTokens {
    /// The number of positions on the ring. Position 0 is at the top.
    pub ring: u32,
    /// The position of each node's token, starting with node A. Extra positions are for nodes that join later. A
    /// joining node without a position gets a random position.
    pub at: Vec<u32>,
}

impl Tokens {
    /// Checks the number or the positions of tokens in a cluster that begins with `nodes` nodes.
    pub(super) fn check(&self, nodes: u16) -> CheckResult {
        match self {
            Self::Random(tokens) => check_range("tokens", *tokens, 1..=MAX_RANDOM_TOKENS),
            Self::Placed(placed) => placed.check(nodes).map_err(|error| error.within("tokens")),
        }
    }

    /// Returns the simulator's form of the tokens.
    pub(super) fn to_partitioning(&self) -> Partitioning {
        match self {
            Self::Random(tokens) => Partitioning::RandomTokens { tokens: *tokens },
            Self::Placed(placed) => {
                let positions = placed.at.iter().map(|at| placed.position(*at)).collect();
                Partitioning::PlacedTokens { positions }
            }
        }
    }
}

impl PlacedTokens {
    fn check(&self, nodes: u16) -> CheckResult {
        check_range("ring", self.ring, 1..=MAX_RING_POSITIONS)?;
        let given = self.at.len();
        if given < usize::from(nodes) || given > usize::from(MAX_NODES) {
            let reason = text!("{given} positions, but it needs {nodes} to {MAX_NODES}");
            return Err(ScenarioError::new("at", reason));
        }
        for (index, at) in self.at.iter().enumerate() {
            let path = format!("at[{index}]");
            check_range(&path, *at, 0..=self.ring - 1)?;
            if self.at[..index].contains(at) {
                return Err(ScenarioError::new(path, text!("{at} appears twice")));
            }
        }
        Ok(())
    }

    /// Scales a position to the store's ring, which has 2^64 positions.
    pub(super) fn position(&self, at: u32) -> Position {
        let scaled = (u128::from(at) << 64) / u128::from(self.ring.max(1));
        Position::try_from(scaled).unwrap_or(Position::MAX)
    }
}

/// In a link, this marker takes the position of the token count if placed tokens follow. No node can have zero random
/// tokens, so links from before placed tokens existed keep their meaning.
const PLACED_TOKENS_MARKER: u16 = 0;

impl Serialize for Tokens {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Random(tokens) => tokens.serialize(serializer),
            Self::Placed(placed) if serializer.is_human_readable() => placed.serialize(serializer),
            Self::Placed(placed) => (PLACED_TOKENS_MARKER, placed).serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Tokens {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_any(JsonTokensVisitor)
        } else {
            deserializer.deserialize_tuple(2, BinaryTokensVisitor)
        }
    }
}

/// A visitor that accepts the number of random tokens or an object with positions.
struct JsonTokensVisitor;

impl<'de> Visitor<'de> for JsonTokensVisitor {
    type Value = Tokens;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(text!("a number of random tokens, or an object with the fields ring and at"))
    }

    fn visit_u64<E: de::Error>(self, tokens: u64) -> Result<Tokens, E> {
        let out_of_range = |_| E::invalid_value(Unexpected::Unsigned(tokens), &self);
        u16::try_from(tokens).map(Tokens::Random).map_err(out_of_range)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Tokens, A::Error> {
        Deserialize::deserialize(MapAccessDeserializer::new(map)).map(Tokens::Placed)
    }
}

/// A visitor that reads tokens from the binary form in links.
struct BinaryTokensVisitor;

impl<'de> Visitor<'de> for BinaryTokensVisitor {
    type Value = Tokens;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the binary form of tokens")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<Tokens, A::Error> {
        let missing = || de::Error::invalid_length(0, &Self);
        match sequence.next_element()?.ok_or_else(missing)? {
            PLACED_TOKENS_MARKER => {
                sequence.next_element()?.map(Tokens::Placed).ok_or_else(missing)
            }
            tokens => Ok(Tokens::Random(tokens)),
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_store::NodeId;
    use serde_json::json;

    use super::*;
    use crate::scenario::{BUILT_IN, Scenario, read_json};

    /// Reads a built-in scenario of five nodes with these tokens, and returns the ring or the refusal.
    fn ring(tokens: serde_json::Value) -> Result<Vec<(u16, u32)>, String> {
        let mut file = read_json(BUILT_IN[0].json()).expect("built in");
        file["cluster"]["tokens"] = tokens;
        let scenario = Scenario::from_value(file).map_err(|error| error.to_string())?;
        assert_eq!(Scenario::parse(&scenario.to_json()), Ok(scenario.clone()));
        let partitioning = scenario.cluster.tokens.to_partitioning();
        let ring = partitioning.ring((0..5).map(NodeId));
        // A thousandth of the ring is the unit, as in the files below.
        let at = |position: Position| (position as f64 / u64::MAX as f64 * 1e3).round() as u32;
        Ok(ring.tokens().iter().map(|token| (token.node.0, at(token.position))).collect())
    }

    #[test]
    fn tokens_are_random_or_lie_where_the_file_puts_them() {
        assert_eq!(ring(json!(8)).map(|tokens| tokens.len()), Ok(40));
        let placed = json!({"ring": 1000, "at": [100, 300, 500, 0, 999, 200]});
        assert_eq!(ring(placed), Ok(vec![(3, 0), (0, 100), (1, 300), (2, 500), (4, 999)]));
    }

    #[test]
    fn invalid_tokens_are_refused_with_their_path() {
        let placed = |at: &[u32]| json!({"ring": 1000, "at": at});
        for (tokens, expected) in [
            (json!(0), "cluster.tokens: 0 is out of bounds: use 1 to 256"),
            (json!(70_000), "cluster.tokens: expected a number of random tokens"),
            (json!([8]), "cluster.tokens: expected a number of random tokens"),
            (json!({"ring": 1000}), "cluster.tokens: missing field `at`"),
            (json!({"ring": 0, "at": [0, 0, 0, 0, 0]}), "cluster.tokens.ring: 0 is out of bounds"),
            (placed(&[1, 2, 3, 4]), "cluster.tokens.at: 4 positions, but it needs 5 to 100"),
            (placed(&[1, 2, 3, 4, 1000]), "cluster.tokens.at[4]: 1000 is out of bounds"),
            (placed(&[1, 2, 3, 2, 5]), "cluster.tokens.at[3]: 2 appears twice"),
        ] {
            let refusal = ring(tokens.clone()).expect_err("impossible");
            assert!(refusal.contains(expected), "{tokens}: {refusal}");
        }
    }
}

//! The tokens of the nodes on the ring, in the form of scenario files.

use std::cmp::Reverse;
use std::fmt;

use ringside_language::text;
use ringside_sim::MAX_NODES;
use ringside_sorted::SortedSet;
use ringside_store::{NodeId, Partitioning, Position};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::{Serialize, Serializer, de};

use super::bounds::{CheckResult, check_range};
use crate::scenario::ScenarioError;

/// The maximum number of tokens per node.
pub const MAX_TOKENS: u16 = 256;
/// The maximum number of positions on a ring with explicitly placed tokens.
const MAX_RING_POSITIONS: u32 = 1_000_000_000;

/// The tokens of the nodes. In files, `8` gives each node eight random tokens,
/// `{"random": 8, "weights": [1, 2]}` gives node B twice as many, and
/// `{"ring": 1000, "at": [100, 300, 500]}` gives each node one token at an explicit position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Tokens {
    /// The number of each node's random tokens, 1 to 256.
    Random(u16),
    /// Random tokens for unequal machines.
    Weighted(WeightedTokens),
    /// Tokens at given positions.
    Placed(PlacedTokens),
}

/// Random tokens, of which a larger node has a multiple: `{"random": 8, "weights": [1, 2]}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, serde::Deserialize)]
pub struct WeightedTokens {
    /// The number of tokens of a node with weight 1.
    pub random: u16,
    /// The weight of each node, starting with node A. All further nodes have weight 1.
    pub weights: Vec<u16>,
}

/// Tokens at given positions: `{"ring": 1000, "at": [100, 300, 500]}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlacedTokens {
    /// The number of positions on the ring. Position 0 is at the top.
    pub ring: u32,
    /// The position of each node's token, starting with node A. Extra positions are for nodes that join later. A
    /// joining node without a position gets a random position.
    pub at: Vec<u32>,
    /// The positions of each node's further tokens, starting with node A.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also_at: Vec<Vec<u32>>,
    /// Pairs of a position and the number that is shown for it, sorted by position. They serve exercises whose numbers
    /// are negative, or give only an order. If the list is empty, each position is shown as it is.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub numbers: Vec<(u32, i64)>,
}

impl Tokens {
    /// Gives each of `nodes` nodes one token, evenly spaced on a ring of 100 positions. Each further node gets the middle
    /// of a largest gap, beginning with the gap after B.
    pub fn evenly_spaced(nodes: u16) -> Self {
        const RING: u32 = MAX_NODES as u32;
        /// The position of A, a little after the hash of the opening's key.
        const FIRST: u32 = 31;
        let nodes = u32::from(nodes).clamp(1, RING);
        let mut at: Vec<u32> =
            (0..nodes).map(|node| (FIRST + node * RING / nodes) % RING).collect();
        let mut gaps: Vec<u32> =
            (0..nodes).map(|node| (node + 1) * RING / nodes - node * RING / nodes).collect();
        while at.len() < RING as usize {
            // Taking every other gap first spreads the new nodes around the ring.
            let rank = |node: &usize| (Reverse(gaps[*node]), node.is_multiple_of(2));
            let before = (0..at.len()).min_by_key(rank).expect("there is a node");
            let half = gaps[before] / 2;
            at.push((at[before] + half) % RING);
            gaps.push(gaps[before] - half);
            gaps[before] = half;
        }
        Self::Placed(PlacedTokens { ring: RING, at, ..PlacedTokens::default() })
    }

    /// Returns the factor by which a node has more random tokens than the usual number.
    pub fn weight_of(&self, node: NodeId) -> u16 {
        let Self::Weighted(weighted) = self else { return 1 };
        weighted.weights.get(node.index()).copied().unwrap_or(1)
    }

    /// Returns `random` tokens for each node, times its weight. The weights start with node A, and further nodes have
    /// weight 1. If the largest node would get too many tokens, all nodes get fewer.
    pub fn weighted(random: u16, mut weights: Vec<u16>) -> Self {
        let random =
            random.min(MAX_TOKENS / weights.iter().fold(1, |most, weight| most.max(*weight)));
        while weights.pop_if(|last| *last == 1).is_some() {}
        if weights.is_empty() {
            Self::Random(random)
        } else {
            Self::Weighted(WeightedTokens { random, weights })
        }
    }

    /// Checks the number or the positions of tokens in a cluster that begins with `nodes` nodes.
    pub(super) fn check(&self, nodes: u16) -> CheckResult {
        match self {
            Self::Random(tokens) => check_range("tokens", *tokens, 1..=MAX_TOKENS),
            Self::Weighted(weighted) => weighted.check().map_err(|error| error.within("tokens")),
            Self::Placed(placed) => placed.check(nodes).map_err(|error| error.within("tokens")),
        }
    }

    /// Returns the simulator's form of the tokens.
    pub(super) fn to_partitioning(&self) -> Partitioning {
        match self {
            Self::Random(tokens) => Partitioning::RandomTokens { tokens: *tokens },
            Self::Weighted(WeightedTokens { random, weights }) => {
                Partitioning::WeightedTokens { tokens: *random, weights: weights.clone() }
            }
            Self::Placed(placed) => {
                let positions = placed.at.iter().map(|at| placed.position(*at)).collect();
                let base = Partitioning::PlacedTokens { positions };
                let further = placed.also_at.iter().zip(0..).flat_map(|(positions, node)| {
                    positions.iter().map(move |at| (NodeId(node), placed.position(*at)))
                });
                let extra: Vec<(NodeId, Position)> = further.collect();
                if extra.is_empty() {
                    return base;
                }
                Partitioning::WithExtraTokens { base: Box::new(base), extra }
            }
        }
    }
}

impl WeightedTokens {
    fn check(&self) -> CheckResult {
        check_range("random", self.random, 1..=MAX_TOKENS)?;
        check_range("weights", self.weights.len(), 0..=usize::from(MAX_NODES))?;
        self.weights.iter().enumerate().try_for_each(|(index, weight)| {
            check_range(&format!("weights[{index}]"), *weight, 1..=MAX_TOKENS / self.random)
        })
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
        check_range("also_at", self.also_at.len(), 0..=given)?;
        let mut taken = SortedSet::new();
        let mut take = |path: String, at: u32| {
            check_range(&path, at, 0..=self.ring - 1)?;
            if taken.insert(at) {
                return Ok(());
            }
            Err(ScenarioError::new(path, text!("{at} appears twice")))
        };
        for (index, at) in self.at.iter().enumerate() {
            take(format!("at[{index}]"), *at)?;
        }
        for (node, positions) in self.also_at.iter().enumerate() {
            let path = format!("also_at[{node}]");
            check_range(&path, positions.len(), 0..=usize::from(MAX_TOKENS) - 1)?;
            for (index, at) in positions.iter().enumerate() {
                take(format!("{path}[{index}]"), *at)?;
            }
        }
        let mut lowest = 0;
        for (index, (at, _)) in self.numbers.iter().enumerate() {
            check_range(&format!("numbers[{index}]"), *at, lowest..=self.ring - 1)?;
            lowest = at + 1;
        }
        Ok(())
    }

    /// Returns the number that is shown for a point of the ring, given as a fraction of a full turn. Returns `None` if
    /// only some positions have numbers, and the point is not one of them.
    pub fn number_at(&self, turn: f64) -> Option<i64> {
        /// The rounding error that is tolerated, so that 24.9999999 counts as 25.
        const TOLERANCE: f64 = 1e-6;
        let exact = turn.rem_euclid(1.0) * f64::from(self.ring) + TOLERANCE;
        let position = exact as u32 % self.ring;
        let is_exact = exact.fract() < 2.0 * TOLERANCE;
        if self.numbers.is_empty() {
            // A point just after a token belongs to the next token, so it must not have this token's number.
            let mut tokens = self.at.iter().chain(self.also_at.iter().flatten());
            let is_past_token = !is_exact && tokens.any(|at| *at == position);
            return Some(((position + u32::from(is_past_token)) % self.ring).into());
        }
        let index = self.numbers.binary_search_by_key(&position, |(at, _)| *at).ok()?;
        is_exact.then(|| self.numbers[index].1)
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
/// The marker for placed tokens with all their fields. It too is no valid number of random tokens.
const ALL_FIELDS_MARKER: u16 = MAX_TOKENS + 1;
/// The marker for weighted tokens.
const WEIGHTED_MARKER: u16 = MAX_TOKENS + 2;

impl Serialize for Tokens {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Random(tokens) => tokens.serialize(serializer),
            Self::Weighted(weighted) if serializer.is_human_readable() => {
                weighted.serialize(serializer)
            }
            Self::Weighted(weighted) => (WEIGHTED_MARKER, weighted).serialize(serializer),
            Self::Placed(placed) if serializer.is_human_readable() => placed.serialize(serializer),
            Self::Placed(PlacedTokens { ring, at, also_at, numbers }) => {
                if also_at.is_empty() && numbers.is_empty() {
                    (PLACED_TOKENS_MARKER, (ring, at)).serialize(serializer)
                } else {
                    (ALL_FIELDS_MARKER, (ring, at, also_at, numbers)).serialize(serializer)
                }
            }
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

/// The fields of both kinds of object.
#[derive(serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct TokenFields {
    ring: Option<u32>,
    at: Option<Vec<u32>>,
    #[serde(default)]
    also_at: Vec<Vec<u32>>,
    #[serde(default)]
    numbers: Vec<(u32, i64)>,
    random: Option<u16>,
    weights: Option<Vec<u16>>,
}

/// A visitor that accepts the number of random tokens, or an object with weights or positions.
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
        let TokenFields { ring, at, also_at, numbers, random, weights } =
            TokenFields::deserialize(MapAccessDeserializer::new(map))?;
        let missing = <A::Error as de::Error>::missing_field;
        if random.is_none() && weights.is_none() {
            let ring = ring.ok_or_else(|| missing("ring"))?;
            let at = at.ok_or_else(|| missing("at"))?;
            return Ok(Tokens::Placed(PlacedTokens { ring, at, also_at, numbers }));
        }
        if ring.is_some() || at.is_some() || !also_at.is_empty() || !numbers.is_empty() {
            return Err(de::Error::custom(text!(
                "weights need random tokens, and cannot be combined with positions"
            )));
        }
        let random = random.ok_or_else(|| missing("random"))?;
        let weights = weights.ok_or_else(|| missing("weights"))?;
        Ok(Tokens::Weighted(WeightedTokens { random, weights }))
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
                let (ring, at) = sequence.next_element()?.ok_or_else(missing)?;
                Ok(Tokens::Placed(PlacedTokens { ring, at, ..PlacedTokens::default() }))
            }
            ALL_FIELDS_MARKER => sequence.next_element()?.map(Tokens::Placed).ok_or_else(missing),
            WEIGHTED_MARKER => sequence.next_element()?.map(Tokens::Weighted).ok_or_else(missing),
            tokens => Ok(Tokens::Random(tokens)),
        }
    }
}

#[cfg(test)]
mod tests {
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
        let several = json!({"ring": 1000, "at": [1, 2, 3, 4, 5], "also_at": [[], [9, 0]]});
        let tokens = vec![(1, 0), (0, 1), (1, 2), (2, 3), (3, 4), (4, 5), (1, 9)];
        assert_eq!(ring(several), Ok(tokens));
    }

    #[test]
    fn a_larger_node_gets_further_tokens_and_all_others_stay() {
        let equal = ring(json!(8)).expect("valid");
        let unequal = ring(json!({"random": 8, "weights": [1, 4]})).expect("valid");
        let count = |node| unequal.iter().filter(|(owner, _)| *owner == node).count();
        assert_eq!([0, 1, 2, 3, 4].map(count), [8, 32, 8, 8, 8]);
        assert!(equal.iter().all(|token| unequal.contains(token)));
    }

    #[test]
    fn weights_are_refused_beside_equal_ranges() {
        let cluster = json!({"tokens": {"random": 8, "weights": [2]}, "partitions": 30});
        let error = Scenario::from_value(json!({ "cluster": cluster })).expect_err("both");
        assert!(error.to_string().contains("cluster.partitions: weights need"), "{error}");
    }

    #[test]
    fn evenly_spaced_tokens_have_room_for_every_node_that_can_join() {
        for nodes in 1..=MAX_NODES {
            assert_eq!(Tokens::evenly_spaced(nodes).check(MAX_NODES), Ok(()));
        }
        let Tokens::Placed(placed) = Tokens::evenly_spaced(5) else { panic!("they are placed") };
        assert_eq!(placed.at[..10], [31, 51, 71, 91, 11, 61, 1, 41, 81, 21]);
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
            (json!({"weights": [2]}), "cluster.tokens: missing field `random`"),
            (
                json!({"random": 64, "weights": [1, 5]}),
                "weights[1]: 5 is out of bounds: use 1 to 4",
            ),
            (json!({"ring": 9, "at": [1], "weights": [2]}), "cannot be combined with positions"),
            (placed(&[1, 2, 3, 4]), "cluster.tokens.at: 4 positions, but it needs 5 to 100"),
            (placed(&[1, 2, 3, 4, 1000]), "cluster.tokens.at[4]: 1000 is out of bounds"),
            (placed(&[1, 2, 3, 2, 5]), "cluster.tokens.at[3]: 2 appears twice"),
            (
                json!({"ring": 9, "at": [1, 2, 3, 4, 5], "also_at": [[], [7, 3]]}),
                "cluster.tokens.also_at[1][1]: 3 appears twice",
            ),
            (
                json!({"ring": 9, "at": [1, 2, 3, 4, 5], "numbers": [[2, -7], [1, 0]]}),
                "cluster.tokens.numbers[1]: 1 is out of bounds",
            ),
        ] {
            let refusal = ring(tokens.clone()).expect_err("impossible");
            assert!(refusal.contains(expected), "{tokens}: {refusal}");
        }
    }
}

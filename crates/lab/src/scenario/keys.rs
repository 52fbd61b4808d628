//! Keys that a scenario declares: counters and sets, and keys whose positions or replicas are chosen by hand.

use ringside_language::text;
use ringside_store::crdt::{DataType, Update};
use ringside_store::{Key, NodeId, Operation, Partitioning};
use serde::{Deserialize, Serialize};

use super::bounds::{CheckResult, check_length, check_node, check_range};
use super::{Command, MAX_KEY_BYTES, PlacedTokens, Scenario, ScenarioError, Tokens};
use crate::format::Reason;

/// The maximum number of declared keys.
const MAX_DECLARED_KEYS: usize = 2_000;

/// A key with a type, `{"key": "likes", "type": "counter"}`, at a position, `{"key": "x", "at": 14}`, or on given replicas, `{"key": "x", "on": ["A", "C", "E"]}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeclaredKey {
    /// The key.
    pub key: String,
    /// Its position on a ring with placed tokens.
    #[serde(default)]
    pub at: Option<u32>,
    /// Its first replicas, in order. Each of them gets one more token, right behind the key.
    #[serde(default)]
    pub on: Vec<NodeId>,
    /// Its type, or `None` if it holds ordinary values.
    #[serde(default, rename = "type")]
    pub data_type: Option<DataType>,
}

impl Scenario {
    pub(super) fn check_keys(&self) -> CheckResult {
        check_range("", self.keys.len(), 0..=MAX_DECLARED_KEYS)?;
        for (index, placed) in self.keys.iter().enumerate() {
            let within = |error: ScenarioError| error.within(format!("[{index}]"));
            self.check_key(placed).map_err(within)?;
            if self.keys[..index].iter().any(|other| other.key == placed.key) {
                return Err(within(ScenarioError::new(
                    "key",
                    text!("{at} appears twice", at = placed.key),
                )));
            }
        }
        Ok(())
    }

    fn check_key(&self, DeclaredKey { key, at, on, data_type }: &DeclaredKey) -> CheckResult {
        check_length("key", key, MAX_KEY_BYTES)?;
        match (at, &self.cluster.tokens) {
            (Some(at), Tokens::Placed(tokens)) if on.is_empty() => {
                check_range("at", *at, 0..=tokens.ring - 1)
            }
            (None, _) if on.is_empty() && data_type.is_some() => Ok(()),
            (None, _) if (1..=usize::from(self.cluster.nodes)).contains(&on.len()) => {
                on.iter().try_for_each(|node| check_node("on", *node, self.cluster.nodes))
            }
            _ => Err(ScenarioError::new(
                "",
                text!(
                    "give the key's \"type\", its replicas in \"on\", or its position in \"at\"; a position needs placed tokens and excludes \"on\""
                ),
            )),
        }
    }

    /// Returns the type of a key, or `None` if it holds ordinary values.
    pub fn data_type(&self, key: &str) -> Option<DataType> {
        self.keys.iter().find(|declared| declared.key == key)?.data_type
    }

    /// Returns the tokens if the scenario gives their positions.
    pub const fn placed_tokens(&self) -> Option<&PlacedTokens> {
        match &self.cluster.tokens {
            // `partitions` are equal ranges of the ring, which take the place of tokens.
            Tokens::Placed(placed) if self.cluster.partitions.is_none() => Some(placed),
            _ => None,
        }
    }

    /// Lists the values that the events write to a key.
    pub fn values_of(&self, key: &str) -> Vec<&str> {
        self.events.iter().filter_map(|event| event.command.value_written_to(key)).collect()
    }

    /// Whether any key is a counter or a set.
    pub fn has_data_types(&self) -> bool {
        self.keys.iter().any(|declared| declared.data_type.is_some())
    }

    /// Checks that the request of a command fits the type of its key.
    pub(crate) fn check_type(&self, command: &Command) -> CheckResult {
        let (key, operation, value) = match (command, command.request()) {
            (Command::Plan(planned), _) => return self.check_type(&planned.command),
            (Command::Preload { key, value }, _) if self.data_type(key).is_some() => {
                (key.as_str(), Operation::Add, value.as_str())
            }
            (_, Some(asked)) => (asked.key, asked.operation, asked.value.unwrap_or_default()),
            (_, None) => return Ok(()),
        };
        let update = Update::of(self.data_type(key), operation, value);
        update.map(drop).map_err(|error| ScenarioError::new(command.name(), error.reason()))
    }

    /// Returns the declared keys, and the partitioning with the tokens that they need.
    pub(super) fn declare_keys(&self, base: Partitioning) -> (Vec<Key>, Partitioning) {
        let mut keys = Vec::new();
        let mut extra = Vec::new();
        for DeclaredKey { key, at, on, data_type } in &self.keys {
            let position = match (at, &self.cluster.tokens) {
                (Some(at), Tokens::Placed(tokens)) => tokens.position(*at),
                _ => Key::new(key).position(),
            };
            keys.push(Key::placed(key, position).with_type(*data_type));
            extra.extend(
                on.iter().zip(0..).map(|(node, rank)| (*node, position.wrapping_add(rank))),
            );
        }
        if extra.is_empty() {
            return (keys, base);
        }
        (keys, Partitioning::WithExtraTokens { base: Box::new(base), extra })
    }
}

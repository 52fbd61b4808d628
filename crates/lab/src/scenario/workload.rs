//! The workload of a scenario, its validation, and its encoding in links (URLs that describe a run).

use std::fmt;

use ringside_language::text;
use ringside_random::{Popularity, PopularityError};
use ringside_sim::{PopularKeys, Workload as SimWorkload};
use ringside_store::Duration;
use serde::de::{self, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::bounds::{CheckResult, check_positive, check_range};
use crate::format::Reason;
use crate::format::{percent, rounded};
use crate::scenario::ScenarioError;

/// The maximum rate of a workload, in operations per second.
pub const MAX_RATE: f64 = 100_000.0;
/// The maximum number of keys of a workload.
pub const MAX_KEYS: u32 = Popularity::MAX_KEYS;
/// The maximum number of clients of a workload.
pub const MAX_CLIENTS: u16 = 1_000;

/// An open-loop workload: operations arrive at a given rate, and do not wait for earlier operations.
/// But if a client is still writing a key, its next write of that key moves to another key or is skipped.
// `remote = "Self"` turns the derived serde code into inherent functions. The trait implementations below call them for
// JSON files, and use a binary form for links.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self", default, deny_unknown_fields)]
pub struct Workload {
    /// Whether the workload is on. If a scenario file has no workload, this is `false`. If the file has a workload but
    /// omits this field, this is `true`.
    #[serde(default = "is_on_by_default")]
    pub on: bool,
    /// The operations per second, over all clients.
    pub rate: f64,
    /// The share of the operations that are gets, from 0 to 1.
    pub read_share: f64,
    /// The number of keys.
    pub keys: u32,
    /// The distribution of operations over the keys.
    pub distribution: Distribution,
    /// The number of clients.
    pub clients: u16,
    /// The share of the writes that are deletes, from 0 to 1. The other writes are puts.
    pub delete_share: f64,
    /// The share of the puts that are blind writes, from 0 to 1. A blind write replaces no version, as if its client
    /// had never read the key.
    pub blind: f64,
    /// Whether every client may write every key. If `false`, each key is written by one client only.
    pub shared_keys: bool,
    /// The time to live of the written values, or `None` to use the default from the store's settings.
    pub ttl: Option<Duration>,
    /// The share of the puts that are read-modify-writes, from 0 to 1. The client reads the key first, and then
    /// replaces the versions that it has read.
    #[serde(skip_serializing_if = "is_zero")]
    pub modify_share: f64,
    /// The share of the puts that write a new key, from 0 to 1.
    #[serde(skip_serializing_if = "is_zero")]
    pub insert_share: f64,
}

/// The distribution of a workload's operations over its keys.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Distribution {
    /// All keys are equally popular.
    Uniform,
    /// Zipf's law: the key of rank k has a weight of 1 / k^exponent.
    Zipf {
        /// The exponent of the distribution; 0.99 is usual.
        exponent: f64,
    },
    /// Zipf's law with the newest key at rank 1, so that new keys are the most popular. The YCSB benchmark calls this
    /// distribution "latest".
    Latest {
        /// The exponent of the distribution; 0.99 is usual.
        exponent: f64,
    },
    /// A hot set of keys gets a fixed share of the operations, as in YCSB's "hotspot". The keys in the set are equally
    /// popular, and so are the keys outside it.
    Hotspot {
        /// The share of the keys that are in the set, from 0 to 1.
        #[serde(rename = "keys")]
        key_share: f64,
        /// The share of the operations that are on these keys, from 0 to 1.
        #[serde(rename = "operations")]
        operation_share: f64,
    },
}

impl Distribution {
    /// Describes the popularity of the keys in a few words.
    pub fn describe(self) -> String {
        match self {
            Self::Uniform => text!("all keys equally").to_owned(),
            Self::Zipf { exponent } => {
                text!("Zipf, exponent {exponent}", exponent = rounded(exponent, 2))
            }
            Self::Latest { .. } => text!("newest keys first").to_owned(),
            Self::Hotspot { key_share, operation_share } => text!(
                "{keys} get {requests}",
                keys = percent(key_share),
                requests = percent(operation_share)
            ),
        }
    }
}

impl Default for Workload {
    fn default() -> Self {
        Self {
            on: false,
            rate: 20.0,
            read_share: 0.8,
            keys: 50,
            distribution: Distribution::Uniform,
            clients: 3,
            delete_share: 0.0,
            blind: 0.0,
            shared_keys: false,
            ttl: None,
            modify_share: 0.0,
            insert_share: 0.0,
        }
    }
}

impl Workload {
    /// Checks every value of the workload.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field.
    pub fn check(&self) -> CheckResult {
        if !(self.rate > 0.0 && self.rate <= MAX_RATE) {
            let reason = text!(
                "{rate} is out of bounds: use a rate above 0 and up to {MOST_RATE}",
                rate = self.rate,
                MOST_RATE = MAX_RATE
            );
            return Err(ScenarioError::new("rate", reason));
        }
        check_range("read_share", self.read_share, 0.0..=1.0)?;
        check_range("clients", self.clients, 1..=MAX_CLIENTS)?;
        check_range("delete_share", self.delete_share, 0.0..=1.0)?;
        check_range("blind", self.blind, 0.0..=1.0)?;
        self.ttl.map_or(Ok(()), |ttl| check_positive("ttl", ttl))?;
        check_range("modify_share", self.modify_share, 0.0..=1.0)?;
        check_range("insert_share", self.insert_share, 0.0..=1.0)?;
        let total = self.modify_share + self.insert_share;
        if total > 1.0 {
            let reason = text!("together with modify_share it makes {total}, but the maximum is 1");
            return Err(ScenarioError::new("insert_share", reason));
        }
        check_range("keys", self.keys, 1..=MAX_KEYS)?;
        // The constructors of `Popularity` are called only to validate the distribution's parameters. A key count of 1
        // is enough for that, because the real count was checked above.
        let (popularity, field) = match self.distribution {
            Distribution::Uniform => return Ok(()),
            Distribution::Zipf { exponent } => (Popularity::zipf(1, exponent), "zipf.exponent"),
            Distribution::Latest { exponent } => {
                (Popularity::latest(1, exponent), "latest.exponent")
            }
            Distribution::Hotspot { key_share, operation_share } => {
                (Popularity::hotspot(1, key_share, operation_share), "hotspot")
            }
        };
        let to_scenario_error = |error: PopularityError| {
            ScenarioError::new(field, error.reason()).within("distribution")
        };
        popularity.map(|_| ()).map_err(to_scenario_error)
    }

    /// Returns the simulator's form of the workload, or `None` if the workload is off.
    pub(crate) fn to_sim(&self) -> Option<SimWorkload> {
        let (exponent, popular) = match self.distribution {
            Distribution::Uniform => (0.0, PopularKeys::First),
            Distribution::Zipf { exponent } => (exponent, PopularKeys::First),
            Distribution::Latest { exponent } => (exponent, PopularKeys::Newest),
            Distribution::Hotspot { key_share, operation_share } => {
                (0.0, PopularKeys::Hotspot { keys: key_share, operations: operation_share })
            }
        };
        let Self { rate, read_share, clients, keys, modify_share, insert_share, .. } = *self;
        let Self { delete_share, blind, shared_keys, ttl, .. } = *self;
        self.on.then_some(SimWorkload {
            rate,
            read_share,
            clients,
            keys,
            exponent,
            delete_share,
            blind,
            shared_keys,
            ttl,
            popular,
            modify_share,
            insert_share,
        })
    }
}

const fn is_on_by_default() -> bool {
    true
}

/// Whether a share is zero.
#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(share: &f64) -> bool {
    *share == 0.0
}

/// The part of a workload's binary form that holds `keys`. `modify_share` and `insert_share` were added to the link
/// format later, and are stored here so that older links stay valid.
struct KeyCountAndShares {
    key_count: u32,
    modify_share: f64,
    insert_share: f64,
}

/// The value that announces the two shares in a link. The layout is then: marker, `key_count`, `modify_share`,
/// `insert_share`. If both shares are zero, only `key_count` is written, as in older links. No workload has zero keys,
/// so the two layouts cannot be confused.
const HAS_SHARES_MARKER: u32 = 0;

impl Serialize for Workload {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            // This is not recursion: it calls the inherent function that `remote = "Self"` derives.
            return Self::serialize(self, serializer);
        }
        let Self { on, rate, read_share, distribution, clients, .. } = self;
        let Self { keys, modify_share, insert_share, delete_share, .. } = *self;
        let count_and_shares = KeyCountAndShares { key_count: keys, modify_share, insert_share };
        let Self { blind, shared_keys, ttl, .. } = self;
        let fields =
            (on, rate, read_share, count_and_shares, distribution, clients, delete_share, blind);
        (fields, shared_keys, ttl).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Workload {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            // This is not recursion: it calls the inherent function that `remote = "Self"` derives.
            return Self::deserialize(deserializer);
        }
        let (fields, shared_keys, ttl) = Deserialize::deserialize(deserializer)?;
        let (on, rate, read_share, count_and_shares, distribution, clients, delete_share, blind) =
            fields;
        let KeyCountAndShares { key_count: keys, modify_share, insert_share } = count_and_shares;
        Ok(Self {
            on,
            rate,
            read_share,
            keys,
            distribution,
            clients,
            delete_share,
            blind,
            shared_keys,
            ttl,
            modify_share,
            insert_share,
        })
    }
}

impl Serialize for KeyCountAndShares {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { key_count, modify_share, insert_share } = *self;
        if modify_share == 0.0 && insert_share == 0.0 {
            key_count.serialize(serializer)
        } else {
            (HAS_SHARES_MARKER, key_count, modify_share, insert_share).serialize(serializer)
        }
    }
}

impl<'de> Deserialize<'de> for KeyCountAndShares {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // 4 is the length of the longer layout: the marker and three fields.
        deserializer.deserialize_tuple(4, KeyCountAndSharesVisitor)
    }
}

/// The visitor of the binary form of [`KeyCountAndShares`].
struct KeyCountAndSharesVisitor;

impl<'de> Visitor<'de> for KeyCountAndSharesVisitor {
    type Value = KeyCountAndShares;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the number of keys")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<KeyCountAndShares, A::Error> {
        let missing_field_error = || de::Error::invalid_length(0, &Self);
        let count_or_marker = sequence.next_element()?.ok_or_else(missing_field_error)?;
        if count_or_marker != HAS_SHARES_MARKER {
            return Ok(KeyCountAndShares {
                key_count: count_or_marker,
                modify_share: 0.0,
                insert_share: 0.0,
            });
        }
        Ok(KeyCountAndShares {
            key_count: sequence.next_element()?.ok_or_else(missing_field_error)?,
            modify_share: sequence.next_element()?.ok_or_else(missing_field_error)?,
            insert_share: sequence.next_element()?.ok_or_else(missing_field_error)?,
        })
    }
}

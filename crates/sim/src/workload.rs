//! An open-loop workload: operations arrive at a rate, whether or not earlier operations have ended.
//!
//! Their times and clients depend only on the seed. A write of a busy key moves or is skipped: see `cluster/busy_keys.rs`.

use std::collections::BTreeMap;

use ringside_random::{Draws, Popularity, PopularityError, Seed};
use ringside_store::crdt::DataType;
use ringside_store::version::Siblings;
use ringside_store::{Duration, Key, Operation, RequestId, Value};
use serde::Serialize;

use crate::ClientId;

/// The parameters of a workload.
///
/// Arrivals are a Poisson process. Any client reads any key, but by default each key has one owner, and only that
/// client writes it (as a session owns its shopping cart). A put carries a *context*: the versions that its client has
/// seen, which the put replaces. So conflicts come only from races and faults. Two settings add more conflicts: with
/// `shared_keys` any client writes any key, and `blind` puts have an empty context.
///
/// A read-modify-write is a get followed by a put from the same client. The put's context is exactly what the get
/// returned. The value of the put includes a count of the modifications since the key's last ordinary write. There is
/// no locking: other clients may modify the same key at the same time.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Workload {
    /// The number of operations per second, over all clients.
    pub rate: f64,
    /// The share of operations that are gets, from 0 to 1.
    pub read_share: f64,
    /// The number of clients.
    pub clients: u16,
    /// The number of keys.
    pub keys: u32,
    /// The exponent of Zipf's law, by which keys are chosen; zero chooses them uniformly.
    pub exponent: f64,
    /// The share of the writes that are deletes, from 0 to 1.
    pub delete_share: f64,
    /// The share of the puts that are blind, from 0 to 1: their context is empty.
    pub blind: f64,
    /// Whether any client writes any key.
    pub shared_keys: bool,
    /// The time to live of the written values, if any.
    pub ttl: Option<Duration>,
    // The workload is serialized into the journal, and so into the run's digest. The following fields are omitted when
    // they have their default values, so that runs which do not use them keep their published digests.
    /// The keys that are the most popular.
    #[serde(skip_serializing_if = "PopularKeys::is_first")]
    pub popular: PopularKeys,
    /// The share of the puts that belong to a read-modify-write, from 0 to 1.
    #[serde(skip_serializing_if = "is_zero")]
    pub modify_share: f64,
    /// The share of the puts that write a new key, from 0 to 1.
    #[serde(skip_serializing_if = "is_zero")]
    pub insert_share: f64,
}

/// Which keys of a workload are the most popular.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PopularKeys {
    /// The keys with the lowest numbers, following Zipf's law with the workload's exponent.
    #[default]
    First,
    /// The most recently inserted keys, following Zipf's law with the workload's exponent.
    Newest,
    /// A hot set of keys. Keys are chosen uniformly inside and outside the set, and the exponent is ignored.
    Hotspot {
        /// The share of the keys that are in the set, from 0 to 1.
        keys: f64,
        /// The share of the operations that are on these keys, from 0 to 1.
        operations: f64,
    },
}

/// An *arrival*: one operation of the workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Arrival {
    pub(crate) client: ClientId,
    pub(crate) kind: ArrivalKind,
    pub(crate) key_number: u32,
    /// Whether it is a put with an empty context.
    pub(crate) is_blind: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ArrivalKind {
    Get,
    Put,
    Delete,
    /// A read-modify-write: a get, followed by a put that replaces the versions it returned.
    Modify,
    /// A put of a new key.
    Insert,
}

/// The keys that the workloads of a run have inserted, in addition to their initial keys.
///
/// As in YCSB, a key becomes visible to clients only when its insert and all earlier inserts have ended. So no client
/// reads a key that may not exist yet.
#[derive(Clone, Debug, Default)]
pub(crate) struct InsertedKeys {
    /// The number of inserts that have begun, which is also the index of the next inserted key.
    begun_count: u32,
    /// The inserts that have not ended. Each entry maps an insert's ordinal (its position among the workload's
    /// operations) to the index of the key that it inserts. Inserted keys are indexed from 0 in the order in which
    /// their inserts begin, so the first entry has the lowest index.
    unfinished: BTreeMap<u64, u32>,
}

/// The generator of a workload's operations. Each arrival is a pure function of the seed, the inserted keys and the
/// arrival's *ordinal*: its position in the sequence of arrivals.
#[derive(Clone, Debug)]
pub(crate) struct Arrivals {
    workload: Workload,
    popularity: Popularity,
    /// A cache of keys, by number.
    key_cache: Vec<Option<Key>>,
    seed: Seed,
}

/// Whether a share is zero.
// This is `allow` and not `expect`, because the lint does not fire on targets with 32-bit pointers.
#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(share: &f64) -> bool {
    *share == 0.0
}

impl PopularKeys {
    fn is_first(&self) -> bool {
        *self == Self::First
    }
}

impl ArrivalKind {
    /// Returns the operation that the client sends first. For a read-modify-write, this is the get.
    pub(crate) const fn operation(self) -> Operation {
        match self {
            Self::Get | Self::Modify => Operation::Get,
            Self::Put | Self::Insert => Operation::Put,
            Self::Delete => Operation::Delete,
        }
    }
}

impl InsertedKeys {
    /// Records that a request begins to insert the next key.
    pub(crate) fn begin(&mut self, request: RequestId) {
        self.unfinished.insert(ClientId::ordinal(request), self.begun_count);
        self.begun_count += 1;
    }

    /// Records that a request has ended, successfully or not. Does nothing if the request is not an insert.
    pub(crate) fn end(&mut self, request: RequestId) {
        // The user's own requests are numbered separately, so their ordinals must not be looked up here.
        if !self.unfinished.is_empty() && !ClientId::of(request).is_user() {
            self.unfinished.remove(&ClientId::ordinal(request));
        }
    }

    /// Returns the number of inserted keys that are visible to clients: all keys before the first unfinished insert.
    fn visible_count(&self) -> u32 {
        self.unfinished.first_key_value().map_or(self.begun_count, |(_, key_index)| *key_index)
    }
}

impl Workload {
    /// Returns the key with this number, counted from zero. Its name is `k` followed by the number.
    pub fn key(number: u32) -> Key {
        Key::new(&format!("k{number}"))
    }

    /// Returns the number of a key that [`Self::key`] has named.
    pub fn key_number(key: &Key) -> Option<u32> {
        key.name().strip_prefix('k')?.parse().ok()
    }

    /// Returns the value that the arrival with this `ordinal` writes: `v` followed by the ordinal.
    pub(crate) fn value(ordinal: u64) -> Value {
        // Write the digits by hand, from right to left, which takes a tenth of the instructions of `format!`. The
        // buffer has room for `v` and the 20 digits of a `u64`.
        let mut text = [0; 21];
        let mut start = text.len();
        let mut remaining = ordinal;
        loop {
            start -= 1;
            text[start] = b'0' + (remaining % 10) as u8;
            remaining /= 10;
            if remaining == 0 {
                break;
            }
        }
        start -= 1;
        text[start] = b'v';
        Value::new(std::str::from_utf8(&text[start..]).unwrap_or_default())
    }

    /// Returns the operation and value that replace a put or a delete when the key is a counter or a set. A put adds 1
    /// to a counter, or adds one of eight members to a set. A delete subtracts 1, or removes such a member.
    pub(crate) fn counter_or_set_update(
        data_type: DataType,
        kind: ArrivalKind,
        ordinal: u64,
    ) -> (Operation, Value) {
        const MEMBERS: u64 = 8;
        let (removal, value) = match data_type {
            DataType::Counter => (Operation::Subtract, Value::new("1")),
            DataType::Set => (Operation::Remove, Self::value(ordinal % MEMBERS)),
        };
        (if kind == ArrivalKind::Delete { removal } else { Operation::Add }, value)
    }

    /// Returns the value that a read-modify-write puts after it has read `siblings`: the operation's usual value,
    /// `+`, and the number of consecutive modifications. For example, operation 23 turns `v17+4` into `v23+5`.
    ///
    /// With several siblings, the highest count is used. So a lost update makes the count too low, as with any
    /// counter that is read and written back.
    pub(crate) fn modified_value(ordinal: u64, siblings: &Siblings) -> Value {
        let modification_count =
            |value: &Value| value.as_str().rsplit_once('+')?.1.parse::<u64>().ok();
        let previous_count =
            siblings.values().filter_map(modification_count).max().unwrap_or_default();
        Value::new(&format!(
            "{}+{}",
            Self::value(ordinal).as_str(),
            previous_count.saturating_add(1)
        ))
    }
}

impl Arrivals {
    /// Creates the arrivals of a workload.
    ///
    /// # Errors
    ///
    /// Refuses an invalid key count, exponent or hot set.
    pub(crate) fn new(workload: Workload, seed: Seed) -> Result<Self, PopularityError> {
        let key_count = workload.keys;
        let exponent = workload.exponent;
        let popularity = match workload.popular {
            PopularKeys::First if exponent == 0.0 => Popularity::uniform(key_count)?,
            PopularKeys::First => Popularity::zipf(key_count, exponent)?,
            PopularKeys::Newest => Popularity::latest(key_count, exponent)?,
            PopularKeys::Hotspot { keys: hot_key_share, operations } => {
                Popularity::hotspot(key_count, hot_key_share, operations)?
            }
        };
        let key_cache = vec![None; workload.keys as usize];
        Ok(Self { workload, popularity, key_cache, seed })
    }

    pub(crate) const fn workload(&self) -> &Workload {
        &self.workload
    }

    /// Returns the most popular key, if it has over a tenth of the weight. While the newest key is the most popular and keys
    /// are inserted, no key stays so.
    pub(crate) fn hot_key(&self) -> Option<Key> {
        let number = match self.workload.popular {
            PopularKeys::Newest if self.workload.insert_share > 0.0 => return None,
            PopularKeys::Newest => self.workload.keys - 1,
            PopularKeys::First | PopularKeys::Hotspot { .. } => 0,
        };
        (self.popularity.share(number) > 0.1).then(|| Workload::key(number))
    }

    /// Returns the time from the previous arrival to the arrival with this `ordinal`.
    pub(crate) fn gap(&self, ordinal: u64) -> Duration {
        let mut draws = self.draws(ordinal);
        // An exponentially distributed gap makes the arrivals a Poisson process.
        let seconds = -libm::log(draws.unit()) / self.workload.rate;
        // Round to whole microseconds. At a rate near zero the cast saturates, which gives a gap longer than any run.
        Duration::from_us((seconds * 1e6 + 0.5) as u64)
    }

    /// Returns the arrival with this `ordinal`. Unless it is an insert, its key is an initial key or a visible
    /// inserted key.
    pub(crate) fn arrival(&mut self, ordinal: u64, inserted: &InsertedKeys) -> Arrival {
        self.popularity.grow_to(self.workload.keys.saturating_add(inserted.visible_count()));
        let mut draws = self.draws(ordinal);
        // Skip the first draw, which `gap` uses.
        let _gap = draws.unit();
        let is_read = draws.happens(self.workload.read_share);
        let random_client = draws.below(u64::from(self.workload.clients.max(1))) as u16;
        let existing_key_number = self.popularity.sample(&mut draws);
        // Keep the order of the draws, and add new draws only at the end. Otherwise existing runs would change.
        let is_delete = draws.happens(self.workload.delete_share);
        let is_blind = draws.happens(self.workload.blind);
        let put_draw = draws.unit();
        let kind = match (is_read, is_delete) {
            (true, _) => ArrivalKind::Get,
            (false, true) => ArrivalKind::Delete,
            (false, false) if put_draw <= self.workload.modify_share => ArrivalKind::Modify,
            (false, false)
                if put_draw <= self.workload.modify_share + self.workload.insert_share =>
            {
                ArrivalKind::Insert
            }
            (false, false) => ArrivalKind::Put,
        };
        // Once the workload has the maximum number of keys, an insert becomes a put of an existing key.
        let new_key_number = self.workload.keys.saturating_add(inserted.begun_count);
        let (kind, key_number) = match kind {
            ArrivalKind::Insert if new_key_number < Popularity::MAX_KEYS => (kind, new_key_number),
            ArrivalKind::Insert => (ArrivalKind::Put, existing_key_number),
            _ => (kind, existing_key_number),
        };
        let owner = (key_number % u32::from(self.workload.clients.max(1))) as u16;
        let client = if is_read || self.workload.shared_keys { random_client } else { owner };
        let is_blind = is_blind && kind == ArrivalKind::Put;
        // Client 0 belongs to the user, so the workload's clients are numbered from 1.
        Arrival { client: ClientId(client + 1), kind, key_number, is_blind }
    }

    /// Returns the key with this number, from a cache. The initial keys are named `k0`, `k1` and so on, and the
    /// inserted keys `n0`, `n1` and so on. The separate prefix ensures that an inserted key is new, even if an earlier
    /// workload of the run had more initial keys.
    pub(crate) fn key(&mut self, number: u32) -> Key {
        let index = number as usize;
        let initial_key_count = self.workload.keys;
        if index >= self.key_cache.len() {
            self.key_cache.resize(index + 1, None);
        }
        let create_key = || match number.checked_sub(initial_key_count) {
            Some(inserted_index) => Key::new(&format!("n{inserted_index}")),
            None => Workload::key(number),
        };
        self.key_cache[index].get_or_insert_with(create_key).clone()
    }

    /// Returns the random draws of the arrival with this `ordinal`. Every call restarts the same sequence.
    fn draws(&self, ordinal: u64) -> Draws {
        self.seed.child(ordinal).draws()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ringside_store::settings::Order;
    use ringside_store::version::{Actor, Context, Dot, Version};
    use ringside_store::{Instant, NodeId};

    use super::*;

    #[test]
    fn a_value_is_named_after_its_operation() {
        for ordinal in [0, 7, 10, 86_399_999, u64::MAX] {
            assert_eq!(Workload::value(ordinal).as_str(), format!("v{ordinal}"));
        }
    }

    fn arrivals(rate: f64, read_share: f64) -> Arrivals {
        arrivals_of(workload(rate, read_share))
    }

    fn workload(rate: f64, read_share: f64) -> Workload {
        Workload {
            rate,
            read_share,
            clients: 4,
            keys: 10,
            exponent: 0.99,
            delete_share: 0.0,
            blind: 0.0,
            shared_keys: false,
            ttl: None,
            popular: PopularKeys::First,
            modify_share: 0.0,
            insert_share: 0.0,
        }
    }

    fn arrivals_of(workload: Workload) -> Arrivals {
        Arrivals::new(workload, Seed::new(5)).expect("a possible load")
    }

    #[test]
    fn arrivals_have_the_rate_of_the_workload() {
        let arrivals = arrivals(200.0, 0.5);
        let total: u64 = (0..200_000).map(|ordinal| arrivals.gap(ordinal).as_us()).sum();
        let rate = 200_000.0 / (total as f64 / 1e6);
        assert!((rate / 200.0 - 1.0).abs() < 0.01, "{rate} a second");
    }

    /// Returns an arrival of a load that inserts nothing.
    fn at(arrivals: &mut Arrivals, ordinal: u64) -> Arrival {
        arrivals.arrival(ordinal, &InsertedKeys::default())
    }

    #[test]
    fn gets_take_their_share() {
        let mut arrivals = arrivals(1.0, 0.8);
        let gets = (0..10_000)
            .filter(|&ordinal| at(&mut arrivals, ordinal).kind == ArrivalKind::Get)
            .count();
        assert!((7_800..8_200).contains(&gets), "{gets} of 10,000");
    }

    #[test]
    fn a_key_has_one_writer() {
        let mut arrivals = arrivals(1.0, 0.2);
        let mut writers = [None; 10];
        for ordinal in 0..5_000 {
            let arrival = at(&mut arrivals, ordinal);
            if arrival.kind == ArrivalKind::Put {
                let writer = writers[arrival.key_number as usize].get_or_insert(arrival.client);
                assert_eq!(*writer, arrival.client, "key {}", arrival.key_number);
            }
        }
    }

    #[test]
    fn deletes_and_blind_puts_take_their_shares_and_change_no_other_draws() {
        let mut plain = arrivals(1.0, 0.5);
        let mut odd = arrivals_of(Workload { delete_share: 0.2, blind: 0.5, ..workload(1.0, 0.5) });
        let mut writes = 0;
        let mut deletes = 0;
        let mut blind = 0;
        for ordinal in 0..10_000 {
            let one = at(&mut plain, ordinal);
            let other = at(&mut odd, ordinal);
            assert_eq!((one.client, one.key_number), (other.client, other.key_number));
            assert_eq!(one.kind == ArrivalKind::Get, other.kind == ArrivalKind::Get);
            assert!(!one.is_blind && one.kind != ArrivalKind::Delete);
            writes += u32::from(one.kind == ArrivalKind::Put);
            deletes += u32::from(other.kind == ArrivalKind::Delete);
            blind += u32::from(other.is_blind);
            assert!(!other.is_blind || other.kind == ArrivalKind::Put);
        }
        let share = deletes * 100 / writes;
        let blindly = blind * 100 / (writes - deletes);
        assert!((17..23).contains(&share) && (46..54).contains(&blindly), "{share} {blindly}");
    }

    #[test]
    fn shared_keys_have_many_writers() {
        let mut shared = arrivals_of(Workload { shared_keys: true, ..workload(1.0, 0.0) });
        let mut writers = std::collections::BTreeSet::new();
        for ordinal in 0..1_000 {
            let arrival = at(&mut shared, ordinal);
            if arrival.key_number == 0 {
                writers.insert(arrival.client);
            }
        }
        assert_eq!(writers.len(), 4);
    }

    #[test]
    fn a_change_of_the_rate_changes_nothing_but_times() {
        let mut slow = arrivals(1.0, 0.5);
        let mut fast = arrivals(100.0, 0.5);
        for ordinal in 0..100 {
            assert_eq!(at(&mut slow, ordinal), at(&mut fast, ordinal));
            let ratio = slow.gap(ordinal).as_us() as f64 / fast.gap(ordinal).as_us().max(1) as f64;
            assert!((90.0..110.0).contains(&ratio) || fast.gap(ordinal).as_us() < 50, "{ratio}");
        }
    }

    #[test]
    fn puts_are_shared_between_the_kinds_and_every_other_draw_stays() {
        let workload = Workload { delete_share: 0.2, shared_keys: true, ..workload(1.0, 0.5) };
        let mut plain = arrivals_of(workload.clone());
        let mut mixed = arrivals_of(Workload { modify_share: 0.5, insert_share: 0.2, ..workload });
        let inserted = InsertedKeys::default();
        let mut counts = [0; 5];
        for ordinal in 0..20_000 {
            let one = at(&mut plain, ordinal);
            let other = mixed.arrival(ordinal, &inserted);
            assert_eq!(one.client, other.client);
            if one.kind != ArrivalKind::Put {
                assert_eq!(one, other);
                continue;
            }
            assert_eq!(
                other.key_number,
                if other.kind == ArrivalKind::Insert { 10 } else { one.key_number }
            );
            counts[other.kind as usize] += 1;
        }
        let total: i32 = counts.iter().sum();
        for (kind, share) in
            [(ArrivalKind::Modify, 50), (ArrivalKind::Insert, 20), (ArrivalKind::Put, 30)]
        {
            let found = counts[kind as usize] * 100 / total;
            assert!((share - 3..=share + 3).contains(&found), "{kind:?}: {found} of 100");
        }
    }

    /// Follows the definition of YCSB's latest distribution with a list of keys, newest first.
    #[test]
    fn the_latest_distribution_follows_the_inserts_that_have_ended() {
        let workload =
            Workload { insert_share: 1.0, popular: PopularKeys::Newest, ..workload(1.0, 0.8) };
        let mut arrivals = arrivals_of(workload);
        let mut inserted = InsertedKeys::default();
        let mut open: Vec<(u64, RequestId, u32)> = vec![];
        let mut known: Vec<u32> = (0..10).collect();
        let mut by_age = [0_u32; 10];
        let mut reads = 0_u32;
        let mut expected = [0.0; 10];
        for ordinal in 0..6_000 {
            open.retain(|(until, request, key)| {
                let is_open = ordinal < *until;
                if !is_open {
                    inserted.end(*request);
                    known.push(*key);
                }
                is_open
            });
            let Arrival { client, kind, key_number, .. } = arrivals.arrival(ordinal, &inserted);
            if kind == ArrivalKind::Insert {
                assert_eq!(key_number as usize, known.len() + open.len(), "the next number");
                let request = client.request(ordinal);
                inserted.begin(request);
                open.push((ordinal + 7, request, key_number));
                continue;
            }
            let age = known
                .iter()
                .rev()
                .position(|candidate| *candidate == key_number)
                .expect("only known keys are read");
            reads += 1;
            let weight = |rank: usize| libm::pow(rank as f64, -0.99);
            let total: f64 = (1..=known.len()).map(weight).sum();
            (1..=10).for_each(|rank| expected[rank - 1] += weight(rank) / total);
            if let Some(count) = by_age.get_mut(age) {
                *count += 1;
            }
        }
        for (age, (count, expected)) in by_age.into_iter().zip(expected).enumerate() {
            let deviation = expected.sqrt();
            let off = (f64::from(count) - expected).abs();
            assert!(
                off < 5.0 * deviation,
                "age {age}: {count} of {reads}, but {expected} expected"
            );
        }
    }

    #[test]
    fn inserts_end_with_the_numbers_of_keys() {
        let keys = Popularity::MAX_KEYS;
        let mut arrivals =
            arrivals_of(Workload { keys, insert_share: 1.0, exponent: 0.0, ..workload(1.0, 0.0) });
        let arrival = at(&mut arrivals, 0);
        assert!(arrival.kind == ArrivalKind::Put && arrival.key_number < keys, "{arrival:?}");
    }

    #[test]
    fn a_modified_value_counts_on_from_the_highest_count_that_was_read() {
        let siblings = |values: &[&str]| {
            let mut siblings = Siblings::new();
            for (value, counter) in values.iter().zip(1..) {
                let actor = Actor { node: NodeId(0), generation: 0 };
                let version = Version {
                    state: None,
                    dot: Dot { actor, counter },
                    past: Context::new(),
                    rank: 0,
                    written: Instant::ZERO,
                    expires: None,
                    value: Some(Value::new(value)),
                };
                siblings.merge(&Siblings::of(Arc::new(version)), Order::Dotted);
            }
            siblings
        };
        for (read, expected) in [
            (&[][..], "v9+1"),
            (&["v3"], "v9+1"),
            (&["blue+green"], "v9+1"),
            (&["v3+4"], "v9+5"),
            (&["v3+4", "v5+2"], "v9+5"),
            (&["x+18446744073709551615"], "v9+18446744073709551615"),
        ] {
            assert_eq!(Workload::modified_value(9, &siblings(read)).as_str(), expected, "{read:?}");
        }
    }
}

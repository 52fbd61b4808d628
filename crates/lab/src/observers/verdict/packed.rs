//! A compact binary encoding of history records. A history record is one event of a client's operation on a key, such
//! as the request or its outcome.

use std::sync::Arc;

use ringside_sim::ClientId;
use ringside_store::version::{Context, Dot, Version, VersionVector};
use ringside_store::{Instant, Operation, RequestId, Value};
use serde::{Deserialize, Serialize};

use super::record::{HistoryRecord, RecordKind};
use ringside_sorted::sort_by_key;

/// The number of recent versions that a record can refer to. Most reads return one of the latest few versions.
const MAX_RECENT_VERSIONS: usize = 32;

/// Immutable records, grouped by key, in about an eighth of their unpacked size. An operation or version that occurs
/// again is stored as a back reference. A version vector is stored as its difference from the previous vector.
#[derive(Debug)]
pub(crate) struct PackedRecords {
    /// For each key: its index, and the offset in `bytes` where its records end. Sorted by key index.
    key_ends: Box<[(u32, u32)]>,
    bytes: Box<[u8]>,
}

impl PackedRecords {
    /// Packs records.
    pub(crate) fn new(records: &[HistoryRecord]) -> Self {
        let mut sorted: Vec<&HistoryRecord> = records.iter().collect();
        // The sort is stable: the records of one key stay in order.
        sort_by_key(&mut sorted, |record| record.key_index);
        let mut key_ends = Vec::new();
        let mut bytes = Vec::new();
        let mut codec = DeltaCodec::default();
        for key_records in sorted.chunk_by(|previous, next| previous.key_index == next.key_index) {
            codec.clear();
            for record in key_records {
                let packed = codec.encode(record);
                postcard::to_extend(&packed, &mut bytes)
                    .expect("serialising a record into a Vec cannot fail");
                codec.remember(record);
            }
            key_ends.push((key_records[0].key_index, bytes.len() as u32));
        }
        Self { key_ends: key_ends.into(), bytes: bytes.into() }
    }

    /// Appends the records of a key to `records`, oldest first.
    pub(crate) fn unpack(&self, key_index: u32, records: &mut Vec<HistoryRecord>) {
        let Ok(index) = self.key_ends.binary_search_by_key(&key_index, |(key_index, _)| *key_index)
        else {
            return;
        };
        let start = index.checked_sub(1).map_or(0, |previous| self.key_ends[previous].1);
        let mut bytes = &self.bytes[start as usize..self.key_ends[index].1 as usize];
        let mut codec = DeltaCodec::default();
        while !bytes.is_empty() {
            let (packed, remaining) = postcard::take_from_bytes(bytes)
                .expect("these bytes were written by `PackedRecords::new`");
            let record = codec.decode(key_index, packed);
            codec.remember(&record);
            records.push(record);
            bytes = remaining;
        }
    }
}

/// A record in its packed form.
#[derive(Serialize, Deserialize)]
struct PackedRecord<'text> {
    /// The time since the previous record.
    delta_us: u64,
    /// The number of journal entries since the previous record.
    delta_entries: u32,
    #[serde(borrow)]
    kind: PackedKind<'text>,
}

/// The packed form of [`RecordKind`], with the same variants.
#[derive(Serialize, Deserialize)]
enum PackedKind<'text> {
    Requested {
        client: u16,
        /// The number of the request among its client's requests. Together with `client`, it gives the request ID.
        ordinal: u64,
        operation: Operation,
        value: Option<&'text str>,
        has_ttl: bool,
        /// Whether a key kept only its latest version at the time of the request.
        is_last_write_wins: bool,
    },
    TtlAdded(OperationRef),
    DotAssigned(OperationRef, Dot),
    Found(OperationRef, #[serde(borrow)] VersionRef<'text>),
    FoundMany(OperationRef, #[serde(borrow)] Vec<VersionRef<'text>>),
    Stored(OperationRef, #[serde(borrow)] VersionRef<'text>),
    Failed(OperationRef),
    Unknown(OperationRef),
}

/// Identifies the operation that a record belongs to.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum OperationRef {
    /// A back reference to an earlier `Requested` record of the key: 0 is the latest, 1 is the one before it, and so
    /// on.
    Recent(u32),
    /// The parts of the request ID, for an operation whose `Requested` record is not in this [`PackedRecords`].
    Other { client: u16, ordinal: u64 },
}

/// A version in a record: either a back reference to an earlier version, or the version's own data.
#[derive(Serialize, Deserialize)]
enum VersionRef<'text> {
    /// A back reference into `DeltaCodec::versions`: 0 is the last version, 1 is the one before it, and so on.
    Recent(u32),
    /// A version that is not among the recent versions, with its data.
    New {
        /// The unique ID of the write.
        dot: Dot,
        context: PackedContext,
        /// The version's position in the order of writes if the key is a linearizable register, or else zero.
        rank: u64,
        /// The time of the write minus the time of the record.
        written_offset_us: i64,
        /// The time of expiry minus the time of the write, or `None` if the version does not expire.
        ttl_us: Option<i64>,
        #[serde(borrow)]
        value: PackedValue<'text>,
    },
}

/// The packed form of a version's context (`Version::past`): the clock that lists the writes that the version replaces.
#[derive(Serialize, Deserialize)]
enum PackedContext {
    /// The change of each counter from the vector of the last version in `DeltaCodec::versions`. This is used if the
    /// context is only a vector, and both vectors have counters for the same actors (writing nodes).
    Deltas(Vec<i64>),
    /// Any other context.
    Other(Context),
}

/// The value of a version in its packed form.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum PackedValue<'text> {
    /// No value: a tombstone.
    Tombstone,
    /// The same value as in the operation's request.
    AsRequested,
    /// Any other value.
    Other(&'text str),
}

/// Encodes and decodes the records of one key. It remembers earlier operations and versions, which later records refer
/// to.
#[derive(Default)]
struct DeltaCodec {
    /// The time of the previous record.
    previous_at: Instant,
    /// The journal entry number of the previous record.
    previous_entry: u32,
    /// The requests so far, oldest first, each with the value that it writes.
    requests: Vec<(RequestId, Option<Value>)>,
    /// The versions so far, oldest first. A version is not added again while it is among the recent versions.
    versions: Vec<Arc<Version>>,
}

impl DeltaCodec {
    /// Resets the codec for the next key, and keeps its allocations.
    fn clear(&mut self) {
        (self.previous_at, self.previous_entry) = (Instant::ZERO, 0);
        self.requests.clear();
        self.versions.clear();
    }

    /// Remembers a record so that later records can refer to it. The encoder and the decoder both call this after each
    /// record, which keeps their states equal.
    fn remember(&mut self, record: &HistoryRecord) {
        (self.previous_at, self.previous_entry) = (record.at, record.entry);
        match &record.kind {
            RecordKind::Requested { value, .. } => {
                self.requests.push((record.request, value.clone()));
            }
            RecordKind::Found(version) | RecordKind::Stored(version) => self.add_version(version),
            RecordKind::FoundMany(versions) => {
                versions.iter().for_each(|version| self.add_version(version));
            }
            RecordKind::TtlAdded
            | RecordKind::DotAssigned(_)
            | RecordKind::Failed
            | RecordKind::Unknown => {}
        }
    }

    fn add_version(&mut self, version: &Arc<Version>) {
        if self.version_distance(version).is_none() {
            self.versions.push(Arc::clone(version));
        }
    }

    /// Returns how many versions were added after `version`, or `None` if it is not among the recent versions.
    fn version_distance(&self, version: &Arc<Version>) -> Option<u32> {
        let mut recent = self.versions.iter().rev().take(MAX_RECENT_VERSIONS).zip(0..);
        recent.find_map(|(candidate, distance)| (candidate == version).then_some(distance))
    }

    fn encode<'record>(&self, record: &'record HistoryRecord) -> PackedRecord<'record> {
        let delta_us = record.at.as_us().wrapping_sub(self.previous_at.as_us());
        let client = ClientId::of(record.request).0;
        let ordinal = ClientId::ordinal(record.request);
        let mut requests = self.requests.iter().rev().zip(0..);
        let earlier_request = match &record.kind {
            RecordKind::Requested { .. } => None,
            _ => requests.find(|((request, _), _)| *request == record.request),
        };
        let operation_ref = earlier_request
            .map_or(OperationRef::Other { client, ordinal }, |(_, distance)| {
                OperationRef::Recent(distance)
            });
        let requested_value = earlier_request.and_then(|((_, value), _)| value.as_ref());
        let encode_version = |version| self.encode_version(record.at, requested_value, version);
        let kind = match &record.kind {
            RecordKind::Requested { operation, value, has_ttl, is_last_write_wins } => {
                PackedKind::Requested {
                    client,
                    ordinal,
                    operation: *operation,
                    value: value.as_ref().map(Value::as_str),
                    has_ttl: *has_ttl,
                    is_last_write_wins: *is_last_write_wins,
                }
            }
            RecordKind::TtlAdded => PackedKind::TtlAdded(operation_ref),
            RecordKind::DotAssigned(dot) => PackedKind::DotAssigned(operation_ref, *dot),
            RecordKind::Found(version) => PackedKind::Found(operation_ref, encode_version(version)),
            RecordKind::FoundMany(versions) => {
                PackedKind::FoundMany(operation_ref, versions.iter().map(encode_version).collect())
            }
            RecordKind::Stored(version) => {
                PackedKind::Stored(operation_ref, encode_version(version))
            }
            RecordKind::Failed => PackedKind::Failed(operation_ref),
            RecordKind::Unknown => PackedKind::Unknown(operation_ref),
        };
        PackedRecord {
            delta_us,
            delta_entries: record.entry.wrapping_sub(self.previous_entry),
            kind,
        }
    }

    fn decode(&self, key_index: u32, packed: PackedRecord) -> HistoryRecord {
        let at = Instant::from_us(self.previous_at.as_us().wrapping_add(packed.delta_us));
        let resolve = |operation_ref: OperationRef| match operation_ref {
            OperationRef::Recent(distance) => {
                let (request, value) = &self.requests[self.requests.len() - 1 - distance as usize];
                (*request, value.as_ref())
            }
            OperationRef::Other { client, ordinal } => (ClientId(client).request(ordinal), None),
        };
        let decode_without_version = |operation_ref, kind| (resolve(operation_ref).0, kind);
        let decode_with_version =
            |operation_ref, version_ref, kind: fn(Arc<Version>) -> RecordKind| {
                let (request, requested_value) = resolve(operation_ref);
                (request, kind(self.decode_version(at, requested_value, version_ref)))
            };
        let (request, kind) = match packed.kind {
            PackedKind::Requested {
                client,
                ordinal,
                operation,
                value,
                has_ttl,
                is_last_write_wins,
            } => {
                let value = value.map(Value::new);
                let kind = RecordKind::Requested { operation, value, has_ttl, is_last_write_wins };
                (ClientId(client).request(ordinal), kind)
            }
            PackedKind::TtlAdded(operation_ref) => {
                decode_without_version(operation_ref, RecordKind::TtlAdded)
            }
            PackedKind::DotAssigned(operation_ref, dot) => {
                decode_without_version(operation_ref, RecordKind::DotAssigned(dot))
            }
            PackedKind::Found(operation_ref, version_ref) => {
                decode_with_version(operation_ref, version_ref, RecordKind::Found)
            }
            PackedKind::FoundMany(operation_ref, version_refs) => {
                let (request, requested_value) = resolve(operation_ref);
                let versions = version_refs
                    .into_iter()
                    .map(|version_ref| self.decode_version(at, requested_value, version_ref));
                (request, RecordKind::FoundMany(versions.collect()))
            }
            PackedKind::Stored(operation_ref, version_ref) => {
                decode_with_version(operation_ref, version_ref, RecordKind::Stored)
            }
            PackedKind::Failed(operation_ref) => {
                decode_without_version(operation_ref, RecordKind::Failed)
            }
            PackedKind::Unknown(operation_ref) => {
                decode_without_version(operation_ref, RecordKind::Unknown)
            }
        };
        HistoryRecord {
            at,
            request,
            key_index,
            entry: self.previous_entry.wrapping_add(packed.delta_entries),
            kind,
        }
    }

    fn encode_version<'record>(
        &self,
        at: Instant,
        requested_value: Option<&Value>,
        version: &'record Arc<Version>,
    ) -> VersionRef<'record> {
        if let Some(distance) = self.version_distance(version) {
            return VersionRef::Recent(distance);
        }
        let value = match &version.value {
            None => PackedValue::Tombstone,
            Some(value) if Some(value) == requested_value => PackedValue::AsRequested,
            Some(value) => PackedValue::Other(value.as_str()),
        };
        VersionRef::New {
            dot: version.dot,
            context: self.encode_context(&version.past),
            rank: version.rank,
            written_offset_us: signed_difference(version.written.as_us(), at.as_us()),
            ttl_us: version
                .expires
                .map(|expires| signed_difference(expires.as_us(), version.written.as_us())),
            value,
        }
    }

    fn decode_version(
        &self,
        at: Instant,
        requested_value: Option<&Value>,
        version_ref: VersionRef,
    ) -> Arc<Version> {
        let (dot, context, rank, written_offset_us, ttl_us, value) = match version_ref {
            VersionRef::Recent(distance) => {
                return Arc::clone(&self.versions[self.versions.len() - 1 - distance as usize]);
            }
            VersionRef::New { dot, context, rank, written_offset_us, ttl_us, value } => {
                (dot, context, rank, written_offset_us, ttl_us, value)
            }
        };
        let written_us = at.as_us().wrapping_add_signed(written_offset_us);
        let value = match value {
            PackedValue::Tombstone => None,
            PackedValue::AsRequested => requested_value.cloned(),
            PackedValue::Other(text) => Some(Value::new(text)),
        };
        Arc::new(Version {
            // Only counters and sets have a `state`, and their operations are not recorded.
            state: None,
            dot,
            past: match context {
                PackedContext::Deltas(deltas) => Context::from_vector(self.apply_deltas(&deltas)),
                PackedContext::Other(context) => context,
            },
            rank,
            written: Instant::from_us(written_us),
            expires: ttl_us.map(|ttl_us| Instant::from_us(written_us.wrapping_add_signed(ttl_us))),
            value,
        })
    }

    fn encode_context(&self, new_context: &Context) -> PackedContext {
        let last_context = self.versions.last().map(|version| &version.past);
        // Deltas can describe only a vector, so the context must have no dots outside its vector.
        let base = last_context.filter(|last_context| {
            let [base_actors, actors] = [last_context, new_context]
                .map(|context| context.vector().iter().map(|(actor, _)| actor));
            !new_context.has_gaps() && base_actors.eq(actors)
        });
        base.map_or_else(
            || PackedContext::Other(new_context.clone()),
            |base| {
                let counter_pairs = new_context.vector().iter().zip(base.vector().iter());
                PackedContext::Deltas(
                    counter_pairs.map(|((_, to), (_, from))| signed_difference(to, from)).collect(),
                )
            },
        )
    }

    /// Returns the vector of the last version in `versions`, with `deltas` added to its counters.
    fn apply_deltas(&self, deltas: &[i64]) -> VersionVector {
        let mut vector = VersionVector::new();
        let last_counters =
            self.versions.last().into_iter().flat_map(|version| version.past.vector().iter());
        for ((actor, counter), delta) in last_counters.zip(deltas) {
            vector.raise(actor, counter.wrapping_add_signed(*delta));
        }
        vector
    }
}

/// Returns `to - from`, wrapping around.
const fn signed_difference(to: u64, from: u64) -> i64 {
    to.wrapping_sub(from).cast_signed()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use ringside_store::NodeId;
    use ringside_store::version::Actor;

    use super::*;

    fn dot() -> impl Strategy<Value = Dot> {
        let counter = prop_oneof![1..40_u64, any::<u64>()];
        (0..3_u16, 0..2_u16, counter).prop_map(|(node, generation, counter)| Dot {
            actor: Actor { node: NodeId(node), generation },
            counter,
        })
    }

    fn text() -> impl Strategy<Value = Option<Value>> {
        prop::option::of(prop::sample::select(vec!["", "blue", "grün"]))
            .prop_map(|text| text.map(Value::new))
    }

    fn instant() -> impl Strategy<Value = Instant> {
        prop_oneof![0..5_000_000_u64, any::<u64>()].prop_map(Instant::from_us)
    }

    fn version() -> impl Strategy<Value = Arc<Version>> {
        let past = (prop::collection::vec(dot(), 0..4), prop::collection::vec(dot(), 0..2));
        let past = past.prop_map(|(raised, inserted)| {
            let mut vector = VersionVector::new();
            raised.iter().for_each(|dot| vector.raise(dot.actor, dot.counter));
            let mut past = Context::from_vector(vector);
            inserted.iter().for_each(|dot| past.insert(*dot));
            past
        });
        (dot(), past, 0..3_u64, instant(), prop::option::of(instant()), text()).prop_map(
            |(dot, past, rank, written, expires, value)| {
                Arc::new(Version { dot, past, rank, written, expires, value, state: None })
            },
        )
    }

    /// Generates records of few keys and requests, so that many repeat operations and versions.
    fn records() -> impl Strategy<Value = Vec<HistoryRecord>> {
        let versions = prop::collection::vec(version(), 1..50);
        let record = (
            (0..4_u32, prop::sample::select(vec![0, 1, 9_000]), 0..12_u64),
            (0..9_u8, instant(), any::<[prop::sample::Index; 3]>()),
            (text(), dot(), any::<[bool; 2]>()),
        );
        (versions, prop::collection::vec(record, 0..120)).prop_map(|(versions, records)| {
            let record = |(operation_ref, what, kind): (_, _, (_, _, [bool; 2]))| {
                let (key_index, client, ordinal): (u32, u16, u64) = operation_ref;
                let (what, at, indices): (u8, Instant, [prop::sample::Index; 3]) = what;
                let (value, dot, [has_ttl, is_last_write_wins]): (Option<Value>, _, _) = kind;
                let [one, two, three] = indices.map(|index| Arc::clone(index.get(&versions)));
                let operation = if value.is_none() { Operation::Get } else { Operation::Put };
                let kind = match what {
                    0 | 1 => {
                        RecordKind::Requested { operation, value, has_ttl, is_last_write_wins }
                    }
                    2 => RecordKind::TtlAdded,
                    3 => RecordKind::DotAssigned(dot),
                    4 => RecordKind::Found(one),
                    5 if has_ttl => RecordKind::FoundMany(Box::new([])),
                    5 => RecordKind::FoundMany(Box::new([one, two, three])),
                    6 => RecordKind::Stored(one),
                    7 => RecordKind::Failed,
                    _ => RecordKind::Unknown,
                };
                let request = ClientId(client).request(ordinal);
                let entry = at.as_us() as u32;
                HistoryRecord { at, request, key_index, entry, kind }
            };
            records.into_iter().map(record).collect()
        })
    }

    proptest! {
        #[test]
        fn packed_records_are_unpacked_key_by_key(records in records()) {
            let packed = PackedRecords::new(&records);
            for key_index in 0..5 {
                let mut unpacked = Vec::new();
                packed.unpack(key_index, &mut unpacked);
                let expected = records.iter().filter(|record| record.key_index == key_index);
                prop_assert!(unpacked.iter().eq(expected), "{:?}", unpacked);
            }
        }
    }
}

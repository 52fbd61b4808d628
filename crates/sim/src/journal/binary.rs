//! The binary form of journal entries, from which the digest of a run is computed.
//!
//! Every number takes eight little-endian bytes, whatever its type. The index of an enum's variant and the length of a
//! sequence are written as numbers too. A string is its length followed by its bytes.
//!
//! This form is longer than a compact encoding, but several times faster to write. Its size does not matter, because it
//! is only hashed and never stored.

use std::fmt::Display;

use ringside_store::version::Dot;
use ringside_store::{Event, Instant, NodeId};
use serde::ser::{self, Serialize, Serializer};

use super::{EntryKind, Envelope};
use crate::Endpoint;

/// The minimum number of bytes by which a buffer grows.
const MIN_GROWTH_BYTES: usize = 4_096;

/// Bytes to be hashed. `memory` is longer than the part that is in use, so a write is a plain copy that takes a few
/// instructions.
#[derive(Clone, Debug, Default)]
pub(super) struct Buffer {
    memory: Vec<u8>,
    /// The number of bytes of `memory` that are in use.
    length: usize,
}

impl Buffer {
    /// The bytes written since the last [`Buffer::clear`].
    pub(super) fn bytes(&self) -> &[u8] {
        &self.memory[..self.length]
    }

    /// Forgets the bytes, and keeps the memory.
    pub(super) const fn clear(&mut self) {
        self.length = 0;
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        let end = self.length + bytes.len();
        if end > self.memory.len() {
            self.grow(end);
        }
        self.memory[self.length..end].copy_from_slice(bytes);
        self.length = end;
    }

    #[cold]
    fn grow(&mut self, needed: usize) {
        self.memory.resize(needed + MIN_GROWTH_BYTES, 0);
    }

    /// Writes numbers one after the other.
    #[inline]
    fn write_numbers<const COUNT: usize>(&mut self, numbers: [u64; COUNT]) {
        self.write(numbers.map(u64::to_le_bytes).as_flattened());
    }
}

/// Appends a journal entry's binary form to a buffer.
pub(super) fn write_entry(number: u64, at: Instant, kind: &EntryKind, buffer: &mut Buffer) {
    buffer.write_numbers([number, at.as_us()]);
    write_with_serde(kind, buffer);
}

/// The indices of the most common variants of [`EntryKind`]. The three functions below write these entries faster than
/// [`write_entry`] does. Tests check that the bytes are the same.
const SENT: u64 = 2;
const DELIVERED: u64 = 3;
const NODE: u64 = 5;

/// Appends the binary form of an [`EntryKind::Sent`].
pub(super) fn write_sent(
    number: u64,
    at: Instant,
    message: &Envelope,
    arrives: Instant,
    buffer: &mut Buffer,
) {
    buffer.write_numbers(message_entry_numbers(number, at, SENT, message));
    buffer.write_numbers([arrives.as_us()]);
}

/// Appends the binary form of an [`EntryKind::Delivered`].
pub(super) fn write_delivered(number: u64, at: Instant, message: &Envelope, buffer: &mut Buffer) {
    buffer.write_numbers(message_entry_numbers(number, at, DELIVERED, message));
}

/// Appends the binary form of an [`EntryKind::Node`].
pub(super) fn write_node_event(
    number: u64,
    at: Instant,
    node: NodeId,
    event: &Event,
    buffer: &mut Buffer,
) {
    buffer.write_numbers([number, at.as_us(), NODE, node.0.into()]);
    write_event(event, buffer);
}

/// Appends an event's binary form to a buffer. The literals 1, 2, 3 and 5 below are the indices of the variants in
/// [`Event`].
fn write_event(event: &Event, buffer: &mut Buffer) {
    // `have` is the number of answers that count so far, and `needed` is the size of the quorum. In `Stored` and
    // `QuorumMet`, `siblings` is a number of versions.
    match event {
        Event::Stored { request, key, dot, changed, siblings } => {
            buffer.write_numbers([1, request.0]);
            write_with_serde(key, buffer);
            buffer.write_numbers(dot_numbers(*dot));
            buffer.write_numbers([(*changed).into(), (*siblings).into()]);
        }
        Event::Acknowledged { request, from, have, needed, counts } => {
            buffer.write_numbers([2, request.0, from.0.into(), (*have).into(), (*needed).into()]);
            write_counts_flag(*counts, buffer);
        }
        Event::Answered { request, from, siblings, have, needed, counts } => {
            buffer.write_numbers([3, request.0, from.0.into(), siblings.len() as u64]);
            siblings.iter().for_each(|version| buffer.write_numbers(dot_numbers(version.dot)));
            buffer.write_numbers([(*have).into(), (*needed).into()]);
            write_counts_flag(*counts, buffer);
        }
        Event::QuorumMet { request, have, needed, siblings } => {
            buffer.write_numbers([
                5,
                request.0,
                (*have).into(),
                (*needed).into(),
                (*siblings).into(),
            ]);
        }
        _ => write_with_serde(event, buffer),
    }
}

/// Appends the `counts` field of a replica's answer, which says whether the answer counts towards the quorum. Serde
/// skips this field when it is `true`, so this function does the same.
#[inline]
fn write_counts_flag(counts: bool, buffer: &mut Buffer) {
    if !counts {
        buffer.write_numbers([0]);
    }
}

/// Returns the numbers that encode a dot, the ID of a version.
#[inline]
const fn dot_numbers(dot: Dot) -> [u64; 3] {
    [dot.actor.node.0 as u64, dot.actor.generation as u64, dot.counter]
}

/// Returns the numbers that encode an entry about a message, up to the end of its envelope.
#[inline]
const fn message_entry_numbers(
    number: u64,
    at: Instant,
    variant: u64,
    message: &Envelope,
) -> [u64; 10] {
    let Envelope { id, kind, request, from, to } = message;
    let [from_kind, sender] = endpoint_numbers(*from);
    let [to_kind, receiver] = endpoint_numbers(*to);
    let kind = kind.number() as u64;
    [number, at.as_us(), variant, id.0, kind, request.0, from_kind, sender, to_kind, receiver]
}

/// Returns the numbers that encode an endpoint: the index of its variant, and the ID of the client or node.
#[inline]
const fn endpoint_numbers(endpoint: Endpoint) -> [u64; 2] {
    match endpoint {
        Endpoint::Client(client) => [0, client.0 as u64],
        Endpoint::Node(node) => [1, node.0 as u64],
    }
}

/// Appends a value's binary form to a buffer, by way of serde.
fn write_with_serde(value: &impl Serialize, buffer: &mut Buffer) {
    // Writing to memory cannot fail. Only a custom `Serialize` implementation could, and none of ours does.
    let result = value.serialize(&mut BinarySerializer(buffer));
    assert!(result.is_ok(), "every journal entry must be serialisable");
}

/// A serde serializer that appends the binary form to a buffer.
struct BinarySerializer<'a>(&'a mut Buffer);

impl BinarySerializer<'_> {
    /// Appends a number. In wasm, inlining this method for every field would noticeably enlarge the download.
    #[cfg_attr(target_arch = "wasm32", inline(never))]
    fn write_number(&mut self, number: u64) {
        self.0.write(&number.to_le_bytes());
    }
}

/// The error for a value that cannot be written in binary form.
#[derive(Debug)]
pub(super) struct NoBinaryForm;

impl Display for NoBinaryForm {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("no binary form")
    }
}

impl std::error::Error for NoBinaryForm {}

impl ser::Error for NoBinaryForm {
    fn custom<T: Display>(_: T) -> Self {
        Self
    }
}

type WriteResult = Result<(), NoBinaryForm>;

// Implements the `Serializer` methods for primitive types, each of which is written as one number.
macro_rules! impl_number_methods {
    ($($method:ident: $type:ty,)*) => {
        $(#[inline]
        fn $method(self, number: $type) -> WriteResult {
            self.write_number(number as u64);
            Ok(())
        })*
    };
}

impl Serializer for &mut BinarySerializer<'_> {
    type Ok = ();
    type Error = NoBinaryForm;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    impl_number_methods! {
        serialize_bool: bool, serialize_char: char,
        serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64,
        serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64,
    }

    fn is_human_readable(&self) -> bool {
        false
    }

    fn serialize_f32(self, number: f32) -> WriteResult {
        self.serialize_f64(f64::from(number))
    }

    fn serialize_f64(self, number: f64) -> WriteResult {
        self.write_number(number.to_bits());
        Ok(())
    }

    fn serialize_str(self, text: &str) -> WriteResult {
        self.serialize_bytes(text.as_bytes())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> WriteResult {
        self.write_number(bytes.len() as u64);
        self.0.write(bytes);
        Ok(())
    }

    fn serialize_none(self) -> WriteResult {
        self.write_number(0);
        Ok(())
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> WriteResult {
        self.write_number(1);
        value.serialize(self)
    }

    fn serialize_unit(self) -> WriteResult {
        Ok(())
    }

    fn serialize_unit_struct(self, _: &'static str) -> WriteResult {
        Ok(())
    }

    #[inline]
    fn serialize_unit_variant(self, _: &'static str, index: u32, _: &'static str) -> WriteResult {
        self.write_number(u64::from(index));
        Ok(())
    }

    #[inline]
    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        value: &T,
    ) -> WriteResult {
        value.serialize(self)
    }

    #[inline]
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        value: &T,
    ) -> WriteResult {
        self.write_number(u64::from(index));
        value.serialize(self)
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Self, NoBinaryForm> {
        // Without its length, the end of a sequence would be ambiguous, so an unknown length is an error.
        self.write_number(length.ok_or(NoBinaryForm)? as u64);
        Ok(self)
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, NoBinaryForm> {
        Ok(self)
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<Self, NoBinaryForm> {
        Ok(self)
    }

    fn serialize_tuple_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Self, NoBinaryForm> {
        self.write_number(u64::from(index));
        Ok(self)
    }

    fn serialize_map(self, length: Option<usize>) -> Result<Self, NoBinaryForm> {
        self.serialize_seq(length)
    }

    #[inline]
    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Self, NoBinaryForm> {
        Ok(self)
    }

    #[inline]
    fn serialize_struct_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Self, NoBinaryForm> {
        self.write_number(u64::from(index));
        Ok(self)
    }
}

// Implements serde's traits for sequences, tuples and structs. Each writes its elements in order, without field names.
macro_rules! impl_compound_traits {
    ($($trait:ident :: $method:ident ( $($key:ident)? ),)*) => {
        $(impl ser::$trait for &mut BinarySerializer<'_> {
            type Ok = ();
            type Error = NoBinaryForm;

            #[inline]
            fn $method<T: Serialize + ?Sized>(&mut self, $($key: &'static str,)? value: &T) -> WriteResult {
                value.serialize(&mut **self)
            }

            #[inline]
            fn end(self) -> WriteResult {
                Ok(())
            }
        })*
    };
}

impl_compound_traits! {
    SerializeSeq::serialize_element(),
    SerializeTuple::serialize_element(),
    SerializeTupleStruct::serialize_field(),
    SerializeTupleVariant::serialize_field(),
    SerializeStruct::serialize_field(_name),
    SerializeStructVariant::serialize_field(_name),
}

impl ser::SerializeMap for &mut BinarySerializer<'_> {
    type Ok = ();
    type Error = NoBinaryForm;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> WriteResult {
        key.serialize(&mut **self)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> WriteResult {
        value.serialize(&mut **self)
    }

    fn end(self) -> WriteResult {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ringside_store::version::{Actor, Context, Siblings, Version};
    use ringside_store::{Duration, Key, MessageKind, Operation, PreferenceList, RequestId, Value};

    use super::*;
    use crate::{ClientId, Entry, Loss, MessageId};

    fn bytes(value: &impl Serialize) -> Vec<u8> {
        let mut buffer = Buffer::default();
        write_with_serde(value, &mut buffer);
        buffer.bytes().to_vec()
    }

    /// Compares the form that an entry is written in with that of its `Serialize`.
    fn assert_general(kind: EntryKind) {
        let number = u64::MAX - 7;
        let at = Instant::from_us(1 << 40);
        let mut buffer = Buffer::default();
        match &kind {
            EntryKind::Sent { message, arrives } => {
                write_sent(number, at, message, *arrives, &mut buffer);
            }
            EntryKind::Delivered { message } => write_delivered(number, at, message, &mut buffer),
            EntryKind::Node { node, event } => {
                write_node_event(number, at, *node, event, &mut buffer);
            }
            _ => write_entry(number, at, &kind, &mut buffer),
        }
        assert_eq!(buffer.bytes(), bytes(&Entry { number, at, kind }));
    }

    #[test]
    fn entries_about_messages_have_the_general_form() {
        let client = Endpoint::Client(ClientId(7));
        let node = Endpoint::Node(NodeId(258));
        for (number, kind) in (9..).zip(MessageKind::ALL) {
            for (from, to) in [(client, node), (node, client), (node, node)] {
                let id = MessageId(number << 9);
                let request = RequestId(u64::MAX - number);
                let message = Envelope { id, kind, request, from, to };
                assert_general(EntryKind::Sent { message, arrives: Instant::from_us(1 << number) });
                assert_general(EntryKind::Delivered { message });
                assert_general(EntryKind::Lost { message, why: Loss::Full });
            }
        }
    }

    #[test]
    fn events_of_nodes_have_the_general_form() {
        let dot = Dot { actor: Actor { node: NodeId(3), generation: 2 }, counter: 1 << 33 };
        let request = RequestId(1 << 50);
        let from = NodeId(77);
        let key = Key::new("k1");
        let past = Context::new();
        let value = Some(Value::new("v"));
        let version = Version {
            dot,
            past,
            rank: 0,
            written: Instant::ZERO,
            expires: None,
            value,
            state: None,
        };
        let siblings = Siblings::of(Arc::new(version));
        let asked = PreferenceList::inline([from, NodeId(1)]);
        let empty = Siblings::new();
        let events = [
            Event::Stored { request, key: key.clone(), dot, changed: true, siblings: 4 },
            Event::Acknowledged { request, from, have: 2, needed: 3, counts: true },
            Event::Acknowledged { request, from, have: 2, needed: 3, counts: false },
            Event::Answered { request, from, siblings: empty, have: 1, needed: 2, counts: true },
            Event::Answered { request, from, siblings, have: 1, needed: 2, counts: false },
            Event::QuorumMet { request, have: 2, needed: 1, siblings: 9 },
            Event::Coordinating {
                request,
                operation: Operation::Put,
                key,
                asked,
                needed: 2,
                dot: Some(dot),
                level: None,
            },
        ];
        let node = NodeId(5);
        events.into_iter().for_each(|event| assert_general(EntryKind::Node { node, event }));
    }

    #[test]
    fn numbers_take_eight_bytes_whatever_their_type() {
        assert_eq!(bytes(&(1_u8, -1_i32, true)).len(), 24);
        assert_eq!(bytes(&NodeId(258))[..3], [2, 1, 0], "little-endian, not as a letter");
        assert_eq!(bytes(&Duration::from_us(7))[..2], [7, 0], "microseconds, not as text");
        assert_eq!(bytes(&0.5_f64), 0.5_f64.to_bits().to_le_bytes());
    }

    #[test]
    fn different_values_have_different_forms() {
        assert_ne!(bytes(&("ab", "c")), bytes(&("a", "bc")));
        assert_ne!(bytes(&Some(0_u8)), bytes(&None::<u8>));
        assert_ne!(bytes(&vec![vec![1_u8], vec![]]), bytes(&vec![vec![], vec![1_u8]]));
    }
}

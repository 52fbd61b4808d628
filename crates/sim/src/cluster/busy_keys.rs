//! What a client of the workload does with a write while its previous write of that key is running.
//!
//! Sending it would make the client conflict with itself. Dropping it would take most writes out of an outage, and so
//! hide their failures (*coordinated omission*). A put of an owned key therefore goes to the client's lowest free key.

use ringside_store::{HashTable, Key};

use super::Cluster;
use crate::workload::ArrivalKind;
use crate::{ClientId, Workload};

/// How far each client has searched its keys, so that no search passes thousands of busy keys again.
#[derive(Clone, Debug, Default)]
pub(super) struct KeySearches(HashTable<ClientId, KeySearch>);

#[derive(Clone, Debug)]
struct KeySearch {
    /// The number of the client's first key that no search has reached.
    next: u32,
    /// The distance between two keys of one client.
    step: u32,
    /// The numbers below `next` whose keys may be free again, the lowest last.
    released: Vec<u32>,
}

impl KeySearches {
    /// Notes that an operation of a client on a key has ended.
    pub(super) fn release(&mut self, client: ClientId, key: &Key) {
        if let Some(search) = self.0.get_mut(&client)
            && let Some(number) = Workload::key_number(key)
            && number < search.next
            && (search.next - number).is_multiple_of(search.step)
            && let Err(index) = search.released.binary_search_by(|other| number.cmp(other))
        {
            search.released.insert(index, number);
        }
    }

    /// Takes the lowest key of a client that is not known to be busy.
    fn take_candidate(&mut self, client: ClientId, workload: &Workload) -> Option<Key> {
        let search = self.0.entry(client).or_insert_with(|| KeySearch {
            next: u32::from(client.0 - 1),
            step: u32::from(workload.clients.max(1)),
            released: Vec::new(),
        });
        if search.released.is_empty() && search.next < workload.keys {
            search.released.push(search.next);
            search.next += search.step;
        }
        search.released.pop().map(Workload::key)
    }
}

impl Cluster {
    /// Returns the number of the workload's writes that were not sent, because their client was still writing that key
    /// and could not take another. They are not in the journal, and are no failures.
    pub const fn skipped_writes(&self) -> u64 {
        self.skipped_writes
    }

    /// Returns the key to which an arrival goes, or counts the arrival as skipped.
    pub(super) fn key_for(&mut self, client: ClientId, kind: ArrivalKind, key: Key) -> Option<Key> {
        let free_key = match kind {
            ArrivalKind::Get | ArrivalKind::Insert => Some(key),
            _ if !self.clients.is_writing(client, &key) => Some(key),
            ArrivalKind::Put => self.lowest_free_key(client),
            ArrivalKind::Delete | ArrivalKind::Modify => None,
        };
        self.skipped_writes += u64::from(free_key.is_none());
        free_key
    }

    /// Returns the lowest of the initial ordinary keys that a client owns and is not writing.
    fn lowest_free_key(&mut self, client: ClientId) -> Option<Key> {
        let workload = self.workload.as_ref()?.workload();
        if workload.shared_keys {
            return None;
        }
        loop {
            let candidate = self.key_searches.take_candidate(client, workload)?;
            let key = self.key(candidate.name());
            if key.data_type().is_none() && !self.clients.is_writing(client, &key) {
                return Some(key);
            }
        }
    }
}

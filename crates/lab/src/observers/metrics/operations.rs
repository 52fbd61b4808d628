//! Passes the clients' operations to the oracle.

use std::sync::Arc;

use ringside_sim::{ClientId, Entry, EntryKind, Outcome};
use ringside_staleness::OperationKind;
use ringside_staleness::oracle::Oracle;
use ringside_store::settings::Order;
use ringside_store::version::{Siblings, Version};
use ringside_store::{Duration, Key, Operation, RequestId, Response, Settings};

use super::store_adapter::{RingsideStore, VersionSet, Write};
use crate::observers::verdict::had_no_effect;

/// The store's settings that affect the oracle's findings.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OracleRules {
    /// Whether the last write wins, by the clocks of the coordinators. The writes of a register are ordered by
    /// what their writers had seen, whatever the clocks say.
    latest_wins: bool,
    /// Whether keys have kept siblings at some time.
    has_kept_siblings: bool,
    /// Whether keys are linearizable registers.
    register: bool,
    /// The time to live of all values, if they have one.
    pub(super) default_ttl: Option<Duration>,
    /// The lead of a correct wall clock over virtual time.
    time_of_day: Duration,
}

impl OracleRules {
    pub(crate) fn new(settings: &Settings, time_of_day: Duration) -> Self {
        let latest_wins = settings.versions.order == Order::LastWriteWins;
        Self {
            latest_wins: latest_wins && !settings.quorum.register,
            has_kept_siblings: !latest_wins && !settings.quorum.register,
            register: settings.quorum.register,
            default_ttl: settings.deletes.default_ttl,
            time_of_day,
        }
    }

    pub(crate) fn change_settings(&mut self, settings: &Settings) {
        let new = Self::new(settings, self.time_of_day);
        *self = Self { has_kept_siblings: self.has_kept_siblings || new.has_kept_siblings, ..new };
    }

    /// Whether a key has one version at a time, so that one of two concurrent writes is lost.
    pub(super) const fn has_one_version(self) -> bool {
        self.latest_wins || self.register
    }

    /// Converts siblings to the form that the oracle uses.
    pub(super) const fn version_set(self, versions: Siblings) -> VersionSet {
        VersionSet::new(versions, self.latest_wins)
    }

    /// Like [`Self::version_set`], for a disk or a hint. A version from before a switch to last write wins does not
    /// replace its siblings: if the store drops them, they are lost.
    pub(super) fn stored_version_set(
        self,
        oracle: &Oracle<RingsideStore>,
        key: &Key,
        versions: Siblings,
    ) -> VersionSet {
        let predates_switch = self.latest_wins
            && self.has_kept_siblings
            && oracle.key_status(key).is_some_and(|status| {
                status.version_sets().any(|stored| stored.has_sibling_among(&versions))
            });
        VersionSet::new(versions, self.latest_wins && !predates_switch)
    }

    /// Passes the beginning or the end of an operation to an oracle. Any other entry is ignored.
    pub(crate) fn pass_operation(self, oracle: &mut Oracle<RingsideStore>, entry: &Entry) {
        let at = entry.at.as_us();
        match &entry.kind {
            EntryKind::Invoked { request, operation, key, ttl, .. } => {
                let client = u64::from(ClientId::of(*request).0);
                let (kind, vanishes) = match operation {
                    Operation::Get => (OperationKind::Read, false),
                    Operation::Put => (OperationKind::Write, ttl.or(self.default_ttl).is_some()),
                    Operation::Delete => (OperationKind::Write, true),
                    Operation::Add | Operation::Subtract | Operation::Remove => {
                        (OperationKind::Write, false)
                    }
                };
                oracle.invoked(at, *request, client, key, kind, vanishes);
            }
            EntryKind::Returned { request, outcome } => self.end(oracle, at, *request, outcome),
            _ => {}
        }
    }

    fn end(
        self,
        oracle: &mut Oracle<RingsideStore>,
        at: u64,
        request: RequestId,
        outcome: &Outcome,
    ) {
        match outcome {
            Outcome::Answered(Response::Found { siblings, .. }) => {
                oracle.read(at, request, &self.version_set(siblings.clone()));
            }
            Outcome::Answered(Response::Stored { version }) => {
                let version_set = self.version_set(Siblings::of(Arc::clone(version)));
                let write = Write::new(version, self.latest_wins);
                oracle.wrote(
                    at,
                    request,
                    write,
                    &version_set,
                    vanishes(at, version, self.time_of_day),
                );
            }
            Outcome::Answered(Response::Unavailable { .. })
            | Outcome::Silence
            | Outcome::Refused => oracle.ended(at, request, had_no_effect(outcome)),
        }
    }
}

/// Returns the time in microseconds from which a write has no visible value: `at` for a delete, the time of
/// expiry for a value that expires, and `None` otherwise.
fn vanishes(at: u64, version: &Version, time_of_day: Duration) -> Option<u64> {
    if version.is_tombstone() {
        Some(at)
    } else {
        version.expires.map(|wall| wall.as_us().saturating_sub(time_of_day.as_us()))
    }
}

//! Writes of the workload that meet a running write of their client.

use std::collections::BTreeMap;

use ringside_random::Latency;
use ringside_sim::{ClientId, Cluster, Config, EntryKind, Workload};
use ringside_store::{Instant, Key, Operation, RequestId};

use crate::fixture::{config, run_for, start, workload};

/// Lists the arrivals of a second as they were drawn, from a run in which operations take no time.
fn drawn(workload: &Workload) -> Vec<(Instant, RequestId, Operation, Key)> {
    let mut config = Config { load: Some(workload.clone()), ..config() };
    config.channels.latency = Latency::Constant { us: 0 };
    config.channels.client_latency = Latency::Constant { us: 0 };
    let mut cluster = start(config);
    run_for(&mut cluster, 1_000);
    invoked(&cluster)
}

fn invoked(cluster: &Cluster) -> Vec<(Instant, RequestId, Operation, Key)> {
    let entries = cluster.journal().since(0).filter_map(|entry| match &entry.kind {
        EntryKind::Invoked { request, operation, key, .. } => {
            Some((entry.at, *request, *operation, key.clone()))
        }
        _ => None,
    });
    entries.collect()
}

#[test]
fn a_put_of_an_owned_key_takes_the_lowest_free_key_and_other_writes_count_as_skipped() {
    for shared_keys in [false, true] {
        let workload = Workload { keys: 14, delete_share: 0.2, shared_keys, ..workload(900.0) };
        let mut cluster = start(Config { load: Some(workload.clone()), ..config() });
        run_for(&mut cluster, 1_000);
        let ends = cluster.journal().since(0).filter_map(|entry| match entry.kind {
            EntryKind::Returned { request, .. } => Some((request, entry.at)),
            _ => None,
        });
        let ends: BTreeMap<RequestId, Instant> = ends.collect();
        let mut last_writes = BTreeMap::new();
        let mut expected = Vec::new();
        let mut moved = 0;
        let mut skipped = 0;
        for (at, request, operation, key) in drawn(&workload) {
            if operation == Operation::Get {
                expected.push((at, request, operation, key));
                continue;
            }
            let client = ClientId::of(request);
            let is_free = |key: &Key| {
                let last = last_writes.get(&(client, key.clone()));
                last.is_none_or(|last| ends.get(last).is_some_and(|end| *end <= at))
            };
            let owned = (u32::from(client.0) - 1..14).step_by(3).map(Workload::key);
            let others = owned.filter(|_| operation == Operation::Put && !shared_keys);
            let Some(free) = [key.clone()].into_iter().chain(others).find(is_free) else {
                skipped += 1;
                continue;
            };
            moved += u32::from(free != key);
            last_writes.insert((client, free.clone()), request);
            expected.push((at, request, operation, free));
        }
        assert_eq!(invoked(&cluster), expected);
        assert_eq!(cluster.skipped_writes(), skipped);
        assert!(skipped > 10 && (shared_keys || moved > 50), "{skipped} skipped, {moved} moved");
    }
}

//! Tests two kinds of background traffic. A read-modify-write reads a count and writes it back plus one. An insert
//! writes a key that did not exist.

use std::collections::BTreeMap;

use ringside_sim::{ClientId, Config, EntryKind, Outcome, PopularKeys, Workload};
use ringside_store::version::Siblings;
use ringside_store::{Key, Operation, RequestId, Response};

use crate::fixture::{config, run_for, start, workload};

#[test]
fn a_read_modify_write_raises_the_count_and_replaces_what_it_has_read() {
    let workload =
        Workload { read_share: 0.0, modify_share: 1.0, shared_keys: true, ..workload(100.0) };
    let mut cluster = start(Config { load: Some(workload), ..config() });
    run_for(&mut cluster, 3_000);
    let mut results_by_get: BTreeMap<RequestId, Siblings> = BTreeMap::new();
    let mut puts = 0;
    let mut counts = Vec::new();
    // The get that ended in the previous journal entry. Its put must begin in the next entry.
    let mut finished_get = None;
    for entry in cluster.journal().since(0) {
        if let Some(get) = finished_get.take() {
            let EntryKind::Invoked { request, operation: Operation::Put, value, .. } = &entry.kind
            else {
                panic!("no put follows: {entry:?}")
            };
            assert_eq!(ClientId::modified_by(*request), Some(get));
            assert_eq!(ClientId::of(*request), ClientId::of(get));
            let value = value.as_ref().expect("a put has a value").as_str();
            let count: u64 = value.split_once('+').expect("a count").1.parse().expect("a number");
            counts.push(count);
            puts += 1;
        }
        let EntryKind::Returned { request, outcome } = &entry.kind else { continue };
        match (outcome, ClientId::modified_by(*request)) {
            (Outcome::Answered(Response::Found { siblings, .. }), None) => {
                results_by_get.insert(*request, siblings.clone());
                finished_get = Some(*request);
            }
            (Outcome::Answered(Response::Stored { version }), Some(get)) => {
                assert_eq!(version.past, results_by_get[&get].context());
            }
            _ => {}
        }
    }
    assert!(puts > 250, "{puts} puts");
    // The puts are spread over ten keys, so each count grows, but stays far below the number of all puts.
    let highest_count = counts.into_iter().max().expect("there were puts");
    assert!((10..puts / 5).contains(&highest_count), "a count of {highest_count}, in {puts} puts");
}

#[test]
fn inserts_keep_writing_new_keys_after_the_workload_is_replaced() {
    let workload = Workload {
        read_share: 0.5,
        insert_share: 1.0,
        popular: PopularKeys::Newest,
        ..workload(200.0)
    };
    let mut cluster = start(Config { load: Some(workload.clone()), ..config() });
    run_for(&mut cluster, 1_000);
    cluster.set_workload(Some(Workload { keys: 3, ..workload })).expect("a possible load");
    run_for(&mut cluster, 1_000);
    let mut written = Vec::new();
    let mut reads = 0;
    let mut found = 0;
    for entry in cluster.journal().since(0) {
        match &entry.kind {
            EntryKind::Invoked { operation: Operation::Put, key, .. } => written.push(key.clone()),
            EntryKind::Returned {
                outcome: Outcome::Answered(Response::Found { siblings, .. }),
                ..
            } => {
                reads += 1;
                found += u32::from(!siblings.is_empty());
            }
            _ => {}
        }
    }
    let expected: Vec<Key> =
        (0..written.len()).map(|number| Key::new(&format!("n{number}"))).collect();
    assert!(written == expected && written.len() > 150, "{written:?}");
    assert!(found * 10 > reads * 8, "{found} of {reads} reads found the new keys");
}

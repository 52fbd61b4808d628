//! The workload's read-modify-writes and inserts.

use std::collections::BTreeMap;

use ringside_sim::{ClientId, Config, EntryKind, Outcome, PopularKeys, Workload};
use ringside_store::version::Siblings;
use ringside_store::{Key, Operation, RequestId, Response};

use crate::fixture::{config, run_for, start, workload};

#[test]
fn a_read_modify_write_puts_one_more_than_its_get_returned_in_the_context_of_that() {
    let workload =
        Workload { read_share: 0.0, modify_share: 1.0, shared_keys: true, ..workload(100.0) };
    let mut cluster = start(Config { load: Some(workload), ..config() });
    run_for(&mut cluster, 3_000);
    let mut read: BTreeMap<RequestId, Siblings> = BTreeMap::new();
    let mut puts = 0;
    let mut counts = Vec::new();
    // The put begins with the entry after the end of its get.
    let mut next = None;
    for entry in cluster.journal().since(0) {
        if let Some(get) = next.take() {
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
                read.insert(*request, siblings.clone());
                next = Some(*request);
            }
            (Outcome::Answered(Response::Stored { version }), Some(get)) => {
                assert_eq!(version.past, read[&get].context());
            }
            _ => {}
        }
    }
    assert!(puts > 250, "{puts} puts");
    // Ten keys are modified, and no key was modified as often as all of them together.
    let most = counts.into_iter().max().expect("there were puts");
    assert!((10..puts / 5).contains(&most), "{most} in a row, of {puts}");
}

#[test]
fn inserts_write_new_keys_also_after_the_workload_has_changed() {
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

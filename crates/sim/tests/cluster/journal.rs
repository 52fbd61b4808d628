//! The entries that a journal stores.

use ringside_sim::{ClientId, Cluster, Config, EntryKind};
use ringside_store::{Key, Operation};

use crate::fixture::{config, run_for, start, workload};

fn stored_numbers(cluster: &Cluster, is_wanted: fn(&EntryKind) -> bool) -> Vec<u64> {
    let wanted = cluster.journal().since(0).filter(|entry| is_wanted(&entry.kind));
    wanted.map(|entry| entry.number).collect()
}

#[test]
fn storing_only_operations_keeps_the_users_messages_and_the_digest() {
    let is_wanted = |kind: &EntryKind| {
        kind.is_about_operations() || kind.request().is_some_and(|id| ClientId::of(id).is_user())
    };
    let mut clusters = [(); 3].map(|()| start(Config { load: Some(workload(100.0)), ..config() }));
    clusters[1].journal_mut().store_only_operations();
    clusters[2].journal_mut().keep_only(is_wanted);
    for cluster in &mut clusters {
        cluster.request(Operation::Get, &Key::new("x"), None, None).expect("it is accepted");
        run_for(cluster, 1_000);
    }
    let [whole, filtered @ ..] = &clusters;
    let wanted = stored_numbers(whole, is_wanted);
    assert!(wanted.len() * 2 < stored_numbers(whole, |_| true).len());
    for cluster in filtered {
        assert_eq!(stored_numbers(cluster, |_| true), wanted);
        assert_eq!(cluster.journal().digest(), whole.journal().digest());
        assert_eq!(cluster.journal().messages(), whole.journal().messages());
    }
}

//! Keys with many siblings, which pile up during a partition that never heals.

use std::hint::black_box;
use std::sync::Arc;

use ringside_lab::{BuiltIn, Command, Interest, Lab};
use ringside_store::settings::Order;
use ringside_store::version::{Actor, Context, Dot, Siblings, Version};
use ringside_store::{Duration, Instant, NodeId, Value};

use crate::comparison::Comparison;

/// The name of this group in the table.
pub(crate) const GROUP: &str = "siblings";

/// Creates the comparisons. Each compares with the same work at a smaller size, so a ratio near 1 means linear time.
pub(crate) fn comparisons() -> Vec<Comparison> {
    vec![
        Comparison::new(GROUP, "merge of two sets of 1,000, per sibling", 9, merge(1_000))
            .against("sets of 100", merge(100)),
        Comparison::new(GROUP, "40 minutes of a partition, per minute", 3, || partition(40))
            .against("10 minutes", || partition(10)),
    ]
}

/// Returns the work of merging two sets that have no version in common.
fn merge(siblings: u64) -> impl FnMut() -> u64 {
    let written_through = |node| {
        let mut set = Siblings::new();
        for counter in 1..=siblings {
            let dot = Dot { actor: Actor { node: NodeId(node), generation: 0 }, counter };
            let value = Some(Value::new("v"));
            let version = Version {
                state: None,
                dot,
                past: Context::new(),
                rank: 0,
                written: Instant::ZERO,
                expires: None,
                value,
            };
            set.merge(&Siblings::of(Arc::new(version)), Order::Dotted);
        }
        set
    };
    let ours = written_through(0);
    let theirs = written_through(1);
    move || {
        let mut merged = ours.clone();
        merged.merge(&theirs, Order::Dotted);
        black_box(merged).len() as u64
    }
}

/// Runs the built-in scenario `partition` without its heal, and returns the number of minutes.
fn partition(minutes: u64) -> u64 {
    let built_in = BuiltIn::find("partition").expect("it is built in");
    let mut scenario = built_in.scenario().expect("it is valid");
    scenario.events.retain(|event| event.command != Command::Heal);
    let mut lab = Lab::open(scenario).expect("it is valid").for_interest(Interest::Operations);
    lab.advance_to(Instant::ZERO + Duration::from_secs(60 * minutes));
    minutes
}

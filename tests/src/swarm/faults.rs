//! Holds the model of faults, which follows the journal, against the cluster.

use anyhow::{Result, ensure};
use ringside_lab::Lab;
use ringside_lab::faults::{ActiveFaults, Fault};

/// Checks that the model has the faults of the cluster's members, and no others.
///
/// # Errors
///
/// Returns a description of the difference.
pub fn check(lab: &Lab) -> Result<()> {
    let cluster = lab.cluster();
    let model = lab.faults();
    let truth = ActiveFaults::of_cluster(cluster);
    let has_wipe = cluster.nodes().any(|view| view.disk.generation() > 0);
    // Outside the ring, a node's status is certain only if all nodes agree on it, and no disk has lost a command.
    let mut uncertain = Vec::new();
    for node in cluster.nodes().map(|view| view.id) {
        if model.is_gone(node) != truth.is_gone(node) {
            let is_disputed = cluster.nodes().any(|view| {
                view.disk.member(node).map(|entry| entry.status) != Some(cluster.status(node))
            });
            let is_excused = !cluster.ring().nodes().contains(&node) && (is_disputed || has_wipe);
            ensure!(is_excused, "the model of faults is wrong about whether {node} is gone");
            uncertain.push(node);
        }
    }
    for fault in [model.list(), truth.list()].concat() {
        let is_exempt =
            fault == Fault::Cuts || fault.nodes().iter().any(|node| uncertain.contains(node));
        ensure!(
            is_exempt || model.holds(fault) == truth.holds(fault),
            "the model is wrong about {fault:?}"
        );
    }
    let is_certain = |(from, to): &_| !uncertain.contains(from) && !uncertain.contains(to);
    ensure!(
        model.cuts().filter(is_certain).eq(truth.cuts().filter(is_certain)),
        "the model of faults has other cuts"
    );
    Ok(())
}

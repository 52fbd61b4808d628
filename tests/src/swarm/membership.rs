//! Checks the guarantees while a node joins, leaves or is removed during a fault.
//!
//! An ordinary plan rarely tests that. Most of its settings give no guarantee, its changes and faults seldom coincide,
//! and its repairs and overwrites soon hide a missing replica. So each seed gets a second, short run without these
//! weaknesses, and the sweep fails if the guarantees are rarely in force in it.

use anyhow::{Context, Result};
use ringside_lab::guarantees::{Invariant, Strength, invariants_of_all_keys, read_guarantee};
use ringside_lab::scenario::{Distribution, Workload};
use ringside_lab::{Command, DirectedLink, Lab, Scenario};
use ringside_random::Draws;
use ringside_store::settings::{Deletes, ReadRepair, Versions};
use ringside_store::{Duration, Instant, Level, NodeId};

use super::checkers::check_guarantees;
use super::in_force::InForceCounts;
use super::plan::{Plan, draw_duration_ms, membership_draws, one_of};

/// The guarantees that are never given while keys move.
pub const NEVER_IN_FORCE: [Invariant; 2] = [Invariant::MonotonicReads, Invariant::Linearizable];
/// The number of keys in the workload.
const KEYS: u32 = 12;

/// Runs a seed's changes of membership.
///
/// # Errors
///
/// Returns a description of the guarantee that broke while it was given.
pub fn check(seed: u64) -> Result<InForceCounts> {
    let draws = &mut membership_draws(seed);
    let mut lab = Lab::open(draw_scenario(seed, draws)).expect("every plan has a valid scenario");
    let mut counts = None;
    for (at, command) in draw_commands(draws, lab.scenario().cluster.nodes) {
        lab.advance_to(at);
        if matches!(command, Command::Wipe(_)) {
            probe_wipes(&lab).context("with another lost disk")?;
        }
        // The cluster may refuse the command in its current state.
        let _ = lab.command(command);
        super::faults::check(&lab)?;
        probe_reads(&lab).context("with reads through the nodes that have another ring")?;
        if counts.is_none() && has_fault(&lab) && read_guarantee(&lab).are_ranges_moving {
            counts = Some(InForceCounts::of(&lab));
        }
    }
    lab.advance_to(lab.now() + Duration::from_ms(500));
    let statuses = invariants_of_all_keys(&lab);
    check_guarantees(&mut lab, &statuses).context("while the members change")?;
    Ok(counts.unwrap_or_default())
}

/// On a branch of the run, reads every key through each node that has another ring. The workload seldom does that.
fn probe_reads(lab: &Lab) -> Result<()> {
    let running = lab.cluster().nodes().filter_map(|view| view.node);
    let dissenters: Vec<_> = running.filter(|node| node.ring() != lab.cluster().ring()).collect();
    if dissenters.is_empty() || read_guarantee(lab).strength() != Strength::Kept {
        return Ok(());
    }
    let mut branch = branch_of(lab);
    for node in dissenters {
        for number in 0..KEYS {
            let _ = branch
                .command(Command::Get { key: format!("k{number}"), through: Some(node.id()) });
        }
    }
    branch.advance_to(branch.now() + Duration::from_ms(100));
    check_guarantees(&mut branch, &[])
}

/// Wipes each node on a branch of its own, which finds any write that is left on a single disk.
fn probe_wipes(lab: &Lab) -> Result<()> {
    lab.cluster().nodes().try_for_each(|view| {
        let mut branch = branch_of(lab);
        branch.command(Command::Wipe(view.id)).expect("any node can be wiped");
        check_guarantees(&mut branch, &[])
    })
}

/// Clones a run without its marks, so that only new violations are audited.
fn branch_of(lab: &Lab) -> Lab {
    let mut branch = lab.clone();
    branch.take_marks();
    branch
}

fn has_fault(lab: &Lab) -> bool {
    !lab.cluster().cuts().is_empty() || lab.cluster().nodes().any(|view| !view.up || view.paused)
}

/// Returns the seed's ordinary scenario, with settings that give the guarantees and repair little.
pub(super) fn draw_scenario(seed: u64, draws: &mut Draws) -> Scenario {
    let mut scenario = Plan::draw(seed).scenario;
    let Scenario { cluster, store, .. } = &mut scenario;
    cluster.w = cluster.w.max(2).min(cluster.n);
    cluster.r = cluster.n + 1 - cluster.w;
    let has_levels = cluster.write_level.is_some();
    cluster.read_level = has_levels.then_some(Level::LocalQuorum);
    cluster.write_level = has_levels.then_some(Level::EachQuorum);
    cluster.clocks.clear();
    store.versions = Versions::default();
    store.deletes = Deletes {
        grace: store.deletes.grace.filter(|_| cluster.w == cluster.n),
        default_ttl: None,
    };
    store.quorum.sloppy = false;
    store.gossip.on = true;
    if draws.happens(0.6) {
        store.read_repair = ReadRepair::Off;
        store.hints.on = false;
        store.anti_entropy.on = false;
    }
    scenario.workload = Workload {
        rate: 25.0,
        keys: KEYS,
        read_share: 0.7,
        distribution: Distribution::Uniform,
        blind: 0.0,
        modify_share: 0.0,
        ..scenario.workload
    };
    scenario
}

/// Draws one or two changes of membership, each with a fault at about the same time. One disk is lost in the end.
fn draw_commands(draws: &mut Draws, mut node_count: u16) -> Vec<(Instant, Command)> {
    let mut commands = Vec::new();
    let mut end = Instant::ZERO;
    let draw_node = |draws: &mut Draws, count: u16| NodeId(draws.below(count.into()) as u16);
    for _ in 0..one_of(draws, &[1, 1, 2]) {
        let start = Instant::ZERO + draw_duration_ms(draws, 300, 1_500);
        let node = draw_node(draws, node_count);
        let change = match draws.below(5) {
            0 => Command::Remove { node, notified_node: None },
            1 | 2 => Command::Leave(node),
            _ => {
                node_count += 1;
                Command::Join(NodeId(node_count - 1))
            }
        };
        let node = draw_node(draws, node_count);
        let other = draw_node(draws, node_count);
        let (fault, recovery) = one_of(
            draws,
            &[
                (Command::Crash(node), Command::Restart(node)),
                (Command::Pause(node), Command::Resume(node)),
                (Command::Partition(vec![node]), Command::Heal),
                (Command::Partition(vec![node, other]), Command::Heal),
                (Command::Cut(vec![DirectedLink { from: node, to: other }]), Command::Heal),
            ],
        );
        let fault_at = start + draw_duration_ms(draws, 0, 2_000);
        let recovery_at = fault_at + draw_duration_ms(draws, 1_000, 5_000);
        commands.extend([
            (start + Duration::from_secs(1), change),
            (fault_at, fault),
            (recovery_at, recovery),
        ]);
        end = end.max(recovery_at + draw_duration_ms(draws, 0, 3_000));
    }
    let wiped = draw_node(draws, node_count);
    commands.extend([(end, Command::Wipe(wiped)), (end, Command::Restart(wiped))]);
    commands.sort_by_key(|(at, _)| *at);
    commands
}

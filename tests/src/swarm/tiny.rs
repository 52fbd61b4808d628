//! Checks the guarantees in tiny runs: two keys, no traffic, and three to ten random commands.
//!
//! Traffic soon overwrites what a fault has left behind, and so hides it. Each run uses only a few kinds of command,
//! which makes it likely that one of them comes several times (Groce et al., "Swarm Testing", 2012).

use anyhow::{Result, bail};
use ringside_lab::guarantees::{Finding, Invariant, invariants, invariants_of_all_keys};
use ringside_lab::scenario::{Clock, CommandKind as Kind, Skew};
use ringside_lab::{Command, Lab, Scenario};
use ringside_random::Draws;
use ringside_store::Duration;
use ringside_store::settings::{Order, ReadRepair};
use strum::VariantArray;

use super::checkers::check_guarantees;
use super::commands::{KEYS, draw_command, draw_time};
use super::in_force::InForceCounts;
use super::plan::{draw_duration_ms, one_of, tiny_draws};
use super::{CHECK_PERIOD, QUIESCENCE_TIMEOUT, membership};

const REQUESTS: [Kind; 5] = [Kind::Put, Kind::Get, Kind::Delete, Kind::Request, Kind::Request];

/// The commands that open hazards.
const CAUSES: [Kind; 7] =
    [Kind::Wipe, Kind::Remove, Kind::Leave, Kind::Join, Kind::Quorum, Kind::Settings, Kind::Clock];

/// Makes the tiny run of a seed, and returns the guarantees that are in force at its end.
///
/// # Errors
///
/// Returns a description of the guarantee that broke while it was given, with a link to the run.
pub fn check(seed: u64) -> Result<InForceCounts> {
    let draws = &mut tiny_draws(seed);
    let mut lab = Lab::open(draw_scenario(seed, draws)).expect("every plan has a valid scenario");
    let mut kinds = vec![
        one_of(draws, &CAUSES),
        one_of(draws, &CAUSES),
        one_of(draws, Kind::VARIANTS),
        one_of(draws, Kind::VARIANTS),
    ];
    kinds.retain(|kind| *kind != Kind::Workload);
    for step in 0..3 + draws.below(8) {
        let kind = match step {
            0 => one_of(draws, &[Kind::Put, Kind::Request]),
            _ if draws.happens(0.4) => one_of(draws, &REQUESTS),
            _ => one_of(draws, &kinds),
        };
        act(&mut lab, draws, kind);
        super::faults::check(&lab)?;
        if draws.happens(0.2) {
            check_reads(&mut lab.clone())?;
        }
    }
    end_faults(&mut lab);
    lab.advance_to(lab.now() + draw_time(draws) + draw_time(draws));
    check_agreement(&mut lab)?;
    // A hazard that has closed too early may harm only the next write.
    if draws.happens(0.3) {
        act(&mut lab, draws, Kind::Put);
    }
    check_reads(&mut lab)?;
    Ok(InForceCounts::of(&lab))
}

fn draw_scenario(seed: u64, draws: &mut Draws) -> Scenario {
    let mut scenario = membership::draw_scenario(seed, draws);
    scenario.workload.on = false;
    scenario.cluster.request_timeout = draw_time(draws);
    scenario.network.client_timeout = draw_time(draws);
    let store = &mut scenario.store;
    // Quick rounds would take most of the run's time, and hide what happens while the news is spreading.
    store.gossip.period = draw_duration_ms(draws, 150, 600);
    store.deletes.grace = draws.happens(0.3).then(|| draw_time(draws));
    store.hints.on |= draws.happens(0.3);
    store.anti_entropy.on |= draws.happens(0.3);
    store.streaming.on = draws.happens(0.85);
    store.quorum.sloppy = draws.happens(0.1);
    store.quorum.register |= draws.happens(0.15);
    if draws.happens(0.15) {
        store.versions.order = Order::LastWriteWins;
    }
    if draws.happens(0.2) {
        store.read_repair = ReadRepair::Blocking;
    }
    scenario
}

/// Gives a command, which may be refused, and lets some time pass.
pub(super) fn act(lab: &mut Lab, draws: &mut Draws, kind: Kind) {
    let command = draw_command(draws, lab, kind);
    let commands = match command {
        Command::Remove { node, .. } if draws.happens(0.6) => vec![Command::Crash(node), command],
        Command::Wipe(node) if draws.happens(0.5) => vec![command, Command::Restart(node)],
        _ => vec![command],
    };
    for command in commands {
        let _ = lab.command(command);
    }
    let pause =
        if draws.happens(0.25) { Duration::from_ms(draws.below(5)) } else { draw_time(draws) };
    lab.advance_to(lab.now() + pause);
}

/// Ends the faults, but changes no setting of the store. A former member that is down stays down.
fn end_faults(lab: &mut Lab) {
    let network = &lab.scenario().network;
    let mut commands = vec![
        Command::Chaos(0.0),
        Command::Heal,
        Command::ReleaseHints,
        Command::Loss(0.0),
        Command::Deliver(Vec::new()),
        Command::Latency(network.latency.clone()),
        Command::Legs(network.legs.clone()),
        Command::Regions(network.regions),
    ];
    commands.extend(lab.in_flight().map(|message| Command::Release(message.id)));
    for node in lab.cluster().nodes().map(|view| view.id) {
        let by = Duration::ZERO;
        commands.extend([
            Command::Resume(node),
            Command::Slow { node, by },
            Command::SlowSender { node, by },
            Command::Clock(Clock { node, skew: Skew(0), drift_ppm: 0 }),
        ]);
    }
    for command in commands {
        let _ = lab.command(command);
    }
}

/// Restarts the members, and waits until the replicas agree, or until that is not guaranteed.
fn check_agreement(lab: &mut Lab) -> Result<()> {
    let deadline = lab.now() + QUIESCENCE_TIMEOUT;
    while lab.now() < deadline {
        for node in lab.members() {
            let _ = lab.command(Command::Restart(node));
        }
        let mut given =
            invariants(lab, None).into_iter().filter(|status| status.why_not_guaranteed.is_none());
        if !given.any(|status| {
            status.invariant == Invariant::Agreement && status.finding != Finding::Holds
        }) {
            return Ok(());
        }
        lab.advance_to(lab.now() + CHECK_PERIOD);
    }
    bail!("Replicas agree: it is guaranteed, but they still differ #{}", lab.link())
}

/// Reads the first key through every node and the second key once, and then audits the run.
fn check_reads(lab: &mut Lab) -> Result<()> {
    let nodes: Vec<_> = lab.cluster().nodes().map(|view| Some(view.id)).collect();
    for through in nodes {
        let _ = lab.command(Command::Get { key: KEYS[0].to_owned(), through });
    }
    let _ = lab.command(Command::Get { key: KEYS[1].to_owned(), through: None });
    lab.advance_to(lab.now() + Duration::from_ms(100));
    let statuses = invariants_of_all_keys(lab);
    check_guarantees(lab, &statuses)
}

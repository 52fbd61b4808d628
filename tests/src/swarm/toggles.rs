//! Checks the guarantees while N, R, W and the mechanisms change under requests and faults.
//!
//! Each seed's plan runs once more, with toggles between its faults. Most of these runs begin with settings that give
//! the guarantees, and most toggles are undone later, as in a lecture. Each run ends with three commands of any kind.

use anyhow::{Context, Result};
use ringside_lab::guarantees::invariants_of_all_keys;
use ringside_lab::scenario::CommandKind;
use ringside_lab::{Command, Lab};
use ringside_random::Draws;
use ringside_store::settings::ReadRepair;
use ringside_store::{Duration, Instant, Level, Settings};
use strum::VariantArray;

use super::checkers::check_guarantees;
use super::in_force::InForceCounts;
use super::membership::draw_scenario;
use super::plan::{Plan, draw_duration_ms, draw_settings, one_of, toggle_draws};
use super::tiny::act;

/// Runs a seed's plan with toggles, and returns the guarantees that are in force after the first one.
///
/// # Errors
///
/// Returns a description of the guarantee that broke while it was given.
pub fn check(seed: u64) -> Result<InForceCounts> {
    let draws = &mut toggle_draws(seed);
    let Plan { scenario, commands, end } = Plan::draw(seed);
    let mut scenario = if draws.happens(0.8) { draw_scenario(seed, draws) } else { scenario };
    scenario.store.quorum.register |= draws.happens(0.3);
    if draws.happens(0.3) {
        scenario.store.read_repair = ReadRepair::Blocking;
    }
    let mut lab = Lab::open(scenario).expect("every plan has a valid scenario");
    let mut faults = commands.into_iter().peekable();
    let mut undo = None;
    let mut counts = None;
    let mut at = Instant::ZERO;
    while at < end {
        at = at + draw_duration_ms(draws, 1, 3_000);
        // The cluster may refuse a command in its current state.
        while let Some((fault_at, fault)) = faults.next_if(|(fault_at, _)| *fault_at <= at) {
            lab.advance_to(fault_at);
            let _ = lab.command(fault);
        }
        lab.advance_to(at);
        let toggle = undo.take().filter(|_| draws.happens(0.7)).unwrap_or_else(|| {
            let (toggle, way_back) = draw_toggle(draws, &lab);
            undo = Some(way_back);
            toggle
        });
        if lab.command(toggle).is_ok() && counts.is_none() {
            counts = Some(InForceCounts::of(&lab));
        }
    }
    for _ in 0..3 {
        let kind = one_of(draws, CommandKind::VARIANTS);
        act(&mut lab, draws, kind);
    }
    lab.advance_to(lab.now().max(at + Duration::from_secs(3)));
    let statuses = invariants_of_all_keys(&lab);
    check_guarantees(&mut lab, &statuses).context("while settings change")?;
    Ok(counts.unwrap_or_default())
}

/// Draws a change of the quorums or of one mechanism, and the command that undoes it.
fn draw_toggle(draws: &mut Draws, lab: &Lab) -> (Command, Command) {
    let cluster = lab.cluster();
    if draws.happens(0.5) {
        let old = cluster.settings().clone();
        let new = toggle_mechanism(draws, old.clone());
        return (Command::Settings(Box::new(new)), Command::Settings(Box::new(old)));
    }
    if cluster.placement().is_some() && draws.happens(0.7) {
        let [read, write] = [(); 2].map(|()| Some(one_of(draws, &Level::ALL)));
        let old = cluster.levels();
        return (
            Command::Levels { read, write },
            Command::Levels { read: old.read, write: old.write },
        );
    }
    let old = cluster.quorum();
    let n = if draws.happens(0.3) { 1 + draws.below(5) as u16 } else { old.n() };
    let w = 1 + draws.below(n.into()) as u16;
    let r = if draws.happens(0.6) { n + 1 - w } else { 1 + draws.below(n.into()) as u16 };
    (Command::Quorum { n, r, w }, Command::Quorum { n: old.n(), r: old.r(), w: old.w() })
}

fn toggle_mechanism(draws: &mut Draws, mut settings: Settings) -> Settings {
    let other = draw_settings(draws);
    match draws.below(12) {
        0 => settings.quorum.sloppy ^= true,
        1 => settings.quorum.register ^= true,
        2 => settings.quorum.digests ^= true,
        3 => settings.quorum = other.quorum,
        4 => settings.hints.on ^= true,
        5 => settings.anti_entropy.on ^= true,
        6 => settings.gossip.on ^= true,
        7 => settings.streaming.on ^= true,
        8 => settings.versions = other.versions,
        9 => settings.deletes = other.deletes,
        _ => settings.read_repair = other.read_repair,
    }
    settings
}

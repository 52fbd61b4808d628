//! Warnings about settings and events that have no effect.

use ringside_lab::format::{count, moment};
use ringside_lab::guarantees::{DependentSetting, unmet_dependencies};
use ringside_lab::settings::Order;
use ringside_lab::{Command, Instant, Scenario};

/// The fields that model checking uses. A field inside one of them is used too.
const MODEL_CHECKED: [&str; 16] = [
    "cluster.nodes",
    "cluster.clocks",
    "cluster.placement",
    "cluster.read_level",
    "cluster.write_level",
    "store.versions",
    "store.read_repair",
    "store.quorum.sloppy",
    "store.quorum.ask",
    "store.quorum.digests",
    "store.quorum.register",
    "store.quorum.most_in_progress",
    "store.gossip.on",
    "store.hints.on",
    "store.hints.count",
    "store.hints.holder",
];

/// Lists the settings of a scenario that have no effect, and the changes of `--set` that have none.
pub(crate) fn about_ineffective_settings(scenario: &Scenario, settings: &[String]) -> Vec<String> {
    let mut warnings = idle_mechanisms(scenario);
    warnings.extend(scenario.warnings());
    for field in fields(settings) {
        if let Some(reason) = why_idle(scenario, field) {
            warnings.push(format!("--set {field} has no effect, because {reason}"));
        }
    }
    warnings
}

/// Lists the same for `ringside quorum`, with the changes of `--set` that model checking does not use.
pub(crate) fn about_model_checking(scenario: &Scenario, settings: &[String]) -> Vec<String> {
    let mut warnings = idle_mechanisms(scenario);
    for field in fields(settings) {
        let is_used = |used: &&str| is_within(field, used) || is_within(used, field);
        if !MODEL_CHECKED.iter().any(is_used) {
            let advice = match field {
                "network.loss" => "; use --losses",
                "network.duplication" => "; use --duplicates",
                _ => "",
            };
            warnings.push(format!("--set {field} has no effect on model checking{advice}"));
        } else if let Some(reason) = why_idle(scenario, field) {
            warnings.push(format!("--set {field} has no effect, because {reason}"));
        }
    }
    warnings
}

/// Returns a warning if the schedule has events after the end of the run.
pub(crate) fn about_late_events(scenario: &Scenario, end: Instant) -> Option<String> {
    let mut late =
        scenario.events.iter().enumerate().filter(|(_, event)| Instant::ZERO + event.at > end);
    let (index, first) = late.next()?;
    let others = match late.count() {
        0 => String::new(),
        more => format!(" The same holds for {}.", count(more as u64, "other event")),
    };
    Some(format!(
        "events[{index}] ({} at {}) never happens, because the run ends at {}.{others} Raise duration, or add --until.",
        first.command.name(),
        first.at,
        moment(end)
    ))
}

fn fields(settings: &[String]) -> impl Iterator<Item = &str> {
    settings.iter().filter_map(|setting| setting.split_once('=')).map(|(field, _)| field.trim())
}

/// Whether a path is that of a field, or leads into it.
fn is_within(path: &str, field: &str) -> bool {
    path.strip_prefix(field).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Whether the schedule changes the store's settings, which may give any of them an effect.
fn changes_store(scenario: &Scenario) -> bool {
    scenario.events.iter().any(|event| matches!(event.command, Command::Settings(_)))
}

/// Lists the mechanisms that are switched on and lack another one.
fn idle_mechanisms(scenario: &Scenario) -> Vec<String> {
    let Ok(quorum) = scenario.cluster.quorum_in_force() else { return Vec::new() };
    if changes_store(scenario) {
        return Vec::new();
    }
    let warnings =
        unmet_dependencies(&scenario.store, quorum, None).into_iter().filter_map(|need| {
            let (field, cure) = match need.setting {
                DependentSetting::Sloppy if !scenario.store.gossip.on => {
                    ("quorum.sloppy", "gossip.on=true")
                }
                DependentSetting::Digests => ("quorum.digests", "quorum.ask=all"),
                DependentSetting::Speculation => ("quorum.speculation", "quorum.ask=quorum"),
                DependentSetting::Truncation => ("versions.truncation", "versions.order=dotted"),
                DependentSetting::Sloppy
                | DependentSetting::Register
                | DependentSetting::Membership => return None,
            };
            Some(format!("store.{field}: {} Add --set store.{cure}.", need.reason))
        });
    warnings.collect()
}

/// Returns the reason why a field has no effect in a scenario, or `None` if it may have one.
fn why_idle(scenario: &Scenario, field: &str) -> Option<&'static str> {
    let Scenario { cluster, store, workload, events, .. } = scenario;
    let is_detail_of = |part: &str| {
        is_within(field, part) && field != part && !is_within(field, &format!("{part}.on"))
    };
    let is_fixed = !changes_store(scenario);
    let expires = store.deletes.default_ttl.is_some()
        || workload.ttl.is_some()
        || events
            .iter()
            .filter_map(|event| event.command.request())
            .any(|request| request.ttl.is_some());
    let reads_clocks = store.versions.order == Order::LastWriteWins
        || store.versions.truncation.is_some()
        || store.quorum.register
        || store.deletes.grace.is_some()
        || expires;
    let all = [
        (
            is_detail_of("store.hints") && is_fixed && !store.hints.on && !store.quorum.sloppy,
            "store.hints.on is false",
        ),
        (is_detail_of("store.gossip") && is_fixed && !store.gossip.on, "store.gossip.on is false"),
        (
            is_detail_of("store.anti_entropy") && is_fixed && !store.anti_entropy.on,
            "store.anti_entropy.on is false",
        ),
        (is_detail_of("load") && !workload.on, "load.on is false"),
        (field == "cluster.r" && cluster.read_level.is_some(), "cluster.read_level is set"),
        (field == "cluster.w" && cluster.write_level.is_some(), "cluster.write_level is set"),
        (
            is_within(field, "cluster.tokens") && cluster.partitions.is_some(),
            "cluster.partitions is set",
        ),
        (
            field == "cluster.service.mailbox" && cluster.service.time.is_none(),
            "cluster.service.time is not set",
        ),
        (
            is_within(field, "cluster.clocks")
                && is_fixed
                && !reads_clocks
                && !cluster.clocks.is_empty(),
            "only last write wins, registers, truncation and expiry read the clocks",
        ),
    ];
    all.into_iter().find(|(applies, _)| *applies).map(|(_, reason)| reason)
}

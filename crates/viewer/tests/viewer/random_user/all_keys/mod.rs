//! The properties of "All keys". They replay the run, and compare the picture with its journal, with the nodes' disks, and
//! with test requests.

mod band;
mod captions;
mod replay;

use std::collections::{BTreeMap, BTreeSet};

use ringside_lab::settings::Order;
use ringside_lab::views::ring::all_keys::{BINS, Census};
use ringside_lab::views::staleness::Outcomes;
use ringside_lab::{
    ClientId, Command, Dot, Instant, Key, Lab, NodeId, Operation, Outcome, RequestId, Response,
};
use ringside_viewer::ViewFrame;
use ringside_viewer::drawing::scene::{Paint, Scene, Shape};
use ringside_viewer::views::ring::all_keys::{AllKeysFrame, Clients};

use crate::harness::Tab;
pub(crate) use replay::Replay;
use replay::Request;

const SECOND_US: u64 = 1_000_000;

pub(crate) fn check_all_keys(tab: &Tab, replay: &mut Replay) {
    let model = tab.model();
    let lab = tab.viewer.lab();
    let ViewFrame::AllKeys(keys) = &model.snapshot.view_frame else { return };
    if model.seeking.is_some() || model.snapshot.frame.digest != lab.digest().to_string() {
        return;
    }
    assert!(model.guide.allows_all_keys(), "the picture could give an answer away");
    let requests = replay.requests(lab);
    assert_eq!(keys.stale_count, lab.backlog(), "the count and the chart");
    // A large store is counted over several frames.
    let is_counted = !model.playing || requests.len() < 2_000;
    if let Some(census) =
        keys.census.as_deref().filter(|_| is_counted && has_only_plain_versions(lab))
    {
        a_tick_stands_where_a_disk_lacks_a_write(lab, keys, &tab.scene(), requests);
        a_diamond_stands_where_the_disks_have_siblings(lab, census, requests);
    }
    the_cards_count_the_last_seconds(lab, keys, requests, model.snapshot.frame.now);
    band::check(lab, keys);
    captions::check(lab, &model.snapshot, keys, requests);
}

/// Whether a version has always been replaced only by one that descends from it, and none was lost or dropped.
fn has_only_plain_versions(lab: &Lab) -> bool {
    let scenario = lab.scenario();
    let scheduled = scenario.events.iter().map(|event| &event.command);
    let commands: Vec<&Command> =
        scheduled.chain(lab.commands().iter().map(|(_, command)| command)).collect();
    let later_settings = commands.iter().filter_map(|command| match command {
        Command::Settings(settings) => Some(&**settings),
        _ => None,
    });
    let loses_data = |command: &&Command| {
        matches!(
            command,
            Command::Wipe(_) | Command::Remove { .. } | Command::Chaos(_) | Command::Plan(_)
        ) && !matches!(command, Command::Plan(plan) if plan.command.request().is_some())
    };
    let mut all_settings = later_settings.chain([&scenario.store]);
    all_settings.all(|settings| {
        settings.versions.order == Order::Dotted
            && settings.versions.truncation.is_none()
            && !settings.quorum.register
            && settings.deletes == ringside_lab::Settings::default().deletes
    }) && !commands.iter().any(loses_data)
        && scenario.keys.is_empty()
}

fn a_tick_stands_where_a_disk_lacks_a_write(
    lab: &Lab,
    keys: &AllKeysFrame,
    scene: &Scene,
    requests: &BTreeMap<RequestId, Request>,
) {
    let mut acknowledged: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for request in requests.values() {
        if let Some((_, Outcome::Answered(Response::Stored { version }))) = &request.end {
            acknowledged.entry(&request.key).or_default().push(version);
        }
    }
    let mut stacks = vec![0; BINS];
    let mut by_node: BTreeMap<NodeId, u64> = BTreeMap::new();
    for (name, writes) in acknowledged {
        let key = lab.key(name);
        let mut stale = 0;
        for node in lab.cluster().preference_list(&key) {
            let held = lab
                .cluster()
                .node(node)
                .and_then(|view| view.disk.get(&key).cloned())
                .unwrap_or_default();
            // An empty disk gives the right answer for a write that an acknowledged delete has removed.
            let deletes = writes.iter().copied().filter(|write| write.is_tombstone());
            let versions = || held.iter().chain(deletes.clone().filter(|_| held.is_empty()));
            let has = |dot: Dot| {
                versions().any(|version| version.dot == dot || version.past.contains(dot))
            };
            if !writes.iter().all(|write| has(write.dot)) {
                stale += 1;
                *by_node.entry(node).or_default() += 1;
            }
        }
        stacks[bin_of(&key)] = stale.max(stacks[bin_of(&key)]);
    }
    let bins = &keys.census.as_ref().expect("the keys are counted").bins;
    let marked: Vec<usize> =
        bins.iter().map(|bin| bin.as_ref().map_or(0, |spot| spot.stale)).collect();
    assert_eq!(marked, stacks, "the ticks");
    assert_eq!(keys.stale_nodes.iter().copied().collect::<BTreeMap<_, _>>(), by_node);
    let layer = scene.groups.iter().filter(|group| group.key.starts_with("stale replicas"));
    let drawn = layer.flat_map(|group| &group.shapes).map(|shape| match shape {
        Shape::Path(Paint::StaleTick, path) => path.matches('M').count(),
        _ => 0,
    });
    assert_eq!(drawn.sum::<usize>(), stacks.iter().sum::<usize>(), "the drawn ticks");
}

fn bin_of(key: &Key) -> usize {
    ((u128::from(key.position()) * BINS as u128) >> 64) as usize
}

/// Every diamond has siblings. Siblings have a diamond if a person has written their key, or the traffic shares it.
fn a_diamond_stands_where_the_disks_have_siblings(
    lab: &Lab,
    census: &Census,
    requests: &BTreeMap<RequestId, Request>,
) {
    let has_siblings = |key: &Key| {
        let replicas = lab.cluster().preference_list(key);
        let disks = replicas.iter().filter_map(|node| lab.cluster().node(*node)?.disk.get(key));
        let versions: Vec<_> = disks.flat_map(|held| held.iter().cloned()).collect();
        let is_replaced =
            |dot: Dot| versions.iter().any(|other| other.dot != dot && other.past.contains(dot));
        let dots = versions.iter().map(|version| version.dot);
        dots.filter(|dot| !is_replaced(*dot)).collect::<BTreeSet<_>>().len() > 1
    };
    for key in census.bins.iter().flatten().filter_map(|spot| spot.conflict.as_ref()) {
        assert!(has_siblings(key), "the diamond of {key:?}");
    }
    let is_shared = lab.workload().on && lab.workload().shared_keys;
    let writes = requests.iter().filter(|(id, request)| {
        request.operation != Operation::Get && (is_shared || ClientId::of(**id).is_user())
    });
    for name in writes.map(|(_, write)| &write.key).collect::<BTreeSet<_>>() {
        let key = lab.key(name);
        let spot = census.bins[bin_of(&key)].as_ref();
        let has_diamond = spot.is_some_and(|spot| spot.conflict.is_some());
        assert!(has_diamond || !has_siblings(&key), "{key:?} has no diamond");
    }
}

/// Lists the requests that have begun and ended in the present phase.
fn of_present_phase(
    requests: &BTreeMap<RequestId, Request>,
) -> impl Iterator<Item = (&RequestId, &Request)> {
    requests.iter().filter(|(_, request)| request.is_of_phase && request.end.is_some())
}

/// The cards count the last three whole seconds of the phase, or more until they have 200 requests.
fn the_cards_count_the_last_seconds(
    lab: &Lab,
    keys: &AllKeysFrame,
    requests: &BTreeMap<RequestId, Request>,
    now: Instant,
) {
    assert_eq!(keys.cards.is_empty(), !lab.workload().on);
    let from = lab.phases().last().expect("a run has a phase").from;
    let second_of = |at: Instant| at.since(from).as_us() / SECOND_US;
    let ended_from = |first: u64| {
        of_present_phase(requests).filter(move |(_, request)| {
            request
                .end
                .as_ref()
                .is_some_and(|(at, _)| (first..second_of(now)).contains(&second_of(*at)))
        })
    };
    let mut first = second_of(now).saturating_sub(3);
    while first > 0 && ended_from(first).count() < 200 {
        first -= 1;
    }
    let sides = lab.sides();
    for card in &keys.cards {
        assert_eq!(card.outcomes.is_some(), second_of(now) > 0);
        let Some(shown) = card.outcomes else { continue };
        let own = ended_from(first).filter(|(_, request)| {
            let has_it =
                |side: &Vec<NodeId>| request.coordinator.is_some_and(|node| side.contains(&node));
            match card.clients {
                Clients::All => sides.is_empty(),
                Clients::OfSide(index) => has_it(&sides[index]),
                Clients::OfOtherSides => sides[1..].iter().any(has_it),
            }
        });
        // The journal does not have the writes that were never sent.
        let untried_writes = shown.untried_writes;
        let mut counted =
            Outcomes { writes: untried_writes, untried_writes, ..Outcomes::default() };
        let mut failed_reads_of_traffic = 0;
        for (id, request) in own {
            if request.operation == Operation::Get {
                failed_reads_of_traffic +=
                    u64::from(request.has_failed() && !ClientId::of(*id).is_user());
                counted.reads += 1;
                counted.failed_reads += u64::from(request.has_failed());
                counted.stale_reads += u64::from(request.is_stale);
            } else {
                counted.writes += 1;
                counted.failed_writes += u64::from(request.has_failed());
            }
        }
        assert_eq!(shown, counted, "{card:?}");
        untried_writes_match_the_workload(lab, untried_writes, failed_reads_of_traffic);
    }
}

/// The workload says which share of its reads a write would have followed. Chance allows five standard deviations.
fn untried_writes_match_the_workload(lab: &Lab, untried_writes: u64, failed_reads: u64) {
    let workload = lab.workload();
    let modifications =
        (1.0 - workload.read_share) * (1.0 - workload.delete_share) * workload.modify_share;
    let share = if modifications > 0.0 {
        modifications / (modifications + workload.read_share)
    } else {
        0.0
    };
    let expected = share * failed_reads as f64;
    let tolerance = 5.0 * (expected * (1.0 - share)).sqrt() + share.ceil();
    assert!(
        untried_writes <= failed_reads && (untried_writes as f64 - expected).abs() <= tolerance,
        "{untried_writes} writes were not tried after {failed_reads} failed reads"
    );
}

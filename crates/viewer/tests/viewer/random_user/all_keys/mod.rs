//! The laws of "All keys". They replay the run, and compare the picture with its journal and with the nodes' disks.

mod captions;

use std::collections::BTreeMap;

use ringside_lab::faults::Fault;
use ringside_lab::scenario::LatencyModel;
use ringside_lab::scenario::Service;
use ringside_lab::settings::{Ask, Order};
use ringside_lab::views::ring::all_keys::MAX_TRACKS;
use ringside_lab::views::ring::all_keys::Spot;
use ringside_lab::views::ring::ranges::last_member_change;
use ringside_lab::views::staleness::Outcomes;
use ringside_lab::{
    Anomaly, Command, Dot, Endpoint, EntryKind, Event, Instant, Lab, MessageKind, NodeId,
    Operation, Outcome, RequestId, Response,
};
use ringside_viewer::ViewFrame;
use ringside_viewer::drawing::Point;
use ringside_viewer::drawing::scene::{Scene, Shape};
use ringside_viewer::views::ring::all_keys::{AllKeysFrame, Clients};

use crate::harness::Tab;

/// A request as the journal tells it.
#[derive(Debug)]
struct Request {
    key: String,
    operation: Operation,
    began: Instant,
    coordinator: Option<NodeId>,
    end: Option<(Instant, Outcome)>,
}

impl Request {
    fn has_failed(&self) -> bool {
        self.end.as_ref().is_some_and(|(_, outcome)| !outcome.is_ok())
    }
}

/// Replays the run up to its present moment, and returns all its requests.
fn requests(lab: &Lab) -> BTreeMap<RequestId, Request> {
    let mut requests: BTreeMap<RequestId, Request> = BTreeMap::new();
    lab.at_start().advance_with(lab.now(), u64::MAX, &mut |entry| {
        let mut asked = |request: &RequestId, node: NodeId| {
            if let Some(open) = requests.get_mut(request).filter(|open| open.end.is_none()) {
                open.coordinator = Some(node);
            }
        };
        match &entry.kind {
            _ if entry.number >= lab.entries_written() => {}
            EntryKind::Node {
                node,
                event: Event::Coordinating { request, .. } | Event::Overloaded { request, .. },
            } => {
                asked(request, *node);
            }
            EntryKind::Queued { message, .. } | EntryKind::Lost { message, .. } => {
                if let (MessageKind::Request, Endpoint::Node(node)) = (message.kind, message.to) {
                    asked(&message.request, node);
                }
            }
            EntryKind::Invoked { request, operation, key, .. } => {
                let key = key.name().to_owned();
                let new = Request {
                    key,
                    operation: *operation,
                    began: entry.at,
                    coordinator: None,
                    end: None,
                };
                requests.insert(*request, new);
            }
            EntryKind::Returned { request, outcome } => {
                requests.get_mut(request).expect("it has begun").end =
                    Some((entry.at, outcome.clone()));
            }
            _ => {}
        }
    });
    requests
}

pub(crate) fn check_all_keys(tab: &Tab) {
    let model = tab.model();
    let lab = tab.viewer.lab();
    let ViewFrame::AllKeys(keys) = &model.snapshot.view_frame else { return };
    if model.seeking.is_some() || model.snapshot.frame.digest != lab.digest().to_string() {
        return;
    }
    assert!(model.guide.allows_all_keys(), "the picture could give an answer away");
    let requests = requests(lab);
    if keys.census.bin_width.is_none() || !model.playing {
        let ticks: u32 = keys.census.spots.iter().map(Spot::stale_count).sum();
        assert_eq!(
            [ticks.into(), keys.stale_count],
            [lab.backlog(); 2],
            "the legend and the chart"
        );
    }
    if keys.census.bin_width.is_none() && has_only_plain_versions(lab) {
        a_tick_stands_where_a_disk_lacks_a_write(tab, keys, &requests);
        a_diamond_stands_where_the_disks_have_siblings(lab, keys);
    }
    the_cards_count_the_phase_by_coordinator(lab, keys, &requests);
    the_arcs_say_what_fails(lab, keys, &requests);
    captions::check(lab, &model.snapshot, keys, &requests);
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
    tab: &Tab,
    keys: &AllKeysFrame,
    requests: &BTreeMap<RequestId, Request>,
) {
    let lab = tab.viewer.lab();
    let mut acknowledged: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for request in requests.values() {
        if let Some((_, Outcome::Answered(Response::Stored { version }))) = &request.end {
            acknowledged.entry(&request.key).or_default().push(version);
        }
    }
    let has_one_track = keys.census.n > MAX_TRACKS;
    let mut expected = Vec::new();
    let mut stale_nodes = Vec::new();
    for (name, writes) in acknowledged {
        let key = lab.key(name);
        for (place, node) in lab.cluster().preference_list(&key).into_iter().enumerate() {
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
                expected.push((name.to_owned(), if has_one_track { 0 } else { place }));
                stale_nodes.push(node.to_string());
            }
        }
    }
    let mut marked = Vec::new();
    for spot in &keys.census.spots {
        for (track, count) in spot.stale.into_iter().enumerate() {
            marked.extend((0..count).map(|_| (spot.key.name().to_owned(), track)));
        }
    }
    marked.sort();
    assert_eq!(marked, expected, "the ticks");
    if let Some(mut drawn) = nodes_of_ticks(&tab.scene(), keys) {
        drawn.sort();
        stale_nodes.sort();
        assert_eq!(drawn, stale_nodes, "the segments in which the ticks are drawn");
    }
}

fn shapes_of<'scene>(scene: &'scene Scene, layer: &str) -> impl Iterator<Item = &'scene Shape> {
    let prefix = format!("{layer} at ");
    scene
        .groups
        .iter()
        .filter(move |group| group.key.starts_with(&prefix))
        .flat_map(|group| &group.shapes)
}

/// Reads each tick as a student does: it belongs to the next letter clockwise on its track. Returns `None` unless every
/// segment has its letter.
fn nodes_of_ticks(scene: &Scene, keys: &AllKeysFrame) -> Option<Vec<String>> {
    let centre = scene.ring.as_ref()?.ring.centre;
    let polar = |at: Point| (at.distance(centre), (at.x - centre.x).atan2(centre.y - at.y));
    let letters: Vec<_> = shapes_of(scene, "letters")
        .filter_map(|shape| {
            if let Shape::Text(text) = shape { Some((polar(text.at), &text.content)) } else { None }
        })
        .collect();
    let segments: usize = keys.reach.ranges.iter().map(|range| range.replicas.len()).sum();
    if letters.len() != segments || letters.iter().any(|(_, name)| name.chars().count() > 1) {
        return None;
    }
    let mut nodes = Vec::new();
    for shape in shapes_of(scene, "stale replicas") {
        let Shape::Path(_, path) = shape else { continue };
        for tick in path.split('M').skip(1) {
            let numbers: Vec<f64> =
                tick.split([' ', 'L']).map(|number| number.parse().expect("a number")).collect();
            let (radius, angle) = polar(
                Point::new(numbers[0], numbers[1]).towards(Point::new(numbers[2], numbers[3]), 0.5),
            );
            let ahead =
                |letter_angle: f64| (letter_angle - angle).rem_euclid(std::f64::consts::TAU);
            let on_track = letters
                .iter()
                .filter(|((letter_radius, _), _)| (letter_radius - radius).abs() < 3.0);
            let next = on_track
                .min_by(|((_, one), _), ((_, other), _)| ahead(*one).total_cmp(&ahead(*other)));
            nodes.push(next.expect("the tick is on a track").1.clone());
        }
    }
    Some(nodes)
}

fn a_diamond_stands_where_the_disks_have_siblings(lab: &Lab, keys: &AllKeysFrame) {
    for spot in &keys.census.spots {
        let replicas = lab.cluster().preference_list(&spot.key);
        let disks =
            replicas.iter().filter_map(|node| lab.cluster().node(*node)?.disk.get(&spot.key));
        let versions: Vec<_> = disks.flat_map(|held| held.iter().cloned()).collect();
        let mut newest: Vec<Dot> = versions.iter().map(|version| version.dot).collect();
        newest.retain(|dot| {
            !versions.iter().any(|other| other.dot != *dot && other.past.contains(*dot))
        });
        newest.sort();
        newest.dedup();
        assert_eq!(spot.conflicts > 0, newest.len() > 1, "the diamond of {:?}", spot.key);
    }
}

/// Lists the requests that have begun and ended in the present phase.
fn of_present_phase<'run>(
    lab: &Lab,
    requests: &'run BTreeMap<RequestId, Request>,
) -> impl Iterator<Item = (&'run RequestId, &'run Request)> {
    let from = lab.phases().last().expect("a run has a phase").from;
    requests.iter().filter(move |(_, request)| request.began > from && request.end.is_some())
}

fn side_of(sides: &[Vec<NodeId>], coordinator: Option<NodeId>) -> Option<usize> {
    sides.iter().position(|side| coordinator.is_some_and(|node| side.contains(&node)))
}

fn the_cards_count_the_phase_by_coordinator(
    lab: &Lab,
    keys: &AllKeysFrame,
    requests: &BTreeMap<RequestId, Request>,
) {
    assert_eq!(keys.cards.is_empty(), !lab.workload().on);
    let Some(phase) = lab.traffic_phase().filter(|_| lab.workload().on) else { return };
    let sides = lab.sides();
    // A request of the phase's first instant may count in it, and so may a failure that began earlier.
    let doubtful = |request: &&Request| {
        let has_ended_since = request.end.as_ref().is_some_and(|(at, _)| *at >= phase.from);
        request.began == phase.from
            || (request.began < phase.from && request.has_failed() && has_ended_since)
    };
    let slack = requests.values().filter(doubtful).count() as u64;
    let mut sum = Outcomes::default();
    for card in &keys.cards {
        let own = of_present_phase(lab, requests).filter(|(_, request)| {
            let side = side_of(&sides, request.coordinator);
            match card.clients {
                Clients::All => sides.is_empty(),
                Clients::OfSide(index) => side == Some(index),
                Clients::OfOtherSides => side > Some(0),
            }
        });
        let mut counts = [0; 4];
        for (_, request) in own {
            counts[2 * usize::from(request.operation != Operation::Get)
                + usize::from(request.has_failed())] += 1;
        }
        let Outcomes { reads, failed_reads, writes, failed_writes, .. } = card.outcomes;
        for (shown, count) in [reads, failed_reads, writes, failed_writes].into_iter().zip(counts) {
            assert!((count..=count + slack).contains(&shown), "{card:?} beside {counts:?}");
        }
        sum += card.outcomes;
    }
    let is_on_no_side =
        |request: &Request| !sides.is_empty() && side_of(&sides, request.coordinator).is_none();
    if !requests.values().any(|request| request.end.is_some() && is_on_no_side(request)) {
        assert_eq!(
            [sum.reads, sum.stale, sum.conflicts, sum.failed_reads + sum.failed_writes],
            [phase.reads, phase.stale, phase.conflicts, phase.failed],
            "the cards, and the phase of the chart and the tile"
        );
        assert_eq!(sum.reads + sum.writes + phase.failed, phase.requests);
    }
    let is_stale =
        |id: &RequestId| lab.anomalies(*id).iter().any(|anomaly| Anomaly::age(anomaly).is_some());
    let known_stale = of_present_phase(lab, requests).filter(|(id, _)| is_stale(id)).count() as u64;
    assert!(known_stale <= phase.stale, "{known_stale} reads were stale");
}

/// Whether requests can fail only because too few replicas are up on their side.
fn is_plain(lab: &Lab) -> bool {
    let settings = lab.cluster().settings();
    let timeout = lab.scenario().cluster.request_timeout;
    let is_quick = matches!(lab.latency(), LatencyModel::Uniform { max, .. } if 4 * max.as_us() <= timeout.as_us());
    let is_plain_fault = |fault: &Fault| {
        matches!(fault, Fault::Down(_)) || (*fault == Fault::Cuts && !lab.sides().is_empty())
    };
    let has_handled_messages = lab.commands().iter().any(|(_, command)| {
        matches!(command, Command::Hold(_) | Command::Drop(_) | Command::Delay { .. })
    });
    is_quick
        && lab.legs().is_none()
        && lab.cluster().channels().regions.is_none()
        && *lab.service() == Service::default()
        && lab.faults().list().iter().all(is_plain_fault)
        && !has_handled_messages
        && !settings.quorum.sloppy
        && !settings.quorum.register
        && settings.quorum.ask == Ask::All
}

/// The lab's tests check the arcs while the members change.
fn the_arcs_say_what_fails(
    lab: &Lab,
    keys: &AllKeysFrame,
    requests: &BTreeMap<RequestId, Request>,
) {
    if last_member_change(lab).is_some() {
        return;
    }
    let sides = lab.sides();
    for (id, request) in of_present_phase(lab, requests) {
        let turn = lab.key(&request.key).position() as f64 / u64::MAX as f64;
        let range = keys.reach.range_at(turn).expect("the ring has ranges");
        let side = side_of(&sides, request.coordinator).unwrap_or_default();
        let centre = lab
            .cluster()
            .placement()
            .zip(request.coordinator)
            .map(|(placement, node)| placement.centre(node));
        let is_refused = matches!(request.end, Some((_, Outcome::Refused)));
        let is_named = range.outages.iter().any(|outage| {
            outage.stops.includes(request.operation)
                && (is_refused
                    || (outage.side == side && outage.centre.is_none_or(|own| Some(own) == centre)))
        });
        // A person who insists on a crashed coordinator is refused for any key.
        let may_fail_anyway =
            !is_plain(lab) || (is_refused && ringside_lab::ClientId::of(*id).is_user());
        assert!(request.has_failed() || !is_named, "{request:?} has succeeded in {range:?}");
        assert!(
            !request.has_failed() || is_named || may_fail_anyway,
            "{request:?} has failed in {range:?}"
        );
    }
}

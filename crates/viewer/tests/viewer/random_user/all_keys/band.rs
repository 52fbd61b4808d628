//! The property of the band. In a copy of the run, it reads and writes a key of a range through each side.

use ringside_lab::faults::Fault;
use ringside_lab::scenario::{LatencyModel, Service, Workload};
use ringside_lab::views::ring::all_keys::{Access, KeyRange};
use ringside_lab::{Command, Duration, EntryKind, Lab, NodeId, Operation, Person};
use ringside_viewer::views::ring::all_keys::AllKeysFrame;

/// The most ranges that are tried.
const MAX_RANGES: usize = 8;

/// A request that tests what the band says.
#[derive(Debug)]
struct Probe<'run> {
    range: &'run KeyRange,
    side: usize,
    operation: Operation,
    has_succeeded: bool,
}

pub(super) fn check(lab: &Lab, keys: &AllKeysFrame) {
    let ranges = &keys.reach.ranges;
    let tried: Vec<_> = ranges.iter().step_by(ranges.len().div_ceil(MAX_RANGES).max(1)).collect();
    let Some(probes) = probe(lab, &tried) else { return };
    let is_quick = is_quick(lab);
    for range in tried {
        for operation in [Operation::Get, Operation::Put] {
            let of_kind = || {
                probes.iter().filter(|probe| probe.range == range && probe.operation == operation)
            };
            for probe in of_kind() {
                match says_can(range.access, probe.side, operation) {
                    Some(true) => assert!(probe.has_succeeded || !is_quick, "{probe:?}"),
                    Some(false) => assert!(!probe.has_succeeded, "{probe:?}"),
                    None => {}
                }
            }
            let mut served: Vec<usize> =
                of_kind().filter(|probe| probe.has_succeeded).map(|probe| probe.side).collect();
            served.dedup();
            if let Access::SomeSides { readers, writers } = range.access {
                let named = if operation == Operation::Get { readers } else { writers };
                let is_tried = is_quick && of_kind().count() > 0;
                assert!(served.len() == named || !is_tried, "{served:?} in {range:?}");
            }
            if is_quick && can_only_replicas_be_missing(lab) && of_kind().count() > 0 {
                let is_red =
                    matches!(range.access, Access::Nobody(stops) if stops.includes(operation));
                assert_eq!(is_red, served.is_empty(), "{operation:?} in {range:?}");
                let has_failure = of_kind().any(|probe| !probe.has_succeeded);
                assert!(!has_failure || range.access != Access::Unmarked, "{range:?} has no mark");
            }
        }
    }
}

/// Reads the band as a student does: whether a side can make a request, if the band says so.
fn says_can(access: Access, side: usize, operation: Operation) -> Option<bool> {
    let is_read = operation == Operation::Get;
    match access {
        Access::Nobody(stops) => stops.includes(operation).then_some(false),
        Access::BothSides => Some(true),
        Access::OnlySide(named) => Some(side == named),
        Access::OneSideWrites(named) => Some(is_read || side == named),
        Access::OneSideReads(named) => Some(!is_read || side == named),
        Access::Unmarked | Access::SomeSides { .. } | Access::AllButOutages => None,
    }
}

/// Whether a message that can arrive does so long before the timeout.
fn is_quick(lab: &Lab) -> bool {
    let timeout = lab.scenario().cluster.request_timeout;
    matches!(lab.latency(), LatencyModel::Uniform { max, .. } if 4 * max.as_us() <= timeout.as_us())
        && lab.legs().is_none()
        && *lab.service() == Service::default()
        && lab
            .cluster()
            .channels()
            .regions
            .is_none_or(|regions| regions.apart.as_us() * 4 <= timeout.as_us())
}

/// Whether the run has only crashes and a partition, and a store that neither routes around them nor picks its replicas.
fn can_only_replicas_be_missing(lab: &Lab) -> bool {
    let settings = lab.cluster().settings();
    let is_simple = |fault: &Fault| {
        matches!(fault, Fault::Down(_)) || (*fault == Fault::Cuts && !lab.sides().is_empty())
    };
    let mut nodes = lab.cluster().nodes().filter_map(|view| view.node);
    lab.faults().list().iter().all(is_simple)
        && !settings.gossip.on
        && !settings.quorum.register
        && settings.quorum.ask == ringside_lab::settings::Ask::All
        && nodes.all(|node| node.ring().nodes() == lab.cluster().ring().nodes())
}

/// Lists a running node of each side and data centre, with the index of its side.
pub(super) fn coordinators(lab: &Lab) -> Vec<(usize, NodeId)> {
    let cluster = lab.cluster();
    let mut sides = lab.sides();
    if sides.is_empty() {
        sides.push(lab.members());
    }
    let centre = |node: NodeId| cluster.placement().map(|placement| placement.centre(node));
    let mut chosen: Vec<(usize, NodeId)> = Vec::new();
    for (side, nodes) in sides.into_iter().enumerate() {
        for node in nodes {
            let runs = cluster.node(node).is_some_and(|view| view.up && !view.paused);
            let is_known =
                chosen.iter().any(|other| (other.0, centre(other.1)) == (side, centre(node)));
            if runs && !is_known {
                chosen.push((side, node));
            }
        }
    }
    chosen
}

/// Sends the requests. Returns `None` if the cluster changes before they have ended.
fn probe<'run>(lab: &Lab, ranges: &[&'run KeyRange]) -> Option<Vec<Probe<'run>>> {
    let mut copy = lab.clone();
    // A rewound run can stand just before a change that is due at the same instant.
    copy.advance_to(lab.now());
    if copy.interventions().count() > lab.interventions().count() {
        return None;
    }
    copy.command(Command::Workload(Workload { on: false, ..lab.workload().clone() })).ok()?;
    let mut sent = Vec::new();
    let mut names = (0..20_000).map(|number| format!("probe{number}"));
    for &range in ranges {
        let is_inside = |name: &String| {
            let turn = lab.key(name).position() as f64 / u64::MAX as f64;
            (turn - range.start).rem_euclid(1.0) < range.share()
        };
        let Some(key) = names.by_ref().take(2_000).find(is_inside) else { continue };
        for (side, node) in coordinators(lab) {
            for operation in [Operation::Get, Operation::Put] {
                let value = (operation == Operation::Put).then(|| "probe".to_owned());
                let key = key.clone();
                let through = Some(node);
                let ask = Command::Ask {
                    person: Person::FIRST,
                    operation,
                    key,
                    value,
                    through,
                    ttl: None,
                };
                let request = copy.command(ask).ok()??;
                sent.push((request, Probe { range, side, operation, has_succeeded: false }));
            }
        }
    }
    let mut has_changed = false;
    let end = copy.now() + Duration::from_us(2 * lab.scenario().cluster.request_timeout.as_us());
    copy.advance_with(end, u64::MAX, &mut |entry| match &entry.kind {
        EntryKind::Returned { request, outcome } => {
            for (_, probe) in sent.iter_mut().filter(|(own, _)| own == request) {
                probe.has_succeeded = outcome.is_ok();
            }
        }
        EntryKind::Intervention(_) => has_changed = true,
        _ => {}
    });
    let are_members_moving = ringside_lab::guarantees::read_guarantee(lab).are_ranges_moving;
    (!has_changed && !are_members_moving)
        .then(|| sent.into_iter().map(|(_, probe)| probe).collect())
}

//! Derives the parameters of the PBS (probabilistically bounded staleness) model from a run.
//!
//! The model is also called WARS, after its four *legs*, the one-way delays of an operation: the write to a replica
//! (`w`), its acknowledgement (`a`), the read (`r`) and its answer (`s`). The capital letters R and W are the quorum
//! sizes.
//!
//! A *region* is a data centre. A *layout* lists the region of each node, in ring order starting from a key, so the
//! first N entries are the regions of the key's replicas.

use ringside_language::{count, text};
use ringside_random::{Latency, Popularity};
use ringside_sim::{Channels, CoordinatorChoice, Regions, Workload as SimWorkload};
use ringside_sorted::{SortedMap, SortedSet};
use ringside_staleness::pbs::{
    Clients, Coordinator, Delay, Layout, Legs, ReadsTo, Wars, WarsError,
};
use ringside_store::settings::{Ask, Order, ReadRepair};
use ringside_store::{Duration, Level, Levels, NodeId, PreferenceList, Quorum, Range, Settings};
use thiserror::Error;

use crate::faults::Fault;
use crate::format::{Reason, joined};
use crate::lab::Lab;
use crate::scenario::{self, Distribution, Workload};

/// The prediction gets a caveat about timeouts if more than this share of round trips exceed the timeout.
const TIMEOUT_SHARE_THRESHOLD: f64 = 0.001;
/// The model assumes that writes of a key do not overlap. The mean gap between two writes of a key should therefore be
/// at least this factor times the duration of a write. Otherwise the prediction gets a caveat.
const MIN_WRITE_GAP_FACTOR: f64 = 20.0;
/// The minimum number of nodes at the start of a layout that stay in ring order. The remaining nodes are sorted.
const MIN_NODES_IN_RING_ORDER: usize = 8;
/// The maximum number of workload keys whose popularity is computed. They are the most popular keys.
const MAX_WEIGHTED_KEYS: u32 = 1_000;

/// The parameters of a run for the PBS model, with the caveats of a prediction.
#[derive(Clone, Debug, PartialEq)]
pub struct ModelParameters {
    /// The model: N, R, W, the replicas that reads ask, the coordinators, and the delays of the four legs.
    pub wars: Wars,
    /// The properties of the run that the model ignores, each in a short sentence. They may make a prediction wrong.
    /// Empty if the run meets all assumptions of the model.
    pub caveats: Vec<String>,
}

/// The reason why the PBS model cannot represent a run.
#[derive(Clone, Debug, PartialEq, Error)]
#[error("{}", .0.reason())]
pub struct ModelError(WarsError);

/// Returns the parameters of the PBS model for the run's present settings.
///
/// The model predicts whether a read sees a write after a given time. That time is measured at the coordinators:
/// from the moment when the write's coordinator has its quorum to the moment when the read's coordinator begins.
///
/// # Errors
///
/// Fails if the model cannot represent the run's parameters.
pub fn model_parameters(lab: &Lab) -> Result<ModelParameters, ModelError> {
    model_parameters_with(lab, lab.cluster().coordinator())
}

/// Like [`model_parameters`], for clients that choose their coordinators in this way.
///
/// # Errors
///
/// Fails in the same cases.
pub fn model_parameters_with(
    lab: &Lab,
    choice: CoordinatorChoice,
) -> Result<ModelParameters, ModelError> {
    let wars = model(lab, choice)?;
    let mut caveats = network_caveats(lab.run.cluster.channels());
    caveats.extend(client_caveats(lab, choice, &wars));
    caveats.extend(store_caveats(lab.run.cluster.settings()));
    caveats.extend(fault_caveats(lab));
    Ok(ModelParameters { wars, caveats })
}

fn model(lab: &Lab, choice: CoordinatorChoice) -> Result<Wars, ModelError> {
    let quorum = lab.cluster().quorum();
    let reads_to = match lab.run.cluster.settings().quorum.ask {
        Ask::All => ReadsTo::All,
        Ask::Quorum => ReadsTo::Quorum,
    };
    let node_count = lab.run.cluster.ring().nodes().len() as u16;
    let coordinator = model_coordinator(choice, node_count, quorum.n());
    let wars = Wars::new(quorum.n(), quorum.r(), quorum.w(), reads_to, model_legs(lab));
    let wars = wars.map_err(ModelError)?.with_coordinator(coordinator);
    let clients = lab.cluster().home_centre().map_or(Clients::Anywhere, |_| Clients::SameRegion);
    let wars =
        wars.with_clients(clients).preferring_own_region(lab.cluster().placement().is_some());
    model_with_quorum(&wars, quorum, lab.cluster().levels())
}

/// Returns a run's model as it would be with other quorums and consistency levels.
///
/// # Errors
///
/// Fails if the model cannot represent these quorums.
pub fn model_with_quorum(wars: &Wars, quorum: Quorum, levels: Levels) -> Result<Wars, ModelError> {
    let wars = wars.with_quorum(quorum.n(), quorum.r(), quorum.w()).map_err(ModelError)?;
    Ok(wars.with_levels(model_level(levels.read), model_level(levels.write)))
}

/// Returns the model's coordinators for a cluster of `node_count` nodes, in which each key has `n` replicas.
pub const fn model_coordinator(choice: CoordinatorChoice, node_count: u16, n: u16) -> Coordinator {
    match choice {
        // `Apart` means a coordinator that is not a replica, which is possible only with more than N nodes.
        CoordinatorChoice::Apart if node_count > n => Coordinator::Apart,
        CoordinatorChoice::Replica | CoordinatorChoice::Fastest | CoordinatorChoice::Apart => {
            Coordinator::Replica
        }
        CoordinatorChoice::Any | CoordinatorChoice::Fixed => Coordinator::Any { nodes: node_count },
    }
}

/// Whether a run has coordinators that are not replicas only so that its latencies match a latency file. The measured
/// cluster may coordinate through replicas, so advice must hold for both kinds.
pub fn assumes_coordinator(legs: Option<&scenario::Legs>, coordinator: Coordinator) -> bool {
    matches!(legs, Some(scenario::Legs::Measured(_))) && coordinator == Coordinator::Apart
}

/// Returns the delays of the four legs, with the layouts of the keys if regions affect the prediction.
pub(crate) fn model_legs(lab: &Lab) -> Legs {
    let channels = lab.run.cluster.channels();
    let delay_of = |leg: &Option<Latency>| Delay::from(leg.as_ref().unwrap_or(&channels.latency));
    let ringside_sim::Legs { w, a, r, s } = &channels.legs;
    let has_centres = lab.run.cluster.placement().is_some();
    // Regions matter only if a consistency level can count answers by region, or if messages between regions have an
    // extra delay (`regions.apart`).
    let affects_prediction =
        |regions: &Regions| regions.count > 1 && (has_centres || regions.apart > Duration::ZERO);
    let regions = channels.regions.filter(affects_prediction);
    let remote_ms = regions.map_or(0.0, |regions| regions.apart.as_ms());
    let layouts = regions.map_or_else(Vec::new, |regions| layouts(lab, regions));
    Legs { w: delay_of(w), a: delay_of(a), r: delay_of(r), s: delay_of(s), remote_ms, layouts }
}

/// Lists the distinct layouts of the keys, each with a weight that says how common it is.
///
/// Only the first nodes of a layout can be replicas, so the order of the remaining nodes does not matter. The
/// remaining nodes are sorted by region, so that layouts which differ only in the order of those nodes merge into
/// one.
fn layouts(lab: &Lab, regions: Regions) -> Vec<Layout> {
    let ring_order_count = usize::from(lab.run.cluster.quorum().n()).max(MIN_NODES_IN_RING_ORDER);
    let mut weights: SortedMap<Vec<u16>, f64> = SortedMap::new();
    for (weight, nodes) in weighted_preference_lists(lab) {
        let mut node_regions: Vec<u16> = nodes.iter().map(|&node| regions.of(node)).collect();
        if let Some(remaining_regions) = node_regions.get_mut(ring_order_count..) {
            ringside_sorted::sort_few(remaining_regions);
        }
        *weights.entry(node_regions).or_default() += weight;
    }
    let weights = weights.into_iter().filter(|(_, weight)| *weight > 0.0);
    weights.map(|(node_regions, weight)| Layout { weight, regions: node_regions }).collect()
}

/// Returns weighted preference lists. Each list has all nodes, in ring order from some position on the ring.
///
/// If the workload has few keys, there is one list for each key, weighted by the key's popularity. Otherwise there
/// is one list for each arc of the ring, weighted by the arc's length.
fn weighted_preference_lists(lab: &Lab) -> Vec<(f64, PreferenceList)> {
    let ring = lab.run.cluster.ring();
    let workload = &lab.run.workload;
    let node_count = ring.nodes().len() as u16;
    if workload.on && workload.keys <= MAX_WEIGHTED_KEYS {
        let preference_list =
            |key_index| ring.preference_list(SimWorkload::key(key_index).position(), node_count);
        return key_shares(workload).into_iter().zip((0..).map(preference_list)).collect();
    }
    let length = |range: Range| range.end.wrapping_sub(range.start) as f64;
    ring.arcs(node_count)
        .into_iter()
        .map(|(range, preference_list)| (length(range), preference_list))
        .collect()
}

/// Returns the caveats for client behaviour that the model ignores.
fn client_caveats(lab: &Lab, choice: CoordinatorChoice, wars: &Wars) -> Vec<String> {
    let coordinator_caveat = match choice {
        CoordinatorChoice::Replica | CoordinatorChoice::Any | CoordinatorChoice::Apart => None,
        CoordinatorChoice::Fixed => Some(text!(
            "Each client always uses the same node, but the model picks a random node for each \
                 operation."
        )),
        CoordinatorChoice::Fastest => Some(text!(
            "Clients use the fastest replica, but the model picks a random replica for each \
                 operation."
        )),
    };
    let mut caveats: Vec<String> = coordinator_caveat.map(str::to_owned).into_iter().collect();
    let workload = &lab.run.workload;
    let legs = wars.legs();
    // `remote_ms` is the extra one-way delay between regions.
    let write_ms = legs.w.mean_ms() + legs.a.mean_ms() + 2.0 * legs.remote_ms;
    let busiest_key_share = key_shares(workload).first().copied().unwrap_or(1.0);
    let writes_per_second = workload.rate * (1.0 - workload.read_share) * busiest_key_share;
    if workload.on && writes_per_second * write_ms * MIN_WRITE_GAP_FACTOR > 1e3 {
        caveats.push(text!(
            "The busiest key is written about every {gap:.0} ms, so writes overlap. The model \
                 assumes a single write.",
            gap = 1e3 / writes_per_second
        ));
    }
    let timeout = lab.run.scenario.cluster.request_timeout;
    let timeout_chance = round_trip_chance_above(legs, timeout);
    if timeout_chance > TIMEOUT_SHARE_THRESHOLD {
        caveats.push(text!(
            "About one round trip in {trips:.0} takes longer than the coordinator’s \
                 timeout of {timeout}.",
            trips = 1.0 / timeout_chance
        ));
    }
    caveats
}

/// Returns a caveat for each kind of fault that is active now.
fn fault_caveats(lab: &Lab) -> Vec<String> {
    let cluster = &lab.run.cluster;
    let mut down = SortedSet::new();
    let mut paused = SortedSet::new();
    let mut slow = SortedSet::new();
    let mut wrong_clocks = SortedSet::new();
    let mut impaired_links = SortedSet::new();
    let mut blocked_link_count = 0;
    for fault in lab.faults().list() {
        match fault {
            Fault::Down(node) => _ = down.insert(node),
            Fault::Paused(node) => _ = paused.insert(node),
            Fault::Slow(node) | Fault::Overloaded(node) => _ = slow.insert(node),
            Fault::WrongClock(node) => _ = wrong_clocks.insert(node),
            Fault::Cuts => blocked_link_count += lab.faults().cuts().count(),
            Fault::Clog(..) => blocked_link_count += 1,
            Fault::SlowLink(from, to) | Fault::LossyLink(from, to) => {
                _ = impaired_links.insert((from, to));
            }
            // The caveats of the network give these with their figures.
            Fault::Loss | Fault::UnreliableLinks => {}
        }
    }
    let mut caveats = Vec::new();
    let mut add_caveat = |nodes: SortedSet<NodeId>, describe: fn(String) -> String| {
        if !nodes.is_empty() {
            caveats.push(describe(joined(nodes.iter().as_slice())));
        }
    };
    add_caveat(down, |nodes| text!("Nodes are down: {nodes}."));
    add_caveat(paused, |nodes| text!("Nodes are paused: {nodes}."));
    add_caveat(slow, |nodes| text!("Nodes are slow: {nodes}."));
    let moving = cluster.nodes().filter(|view| {
        let status = cluster.status(view.id);
        status.is_moving()
            || (!status.is_gone() && view.node.is_some_and(|node| node.fetching() > 0))
    });
    add_caveat(moving.map(|view| view.id).collect(), |nodes| {
        text!("Ranges are moving to or from these nodes: {nodes}.")
    });
    if cluster.settings().versions.order == Order::LastWriteWins {
        add_caveat(wrong_clocks, |nodes| {
            text!("Last write wins, and these nodes’ wall clocks are wrong: {nodes}.")
        });
    }
    if blocked_link_count > 0 {
        caveats.push(count!(
            blocked_link_count as u64,
            "# link is cut or clogged.",
            "# links are cut or clogged."
        ));
    }
    if !impaired_links.is_empty() {
        caveats.push(count!(
            impaired_links.len() as u64,
            "# link is slow or lossy.",
            "# links are slow or lossy."
        ));
    }
    if cluster.service().time.is_some() {
        let queue_caveat = text!("Nodes need time for each message, so messages queue.");
        caveats.push(queue_caveat.to_owned());
    }
    if cluster.chaos() > 0.0 {
        caveats.push(text!("Chaos causes random faults.").to_owned());
    }
    caveats
}

/// Returns the caveats for network behaviour that the model ignores.
fn network_caveats(channels: &Channels) -> Vec<String> {
    let mut caveats = Vec::new();
    let mut add_caveat = |share: f64, describe: fn(f64) -> String| {
        if share > 0.0 {
            caveats.push(describe(share * 100.0));
        }
    };
    add_caveat(channels.loss, |percent| {
        text!("{share:.1}% of messages between nodes are lost.", share = percent)
    });
    add_caveat(channels.duplication, |percent| {
        text!("{share:.1}% of messages between nodes arrive twice.", share = percent)
    });
    add_caveat(channels.reordering, |percent| {
        text!("{share:.1}% of messages between nodes are delayed a second time.", share = percent)
    });
    let has_own_settings =
        |link: &&ringside_sim::LinkModel| link.latency.is_some() || link.loss.is_some();
    let custom_link_count = channels.links.values().filter(has_own_settings).count();
    if custom_link_count > 0 {
        caveats.push(count!(
            custom_link_count as u64,
            "# link has its own settings.",
            "# links have their own settings."
        ));
    }
    caveats
}

/// Returns the caveats for store features that the model ignores.
fn store_caveats(settings: &Settings) -> Vec<String> {
    let quorum_settings = &settings.quorum;
    let caveats = [
        (
            settings.read_repair == ReadRepair::Asynchronous,
            text!("Reads repair the replicas that they ask."),
        ),
        (
            settings.read_repair == ReadRepair::Blocking,
            text!("Reads repair the replicas that they ask, and wait for the repair."),
        ),
        (settings.anti_entropy.on, text!("Anti-entropy repairs replicas.")),
        (settings.hints.on, text!("Hints deliver the writes that replicas missed.")),
        (settings.uses_fallbacks(), text!("Fallback nodes answer in place of suspected nodes.")),
        (
            quorum_settings.register,
            text!("Reads write back, and writes read first: keys are registers."),
        ),
        (quorum_settings.digests, text!("A read asks again if the digests differ.")),
        (
            quorum_settings.speculation.is_some() && quorum_settings.ask == Ask::Quorum,
            text!("Slow reads ask one more replica."),
        ),
    ];
    caveats
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, caveat)| caveat.to_owned())
        .collect()
}

/// Returns the share of a workload's operations that goes to each key, most popular first, for at most
/// [`MAX_WEIGHTED_KEYS`] keys. A Zipf distribution over more keys is treated as if it had only that many keys, so the
/// returned shares are too high.
fn key_shares(workload: &Workload) -> Vec<f64> {
    let weighted_key_count = workload.keys.clamp(1, MAX_WEIGHTED_KEYS);
    let popularity = match workload.distribution {
        Distribution::Uniform => Popularity::uniform(workload.keys.max(1)),
        // With `Latest`, the most popular key keeps changing, but the shares by rank stay the same.
        Distribution::Zipf { exponent } | Distribution::Latest { exponent } => {
            Popularity::zipf(weighted_key_count, exponent)
        }
        Distribution::Hotspot { key_share: hot_key_share, operation_share } => {
            Popularity::hotspot(workload.keys.max(1), hot_key_share, operation_share)
        }
    };
    popularity.map_or_else(
        |_| Vec::new(),
        |popularity| (0..weighted_key_count).map(|key| popularity.share(key)).collect(),
    )
}

/// Estimates the probability that a round trip takes longer than `limit`. Returns the probability for writes or for
/// reads, whichever is higher.
///
/// The estimate adds up the probabilities that one of the two legs alone takes that long. This is accurate if `limit`
/// is far above the usual delays, because a slow round trip is then almost always due to one slow leg.
fn round_trip_chance_above(legs: &Legs, limit: Duration) -> f64 {
    let leg_limit_ms = limit.as_ms() - 2.0 * legs.remote_ms;
    let chance_too_slow = |delay: &Delay| delay.chance_above(leg_limit_ms);
    f64::max(
        chance_too_slow(&legs.w) + chance_too_slow(&legs.a),
        chance_too_slow(&legs.r) + chance_too_slow(&legs.s),
    )
    .min(1.0)
}

/// Converts a consistency level to the model's own type, whose levels have the same names.
fn model_level(level: Option<Level>) -> Option<ringside_staleness::pbs::Level> {
    level?.name().parse().ok()
}

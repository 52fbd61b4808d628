//! Tests the model checker. If the model checker says that an anomaly never happens for some settings and requests,
//! then no random run with those settings and requests may show the anomaly.
//!
//! Each seed generates a small cluster and a few requests. The cluster may have skewed clocks, a sloppy quorum, version
//! vectors without dots, or linearizable registers. The requests run many times with random delays. The model checker
//! is then asked only about the anomalies that some run has shown, because only those could contradict a "never".
//!
//! A `Question` names one kind of anomaly, such as a stale read. An `Inquiry` is the model checker's search for a run
//! with that anomaly.

use anyhow::{Context, Result, bail, ensure};
use ringside_lab::model_checking::{
    Faults, Inquiry, Limits, ModelCheckResult, ModelSetup, Question, is_partition_detected,
};
use ringside_lab::scenario::{Clock, LatencyModel, Skew};
use ringside_lab::{BuiltIn, Command, Lab, Person, Scenario};
use ringside_random::{Draws, Seed};
use ringside_sim::{ClientId, Entry, EntryKind};
use ringside_store::settings::{Ask, Order, ReadRepair, Truncation};
use ringside_store::{Duration, Key, NodeId, Operation, RequestId, Settings};

/// The ID of this module's random stream. The value is arbitrary.
const STREAM_ID: u64 = 0x5052_4F4F;
/// How many times each seed's requests are run, each time with different random delays.
const RUNS: u32 = 20;
/// The limits of a search. A search that reaches them is undecided, which is not a failure.
const LIMITS: Limits = Limits { states: 20_000, megabytes: 50 };
const KEY: &str = "colour";
/// A time that is longer than any message delay and any clock lag.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// The time that the nodes on both sides of a partition usually need to notice the partition.
const DETECTION_TIME: Duration = Duration::from_secs(8);
/// The time within which they must notice it.
const MAX_DETECTION_TIME: Duration = Duration::from_secs(60);

/// A request that one of the two people (clients) in a run makes.
#[derive(Clone, Copy, Debug)]
struct Request {
    person: Person,
    operation: Operation,
    /// The coordinator, or `None` for a random one.
    through: Option<NodeId>,
    /// A request always waits until the same person's earlier requests have returned. If this flag is set, the request
    /// also waits for the other person's earlier requests.
    waits_for_all: bool,
}

/// Tests one seed. Returns the number of anomalies that appeared in a random run and were confirmed by the model
/// checker.
///
/// # Errors
///
/// Returns an error if a run shows an anomaly, but the model checker answers "never" or does not support the run.
pub fn check(seed: u64) -> Result<u64> {
    let draws = &mut Seed::new(seed).child(STREAM_ID).draws();
    let mut scenario = draw_scenario(draws);
    let chosen_question = pick(draws, &Question::ALL);
    // Half of the seeds draw random requests, which the model checker reads from the scenario's schedule, as in
    // `ringside find --orders`. The other half use the model checker's standard requests for `chosen_question`, as
    // `ringside quorum` and the app do.
    let uses_random_requests = draws.below(2) == 0;
    let requests = if uses_random_requests {
        draw_requests(draws, &scenario)
    } else {
        standard_requests(chosen_question)
    };
    let mut observed_anomalies: Vec<(Question, Lab)> = Vec::new();
    for _ in 0..RUNS {
        scenario.seed = draws.bits();
        let lab = run_requests(draws, &scenario, &requests, !uses_random_requests);
        for question in Question::ALL {
            let is_new = observed_anomalies.iter().all(|(observed, _)| *observed != question);
            if is_new
                && (uses_random_requests || question == chosen_question)
                && question.is_shown_by(&lab)
            {
                observed_anomalies.push((question, lab.clone()));
            }
        }
    }
    let mut confirmed_count = 0;
    for (question, mut lab) in observed_anomalies {
        let inquiry = if uses_random_requests {
            let scheduled_lab =
                Lab::open(lab.to_scenario()).context("cannot open the run as a scenario")?;
            Inquiry::of_scenario(&scheduled_lab, question, Faults::default(), LIMITS)?
        } else {
            // `ringside quorum` takes the setup from a run that has not begun, and the app from a run in progress.
            let setup = ModelSetup::of_run(&lab.at_start())?;
            ensure!(
                setup == ModelSetup::of_run(&lab)?,
                "the setup for model checking changes during the run #{}",
                lab.link()
            );
            Inquiry::new(&setup, question, LIMITS)
        };
        match inquiry.finish() {
            ModelCheckResult::Never { scope, .. } => {
                let anomaly = question.describe();
                let link = lab.link();
                bail!("{anomaly}: never within {scope:?}, but in the run #{link}");
            }
            ModelCheckResult::Unsupported(reason) => {
                bail!("{}: {reason} #{}", question.describe(), lab.link());
            }
            ModelCheckResult::Possible { .. } => confirmed_count += 1,
            ModelCheckResult::Undecided { .. } => {}
        }
    }
    Ok(confirmed_count)
}

fn pick<T: Copy>(draws: &mut Draws, choices: &[T]) -> T {
    choices[draws.below(choices.len() as u64) as usize]
}

fn draw_node(draws: &mut Draws, scenario: &Scenario) -> NodeId {
    NodeId(draws.below(scenario.cluster.nodes.into()) as u16)
}

fn draw_scenario(draws: &mut Draws) -> Scenario {
    let healthy = BuiltIn::find("healthy").expect("it is built in");
    let mut scenario = healthy.scenario().expect("it is valid");
    scenario.workload.on = false;
    scenario.events.clear();
    scenario.store = draw_settings(draws);
    let cluster = &mut scenario.cluster;
    cluster.n = pick(draws, &[1, 2, 2, 3, 3, 3]);
    cluster.r = 1 + draws.below(cluster.n.into()) as u16;
    cluster.w = 1 + draws.below(cluster.n.into()) as u16;
    cluster.nodes = cluster.n + draws.below(u64::from(cluster.n) + 1) as u16;
    cluster.request_timeout = SETTLE_TIME;
    // Divide the ring into 16 equal ranges instead of using random tokens, so that the key has the same replicas in
    // every run of this scenario.
    cluster.partitions = Some(16);
    if draws.below(2) == 0 {
        for node in (0..cluster.nodes).map(NodeId) {
            let skew = Skew(pick(draws, &[-1_500_000, -700_000, 0, 0, 700_000, 60_000_000]));
            cluster.clocks.push(Clock { node, skew, drift_ppm: 0 });
        }
    }
    let network = &mut scenario.network;
    network.latency =
        LatencyModel::Uniform { min: Duration::from_us(100), max: Duration::from_ms(40) };
    network.client_latency = LatencyModel::Constant(Duration::from_us(1));
    network.client_timeout = DETECTION_TIME;
    scenario
}

fn draw_settings(draws: &mut Draws) -> Settings {
    let mut settings = Settings::default();
    settings.versions.order = pick(draws, &[Order::Dotted, Order::Plain, Order::LastWriteWins]);
    settings.read_repair =
        pick(draws, &[ReadRepair::Off, ReadRepair::Asynchronous, ReadRepair::Blocking]);
    settings.quorum.register = draws.below(4) == 0;
    settings.quorum.digests = draws.below(6) == 0;
    settings.quorum.ask = pick(draws, &[Ask::All, Ask::All, Ask::Quorum]);
    if draws.below(8) == 0 {
        let age = pick(draws, &[Duration::ZERO, Duration::from_secs(3_600)]);
        settings.versions.truncation = Some(Truncation { entries: 1, age });
    }
    if draws.below(3) == 0 {
        settings.quorum.sloppy = true;
        settings.gossip.on = true;
        settings.hints.on = draws.below(4) > 0;
        // `hints.count` is a flag that says whether a hint's acknowledgement counts towards W.
        settings.hints.count = draws.below(4) > 0;
    }
    settings
}

/// Returns the standard requests with which the model checker looks for the anomaly `question`.
fn standard_requests(question: Question) -> Vec<Request> {
    use Operation::{Get, Put};
    let requests: &[(Person, Operation, bool)] = match question {
        Question::StaleRead => &[(Person::SECOND, Put, false), (Person::FIRST, Get, true)],
        Question::BackwardRead => &[
            (Person::SECOND, Put, false),
            (Person::FIRST, Get, false),
            (Person::FIRST, Get, false),
        ],
        Question::OwnWriteMissed => &[(Person::FIRST, Put, false), (Person::FIRST, Get, false)],
        Question::Siblings | Question::LostWrite => {
            &[(Person::FIRST, Put, false), (Person::SECOND, Put, false), (Person::FIRST, Get, true)]
        }
    };
    let request = |&(person, operation, waits_for_all)| Request {
        person,
        operation,
        through: None,
        waits_for_all,
    };
    requests.iter().map(request).collect()
}

/// Draws three requests: a write, then any operation, and then an operation that is usually a read.
fn draw_requests(draws: &mut Draws, scenario: &Scenario) -> Vec<Request> {
    use Operation::{Delete, Get, Put};
    let operation_choices: [&[Operation]; 3] =
        [&[Put], &[Put, Put, Get, Get, Delete], &[Get, Get, Get, Put]];
    let request = |choices| Request {
        person: pick(draws, &[Person::FIRST, Person::SECOND]),
        operation: pick(draws, choices),
        through: Some(draw_node(draws, scenario)),
        waits_for_all: false,
    };
    operation_choices.map(request).to_vec()
}

/// Runs the requests once, at random times, and returns the finished run. If `has_old_value` is set, the key is written
/// and read first. With a sloppy quorum, the network is usually partitioned before the requests.
fn run_requests(
    draws: &mut Draws,
    scenario: &Scenario,
    requests: &[Request],
    has_old_value: bool,
) -> Lab {
    let mut lab = Lab::open(scenario.clone()).expect("the scenario is valid");
    let wait = |lab: &mut Lab, time: Duration| lab.advance_to(lab.now() + time);
    let send_request = |lab: &mut Lab, person, operation, value: &str, coordinator| {
        let value = (operation == Operation::Put).then(|| value.to_owned());
        let command = Command::Ask {
            person,
            operation,
            key: KEY.to_owned(),
            value,
            through: Some(coordinator),
            ttl: None,
        };
        lab.command(command).expect("the node exists")
    };
    wait(&mut lab, SETTLE_TIME);
    let should_partition = scenario.store.quorum.sloppy && draws.below(4) > 0;
    if has_old_value {
        let coordinator = draw_node(draws, scenario);
        for (person, operation) in
            [(Person::FIRST, Operation::Put), (Person::SECOND, Operation::Get)]
        {
            send_request(&mut lab, person, operation, "old", coordinator);
            wait(&mut lab, Duration::from_ms(200));
        }
    }
    let side: Vec<NodeId> =
        (0..scenario.cluster.nodes).map(NodeId).filter(|_| draws.below(2) == 0).collect();
    // The cluster refuses a partition if `side` has no node or all nodes. The run then continues without a partition.
    if should_partition && lab.command(Command::Partition(side.clone())).is_ok() {
        let deadline = lab.now() + MAX_DETECTION_TIME;
        while !is_partition_detected(&lab, &side) {
            assert!(lab.now() < deadline, "the partition is not detected #{}", lab.link());
            wait(&mut lab, DETECTION_TIME);
        }
    }
    let replicas = lab.cluster().preference_list(&Key::new(KEY));
    let mut pending_requests: Vec<RequestId> = Vec::new();
    for (index, request) in requests.iter().enumerate() {
        let is_awaited =
            |id: &RequestId| request.waits_for_all || ClientId::of(*id) == request.person.client();
        while pending_requests.iter().any(is_awaited) {
            lab.advance_with(lab.now() + Duration::from_ms(1), u64::MAX, &mut |entry| {
                remove_if_returned(&mut pending_requests, entry);
            });
        }
        let max_pause_us = pick(draws, &[10, 3_000, 30_000]);
        let start = lab.now() + Duration::from_us(10 + draws.below(max_pause_us));
        lab.advance_with(start, u64::MAX, &mut |entry| {
            remove_if_returned(&mut pending_requests, entry);
        });
        let random_coordinator =
            if draws.below(2) == 0 { pick(draws, &replicas) } else { draw_node(draws, scenario) };
        let coordinator = request.through.unwrap_or(random_coordinator);
        pending_requests.extend(send_request(
            &mut lab,
            request.person,
            request.operation,
            &format!("v{index}"),
            coordinator,
        ));
    }
    wait(&mut lab, SETTLE_TIME);
    lab
}

fn remove_if_returned(pending_requests: &mut Vec<RequestId>, entry: &Entry) {
    if let EntryKind::Returned { request, .. } = entry.kind {
        pending_requests.retain(|id| *id != request);
    }
}

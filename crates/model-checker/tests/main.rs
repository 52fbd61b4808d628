//! Compares the explorer with a naive explorer, which runs every step on real nodes and prunes nothing.

mod naive;
mod wanted;

use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_model_checker::{Explorer, Faults, Limits, Plan, PlannedOperation, Progress, Through};
use ringside_store::settings::{Ask, Order, ReadRepair};
use ringside_store::version::Context;
use ringside_store::{
    Config, Disk, Duration, Instant, Key, Levels, Node, NodeId, Operation, Partitioning, Quorum,
    Rings, Settings, Value,
};
use ringside_test_size::size;

use naive::{Naive, Outcomes};

/// Returns a plan on N nodes. Each operation is a client's number and a value to put, or `""` for a get; `!` makes it wait.
fn plan(quorum: Quorum, settings: &Settings, operations: &[&str], faults: Faults) -> Plan {
    let config = Config {
        quorum,
        levels: Levels::default(),
        placement: None,
        partitioning: Partitioning::RandomTokens { tokens: 1 },
        request_timeout: Duration::from_secs(1),
        settings: Arc::new(settings.clone()),
        rings: Rings::default(),
        holds_hints: false,
        seed: 1,
    };
    let ids = (0..quorum.n()).map(NodeId);
    let node = |id| Node::new(config.clone(), Disk::new(id, 0, ids.clone()), Instant::ZERO);
    let planned = |(text, index): (&&str, u8)| {
        let (client, value) = text.trim_end_matches('!').split_at(1);
        PlannedOperation {
            client: client.parse().unwrap(),
            operation: if value.is_empty() { Operation::Get } else { Operation::Put },
            value: (!value.is_empty()).then(|| Value::new(value)),
            through: Through::Any,
            waits_for: if text.ends_with('!') { (1 << index) - 1 } else { 0 },
            wanted: None,
        }
    };
    Plan {
        nodes: ids.clone().map(node).collect(),
        now: Instant::ZERO,
        key: Key::new("colour"),
        replicas: ids.clone().collect(),
        contexts: vec![Context::new(); 2],
        operations: operations.iter().zip(0..).map(planned).collect(),
        faults,
        timeout: Duration::from_secs(2),
        classes: ids
            .map(|id| if settings.quorum.ask == Ask::All { 0 } else { id.index() })
            .collect(),
        cuts: Vec::new(),
        watches_disks: false,
    }
}

/// Returns the explorer's outcomes, after checking that the naive explorer replays each run with the same answers.
fn explored(plan: &Plan) -> Outcomes {
    let mut explorer = Explorer::new(plan.clone(), Limits::default());
    let mut outcomes = BTreeMap::new();
    loop {
        match explorer.advance(1_000) {
            Progress::Searching => {}
            Progress::Outcome(run) => {
                let end =
                    run.steps.iter().fold(Naive::new(plan), |state, step| state.after(plan, *step));
                assert_eq!(end.answers, run.answers, "{run:?}");
                outcomes.entry(end.outcome(plan)).or_insert(run.steps.len());
            }
            Progress::Exhausted => return outcomes,
            Progress::Stopped(_) => panic!("the plan is too large"),
        }
    }
}

fn agree(plan: &Plan, what: &str) {
    let outcomes = explored(plan);
    assert!(outcomes.len() >= plan.operations.len());
    assert_eq!(outcomes, naive::outcomes(plan), "{what}");
}

fn quorums(most: u16) -> impl Iterator<Item = Quorum> {
    let sizes =
        |n: u16| (1..=n).flat_map(move |r| (1..=n).map(move |w| Quorum::new(n, r, w).unwrap()));
    (1..=most).flat_map(sizes)
}

/// Compares the two explorers for every N, R and W up to a maximum N, with and without a lost message.
fn agree_up_to(n: u16, operations: &[&str], watches_disks: bool) {
    for (quorum, losses) in quorums(n).flat_map(|quorum| [(quorum, 0), (quorum, 1)]) {
        let plan =
            plan(quorum, &Settings::default(), operations, Faults { losses, ..Faults::default() });
        agree(&Plan { watches_disks, ..plan }, &format!("{quorum:?}, {losses} lost"));
    }
}

const TWO_GETS: [&str; 3] = ["0a", "1", "1"];
const TWO_PUTS: [&str; 3] = ["0a", "1b", "0!"];

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_put_and_a_get_have_the_same_outcomes_without_any_saving() {
    agree_up_to(size(2, 3), &["0a", "1!"], true);
    agree_up_to(3, &["0a", "1"], false);
}

#[test]
fn three_operations_on_two_nodes_have_the_same_outcomes_without_any_saving() {
    agree_up_to(2, &TWO_GETS, false);
    agree_up_to(2, &TWO_PUTS, true);
}

#[test]
#[ignore = "the naive explorer takes minutes"]
fn three_operations_on_three_nodes_have_the_same_outcomes_without_any_saving() {
    agree_up_to(3, &TWO_GETS, false);
    agree_up_to(3, &TWO_PUTS, false);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn other_mechanisms_and_faults_have_the_same_outcomes_without_any_saving() {
    let changes: [fn(&mut Settings); 6] = [
        |settings| settings.read_repair = ReadRepair::Blocking,
        |settings| settings.versions.order = Order::LastWriteWins,
        |settings| settings.versions.order = Order::Plain,
        |settings| settings.quorum.register = true,
        |settings| settings.quorum.digests = true,
        |settings| settings.quorum.ask = Ask::Quorum,
    ];
    let none = Faults::default();
    let faults = [Faults { duplicates: 1, ..none }, Faults { crashes: 1, timeouts: 1, ..none }];
    for (change, faults) in changes.iter().flat_map(|change| faults.map(|faults| (change, faults)))
    {
        let mut settings = Settings::default();
        change(&mut settings);
        for quorum in quorums(2).filter(|quorum| quorum.r() == quorum.w()) {
            let plan = plan(quorum, &settings, &TWO_PUTS, faults);
            agree(&plan, &format!("{quorum:?}, {faults:?}, {settings:?}"));
        }
    }
}

#[test]
fn an_operation_times_out_whether_it_began_before_or_after_another_timeout() {
    let quorum = Quorum::new(2, 2, 2).unwrap();
    let faults = Faults { timeouts: 2, ..Faults::default() };
    agree(&plan(quorum, &Settings::default(), &TWO_GETS, faults), "two timeouts");
}

#[test]
fn a_search_that_reaches_its_limit_has_returned_all_outcomes_up_to_its_depth() {
    let quorum = Quorum::new(3, 2, 2).unwrap();
    let plan = plan(quorum, &Settings::default(), &TWO_GETS, Faults::default());
    let lengths = |limits: Limits| {
        let mut explorer = Explorer::new(plan.clone(), limits);
        let mut lengths = Vec::new();
        loop {
            match explorer.advance(7) {
                Progress::Searching => {}
                Progress::Outcome(run) => lengths.push(run.steps.len() as u32),
                end => return (lengths, end),
            }
        }
    };
    let (all, _) = lengths(Limits::default());
    assert!(all.is_sorted());
    for limits in
        [Limits { states: 900, megabytes: 600 }, Limits { states: u32::MAX, megabytes: 1 }]
    {
        let (some, Progress::Stopped(depth)) = lengths(limits) else {
            panic!("{limits:?} is no limit")
        };
        let count_within_depth =
            |lengths: &[u32]| lengths.iter().filter(|length| **length <= depth).count();
        assert!(
            depth >= 3 && count_within_depth(&some) == count_within_depth(&all),
            "{depth}: {some:?}, {all:?}"
        );
    }
}

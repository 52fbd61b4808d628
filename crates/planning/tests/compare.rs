//! The measured table: its known answers.

use ringside_lab::present::scenario_under_traffic;
use ringside_lab::scenario::{Distribution, LatencyModel, Link, Shape};
use ringside_lab::story::opening;
use ringside_lab::{Command, Lab, Scenario};
use ringside_planning::compare::Situation::{Healthy, Node, Partition, Zone};
use ringside_planning::compare::{
    Answer, Cell, Harm, Measurement, Place, QuorumChoice, Situation, Survival, Table, Verdict,
};
use ringside_planning::latencies::network::with_median_and_p99;
use ringside_planning::report::choices_report;
use ringside_sim::EntryKind;
use ringside_store::settings::Ask;
use ringside_store::{Duration, Instant, NodeId, Placement};

/// Returns the settings of a first visit, with another shape.
pub(crate) fn cluster(nodes: u16, centres: u16, zones: u16) -> Scenario {
    let mut scenario = scenario_under_traffic(&Lab::open(opening::scenario()).expect("valid"));
    scenario.reshape(Shape { nodes, centres, zones, replicas: 3 });
    scenario
}

pub(crate) fn with_quick_network(mut scenario: Scenario) -> Scenario {
    scenario.network.latency = LatencyModel::Exponential { mean: Duration::from_ms(2) };
    scenario
}

pub(crate) fn measure(scenario: Scenario, faults: &str) -> (Table, Answer) {
    let survival = Survival::parse(faults).expect("faults");
    let mut table = Table::new(scenario).expect("valid");
    assert_eq!(table.answer(survival), None);
    for place in table.unmeasured().into_iter().filter(|place| survival.includes(place.situation)) {
        table.insert(place, Measurement::new(&table, place).finish());
    }
    let answer = table.answer(survival).expect("an answer");
    (table, answer)
}

fn choice(table: &Table, label: &str) -> QuorumChoice {
    table.choices().into_iter().find(|choice| choice.label() == label).expect(label)
}

fn cell<'a>(table: &'a Table, label: &str, situation: Situation) -> &'a Cell {
    table.cell(choice(table, label), situation).expect("measured")
}

/// Checks that only the requests of the last timeout can succeed, which are still open when the zone returns.
fn assert_fails_every_request(table: &Table, label: &str) {
    assert!(cell(table, label, Zone).phases[0].failed_share() > 0.95);
    let scenario = table.scenario_of(Place { choice: choice(table, label), situation: Zone });
    let mut lab = Lab::open(scenario).expect("valid");
    let fault = Instant::ZERO + table.warm_up();
    let mut succeeded = 0;
    lab.advance_with(fault + table.phase_length(), u64::MAX, &mut |entry| {
        // Answers that were on their way at the crash still arrive.
        let is_later = entry.at > fault + Duration::from_ms(100);
        if let EntryKind::Returned { outcome, .. } = &entry.kind {
            succeeded += u64::from(is_later && outcome.is_ok());
        }
    });
    assert_eq!(succeeded, 0);
}

#[test]
fn the_columns_suit_the_cluster() {
    for (scenario, expected) in [
        (cluster(1, 1, 1), "Healthy 0"),
        (cluster(2, 1, 1), "Healthy 0, A node down 1, Partition 1"),
        (cluster(3, 1, 1), "Healthy 0, A node down 1, Two down 2, Partition 1"),
        (cluster(5, 1, 1), "Healthy 0, A node down 1, Two down 2, Partition 2"),
        (cluster(9, 1, 3), "Healthy 0, A node down 1, A zone down 3, Partition 3"),
        (cluster(12, 2, 3), "Healthy 0, A node down 1, A centre down 6, Partition 6"),
    ] {
        let table = Table::new(scenario).expect("valid");
        let columns = table
            .columns()
            .iter()
            .map(|column| format!("{} {}", column.title(), column.nodes.len()));
        assert_eq!(columns.collect::<Vec<_>>().join(", "), expected);
    }
}

#[test]
#[ignore = "measures many cells"]
fn with_three_zones_a_quorum_survives_a_zone_and_all_does_not() {
    let (table, answer) = measure(with_quick_network(cluster(9, 1, 3)), "zone");
    assert_eq!(answer.recommended, Some(choice(&table, "R 2, W 2")));
    assert_eq!(cell(&table, "R 2, W 2", Zone).verdict, Verdict::Meets);
    assert!(cell(&table, "R 1, W 3", Zone).lines()[0].ends_with("% of writes fail"));
    assert_fails_every_request(&table, "R 3, W 3");
    assert!(cell(&table, "R 1, W 2", Zone).lines()[0].ends_with("stale in recovery"));
}

#[test]
#[ignore = "measures many cells"]
fn with_two_centres_the_caption_names_the_trade() {
    let (table, answer) = measure(with_quick_network(cluster(6, 2, 1)), "zone");
    assert_eq!(answer.recommended, None);
    assert!(cell(&table, "LOCAL_QUORUM", Healthy).misses(Harm::StaleReads));
    let detail = answer.caption.detail;
    assert_fails_every_request(&table, "QUORUM");
    assert!(
        detail.starts_with("QUORUM: ") && detail.contains("% fail. LOCAL_QUORUM: none fail, but "),
        "{detail}"
    );
    assert!(detail.ends_with("% stale even when healthy."), "{detail}");
}

#[test]
#[ignore = "measures many cells"]
fn one_acknowledgement_is_named_only_if_nothing_else_qualifies() {
    let mut scenario = cluster(3, 1, 1);
    scenario.slo.objectives.clear();
    let (table, answer) = measure(scenario, "zone");
    assert_eq!(answer.recommended, Some(choice(&table, "R 1, W 1")));
    assert!(answer.caption.detail.ends_with("With W = 1, one lost disk can lose a write."));
    let answer = table.answer(Survival::NO_FAULT).expect("an answer");
    assert_eq!(answer.recommended, Some(choice(&table, "R 1, W 2")));
}

#[test]
#[ignore = "spends a whole budget"]
fn a_limit_beyond_the_budget_is_not_measured_and_not_recommended() {
    let mut scenario = cluster(1, 1, 1);
    scenario.request_slo.success = 0.999_999;
    let (table, answer) = measure(scenario, "none");
    assert_eq!(cell(&table, "R 1, W 1", Healthy).lines(), ["not measured"]);
    assert_eq!(answer.recommended, None);
    assert_eq!(answer.caption.headline, "No choice is known to meet your SLOs.");
}

#[test]
fn a_document_has_the_answer_the_settings_and_a_link() {
    let mut scenario = cluster(1, 1, 1);
    scenario.store.anti_entropy.on = true;
    scenario.store.anti_entropy.period = Duration::from_secs(30);
    let text =
        choices_report(&measure(scenario, "none").0, Survival::NO_FAULT, "http://localhost/");
    for part in [
        "Only R 1, W 1 meets",
        "| Request timeout | 500 ms |",
        "at most 0.1%",
        "runs only every 30 s",
        "(<http://localhost/#",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_cell_has_the_figures_of_its_linked_run() {
    let table = Table::new(cluster(5, 1, 1)).expect("valid");
    let place = Place { choice: table.present(), situation: Partition };
    let cell = Measurement::new(&table, place).finish();
    assert_eq!(cell.runs, 1);
    let (lab, _) = Lab::open_link(&table.link_of(place).expect("a link")).expect("valid");
    assert_eq!(lab.scenario().events.last().map(|event| &event.command), Some(&Command::Heal));
    let phases = crate::long_outages::count_run(lab, table.warm_up(), [table.phase_length(); 2]).0;
    assert!(phases[0].failed > 0 && phases[1].stale > 0, "{phases:?}");
    for (counts, phase) in phases.iter().zip(&cell.phases) {
        assert_eq!(
            [
                phase.reads + phase.writes,
                phase.failed_reads + phase.failed_writes,
                phase.stale_reads
            ],
            [counts.requests, counts.failed, counts.stale]
        );
    }
}

#[test]
fn the_fault_hits_the_nodes_that_hurt_the_row_most() {
    let mut scenario = cluster(5, 2, 1);
    scenario.cluster.nodes = 5;
    scenario.cluster.n = 5;
    scenario.cluster.placement = Some(Placement { replicas: vec![3, 2], racks: Vec::new() });
    let table = Table::new(scenario).expect("valid");
    let victims = |label, situation| {
        &table
            .column_of(Place { choice: choice(&table, label), situation })
            .expect("a column")
            .nodes
    };
    assert_eq!(victims("LOCAL_QUORUM / EACH_QUORUM", Node)[0].0 % 2, 1);
    assert_eq!(victims("QUORUM", Zone).len(), 3);
}

fn measure_cell(scenario: &Scenario, label: &str, situation: Situation) -> Cell {
    let table = Table::new(scenario.clone()).expect("valid");
    Measurement::new(&table, Place { choice: choice(&table, label), situation }).finish()
}

#[test]
fn local_quorum_survives_a_node_of_the_clients_centre_but_not_that_centre() {
    let mut scenario = with_quick_network(cluster(6, 2, 1));
    scenario.clients.centre = Some(1);
    assert_eq!(measure_cell(&scenario, "LOCAL_QUORUM", Node).verdict, Verdict::Meets);
    let without_centre = measure_cell(&scenario, "LOCAL_QUORUM", Zone);
    assert!(without_centre.verdict != Verdict::Meets && without_centre.longer_outage_may_miss);
}

#[test]
fn a_short_outage_without_stale_reads_earns_no_tick_unless_the_quorums_overlap() {
    let mut scenario = with_quick_network(cluster(5, 1, 1));
    scenario.workload.keys = 1_000_000;
    scenario.workload.distribution = Distribution::Uniform;
    assert_eq!(measure_cell(&scenario, "R 1, W 2", Node).lines(), ["a longer outage may miss"]);
}

#[test]
fn a_limit_on_convergence_can_be_missed_although_it_is_longer_than_the_phase() {
    let mut scenario = with_quick_network(cluster(5, 1, 1));
    scenario.network.loss = 0.03;
    scenario.request_slo.success = 0.9;
    scenario.set_slo_limit(2, 12_000.0);
    assert!(measure_cell(&scenario, "R 2, W 2", Healthy).misses(Harm::Convergence));
}

#[test]
fn a_cell_names_its_p99_and_its_skipped_writes() {
    let mut scenario = cluster(5, 1, 1);
    scenario.workload.keys = 10;
    scenario.request_slo.read_time = Some(Duration::from_ms(20));
    let lines = measure_cell(&scenario, "R 2, W 2", Healthy).lines();
    assert!(
        lines[0].starts_with("p99 ")
            && lines[0].ends_with("limit 20 ms")
            && lines[1].ends_with("% of writes skipped"),
        "{lines:?}"
    );
}

#[test]
#[ignore = "measures many cells"]
fn reads_that_ask_only_a_quorum_survive_a_node_with_speculation_and_are_blamed_without() {
    let mut scenario = cluster(9, 1, 3);
    scenario.network.latency = with_median_and_p99(Duration::from_us(1_500), Duration::from_ms(12));
    scenario.store.quorum.ask = Ask::Quorum;
    let (table, answer) = measure(scenario.clone(), "node");
    assert!(answer.caption.detail.contains("Reads ask only R replicas"), "{answer:?}");
    assert!(choices_report(&table, Survival::default(), "").contains("median 1.5 ms, p99 12 ms"));
    scenario.store.gossip.on = true;
    assert!(measure(scenario.clone(), "node").1.caption.detail.contains("Try speculative reads."));
    for quantile in [0.95, 0.99] {
        scenario.store.quorum.speculation = Some(quantile);
        assert_eq!(measure_cell(&scenario, "R 2, W 2", Node).lines(), ["✓"]);
    }
}

#[test]
fn traffic_that_would_exhaust_the_memory_is_not_run() {
    let mut scenario = cluster(1, 1, 1);
    scenario.workload.rate = 100_000.0;
    scenario.workload.keys = 1_000_000;
    assert_eq!(
        measure(scenario, "none").1.caption.headline,
        "This traffic is too heavy to be measured."
    );
}

fn lossy_link(scenario: &mut Scenario, [one, other]: [u16; 2], loss: f64) {
    scenario.store.hints.on = true;
    scenario.network.links.extend([[one, other], [other, one]].map(|[from, to]| Link {
        from: NodeId(from),
        to: NodeId(to),
        latency: None,
        loss: Some(loss),
    }));
}

#[test]
fn a_lossy_link_on_any_pair_of_three_nodes_misses_without_the_third() {
    for (pair, third) in [([0, 1], 2), ([0, 2], 1), ([1, 2], 0)] {
        let mut scenario = with_quick_network(cluster(3, 1, 1));
        lossy_link(&mut scenario, pair, 0.05);
        let mut table = Table::new(scenario).expect("valid");
        let place = Place { choice: choice(&table, "R 2, W 2"), situation: Node };
        table.set_present(place.choice);
        table.insert(place, Measurement::new(&table, place).finish());
        assert!(cell(&table, "R 2, W 2", Node).misses(Harm::FailedRequests), "{pair:?}");
        assert_eq!(table.columns()[1].nodes, [NodeId(third)]);
        let (lab, _) = Lab::open_link(&table.link_of(place).expect("a link")).expect("valid");
        let last = lab.scenario().events.last().map(|event| &event.command);
        assert_eq!(last, Some(&Command::Restart(NodeId(third))));
    }
}

fn parsed(json: &str) -> Scenario {
    scenario_under_traffic(&Lab::open(Scenario::parse(json).expect("a scenario")).expect("valid"))
}

#[test]
fn reads_that_ask_only_a_quorum_of_few_keys_miss_without_their_first_replica() {
    let mut scenario = parsed(r#"{"load": {"keys": 2, "rate": 200}}"#);
    assert_eq!(measure_cell(&scenario, "R 2, W 2", Node).verdict, Verdict::Meets);
    scenario.store.quorum.ask = Ask::Quorum;
    assert!(measure_cell(&scenario, "R 2, W 2", Node).misses(Harm::FailedRequests));
}

#[test]
fn under_little_traffic_each_victim_needs_the_full_evidence() {
    let mut scenario = parsed(r#"{"load": {"rate": 20}}"#);
    let sound = measure_cell(&scenario, "R 2, W 2", Node);
    assert_eq!(sound.verdict, Verdict::Meets);
    assert!(sound.phases[0].reads + sound.phases[0].writes >= 3_000);
    lossy_link(&mut scenario, [0, 1], 0.003);
    for seed in [0, 100, 200, 300] {
        scenario.seed = seed;
        assert_ne!(measure_cell(&scenario, "R 2, W 2", Node).verdict, Verdict::Meets, "{seed}");
    }
}

#[test]
#[ignore = "measures many cells"]
fn a_wrong_clock_under_last_write_wins_is_blamed_for_lost_writes() {
    let scenario = parsed(
        r#"{"cluster": {"time_of_day": "1h", "clocks": [{"node": "B", "skew": "1ms"}]},
            "store": {"versions": {"order": "last_write_wins"}}}"#,
    );
    assert_eq!(
        measure(scenario, "node").1.caption.detail,
        "R 2, W 2 met them for 10 s, but with a wrong clock, last write wins can lose writes."
    );
}

#[test]
fn an_undecided_victim_does_not_hide_one_that_misses() {
    let mut scenario = parsed(
        r#"{"cluster": {"nodes": 3, "time_of_day": "1h", "clocks": [{"node": "A", "skew": "1ms"}]},
            "load": {"rate": 200},
            "store": {"hints": {"on": true}, "versions": {"order": "last_write_wins"}}}"#,
    );
    lossy_link(&mut scenario, [0, 1], 0.05);
    let cell = measure_cell(&scenario, "R 2, W 2", Node);
    assert!(cell.misses(Harm::FailedRequests), "{:?}", cell.lines());
}

#[test]
fn a_tick_for_a_latency_file_needs_fresh_reads_through_replicas_too() {
    let measure_with = |is_measured: bool| {
        let scenario = parsed(&format!(
            r#"{{"cluster": {{"nodes": 5, "coordinator": "apart"}}, "load": {{"rate": 200, "keys": 10}},
                "network": {{"legs": {{"w": {delay}, "a": {delay}, "r": {delay}, "s": {delay}, "measured": {is_measured}}}}}}}"#,
            delay = r#"{"uniform": {"min": "10ms", "max": "30ms"}}"#
        ));
        measure_cell(&scenario, "R 1, W 1", Healthy)
    };
    assert_eq!(measure_with(false).verdict, Verdict::Meets);
    let cell = measure_with(true);
    assert!(cell.misses(Harm::StaleReads) && cell.lines()[0].ends_with("if replicas coordinate"));
}

#[test]
fn last_write_wins_on_shared_keys_runs_until_lost_writes_are_decided() {
    let measure_with = |keys: u32| {
        let mut scenario = parsed(
            r#"{"store": {"versions": {"order": "last_write_wins"}},
                "load": {"rate": 20, "shared_keys": true}}"#,
        );
        scenario.workload.keys = keys;
        measure_cell(&scenario, "R 1, W 3", Healthy)
    };
    assert!(measure_with(50).misses(Harm::LostWrites));
    let cell = measure_with(1_000_000);
    assert_eq!(cell.verdict, Verdict::TooClose);
    assert!((1_000..30_000).contains(&cell.phases[0].writes), "{cell:?}");
    assert!(cell.lines()[1].starts_with("0 of "), "{cell:?}");
}

#[test]
fn on_lost_writes_a_fault_is_no_better_than_healthy() {
    let scenario = parsed(
        r#"{"store": {"versions": {"order": "last_write_wins"}}, "cluster": {"nodes": 3},
            "load": {"rate": 20, "shared_keys": true, "keys": 50}}"#,
    );
    let mut table = Table::new(scenario).expect("valid");
    for situation in [Node, Healthy] {
        let place = Place { choice: choice(&table, "R 2, W 2"), situation };
        table.insert(place, Measurement::new(&table, place).finish());
    }
    assert!(cell(&table, "R 2, W 2", Healthy).misses(Harm::LostWrites));
    assert_eq!(cell(&table, "R 2, W 2", Node).verdict, Verdict::Misses);
}

#[test]
#[ignore = "measures many cells"]
fn the_row_that_is_called_too_close_says_so_itself() {
    let mut scenario = parsed(
        r#"{"cluster": {"nodes": 5, "n": 5}, 
            "load": {"rate": 200, "keys": 400, "clients": 16},
            "network": {"latency": {"uniform": {"min": "0.4ms", "max": "1.5ms"}}}}"#,
    );
    for other in 0..4 {
        lossy_link(&mut scenario, [4, other], 0.01);
    }
    lossy_link(&mut scenario, [1, 2], 0.004);
    let (table, answer) = measure(scenario, "node");
    assert_eq!(answer.caption.detail, "R 3, W 3 is too close to a limit with a node down.");
    assert_eq!(cell(&table, "R 3, W 3", Node).verdict, Verdict::TooClose);
}

#[test]
#[ignore = "measures many cells"]
fn the_answer_says_when_a_fault_has_too_many_victims() {
    let mut scenario = with_quick_network(cluster(24, 1, 1));
    scenario.cluster.n = 5;
    let (table, answer) = measure(scenario, "zone");
    assert_eq!(cell(&table, "R 3, W 3", Zone).lines(), ["not measured"]);
    assert_eq!(
        answer.caption.detail,
        "R 3, W 3 has too many cases to try with two nodes down: 276. Try fewer nodes, or a lower rate."
    );
}

#[test]
#[ignore = "measures many cells"]
fn two_down_is_tried_for_each_pair() {
    // The three nodes that remain need the lossy link, unless one of its ends is down.
    for pair in [[0, 1], [1, 3], [2, 4]] {
        let mut scenario = with_quick_network(cluster(5, 1, 1));
        scenario.cluster.n = 5;
        lossy_link(&mut scenario, pair, 0.05);
        assert_eq!(measure_cell(&scenario, "R 3, W 3", Zone).verdict, Verdict::Misses, "{pair:?}");
    }
}

#[test]
#[ignore = "measures many cells"]
fn twelve_nodes_with_service_times_keep_their_tick_but_too_many_victims_are_not_measured() {
    let with_service_times = |nodes| {
        let mut scenario = with_quick_network(cluster(nodes, 1, 1));
        scenario.cluster.service.time = Some(LatencyModel::Constant(Duration::from_us(100)));
        scenario
    };
    let (table, answer) = measure(with_service_times(12), "node");
    assert_eq!(answer.recommended, Some(choice(&table, "R 2, W 2")));
    let mut scenario = with_service_times(60);
    scenario.slo.objectives.clear();
    assert_eq!(measure_cell(&scenario, "R 1, W 1", Zone).lines(), ["not measured"]);
}

#[test]
#[ignore = "spends a whole budget"]
fn with_loss_a_few_writes_earn_no_tick_for_convergence() {
    let mut scenario = with_quick_network(cluster(5, 1, 1));
    scenario.seed = 21;
    scenario.workload.read_share = 0.99;
    scenario.workload.keys = 40_000;
    scenario.workload.distribution = Distribution::Uniform;
    scenario.request_slo.success = 0.99;
    assert_eq!(measure_cell(&scenario, "R 2, W 2", Healthy).verdict, Verdict::Meets);
    scenario.network.loss = 0.002;
    assert_ne!(measure_cell(&scenario, "R 2, W 2", Healthy).verdict, Verdict::Meets);
}

#[test]
#[ignore = "measures many cells"]
fn a_choice_whose_rare_writes_fail_ranks_last_and_is_named() {
    // With the second share, the runs have almost no write.
    for read_share in [0.995, 0.999_99] {
        let mut scenario = with_quick_network(cluster(3, 1, 1));
        scenario.workload.read_share = read_share;
        scenario.request_slo.success = 0.99;
        let (table, answer) = measure(scenario, "node");
        assert_eq!(answer.recommended, Some(choice(&table, "R 2, W 2")));
        let detail = &answer.caption.detail;
        assert!(detail.contains("R 1, W 3 meets the SLOs, but "), "{detail}");
        assert!(
            detail.ends_with("% of its writes fail with a node down.") && !detail.contains("W = 1"),
            "{detail}"
        );
        assert!(cell(&table, "R 1, W 3", Node).lines()[1].ends_with("% of writes fail"));
        assert_eq!(cell(&table, "R 2, W 2", Node).lines(), ["✓"]);
    }
}

#[test]
#[ignore = "measures many cells"]
fn a_local_level_has_the_w_of_the_clients_centre() {
    let mut scenario = with_quick_network(cluster(6, 2, 1));
    scenario.cluster.n = 4;
    scenario.cluster.placement = Some(Placement { replicas: vec![3, 1], racks: Vec::new() });
    scenario.clients.centre = Some(0);
    let (table, answer) = measure(scenario, "node");
    assert_eq!(answer.recommended, Some(choice(&table, "LOCAL_QUORUM")));
    assert!(!answer.caption.detail.contains("W = 1"), "{answer:?}");
}

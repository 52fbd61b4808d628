//! The measured table: its known answers, and whether its advice holds with other seeds.

use std::collections::BTreeMap;

use ringside_lab::present::scenario_under_traffic;
use ringside_lab::scenario::{LatencyModel, Shape};
use ringside_lab::settings::ReadRepair;
use ringside_lab::story::opening;
use ringside_lab::{
    Anomaly, Command, CoordinatorChoice, Duration, EntryKind, Instant, Interest, Lab, Operation,
    Scenario,
};
use ringside_planning::compare::Situation::{Healthy, Node, Partition, Zone};
use ringside_planning::compare::{
    Answer, Cell, Harm, Measurement, Place, QuorumChoice, Situation, Survival, Table, Verdict,
};
use ringside_planning::report::choices_report;
use ringside_test_size::large_size;

/// Returns the settings of a first visit, with another shape.
fn cluster(nodes: u16, centres: u16, zones: u16) -> Scenario {
    let mut scenario = scenario_under_traffic(&Lab::open(opening::scenario()).expect("valid"));
    scenario.reshape(Shape { nodes, centres, zones, replicas: 3 });
    scenario
}

fn with_quick_network(mut scenario: Scenario) -> Scenario {
    scenario.network.latency = LatencyModel::Exponential { mean: Duration::from_ms(2) };
    scenario
}

fn measure(scenario: Scenario, faults: &str) -> (Table, Answer) {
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
    let mut succeeded = 0;
    lab.advance_with(Instant::ZERO + table.phase_length(), u64::MAX, &mut |entry| {
        // The starting data are written at time zero, before the fault.
        let is_traffic = entry.at > Instant::ZERO;
        if let EntryKind::Returned { outcome, .. } = &entry.kind {
            succeeded += u64::from(is_traffic && outcome.is_ok());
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

/// The requests that began in one phase. They are counted from the journal, apart from the code under test.
#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    requests: u64,
    failed: u64,
    reads: u64,
    stale: u64,
    slow: u64,
}

fn count_run(mut lab: Lab, table: &Table, phases: &mut [Counts]) {
    let end = Instant::ZERO + lab.scenario().duration + lab.scenario().network.client_timeout;
    let mut open = BTreeMap::new();
    let mut is_over = false;
    while !is_over {
        let mut ended = Vec::new();
        is_over = lab.advance_with(end, 1_000, &mut |entry| match &entry.kind {
            EntryKind::Invoked { request, operation, .. } => {
                open.insert(*request, (entry.at, *operation));
            }
            EntryKind::Returned { request, outcome } => {
                ended.push((*request, entry.at, outcome.is_ok()));
            }
            _ => {}
        });
        for (request, at, is_ok) in ended {
            let (began, operation) = open.remove(&request).expect("it has begun");
            let Some(phase) =
                phases.get_mut((began.as_us() / table.phase_length().as_us()) as usize)
            else {
                continue;
            };
            phase.requests += 1;
            phase.failed += u64::from(!is_ok);
            if is_ok && operation == Operation::Get {
                phase.reads += 1;
                phase.stale += u64::from(
                    lab.anomalies(request)
                        .iter()
                        .any(|anomaly| matches!(anomaly, Anomaly::Stale { .. })),
                );
                phase.slow += u64::from(at.since(began) > Duration::from_ms(250));
            }
        }
    }
    assert_eq!(lab.measured().convergence_ms.lost, 0);
}

#[test]
fn a_cell_has_the_figures_of_its_linked_run() {
    let table = Table::new(cluster(5, 1, 1)).expect("valid");
    let place = Place { choice: table.present(), situation: Partition };
    let cell = Measurement::new(&table, place).finish();
    assert_eq!(cell.runs, 1);
    let (lab, _) = Lab::open_link(&table.link_of(place).expect("a link")).expect("valid");
    assert_eq!(lab.scenario().events.last().map(|event| &event.command), Some(&Command::Heal));
    let mut phases = [Counts::default(); 2];
    count_run(lab.for_interest(Interest::Operations), &table, &mut phases);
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

/// Whether a cell meets the default SLOs with ten other seeds together. Few stale reads imply a low staleness age, and
/// without message loss every write converges.
fn holds(table: &Table, place: Place) -> bool {
    let mut phases = vec![Counts::default(); if place.situation == Healthy { 1 } else { 2 }];
    for seed in 1_000_000..1_000_010 {
        let lab = Lab::open(Scenario { seed, ..table.scenario_of(place) }).expect("valid");
        count_run(lab.for_interest(Interest::Operations), table, &mut phases);
    }
    phases.iter().all(|phase| {
        1_000 * phase.failed <= phase.requests
            && 1_000 * phase.stale <= phase.reads
            && 100 * phase.slow <= phase.reads
    })
}

/// Returns a cluster in which a majority plainly meets the SLOs. Its traits repeat with different periods.
fn varied_cluster(number: usize) -> Scenario {
    let [nodes, centres, zones] =
        [[3, 1, 1], [5, 1, 1], [9, 1, 3], [6, 2, 1], [12, 1, 1]][number % 5];
    let mut scenario = cluster(nodes, centres, zones);
    if number % 3 != 1 || centres > 1 {
        scenario = with_quick_network(scenario);
    }
    scenario.seed = number as u64;
    scenario.workload.rate = if number == 0 {
        5_000.0
    } else {
        [1_000.0, 1.0, 200.0, 20.0, 400.0, 5.0, 80.0][number % 7]
    };
    scenario.workload.read_share = [0.75, 0.5, 0.95][number / 2 % 3];
    scenario.workload.keys = [500, 500, 50, 20_000][number / 3 % 4];
    scenario.cluster.coordinator =
        [CoordinatorChoice::Fixed, CoordinatorChoice::Replica][number % 2];
    scenario.store.hints.on = number % 4 == 2;
    if number % 4 >= 2 {
        scenario.store.read_repair = ReadRepair::Off;
    }
    scenario
}

#[test]
#[ignore = "measures many tables"]
fn the_advice_holds_with_ten_other_seeds() {
    let mut ticks = Vec::new();
    for number in 0..large_size(1, 4, 30) {
        let (table, answer) = measure(varied_cluster(number), "node");
        let best = answer.recommended.unwrap_or_else(|| panic!("cluster {number}: {answer:?}"));
        // At the highest rate, checking every tick would take as long as all other clusters together.
        for choice in table.choices().into_iter().filter(|choice| number > 0 || *choice == best) {
            for situation in [Healthy, Node] {
                if table.cell(choice, situation).expect("measured").verdict == Verdict::Meets {
                    let has_held = holds(&table, Place { choice, situation });
                    assert!(
                        has_held || choice != best,
                        "cluster {number}, {situation:?}: {answer:?}"
                    );
                    ticks.push(has_held);
                }
            }
        }
    }
    let broken = ticks.iter().filter(|has_held| !**has_held).count();
    println!("{broken} of {} ticks did not hold", ticks.len());
    assert!(20 * broken <= ticks.len(), "a tick stands for 95% confidence");
}

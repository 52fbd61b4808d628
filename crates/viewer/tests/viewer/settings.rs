//! The panel Settings: it forgets nothing, and what it shows is in force.

use ringside_lab::present::{present_scenario, present_scenario_with_schedule};
use ringside_lab::scenario::Shape;
use ringside_lab::views::staleness::{OperationKind, phase_latencies};
use ringside_lab::{
    BUILT_IN, Command, CoordinatorChoice, Duration, Endpoint, EntryKind, Lab, Level, NodeId,
};
use ringside_planning::compare::QuorumChoice;
use ringside_planning::latencies::Setting;
use ringside_test_size::{large_size, one_in};
use ringside_viewer::panels::settings::{Control, Row, SettingsMessage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::{SettingsGroup, SidePanel};
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{Mechanism, Message};

use crate::harness::{A, Browser, Tab, assert_says, at_ms};

/// Each control of the panel, with a value that a first visit does not have.
pub(crate) const VALUES: [(Control, &str); 23] = [
    (Control::Nodes, "9"),
    (Control::Centres, "2"),
    (Control::Zones, "3"),
    (Control::Tokens, "8 at random"),
    (Control::Timeout, "800 ms"),
    (Control::Delay, "exponential"),
    (Control::Mean, "8 ms"),
    (Control::Median, "1.4 ms"),
    (Control::P99, "90 ms"),
    (Control::CentreDelay, "25 ms"),
    (Control::Loss, "0.5%"),
    (Control::Preset, "YCSB A: half reads, half updates"),
    (Control::Preset, "shared keys"),
    (Control::Rate, "50"),
    (Control::Reads, "60%"),
    (Control::Keys, "40"),
    (Control::Popularity, "all keys equally"),
    (Control::Slo(0), "300 ms"),
    (Control::Slo(1), "2%"),
    (Control::Slo(2), "7 s"),
    (Control::Slo(3), "0.5%"),
    (Control::Slo(4), "1%"),
    (Control::Slo(5), "120 ms"),
];

const FILE: &str = "Percentile  Read Latency  Write Latency\n  (micros)  (micros)\n50%  600  1400\n75%  900  2100\n95%  2000  5000\n99%  4000  9000\nMin  100  300\nMax  9000  20000\n";

fn open() -> Tab {
    let mut tab = crate::ring::free_play();
    tab.set_speed("1");
    tab.open_panel(SidePanel::Settings);
    tab
}

fn set(tab: &mut Tab, control: Control, text: &str) {
    tab.send(SettingsMessage::Set(control, text.to_owned()));
    tab.run_worker(WorkerKind::LatencyReader);
    tab.wait_until(|model| model.snapshot.replay_progress.is_none());
}

fn row(tab: &Tab, control: Control) -> Option<Row> {
    tab.model()
        .snapshot
        .settings
        .iter()
        .flat_map(|group| &group.rows)
        .find(|row| row.control == control)
        .cloned()
}

fn use_file(tab: &mut Tab, text: &str) {
    tab.drop_file("mine.txt", text);
    assert!(tab.run_worker(WorkerKind::LatencyReader));
}

/// A control in the panel or beside it.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Choice {
    Panel(Control, &'static str),
    File,
    Traffic,
    N,
    R,
    Level,
    Hints,
    Coordinator,
    Duplication,
    AddNode,
}

impl Choice {
    fn all() -> impl Iterator<Item = Self> {
        let others = [
            Self::File,
            Self::Traffic,
            Self::N,
            Self::R,
            Self::Level,
            Self::Hints,
            Self::Coordinator,
            Self::Duplication,
            Self::AddNode,
        ];
        VALUES.into_iter().map(|(control, text)| Self::Panel(control, text)).chain(others)
    }

    /// Makes the control appear.
    fn prepare(self, tab: &mut Tab) {
        match self {
            Self::Panel(Control::Median | Control::P99, _) => set(tab, Control::Delay, "my own"),
            Self::Panel(Control::CentreDelay, _) | Self::Level => set(tab, Control::Centres, "3"),
            _ => {}
        }
    }

    fn make(self, tab: &mut Tab) {
        let frame = tab.cluster();
        match self {
            Self::Panel(control, text) => set(tab, control, text),
            Self::File => use_file(tab, FILE),
            Self::Traffic => tab.send(Message::SwitchTraffic(true)),
            Self::N if frame.placement.is_some() => tab.send(RunMessage::SetReplicas(2)),
            Self::N => tab.set_quorum(2, frame.quorum.r(), 2),
            Self::R => tab.set_quorum(frame.quorum.n(), 2, frame.quorum.w()),
            Self::Level => {
                tab.send(Command::Levels { read: Some(Level::LocalQuorum), write: None });
            }
            Self::Hints => tab.send(Message::SwitchMechanism(Mechanism::HintedHandoff, true)),
            Self::Coordinator => tab.send(Command::Coordinator(CoordinatorChoice::Any)),
            Self::Duplication => tab.send(Command::Duplication(0.1)),
            Self::AddNode => tab.send(Message::AddNode),
        }
        tab.play_for_ms(50);
    }

    fn holds(self, tab: &Tab) -> bool {
        let frame = tab.cluster();
        match self {
            Self::Panel(control, text) => {
                row(tab, control).is_some_and(|row| row.value == text && row.problem.is_none())
            }
            Self::File => frame.legs.is_some(),
            Self::Traffic => frame.workload.on,
            Self::N => {
                frame.placement.map_or(frame.quorum.n(), |placement| placement.replicas[0]) == 2
            }
            Self::R => frame.quorum.r() == 2,
            Self::Level => frame.levels.read == Some(Level::LocalQuorum),
            Self::Hints => frame.settings.hints.on,
            Self::Coordinator => frame.coordinator_choice == CoordinatorChoice::Any,
            Self::Duplication => frame.duplication > 0.0,
            Self::AddNode => frame.nodes.len() > 5,
        }
    }

    /// Whether the two controls set the same thing, so that the later one wins.
    fn overlaps(self, other: Self) -> bool {
        use Control::{Delay, Mean, Median, Nodes, P99, Popularity, Preset, Reads};
        matches!(
            (self, other),
            (Self::Panel(Delay | Mean, _) | Self::File, Self::Panel(Median | P99, _))
                | (Self::Panel(Delay, _), Self::File)
                | (Self::Panel(Preset, _), Self::Panel(Preset | Reads | Popularity, _))
                | (Self::Panel(Nodes, _), Self::AddNode)
                | (Self::R, Self::Level)
                | (Self::File, Self::Coordinator)
        )
    }
}

#[test]
fn no_control_forgets_the_value_of_another() {
    let pairs = Choice::all().flat_map(|first| Choice::all().map(move |second| [first, second]));
    let mut lost = Vec::new();
    let pairs =
        pairs.filter(|[first, second]| !first.overlaps(*second) && !second.overlaps(*first));
    for [first, second] in pairs.step_by(large_size(97, 23, 1)) {
        let mut tab = open();
        first.prepare(&mut tab);
        second.prepare(&mut tab);
        first.make(&mut tab);
        second.make(&mut tab);
        let mut linked = Browser::default().open(&tab.share());
        let mut saved = open();
        saved.drop_file("saved.json", &tab.viewer.lab().to_scenario().to_json());
        saved.play_to(tab.now());
        let mut edited = open();
        edited
            .drop_file("edited.json", &present_scenario_with_schedule(tab.viewer.lab()).to_json());
        let mut check = |way, tab: &mut Tab| {
            tab.open_panel(SidePanel::Settings);
            if !first.holds(tab) || !second.holds(tab) {
                lost.push((first, second, way));
            }
        };
        check("at once", &mut tab);
        check("in a link", &mut linked);
        check("in a file", &mut saved);
        check("in the editor", &mut edited);
        tab.reload();
        check("after a reload", &mut tab);
    }
    assert!(lost.is_empty(), "{} values were lost: {lost:?}", lost.len());
}

#[test]
fn nine_nodes_in_three_zones_run_what_was_typed() {
    let mut tab = open();
    set(&mut tab, Control::Delay, "my own");
    for (control, text) in [
        (Control::Median, "1,4"),
        (Control::P99, "9ms"),
        (Control::Rate, "50/s"),
        (Control::Reads, "50 %"),
    ] {
        set(&mut tab, control, text);
    }
    tab.send(Message::SwitchTraffic(true));
    tab.send(Command::Crash(A));
    for (control, text) in [(Control::Nodes, "9"), (Control::Zones, "3"), (Control::Timeout, "2 s")]
    {
        set(&mut tab, control, text);
    }
    assert_eq!(tab.model().title, "Your cluster: 9 nodes in 3 zones");
    assert_eq!(tab.model().scenario.network.client_timeout, Duration::from_secs(4));
    assert!(tab.is_up(A) && tab.cluster().coordinator_choice == CoordinatorChoice::Fixed);
    tab.set_speed("10");
    tab.play_to(at_ms(20_000));
    let reads_per_second = tab.cluster().totals.reads.ok as f64 / tab.now().as_ms() * 1e3;
    assert!((21.0..29.0).contains(&reads_per_second), "{reads_per_second}");
    let delays = tab.viewer.lab().journal(0..u64::MAX).filter_map(|entry| match entry.kind {
        EntryKind::Sent { message, arrives }
            if matches!((message.from, message.to), (Endpoint::Node(_), Endpoint::Node(_))) =>
        {
            Some(arrives.since(entry.at).as_us())
        }
        _ => None,
    });
    let mut delays_us: Vec<u64> = delays.collect();
    delays_us.sort_unstable();
    let [median, p99] = [50, 99].map(|percent| delays_us[delays_us.len() * percent / 100]);
    assert!((1_300..1_500).contains(&median) && (7_500..11_500).contains(&p99), "{median} {p99}");
    tab.send(Message::Undo);
    assert_eq!(tab.model().scenario.cluster.request_timeout, Duration::from_ms(500));
    tab.send(Message::AddNode);
    assert_eq!(tab.cluster().nodes[9].groups[0].zone, Some(0));
}

#[test]
fn a_choice_says_what_else_it_had_to_change_and_an_impossible_one_is_not_offered() {
    let mut tab = open();
    set(&mut tab, Control::Centres, "3");
    assert_says(tab.notice(), "It needs 9 nodes.");
    assert_eq!(row(&tab, Control::Nodes).expect("a list").choices[0], "9");
    tab.send(Command::Levels { read: Some(Level::EachQuorum), write: None });
    set(&mut tab, Control::Centres, "1");
    assert_says(tab.notice(), "N 3, R 2, W 2");
    assert_eq!(row(&tab, Control::CentreDelay), None);
    set(&mut tab, Control::Nodes, "1");
    assert_says(tab.notice(), "N 1, R 1, W 1");
}

#[test]
fn every_shape_is_valid_and_spreads_its_nodes_evenly() {
    let mut scenario = present_scenario(open().viewer.lab());
    for centres in 1..=3 {
        for zones in 1..=5 {
            for replicas in 1..=5 {
                let shape = Shape { nodes: 30, centres, zones, replicas };
                scenario.reshape(shape);
                assert_eq!((scenario.check(), scenario.shape()), (Ok(()), shape));
                if let Some(placement) = scenario.cluster.placement.as_ref().filter(|_| zones > 1) {
                    assert!(
                        (0..100).all(
                            |node| placement.rack(NodeId(node)) == Some(node / centres % zones)
                        )
                    );
                }
            }
        }
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_built_in_run_can_be_edited_and_given_another_cluster_at_its_end() {
    for built_in in one_in(5, BUILT_IN.iter()) {
        let mut lab = Lab::open(built_in.scenario().expect("a scenario")).expect("a run");
        lab.advance_to(at_ms(30_000));
        assert_eq!(present_scenario_with_schedule(&lab).check(), Ok(()), "{}", built_in.name);
        for (control, text) in [
            (Control::Nodes, "12"),
            (Control::Centres, "3"),
            (Control::Zones, "2"),
            (Control::Timeout, "3 s"),
        ] {
            let mut tab = Browser::default().open(&lab.link());
            tab.open_panel(SidePanel::Settings);
            set(&mut tab, control, text);
            assert!(
                Choice::Panel(control, text).holds(&tab),
                "{}: {:?}",
                built_in.name,
                row(&tab, control)
            );
        }
    }
}

#[test]
fn a_bad_value_gets_its_reason_and_changes_nothing() {
    let mut tab = open();
    set(&mut tab, Control::Delay, "my own");
    let before = present_scenario(tab.viewer.lab());
    for (control, text, reason) in [
        (Control::Timeout, "soon", "Type a time"),
        (Control::Timeout, "0", "from 1 \u{b5}s to"),
        (Control::Median, "2 s", "above the p99"),
        (Control::Loss, "120", "from 0% to 100%"),
        (Control::Rate, "1,000", "two ways"),
        (Control::Rate, "-5", "from 0.01 to"),
        (Control::Rate, "", "Type a number"),
        (Control::Keys, "2.5", "whole number"),
        (Control::Slo(1), "0%", "Use a value"),
        (Control::Slo(2), "30", "such as 8 ms or 2 s"),
    ] {
        set(&mut tab, control, text);
        assert_says(row(&tab, control).and_then(|row| row.problem).expect(text), reason);
        assert_eq!(present_scenario(tab.viewer.lab()), before);
    }
    for (control, text) in [
        (Control::Slo(1), "99%"),
        (Control::Slo(1), "0.0001%"),
        (Control::Slo(4), "0.0001%"),
        (Control::Slo(2), "1 h"),
        (Control::Median, "300 \u{b5}s"),
    ] {
        set(&mut tab, control, text);
        assert!(Choice::Panel(control, text).holds(&tab), "{:?}", row(&tab, control));
    }
}

#[test]
fn a_file_sets_only_what_its_fit_assumes_and_asks_only_what_it_lacks() {
    let mut tab = open();
    let mut expected = present_scenario(tab.viewer.lab());
    use_file(&mut tab, "latency\n1\n2\n4\n");
    assert_eq!(present_scenario(tab.viewer.lab()), expected);
    assert_eq!(row(&tab, Control::File(Setting::RoundTrip)), None);
    set(&mut tab, Control::File(Setting::Unit), "milliseconds");
    assert!(tab.cluster().legs.is_some());

    use_file(&mut tab, FILE);
    assert_eq!(row(&tab, Control::File(Setting::Unit)), None);
    assert_eq!(tab.model().layout.settings_group, Some(SettingsGroup::Network));
    assert_says(
        tab.model().snapshot.settings[1].notes.join(" "),
        "split in the way that gives the most stale reads",
    );
    assert_says(tab.model().snapshot.settings[1].notes.join(" "), "A client also waits 4 ms");
    expected.cluster.coordinator = CoordinatorChoice::Apart;
    expected.store.quorum.ask = ringside_lab::settings::Ask::Quorum;
    expected.network.legs = tab.cluster().legs;
    assert_eq!(present_scenario(tab.viewer.lab()), expected);
    set(&mut tab, Control::Delay, "constant");
    assert_eq!((tab.cluster().legs, row(&tab, Control::File(Setting::Level))), (None, None));
}

#[test]
fn a_lesson_keeps_its_cluster_and_its_slos() {
    let mut tab = Browser::default().open("?lesson=merkle");
    let scenario = tab.model().scenario.clone();
    set(&mut tab, Control::Nodes, "9");
    set(&mut tab, Control::Slo(1), "5%");
    assert_eq!(tab.model().scenario, scenario);
}

#[test]
fn a_run_reproduces_its_latency_file_and_says_when_it_does_not() {
    const NODETOOL: &str = "proxy histograms\nPercentile  Read Latency  Write Latency\n  (micros)  (micros)\n50%  1956  1132\n75%  2816  1630\n\
        95%  7008  3379\n98%  12109  5840\n99%  17437  8409\nMin  300  200\nMax  155469  89971\n";
    let mut tab = open();
    set(&mut tab, Control::Nodes, "9");
    tab.set_quorum(3, 2, 2);
    use_file(&mut tab, NODETOOL);
    set(&mut tab, Control::File(Setting::Level), "QUORUM");
    tab.send(Message::SwitchTraffic(true));
    tab.set_speed("10");
    tab.play_for_ms(30_000);
    let latencies = phase_latencies(tab.viewer.lab()).last().expect("a phase");
    let ratios = [
        (OperationKind::Read, 0.5, 1.956),
        (OperationKind::Write, 0.5, 1.132),
        (OperationKind::Read, 0.99, 17.437),
    ]
    .map(|(kind, quantile, file_ms)| {
        (latencies.quantile_ms(kind, quantile).expect("requests") - 4.0) / file_ms
    });
    assert!(
        ratios[..2].iter().all(|ratio| (0.8..=1.2).contains(ratio)) && ratios[2] >= 0.7,
        "{ratios:?}"
    );
    assert_says(tab.model().snapshot.settings[1].notes.concat(), "17.4 ms in your file, ");
    tab.set_quorum(3, 1, 1);
    tab.play_for_ms(10_000);
    assert_says(tab.model().snapshot.settings[1].warnings.concat(), "by over a fifth");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn predicted_takes_the_staler_coordinator_for_a_latency_file() {
    let mut tab = open();
    tab.set_quorum(3, 1, 1);
    use_file(&mut tab, include_str!("../../../../tests/couchdb/writes.csv"));
    tab.send(Command::Coordinator(CoordinatorChoice::Apart));
    tab.reload();
    tab.show_predictions();
    while tab.run_worker(WorkerKind::Predictor) {}
    tab.wait_ms(500);
    let snapshot = &tab.model().snapshot;
    let row = snapshot.predictions.row(QuorumChoice::of(&snapshot.frame)).expect("a forecast");
    assert!(row.fresh[0].1.value < 0.4, "{row:?}");
}

#[test]
fn clients_can_be_put_in_one_of_several_centres() {
    let mut tab = open();
    assert_eq!(row(&tab, Control::Clients), None);
    set(&mut tab, Control::Centres, "2");
    set(&mut tab, Control::Clients, "in centre 2");
    set(&mut tab, Control::Nodes, "8");
    assert_eq!(tab.viewer.lab().cluster().home_centre(), Some(1));
    set(&mut tab, Control::Centres, "1");
    assert_eq!(tab.viewer.lab().cluster().home_centre(), None);
}

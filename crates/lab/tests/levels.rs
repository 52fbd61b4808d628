//! Data centres, racks and consistency levels in scenarios, links, commands, frames and guarantees.

use ringside_lab::frame::{Frame, Vote, log};
use ringside_lab::guarantees::{
    self, FailureScope, Strength, Tolerance, centres_guarantee, invariants,
};
use ringside_lab::scenario::{read_json, set};
use ringside_lab::twins::TwinSetting;
use ringside_lab::views::staleness::model_parameters;
use ringside_lab::{BuiltIn, Command, Focus, Lab, Scenario};
use ringside_sim::EntryKind;
use ringside_staleness::pbs;
use ringside_store::{Duration, Instant, Level, Levels, NodeId, Placement, Quorum};
use serde_json::json;

/// Reads the scenario of two data centres with three replicas each, without its commands and with some fields changed.
fn scenario(changes: &[(&str, &str)]) -> Result<Scenario, String> {
    let built_in = BuiltIn::find("local-quorum").expect("built in");
    let mut scenario = read_json(built_in.json()).expect("a scenario");
    for (path, value) in [("events", "[]")].iter().chain(changes) {
        set(&mut scenario, path, value).expect(path);
    }
    Scenario::from_value(scenario).map_err(|error| error.to_string())
}

fn open(changes: &[(&str, &str)]) -> Lab {
    Lab::open(scenario(changes).expect("possible")).expect("possible")
}

fn levels(read: Level, write: Level) -> Command {
    Command::Levels { read: Some(read), write: Some(write) }
}

#[test]
fn invalid_placements_and_levels_are_refused_with_their_path() {
    for (changes, expected) in [
        (
            &[("cluster.n", "5")][..],
            "cluster.n: n is 5, but the data centres hold 6 replicas of each key",
        ),
        (&[("cluster.placement.replicas", "[]")], "cluster.placement.replicas: give the replicas"),
        (
            &[("cluster.placement.replicas", "[4, 2]")],
            "cluster.placement.replicas[0]: 4 is out of bounds: use 1 to 3",
        ),
        (&[("cluster.placement.rack", "[1]")], "cluster.placement.rack: unknown field `rack`"),
        (&[("cluster.placement.replicas", "[2, 2, 2]")], "network.regions needs \"count\": 3"),
        (&[("network.regions", "null")], "there are 2 data centres"),
        (&[("cluster.read_level", "TWO")], "cluster.read_level: unknown variant `TWO`"),
        (
            &[("cluster.placement", "null"), ("cluster.read_level", "ONE")],
            "cluster.write_level: LOCAL_QUORUM counts replicas by data centre, and there are no data centres",
        ),
        (
            &[("events", r#"[{"at": "1s", "do": {"quorum": {"n": 3, "r": 1, "w": 1}}}]"#)],
            "events[0].do.quorum.n: n is 3, but the data centres hold 6 replicas",
        ),
    ] {
        let refusal = scenario(changes).expect_err("impossible");
        assert!(refusal.contains(expected), "{changes:?}: {refusal}");
    }
}

#[test]
fn files_and_links_keep_the_placement_and_the_levels() {
    for changes in [
        &[][..],
        &[("cluster.placement.racks", "[0, 0, 1, 1, 2]")],
        &[
            ("cluster.placement", "null"),
            ("cluster.read_level", "ONE"),
            ("cluster.write_level", "ALL"),
        ],
        &[("cluster.read_level", "null"), ("cluster.write_level", "null")],
    ] {
        let scenario = scenario(changes).expect("possible");
        assert_eq!(Scenario::parse(&scenario.to_json()), Ok(scenario.clone()));
        let mut lab = Lab::open(scenario).expect("possible");
        lab.command(levels(Level::One, Level::Quorum)).expect("possible");
        let (again, _) = Lab::open_link(&lab.link()).expect("our own link");
        assert_eq!(again.scenario(), lab.scenario());
    }
    let plain = BuiltIn::find("healthy").expect("built in").scenario().expect("a scenario");
    for field in ["placement", "read_level", "write_level"] {
        assert!(!plain.to_json().contains(field), "a scenario without {field} does not mention it");
    }
}

#[test]
fn a_frame_has_the_data_centres_and_the_levels_in_force() {
    let mut lab = open(&[("cluster.placement.racks", "[0, 0, 1]")]);
    let frame = lab.frame(&Focus::default());
    assert_eq!(frame.nodes.iter().map(|node| node.centre).collect::<Vec<_>>(), [0, 1, 0, 1, 0, 1]);
    let racks: Vec<Option<u16>> = frame.nodes.iter().map(|node| node.groups.last()?.zone).collect();
    assert_eq!(racks, [Some(0), Some(0), Some(1), None, None, None]);
    assert_eq!(frame.placement, Some(Placement { replicas: vec![3, 3], racks: vec![0, 0, 1] }));
    let in_force = |frame: &Frame| (frame.levels.read, frame.levels.write, frame.quorum);
    let sizes = |r, w| Quorum::new(6, r, w).expect("possible");
    let local = Some(Level::LocalQuorum);
    assert_eq!(in_force(&frame), (local, local, sizes(2, 2)));
    lab.command(Command::Levels { read: None, write: Some(Level::EachQuorum) }).expect("possible");
    let frame = lab.frame(&Focus::default());
    assert_eq!(in_force(&frame), (local, Some(Level::EachQuorum), sizes(2, 4)));
    lab.command(Command::Quorum { n: 6, r: 3, w: 5 }).expect("possible");
    assert_eq!(in_force(&lab.frame(&Focus::default())), (None, None, sizes(3, 5)));
    let log: Vec<String> = log(&lab, usize::MAX).into_iter().map(|line| line.text).collect();
    for line in [
        "the consistency levels are now: reads at LOCAL_QUORUM, writes at EACH_QUORUM",
        "the consistency levels are now: none",
        "N, R, W are now 6, 3, 5",
    ] {
        assert!(log.iter().any(|text| text.contains(line)), "{line}: {log:#?}");
    }
}

#[test]
fn regions_stay_the_data_centres() {
    let mut lab = open(&[]);
    let regions = |count| {
        Command::Regions(Some(ringside_sim::Regions { count, apart: Duration::from_ms(5) }))
    };
    let refusal = lab.command(regions(3)).expect_err("three").to_string();
    assert!(refusal.contains("there are 2 data centres"), "{refusal}");
    lab.command(regions(2)).expect("as many");
    lab.command(Command::Regions(None)).expect("data centres can be near each other");
    let wan: Command = serde_json::from_str(r#"{"legs": "WAN"}"#).expect("a command");
    assert!(lab.command(wan).is_err(), "the preset has three regions");
}

/// Only votes that count towards the level are shown as counted, and the outcome's text names the level.
#[test]
fn votes_from_another_data_centre_are_not_counted() {
    let mut lab = open(&[]);
    // The nodes near A are slow, so that the others answer first.
    for node in [2, 4] {
        lab.command(Command::Slow { node: NodeId(node), by: Duration::from_ms(300) })
            .expect("possible");
    }
    let through = Some(NodeId(0));
    let put = Command::Put { key: "price".into(), value: "10".into(), through, ttl: None };
    let operation = lab.command(put).expect("possible");
    lab.advance_to(Instant::from_us(200_000));
    let frame = |lab: &Lab| {
        let frame = lab.frame(&Focus { key: None, operation });
        frame.operation.expect("it is kept")
    };
    let open = frame(&lab);
    assert_eq!((open.level, open.needed, open.replicas.len()), (Some(Level::LocalQuorum), 2, 6));
    assert_eq!(open.counted_votes.iter().map(|vote| vote.node).collect::<Vec<_>>(), [NodeId(0)]);
    let far = open.replicas.iter().filter(|replica| replica.node.0 % 2 == 1);
    assert!(far.clone().all(|replica| matches!(replica.vote, Vote::NotNeeded(_))), "{open:#?}");
    assert_eq!(far.count(), 3);
    lab.advance_to(Instant::from_us(2_000_000));
    let ended = frame(&lab);
    assert!(ended.counted_votes.len() == 2 && ended.counted_votes[1].node.0 % 2 == 0, "{ended:#?}");
    let description = ended.outcome.expect("it has ended").description;
    assert_eq!(description, "ok: enough replicas acknowledged for LOCAL_QUORUM");
}

/// The answers of rows 23 and 47: what the levels guarantee between data centres.
#[test]
fn levels_guarantee_what_their_sets_share() {
    use Level::{All, EachQuorum, LocalOne, LocalQuorum, One, Quorum as Majority};
    let mut lab = open(&[]);
    for (read, write, within, between, survives) in [
        (LocalQuorum, LocalQuorum, true, false, false),
        (LocalQuorum, EachQuorum, true, true, true),
        (EachQuorum, LocalQuorum, true, true, false),
        (LocalOne, LocalOne, false, false, false),
        (LocalQuorum, LocalOne, false, false, false),
        (LocalOne, All, true, true, true),
        (Majority, Majority, true, true, true),
        (One, One, false, false, false),
    ] {
        lab.command(levels(read, write)).expect("possible");
        let guarantee = centres_guarantee(&lab).expect("there are data centres");
        let shared = (guarantee.shared_within > 0, guarantee.shared_between > 0);
        assert_eq!(
            (shared, guarantee.survives_loss),
            ((within, between), survives),
            "{read}, {write}"
        );
        let strength = if between { Strength::Kept } else { Strength::Absent };
        assert_eq!(guarantees::read_guarantee(&lab).strength(), strength, "{read}, {write}");
    }
    lab.command(levels(LocalQuorum, LocalQuorum)).expect("possible");
    let overlap = &invariants(&lab, None)[1];
    assert_eq!(
        overlap.why_not_guaranteed.as_deref(),
        Some(
            "A read sees the last write from its own data centre. It can miss a write from another \
             data centre until that write arrives."
        )
    );
    let predicted = model_parameters(&lab).expect("a model").wars.levels();
    assert_eq!(predicted.read.map(pbs::Level::name), Some("LOCAL_QUORUM"));
    lab.command(Command::Quorum { n: 6, r: 3, w: 4 }).expect("possible");
    assert_eq!(
        guarantees::read_guarantee(&lab).strength(),
        Strength::Kept,
        "any three and any four of six"
    );
    assert_eq!(lab.cluster().levels(), Levels::default());
}

/// A twin with another R has no level for reads, and none has another N.
#[test]
fn twins_of_a_run_with_levels_differ_in_what_decides() {
    let lab = open(&[]);
    let settings: Vec<TwinSetting> =
        TwinSetting::alternatives(&lab).into_iter().flatten().collect();
    assert!(!settings.iter().any(|setting| matches!(setting, TwinSetting::N(_))));
    assert!(settings.contains(&TwinSetting::R(4)));
}

/// Whether a read and a write succeed through each data centre while the first `down` replicas in each are down. Each
/// centre has a node more than it needs, which coordinates.
fn survives(replicas: [u16; 2], level: Level, down: [u16; 2]) -> [bool; 2] {
    let n = (replicas[0] + replicas[1]).to_string();
    let mut lab = open(&[
        ("cluster.nodes", "8"),
        ("cluster.n", &n),
        ("cluster.r", "1"),
        ("cluster.w", "1"),
        ("cluster.placement.replicas", &format!("{replicas:?}")),
        ("load.on", "false"),
    ]);
    lab.command(levels(level, level)).expect("possible");
    let holders =
        lab.cluster().ring().preference_list(lab.key("x").position(), lab.cluster().quorum().n());
    let nodes_of =
        |centre: usize| (0..8).map(NodeId).filter(move |node| node.index() % 2 == centre);
    for (centre, count) in down.into_iter().enumerate() {
        for node in nodes_of(centre).filter(|node| holders.contains(node)).take(count.into()) {
            lab.command(Command::Crash(node)).expect("it is up");
        }
    }
    [0, 1].map(|centre| {
        let through = nodes_of(centre).find(|node| !holders.contains(node));
        for request in [
            json!({ "put": { "key": "x", "value": "v", "through": through } }),
            json!({ "get": { "key": "x", "through": through } }),
        ] {
            lab.command(serde_json::from_value(request).expect("a command")).expect("possible");
        }
        let mut successes = 0;
        lab.advance_with(lab.now() + Duration::from_secs(5), u64::MAX, &mut |entry| {
            successes += u32::from(
                matches!(&entry.kind, EntryKind::Returned { outcome, .. } if outcome.is_ok()),
            );
        });
        successes == 2
    })
}

#[test]
fn one_more_crash_than_the_tolerance_is_the_first_that_can_fail_a_request() {
    let pairs = |least: u16, most: [u16; 2]| {
        (least..=most[0])
            .flat_map(move |first| (least..=most[1]).map(move |second| [first, second]))
    };
    for replicas in pairs(1, [3, 3]) {
        for level in Level::ALL {
            let Tolerance { count, scope } = Tolerance::of_level(level, &replicas);
            let fatal = pairs(0, replicas).flat_map(|down| {
                let works = survives(replicas, level, down);
                (0..2).filter(move |centre| !works[*centre]).map(move |centre| match scope {
                    FailureScope::LocalCentre => down[centre],
                    FailureScope::EachCentre => down[0].max(down[1]),
                    FailureScope::Cluster => down[0] + down[1],
                })
            });
            assert_eq!(fatal.min(), Some(count + 1), "{level:?} with {replicas:?}");
        }
    }
}

#[test]
fn the_guarantee_of_a_compared_level_is_the_one_that_applying_it_gives() {
    let before = open(&[]);
    for (read, write) in
        Level::ALL.into_iter().flat_map(|read| Level::ALL.map(|write| (read, write)))
    {
        let mut after = before.clone();
        after.command(levels(read, write)).expect("possible");
        let compared = guarantees::guarantee_under(
            &before,
            after.cluster().quorum(),
            after.cluster().levels(),
        );
        assert_eq!(compared, guarantees::read_guarantee(&after), "{read:?}, {write:?}");
    }
}

#[test]
fn clients_keep_to_their_centre_and_its_guarantee_until_all_of_it_is_down() {
    for rule in ["replica", "any", "fixed", "fastest", "apart"] {
        let mut lab = open(&[
            ("clients.centre", "1"),
            ("cluster.coordinator", rule),
            ("load", r#"{"rate": 200, "keys": 5}"#),
        ]);
        for (crashed, centre, strength) in
            [(1, 1, Strength::Kept), (3, 1, Strength::Kept), (5, 0, Strength::Broken)]
        {
            lab.command(Command::Crash(NodeId(crashed))).expect("a node");
            assert_eq!(guarantees::read_guarantee(&lab).strength(), strength, "{rule}");
            let mut centres = Vec::new();
            lab.advance_with(lab.now() + Duration::from_secs(2), u64::MAX, &mut |entry| {
                if let EntryKind::Node { node, event: ringside_store::Event::Coordinating { .. } } =
                    entry.kind
                {
                    centres.push(node.0 % 2);
                }
            });
            centres.dedup();
            assert_eq!(centres, [centre], "{rule}");
            assert!(invariants(&lab, None).iter().all(|status| !status.is_bug()));
        }
        let (linked, _) = Lab::open_link(&lab.link()).expect("a link");
        assert_eq!(linked.scenario().clients.centre, Some(1));
    }
}

#[test]
fn a_read_that_asks_one_replica_stays_in_its_centre_and_so_does_its_prediction() {
    let mut lab = open(&[
        ("cluster.nodes", "12"),
        ("cluster.tokens", "8"),
        ("keys", "[]"),
        ("cluster.coordinator", "apart"),
        ("cluster.read_level", "ONE"),
        ("store.quorum.ask", "quorum"),
        ("load", r#"{"rate": 200, "keys": 100}"#),
    ]);
    lab.advance_to(lab.now() + Duration::from_secs(3));
    let apart_ms = lab.scenario().regions().expect("centres").apart.as_ms();
    let latencies = ringside_lab::views::staleness::phase_latencies(&lab).last().expect("a phase");
    assert!(
        latencies.quantile_ms(ringside_staleness::OperationKind::Read, 0.99).expect("reads")
            < 2.0 * apart_ms
    );
    let mut prediction =
        pbs::Prediction::new(model_parameters(&lab).expect("a model").wars, &[], 1)
            .expect("possible");
    prediction.run(0..2_000);
    assert!(prediction.read_latency(0.99).expect("reads").value_ms < 2.0 * apart_ms);
}

#[test]
fn a_timeout_that_is_cut_short_and_a_short_list_of_zones_get_a_warning() {
    assert_eq!(scenario(&[]).expect("valid").warnings(), [""; 0]);
    for (change, words) in [
        (("cluster.request_timeout", "5s"), "raise network.client_timeout"),
        (("cluster.placement.racks", "[0, 1, 2]"), "only 3 of 6 nodes"),
    ] {
        assert!(scenario(&[change]).expect("valid").warnings().concat().contains(words));
    }
}

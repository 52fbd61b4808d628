//! Workloads from YCSB and cassandra-stress: their figures, their notes and their refusals, and the lost updates of a run.

use ringside_lab::checker::{Datum, read, updates};
use ringside_lab::export::Transcript;
use ringside_lab::scenario::{Distribution, Workload};
use ringside_lab::{BuiltIn, Lab, Scenario};
use ringside_planning::workload::{self, ImportedWorkload, PRESETS};
use ringside_store::{Instant, Settings};

const ZIPF: Distribution = Distribution::Zipf { exponent: 0.99 };

/// The figures of a workload: the shares of reads, read-modify-writes and inserts, and the distribution.
fn figures(workload: &ImportedWorkload) -> (f64, f64, f64, Distribution) {
    let Workload { read_share, modify_share, insert_share, distribution, .. } = workload.settings;
    (read_share, modify_share, insert_share, distribution)
}

fn refusal(text: &str) -> String {
    workload::read("a file", text).expect_err(text).to_string()
}

#[test]
fn the_presets_have_ycsbs_figures_and_are_what_its_files_are_read_as() {
    let latest = Distribution::Latest { exponent: 0.99 };
    let expected = [
        ("YCSB A", (0.5, 0.0, 0.0, ZIPF), [0.5, 0.5, 0.0, 0.0, 0.0], "zipfian"),
        ("YCSB B", (0.95, 0.0, 0.0, ZIPF), [0.95, 0.05, 0.0, 0.0, 0.0], "zipfian"),
        ("YCSB C", (1.0, 0.0, 0.0, ZIPF), [1.0, 0.0, 0.0, 0.0, 0.0], "zipfian"),
        ("YCSB D", (0.95, 0.0, 1.0, latest), [0.95, 0.0, 0.0, 0.05, 0.0], "latest"),
        ("YCSB F", (0.5, 1.0, 0.0, ZIPF), [0.5, 0.0, 0.0, 0.0, 0.5], "zipfian"),
    ];
    for (preset, (name, expected_figures, shares, distribution)) in PRESETS.iter().zip(expected) {
        let built_in = workload::preset(name).expect(name).expect(name);
        assert_eq!((built_in.name.as_str(), figures(&built_in)), (name, expected_figures));
        assert_eq!(preset.workload(), Ok(built_in.clone()));
        let [reads, updates, scans, inserts, modifies] = shares;
        let file = format!(
            "# Core workload\n\nrecordcount=1000\noperationcount=1000\n\
             workload=site.ycsb.workloads.CoreWorkload\n\nreadallfields=true\n\n\
             readproportion={reads}\nupdateproportion={updates}\nscanproportion={scans}\n\
             insertproportion={inserts}\nreadmodifywriteproportion={modifies}\n\n\
             requestdistribution={distribution}\n"
        );
        let mut from_file = workload::read(name, &file).expect(name);
        let without_effect = from_file.notes.pop();
        assert_eq!(without_effect.as_deref(), Some("Ignored here: operationcount, readallfields."));
        assert_eq!(from_file, built_in);
    }
    let scans = workload::preset("ycsb-e").expect("known").expect_err("scans").to_string();
    assert!(scans.starts_with("scans are not supported"), "{scans}");
    assert_eq!(refusal("readproportion=0\n\nscanproportion=0.95"), format!("line 3: {scans}"));
    assert!(workload::preset("ycsb-g").is_none());
}

#[test]
fn a_workload_leaves_the_rate_and_the_clients_of_the_scenario_unless_it_has_its_own() {
    let present = Workload { rate: 70.0, clients: 9, keys: 3, ..Workload::default() };
    let over = |text: &str| workload::read("a file", text).expect(text).apply_to(&present);
    let settings =
        over("requestdistribution=hotspot\nhotspotdatafraction: 0.1\nhotspotopnfraction 0.9");
    assert_eq!((settings.rate, settings.clients, settings.keys), (70.0, 9, 3));
    assert_eq!(
        settings.distribution,
        Distribution::Hotspot { key_share: 0.1, operation_share: 0.9 }
    );
    // YCSB divides by the sum of the proportions.
    assert_eq!((settings.read_share, settings.shared_keys), (0.95, true));
    let settings =
        over("target=250\nthreadcount = 64\nrecordcount=40\nreadproportion=3\nupdateproportion=1");
    assert_eq!(
        (settings.rate, settings.clients, settings.keys, settings.read_share),
        (250.0, 64, 40, 0.75)
    );
    let rounded = "readproportion=0.68\nupdateproportion=0\ninsertproportion=0.29\nreadmodifywriteproportion=0.03";
    let settings = over(rounded);
    assert!(settings.modify_share + settings.insert_share <= 1.0, "{settings:?}");
    let large = workload::read("a file", "recordcount=2000000000").expect("limited");
    assert_eq!(large.settings.keys, 1_000_000);
    assert_eq!(large.notes[0], "recordcount is 2000000000, but the maximum here is 1000000.");
}

#[test]
fn every_odd_line_of_properties_is_refused_with_its_number() {
    for (text, expected) in [
        ("updatesproportion=0", "line 1: updatesproportion is not a property of YCSB"),
        ("recordcount=ten", "line 1: recordcount must be a number of 0 or more, not ten"),
        (
            "\n# a\nreadproportion=-1",
            "line 3: readproportion must be a number of 0 or more, not -1",
        ),
        ("target=inf", "line 1: target must be a number of 0 or more, not inf"),
        ("requestdistribution=sequential", "line 1: the distribution sequential is not supported"),
        (
            "requestdistribution=hotspot\nhotspotopnfraction=80",
            "line 2: hotspotopnfraction must be from 0 to 1, not 80",
        ),
        (
            "readproportoin=0.9",
            "line 1: readproportoin is not a property of YCSB’s core workload; did you mean readproportion?",
        ),
        ("readproportion", "line 1: readproportion is not a property, such as readproportion=0.5"),
        ("table=a\\\n  b", "line 1: a property cannot continue on the next line"),
        ("workload=site.ycsb.workloads.TimeSeriesWorkload", "line 1: site.ycsb"),
        ("readproportion=0\nupdateproportion=0", "no operation has a share above 0"),
    ] {
        let refusal = refusal(text);
        assert!(refusal.starts_with(expected), "{text}: {refusal}");
    }
}

const PROFILE: &str = "\
# cassandra-stress user profile=likes.yaml ops(insert=1)
# cassandra-stress user profile=likes.yaml n=1M ops\\(insert=1,by_id=5,newest=2,forget=2\\) cl=QUORUM \\
#   -rate threads=20 fixed=300/s -pop dist=gaussian(1..10K)
keyspace: photos
table: likes
table_definition: |
  CREATE TABLE likes (id text PRIMARY KEY, likes int)
columnspec:
  - name: id
    population: uniform(1..10)
queries:
   by_id:   # the usual one
      cql: select likes from likes where id = ?
      fields: samerow
   newest:
      fields: multirow
      cql: >
        SELECT id FROM likes LIMIT 10
   forget:
      cql: 'DELETE FROM likes WHERE id = ?'
   all:
      cql: BEGIN BATCH
";

#[test]
fn the_mix_of_a_cassandra_stress_profile_is_that_of_its_last_command() {
    let workload = workload::read("likes.yaml", PROFILE).expect("a profile");
    let settings = workload.apply_to(&Workload::default());
    assert_eq!((settings.read_share, settings.delete_share), (0.7, 2.0 / 3.0));
    assert_eq!((settings.rate, settings.clients, settings.keys), (300.0, 20, 10_000));
    assert_eq!(
        workload.notes,
        [
            "The mix comes from line 2: insert=1,by_id=5,newest=2,forget=2.",
            "All keys are equally popular here, instead of gaussian(1..10K).",
            "Ignored here: n=1M, cl=QUORUM.",
        ]
    );
    let mixed = "cassandra-stress mixed ratio(write=1,read=3) -rate threads=4";
    let settings = workload::read("a command", mixed).expect(mixed).apply_to(&Workload::default());
    assert_eq!((settings.read_share, settings.clients), (0.75, 4));
}

#[test]
fn a_command_with_ratios_goes_before_a_plain_one_wherever_that_stands() {
    let mixed = "cassandra-stress mixed ratio(write=1,read=3)";
    let fill = "# To fill the table: cassandra-stress write n=1000";
    let read_share = |text: &str| figures(&workload::read("a file", text).expect(text)).0;
    let texts = [format!("{fill}\n{mixed}"), format!("{mixed}\n{fill}"), fill.to_owned()];
    assert_eq!(texts.map(|text| read_share(&text).to_string()), ["0.75", "0.75", "0"]);
}

#[test]
fn properties_of_bindings_are_named_and_a_file_without_any_of_a_workload_is_refused() {
    let read =
        workload::read("x", "readproportion=0.2\nupdateproportion=0.8\ndurability=1\ndebug=false");
    assert_eq!(
        read.expect("a workload").notes.pop().as_deref(),
        Some("Ignored here: debug, durability.")
    );
    let defaults =
        workload::read("x", "workload=site.ycsb.workloads.CoreWorkload").expect("a workload");
    assert_eq!(figures(&defaults), (0.95, 0.0, 0.0, Distribution::Uniform));
    for text in ["", "# nothing\n", "hosts=db-1"] {
        assert!(refusal(text).starts_with("it has no workload property"), "{text}");
    }
    assert!(refusal("recordCont=5").ends_with("did you mean recordcount?"));
    assert!(
        refusal("delayedSeries=0\nworkload=TimeSeriesWorkload")
            .starts_with("line 2: TimeSeriesWorkload")
    );
}

#[test]
fn a_command_of_cassandra_stress_needs_a_profile_only_for_its_own_queries() {
    for (verb, share) in
        [("write", 0.0), ("read", 1.0), ("mixed", 0.5), ("mixed ratio\\(write=1,read=3\\)", 0.75)]
    {
        let read = workload::read("x", &format!("$ cassandra-stress {verb} n=100 -rate threads=4"));
        assert_eq!(
            read.map(|workload| (workload.settings.read_share, workload.settings.clients)),
            Ok((share, 4)),
            "{verb}"
        );
    }
    let command = "cassandra-stress user profile=a.yaml 'ops(insert=1,latest=3)'";
    assert_eq!(workload::required_profile_path(command).as_deref(), Some("a.yaml"));
    let read =
        workload::read_with_profile("x", command, Some("queries:\n  latest:\n    cql: SELECT 1"));
    assert_eq!(read.map(|workload| workload.settings.read_share), Ok(0.75));
}

#[test]
fn a_profile_without_a_mix_or_with_an_unknown_query_is_refused() {
    let with = |ops: &str| refusal(&format!("{PROFILE}# cassandra-stress user {ops}"));
    let last = PROFILE.lines().count() + 1;
    for (ops, expected) in [
        ("ops(gone=1)", format!("line {last}: there is no query gone in this profile")),
        ("ops(insert=a)", format!("line {last}: insert=a is not a ratio, such as insert=1")),
        ("ops(insert=0)", format!("line {last}: no operation has a share above 0")),
        ("ops(insert=1", format!("line {last}: the list of ratios in this command is not closed")),
        ("ops(insert=1) -rate threads=few", format!("line {last}: threads=few has no number")),
        (
            "ops(all=1)",
            "line 21: the query all must be a SELECT, INSERT, UPDATE or DELETE, but is BEGIN BATCH"
                .to_owned(),
        ),
    ] {
        assert_eq!(with(ops), expected);
    }
    let profile: Vec<&str> = PROFILE.lines().skip(3).collect();
    let refusal_of = refusal(&profile.join("\n"));
    assert!(refusal_of.starts_with("the profile does not say how often"), "{refusal_of}");
    let flow = refusal("# cassandra-stress user ops(a=1)\nqueries: {a: {cql: select 1}}");
    assert!(flow.starts_with("line 2: write each query name"), "{flow}");
}

/// Runs a scenario, and counts its read-modify-writes and their conflicts twice: with the metrics, which see the
/// versions, and with the checker, which sees the values that clients have read and written.
fn count_updates(scenario: Scenario) -> [(u64, u64); 2] {
    let until = Instant::ZERO + scenario.duration;
    let mut lab = Lab::open(scenario).expect("possible");
    let mut transcript = Transcript::new(&lab);
    let mut history = Vec::new();
    lab.advance_with(until, u64::MAX, &mut |entry| {
        transcript.write_entry(entry, &mut history).expect("memory");
    });
    let record = read(str::from_utf8(&history).expect("UTF-8")).expect("the history of a run");
    let report = updates::check(&record.history, &Datum::Nil, Datum::as_list);
    let counted = lab.updates();
    assert_eq!(report.keeps_siblings, counted.siblings > 0);
    [(counted.ok, counted.lost + counted.siblings), (report.updates, report.conflicting)]
}

#[test]
fn the_checker_finds_the_lost_updates_that_the_metrics_count() {
    let lost_update = || BuiltIn::find("lost-update").expect("built in").scenario().expect("read");
    let [counted, found] = count_updates(lost_update());
    assert_eq!(counted, found);
    assert!(found.1 > 10, "{found:?}");
    let mut siblings = lost_update();
    siblings.store = Settings::default();
    let [counted, found] = count_updates(siblings);
    assert_eq!(counted, found);
    // YCSB F as it is, with R = W = 1.
    let mut scenario = lost_update();
    let preset = workload::preset("ycsb-f").expect("known").expect("read");
    scenario.workload =
        Workload { rate: 400.0, clients: 20, ..preset.apply_to(&scenario.workload) };
    let [counted, found] = count_updates(scenario);
    assert_eq!(counted, found);
    assert!(found.1 > 10, "{found:?}");
}

#[test]
fn workloads_of_forks_and_scripts_keep_their_meaning() {
    let settings = |text: &str| workload::read("x", text).expect(text).settings;
    for text in [
        "workload=core\nreadproportion=0.75\nupdateproportion=0.25",
        "readproportion=0.75\nupdateproportion=0.25\ndeleteproportion=0",
        "# After cassandra-stress write\nreadproportion=0.75\nupdateproportion=0.25",
        "cassandra-stress mixed ratio(read=3,write=1)\n# cassandra-stress mixed ratio(read=1,write=1)",
    ] {
        assert!((settings(text).read_share - 0.75).abs() < 1e-9, "{text}");
    }
    for (population, keys) in
        [("seq=70001..70020", 20), ("dist=gaussian(11..20,5)", 10), ("dist=FIXED(7)", 1)]
    {
        assert_eq!(
            settings(&format!("cassandra-stress read -pop {population}")).keys,
            keys,
            "{population}"
        );
    }
}

#[test]
fn a_property_is_recognised_with_any_separator() {
    for separator in ["=", ":", ": ", " ", "\u{a0}=\u{a0}"] {
        let text = format!("table: users\nreadproportion{separator}0.05\n");
        let workload = workload::read("x", &text).expect(&text);
        assert!((workload.settings.read_share - 0.5).abs() < 1e-9, "{text}");
    }
}

#[test]
fn a_continued_command_is_joined_as_a_shell_joins_it() {
    for text in [
        "cassandra-stress write\\\n  -rate\\\n\tthreads=7",
        "cassandra-stress write -rate thr\\\neads=7",
        "# cassandra-stress write -rate\\\n#   threads=7",
    ] {
        let workload = workload::read("x", text).expect(text);
        assert_eq!(workload.settings.clients, 7, "{text}");
    }
}

//! The measurements for each (N, R, W) restart when another setting that they depend on changes.

use ringside_lab::scenario::Workload;
use ringside_lab::{BuiltIn, Command, Duration, Focus, Lab};

fn lab() -> Lab {
    let scenario = BuiltIn::find("pbs").expect("built in").scenario().expect("a scenario");
    let mut lab = Lab::open(scenario).expect("a run");
    run(&mut lab);
    lab
}

fn run(lab: &mut Lab) {
    lab.advance_to(lab.now() + Duration::from_secs(3));
}

/// Returns the number of reads under each (N, R, W).
fn reads(lab: &Lab) -> Vec<u64> {
    lab.by_quorum().iter().map(|figures| figures.reads).collect()
}

#[test]
fn rows_are_kept_while_only_n_r_and_w_change() {
    let mut lab = lab();
    lab.command(Command::Quorum { n: 3, r: 2, w: 2 }).expect("other sizes");
    run(&mut lab);
    let [weak, strict] = reads(&lab)[..] else { panic!("{:?}", lab.by_quorum()) };
    assert!(weak > 10 && strict > 10);
    assert_eq!(lab.quorum_figures_start().as_us(), 0);
}

#[test]
fn a_new_latency_mechanism_or_workload_resets_all_rows() {
    let workload = lab().scenario().workload.clone();
    let mut settings = lab().cluster().settings().clone();
    settings.anti_entropy.on = !settings.anti_entropy.on;
    let latency = r#"{ "latency": { "constant": "20ms" } }"#;
    let changes = [
        serde_json::from_str(latency).expect("a command"),
        Command::Settings(Box::new(settings)),
        Command::Workload(Workload { rate: workload.rate * 2.0, ..workload }),
    ];
    for change in changes {
        let mut lab = lab();
        let stale = lab.frame(&Focus::default()).totals.stale_reads;
        assert!(stale > 0 && reads(&lab)[0] > 10);
        lab.command(change.clone()).expect("a change");
        assert_eq!((reads(&lab), lab.quorum_figures_start()), (vec![0], lab.now()), "{change:?}");
        assert_eq!(lab.frame(&Focus::default()).totals.stale_reads, stale, "the run's total stays");
        run(&mut lab);
        assert!(reads(&lab)[0] > 10);
        assert!((lab.by_quorum()[0].in_force_ms - 3_000.0).abs() < 1e-6);
    }
}

#[test]
fn a_paused_workload_keeps_its_measurements() {
    let mut lab = lab();
    let workload = lab.scenario().workload.clone();
    let measured = reads(&lab);
    lab.command(Command::Workload(Workload { on: false, ..workload.clone() }))
        .expect("the load goes off");
    assert_eq!(reads(&lab), measured);
    lab.command(Command::Workload(workload)).expect("the load goes on");
    assert_eq!(reads(&lab), measured);
}

//! The SLOs for failed requests and for read latency.

use ringside_lab::{Lab, Scenario};
use ringside_staleness::slo::Severity::{Fine, Page, Warning};
use ringside_staleness::slo::{Severity, Timescale};
use ringside_store::{Duration, Instant};
use serde_json::{Value, json};

use crate::convergence::open;

/// Opens a run in which every read takes 42 ms.
fn reads(request_slo: &Value, events: &[(f64, Value)]) -> Lab {
    let scenario = json!({
        "cluster": { "nodes": 3, "r": 3, "request_timeout": "300ms" },
        "network": { "latency": { "constant": "20ms" }, "client_latency": { "constant": "1ms" } },
        "load": { "rate": 50, "read_share": 1 },
        "request_slo": request_slo,
    });
    open(scenario, events)
}

fn states_at(lab: &mut Lab, second: u64) -> Vec<Severity> {
    lab.advance_to(Instant::ZERO + Duration::from_secs(second));
    lab.request_slos(Timescale::Compressed).objectives.iter().map(|status| status.state).collect()
}

#[test]
fn an_outage_pages_and_spends_both_budgets_until_it_has_left_the_window() {
    let mut lab =
        reads(&json!({}), &[(10.0, json!({ "crash": "C" })), (15.0, json!({ "restart": "C" }))]);
    assert_eq!(states_at(&mut lab, 10), [Fine, Fine]);
    assert_eq!(states_at(&mut lab, 20), [Page, Page]);
    let failed: u64 = lab.series().iter().map(|window| window.failed).sum();
    for (status, target) in
        lab.request_slos(Timescale::Compressed).objectives.iter().zip([0.001, 150.0])
    {
        assert_eq!((status.objective.target, status.bad), (target, failed));
        assert!(status.budget_left.is_some_and(|left| left <= 0.0));
    }
    assert!(lab.slo_status(Timescale::Compressed).alerts.is_empty());
    assert_eq!(states_at(&mut lab, 80), [Fine, Fine]);
    assert_eq!(lab.slos(Timescale::Compressed).alerts.len(), 4);
}

#[test]
fn a_scenario_and_its_link_set_the_targets() {
    for (read_time, expected) in [("60ms", Fine), ("45ms", Warning), ("40ms", Page)] {
        let link = reads(&json!({ "read_time": read_time }), &[]).link();
        let (mut lab, _) = Lab::open_link(&link).expect("a link");
        assert_eq!(states_at(&mut lab, 10), [Fine, expected], "{read_time}");
    }
}

#[test]
fn a_timeout_is_slow_even_below_the_limit() {
    let mut lab =
        reads(&json!({ "read_time": "5s", "success": 0.5 }), &[(9.0, json!({ "crash": "C" }))]);
    assert_eq!(states_at(&mut lab, 10), [Fine, Page]);
}

#[test]
fn an_impossible_target_is_refused_with_its_path() {
    for (field, value) in
        [("success", json!(99.9)), ("quick_reads", json!(1)), ("read_time", json!("0s"))]
    {
        let error = Scenario::parse(&json!({ "request_slo": { field: value } }).to_string())
            .expect_err(field);
        assert!(error.to_string().contains(&format!("request_slo.{field}")), "{error}");
    }
}

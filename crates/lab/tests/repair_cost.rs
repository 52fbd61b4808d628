//! Faster repair clears the backlog sooner, and requests pay for it.

use ringside_lab::Lab;
use ringside_lab::views::staleness::present_node_figures;
use ringside_store::{Duration, Instant};
use serde_json::{Value, json};

use crate::convergence::open;

/// The second at which a node begins to catch up.
const REPAIR_BEGINS: u64 = 30;

/// Runs a repair under load. Returns its length in seconds, and the worst p99 of reads in that time.
fn repair(seed: u64, store: &Value, events: &[(f64, Value)]) -> (u64, f64) {
    let scenario = json!({
        "seed": seed,
        "store": store,
        "cluster": { "nodes": 3, "service": { "time": { "constant": "1ms" }, "mailbox": 5_000 } },
        "network": { "latency": { "constant": "1ms" }, "client_latency": { "constant": "1ms" } },
        "load": { "rate": 200, "keys": 100_000, "read_share": 0.5 },
    });
    let mut lab = open(scenario, events);
    // A few writes are always on their way.
    let is_behind = |lab: &Lab| {
        present_node_figures(lab)
            .iter()
            .any(|node| node.stale_copies > 10 || node.gauges.keys_to_fetch > 0)
    };
    let seconds = (2..200).find(|second| {
        lab.advance_to(Instant::ZERO + Duration::from_secs(REPAIR_BEGINS + second));
        !is_behind(&lab)
    });
    let during =
        lab.series().into_iter().filter(|window| window.from_ms >= REPAIR_BEGINS as f64 * 1e3);
    (
        seconds.expect("the repair ends"),
        during.filter_map(|window| window.read_ms[1]).fold(0.0, f64::max),
    )
}

fn assert_trade_off(mechanism: &str, events: &[(f64, Value)]) {
    for seed in 1..=ringside_test_size::large_size(1, 1, 3) {
        let results = [40, 100, 100_000].map(|rate| {
            repair(seed, &json!({ "gossip": { "on": true }, mechanism: { "on": true, "keys_per_second": rate } }), events)
        });
        let [(slow_s, slow_p99), (medium_s, _), (fast_s, fast_p99)] = results;
        assert!(
            slow_s > medium_s && medium_s > fast_s && fast_p99 > 2.0 * slow_p99,
            "seed {seed}: {results:?}"
        );
    }
}

fn outage() -> [(f64, Value); 2] {
    [(0.0, json!({ "crash": "C" })), (REPAIR_BEGINS as f64, json!({ "restart": "C" }))]
}

#[test]
fn anti_entropy_trades_latency_for_backlog() {
    assert_trade_off("anti_entropy", &outage());
}

#[test]
fn hints_trade_latency_for_backlog() {
    assert_trade_off("hints", &outage());
}

#[test]
fn streaming_trades_latency_for_backlog() {
    assert_trade_off("streaming", &[(REPAIR_BEGINS as f64, json!({ "join": "D" }))]);
}

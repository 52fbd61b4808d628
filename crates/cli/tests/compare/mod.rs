//! `ringside compare`.

use crate::{Scratch, json, refused, ringside};

const ONE_NODE: &str = r#"{"cluster": {"nodes": 1}}"#;

#[test]
fn a_file_and_its_link_give_the_same_table_and_each_cell_links_to_a_run() {
    let file = Scratch::new("compare.json", ONE_NODE);
    let table = json(&["compare", file.name(), "--json"]);
    assert_eq!([&table["recommended"]["r"], &table["recommended"]["w"]], [1, 1]);
    assert!(table["traffic"].as_str().expect("a sentence").contains("the app"));
    let cell = &table["rows"][0]["cells"]["healthy"];
    assert_eq!(cell["verdict"], "meets");
    let run = json(&["run", cell["link"].as_str().expect("a link"), "--json"]);
    assert_eq!(run["title"], "R 1, W 1: Healthy");

    let link = table["link"].as_str().expect("a link");
    assert_eq!(json(&["compare", link, "--json"]), table);
    assert_eq!(json(&["compare", link, "--seed", "7", "--json"])["seed"], 7);
    let strict = ringside(&["compare", link, "--set", "request_slo.read_time=1ms"]);
    assert_eq!(strict.status.code(), Some(1));
    let text = String::from_utf8(strict.stdout).expect("text");
    assert!(
        text.starts_with(
            "No choice meets your SLOs, even when healthy.\nR 1, W 1: p99 4.0 ms, limit 1 ms."
        ),
        "{text}"
    );
}

#[test]
fn a_fault_that_is_unknown_or_impossible_is_refused() {
    let file = Scratch::new("compare-faults.json", ONE_NODE);
    assert!(
        refused(&["compare", file.name(), "--survive", "fire"]).contains("node, zone or partition")
    );
    assert!(refused(&["compare", file.name(), "--survive", "zone"]).contains("too few nodes"));
}

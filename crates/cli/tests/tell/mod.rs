//! `ringside tell`.

use super::{Scratch, json, ringside};

#[test]
fn tell_prints_the_time_of_each_step() {
    let story = json(&["tell", "not-linearizable", "--json"]);
    let steps = story["steps"].as_array().expect("an array");
    let step = |index: usize| (steps[index]["at_ms"].as_f64(), steps[index]["key"].as_str());
    // The write of the old value ends after two client messages and two between nodes.
    assert_eq!(step(0), (Some(1_050.0), Some("cart")));
    assert_eq!(step(1), (Some(5_000.0), Some("cart")));
    assert!(
        steps
            .iter()
            .all(|step| step["caption"].as_str().is_some_and(|caption| !caption.is_empty()))
    );
    assert_eq!(story["untold"], serde_json::Value::Null);
    let text = ringside(&["tell", "not-linearizable"]);
    let text = String::from_utf8(text.stdout).expect("text");
    assert!(text.contains("    5.000 s  A write of a new value"), "{text}");
}

#[test]
fn a_moment_that_does_not_come_is_named_and_exits_with_1() {
    let output = ringside(&["tell", "not-linearizable", "--set", "events=[]"]);
    assert_eq!(output.status.code(), Some(1));
    let error = String::from_utf8(output.stderr).expect("text");
    assert!(error.contains("step 1 (succeeds) did not happen before"), "{error}");
}

#[test]
fn until_ends_the_story_early() {
    let output = ringside(&["tell", "not-linearizable", "--until", "2s", "--json"]);
    let story: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(story["steps"].as_array().map(Vec::len), Some(1), "{story}");
}

#[test]
fn a_link_leads_to_the_story_of_its_scenario() {
    let link = ringside(&["run", "partition", "--until", "1s", "--link"]);
    let link = String::from_utf8(link.stdout).expect("text");
    let [by_link, by_name] =
        [link.trim(), "partition"].map(|name| json(&["tell", name, "--json"])["steps"].clone());
    assert_eq!(by_link, by_name);
    let own = ringside(&["run", "partition", "--seed", "5", "--until", "1s", "--link"]);
    let own = String::from_utf8(own.stdout).expect("text");
    let story = json(&["tell", own.trim(), "--json"]);
    assert_ne!(story["steps"], by_name, "another run is told by its requests, not by that story");
}

#[test]
fn run_and_tell_print_the_words_of_an_example() {
    let text = "say All is empty.\nview Ring\nAnn writes x = v1\nsay It's stored.\nBen reads x";
    let file = Scratch::new("told.txt", text);
    for command in ["run", "tell"] {
        let output = ringside(&[command, file.name()]);
        let output = String::from_utf8(output.stdout).expect("text");
        let places = ["All is empty.", "Ann writes", "It's stored.", "Ben reads"]
            .map(|part| output.find(part).unwrap_or_else(|| panic!("{part} in {output}")));
        assert!(places.is_sorted(), "{output}");
    }
}

#[test]
fn a_partition_that_replaces_another_tells_who_is_reconnected() {
    let file = Scratch::new("two.txt", "partition others | B\npartition others | C\nAnn reads x");
    let story = json(&["tell", "--json", file.name()]).to_string();
    assert!(story.contains("B is reconnected with A, Ann.") && !story.contains("Heal"), "{story}");
}

//! All orders of messages, in `ringside quorum` and `ringside find --orders`.

use super::{json, refused, ringside};

#[test]
fn quorum_answers_each_question_with_a_proof_or_a_link() {
    let orders = &json(&["quorum", "--r", "1", "--w", "1", "--json"])["orders"];
    assert_eq!(orders.as_object().unwrap().len(), 5);
    let (stale, lost) = (&orders["stale_read"], &orders["lost_write"]);
    assert_eq!((&stale["possible"], &stale["moves"]), (&true.into(), &2.into()));
    assert!(
        lost["possible"] == false && lost["link"].is_null() && lost["states"].as_u64() > Some(100)
    );
    let invariants = ringside(&["invariants", stale["link"].as_str().unwrap()]);
    assert!(String::from_utf8(invariants.stdout).unwrap().contains("stale by 1 write"));
}

#[test]
fn settings_faults_and_limits_change_the_answers() {
    let possible = |more: &[&str], question: &str| {
        let all = [&["quorum", "--n", "2", "--r", "2", "--w", "1", "--json"], more].concat();
        json(&all)["orders"][question]["possible"].as_bool()
    };
    assert_eq!(possible(&[], "lost_write"), Some(false));
    assert_eq!(possible(&["--crashes", "1"], "lost_write"), Some(true));
    assert_eq!(
        possible(&["--set", "store.versions.order=last_write_wins"], "lost_write"),
        Some(true)
    );
    assert_eq!(possible(&["--states", "20"], "lost_write"), None);
    assert_eq!(possible(&["--losses", "1"], "stale_read"), Some(false));
    assert_eq!(
        possible(&["--set", "store.quorum.sloppy=true", "--states", "9000"], "stale_read"),
        Some(true)
    );
    let large = json(&["quorum", "--n", "7", "--json"]);
    assert!(large["orders"].is_null() && large["orders_reason"].is_string());
    assert!(refused(&["quorum", "--set", "store.nonsense=1"]).contains("nonsense"));
    assert!(refused(&["quorum", "--set", "cluster.r=1"]).contains("--r"));
}

#[test]
fn find_tries_the_orders_of_a_scenario_and_says_never_or_not_decided() {
    let status = |more: &[&str]| ringside(&[&["find"], more, &["--orders"]].concat()).status.code();
    assert_eq!(status(&["last-write-wins", "lost-update"]), Some(0));
    assert_eq!(status(&["healthy", "stale-read"]), Some(1));
    assert_eq!(status(&["healthy", "stale-read", "--set", "cluster.r=1"]), Some(0));
    assert_eq!(status(&["healthy", "stale-read", "--states", "9"]), Some(3));
    assert!(refused(&["find", "healthy", "read-repair", "--orders"]).contains("stale-read"));
    assert!(refused(&["find", "healthy", "stale-read", "--losses", "1"]).contains("--orders"));
}

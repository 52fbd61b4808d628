//! `ringside invariants`.

mod table;

use serde_json::Value;

use super::{json, refused, ringside};

pub(super) fn row<'a>(list: &'a Value, id: &str) -> &'a Value {
    let mut rows = list.as_array().expect("an array").iter();
    rows.find(|row| row["id"] == id).unwrap_or_else(|| panic!("{id} in {list}"))
}

#[test]
fn the_list_says_what_is_guaranteed_and_what_has_held() {
    let list = json(&["invariants", "dropped-update", "--json"]);
    assert_eq!(list.as_array().map(Vec::len), Some(9));
    let durable = row(&list, "durable");
    assert_eq!((&durable["promised"], &durable["holds"]), (&false.into(), &false.into()));
    assert!(
        durable["exception"]
            .as_str()
            .is_some_and(|exception| exception.contains("Last write wins"))
    );
    assert!(durable["why"].as_str().is_some_and(|reason| reason.contains("lost: acknowledged")));
    let broken_at = durable["broken_at_ms"].as_f64().expect("a time");
    // Before that moment it had held.
    let before = format!("{}us", (broken_at * 1e3) as u64 - 1);
    let earlier = json(&["invariants", "dropped-update", "--until", &before, "--json"]);
    assert_eq!(row(&earlier, "durable")["holds"], true);
}

#[test]
fn a_key_limits_the_list_to_its_own_history() {
    let text = |more: &[&str]| {
        let output = ringside(&[&["invariants", "not-linearizable"], more].concat());
        assert!(output.status.success());
        String::from_utf8(output.stdout).expect("text")
    };
    let all = text(&[]);
    let table: Vec<&str> = all.lines().skip(3).take_while(|line| !line.is_empty()).collect();
    assert_eq!(table.len(), 9, "{all}");
    assert_eq!(table[0], "held     yes           No acknowledged write is lost");
    assert_eq!(table[5], "held     for each key  Monotonic writes");
    assert!(all.contains("Guaranteed for each key, but not across keys."), "{all}");
    assert_eq!(table[8], "BROKEN   no            Linearizable");
    assert!(all.contains("Linearizable: The key is not a register"), "{all}");
    assert_eq!(text(&["--key", "cart"]), all, "it is the only key");
    let error = refused(&["invariants", "not-linearizable", "--key", "nothing"]);
    assert!(error.contains("no client used this key"), "{error}");
}

//! Searches for a run that meets a condition: the same answer in any slices, and a link that shows it.

use ringside_lab::timeline::MarkKind;
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_store::{Duration, Instant};
use ringside_teaching::find::{Found, Query, Scan, SearchStatus, parse};

fn scenario(name: &str) -> Scenario {
    BuiltIn::find(name).expect("it is built in").scenario().expect("it can be read")
}

fn query(name: &str, condition: &str) -> Query {
    let condition = parse(&[condition]).expect("a condition");
    Query::new(&scenario(name), condition, None).expect("a possible scenario")
}

/// Searches in slices, and returns the run that was found with the number of seeds that had nothing.
fn scan(query: Query, from: u64, seeds: u32, slice: u64) -> (Option<Found>, u32) {
    let mut scan = Scan::new(query, from, seeds);
    loop {
        match scan.advance(slice).expect("a possible scenario") {
            SearchStatus::Searching => {}
            SearchStatus::Found(found) => return (Some(found), scan.seeds_searched()),
            SearchStatus::NotFound => return (None, scan.seeds_searched()),
        }
    }
}

#[test]
fn the_link_of_a_found_run_opens_just_after_the_event() {
    let (found, searched) = scan(query("partition", "conflict"), 40, 50, u64::MAX);
    let found = found.expect("a partition lets siblings appear");
    assert_eq!(found.seed, 40 + u64::from(searched));
    let (mut lab, moment) = Lab::open_link(&found.link).expect("a link");
    assert_eq!((moment, lab.scenario().seed), (found.at, found.seed));
    lab.advance_to(moment);
    let marks = lab.take_marks();
    let first = marks.iter().find(|mark| mark.kind == MarkKind::Conflict).expect("a conflict");
    assert_eq!((first.at, first.request), (found.at, found.request));
    assert!(found.caption.contains("siblings") || found.caption.contains("versions"), "{found:?}");
    assert!(found.url_fragment().starts_with(&format!("#{}?key=k", found.link)), "{found:?}");
    // All seeds before have nothing, and this one is the lowest.
    assert_eq!(scan(query("partition", "conflict"), 40, searched, u64::MAX), (None, searched));
}

#[test]
fn slices_do_not_change_the_answer() {
    let find = |slice| scan(query("not-linearizable", "fails operation=get"), 7, 3, slice);
    let whole = find(u64::MAX);
    assert_eq!(whole, (None, 3));
    assert_eq!(find(100), whole);
    let find = |slice| scan(query("back-in-time", "backward-read"), 1, 20, slice);
    let whole = find(u64::MAX);
    assert!(whole.0.is_some());
    assert_eq!(find(5_000), whole);
}

#[test]
fn an_earlier_end_shortens_the_search_and_not_the_run() {
    let condition = parse(&["changed cut"]).expect("a condition");
    let until = Duration::from_ms(500);
    let scenario = scenario("partition");
    let short = Query::new(&scenario, condition.clone(), Some(until)).expect("a scenario");
    assert_eq!(scan(short, 1, 2, u64::MAX), (None, 2));
    let whole = Query::new(&scenario, condition, None).expect("a scenario");
    let (found, _) = scan(whole, 1, 2, u64::MAX);
    let found = found.expect("the schedule cuts links");
    let (lab, _) = Lab::open_link(&found.link).expect("a link");
    assert_eq!(lab.scenario(), &Scenario { seed: 1, story: None, ..scenario });
    assert_eq!((found.request, found.key), (None, None));
    assert!(!found.caption.is_empty());
}

#[test]
fn what_was_done_by_hand_is_part_of_the_search() {
    let mut lab = Lab::open(scenario("healthy")).expect("a run");
    let condition = || parse(&["stale-read"]).expect("a condition");
    let untouched = Query::from_lab(&lab, condition()).expect("a scenario");
    assert_eq!(scan(untouched, 1, 2, u64::MAX).0, None, "R + W > N and no fault");
    lab.command(Command::Quorum { n: 3, r: 1, w: 1 }).expect("possible");
    lab.advance_to(Instant::from_us(1_000_000));
    let changed = Query::from_lab(&lab, condition()).expect("a scenario");
    assert!(scan(changed, 1, 20, u64::MAX).0.is_some());
}

#[test]
fn a_filter_by_key_holds_for_what_the_coordinator_of_an_operation_does() {
    for condition in ["digest-mismatch key=k2", "speculation key=k2"] {
        let name = if condition.starts_with("digest") { "digests" } else { "speculation" };
        let (found, _) = scan(query(name, condition), 1, 20, u64::MAX);
        let found = found.unwrap_or_else(|| panic!("{condition} comes in no run"));
        assert_eq!(found.key.as_deref(), Some("k2"), "{condition}");
    }
}

//! Waits of days, in which gossip is slowed, give the same answers as waits of hours, in which it is not.

use ringside_lab::{Command, Scenario};

use crate::examples::{answers_in, compile, last};

fn is_slowed(scenario: &Scenario) -> bool {
    scenario.events.iter().any(|event| matches!(event.command, Command::Settings(_)))
}

#[test]
fn a_deleted_value_returns_after_a_grace_period_of_ten_days() {
    let story = |days: u8| {
        last(&format!(
            "with hinted handoff, tombstones kept for 10 days / x = v / crash C / Ann deletes x / wait {days} days / restart C / deliver hints / sync A C / Ben reads x from A C"
        ))
    };
    assert!(story(9).starts_with("nothing |"), "{}", story(9));
    assert!(story(11).starts_with("v |"), "{}", story(11));
}

#[test]
#[ignore = "gossips for hours"]
fn a_slowed_wait_gives_the_answers_of_five_hours_that_are_not_slowed() {
    let read = "deliver hints / Ben reads x only from C, R=1 / show x";
    let grace = "tombstones kept for 4h";
    for lines in [
        format!(
            "with hinted handoff / x = old / crash C / Ann writes x = new / WAIT / show x / restart C / {read}"
        ),
        format!(
            "with hints at the coordinator / x = old / crash C / WAIT / Ann writes x = new via A / restart C / {read}"
        ),
        format!(
            "with hinted handoff / x = old / WAIT / crash C / Ann writes x = new / show x / restart C / {read}"
        ),
        format!(
            "with hinted handoff / x = old / partition A B | C / WAIT / Ann writes x = new / heal / {read}"
        ),
        format!(
            "with hinted handoff, {grace} / x = v / crash C / Ann deletes x / WAIT / restart C / sync A C / {read}"
        ),
        format!(
            "nodes 4 / with sloppy quorum / x on A B C / x = old / WAIT / Ann writes x = v1 / show x / crash C / Ann writes x = v2 / show x / restart C / {read}"
        ),
        format!(
            "with {grace} / x on A B C / x = v / join D / Ann deletes x, only to C, W=1 / WAIT / leave A / show x"
        ),
    ] {
        let [usual, slowed] = ["wait 5h", "wait 11 days"]
            .map(|wait| compile(&lines.replace("WAIT", wait).replace(" / ", "\n")).expect(&lines));
        assert!(!is_slowed(&usual) && is_slowed(&slowed), "{lines}");
        let [usual, slowed] = [usual, slowed].map(|scenario| {
            let answers = answers_in(scenario).into_iter();
            answers.map(|answer| (answer.summary, answer.reason)).collect::<Vec<_>>()
        });
        assert_eq!(usual, slowed, "{lines}");
    }
}

#[test]
fn after_a_slowed_wait_the_nodes_of_any_cluster_notice_a_crash() {
    for nodes in [4, 10, 26] {
        let answer = last(&format!(
            "nodes {nodes} / with sloppy quorum / W=3 / x on A B C / wait 11 days / crash C / Ann writes x = v / show x"
        ));
        assert!(answer.contains("hint"), "{nodes} nodes: {answer}");
    }
}

//! Faults of nodes, links and messages, now and on schedule.

use ringside_lab::{Command, Duration, InFlight, MessageKind, Planned};
use ringside_viewer::state::request_form::Verb;

use crate::harness::{A, C, Tab, assert_says, at_ms};

/// Starts a write, and steps until its two messages to the other replicas are in flight.
fn with_write_in_flight() -> (Tab, [InFlight; 2]) {
    let mut tab = Tab::quiet();
    tab.request_through(C, Verb::Put);
    loop {
        tab.step();
        let mut writes: Vec<InFlight> = tab.viewer.lab().in_flight().collect();
        writes.retain(|flight| flight.kind == MessageKind::Write);
        if let Ok(writes) = writes.try_into() {
            return (tab, writes);
        }
    }
}

fn plan(command: Command, at_ms: u64) -> Command {
    Command::Plan(Planned { at: Duration::from_ms(at_ms), command: Box::new(command) })
}

#[test]
fn a_crash_keeps_the_disk_and_a_wipe_does_not() {
    let mut tab = Tab::quiet();
    tab.write_at(C, "blue");
    let state = |tab: &Tab| (tab.is_up(C), tab.cluster().nodes[C.index()].key_count);
    tab.send(Command::Crash(C));
    assert_eq!(state(&tab), (false, 1));
    tab.send(Command::Restart(C));
    assert_eq!(state(&tab), (true, 1));
    tab.send(Command::Wipe(C));
    assert_eq!(state(&tab), (false, 0));
    tab.send(Command::Restart(C));
    assert_says(tab.read_at(C).description, "one version");
    tab.play_for_ms(100);
    assert_eq!(state(&tab), (true, 1), "read repair has brought the value back");
}

#[test]
fn a_held_message_counts_once_it_is_released() {
    let (mut tab, [held, dropped]) = with_write_in_flight();
    tab.send(Command::Hold(held.id));
    tab.send(Command::Drop(dropped.id));
    tab.play_for_ms(100);
    assert!(tab.operation().outcome.is_none());
    tab.send(Command::Release(held.id));
    assert_says(tab.outcome().description, "ok: 2 of 3");
}

#[test]
fn a_duplicated_message_is_one_vote() {
    let (mut tab, [twice, dropped]) = with_write_in_flight();
    tab.set_quorum(3, 2, 2);
    tab.send(Command::Duplicate(twice.id));
    tab.send(Command::Drop(dropped.id));
    assert_says(tab.log(), "is duplicated");
    tab.play_for_ms(200);
    assert_eq!(tab.operation().counted_votes.len(), 2);
}

#[test]
fn a_delayed_message_is_overtaken() {
    let (mut tab, [late, _]) = with_write_in_flight();
    tab.send(Command::Delay { message: late.id, by: Duration::from_secs(1) });
    assert_says(tab.log(), "takes 1s longer");
    assert_says(tab.outcome().description, "ok: 2 of 3");
    assert!(tab.viewer.lab().in_flight().any(|flight| flight.id == late.id));
}

#[test]
fn chaos_ends_the_faults_that_it_began() {
    let mut tab = Tab::quiet();
    tab.send(Command::Chaos(0.7));
    tab.play_until(|model| model.snapshot.frame.active_random_faults > 0);
    tab.send(Command::Chaos(0.0));
    assert_eq!(tab.cluster().active_random_faults, 0);
    assert!(tab.cluster().nodes.iter().all(|node| node.up));
}

#[test]
fn planned_faults_take_effect_in_time_also_after_a_reload_unless_they_are_cancelled() {
    let mut tab = Tab::quiet();
    for (command, after_ms) in
        [(Command::Crash(A), 500), (Command::Restart(A), 10_000), (Command::Wipe(A), 11_000)]
    {
        tab.send(plan(command, after_ms));
    }
    tab.send(Command::Cancel(tab.cluster().planned_commands[2].number));
    tab.reload();
    assert_eq!((tab.cluster().planned_command_count, tab.is_up(A)), (2, true));
    tab.play_to(at_ms(600));
    assert_eq!((tab.cluster().planned_command_count, tab.is_up(A)), (1, false));
    tab.play_to(at_ms(12_000));
    assert_eq!((tab.cluster().planned_command_count, tab.is_up(A)), (0, true));
}

#[test]
fn an_event_of_the_scenario_can_be_cancelled() {
    let mut tab = Tab::scenario("partition");
    tab.send(Command::Cancel(tab.cluster().planned_commands[0].number));
    tab.play_to(at_ms(3_000));
    assert!(tab.cluster().cuts.is_empty());
}

#[test]
fn a_refused_event_of_the_schedule_is_reported_until_the_run_goes_back() {
    let mut tab = Tab::quiet();
    tab.send(plan(Command::Restart(A), 500));
    tab.play_to(at_ms(1_000));
    assert_says(tab.notice(), "The scheduled command “restart A” at 0.500");
    tab.scrub_to(at_ms(100));
    assert_eq!(tab.notice(), "");
}

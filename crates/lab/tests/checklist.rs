//! The checklist: each task is completed by its own actions, and by nothing else.

use ringside_lab::checklist::{Task, actions};
use ringside_lab::frame::can_be_informed;
use ringside_lab::{BuiltIn, ClientId, Command, Duration, Focus, Lab, Operation, UserRequest};

/// Opens a built-in scenario and runs it until the requests of the first story are over.
fn lab(name: &str) -> Lab {
    let mut lab = Lab::open(BuiltIn::find(name).unwrap().scenario().unwrap()).unwrap();
    pass(&mut lab, 4_000);
    lab
}

fn pass(lab: &mut Lab, ms: u64) {
    lab.advance_to(lab.now() + Duration::from_ms(ms));
}

/// Sends the commands of the acts that lead to a task, with a time between two acts; returns the number of acts.
fn follow(lab: &mut Lab, task: Task, gap_ms: u64) -> usize {
    let focus = Focus { key: Some("colour".to_owned()), operation: None };
    let acts = actions(task, &lab.frame(&focus)).unwrap();
    for act in &acts {
        for command in &act.commands {
            // As in the app, the user is one person at all nodes.
            let request = command.request().filter(|request| request.client == ClientId::USER);
            if let Some(UserRequest { operation: Operation::Put, key, client, .. }) = request
                && can_be_informed(lab, key, client)
            {
                lab.command(Command::Inform { key: key.to_owned(), through: None }).unwrap();
            }
            lab.command(command.clone()).unwrap();
        }
        pass(lab, gap_ms);
    }
    pass(lab, 2_000);
    acts.len()
}

#[test]
fn at_most_four_acts_lead_to_each_task() {
    for name in ["first-look", "healthy"] {
        for task in Task::ALL {
            for gap_ms in [600, 3_000] {
                let mut lab = lab(name);
                let before = lab.tasks_done().clone();
                assert!(!before.contains(&task), "{name}: {task:?} is done by nobody");
                let count = follow(&mut lab, task, gap_ms);
                assert!(lab.tasks_done().contains(&task), "{name}, {gap_ms} ms: {task:?}");
                assert!((2..=4).contains(&count), "{name}: {count} acts for {task:?}");
            }
        }
    }
}

#[test]
fn the_tasks_can_be_done_one_after_the_other_in_any_order() {
    let mut orders = vec![Task::ALL.to_vec(), Task::ALL.into_iter().rev().collect()];
    orders.extend((1..5).map(|first| [&Task::ALL[first..], &Task::ALL[..first]].concat()));
    for order in orders {
        let mut lab = lab("first-look");
        for (number, task) in order.iter().enumerate() {
            let count = follow(&mut lab, *task, 1_000);
            assert!(lab.tasks_done().contains(task), "{task:?}, number {number} of {order:?}");
            assert!(count <= 4, "{count} acts for {task:?} in {order:?}");
        }
    }
}

#[test]
fn the_workload_and_the_schedule_complete_no_tasks() {
    for name in ["partition", "failed-write", "merged-cart", "latency-alone"] {
        let mut lab = lab(name);
        pass(&mut lab, 20_000);
        assert!(lab.tasks_done().is_empty(), "{name}: {:?}", lab.tasks_done());
    }
}

#[test]
fn a_run_that_is_repeated_has_the_same_ticks() {
    let mut lab = lab("healthy");
    follow(&mut lab, Task::FailedPut, 500);
    let (mut again, moment) = Lab::open_link(&lab.link()).unwrap();
    again.advance_to(moment);
    assert_eq!(again.tasks_done(), lab.tasks_done());
    assert!(!lab.tasks_done().is_empty());
}

#[test]
fn a_task_that_the_settings_rule_out_says_why() {
    let mut lab = lab("last-write-wins");
    let focus = Focus { key: Some("colour".to_owned()), operation: None };
    assert!(
        actions(Task::Siblings, &lab.frame(&focus))
            .unwrap_err()
            .to_string()
            .contains("Last write wins")
    );
    lab.command(Command::Quorum { n: 1, r: 1, w: 1 }).unwrap();
    assert!(
        actions(Task::FailedPut, &lab.frame(&focus)).unwrap_err().to_string().contains("raise N")
    );
    assert!(actions(Task::ReadBack, &lab.frame(&Focus::default())).is_err(), "no key is selected");
}

//! A random user: whatever she does, in whatever order parts and answers arrive, nothing panics and the laws hold.

mod actions;
mod captions;
mod laws;

use proptest::prelude::*;

use crate::harness::Browser;
use actions::{Action, action};
use laws::Laws;

/// The number of visits of each test in the inner loop.
const VISITS: u32 = 60;

fn visit(fragment: &str, is_fixed_speed: bool, reduced_motion: bool, actions: &[Action]) {
    let mut browser = if is_fixed_speed { Browser::with_fixed_speed() } else { Browser::default() };
    browser.reduced_motion = reduced_motion;
    let mut tab = browser.open(fragment);
    let mut laws = Laws::default();
    // Last, she pauses and everything that is on its way arrives, so that every visit ends with a saved URL.
    for action in actions.iter().chain([&Action::Settle]) {
        let before = laws::Before::of(&tab);
        action.perform(&mut tab);
        laws.check(&before, action, &tab);
    }
}

/// `cargo xtask test` runs optimised code, and sets `RINGSIDE_THOROUGH` for a thousand visits of each test.
fn config() -> ProptestConfig {
    let cases = if std::env::var_os("RINGSIDE_THOROUGH").is_some() { 1_000 } else { VISITS };
    ProptestConfig::with_cases(cases)
}

fn actions() -> impl Strategy<Value = Vec<Action>> {
    prop::collection::vec(action(), 1..30)
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn on_a_first_visit(is_fixed_speed: bool, reduced_motion: bool, actions in actions()) {
        visit("", is_fixed_speed, reduced_motion, &actions);
    }

    #[test]
    fn in_a_scenario(
        name in prop::sample::select(&actions::SCENARIOS[..]),
        is_fixed_speed: bool,
        actions in actions(),
    ) {
        visit(&format!("?scenario={name}"), is_fixed_speed, false, &actions);
    }

    #[test]
    fn in_a_lesson(name in prop::sample::select(&actions::LESSONS[..]), actions in actions()) {
        visit(&format!("?lesson={name}"), false, false, &actions);
    }
}

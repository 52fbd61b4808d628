//! The two class plans of the manual, as lectures of ready parts.

use ringside_language::text;
use ringside_teaching::lecture::Lecture;

use super::ready::part_for;
use crate::guide::tour_titles;
use crate::state::lecture::PLAN_PREFIX;

/// The lengths of the plans, in minutes.
pub const PLAN_MINUTES: [u16; 2] = [45, 90];

/// What follows the tour, each with the length of the shortest plan that has it.
const PARTS: [(&str, u16); 18] = [
    ("?lesson=replicas", 45),
    ("?lesson=keys", 45),
    ("?lesson=stale", 45),
    ("?puzzle=deliver-the-news", 90),
    ("?puzzle=old-news", 90),
    ("?puzzle=ask-two", 90),
    ("?puzzle=the-wall", 90),
    ("?lesson=quorums", 45),
    ("?lesson=repair", 45),
    ("?lesson=siblings", 45),
    ("?lesson=partition", 45),
    ("?scenario=partition", 45),
    ("?lesson=handoff", 90),
    ("?lesson=gossip", 90),
    ("?lesson=clocks", 90),
    ("?lesson=carts", 90),
    ("?lesson=crdts", 90),
    ("?lesson=merkle", 90),
];

pub(super) fn source(minutes: u16) -> String {
    format!("{PLAN_PREFIX}{minutes}")
}

/// Returns the plan that a source names, if it names one.
pub(super) fn find(source: &str) -> Option<Lecture> {
    plan(source.strip_prefix(PLAN_PREFIX)?.parse().ok()?)
}

pub(super) fn title(minutes: u16) -> String {
    text!("A class of {minutes} minutes")
}

/// Returns the plan of this length in the user's language, if there is one.
pub fn plan(minutes: u16) -> Option<Lecture> {
    let tour = (1..=tour_titles().count()).map(|number| format!("?tour={number}"));
    let rest = PARTS
        .iter()
        .filter(|(_, least)| *least <= minutes)
        .map(|(address, _)| (*address).to_owned());
    let parts = tour.chain(rest).filter_map(|address| part_for(&address).ok()?);
    PLAN_MINUTES.contains(&minutes).then(|| Lecture::new(title(minutes), parts.collect()))
}

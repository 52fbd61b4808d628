//! The cards of the gallery: each card describes what a step of its scenario's story shows.
//!
//! `stories.rs` tells the stories, and fails if a step does not happen.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;

use ringside_lab::story::Trigger;
use ringside_teaching::gallery::{Card, themes};
use ringside_test_files::assert_current;

use crate::manual::{APP, root};

fn cards() -> Vec<Card> {
    themes().unwrap().into_iter().flat_map(|theme| theme.cards).collect()
}

#[test]
fn each_card_says_what_a_step_of_its_story_shows() {
    for card in cards() {
        let name = &card.scenario;
        let story =
            card.built_in().unwrap_or_else(|| panic!("no scenario {name}")).story().unwrap();
        let conditions: Vec<&Trigger> = story.steps.iter().map(|step| &step.when).collect();
        assert!(conditions.contains(&&card.when), "{name} has no step {:?}", card.when);
        assert!(!matches!(card.when, Trigger::At(_)), "{name}: a time shows nothing by itself");
    }
}

#[test]
fn each_card_has_one_short_sentence_and_a_scenario_of_its_own() {
    let cards = cards();
    for Card { scenario, shows, .. } in &cards {
        let is_one = shows.ends_with('.') && !shows.trim_end_matches('.').contains(". ");
        assert!(is_one && shows.len() <= 120, "{scenario}: {shows}");
    }
    let names: BTreeSet<&String> = cards.iter().map(|card| &card.scenario).collect();
    assert_eq!(names.len(), cards.len(), "a scenario is in the gallery once");
}

/// The text before the cards in the manual.
const HEAD: &str = "\
<!-- Written by a test in crates/teaching/tests/gallery.rs from crates/teaching/gallery.json. -->

# Gallery

These are the most instructive scenarios, by theme. Each picture is exported from the app, at the point that its sentence describes.

Click a title to play its story. `ringside tell NAME` prints the story.
";

#[test]
fn the_manual_lists_each_card_with_its_picture() {
    let mut text = HEAD.to_owned();
    for theme in themes().unwrap() {
        write!(text, "\n## {}\n\n| Picture | Scenario |\n|---|---|\n", theme.name).unwrap();
        for card in &theme.cards {
            let name = &card.scenario;
            let shows = &card.shows;
            let title = card.built_in().unwrap().scenario().unwrap().title;
            writeln!(
                text,
                "| <img src=\"gallery/{name}.svg\" alt=\"\" width=\"320\"> \
                 | **[{title}]({APP}#?scenario={name})**<br>{shows}<br>`ringside tell {name}` |"
            )
            .unwrap();
        }
    }
    let root = root();
    assert_current(root.join("docs/gallery.md"), &text);

    let files = fs::read_dir(root.join("docs/gallery")).unwrap();
    let files: BTreeSet<_> =
        files.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    let wanted = cards().into_iter().map(|card| format!("{}.svg", card.scenario)).collect();
    assert_eq!(files, wanted, "`cargo xtask picture` writes them");
}

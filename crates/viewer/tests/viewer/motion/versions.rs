//! A conflict is born, compared and merged.

use ringside_lab::settings::Order;
use ringside_lab::{Command, Person};
use ringside_viewer::drawing::scene::{Paint, Shape};
use ringside_viewer::state::motion::Motion;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, Shortcut};

use super::{Seen, assert_appear_in_order, film, first, motion, visible};
use crate::harness::{A, Browser, Tab};
use crate::pictures::scene_texts;
use crate::versions::{after_the_opening_and_a_write, written_on_both_sides};

/// Returns a tab that shows green, with the clock [A:2, C:1].
fn in_versions() -> Tab {
    let mut tab = after_the_opening_and_a_write();
    tab.wait_ms(8_000);
    tab.look(ViewKind::Versions);
    tab
}

/// Asserts that a card which stays in the picture is seen in every frame after its first, and never jumps.
fn assert_cards_stay(frames: &[Vec<Seen>]) {
    for card in frames[frames.len() - 1].iter().filter(|seen| seen.group.key.ends_with("colour")) {
        let places = frames.iter().map(|frame| {
            frame.iter().find(|seen| seen.group.key.ends_with(&card.group.key)).map(|seen| seen.at)
        });
        let places: Option<Vec<_>> = places.skip_while(Option::is_none).collect();
        let places = places.unwrap_or_else(|| panic!("{} vanishes", card.words));
        assert!(places.windows(2).all(|pair| pair[0].distance(pair[1]) < 50.0), "{places:?}");
    }
}

fn filled_disc_count(tab: &Tab, dot: &str) -> usize {
    let discs =
        visible(tab).into_iter().filter(|seen| seen.group.key == format!("{dot} colour: Holders"));
    discs
        .flat_map(|seen| seen.group.shapes)
        .filter(|shape| matches!(shape, Shape::Box(Paint::Ink, ..)))
        .count()
}

#[test]
fn each_side_of_a_partition_stamps_the_clock_of_the_parent() {
    let mut tab = in_versions();
    tab.set_quorum(3, 1, 1);
    tab.click_partition();
    tab.click_write();
    let frames = film(&mut tab);
    assert_cards_stay(&frames);
    let (index, card) = first(&frames, "violet Ann via A");
    assert!(card.at.distance(first(&frames[index..], "green via C").1.at) < 5.0);
    let carried = frames[index + 10].iter().filter(|seen| seen.words == "A 2");
    assert_eq!(carried.count(), 3, "yellow, green and the new card have this counter");
    assert_appear_in_order(&frames, &["violet Ann via A", "A", "A 3 +1"]);
    assert_eq!(filled_disc_count(&tab, "A3"), 1);
    tab.wait_ms(8_000);
    assert_eq!(filled_disc_count(&tab, "A3"), 2);

    tab.send(Message::RequestAs(Person::SECOND, Verb::Put));
    let frames = film(&mut tab);
    assert_cards_stay(&frames);
    assert_appear_in_order(&frames, &["orange Ben via C", "C 2 +1", "3>2", "1<2", "concurrent"]);
    let shows_partition = |tab: &Tab| tab.scene().description.contains("The partition separates");
    assert!(shows_partition(&tab));
    tab.wait_ms(8_000);
    tab.send(Command::Heal);
    tab.wait_ms(8_000);
    assert!(!shows_partition(&tab));
    assert_eq!(["A3", "C2"].map(|dot| filled_disc_count(&tab, dot)), [2, 1]);
}

#[test]
fn two_cards_are_born_together_and_a_merge_takes_the_larger_counters() {
    let mut tab = in_versions();
    let mut frames = vec![visible(&tab)];
    tab.take(Offer::MakeConflict);
    frames.extend(film(&mut tab));
    assert_cards_stay(&frames);
    assert_eq!(first(&frames, "A 3 +1").0, first(&frames, "C 2 +1").0);
    tab.wait_ms(10_000);
    tab.take(Offer::Merge);
    let frames = film(&mut tab);
    assert_cards_stay(&frames);
    let stamped = first(&frames, "A 4 +1").0;
    for larger in ["A 3", "C 2"] {
        let places = |frame: usize| {
            frames[frame].iter().filter(move |seen| seen.words == larger).map(|seen| seen.at.x)
        };
        let [early, midway, late] =
            [19, 28, stamped - 1].map(|frame| places(frame).fold(0.0, f64::max));
        assert!(early < midway && midway < late, "{larger}: {early}, {midway}, {late}");
    }
}

#[test]
fn an_earlier_conflict_is_compared_once_and_replayed_on_request() {
    let mut tab = written_on_both_sides();
    tab.pause();
    tab.look(ViewKind::Versions);
    assert_appear_in_order(&film(&mut tab), &["orange Ben via C", "3>2", "1<2", "concurrent"]);
    let still = (tab.moment(), tab.scene());
    tab.look(ViewKind::Ring);
    tab.look(ViewKind::Versions);
    assert_eq!(motion(&tab), None);
    assert!(tab.model().snapshot.offers.contains(&Offer::WatchAgain));
    tab.take(Offer::WatchAgain);
    assert_appear_in_order(
        &film(&mut tab),
        &["green via C", "A 3 +1", "orange Ben via C", "C 2 +1", "concurrent"],
    );
    assert_eq!((tab.moment(), tab.scene()), still);
    tab.reload();
    for _ in 0..20 {
        assert_eq!(motion(&tab), None, "a link shows the still picture");
        tab.frame();
    }
    assert!(scene_texts(&tab.scene()).contains(&"concurrent".to_owned()));
}

#[test]
fn a_clock_with_a_gap_is_not_compared_by_columns() {
    let mut tab = in_versions();
    for value in ["one", "two"] {
        tab.send(Command::Put {
            key: "colour".to_owned(),
            value: value.to_owned(),
            through: Some(A),
            ttl: None,
        });
    }
    let mut frames = Vec::new();
    while !tab.scene().description.contains("two:") {
        frames.extend(film(&mut tab));
    }
    assert_appear_in_order(
        &frames,
        &["saw A:2, C:1", "A:4, saw A:2, C:1", "neither saw the other", "concurrent"],
    );
    assert!(
        frames
            .iter()
            .flatten()
            .all(|seen| !seen.words.contains(['<', '>']) && seen.words != "A 4 +1")
    );
}

#[test]
fn last_write_wins_compares_the_timestamps_before_it_strikes_the_loser_out() {
    let mut tab = in_versions();
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    tab.take(Offer::MakeConflict);
    let frames = film(&mut tab);
    let struck =
        frames.iter().position(|frame| frame.iter().any(|seen| seen.group.key.ends_with("Strike")));
    assert!(Some(first(&frames, "↓ larger").0) < struck);
}

#[test]
fn the_lessons_show_their_motions() {
    for (lesson, wanted) in [
        ("siblings", &["Birth", "Comparison"][..]),
        ("merkle", &["Ripple"]),
        ("keys", &["Takeover"]),
    ] {
        let mut tab = Browser::default().open(&format!("?lesson={lesson}"));
        let mut played = String::new();
        for _ in 0..10 {
            tab.send(Shortcut::RemoteKey { forward: true });
            for _ in 0..12 {
                tab.wait_ms(500);
                played.extend(motion(&tab).map(|motion| format!("{motion:?}")));
                assert!(tab.choices().is_none() || motion(&tab) != Some(Motion::Comparison));
            }
        }
        assert!(wanted.iter().all(|name| played.contains(name)), "{lesson}: {played}");
    }
}

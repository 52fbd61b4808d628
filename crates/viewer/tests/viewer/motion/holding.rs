//! Pause holds an explanation, and Step or the remote plays it beat by beat.

use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{BrowserMessage, Message, Shortcut, TimeMessage};

use super::{motion, visible};
use crate::harness::Tab;
use crate::ring::free_play;
use crate::versions::written_on_both_sides;

const REMOTE: Shortcut = Shortcut::RemoteKey { forward: true };

/// Steps through a held explanation, and lists which of some words each beat ends with.
fn beats(tab: &mut Tab, step: &Message, words: &[&str]) -> Vec<String> {
    let before = tab.moment();
    let mut beats = Vec::new();
    while motion(tab).is_some() {
        assert!(!tab.model().can_pause() && beats.len() < 20);
        tab.send(step.clone());
        tab.wait_ms(3_500);
        let seen = visible(tab);
        let shown = words.iter().filter(|word| {
            seen.iter()
                .any(|seen| seen.words.contains(**word) && (word.len() > 1 || seen.words == **word))
        });
        beats.push(shown.copied().collect::<Vec<_>>().join(" "));
    }
    assert_eq!(tab.moment(), before, "the run has not moved");
    beats
}

const WALK: [&str; 4] = ["hash", "1", "2", "3"];
const WALK_BEATS: [&str; 5] = ["hash", "hash 1", "hash 1 2", "hash 1 2 3", "1 2 3"];

#[test]
fn pause_holds_the_walk_in_a_paused_run_and_each_step_plays_one_beat() {
    for step in [TimeMessage::StepForward.into(), Message::from(REMOTE)] {
        let mut tab = free_play();
        tab.pause();
        tab.type_key("pizza");
        assert!(tab.model().can_pause() && !tab.model().playing);
        tab.send(Shortcut::PlayOrPause);
        assert_eq!(beats(&mut tab, &step, &WALK), WALK_BEATS);
    }
}

#[test]
fn play_finishes_a_held_explanation_and_leaves_the_run_as_it_was() {
    for was_playing in [false, true] {
        let mut tab = free_play();
        tab.send(TimeMessage::Play(was_playing));
        tab.type_key("pizza");
        tab.wait_ms(1_000);
        tab.send(TimeMessage::Play(false));
        let held_at = tab.viewer.motion_elapsed_ms();
        tab.wait_ms(5_000);
        assert!(held_at > Some(900.0) && tab.viewer.motion_elapsed_ms() == held_at);
        tab.send(TimeMessage::Play(true));
        tab.wait_ms(1_000);
        assert!(motion(&tab).is_some());
        tab.wait_ms(1_500);
        assert_eq!((motion(&tab), tab.model().playing), (None, was_playing));
    }
}

#[test]
fn the_remote_steps_only_a_held_explanation_and_never_repeats_one() {
    let mut tab = free_play();
    tab.type_key("pizza");
    for _ in 0..3 {
        assert!(
            tab.model().snapshot.offers.contains(&Offer::WatchAgain)
                || tab.model().snapshot.frame.operation.is_some()
        );
        tab.send(REMOTE);
        assert_eq!(motion(&tab), None);
    }
}

#[test]
fn a_conflict_is_stepped_through_with_and_without_reduced_motion() {
    for is_reduced in [false, true] {
        let mut tab = written_on_both_sides();
        tab.pause();
        tab.deliver(BrowserMessage::ReducedMotion(is_reduced));
        tab.look(ViewKind::Versions);
        assert_eq!(motion(&tab).is_none(), is_reduced);
        tab.take(Offer::WatchAgain);
        tab.send(TimeMessage::Play(false));
        let mut shown =
            beats(&mut tab, &REMOTE.into(), &["A 3 +1", "C 2 +1", "3>2", "1<2", "concurrent"]);
        shown.retain(|words| !words.is_empty());
        assert_eq!(shown, ["A 3 +1", "C 2 +1", "3>2", "3>2 1<2", "3>2 1<2 concurrent"]);
    }
}

#[test]
fn the_remote_goes_back_through_the_same_beats() {
    let mut tab = written_on_both_sides();
    tab.pause();
    tab.look(ViewKind::Versions);
    tab.take(Offer::WatchAgain);
    tab.send(TimeMessage::Play(false));
    let before = tab.moment();
    let words = |tab: &Tab| visible(tab).into_iter().map(|seen| seen.words).collect::<Vec<_>>();
    let mut pictures = Vec::new();
    while !words(&tab).iter().any(|words| words.contains("3>2")) {
        pictures.push(words(&tab));
        tab.send(REMOTE);
        tab.wait_ms(3_500);
    }
    assert!(pictures.len() > 4, "it passes two births");
    for picture in pictures.iter().rev() {
        tab.send(Shortcut::RemoteKey { forward: false });
        assert_eq!(&words(&tab), picture);
    }
    assert_eq!(tab.moment(), before, "the run has not moved");
}

#[test]
fn with_reduced_motion_the_walk_ends_at_once_and_watch_again_shows_each_beat() {
    let mut tab = free_play();
    tab.deliver(BrowserMessage::ReducedMotion(true));
    tab.type_key("pizza");
    assert!(motion(&tab).is_none() && visible(&tab).iter().any(|seen| seen.words == "3"));
    tab.take(Offer::WatchAgain);
    tab.send(TimeMessage::StepForward);
    assert!(tab.viewer.motion_elapsed_ms() > Some(1_000.0), "the beat's end appears at once");
    assert_eq!(beats(&mut tab, &REMOTE.into(), &WALK), WALK_BEATS[1..]);
}

#[test]
fn a_merge_can_be_watched_again_and_held() {
    let mut merged = written_on_both_sides();
    merged.set_quorum(3, 3, 1);
    merged.look(ViewKind::Versions);
    merged.send(Offer::Heal);
    merged.send(Offer::Merge);
    merged.wait_ms(30_000);
    merged.take(Offer::WatchAgain);
    merged.send(TimeMessage::Play(false));
    assert_eq!(beats(&mut merged, &REMOTE.into(), &["+1"]), ["", "", "+1", ""]);
}

#[test]
fn a_join_can_be_held() {
    let mut tab = free_play();
    tab.send(Message::AddNode);
    tab.send(TimeMessage::Play(false));
    let words = "replicates this arc";
    assert_eq!(beats(&mut tab, &REMOTE.into(), &[words]), ["", words]);
}

//! Every scene can be read: in every built-in scenario, and on a laptop, on Stage and on a phone.

use ringside_lab::{BUILT_IN, Command, NodeId};
use ringside_test_size::one_in;
use ringside_viewer::drawing::scene::{Scene, Size};
use ringside_viewer::guide::StoryState;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Shortcut, ViewFrame};

use crate::harness::{Browser, Tab};
use crate::random_user::every_view_caption_agrees_with_its_picture;

/// The sizes of the pane at 1366x768, on Stage at 1280x720, and at 390x844.
pub(crate) const SIZES: [Size; 3] = [
    Size { width: 990.0, height: 470.0 },
    Size { width: 790.0, height: 400.0 },
    Size { width: 480.0, height: 508.0 },
];
/// The maximum number of words in a picture. Its buttons may add ten.
const MAX_WORDS: usize = 50;
const VIEWS: [ViewKind; 6] = [
    ViewKind::Messages,
    ViewKind::Versions,
    ViewKind::Merkle,
    ViewKind::Ring,
    ViewKind::Gossip,
    ViewKind::Twins,
];

pub(crate) fn scene_texts(scene: &Scene) -> Vec<String> {
    scene.texts().map(|(text, _)| text.content.clone()).collect()
}

/// Asserts that the picture of the open view has few words, all within the pane and none on top of another.
#[track_caller]
pub(crate) fn assert_readable(tab: &Tab, context: &str) {
    for size in SIZES {
        let context = format!("{context}, {:?}, {} wide", tab.model().layout.view(), size.width);
        let scene = scene_of(&tab.viewer, size).unwrap_or_else(|| panic!("{context}: no picture"));
        assert_no_text_is_hidden(&scene, &context);
        assert_has_few_words(&scene, &context);
        if let ViewFrame::Versions(frame) = &tab.model().snapshot.view_frame {
            crate::versions::assert_ancestry_is_drawn(&frame.lineage, &scene, size, &context);
        }
    }
}

#[track_caller]
pub(crate) fn assert_no_text_is_hidden(scene: &Scene, context: &str) {
    assert!(!scene.description.is_empty(), "{context}: no description");
    assert!(!format!("{scene:?}").contains("NaN"), "{context}: {scene:?}");
    let texts: Vec<_> = scene.texts().collect();
    for (index, (text, area)) in texts.iter().enumerate() {
        assert!(area.is_within(scene.size), "{context}: {text:?} is cut off");
        let covered = texts[..index].iter().find(|(_, other)| other.overlaps(*area));
        assert!(covered.is_none(), "{context}: {text:?} is on top of {covered:?}");
    }
}

#[track_caller]
pub(crate) fn assert_has_few_words(scene: &Scene, context: &str) {
    let is_word = |word: &&str| {
        word.chars().filter(|letter| letter.is_alphabetic()).count() > 1
            && u16::from_str_radix(word, 16).is_err()
    };
    let texts = scene.texts().map(|(text, _)| text).chain(scene.texts_on_paths());
    let count = texts.flat_map(|text| text.content.split(' ')).filter(is_word).count();
    assert!(count <= MAX_WORDS, "{context}: {count} words in {:?}", scene_texts(scene));
}

#[test]
fn every_view_can_be_read_at_every_step_of_every_story() {
    for built_in in one_in(10, BUILT_IN) {
        let mut tab = Browser::default().open(&format!("?scenario={}", built_in.name));
        tab.wait_until(|model| {
            model.guide.story().is_some_and(|story| story.step_index().is_some())
        });
        let steps = tab.model().guide.story().map_or(0, StoryState::step_count);
        for step in 1..=steps {
            let was_playing = tab.model().playing;
            for view in VIEWS {
                tab.look(view);
                assert_readable(&tab, &format!("{} {step}", built_in.name));
                every_view_caption_agrees_with_its_picture(&tab.model());
                assert_eq!(
                    tab.model().playing,
                    was_playing,
                    "{}: {view:?} stops time",
                    built_in.name
                );
            }
            tab.show_ranges();
            every_view_caption_agrees_with_its_picture(&tab.model());
            tab.send(Shortcut::ToggleRanges);
            tab.send(Shortcut::RemoteKey { forward: true });
            tab.wait_until(|model| model.seeking.is_none());
        }
    }
}

#[test]
fn no_view_stops_a_first_visit() {
    for view in VIEWS {
        let mut tab = Tab::first_visit();
        tab.look(view);
        for _ in 0..20 {
            assert!(tab.model().playing, "{view:?}");
            assert_readable(&tab, "a first visit");
            tab.wait_ms(200);
        }
    }
}

#[test]
fn large_clusters_can_be_read() {
    for (nodes, n, tokens) in [(1, 1, 1), (10, 3, 8), (10, 9, 1), (30, 5, 8), (100, 3, 256)] {
        let mut tab = Tab::quiet();
        let cluster = format!(
            r#"{{"nodes": {nodes}, "tokens": {tokens}, "n": {n}, "r": 1, "w": 1, "request_timeout": "1s"}}"#
        );
        let rest = r#""store": {"gossip": {"on": true}}, "network": {"latency": {"constant": "5ms"}, "client_latency": {"constant": "3ms"}, "client_timeout": "2s"}"#;
        tab.drop_file(
            "large.json",
            &format!(
                r#"{{"format": 2, "title": "Large", "duration": "10s", "cluster": {cluster}, {rest}}}"#
            ),
        );
        assert_eq!(tab.cluster().nodes.len(), nodes, "{}", tab.notice());
        tab.click_write();
        tab.outcome();
        for view in VIEWS {
            tab.look(view);
            assert_readable(&tab, &cluster);
        }
    }
}

/// The client of a small side stands outside the ring, where Twins has little room.
#[test]
fn every_view_can_be_read_with_a_client_on_either_side_of_any_partition() {
    let nodes = || (0..5).map(NodeId);
    for bits in 1..16 {
        let mut tab = Tab::quiet();
        let side = nodes().filter(|node| bits & (1 << node.0) != 0);
        tab.send(Command::Partition(side.collect()));
        for coordinator in nodes() {
            tab.write_at(coordinator, "green");
            for view in VIEWS {
                tab.look(view);
                assert_readable(&tab, &format!("partition {bits:05b}, write at {coordinator}"));
            }
        }
    }
}

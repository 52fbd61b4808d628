//! Motion that explains: when it plays, what each frame shows, and how it ends.

mod holding;
mod ring;
mod versions;
mod walk;

use std::collections::BTreeSet;

use ringside_lab::Command;
use ringside_viewer::drawing::Point;
use ringside_viewer::drawing::scene::{Pose, Scene, Shape, ShapeGroup};
use ringside_viewer::pictures::{scene_of, scene_of_ring};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::motion::Motion;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{
    BrowserMessage, LayoutMessage, Message, SelectionMessage, Shortcut, TimeMessage, ViewFrame,
};

use crate::harness::Tab;
use crate::pictures::SIZES;
use crate::ring::free_play;

const FRAME_MS: f64 = 16.0;

/// Asserts that within the motion nothing jumps or fades out and in, and that it ends in the still picture.
#[track_caller]
pub(crate) fn assert_motion_is_lawful(tab: &Tab) {
    let model = tab.model();
    let motions = &model.snapshot.motions;
    if motions.is_empty() {
        return;
    }
    for scene in SIZES.into_iter().filter_map(|size| scene_of(&tab.viewer, size)) {
        let mut keys = BTreeSet::new();
        for group in &scene.groups {
            assert!(keys.insert(&group.key), "{} is there twice", group.key);
            let frames = 0..=(motions.end_ms() / FRAME_MS).ceil() as u32;
            let poses: Vec<Pose> =
                frames.filter_map(|frame| group.pose_at(f64::from(frame) * FRAME_MS)).collect();
            let mut has_faded = false;
            for pair in poses.windows(2) {
                let context = (motions, &group.key, pair);
                assert!(pair[0].offset.distance(pair[1].offset) < 30.0, "{context:?}");
                assert!((pair[0].scale - pair[1].scale).abs() < 0.1, "{context:?}");
                assert!(!has_faded || pair[1].opacity <= pair[0].opacity, "{context:?}");
                has_faded |= pair[1].opacity < pair[0].opacity;
            }
            if group.is_passing {
                assert_figures_are_real(&model.snapshot.view_frame, group);
                assert!(poses.last().is_some_and(|last| last.opacity <= 0.0), "{group:?}");
            } else {
                assert!(poses.last().is_none_or(|last| *last == Pose::STILL), "{group:?}");
            }
        }
        if scene.ring.is_some()
            && model.layout.view() == ViewKind::Ring
            && !model.layout.shows_ranges()
        {
            let still = scene_of_ring(&tab.viewer, scene.size).expect("the ring");
            let shapes = |scene: &Scene| {
                let lasting = scene
                    .groups
                    .iter()
                    .filter(|group| !group.is_passing && !group.key.starts_with("takeover"));
                lasting.map(|group| (group.origin, group.shapes.clone())).collect::<Vec<_>>()
            };
            assert_eq!(shapes(&scene), shapes(&still));
        }
    }
}

fn motion(tab: &Tab) -> Option<Motion> {
    tab.model().snapshot.motions.list().first().map(|(motion, _)| motion.clone())
}

fn texts(group: &ShapeGroup) -> impl Iterator<Item = String> {
    group.shapes.iter().filter_map(|shape| match shape {
        Shape::Text(text) => Some(text.content.clone()),
        _ => None,
    })
}

/// Asserts that a counter or a hash which only a motion shows belongs to the run.
fn assert_figures_are_real(view_frame: &ViewFrame, group: &ShapeGroup) {
    let texts: Vec<String> = texts(group).collect();
    match (view_frame, &texts[..]) {
        (ViewFrame::Versions(frame), [actor, counter, ..]) => {
            let entry = frame.lineage.actors.iter().position(|other| other == actor);
            let (Some(entry), Ok(counter @ 1..)) = (entry, counter.parse::<u64>()) else { return };
            let mut versions = frame.lineage.versions.iter();
            assert!(
                frame.lineage.has_forgotten_writes()
                    || versions.any(|version| version.clock_entries[entry].latest() == counter),
                "{texts:?}"
            );
        }
        (ViewFrame::Merkle(frame), [digits, ..]) if digits.is_ascii() && digits != "=" => {
            let present =
                frame.trees.iter().flat_map(|trees| &trees.nodes).flat_map(|node| node.hashes);
            let earlier = frame.earlier_hashes.iter().flatten().map(|(_, hash)| *hash);
            assert!(present.chain(earlier).any(|hash| format!("{hash:016x}").starts_with(digits)));
        }
        _ => {}
    }
}

/// A group as it is seen in one frame.
#[derive(Debug)]
pub(crate) struct Seen {
    pub(crate) group: ShapeGroup,
    at: Point,
    /// Its texts, with spaces between them.
    words: String,
}

/// Lists the groups that are visible now.
pub(crate) fn visible(tab: &Tab) -> Vec<Seen> {
    let elapsed_ms = tab.viewer.motion_elapsed_ms().unwrap_or(f64::MAX);
    let scene = tab.scene();
    let zoom = Tab::SCENE_SIZE.width / scene.size.width;
    let seen = |group: ShapeGroup| {
        let pose = group.pose_at(elapsed_ms).unwrap_or(Pose::STILL);
        let Point { x, y } = group.origin.moved(pose.offset.x, pose.offset.y);
        let at = Point { x: zoom * x, y: zoom * y };
        let words = texts(&group).collect::<Vec<_>>().join(" ");
        (pose.opacity > 0.2).then_some(Seen { group, at, words })
    };
    scene.groups.into_iter().filter_map(seen).collect()
}

/// Films the next motions, from the frame before them to the still picture.
fn film(tab: &mut Tab) -> Vec<Vec<Seen>> {
    let mut frames = vec![visible(tab)];
    for _ in 0..1_000 {
        let was_moving = motion(tab).is_some();
        tab.frame();
        if !was_moving {
            frames.drain(..frames.len() - 1);
        }
        frames.push(visible(tab));
        if frames.len() == 2 {
            assert_motion_is_lawful(tab);
        }
        if was_moving && motion(tab).is_none() {
            return frames;
        }
    }
    panic!("no motion has played to its end: {}", tab.caption());
}

/// Returns the index of the first frame that shows a group with these words, and that group.
#[track_caller]
fn first<'film>(frames: &'film [Vec<Seen>], words: &str) -> (usize, &'film Seen) {
    let found = frames
        .iter()
        .enumerate()
        .find_map(|(index, frame)| Some((index, frame.iter().find(|seen| seen.words == words)?)));
    found.unwrap_or_else(|| {
        let all: BTreeSet<_> = frames.iter().flatten().map(|seen| &seen.words).collect();
        panic!("{words:?} is not among {all:?}")
    })
}

#[track_caller]
fn assert_appear_in_order(frames: &[Vec<Seen>], words: &[&str]) {
    let indices: Vec<usize> = words.iter().map(|words| first(frames, words).0).collect();
    assert!(indices.is_sorted_by(|one, next| one < next), "{words:?} appear in {indices:?}");
}

#[test]
fn any_action_but_pause_ends_a_motion_at_once_in_the_still_picture() {
    let causes: [(ViewKind, Message); 5] = [
        (ViewKind::Ring, SelectionMessage::SetKey("pizza".to_owned()).into()),
        (ViewKind::Ring, Message::AddNode),
        (ViewKind::Ring, Message::Request(Verb::Put)),
        (ViewKind::Versions, Offer::MakeConflict.into()),
        (ViewKind::Merkle, Message::Request(Verb::Put)),
    ];
    let actions: [Message; 6] = [
        RunMessage::Reset.into(),
        Message::Undo,
        Shortcut::ToStart.into(),
        LayoutMessage::ShowView(ViewKind::Messages).into(),
        Command::Heal.into(),
        TimeMessage::StepForward.into(),
    ];
    for ((view, cause), action) in
        causes.iter().flat_map(|cause| actions.iter().map(move |action| (cause, action)))
    {
        let [mut moving, mut still] = [(); 2].map(|()| {
            let mut tab = free_play();
            // Undo must not lead to the opening, which would play again.
            tab.set_quorum(3, 1, 2);
            tab.look(*view);
            tab.send(cause.clone());
            tab.wait_until(|model| !model.snapshot.motions.is_empty());
            tab.wait_ms(200);
            tab
        });
        still.deliver(BrowserMessage::ReducedMotion(true));
        assert!(motion(&moving).is_some() && motion(&still).is_none());
        for tab in [&mut moving, &mut still] {
            tab.send(action.clone());
            assert_eq!(motion(tab), None, "{cause:?}, {action:?}");
            tab.wait_until(|model| model.seeking.is_none());
        }
        assert_eq!(moving.scene(), still.scene(), "{cause:?}, {action:?}");
    }
}

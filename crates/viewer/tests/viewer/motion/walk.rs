//! The walk from a key to its replicas.

use ringside_viewer::drawing::scene::{Pose, ShapeGroup};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::motion::Motion;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::{Message, Shortcut};

use super::{assert_motion_is_lawful, motion, texts};
use crate::harness::{Browser, Tab};
use crate::ring::free_play;

/// Watches a motion to its end, and lists the labels, the numbers and the passing texts in the order in which they appear.
fn watch(tab: &mut Tab) -> Vec<String> {
    assert_motion_is_lawful(tab);
    let mut seen = Vec::new();
    let mut keys = Vec::new();
    while let Some(elapsed_ms) = tab.viewer.motion_elapsed_ms() {
        for group in tab.scene().groups {
            let is_hidden_at = |ms| group.pose_at(ms).is_some_and(|pose| pose.opacity < 0.5);
            if is_hidden_at(0.0) && !is_hidden_at(elapsed_ms) && !keys.contains(&group.key) {
                let label = group.key.split(" at ").next().filter(|name| name.starts_with("label"));
                seen.extend(label.map(str::to_owned));
                seen.extend(
                    texts(&group).filter(|_| group.is_passing || group.key.starts_with("count")),
                );
                keys.push(group.key);
            }
        }
        tab.frame();
    }
    assert_eq!(motion(tab), None);
    seen
}

fn replica_names(tab: &Tab, key: &str) -> Vec<String> {
    let lab = tab.viewer.lab();
    lab.cluster().preference_list(&lab.key(key)).iter().map(ToString::to_string).collect()
}

#[test]
fn a_new_key_flies_to_its_hash_and_the_walk_counts_its_replicas() {
    let mut tab = free_play();
    tab.play();
    tab.type_key("pizza");
    let before = tab.moment();
    let began_ms = tab.real_time_ms();
    let scene = tab.scene();
    let key = scene.groups.iter().find(|group| group.key.starts_with("key at")).expect("the key");
    assert_ne!(key.pose_at(0.0), Some(Pose::STILL));
    assert_eq!(key.pose_at(0.0), key.pose_at(400.0), "it waits for more typing");
    tab.wait_ms(2_900);
    assert_eq!(tab.moment(), before, "time waits, and no command is issued");
    tab.wait_until(|model| model.snapshot.motions.is_empty());
    assert!((3_000.0..3_200.0).contains(&(tab.real_time_ms() - began_ms)));

    tab.type_key("pasta");
    let seen = watch(&mut tab);
    let position = tab.cluster().key.expect("a key").position;
    let mut expected = vec![format!("hash: {:.0}%", 100.0 * position), "0%".to_owned()];
    for (name, number) in replica_names(&tab, "pasta").iter().zip(1..) {
        expected.extend([format!("{number}"), format!("label {name}")]);
    }
    assert_eq!(seen, expected);
}

#[test]
fn the_walk_passes_each_token_that_it_skips() {
    let mut tab = free_play();
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::LISTED[2]));
    let mut skipped_count = 0;
    for number in 0..10 {
        let key = format!("key{number}");
        tab.type_key(&key);
        let position = tab.viewer.lab().key(&key).position();
        let tokens = tab.viewer.lab().tokens().to_vec();
        let first = tokens.partition_point(|token| token.position < position);
        let mut found = Vec::new();
        let mut expected = Vec::new();
        for token in tokens.iter().cycle().skip(first) {
            if found.contains(&token.node) {
                expected.push("×".to_owned());
                skipped_count += 1;
            } else {
                found.push(token.node);
                expected.push(found.len().to_string());
            }
            if found.len() == 3 {
                break;
            }
        }
        let mut seen = watch(&mut tab);
        seen.retain(|text| text.chars().count() == 1);
        assert_eq!(seen, expected, "{key}");
    }
    assert!(skipped_count > 0);
}

#[test]
fn the_walk_goes_on_or_back_when_n_changes() {
    let mut tab = free_play();
    let traced = |tab: &Tab| {
        let lengths = |group: &ShapeGroup| {
            Some([group.pose_at(0.0)?.traced_length?, group.pose_at(1_400.0)?.traced_length?])
        };
        tab.scene().groups.iter().find_map(lengths).expect("an arc that changes")
    };
    tab.set_quorum(4, 1, 2);
    let [first, last] = traced(&tab);
    assert!(0.0 < first && first < last);
    let fourth = format!("label {}", replica_names(&tab, "colour")[3]);
    assert_eq!(watch(&mut tab), ["4", &fourth], "the other numbers stay");
    tab.set_quorum(2, 1, 2);
    let [first, last] = traced(&tab);
    assert!(first > last);
    assert_eq!(watch(&mut tab), [""; 0]);
    let numbers = tab.scene().groups.into_iter().filter(|group| group.key.starts_with("count"));
    assert_eq!(
        numbers.flat_map(|group| texts(&group).collect::<Vec<_>>()).collect::<Vec<_>>(),
        ["1", "2"]
    );
    tab.set_quorum(2, 2, 2);
    assert_eq!(motion(&tab), None);
}

#[test]
fn traffic_does_not_wait_for_a_motion_and_begins_none() {
    let mut tab = free_play();
    tab.send(Message::SwitchTraffic(true));
    tab.type_key("pizza");
    let before = tab.now();
    tab.wait_ms(1_000);
    assert!(motion(&tab).is_some() && tab.now() > before);
    tab.wait_ms(2_500);
    for _ in 0..100 {
        assert_eq!(motion(&tab), None);
        tab.frame();
    }
}

#[test]
fn a_lesson_plays_the_walk_only_once_its_step_shows_it() {
    let mut tab = Browser::default().open("?lesson=keys");
    let mut plays = Vec::new();
    for _ in 0..4 {
        tab.send(Shortcut::RemoteKey { forward: true });
        tab.wait_until(|model| !model.snapshot.motions.is_empty());
        let begun = motion(&tab).expect("a motion");
        plays.push((begun, watch(&mut tab).contains(&"1".to_owned())));
    }
    let hidden_walk = (Motion::NewKey, false);
    assert_eq!(
        plays,
        [hidden_walk.clone(), (Motion::Walk, true), hidden_walk, (Motion::Walk, true)]
    );
}

//! The picture of Gossip: who told whom of a join, and who suspects a node since when.

use proptest::prelude::RngExt;
use proptest::test_runner::{RngAlgorithm, TestRng};
use ringside_lab::faults::Fault;
use ringside_lab::{Command, NodeId};
use ringside_viewer::Message;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::gossip::Opinion;

use crate::harness::{A, C, Tab, assert_says};
use crate::pictures::{assert_readable, scene_texts};
use crate::views::gossip;

fn gossiping(node_count: u16) -> Tab {
    let mut tab = crate::ring::free_play();
    tab.send(RunMessage::SetNodeCount(node_count));
    tab.change_settings(|settings| settings.gossip.on = true);
    tab.look(ViewKind::Gossip);
    tab.set_speed("10");
    tab.play_for_ms(3_000);
    tab
}

#[test]
fn each_node_is_told_of_a_join_by_a_node_that_knew() {
    for node_count in [3, 5, 8, 12, 30] {
        let mut tab = gossiping(node_count);
        tab.send(Message::AddNode);
        assert_readable(&tab, "before anybody knows");
        tab.play_for_ms(5_000);
        let news = gossip(&tab).news.clone().expect("the picture is about the join");
        assert_eq!((news.informed.len(), news.uninformed.len()), (node_count.into(), 0));
        let mut knowing = vec![news.node];
        for hearing in &news.informed {
            assert!(hearing.teller.is_some_and(|teller| knowing.contains(&teller)), "{news:?}");
            knowing.push(hearing.node);
        }
        assert_readable(&tab, "after a join");
        let scene = tab.scene();
        assert_says(&scene.description, &format!("{} told {}", news.node, knowing[1]));
        assert_says(scene_texts(&scene).join(" | "), "all after ");
        assert!(
            node_count > 8 || scene_texts(&scene).iter().any(|text| text.starts_with("knew after"))
        );
    }
}

#[test]
fn the_chart_counts_from_the_fault_or_else_from_the_first_suspicion() {
    let mut tab = gossiping(5);
    tab.send(Command::Crash(C));
    let crashed_at = tab.now();
    let history = |tab: &Tab| gossip(tab).suspicions.clone().expect("a history");
    assert!(history(&tab).steps.is_empty());
    tab.play_for_ms(20_000);
    assert_eq!((history(&tab).cause, history(&tab).from), (Some(Fault::Down(C)), crashed_at));
    assert_says(scene_texts(&tab.scene()).join(" | "), "Nodes that suspect C | first after ");
    tab.send(Command::Restart(C));
    tab.play_for_ms(5_000);
    assert_eq!(
        history(&tab).steps.iter().map(|step| step.count).collect::<Vec<_>>(),
        [1, 2, 3, 4, 3, 2, 1, 0]
    );

    tab.send(Command::Isolate(A));
    tab.send(Command::Crash(C));
    tab.play_for_ms(20_000);
    assert_eq!((history(&tab).cause, history(&tab).from), (None, history(&tab).steps[0].at));
}

#[test]
fn the_chart_ends_at_the_number_of_nodes_that_say_down() {
    for seed in 0..ringside_test_size::large_size(3, 8, 60) {
        let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
        let mut tab = gossiping(6);
        for _ in 0..14 {
            let node = NodeId(random.random_range(0..6));
            let commands = [
                Command::Crash(node),
                Command::Restart(node),
                Command::Pause(node),
                Command::Resume(node),
                Command::Isolate(node),
                Command::Leave(node),
                Command::Heal,
            ];
            tab.send(commands[random.random_range(0..commands.len())].clone());
            tab.play_for_ms(random.random_range(100..8_000));
            let frame = gossip(&tab);
            let down = frame.opinions.iter().filter(|(_, opinion)| *opinion == Opinion::Down);
            let last = frame.suspicions.as_ref().and_then(|history| history.steps.last());
            assert_eq!(last.map_or(0, |step| step.count), down.count(), "seed {seed}: {frame:?}");
            assert_readable(&tab, &format!("seed {seed}"));
        }
    }
}

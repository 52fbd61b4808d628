//! A lecturer follows their students' questions: several writes, wrong clocks, typed keys and other trees.

use ringside_lab::scenario::{Clock, Skew};
use ringside_lab::settings::{Ask, Order};
use ringside_lab::story::Picture;
use ringside_lab::views::staleness::one_write::WriteFate;
use ringside_lab::{Command, Duration};
use ringside_viewer::drawing::scene::{Paint, Rect, Scene, Shape, Size};
use ringside_viewer::pictures::moving_layer_of;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::staleness::picture::{Chart, Freshness};
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{LayoutMessage, Mechanism, Message, ViewFrame};

use crate::all_keys::under_traffic;
use crate::harness::{A, C, Tab, assert_says};
use crate::pictures::scene_texts;
use crate::random_user::every_view_caption_agrees_with_its_picture;
use crate::ring::free_play;
use crate::versions::{after_the_opening_and_a_write, written_on_both_sides};
use crate::windows::{plot_with, shown_write};

fn scene_of_one_write(tab: &Tab) -> Scene {
    let snapshot = &tab.model().snapshot;
    let ViewFrame::OneWrite(Some(chart)) = &snapshot.view_frame else { panic!("no write") };
    let size = Size { width: 860.0, height: 480.0 };
    Chart::of_one_write(Some(chart), &snapshot.value_marks, size).scene
}

fn texts_of_one_write(tab: &Tab) -> String {
    scene_texts(&scene_of_one_write(tab)).join("|")
}

#[test]
fn a_wrong_clock_is_blamed_and_its_victim_has_both_moments() {
    let mut tab = after_the_opening_and_a_write();
    tab.wait_ms(8_000);
    tab.set_quorum(3, 1, 1);
    tab.change_settings(|settings| settings.versions.order = Order::LastWriteWins);
    tab.send(Command::Clock(Clock { node: A, skew: Skew(60_000_000), drift_ppm: 0 }));
    tab.look(ViewKind::Versions);
    tab.take(Offer::MakeConflict);
    tab.wait_ms(20_000);
    assert_says(tab.caption(), "came later, but the clock of A was 1 min ahead.");
    every_view_caption_agrees_with_its_picture(&tab.model());
    tab.look(ViewKind::Staleness);
    let write = shown_write(&mut tab);
    let (WriteFate::Lost(decided), Some(loss)) = (write.fate, &write.loss) else {
        panic!("{write:?}")
    };
    assert!(loss.last_copy_gone > Some(decided), "{write:?}");
    assert_says(tab.caption(), "The write could no longer win ");
    assert_says(tab.caption(), "The timestamp of violet wins. The last copy went after ");
    assert_says(texts_of_one_write(&tab), "last copy gone");
}

#[test]
fn a_fault_that_is_older_than_the_write_begins_at_the_edge() {
    let mut tab = after_the_opening_and_a_write();
    tab.wait_ms(8_000);
    tab.look(ViewKind::Staleness);
    tab.send(Command::Crash(A));
    tab.play_for_ms(3_000);
    tab.click_write();
    tab.wait_ms(15_000);
    let scene = scene_of_one_write(&tab);
    let left_of = |words: &str| {
        let mut shapes = scene.groups.iter().flat_map(|group| &group.shapes);
        shapes.find_map(|shape| match shape {
            Shape::Text(text) if text.content.starts_with(words) => Some(text.at.x),
            _ => None,
        })
    };
    assert!(left_of("A down").expect("the fault") + 50.0 < left_of("writes").expect("the write"));
}

#[test]
fn a_read_that_overlaps_a_write_is_explained_and_both_writes_have_bars() {
    let mut tab = after_the_opening_and_a_write();
    tab.wait_ms(8_000);
    tab.set_quorum(3, 2, 2);
    tab.look(ViewKind::Staleness);
    tab.click_write();
    tab.click_read();
    tab.wait_ms(20_000);
    let write = shown_write(&mut tab);
    assert_eq!(write.other_writes.len(), 1);
    assert_says(tab.caption(), "The read overlaps the write of violet, so either value is fresh.");
    let texts = texts_of_one_write(&tab);
    assert!(texts.contains("writes green") && texts.contains("|violet|"), "{texts}");
}

#[test]
fn a_read_that_misses_two_writes_counts_its_age_from_the_first() {
    let mut tab = after_the_opening_and_a_write();
    tab.send(Message::SwitchMechanism(Mechanism::ReadRepair, false));
    tab.set_quorum(3, 1, 1);
    tab.wait_ms(8_000);
    tab.look(ViewKind::Staleness);
    for value in ["one", "two"] {
        tab.send(Command::Crash(C));
        tab.write_at(A, value);
        tab.play_for_ms(3_000);
        tab.send(Command::Restart(C));
        tab.play_for_ms(10_000);
    }
    tab.read_at(C);
    let write = shown_write(&mut tab);
    assert!(write.read.and_then(|read| read.age) > Some(Duration::from_secs(20)));
    assert_says(tab.caption(), "A stale read: it missed 2 of Ann’s own writes.");
    assert_says(tab.caption(), "counts from the ok of the first: the write of one.");
    assert_says(texts_of_one_write(&tab), "|+1");
}

#[test]
fn stale_reads_of_writes_that_are_not_plotted_are_counted() {
    let mut tab = under_traffic(1, 1, 1);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    tab.click_partition();
    tab.play_for_ms(25_000);
    tab.send(Command::Heal);
    plot_with(&mut tab, 2, 2);
    let stale = tab.viewer.lab().traffic_phase().expect("traffic").stale;
    assert!(stale > 0 && !tab.caption().contains("No read is stale"));
    assert_says(tab.caption(), "that are not plotted.");
}

#[test]
fn both_plots_share_their_time_axis_and_a_larger_w_shrinks_no_scale() {
    let mut tab = under_traffic(1, 1, 1);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    let mut last_lengths = Vec::new();
    let tops = [1, 2, 3].map(|w| {
        tab.set_quorum(3, 1, w);
        tab.run_worker_until(WorkerKind::Predictor, |model| {
            model.snapshot.predictions.curve_quorum() == Some(model.snapshot.frame.quorum)
        });
        let upper = plot_with(&mut tab, 1, w);
        let predictions = &tab.model().snapshot.predictions;
        let lower =
            Freshness { forecast: predictions.curve(), measured: &[] }.plot("", None, Some(&upper));
        assert!(predictions.curve().is_some() && (lower.x_axis.to - upper.axis_ms).abs() < 1e-9);
        assert_eq!(
            upper.earlier_lengths[..],
            std::mem::replace(&mut last_lengths, upper.windows.lengths.clone())
        );
        lower.y_axis.to
    });
    assert!(tops.is_sorted() && tops[0] > 0.2, "{tops:?}");
}

#[test]
fn the_windows_of_the_last_w_never_stand_under_the_name_of_the_next() {
    let mut tab = free_play();
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    tab.send(Message::SwitchTraffic(true));
    assert!(plot_with(&mut tab, 1, 1).windows.lengths.len() > 100);
    tab.play();
    tab.frame();
    tab.set_quorum(3, 1, 2);
    let readings = &tab.model().snapshot.staleness_readings;
    let plot = readings.details.as_ref().and_then(|details| details.windows.clone());
    assert!(plot.expect("the upper plot").windows.lengths.len() < 20);
}

#[test]
fn an_alert_names_a_crashed_node_if_reads_have_no_spare_vote() {
    let mut tab = under_traffic(1, 2, 2);
    tab.change_settings(|settings| settings.quorum.ask = Ask::Quorum);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::Slos));
    tab.send(Command::Crash(A));
    tab.play_for_ms(20_000);
    assert_says(tab.caption(), "Likely cause: A down.");
    assert_eq!(tab.model().snapshot.offers[0], Offer::Restart(A));
}

#[test]
fn a_typed_key_gets_the_caption_of_its_walk() {
    let mut tab = free_play();
    tab.send(Command::Crash(A));
    tab.send(Command::Restart(A));
    tab.type_key("shop");
    assert_says(tab.caption(), "The key “shop” hashes to a point on the ring.");
    tab.send(RunMessage::SetVirtualNodes(TokenChoice::Random(8)));
    tab.type_key("pizza");
    assert_says(tab.caption(), " is skipped: it already has a copy.");
}

#[test]
fn a_merge_that_missed_a_sibling_asks_to_be_repeated_once_the_siblings_have_spread() {
    let mut tab = written_on_both_sides();
    tab.send(Command::Heal);
    tab.look(ViewKind::Versions);
    tab.take(Offer::Merge);
    tab.wait_ms(20_000);
    assert_says(tab.caption(), "Every replica has the siblings now, so merge again.");
    assert_eq!(tab.model().snapshot.offers[0], Offer::Merge);
    tab.take(Offer::Merge);
    tab.wait_ms(30_000);
    assert_says(tab.caption(), "so one version is left");
}

#[test]
fn three_siblings_have_the_same_columns_and_three_verdicts() {
    let mut tab = after_the_opening_and_a_write();
    tab.wait_ms(8_000);
    tab.look(ViewKind::Versions);
    tab.take(Offer::MakeConflict);
    // Ann writes again before her ok, so she has seen neither sibling. A click on Write would wait for the ok.
    tab.send(Command::Put {
        key: "colour".to_owned(),
        value: "pink".to_owned(),
        through: None,
        ttl: None,
    });
    tab.wait_ms(20_000);
    let texts = scene_texts(&tab.scene());
    assert!(texts.iter().any(|text| text.starts_with("A, saw ")), "{texts:?}");
    assert_eq!(texts.iter().filter(|text| *text == "concurrent").count(), 3, "{texts:?}");
}

/// Loses a write and lets the trees find it. Asserts that one pair of hashes crosses at a time, over no other hash.
fn exchange(tab: &mut Tab) {
    tab.take(Offer::LoseWrite);
    tab.wait_ms(8_000);
    tab.take(Offer::CompareTrees);
    let mut last_copies: Vec<Rect> = Vec::new();
    while !tab.caption().contains("had the newer") {
        let scene = tab.scene();
        let copies = moving_layer_of(&tab.viewer, &scene).shapes.into_iter();
        let copies: Vec<Rect> = copies
            .filter_map(|shape| {
                if let Shape::Box(Paint::Fallback, area, _) = shape { Some(area) } else { None }
            })
            .collect();
        let has_come_along = |copy: &&Rect| {
            last_copies.iter().any(|last| (last.centre.y - copy.centre.y).abs() < 0.01)
                && !last_copies.contains(copy)
        };
        let crossing: Vec<&Rect> = copies.iter().filter(has_come_along).collect();
        let is_clear = |copy: &&Rect| {
            scene.hashes.iter().all(|(_, hash)| !Rect { height: 26.0, ..*hash }.overlaps(**copy))
        };
        assert!(
            last_copies.len() != copies.len()
                || (crossing.len() <= 2 && crossing.iter().all(is_clear)),
            "{crossing:?}"
        );
        last_copies = copies;
        tab.frame();
    }
    tab.wait_ms(20_000);
}

#[test]
fn other_trees_name_their_trade_and_keep_the_last_cost() {
    let mut tab = free_play();
    tab.look(ViewKind::Merkle);
    exchange(&mut tab);
    assert!(
        !scene_texts(&tab.scene()).contains(&"sent".to_owned()),
        "sending all keys would be cheaper"
    );
    tab.change_settings(|settings| settings.anti_entropy.depth = 4);
    assert_says(
        tab.caption(),
        "The trees now have 16 leaves: more hashes to keep, fewer keys to send.",
    );
    exchange(&mut tab);
    let texts = scene_texts(&tab.scene()).join("|");
    assert!(
        texts.contains("sent with 16 leaves") && texts.contains("sent with 8 leaves"),
        "{texts}"
    );
}

//! The first visit: the opening, and what follows it.

use ringside_lab::story::opening::OpeningStage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::GuideKind;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Effect, Message, Shortcut, TimeMessage};

use crate::harness::{Browser, Tab, assert_says};

fn at_first_answer() -> Tab {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| !model.playing);
    tab
}

#[test]
fn an_untouched_visit_stops_at_a_stale_read_and_loads_nothing() {
    let mut tab = at_first_answer();
    assert_says(tab.caption(), "The read gets blue, a stale value.");
    tab.wait_ms(5_000);
    assert_eq!(tab.fragment(), "");
    assert!(!tab.effects.iter().any(|effect| matches!(effect, Effect::LoadChunk(_))));
    assert!(!tab.wants_frame);
}

#[test]
fn a_greater_r_cures_the_stale_read() {
    let mut tab = at_first_answer();
    tab.send(Shortcut::RemoteKey { forward: true });
    assert_eq!(tab.cluster().quorum.r(), 2);
    tab.wait_until(|model| model.snapshot.ring.caption.headline == "The read gets green.");
    assert_eq!(tab.stale_count(), "your reads since N3 R2 W2: 0 of 1 stale");
    tab.wait_until(|model| !model.playing);
    assert_says(tab.scene().description, "(last time 4 ms, with R = 1)");
    tab.take(Offer::FirstLesson);
    assert_eq!(
        tab.model().snapshot.lesson.as_ref().expect("a lesson").position.name,
        "replicas".into()
    );
}

#[test]
fn with_reduced_motion_the_visit_opens_at_its_first_answer() {
    let mut browser = Browser::default();
    browser.reduced_motion = true;
    let mut tab = browser.open("");
    assert_says(tab.caption(), "a stale value");
    tab.wait_ms(1_500);
    assert_eq!((tab.model().playing, tab.fragment().as_str()), (false, ""));
}

#[test]
fn the_logo_plays_the_opening_again() {
    let mut tab = Tab::scenario("partition");
    tab.look(ViewKind::Versions);
    tab.send(RunMessage::ReplayOpening);
    assert_eq!(
        (tab.model().layout.view(), tab.model().leading_mode),
        (ViewKind::Ring, Some(GuideKind::Opening))
    );
    tab.wait_until(|model| model.snapshot.opening == Some(OpeningStage::Answered));
    assert_says(tab.caption(), "a stale value");
}

#[test]
fn the_timeline_leads_back_to_each_operation() {
    let mut tab = at_first_answer();
    let line = tab.model().snapshot.position.columns.clone();
    let [.., write, read] = line.as_slice() else { panic!("{line:?}") };
    tab.send(TimeMessage::ToColumn(write.clone()));
    assert_says(tab.caption(), "Ann’s write succeeds after");
    tab.send(TimeMessage::ToColumn(read.clone()));
    assert_says(tab.caption(), "a stale value");
}

#[test]
fn a_measurement_takes_a_thousand_reads_and_restores_the_workload() {
    let mut tab = at_first_answer();
    tab.send(Message::TakeOffer(Offer::Measure));
    assert!(tab.cluster().workload.on);
    tab.wait_until(|model| !model.playing);
    let stale = tab.cluster().totals.stale_reads;
    let reads = tab.cluster().totals.reads.ok;
    assert!((1_000..=1_001).contains(&reads) && stale < reads, "{stale} of {reads}");
    assert!(!tab.cluster().workload.on);
}

//! The inconsistency window, from one write to the live charts and back.

use std::assert_matches;
use std::rc::Rc;

use ringside_lab::story::Picture;
use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::staleness::one_write::{OneWrite, WriteFate};
use ringside_lab::{Command, Duration};
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::cases::CaseMessage;
use ringside_viewer::views::staleness::WindowPlot;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::{LayoutMessage, Mechanism, Message, ViewFrame};

use crate::harness::{A, B, Browser, C, Tab, assert_says};
use crate::random_user::{check_one_write, every_view_caption_agrees_with_its_picture};
use crate::staleness::{chart, with_traffic};

/// Returns the write that is shown, after checking its properties.
pub(crate) fn shown_write(tab: &mut Tab) -> OneWrite {
    tab.pause();
    tab.wait_until(|model| matches!(model.snapshot.view_frame, ViewFrame::OneWrite(Some(_))));
    check_one_write(tab);
    every_view_caption_agrees_with_its_picture(&tab.model());
    let ViewFrame::OneWrite(Some(chart)) = &tab.model().snapshot.view_frame else {
        panic!("no write is shown")
    };
    chart.write.clone()
}

#[test]
fn the_stale_read_of_the_opening_lies_in_its_window() {
    let mut tab = Tab::first_visit();
    tab.wait_until(|model| model.snapshot.caption.headline.contains("a stale value"));
    tab.look(ViewKind::Staleness);
    let write = shown_write(&mut tab);
    let read = write.read.expect("the read is selected");
    assert_eq!((write.lanes.len(), read.answers.len()), (3, 1));
    assert_ne!(read.values, Some(vec![write.value]));
    assert_says(tab.caption(), "A stale read: it began");
    tab.take(Offer::PlayOn);
    tab.wait_ms(15_000);
    assert_eq!(shown_write(&mut tab).request, write.request);
    assert_says(tab.caption(), "It waited only for C. Read repair closed the window");
    tab.set_quorum(3, 1, 3);
    assert_says(tab.caption(), "The quorums have changed since this write.");
    tab.send(Message::SwitchTraffic(true));
    assert_eq!(tab.model().layout.chart(), Picture::OverTime);
}

#[test]
fn a_chart_that_an_address_has_chosen_stays_under_traffic() {
    let mut tab = Browser::default().open("?lens=one-write");
    tab.send(Message::SwitchTraffic(true));
    tab.play_for_ms(500);
    assert!(tab.cluster().workload.on);
    assert_eq!(tab.model().layout.chart(), Picture::OneWrite);
}

fn without_repairs(r: u16, w: u16) -> Tab {
    let mut tab = Tab::first_visit();
    tab.send(Message::SwitchMechanism(Mechanism::ReadRepair, false));
    tab.set_quorum(3, r, w);
    tab.look(ViewKind::Staleness);
    tab.play_for_ms(1_000);
    tab
}

#[test]
fn each_repair_is_named_when_it_closes_a_window() {
    for (mechanism, name) in [
        (Mechanism::ReadRepair, "Read repair"),
        (Mechanism::HintedHandoff, "A hint"),
        (Mechanism::AntiEntropy, "Anti-entropy"),
    ] {
        let mut tab = without_repairs(3, 2);
        tab.send(Message::SwitchMechanism(mechanism, true));
        tab.send(Command::Crash(A));
        tab.write_at(B, "green");
        tab.play_for_ms(3_000);
        assert_eq!(shown_write(&mut tab).lacking(), [A]);
        assert_says(tab.caption(), "A cannot get the write while it is stopped");
        tab.take(Offer::Restart(A));
        tab.play_for_ms(20_000);
        tab.read_at(B);
        tab.play_for_ms(1_000);
        let [ok, closed] = shown_write(&mut tab).window().expect("a window");
        assert!(closed.since(ok) > Duration::from_secs(3));
        assert_says(tab.caption(), &format!("{name} closed the window"));
    }
}

#[test]
fn with_w_equal_to_n_a_write_has_no_window_whether_it_succeeds_or_fails() {
    let mut tab = without_repairs(1, 3);
    tab.write_at(B, "green");
    shown_write(&mut tab);
    assert_says(tab.caption(), "no inconsistency window");
    tab.send(Command::Crash(A));
    tab.write_at(B, "black");
    assert_eq!(shown_write(&mut tab).fate, WriteFate::Failed);
    assert_says(tab.caption(), "It stays on B and C");
}

#[test]
fn a_sibling_does_not_close_a_window() {
    let mut tab = without_repairs(1, 1);
    tab.look(ViewKind::Versions);
    tab.take(Offer::MakeConflict);
    tab.wait_until(|model| model.snapshot.caption.headline.contains("concurrent"));
    tab.look(ViewKind::Staleness);
    tab.send(Message::SwitchMechanism(Mechanism::AntiEntropy, true));
    tab.play_for_ms(20_000);
    let write = shown_write(&mut tab);
    assert_matches!(write.fate, WriteFate::Converged(_));
    assert!(
        write
            .lanes
            .iter()
            .any(|lane| lane.arrival().is_some_and(|arrival| arrival.values.len() == 2))
    );
    assert_eq!(tab.values_at(C).len(), 2);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_click_on_a_second_opens_a_stale_read_of_that_second_however_old() {
    let mut tab = with_traffic();
    tab.set_quorum(3, 1, 1);
    tab.set_speed("10");
    tab.play_for_ms(10_000);
    tab.click_partition();
    tab.play_for_ms(40_000);
    let drawn = Chart::of_strips(&chart(&tab), Size { width: 880.0, height: 520.0 });
    let (plot, _) = drawn.areas_of_cases()[0];
    let seconds: Vec<_> =
        drawn.scene.cases.iter().filter(|(area, _)| area.overlaps(plot)).collect();
    assert!(seconds.len() > 45);
    for (area, message) in seconds.into_iter().step_by(12) {
        let CaseMessage::Show(CaseKind::StaleRead, Among::Period([from_ms, to_ms])) = *message
        else {
            panic!("{message:?}")
        };
        tab.play();
        let moment = tab.moment();
        tab.send(drawn.scene.case_near(area.centre, plot).expect("a case").clone());
        assert!(!tab.model().playing);
        let read = shown_write(&mut tab).read.expect("a read");
        assert!(
            read.age.is_some()
                && read.ended.is_some_and(|at| (from_ms..to_ms).contains(&at.as_ms()))
        );
        assert_eq!(tab.moment(), moment, "the run has not moved");
        tab.take(Offer::Explain(read.request));
        tab.wait_until(|model| model.seeking.is_none());
        assert_eq!(tab.explanation().request, read.request);
        tab.send(LayoutMessage::ShowPanel(None));
        tab.take(Offer::Back(ViewKind::Staleness));
        tab.wait_until(|model| model.seeking.is_none());
        assert!(tab.model().playing && tab.now() >= moment.0);
        assert_eq!(tab.model().layout.chart(), Picture::OverTime);
    }
}

pub(crate) fn plot_with(tab: &mut Tab, r: u16, w: u16) -> Rc<WindowPlot> {
    tab.set_quorum(3, r, w);
    tab.play_for_ms(10_000);
    tab.pause();
    every_view_caption_agrees_with_its_picture(&tab.model());
    let readings = &tab.model().snapshot.staleness_readings;
    readings.details.as_ref().and_then(|details| details.windows.clone()).expect("the upper plot")
}

#[test]
fn a_larger_w_shrinks_the_windows_and_a_larger_r_hides_them() {
    for seed in 1..=3 {
        let mut tab = Tab::first_visit();
        tab.send(RunMessage::SetSeed(seed));
        tab.look(ViewKind::Staleness);
        tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
        tab.send(Message::SwitchTraffic(true));
        tab.set_speed("10");
        let plots = [(1, 2), (1, 1), (2, 1), (3, 1)].map(|(r, w)| plot_with(&mut tab, r, w));
        assert_says(tab.caption(), "No read is stale");
        let area = plots.each_ref().map(|plot| {
            plot.windows.lengths.iter().flatten().map(|length| length.as_ms()).sum::<f64>()
        });
        let stale = plots
            .each_ref()
            .map(|plot| plot.windows.reads.iter().filter(|read| read.is_stale).count());
        assert!(plots[1].windows.nonempty().len() > plots[1].windows.lengths.len() / 2);
        assert!(
            area[1] > 2.0 * area[0]
                && area[2..].iter().all(|other| (other / area[1] - 1.0).abs() < 0.3),
            "{area:?}"
        );
        assert!(stale[1] > 20 && stale[2] < stale[1] / 2 && stale[3] == 0, "{stale:?}");
        let axes = plots.each_ref().map(|plot| plot.axis_ms.to_string());
        assert!(axes.iter().all(|axis| *axis == axes[0]), "{axes:?}");
    }
}

#[test]
fn each_red_dot_and_the_offer_lead_to_a_stale_read() {
    let mut tab = with_traffic();
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    tab.set_speed("10");
    let plot = plot_with(&mut tab, 1, 1);
    for dot in plot.windows.reads.iter().filter(|read| read.is_stale).step_by(8) {
        tab.send(CaseMessage::ShowStaleRead(dot.request));
        let read = shown_write(&mut tab).read.expect("a read");
        assert!(read.request == dot.request && read.age >= Some(dot.delay));
        tab.take(Offer::Back(ViewKind::Staleness));
    }
    assert_eq!(tab.model().layout.chart(), Picture::AfterWrite);
    tab.take(Offer::Show(CaseKind::StaleRead));
    assert_matches!(shown_write(&mut tab).fate, WriteFate::Converged(_));
    assert_says(tab.caption(), "A stale read");
    tab.take(Offer::ShowWindows);
    assert!(tab.model().playing && tab.model().layout.chart() == Picture::AfterWrite);
}

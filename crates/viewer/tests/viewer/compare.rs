//! The measured table of Compare.

use std::rc::Rc;

use ringside_lab::present::present_scenario;
use ringside_lab::views::staleness::{OperationKind, phase_latencies};
use ringside_lab::{BUILT_IN, Command};
use ringside_planning::compare::{Place, Situation, Survival};
use ringside_viewer::panels::settings::{Control, SettingsMessage};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::compare::{CompareFrame, CompareMessage};
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{LayoutMessage, ViewFrame};

use crate::harness::{A, Browser, Tab, assert_says};

fn frame(tab: &Tab) -> Option<Rc<CompareFrame>> {
    match &tab.model().snapshot.view_frame {
        ViewFrame::Compare(frame) => Some(frame.clone()),
        _ => None,
    }
}

/// Opens Compare, and lets its worker run until the table meets a condition.
pub(crate) fn measure_until(
    tab: &mut Tab,
    is_met: impl Fn(&CompareFrame) -> bool,
) -> Rc<CompareFrame> {
    tab.look(ViewKind::Compare);
    loop {
        if let Some(frame) = frame(tab).filter(|frame| is_met(frame)) {
            return frame;
        }
        assert!(tab.run_worker(WorkerKind::Comparer), "{}", tab.caption());
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_first_visit_is_advised_a_majority_and_the_live_chart_agrees() {
    let mut tab = Tab::first_visit();
    let compared = measure_until(&mut tab, |frame| frame.answer.is_some());
    assert_says(tab.caption(), "Only R 2, W 2 meets your SLOs, also with a node down.");
    assert_says(tab.caption(), "% to none. Reads would wait");
    assert_says(compared.table.describe_traffic(), "the app’s traffic");
    let best = compared.answer.as_ref().and_then(|answer| answer.recommended).expect("a choice");
    let mut expected = present_scenario(tab.viewer.lab());
    expected.cluster.r = 2;
    tab.take(Offer::Use(best));
    assert_eq!(present_scenario(tab.viewer.lab()), expected);
    assert_says(tab.caption(), "It is in use now.");

    tab.take(Offer::WatchLive);
    tab.play_for_ms(15_000);
    let phase = tab.viewer.lab().traffic_phase().expect("traffic");
    assert_eq!([phase.stale, phase.failed], [0, 0]);
    let cell = compared.table.cell(best, Situation::Healthy).expect("measured");
    let live = phase_latencies(tab.viewer.lab()).last().expect("a phase");
    for (kind, advised) in
        [(OperationKind::Read, cell.read_median_ms), (OperationKind::Write, cell.write_median_ms)]
    {
        let ratio = live.quantile_ms(kind, 0.5).expect("a median") / advised.expect("a median");
        assert!((0.9..1.1).contains(&ratio), "{kind:?}: {ratio}");
    }
    // Neither R, nor traffic, nor a fault makes the table start again.
    tab.send(Command::Crash(A));
    tab.look(ViewKind::Compare);
    assert_says(tab.caption(), "Only R 2, W 2 meets");
}

#[test]
fn the_worker_rests_while_compare_is_closed_and_drops_outdated_cells() {
    let mut tab = Tab::first_visit();
    let compared = measure_until(&mut tab, |frame| frame.table.unmeasured().len() == 35);
    assert!(compared.table.cell(compared.table.present(), Situation::Healthy).is_some());
    tab.look(ViewKind::Ring);
    assert!(!tab.run_worker(WorkerKind::Comparer));
    assert_eq!(measure_until(&mut tab, |_| true).table, compared.table);
    tab.send(SettingsMessage::Set(Control::Rate, "100000".to_owned()));
    assert!(frame(&tab).is_none());
    let table = &measure_until(&mut tab, |_| true).table;
    assert_eq!(table.unmeasured().len(), 36);
    assert_says(table.describe_traffic(), "this run’s traffic: 100");
}

#[test]
fn a_cell_plays_its_first_run_and_leads_back() {
    let mut tab = Tab::first_visit();
    tab.write_at(A, "tea");
    tab.pause();
    let own = tab.moment();
    let table = measure_until(&mut tab, |frame| frame.table.unmeasured().len() == 34).table.clone();
    for situation in [Situation::Healthy, Situation::Node] {
        tab.look(ViewKind::Compare);
        tab.send(CompareMessage::Watch(Place { choice: table.present(), situation }));
        assert_eq!(tab.model().layout.view(), ViewKind::Staleness);
        tab.wait_ms(6_000);
        assert_eq!(tab.is_up(table.columns()[1].nodes[0]), situation == Situation::Healthy);
    }
    tab.take(Offer::BackToOwnRun);
    assert_eq!(tab.moment(), own);
    assert_eq!(frame(&tab).expect("the table").table, table);
}

#[test]
fn links_keep_the_ticks_and_an_old_address_opens_the_predictions() {
    let mut tab = Tab::first_visit();
    tab.send(LayoutMessage::Survive(Situation::Partition, true));
    let compared = measure_until(&mut tab, |_| true);
    let saved = compared.table.link(compared.survival).expect("a link");
    for link in [saved, tab.share()] {
        let mut tab = Browser::default().open(link.rsplit('#').next().expect("a fragment"));
        let opened = measure_until(&mut tab, |_| true);
        assert_eq!(Some(opened.survival), Survival::parse("node,partition"));
        assert_eq!(opened.table, compared.table);
    }
    let tab = Browser::with_fixed_speed().open("?scenario=healthy&lens=compare");
    assert_says(tab.caption(), "Predicted for one write");
}

#[test]
fn every_scenario_has_a_table_also_after_a_join() {
    let built_in =
        ringside_test_size::one_in(8, BUILT_IN).map(|built_in| Tab::scenario(built_in.name));
    for mut tab in built_in.chain([Tab::first_visit()]) {
        let nodes = measure_until(&mut tab, |_| true).table.scenario().cluster.nodes;
        assert_eq!(usize::from(nodes), tab.model().snapshot.members.len());
        tab.send(Offer::AddNode);
        tab.play_for_ms(100);
        let nodes = measure_until(&mut tab, |_| true).table.scenario().cluster.nodes;
        assert_eq!(usize::from(nodes), tab.model().snapshot.members.len());
    }
}

#[test]
fn settings_and_both_tables_have_the_coordinators_of_the_traffic_before_it_starts() {
    let mut tab = Tab::first_visit();
    let measured = measure_until(&mut tab, |_| true).table.scenario().cluster.coordinator;
    tab.open_panel(SidePanel::Settings);
    assert_eq!(tab.model().snapshot.traffic_coordinators, measured);
    tab.show_predictions();
    assert_says(tab.caption(), "with any node as coordinator");
    tab.send(Offer::StartTraffic);
    assert_eq!(tab.cluster().coordinator_choice, measured);
}

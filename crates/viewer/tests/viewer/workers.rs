//! What the workers compute: proofs, predictions and searches.

use std::assert_matches;
use std::rc::Rc;

use ringside_lab::Instant;
use ringside_lab::guarantees::Invariant;
use ringside_lab::model_checking::{ModelCheckResult, Question};
use ringside_lab::story::Picture;
use ringside_planning::compare::QuorumChoice;
use ringside_viewer::panels::find::{FindMessage, FindPhase};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{BrowserMessage, LayoutMessage, Message, ViewModel};

use crate::harness::{Tab, assert_says};

fn proof(model: &ViewModel, question: Question) -> Option<Rc<ModelCheckResult>> {
    model.snapshot.model_check_results.get(model.snapshot.frame.quorum, question).cloned()
}

fn wait_for_proof(tab: &mut Tab, question: Question) -> Rc<ModelCheckResult> {
    tab.run_worker_until(WorkerKind::Prover, |model| proof(model, question).is_some());
    proof(&tab.model(), question).expect("it has arrived")
}

fn find(tab: &mut Tab, condition: &str) {
    tab.send(FindMessage::Open(None));
    let conditions =
        tab.model().snapshot.find_dialog.clone().expect("the dialog is open").conditions;
    let index =
        conditions.iter().position(|other| other.describe() == condition).expect("a condition");
    tab.send(FindMessage::Choose(index));
    tab.send(FindMessage::Start);
}

#[test]
fn the_counterexample_of_a_challenge_says_how_to_return() {
    let mut tab = crate::lessons::challenge("quorums");
    tab.set_quorum(3, 1, 1);
    let answer = wait_for_proof(&mut tab, Question::StaleRead);
    let ModelCheckResult::Possible { run, .. } = &*answer else { panic!("{answer:?}") };
    tab.send(RunMessage::OpenShortestRun(Question::StaleRead, Rc::new((**run).clone())));
    tab.wait_until(|model| model.playing);
    tab.wait_until(|model| !model.playing);
    assert_says(tab.caption(), "Undo takes you back to your challenge.");
    tab.send(Message::Undo);
    tab.wait_until(|model| model.guide.has_lesson_card());
    assert_eq!(tab.model().snapshot.frame.quorum.r(), 1);
}

#[test]
fn the_guarantee_is_proved_for_the_r_in_force_and_its_shortest_violation_can_be_watched() {
    let mut tab = Tab::quiet();
    tab.open_panel(SidePanel::Guarantees);
    assert_matches!(*wait_for_proof(&mut tab, Question::StaleRead), ModelCheckResult::Never { .. });
    tab.set_quorum(3, 1, 2);
    assert_eq!(
        proof(&tab.model(), Question::StaleRead),
        None,
        "the answer for R 2 says nothing about R 1"
    );
    let answer = wait_for_proof(&mut tab, Question::StaleRead);
    let ModelCheckResult::Possible { run, .. } = &*answer else { panic!("{answer:?}") };
    tab.send(RunMessage::OpenShortestRun(Question::StaleRead, Rc::new((**run).clone())));
    tab.wait_until(|model| model.playing);
    tab.wait_until(|model| !model.playing);
    let story = tab.model().guide.story().cloned().expect("the run is told");
    assert_eq!(
        story.step().expect("a step is shown").definition.caption,
        "A read misses the last write."
    );
    assert_eq!(tab.model().snapshot.frame.totals.stale_reads, 1, "one read is stale");
}

#[test]
fn a_proof_is_remembered() {
    let mut tab = Tab::quiet();
    tab.open_panel(SidePanel::Guarantees);
    while tab.run_worker(WorkerKind::Prover) {}
    tab.set_quorum(3, 1, 2);
    tab.set_quorum(3, 2, 2);
    assert!(proof(&tab.model(), Question::StaleRead).is_some());
    assert!(!tab.run_worker(WorkerKind::Prover), "the question about R 1 was withdrawn");
}

#[test]
fn the_prediction_follows_r() {
    let mut tab = Tab::scenario("latency-alone");
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    let fresh_at_once = |model: &ViewModel| {
        Some(
            model
                .snapshot
                .predictions
                .row(QuorumChoice::of(&model.snapshot.frame))?
                .fresh
                .first()?
                .1
                .value,
        )
    };
    tab.run_worker_until(WorkerKind::Predictor, |model| fresh_at_once(model).is_some());
    assert!(fresh_at_once(&tab.model()) < Some(0.99));
    assert_says(tab.caption(), "of the reads are predicted to miss it");
    tab.set_quorum(3, 3, 1);
    assert_eq!(fresh_at_once(&tab.model()), None);
    tab.run_worker_until(WorkerKind::Predictor, |model| fresh_at_once(model).is_some());
    assert!(fresh_at_once(&tab.model()) > Some(0.999));
    while tab.run_worker(WorkerKind::Predictor) {}
    let predictions = tab.model().snapshot.predictions.clone();
    assert_eq!(predictions.previous_curve.as_ref().map(|(quorum, _)| quorum.r()), Some(1));
}

#[test]
fn the_previous_curve_is_predicted_even_if_it_was_never_shown() {
    let mut tab = Tab::scenario("latency-alone");
    tab.play_for_ms(100);
    tab.set_quorum(3, 2, 1);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    tab.run_worker_until(WorkerKind::Predictor, |model| {
        model.snapshot.predictions.previous_curve.is_some()
    });
    let predictions = tab.model().snapshot.predictions.clone();
    let (quorum, previous) = predictions.previous_curve.as_ref().expect("the previous curve");
    let current = predictions.curve().expect("the curve");
    assert_eq!(quorum.r(), 1);
    assert!(previous.fresh[0].1.value < current.fresh[0].1.value);

    tab.scrub_to(Instant::ZERO);
    assert_eq!(tab.model().snapshot.predictions.previous_curve, None, "R has not changed yet");
}

#[test]
fn a_search_opens_the_run_that_it_finds_at_its_moment() {
    let mut tab = Tab::scenario("latency-alone");
    find(&mut tab, "a read finds nothing");
    tab.run_worker_until(WorkerKind::Finder, |model| model.layout.dialog.is_none());
    assert_says(tab.notice(), &format!("Seed {}, at ", tab.model().scenario.seed));
    let outcome = tab.operation().outcome.expect("the read has ended");
    assert_eq!((outcome.at, outcome.versions.len()), (tab.now(), 0));
    tab.send(Message::Undo);
    assert_eq!(tab.now(), Instant::ZERO);
}

#[test]
fn a_search_does_model_checking_before_it_tries_a_seed() {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 1);
    tab.send(FindMessage::Open(Some(Invariant::MonotonicReads)));
    tab.send(FindMessage::Start);
    tab.run_worker_until(WorkerKind::Finder, |model| model.layout.dialog.is_none());
    assert_says(&tab.model().scenario.title, "the new value, then the old one");
}

#[test]
fn closing_the_dialog_ends_the_search() {
    let mut tab = Tab::scenario("latency-alone");
    find(&mut tab, "a read finds nothing");
    tab.send(LayoutMessage::ShowDialog(None));
    assert!(!tab.run_worker(WorkerKind::Finder));
    tab.send(FindMessage::Open(None));
    assert_eq!(
        tab.model().snapshot.find_dialog.as_ref().map(|find| &find.phase),
        Some(&FindPhase::Idle)
    );
}

#[test]
fn a_file_without_latencies_is_refused_with_its_line() {
    let mut tab = Tab::quiet();
    tab.drop_file("notes.txt", "hello");
    tab.run_worker_until(WorkerKind::LatencyReader, |model| model.notice.is_some());
    assert_says(tab.notice(), "notes.txt was not opened: line 1");
    assert_eq!(tab.model().layout.view(), ViewKind::Ring);
}

#[test]
fn a_trap_in_a_worker_ends_only_its_work() {
    let mut tab = Tab::first_visit();
    tab.look(ViewKind::Compare);
    tab.send(Message::WorkerStopped(WorkerKind::Comparer));
    assert_says(tab.caption(), "The comparison has stopped with an error.");
    assert_says(tab.notice(), "Your run goes on.");
    tab.set_quorum(3, 2, 2);
    assert!(!tab.run_worker(WorkerKind::Comparer), "the same table would stop again");
    tab.set_quorum(2, 2, 2);
    assert!(tab.run_worker(WorkerKind::Comparer));
}

#[test]
fn the_questions_of_a_stopped_worker_get_an_answer_and_can_be_asked_again() {
    let mut tab = Tab::quiet();
    tab.send(LayoutMessage::ShowPanel(Some(SidePanel::Guarantees)));
    tab.send(Message::WorkerStopped(WorkerKind::Prover));
    let snapshot = tab.model().snapshot.clone();
    let answer = snapshot.model_check_results.get(snapshot.frame.quorum, Question::StaleRead);
    assert_says(answer.expect("an answer").describe(), "has stopped with an error");
    assert!(!tab.run_worker(WorkerKind::Prover));
    tab.send(BrowserMessage::RetryChunks);
    assert!(tab.run_worker(WorkerKind::Prover));

    let mut tab = Tab::scenario("latency-alone");
    tab.play_for_ms(100);
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::AfterWrite));
    tab.send(Message::WorkerStopped(WorkerKind::Predictor));
    assert_matches!(tab.model().snapshot.predictions.curve, Some(Err(_)));
    assert!(!tab.run_worker(WorkerKind::Predictor));
    tab.send(BrowserMessage::RetryChunks);
    tab.run_worker_until(WorkerKind::Predictor, |model| {
        model.snapshot.predictions.curve().is_some()
    });
}

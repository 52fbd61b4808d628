//! Nothing that the user has made is lost: their run during a replay, their actions after a reload, their texts and their progress.

use ringside_lab::story::Picture;
use ringside_lab::{Command, Person};
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::runs::navigation::{RunMessage, StoryMessage};
use ringside_viewer::state::layout::ChartSpan;
use ringside_viewer::state::notice::NoticeAction;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::storage::StorageKey;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{
    BrowserMessage, Chunk, Effect, FormMessage, LayoutMessage, Message, Shortcut, TimeMessage,
    WindowMessage,
};

use crate::harness::{A, Browser, C, D, PAGE, Tab, assert_says};
use crate::same_screen::{reopen, settle};

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };

/// Returns a tab that has just begun to replay a long run, and the moment at which that run ends.
fn replaying() -> (Tab, (ringside_lab::Instant, String)) {
    let mut tab = Tab::scenario("healthy");
    tab.play_for_ms(50_000);
    tab.send(Command::Crash(A));
    tab.play_for_ms(50_000);
    settle(&mut tab);
    let end = tab.moment();
    tab.browser.work_ms.set(30.0);
    tab.reload();
    assert!(tab.model().snapshot.replay_progress.is_some());
    (tab, end)
}

fn finish_replay(tab: &mut Tab) {
    tab.browser.work_ms.set(0.0);
    tab.wait_until(|model| model.snapshot.replay_progress.is_none());
}

#[test]
fn an_action_during_a_replay_is_refused_and_share_gives_the_whole_link() {
    let (mut tab, end) = replaying();
    let actions: [Message; 6] = [
        Message::Request(Verb::Get),
        Message::SwitchTraffic(false),
        TimeMessage::StepForward.into(),
        TimeMessage::ToEnd.into(),
        Shortcut::ToStart.into(),
        NEXT.into(),
    ];
    for action in actions {
        tab.send(Message::DismissNotice);
        tab.send(action.clone());
        assert_says(tab.notice(), "still being replayed");
        assert!(tab.model().snapshot.replay_progress.is_some(), "{action:?}");
    }
    assert_eq!(Browser::default().open(&tab.share()).moment(), end);
    tab.reload();
    finish_replay(&mut tab);
    assert_eq!((tab.moment(), tab.notice()), (end, String::new()));
}

#[test]
fn a_replay_can_be_stopped_and_undo_returns_to_the_whole_run() {
    let (mut tab, end) = replaying();
    tab.send(TimeMessage::StopReplay);
    assert_says(tab.notice(), "The replay has stopped");
    tab.browser.work_ms.set(0.0);
    tab.play_for_ms(51_000);
    assert!(tab.is_up(A), "the later commands are not part of this run");
    tab.send(Message::Undo);
    finish_replay(&mut tab);
    assert_eq!(tab.moment(), end);
}

#[test]
fn an_action_during_a_long_seek_waits_and_then_acts_at_the_goal() {
    let (mut tab, _) = replaying();
    finish_replay(&mut tab);
    let goal = ringside_lab::Instant::from_us(40_000_000);
    tab.browser.work_ms.set(30.0);
    tab.deliver(TimeMessage::ToMoment(goal));
    tab.deliver(Command::Crash(D));
    assert!(tab.is_up(D), "the click has not waited for the seek");
    tab.browser.work_ms.set(0.0);
    tab.frame();
    assert!(!tab.is_up(D) && tab.is_up(A));
    tab.send(Message::Undo);
    assert_eq!((tab.now(), tab.is_up(D)), (goal, true));
}

#[test]
fn a_reload_keeps_the_form_and_undo() {
    let mut tab = Tab::quiet();
    let before = tab.moment();
    tab.send(Command::Crash(A));
    tab.send(FormMessage::SetPerson(Person::SECOND));
    tab.send(FormMessage::SetCoordinator(Some(D)));
    tab.send(FormMessage::SetValue("a b, c; d%".to_owned()));
    tab.look(ViewKind::Staleness);
    tab.send(LayoutMessage::ShowPicture(Picture::OverTime));
    tab.send(LayoutMessage::SetChartSpan(ChartSpan::WholeRun));
    let mut reopened = reopen(&mut tab).expect("the run has an address");
    assert_eq!(reopened.model().layout.chart_span, ChartSpan::WholeRun);
    assert_eq!(reopened.model().form.value, "a b, c; d%");
    reopened.send(Message::Undo);
    assert_eq!((reopened.model().form.chosen_coordinator, reopened.is_up(A)), (None, false));
    reopened.send(Message::Undo);
    assert_eq!(reopened.moment(), before);
}

#[test]
fn undo_takes_back_a_switch_of_the_branch_and_then_the_action_before() {
    let mut tab = Tab::quiet();
    tab.send(RunMessage::Reset);
    tab.write_at(C, "one");
    tab.send(TimeMessage::StepBack);
    let rewound = tab.moment();
    tab.send(Command::Crash(A));
    let branch = tab.moment();
    tab.send(TimeMessage::SwitchBranch(0));
    tab.send(Message::Undo);
    assert_eq!((tab.moment(), tab.model().snapshot.position.branch_names.len()), (branch, 2));
    tab.send(Message::Undo);
    assert_eq!((tab.moment(), tab.model().snapshot.position.branch_names.len()), (rewound, 1));
}

#[test]
fn undo_and_redo_work_during_a_replay() {
    let (mut tab, end) = replaying();
    tab.send(Message::Undo);
    finish_replay(&mut tab);
    assert!(tab.is_up(A));
    tab.send(Message::Redo);
    finish_replay(&mut tab);
    assert_eq!(tab.moment(), end);
}

#[test]
fn a_reload_keeps_every_branch() {
    let mut tab = Tab::quiet();
    tab.write_at(C, "one");
    let first = tab.moment();
    tab.send(Shortcut::ToStart);
    tab.send(Command::Crash(A));
    tab.reload();
    assert!(!tab.is_up(A));
    tab.send(TimeMessage::SwitchBranch(0));
    tab.send(TimeMessage::ToEnd);
    assert_eq!(tab.moment(), first);
}

#[test]
fn redo_returns_to_the_moment_of_an_action_until_a_new_action() {
    let mut tab = Tab::quiet();
    tab.play_for_ms(1_000);
    tab.send(Command::Crash(A));
    let crashed = tab.moment();
    tab.play_for_ms(1_000);
    tab.send(Shortcut::ToStart);
    tab.send(Message::Undo);
    tab.send(Shortcut::ToStart);
    tab.send(Message::Redo);
    assert_eq!(tab.moment(), crashed);
    tab.send(Message::Undo);
    tab.send(Command::Crash(C));
    assert!(!tab.model().can_redo);
}

#[test]
fn undo_keeps_a_hundred_entries() {
    let mut tab = Tab::quiet();
    (1..=120).for_each(|seed| tab.send(RunMessage::SetSeed(seed)));
    tab.wait_ms(31_000);
    tab.reload();
    (0..120).for_each(|_| tab.send(Message::Undo));
    assert_eq!(tab.model().scenario.seed, 20);
}

#[test]
fn every_changed_text_is_kept() {
    let edit = |tab: &mut Tab, text: &str| tab.send(ExampleMessage::Edit(text.to_owned(), 1));
    let mut tab = Browser::default().open("?text=Ann%20reads%20x");
    edit(&mut tab, "title From a link\nAnn reads x");
    // The user pastes other texts over all of it.
    for letter in ('a'..='z').chain('A'..='Z') {
        edit(&mut tab, &format!("# {}", letter.to_string().repeat(20)));
    }
    let last = tab.model().snapshot.example.clone().expect("the editor").text.clone();
    tab.send(ExampleMessage::LoadStarter(1));
    tab.send(Message::Undo);
    let frame = tab.model().snapshot.example.clone().expect("the editor");
    assert_eq!((&frame.text, frame.drafts.len()), (&last, 52));
    assert_eq!(frame.drafts[51], "My text “From a link”");
}

#[test]
fn after_a_lessons_link_the_address_names_the_lessons_run() {
    for lesson in ["keys", "stale~challenge"] {
        let mut tab = Browser::default().open(&format!("?lesson={lesson}"));
        tab.send(LessonMessage::Close);
        let reopened = reopen(&mut tab).expect("the run has an address");
        assert_eq!(reopened.model().title, tab.model().title);
    }
}

#[test]
fn an_action_cancels_what_an_example_or_a_rewound_story_had_planned() {
    let mut example = Tab::first_visit();
    example.send(ExampleMessage::Open);
    example.send(ExampleMessage::Edit(
        "nodes A B C D\ncrash A\nAnn writes x = 1\nrestart A".to_owned(),
        3,
    ));
    let mut story = Browser::default().open("?scenario=partition&step=3");
    settle(&mut story);
    story.send(StoryMessage::Previous);
    for tab in [&mut example, &mut story] {
        let planned = tab.cluster().planned_command_count;
        tab.look(ViewKind::Versions);
        assert!(planned > 0 && tab.cluster().planned_command_count == planned);
        tab.send(Command::Quorum { n: 9, r: 1, w: 1 });
        assert_eq!(
            tab.cluster().planned_command_count,
            planned,
            "a refused action cancels nothing"
        );
        tab.send(Command::Crash(D));
        assert_eq!(tab.cluster().planned_command_count, 0);
        tab.send(Message::Undo);
        assert_eq!(tab.cluster().planned_command_count, planned);
    }
}

#[test]
fn a_shared_link_has_the_step_of_a_story_and_leaves_out_the_first_five_minutes() {
    let mut story = Browser::default().open("?scenario=partition&step=3");
    settle(&mut story);
    assert_eq!(story.share(), "?scenario=partition&step=3");

    let mut tab = Tab::first_visit();
    (0..5).for_each(|_| tab.send(NEXT));
    let link = tab.share();
    assert!(tab.model().guide.place().is_some());
    assert_eq!(Browser::default().open(&link).model().guide.place(), None);
    reopen(&mut tab);
}

#[test]
fn a_story_from_a_file_survives_a_reload() {
    let mut tab = Tab::first_visit();
    let file = include_str!("../../../../tests/compatibility/scenarios/written/partition.json");
    tab.drop_file("mine.json", &file.replacen("\"caption\": \"", "\"caption\": \"Mine: ", 1));
    tab.send(StoryMessage::Tell);
    tab.wait_until(|model| model.caption.to_string().starts_with("Mine: "));
    assert_says(reopen(&mut tab).expect("the run has an address").caption(), "Mine: ");
}

#[test]
fn a_value_keeps_its_mark_through_undo_a_reload_and_a_link() {
    let marks =
        |tab: &Tab| ["one", "two"].map(|value| tab.model().snapshot.value_marks.mark_of(value));
    let mut tab = Tab::quiet();
    tab.write_at(C, "of another key");
    tab.type_key("mine");
    tab.write_at(C, "undone");
    tab.send(Message::Undo);
    tab.write_at(C, "one");
    tab.write_at(C, "two");
    let first = marks(&tab);
    assert_ne!(first[0].outline, first[1].outline);
    for number in 0..12 {
        tab.write_at(C, &format!("v{number}"));
        tab.look([ViewKind::Versions, ViewKind::Ring][number % 2]);
        assert_eq!(marks(&tab), first);
    }
    assert_eq!(marks(&Browser::default().open(&tab.share())), first);
    tab.reload();
    assert_eq!(marks(&tab), first);
}

#[test]
fn no_starter_and_no_link_replaces_a_draft_for_good() {
    let frame = |tab: &Tab| tab.model().snapshot.example.clone().expect("the editor");
    let add_line =
        |tab: &mut Tab| tab.send(ExampleMessage::Edit(format!("{}\n", frame(tab).text), 1));
    let mut other = Tab::first_visit();
    other.send(ExampleMessage::Open);
    let link = other.share();

    let mine = "title Mine\nAnn reads x";
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit(mine.to_owned(), 1));
    tab.send(ExampleMessage::LoadStarter(2));
    assert_eq!(frame(&tab).drafts, ["My last text"]);
    add_line(&mut tab);
    add_line(&mut tab);
    tab.enter(&link);
    add_line(&mut tab);
    tab.reload();
    assert_eq!(frame(&tab).drafts[1..], ["My text “Mine”"]);
    tab.send(ExampleMessage::LoadDraft(1));
    assert_eq!(&*frame(&tab).text, mine);
}

#[test]
fn texts_with_one_title_have_different_names_and_can_be_deleted() {
    let frame = |tab: &Tab| tab.model().snapshot.example.clone().expect("the editor");
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    for key in ["a", "b", "c"] {
        tab.send(ExampleMessage::LoadStarter(1));
        assert!(!frame(&tab).is_draft);
        tab.send(ExampleMessage::Edit(format!("title Mine\nAnn reads {key}"), 1));
    }
    assert_eq!(
        frame(&tab).drafts,
        ["My text “Mine · Ann reads b”", "My text “Mine · Ann reads a”"]
    );
    tab.send(ExampleMessage::DeleteDraft);
    tab.reload();
    assert_eq!((&*frame(&tab).text, frame(&tab).is_draft), ("title Mine\nAnn reads b", true));
    assert_eq!(frame(&tab).drafts, ["My text “Mine”"]);
}

#[test]
fn progress_that_is_not_stored_is_reported_once_with_its_link() {
    let mut tab = Browser::default().open("?lesson=stale");
    tab.send(NEXT);
    tab.deliver(BrowserMessage::NotStored(StorageKey::Course));
    assert_eq!(
        tab.model().notice.as_ref().and_then(|notice| notice.action),
        Some(NoticeAction::CopyProgress)
    );
    tab.send(ringside_viewer::modes::puzzle::PuzzleMessage::CopySolutions);
    assert!(tab.clipboard().is_some_and(|link| link.starts_with(&format!("{PAGE}#?puzzle="))));
    tab.deliver(BrowserMessage::NotStored(StorageKey::Course));
    assert!(tab.notice().starts_with("Link copied") && tab.model().is_progress_unstored);
}

#[test]
fn the_first_window_sends_to_the_second_again_after_its_reload() {
    let mut tab = Browser::default().open("?tour=7");
    tab.send(WindowMessage::Open);
    tab.reload();
    assert!(
        tab.effects.contains(&Effect::LoadChunk(Chunk::SecondWindow))
            && tab.model().stage.has_second_window
    );
    assert!(
        !tab.reloaded_after_trap().model().stage.has_second_window,
        "a duplicate of the tab does not send"
    );
}

const GIGABYTE: u64 = 1_000_000_000;

#[test]
fn a_run_pauses_when_the_memory_grows_beyond_two_gigabytes_and_can_go_on() {
    let mut tab = Tab::scenario("healthy");
    let plays_with = |tab: &mut Tab, bytes| {
        tab.send(TimeMessage::Play(true));
        tab.viewer.record_memory(bytes);
        tab.frame();
        tab.model().playing
    };
    assert!(plays_with(&mut tab, 2 * GIGABYTE));
    assert!(!plays_with(&mut tab, 2 * GIGABYTE + GIGABYTE / 10));
    assert_says(tab.notice(), "2.1 GB of memory, and stops at about 4 GB. Lower the requests");
    assert!(plays_with(&mut tab, 2 * GIGABYTE + GIGABYTE / 2), "she goes on at her own risk");
    assert!(!plays_with(&mut tab, 3 * GIGABYTE));
    tab.open_built_in("crash");
    assert!(plays_with(&mut tab, 3 * GIGABYTE), "a small run fits into the memory that is free");
    assert!(!plays_with(&mut tab, 3 * GIGABYTE + 1));
}

#[test]
fn a_replay_tells_its_time_left_and_waits_when_memory_runs_out() {
    let (mut tab, end) = replaying();
    let progress = |tab: &Tab| tab.model().snapshot.replay_progress.expect("a replay");
    assert_eq!(progress(&tab).seconds_left, None);
    tab.wait_until(|model| {
        model.snapshot.replay_progress.is_some_and(|progress| progress.seconds_left > Some(0))
    });
    tab.viewer.record_memory(3 * GIGABYTE);
    tab.frame();
    let held = progress(&tab);
    (0..20).for_each(|_| tab.frame());
    assert!(held.is_held && progress(&tab) == held, "{held:?}");
    tab.send(TimeMessage::ContinueReplay);
    finish_replay(&mut tab);
    assert_eq!(tab.moment(), end);
}

#[test]
fn redo_shows_an_action_of_another_branch_after_a_reload() {
    let mut tab = Tab::quiet();
    tab.click_write();
    tab.play_for_ms(8_000);
    tab.send(Command::Crash(A));
    tab.click_write();
    let commands = tab.viewer.lab().commands().to_vec();
    tab.play_for_ms(8_000);
    tab.send(Shortcut::ToStart);
    tab.click_read();
    tab.play_for_ms(8_000);
    tab.reload();
    tab.send(Message::Undo);
    tab.send(Message::Undo);
    tab.send(Message::Redo);
    assert_eq!(tab.viewer.lab().commands(), commands);
}

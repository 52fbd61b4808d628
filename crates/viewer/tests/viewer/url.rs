//! The URL, the tab's history, and Undo.

use std::rc::Rc;

use ringside_lab::twins::TwinSetting;
use ringside_lab::{Command, Instant, Scenario};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::runs::share::ShareMessage;
use ringside_viewer::runs::url::UrlMessage;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::history::Origin;
use ringside_viewer::state::language::Language;
use ringside_viewer::state::offer::GuideKind;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::twins::{CompareWith, TwinsMessage};
use ringside_viewer::{
    BrowserMessage, Effect, FormMessage, Message, Shortcut, TimeMessage, ViewFrame,
};

use crate::harness::{B, Browser, C, PAGE, Tab, assert_says, at_ms};

/// Returns a tab in which the user has written the key `note` and crashed B.
fn run_by_hand() -> Tab {
    let mut tab = Tab::quiet();
    tab.type_key("note");
    tab.click_write();
    tab.outcome();
    tab.send(Command::Crash(B));
    tab
}

#[test]
fn the_url_holds_the_run_and_its_view_without_a_new_history_entry() {
    let mut tab = run_by_hand();
    tab.look(ViewKind::Versions);
    tab.wait_ms(800);
    assert_eq!(tab.history_length(), 1);
    let other = Browser::default().open(&tab.fragment());
    assert_eq!(other.moment(), tab.moment());
    let model = other.model();
    assert_eq!(
        (model.playing, model.layout.view(), model.form.key.as_str()),
        (false, ViewKind::Versions, "note")
    );
    assert_eq!(other.operation().request, tab.operation().request);
}

#[test]
fn a_reload_while_time_runs_loses_nothing_and_neither_does_one_in_the_past() {
    let mut tab = run_by_hand();
    let paused = tab.moment();
    tab.set_speed("2");
    tab.play();
    tab.wait_ms(3_000);
    let now = tab.viewer.lab().now();
    tab.reload();
    let model = tab.model();
    assert_eq!((tab.now(), model.playing, model.speed.encode().as_str()), (now, false, "2"));
    assert_eq!(model.origin, Origin::BuiltIn("healthy"));
    let last = tab.moment();
    tab.scrub_to(paused.0);
    tab.reload();
    assert_eq!(tab.moment(), paused);
    tab.send(TimeMessage::ToEnd);
    assert_eq!(tab.moment(), last);
}

#[test]
fn a_playing_run_keeps_its_address_and_stores_a_copy_every_few_seconds() {
    let mut tab = Tab::first_visit();
    tab.send(Message::SwitchTraffic(true));
    let mut fragments = Vec::new();
    for _ in 0..ringside_test_size::large_size(20, 120, 600) {
        tab.wait_ms(1_000);
        fragments.push(tab.fragment());
    }
    fragments.dedup();
    assert_eq!(fragments.len(), 1);
    let mut after_trap = tab.reloaded_after_trap();
    after_trap.wait_until(|model| model.snapshot.replay_progress.is_none());
    let behind = tab.now().since(after_trap.now());
    assert!(behind.as_ms() < 4_000.0, "{behind}");
    tab.pause();
    tab.wait_ms(800);
    assert_eq!(Browser::default().open(&tab.fragment()).moment(), tab.moment());
}

#[test]
fn following_a_run_that_is_too_fast_to_watch_takes_no_extra_snapshots() {
    let mut tab = Tab::scenario("healthy");
    tab.set_speed("1");
    tab.play();
    tab.wait_ms(4_000);
    let followed = tab.operation().request;
    let end_ms = tab.real_time_ms() + 7_000.0;
    let mut snapshot_times_ms = Vec::new();
    while tab.real_time_ms() < end_ms {
        let before = tab.model();
        tab.frame();
        if !Rc::ptr_eq(&before.snapshot, &tab.model().snapshot) {
            snapshot_times_ms.push(tab.real_time_ms());
        }
    }
    assert_ne!(tab.operation().request, followed);
    let is_regular = snapshot_times_ms.windows(2).all(|pair| pair[1] - pair[0] >= 500.0);
    assert!(is_regular, "snapshots at {snapshot_times_ms:?}");
}

#[test]
fn a_long_link_is_replayed_over_several_frames() {
    let mut tab = Tab::scenario("healthy");
    tab.set_speed("100");
    tab.play_to(at_ms(60_000));
    let browser = Browser::default();
    browser.work_ms.set(20.0);
    let mut other = browser.open(&tab.share());
    assert!(other.model().snapshot.replay_progress.is_some_and(|progress| progress.share < 1.0));
    other.wait_until(|model| model.snapshot.replay_progress.is_none());
    assert_eq!((other.moment(), other.model().playing), (tab.moment(), false));
}

#[test]
fn back_and_forward_lead_between_runs_as_they_were_left() {
    let mut tab = run_by_hand();
    let first = tab.moment();
    tab.open_built_in("partition");
    tab.play_to(at_ms(3_000));
    let second = tab.moment();
    tab.open_built_in("crash");
    tab.back();
    assert_eq!(tab.moment(), second);
    tab.back();
    assert_eq!((tab.moment(), tab.model().form.key.as_str()), (first, "note"));
    tab.forward();
    assert_eq!(tab.moment(), second);
}

#[test]
fn a_pasted_link_is_a_history_entry_and_a_damaged_one_changes_nothing() {
    let mut author = run_by_hand();
    let mut tab = Tab::quiet();
    tab.write_at(C, "red");
    let mine = tab.moment();
    tab.enter(&author.share());
    assert_eq!(tab.moment(), author.moment());
    tab.back();
    assert_eq!(tab.moment(), mine);
    tab.enter("AQxxxx-this-is-no-run");
    assert_says(tab.notice(), "The current run is unchanged");
    assert_eq!(tab.moment(), mine);
}

#[test]
fn a_damaged_link_at_the_start_opens_the_first_visit() {
    let tab = Browser::default().open("AQxxxx-this-is-no-run");
    assert_says(tab.notice(), "damaged");
    assert_eq!(tab.model().leading_mode, Some(GuideKind::Opening));
    assert_says(Browser::default().open("?scenario=nope").notice(), "no built-in scenario “nope");
}

#[test]
fn a_parameter_without_effect_is_named() {
    let tab = Browser::default().open("?scenario=partition&lense=diagram");
    assert_says(tab.notice(), "The parameter “lense”");
    let mut browser = Browser::default();
    browser.parameters = "?scenario=partition".to_owned();
    assert_says(browser.open("").notice(), "The address lacks a # before its ?");
}

#[test]
fn reset_and_another_scenario_can_be_undone_with_all_branches() {
    let mut tab = run_by_hand();
    tab.send(Shortcut::ToStart);
    tab.set_quorum(3, 1, 2);
    let then = tab.moment();
    tab.send(RunMessage::Reset);
    assert_eq!(tab.notice(), "The run was reset.");
    assert_eq!(
        (tab.model().snapshot.position.branch_names.len(), tab.model().form.key.as_str()),
        (1, "colour")
    );
    tab.send(Message::Undo);
    assert_eq!(
        (tab.moment(), tab.notice()),
        (then.clone(), "You are back in the run that you had left.".to_owned())
    );
    tab.open_built_in("partition");
    assert_says(tab.notice(), "You left “A healthy cluster”");
    tab.send(Message::Undo);
    assert_eq!(tab.moment(), then);
    tab.send(TimeMessage::SwitchBranch(0));
    tab.send(TimeMessage::ToEnd);
    assert!(!tab.is_up(B));
}

#[test]
fn undo_works_without_a_history_entry() {
    let mut tab = run_by_hand();
    let then = tab.moment();
    tab.send(RunMessage::Reset);
    tab.deliver(BrowserMessage::UrlRefused);
    tab.send(Message::Undo);
    assert_eq!(tab.moment(), then);
}

#[test]
fn another_seed_opens_another_run_of_the_same_scenario() {
    let mut tab = Tab::scenario("healthy");
    tab.play_to(at_ms(1_000));
    tab.send(RunMessage::SetSeed(99));
    assert_eq!((tab.model().scenario.seed, tab.now()), (99, Instant::ZERO));
}

#[test]
fn a_shared_link_has_any_key_and_the_twin_and_survives_a_mail() {
    let mut tab = run_by_hand();
    tab.type_key("k 1&?#é");
    tab.look(ViewKind::Twins);
    tab.send(TwinsMessage::Compare(CompareWith::Setting(TwinSetting::W(3))));
    let link = tab.share();
    assert_eq!(
        (link.as_str(), tab.notice().as_str()),
        (tab.fragment().as_str(), "Link copied. It is in the address bar, too.")
    );
    let mailed = format!("{} {}%0A{}>.", &link[..20], &link[20..40], &link[40..]);
    for link in [link, mailed] {
        let other = Browser::default().open(&link);
        assert_eq!((other.moment(), other.model().form.key.as_str()), (tab.moment(), "k 1&?#é"));
        let ViewFrame::Twins(twins) = &other.model().snapshot.view_frame else {
            panic!("the lens is not open")
        };
        assert_eq!(twins.compare_with, Some(CompareWith::Setting(TwinSetting::W(3))));
    }
}

#[test]
fn the_code_for_embedding_has_the_link_and_an_escaped_title() {
    let mut tab = Tab::quiet();
    let scenario = Scenario { title: "<\"a\">".to_owned(), ..(*tab.model().scenario).clone() };
    tab.send(RunMessage::OpenScenario(Rc::new(scenario)));
    tab.send(UrlMessage::Share);
    tab.send(ShareMessage::CopyMarkdown("a.png".to_owned()));
    assert_says(
        tab.clipboard().expect("it was copied"),
        &format!("[![\\<\"a\"\\>](a.png)](<{PAGE}#"),
    );
    tab.send(ShareMessage::CopyEmbedding(Embedding::ReadOnly));
    let code = tab.clipboard().expect("it was copied");
    assert_says(code, &format!("src=\"{PAGE}?embed=1&amp;readonly=1#"));
    assert_says(code, "title=\"Ringside: &lt;&quot;a&quot;&gt;\"");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_run_that_is_too_long_for_a_link_says_so_and_stays() {
    let mut tab = Tab::quiet();
    let mut state = 1_u64;
    for _ in 0..90 {
        let noise = std::iter::repeat_with(|| {
            state = state * 48_271 % 2_147_483_647;
            char::from(35 + (state % 56) as u8)
        });
        tab.send(FormMessage::SetValue(noise.take(4_000).collect()));
        tab.type_key(&format!("k{state}"));
        tab.click_write();
    }
    tab.wait_ms(800);
    assert_says(
        tab.notice(),
        "The address no longer describes this whole run: the run is too long",
    );
    tab.send(RunMessage::CopyLink);
    assert_says(tab.notice(), "No link was copied: the run is too long");
    assert!(tab.outcome().ok);
}

#[test]
fn no_more_urls_are_written_than_a_browser_accepts_and_the_last_url_is_written_later() {
    let mut tab = Tab::quiet();
    for seed in 0..100 {
        tab.send(RunMessage::SetSeed(seed));
    }
    let writes = tab.effects.iter().filter(|effect| matches!(effect, Effect::History(_))).count();
    assert!(writes < 100, "{writes}");
    tab.wait_ms(31_000);
    assert_eq!(Browser::default().open(&tab.fragment()).model().scenario.seed, 99);
}

#[test]
fn another_language_reloads_the_app_with_the_same_run() {
    let mut tab = run_by_hand();
    tab.wait_ms(800);
    let then = tab.moment();
    for language in [Language::German, Language::English] {
        tab.send(UrlMessage::SetLanguage(language));
        assert_eq!((tab.model().language, tab.moment()), (language, then.clone()));
    }
}

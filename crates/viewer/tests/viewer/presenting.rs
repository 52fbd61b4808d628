//! A typed example on the ordinary screen, with its author's words and views.

use ringside_teaching::example::Script;
use ringside_viewer::drawing::scene::Size;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::{GuideKind, Offer};
use ringside_viewer::state::step_row::NextStep;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Shortcut};

use crate::harness::{Browser, Tab};
use crate::pictures::scene_texts;
use crate::same_screen::{presenting, reopen};

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };
const PREVIOUS: Shortcut = Shortcut::RemoteKey { forward: false };

const TEXT: &str = "title Stale\nsay It's all old.\nR=1 W=1\nx = old\nAnn writes x = new, lost to C\nsay C misses it.\n\
    view versions\nBen reads x from C ?\nsay Old!";

fn play_line(tab: &mut Tab) {
    tab.send(NEXT);
    tab.wait_until(|model| !model.playing);
}

fn lines(tab: &Tab) -> (String, String) {
    match &tab.model().caption {
        ShownCaption::Picture(caption) => (caption.headline.clone(), caption.detail.clone()),
        other => panic!("{other:?}"),
    }
}

fn row(tab: &Tab) -> (String, NextStep) {
    let row = tab.model().snapshot.step_row.clone().expect("the row");
    (row.short_title() + &row.position(), row.next)
}

#[test]
fn her_words_lead_each_line_but_never_give_an_answer_away() {
    let mut tab = presenting(TEXT);
    assert_eq!(
        lines(&tab),
        ("It's all old.".into(), "A write waits for 1 of 3 replicas, and a read for 1.".into())
    );
    assert_eq!(row(&tab), ("Stale · 0 of 2".into(), NextStep::Step));
    play_line(&mut tab);
    assert_eq!(
        (lines(&tab).0, tab.model().layout.view()),
        ("C misses it.".into(), ViewKind::Messages)
    );
    assert!(lines(&tab).1.starts_with("Ann writes x = new"));
    play_line(&mut tab);
    assert_eq!((row(&tab).1, tab.model().layout.view()), (NextStep::Answer, ViewKind::Versions));
    assert!(!tab.caption().contains("Old!"));
    tab.send(NEXT);
    assert!(!tab.caption().contains("Old!"), "the read is still under way");
    tab.wait_until(|model| !model.playing);
    assert_eq!(
        (lines(&tab).0, row(&tab)),
        ("Old!".into(), ("Stale · 2 of 2".into(), NextStep::End))
    );
    tab.send(PREVIOUS);
    assert_eq!(tab.model().layout.view(), ViewKind::Messages);
}

#[test]
fn a_question_quotes_what_its_answer_depends_on_and_never_the_answer() {
    for (line, detail) in [
        ("Ben reads x from C ? # old", "“Ben reads x from C”: guess first."),
        ("Ben reads x from C ? -> old", "“Ben reads x from C”: guess first."),
        ("Ben reads x ?", "Guess first, and then show the answer."),
    ] {
        let mut tab = presenting(&format!("R=1 W=1\nx = old\n{line}"));
        play_line(&mut tab);
        assert_eq!(lines(&tab), ("Ben reads x. What is the answer?".into(), detail.into()));
    }
}

#[test]
fn the_controls_stay_and_the_example_waits_while_she_uses_them() {
    let mut tab = presenting(TEXT);
    play_line(&mut tab);
    let model = tab.model();
    assert!(
        !model.shows_editor()
            && model.stage.is_on()
            && model.layout.panel == Some(SidePanel::Script)
    );
    assert_eq!(model.snapshot.example.as_ref().expect("the example").action_lines, [5, 8]);
    tab.send(LayoutMessage::ToggleStage);
    let before = (tab.caption(), tab.moment(), row(&tab));
    tab.set_quorum(3, 2, 1);
    tab.click_partition();
    tab.play_for_ms(2_000);
    assert_eq!(
        (tab.cluster().totals.reads.ok, tab.model().layout.panel),
        (0, None),
        "the next line does not run"
    );
    tab.take(Offer::BackTo(GuideKind::Example));
    assert_eq!((tab.caption(), tab.moment(), row(&tab)), before);
    assert_eq!(tab.model().layout.panel, Some(SidePanel::Script));
}

#[test]
fn a_link_that_is_copied_while_presenting_opens_in_present() {
    let mut tab = presenting(TEXT);
    for _ in 0..3 {
        play_line(&mut tab);
        let other = Browser::default().open(&tab.share());
        assert_eq!(
            (other.caption(), row(&other), other.model().layout.view()),
            (tab.caption(), row(&tab), tab.model().layout.view())
        );
    }
}

#[test]
fn a_title_goes_with_its_line_also_after_a_reload() {
    let mut tab = presenting(TEXT);
    tab.send(ExampleMessage::Present(false));
    tab.reload();
    tab.send(ExampleMessage::Edit("Ann reads x".to_owned(), 1));
    assert_eq!(tab.model().title, "My example");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn typing_skips_the_gossip_of_a_long_wait_and_the_finished_run_has_its_digest() {
    let text = "with hinted handoff\nwait 1h\nAnn reads x";
    let exact = Script::parse(text)
        .and_then(|script| script.compile("My example"))
        .expect("a valid text")
        .scenario;
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit(text.to_owned(), 3));
    let typing_entries = tab.viewer.lab().entries_written();
    crate::same_screen::settle(&mut tab);
    assert_eq!(*tab.reloaded_after_trap().model().scenario, exact);
    tab.send(ExampleMessage::EndTyping);
    assert_eq!(*tab.model().scenario, exact);
    assert!(typing_entries * 20 < tab.viewer.lab().entries_written());
    reopen(&mut tab);
}

#[test]
fn the_versions_of_two_famous_figures_all_fit_on_stage() {
    let manual = include_str!("../../../../docs/examples.md");
    let figures = [
        ("Dynamo, figure 3", ["D1", "D2", "D3", "D4", "D5"]),
        ("two clients fill a cart", ["[milk]", "[eggs]", "[milk, flour]", "ham]", "bacon]"]),
    ];
    for (figure, values) in figures {
        let row = manual.lines().find(|row| row.contains(figure)).unwrap();
        let mut tab = presenting(&row.split('`').nth(1).unwrap().replace(" / ", "\n"));
        tab.send(ExampleMessage::MoveTo(u32::MAX));
        tab.look(ViewKind::Versions);
        // The size of the picture in a window of 1280 by 720 px, in the units of Stage.
        let scene = scene_of(&tab.viewer, Size { width: 701.0, height: 395.0 }).unwrap();
        let texts = scene_texts(&scene);
        for value in values {
            assert!(texts.iter().any(|text| text.ends_with(value)), "{value} in {texts:?}");
        }
        assert!(!texts.iter().any(|text| text.contains("via Ann")), "she is no node: {texts:?}");
    }
}

#[test]
fn in_any_view_the_headline_of_a_question_is_its_answer() {
    for view in ["Versions", "Merkle trees"] {
        let mut tab = presenting(&format!(
            "R=1 W=1\nx = old\nview {view}\nAnn writes x = new, lost to C\nBen reads x from C ?"
        ));
        (0..3).for_each(|_| play_line(&mut tab));
        let (headline, _) = lines(&tab);
        assert!(headline.contains("Ben") && headline.contains("old"), "{view}: {headline}");
    }
}

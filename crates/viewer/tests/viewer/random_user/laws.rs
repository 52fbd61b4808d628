//! The properties that hold after each step of a visit. They compare the view with the run, not with the viewer's own state.

use ringside_lab::format::short_key;
use ringside_lab::frame;
use ringside_lab::{Command, Focus, Instant, Lab, Operation, Person};
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::state::notice::NoticeTone;
use ringside_viewer::state::offer::GuideKind;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Chunk, Message, Timer, ViewFrame, ViewModel};

use super::actions::Action;
use crate::harness::{Browser, Tab};

/// What the properties need to know about the tab before a step.
pub(super) struct Before {
    was_paused: bool,
    wanted_frame: bool,
    /// Whether the code that stores the run had arrived, and all messages had been handled.
    could_store: bool,
    /// The person whom the form named for the next request, or `None` if a chosen coordinator decides.
    person: Option<Person>,
    commands: Vec<(Instant, Command)>,
    position: (Instant, u64),
}

impl Before {
    pub(super) fn of(tab: &Tab) -> Self {
        let lab = tab.viewer.lab();
        let form = &tab.model().form;
        Self {
            was_paused: is_paused(&tab.model()),
            wanted_frame: tab.wants_frame,
            could_store: tab.model().is_ready(Chunk::Url)
                && tab.loading.is_empty()
                && !tab.model().has_download_failed(Chunk::Navigation),
            person: form.chosen_coordinator.is_none().then_some(form.person),
            commands: lab.commands().to_vec(),
            position: position(lab),
        }
    }
}

/// What the properties remember from step to step.
#[derive(Default)]
pub(super) struct Laws {
    /// The last URL that was opened in another tab, and the moment that it showed there.
    reopened: Option<(String, (Instant, String))>,
    /// The last notice, and the position of the run when it was last shown or renewed.
    notice: (String, (Instant, u64)),
    replay: super::Replay,
}

impl Laws {
    pub(super) fn check(&mut self, before: &Before, action: &Action, tab: &Tab) {
        self.the_url_reopens_the_same_run(tab);
        self.check_screen(before, action, tab);
    }

    /// Checks all properties but the one that replays the run from its address.
    pub(super) fn check_screen(&mut self, before: &Before, action: &Action, tab: &Tab) {
        a_reload_keeps_the_run(before, action, tab);
        a_paused_viewer_asks_for_no_frame(before, action, tab);
        a_request_starts_on_the_side_of_its_person(before, action, tab);
        the_answer_shown_is_the_one_in_the_run(tab);
        a_new_request_is_in_the_caption(before, action, tab);
        super::captions::every_caption_agrees_with_the_run(tab);
        super::every_view_caption_agrees_with_its_picture(&tab.model());
        super::check_linked_views(tab);
        self.no_notice_outlives_its_cause(action, tab);
        every_scene_can_be_read(tab);
        crate::motion::assert_motion_is_lawful(tab);
        super::check_all_keys(tab, &mut self.replay);
        super::check_chart(tab);
        super::check_one_write(tab);
        super::faults::every_fault_in_the_caption_holds(tab);
        no_guarantee_breaks_while_it_is_given(tab);
        the_caption_offers_one_button_and_two_links(&tab.model());
    }

    fn the_url_reopens_the_same_run(&mut self, tab: &Tab) {
        let model = tab.model();
        let fragment = tab.fragment();
        let is_saving = tab.has_timer(Timer::SaveUrl) || !tab.loading.is_empty();
        let lacks_code =
            model.has_download_failed(Chunk::Url) || model.has_download_failed(Chunk::Navigation);
        if !is_paused(&model) || is_saving || lacks_code {
            return;
        }
        // An untouched opening starts again, and an unchanged scenario can go by its name.
        if fragment.is_empty()
            || fragment.starts_with('?')
            || model.leading_mode == Some(GuideKind::Opening)
        {
            let mut commands = tab.viewer.lab().commands().iter();
            if commands.all(|(_, command)| matches!(command, Command::Plan(_))) {
                return;
            }
        }
        if self.reopened.as_ref().is_none_or(|(opened, _)| *opened != fragment) {
            let moment = Browser::default().open(&fragment).moment();
            self.reopened = Some((fragment, moment));
        }
        assert_eq!(
            self.reopened.as_ref().map(|(_, moment)| moment),
            Some(&tab.moment()),
            "the address"
        );
    }

    fn no_notice_outlives_its_cause(&mut self, action: &Action, tab: &Tab) {
        let model = tab.model();
        let lab = tab.viewer.lab();
        let notice = tab.notice();
        let is_repeatable = !matches!(action, Action::Scrub(_) | Action::ClickColumn(_));
        if notice != self.notice.0 || is_repeatable {
            self.notice = (notice.clone(), position(lab));
        }
        // While the run moves, the view may be a few frames behind it.
        if model.seeking.is_some() || (model.playing && model.snapshot.frame.now != lab.now()) {
            return;
        }
        let is_writing = || {
            let requests = lab.commands().iter().filter_map(|(_, command)| command.request());
            let mut writes = requests.filter(|request| request.operation != Operation::Get);
            writes.any(|write| frame::is_writing(lab, write.key, write.client))
        };
        let causes: [(&str, &dyn Fn() -> bool); 10] = [
            ("The last write is still on its way", &is_writing),
            ("Type a key first", &|| model.form.key.is_empty()),
            ("This is the start of the run", &|| lab.entries_written() == 0),
            ("The scheduled command", &|| !lab.refusals().is_empty()),
            ("You started a new branch", &|| model.snapshot.position.shown_branch > 0),
            ("No link is cut", &|| model.playing || lab.cluster().cuts().is_empty()),
            ("The challenge has ended", &|| model.guide.lesson().is_some()),
            ("is not allowed here", &|| model.guide.lesson().is_some()),
            ("No later marks", &|| self.notice.1 == position(lab)),
            ("No earlier marks", &|| self.notice.1 == position(lab)),
        ];
        for (text, holds) in causes {
            assert!(!notice.contains(text) || holds(), "the notice {notice:?} is no longer true");
        }
        let disappears =
            model.notice.as_ref().is_some_and(|notice| notice.tone == NoticeTone::Info);
        assert!(!disappears || tab.has_timer(Timer::Notice), "{notice:?} would stay for ever");
    }
}

fn position(lab: &Lab) -> (Instant, u64) {
    (lab.now(), lab.entries_written())
}

/// Whether the view says that nothing moves the run.
fn is_paused(model: &ViewModel) -> bool {
    let prepares_story = model.guide.is_preparing();
    !model.playing
        && model.seeking.is_none()
        && model.snapshot.replay_progress.is_none()
        && !prepares_story
}

fn a_reload_keeps_the_run(before: &Before, action: &Action, tab: &Tab) {
    // Without the user's own commands, the URL may name a scenario.
    let has_commands =
        before.commands.iter().any(|(_, command)| !matches!(command, Command::Plan(_)));
    if matches!(action, Action::Reload)
        && before.was_paused
        && has_commands
        && before.could_store
        && is_paused(&tab.model())
    {
        assert_eq!(position(tab.viewer.lab()), before.position, "the reload");
        // A command that writes no journal entry is repeated as soon as anything else happens at its instant.
        let mut lab = tab.viewer.lab().clone();
        lab.advance_to(lab.now());
        assert!(lab.commands().starts_with(&before.commands), "the reload has lost a command");
        assert!(
            before.commands.starts_with(tab.viewer.lab().commands()),
            "the reload has added a command"
        );
    }
}

fn a_paused_viewer_asks_for_no_frame(before: &Before, action: &Action, tab: &Tab) {
    let model = tab.model();
    if is_paused(&model) && model.snapshot.motions.is_held() {
        // A held motion needs frames only while Step plays a beat.
        assert!(!(matches!(action, Action::Settle) && tab.wants_frame), "a frame at rest");
    } else if !is_paused(&model) || !model.snapshot.motions.is_empty() {
        // The arrival of a story's code asks for the next frame.
        let awaits_code = model.guide.is_preparing() && !model.playing && !tab.loading.is_empty();
        assert!(tab.wants_frame || awaits_code, "the run or the motion would never move");
    } else if before.was_paused && matches!(action, Action::Wait(_) | Action::Settle) {
        assert!(!tab.wants_frame, "a frame in a pause");
    } else if before.was_paused && !before.wanted_frame && matches!(action, Action::Send(_)) {
        // A frame that was requested before the pause can't be taken back.
        assert!(!tab.wants_frame, "a frame in a pause");
    }
}

fn a_request_starts_on_the_side_of_its_person(before: &Before, action: &Action, tab: &Tab) {
    let model = tab.model();
    let commands = tab.viewer.lab().commands();
    let is_request = matches!(action, Action::Send(Message::Request(_)));
    let Some((at, Command::Ask { person, through, .. })) = commands.last() else { return };
    if !is_request || *at != tab.now() || commands == before.commands {
        return;
    }
    if before.person == Some(Person::FIRST) {
        assert_eq!(*person, Person::FIRST, "the form named the user");
    }
    let frame = &model.snapshot.frame;
    let Some((own_side, other_sides)) = model.snapshot.sides.split_first() else { return };
    for (own, other) in own_side
        .iter()
        .flat_map(|own| other_sides.concat().into_iter().map(move |other| (*own, other)))
    {
        assert!(
            frame.cuts.contains(&(own, other)),
            "{own} reaches {other}, which is drawn on another side"
        );
    }
    let coordinator =
        through.expect("during a partition, the cluster does not choose the coordinator");
    assert_eq!(
        own_side.contains(&coordinator),
        *person == Person::FIRST,
        "{person:?} asks {coordinator}"
    );
}

fn the_answer_shown_is_the_one_in_the_run(tab: &Tab) {
    let model = tab.model();
    let lab = tab.viewer.lab();
    let shown = &model.snapshot;
    if is_paused(&model) {
        assert_eq!(
            (shown.frame.now, &shown.frame.digest),
            (lab.now(), &lab.digest().to_string()),
            "the moment"
        );
        assert_eq!(
            shown.frame.key.as_ref().map(|key| key.key.as_str()),
            model.selection.shown_key(),
            "the key"
        );
    }
    let Some(answer) = &shown.ring.answer else { return };
    // While time runs, the view may be a few frames behind, but an answer that it shows is final.
    if model.seeking.is_some() || (!is_paused(&model) && answer.is_waiting) {
        return;
    }
    let operation = lab.frame(&Focus { key: None, operation: Some(answer.request) }).operation;
    let Some(operation) = operation.filter(|operation| operation.request == answer.request) else {
        return assert!(!is_paused(&model), "the run has no such operation");
    };
    assert_eq!(!answer.is_waiting, operation.outcome.is_some(), "whether it has ended");
    if let (Operation::Get, Some(values), Some(outcome)) =
        (operation.operation, &answer.values, operation.outcome)
    {
        let read: Vec<_> = outcome.versions.into_iter().map(|version| version.value).collect();
        assert!(
            values.iter().all(|value| read.contains(&Some(value.clone()))),
            "{values:?} is shown, and {read:?} was read"
        );
        assert!(
            read.iter().flatten().all(|value| values.contains(value)),
            "{values:?} lacks some of {read:?}"
        );
    }
}

fn a_new_request_is_in_the_caption(before: &Before, action: &Action, tab: &Tab) {
    let model = tab.model();
    let snapshot = &model.snapshot;
    if matches!(action, Action::Send(Message::Request(_)))
        && tab.viewer.lab().commands().len() > before.commands.len()
        && !matches!(&snapshot.view_frame, ViewFrame::Merkle(shown) if shown.exchange().is_some())
        && let ShownCaption::Picture(caption) = &model.caption
    {
        let request = &snapshot.ring.caption.headline;
        let has_failed = snapshot
            .ring
            .answer
            .as_ref()
            .is_some_and(ringside_lab::views::ring::AnswerFrame::has_failed);
        let has_idea = matches!(
            snapshot.view_frame,
            ViewFrame::Versions(_)
                | ViewFrame::States(_)
                | ViewFrame::Merkle(_)
                | ViewFrame::Gossip(_)
                | ViewFrame::OneWrite(Some(_))
        );
        if has_idea && !has_failed {
            assert_eq!(caption.headline, snapshot.caption.headline);
            // The key is named once: in the headline, or else with the outcome.
            let label = format!("Key “{}”: ", short_key(&model.selection.key));
            let outcome = match request.strip_prefix(&label) {
                Some(outcome) if caption.headline.starts_with(&label) => outcome,
                _ => request,
            };
            assert!(caption.detail.contains(outcome), "{caption:?}");
        } else {
            assert_eq!(&caption.headline, request);
        }
    }
}

fn every_scene_can_be_read(tab: &Tab) {
    let has_scene = !matches!(
        tab.model().snapshot.view_frame,
        ViewFrame::Nothing | ViewFrame::Strips(_) | ViewFrame::OneWrite(_) | ViewFrame::Nodes(_)
    );
    if has_scene && tab.model().seeking.is_none() {
        crate::pictures::assert_readable(tab, "a random visit");
    }
}

fn no_guarantee_breaks_while_it_is_given(tab: &Tab) {
    for status in
        tab.model().snapshot.invariant_statuses.iter().flat_map(|statuses| statuses.iter())
    {
        assert!(!status.is_bug(), "{status:?}");
    }
}

fn the_caption_offers_one_button_and_two_links(model: &ViewModel) {
    let offers = &model.snapshot.offers;
    let links = &offers[usize::from(model.snapshot.has_filled_offer)..];
    assert!(links.len() <= 2, "{offers:?}");
    let in_side_panel =
        ["Write", "Write on the other side", "Read", "Partition", "Heal", "Add a node"];
    assert!(links.iter().all(|link| !in_side_panel.contains(&&*link.label())), "{offers:?}");
    assert!(
        offers.iter().filter(|offer| matches!(offer, Offer::Show(_))).count() <= 1,
        "{offers:?}"
    );
    assert!(!offers.contains(&Offer::ShowAlert) || model.layout.view() == ViewKind::Staleness);
    let has_own_next = model.guide.has_lesson_card() || model.snapshot.example.is_some();
    assert!(!has_own_next || !model.snapshot.has_filled_offer, "two filled buttons: {offers:?}");
}

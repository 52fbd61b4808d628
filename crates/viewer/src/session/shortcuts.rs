//! What each keyboard shortcut does.

use ringside_lab::story::opening::OpeningStage;
use ringside_lab::{Command, Instant};
use ringside_language::text;

use super::{Cause, Session};
use crate::features::example::ExampleMessage;
use crate::features::lessons::LessonMessage;
use crate::features::navigation::{RunMessage, StoryMessage};
use crate::state::layout::{Dialog, SidePanel};
use crate::state::notice::Notice;
use crate::state::view::ViewKind;
use crate::{Guide, LayoutMessage, Shortcut, TimeMessage};

impl Session {
    /// Returns what the keys of a presenter's remote lead through, if anything.
    pub(super) fn guide(&self) -> Option<Guide> {
        if self.is_lesson_shown() {
            Some(Guide::Lesson)
        } else if self.example.is_some() {
            Some(Guide::Example)
        } else if self.story.is_some() {
            Some(Guide::Story)
        } else if let Some(tour) = self.tour.filter(|tour| !tour.has_user_deviated) {
            Some(Guide::Tour(tour))
        } else if self.opening_stage().is_some_and(|stage| stage != OpeningStage::LaterRounds) {
            Some(Guide::Opening)
        } else {
            None
        }
    }

    pub(super) fn handle_shortcut(&mut self, shortcut: Shortcut) {
        let view = self.layout.view;
        match shortcut {
            Shortcut::PlayOrPause => self.set_playing(!self.is_playing()),
            Shortcut::Step { forward } => self.step(forward),
            Shortcut::RemoteKey { forward: true } => self.go_on(),
            Shortcut::RemoteKey { forward: false } => self.go_back(),
            Shortcut::ToMark { forward } => self.seek_adjacent_mark(forward),
            Shortcut::ToStart => self.post(TimeMessage::ToMoment(Instant::ZERO)),
            Shortcut::ToEnd => self.post(TimeMessage::ToEnd),
            Shortcut::Faster => self.set_speed(self.speed.neighbour(true)),
            Shortcut::Slower => self.set_speed(self.speed.neighbour(false)),
            Shortcut::ShowView(other) => {
                self.show_view(if other == view { ViewKind::Ring } else { other });
            }
            Shortcut::SendRequest(verb) => self.send_request(verb, None),
            Shortcut::Partition => self.partition_selected_or_default(),
            Shortcut::Heal => self.heal_by_key(),
            Shortcut::ToggleMechanisms => {
                let is_open = self.layout.panel == Some(SidePanel::Mechanisms);
                self.show_panel((!is_open).then_some(SidePanel::Mechanisms));
            }
            Shortcut::DeselectNodes => {
                self.selection.clear_nodes();
                self.show_panel(None);
            }
            Shortcut::Help => self.layout.dialog = Some(Dialog::Help),
            Shortcut::ToggleStage => self.post(LayoutMessage::ToggleStage),
            Shortcut::TellStory if self.guide() == Some(Guide::Opening) => {
                self.post(RunMessage::ReplayOpening);
            }
            Shortcut::TellStory => self.post(StoryMessage::Tell),
        }
    }

    /// Does what the forward key of a presenter's remote stands for.
    fn go_on(&mut self) {
        match self.guide() {
            Some(Guide::Lesson) => self.post(LessonMessage::Next),
            Some(Guide::Story) => self.post(StoryMessage::Next),
            Some(Guide::Example) => self.post(ExampleMessage::Next),
            Some(Guide::Opening) if !self.is_opening_at_first_answer() => {
                self.skip_to_first_answer();
            }
            Some(Guide::Opening | Guide::Tour(_)) | None => {
                if !self.take_first_offer() {
                    self.step(true);
                }
            }
        }
    }

    /// Does what the back key of a presenter's remote stands for.
    fn go_back(&mut self) {
        match self.guide() {
            Some(Guide::Tour(tour)) => self.step_back_in_tour(tour),
            Some(Guide::Lesson | Guide::Story) => self.post(StoryMessage::Previous),
            Some(Guide::Example) => self.post(ExampleMessage::Previous),
            Some(Guide::Opening) => {}
            None => self.step(false),
        }
    }

    pub(super) fn are_links_healthy(&self) -> bool {
        let frame = self.lab().frame(&self.selection.focus());
        frame.cuts.is_empty() && frame.clogs.is_empty() && frame.impairments.is_empty()
    }

    fn heal_by_key(&mut self) {
        self.complete_seek();
        if self.are_links_healthy() {
            let text = text!("No link is cut, clogged, slow or lossy.");
            self.notify_while(Notice::info(text), Cause::HealthyLinks);
        } else {
            _ = self.execute_user_command(Command::Heal);
        }
    }
}

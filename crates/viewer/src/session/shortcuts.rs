//! What each keyboard shortcut does.

use ringside_lab::story::Picture;
use ringside_lab::{Command, Instant};
use ringside_language::text;

use super::{Cause, Session};
use crate::message::{LayoutMessage, PuzzleMessage, Shortcut, TimeMessage};
use crate::state::layout::{Dialog, SettingsGroup, SidePanel};
use crate::state::notice::Notice;
use crate::state::view::ViewKind;

impl Session {
    pub(super) fn handle_shortcut(&mut self, shortcut: Shortcut) {
        let view = self.layout.view();
        match shortcut {
            Shortcut::Help => self.layout.dialog = Some(Dialog::Help),
            Shortcut::DeselectNodes if self.guide.is_in_puzzle() => {
                self.post(PuzzleMessage::Choose(None));
            }
            // The other keys act on the run, which is covered.
            _ if self.guide.is_in_puzzle() => {}
            Shortcut::RemoteKey { forward } => self.press_remote_key(forward),
            // Only a lecture's outline takes this key.
            Shortcut::AddStep => {}
            Shortcut::ToggleStage => self.post(LayoutMessage::ToggleStage),
            // The store takes no part in a figure.
            _ if self.guide.shows_figure() => {}
            Shortcut::PlayOrPause => self.set_playing(!self.is_playing()),
            Shortcut::Step { forward } => self.step(forward),
            Shortcut::ToMark { forward } => self.seek_adjacent_mark(forward),
            Shortcut::ToStart => self.post(TimeMessage::ToMoment(Instant::ZERO)),
            Shortcut::ToEnd => self.post(TimeMessage::ToEnd),
            Shortcut::Faster => self.set_speed(self.speed.neighbour(true)),
            Shortcut::Slower => self.set_speed(self.speed.neighbour(false)),
            Shortcut::ShowView(other) => {
                self.show_view(if other == view { ViewKind::Ring } else { other });
            }
            Shortcut::ToggleRanges => {
                let is_shown = self.layout.shows_ranges();
                self.show_picture(if is_shown { Picture::OneKey } else { Picture::Ranges });
            }
            Shortcut::SendRequest(verb) => self.send_request(verb, None),
            Shortcut::Partition => self.partition_selected_or_default(),
            Shortcut::Heal => self.heal_by_key(),
            Shortcut::ToggleMechanisms if self.layout.shows_mechanisms() => self.show_panel(None),
            Shortcut::ToggleMechanisms => self.show_settings(Some(SettingsGroup::Mechanisms)),
            Shortcut::DeselectNodes => {
                let has_own_panel =
                    self.layout.panel.is_some_and(|panel| panel != SidePanel::Script);
                if !has_own_panel && self.selection.nodes.is_empty() {
                    self.close_all_controls();
                }
                self.selection.clear_nodes();
                self.show_panel(None);
            }
            Shortcut::TellStory => self.post(self.guide.replay_message(&self.run.timeline)),
        }
    }

    pub(super) fn are_links_healthy(&self) -> bool {
        let frame = self.lab().frame(&self.selection.focus());
        frame.cuts.is_empty() && frame.clogs.is_empty() && frame.impairments.is_empty()
    }

    fn heal_by_key(&mut self) {
        if self.are_links_healthy() {
            let text = text!("No link is cut, clogged, slow or lossy.");
            self.notify_while(Notice::info(text), Cause::HealthyLinks);
        } else {
            _ = self.execute_user_command(Command::Heal);
        }
    }
}

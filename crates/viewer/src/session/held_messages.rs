//! Messages that the user holds on the ring, and their menu.

use ringside_lab::{Command, Duration, MessageId};

use super::Session;
use crate::state::selection::MenuSubject;

impl Session {
    /// Holds a message and opens its menu, or closes that menu if it is open. A refused hold opens no menu.
    pub(super) fn toggle_message_menu(&mut self, message: MessageId) {
        let menu = Some(MenuSubject::Held(message));
        let was_open = self.selection.menu == menu;
        self.selection.menu = None;
        if was_open {
            return;
        }
        if self.is_held(message) || self.execute_user_command(Command::Hold(message)).is_ok() {
            self.selection.menu = menu;
        }
    }

    /// Closes the menu of a message that is no longer held, for example because a story has released the message.
    pub(super) fn close_outdated_menu(&mut self) {
        if let Some(MenuSubject::Held(message)) = self.selection.menu
            && !self.is_held(message)
        {
            self.selection.menu = None;
        }
    }

    /// Delays a held message and releases it.
    pub(super) fn deliver_late(&mut self, message: MessageId, delay: Duration) {
        if self.execute_user_command(Command::Delay { message, by: delay }).is_ok() {
            _ = self.execute_user_command(Command::Release(message));
        }
    }

    fn is_held(&self, message: MessageId) -> bool {
        self.lab().in_flight().any(|flight| flight.id == message && flight.held.is_some())
    }
}

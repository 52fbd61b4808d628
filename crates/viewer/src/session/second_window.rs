//! The second window, for a projector. It runs no simulation: `web` mirrors the first window's screen into it.

use ringside_language::text;

use super::Session;
use crate::chunk::Chunk;
use crate::effect::Effect;
use crate::message::WindowMessage;
use crate::state::embedding::Embedding;
use crate::state::notice::Notice;
use crate::state::storage::StorageKey;

impl Session {
    /// Goes on sending to the second window if one was open before the reload.
    pub(super) fn find_second_window(&mut self) {
        if self.embedding().is_none()
            && let Some(tab_id) = self.environment.storage.get(StorageKey::SecondWindow)
            && !tab_id.is_empty()
        {
            self.environment.tab_id = tab_id.to_owned();
            // A duplicate of this tab copies its storage, and must not send too.
            self.save_in_browser(StorageKey::SecondWindow, "");
            self.load_chunk(Chunk::SecondWindow);
            self.set_second_window(true);
        }
    }

    pub(super) fn handle_window(&mut self, message: WindowMessage) {
        match message {
            WindowMessage::Open => {
                let parameters = Embedding::SecondWindow.url_parameters();
                self.emit(Effect::OpenSecondWindow(format!(
                    "{}{parameters}",
                    self.environment.app_url
                )));
                self.load_chunk(Chunk::SecondWindow);
                self.set_second_window(true);
                if self.environment.is_in_frame {
                    let text = text!("In a frame, the second window may stay empty.");
                    self.notify(Notice::framed(text));
                }
            }
            WindowMessage::Blocked => {
                self.set_second_window(false);
                let text = text!("The browser has blocked the second window.");
                if self.environment.is_in_frame {
                    self.notify(Notice::framed(text));
                } else {
                    self.refuse(text);
                }
            }
            WindowMessage::Connected(is_connected) => self.set_second_window(is_connected),
        }
    }
}

//! The events of the browser: timers, downloads that failed, and refusals.

use super::{Cause, Session};
use crate::chunk::{Chunk, Loading};
use crate::effect::{Effect, Timer};
use crate::message::{BrowserMessage, LectureMessage, PuzzleMessage, UrlMessage};
use crate::state::notice::Notice;
use crate::state::storage::StorageKey;

impl Session {
    /// Takes on a text that another tab has stored. Lectures that this tab could not store must not be lost by that.
    pub(super) fn on_stored_elsewhere(&mut self, key: StorageKey, text: String) {
        if key == StorageKey::Lectures && !self.unstored_lectures.is_empty() {
            self.post(LectureMessage::Stored(text));
        } else {
            self.environment.storage.set(key, text);
        }
    }

    pub(super) fn handle_browser(&mut self, message: BrowserMessage) {
        match message {
            BrowserMessage::FirstInput => self.has_user_interacted = true,
            // A later release removes this build's files. Without this code, the reload that it needs would lose the run.
            BrowserMessage::Settled => self.load_chunk(Chunk::Url),
            BrowserMessage::Timer(timer) => {
                self.running_timers[timer as usize] = false;
                match timer {
                    Timer::SaveUrl if self.is_url_outdated() => {
                        self.post(UrlMessage::Save);
                    }
                    Timer::Notice => self.expire_notice(),
                    Timer::Puzzle => self.post(PuzzleMessage::Tick),
                    Timer::SaveUrl | Timer::Refresh | Timer::Headline | Timer::Work => {}
                }
            }
            BrowserMessage::ChunkMissing(chunk) => {
                self.chunks.set(chunk, Loading::Failed);
                self.can_reload = false;
                if chunk == Chunk::Url {
                    // The code that writes the URL could not be downloaded. Pretend that the URL is saved, so that the
                    // download is retried at the next change and not each time the timer expires.
                    self.mark_url_saved();
                }
            }
            BrowserMessage::RetryChunks => {
                self.notice.take_if(|(_, cause)| matches!(cause, Cause::MissingCode(_)));
                for chunk in self.chunks.failed() {
                    self.load_chunk(chunk);
                }
            }
            BrowserMessage::WorkerMissing => {
                self.can_reload = false;
                self.notify_while(Notice::missing_code(), Cause::MissingCode(None));
            }
            BrowserMessage::PageReachable(is_reachable) => self.can_reload = is_reachable,
            BrowserMessage::Reload => {
                self.emit(Effect::Reload);
            }
            BrowserMessage::NotStored(key) => self.report_not_stored(key),
            BrowserMessage::StoragePersistent(is_persistent) => {
                self.environment.is_storage_persistent = Some(is_persistent);
            }
            BrowserMessage::UrlRefused => self.url_state.mark_outdated(),
            BrowserMessage::SmallWindow(is_small) => self.environment.is_window_small = is_small,
            BrowserMessage::ReducedMotion(is_reduced) => {
                self.environment.reduced_motion = is_reduced;
                self.end_motion();
            }
        }
    }
}

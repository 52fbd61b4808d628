//! Pauses the run before the program's memory ends. WebAssembly has at most 4 GB, and never gives any back.

use ringside_lab::format;
use ringside_language::text;

use super::{Playback, Session};
use crate::state::notice::Notice;

/// The memory beyond which any growth pauses the run, in bytes.
const LIMIT_BYTES: u64 = 2_000_000_000;

/// The growth after which a run that the user has continued pauses again, in bytes.
const GRACE_BYTES: u64 = 500_000_000;

/// What the session knows about the program's memory.
#[derive(Debug, Default)]
pub(super) struct MemoryWatch {
    bytes: u64,
    /// The memory at the last warning about this run.
    warned_at_bytes: Option<u64>,
}

impl MemoryWatch {
    /// Forgets the warning, because another run begins.
    pub(super) const fn forget_warning(&mut self) {
        self.warned_at_bytes = None;
    }
}

impl Session {
    /// Records the size of the program's memory. If it has grown too large, playing pauses, and a replay waits.
    pub(crate) fn record_memory(&mut self, bytes: u64) {
        let has_grown = bytes > std::mem::replace(&mut self.memory.bytes, bytes);
        let limit = self.memory.warned_at_bytes.map_or(LIMIT_BYTES, |at| at + GRACE_BYTES);
        if !has_grown || bytes <= limit {
            return;
        }
        match self.playback {
            Playback::Replaying(_) => self.replay_timing.is_held = true,
            Playback::Playing | Playback::Measuring(_) => self.set_playing(false),
            Playback::Paused | Playback::Seeking(_) | Playback::PreparingStory(..) => return,
        }
        self.memory.warned_at_bytes = Some(bytes);
        self.notify(Notice::refused(text!(
            "Paused: the app uses {gigabytes} GB of memory, and stops at about 4 GB. Lower the \
             requests per second or the number of keys in Settings, or go on at your own risk.",
            gigabytes = format::fixed(bytes as f64 / 1e9, 1)
        )));
    }
}

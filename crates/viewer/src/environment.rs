//! What the viewer knows about the browser that it runs in.

use std::rc::Rc;

use crate::state::embedding::Embedding;
use crate::state::history::HistoryEntry;
use crate::state::language::Language;
use crate::state::storage::{Storage, StorageKey};

/// A stopwatch that returns real time in milliseconds. The viewer reads it to keep its work within a budget.
pub type Clock = Rc<dyn Fn() -> f64>;

/// The state of the browser when the app starts. The default is a first visit.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Environment {
    /// The app's URL without parameters and fragment.
    pub app_url: String,
    /// The parameters of the URL with their question mark, or an empty text.
    pub parameters: String,
    /// The fragment of the URL without its `#`, or `None` if it is empty.
    pub fragment: Option<String>,
    /// The history entry that the tab shows, or `None` if the app has not marked it.
    pub entry: Option<HistoryEntry>,
    /// The student whose run "Watch" has opened in this tab.
    pub watched_student: Option<String>,
    /// What earlier visits have stored.
    pub storage: Storage,
    /// Whether the browser has promised not to delete that storage by itself.
    /// It is `None` until the browser has been asked.
    pub is_storage_persistent: Option<bool>,
    /// The date at which the clock read zero, in milliseconds since 1970.
    pub started_ms: u64,
    /// The language that texts are written in.
    pub language: Language,
    /// The language whose texts did not arrive, if any.
    pub missing_language: Option<Language>,
    /// Whether the app is in a frame of another page, which may forbid downloads and windows.
    pub is_in_frame: bool,
    /// Whether the system is set to dark colours.
    pub prefers_dark: bool,
    /// Whether the system is set to reduced motion.
    pub reduced_motion: bool,
    /// Whether the window is too small for the bar of Stage.
    pub is_window_small: bool,
    /// A random number, by which a second window tells this tab from others.
    pub tab_id: String,
}

impl Environment {
    /// Returns the fragment whose run the app opens first, or `None` for the run of a first visit. After a reload, the
    /// tab's storage is more recent than the URL.
    pub fn first_fragment(&self) -> Option<&str> {
        let stored = self.entry.and_then(|entry| self.storage.fragment_of(entry));
        stored.or(self.fragment.as_deref())
    }

    /// Returns the language that the app should be in: that of the URL, or else the one that was chosen last.
    pub fn wanted_language(&self) -> Language {
        let url_language = self.first_fragment().and_then(Language::from_url);
        let chosen = self.storage.get(StorageKey::Language).and_then(Language::find);
        url_language.or(chosen).unwrap_or_default()
    }

    pub(crate) fn embedding(&self) -> Option<Embedding> {
        Embedding::read(&self.parameters)
    }
}

/// The real time at which a piece of work has to be interrupted.
#[derive(Clone)]
pub struct Deadline {
    clock: Clock,
    at_ms: f64,
}

impl Deadline {
    pub(crate) fn after(budget_ms: f64, clock: &Clock) -> Self {
        Self { clock: clock.clone(), at_ms: clock() + budget_ms }
    }

    pub(crate) fn has_passed(&self) -> bool {
        (self.clock)() >= self.at_ms
    }

    /// Repeats `step` until it returns `true` or the deadline has passed. Returns whether the work is done.
    pub(crate) fn repeat_until(&self, step: &mut dyn FnMut() -> bool) -> bool {
        while !step() {
            if self.has_passed() {
                return false;
            }
        }
        true
    }
}

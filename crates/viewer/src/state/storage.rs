//! What the browser stores for the app: preferences for later visits, and the state of one tab.

use super::history::HistoryEntry;

/// The name of a stored text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StorageKey {
    /// The view that the user opened last.
    View,
    /// The disclosures that are open.
    Disclosures,
    /// The speed.
    Speed,
    /// The colours.
    Theme,
    /// Which keyboard shortcuts are on.
    KeySettings,
    /// The language.
    Language,
    /// The run as it was when the tab was left or reloaded.
    Run,
    /// The text of the example that the user has typed last.
    Example,
    /// The solutions of the puzzles.
    Puzzles,
    /// How far the student has come in the course.
    Course,
    /// The name with which the student signs what she hands in.
    Student,
    /// Whether Stage was on when the tab was left or reloaded.
    Stage,
}

impl StorageKey {
    /// All keys.
    pub const ALL: [Self; 12] = [
        Self::View,
        Self::Disclosures,
        Self::Speed,
        Self::Theme,
        Self::KeySettings,
        Self::Language,
        Self::Run,
        Self::Example,
        Self::Puzzles,
        Self::Course,
        Self::Student,
        Self::Stage,
    ];

    /// The name in the browser's storage. Released versions have stored texts under it, so it never changes.
    pub const fn name(self) -> &'static str {
        match self {
            Self::View => "ringside.lens",
            Self::Disclosures => "ringside.open",
            Self::Speed => "ringside.speed",
            Self::Theme => "ringside.theme",
            Self::KeySettings => "ringside.keys",
            Self::Language => "ringside.language",
            Self::Example => "ringside.example",
            Self::Puzzles => "ringside.puzzles",
            Self::Course => "ringside.course",
            Self::Student => "ringside.student",
            Self::Stage => "ringside.stage",
            Self::Run => "ringside.run",
        }
    }

    /// Whether the text belongs to one tab, and is deleted when that tab is closed.
    pub const fn is_per_tab(self) -> bool {
        matches!(self, Self::Run | Self::Stage)
    }
}

/// The stored texts.
#[derive(Clone, Debug, Default)]
pub struct Storage([Option<String>; StorageKey::ALL.len()]);

impl Storage {
    /// Reads all texts with `load`.
    pub fn read(load: impl FnMut(StorageKey) -> Option<String>) -> Self {
        Self(StorageKey::ALL.map(load))
    }

    pub(crate) fn get(&self, key: StorageKey) -> Option<&str> {
        self.0[key as usize].as_deref()
    }

    pub(crate) fn set(&mut self, key: StorageKey, text: String) {
        self.0[key as usize] = Some(text);
    }

    /// Returns the fragment that the tab has stored for the run of an entry, or `None` if it has stored another run.
    pub(crate) fn fragment_of(&self, entry: HistoryEntry) -> Option<&str> {
        let (run, fragment) = self.get(StorageKey::Run)?.split_once(' ')?;
        (run.parse() == Ok(entry.run_id)).then_some(fragment)
    }
}

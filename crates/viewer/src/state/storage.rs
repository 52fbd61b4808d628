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
    /// The tab's copies of its last runs, one in each line.
    Run,
    /// The text of the example that the user has typed last.
    Example,
    /// The solutions of the puzzles.
    Puzzles,
    /// How far the student has come in the course.
    Course,
    /// The name with which the student signs what they hand in.
    Student,
    /// Whether Stage was on when the tab was left or reloaded.
    Stage,
    /// The number by which the second window knows the tab, if one was open when the tab was left or reloaded.
    SecondWindow,
    /// The story of the last run that brought its own, which a link does not hold.
    Story,
    /// The texts that the user typed before the present one.
    EarlierExamples,
    /// The user's own lectures, one in each line.
    Lectures,
    /// For each lecture, the checksum of the last file that it was saved to or opened from.
    LectureFiles,
    /// The tab's undo stack.
    Undo,
    /// The diagnoses that the student has made in the tab's last incidents.
    Diagnoses,
    /// The address at which students find the app, if its own works only on this computer.
    PublicAddress,
}

impl StorageKey {
    /// All keys.
    pub const ALL: [Self; 20] = [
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
        Self::SecondWindow,
        Self::Story,
        Self::EarlierExamples,
        Self::Lectures,
        Self::LectureFiles,
        Self::Undo,
        Self::Diagnoses,
        Self::PublicAddress,
    ];

    /// The keys whose texts a tab reads again when another tab has changed them.
    pub const SHARED_BY_TABS: [Self; 8] = [
        Self::Puzzles,
        Self::Course,
        Self::Student,
        Self::Example,
        Self::EarlierExamples,
        Self::Lectures,
        Self::LectureFiles,
        Self::PublicAddress,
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
            Self::SecondWindow => "ringside.window",
            Self::Story => "ringside.story",
            Self::EarlierExamples => "ringside.examples",
            Self::Lectures => "ringside.lectures",
            Self::LectureFiles => "ringside.lecture-files",
            Self::Undo => "ringside.undo",
            Self::Diagnoses => "ringside.diagnoses",
            Self::PublicAddress => "ringside.address",
        }
    }

    /// Whether the text belongs to one tab, and is deleted when that tab is closed.
    pub const fn is_per_tab(self) -> bool {
        matches!(
            self,
            Self::Run
                | Self::Stage
                | Self::SecondWindow
                | Self::Story
                | Self::Undo
                | Self::Diagnoses
        )
    }
}

/// Returns stored lines in which the one that begins with the word `name` has another rest, or is deleted for `None`. A
/// changed line comes first.
pub fn with_line(stored: &str, name: &str, rest: Option<&str>) -> String {
    let own = rest.map(|rest| format!("{name} {rest}"));
    let others = stored.lines().filter(|line| line.split(' ').next() != Some(name));
    own.as_deref().into_iter().chain(others).collect::<Vec<_>>().join("\n")
}

/// Returns the rest of the stored line that begins with the word `name`.
pub(crate) fn line_of<'text>(stored: &'text str, name: &str) -> Option<&'text str> {
    stored.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))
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

    /// Returns the rest of the line that begins with the word `name`.
    pub(crate) fn line(&self, key: StorageKey, name: &str) -> Option<&str> {
        line_of(self.get(key)?, name)
    }

    /// Returns the stored text in which one line is changed, as by [`with_line`].
    pub(crate) fn with_line(&self, key: StorageKey, name: &str, rest: Option<&str>) -> String {
        with_line(self.get(key).unwrap_or_default(), name, rest)
    }

    /// Returns the tab's copy of an entry's run, if it has one. The copy's first word is the run's fragment.
    pub(crate) fn copy_of(&self, entry: HistoryEntry) -> Option<&str> {
        self.line(StorageKey::Run, &entry.run_id.to_string())
    }

    /// Returns the fragment in the tab's copy of an entry's run.
    pub(crate) fn fragment_of(&self, entry: HistoryEntry) -> Option<&str> {
        self.copy_of(entry)?.split(' ').next()
    }
}

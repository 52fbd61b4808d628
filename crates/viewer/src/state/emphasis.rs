//! What a step leaves out of the picture, and what it highlights. The menus "Show" and "Highlight" set this.

use ringside_lab::story::Detail;

/// The name of the app's sentence in the parameters `with` and `without`.
const SENTENCE: &str = "sentence";
/// The most characters of a note.
pub const MAX_NOTE: usize = 40;
const SEPARATOR: &str = "~";

/// What an address leaves out and highlights: `without=people~clocks&spot=B~D&note=B~stale`. It lasts until the
/// user acts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Emphasis {
    pub hidden: Vec<Detail>,
    /// Whether the app's sentence is shown. By default, it is shown unless the teacher has words of their own.
    pub shows_sentence: Option<bool>,
    /// The names of the highlighted things, as the [`Scene`](crate::drawing::scene::Scene) has them.
    pub highlighted: Vec<String>,
    /// The teacher's own words on highlighted things, each after the thing's name.
    pub notes: Vec<(String, String)>,
}

impl Emphasis {
    /// Returns what a later step inherits, and what applies while a step plays.
    #[must_use]
    pub(crate) fn without_highlight(&self) -> Self {
        Self { highlighted: Vec::new(), notes: Vec::new(), ..self.clone() }
    }

    /// Gives a thing a note of up to [`MAX_NOTE`] characters, or removes its note if that is empty.
    pub(crate) fn set_note(&mut self, name: String, note: &str) {
        self.notes.retain(|(other, _)| *other != name);
        self.notes
            .extend((!note.is_empty()).then(|| (name, note.chars().take(MAX_NOTE).collect())));
    }

    /// Reads the parameter `with`, `without`, `spot` or `note`. Unknown details are ignored.
    pub(super) fn read(&mut self, name: &str, value: &str) {
        let items = || value.split(SEPARATOR).filter(|item| !item.is_empty());
        if name == "note" {
            let (thing, note) = value.split_once(SEPARATOR).unwrap_or_default();
            return self.set_note(thing.to_owned(), note);
        }
        if name == "spot" {
            self.highlighted = items().map(str::to_owned).collect();
            return;
        }
        if items().any(|item| item == SENTENCE) {
            self.shows_sentence = Some(name == "with");
        }
        if name == "without" {
            let is_listed = |detail: &Detail| items().any(|item| item == detail.name());
            self.hidden = Detail::ALL.iter().copied().filter(is_listed).collect();
        }
    }

    /// Lists the parameters that differ from the default.
    pub(super) fn parameters(&self) -> impl Iterator<Item = (&'static str, String)> {
        let sentence = |is_shown| (self.shows_sentence == Some(is_shown)).then_some(SENTENCE);
        let hidden = self.hidden.iter().map(|detail| detail.name()).chain(sentence(false));
        let parameters = [
            ("with", sentence(true).unwrap_or_default().to_owned()),
            ("without", hidden.collect::<Vec<_>>().join(SEPARATOR)),
            ("spot", self.highlighted.join(SEPARATOR)),
        ];
        let notes =
            self.notes.iter().map(|(thing, note)| ("note", format!("{thing}{SEPARATOR}{note}")));
        parameters.into_iter().filter(|(_, value)| !value.is_empty()).chain(notes)
    }
}

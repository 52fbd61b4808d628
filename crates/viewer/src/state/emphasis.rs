//! What a step leaves out of the picture, and what it highlights. The menus "Show" and "Highlight" set this.

use ringside_lab::story::RingDetail;

/// The name of the app's sentence in the parameters `with` and `without`.
const SENTENCE: &str = "sentence";
const SEPARATOR: &str = "~";

/// What an address leaves out and highlights: `without=people~clocks&spot=B~D`. It lasts until the user acts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Emphasis {
    pub hidden: Vec<RingDetail>,
    /// Whether the app's sentence is shown. By default, it is shown unless the teacher has words of their own.
    pub shows_sentence: Option<bool>,
    /// The names of the highlighted things, as the [`Scene`](crate::drawing::scene::Scene) has them.
    pub highlighted: Vec<String>,
}

impl Emphasis {
    /// Returns what a later step inherits, and what applies while a step plays.
    #[must_use]
    pub(crate) fn without_highlight(&self) -> Self {
        Self { highlighted: Vec::new(), ..self.clone() }
    }

    /// Reads the parameter `with`, `without` or `spot`. Unknown details are ignored.
    pub(super) fn read(&mut self, name: &str, value: &str) {
        let items = || value.split(SEPARATOR).filter(|item| !item.is_empty());
        if name == "spot" {
            self.highlighted = items().map(str::to_owned).collect();
            return;
        }
        if items().any(|item| item == SENTENCE) {
            self.shows_sentence = Some(name == "with");
        }
        if name == "without" {
            let is_listed = |detail: &RingDetail| items().any(|item| item == detail.name());
            self.hidden = RingDetail::ALL.into_iter().filter(is_listed).collect();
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
        parameters.into_iter().filter(|(_, value)| !value.is_empty())
    }
}

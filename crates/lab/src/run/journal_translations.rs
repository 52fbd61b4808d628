//! Describes commands for the journal, in the reader's language.

use ringside_language::in_english;
use ringside_sim::Intervention;
use ringside_sorted::SortedMap;
use ringside_store::Names;

/// Maps the English texts in the journal to their translations. The journal is always in English and uses the default
/// names, so that its digest does not depend on the reader's language.
#[derive(Clone, Debug, Default)]
pub(crate) struct JournalTranslations(SortedMap<String, String>);

impl JournalTranslations {
    /// Returns the English text for the journal, and remembers its translation.
    pub(crate) fn record(&mut self, describe: impl Fn() -> String) -> String {
        let english = Names::default().in_texts(|| in_english(&describe));
        let translated = describe();
        if english != translated {
            self.0.insert(english.clone(), translated);
        }
        english
    }

    /// Translates the journal's English text within the description of an intervention.
    pub(crate) fn translate(&self, intervention: &Intervention, text: String) -> String {
        let (Intervention::Planned { what: english, .. }
        | Intervention::Cancelled(english)
        | Intervention::Refused(english)) = intervention
        else {
            return text;
        };
        self.0
            .get(english.as_str())
            .map_or(text.clone(), |translated| text.replace(english.as_str(), translated))
    }
}

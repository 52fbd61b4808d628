//! The languages of the app.

/// A language of the app. Each language except English has a file of its texts in `static/languages/`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Language {
    /// English, which is built in.
    #[default]
    English,
    /// German.
    German,
}

impl Language {
    /// All values, in the order in which they are offered.
    pub const ALL: [Self; 2] = [Self::English, Self::German];

    /// The name of the URL parameter that holds the language tag.
    pub const PARAMETER: &str = "lang";

    /// The language's tag, as in `lang="de"`.
    pub const fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::German => "de",
        }
    }

    /// The language's own name for itself.
    pub const fn own_name(self) -> &'static str {
        match self {
            Self::English => "English",
            Self::German => "Deutsch",
        }
    }

    /// Returns the language that a fragment names, or `None` if it names none.
    pub fn from_url(fragment: &str) -> Option<Self> {
        let tag = parameters(fragment).find_map(tag_of)?;
        // Whatever a mail program has added behind a link is no letter.
        Self::find(tag.trim_end_matches(|letter: char| !letter.is_ascii_alphabetic()))
    }

    /// Returns a fragment that names this language, in place of another one if it names one.
    pub fn written_into(self, fragment: &str) -> String {
        let new = format!("{}={}", Self::PARAMETER, self.tag());
        match parameters(fragment).find(|parameter| tag_of(parameter).is_some()) {
            Some(old) => fragment.replacen(old, &new, 1),
            None if fragment.contains('?') => format!("{fragment}&{new}"),
            None => format!("{fragment}?{new}"),
        }
    }

    /// Finds the language of a tag.
    pub fn find(tag: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|language| language.tag().eq_ignore_ascii_case(tag))
    }
}

/// The parameters behind the run in a fragment.
fn parameters(fragment: &str) -> impl Iterator<Item = &str> {
    fragment.split_once('?').into_iter().flat_map(|(_, behind)| behind.split('&'))
}

/// The tag that a parameter has, or `None` if it is another parameter.
fn tag_of(parameter: &str) -> Option<&str> {
    parameter.strip_prefix(Language::PARAMETER)?.strip_prefix('=')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fragment_names_a_language() {
        assert_eq!(Language::from_url("AbC?lens=ring&lang=de"), Some(Language::German));
        assert_eq!(Language::from_url("?lang=DE."), Some(Language::German));
        for other in ["", "lang=de", "AbC?lang=xx", "AbC?language=de", "AbC?key=lang=de"] {
            assert_eq!(Language::from_url(other), None, "{other}");
        }
    }

    #[test]
    fn a_fragment_gets_another_language() {
        assert_eq!(Language::English.written_into("A?lang=de&key=x"), "A?lang=en&key=x");
        assert_eq!(Language::German.written_into("A?key=x"), "A?key=x&lang=de");
        assert_eq!(Language::German.written_into("A"), "A?lang=de");
    }
}

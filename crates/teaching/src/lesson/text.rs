//! Texts of a lesson, by key.

use ringside_language::translated;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::{Goal, Question};

/// The texts of a lesson in one language, by key.
///
/// The keys are `title`, `goal`, `rule.1` and so on, `try`, `challenge`, and the keys that the steps, questions,
/// choices and goals name. `<choice>.why` explains why a choice is right or wrong, and `note.1` and so on are the
/// teacher's notes. `hint.1` and `hint.2` are the hints of the challenge. `reading` names what to read next, and
/// `role.1` and so on are the role cards in the teacher's guide.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Text(Map<String, Value>);

impl Text {
    /// Returns the text for `key`, or the key itself if the text is missing. Examining a lesson reports missing texts.
    pub fn get<'a>(&'a self, key: &'a str) -> &'a str {
        self.find(key).unwrap_or(key)
    }

    /// Returns the text for `key`, or `None` if the text is missing.
    pub fn find(&self, key: &str) -> Option<&str> {
        self.0.get(key)?.as_str()
    }

    /// Returns the caption that sets a question up, if it differs from the caption of the question's step.
    pub fn setup(&self, question: &Question) -> Option<&str> {
        self.find(&format!("{}.setup", question.id))
    }

    /// Returns the caption that describes a question's answer, if it differs from the caption of the answer's step.
    pub fn shown(&self, question: &Question) -> Option<&str> {
        self.find(&format!("{}.shown", question.id))
    }

    /// Returns the advice on what to look at if a goal is not met.
    pub fn advice(&self, goal: &Goal) -> Option<&str> {
        self.find(&format!("{}.advice", goal.description_key))
    }

    /// Returns the texts `<name>.1`, `<name>.2` and so on.
    pub fn list<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        (1..).map_while(move |number| self.find(&format!("{name}.{number}")))
    }

    /// Returns these texts with each `former.KEY` in place of `KEY`.
    pub(super) fn former(&self) -> Self {
        let mut texts = self.0.clone();
        for (key, text) in &self.0 {
            if let Some(key) = key.strip_prefix("former.") {
                texts.insert(key.to_owned(), text.clone());
            }
        }
        Self(texts)
    }

    /// Returns the texts whose keys are wanted, in the reader's language.
    pub(super) fn translated(&self, is_wanted: &dyn Fn(&str) -> bool) -> Self {
        let keys = self.keys().filter(|key| is_wanted(key));
        Self(keys.map(|key| (key.to_owned(), translated(self.get(key)).into())).collect())
    }

    /// Lists the keys, in alphabetical order.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }
}

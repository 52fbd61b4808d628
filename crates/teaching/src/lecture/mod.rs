//! A teacher's own lecture: its file, its link and its handout.
//!
//! A lecture has *parts*. A recorded part has *steps*, each of which is an address of the app with the teacher's words.
//! A *ready part* has one address, which opens something with steps of its own, such as a lesson.

mod handout;
mod link;
mod slide;

pub use handout::{HandoutEntry, HandoutPart, handout};
pub use slide::{slide_html, slide_title};

use ringside_lab::ScenarioError;
use ringside_lab::scenario::{deserialize, read_json};
use ringside_language::text;
use serde::{Deserialize, Serialize};

/// The version of a lecture's JSON, which its file, its link and its entry in the browser's storage all hold.
pub const FORMAT: u32 = 1;

pub const MAX_PARTS: usize = 50;
/// The most steps in a whole lecture. A ready part counts as one.
pub const MAX_STEPS: usize = 500;
/// The most characters of a title.
pub const MAX_TITLE: usize = 100;
/// The most characters of the words above a picture.
pub const MAX_WORDS: usize = 200;
/// The most characters of a slide.
pub const MAX_SLIDE: usize = 1_500;
pub const MAX_FILE_BYTES: usize = 50_000_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lecture {
    format: u32,
    pub title: String,
    pub parts: Vec<LecturePart>,
}

/// A part, which has either an address or any number of steps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LecturePart {
    pub title: String,
    /// The fragment that opens a ready part.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub address: String,
    /// The fragment of the run from which the first step plays. Without one, that step is shown at once.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub start: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<LectureStep>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LectureStep {
    /// The teacher's own words, as plain text.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub words: String,
    /// The Markdown that takes the place of the picture and the caption, or stands beside the picture.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slide: Option<String>,
    /// Whether the slide stands beside the picture.
    #[serde(default, rename = "beside", skip_serializing_if = "std::ops::Not::not")]
    pub is_beside: bool,
    /// Whether a stored step shows only its words. Reading turns such a step into a slide.
    #[serde(default, rename = "words_only", skip_serializing)]
    is_words_only: bool,
    /// The app's headline when the step was recorded. It names a step without words in the outline.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub headline: String,
    /// The digest of the run when the step was recorded.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub digest: String,
    /// The fragment that opens the step's run and view. A slide needs none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub address: String,
}

impl Lecture {
    pub const fn new(title: String, parts: Vec<LecturePart>) -> Self {
        Self { format: FORMAT, title, parts }
    }

    /// Whether a file is meant to be a lecture, even if it is damaged.
    pub fn is_lecture(bytes: &[u8]) -> bool {
        let mut letters = bytes.iter().copied().filter(u8::is_ascii_graphic).map(char::from);
        letters.next() == Some('{') && letters.collect::<String>().contains("\"parts\":[")
    }

    /// Reads a lecture's JSON. It does not open the addresses, so a damaged step leaves the others whole.
    ///
    /// # Errors
    ///
    /// Names the field or the line at fault.
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        let lecture = Self::parse_unchecked(json)?;
        lecture.check()?;
        Ok(lecture)
    }

    fn parse_unchecked(json: &str) -> Result<Self, ScenarioError> {
        if json.len() > MAX_FILE_BYTES {
            let most = MAX_FILE_BYTES / 1_000_000;
            return Err(ScenarioError::new("", text!("a lecture can have up to {most} MB")));
        }
        let value = read_json(json)?;
        // Another format may have other fields.
        if let Some(found) = value.get("format").filter(|format| **format != FORMAT) {
            let reason =
                text!("{found} is unknown: this program reads format {known}", known = FORMAT);
            return Err(ScenarioError::new("format", reason));
        }
        let mut lecture: Self = deserialize(&value)?;
        for step in lecture.steps_mut() {
            if std::mem::take(&mut step.is_words_only) && step.slide.is_none() {
                step.slide = Some(slide::from_plain_text(&std::mem::take(&mut step.words)));
            }
        }
        Ok(lecture)
    }

    /// Checks the limits, and that each part and each step has the fields of its kind.
    ///
    /// # Errors
    ///
    /// Names the field at fault.
    pub fn check(&self) -> Result<(), ScenarioError> {
        check_size(self.parts.len(), self.step_count())?;
        let check_length = |path: String, text: &str, most: usize| {
            let length = text.chars().count();
            if length > most {
                let reason = text!("it can have up to {most} characters, but has {length}");
                return Err(ScenarioError::new(path, reason));
            }
            Ok(())
        };
        check_length("title".to_owned(), &self.title, MAX_TITLE)?;
        for (index, part) in self.parts.iter().enumerate() {
            let path = format!("parts[{index}]");
            if part.is_ready() && !(part.steps.is_empty() && part.start.is_empty()) {
                return Err(ScenarioError::new(
                    path,
                    text!("a part with an address can have no steps and no start"),
                ));
            }
            check_length(format!("{path}.title"), &part.title, MAX_TITLE)?;
            for (index, step) in part.steps.iter().enumerate() {
                let path = format!("{path}.steps[{index}]");
                if step.address.is_empty() && !step.is_slide() {
                    return Err(ScenarioError::new(
                        path,
                        text!("a step with a picture needs an address"),
                    ));
                }
                check_length(format!("{path}.words"), &step.words, MAX_WORDS)?;
                let slide = step.slide.as_deref().unwrap_or_default();
                check_length(format!("{path}.slide"), slide, MAX_SLIDE)?;
            }
        }
        Ok(())
    }

    /// Checks that one more part would fit.
    ///
    /// # Errors
    ///
    /// Names the limits.
    pub fn check_room_for_part(&self) -> Result<(), ScenarioError> {
        check_size(self.parts.len() + 1, self.step_count() + 1)
    }

    /// Returns the title, or a word for a lecture that has none.
    pub fn shown_title(&self) -> &str {
        if self.title.trim().is_empty() { text!("Untitled lecture") } else { &self.title }
    }

    /// Lists the recorded steps of all parts.
    pub fn steps(&self) -> impl Iterator<Item = &LectureStep> {
        self.parts.iter().flat_map(|part| &part.steps)
    }

    fn steps_mut(&mut self) -> impl Iterator<Item = &mut LectureStep> {
        self.parts.iter_mut().flat_map(|part| &mut part.steps)
    }

    /// Returns the address of the run that a step of a recorded part shows. A slide without an address and an empty part have
    /// the run of whatever comes before them, if that has one.
    pub fn run_at(&self, part: usize, step: usize) -> Option<&str> {
        let earlier_parts =
            self.parts.get(..=part)?.iter().rev().take_while(|part| !part.is_ready());
        let mut addresses = earlier_parts.enumerate().flat_map(|(distance, part)| {
            let steps = part.steps.iter().take(if distance == 0 { step + 1 } else { MAX_STEPS });
            steps.rev().map(|step| step.address.as_str()).chain([part.start.as_str()])
        });
        addresses.find(|address| !address.is_empty())
    }

    pub fn step_count(&self) -> usize {
        self.parts.iter().map(LecturePart::step_count).sum()
    }

    /// Returns the text of the lecture's file.
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).unwrap_or_default() + "\n"
    }

    /// Returns the JSON in one line.
    pub fn to_line(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}

fn check_size(parts: usize, steps: usize) -> Result<(), ScenarioError> {
    if parts > MAX_PARTS || steps > MAX_STEPS {
        let reason = text!(
            "a lecture can have up to {parts} parts and {steps} steps",
            parts = MAX_PARTS,
            steps = MAX_STEPS
        );
        return Err(ScenarioError::new("parts", reason));
    }
    Ok(())
}

impl LecturePart {
    pub const fn is_ready(&self) -> bool {
        !self.address.is_empty()
    }

    /// Whether it has nothing to present yet.
    pub const fn is_empty(&self) -> bool {
        !self.is_ready() && self.steps.is_empty()
    }

    /// Returns the number of steps. A ready part and an empty part count as one.
    pub fn step_count(&self) -> usize {
        self.steps.len().max(1)
    }
}

impl LectureStep {
    /// Creates a step without words.
    pub fn new(address: String, digest: String) -> Self {
        Self { digest, address, ..Self::default() }
    }

    /// Creates a slide, which has no run of its own.
    pub fn of_slide(markdown: String) -> Self {
        Self { slide: Some(markdown), ..Self::default() }
    }

    /// Whether a slide takes the place of the picture.
    pub const fn is_slide(&self) -> bool {
        self.slide.is_some() && !self.is_beside
    }

    /// Returns the user's words, unless they are blank.
    pub fn own_words(&self) -> Option<&str> {
        Some(self.words.trim()).filter(|words| !words.is_empty())
    }

    /// Returns the line by which the outline lists the step.
    pub fn title(&self) -> String {
        let slide = self.slide.as_deref().filter(|_| self.is_slide() || self.own_words().is_none());
        match slide.map(slide_title) {
            Some(title) if title.trim().is_empty() => text!("Slide").to_owned(),
            Some(title) => title,
            None => self.own_words().unwrap_or(&self.headline).to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_parts(parts: &str) -> String {
        format!(r#"{{"format": 1, "title": "Dynamo", "parts": [{parts}]}}"#)
    }

    #[test]
    fn a_refusal_names_its_place() {
        let ready = r#"{"title": "", "address": "?tour=1"}"#;
        let step = |words: &str| format!(r#"{{"address": "x", "words": "{words}"}}"#);
        let recorded = |steps: &str| format!(r#"{{"title": "", "steps": [{steps}]}}"#);
        let cases = [
            (r#"{"format": 2, "parts": [], "slides": 1}"#.to_owned(), "format: 2 is unknown"),
            (
                with_parts(r#"{"title": "", "address": "x", "start": "x"}"#),
                "parts[0]: a part with an address",
            ),
            (
                with_parts(&recorded(r#"{"words": "x"}"#)),
                "parts[0].steps[0]: a step with a picture needs",
            ),
            (with_parts(&[ready; 51].join(",")), "up to 50 parts and 500 steps"),
            (with_parts(&recorded(&vec![step(""); 501].join(","))), "up to 50 parts and 500 steps"),
            (
                with_parts(&recorded(&step(&"ä".repeat(201)))),
                "parts[0].steps[0].words: it can have up to 200",
            ),
            (with_parts(&recorded(r#"{"adress": "x"}"#)), "adress"),
            (with_parts(ready)[..50].to_owned(), "line 1"),
            (with_parts(&recorded(&step("“Who?”")))[..101].to_owned(), "ends too early"),
            (
                with_parts(&recorded(&format!(
                    r#"{{"address": "x", "slide": "{}"}}"#,
                    "ä".repeat(1_501)
                ))),
                "parts[0].steps[0].slide: it can have up to 1500 characters, but has 1501",
            ),
            (with_parts(ready).replace("Dynamo", &"x".repeat(MAX_FILE_BYTES)), "up to 50 MB"),
        ];
        for (json, expected) in cases {
            assert!(Lecture::is_lecture(json.as_bytes()), "{expected}");
            let error = Lecture::parse(&json).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
        assert!(
            Lecture::parse(&with_parts(&recorded(&vec![step(&"ä".repeat(200)); 500].join(","))))
                .is_ok()
        );
    }

    #[test]
    fn a_scenario_with_a_key_named_parts_is_no_lecture() {
        assert!(!Lecture::is_lecture(br#"{"format": 2, "keys": {"parts": "set"}}"#));
    }
}

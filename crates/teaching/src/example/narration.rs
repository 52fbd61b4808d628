//! The lines `say TEXT` and `view NAME`, which give an example its author's words and views. They do not affect the run,
//! so they are taken out of the text before anything else reads it.

use std::ops::Range;

use ringside_lab::story::Picture;
use ringside_language::text;

use super::error::{ExampleError, Suggestion};
use super::line::{Line, strip_bullets, without_comment};
use super::puzzle_lines::refusal;
use super::wording;

/// The words and the views of an example, each with the number of its line.
#[derive(Clone, Debug, Default)]
pub struct Narration {
    words: Vec<(u32, String)>,
    views: Vec<(u32, Picture)>,
}

enum NarrationLine<'text> {
    Say(&'text str),
    View(&'text str),
}

impl Narration {
    /// Reads the lines of a normalized text.
    pub(super) fn read(text: &str) -> Result<Self, ExampleError> {
        let mut narration = Self::default();
        for (line, number) in text.lines().zip(1..) {
            match NarrationLine::of(line) {
                Some(NarrationLine::Say("")) => {
                    return Err(ExampleError {
                        suggestion: Suggestion::Sample("say Both writes succeed.".to_owned()),
                        ..refusal(number, "say", text!("The words are missing."))
                    });
                }
                Some(NarrationLine::Say(words)) => narration.words.push((number, words.to_owned())),
                Some(NarrationLine::View(name)) => {
                    narration.views.push((number, find_view(number, name)?));
                }
                None => {}
            }
        }
        Ok(narration)
    }

    /// Lists the `say` lines, each with its number.
    pub fn words(&self) -> &[(u32, String)] {
        &self.words
    }

    /// Returns the words of the `say` lines in a range of lines, if there are any.
    pub fn words_within(&self, lines: Range<u32>) -> Option<String> {
        let words = self.words.iter().filter(|(line, _)| lines.contains(line));
        let words: Vec<&str> = words.map(|(_, words)| words.as_str()).collect();
        (!words.is_empty()).then(|| words.join(" "))
    }

    /// Returns the last `view` line up to a line, as its number and its view.
    pub fn view_at(&self, line: u32) -> Option<(u32, Picture)> {
        self.views.iter().rfind(|(number, _)| *number <= line).copied()
    }

    /// Whether the line with this number is `say` or `view`.
    pub fn has_line(&self, line: u32) -> bool {
        self.words.iter().any(|(number, _)| *number == line)
            || self.views.iter().any(|(number, _)| *number == line)
    }
}

impl<'text> NarrationLine<'text> {
    /// Returns `None` for any other line, also for a statement such as `say = hi`.
    fn of(line: &'text str) -> Option<Self> {
        let statement = without_comment(strip_bullets(line));
        let (keyword, rest) = statement.split_once(char::is_whitespace).unwrap_or((statement, ""));
        let narration = match keyword.to_ascii_lowercase().trim_end_matches(':') {
            _ if rest.trim_start().starts_with('=') => return None,
            "say" => Self::Say(rest.trim()),
            "view" => Self::View(rest.trim()),
            _ => return None,
        };
        Line::tokenize(1, line).and_then(wording::parse).is_err().then_some(narration)
    }
}

/// Returns a `say` or `view` line without its bullet and its comment, or `None` for any other line.
pub(super) fn statement_of(line: &str) -> Option<&str> {
    NarrationLine::of(line).map(|_| without_comment(strip_bullets(line)))
}

fn find_view(line: u32, name: &str) -> Result<Picture, ExampleError> {
    let plain = name.trim_end_matches(['.', ';']).split_whitespace().collect::<Vec<_>>().join(" ");
    // An example has no traffic, so it cannot show All keys.
    let is_offered = |picture: &Picture| *picture != Picture::AllKeys;
    Picture::find(&plain, Picture::OneWrite).filter(is_offered).ok_or_else(|| {
        let pictures = Picture::ALL.into_iter().filter(is_offered);
        let names =
            pictures.map(|picture| picture.label().english()).collect::<Vec<_>>().join(", ");
        refusal(line, name, text!("An example can show these views: {names}."))
    })
}

/// Returns a normalized text with empty lines in place of its `say` and `view` lines.
pub(super) fn without_narration(text: &str) -> String {
    let lines =
        text.split('\n').map(|line| if NarrationLine::of(line).is_some() { "" } else { line });
    lines.collect::<Vec<_>>().join("\n")
}

/// Rewords the error of a text that is no script, if the error is in a `say` or `view` line.
pub(super) fn explain_misplaced(error: ExampleError, text: &str) -> ExampleError {
    match text.lines().nth((error.line as usize).saturating_sub(1)).and_then(NarrationLine::of) {
        Some(_) => refusal(
            error.line,
            "",
            text!(
                "“say” and “view” work only in an example of requests, and not in a history, a diagram or a puzzle."
            ),
        ),
        None => error,
    }
}

#[cfg(test)]
mod tests {
    use crate::example::{EventDiagram, Script, TextKind, TextbookHistory, TypedPuzzle};

    #[test]
    fn neither_line_changes_the_run_the_setup_or_the_warnings() {
        let plain = "\nnodes A B C\n\nx = v0\n\nAnn writes x = v1\n\nmeanwhile Ben reads x\n";
        let told = "say P1: W(x)a\nnodes A B C\n- View Merkle trees.\nx = v0\nsay a -> b, it's “1,200 # no\nAnn writes x = v1\n\
            say P2: a b\nmeanwhile Ben reads x\nsay a and b?";
        assert_eq!(TextKind::of(told), TextKind::Script);
        let [plain, told] = [plain, told].map(|text| Script::parse(text).unwrap());
        assert_eq!(told.warnings(), plain.warnings());
        assert_eq!(told.narration().words_within(2..6).as_deref(), Some("a -> b, it's “1,200"));
        let [plain, told] = [plain, told].map(|script| script.compile("Title").unwrap());
        assert_eq!((told.scenario.events, told.steps), (plain.scenario.events, plain.steps));
    }

    #[test]
    fn a_line_that_has_another_meaning_keeps_it() {
        for line in [
            "say = hi",
            "view = v1",
            "Say writes view = 1",
            "view on A B C",
            "view is a set",
            "say := hi",
        ] {
            assert!(!Script::parse(line).unwrap().narration().has_line(1), "{line}");
        }
        assert_eq!(TextKind::of("say 1: W(x)a\nsay 2: R(x)a"), TextKind::History);
        assert_eq!(TextKind::of("P1: say b\nP2: c\nsay -> c"), TextKind::Diagram);
    }

    #[test]
    fn a_wrong_line_says_what_is_right() {
        let reason = |text| Script::parse(text).unwrap_err().reason;
        assert!(
            reason("view Merkel")
                .contains("views: One key, Ranges, Messages, Versions, Merkle trees")
        );
        assert_eq!(reason("Ann reads x\nsay # later"), "The words are missing.");
        let errors = [
            TextbookHistory::parse("P1: W(x)a\nsay Look!").map(|_| ()),
            EventDiagram::parse("P1: a\nsay Look!\nP2: b\na -> b").map(|_| ()),
            TypedPuzzle::parse(
                "puzzle Old\nview Ring\nx = v0\nAnn writes x = v1\nBen reads x -> v0",
            )
            .map(|_| ()),
        ];
        for error in errors.map(Result::unwrap_err) {
            assert!(
                error.line == 2 && error.reason.contains("only in an example of requests"),
                "{error:?}"
            );
        }
    }
}

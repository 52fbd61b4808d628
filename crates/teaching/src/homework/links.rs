//! Finds the links in what students hand in, for lessons and for puzzles alike.

use std::collections::BTreeSet;

use ringside_lab::format::shortened;
use ringside_lab::{clean_link, has_link};

use super::PUZZLES;
use crate::lesson::{challenge_lesson_name, lesson_parameter};
use crate::puzzle::PuzzleProgress;

/// The minimum length of a bare link, which is an encoded run without a URL in front.
const MIN_BARE_LINK_LENGTH: usize = 40;
/// The number of characters that a teacher is shown of a student's text, and of each link in it.
const EXCERPT_LENGTH: usize = 4_000;
const SHOWN_LINK_LENGTH: usize = 40;

/// Scores how much a word looks like a link: 2 for an encoded run or solutions of puzzles, 1 for any other URL, and 0 for anything else.
pub(super) fn link_score(word: &str) -> u8 {
    if word.len() < MIN_BARE_LINK_LENGTH && !word.bytes().any(|byte| b"#%?/".contains(&byte)) {
        return 0;
    }
    let encoded_run = word.split('?').next().unwrap_or_default();
    let is_bare = encoded_run.len() >= MIN_BARE_LINK_LENGTH
        && encoded_run.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if is_bare
        || has_link(word)
        || (word.contains("solved") && PuzzleProgress::find_in_link(word).is_some())
    {
        2
    } else {
        u8::from(
            word.contains("://")
                || word.strip_prefix('#').is_some_and(|fragment| fragment.starts_with('A')),
        )
    }
}

/// Whether a word has an encoded run or solutions of puzzles, which may be damaged.
pub(super) fn is_homework_link(word: &str) -> bool {
    link_score(word) == 2
}

/// Whether a word looks more like a link than like the name of a file.
pub fn looks_like_link(word: &str) -> bool {
    word.contains('#') || link_score(word) != 0
}

/// Returns the name of the lesson that a link was made for, or [`PUZZLES`].
pub fn assignment_name(link: &str) -> Option<String> {
    if !link.contains("lesson") && !link.contains("puzzle") {
        return None;
    }
    match PuzzleProgress::find_in_link(link) {
        Some(_) => Some(PUZZLES.to_owned()),
        None => challenge_lesson_name(lesson_parameter(&clean_link(link))?).map(str::to_owned),
    }
}

/// Lists the words of a text that look most like links.
pub(super) fn find_all(text: &str) -> Vec<String> {
    let best_score = text.split_whitespace().map(link_score).max().unwrap_or(0);
    if best_score == 0 {
        return Vec::new();
    }
    let links = text.split_whitespace().filter(|word| link_score(word) == best_score);
    distinct(links.map(str::to_owned))
}

/// Leaves out the links that repeat an earlier one.
pub(super) fn distinct(links: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    links.into_iter().filter(|link| seen.insert(clean_link(link))).collect()
}

/// Returns a link without the punctuation and the redirects around it.
pub(super) fn tidy(link: &str) -> String {
    if !is_homework_link(link) {
        return link.to_owned();
    }
    let before = link.split_once('#').map_or("", |(before, _)| before);
    let address = before.find("http").map_or("", |start| &before[start..]);
    format!("{address}#{}", clean_link(link))
}

/// Returns the beginning of a text for the teacher to read, with its links shortened.
pub(super) fn excerpt(text: &str) -> String {
    let mut excerpt = String::new();
    for line in text.lines().filter(|line| !line.trim().is_empty()) {
        for word in line.split_whitespace() {
            if excerpt.len() > EXCERPT_LENGTH {
                return excerpt + "…";
            }
            let length = if is_homework_link(word) { SHOWN_LINK_LENGTH } else { EXCERPT_LENGTH };
            excerpt += &shortened(word, length);
            excerpt.push(' ');
        }
        excerpt.pop();
        excerpt.push('\n');
    }
    excerpt
}

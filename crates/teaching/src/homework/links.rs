//! Finds the links in what students hand in, for lessons and for puzzles alike.

use std::collections::BTreeSet;

use ringside_lab::{Lab, clean_link, has_link};

use super::PUZZLES;
use crate::lesson::{challenge_lesson_name, lesson_parameter};
use crate::puzzle::Progress;

/// The minimum length of a bare link, which is an encoded run without a URL in front.
const MIN_BARE_LINK_LENGTH: usize = 40;
/// The maximum number of extra lines over which a mail program may have wrapped a link.
const MAX_WRAPPED_LINES: usize = 200;

/// Scores how much a word looks like a link: 2 for an encoded run or solutions of puzzles, 1 for any other URL, and 0 for anything else.
pub(super) fn link_score(word: &str) -> u8 {
    let encoded_run = word.split('?').next().unwrap_or_default();
    let is_bare = encoded_run.len() >= MIN_BARE_LINK_LENGTH
        && encoded_run.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if is_bare || has_link(word) || Progress::find_in_link(word).is_some() {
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
    match Progress::find_in_link(link) {
        Some(_) => Some(PUZZLES.to_owned()),
        None => challenge_lesson_name(lesson_parameter(&clean_link(link))?).map(str::to_owned),
    }
}

/// Lists the words of a text that look most like links.
pub(super) fn find_all(text: &str) -> Vec<String> {
    let text = join_wrapped_links(text);
    let best_score = text.split_whitespace().map(link_score).max().filter(|score| *score > 0);
    let links = text.split_whitespace().filter(|word| Some(link_score(word)) == best_score);
    distinct(links.map(str::to_owned))
}

/// Leaves out the links that repeat an earlier one.
pub(super) fn distinct(links: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    links.into_iter().filter(|link| seen.insert(clean_link(link))).collect()
}

/// Joins links that a mail program has wrapped over several lines. A link is complete once its checksum is valid.
pub(super) fn join_wrapped_links(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let mut joined = String::new();
    let mut line_index = 0;
    while let Some(line) = lines.get(line_index) {
        let pieces = lines[line_index + 1..]
            .iter()
            .map(|line| line.trim_start_matches(['>', ' ']).trim_end());
        let is_piece =
            |piece: &&str| !piece.is_empty() && !piece.contains([' ', '\t', ',', ';', '#']);
        let pieces: Vec<&str> = pieces.take_while(is_piece).take(MAX_WRAPPED_LINES).collect();
        let link_start =
            line.split_whitespace().last().filter(|word| word.contains('#') && !pieces.is_empty());
        let is_valid_link = |start: &str, count: usize| {
            let link = format!("{start}{}", pieces[..count].concat());
            Lab::open_link(&link).is_ok() || Progress::from_link(&link).is_ok()
        };
        let piece_count = link_start
            .and_then(|start| (0..=pieces.len()).find(|count| is_valid_link(start, *count)))
            .unwrap_or(0);
        joined += line.trim_end_matches(' ');
        joined += &pieces[..piece_count].concat();
        joined.push('\n');
        line_index += 1 + piece_count;
    }
    joined
}

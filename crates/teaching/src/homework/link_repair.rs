//! Repairs links that were wrapped over several lines, or that have a word glued on. Their checksums say where they end.

use ringside_lab::{Lab, clean_link};

use super::signatures::signature;
use crate::lesson::{CHALLENGE_SUFFIX, Guess, INCIDENT_SUFFIX, REVIEW_SUFFIX, lesson_parameter};
use crate::puzzle::PuzzleProgress;

/// The most pieces into which a link may have been wrapped.
const MAX_PIECES: usize = 200;
/// No program wraps lines at less than this length, so a shorter piece is the last.
const MIN_PIECE_LENGTH: usize = 20;
/// The most bytes of a word that is glued to a link.
const MAX_GLUED_LENGTH: usize = 40;

/// Returns the text with each link as a word of its own.
pub(super) fn repair_links(text: &str) -> String {
    let mut repaired = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(start) = find_start(rest) {
        repaired += &rest[..start];
        let (link, after) = take_link(&rest[start..]);
        repaired += &link;
        rest = after;
    }
    repaired + rest
}

/// Finds the `://` of the next address, or the `#` of a link without one.
fn find_start(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    (0..bytes.len())
        .find(|at| matches!(bytes[*at..], [b':', b'/', b'/', ..] | [b'#', b'A' | b'?', ..]))
}

/// Splits a text at the end of its first word or cell, or where a second link begins.
fn split_word(text: &str) -> (&str, &str) {
    let mut has_fragment = false;
    let end = text.char_indices().find(|(at, letter)| {
        has_fragment |= *letter == '#';
        match letter {
            ',' | '"' | '|' | '<' => true,
            ';' => !text[..*at].ends_with("&amp"),
            'h' => {
                has_fragment
                    && ["http://", "https://"].iter().any(|scheme| text[*at..].starts_with(scheme))
            }
            _ => letter.is_whitespace(),
        }
    });
    text.split_at(end.map_or(text.len(), |(at, _)| at))
}

/// Splits off the next word, if it could continue `link`.
fn next_piece<'text>(link: &str, rest: &'text str) -> Option<(&'text str, &'text str)> {
    let (piece, after) = split_word(rest.trim_start_matches([' ', '\n', '>']));
    let has_parameters =
        || link.split_once('#').is_some_and(|(_, fragment)| fragment.contains('?'));
    let is_other_link =
        piece.contains('#') || piece.contains("://") || (piece.contains('?') && has_parameters());
    (!piece.is_empty() && !is_other_link).then_some((piece, after))
}

/// Returns the link with which a text begins, and the rest of the text.
fn take_link(text: &str) -> (String, &str) {
    let (first, mut rest) = split_word(text);
    let mut joined = first.to_owned();
    // For each piece, the length of the link with it, and the text after it.
    let mut ends = vec![(joined.len(), rest)];
    let is_complete = has_ending(first);
    while let Some((piece, after)) =
        next_piece(&joined, rest).filter(|_| !is_complete && ends.len() < MAX_PIECES)
    {
        joined += piece;
        rest = after;
        ends.push((joined.len(), rest));
        if piece.len() < MIN_PIECE_LENGTH {
            break;
        }
    }
    let may_be_homework =
        joined.contains("#A") || joined.contains("%23") || joined.contains("solved");
    let found = (may_be_homework && !is_complete).then(|| {
        find_end(&joined, &ends, |link| has_ending(link) && is_intact(link))
            .or_else(|| find_end(&joined, &ends, is_intact))
    });
    let length = found.flatten().unwrap_or(first.len());
    let (end, rest) = ends[ends.partition_point(|(end, _)| *end < length)];
    joined.truncate(end);
    if length < end {
        joined.insert(length, ' ');
    }
    let is_followed = rest.starts_with(|next: char| !next.is_whitespace());
    if rest.starts_with("http") || (is_followed && signature(&joined).is_some()) {
        joined.push(' ');
    }
    (joined, rest)
}

/// Finds the length of a whole link: at the end of a piece, or else before a word that is glued to one of the last two.
fn find_end(joined: &str, ends: &[(usize, &str)], is_whole: fn(&str) -> bool) -> Option<usize> {
    let ends = ends.iter().map(|(end, _)| *end);
    let before_words = ends
        .clone()
        .rev()
        .take(2)
        .flat_map(|end| (end.saturating_sub(MAX_GLUED_LENGTH)..end).rev());
    ends.chain(before_words).find(|end| joined.get(..*end).is_some_and(is_whole))
}

/// Whether a link has the ending that grading needs: the checksum of solutions, or the challenge with any diagnosis.
fn has_ending(link: &str) -> bool {
    if has_solutions(link) {
        return true;
    }
    link.contains("lesson")
        && lesson_parameter(&clean_link(link)).is_some_and(|place| {
            match place.split_once(INCIDENT_SUFFIX) {
                Some((_, guess)) => guess == REVIEW_SUFFIX || Guess::decode(guess).is_some(),
                None => place.ends_with(CHALLENGE_SUFFIX),
            }
        })
}

fn has_solutions(link: &str) -> bool {
    link.contains("solved")
        && PuzzleProgress::find_in_link(link)
            .is_some_and(|text| PuzzleProgress::checked_body(&text).is_some())
}

/// Whether a link has a run or solutions whose checksum is right.
pub(super) fn is_intact(link: &str) -> bool {
    has_solutions(link) || Lab::open_link(link).is_ok()
}

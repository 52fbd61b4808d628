//! The one rule for names in typed texts: a name is a plain word. Whatever else a parser takes for a name gets a warning.

use ringside_language::text;

/// The marks that may join the parts of a word, as in `eu-1`, `user:42` and `O’Neil`.
const JOINERS: [char; 7] = ['-', '.', ':', '/', '@', '\'', '’'];

/// Returns the warning for a name that is no plain word. Each word of a name such as `Client 1` is examined.
pub(crate) fn why_not_plain(name: &str) -> Option<&'static str> {
    name.split_whitespace().find_map(|word| {
if is_range(word) {
return Some(text!("This is read as one name, and not as a range. List each name."));
}
// A prime, as in e′, belongs to its name.
let mut parts = word.trim_end_matches(['\'', '’']).split(JOINERS);
let is_plain = word.parse::<i64>().is_ok() || parts.all(|part| !part.is_empty() && !part.contains(is_mark));
(!is_plain).then(|| text!("This is read as a name, but a name is a plain word. Leave out any remark, label or quotes."))
})
}

/// Whether a character is punctuation, including the dashes and quotes of word processors.
fn is_mark(character: char) -> bool {
    (character.is_ascii_punctuation() && character != '_')
        || matches!(character, '«' | '»' | '\u{2010}'..='\u{2027}')
}

/// Whether a word is like `A-E`, `n1-n5`, `n1-5` or `n1..n5`.
fn is_range(word: &str) -> bool {
    let has_like_ends = word.split_once(['-', '\u{2013}']).is_some_and(|(first, last)| {
        let are_letters =
            [first, last].iter().all(|end| end.parse().is_ok_and(char::is_alphabetic));
        let are_numbered = [first, last].iter().all(|end| end.ends_with(char::is_numeric));
        are_letters
            || (are_numbered
                && ["", first.trim_end_matches(char::is_numeric)]
                    .contains(&last.trim_end_matches(char::is_numeric)))
    });
    has_like_ends || word.contains("..") || word.contains('…')
}

//! Tells the name of a person from a student's own label, such as "First try", in a file without a header.

use std::collections::BTreeSet;

use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

use crate::lesson::LESSONS;

/// Lower-case words that can follow a first name.
const NAME_PARTICLES: &str = "al bin da de del della der di dos du el la le van von";
/// The words with which students label their work and greet their teacher, in English and German.
const LABEL_WORDS: &str = "answer assignment attempt backup best better bonus challenge copy corrected dear draft \
    exercise final first fixed hello here hi homework hw improved last lesson level link links my new notes old one \
    part problem puzzle puzzles question readme regards result retry run second solution submission task thanks third \
    three try two update url version abgabe antwort aufgabe blatt danke erster hallo lektion lösung mein meine neu \
    teil versuch zweiter";
/// Further words in the names of files that belong to no person.
const FILE_WORDS: &str = "again attachment class doc document download explanation file group index lab late list \
    page reason report ringside screenshot sheet student team text untitled week why work datei dokument gruppe \
    liste unbenannt woche";
/// The words with which platforms replace names in blind marking.
const ANONYMOUS_WORDS: &str = "anon participant participante partecipante deelnemer teilnehmer in";
/// A number with fewer digits counts tasks or attempts, and a longer number can be a student's.
const MIN_STUDENT_NUMBER_DIGITS: usize = 3;
/// A shorter word occurs within other names by chance.
const MIN_PART_BYTES: usize = 3;
/// The letters whose accent is no character of its own, and the spellings of umlauts.
const SPELLINGS: [(&str, &str); 8] = [
    ("ß", "ss"),
    ("ø", "o"),
    ("ł", "l"),
    ("ı", "i"),
    ("đ", "d"),
    ("ae", "a"),
    ("oe", "o"),
    ("ue", "u"),
];

fn is_listed(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

fn is_label_word(word: &str) -> bool {
    let word = word.trim_end_matches(char::is_numeric).to_lowercase();
    is_listed(&word, LABEL_WORDS) || LESSONS.contains(&&*word)
}

fn is_lower_case(word: &str) -> bool {
    word.starts_with(char::is_lowercase) && !is_listed(word, NAME_PARTICLES)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| !character.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// Whether a text begins with a capital, and goes on in lower case.
pub(super) fn begins_like_sentence(text: &str) -> bool {
    let mut words = text.split_whitespace();
    words.next().is_some_and(|first| !first.starts_with(char::is_lowercase))
        && words.next().is_some_and(|second| is_lower_case(second) && !second.contains('@'))
}

/// Whether a label is a phrase, such as "First try" or "here is my link".
pub(super) fn is_phrase(label: &str) -> bool {
    begins_like_sentence(label)
        || label.split_whitespace().filter(|word| is_lower_case(word)).count() > 2
}

/// Returns the part of a label that could name a person: `mia` for `hw2_Mia`, and nothing for `Task 2`.
pub(super) fn person_in(label: &str) -> Option<String> {
    if label.contains('@') || label.to_lowercase().starts_with("student") {
        return Some(label.to_lowercase());
    }
    if is_phrase(label) {
        return None;
    }
    let is_counter = |word: &str| {
        let digits = word.chars().filter(char::is_ascii_digit).count();
        digits < MIN_STUDENT_NUMBER_DIGITS && word.len() <= digits + 1
    };
    let rest: Vec<&str> =
        words(label).filter(|word| !is_label_word(word) && !is_counter(word)).collect();
    (!rest.is_empty()).then(|| rest.join(" ").to_lowercase())
}

/// Whether a label could name a person, and has more than common words.
pub(super) fn names_person(label: &str) -> bool {
    person_in(label).is_some() && !personal_words(label).is_empty()
}

/// Returns a row's name without the number in brackets that tells namesakes apart.
pub(super) fn without_number(name: &str) -> &str {
    name.split_once(" (").map_or(name, |(name, _)| name)
}

/// Whether a row's name can be compared with a signature. A number, an address or a pseudonym cannot.
pub(super) fn is_comparable(name: &str) -> bool {
    let name = without_number(name);
    let is_name = |word: &str| {
        word.chars().all(char::is_alphabetic) && !is_listed(&word.to_lowercase(), ANONYMOUS_WORDS)
    };
    names_person(name) && !name.contains('@') && words(name).any(is_name)
}

/// Whether a line begins like a greeting or a label, as `Hi Professor Lind` does.
pub(super) fn begins_with_label(line: &str) -> bool {
    words(line).next().is_some_and(is_label_word)
}

/// Whether a label is an email address, or has a first and a last name.
pub(super) fn is_full_name(label: &str) -> bool {
    let has_two_names = person_in(label).is_some_and(|person| person.contains(' '));
    label.contains('@') || (has_two_names && !label.split_whitespace().any(is_lower_case))
}

/// Whether a label has words, but names nobody.
pub(super) fn is_own_label(label: &str) -> bool {
    person_in(label).is_none() && (words(label).any(is_label_word) || words(label).count() > 2)
}

/// Returns the words of a row's name that could be those of a person: `mia` for `Week 3 - Mia2 (late)`.
pub(super) fn personal_words(name: &str) -> BTreeSet<String> {
    let personal = |word: &str| {
        let letters = word.trim_end_matches(char::is_numeric);
        // Up to four digits are a counter or a year.
        let word = if word.len() - letters.len() > 4 { word } else { letters }.to_lowercase();
        let is_common = is_label_word(&word)
            || is_listed(&word, FILE_WORDS)
            || (is_listed(&word, NAME_PARTICLES) && words(name).count() > 1);
        (word.len() > 1 && !is_common).then_some(word)
    };
    words(name).filter_map(personal).collect()
}

/// Whether two names share a word or a part of one, whatever their case and accents: `Mia Müller` and `muellerm`.
pub(super) fn are_similar(name: &str, other: &str) -> bool {
    let [words, others] = [name, other].map(|name| personal_words(&without_accents(name)));
    let is_part = |part: &str, word: &str| {
        part == word || (part.len() >= MIN_PART_BYTES && word.contains(part))
    };
    without_accents(name) == without_accents(other)
        || words
            .iter()
            .any(|word| others.iter().any(|other| is_part(word, other) || is_part(other, word)))
}

/// Returns a name in lower case, in the letters that remain when a platform writes it in ASCII.
fn without_accents(name: &str) -> String {
    let plain: String =
        name.to_lowercase().nfd().filter(|letter| !is_combining_mark(*letter)).collect();
    SPELLINGS.iter().fold(plain, |name, (from, to)| name.replace(from, to))
}

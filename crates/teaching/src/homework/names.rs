//! Compares the names of people, and tells them from a student's own labels, such as "First try".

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
/// Further words with which the lines of a letter begin.
const LETTER_WORDS: &str = "attached cheers good greetings hey kind many please sincerely thank warm yours anbei beste \
    gruß grüße guten herzliche hier lg liebe lieber mfg mit sehr vg viele vielen";
/// Further words in the names of files that belong to no person.
const FILE_WORDS: &str = "again attachment class doc document download explanation file group index lab late list \
    page reason report ringside screenshot sheet student team text untitled week why work datei dokument gruppe \
    liste unbenannt woche";
/// The words with which platforms replace names in blind marking.
const ANONYMOUS_WORDS: &str = "anon participant participante partecipante deelnemer teilnehmer in";
/// A number with fewer digits counts tasks or attempts, and a longer number can be a student's.
const MIN_STUDENT_NUMBER_DIGITS: usize = 3;
/// The most words of a name that are compared with a signature, because every order of them is tried.
const MAX_COMPARED_WORDS: usize = 7;
/// The letters whose accent is no character of its own.
const SPELLINGS: [(char, &str); 5] = [('ß', "ss"), ('ø', "o"), ('ł', "l"), ('ı', "i"), ('đ', "d")];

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

/// Returns the part of a row's name that can be compared with a signature. A number and a pseudonym have none, and an
/// address has one only if it is like `mia.stone@`.
pub(super) fn comparable(name: &str) -> Option<&str> {
    let name = without_number(name);
    let (name, least_words) = name.split_once('@').map_or((name, 1), |(user, _)| (user, 2));
    let is_name = |word: &&str| {
        word.chars().all(char::is_alphabetic) && !is_listed(&word.to_lowercase(), ANONYMOUS_WORDS)
    };
    (names_person(name) && words(name).filter(is_name).count() >= least_words).then_some(name)
}

/// Whether a line begins like a greeting or a label, as `Hi Professor Lind` does.
pub(super) fn begins_with_label(line: &str) -> bool {
    words(line)
        .next()
        .is_some_and(|word| is_label_word(word) || is_listed(&word.to_lowercase(), LETTER_WORDS))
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

/// Returns the sorted words of a name, so that case, accents, order and the spelling of umlauts do not matter.
pub(super) fn plain_words(name: &str) -> Vec<String> {
    let mut words: Vec<String> = words(&plain_spelling(name)).map(str::to_owned).collect();
    words.sort_unstable();
    words
}

/// Whether two names can be one person's. Each word of the name with fewer words must begin, or be begun by, a different
/// word of the other. A single word may also join the other's words or initials, as `stonemia` and `mstone` do.
pub(super) fn fit(name: &str, other: &str) -> bool {
    let [mut fewer, mut more] = [name, other].map(compared_words);
    if fewer.len() > more.len() {
        std::mem::swap(&mut fewer, &mut more);
    }
    match &fewer[..] {
        [] => plain_spelling(without_number(name)) == plain_spelling(without_number(other)),
        [word] if is_joined_from(word, "", &more) => true,
        _ => have_partners(&fewer, &more),
    }
}

/// Returns the words of a name without their digits, and without a task such as `hw2`.
fn compared_words(name: &str) -> Vec<String> {
    let name = plain_spelling(without_number(name));
    let is_task = |word: &str| word.ends_with(char::is_numeric) && is_label_word(word);
    let words = words(&name).filter(|word| !is_task(word));
    let letters = words.map(|word| word.replace(char::is_numeric, ""));
    letters.filter(|word| !word.is_empty()).take(MAX_COMPARED_WORDS).collect()
}

/// Lists each word with all the other words.
fn choices(words: &[String]) -> impl Iterator<Item = (&String, Vec<String>)> {
    let others = |index: usize| [&words[..index], &words[index + 1..]].concat();
    words.iter().enumerate().map(move |(index, word)| (word, others(index)))
}

/// Whether each word begins, or is begun by, a different one of the `candidates`.
fn have_partners(words: &[String], candidates: &[String]) -> bool {
    let [word, rest @ ..] = words else { return true };
    choices(candidates).any(|(partner, others)| {
        (word.starts_with(partner) || partner.starts_with(word)) && have_partners(rest, &others)
    })
}

/// Whether `joined` is `beginning`, followed by some of the words or their initials.
fn is_joined_from(joined: &str, beginning: &str, words: &[String]) -> bool {
    joined == beginning
        || choices(words).any(|(word, others)| {
            [&word[..], &word[..word.ceil_char_boundary(1)]].into_iter().any(|part| {
                let longer = plain_spelling(&format!("{beginning}{part}"));
                joined.starts_with(&longer) && is_joined_from(joined, &longer, &others)
            })
        })
}

/// Returns a name in lower case and without accents. `ä` and `ae` both become `a`, and likewise for `o` and `u`.
pub(super) fn plain_spelling(name: &str) -> String {
    let lower_case =
        SPELLINGS.iter().fold(name.to_lowercase(), |name, (from, to)| name.replace(*from, to));
    let mut plain = String::new();
    for letter in lower_case.nfd().filter(|letter| !is_combining_mark(*letter)) {
        if letter != 'e' || !plain.ends_with(['a', 'o', 'u']) {
            plain.push(letter);
        }
    }
    plain
}

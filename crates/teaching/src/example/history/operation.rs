//! Parses one operation of a textbook history, such as `W(x)a`.
//!
//! Slides draw a time line through the operations, as in `---W(x)1--->`, and exercises put a `?` after a value. Such
//! *marks* separate operations like spaces, and are not part of a value.

use ringside_lab::checker::Datum;

/// The hyphen, the en dash, the em dash and the minus sign.
const DASHES: [char; 4] = ['-', '\u{2013}', '\u{2014}', '\u{2212}'];
const ARROWHEADS: [char; 5] = ['>', '→', '⇒', '⟶', '▶'];
/// The marks besides dashes and arrowheads: question marks, dots and box-drawing lines.
const OTHER_MARKS: [char; 7] = ['?', '.', '·', '…', '─', '━', '\u{2015}'];
/// The signs, besides arrows to the right, that may stand between an operation's key and its value.
const VALUE_PREFIXES: [&str; 6] = ["=>", "=", ":=", ":", "<-", "←"];

/// An operation parsed from the start of a string.
pub(super) struct Operation<'text> {
    pub(super) is_write: bool,
    /// The verb with its subscript, as in `w1`.
    pub(super) verb: &'text str,
    pub(super) key: &'text str,
    pub(super) value: Datum,
    /// The unparsed text after the operation.
    pub(super) rest: &'text str,
}

impl<'text> Operation<'text> {
    /// Parses `W(x)a`, `W(x)=a`, `R(x)->a`, `W(x,a)`, `W(x=a)`, `Wx1`, `x.write(a)` or `a = R(x)`.
    pub(super) fn parse(text: &'text str) -> Option<Self> {
        let Some((is_write, inside)) = parse_start(text) else {
            let other = Self::parse_short(text).or_else(|| Self::parse_method(text));
            return other.or_else(|| Self::parse_assignment(text));
        };
        let (inside, after) = inside.split_once(')')?;
        let (key, value, rest) = if let Some((key, value)) = inside.split_once([',', '=']) {
            (key.trim().trim_end_matches(':').trim_end(), parse_whole_value(value)?, after)
        } else {
            let (value, rest) = parse_value(strip_value_prefix(after.trim_start()).trim_start())?;
            (inside.trim(), value, rest)
        };
        let verb = text.split('(').next()?.trim_end();
        is_word(key).then_some(Self { is_write, verb, key, value, rest })
    }

    /// Parses `x.write(a)`, `x.read(a)` or `x.read() -> a`, in the style of Herlihy and Wing.
    fn parse_method(text: &'text str) -> Option<Self> {
        let (key, call) = text.split_once('.')?;
        let (is_write, inside) = parse_start(call)?;
        let (inside, after) = inside.split_once(')')?;
        let (value, rest) = if inside.trim().is_empty() && !is_write {
            parse_value(strip_value_prefix(after.trim_start()).trim_start())?
        } else {
            (parse_whole_value(inside)?, after)
        };
        let verb = call.split('(').next()?.trim_end();
        is_word(key).then_some(Self { is_write, verb, key, value, rest })
    }

    /// Parses a read with its result in front, as in `1 = R(x)`.
    fn parse_assignment(text: &'text str) -> Option<Self> {
        let (value, call) = text.split_once('=')?;
        let call = call.trim_start();
        let (false, inside) = parse_start(call)? else { return None };
        let (key, rest) = inside.split_once(')')?;
        let key = key.trim();
        let value = parse_whole_value(value)?;
        let verb = call.split('(').next()?.trim_end();
        is_word(key).then_some(Self { is_write: false, verb, key, value, rest })
    }

    /// Parses a capital W or R, one letter and a number, as in `Wx1`.
    pub(super) fn parse_short(text: &'text str) -> Option<Self> {
        let after_verb = text.strip_prefix(['W', 'R'])?;
        let after_key = after_verb.strip_prefix(char::is_alphabetic)?;
        let rest = after_key.trim_start_matches(|digit: char| digit.is_ascii_digit());
        let value = Datum::Int(after_key[..after_key.len() - rest.len()].parse().ok()?);
        let key = &after_verb[..after_verb.len() - after_key.len()];
        let ends_here = rest.is_empty() || skip_gap(rest).len() < rest.len();
        ends_here.then_some(Self {
            is_write: text.starts_with('W'),
            verb: &text[..1],
            key,
            value,
            rest,
        })
    }
}

/// Parses an operation up to its opening bracket, such as `W(`, `read(` or `r1(`. A digit after the verb is ignored.
/// Returns whether the operation is a write, and the text after the bracket.
pub(super) fn parse_start(text: &str) -> Option<(bool, &str)> {
    let (verb, rest) = text.split_at(text.find(|letter: char| !letter.is_alphanumeric())?);
    let rest = rest.trim_start().strip_prefix('(')?;
    match verb.trim_end_matches(char::is_numeric).to_lowercase().as_str() {
        "w" | "write" | "put" => Some((true, rest)),
        "r" | "read" | "get" => Some((false, rest)),
        _ => None,
    }
}

/// Whether a text begins with an operation such as `W x,1`.
pub(super) fn lacks_brackets(text: &str) -> bool {
    text.strip_prefix(['W', 'R']).is_some_and(|rest| {
        rest.starts_with(' ') && rest.contains(|next: char| next == ',' || next.is_ascii_digit())
    })
}

/// Whether a text begins with a bar that has other ends than `|`, such as `<--W(x)1-->`.
pub(super) fn begins_with_other_bar(text: &str) -> bool {
    let inside = text.strip_prefix(['<', '[', '←']).map(skip_gap);
    inside.is_some_and(|inside| {
        parse_start(inside).is_some() || Operation::parse_short(inside).is_some()
    })
}

/// Skips the spaces, commas, semicolons and marks at the start of `text`.
pub(super) fn skip_gap(text: &str) -> &str {
    text.trim_start_matches(|character| is_separator(character) || is_mark(character))
}

/// Parses a text that has one value and nothing else.
pub(super) fn parse_whole_value(text: &str) -> Option<Datum> {
    let (value, rest) = parse_value(text.trim_start())?;
    skip_gap(rest).is_empty().then_some(value)
}

fn strip_value_prefix(text: &str) -> &str {
    let after_arrow = text.trim_start_matches(DASHES).strip_prefix(ARROWHEADS);
    after_arrow
        .or_else(|| VALUE_PREFIXES.iter().find_map(|prefix| text.strip_prefix(prefix)))
        .unwrap_or(text)
}

/// Parses the value at the start of `text`, and returns it with the text after it. A value is `NIL` (also written as
/// `null` or the bottom symbol), an integer or any other word.
fn parse_value(text: &str) -> Option<(Datum, &str)> {
    let ends_value = |(offset, character): &(usize, char)| {
        let after = &text[offset + character.len_utf8()..];
        // A single dash or point joins the parts of a value, as in `-1`, `a-b` and `1.5`.
        let joins_parts = (DASHES.contains(character) || *character == '.')
            && after.starts_with(|next| !is_separator(next) && !is_mark(next))
            && parse_start(after).is_none();
        is_separator(*character) || (is_mark(*character) && !joins_parts)
    };
    let length = text.char_indices().find(ends_value).map_or(text.len(), |(offset, _)| offset);
    let (word, rest) = text.split_at(length);
    // Word processors turn a hyphen into other dashes.
    let word = word.replace(DASHES, "-");
    if !is_word(&word) {
        return None;
    }
    let value = match word.to_lowercase().as_str() {
        "nil" | "null" | "⊥" => Datum::Nil,
        _ => word.parse().map_or(Datum::Text(word), Datum::Int),
    };
    Some((value, rest))
}

/// Reads `nothing` and `none` as `NIL`, unless an operation writes that word.
pub(super) fn nil_unless_written(value: Datum, is_written: impl Fn(&Datum) -> bool) -> Datum {
    let is_word_for_nil = matches!(&value, Datum::Text(word) if ["nothing", "none"].contains(&word.to_lowercase().as_str()));
    if is_word_for_nil && !is_written(&value) { Datum::Nil } else { value }
}

fn is_word(word: &str) -> bool {
    !word.is_empty()
        && !word.contains(|character: char| character.is_whitespace() || "(),=".contains(character))
}

fn is_separator(character: char) -> bool {
    character.is_whitespace() || matches!(character, ',' | ';')
}

fn is_mark(character: char) -> bool {
    DASHES.contains(&character)
        || ARROWHEADS.contains(&character)
        || OTHER_MARKS.contains(&character)
}

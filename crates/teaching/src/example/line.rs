//! Splits lines into words, and strips what a slide, an email or a word processor has added.

use ringside_lab::scenario::LONGEST_EXAMPLE;
use ringside_language::text;

use super::error::{ExampleError, Suggestion};

/// The most lines of a text.
pub const MOST_LINES: usize = 2_000;
/// The longest line, in bytes.
const LONGEST_LINE: usize = 5_000;

/// Bullets of slides, and the quote mark of mails.
const MARKS: [char; 11] = [
    '>', '*', '-', '\u{2013}', '\u{2014}', '\u{2022}', '\u{25e6}', '\u{25aa}', '\u{25cf}',
    '\u{b7}', '\u{f0b7}',
];
const DOUBLE_QUOTES: [char; 6] = ['"', '\u{201c}', '\u{201d}', '\u{201e}', '\u{ab}', '\u{bb}'];
/// These begin a text only at the beginning of a word, because they are also apostrophes.
const SINGLE_QUOTES: [char; 4] = ['\'', '\u{2018}', '\u{2019}', '\u{201a}'];
/// The signs, each with its spellings.
const SIGNS: [(&str, Kind); 7] = [
    ("=", Kind::Equals),
    (":=", Kind::Equals),
    ("<-", Kind::Equals),
    ("\u{2190}", Kind::Equals),
    (",", Kind::Comma),
    ("|", Kind::Bar),
    ("?", Kind::Question),
];

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Word,
    /// A text in quotes or brackets. It is never a keyword.
    Quoted,
    Equals,
    Comma,
    Bar,
    Question,
}

/// A word or a sign, with the bytes that it takes in its line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Token {
    pub(super) kind: Kind,
    /// The text, without quotes.
    pub(super) text: String,
    pub(super) start: usize,
    pub(super) end: usize,
}

impl Token {
    /// Whether it is one of some keywords, which are separated by spaces.
    pub(super) fn is(&self, keywords: &str) -> bool {
        self.kind == Kind::Word
            && keywords.split(' ').any(|keyword| self.text.eq_ignore_ascii_case(keyword))
    }

    /// Whether it can be a name, a key or a value.
    pub(super) const fn is_text(&self) -> bool {
        matches!(self.kind, Kind::Word | Kind::Quoted)
    }
}

/// A line with its tokens.
#[derive(Clone, Debug)]
pub(super) struct Line {
    pub(super) number: u32,
    pub(super) text: String,
    pub(super) tokens: Vec<Token>,
}

/// Returns a text with plain line ends, and without invisible characters.
pub fn normalized(text: &str) -> String {
    let plain = |letter: char| match letter {
        '\r' | '\u{b}' | '\u{c}' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some('\n'),
        '\u{feff}' | '\u{200b}' | '\u{2060}' | '\u{ad}' => None,
        other => Some(other),
    };
    text.replace("\r\n", "\n").chars().filter_map(plain).collect()
}

/// Refuses a text that is too long.
pub(super) fn check_size(text: &str) -> Result<(), ExampleError> {
    let mut bytes = 0;
    for (line, number) in text.lines().zip(1..) {
        bytes += line.len() + 1;
        let reason = if number as usize > MOST_LINES {
            text!("An example can have up to {MOST_LINES} lines.")
        } else if line.len() > LONGEST_LINE {
            text!("A line can have up to {LONGEST_LINE} bytes.")
        } else if bytes > LONGEST_EXAMPLE {
            text!("An example can have up to {LONGEST_EXAMPLE} bytes.")
        } else if line.contains(|letter: char| letter.is_control() && letter != '\t') {
            text!("This line has a control character. Type it again.").to_owned()
        } else {
            continue;
        };
        return Err(ExampleError {
            line: number,
            word: String::new(),
            reason,
            suggestion: Suggestion::Nothing,
        });
    }
    Ok(())
}

/// Splits a normalized text into the lines that have a statement.
pub(super) fn lines(text: &str) -> Result<Vec<Line>, ExampleError> {
    check_size(text)?;
    let mut lines = Vec::new();
    for (line, number) in text.lines().zip(1..) {
        lines.push(Line::read(number, line)?);
    }
    lines.retain(|line| !line.tokens.is_empty());
    Ok(lines)
}

/// Returns a line without the bullets, numbers and quote marks at its beginning.
pub(super) fn without_marks(mut line: &str) -> &str {
    loop {
        line = line.trim_start();
        let after_number = line.trim_start_matches(|letter: char| letter.is_ascii_digit());
        let numbered = after_number.strip_prefix(['.', ')']).filter(|rest| {
            after_number.len() < line.len() && rest.starts_with(char::is_whitespace)
        });
        match line.strip_prefix(MARKS).or(numbered) {
            Some(rest) => line = rest,
            None => return line,
        }
    }
}

impl Line {
    pub(super) fn read(number: u32, text: &str) -> Result<Self, ExampleError> {
        let mut line = Self { number, text: text.to_owned(), tokens: Vec::new() };
        let mut rest = without_marks(text);
        while !rest.is_empty() && !rest.starts_with('#') {
            let start = text.len() - rest.len();
            let is_title = matches!(&line.tokens[..], [first] if first.is("title title:"))
                && !rest.starts_with('=');
            let (kind, inner, length) =
                if is_title { title(rest) } else { line.token(start, rest)? };
            line.tokens.push(Token { kind, text: inner.to_owned(), start, end: start + length });
            rest = rest[length..].trim_start();
        }
        // A slide may end the line as a sentence.
        if let Some(last) = line.tokens.last_mut()
            && last.kind == Kind::Word
            && last.text.ends_with(['.', ';'])
            && !last.text.ends_with("..")
        {
            last.text.pop();
            last.end -= 1;
            line.tokens.retain(|token| token.end > token.start);
        }
        Ok(line)
    }

    /// Returns the kind, the text and the length of the token at the beginning of `rest`.
    fn token<'text>(
        &self,
        start: usize,
        rest: &'text str,
    ) -> Result<(Kind, &'text str, usize), ExampleError> {
        if let Some((sign, kind)) = sign(rest) {
            return Ok((kind, sign, sign.len()));
        }
        let first = rest.chars().next().unwrap_or_default();
        let closers: &[char] = match first {
            '[' => &[']'],
            '{' => &['}'],
            _ if DOUBLE_QUOTES.contains(&first) => &DOUBLE_QUOTES,
            _ if SINGLE_QUOTES.contains(&first) => &SINGLE_QUOTES,
            _ => {
                let ends_word = |(at, letter): &(usize, char)| {
                    letter.is_whitespace()
                        || *letter == '#'
                        || DOUBLE_QUOTES.contains(letter)
                        || sign(&rest[*at..]).is_some()
                };
                let length = rest.char_indices().find(ends_word).map_or(rest.len(), |(at, _)| at);
                return Ok((Kind::Word, &rest[..length], length));
            }
        };
        let Some((at, closer)) =
            rest.char_indices().skip(1).find(|(_, letter)| closers.contains(letter))
        else {
            let token = Token {
                kind: Kind::Word,
                text: rest.trim_end().to_owned(),
                start,
                end: start + rest.trim_end().len(),
            };
            let closed = format!("{}{}", token.text, closers[0]);
            return Err(self.correct(
                &token,
                text!("The closing quote or bracket is missing."),
                &closed,
            ));
        };
        let length = at + closer.len_utf8();
        // Brackets are a part of the value.
        let inner = if closers.len() == 1 { &rest[..length] } else { &rest[first.len_utf8()..at] };
        Ok((Kind::Quoted, inner, length))
    }

    /// Returns the text from the first token to the last.
    pub(super) fn code(&self) -> &str {
        match (self.tokens.first(), self.tokens.last()) {
            (Some(first), Some(last)) => &self.text[first.start..last.end],
            _ => "",
        }
    }

    /// Returns an error at a token, with a line of the right kind.
    pub(super) fn error(
        &self,
        token: &Token,
        reason: impl Into<String>,
        sample: impl Into<String>,
    ) -> ExampleError {
        ExampleError {
            line: self.number,
            word: token.text.clone(),
            reason: reason.into(),
            suggestion: Suggestion::Sample(sample.into()),
        }
    }

    /// Returns an error at a token, with the line in which `replacement` stands for that token.
    pub(super) fn correct(
        &self,
        token: &Token,
        reason: impl Into<String>,
        replacement: &str,
    ) -> ExampleError {
        let mut corrected = self.text[..token.start].to_owned();
        for piece in [replacement, &self.text[token.end..]] {
            // The quotes of the replaced token may have been all that separated it from its neighbour.
            if corrected.ends_with(char::is_alphanumeric)
                && piece.starts_with(char::is_alphanumeric)
            {
                corrected.push(' ');
            }
            corrected.push_str(piece);
        }
        ExampleError {
            suggestion: Suggestion::Correction(corrected),
            ..self.error(token, reason, "")
        }
    }
}

fn sign(text: &str) -> Option<(&'static str, Kind)> {
    SIGNS.into_iter().find(|(sign, _)| text.starts_with(sign))
}

/// Reads a title, which is the rest of its line up to a comment.
fn title(rest: &str) -> (Kind, &str, usize) {
    let title = rest.split(" #").next().unwrap_or_default().trim_end();
    (Kind::Quoted, title, title.len())
}

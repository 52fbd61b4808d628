//! Splits the lines of a typed example into tokens, and strips the formatting that slides, emails and word processors
//! add. A *typed example* is a scenario written as a few lines of text, such as `Ann writes x = v1`.

use ringside_lab::scenario::MAX_EXAMPLE_BYTES;
use ringside_language::text;

use super::error::{ExampleError, Suggestion, Warning};
use super::forms::{DEFAULT_SAMPLE, nearest_sample};

/// The maximum number of lines in an example.
pub const MAX_LINES: usize = 2_000;
/// The maximum length of a line, in bytes.
const MAX_LINE_BYTES: usize = 5_000;

/// The spellings of an arrow, each before those that it ends with. Word processors produce the last two.
pub(super) const ARROWS: [&str; 4] = ["-->", "->", "\u{2013}>", "→"];
/// The bullets that slides use, and the `>` that quotes a line in an email.
const BULLETS: [char; 11] =
    ['>', '*', '-', '\u{2013}', '\u{2014}', '•', '◦', '▪', '●', '·', '\u{f0b7}'];
const DOUBLE_QUOTES: [char; 6] = ['"', '“', '”', '„', '«', '»'];
/// Single quotes also serve as apostrophes, so they open a quoted string only at the start of a word.
const SINGLE_QUOTES: [char; 4] = ['\'', '‘', '’', '\u{201a}'];
/// Each spelling of a punctuation token, with its kind.
const PUNCTUATION: [(&str, TokenKind); 7] = [
    ("=", TokenKind::Equals),
    (":=", TokenKind::Equals),
    ("<-", TokenKind::Equals),
    ("←", TokenKind::Equals),
    (",", TokenKind::Comma),
    ("|", TokenKind::Bar),
    ("?", TokenKind::Question),
];

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TokenKind {
    Word,
    /// A string in quotes or brackets, which is never treated as a keyword.
    Quoted,
    Equals,
    Comma,
    /// A `|`, which separates the sides of a partition.
    Bar,
    /// A question mark.
    Question,
}

/// A word or a punctuation mark, with its byte range in the line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Token {
    pub(super) kind: TokenKind,
    /// The text, without quotes.
    pub(super) text: String,
    pub(super) start: usize,
    pub(super) end: usize,
}

impl Token {
    /// Whether the token is one of the space-separated `keywords`, ignoring case.
    pub(super) fn is_any_keyword(&self, keywords: &str) -> bool {
        self.kind == TokenKind::Word
            && keywords.split(' ').any(|keyword| self.text.eq_ignore_ascii_case(keyword))
    }

    /// Returns the text in lower case, in which names and keys are compared.
    pub(super) fn lowercase(&self) -> String {
        self.text.to_lowercase()
    }

    /// Whether the token is a number, such as `5`, `-1` or `2.5`.
    pub(super) fn is_number(&self) -> bool {
        let digits = self.text.trim_start_matches(['+', '-', '\u{2013}', '\u{2212}']);
        digits.starts_with(|first: char| first.is_ascii_digit()) && digits.parse::<f64>().is_ok()
    }

    /// Whether the token is a word such as `x->v1`.
    pub(super) fn has_arrow_inside(&self) -> bool {
        self.kind == TokenKind::Word && ARROWS.iter().any(|arrow| self.text.contains(arrow))
    }

    /// Whether the token separates the items of a list.
    pub(super) fn is_separator(&self) -> bool {
        matches!(self.kind, TokenKind::Comma | TokenKind::Bar) || self.is_any_keyword("and")
    }

    /// Whether the token can be a name, a key or a value.
    pub(super) const fn is_text(&self) -> bool {
        matches!(self.kind, TokenKind::Word | TokenKind::Quoted)
    }
}

/// A line with its tokens.
#[derive(Clone, Debug)]
pub(super) struct Line {
    /// The line number, starting at 1.
    pub(super) number: u32,
    pub(super) text: String,
    pub(super) tokens: Vec<Token>,
}

/// Converts all line endings to `\n`, and removes invisible characters.
pub fn normalized(text: &str) -> String {
    let normalize_char = |character: char| match character {
        // Other line breaks: vertical tab, form feed, next line, and the Unicode line and paragraph separators.
        '\r' | '\u{b}' | '\u{c}' | '\u{85}' | '\u{2028}' | '\u{2029}' => Some('\n'),
        // Byte order mark, zero-width space, word joiner and soft hyphen.
        '\u{feff}' | '\u{200b}' | '\u{2060}' | '\u{ad}' => None,
        other => Some(other),
    };
    text.replace("\r\n", "\n").chars().filter_map(normalize_char).collect()
}

/// Checks that the text is within the size limits and has no control characters.
pub(super) fn check_size_and_characters(text: &str) -> Result<(), ExampleError> {
    let mut total_bytes = 0;
    for (line, number) in text.lines().zip(1..) {
        total_bytes += line.len() + 1;
        let reason = if number as usize > MAX_LINES {
            text!("An example can have up to {MAX_LINES} lines.")
        } else if line.len() > MAX_LINE_BYTES {
            text!("A line can have up to {MAX_LINE_BYTES} bytes.")
        } else if total_bytes > MAX_EXAMPLE_BYTES {
            text!("An example can have up to {MAX_EXAMPLE_BYTES} bytes.")
        } else if line.contains(|character: char| character.is_control() && character != '\t') {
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

/// Tokenizes each line, and drops the lines that have no tokens. `text` must be a result of [`normalized`].
pub(super) fn tokenize_lines(text: &str) -> Result<Vec<Line>, ExampleError> {
    check_size_and_characters(text)?;
    let mut lines = Vec::new();
    for (line, number) in text.lines().zip(1..) {
        lines.push(Line::tokenize(number, line)?);
    }
    lines.retain(|line| !line.tokens.is_empty());
    Ok(lines)
}

/// Strips leading bullets, list numbers and email quote marks from a line.
pub(super) fn strip_bullets(mut line: &str) -> &str {
    loop {
        line = line.trim_start();
        let after_digits = line.trim_start_matches(|character: char| character.is_ascii_digit());
        // A list number is one or more digits, then `.` or `)`, and then a space, as in `1. ` or `12) `.
        let after_list_number = after_digits.strip_prefix(['.', ')']).filter(|rest| {
            after_digits.len() < line.len() && rest.starts_with(char::is_whitespace)
        });
        match line.strip_prefix(BULLETS).or(after_list_number) {
            Some(rest) => line = rest,
            None => return line,
        }
    }
}

impl Line {
    pub(super) fn tokenize(number: u32, text: &str) -> Result<Self, ExampleError> {
        let mut line = Self { number, text: text.to_owned(), tokens: Vec::new() };
        let mut rest = strip_bullets(text);
        while !rest.is_empty() {
            let start = text.len() - rest.len();
            // After the keyword `title`, the rest of the line is one token. But `title = v1` sets a key called "title".
            let is_title = matches!(&line.tokens[..], [first] if first.is_any_keyword("title title:"))
                && !rest.starts_with('=');
            if rest.starts_with('#') && !(is_title && begins_with_number_sign(rest)) {
                break;
            }
            let (kind, token_text, length) =
                if is_title { scan_title(rest) } else { line.scan_token(start, rest)? };
            line.tokens.push(Token {
                kind,
                text: token_text.to_owned(),
                start,
                end: start + length,
            });
            rest = rest[length..].trim_start();
        }
        // A line from a slide may end with a full stop or a semicolon, which is not part of the last word.
        if let Some(last) = line.tokens.last_mut()
            && last.kind == TokenKind::Word
            && last.text.ends_with(['.', ';'])
            && !last.text.ends_with("..")
        {
            last.text.pop();
            last.end -= 1;
            // If the full stop or semicolon stood alone, its token is now empty. Drop it.
            line.tokens.retain(|token| token.end > token.start);
        }
        Ok(line)
    }

    /// Scans the token at the start of `rest`, and returns its kind, its text and its length in bytes. `start` is the
    /// offset of `rest` in the line.
    fn scan_token<'text>(
        &self,
        start: usize,
        rest: &'text str,
    ) -> Result<(TokenKind, &'text str, usize), ExampleError> {
        if let Some((spelling, kind)) = scan_punctuation(rest) {
            return Ok((kind, spelling, spelling.len()));
        }
        let first = rest.chars().next().unwrap_or_default();
        let closers: &[char] = match first {
            '[' => &[']'],
            '{' => &['}'],
            _ if DOUBLE_QUOTES.contains(&first) => &DOUBLE_QUOTES,
            _ if SINGLE_QUOTES.contains(&first) => &SINGLE_QUOTES,
            _ => {
                let ends_word = |(offset, character): &(usize, char)| {
                    character.is_whitespace()
                        || *character == '#'
                        || DOUBLE_QUOTES.contains(character)
                        || scan_punctuation(&rest[*offset..]).is_some()
                };
                let length =
                    rest.char_indices().find(ends_word).map_or(rest.len(), |(offset, _)| offset);
                return Ok((TokenKind::Word, &rest[..length], length));
            }
        };
        let Some((closer_offset, closer)) =
            rest.char_indices().skip(1).find(|(_, character)| closers.contains(character))
        else {
            let token = Token {
                kind: TokenKind::Word,
                text: rest.trim_end().to_owned(),
                start,
                end: start + rest.trim_end().len(),
            };
            let text_with_closer = format!("{}{}", token.text, closers[0]);
            return Err(self.error_with_correction(
                &token,
                text!("The closing quote or bracket is missing."),
                &text_with_closer,
            ));
        };
        let length = closer_offset + closer.len_utf8();
        // Brackets are part of the value, but quotes are not. `closers` has one element for a bracket, and several for
        // a quote.
        let token_text = if closers.len() == 1 {
            &rest[..length]
        } else {
            &rest[first.len_utf8()..closer_offset]
        };
        Ok((TokenKind::Quoted, token_text, length))
    }

    /// Returns the text from the first token to the last.
    pub(super) fn statement_text(&self) -> &str {
        match (self.tokens.first(), self.tokens.last()) {
            (Some(first), Some(last)) => &self.text[first.start..last.end],
            _ => "",
        }
    }

    /// Builds an error at `token`. `sample` is a valid line, which the error message shows to illustrate the syntax.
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

    /// Builds an error at `token`, with a sample of the form that this line resembles.
    pub(super) fn error_with_sample(
        &self,
        token: &Token,
        reason: impl Into<String>,
    ) -> ExampleError {
        self.error(token, reason, nearest_sample(self).unwrap_or(DEFAULT_SAMPLE))
    }

    pub(super) fn warning(&self, token: &Token, reason: impl Into<String>) -> Warning {
        Warning::new(self.number, &token.text, reason)
    }

    /// Builds an error at `token`, with a suggested correction: this line with the token replaced by `replacement`.
    /// A correction must not replace a name, a key or a value, because only the user knows which one was meant.
    pub(super) fn error_with_correction(
        &self,
        token: &Token,
        reason: impl Into<String>,
        replacement: &str,
    ) -> ExampleError {
        let mut corrected = self.text[..token.start].to_owned();
        for piece in [replacement, &self.text[token.end..]] {
            // Keep adjacent words apart. In `via"A"` only the quotes separate two words, so replacing `"A"` with `B`
            // must insert a space.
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

fn scan_punctuation(text: &str) -> Option<(&'static str, TokenKind)> {
    PUNCTUATION.into_iter().find(|(spelling, _)| text.starts_with(spelling))
}

/// Scans a title, which extends to a comment or to the end of the line. Returns the token's kind, its text and its
/// length in bytes.
fn scan_title(rest: &str) -> (TokenKind, &str, usize) {
    let title = without_comment(rest);
    (TokenKind::Quoted, title, title.len())
}

/// Returns raw text, such as a title, without its comment. A `#` within a word or before a digit is text.
pub(super) fn without_comment(text: &str) -> &str {
    let is_comment = |(at, _): &(usize, &str)| !begins_with_number_sign(&text[at + 1..]);
    let end = text.match_indices(" #").find(is_comment).map_or(text.len(), |(at, _)| at);
    text[..end].trim_end()
}

/// Whether a text begins like `#2`.
fn begins_with_number_sign(text: &str) -> bool {
    text.strip_prefix('#').is_some_and(|rest| rest.starts_with(|next: char| next.is_ascii_digit()))
}

/// Returns a line of a history or a diagram without its comment.
pub fn before_comment(line: &str) -> &str {
    let keyword = strip_bullets(line).split([' ', ':']).next().unwrap_or_default();
    if keyword.eq_ignore_ascii_case("title") {
        without_comment(line)
    } else {
        line.split('#').next().unwrap_or_default()
    }
}

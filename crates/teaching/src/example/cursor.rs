//! A cursor that reads the tokens (words and punctuation) of one line of a typed example, from left to right. A typed
//! example is a short script that a user types, with lines such as `Ann writes x = v1`.

use std::num::IntErrorKind;

use ringside_lab::scenario::Skew;
use ringside_language::text;
use ringside_store::Duration;

use super::error::{ExampleError, closest_match, unsupported_feature};
use super::forms::DEFAULT_SAMPLE;
use super::line::{Line, Token, TokenKind};
use super::suggestion::is_keyword;
use super::topics::topic_error;

/// The space-separated words that end a list of nodes, and so cannot be node names.
pub(super) const RESERVED_WORDS: &str = "and at via through only from lost late reply to hints";

/// The words that add nothing to a statement, as in `heal the partition`.
const FILLER_WORDS: &str = "the partition network now again please";

/// Word processors turn a hyphen into an en dash, an em dash or a minus sign.
pub(super) const MINUS_SIGNS: [char; 3] = ['\u{2013}', '\u{2014}', '\u{2212}'];

/// The maximum time that a line can specify, in microseconds: 30 days.
const MAX_TIME_US: u64 = 30 * 86_400_000_000;

/// A whole number and its token. An error about the number points at this token.
#[derive(Clone, Debug)]
pub(super) struct Number {
    pub(super) value: u32,
    pub(super) token: Token,
}

/// A number on the ring, which can be negative, and its token.
#[derive(Clone, Debug)]
pub(super) struct RingNumber {
    pub(super) value: i64,
    pub(super) token: Token,
}

/// Checks that a word can be a key.
pub(super) fn check_key(line: &Line, key: &Token) -> Result<(), ExampleError> {
    if key.is_any_keyword("n r w") {
        let reason = text!("N, R and W are the quorum sizes, so they cannot be keys.");
        return Err(line.error_with_sample(key, reason));
    }
    Ok(())
}

/// A cursor over the tokens of a line that have not been read yet.
pub(super) struct TokenCursor<'line> {
    pub(super) line: &'line Line,
    tokens: &'line [Token],
    /// A valid line of the kind that is being parsed. Error messages show this line to illustrate the syntax.
    pub(super) sample_line: &'static str,
}

impl<'line> TokenCursor<'line> {
    pub(super) const fn new(line: &'line Line, tokens: &'line [Token]) -> Self {
        Self { line, tokens, sample_line: DEFAULT_SAMPLE }
    }

    /// Looks ahead by `offset` tokens without consuming any. An argument of 0 returns the next token.
    pub(super) fn peek(&self, offset: usize) -> Option<&'line Token> {
        self.tokens.get(offset)
    }

    /// Consumes the next token if it satisfies `accepts`.
    pub(super) fn take_if(&mut self, accepts: impl FnOnce(&Token) -> bool) -> Option<&'line Token> {
        let (first, rest) = self.tokens.split_first().filter(|(first, _)| accepts(first))?;
        self.tokens = rest;
        Some(first)
    }

    pub(super) fn skip(&mut self) {
        self.take_if(|_| true);
    }

    /// Consumes the next token if it is one of the space-separated `keywords`.
    pub(super) fn take_any_keyword(&mut self, keywords: &str) -> Option<&'line Token> {
        self.take_if(|token| token.is_any_keyword(keywords))
    }

    /// Consumes the next token if it is of this kind. Returns whether it did.
    pub(super) fn take_punctuation(&mut self, kind: TokenKind) -> bool {
        self.take_if(|token| token.kind == kind).is_some()
    }

    /// Skips commas and the word "and".
    pub(super) fn skip_separators(&mut self) {
        while self
            .take_if(|token| token.kind == TokenKind::Comma || token.is_any_keyword("and"))
            .is_some()
        {}
    }

    /// Whether the token after the next one is an equals sign, as in `x = v1` or `R=2`.
    pub(super) fn is_assignment(&self) -> bool {
        self.peek(1).is_some_and(|token| token.kind == TokenKind::Equals)
    }

    /// Builds an error at the next token, or at the last token if the line has ended.
    pub(super) fn error(&self, reason: impl Into<String>) -> ExampleError {
        let Some(token) = self.peek(0).or(self.line.tokens.last()) else {
            unreachable!("lines without tokens are rejected before parsing");
        };
        self.line.error(token, reason, self.sample_line)
    }

    /// Like [`Self::error`], but gives the advice for a topic if the rest of the line suggests one.
    fn error_or_advice(&self, reason: &str) -> ExampleError {
        topic_error(self.line, self.tokens).unwrap_or_else(|| self.error(reason))
    }

    /// Reads a name, a key or a value. If the next token is none of these, fails with the message `missing_reason`.
    pub(super) fn take_text(&mut self, missing_reason: &str) -> Result<Token, ExampleError> {
        self.take_if(Token::is_text).cloned().ok_or_else(|| self.error(missing_reason))
    }

    pub(super) fn take_node_name(&mut self) -> Result<Token, ExampleError> {
        self.take_text(text!("The name of a node is missing."))
    }

    pub(super) fn take_key(&mut self) -> Result<Token, ExampleError> {
        let key = self.take_text(text!("The key is missing."))?;
        check_key(self.line, &key)?;
        Ok(key)
    }

    /// Reads an equals sign or the word "to", and then a value.
    pub(super) fn take_value(&mut self) -> Result<Token, ExampleError> {
        if !self.take_punctuation(TokenKind::Equals) && self.take_any_keyword("to").is_none() {
            let reason = text!("A key needs “=” and a value.");
            return Err(
                // If a value seems to follow, suggest the line with `=` inserted before that value.
                match self
                    .peek(0)
                    .filter(|token| token.is_text() && !token.is_any_keyword(RESERVED_WORDS))
                {
                    Some(value) => self.line.error_with_correction(
                        value,
                        reason,
                        &format!("= {}", &self.line.text[value.start..value.end]),
                    ),
                    None => self.error(reason),
                },
            );
        }
        self.take_text(text!("The value is missing. A value with a # needs quotes."))
    }

    /// Reads one or more names, up to the next reserved word or punctuation mark.
    pub(super) fn take_node_names(&mut self) -> Result<Vec<Token>, ExampleError> {
        let mut names = Vec::new();
        while !self.is_assignment()
            && let Some(name) =
                self.take_if(|token| token.is_text() && !token.is_any_keyword(RESERVED_WORDS))
        {
            names.push(name.clone());
            self.skip_separators();
        }
        if names.is_empty() {
            Err(self.error(text!("The name of a node is missing.")))
        } else {
            Ok(names)
        }
    }

    /// Reads a whole number. A very large one becomes `u32::MAX`, so that the caller's error names the real limit.
    pub(super) fn take_number(&mut self) -> Result<Number, ExampleError> {
        let value = self.peek(0).and_then(|token| match token.text.parse::<u32>() {
            Err(error) if *error.kind() == IntErrorKind::PosOverflow => Some(u32::MAX),
            parsed => parsed.ok(),
        });
        match (value, self.take_if(|_| value.is_some())) {
            (Some(value), Some(token)) => Ok(Number { value, token: token.clone() }),
            _ => Err(self.error(text!("A whole number is needed here."))),
        }
    }

    pub(super) fn take_ring_number(&mut self) -> Result<RingNumber, ExampleError> {
        let text = self.peek(0).map(|token| token.text.replace(MINUS_SIGNS, "-"));
        let parsed = text.unwrap_or_default().parse::<i64>().map_err(|error| *error.kind());
        match (parsed, self.take_if(|_| parsed.is_ok())) {
            (Ok(value), Some(token)) => Ok(RingNumber { value, token: token.clone() }),
            (Err(IntErrorKind::PosOverflow | IntErrorKind::NegOverflow), _) => {
                Err(self.error(text!(
                    "A position has 64 bits, so it lies between {least} and {most}. Only the order of positions counts, so you can divide them all by the same number.",
                    least = i64::MIN,
                    most = i64::MAX
                )))
            }
            _ => Err(self.error(text!("A whole number is needed here."))),
        }
    }

    /// Reads a time span with an optional sign, such as `-1min` or `10 seconds`, up to the next comma or "and".
    /// Returns signed microseconds, wrapped in a `Skew`.
    pub(super) fn take_time(&mut self) -> Result<Skew, ExampleError> {
        let token_count = self
            .tokens
            .iter()
            .take_while(|token| token.kind != TokenKind::Comma && !token.is_any_keyword("and"))
            .count();
        let (time_tokens, rest) = self.tokens.split_at(token_count);
        let joined: String = time_tokens.iter().map(|token| token.text.to_lowercase()).collect();
        let joined = joined.replace(MINUS_SIGNS, "-");
        let (number, unit) =
            joined.split_at(joined.find(char::is_alphabetic).unwrap_or(joined.len()));
        // Drop a plural "s", as in "seconds", but keep the units "s", "ms" and "us" intact.
        let unit = match unit.strip_suffix('s').filter(|stem| stem.len() > 1).unwrap_or(unit) {
            "" if number == "0" => "s",
            "millisecond" => "ms",
            "sec" | "second" => "s",
            "minute" => "min",
            "hour" => "h",
            "day" => "d",
            other => other,
        };
        let (unit, factor) = if unit == "week" { ("d", 7) } else { (unit, 1) };
        let time = format!("{number}{unit}")
            .parse::<Skew>()
            .ok()
            .map(|time| Skew(time.0.saturating_mul(factor)))
            .filter(|time| time.0.unsigned_abs() <= MAX_TIME_US);
        let time = time.ok_or_else(|| {
            self.error(text!(
                "A time is a number with one of the units ms, s, min, h and d, and at most 30 days."
            ))
        })?;
        self.tokens = rest;
        Ok(time)
    }

    /// Reads a time span that is not negative.
    pub(super) fn take_duration(&mut self) -> Result<Duration, ExampleError> {
        // Build the error now, while the cursor still points at the time.
        let negative_error = self.error(text!("Time cannot run backwards."));
        u64::try_from(self.take_time()?.0).map(Duration::from_us).map_err(|_| negative_error)
    }

    /// Builds the error for an unexpected next token. `expected` holds the valid keywords, separated by spaces. If the
    /// token looks like a misspelled keyword, the error suggests the correct spelling.
    pub(super) fn unexpected_word_error(&self, expected: &str) -> ExampleError {
        if let Some(error) = self.unsupported_feature_error() {
            return error;
        }
        let reason = text!("This word is not known here.");
        let candidates: Vec<&str> = expected.split_whitespace().collect();
        match self.peek(0).and_then(|token| Some((token, closest_match(&token.text, &candidates)?)))
        {
            Some((token, keyword)) if !token.is_any_keyword(keyword) => {
                self.line.error_with_correction(token, reason, keyword)
            }
            _ => self.error_or_advice(reason),
        }
    }

    /// Returns an error if the rest of the line names a feature that the store lacks, such as transactions.
    pub(super) fn unsupported_feature_error(&self) -> Option<ExampleError> {
        self.tokens.iter().filter(|token| token.kind == TokenKind::Word).find_map(|token| {
            let (reason, sample_line) = unsupported_feature(&token.text)?;
            Some(self.line.error(token, reason, sample_line))
        })
    }

    /// Checks that the line has ended.
    pub(super) fn expect_end(&self) -> Result<(), ExampleError> {
        let (Some(first), Some(last)) = (self.tokens.first(), self.tokens.last()) else {
            return Ok(());
        };
        if let Some(error) = self.unsupported_feature_error() {
            return Err(error);
        }
        let reason =
            text!("The statement ends before this word. Each statement needs a line of its own.");
        if !self.tokens.iter().all(|token| token.is_any_keyword(FILLER_WORDS)) {
            return Err(self.error_or_advice(reason));
        }
        // One token that spans the rest of the line, so that the suggested fix deletes all of it.
        let rest_of_line = Token { end: last.end, ..first.clone() };
        Err(self.line.error_with_correction(&rest_of_line, reason, ""))
    }

    /// Builds the error for a value of several words without quotes, as in `x = hello world`. `value` is the first
    /// word, which has already been read. If no further word can belong to the value, the next token is reported as
    /// unexpected.
    pub(super) fn missing_quotes_error(&self, value: &Token) -> ExampleError {
        if self.is_assignment() && topic_error(self.line, self.tokens).is_none() {
            return self.error(text!("A request has one key. Each write needs a line of its own."));
        }
        let following_tokens = self.tokens.iter().take_while(|token| {
            !token.is_any_keyword(RESERVED_WORDS) || token.is_any_keyword("and")
        });
        let end = following_tokens
            .filter(|token| token.is_text())
            .last()
            .map_or(value.end, |token| token.end);
        let begins_clause =
            self.peek(0).is_some_and(|token| is_keyword(token) && !token.is_any_keyword("and"));
        let follows_comma = self.line.text[value.end..].trim_start().starts_with(',');
        let is_remark = follows_comma && topic_error(self.line, self.tokens).is_some();
        if value.kind == TokenKind::Quoted || end == value.end || begins_clause || is_remark {
            return self.unexpected_word_error("");
        }
        let second_word =
            self.peek(0).filter(|token| token.is_text()).or(self.peek(1)).unwrap_or(value);
        // The error quotes the second word, but the suggested correction replaces the whole value.
        let whole_value = Token { start: value.start, end, ..second_word.clone() };
        let quoted = format!("\"{}\"", &self.line.text[value.start..end]);
        self.line.error_with_correction(
            &whole_value,
            text!("A value of several words needs quotes."),
            &quoted,
        )
    }
}

//! A reader of JSON: events on lines of their own, in an array, or one after the other in any layout.

use std::borrow::Cow;

use super::ReadError;
use crate::Datum;

/// Passes on the events of a text with the lines on which they begin.
pub(super) fn read(
    text: &str,
    mut event: impl FnMut(u32, Datum) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let text = with_plain_spaces(text);
    let mut reader = JsonReader { text: &text, at: 0, line: 1 };
    // The lines of the opening brackets.
    let mut open: Vec<u32> = Vec::new();
    loop {
        reader.skip();
        let line = reader.line;
        match reader.rest().chars().next() {
            None => break,
            Some('[') => {
                reader.advance(1);
                open.push(line);
            }
            Some(']') if open.pop().is_some() => reader.advance(1),
            Some(_) => {
                let datum = reader.datum()?;
                event(line, datum)?;
            }
        }
    }
    match open.pop() {
        None => Ok(()),
        Some(line) => {
            Err(ReadError { line, problem: "the array that begins here is never closed".into() })
        }
    }
}

/// Replaces the no-break spaces with which web pages indent JSON, and similar spaces. Strings stay as they are.
fn with_plain_spaces(text: &str) -> Cow<'_, str> {
    let is_special_space = |character: char| !character.is_ascii() && character.is_whitespace();
    if text.is_ascii() || !text.contains(is_special_space) {
        return Cow::Borrowed(text);
    }
    let mut is_in_string = false;
    let mut is_escaped = false;
    let replace = |character: char| {
        match character {
            '"' if !is_escaped => is_in_string = !is_in_string,
            // A comment line may have an unmatched quotation mark.
            '\n' => is_in_string = false,
            _ => {}
        }
        is_escaped = character == '\\' && !is_escaped;
        if !is_in_string && is_special_space(character) { ' ' } else { character }
    };
    Cow::Owned(text.chars().map(replace).collect())
}

/// Whether a text is JSON, by its first event: its first key is a string with a colon after it.
pub(super) fn is_json(text: &str) -> bool {
    let mut reader = JsonReader { text, at: 0, line: 1 };
    reader.skip();
    while reader.rest().starts_with('[') {
        reader.advance(1);
        reader.skip();
    }
    let Some(inside) = reader.rest().strip_prefix('{').map(str::trim_start) else { return false };
    let Some(key) = inside.strip_prefix('"') else { return inside.starts_with('}') };
    let after = key.split_once('"').map_or("", |(_, after)| after);
    // In EDN, a keyword may follow: `{"type" :invoke}`.
    let is_keyword = |after: &str| after.starts_with(char::is_alphabetic);
    after
        .trim_start()
        .strip_prefix(':')
        .is_some_and(|value| after.starts_with(':') || !is_keyword(value))
}

/// Refuses a text whose first event has names in other quotation marks than those of JSON.
pub(super) fn check_quotes(text: &str) -> Result<(), ReadError> {
    let mut reader = JsonReader { text, at: 0, line: 1 };
    reader.skip();
    let first =
        reader.rest().trim_start_matches(|letter: char| letter == '[' || letter.is_whitespace());
    let problem = match first
        .strip_prefix('{')
        .and_then(|inside| inside.trim_start().chars().next())
    {
        Some('\'') => {
            "this is not JSON, which needs double quotes: in Python, write each event with json.dumps"
        }
        Some('“' | '”' | '„' | '‘') => {
            "this is not JSON: replace the curly quotation marks with straight ones"
        }
        _ => return Ok(()),
    };
    Err(ReadError { line: reader.line, problem: problem.to_owned() })
}

struct JsonReader<'text> {
    text: &'text str,
    at: usize,
    line: u32,
}

impl<'text> JsonReader<'text> {
    fn rest(&self) -> &'text str {
        self.text.get(self.at..).unwrap_or_default()
    }

    fn advance(&mut self, bytes: usize) {
        let end = (self.at + bytes).min(self.text.len());
        self.line += count_lines(&self.text[self.at..end]);
        self.at = end;
    }

    /// Skips whitespace, the commas between events, and comment lines, which some tools write although JSON
    /// has none.
    fn skip(&mut self) {
        loop {
            let rest = self.rest();
            let trimmed = rest.trim_start_matches(|character: char| {
                character.is_whitespace() || character == ','
            });
            self.advance(rest.len() - trimmed.len());
            if !trimmed.starts_with("//") && !trimmed.starts_with("# ") {
                return;
            }
            self.advance(trimmed.find(['\n', '\r']).unwrap_or(trimmed.len()));
        }
    }

    fn datum(&mut self) -> Result<Datum, ReadError> {
        let mut data = serde_json::Deserializer::from_str(self.rest()).into_iter::<Datum>();
        let error = match data.next() {
            Some(Ok(datum)) => {
                let length = data.byte_offset();
                self.advance(length);
                return Ok(datum);
            }
            Some(Err(error)) => error,
            None => return Ok(Datum::Nil),
        };
        if error.is_eof() {
            let problem = "the file ends inside the JSON value that begins here";
            return Err(ReadError { line: self.line, problem: problem.to_owned() });
        }
        // The library counts lines by their line feeds, from the beginning of this datum.
        let feeds = self.rest().split_inclusive('\n').take(error.line().saturating_sub(1));
        let line = self.line + feeds.map(count_lines).sum::<u32>();
        let message = error.to_string();
        let message = message.split(" at line ").next().unwrap_or_default();
        let begins = self.rest().lines().next().unwrap_or_default();
        let problem = if begins.trim_start().starts_with("{:") {
            "this is EDN, but the file begins with JSON".to_owned()
        } else if error.is_data() {
            format!("{message} (column {})", error.column())
        } else {
            format!("this is not JSON: {message} (column {})", error.column())
        };
        Err(ReadError { line, problem })
    }
}

/// Counts the ends of lines: a line feed, a carriage return, or both.
fn count_lines(text: &str) -> u32 {
    let bytes = text.as_bytes();
    let ends = bytes.iter().enumerate().filter(|(index, byte)| match byte {
        b'\n' => true,
        b'\r' => bytes.get(index + 1) != Some(&b'\n'),
        _ => false,
    });
    ends.count() as u32
}

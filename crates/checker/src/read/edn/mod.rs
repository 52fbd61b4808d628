//! A parser for EDN, the Clojure data format in which Jepsen logs the events of a test. It also accepts the extensions
//! that Clojure prints: metadata (`^{...}`), namespaced maps (`#:ns{...}`) and symbolic numbers (`##Inf`).

mod scalar;

use std::collections::{BTreeMap, BTreeSet};

use super::ReadError;
use crate::Datum;

/// The maximum nesting depth. The parser is recursive, so deeper data could overflow the call stack.
const MAX_DEPTH: u32 = 100;

/// Parses a log, and calls `on_event` with the line number and the datum of each event. An event is normally a map. The
/// events may be at the top level, or inside vectors or lists.
pub(super) fn read(
    text: &str,
    mut on_event: impl FnMut(u32, Datum) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let mut reader = EdnReader { text, offset: 0, line: 1 };
    // For each unclosed bracket, the character that will close it and the line on which it was opened.
    let mut open_brackets: Vec<(char, u32)> = Vec::new();
    loop {
        reader.skip_ignored(0)?;
        let line = reader.line;
        match reader.peek() {
            None => break,
            Some(bracket @ ('[' | '(')) => {
                reader.take_char();
                open_brackets.push((closing_bracket(bracket), line));
            }
            Some(bracket @ (']' | ')')) => {
                if open_brackets.pop().is_none_or(|(expected, _)| expected != bracket) {
                    return Err(reader.error(format!("this {bracket} has no opening bracket")));
                }
                reader.take_char();
            }
            // Skip a top-level tag such as `#jepsen.history.Op`, which may apply to one event or to a whole vector of
            // events. `#{`, `#:` and `##` are not tags, but begin a datum.
            Some('#') if !reader.remaining_text()[1..].starts_with(['{', ':', '#']) => {
                reader.read_tag()?;
            }
            Some(_) => {
                let datum = reader.read_datum(0)?;
                on_event(line, datum)?;
            }
        }
    }
    match open_brackets.pop() {
        Some((expected, line)) => {
            let bracket = if expected == ']' { '[' } else { '(' };
            Err(ReadError { line, problem: format!("the {bracket} here is never closed") })
        }
        None => Ok(()),
    }
}

/// Parses the first datum of a text. Returns `None` if the text does not begin with a valid datum.
pub(super) fn parse_first(text: &str) -> Option<Datum> {
    EdnReader { text, offset: 0, line: 1 }.read_datum(0).ok()
}

/// Parses a text that consists of exactly one datum. Returns `None` for any other text.
pub(crate) fn parse_datum(text: &str) -> Option<Datum> {
    let mut reader = EdnReader { text, offset: 0, line: 1 };
    let datum = reader.read_datum(0).ok()?;
    reader.skip_ignored(0).ok()?;
    reader.remaining_text().is_empty().then_some(datum)
}

const fn closing_bracket(bracket: char) -> char {
    match bracket {
        '[' => ']',
        '(' => ')',
        _ => '}',
    }
}

/// Whether a character ends a word, which is an unquoted token such as `:ok` or `42`. A comma is whitespace in EDN.
fn ends_word(character: char) -> bool {
    character.is_whitespace()
        || matches!(character, ',' | ';' | '"' | '(' | ')' | '[' | ']' | '{' | '}')
}

/// A cursor in an EDN text. The `depth` parameter of its methods is the current nesting depth.
struct EdnReader<'text> {
    text: &'text str,
    /// The byte offset of the next character.
    offset: usize,
    line: u32,
}

impl<'text> EdnReader<'text> {
    fn error(&self, problem: impl Into<String>) -> ReadError {
        ReadError { line: self.line, problem: problem.into() }
    }

    fn remaining_text(&self) -> &'text str {
        self.text.get(self.offset..).unwrap_or_default()
    }

    fn peek(&self) -> Option<char> {
        self.remaining_text().chars().next()
    }

    /// Consumes and returns the next character.
    fn take_char(&mut self) -> Option<char> {
        let character = self.peek()?;
        self.offset += character.len_utf8();
        // A line ends with a line feed, a carriage return, or both.
        let ends_line = character == '\n' || character == '\r' && self.peek() != Some('\n');
        self.line += u32::from(ends_line);
        Some(character)
    }

    /// Skips whitespace, comments, and any datum that follows `#_`, which is EDN's way to comment out a datum.
    fn skip_ignored(&mut self, depth: u32) -> Result<(), ReadError> {
        loop {
            match self.peek() {
                Some(character) if character.is_whitespace() || character == ',' => {
                    _ = self.take_char();
                }
                Some(';') => while !matches!(self.take_char(), None | Some('\n' | '\r')) {},
                Some('#') if self.remaining_text().starts_with("#_") => {
                    self.offset += 2;
                    self.read_datum(depth + 1)?;
                }
                _ => return Ok(()),
            }
        }
    }

    fn take_word(&mut self) -> &'text str {
        let rest = self.remaining_text();
        let end = rest.find(ends_word).unwrap_or(rest.len());
        self.offset += end;
        &rest[..end]
    }

    /// Reads a tag, starting at its `#`, and returns its name.
    fn read_tag(&mut self) -> Result<&'text str, ReadError> {
        self.take_char();
        let name = self.take_word();
        if name.starts_with(char::is_alphabetic) {
            return Ok(name);
        }
        Err(self.error(format!("#{name} is not a tag: in EDN, comments begin with ;")))
    }

    /// Reads the next datum. The end of the text is an error.
    fn read_datum(&mut self, depth: u32) -> Result<Datum, ReadError> {
        if depth > MAX_DEPTH {
            return Err(self.error("this value is nested too deeply"));
        }
        self.skip_ignored(depth)?;
        match self.peek() {
            None => Err(self.error("the file ends where a value is expected")),
            Some('"') => Ok(Datum::Text(self.read_string()?)),
            Some('\\') => self.read_character(),
            Some(bracket @ ('[' | '(')) => Ok(Datum::List(self.read_elements(bracket, depth)?)),
            Some('{') => self.read_map(None, depth),
            Some('#') => self.read_hash_form(depth),
            Some('^') => {
                // In `^metadata value`, discard the metadata and return the value.
                self.take_char();
                self.read_datum(depth + 1)?;
                self.read_datum(depth + 1)
            }
            Some(bracket @ (']' | ')' | '}')) => {
                Err(self.error(format!("expected a value, but found {bracket}")))
            }
            Some(_) => match self.take_word() {
                ":" => Err(self.error(
                    "expected a value, but found a colon: if this line is JSON, all other lines \
                     must be JSON too",
                )),
                word => Ok(scalar::parse_word(word)),
            },
        }
    }

    /// Reads a form that begins with `#`: a set, a symbolic number, a namespaced map or a tagged datum.
    fn read_hash_form(&mut self, depth: u32) -> Result<Datum, ReadError> {
        let rest = self.remaining_text();
        if rest.starts_with("#{") {
            let line = self.line;
            // Consume the `#`, so that `read_elements` starts at the brace.
            self.take_char();
            let mut set = BTreeSet::new();
            for datum in self.read_elements('{', depth)? {
                if let Some(datum) = set.replace(datum) {
                    let problem = format!("the set that begins here has {datum} twice");
                    return Err(ReadError { line, problem });
                }
            }
            return Ok(Datum::Set(set));
        }
        if rest.starts_with("##") {
            return match self.take_word() {
                word @ ("##Inf" | "##-Inf" | "##NaN") => Ok(Datum::Word(word.to_owned())),
                word => {
                    Err(self.error(format!("expected ##Inf, ##-Inf or ##NaN, but found {word}")))
                }
            };
        }
        if rest.starts_with("#:") {
            self.offset += "#:".len();
            let namespace = self.take_word();
            self.skip_ignored(depth)?;
            return match self.peek() {
                Some('{') => self.read_map(Some(namespace), depth),
                _ => Err(self.error(format!("#:{namespace} needs a map"))),
            };
        }
        let name = self.read_tag()?.to_owned();
        Ok(Datum::Tagged(name, Box::new(self.read_datum(depth + 1)?)))
    }

    /// Reads a map. If `namespace` is given, it is added to each key that has no namespace: `#:a{:b 1}` means
    /// `{:a/b 1}`.
    fn read_map(&mut self, namespace: Option<&str>, depth: u32) -> Result<Datum, ReadError> {
        let line = self.line;
        let error = |problem| Err(ReadError { line, problem });
        let mut map = BTreeMap::new();
        let mut elements = self.read_elements('{', depth)?.into_iter();
        while let Some(key) = elements.next() {
            let key = match (namespace, &key) {
                (Some(namespace), Datum::Word(word)) => {
                    scalar::in_namespace(namespace, word).map_or(key, Datum::Word)
                }
                _ => key,
            };
            let Some(value) = elements.next() else {
                return error(format!("the map that begins here has no value for {key}"));
            };
            if map.contains_key(&key) {
                return error(format!("the map that begins here has {key} twice"));
            }
            map.insert(key, value);
        }
        Ok(Datum::Map(map))
    }

    /// Reads the elements between an opening bracket and its closing bracket.
    fn read_elements(&mut self, bracket: char, depth: u32) -> Result<Vec<Datum>, ReadError> {
        let line = self.line;
        self.take_char();
        let mut elements = Vec::new();
        loop {
            self.skip_ignored(depth)?;
            match self.peek() {
                None => {
                    let problem = format!("the {bracket} here is never closed");
                    return Err(ReadError { line, problem });
                }
                Some(character) if character == closing_bracket(bracket) => {
                    self.take_char();
                    return Ok(elements);
                }
                Some(_) => elements.push(self.read_datum(depth + 1)?),
            }
        }
    }
}

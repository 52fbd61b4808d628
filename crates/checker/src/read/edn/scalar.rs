//! Parses the scalars of EDN, Clojure's data format: strings, characters, numbers, keywords and symbols.
//!
//! Values that are equal in Clojure are parsed to equal [`Datum`]s. So `7`, `+7`, `7N` and `0x7` are equal, and so are
//! `1/2` and `2/4`. But `7`, `7.0` and `7.0M` are three different values. The suffix `N` marks a big integer, and `M`
//! an exact decimal.
//!
//! `Datum` has no variants for characters or for numbers other than `i64`. Such values are stored in `Datum::Word`, as
//! text in a canonical spelling.

use super::EdnReader;
use crate::Datum;
use crate::read::ReadError;

/// The characters that EDN writes by name.
const NAMED_CHARACTERS: [(&str, char); 6] = [
    ("newline", '\n'),
    ("return", '\r'),
    ("space", ' '),
    ("tab", '\t'),
    ("backspace", '\u{8}'),
    ("formfeed", '\u{c}'),
];

impl EdnReader<'_> {
    /// Reads a string, starting at its opening quote.
    pub(super) fn read_string(&mut self) -> Result<String, ReadError> {
        let line = self.line;
        let unclosed_error =
            || ReadError { line, problem: "the string here is never closed".into() };
        self.take_char();
        let mut text = String::new();
        loop {
            let character = match self.take_char().ok_or_else(unclosed_error)? {
                '"' => return Ok(text),
                '\\' => match self.take_char().ok_or_else(unclosed_error)? {
                    'n' => '\n',
                    't' => '\t',
                    'r' => '\r',
                    'b' => '\u{8}',
                    'f' => '\u{c}',
                    character @ ('"' | '\\') => character,
                    'u' => {
                        self.read_unicode_escape(&mut text)?;
                        continue;
                    }
                    digit @ '0'..='7' => self.read_octal_escape(digit),
                    character => {
                        return Err(
                            self.error(format!("\\{character} is not a valid escape in a string"))
                        );
                    }
                },
                character => character,
            };
            text.push(character);
        }
    }

    /// Reads an octal escape of up to three digits. The caller has already consumed the first digit.
    fn read_octal_escape(&mut self, first_digit: char) -> char {
        let mut code = first_digit.to_digit(8).unwrap_or_default();
        for _ in 0..2 {
            let Some(digit) = self.peek().and_then(|character| character.to_digit(8)) else {
                break;
            };
            self.take_char();
            code = 8 * code + digit;
        }
        char::from_u32(code).unwrap_or_default()
    }

    /// Reads the four hexadecimal digits of a `\u` escape, and the following escape if the two form a surrogate pair.
    /// An unpaired surrogate is not a character, so its escape is kept as literal text.
    fn read_unicode_escape(&mut self, text: &mut String) -> Result<(), ReadError> {
        let first_unit = self.read_code_unit()?;
        // The six characters of the escape that was just read.
        let escape_text =
            self.text.get(self.offset - "\\ud800".len()..self.offset).unwrap_or_default();
        let mut units = vec![first_unit];
        // A surrogate pair is a high surrogate (D800 to DBFF) followed by a low surrogate (DC00 to DFFF).
        if (0xd800..0xdc00).contains(&first_unit) && self.remaining_text().starts_with("\\u") {
            let saved_offset = self.offset;
            self.offset += "\\u".len();
            let second_unit = self.read_code_unit()?;
            if (0xdc00..0xe000).contains(&second_unit) {
                units.push(second_unit);
            } else {
                self.offset = saved_offset;
            }
        }
        for character in char::decode_utf16(units) {
            match character {
                Ok(character) => text.push(character),
                Err(_) => text.push_str(escape_text),
            }
        }
        Ok(())
    }

    /// Reads four hexadecimal digits as a UTF-16 code unit.
    fn read_code_unit(&mut self) -> Result<u16, ReadError> {
        let digits = self
            .remaining_text()
            .get(..4)
            .filter(|digits| digits.chars().all(|character| character.is_ascii_hexdigit()));
        let unit = digits.and_then(|digits| u16::from_str_radix(digits, 16).ok());
        let unit = unit.ok_or_else(|| self.error("\\u needs four hexadecimal digits"))?;
        self.offset += 4;
        Ok(unit)
    }

    /// Reads a character literal, such as `\a`, `\newline`, `\u0061`, `\o141` or `\(`.
    pub(super) fn read_character(&mut self) -> Result<Datum, ReadError> {
        // Skip the backslash. Then take one character unconditionally, because it may be a delimiter, as in `\(`.
        self.take_char();
        let mut name: String = self.take_char().into_iter().collect();
        name += self.take_word();
        let from_code =
            |digits: &str, radix| u32::from_str_radix(digits, radix).ok().and_then(char::from_u32);
        let mut characters = name.chars();
        let character = match (characters.next(), characters.as_str()) {
            (Some(character), "") => Some(character),
            (Some('u'), digits) if digits.len() == 4 => from_code(digits, 16),
            (Some('o'), digits) => from_code(digits, 8),
            _ => NAMED_CHARACTERS
                .iter()
                .find(|(known_name, _)| *known_name == name)
                .map(|(_, character)| *character),
        };
        let character =
            character.ok_or_else(|| self.error(format!("\\{name} is not a character name")))?;
        let named_entry =
            NAMED_CHARACTERS.iter().find(|(_, named_character)| *named_character == character);
        Ok(Datum::Word(
            named_entry.map_or_else(|| format!("\\{character}"), |(name, _)| format!("\\{name}")),
        ))
    }
}

/// Parses a word, which is an unquoted token: `nil`, a boolean, a number, a keyword or a symbol.
pub(super) fn parse_word(word: &str) -> Datum {
    match word {
        "nil" => Datum::Nil,
        "true" => Datum::Bool(true),
        "false" => Datum::Bool(false),
        _ => parse_number(word).unwrap_or_else(|| Datum::Word(word.to_owned())),
    }
}

/// Adds a namespace to a keyword or symbol: in the namespace `ns`, `:a` becomes `:ns/a`. Returns `None` if the word
/// already has a namespace. As in Clojure, the prefix `_/` means "no namespace", so `:_/a` becomes `:a`.
pub(super) fn in_namespace(namespace: &str, word: &str) -> Option<String> {
    let (colon, name) = word.strip_prefix(':').map_or(("", word), |name| (":", name));
    match name.split_once('/') {
        Some(("_", name)) => Some(format!("{colon}{name}")),
        Some(_) => None,
        None => Some(format!("{colon}{}/{name}", namespace.trim_start_matches(':'))),
    }
}

/// Parses a number, or returns `None` if the word is not a number.
fn parse_number(word: &str) -> Option<Datum> {
    let unsigned = word.trim_prefix(['+', '-']);
    if !unsigned.starts_with(|character: char| character.is_ascii_digit()) {
        return None;
    }
    let sign = if word.starts_with('-') { "-" } else { "" };
    if let Some((numerator, denominator)) = unsigned.split_once('/') {
        let ratio = (format!("{sign}{numerator}").parse().ok()?, denominator.parse().ok()?);
        return reduce_ratio(ratio.0, ratio.1);
    }
    let integer = unsigned.trim_suffix('N');
    // A decimal integer. With a leading zero it would be octal, which `split_radix` handles.
    if integer.chars().all(|character| character.is_ascii_digit())
        && (integer == "0" || !integer.starts_with('0'))
    {
        let text = format!("{sign}{integer}");
        return Some(text.parse().map_or_else(|_| Datum::Word(text), Datum::Int));
    }
    if let Some((radix, digits)) = split_radix(integer) {
        return i64::from_str_radix(&format!("{sign}{digits}"), radix).ok().map(Datum::Int);
    }
    if let Some(decimal) = unsigned.strip_suffix('M') {
        // Check that this is a number, and drop trailing zeros after the point, so that `7.50M` equals `7.5M`.
        decimal.parse::<f64>().ok()?;
        let may_trim_zeros = decimal.contains('.') && !decimal.contains(['e', 'E']);
        let decimal = if may_trim_zeros { decimal.trim_end_matches('0') } else { decimal };
        return Some(Datum::Word(format!("{sign}{}M", decimal.trim_end_matches('.'))));
    }
    // Normalise a float by printing it again, so that 1e3 equals 1000.0.
    let float: f64 = format!("{sign}{unsigned}").parse().ok()?;
    Some(Datum::Word(format!("{float:?}")))
}

/// Splits a non-decimal integer, such as `0x1f`, `017` or `2r101`, into its radix and its digits.
fn split_radix(word: &str) -> Option<(u32, &str)> {
    if let Some(digits) = word.strip_prefix("0x").or_else(|| word.strip_prefix("0X")) {
        return Some((16, digits));
    }
    if let Some((radix, digits)) = word.split_once(['r', 'R']) {
        let radix = radix.parse().ok().filter(|radix| (2..=36).contains(radix))?;
        return Some((radix, digits));
    }
    let digits = word.strip_prefix('0')?;
    digits.chars().all(|character| character.is_digit(8)).then_some((8, digits))
}

/// Reduces a ratio to lowest terms. Returns `None` if the denominator is not positive.
fn reduce_ratio(numerator: i64, denominator: i64) -> Option<Datum> {
    let mut divisor = numerator.unsigned_abs();
    let mut remainder = denominator.unsigned_abs();
    // Euclid's algorithm leaves the greatest common divisor in `divisor`.
    while remainder != 0 {
        (divisor, remainder) = (remainder, divisor % remainder);
    }
    let divisor = i64::try_from(divisor).ok().filter(|_| denominator > 0)?;
    let numerator = numerator / divisor;
    let denominator = denominator / divisor;
    Some(if denominator == 1 {
        Datum::Int(numerator)
    } else {
        Datum::Word(format!("{numerator}/{denominator}"))
    })
}

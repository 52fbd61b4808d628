//! A writer of YAML with comments.

use std::fmt::Write as _;

/// The maximum width of a comment line, in characters.
const COMMENT_WIDTH: usize = 100;

/// A value of a YAML document.
#[derive(Clone, Debug)]
pub(super) enum Yaml {
    /// A string, which is quoted if necessary.
    Text(String),
    /// A number, a boolean, or another value that is written without quotes.
    Plain(String),
    /// A block of several lines. It must not begin with a space or an empty line.
    Block(String),
    List(Vec<Self>),
    /// Keys with their values. The keys need no quotes.
    Map(Vec<(&'static str, Self)>),
    /// A value with a comment above it.
    Commented(String, Box<Self>),
}

impl Yaml {
    /// Creates a string value.
    pub(super) fn text(text: impl Into<String>) -> Self {
        Self::Text(text.into())
    }

    /// Adds a comment above the value, which must not be the first value of a map in a list.
    pub(super) fn with_comment(self, comment: impl Into<String>) -> Self {
        Self::Commented(comment.into(), Box::new(self))
    }

    /// Writes a document, which must be a map.
    pub(super) fn document(&self) -> String {
        let mut out = String::new();
        self.write_entries(0, &mut out);
        out
    }

    /// Writes the entries of a map.
    fn write_entries(&self, indent: usize, out: &mut String) {
        if let Self::Map(entries) = self {
            entries
                .iter()
                .for_each(|(key, value)| value.write_value(indent, &format!("{key}:"), out));
        }
    }

    /// Writes a value after `prefix`, which is its key or the dash of its list item.
    fn write_value(&self, indent: usize, prefix: &str, out: &mut String) {
        if let Self::Commented(text, value) = self {
            out.push_str(&comment(indent, text));
            return value.write_value(indent, prefix, out);
        }
        // Writing to a string can't fail.
        let _ = write!(out, "{:indent$}{prefix}", "");
        match self {
            Self::Text(text) => _ = writeln!(out, " {}", scalar(text)),
            Self::Plain(text) => _ = writeln!(out, " {text}"),
            Self::Block(text) => {
                out.push_str(" |-\n");
                text.lines().for_each(|line| _ = writeln!(out, "{:indent$}  {line}", ""));
            }
            Self::List(items) if items.is_empty() => out.push_str(" []\n"),
            Self::Map(entries) if entries.is_empty() => out.push_str(" {}\n"),
            Self::List(items) => {
                out.push('\n');
                items.iter().for_each(|item| item.write_value(indent + 2, "-", out));
            }
            Self::Map(_) if prefix == "-" => {
                let mut entries = String::new();
                self.write_entries(indent + 2, &mut entries);
                // The first entry is on the line of the dash.
                out.push_str(&entries[indent + 1..]);
            }
            Self::Map(_) => {
                out.push('\n');
                self.write_entries(indent + 2, out);
            }
            Self::Commented(..) => {}
        }
    }
}

/// Formats a comment, and wraps its long lines. A line that begins with a space is a table row, and is not wrapped.
pub(super) fn comment(indent: usize, text: &str) -> String {
    let mut out = String::new();
    let mut write_line = |text: &str| {
        let text: String = text
            .chars()
            .map(|character| if needs_escape(character) { ' ' } else { character })
            .collect();
        let space = if text.is_empty() { "" } else { " " };
        // Writing to a string can't fail.
        let _ = writeln!(out, "{:indent$}#{space}{}", "", text.trim_end());
    };
    for paragraph in text.split('\n') {
        if paragraph.starts_with(' ') {
            write_line(paragraph);
            continue;
        }
        let mut current_line = String::new();
        for word in paragraph.split_whitespace() {
            let length = current_line.chars().count() + 1 + word.chars().count();
            if !current_line.is_empty() && indent + 2 + length > COMMENT_WIDTH {
                write_line(&current_line);
                current_line.clear();
            }
            if !current_line.is_empty() {
                current_line.push(' ');
            }
            current_line.push_str(word);
        }
        write_line(&current_line);
    }
    out
}

/// Formats a string as a scalar. It is left unquoted only if no parser could mistake it for another type. Single quotes
/// are used for text with double quotes or backslashes, unless a character needs an escape.
fn scalar(text: &str) -> String {
    const KEYWORDS: [&str; 9] = ["true", "false", "null", "yes", "no", "on", "off", "y", "n"];
    let is_plain = text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(|character| {
            character.is_ascii_alphanumeric() || " _-./%,;:()".contains(character)
        })
        && !text.ends_with([' ', ':'])
        && !text.contains(": ")
        && !KEYWORDS.contains(&text.to_ascii_lowercase().as_str());
    if is_plain {
        return text.to_owned();
    }
    if text.contains(['"', '\\']) && !text.chars().any(needs_escape) {
        return format!("'{}'", text.replace('\'', "''"));
    }
    let mut quoted = String::from('"');
    for character in text.chars() {
        match character {
            '"' | '\\' => quoted.extend(['\\', character]),
            '\n' => quoted.push_str("\\n"),
            // Writing to a string can't fail.
            _ if needs_escape(character) => _ = write!(quoted, "\\u{:04x}", u32::from(character)),
            _ => quoted.push(character),
        }
    }
    quoted.push('"');
    quoted
}

/// Whether YAML forbids this character, or some parsers treat it as a line break.
const fn needs_escape(character: char) -> bool {
    matches!(
        character,
        '\0'..='\x1f' | '\x7f'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_document_has_nested_maps_lists_and_comments() {
        let rule = Yaml::Map(vec![
            ("record", Yaml::text("a:b")),
            ("expr", Yaml::Block("sum(\n  a)".to_owned())),
            ("labels", Yaml::Map(vec![("severity", Yaml::text("page"))])),
        ]);
        let group = Yaml::Map(vec![
            ("name", Yaml::text("one")),
            ("limit", Yaml::Plain("3".to_owned())),
            ("rules", Yaml::List(vec![rule.with_comment("Why.\n\n  a  table"), Yaml::text("no")])),
            ("none", Yaml::List(Vec::new())),
        ]);
        let document = Yaml::Map(vec![("groups", Yaml::List(vec![group]))]).document();
        let expected = "groups:\n  - name: one\n    limit: 3\n    rules:\n      # Why.\n      #\n      #   a  table\n      \
                        - record: a:b\n        expr: |-\n          sum(\n            a)\n        labels:\n          \
                        severity: page\n      - \"no\"\n    none: []\n";
        assert_eq!(document, expected);
    }

    #[test]
    fn what_could_be_something_else_is_quoted() {
        for plain in ["page", "A partition", "more than 5% (of all; or so)", "a:b:c"] {
            assert_eq!(scalar(plain), plain);
        }
        for (text, quoted) in [
            ("", r#""""#),
            ("Yes", r#""Yes""#),
            ("1e3", r#""1e3""#),
            ("a: b", r#""a: b""#),
            ("a:", r#""a:""#),
            ("a #b", r#""a #b""#),
            (r#"it's "b\c""#, r#"'it''s "b\c"'"#),
            ("trailing ", r#""trailing ""#),
            ("say \"x\\y\"\n", r#""say \"x\\y\"\n""#),
            ("\u{85}\u{2028}ü", r#""\u0085\u2028ü""#),
        ] {
            assert_eq!(scalar(text), quoted);
        }
    }

    #[test]
    fn a_comment_never_ends_before_its_text_does() {
        let long = comment(4, &"many words ".repeat(30));
        assert!(
            long.lines()
                .all(|line| line.starts_with("    # many") || line.starts_with("    # words"))
        );
        assert!(long.lines().all(|line| line.len() <= COMMENT_WIDTH));
        assert_eq!(comment(0, "a\rgroups: []\u{2028}b"), "# a groups: [] b\n");
    }
}

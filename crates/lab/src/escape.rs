//! Keeps the text of a user from being read as a formula or as markup.

/// Escapes text for a CSV cell. Text that begins like a formula gets a leading apostrophe, because a spreadsheet would
/// otherwise evaluate it. A signed number, with or without a unit, stays unchanged.
pub fn spreadsheet_text(text: &str) -> String {
    // Strip a unit, so that `-5ms` is recognised as the number -5.
    let number = text.trim_end_matches(char::is_alphabetic);
    let is_formula =
        text.trim_start().starts_with(['=', '+', '-', '@']) || text.starts_with(['\t', '\r']);
    if is_formula && number.parse::<f64>().is_err() { format!("'{text}") } else { text.to_owned() }
}

/// Returns a text in which no character has a meaning in HTML, XML or SVG, for elements and for quoted attributes.
pub fn escaped(text: &str) -> String {
    let text: String = text.chars().map(printable).collect();
    html_escape::encode_quoted_attribute(&text).into_owned()
}

/// Replaces a line break or a tab with a space, and a character that XML forbids with the replacement character.
pub const fn printable(letter: char) -> char {
    match letter {
        '\t' | '\n' | '\r' => ' ',
        '\0'..='\u{1f}' | '\u{7f}'..='\u{9f}' | '\u{fffe}' | '\u{ffff}' => '\u{fffd}',
        _ => letter,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn text_is_escaped_for_xml() {
        assert_eq!(escaped("a<b & \"c\"\u{7}>"), "a&lt;b &amp; &quot;c&quot;\u{fffd}&gt;");
    }

    proptest! {
        #[test]
        fn markup_is_read_back_as_the_same_text(text in "[ -~äß\u{202e}<>&'\"]*") {
            let escaped = escaped(&text);
            prop_assert!(!escaped.contains(['<', '>', '"', '\'']));
            let read = escaped.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"");
            prop_assert_eq!(read.replace("&#x27;", "'").replace("&amp;", "&"), text);
        }
    }
}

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

/// Escapes a text for XML or HTML, and replaces control characters by spaces: XML can't represent most of them.
pub fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            letter if letter.is_control() => escaped.push(' '),
            letter => escaped.push(letter),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_escaped_for_xml() {
        assert_eq!(escaped("a<b & \"c\"\u{7}>"), "a&lt;b &amp; &quot;c&quot; &gt;");
    }
}

//! Escapes users' text in Markdown, so that a key, a value or a title is never interpreted as markup.

use ringside_lab::escape::printable;

/// Escapes a text for Markdown, as one line that is safe in a paragraph and in a table cell. URLs do not become links,
/// and `@` mentions notify nobody.
pub fn markdown(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    let mut letters = text.chars().map(printable).peekable();
    while let Some(letter) = letters.next() {
        let ends_word = letters.peek().is_none_or(|next| next.is_whitespace());
        let begins_block = match letter {
            '-' | '+' => escaped.is_empty() && (ends_word || letters.peek() == Some(&'-')),
            '.' | ')' => ends_word && escaped.bytes().all(|byte| byte.is_ascii_digit()),
            _ => false,
        };
        let is_url = match letter {
            ':' => !ends_word,
            '.' => escaped.to_ascii_lowercase().ends_with("www"),
            _ => false,
        };
        if begins_block || is_url || r"\`*_{}[]<>#|~$!&".contains(letter) {
            escaped.push('\\');
        }
        escaped.push(letter);
        if letter == '@' {
            // A backslash does not stop sites such as GitHub from turning a mention into a link.
            escaped.push_str("<!-- -->");
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn plain_sentences_stay_as_they_are_in_markdown() {
        let text = "Client 2's read: stale by 1 write, 4.2 ms (of 12.5%); R + W is 2 = N - 1.";
        assert_eq!(markdown(text), text);
    }

    #[test]
    fn markdown_has_no_markup_links_or_mentions() {
        for (text, expected) in [
            ("a|b", r"a\|b"),
            ("<script>", r"\<script\>"),
            ("![x](http://a.example)", r"\!\[x\](http\://a.example)"),
            ("www.a.example", r"www\.a.example"),
            ("bob@a.example", "bob@<!-- -->a.example"),
            ("- no list", r"\- no list"),
            ("--- no line", r"\--- no line"),
            ("-12.5%", "-12.5%"),
            ("1. no list", r"1\. no list"),
            ("two\n\n# lines", r"two  \# lines"),
            ("&lt;", r"\&lt;"),
        ] {
            assert_eq!(markdown(text), expected);
        }
    }

    proptest! {
        #[test]
        fn each_character_with_a_meaning_has_a_backslash(text: String) {
            let escaped = markdown(&text).replace("<!-- -->", "");
            let mut letters = escaped.chars();
            while let Some(letter) = letters.next() {
                if letter == '\\' {
                    letters.next();
                } else {
                    prop_assert!(!letter.is_control() && !"`*_[]<>#|~&".contains(letter), "{}", escaped);
                }
            }
        }
    }
}

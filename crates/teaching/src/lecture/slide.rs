//! The text of a slide: Markdown with headings, lists, emphasis, code and tables. HTML, links and images stay text.

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd, html};

/// The parser sees these in place of `<` and `[`, so that it finds no HTML, link or image. Unicode reserves them for such use.
const ANGLE: &str = "\u{fdd0}";
const BRACKET: &str = "\u{fdd1}";

fn masked(markdown: &str) -> String {
    markdown.replace('<', ANGLE).replace('[', BRACKET)
}

/// Returns a slide as HTML. Its first heading gets the level `top_level`, and smaller headings the next one.
pub fn slide_html(markdown: &str, top_level: usize) -> String {
    let mut first = None;
    let mut fitted = |level: HeadingLevel| {
        let is_smaller = level > *first.get_or_insert(level);
        HeadingLevel::try_from(top_level + usize::from(is_smaller)).unwrap_or(HeadingLevel::H6)
    };
    let source = masked(markdown);
    let events = Parser::new_ext(&source, Options::ENABLE_TABLES).map(|event| match event {
        Event::SoftBreak => Event::HardBreak,
        Event::Start(Tag::Heading { level, id, classes, attrs }) => {
            Event::Start(Tag::Heading { level: fitted(level), id, classes, attrs })
        }
        Event::End(TagEnd::Heading(level)) => Event::End(TagEnd::Heading(fitted(level))),
        other => other,
    });
    let mut page = String::new();
    html::push_html(&mut page, events);
    // A style sheet keeps the spaces within a line, and would take this line end for a second break.
    page.replace("<br />\n", "<br>").replace(ANGLE, "&lt;").replace(BRACKET, "[")
}

/// Returns a slide's first line as plain text.
pub fn slide_title(markdown: &str) -> String {
    let source = masked(markdown.trim_start().lines().next().unwrap_or_default());
    let mut title = String::new();
    for event in Parser::new(&source) {
        if let Event::Text(text) | Event::Code(text) = event {
            title.push_str(&text);
        }
    }
    title.replace(ANGLE, "<").replace(BRACKET, "[")
}

/// Returns Markdown that shows every character of a plain text.
pub(super) fn from_plain_text(text: &str) -> String {
    text.split('\n').map(escaped_line).collect::<Vec<_>>().join("\n")
}

fn escaped_line(line: &str) -> String {
    let words = line.trim_start_matches([' ', '\t']);
    // Markdown drops an indentation, or takes it for code.
    let mut escaped = "\u{a0}".repeat(line.len() - words.len());
    let number_length =
        words.len() - words.trim_start_matches(|digit: char| digit.is_ascii_digit()).len();
    for (index, character) in words.char_indices() {
        let is_marker = match character {
            '\\' | '*' | '_' | '`' | '&' | '|' => true,
            '#' | '>' | '-' | '+' | '=' | '~' | ':' => index == 0,
            '.' | ')' => index > 0 && index == number_length,
            _ => false,
        };
        escaped.extend(is_marker.then_some('\\'));
        escaped.push(character);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slide_has_headings_lists_emphasis_code_and_tables() {
        let markdown = "## Goals\n- **fast**\n- `a < b`\n\n### More\none\ntwo\n\nN|R\n-|-\n3|2";
        let page = slide_html(markdown, 2);
        for part in [
            "<h2>Goals</h2>",
            "<li><strong>fast</strong></li>",
            "<code>a &lt; b</code>",
            "<h3>More</h3>",
            "one<br>two",
            "<td>3</td>",
        ] {
            assert!(page.contains(part), "{page}");
        }
        assert_eq!(slide_title(markdown), "Goals");
    }

    #[test]
    fn html_links_and_images_stay_text() {
        for text in ["<script>x</script>", "[a](b)", "![a](b)", "[a]: b", "<https://example.org>"] {
            let shown = text.replace('<', "&lt;").replace('>', "&gt;");
            assert_eq!(slide_html(text, 2), format!("<p>{shown}</p>\n"));
        }
    }

    #[cfg(not(target_arch = "wasm32"))]
    proptest::proptest! {
        #[test]
        fn a_plain_text_shows_as_it_was_typed(
            lines in proptest::collection::vec(r"( {0,5}[-#>+=~:*_`&|\\<\[\]().!;12aä]{1,3}){1,4}", 1..5),
        ) {
            let page = slide_html(&from_plain_text(&lines.join("\n")), 2).replace('\u{a0}', " ");
            let escape = |line: &String| line.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
            let shown: Vec<String> = lines.iter().map(escape).collect();
            proptest::prop_assert_eq!(page, format!("<p>{}</p>\n", shown.join("<br>")));
        }
    }
}

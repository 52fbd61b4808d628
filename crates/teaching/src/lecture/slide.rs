//! The text of a slide: Markdown with headings, lists, emphasis, code and tables. Everything else shows as it was typed,
//! except HTML comments, which are speaker notes.

use std::ops::Range;

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd, html};

fn parser(markdown: &str) -> Parser<'_> {
    Parser::new_ext(markdown, Options::ENABLE_TABLES)
}

/// Removes the HTML comments outside code.
pub(super) fn without_notes(markdown: &str) -> String {
    let code: Vec<Range<usize>> = parser(markdown)
        .into_offset_iter()
        .filter(|(event, _)| matches!(event, Event::Code(_) | Event::Start(Tag::CodeBlock(_))))
        .map(|(_, range)| range)
        .collect();
    let mut kept = String::new();
    let mut end = 0;
    for (start, _) in markdown.match_indices("<!--") {
        let is_text =
            markdown[..start].ends_with('\\') || code.iter().any(|range| range.contains(&start));
        let Some(length) = markdown[start..].find("-->").filter(|_| start >= end && !is_text)
        else {
            continue;
        };
        kept.push_str(&markdown[end..start]);
        end = start + length + "-->".len();
        // A comment on lines of its own leaves no empty line.
        let begins_line = kept.is_empty() || kept.ends_with('\n');
        end += usize::from(begins_line && markdown[end..].starts_with('\n'));
    }
    kept + &markdown[end..]
}

/// Returns a slide's Markdown without its notes, and with a backslash before all markup that a slide shows as text.
fn shown_source(markdown: &str) -> String {
    let mut source = without_notes(markdown);
    // Escaping one construct can uncover another, such as a link within HTML.
    loop {
        let mut offsets = unwanted_markup(&source);
        if offsets.is_empty() {
            return source;
        }
        ringside_sorted::sort_few(&mut offsets);
        offsets.dedup();
        offsets.into_iter().rev().for_each(|offset| source.insert(offset, '\\'));
    }
}

/// Lists the offsets of the characters that begin HTML, a link, an image, a link definition or a quotation, and of
/// asterisks that multiply.
fn unwanted_markup(source: &str) -> Vec<usize> {
    let first = |range: &Range<usize>, markers: &[char]| {
        Some(range.start + source[range.clone()].find(markers)?)
    };
    // Chinese and Japanese have no spaces around an emphasis.
    let is_operand = |letter: char| letter.is_alphanumeric() && letter < '\u{2e80}';
    let follows_operand =
        |at: usize| source[..at].ends_with(|letter| is_operand(letter) || letter == ')');
    let events = parser(source).into_offset_iter();
    let definitions = events.reference_definitions().iter();
    let mut offsets: Vec<usize> =
        definitions.filter_map(|(_, link)| first(&link.span, &['['])).collect();
    for (event, range) in events {
        let is_product = source[range.start..].starts_with('*') && follows_operand(range.start);
        match event {
            Event::Start(Tag::HtmlBlock | Tag::Link { .. } | Tag::Image { .. })
            | Event::InlineHtml(_) => {
                offsets.extend(first(&range, &['<', '[']));
            }
            Event::Start(Tag::BlockQuote(_)) => offsets.extend(first(&range, &['>'])),
            Event::Start(Tag::Emphasis) if is_product => offsets.push(range.start),
            Event::Start(Tag::Emphasis)
                if source[..range.end].ends_with('*')
                    && source[range.end..].starts_with(is_operand) =>
            {
                offsets.push(range.end - 1);
            }
            Event::Start(Tag::Strong) if is_product => {
                offsets.extend([range.start, range.start + 1]);
            }
            _ => {}
        }
    }
    offsets
}

/// Returns a slide as HTML. Its first heading gets the level `top_level`, and smaller headings the next one.
pub fn slide_html(markdown: &str, top_level: usize) -> String {
    let mut first = None;
    let mut fitted = |level: HeadingLevel| {
        let is_smaller = level > *first.get_or_insert(level);
        HeadingLevel::try_from(top_level + usize::from(is_smaller)).unwrap_or(HeadingLevel::H6)
    };
    let source = shown_source(markdown);
    let events = parser(&source).map(|event| match event {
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
    page.replace("<br />\n", "<br>")
}

/// Returns a slide's first line as plain text.
pub fn slide_title(markdown: &str) -> String {
    let source = shown_source(markdown);
    let mut title = String::new();
    for event in parser(source.trim_start().lines().next().unwrap_or_default()) {
        if let Event::Text(text) | Event::Code(text) = event {
            title.push_str(&text);
        }
    }
    title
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
            '\\' | '*' | '_' | '`' | '&' | '|' | '<' | '[' => true,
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
    fn html_links_images_products_and_comparisons_stay_text() {
        for text in [
            "<script>x</script>",
            "<div>\n<b>[a](b)</b>\n</div>",
            "[a](b)",
            "![a](b)",
            "[a]: b",
            "[A:2]: newer\n[A:2]: older\n[A:2]",
            "<https://example.org>",
            "2*3*4 = 24, N*R and W*2",
            "(N-1)*R and W*(N-1)",
            "2**3 and 4**5",
            "> 50% of the nodes\n>> all",
            "<!-- never closed",
        ] {
            let shown = text.replace('<', "&lt;").replace('>', "&gt;").replace('\n', "<br>");
            assert_eq!(slide_html(text, 2), format!("<p>{shown}</p>\n"));
        }
    }

    #[test]
    fn escapes_and_emphasis_work_beside_brackets() {
        for (typed, shown) in [
            (r"\[Sx, 2\]", "[Sx, 2]"),
            (r"R + W \<= N", "R + W &lt;= N"),
            ("_VC_[i]", "<em>VC</em>[i]"),
            ("_W_<_N_", "<em>W</em>&lt;<em>N</em>"),
            ("**Sloppy quorum:**[1]", "<strong>Sloppy quorum:</strong>[1]"),
            (
                "*fast*, **R**ead, `a*b*c`",
                "<em>fast</em>, <strong>R</strong>ead, <code>a*b*c</code>",
            ),
            ("这是*重点*内容", "这是<em>重点</em>内容"),
        ] {
            assert_eq!(slide_html(typed, 2), format!("<p>{shown}</p>\n"));
        }
    }

    #[test]
    fn comments_are_speaker_notes() {
        let slide =
            "<!-- ask\n\nfirst -->\n# Goals<!-- slowly -->\none\n<!-- joke -->\n`<!-- code -->`";
        assert_eq!(without_notes(slide), "# Goals\none\n`<!-- code -->`");
        assert_eq!(slide_title(slide), "Goals");
        assert!(!slide_html(slide, 2).contains("joke"));
        let plain = from_plain_text("<!-- kept -->");
        assert_eq!(slide_html(&plain, 2), "<p>&lt;!-- kept --&gt;</p>\n");
    }

    #[cfg(not(target_arch = "wasm32"))]
    proptest::proptest! {
        #[test]
        fn no_slide_has_a_link_or_html_of_its_own(slide in r"([-<>\[\]()!:*\\`\n a|]|<a>|<!--|-->|\]\(b\)){0,30}") {
            let page = slide_html(&slide, 2);
            proptest::prop_assert!(!["<a", "<img", "<blockquote", "<!--"].iter().any(|tag| page.contains(tag)), "{page}");
        }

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

//! One Markdown file as HTML, and its text for the search.

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd, html};

use super::links::Links;
use super::{escaped, examples};
use crate::markdown::{anchor_of, resolve};

#[derive(Default)]
pub(super) struct Page {
    pub(super) html: String,
    pub(super) sections: Vec<Section>,
    /// Whether the present text is inside `<details>`, which hides an answer from readers and from the search.
    is_folded: bool,
}

/// A heading, and the text up to the next heading.
pub(super) struct Section {
    pub(super) heading: String,
    pub(super) anchor: String,
    pub(super) text: String,
}

impl Page {
    pub(super) fn render(markdown: &str, links: &Links<'_>) -> Self {
        let mut page = Self::default();
        let mut events = Parser::new_ext(markdown, Options::ENABLE_TABLES);
        let mut output = Vec::new();
        let mut is_in_examples = false;
        let raw = |html: String| Event::Html(html.into());
        while let Some(event) = events.next() {
            let mut up_to = |end: TagEnd| -> Vec<Event<'_>> {
                events.by_ref().take_while(|event| *event != Event::End(end)).collect()
            };
            page.add_text(text_of(&event));
            match event {
                Event::Start(Tag::Heading { level, .. }) => {
                    let heading: String =
                        up_to(TagEnd::Heading(level)).iter().map(text_of).collect();
                    let anchor = page.begin_section(&heading);
                    output.push(raw(format!(
                        "<{level} id=\"{anchor}\">{}</{level}>\n",
                        escaped(&heading)
                    )));
                }
                Event::Start(Tag::CodeBlock(kind)) => {
                    let code: String = up_to(TagEnd::CodeBlock).iter().map(text_of).collect();
                    let info = if let CodeBlockKind::Fenced(info) = &kind { info } else { "" };
                    page.add_text(&code);
                    output.push(raw(examples::block(info, &code, links)));
                }
                Event::Start(Tag::Link { dest_url, .. }) => {
                    let label = up_to(TagEnd::Link);
                    label.iter().for_each(|event| page.add_text(text_of(event)));
                    output.push(raw(link(label, &dest_url, links)));
                }
                Event::Code(code) if is_in_examples => {
                    output.push(raw(examples::inline(&code, links)));
                }
                Event::Html(html) if html.trim() == examples::TABLE_MARK => is_in_examples = true,
                Event::Html(html) | Event::InlineHtml(html) => {
                    page.is_folded = (page.is_folded || html.contains("<details>"))
                        && !html.contains("</details>");
                    output.push(raw(adapt_html(&html, links)));
                }
                // A wide table scrolls, also by keyboard.
                Event::Start(Tag::Table(_)) => {
                    output.extend([raw("<div class=\"table\" tabindex=\"0\">".to_owned()), event]);
                }
                Event::End(TagEnd::Table) => {
                    is_in_examples = false;
                    output.extend([event, raw("</div>".to_owned())]);
                }
                _ => output.push(event),
            }
        }
        html::push_html(&mut page.html, output.into_iter());
        page.html = align_by_classes(&page.html).replace("<th></th>", "<td></td>");
        page
    }

    pub(super) fn title(&self) -> &str {
        self.sections.first().map_or("", |section| &section.heading)
    }

    /// Begins a section, and returns its anchor.
    fn begin_section(&mut self, heading: &str) -> String {
        let anchor = match self.sections.iter().filter(|section| section.heading == heading).count()
        {
            0 => anchor_of(heading),
            earlier => format!("{}-{earlier}", anchor_of(heading)),
        };
        self.sections.push(Section {
            heading: heading.to_owned(),
            anchor: anchor.clone(),
            text: String::new(),
        });
        anchor
    }

    fn add_text(&mut self, text: &str) {
        if let Some(section) = self.sections.last_mut().filter(|_| !self.is_folded) {
            section.text.push_str(text);
        }
    }
}

/// Replaces the `style` attributes that align a table's cells, because the manual's security policy blocks them.
fn align_by_classes(html: &str) -> String {
    html.replace("<th style=\"text-align: ", "<th class=\"align-")
        .replace("<td style=\"text-align: ", "<td class=\"align-")
}

fn text_of<'event>(event: &'event Event<'_>) -> &'event str {
    match event {
        Event::Text(text) | Event::Code(text) => text,
        Event::SoftBreak
        | Event::InlineHtml(_)
        | Event::End(TagEnd::Paragraph | TagEnd::Item | TagEnd::TableCell) => " ",
        _ => "",
    }
}

/// Renders a link. A file without an address is only named.
fn link(label: Vec<Event<'_>>, target: &str, links: &Links<'_>) -> String {
    let mut words = String::new();
    html::push_html(&mut words, label.into_iter());
    let path =
        escaped(&resolve(links.page, target.split('#').next().unwrap_or(target))).into_owned();
    match links.address_of(target) {
        Some(address) => format!("<a href=\"{}\">{words}</a>", escaped(&address)),
        None if words.contains(&path) => words,
        None => format!("{words} (<code>{path}</code> in the source)"),
    }
}

/// Gives a picture its address in the site, and fills in the address of the source.
fn adapt_html(html: &str, links: &Links<'_>) -> String {
    if let Some(source) = links.source.filter(|_| html.trim() == "<!-- source -->").map(escaped) {
        return format!(
            "<p><a href=\"{source}\">Read the source</a>, or <a href=\"{source}/issues\">report a bug</a>.</p>"
        );
    }
    let picture = html.strip_prefix("<img src=\"").and_then(|rest| rest.split_once('"'));
    let picture = picture.and_then(|(target, rest)| {
        Some(format!("<img src=\"{}\"{rest}", links.address_of(target)?))
    });
    picture.unwrap_or_else(|| html.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINKS: Links<'_> = Links { page: "docs/a.md", source: None };

    #[test]
    fn a_folded_answer_is_left_out_of_the_search() {
        let page = Page::render(
            "# A\n\nask\n\n<details><summary>Answer</summary>\n\nsecret\n\n</details>\n\nnext",
            &LINKS,
        );
        assert_eq!(page.sections[0].text, "ask next ");
        assert!(page.html.contains("secret"));
    }

    #[test]
    fn a_column_is_aligned_by_a_class() {
        let html = Page::render("| a | b |\n|--:|:-:|\n| 1 | 2 |", &LINKS).html;
        assert!(html.contains("<th class=\"align-right\">a"), "{html}");
        assert!(
            html.contains("<td class=\"align-center\">2") && !html.contains("style="),
            "{html}"
        );
    }

    #[test]
    fn only_the_code_in_a_marked_table_is_an_example() {
        let table = "| a |\n|---|\n| `x = 1 / show x` |\n\n";
        let markdown = format!("{table}<!-- examples -->\n\n{table}{table}`1 / 2 / 3 / 4`");
        let html = Page::render(&markdown, &LINKS).html;
        assert_eq!(html.matches("Run it").count(), 1, "{html}");
        assert!(html.contains("#?text=x%20%3D%201%0Ashow%20x"), "{html}");
    }

    #[test]
    fn an_example_runs_without_its_answers() {
        let html = Page::render("```ringside\nx = <1\nshow x  # -> 1\n```", &LINKS).html;
        assert!(html.contains("href=\"../#?text=x%20%3D%20%3C1%0Ashow%20x\""), "{html}");
        assert!(html.contains("x = &lt;1\n") && html.contains("show x  <b>→ 1\n</b>"), "{html}");
    }
}

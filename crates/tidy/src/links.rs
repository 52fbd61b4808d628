//! Broken links in Markdown files: a missing file, or a missing heading.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use super::Finding;
use crate::files::TextFile;
use crate::markdown::{anchor_of, resolve};

/// Finds the broken relative links. `exists` says whether the project has a file or folder.
pub(super) fn check(files: &[TextFile], exists: impl Fn(&str) -> bool) -> Vec<Finding> {
    let mut findings = Vec::new();
    // Test data may include other projects' documents.
    let is_ours = |path: &str| !path.starts_with("crates/") && !path.contains("node_modules");
    for file in files.iter().filter(|file| is_markdown(file) && is_ours(&file.path)) {
        for (event, range) in parse(&file.text).into_offset_iter() {
            for target in targets(&event).into_iter().filter(|target| !target.contains("://")) {
                let (path, anchor) = target.split_once('#').unwrap_or((target, ""));
                let path = resolve(&file.path, path);
                let page = files.iter().find(|page| page.path == path);
                let message = if !exists(&path) {
                    format!("The link to {target} is broken: {path} does not exist.")
                } else if !anchor.is_empty() && !page.is_some_and(|page| has_heading(page, anchor))
                {
                    format!("The link to {target} is broken: {path} has no such heading.")
                } else {
                    continue;
                };
                let line = file.text[..range.start].matches('\n').count() + 1;
                findings.push(Finding::new(file, line, message));
            }
        }
    }
    findings
}

fn is_markdown(file: &TextFile) -> bool {
    file.path.rsplit('.').next() == Some("md")
}

fn parse(text: &str) -> Parser<'_> {
    Parser::new_ext(text, Options::ENABLE_TABLES)
}

/// Lists the targets of a link, of an image, or of the images in HTML.
fn targets<'event>(event: &'event Event<'_>) -> Vec<&'event str> {
    match event {
        Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => vec![dest_url],
        Event::Html(html) | Event::InlineHtml(html) => {
            html.split("<img src=\"").skip(1).filter_map(|rest| rest.split('"').next()).collect()
        }
        _ => Vec::new(),
    }
}

/// Whether a page has a heading to which GitHub gives this anchor.
fn has_heading(page: &TextFile, anchor: &str) -> bool {
    let mut heading = String::new();
    parse(&page.text).any(|event| {
        match &event {
            Event::Start(Tag::Heading { .. }) => heading.clear(),
            Event::Text(text) | Event::Code(text) => heading.push_str(text),
            _ => {}
        }
        matches!(event, Event::End(TagEnd::Heading(_))) && anchor_of(&heading) == anchor
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::file;

    #[test]
    fn missing_files_and_headings_are_found() {
        let links = "[a](../README.md#n-r-and-w) [b](https://example.org)\n[c](gone.md)\n\
                     [d](../README.md#gone)\n```\n[e](in-code.md)\n```\n<img src=\"gone.svg\">\n\n\
                     `[f](in-code.md)` [g][defined]\n\n[defined]: gone.md";
        let files = [file("README.md", "## N, `R` and W"), file("docs/page.md", links)];
        let findings = check(&files, |path| files.iter().any(|file| file.path == path));
        assert_eq!(findings.iter().map(|finding| finding.line).collect::<Vec<_>>(), [2, 3, 7, 9]);
    }
}

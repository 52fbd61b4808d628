//! Broken links in Markdown files: a missing file, or a missing heading.

use super::Finding;
use crate::files::TextFile;
use crate::markdown::{anchor_of, resolve};

/// Finds the broken relative links. `exists` says whether the project has a file or folder.
pub(super) fn check(files: &[TextFile], exists: impl Fn(&str) -> bool) -> Vec<Finding> {
    let mut findings = Vec::new();
    // Test data may include other projects' documents.
    let is_ours = |path: &str| !path.starts_with("crates/") && !path.contains("node_modules");
    for file in files.iter().filter(|file| is_markdown(file) && is_ours(&file.path)) {
        for (number, line) in prose(&file.text) {
            for target in targets(line) {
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
                findings.push(Finding::new(file, number, message));
            }
        }
    }
    findings
}

fn is_markdown(file: &TextFile) -> bool {
    file.path.rsplit('.').next() == Some("md")
}

/// Iterates over the lines outside of code blocks, with their numbers.
pub(super) fn prose(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut is_code = false;
    (1..).zip(text.lines()).filter(move |(_, line)| {
        is_code ^= line.starts_with("```");
        !is_code
    })
}

/// Iterates over the relative targets of the links and images in a line.
fn targets(line: &str) -> impl Iterator<Item = &str> {
    let links = line.split("](").skip(1).filter_map(|rest| rest.split_once(')'));
    let images = line.split("<img src=\"").skip(1).filter_map(|rest| rest.split_once('"'));
    links.chain(images).map(|(target, _)| target).filter(|target| !target.contains("://"))
}

/// Whether a page has a heading to which GitHub gives this anchor.
fn has_heading(page: &TextFile, anchor: &str) -> bool {
    let mut headings = prose(&page.text).filter(|(_, line)| line.starts_with('#'));
    headings.any(|(_, heading)| anchor_of(heading.trim_start_matches('#')) == anchor)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::file;

    #[test]
    fn missing_files_and_headings_are_found() {
        let links = "[a](../README.md#n-r-and-w) [b](https://example.org)\n[c](gone.md)\n\
                     [d](../README.md#gone)\n```\n[e](in-code.md)\n```\n<img src=\"gone.svg\">";
        let files = [file("README.md", "## N, R and W"), file("docs/page.md", links)];
        let findings = check(&files, |path| files.iter().any(|file| file.path == path));
        assert_eq!(findings.iter().map(|finding| finding.line).collect::<Vec<_>>(), [2, 3, 7]);
    }
}

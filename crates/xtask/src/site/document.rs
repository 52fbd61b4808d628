//! The site's index.html, made from the project's: trunk reads the same file.
//!
//! Each `<link data-trunk rel="...">` names something to build or to copy. Trunk documents them; those that the project
//! uses are read here, and any other is an error.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, bail};

use crate::project::{self, Project};

/// The script that starts the program, in the program's folder.
pub(super) const START_SCRIPT: &str = "start.js";

/// The element after which the content security policy is inserted.
const CHARSET: &str = "<meta charset=\"utf-8\" />";

/// The attribute of an element that names something to build or to copy.
const MARK: &str = "data-trunk";

/// The site's index.html, and the files that it needs.
#[derive(Debug)]
pub(super) struct Document {
    pub(super) text: String,
    /// The files and folders to copy: their paths from the root, and their names in the site.
    pub(super) files_to_copy: Vec<(String, String)>,
}

impl Document {
    /// Reads the project's index.html and the stylesheets that it names. `folder` has the program.
    pub(super) fn read(project: &Project, folder: &str) -> Result<Self> {
        let source = project::read(&project.path("index.html"))?;
        Self::new(&source, folder, &|path| project::read(&project.path(path)))
    }

    fn new(source: &str, folder: &str, read: &dyn Fn(&str) -> Result<String>) -> Result<Self> {
        let source = without("<!--", "-->", source);
        let mut text = String::new();
        let mut files_to_copy = Vec::new();
        let mut rest = source.as_str();
        while let Some((before, after)) = rest.split_once("<link") {
            let (element, after) =
                after.split_once("/>").context("A <link> of index.html has no end.")?;
            text.push_str(before);
            rest = after;
            let Some(element) = element.trim_start().strip_prefix(MARK) else {
                text.extend(["<link", element, "/>"]);
                continue;
            };
            let attributes = attributes(element);
            let attribute = |name: &str| attributes.get(name).copied().unwrap_or_default();
            let path = attribute("href");
            let name = path.rsplit('/').next().unwrap_or_default();
            match attribute("rel") {
                "inline" => text.extend(["<style>", &squeeze(&read(path)?), "</style>"]),
                "icon" => {
                    let kind = attribute("type");
                    text.extend([
                        r#"<link rel="icon" href="./"#,
                        name,
                        r#"" type=""#,
                        kind,
                        r#"">"#,
                    ]);
                    files_to_copy.push((path.to_owned(), name.to_owned()));
                }
                "copy-file" | "copy-dir" => files_to_copy.push((path.to_owned(), name.to_owned())),
                "rust" => text.push_str(&program(folder)),
                other => bail!(
                    "index.html has a <link data-trunk rel=\"{other}\">, which is not known here."
                ),
            }
        }
        text.push_str(rest);
        let text = text.replace("</style><style>", "");
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let text = lines.collect::<Vec<_>>().join("\n").replace("</style>\n<style>", "");
        Ok(Self { text, files_to_copy })
    }

    /// Adds a content security policy that permits only the site's own files. Call this last, because the policy
    /// contains a hash of the styles.
    pub(super) fn add_security_policy(&mut self, policy: impl FnOnce(&str) -> String) {
        let policy = policy(between("<style>", "</style>", &self.text).unwrap_or_default());
        let element = format!(
            "{CHARSET}\n<meta http-equiv=\"Content-Security-Policy\" content=\"{policy}\">"
        );
        self.text = self.text.replacen(CHARSET, &element, 1);
    }

    /// Tells the app a fact about its build, such as its version.
    pub(super) fn add_meta(&mut self, name: &str, content: &str) {
        let element = format!("{CHARSET}\n<meta name=\"{name}\" content=\"{content}\">");
        self.text = self.text.replacen(CHARSET, &element, 1);
    }
}

/// Returns the first text between two marks.
pub(super) fn between<'a>(begin: &str, end: &str, text: &'a str) -> Option<&'a str> {
    Some(text.split_once(begin)?.1.split_once(end)?.0)
}

/// The elements that load and start the program. The files of the first screen are requested in parallel.
fn program(folder: &str) -> String {
    format!(
        r#"<link rel="preload" href="./{folder}/main_bg.wasm" as="fetch" type="application/wasm" crossorigin>
<link rel="modulepreload" href="./{folder}/main.js">
<script type="module" src="./{folder}/{START_SCRIPT}"></script>"#
    )
}

/// The attributes of an element, by name.
fn attributes(element: &str) -> BTreeMap<&str, &str> {
    let mut attributes = BTreeMap::new();
    let mut rest = element;
    while let Some((name, after)) = rest.split_once("=\"") {
        let Some((value, after)) = after.split_once('"') else { break };
        attributes.insert(name.trim(), value);
        rest = after;
    }
    attributes
}

/// Removes comments, indentation and most line breaks from a stylesheet. After compression, a full minifier
/// would gain nothing more.
fn squeeze(styles: &str) -> String {
    let mut text = String::new();
    for line in without("/*", "*/", styles).lines().map(str::trim).filter(|line| !line.is_empty()) {
        if !text.is_empty() && !text.ends_with(['{', '}', ';', ',']) {
            text.push('\n');
        }
        text.push_str(line);
    }
    text
}

/// Removes every span from `begin` to `end`, such as a comment.
fn without(begin: &str, end: &str, text: &str) -> String {
    let mut parts = text.split(begin);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |kept, part| kept + part.split_once(end).map_or("", |(_, after)| after))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn made(source: &str) -> Result<Document> {
        Document::new(source, "program-1", &|path| Ok(format!("/* {path} */\na {{\n  b: c;\n}}\n")))
    }

    #[test]
    fn stylesheets_become_one_without_comments() {
        let source = "<head>\n  <link data-trunk rel=\"inline\" href=\"a.css\" />\n  \
                      <!-- the next -->\n  <link data-trunk rel=\"inline\" href=\"b.css\" />\n</head>";
        let document = made(source).unwrap();
        assert_eq!(document.text, "<head>\n<style>a {b: c;}a {b: c;}</style>\n</head>");
    }

    #[test]
    fn the_program_is_loaded_from_its_folder_and_files_are_copied() {
        let source = "<link\n  data-trunk\n  rel=\"rust\" href=\"web/Cargo.toml\" />\n\
                      <link data-trunk rel=\"copy-dir\" href=\"static/gallery\" />";
        let document = made(source).unwrap();
        assert!(document.text.contains("src=\"./program-1/start.js\""), "{}", document.text);
        assert_eq!(document.files_to_copy, [("static/gallery".to_owned(), "gallery".to_owned())]);
    }

    #[test]
    fn what_is_not_known_is_refused_by_name() {
        let error = made("<link data-trunk rel=\"sass\" href=\"a.scss\" />").unwrap_err();
        assert!(error.to_string().contains("sass"), "{error}");
    }

    #[test]
    fn the_index_html_of_the_project_is_accepted() {
        let project = Project::find().unwrap();
        let document = Document::read(&project, "program-1").unwrap();
        assert!(
            document.text.contains("<div id=\"page\">") && !document.text.contains("data-trunk")
        );
        assert!(document.files_to_copy.iter().all(|(from, _)| project.path(from).exists()));
    }
}

//! The manual in the site: `docs/` as HTML, with a sidebar and an index for the search.

mod examples;
mod links;
mod page;
mod sidebar;

use std::path::Path;
use std::{env, fs};

use anyhow::{Context as _, Result, ensure};
use serde_json::json;

use super::{copy, escaped, list_folder, policy, write_file};
use crate::project::{self, Project};
use links::Links;
use page::Page;
use sidebar::Sidebar;

/// The manual's folder in the site.
pub(super) const FOLDER: &str = "manual";

/// The table of contents.
const CONTENTS: &str = "docs/README.md";

/// The variable with the address of the repository, to which the manual links for files and bug reports.
const SOURCE_VARIABLE: &str = "RINGSIDE_SOURCE";

/// Writes the manual into a site.
pub(super) fn write(project: &Project, site: &Path) -> Result<()> {
    let read = |path: &str| project::read(&project.path(path));
    let source = env::var(SOURCE_VARIABLE).ok().filter(|address| !address.is_empty());
    let source = source.as_deref().map(|address| address.trim_end_matches('/'));
    ensure!(
        source.is_none_or(|address| address.starts_with("https://")),
        "{SOURCE_VARIABLE} must be the address of the repository, beginning with https://."
    );
    let folder = site.join(FOLDER);
    let template = read("static/manual/page.html")?.replace("{{policy}}", policy::OF_MANUAL);
    let sidebar = Sidebar::parse(&read(CONTENTS)?);
    let mut index = Vec::new();
    for path in files_below(project, "docs")?.into_iter().chain(links::LICENCES.map(str::to_owned))
    {
        let name =
            links::name_in_manual(&path).context("A file of the manual is outside docs/.")?;
        let file = folder.join(&name);
        fs::create_dir_all(file.parent().unwrap_or(&folder))?;
        match path.rsplit('.').next() {
            Some("md") => {
                let links = Links { page: &path, source };
                let page = Page::render(&read(&path)?, &links);
                index.extend(page.sections.iter().map(|section| {
                    let address = format!("{name}#{}", section.anchor);
                    json!({
                        "group": sidebar.group_of(&path),
                        "title": page.title(),
                        "heading": section.heading,
                        "address": address,
                        "text": section.text,
                    })
                }));
                let html = template
                    .replace("{{manual}}", &links.manual())
                    .replace("{{title}}", &escaped(page.title()))
                    .replace("{{sidebar}}", &sidebar.html(&links))
                    .replace("{{article}}", &page.html);
                write_file(&file, &html)?;
            }
            // Only the repository's README shows the animation.
            Some("gif") => {}
            _ => copy(&project.path(&path), &file)?,
        }
    }
    let styles = read("static/styles/tokens.css")? + &read("static/manual/manual.css")?;
    write_file(&folder.join("manual.css"), &styles)?;
    let script = read("static/manual/search.js")? + &read("static/manual/manual.js")?;
    write_file(&folder.join("manual.js"), &script)?;
    write_file(&folder.join("search.json"), &serde_json::to_string(&index)?)
}

/// Names the version in "About".
pub(super) fn add_version(site: &Path, version: &str) -> Result<()> {
    let about = site.join(FOLDER).join("about.html");
    let sentence = format!("<p>This is Ringside {}.</p>", escaped(version));
    write_file(&about, &project::read(&about)?.replace("<!-- version -->", &sentence))
}

/// Lists the files below a folder, by their paths in the project.
fn files_below(project: &Project, folder: &str) -> Result<Vec<String>> {
    let mut paths = Vec::new();
    for file in list_folder(&project.path(folder))? {
        let path = format!("{folder}/{}", file.file_name().unwrap_or_default().to_string_lossy());
        paths.extend(if file.is_dir() { files_below(project, &path)? } else { vec![path] });
    }
    Ok(paths)
}

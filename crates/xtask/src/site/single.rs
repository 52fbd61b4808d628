//! The whole site as one HTML file, which opens with a double click and needs no server.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ringside_version::version;

use super::document::{Document, between};
use super::{list_folder, policy, read};
use crate::project::{self, Project};

/// The folder that the document's program is loaded from on a server.
const FOLDER: &str = "program";

/// Makes the document from the compiled program, which is in one piece.
pub(super) fn build_html(project: &Project, program: &Path) -> Result<String> {
    let text = |path: &str| project::read(&project.path(path));
    let mut document = Document::read(project, FOLDER)?;
    let mut contents = BTreeMap::new();
    // A file has no link to preview.
    for (from, name) in document.files_to_copy.iter().filter(|(_, name)| name != "preview.png") {
        let from = project.path(from);
        let found = if from.is_dir() { list_folder(&from)? } else { vec![from.clone()] };
        for file in found {
            let own = file.file_name().unwrap_or_default().to_string_lossy();
            let name = if from.is_dir() { format!("{name}/{own}") } else { name.clone() };
            contents.insert(name, project::read(&file)?);
        }
    }
    let icon = format!("data:image/svg+xml;base64,{}", STANDARD.encode(&contents["icon.svg"]));
    // JSON in which no text can end the element that it stands in.
    let json = serde_json::to_string(&contents)?.replace('<', "\\u003c");
    let failure = text("static/failure.js")?;
    let start = text("static/single.js")?;
    let wasm = STANDARD.encode(read(&program.join("main_bg.wasm"))?);
    let glue = project::read(&program.join("main.js"))?;
    let loaded = between("<link rel=\"preload\"", "</script>", &document.text)
        .context("index.html has no program.")?;
    let loaded = format!("<link rel=\"preload\"{loaded}</script>");
    document.text = document
        .text
        .replace("./icon.svg", &icon)
        .replace("<script src=\"./failure.js\"></script>", &format!("<script>{failure}</script>"))
        .replace(&loaded, "");
    let parts = format!(
        "<script type=\"application/json\" id=\"files\">{json}</script>\n\
         <script type=\"text/plain\" id=\"program\">{glue}</script>\n\
         <script type=\"text/plain\" id=\"wasm\">{wasm}</script>\n\
         <script type=\"module\">{start}</script>\n</body>"
    );
    document.text = document.text.replacen("</body>", &parts, 1);
    document.add_security_policy(|styles| policy::of_single(styles, &[&failure, &start]));
    document.add_meta("version", &version(project.root()));
    Ok(document.text)
}

//! The site's service worker, which keeps the files of this build.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use anyhow::Result;

use super::{list_folder, read};

/// The name of the service worker in the site.
pub(super) const WORKER_FILE_NAME: &str = "offline.js";

/// Returns the text of the service worker for the files that are in the site's folder. `source` is its program.
pub(super) fn worker(site: &Path, source: &str) -> Result<String> {
    let mut names = Vec::new();
    let mut hasher = DefaultHasher::new();
    list(site, "./", &mut names, &mut hasher)?;
    // Browsers request index.html by the URL of its folder.
    let names: Vec<String> =
        names.into_iter().map(|name| name.replace("./index.html", "./")).collect();
    let files = serde_json::to_string(&names)?;
    Ok(format!(
        "const BUILD = 'ringside-{:016x}';\nconst FILES = {files};\n{source}",
        hasher.finish()
    ))
}

fn list(
    folder: &Path,
    before: &str,
    names: &mut Vec<String>,
    hasher: &mut impl Hasher,
) -> Result<()> {
    for file in list_folder(folder)? {
        let name = format!("{before}{}", file.file_name().unwrap_or_default().to_string_lossy());
        if file.is_dir() {
            list(&file, &format!("{name}/"), names, hasher)?;
        } else if is_kept(&name) {
            read(&file)?.hash(hasher);
            names.push(name);
        }
    }
    Ok(())
}

/// Whether the offline copy has a file. The manual's screenshots would double its size.
fn is_kept(name: &str) -> bool {
    let is_text = matches!(name.rsplit('.').next(), Some("html" | "css" | "js" | "svg"));
    !name.starts_with("./manual/") || is_text || name == "./manual/search.json"
}

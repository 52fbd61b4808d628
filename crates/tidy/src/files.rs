//! The text files of the project, whose root is the current folder.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow};

const ROOT: &str = ".";

/// A text file of the project.
#[derive(Clone, Debug)]
pub(crate) struct TextFile {
    /// The path from the root, with forward slashes.
    pub(crate) path: String,
    /// The content.
    pub(crate) text: String,
}

impl TextFile {
    /// Whether it is a Rust file of this project.
    pub(crate) fn is_rust(&self) -> bool {
        self.has_extension("rs")
            && ["crates/", "web/", "tests/", "benches/"]
                .iter()
                .any(|folder| self.path.starts_with(folder))
    }

    /// Whether its name ends in this extension.
    pub(crate) fn has_extension(&self, extension: &str) -> bool {
        Path::new(&self.path).extension().is_some_and(|actual| actual == extension)
    }
}

/// Reads the text files that git does not ignore, in order of path.
pub(crate) fn text_files() -> Result<Vec<TextFile>> {
    let mut files = Vec::new();
    collect(Path::new(ROOT), &ignored_folders()?, &mut files)?;
    files.sort_by(|a, b| a.path.cmp(&b.path));
    Ok(files)
}

/// The folders that .gitignore names, which is simple enough to read without git.
fn ignored_folders() -> Result<Vec<PathBuf>> {
    let text = fs::read_to_string(".gitignore")
        .map_err(|error| anyhow!(".gitignore can't be read ({error}). Run `cargo xtask tidy`."))?;
    let rooted = text.lines().filter_map(|line| line.trim().strip_prefix('/'));
    Ok(rooted.map(|line| Path::new(ROOT).join(line.trim_end_matches('/'))).collect())
}

/// Adds the text files at and below a folder.
fn collect(folder: &Path, ignored: &[PathBuf], files: &mut Vec<TextFile>) -> Result<()> {
    let unreadable = |error| anyhow!("{} can't be read ({error}).", folder.display());
    for entry in fs::read_dir(folder).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        // It is a folder, or a file in a work tree of another repository.
        if path.file_name().is_some_and(|name| name == ".git") {
            continue;
        }
        if path.is_dir() {
            if !ignored.contains(&path) {
                collect(&path, ignored, files)?;
            }
        } else if let Ok(text) = fs::read_to_string(&path) {
            // What is not UTF-8 is a picture or a font: no rule reads those.
            files.push(TextFile { path: relative(&path), text });
        }
    }
    Ok(())
}

/// A path from the root, with forward slashes on every system.
fn relative(path: &Path) -> String {
    let inside = path.trim_prefix(ROOT);
    let parts: Vec<_> = inside.iter().map(|part| part.to_string_lossy()).collect();
    parts.join("/")
}

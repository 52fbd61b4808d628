//! The project's folder and files.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow};

/// The project's folder.
#[derive(Clone, Debug)]
pub(crate) struct Project {
    root: PathBuf,
}

impl Project {
    /// Finds the project: from xtask's own manifest if cargo names it, or else upwards from the current
    /// folder.
    ///
    /// It is looked up at run time because a path that is compiled in is wrong after a move of the
    /// folder.
    pub(crate) fn find() -> Result<Self> {
        let start = match env::var_os("CARGO_MANIFEST_DIR") {
            Some(folder) => PathBuf::from(folder),
            None => env::current_dir()
                .map_err(|error| anyhow!("The current folder can't be read ({error})."))?,
        };
        let root = start.ancestors().find(|folder| folder.join("crates/xtask/Cargo.toml").exists());
        root.map(|root| Self { root: root.to_owned() })
            .context("This is not a folder of Ringside. Run the command inside the project.")
    }

    /// The root folder.
    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// A file or folder by its path from the root.
    pub(crate) fn path(&self, relative: &str) -> PathBuf {
        self.root.join(relative)
    }
}

/// Reads a text file; the error names the file.
pub(crate) fn read(path: &Path) -> Result<String> {
    let text = fs::read_to_string(path)
        .map_err(|error| anyhow!("{} can't be read ({error}).", path.display()))?;
    // A browser hashes a page's scripts and styles with LF, whatever an editor has saved.
    Ok(text.replace("\r\n", "\n"))
}

/// Whether a file exists and is at least as new as another.
pub(crate) fn is_newer(file: &Path, than: &Path) -> bool {
    let time = |path: &Path| fs::metadata(path).and_then(|data| data.modified()).ok();
    time(file).is_some_and(|file| time(than).is_some_and(|than| file >= than))
}

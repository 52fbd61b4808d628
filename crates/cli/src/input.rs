//! Reads the input of commands: files, and stdin, which is named `-`.

use std::fs;
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context as _, Result, anyhow, bail};
use ringside_planning::file::decode;

/// Returns the name of an input for messages.
pub(crate) fn name(path: &Path) -> String {
    if is_standard_stream(path) { "standard input".to_owned() } else { path.display().to_string() }
}

/// Reads a text in UTF-8 or UTF-16, without what surrounds its content.
///
/// # Errors
///
/// Names the input that cannot be read, is a folder, or is no text, with the reason.
pub(crate) fn read(path: &Path) -> Result<String> {
    decode(&read_bytes(path)?).with_context(|| name(path))
}

/// Reads a file or the standard input.
///
/// # Errors
///
/// Names the input that cannot be read, or is a folder, with the reason. The standard input is read once: a second
/// reading would be empty.
pub(crate) fn read_bytes(path: &Path) -> Result<Vec<u8>> {
    let bytes = if is_standard_stream(path) {
        static IS_READ: AtomicBool = AtomicBool::new(false);
        if IS_READ.swap(true, Ordering::Relaxed) {
            bail!("stdin can be read only once: give the other input as a file");
        }
        let mut bytes = Vec::new();
        io::stdin().lock().read_to_end(&mut bytes).map(|_| bytes)
    } else if path.is_dir() {
        // Windows would report a missing permission.
        Err(ErrorKind::IsADirectory.into())
    } else {
        fs::read(path)
    };
    bytes.map_err(|error| anyhow!("{}: {}", name(path), reason(&error)))
}

/// Returns the first of some files that a folder has, or the path itself if it is no folder.
///
/// # Errors
///
/// Names the folder that has none of them.
pub(crate) fn find_in_folder(path: &Path, files: &[&str]) -> Result<PathBuf> {
    if is_standard_stream(path) || !path.is_dir() {
        return Ok(path.to_owned());
    }
    let mut paths = files.iter().map(|file| path.join(file));
    paths.find(|path| path.is_file()).with_context(|| {
        format!("{}: this folder has no {}", path.display(), files.join(" and no "))
    })
}

/// Returns the reason of a failed access to a file, as a clause.
pub(crate) fn reason(error: &io::Error) -> String {
    match error.kind() {
        ErrorKind::NotFound => "there is no such file".to_owned(),
        ErrorKind::IsADirectory => "this is a folder, not a file".to_owned(),
        ErrorKind::PermissionDenied => "permission denied".to_owned(),
        _ => error.to_string(),
    }
}

/// Whether a path names the standard input or output.
pub(crate) fn is_standard_stream(path: &Path) -> bool {
    path == Path::new("-")
}

/// Returns the title for a typed text without one: the name of its input, without a folder or an extension.
pub(crate) fn title_of(name: &str) -> String {
    Path::new(name).file_stem().unwrap_or_default().to_string_lossy().into_owned()
}

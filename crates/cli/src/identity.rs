//! Decides whether two paths name the same file, despite different spellings and symbolic links.

use std::ffi::OsString;
use std::fs;
use std::path::Path;

use anyhow::{Result, bail};
use same_file::Handle;

use crate::input;

/// The identity of a file.
#[derive(PartialEq)]
enum Identity {
    File(Handle),
    /// A file that does not exist yet: its folder and its name.
    New(Handle, OsString),
}

impl Identity {
    /// Returns the identity of the file at a path, or `None` if it is no regular file, such as `/dev/null`, to
    /// which any number of outputs can go.
    fn of(path: &Path) -> Option<Self> {
        match fs::metadata(path) {
            Ok(file) if file.is_file() => Handle::from_path(path).ok().map(Self::File),
            Ok(_) => None,
            Err(_) => {
                let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
                let folder = Handle::from_path(folder.unwrap_or(Path::new("."))).ok()?;
                Some(Self::New(folder, path.file_name()?.to_owned()))
            }
        }
    }
}

/// Checks that the outputs of a command, each with its option, are different files, and that none of them is an
/// input or the standard output.
///
/// # Errors
///
/// Names the output that would overwrite another file.
pub(crate) fn check_no_overwrite(
    outputs: &[(&str, Option<&Path>)],
    inputs: &[&Path],
) -> Result<()> {
    let mut known: Vec<(String, Identity)> = Vec::new();
    for input in inputs {
        let handle = if input::is_standard_stream(input) {
            Handle::stdin().ok().map(Identity::File)
        } else {
            Identity::of(input)
        };
        known.extend(
            handle.map(|identity| (format!("{}, which is an input", input::name(input)), identity)),
        );
    }
    known.extend(Handle::stdout().ok().map(|handle| ("stdout".to_owned(), Identity::File(handle))));
    let mut standard = None;
    for &(option, path) in outputs {
        let Some(path) = path else { continue };
        let name = format!("{option} {}", path.display());
        let same = if input::is_standard_stream(path) {
            standard.replace(name.clone())
        } else {
            let Some(identity) = Identity::of(path) else { continue };
            let same = known.iter().find(|(_, other)| *other == identity);
            let same = same.map(|(other, _)| other.clone());
            known.push((name.clone(), identity));
            same
        };
        if let Some(other) = same {
            bail!("{name}: this is the same file as {other}");
        }
    }
    Ok(())
}

//! Files that are written during a run, always in whole lines.

use std::fs::{self, File, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow};
use tempfile::{NamedTempFile, TempPath};

use crate::input;

/// The number of bytes that are collected before they are written.
const BLOCK: usize = 1 << 16;

/// A file that is written during the run.
///
/// Whatever ends the writing (a signal, a full disk, a reader that goes away), the file ends at the end of a line.
/// The first error is kept until the end, because the run cannot stop in the middle of an event.
///
/// A file that has content stays whole until the command has succeeded: the lines go to a draft, which then replaces it.
pub(crate) struct Sink<'a> {
    /// The option that names the file.
    option: &'static str,
    path: &'a Path,
    target: Target,
    draft: Option<Draft>,
    /// The lines that are not written yet.
    lines: Vec<u8>,
    /// The number of bytes that are written.
    written: u64,
    problem: Option<io::Error>,
}

enum Target {
    File(File),
    /// The standard output, which is named `-`.
    Standard,
}

/// A temporary file beside the file that it will replace. It is deleted when it is dropped.
struct Draft {
    path: TempPath,
    replaces: PathBuf,
}

/// Opens a new or an empty file, a pipe or a device, or else a draft beside the file.
fn open_file(path: &Path) -> io::Result<(File, Option<Draft>)> {
    let file = OpenOptions::new().write(true).create(true).truncate(false).open(path)?;
    let metadata = file.metadata()?;
    if !metadata.is_file() || metadata.len() == 0 {
        return Ok((file, None));
    }
    let replaces = fs::canonicalize(path)?;
    let folder = replaces.parent().expect("a file has a folder");
    let (file, path) = NamedTempFile::new_in(folder)?.into_parts();
    file.set_permissions(metadata.permissions())?;
    Ok((file, Some(Draft { path, replaces })))
}

impl<'a> Sink<'a> {
    /// Opens the file of an option, or returns `None` if the option is not given.
    pub(crate) fn open(option: &'static str, path: Option<&'a Path>) -> Result<Option<Self>> {
        let Some(path) = path else { return Ok(None) };
        let (target, draft) = if input::is_standard_stream(path) {
            (Target::Standard, None)
        } else {
            let (file, draft) = open_file(path).map_err(|error| match error.kind() {
                ErrorKind::NotFound => file_error(option, path, "there is no such folder"),
                _ => file_error(option, path, &input::reason(&error)),
            })?;
            (Target::File(file), draft)
        };
        Ok(Some(Self { option, path, target, draft, lines: Vec::new(), written: 0, problem: None }))
    }

    /// Adds whole lines, unless the file can't be written any more.
    pub(crate) fn write(&mut self, write: impl FnOnce(&mut Vec<u8>) -> io::Result<()>) {
        if self.problem.is_some() {
            return;
        }
        self.problem = write(&mut self.lines).err();
        if self.lines.len() >= BLOCK {
            self.flush();
        }
    }

    /// Adds a text of whole lines.
    pub(crate) fn with_text(mut self, text: &str) -> Self {
        self.write(|lines| lines.write_all(text.as_bytes()));
        self
    }

    fn flush(&mut self) {
        if self.problem.is_some() {
            return;
        }
        let done = match &mut self.target {
            Target::File(file) => file.write_all(&self.lines),
            Target::Standard => {
                let mut output = io::stdout().lock();
                output.write_all(&self.lines).and_then(|()| output.flush())
            }
        };
        match done {
            Ok(()) => {
                self.written += self.lines.len() as u64;
                self.lines.clear();
            }
            Err(error) => {
                self.end_at_a_line();
                self.problem = Some(error);
            }
        }
    }

    /// Cuts off the part of a line that was written before an error. Only files can be cut.
    fn end_at_a_line(&self) {
        let Target::File(file) = &self.target else { return };
        let length = file.metadata().map_or(0, |file| file.len());
        let of_lines = length.saturating_sub(self.written).min(self.lines.len() as u64);
        let whole = self.lines[..of_lines as usize].iter().rposition(|byte| *byte == b'\n');
        // What can't be cut is no file, and the error is reported in any case.
        let _ = file.set_len(self.written + whole.map_or(0, |end| end as u64 + 1));
    }

    /// Writes what is left of a command's files, and replaces the existing ones only if all were written.
    ///
    /// # Errors
    ///
    /// The first error of any file. A reader that goes away early, as `head` does, is none.
    pub(crate) fn finish_all(sinks: impl IntoIterator<Item = Option<Self>>) -> Result<()> {
        let mut sinks: Vec<Self> = sinks.into_iter().flatten().collect();
        sinks.iter_mut().for_each(Self::flush);
        for Self { option, path, problem, .. } in &sinks {
            if let Some(error) =
                problem.as_ref().filter(|error| error.kind() != ErrorKind::BrokenPipe)
            {
                return Err(file_error(option, path, &input::reason(error)));
            }
        }
        for Self { option, path, target, draft, .. } in sinks {
            // Windows cannot rename an open file.
            drop(target);
            if let Some(Draft { path: draft, replaces }) = draft {
                let replaced = draft.persist(replaces);
                replaced
                    .map_err(|failure| file_error(option, path, &input::reason(&failure.error)))?;
            }
        }
        Ok(())
    }
}

fn file_error(option: &str, path: &Path, reason: &str) -> anyhow::Error {
    anyhow!("{option} {}: {reason}", path.display())
}

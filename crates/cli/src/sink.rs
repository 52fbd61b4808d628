//! Files that are written during a run, always in whole lines.

use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::path::Path;

use anyhow::{Result, anyhow};

use crate::input;

/// The number of bytes that are collected before they are written.
const BLOCK: usize = 1 << 16;

/// A file that is written during the run.
///
/// Whatever ends the writing (a signal, a full disk, a reader that goes away), the file ends at the end of a line.
/// The first error is kept until the end, because the run cannot stop in the middle of an event.
pub(crate) struct Sink<'a> {
    /// The option that names the file.
    option: &'static str,
    path: &'a Path,
    target: Target,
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

impl<'a> Sink<'a> {
    /// Creates the file of an option, or returns `None` if the option is not given.
    pub(crate) fn open(option: &'static str, path: Option<&'a Path>) -> Result<Option<Self>> {
        let Some(path) = path else { return Ok(None) };
        let target = if input::is_standard_stream(path) {
            Target::Standard
        } else {
            Target::File(File::create(path).map_err(|error| match error.kind() {
                ErrorKind::NotFound => file_error(option, path, "there is no such folder"),
                _ => file_error(option, path, &input::reason(&error)),
            })?)
        };
        Ok(Some(Self { option, path, target, lines: Vec::new(), written: 0, problem: None }))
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

    /// Writes a text, and finishes the file.
    ///
    /// # Errors
    ///
    /// Those of [`Self::finish`].
    pub(crate) fn finish_with(mut self, text: &str) -> Result<()> {
        self.write(|lines| lines.write_all(text.as_bytes()));
        self.finish()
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

    /// Writes what is left.
    ///
    /// # Errors
    ///
    /// The first error of the file. A reader that goes away early, as `head` does, is none.
    pub(crate) fn finish(mut self) -> Result<()> {
        self.flush();
        match self.problem {
            Some(error) if error.kind() != ErrorKind::BrokenPipe => {
                Err(file_error(self.option, self.path, &input::reason(&error)))
            }
            _ => Ok(()),
        }
    }
}

fn file_error(option: &str, path: &Path, reason: &str) -> anyhow::Error {
    anyhow!("{option} {}: {reason}", path.display())
}

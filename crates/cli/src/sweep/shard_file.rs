//! A shard file on disk, which saves each run as soon as it is finished.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, bail};
use ringside_planning::sweep::{FinishedRuns, Shard, Sweep};

/// A shard file that is being written, under a lock against other processes.
pub(super) struct ShardFile {
    path: PathBuf,
    file: File,
}

impl ShardFile {
    /// Opens or creates a shard file and reads its finished runs.
    ///
    /// A file that is not part of this sweep is left as it is.
    pub(super) fn open(
        path: &Path,
        sweep: &Sweep,
        runs: &mut FinishedRuns,
        shard: Option<Shard>,
    ) -> Result<Self> {
        let option = || format!("--out {}", path.display());
        let mut options = OpenOptions::new();
        let mut file = options
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(path)
            .with_context(option)?;
        // A file system without locks gives another error, and the sweep goes on.
        if let Err(TryLockError::WouldBlock) = file.try_lock() {
            bail!("--out {}: another sweep is writing it", path.display());
        }
        let mut text = String::new();
        file.read_to_string(&mut text).with_context(option)?;
        check_beginning(path, &text, sweep)?;
        runs.add_shard_file(sweep, &text).map_err(|error| {
            anyhow!("--out {}: {error}; remove the file or choose another --out", path.display())
        })?;
        // A last line without an end was being written when its writer was stopped.
        let whole = text.rfind('\n').map_or(0, |end| end as u64 + 1);
        file.set_len(whole).with_context(option)?;
        file.seek(SeekFrom::Start(whole)).with_context(option)?;
        let mut part = Self { path: path.to_owned(), file };
        // Another version of the program may have begun the file. The runs of this one stand below its own header.
        let header = text[..whole as usize].lines().rfind(|line| Sweep::is_header(line));
        if header != Some(sweep.header_line()) {
            part.append(sweep.header_line())?;
        }
        if let Some(line) = shard.and_then(|shard| runs.record_shard(shard)) {
            part.append(&line)?;
        }
        Ok(part)
    }

    /// Appends a line. When the function returns, the operating system has the line.
    pub(super) fn append(&mut self, line: &str) -> Result<()> {
        let line = format!("{line}\n");
        let written = self.file.write_all(line.as_bytes());
        written.with_context(|| format!("--out {}", self.path.display()))
    }

    /// Sorts the runs by the grid, so that the file does not depend on which run finished first.
    pub(super) fn put_in_order(self, sweep: &Sweep, runs: &FinishedRuns) -> Result<()> {
        let Self { path, file } = self;
        drop(file);
        write_atomically(&path, runs.text(sweep).as_bytes())
    }

    /// Removes the file.
    pub(super) fn remove(self) -> Result<()> {
        let Self { path, file } = self;
        drop(file);
        fs::remove_file(&path).with_context(|| path.display().to_string())
    }
}

/// Refuses a file whose only line has no end, because that line would be cut off, unless it is the
/// beginning of this sweep's header.
fn check_beginning(path: &Path, text: &str, sweep: &Sweep) -> Result<()> {
    if text.contains('\n') || sweep.header_line().starts_with(text) {
        return Ok(());
    }
    bail!("--out {}: line 1: this is not a sweep's shard file", path.display())
}

/// Writes a file whole or not at all.
pub(super) fn write_atomically(path: &Path, bytes: &[u8]) -> Result<()> {
    let option = || format!("--out {}", path.display());
    let mut draft = path.as_os_str().to_owned();
    draft.push(".draft");
    let draft = PathBuf::from(draft);
    fs::write(&draft, bytes).with_context(option)?;
    fs::rename(&draft, path).with_context(option)
}

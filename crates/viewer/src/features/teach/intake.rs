//! Reads the files that the teacher has chosen, one at a time.

use std::path::Path;
use std::rc::Rc;

use ringside_teaching::homework::{Archive, Item, is_archive};

use crate::message::{ChosenFile, ReadFileError};

/// Files that were chosen together.
#[derive(Debug)]
pub(super) struct Intake {
    waiting: std::vec::IntoIter<ChosenFile>,
    /// Whether all of them are archives. Among other files, an archive is one student's attachment.
    unpacks: bool,
    archive: Option<(String, Archive<Rc<[u8]>>)>,
    files: Vec<Item>,
}

impl Intake {
    pub(super) fn new(files: Vec<ChosenFile>) -> Self {
        let unpacks =
            files.iter().all(|(name, _)| !name.contains('/') && is_archive(Path::new(name)));
        Self { waiting: files.into_iter(), unpacks, archive: None, files: Vec::new() }
    }

    /// Reads the next file. After the last one, returns them all in their folders, or else why an archive is refused.
    pub(super) fn advance(&mut self) -> Result<Option<Vec<Item>>, String> {
        if let Some((name, archive)) = &mut self.archive
            && let Some(file) = archive.next()
        {
            self.files.push(file.map_err(|reason| format!("{name}: {reason}"))?);
            return Ok(None);
        }
        let Some((name, bytes)) = self.waiting.next() else {
            return Ok(Some(Item::tree(std::mem::take(&mut self.files))));
        };
        let path = Path::new(&name);
        match bytes {
            _ if self.unpacks => {
                let archive = bytes.map_err(|error| error.to_string()).and_then(|bytes| {
                    Archive::open(&name, bytes).map_err(|error| error.to_string())
                });
                let archive = archive.map_err(|reason| format!("{name}: {reason}"))?;
                self.archive = Some((name, archive));
            }
            Ok(bytes) => self.files.push(Item::file(path, &bytes)),
            Err(ReadFileError::TooLarge) => self.files.push(Item::too_large(path)),
            Err(error) => self.files.push(Item::unreadable(path, &error.to_string())),
        }
        Ok(None)
    }
}

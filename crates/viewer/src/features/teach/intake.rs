//! Reads the files that the teacher has chosen, one at a time.

use std::path::Path;
use std::rc::Rc;

use ringside_teaching::homework::{Archive, Item, UnreadableFile, are_class_archives};

use crate::message::{ChosenFile, ReadFileError};

/// Files that were chosen together.
#[derive(Debug)]
pub(super) struct Intake {
    waiting: std::vec::IntoIter<ChosenFile>,
    /// Whether they are archives of a class, and not the contents of a folder.
    unpacks: bool,
    archive: Option<(String, Archive<Rc<[u8]>>)>,
    files: Vec<Item>,
}

impl Intake {
    pub(super) fn new(files: Vec<ChosenFile>) -> Self {
        let names = || files.iter().map(|(name, _)| name);
        let unpacks = are_class_archives(names()) && !names().any(|name| name.contains('/'));
        Self { waiting: files.into_iter(), unpacks, archive: None, files: Vec::new() }
    }

    /// Reads the next file. After the last one, returns them all in their folders, or else why an archive is refused.
    pub(super) fn advance(&mut self) -> Result<Option<Vec<Item>>, UnreadableFile> {
        if let Some((name, archive)) = &mut self.archive
            && let Some(file) = archive.next()
        {
            self.files.push(file.map_err(|error| UnreadableFile::new(name, &error))?);
            return Ok(None);
        }
        let Some((name, bytes)) = self.waiting.next() else {
            return Ok(Some(Item::tree(std::mem::take(&mut self.files))));
        };
        let path = Path::new(&name);
        match bytes {
            _ if self.unpacks => {
                let bytes = bytes.map_err(|error| UnreadableFile::new(&name, &error))?;
                let archive = Archive::open(&name, bytes)
                    .map_err(|error| UnreadableFile::new(&name, &error))?;
                self.archive = Some((name, archive));
            }
            Ok(bytes) => self.files.push(Item::file(path, &bytes)),
            Err(ReadFileError::TooLarge) => self.files.push(Item::too_large(path)),
            Err(error) => self.files.push(Item::unreadable(path, &error.to_string())),
        }
        Ok(None)
    }
}

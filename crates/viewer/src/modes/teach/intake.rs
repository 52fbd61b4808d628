//! Reads the files that the teacher has chosen, one at a time.

use std::fmt::Display;
use std::mem::take;
use std::path::Path;
use std::rc::Rc;

use ringside_teaching::homework::{
    Archive, Item, UnreadableFile, archive_among_files, are_class_archives, is_archive,
};

use crate::message::{ChosenFile, ReadFileError};

/// Files that were chosen together.
#[derive(Debug)]
pub(super) struct Intake {
    waiting: std::vec::IntoIter<ChosenFile>,
    are_all_archives: bool,
    archive: Option<(String, Archive<Rc<[u8]>>)>,
    /// The files of that archive so far.
    unpacked: Vec<Item>,
    /// The archives that are unpacked.
    folders: Vec<Item>,
    files: Vec<Item>,
}

impl Intake {
    pub(super) fn new(files: Vec<ChosenFile>) -> Self {
        let are_all_archives = are_class_archives(files.iter().map(|(name, _)| name));
        Self {
            waiting: files.into_iter(),
            are_all_archives,
            archive: None,
            unpacked: Vec::new(),
            folders: Vec::new(),
            files: Vec::new(),
        }
    }

    /// Reads the next file. After the last one, returns them all in their folders, or else why an archive is refused.
    pub(super) fn advance(&mut self) -> Result<Option<Vec<Item>>, UnreadableFile> {
        if let Some((name, mut archive)) = self.archive.take() {
            match archive.next() {
                Some(Ok(file)) => {
                    self.unpacked.push(file);
                    self.archive = Some((name, archive));
                }
                Some(Err(error)) => self.refuse_archive(&name, &error)?,
                None => {
                    let folder = Item::tree(take(&mut self.unpacked)).remove(0);
                    self.folders.push(if self.are_all_archives {
                        folder
                    } else {
                        archive_among_files(Path::new(&name), folder)
                    });
                }
            }
            return Ok(None);
        }
        let Some((name, bytes)) = self.waiting.next() else {
            self.folders.extend(Item::tree(take(&mut self.files)));
            return Ok(Some(take(&mut self.folders)));
        };
        let path = Path::new(&name);
        let unpacks = is_archive(path) && !name.contains('/');
        match bytes {
            Ok(bytes) if unpacks => match Archive::open(&name, bytes) {
                Ok(archive) => self.archive = Some((name, archive)),
                Err(error) => self.refuse_archive(&name, &error)?,
            },
            Err(error) if unpacks => self.refuse_archive(&name, &error)?,
            Ok(bytes) => self.files.push(Item::file(path, &bytes)),
            Err(ReadFileError::TooLarge) => self.files.push(Item::too_large(path)),
            Err(error) => self.files.push(Item::unreadable(path, &error.to_string())),
        }
        Ok(None)
    }

    /// Refuses the class's archive. Among other files, it may be a student's, and costs only their row.
    fn refuse_archive(&mut self, name: &str, reason: &dyn Display) -> Result<(), UnreadableFile> {
        self.unpacked.clear();
        self.files.push(Item::unreadable(Path::new(name), &reason.to_string()));
        if self.are_all_archives { Err(UnreadableFile::new(&name, reason)) } else { Ok(()) }
    }
}

//! Reads the files and folders that were handed in, and decides which of them hold the work of several students.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use walkdir::WalkDir;

use super::class_list::{self, ClassList};
use super::{html, links};
use crate::input;

/// What operating systems leave in folders, besides names that begin with a dot.
const SYSTEM_FILES: [&str; 3] = ["__MACOSX", "Thumbs.db", "desktop.ini"];

/// A folder in which this many entries have links is more likely a class than one student's attempts.
const MIN_CLASS_SIZE: usize = 10;

/// A file or a folder, with what it contains.
pub(super) struct Item {
    pub(super) path: PathBuf,
    pub(super) content: Content,
}

pub(super) enum Content {
    /// A text, read both as one student's links and as a class list.
    Text {
        links: Vec<String>,
        list: ClassList,
    },
    Unreadable(anyhow::Error),
    Folder(Vec<Item>),
}

/// Whose work a file or a folder holds, as far as its own content shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Owner {
    Student,
    Class,
    /// The items beside it decide.
    Unclear,
}

impl Item {
    /// Reads a file, or a folder with everything below it.
    pub(super) fn read(path: &Path) -> Result<Self> {
        Self::read_at(path, 0)
    }

    fn read_at(path: &Path, depth: usize) -> Result<Self> {
        let content = if path.is_dir() {
            let mut paths = entries_in(path)?;
            // A student's symbolic link could lead back to the folder of the class.
            paths.retain(|path| depth == 0 || !(path.is_symlink() && path.is_dir()));
            let items = paths.iter().map(|path| Self::read_at(path, depth + 1));
            Content::Folder(items.collect::<Result<_>>()?)
        } else {
            read_text(path).map_or_else(Content::Unreadable, |text| Content::Text {
                links: links::find_all(&text),
                list: class_list::read(&text),
            })
        };
        Ok(Self { path: path.to_owned(), content })
    }

    /// Lists the files below a folder. A file lists itself.
    pub(super) fn files(&self) -> Vec<&Self> {
        match &self.content {
            Content::Folder(items) => items.iter().flat_map(Self::files).collect(),
            _ => vec![self],
        }
    }

    pub(super) const fn is_folder(&self) -> bool {
        matches!(self.content, Content::Folder(_))
    }

    pub(super) fn is_page(&self) -> bool {
        is_page(&self.path)
    }

    /// Returns the name without the folders above it, and without a file's extension.
    pub(super) fn name(&self) -> String {
        let name = if self.is_folder() { self.path.file_name() } else { self.path.file_stem() };
        name.unwrap_or_default().to_string_lossy().into_owned()
    }

    fn has_link(&self) -> bool {
        match &self.content {
            Content::Text { links, .. } => !links.is_empty(),
            Content::Unreadable(_) => false,
            Content::Folder(items) => items.iter().any(Self::has_link),
        }
    }

    fn entries(&self) -> &[Self] {
        if let Content::Folder(items) = &self.content { items } else { &[] }
    }

    /// Decides by structure alone, because no rule tells a student's labels from the names of people.
    pub(super) fn owner(&self) -> Owner {
        if matches!(&self.content, Content::Text { list, .. } if list.has_student_columns) {
            return Owner::Class;
        }
        match self.entries().iter().filter(|item| item.has_link()).count() {
            MIN_CLASS_SIZE.. => Owner::Class,
            0 | 1 if self.entries().iter().all(|item| item.owner() == Owner::Student) => {
                Owner::Student
            }
            _ => Owner::Unclear,
        }
    }
}

/// What the items in one place show about a folder among them whose owner is unclear.
pub(super) struct Neighbours {
    student_folder_count: usize,
    /// The number of folders in which each name of an entry occurs.
    name_counts: BTreeMap<String, usize>,
}

impl Neighbours {
    pub(super) fn of(items: &[Item]) -> Self {
        let mut name_counts = BTreeMap::new();
        for name in items
            .iter()
            .flat_map(|item| item.entries().iter().map(Item::name).collect::<BTreeSet<_>>())
        {
            *name_counts.entry(name).or_default() += 1;
        }
        let folders = items.iter().filter(|item| item.is_folder() && item.has_link());
        Self {
            student_folder_count: folders.filter(|folder| folder.owner() == Owner::Student).count(),
            name_counts,
        }
    }

    /// Whether a folder is one student's, by itself, because others are, or because they have files of the same names.
    pub(super) fn make_personal(&self, folder: &Item) -> bool {
        let with_link = || folder.entries().iter().filter(|item| item.has_link());
        let shared = with_link()
            .filter(|item| self.name_counts[&item.name()] > 1 && item.owner() == Owner::Student)
            .count();
        folder.owner() == Owner::Student
            || self.student_folder_count > 1
            || shared * 2 >= with_link().count()
    }
}

fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension()
        .is_some_and(|own| extensions.iter().any(|other| own.eq_ignore_ascii_case(other)))
}

fn is_page(path: &Path) -> bool {
    has_extension(path, &["html", "htm"])
}

fn read_text(path: &Path) -> Result<String> {
    if has_extension(path, &["zip"]) {
        bail!("{}: unpack this archive, and grade its folder", input::name(path));
    }
    let text = input::read_whole(path)?;
    Ok(if is_page(path) { html::to_text(&text) } else { text })
}

/// Lists the files and folders in a folder by name.
fn entries_in(folder: &Path) -> Result<Vec<PathBuf>> {
    let walk = WalkDir::new(folder).min_depth(1).max_depth(1).sort_by_file_name();
    let entries = walk.into_iter().filter_entry(|entry| {
        let name = entry.file_name().to_string_lossy();
        !name.starts_with('.') && !SYSTEM_FILES.contains(&&*name)
    });
    entries.map(|entry| Ok(entry?.into_path())).collect()
}

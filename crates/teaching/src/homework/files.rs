//! Reads the files and folders that were handed in, and decides which of them hold the work of several students.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use walkdir::WalkDir;

use super::class_list::{self, ClassList, Shape, has_word};
use super::{html, links, names};
use crate::input;

/// What operating systems leave in folders, besides names that begin with a dot.
const SYSTEM_FILES: [&str; 3] = ["__MACOSX", "Thumbs.db", "desktop.ini"];

/// Words that mark the name of a file as that of a class list, in English and German.
const LIST_WORDS: [&str; 9] =
    ["class", "group", "list", "roster", "section", "students", "gruppe", "kurs", "liste"];

/// A file or a folder in which this many entries have links is more likely a class than one student's attempts.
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

    /// Returns the rows of a text of this shape.
    pub(super) fn list(&self, shape: Shape) -> Option<&ClassList> {
        match &self.content {
            Content::Text { list, .. } if list.shape == shape => Some(list),
            _ => None,
        }
    }

    pub(super) fn owner(&self) -> Owner {
        if self.list(Shape::StudentColumns).is_some() {
            return Owner::Class;
        }
        if let Some(list) = self.list(Shape::BareRows) {
            return self.owner_of_bare_rows(list);
        }
        match self.entries().iter().filter(|item| item.has_link()).count() {
            MIN_CLASS_SIZE.. => Owner::Class,
            0 | 1 if self.entries().iter().all(|item| item.owner() == Owner::Student) => {
                Owner::Student
            }
            _ => Owner::Unclear,
        }
    }

    /// Guesses from the words. Scripts rely on these guesses, so they must not change.
    fn owner_of_bare_rows(&self, list: &ClassList) -> Owner {
        let people = list.people().len();
        let rows = list.link_labels().count();
        let full_names = list.link_labels().filter(|label| names::is_full_name(label)).count();
        let is_table = has_extension(&self.path, &["csv", "tsv"]);
        let looks_like_list = is_table
            || has_word(&self.name(), &LIST_WORDS)
            || (list.entries.len() > rows && list.has_only_full_names());
        if people >= MIN_CLASS_SIZE
            || (people > 1 && full_names * 2 > rows)
            || (people > 0 && looks_like_list)
        {
            Owner::Class
        } else if list.has_only_own_labels() {
            Owner::Student
        } else if people > 1 || rows >= MIN_CLASS_SIZE || (is_table && rows > 1) {
            Owner::Unclear
        } else {
            Owner::Student
        }
    }

    /// Lists the names of a folder's entries, or the people in a file without a header.
    fn inner_names(&self) -> BTreeSet<String> {
        let of_entries = || self.entries().iter().map(Self::name).collect();
        self.list(Shape::BareRows).map_or_else(of_entries, ClassList::people)
    }
}

/// What the items in one place show about an item among them whose owner is unclear.
pub(super) struct Neighbours {
    has_student_file: bool,
    student_folder_count: usize,
    /// The number of items in which each name occurs.
    name_counts: BTreeMap<String, usize>,
}

impl Neighbours {
    pub(super) fn of(items: &[Item]) -> Self {
        let mut name_counts = BTreeMap::new();
        for name in items.iter().flat_map(Item::inner_names) {
            *name_counts.entry(name).or_default() += 1;
        }
        let folders = items.iter().filter(|item| item.is_folder() && item.has_link());
        let mut files = items.iter().filter(|item| !item.is_folder() && item.has_link());
        Self {
            has_student_file: files.any(|file| file.owner() == Owner::Student),
            student_folder_count: folders.filter(|folder| folder.owner() == Owner::Student).count(),
            name_counts,
        }
    }

    /// Whether an item is one student's, by itself, because others are, or because they use the same names.
    pub(super) fn make_personal(&self, item: &Item) -> bool {
        if item.is_folder() {
            return self.make_folder_personal(item);
        }
        let people = item.inner_names();
        let shared = people.iter().filter(|name| self.name_counts[*name] > 1).count();
        self.has_student_file || (shared > 1 && shared * 2 > people.len())
    }

    fn make_folder_personal(&self, folder: &Item) -> bool {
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

//! Reads the files and folders that were handed in, and decides which of them hold the work of several students.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher, Hash};
use std::path::{Path, PathBuf};

use ringside_lab::encoding::{NotText, text_of};
use ringside_language::text;
use thiserror::Error;

use super::class_list::{self, ClassList, Shape};
use super::columns::has_word;
use super::link_repair::repair_links;
use super::signatures::signers;
use super::{html, is_archive, links, names, platforms};

/// The size of the largest file that is searched for links.
pub const MAX_FILE_BYTES: usize = 20_000_000;

/// What operating systems leave in folders, besides names that begin with a dot.
const SYSTEM_FILES: [&str; 3] = ["__MACOSX", "Thumbs.db", "desktop.ini"];

/// Words that mark the name of a file as that of a class list, in English and German.
const LIST_WORDS: [&str; 9] =
    ["class", "group", "list", "roster", "section", "students", "gruppe", "kurs", "liste"];

/// A file or a folder in which this many entries have links is more likely a class than one student's attempts.
pub(super) const MIN_CLASS_SIZE: usize = 10;
/// A student rarely labels more links than this with words that look like names.
const MAX_ATTEMPTS: usize = 3;

/// The most lines and bytes of a class list without links. Each link allows a hundredth more.
const LIST_LINES: usize = 10_000;
const LIST_BYTES: usize = 1_000_000;

/// A file or a folder, with what it contains.
#[derive(Debug)]
pub struct Item {
    pub(super) path: PathBuf,
    pub(super) content: Content,
    /// Whether it is pasted text, which has no name that could be a student's.
    pub(super) is_pasted: bool,
    /// A hash of a file's bytes, if they are known.
    pub(super) digest: Option<u64>,
}

#[derive(Debug)]
pub(super) enum Content {
    /// A text, read both as one student's links and as a class list.
    Text {
        links: Vec<String>,
        list: ClassList,
        excerpt: String,
    },
    /// A link that was given without a file.
    Link(String),
    /// A text that is not UTF-8. Its links are ASCII, and so are whole, but its names would be corrupt.
    OtherEncoding {
        links: Vec<String>,
        /// The number of its links, including equal ones in different rows.
        link_count: usize,
        error: UnreadableFile,
    },
    Unreadable(UnreadableFile),
    Folder(Vec<Item>),
}

/// A file that cannot be read.
#[derive(Clone, Debug, Error)]
#[error("{name}: {reason}")]
pub struct UnreadableFile {
    /// Its name or path.
    pub name: String,
    /// What the system, the browser or the reader of its format has reported.
    pub reason: String,
}

impl UnreadableFile {
    /// Gives an error the name of its file.
    pub fn new(name: &dyn Display, reason: &dyn Display) -> Self {
        Self { name: name.to_string(), reason: reason.to_string() }
    }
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
    fn new(path: &Path, content: Content) -> Self {
        Self { path: path.to_owned(), content, is_pasted: false, digest: None }
    }

    /// Reads a file.
    pub fn file(path: &Path, bytes: &[u8]) -> Self {
        Self { digest: Some(digest_of(bytes)), ..Self::decoded(path, bytes) }
    }

    /// Stands for a student's archive, which is not read.
    pub(super) fn attached_archive(path: &Path, unpacked: &Self) -> Self {
        let digests: Vec<_> = unpacked.files().iter().map(|file| file.digest).collect();
        Self { digest: Some(digest_of(digests)), ..Self::decoded(path, &[]) }
    }

    fn decoded(path: &Path, bytes: &[u8]) -> Self {
        if is_archive(path) {
            return Self::unreadable(path, text!("unpack this archive, and grade its folder"));
        }
        if bytes.len() > MAX_FILE_BYTES {
            return Self::too_large(path);
        }
        match decode(bytes) {
            Ok(text) => Self::text(path, &text),
            Err(_) if has_extension(path, &["doc", "docx", "odt", "pages"]) => Self::unreadable(
                path,
                text!("this is not a text file: open the document, and copy the link from it"),
            ),
            Err(error @ NotText::Encoding { .. }) => {
                let lossy = Self::text(path, &String::from_utf8_lossy(bytes));
                let content = Content::OtherEncoding {
                    links: lossy.links().to_vec(),
                    link_count: lossy.link_count(),
                    error: UnreadableFile::new(&path.display(), &error),
                };
                Self::new(path, content)
            }
            Err(error) => Self::unreadable(path, &error.to_string()),
        }
    }

    fn text(path: &Path, text: &str) -> Self {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let text = repair_links(&if is_page(path) { html::to_text(&text) } else { text });
        let list = read_list(&text);
        let in_words = links::find_all(&text);
        // In a table, no space stands between a link and the next cell.
        let in_cells = links::distinct(list.homework_links().cloned());
        let is_table = list.shape == Shape::StudentColumns || in_cells.len() >= in_words.len();
        let links = if is_table { in_cells } else { in_words };
        Self::new(path, Content::Text { links, list, excerpt: links::excerpt(&text) })
    }

    /// Reads pasted text, which is a class list in every layout. Messages call it `name`.
    pub fn pasted(name: &str, bytes: &[u8]) -> Self {
        Self { is_pasted: true, ..Self::decoded(Path::new(name), bytes) }
    }

    /// Takes a link as the work of a student without a name.
    pub fn link(link: &str) -> Self {
        Self::new(Path::new(""), Content::Link(link.to_owned()))
    }

    /// Stands for a file that cannot be read.
    pub fn unreadable(path: &Path, reason: &str) -> Self {
        Self::new(path, Content::Unreadable(UnreadableFile::new(&path.display(), &reason)))
    }

    /// Stands for a file of more than [`MAX_FILE_BYTES`].
    pub fn too_large(path: &Path) -> Self {
        Self::unreadable(
            path,
            &text!("it is larger than {limit} MB", limit = MAX_FILE_BYTES / 1_000_000),
        )
    }

    /// Makes a folder of its entries.
    pub fn folder(path: &Path, entries: Vec<Self>) -> Self {
        Self::new(path, Content::Folder(entries))
    }

    /// Sorts files into the folders that their relative paths name, in the order of their names.
    pub fn tree(files: Vec<Self>) -> Vec<Self> {
        Self::tree_at(files, 1)
    }

    fn tree_at(files: Vec<Self>, depth: usize) -> Vec<Self> {
        /// Deeper folders are flattened, so that no path can exhaust the stack.
        const MAX_DEPTH: usize = 32;
        let mut groups: BTreeMap<String, Vec<Self>> = BTreeMap::new();
        for file in files {
            let parts: Vec<_> =
                file.path.iter().take(depth).map(|part| part.to_string_lossy()).collect();
            groups.entry(parts.join("/")).or_default().push(file);
        }
        let mut items = Vec::new();
        for (path, mut below) in groups {
            // An archive may also list a folder that is not empty.
            let is_listed = below
                .extract_if(.., |item| item.is_folder() && item.path == Path::new(&path))
                .count()
                > 0;
            items.extend(below.extract_if(.., |file| {
                depth == MAX_DEPTH || file.path.iter().nth(depth).is_none()
            }));
            if is_listed || !below.is_empty() {
                items.push(Self::folder(Path::new(&path), Self::tree_at(below, depth + 1)));
            }
        }
        items
    }

    /// Returns its path, for messages.
    pub fn label(&self) -> String {
        self.path.display().to_string()
    }

    /// Counts its links, including equal ones in different rows or files.
    pub fn link_count(&self) -> usize {
        match &self.content {
            Content::Text { links, list, .. } => links.len().max(list.homework_links().count()),
            Content::OtherEncoding { link_count, .. } => *link_count,
            Content::Link(_) => 1,
            Content::Unreadable(_) => 0,
            Content::Folder(items) => items.iter().map(Self::link_count).sum(),
        }
    }

    /// Lists the files below a folder. A file lists itself.
    pub fn files(&self) -> Vec<&Self> {
        self.leaves().into_iter().filter(|leaf| !leaf.is_folder()).collect()
    }

    /// Like [`Self::files`], with the empty folders.
    pub(super) fn leaves(&self) -> Vec<&Self> {
        match self.entries() {
            [] => vec![self],
            items => items.iter().flat_map(Self::leaves).collect(),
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
        let name = if self.is_folder() && !is_archive(&self.path) {
            self.path.file_name()
        } else {
            self.path.file_stem()
        };
        name.unwrap_or_default().to_string_lossy().into_owned()
    }

    /// Returns the different links in a file.
    fn links(&self) -> &[String] {
        match &self.content {
            Content::Text { links, .. } | Content::OtherEncoding { links, .. } => links,
            Content::Link(_) | Content::Unreadable(_) | Content::Folder(_) => &[],
        }
    }

    fn has_link(&self) -> bool {
        !self.links().is_empty() || self.entries().iter().any(Self::has_link)
    }

    pub(super) fn entries(&self) -> &[Self] {
        if let Content::Folder(items) = &self.content { items } else { &[] }
    }

    /// Returns the rows of a text of this shape.
    pub(super) fn list(&self, shape: Shape) -> Option<&ClassList> {
        match &self.content {
            Content::Text { list, .. } if list.shape == shape => Some(list),
            _ => None,
        }
    }

    /// Returns the rows of a text without a header. Lines such as `Quick Way: link` are only labels if the file or its
    /// folder can be a student's. For more lines than a student has attempts, that takes a full name.
    pub(super) fn list_without_header(&self) -> Option<&ClassList> {
        let has_student = |list: &ClassList| {
            let is_long = list.people().len() > MAX_ATTEMPTS;
            let names_student = if is_long { names::is_full_name } else { names::names_person };
            let folder = self.path.parent().and_then(Path::file_name).unwrap_or_default();
            !(list.people().len() > 1 && has_word(&self.name(), &LIST_WORDS))
                && (names_student(&self.name()) || names_student(&folder.to_string_lossy()))
        };
        let labelled =
            self.list(Shape::Labels).filter(|list| !list.has_header && !has_student(list));
        self.list(Shape::BareRows).or(labelled)
    }

    /// Lists the different names in its links, in lower case.
    fn signers(&self) -> BTreeSet<String> {
        self.leaves().into_iter().flat_map(|file| signers(file.readable_links())).collect()
    }

    fn readable_links(&self) -> &[String] {
        if let Content::Text { links, .. } = &self.content { links } else { &[] }
    }

    /// Whether one of its links is signed with its own name.
    pub(super) fn is_signed_by_namesake(&self) -> bool {
        self.signers().iter().any(|signer| names::fit(signer, &self.name()))
    }

    /// Whether its links are signed with different names. A folder that has one of these names does not count, because
    /// it is that student's.
    pub(super) fn has_several_signers(&self) -> bool {
        self.signers().len() > 1 && !(self.is_folder() && self.is_signed_by_namesake())
    }

    pub(super) fn owner(&self) -> Owner {
        if self.list(Shape::StudentColumns).is_some() || self.has_several_signers() {
            return Owner::Class;
        }
        if let Some(list) = self.list_without_header() {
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

    /// Guesses from the words whether the rows of a text are students.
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
        self.list_without_header().map_or_else(of_entries, ClassList::people)
    }
}

/// What the items in one place show about an item among them whose owner is unclear.
pub(super) struct Neighbours {
    /// Whether the item has no neighbour.
    pub(super) is_alone: bool,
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
            is_alone: items.len() == 1,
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

    /// Whether a table with a column of names could also be one student's list of their attempts.
    pub(super) fn question_table(&self, list: &ClassList) -> bool {
        let is_among_students = self.has_student_file || self.student_folder_count > 0;
        // Only a platform's sheet has its numbers for the students.
        list.entries.len() < MIN_CLASS_SIZE
            && list.entries.iter().all(|entry| entry.id.is_none())
            && (is_among_students || list.link_labels().any(names::is_own_label))
    }

    fn make_folder_personal(&self, folder: &Item) -> bool {
        let with_link = || folder.entries().iter().filter(|item| item.has_link());
        let shared = with_link()
            .filter(|item| self.name_counts[&item.name()] > 1 && item.owner() == Owner::Student)
            .count();
        let is_attempt = |item: &Item| {
            item.owner() == Owner::Student && names::person_in(&item.name()).is_none()
        };
        folder.owner() == Owner::Student
            || (names::names_person(&folder.name())
                && !folder.has_several_signers()
                && with_link().all(is_attempt))
            || self.student_folder_count > 1
            || shared * 2 >= with_link().count()
    }
}

fn digest_of(content: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(content)
}

/// Decodes a text, or takes the address from a shortcut of macOS.
fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, NotText> {
    if bytes.starts_with(b"bplist") {
        return Ok(bytes
            .iter()
            .map(|byte| if byte.is_ascii_graphic() { char::from(*byte) } else { ' ' })
            .collect());
    }
    text_of(bytes)
}

/// Reads a text as a class list. Of a text that is too long for one, such as measurements, only the lines with links count.
fn read_list(text: &str) -> ClassList {
    let has_link = |line: &&str| line.split_whitespace().any(links::is_homework_link);
    let with_link: Vec<&str> = text.lines().filter(has_link).collect();
    let allowed = |base: usize| (base / 100).saturating_mul(100 + with_link.len());
    if text.len() <= allowed(LIST_BYTES) && text.lines().count() <= allowed(LIST_LINES) {
        return class_list::read(text);
    }
    let mut list = class_list::read(&with_link.join("\n"));
    list.remarks.push(text!("each line without a link in this long file").to_owned());
    list
}

pub(super) fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension()
        .is_some_and(|own| extensions.iter().any(|other| own.eq_ignore_ascii_case(other)))
}

fn is_page(path: &Path) -> bool {
    has_extension(path, &["html", "htm"])
}

/// Whether a relative path is, or lies in, a teacher's feedback or something that an operating system has left behind.
pub fn is_ignored(path: &Path) -> bool {
    let mut names = path.iter().map(|name| name.to_string_lossy());
    // A dot before a space stands for a missing first name, and a group may be called ".NET".
    let is_students = |name: &str| {
        name.starts_with(". ") || (platforms::is_submission(name) && !name.starts_with("._"))
    };
    let is_hidden = |name: &str| name.starts_with('.') && !is_students(name);
    names.any(|name| {
        is_hidden(&name) || SYSTEM_FILES.contains(&&*name) || platforms::is_feedback(&name)
    })
}

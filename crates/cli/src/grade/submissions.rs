//! Collects one submission for each student from links, class lists, single files and folders.

use std::collections::BTreeMap;
use std::mem;
use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use ringside_lab::format::shortened;
use walkdir::WalkDir;

use super::class_list::{self, ClassList};
use super::platforms::{canvas_student, is_canvas_download, moodle_student};
use super::{html, links};
use crate::input;
use crate::terminal::note;

/// The number of characters that a note quotes from a line of a class list.
const MAX_REMARK_CHARACTERS: usize = 60;
/// What operating systems leave in folders, besides names that begin with a dot.
const SYSTEM_FILES: [&str; 3] = ["__MACOSX", "Thumbs.db", "desktop.ini"];

/// What one student has handed in.
#[derive(Default)]
pub(super) struct Submission {
    /// The student's name, the name of her file or folder, or else the submission's number, counted from 1.
    pub(super) name: String,
    pub(super) links: Vec<String>,
    /// The reason why one of her files could not be read.
    pub(super) file_error: Option<String>,
    /// The name to use if another submission has the same `name`.
    longer_name: Option<String>,
}

impl Submission {
    fn of_text(text: &Result<String>) -> Self {
        match text {
            Ok(text) => Self { links: links::find_all(text), ..Self::default() },
            Err(error) => Self { file_error: Some(format!("{error:#}")), ..Self::default() },
        }
    }

    fn merge(&mut self, other: Self) {
        self.links = links::distinct(mem::take(&mut self.links).into_iter().chain(other.links));
        self.file_error = self.file_error.take().or(other.file_error);
    }
}

/// Reads the arguments of `ringside grade` as the work of a class.
pub(super) fn of_class(arguments: &[String]) -> Result<Vec<Submission>> {
    let mut files = Vec::new();
    for path in arguments.iter().map(PathBuf::from) {
        files.extend(if path.is_dir() { files_in(&path)? } else { vec![path] });
    }
    let mut class = Class { is_from_canvas: is_canvas_download(&files), ..Class::default() };
    for argument in arguments {
        let path = Path::new(argument);
        if is_link(argument) {
            class.add(None, Submission { links: vec![argument.clone()], ..Submission::default() });
        } else if path.is_dir() {
            class.add_folder(path)?;
        } else {
            class.add_named_file(path, arguments.len() > 1)?;
        }
    }
    Ok(class.with_distinct_names())
}

/// Reads the arguments of `ringside grade` as the work of one student.
pub(super) fn of_one_student(arguments: &[String]) -> Result<Submission> {
    let mut submission = Submission::default();
    for argument in arguments {
        let path = Path::new(argument);
        if is_link(argument) {
            submission.merge(Submission { links: vec![argument.clone()], ..Submission::default() });
        } else if path.is_dir() {
            submission.merge(Folder::read(path)?.work);
        } else {
            submission.merge(Submission::of_text(&read_text(path)));
        }
    }
    Ok(submission)
}

/// Whether an argument is meant as a link. `class.csv` is a file even if it is missing, so that the error says so.
fn is_link(argument: &str) -> bool {
    let path = Path::new(argument);
    let looks_like_link = argument.contains('#') || links::link_score(argument) != 0;
    !input::is_standard_stream(path)
        && !path.exists()
        && (looks_like_link || path.extension().is_none())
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

/// Lists the files and folders below a folder by name, down to a depth.
fn entries_in(folder: &Path, max_depth: usize) -> Result<Vec<PathBuf>> {
    let walk = WalkDir::new(folder).min_depth(1).max_depth(max_depth).sort_by_file_name();
    let entries = walk.into_iter().filter_entry(|entry| {
        let name = entry.file_name().to_string_lossy();
        !name.starts_with('.') && !SYSTEM_FILES.contains(&&*name)
    });
    entries.map(|entry| Ok(entry?.into_path())).collect()
}

fn files_in(folder: &Path) -> Result<Vec<PathBuf>> {
    Ok(entries_in(folder, usize::MAX)?.into_iter().filter(|path| path.is_file()).collect())
}

/// Whether a file is a class list wherever it lies: it is a table, or has links beside different names.
fn is_clearly_list(path: &Path, list: &ClassList) -> bool {
    let with_link = list
        .entries
        .iter()
        .filter(|entry| entry.link.as_deref().is_some_and(links::is_homework_link));
    let mut names = with_link.map(|entry| &entry.name).filter(|name| !name.is_empty());
    let first_name = names.next();
    has_extension(path, &["csv", "tsv"])
        || list.has_named_columns
        || names.any(|name| Some(name) != first_name)
}

/// The files below a folder, read as if they were one student's.
struct Folder {
    files: Vec<PathBuf>,
    files_with_link: usize,
    work: Submission,
}

impl Folder {
    fn read(path: &Path) -> Result<Self> {
        let files = files_in(path)?;
        let mut work = Submission::default();
        let mut files_with_link = 0;
        for file in &files {
            let part = Submission::of_text(&read_text(file));
            files_with_link += usize::from(!part.links.is_empty());
            work.merge(part);
        }
        Ok(Self { files, files_with_link, work })
    }
}

/// The submissions that have been read so far.
#[derive(Default)]
struct Class {
    submissions: Vec<Submission>,
    /// The index of the submission of each student whom a platform or a form identifies.
    indices: BTreeMap<String, usize>,
    is_from_canvas: bool,
}

impl Class {
    fn platform_student(&self, path: &Path) -> Option<String> {
        moodle_student(path).or_else(|| canvas_student(path).filter(|_| self.is_from_canvas))
    }

    /// Adds a submission, or merges it into an earlier one with the same `identity`.
    fn add(&mut self, identity: Option<String>, mut submission: Submission) {
        let next = self.submissions.len();
        let index = identity.map_or(next, |identity| *self.indices.entry(identity).or_insert(next));
        if index < next {
            return self.submissions[index].merge(submission);
        }
        if submission.name.is_empty() {
            submission.name = (next + 1).to_string();
        }
        self.submissions.push(submission);
    }

    /// Adds the work in one student's file or folder, whose path names her.
    fn add_at(&mut self, path: &Path, work: Submission) {
        let student = self.platform_student(path);
        // Other names can have the form of Canvas's by chance, and a student must not vanish without a word.
        if let Some(student) = &student
            && self.indices.contains_key(student)
            && moodle_student(path).is_none()
        {
            note(&format!(
                "{} is read as another Canvas file of {student}; rename it if it is somebody else's",
                input::name(path)
            ));
        }
        let own_name = if path.is_dir() { path.file_name() } else { path.file_stem() };
        let name = student
            .clone()
            .unwrap_or_else(|| own_name.unwrap_or_default().to_string_lossy().into_owned());
        self.add(student, Submission { name, longer_name: Some(input::name(path)), ..work });
    }

    /// Adds a folder that has a file or a folder for each student.
    fn add_folder(&mut self, folder: &Path) -> Result<()> {
        let paths = entries_in(folder, 1)?;
        let mut folders = BTreeMap::new();
        for path in paths.iter().filter(|path| path.is_dir()) {
            folders.insert(path, Folder::read(path)?);
        }
        // A folder with links in several files is a group's, unless most folders beside it are single students'.
        let single = folders.values().filter(|folder| folder.files_with_link == 1).count();
        let are_personal = single * 2 > folders.len();
        for path in &paths {
            match folders.remove(path) {
                Some(folder) => self.add_found_folder(path, folder, are_personal)?,
                None => self.add_found_file(path),
            }
        }
        Ok(())
    }

    /// Adds the folder of a student or of a group, with a note wherever it could be the other.
    fn add_found_folder(&mut self, path: &Path, folder: Folder, is_personal: bool) -> Result<()> {
        let name = input::name(path);
        let names_students = |file: &PathBuf| {
            self.platform_student(file).is_some() || has_extension(file, &["csv", "tsv"])
        };
        // A symbolic link could lead back to a folder above it.
        if !path.is_symlink() {
            if folder.files.iter().any(names_students) {
                return self.add_folder(path);
            }
            if folder.files_with_link > 1 && !is_personal {
                note(&format!("{name} is read as the work of several students"));
                return self.add_folder(path);
            }
        }
        if let count @ 2.. = folder.files.len() {
            note(&format!("{name}: its {count} files are read as the work of one student"));
        }
        self.add_at(path, folder.work);
        Ok(())
    }

    /// Adds a file that is one student's, unless it clearly is a class list.
    fn add_found_file(&mut self, path: &Path) {
        let text = read_text(path);
        // The pages of Canvas have their own words beside the link.
        let is_personal = moodle_student(path).is_some()
            || (is_page(path) && self.platform_student(path).is_some());
        let list = text.as_deref().ok().map(class_list::read);
        match list.filter(|_| !is_personal) {
            Some(list) if is_clearly_list(path, &list) => self.add_list(path, list),
            list => self.add_own_file(path, &text, list.as_ref()),
        }
    }

    /// Adds one student's file, with a note if it could also be read as a `list` of several.
    fn add_own_file(&mut self, path: &Path, text: &Result<String>, list: Option<&ClassList>) {
        if list.is_some_and(|list| list.entries.len() > 1) {
            note(&format!("{} is read as the work of one student", input::name(path)));
        }
        self.add_at(path, Submission::of_text(text));
    }

    /// Adds a file from the command line, which is a class list unless it clearly is one student's.
    fn add_named_file(&mut self, path: &Path, is_one_of_several: bool) -> Result<()> {
        if path.is_file() && (is_page(path) || self.platform_student(path).is_some()) {
            self.add_found_file(path);
            return Ok(());
        }
        let text = read_text(path)?;
        let list = class_list::read(&text);
        let with_link: Vec<_> = list.entries.iter().filter(|entry| entry.link.is_some()).collect();
        let is_personal = match with_link[..] {
            [] => is_one_of_several,
            [only] => only.name.is_empty(),
            _ => false,
        };
        let is_table = list.entries.len() > 1 && is_clearly_list(path, &list);
        if !is_personal || is_table || input::is_standard_stream(path) {
            self.add_list(path, list);
        } else {
            self.add_own_file(path, &Ok(text), Some(&list));
        }
        Ok(())
    }

    fn add_list(&mut self, path: &Path, list: ClassList) {
        for remark in list.remarks {
            let remark = shortened(&remark, MAX_REMARK_CHARACTERS);
            note(&format!("{}: `{remark}` is not read as a student", input::name(path)));
        }
        let file_name = (list.entries.len() == 1).then(|| input::name(path));
        for entry in list.entries {
            let detail = entry.account.as_ref().or(file_name.as_ref());
            let longer_name = detail.map(|detail| format!("{} ({detail})", entry.name));
            let identity =
                entry.account.filter(|_| list.is_form).map(|account| account.to_lowercase());
            let links = Vec::from_iter(entry.link);
            self.add(
                identity,
                Submission { name: entry.name, links, file_error: None, longer_name },
            );
        }
    }

    fn with_distinct_names(mut self) -> Vec<Submission> {
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for submission in &self.submissions {
            *counts.entry(submission.name.clone()).or_default() += 1;
        }
        for submission in &mut self.submissions {
            if counts[&submission.name] > 1
                && let Some(longer_name) = submission.longer_name.take()
            {
                submission.name = longer_name;
            }
        }
        self.submissions
    }
}

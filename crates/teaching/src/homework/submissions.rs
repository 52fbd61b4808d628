//! Collects one submission for each student from links, class lists, single files and folders.

use std::collections::BTreeMap;
use std::mem;
use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use ringside_lab::format::shortened;

use super::class_list::{ClassList, Shape};
use super::files::{Content, Item, Neighbours, Owner};
use super::links;
use super::platforms::{canvas_student, have_own_attachments, is_canvas_download, moodle_student};
use crate::input;
use crate::terminal::note;

/// The number of characters that a note quotes from a line of a class list.
const MAX_REMARK_CHARACTERS: usize = 60;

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
    fn of_link(link: &str) -> Self {
        Self { links: vec![link.to_owned()], ..Self::default() }
    }

    fn of_item(item: &Item) -> Self {
        let mut submission = Self::default();
        match &item.content {
            Content::Text { links, .. } => submission.links.clone_from(links),
            Content::Unreadable(error) => submission.file_error = Some(format!("{error:#}")),
            Content::Folder(items) => {
                items.iter().for_each(|item| submission.merge(Self::of_item(item)));
            }
        }
        submission
    }

    fn merge(&mut self, other: Self) {
        self.links = links::distinct(mem::take(&mut self.links).into_iter().chain(other.links));
        self.file_error = self.file_error.take().or(other.file_error);
    }
}

/// Reads the arguments of `ringside grade` as the work of a class.
pub(super) fn of_class(arguments: &[String]) -> Result<Vec<Submission>> {
    let paths = arguments.iter().filter(|argument| !is_link(argument));
    let items = paths.map(|path| Item::read(Path::new(path))).collect::<Result<Vec<_>>>()?;
    let mut class = Class { is_from_canvas: is_from_canvas(&items), ..Class::default() };
    let neighbours = Neighbours::of(&items);
    let mut items = items.iter().peekable();
    for argument in arguments {
        match items.next_if(|item| item.path.as_os_str() == argument.as_str()) {
            Some(item) => class.add_argument(item, &neighbours, arguments.len() == 1)?,
            None => class.add(None, Submission::of_link(argument)),
        }
    }
    Ok(class.with_distinct_names())
}

/// Whether the files come from Canvas. The names of class lists can have Canvas's form by chance, so they count only
/// without a header, and with numbers that Canvas could have given.
fn is_from_canvas(items: &[Item]) -> bool {
    let paths = |counts: fn(&Item) -> bool| -> Vec<PathBuf> {
        let files = items.iter().flat_map(Item::files);
        files.filter(|file| file.is_page() || counts(file)).map(|file| file.path.clone()).collect()
    };
    let without_header = paths(|file| file.list(Shape::StudentColumns).is_none());
    is_canvas_download(&paths(|file| file.owner() != Owner::Class))
        || (is_canvas_download(&without_header) && have_own_attachments(&without_header))
}

/// Reads the arguments of `ringside grade` as the work of one student.
pub(super) fn of_one_student(arguments: &[String]) -> Result<Submission> {
    let mut submission = Submission::default();
    for argument in arguments {
        submission.merge(if is_link(argument) {
            Submission::of_link(argument)
        } else {
            Submission::of_item(&Item::read(Path::new(argument))?)
        });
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

/// Whether a file on the command line is a class list, although it has no header with a column of students.
fn is_list_without_header(file: &Item, list: &ClassList, is_alone: bool) -> bool {
    let with_link: Vec<_> = list.entries.iter().filter(|entry| !entry.links.is_empty()).collect();
    if !is_alone {
        let has_one_bare_link = list.shape == Shape::BareRows && with_link.len() == 1;
        return has_one_bare_link && !file.is_page() && list.has_only_full_names();
    }
    let has_rows = if file.is_page() {
        with_link.iter().filter(|entry| !entry.name.is_empty()).count() > 1
    } else {
        !matches!(with_link[..], [only] if only.name.is_empty())
    };
    has_rows && !list.has_only_own_labels()
}

/// Says that an item is read as the work of a class, unless a header or a folder's size makes that plain.
fn note_if_guessed(item: &Item) {
    let name = input::name(&item.path);
    if item.list(Shape::BareRows).is_some() {
        note(&format!("{name} has no header, and is read as a class list"));
    } else if item.owner() == Owner::Unclear {
        note(&format!("{name} is read as the work of several students"));
    }
}

/// The submissions that have been read so far.
#[derive(Default)]
struct Class {
    submissions: Vec<Submission>,
    /// The index of the submission of each student whom a platform or an account identifies.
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
    fn add_student(&mut self, item: &Item) {
        let path = &item.path;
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
        let has_several_parts = match &item.content {
            Content::Text { list, .. } => list.entries.len() > 1,
            _ => item.files().len() > 1,
        };
        if has_several_parts && student.is_none() {
            let advice = if item.is_folder() {
                "grade a group's folder alone"
            } else {
                "a class list needs a header such as Name,Link"
            };
            note(&format!("{} is read as the work of one student; {advice}", input::name(path)));
        }
        let name = student.clone().unwrap_or_else(|| item.name());
        let longer_name = Some(input::name(path));
        self.add(student, Submission { name, longer_name, ..Submission::of_item(item) });
    }

    /// Adds a file or a folder from the command line.
    fn add_argument(&mut self, item: &Item, neighbours: &Neighbours, is_alone: bool) -> Result<()> {
        let is_from_platform = self.platform_student(&item.path).is_some();
        match &item.content {
            Content::Unreadable(error)
                if !item.path.is_file() || (is_alone && !is_from_platform) =>
            {
                bail!("{error:#}")
            }
            // A shell turns `class/*` into the folders of the students.
            Content::Folder(items) if is_alone || !neighbours.make_personal(item) => {
                self.add_all(items);
            }
            Content::Text { list, .. }
                if input::is_standard_stream(&item.path)
                    || (!is_from_platform && is_list_without_header(item, list, is_alone)) =>
            {
                if !is_alone {
                    note_if_guessed(item);
                }
                self.add_list(&item.path, list);
            }
            _ => self.add_item(item, neighbours),
        }
        Ok(())
    }

    fn add_all(&mut self, items: &[Item]) {
        let neighbours = Neighbours::of(items);
        for item in items {
            self.add_item(item, &neighbours);
        }
    }

    /// Adds the work of one student or of several, with a note wherever it could be the other.
    fn add_item(&mut self, item: &Item, neighbours: &Neighbours) {
        let is_from_platform = |file: &&Item| self.platform_student(&file.path).is_some();
        let has_several_students = match item.owner() {
            _ if item.files().iter().any(is_from_platform) => item.is_folder(),
            Owner::Class => {
                note_if_guessed(item);
                true
            }
            Owner::Unclear if !neighbours.make_personal(item) => {
                note_if_guessed(item);
                true
            }
            Owner::Unclear | Owner::Student => false,
        };
        match &item.content {
            Content::Folder(items) if has_several_students => self.add_all(items),
            Content::Text { list, .. } if has_several_students => self.add_list(&item.path, list),
            _ => self.add_student(item),
        }
    }

    fn add_list(&mut self, path: &Path, list: &ClassList) {
        for remark in &list.remarks {
            let remark = shortened(remark, MAX_REMARK_CHARACTERS);
            note(&format!("{}: `{remark}` is not read as a student", input::name(path)));
        }
        let file_name = (list.entries.len() == 1).then(|| input::name(path));
        for entry in &list.entries {
            let name = entry.name.clone();
            let detail = entry.account.as_ref().or(file_name.as_ref());
            let longer_name = detail.map(|detail| format!("{name} ({detail})"));
            let identity = entry.account.as_ref().map(|account| account.to_lowercase());
            if let Some(index) = identity.as_ref().and_then(|account| self.indices.get(account))
                && let earlier = &self.submissions[*index].name
                && !earlier.eq_ignore_ascii_case(&name)
            {
                note(&format!(
                    "{name} has the account of {earlier}, so both rows are read as one student"
                ));
            }
            let links = entry.links.clone();
            self.add(identity, Submission { name, links, file_error: None, longer_name });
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

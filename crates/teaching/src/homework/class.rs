//! Collects one submission for each student from links, class lists, single files and folders.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use ringside_lab::format::shortened;
use ringside_language::text;
use strum::{EnumString, IntoStaticStr};

use super::accounts::Accounts;
use super::class_list::{ClassList, Shape, StudentEntry};
use super::files::{Content, Item, Neighbours, Owner, UnreadableFile};
use super::platforms::{
    Platform, Student, have_own_attachments, is_canvas_download, may_be_chance, student_in,
    worksheet_id,
};
use super::submission::{Source, Submission};
use super::{doubts, is_archive, loose_rows, names, signatures};

/// The number of characters that a note quotes from a line of a class list.
const MAX_REMARK_CHARACTERS: usize = 60;

/// What one student is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum Layout {
    /// It is guessed from the names and the contents.
    #[default]
    Auto,
    /// Each file, however deep it lies.
    File,
    /// Each folder in the folder of the class, with everything below it.
    Folder,
    /// Each row of each file.
    Row,
}

impl Layout {
    /// All layouts.
    pub const ALL: [Self; 4] = [Self::Auto, Self::File, Self::Folder, Self::Row];
}

/// What the teacher knows about a class, besides its files.
#[derive(Debug, Default)]
pub struct TeacherInput {
    /// What one student is.
    pub layout: Layout,
    /// Whether a platform's numbers are those of groups.
    pub is_group_work: bool,
    /// The links that the teacher has copied from unread files.
    pub pasted: Vec<PastedLink>,
}

impl From<Layout> for TeacherInput {
    fn from(layout: Layout) -> Self {
        Self { layout, ..Self::default() }
    }
}

/// A text that the teacher has pasted into a student's row.
#[derive(Debug)]
pub struct PastedLink {
    /// The name of the row.
    pub student: String,
    /// One of the row's files, which tells it from a row of the same name.
    pub file: String,
    /// The text.
    pub text: Item,
}

impl PastedLink {
    /// Whether it belongs to the row with this name and these files.
    pub fn is_for(&self, student: &str, files: &[String]) -> bool {
        self.student == student && files.contains(&self.file)
    }
}

/// Returns an unpacked archive that was chosen beside other files, if it is a platform's download. Any other is one
/// student's attachment, which is not read.
pub fn archive_among_files(path: &Path, unpacked: Item) -> Item {
    let class = Class {
        is_from_canvas: is_from_canvas(std::slice::from_ref(&unpacked)),
        ..Class::default()
    };
    let is_students = student_in(path).is_some_and(|(platform, _)| platform != Platform::Canvas);
    if class.is_from_platform(&unpacked) && !is_students {
        unpacked
    } else {
        Item::attached_archive(path, &unpacked)
    }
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

/// Whether a file that was given by itself is a class list, although it has no header with a column of students.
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

/// Says that an item is read as the work of a class, unless a header, signatures or a folder's size make that plain.
fn doubt_about_class(item: &Item, neighbours: &Neighbours) -> Option<String> {
    let name = item.label();
    let is_doubtful = match item.list(Shape::StudentColumns) {
        _ if item.has_several_signers() => {
            !neighbours.is_alone && names::is_full_name(&item.name())
        }
        Some(table) => neighbours.question_table(table),
        None if item.list_without_header().is_some() => {
            return Some(text!("{name} has no header, and is read as a class list"));
        }
        None => item.owner() == Owner::Unclear && !neighbours.is_alone,
    };
    is_doubtful.then(|| text!("{name} is read as the work of several students"))
}

/// The submissions of a class.
#[derive(Clone, Debug, Default)]
pub struct Class {
    /// One submission for each student, in the order of the files.
    pub submissions: Vec<Submission>,
    /// What was skipped, merged or guessed.
    pub notes: Vec<String>,
    /// Whether files have Moodle's names, which do not show whether a number is a student's or a group's.
    pub is_from_moodle: bool,
    /// The index of the submission of each student whom a platform or an account identifies.
    indices: BTreeMap<String, usize>,
    accounts: Accounts,
    is_group_work: bool,
    is_from_canvas: bool,
    layout: Layout,
    /// The doubt about the file or folder that is being read.
    doubt: Option<String>,
}

impl Class {
    /// Assigns links, files and folders to students.
    ///
    /// # Errors
    ///
    /// Fails if the only item is a file that cannot be read, and may be the list of the whole class.
    pub fn read(items: &[Item], input: &TeacherInput) -> Result<Self, UnreadableFile> {
        let TeacherInput { layout, is_group_work, ref pasted } = *input;
        let mut leaves = items.iter().flat_map(Item::leaves);
        let mut class = Self {
            is_from_canvas: is_from_canvas(items),
            is_from_moodle: leaves
                .any(|leaf| matches!(student_in(&leaf.path), Some((Platform::Moodle, _)))),
            is_group_work,
            layout,
            ..Self::default()
        };
        let neighbours = Neighbours::of(items);
        let has_one_folder = items.iter().filter(|item| item.is_folder()).count() == 1;
        for item in class.without_index(items) {
            match (&item.content, layout) {
                (Content::Link(_), _) => class.add(None, Submission::of_item(item)),
                (Content::Text { list, .. }, _) if item.is_pasted => class.add_list(item, list),
                (Content::Unreadable(error) | Content::OtherEncoding { error, .. }, _)
                    if item.is_pasted || (neighbours.is_alone && !class.is_from_platform(item)) =>
                {
                    return Err(error.clone());
                }
                (_, Layout::Auto) => class.add_argument(item, &neighbours),
                (_, Layout::Folder) => {
                    if neighbours.is_alone && is_archive(&item.path) {
                        class.add_entries(item);
                    } else {
                        class.add_folders(item, has_one_folder || is_archive(&item.path));
                    }
                }
                (_, Layout::File | Layout::Row) => class.add_files(item),
            }
        }
        class.finish(pasted);
        Ok(class)
    }

    /// Names the rows, adds the pasted links, and then checks all rows alike.
    fn finish(&mut self, pasted: &[PastedLink]) {
        self.accounts.warn_of_shared(&mut self.submissions);
        let mut rows = signatures::name_rows(std::mem::take(&mut self.submissions));
        for (row, number) in rows.iter_mut().zip(1_usize..) {
            if row.name.is_empty() {
                row.name = row.id.clone().unwrap_or_else(|| number.to_string());
            }
        }
        let names = distinct_names(&rows);
        for (row, name) in rows.iter_mut().zip(&names) {
            for link in pasted {
                if link.is_for(name, &row.files) {
                    row.add_pasted(&link.text);
                }
            }
        }
        signatures::check(&mut rows);
        if self.layout == Layout::Auto {
            doubts::warn_of_duplicate_students(&mut rows);
        } else {
            doubts::warn_only_of_whole_class_rows(&mut rows);
        }
        doubts::warn_of_shared_ids(&mut rows);
        self.submissions =
            rows.into_iter().zip(names).map(|(row, name)| Submission { name, ..row }).collect();
    }

    fn add_files(&mut self, item: &Item) {
        for file in item.files() {
            match &file.content {
                Content::Text { list, .. }
                    if self.layout == Layout::Row && !list.entries.is_empty() =>
                {
                    self.add_list(file, list);
                }
                _ => self.add_whole(None, file),
            }
        }
    }

    /// Adds a student's folder. A download has a student in each entry, and so has a folder that `may_be_class` and has
    /// further folders.
    fn add_folders(&mut self, item: &Item, may_be_class: bool) {
        let student = self.platform_student(&item.path);
        let has_folders = item.entries().iter().any(Item::is_folder);
        if student.is_none() && ((may_be_class && has_folders) || self.is_from_platform(item)) {
            self.add_entries(item);
        } else {
            self.add_whole(student.map(|student| student.label), item);
        }
    }

    /// Adds a file or a folder that the teacher calls one student, unless its signatures say otherwise.
    fn add_whole(&mut self, identity: Option<String>, item: &Item) {
        if item.has_several_signers() && !self.is_from_platform(item) {
            self.add_several(item, &Neighbours::of(&[]));
        } else {
            self.add(identity, self.named_submission(item));
        }
    }

    fn add_entries(&mut self, folder: &Item) {
        for entry in self.without_index(folder.entries()) {
            self.add_folders(entry, folder.entries().len() == 1);
        }
    }

    /// Leaves out the `index.html` in which Brightspace lists everybody's comments. If these have links, it gets a
    /// doubtful row.
    fn without_index<'item>(&mut self, items: &'item [Item]) -> Vec<&'item Item> {
        let is_of_brightspace =
            |item: &Item| matches!(student_in(&item.path), Some((Platform::Brightspace, _)));
        let (indexes, others): (Vec<_>, Vec<_>) = items.iter().partition(|item| {
            item.path.ends_with("index.html")
                && !is_of_brightspace(item)
                && items.iter().any(is_of_brightspace)
        });
        for index in indexes {
            let note = text!("{name} has the comments of all students", name = index.label());
            if index.link_count() > 0 {
                self.add(None, self.guessed_submission(index, Some(note.clone())));
            }
            self.notes.push(note);
        }
        others
    }

    /// Reads an item as one student's work. With a `doubt`, it may also be that of several.
    fn guessed_submission(&self, item: &Item, doubt: Option<String>) -> Submission {
        Submission { may_be_several: doubt.is_some(), doubt, ..self.named_submission(item) }
    }

    fn named_submission(&self, item: &Item) -> Submission {
        let submission =
            Submission { longer_name: Some(item.label()), ..Submission::of_item(item) };
        let source = match self.platform_student(&item.path) {
            Some(Student { label, id, is_group }) => {
                let (id, group) =
                    if is_group || self.is_group_work { (None, id) } else { (id, None) };
                return Submission {
                    name: label,
                    id,
                    group,
                    source: Source::Platform,
                    ..submission
                };
            }
            None if item.is_folder() => Source::Folder,
            None if item.owner() == Owner::Student => Source::File,
            None => Source::List,
        };
        Submission { name: item.name(), source, ..submission }
    }

    fn is_from_platform(&self, item: &Item) -> bool {
        item.leaves().iter().any(|leaf| self.platform_student(&leaf.path).is_some())
    }

    fn platform_student(&self, path: &Path) -> Option<Student> {
        let (platform, student) = student_in(path)?;
        (platform != Platform::Canvas || self.is_from_canvas).then_some(student)
    }

    /// Adds a submission, or merges it into an earlier one with the same `identity`.
    fn add(&mut self, identity: Option<String>, mut submission: Submission) {
        submission.doubt = submission.doubt.or_else(|| self.doubt.clone());
        let next = self.submissions.len();
        let index = identity.map_or(next, |identity| *self.indices.entry(identity).or_insert(next));
        if index < next {
            return self.submissions[index].merge(submission);
        }
        self.submissions.push(submission);
    }

    /// Adds the work in one student's file or folder, whose path names them.
    fn add_student(&mut self, item: &Item) {
        let name = item.label();
        let student = self.platform_student(&item.path).map(|student| student.label);
        let is_canvas = matches!(student_in(&item.path), Some((Platform::Canvas, _)));
        let has_several_parts = match &item.content {
            Content::Text { list, .. } => {
                // The assignment asks for a link, and for a sentence below it.
                let is_as_asked = |first: &StudentEntry| {
                    first.name.is_empty() && !first.links.is_empty() && item.link_count() == 1
                };
                matches!(&list.entries[..], [first, _, ..] if !is_as_asked(first))
            }
            _ => item.leaves().len() > 1,
        };
        let note = match &student {
            // Other names can have the form of Canvas's by chance, and a student must not vanish without a word.
            Some(student)
                if self.indices.contains_key(student) && is_canvas && may_be_chance(&item.path) =>
            {
                Some(text!(
                    "{name} is read as another Canvas file of {student}; rename it if it is somebody else's"
                ))
            }
            None if has_several_parts && item.is_folder() => {
                Some(text!("{name} is read as the work of one student"))
            }
            None if has_several_parts => Some(text!(
                "{name} is read as the work of one student; a class list needs a header such as Name,Link"
            )),
            _ => None,
        };
        // In one file, it takes a second link to hide a student who has done the homework.
        let doubt =
            note.clone().filter(|_| student.is_some() || item.is_folder() || item.link_count() > 1);
        self.notes.extend(note);
        self.add(student, self.guessed_submission(item, doubt));
    }

    /// Adds a file or a folder that was given by itself.
    fn add_argument(&mut self, item: &Item, neighbours: &Neighbours) {
        let is_alone = neighbours.is_alone;
        let has_several_students = match &item.content {
            Content::Text { list, .. } => {
                !self.is_from_platform(item) && is_list_without_header(item, list, is_alone)
            }
            // A shell turns `class/*` into the folders of the students.
            _ => item.is_folder() && (is_alone || !neighbours.make_personal(item)),
        };
        match item.list(Shape::BareRows) {
            _ if !has_several_students => self.add_item(item, neighbours),
            Some(list) if is_alone => self.add_list(item, list),
            _ => self.add_several(item, neighbours),
        }
    }

    /// Adds the work of one student or of several.
    fn add_item(&mut self, item: &Item, neighbours: &Neighbours) {
        let has_several_students = match item.owner() {
            _ if self.is_from_platform(item) => !item.entries().is_empty(),
            Owner::Class => true,
            Owner::Unclear => !neighbours.make_personal(item),
            Owner::Student => false,
        };
        if has_several_students {
            self.add_several(item, neighbours);
        } else {
            self.add_student(item);
        }
    }

    /// Adds the rows of a file or the entries of a folder, with a doubt if they could all be one student's.
    fn add_several(&mut self, item: &Item, neighbours: &Neighbours) {
        let outer_doubt = self.doubt.clone();
        let first = self.submissions.len();
        if let Some(doubt) =
            doubt_about_class(item, neighbours).filter(|_| !self.is_from_platform(item))
        {
            self.notes.push(doubt.clone());
            self.doubt = Some(doubt);
            // A student whose links are all signed by others keeps a row.
            if item.has_several_signers() && !item.is_signed_by_namesake() {
                let row = Submission {
                    name: item.name(),
                    files: vec![item.label()],
                    ..Submission::default()
                };
                self.add(None, row);
            }
        }
        if let Content::Text { list, .. } = &item.content {
            self.add_list(item, list);
        }
        let neighbours = Neighbours::of(item.entries());
        for entry in self.without_index(item.entries()) {
            self.add_item(entry, &neighbours);
        }
        // If it has a student's name, the other signers' links may be copies. No layout settles that.
        if self.doubt != outer_doubt && item.has_several_signers() {
            for row in &mut self.submissions[first..] {
                row.identity_doubt.clone_from(&self.doubt);
            }
        }
        self.doubt = outer_doubt;
    }

    fn add_list(&mut self, file: &Item, list: &ClassList) {
        let (entries, unused) = if list.has_header {
            (list.entries.clone(), Vec::new())
        } else {
            loose_rows::students(&list.entries)
        };
        for remark in list.remarks.iter().chain(&unused) {
            self.note_unused(file, remark);
        }
        for entry in entries {
            self.add_row(file, list, entry);
        }
    }

    fn note_unused(&mut self, file: &Item, words: &str) {
        let remark = shortened(words, MAX_REMARK_CHARACTERS);
        self.notes.push(text!("{name}: `{remark}` is not read as a student", name = file.label()));
    }

    fn add_row(&mut self, file: &Item, list: &ClassList, entry: StudentEntry) {
        let StudentEntry { name, links, account, id, email, text, doubt } = entry;
        let detail = account.clone().or_else(|| (list.entries.len() == 1).then(|| file.label()));
        let account = account.map(|account| account.to_lowercase());
        // A row of Moodle's worksheet belongs to the folder with the same name and number.
        let label = id.as_ref().filter(|id| **id != name).map(|id| {
            let blind_name = worksheet_id(&name).and_then(|id| name.strip_suffix(id));
            Student::new(blind_name.map_or(&name, |prefix| prefix.trim_end()), id).label
        });
        let index = self.row_of(&name, account.as_deref(), id.as_deref(), label);
        let submission = Submission {
            longer_name: detail.map(|detail| format!("{name} ({detail})")),
            source: if account.is_some() { Source::Account } else { Source::Row },
            link_count: links.len(),
            name,
            id,
            email,
            links,
            doubt: doubt.map(str::to_owned).or_else(|| self.doubt.clone()),
            files: vec![file.label()],
            texts: vec![text],
            is_in_table: list.has_header,
            ..Submission::default()
        };
        match self.submissions.get_mut(index) {
            Some(row)
                if account.is_some_and(|account| {
                    row.name.to_lowercase() == account && submission.name.to_lowercase() != account
                }) && row.source == Source::Account =>
            {
                row.name.clone_from(&submission.name);
                row.longer_name.clone_from(&submission.longer_name);
                row.merge(submission);
            }
            Some(row) => row.merge(submission),
            None => self.submissions.push(submission),
        }
    }

    /// Returns the index of the submission that a row of a list joins, or else the next index. `label` is the name that
    /// a platform would give to the row.
    fn row_of(
        &mut self,
        name: &str,
        account: Option<&str>,
        id: Option<&str>,
        label: Option<String>,
    ) -> usize {
        // Blackboard names its files by the account.
        let new_account = account.filter(|account| !self.accounts.contains(account));
        let identities: Vec<String> =
            new_account.map(str::to_owned).into_iter().chain(label).collect();
        let known = identities.iter().find_map(|identity| self.indices.get(identity));
        let mut index = known.copied().unwrap_or(self.submissions.len());
        if let Some(account) = account {
            // A row without a name is named by its account.
            let own_name = if name.to_lowercase() == account { "" } else { name };
            let is_other = |row: usize| {
                self.submissions[row].id.as_deref().zip(id).is_some_and(|(one, other)| one != other)
            };
            index = self.accounts.row(account, own_name, index, is_other);
        }
        self.indices.extend(identities.into_iter().map(|identity| (identity, index)));
        index
    }
}

/// Returns the name of each row, in its longer form if another row has the same name.
fn distinct_names(rows: &[Submission]) -> Vec<String> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for row in rows {
        *counts.entry(&row.name).or_default() += 1;
    }
    let name = |row: &Submission| {
        row.longer_name.as_ref().filter(|_| counts[&*row.name] > 1).unwrap_or(&row.name).clone()
    };
    rows.iter().map(name).collect()
}

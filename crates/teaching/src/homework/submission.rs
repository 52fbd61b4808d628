//! What one student has handed in.

use std::mem;

use ringside_language::text;

use super::files::{Content, Item, UnreadableFile};
use super::links;

/// What one student has handed in.
#[derive(Clone, Debug, Default)]
pub struct Submission {
    /// The student's name, the name of their file or folder, or else the submission's number, counted from 1.
    pub name: String,
    /// The student's number on a platform or in a list.
    pub id: Option<String>,
    /// The number that a platform has given to a group. It can equal the number of an unrelated student.
    pub group: Option<String>,
    /// The student's email address, if a list has it.
    pub email: Option<String>,
    /// The student's different links.
    pub links: Vec<String>,
    /// The paths of the student's files and of their empty folders.
    pub files: Vec<String>,
    /// The beginning of each of the student's texts.
    pub texts: Vec<String>,
    /// How the student's file or folder was read, if it can also be read in another way.
    pub doubt: Option<String>,
    /// The student's files that could not be read.
    pub unread: Vec<UnreadableFile>,
    /// The name to use if another submission has the same `name`.
    pub(super) longer_name: Option<String>,
    pub(super) source: Source,
    /// Whether it is a row of a list with a header.
    pub(super) is_in_table: bool,
    /// A doubt about its signature, number, account or encoding. No layout settles that, so only the grade has it as
    /// its `doubt`.
    pub(super) identity_doubt: Option<String>,
    /// Whether an unread file may be a class list. The row may then be several students, so it gets no points.
    pub(super) has_unread_list: bool,
    /// Whether it is only a guess that all its links are one student's.
    pub(super) may_be_several: bool,
    /// The number of links in the student's files, including equal ones.
    pub(super) link_count: usize,
}

/// What makes a submission one student's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Source {
    /// It is one file or link.
    #[default]
    File,
    /// It is one file, which could also be a class list.
    List,
    Folder,
    /// It is a row of a list, without an account.
    Row,
    Account,
    Platform,
    /// Its links carry its name.
    Signature,
}

impl Submission {
    /// Reads everything as the work of one student.
    pub fn of_items(items: &[Item]) -> Self {
        let mut submission = Self::default();
        for file in items.iter().flat_map(Item::leaves) {
            match &file.content {
                Content::Text { links, excerpt, .. } => {
                    submission.links.extend_from_slice(links);
                    submission.texts.push(excerpt.clone());
                }
                Content::Link(link) => submission.links.push(link.clone()),
                Content::OtherEncoding { links, link_count: 1, .. } => {
                    submission.links.extend_from_slice(links);
                }
                Content::OtherEncoding { error, link_count: 2.., .. } => {
                    submission.identity_doubt = Some(text!(
                        "{name} has several links and is not UTF-8, so it may be a class list",
                        name = file.label()
                    ));
                    submission.has_unread_list = true;
                    submission.unread.push(error.clone());
                }
                Content::OtherEncoding { error, .. } | Content::Unreadable(error) => {
                    submission.unread.push(error.clone());
                }
                Content::Folder(_) => {}
            }
            submission.files.push(file.label());
            submission.link_count += file.link_count();
        }
        Self { links: links::distinct(submission.links), ..submission }
    }

    /// Whether a platform or a table says that it is a student.
    pub(super) fn is_listed(&self) -> bool {
        self.is_in_table || self.source == Source::Platform
    }

    pub(super) fn of_item(item: &Item) -> Self {
        Self::of_items(std::slice::from_ref(item))
    }

    /// Adds the links of a text that the teacher has copied from the student's unread files.
    pub(super) fn add_pasted(&mut self, text: &Item) {
        self.unread.clear();
        self.has_unread_list = false;
        self.merge(Self::of_item(text));
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.links = links::distinct(mem::take(&mut self.links).into_iter().chain(other.links));
        self.id = self.id.take().or(other.id);
        self.email = self.email.take().or(other.email);
        self.doubt = self.doubt.take().or(other.doubt);
        self.identity_doubt = self.identity_doubt.take().or(other.identity_doubt);
        self.unread.extend(other.unread);
        self.has_unread_list |= other.has_unread_list;
        self.may_be_several |= other.may_be_several;
        self.texts.extend(other.texts);
        self.link_count += other.link_count;
        self.files.extend(other.files);
        self.files.dedup();
    }
}

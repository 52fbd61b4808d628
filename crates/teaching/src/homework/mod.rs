//! Homework: whose links are in the files that a class has handed in, and whether they pass.
//!
//! Names and bytes become [`Item`]s, a [`Class`] assigns them to students, and a [`Gradebook`] replays their links.
//!
//! A guess never gives points or hides a student: it leaves both rows in doubt, or leaves the points empty.
//!
//! The work is done a slice at a time. `ringside grade` adds the file system, and the app's Teach adds the screen.
//! `platforms` knows each platform's file names, and `signatures` then names the rows that have no name.

mod accounts;
mod additions;
mod archive;
mod assignment;
mod class;
mod class_list;
mod columns;
mod doubts;
mod files;
mod gradebook;
mod html;
mod link_repair;
mod links;
mod loose_rows;
mod names;
mod platforms;
mod signatures;
mod submission;

pub use additions::{add_items, remove_item};
pub use archive::{
    Archive, ArchiveError, MAX_FILES, MAX_UNPACKED_BYTES, are_class_archives, is_archive,
};
pub use assignment::{Assignment, Criterion, LinkGrade, PUZZLES, UnknownLevel, chosen_levels};
pub use class::{Class, Layout, PastedLink, TeacherInput, archive_among_files};
pub use files::{Item, MAX_FILE_BYTES, UnreadableFile, is_ignored};
pub use gradebook::{Grade, Gradebook, SubmissionError, csv_table, most_missed};
pub use links::{assignment_name, looks_like_link};
pub use submission::Submission;

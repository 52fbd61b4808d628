//! What Teach shows, as plain data.

use std::rc::Rc;

use ringside_lab::clean_link;
use ringside_lab::format::first_few;
use ringside_lab::views::ring::Caption;
use ringside_language::{count, text};
use ringside_sorted::sort_by_key;
use ringside_teaching::homework::{Grade, Layout, SubmissionError, assignment_name, most_missed};

use super::{Addition, Catalogue, TeachMessage, sentence};
use crate::state::view_params::ViewParams;

/// The most links of one student that can be watched.
const MAX_WATCHED: usize = 10;

/// The open page, with what all pages share.
#[derive(Debug)]
pub struct TeachFrame {
    /// The lessons and the levels.
    pub catalogue: Catalogue,
    /// What is open.
    pub page: TeachPage,
}

/// A page of Teach.
#[derive(Debug)]
pub enum TeachPage {
    /// The ways to teach, and a row for each lesson.
    Overview { copying: Option<Copying> },
    /// The worksheet of a lesson.
    Worksheet {
        /// Its HTML, in which every text is escaped.
        html: Rc<str>,
        /// Whether it ends with the answers.
        has_key: bool,
    },
    /// The grading of a class.
    Class(Box<ClassFrame>),
}

/// The grading of a class.
#[derive(Clone, Debug)]
pub struct ClassFrame {
    /// The name of the homework, which is empty while it is unknown.
    pub homework: String,
    /// What was added, once there is anything.
    pub contents: Option<String>,
    /// Everything that can be removed again, with its label.
    pub additions: Rc<[(String, Addition)]>,
    /// Whether the homework was done in groups, once the teacher has said so.
    pub is_group_work: Option<bool>,
    /// What one student is.
    pub layout: Layout,
    /// The label of each of [`Layout::ALL`], with its number of students.
    pub layouts: [String; 4],
    /// Why the latest files were refused.
    pub refusal: Option<String>,
    /// The result, and the goal that was missed most often.
    pub caption: Caption,
    /// While work remains: the number of graded students, and of all.
    pub progress: Option<[usize; 2]>,
    /// Whether the teacher has stopped that work.
    pub is_stopped: bool,
    /// The students who are graded so far. Those who need a look come first.
    pub rows: Vec<GradeRow>,
    /// What was skipped, merged or guessed.
    pub notes: Vec<String>,
    /// The table of `ringside grade --csv`, once it is complete and no required question is open. Its byte order mark
    /// tells Excel the encoding.
    pub csv: Option<String>,
    /// What only the teacher can know.
    pub question: Option<Question>,
}

/// A question about the whole class.
#[derive(Clone, Debug)]
pub struct Question {
    /// The question.
    pub text: &'static str,
    /// The label and the message of each answer.
    pub answers: Vec<(String, TeachMessage)>,
    /// Whether the grades cannot be saved without an answer.
    pub is_required: bool,
}

/// One student.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GradeRow {
    /// The student's place in the order of the files.
    pub index: usize,
    /// The student's name.
    pub name: String,
    /// The name in the student's link, if it is not that of the row.
    pub signed: Option<String>,
    /// Whether the student passes, or `None` if no link could be graded.
    pub passes: Option<bool>,
    /// The result in a word or two.
    pub result: &'static str,
    /// The reason for a failure, or else the student's score.
    pub reason: String,
    /// Each goal that the student has missed, with what they were told about it.
    pub missed: Vec<(String, Option<String>)>,
    /// The sentence about the student's unread files, if they do not pass.
    pub unread: Option<String>,
    /// The text that the student has handed in.
    pub text: String,
    /// How the student's file was read, if it can be read in another way.
    pub doubt: Option<String>,
    /// Whether the row gets no points until the teacher has said what one student is.
    pub awaits_layout: bool,
    /// The student's files.
    pub files: String,
    /// The fragments of the student's links, the best first. They open in this app, whatever host the links name.
    pub fragments: Vec<String>,
}

fn needs_look(grade: &Grade) -> bool {
    grade.result.is_err() || grade.submission.doubt.is_some() || grade.describe_unread().is_some()
}

pub(super) fn rows(grades: &[Grade], homework: &str, catalogue: &Catalogue) -> Vec<GradeRow> {
    let row = |(index, grade): (usize, &Grade)| {
        let student = &grade.submission;
        let passes = grade.result.is_ok().then(|| grade.failure().is_none());
        let others = student.links.iter().filter(|link| Some(*link) != grade.link.as_ref());
        let other_homework = grade
            .link
            .as_deref()
            .and_then(assignment_name)
            .filter(|name| name != homework && passes.is_none());
        let reason = match other_homework.as_ref().and_then(|name| catalogue.assignment(name).ok())
        {
            Some(other) => {
                text!("This link is for “{title}”.", title = other.title())
            }
            None => reason(grade),
        };
        GradeRow {
            index,
            name: student.name.clone(),
            signed: grade.signed().filter(|name| *name != student.name),
            passes,
            result: match (passes, &grade.link) {
                (Some(true), _) => text!("pass" in "homework"),
                (Some(false), _) => text!("fail" in "homework"),
                (None, None) => text!("no link"),
                (None, Some(_)) if other_homework.is_some() => text!("other homework"),
                (None, Some(_)) => text!("unusable link"),
            },
            reason,
            missed: missed(grade),
            unread: grade.describe_unread().as_deref().map(sentence),
            text: student.texts.join("\n").trim().to_owned(),
            doubt: student.doubt.clone(),
            awaits_layout: grade.awaits_layout,
            files: first_few(&student.files, 10),
            fragments: grade
                .link
                .iter()
                .chain(others)
                .take(MAX_WATCHED)
                .map(|link| watch_fragment(link))
                .collect(),
        }
    };
    let mut rows: Vec<GradeRow> = grades.iter().enumerate().map(row).collect();
    sort_by_key(&mut rows, |row| (!needs_look(&grades[row.index]), row.passes, row.index));
    rows
}

/// Returns the fragment of a student's link without their name, which the browser would keep in its history.
fn watch_fragment(link: &str) -> String {
    let link = clean_link(link);
    let run = link.split('?').next().unwrap_or_default();
    ViewParams { student: None, position: None, ..ViewParams::parse(&link) }.append_to(run)
}

fn missed(grade: &Grade) -> Vec<(String, Option<String>)> {
    let criteria = grade.result.iter().flat_map(|grading| &grading.criteria);
    criteria
        .filter(|goal| !goal.is_met)
        .map(|goal| (goal.description.clone(), goal.reached.clone()))
        .collect()
}

/// Words the failure or the score, without the path that stands beside it.
fn reason(grade: &Grade) -> String {
    let clause = match (&grade.result, &grade.submission.files[..]) {
        (Err(SubmissionError::File(file)), [_]) => Some(file.reason.clone()),
        (Err(error), _) => Some(error.to_string()),
        // The missed goals are listed, and a score means nothing without them.
        (Ok(grading), _) if grading.points == 0 => {
            Some(count!(missed(grade).len() as u64, "# goal missed", "# goals missed"))
        }
        (Ok(_), _) => None,
    };
    let reason = clause.as_deref().or(grade.score()).map_or_default(sentence);
    match grade.graded_count {
        0 | 1 => reason,
        number => text!("The best of {number} links. {reason}"),
    }
}

pub(super) fn summary(grades: &[Grade]) -> Caption {
    if grades.is_empty() {
        return Caption::new("", "");
    }
    let doubtful = grades.iter().filter(|grade| needs_look(grade)).count();
    let passing =
        grades.iter().filter(|grade| !needs_look(grade) && grade.failure().is_none()).count();
    let headline = text!(
        "Of {students}, {pass}, {fail}, and {look}.",
        students = count!(grades.len() as u64, "# student", "# students"),
        pass = count!(passing as u64, "# passes", "# pass"),
        fail = count!((grades.len() - doubtful - passing) as u64, "# fails", "# fail"),
        look = count!(doubtful as u64, "# needs your look", "# need your look")
    );
    let missed = most_missed(grades).map(|(goal, number)| {
        text!(
            "Most often missed: “{goal}” ({students}).",
            students = count!(number as u64, "# student", "# students")
        )
    });
    Caption::new(headline, missed.unwrap_or_default())
}

pub(super) fn describe_layout(layout: Layout, students: usize) -> String {
    let name = match layout {
        Layout::Auto => text!("guessed from the files"),
        Layout::File => text!("a file"),
        Layout::Folder => text!("a folder"),
        Layout::Row => text!("a row of a list"),
    };
    format!("{name} ({})", count!(students as u64, "# student", "# students"))
}

/// The assignment that the teacher has asked for last, by its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Copying {
    /// The app asks for its public address, and proposes the stored one.
    AwaitsAddress {
        name: String,
        stored: String,
    },
    Done {
        name: String,
        text: String,
    },
}

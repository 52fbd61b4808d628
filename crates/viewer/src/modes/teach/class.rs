//! The class that is being graded.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use ringside_lab::format::first_few;
use ringside_language::{count, text, translated};
use ringside_planning::file::{FileKind, decode};
use ringside_teaching::homework::{
    Class, Grade, Gradebook, Item, Layout, PUZZLES, UnreadableFile, assignment_name, csv_table,
};
use ringside_teaching::lesson::Lesson;

use super::frame::{ClassFrame, Question, describe_layout, rows, summary};
use super::intake::Intake;
use super::{Catalogue, ChosenFile, HomeworkError, TeachMessage, sentence};
use crate::effect::Effect;
use crate::modes::lesson::check_lesson;

#[derive(Debug, Default)]
pub(super) struct ClassGrading {
    intakes: VecDeque<Intake>,
    items: Vec<Item>,
    /// What the items hold, in words.
    contents: Option<String>,
    /// The texts that were pasted for single students, each with the student's name and their first file.
    pasted: Vec<(String, String, String)>,
    /// The students in each of [`Layout::ALL`].
    classes: [Class; 4],
    layout: Layout,
    /// The name of the homework, which is empty while it is unknown.
    homework: String,
    is_homework_chosen: bool,
    /// The results so far, or why the homework cannot be graded.
    gradebook: Option<Result<Gradebook, HomeworkError>>,
    grades: Vec<Grade>,
    /// Why the latest files were refused.
    refusal: Option<UnreadableFile>,
    pub(super) is_stopped: bool,
}

/// Reads a lesson that the teacher has chosen by itself, and returns it with the effect that checks it.
/// A file among the students' work never sets the rules.
fn own_lesson(files: &[ChosenFile]) -> Option<Result<(Lesson, Effect), UnreadableFile>> {
    let [(name, Ok(bytes))] = files else { return None };
    let text = decode(bytes).ok()?;
    // A lesson with a typing error looks like any other JSON.
    matches!(FileKind::detect(&text), FileKind::Lesson | FileKind::Scenario if !text.trim().is_empty())
        .then(|| match Lesson::parse(&text) {
            Ok(lesson) => Ok((lesson, check_lesson(name, &text))),
            Err(error) => Err(UnreadableFile::new(name, &error.with_line(&text))),
        })
}

impl ClassGrading {
    const fn class(&self) -> &Class {
        &self.classes[self.layout as usize]
    }

    pub(super) fn is_empty(&self) -> bool {
        self.intakes.is_empty() && self.items.is_empty() && self.pasted.is_empty()
    }

    pub(super) fn add_files(
        &mut self,
        files: Vec<ChosenFile>,
        catalogue: &mut Catalogue,
    ) -> Option<Effect> {
        self.refusal = None;
        self.is_stopped = false;
        match own_lesson(&files) {
            Some(Ok((lesson, check))) => {
                self.set_homework(lesson.name.clone());
                catalogue.add_own(Arc::new(lesson));
                return Some(check);
            }
            Some(Err(reason)) => self.refusal = Some(reason),
            None => self.intakes.push_back(Intake::new(files)),
        }
        None
    }

    pub(super) fn paste(&mut self, student: Option<usize>, text: String) {
        self.refusal = None;
        match student.and_then(|index| self.class().submissions.get(index)) {
            Some(student) => {
                self.pasted.push((student.name.clone(), student.files[0].clone(), text));
            }
            None => self.items.push(Item::pasted(text!("pasted text"), text.as_bytes())),
        }
        self.find_students();
    }

    pub(super) fn set_homework(&mut self, name: String) {
        self.homework = name;
        self.is_homework_chosen = true;
        self.forget_results();
    }

    pub(super) fn set_layout(&mut self, layout: Layout) {
        self.layout = layout;
        self.grades.clear();
    }

    pub(super) fn forget_results(&mut self) {
        self.gradebook = None;
        self.grades.clear();
    }

    fn find_students(&mut self) {
        let classes = Layout::ALL.map(|layout| Class::read(&self.items, layout));
        if let Err(reason) = &classes[0] {
            self.refusal = Some(reason.clone());
            self.items.pop();
            return;
        }
        self.classes = classes.map(Result::unwrap_or_default);
        for student in self.classes.iter_mut().flat_map(|class| &mut class.submissions) {
            for (name, file, text) in &self.pasted {
                if student.name == *name && student.files.contains(file) {
                    student.add_pasted(text!("pasted text"), text);
                }
            }
        }
        self.contents = Some(text!(
            "{names}: {files} with {links}.",
            names = first_few(&self.items.iter().map(Item::label).collect::<Vec<_>>(), 3),
            files =
                count!(self.items.iter().flat_map(Item::files).count() as u64, "# file", "# files"),
            links = count!(
                self.items.iter().map(Item::link_count).sum::<usize>() as u64,
                "# link",
                "# links"
            )
        ));
        self.grades.clear();
        let homework = self.most_linked_homework();
        if !self.is_homework_chosen && homework != self.homework {
            self.homework = homework;
            self.gradebook = None;
        }
    }

    fn most_linked_homework(&self) -> String {
        let links = self.class().submissions.iter().flat_map(|student| &student.links);
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for name in links.filter_map(|link| assignment_name(link)) {
            *counts.entry(name).or_default() += 1;
        }
        counts.into_iter().max_by_key(|(_, count)| *count).unwrap_or_default().0
    }

    pub(super) fn has_work(&self) -> bool {
        let can_grade = !matches!(self.gradebook, Some(Err(_)));
        !self.intakes.is_empty()
            || (can_grade && self.grades.len() < self.class().submissions.len())
    }

    /// Reads one file, or replays a slice of one link.
    pub(super) fn step(&mut self, catalogue: &Catalogue) {
        if let Some(mut intake) = self.intakes.pop_front() {
            match intake.advance() {
                Ok(None) => self.intakes.push_front(intake),
                Ok(Some(items)) => {
                    self.items.extend(items);
                    self.find_students();
                }
                Err(reason) => self.refusal = Some(reason),
            }
        } else if let Some(student) =
            self.classes[self.layout as usize].submissions.get(self.grades.len())
            && let Ok(gradebook) = self.gradebook.get_or_insert_with(|| {
                // A link has all of a student's solutions, and does not say which were set.
                if self.homework == PUZZLES
                    && !self.is_homework_chosen
                    && catalogue.levels.trim().is_empty()
                {
                    return Err(HomeworkError::NoLevels);
                }
                catalogue.assignment(&self.homework).map(Gradebook::new)
            })
        {
            self.grades.extend(gradebook.advance(student));
        }
    }

    fn question(&self, catalogue: &Catalogue) -> Option<Question> {
        if matches!(self.gradebook, Some(Err(HomeworkError::NoLevels))) {
            let lessons = catalogue
                .own
                .iter()
                .chain(&catalogue.built_in)
                .filter(|lesson| lesson.homework_puzzle().is_some());
            let choices = lessons
                .map(|lesson| (translated(lesson.text.get("title")), lesson.name.as_str()))
                .chain([(text!("All puzzles"), PUZZLES)]);
            return Some(Question {
                text: text!("Which homework have you set?"),
                answers: choices
                    .map(|(label, name)| {
                        (label.to_owned(), TeachMessage::SetHomework(name.to_owned()))
                    })
                    .collect(),
            });
        }
        let answer = |layout: Layout| (self.describe(layout), TeachMessage::SetLayout(layout));
        let has_doubt = self.class().submissions.iter().any(|student| student.doubt.is_some());
        (has_doubt && self.layout == Layout::Auto).then(|| Question {
            text: text!("Some files can be read in two ways. In this class, what is one student?"),
            answers: [Layout::File, Layout::Folder, Layout::Row].map(answer).into(),
        })
    }

    fn describe(&self, layout: Layout) -> String {
        describe_layout(layout, self.classes[layout as usize].submissions.len())
    }

    pub(super) fn frame(&self, catalogue: &Catalogue) -> ClassFrame {
        let class = self.class();
        let done = self.grades.len();
        let all = class.submissions.len();
        let mut caption = summary(&self.grades);
        match &self.gradebook {
            _ if !self.intakes.is_empty() => {
                text!("Reading the files …").clone_into(&mut caption.headline);
            }
            Some(Err(error)) => caption.headline = sentence(&error.to_string()),
            _ if done < all => caption.headline = text!("Graded so far: {done} of {all}."),
            _ => {}
        }
        ClassFrame {
            homework: self.homework.clone(),
            contents: self.contents.clone(),
            layout: self.layout,
            layouts: Layout::ALL.map(|layout| self.describe(layout)),
            refusal: self.refusal.as_ref().map(UnreadableFile::to_string),
            caption,
            progress: self.has_work().then_some([done, all]),
            is_stopped: self.is_stopped,
            rows: rows(&self.grades, &self.homework, catalogue),
            notes: class.notes.clone(),
            csv: (done > 0 && !self.has_work())
                .then(|| format!("\u{feff}{}", csv_table(&self.grades))),
            question: self.question(catalogue),
        }
    }
}

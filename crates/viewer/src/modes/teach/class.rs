//! The class that is being graded.

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::format::first_few;
use ringside_language::{count, text, translated};
use ringside_planning::file::{FileKind, decode};
use ringside_teaching::homework::{
    Class, Grade, Gradebook, Item, Layout, PUZZLES, PastedLink, TeacherInput, UnreadableFile,
    add_items, assignment_name, csv_table, remove_item,
};
use ringside_teaching::lesson::Lesson;

use super::frame::{ClassFrame, Question, describe_layout, rows, summary};
use super::intake::Intake;
use super::{Addition, Catalogue, ChosenFile, HomeworkError, TeachMessage, sentence};
use crate::effect::Effect;
use crate::modes::lesson::check_lesson;

#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent choices of the teacher")]
pub(super) struct ClassGrading {
    intakes: VecDeque<Intake>,
    items: Vec<Item>,
    /// What the items hold, in words.
    contents: Option<String>,
    additions: Rc<[(String, Addition)]>,
    /// The note about the files that the latest addition has repeated.
    repeated: Option<String>,
    /// The number of texts that were pasted so far, which names the next one.
    paste_count: usize,
    input: TeacherInput,
    has_answered_groups: bool,
    /// Whether the teacher wants to save the rows in doubt without points.
    pub(super) keeps_guess: bool,
    /// The students in each of [`Layout::ALL`].
    classes: [Class; 4],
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
        &self.classes[self.input.layout as usize]
    }

    pub(super) fn is_empty(&self) -> bool {
        self.intakes.is_empty() && self.items.is_empty()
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

    pub(super) fn paste(&mut self, student: Option<usize>, text: &str) {
        self.refusal = None;
        self.paste_count += 1;
        let name = text!("pasted text {number}", number = self.paste_count);
        let text = Item::pasted(&name, text.as_bytes());
        match student.and_then(|index| self.class().submissions.get(index)) {
            Some(row) => {
                let link =
                    PastedLink { student: row.name.clone(), file: row.files[0].clone(), text };
                self.input.pasted.push(link);
            }
            None => self.items.push(text),
        }
        self.find_students();
    }

    pub(super) fn remove(&mut self, addition: Addition) {
        self.refusal = None;
        self.repeated = None;
        match addition {
            Addition::Item(index) => remove_item(&mut self.items, index, None),
            Addition::FileInFolder(index, path) => remove_item(&mut self.items, index, Some(&path)),
            Addition::PastedLink(index) if index < self.input.pasted.len() => {
                self.input.pasted.remove(index);
            }
            Addition::PastedLink(_) => {}
        }
        self.find_students();
    }

    pub(super) fn set_group_work(&mut self, is_group_work: bool) {
        self.has_answered_groups = true;
        if self.input.is_group_work != is_group_work {
            self.input.is_group_work = is_group_work;
            self.find_students();
        }
    }

    pub(super) fn set_homework(&mut self, name: String) {
        self.homework = name;
        self.is_homework_chosen = true;
        self.forget_results();
    }

    pub(super) fn set_layout(&mut self, layout: Layout) {
        self.input.layout = layout;
        self.grades.clear();
    }

    pub(super) fn forget_results(&mut self) {
        self.gradebook = None;
        self.grades.clear();
    }

    fn find_students(&mut self) {
        let chosen_layout = self.input.layout;
        let classes = Layout::ALL.map(|layout| {
            self.input.layout = layout;
            Class::read(&self.items, &self.input)
        });
        self.input.layout = chosen_layout;
        if let Err(reason) = &classes[0] {
            self.refusal = Some(reason.clone());
            self.items.pop();
            return self.find_students();
        }
        self.classes = classes.map(Result::unwrap_or_default);
        // A pasted link goes with its student's file.
        let rows = || self.classes.iter().flat_map(|class| &class.submissions);
        self.input.pasted.retain(|link| rows().any(|row| row.files.contains(&link.file)));
        self.additions = self.list_additions().into();
        self.keeps_guess = false;
        self.contents = (!self.items.is_empty()).then(|| {
            text!(
                "{names}: {files} with {links}.",
                names = first_few(&self.items.iter().map(Item::label).collect::<Vec<_>>(), 3),
                files = count!(
                    self.items.iter().flat_map(Item::files).count() as u64,
                    "# file",
                    "# files"
                ),
                links = count!(
                    self.items.iter().map(Item::link_count).sum::<usize>() as u64,
                    "# link",
                    "# links"
                )
            )
        });
        self.grades.clear();
        let homework = self.most_linked_homework();
        if !self.is_homework_chosen && homework != self.homework {
            self.homework = homework;
            self.gradebook = None;
        }
    }

    fn list_additions(&self) -> Vec<(String, Addition)> {
        let mut additions = Vec::new();
        for (index, item) in self.items.iter().enumerate() {
            additions.push((item.label(), Addition::Item(index)));
            let paths = item.files().into_iter().map(Item::label);
            let inner = paths.filter(|path| *path != item.label());
            additions.extend(inner.map(|path| (path.clone(), Addition::FileInFolder(index, path))));
        }
        for (index, PastedLink { student, text, .. }) in self.input.pasted.iter().enumerate() {
            additions.push((format!("{} ({student})", text.label()), Addition::PastedLink(index)));
        }
        additions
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
                    self.repeated = add_items(&mut self.items, items);
                    self.find_students();
                }
                Err(reason) => self.refusal = Some(reason),
            }
        } else if let Some(student) =
            self.classes[self.input.layout as usize].submissions.get(self.grades.len())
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
                is_required: true,
            });
        }
        if self.class().is_from_moodle && !self.has_answered_groups {
            let answer = |label: &str, is_group_work| {
                (label.to_owned(), TeachMessage::SetGroupWork(is_group_work))
            };
            return Some(Question {
                text: text!(
                    "Was this group work? Moodle's files do not show whether their numbers are those of students or of groups."
                ),
                answers: vec![
                    answer(text!("No, single students"), false),
                    answer(text!("Yes, groups"), true),
                ],
                is_required: true,
            });
        }
        let answer = |layout: Layout| (self.describe(layout), TeachMessage::SetLayout(layout));
        let has_doubt = self.class().submissions.iter().any(|student| student.doubt.is_some());
        let is_required = !self.keeps_guess && self.grades.iter().any(|grade| grade.awaits_layout);
        let keep_guess = is_required
            .then(|| (text!("Leave those points empty").to_owned(), TeachMessage::KeepGuess));
        let layouts = [Layout::File, Layout::Folder, Layout::Row].map(answer);
        (has_doubt && self.input.layout == Layout::Auto).then(|| Question {
            text: if is_required {
                text!("Some rows have no points yet, because they may be several students. In this class, what is one student?")
            } else {
                text!("Some files can be read in two ways. In this class, what is one student?")
            },
            answers: layouts.into_iter().chain(keep_guess).collect(),
            is_required,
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
        let question = self.question(catalogue);
        let is_answered = question.as_ref().is_none_or(|question| !question.is_required);
        ClassFrame {
            additions: self.additions.clone(),
            is_group_work: self.has_answered_groups.then_some(self.input.is_group_work),
            homework: self.homework.clone(),
            contents: self.contents.clone(),
            layout: self.input.layout,
            layouts: Layout::ALL.map(|layout| self.describe(layout)),
            refusal: self.refusal.as_ref().map(UnreadableFile::to_string),
            caption,
            progress: self.has_work().then_some([done, all]),
            is_stopped: self.is_stopped,
            rows: rows(&self.grades, &self.homework, catalogue),
            notes: self.repeated.iter().chain(&class.notes).cloned().collect(),
            csv: (done > 0 && !self.has_work() && is_answered)
                .then(|| format!("\u{feff}{}", csv_table(&self.grades))),
            question,
        }
    }
}

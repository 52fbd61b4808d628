//! A changed lecture that has not been stored yet, and the changes that need no run.

use ringside_language::{count, text};
use ringside_teaching::lecture::{Lecture, LecturePart, LectureStep, MAX_PARTS};

use super::step::change_view;
use crate::message::LectureChange;
use crate::state::emphasis::Emphasis;
use crate::state::lecture::Stop;

pub(super) struct Draft {
    pub(super) lecture: Lecture,
    pub(super) stop: Stop,
    /// What the user is told.
    pub(super) remark: Option<String>,
}

fn default_title(number: usize) -> String {
    text!("Part {number}")
}

/// Whether a part still has the title that the app gave it.
pub fn has_default_title(part: &LecturePart) -> bool {
    (1..=2 * MAX_PARTS).any(|number| part.title == default_title(number))
}

/// Applies a change of Show or Highlight.
fn emphasise(emphasis: &mut Emphasis, change: LectureChange) {
    match change {
        LectureChange::ShowDetail(detail, is_shown) => {
            emphasis.hidden.retain(|other| *other != detail);
            emphasis.hidden.extend((!is_shown).then_some(detail));
        }
        LectureChange::ShowSentence(is_shown) => emphasis.shows_sentence = Some(is_shown),
        LectureChange::ToggleHighlight(name) if emphasis.highlighted.contains(&name) => {
            emphasis.highlighted.retain(|other| *other != name);
        }
        LectureChange::ToggleHighlight(name) => emphasis.highlighted.push(name),
        _ => emphasis.highlighted.clear(),
    }
}

impl Draft {
    pub(super) fn step(&mut self) -> Option<&mut LectureStep> {
        self.lecture.parts.get_mut(self.stop.part)?.steps.get_mut(self.stop.step)
    }

    pub(super) fn insert_part(&mut self, part: LecturePart) {
        self.stop = Stop::start_of((self.stop.part + 1).min(self.lecture.parts.len()));
        self.lecture.parts.insert(self.stop.part, part);
    }

    pub(super) fn begin_part(&mut self, step: LectureStep) {
        let parts = &self.lecture.parts;
        let mut titles = ((self.stop.part + 2).min(parts.len() + 1)..).map(default_title);
        let title = titles.find(|title| parts.iter().all(|part| part.title != *title));
        let title = title.expect("a lecture has fewer parts than there are numbers");
        self.insert_part(LecturePart { title, address: String::new(), steps: vec![step] });
    }

    /// Applies a change that needs no run.
    pub(super) fn apply(&mut self, change: LectureChange) {
        let Stop { part: index, step } = self.stop;
        let parts = &mut self.lecture.parts;
        match change {
            LectureChange::SetTitle(title) => self.lecture.title = title,
            _ if index >= parts.len() => {}
            LectureChange::SetPartTitle(title) => parts[index].title = title,
            LectureChange::MovePart { forward } => {
                let other = if forward {
                    (index + 1).min(parts.len() - 1)
                } else {
                    index.saturating_sub(1)
                };
                parts.swap(index, other);
                self.stop.part = other;
            }
            LectureChange::DeletePart => {
                let title = parts.remove(index).title;
                self.stop = Stop::start_of(index);
                self.remark = Some(text!("“{title}” is deleted."));
            }
            _ if parts[index].is_ready() => {}
            LectureChange::SetWords(words) => parts[index].steps[step].words = words,
            LectureChange::SetSlide(slide) => parts[index].steps[step].slide = Some(slide),
            LectureChange::ShowDetail(..)
            | LectureChange::ShowSentence(_)
            | LectureChange::ToggleHighlight(_)
            | LectureChange::ClearHighlight => {
                change_view(&mut parts[index].steps[step], |view| {
                    emphasise(&mut view.emphasis, change);
                });
            }
            LectureChange::JoinPart if index > 0 && !parts[index - 1].is_ready() => {
                let LecturePart { title, steps, .. } = parts.remove(index);
                self.stop = Stop { part: index - 1, step: parts[index - 1].steps.len() + step };
                parts[index - 1].steps.extend(steps);
                self.remark = Some(text!("The steps of “{title}” now belong to the part above."));
            }
            LectureChange::MoveStep { forward } => self.move_step(forward),
            LectureChange::RecordAgain => {
                let count = parts[index].steps.drain(step + 1..).count() as u64;
                self.remark = Some(count!(
                    count,
                    "# later step is deleted. Act, and add new ones.",
                    "# later steps are deleted. Act, and add new ones."
                ));
            }
            _ => {}
        }
    }

    /// Moves the step by one place. From the edge of its part, it moves into the nearest recorded part.
    fn move_step(&mut self, forward: bool) {
        let Stop { part, step } = self.stop;
        let parts = &mut self.lecture.parts;
        let within = if forward { Some(step + 1) } else { step.checked_sub(1) };
        if let Some(other) = within.filter(|other| *other < parts[part].steps.len()) {
            parts[part].steps.swap(step, other);
            self.stop.step = other;
            return;
        }
        let is_recorded = |index: &usize| !parts[*index].is_ready();
        let other = if forward {
            (part + 1..parts.len()).find(is_recorded)
        } else {
            (0..part).rfind(is_recorded)
        };
        let Some(other) = other else { return };
        self.stop = Stop { part: other, step: if forward { 0 } else { parts[other].steps.len() } };
        let moved = parts[part].steps.remove(step);
        parts[other].steps.insert(self.stop.step, moved);
        if parts[part].steps.is_empty() {
            parts.remove(part);
            self.stop.part -= usize::from(forward);
        }
    }

    pub(super) fn delete_step(&mut self, plays_on: bool) {
        let Stop { part, step } = self.stop;
        if self.step().is_none() {
            return;
        }
        let steps = &mut self.lecture.parts[part].steps;
        steps.remove(step);
        if steps.is_empty() {
            self.lecture.parts.remove(part);
        }
        self.stop.step = step.saturating_sub(1);
        let remark = if plays_on {
            text!("The step is deleted. Its actions still belong to the next step.")
        } else {
            text!("The step is deleted.")
        };
        self.remark = Some(remark.to_owned());
    }
}

//! A changed lecture that has not been stored yet, and the changes that need no run.

use ringside_lab::format::shortened;
use ringside_language::{count, text};
use ringside_teaching::lecture::{Lecture, LecturePart, LectureStep, MAX_PARTS, MAX_TITLE};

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
            emphasis.set_note(name, "");
        }
        LectureChange::ToggleHighlight(name) => emphasis.highlighted.push(name),
        LectureChange::SetNote { name, note } => emphasis.set_note(name, &note),
        _ => *emphasis = emphasis.without_highlight(),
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

    /// Adds a part with at most one step, which plays from the address `start` unless that is empty.
    pub(super) fn begin_part(&mut self, start: String, step: Option<LectureStep>) {
        let parts = &self.lecture.parts;
        let mut titles = ((self.stop.part + 2).min(parts.len() + 1)..).map(default_title);
        let title = titles.find(|title| parts.iter().all(|part| part.title != *title));
        let title = title.expect("a lecture has fewer parts than there are numbers");
        self.insert_part(LecturePart {
            title,
            address: String::new(),
            start,
            steps: Vec::from_iter(step),
        });
    }

    /// Whether the selected part is a recorded one, which can take another step.
    pub(super) fn can_take_step(&self) -> bool {
        self.lecture.parts.get(self.stop.part).is_some_and(|part| !part.is_ready())
    }

    /// Adds a step after the selected one, or else in a new part.
    pub(super) fn insert_step(&mut self, step: LectureStep) {
        if !self.can_take_step() {
            return self.begin_part(String::new(), Some(step));
        }
        let steps = &mut self.lecture.parts[self.stop.part].steps;
        self.stop.step = (self.stop.step + 1).min(steps.len());
        steps.insert(self.stop.step, step);
    }

    /// Changes the selected step's slide. A part that is only this slide takes its title, until the user names it.
    fn set_slide(&mut self, slide: String) {
        let part = &mut self.lecture.parts[self.stop.part];
        let title_of = |step: &LectureStep| shortened(&step.title(), MAX_TITLE);
        let follows_slide = matches!(&part.steps[..], [step]
            if step.is_slide() && part.start.is_empty() && (has_default_title(part) || part.title == title_of(step)));
        let step = &mut part.steps[self.stop.step];
        step.slide = Some(slide);
        if follows_slide {
            part.title = title_of(step);
        }
    }

    fn put_side_by_side(&mut self) {
        let address = self.lecture.run_at(self.stop.part, self.stop.step).map(str::to_owned);
        if let Some((address, step)) = address.zip(self.step()) {
            step.address = address;
            step.slide.get_or_insert_default();
            step.is_beside = true;
        }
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
            LectureChange::JoinPart
                if index > 0 && !parts[index - 1].is_ready() && !parts[index].is_ready() =>
            {
                let LecturePart { title, steps, .. } = parts.remove(index);
                self.stop = Stop { part: index - 1, step: parts[index - 1].steps.len() + step };
                parts[index - 1].steps.extend(steps);
                self.remark = Some(text!("The steps of “{title}” now belong to the part above."));
            }
            _ if parts[index].steps.is_empty() => {}
            LectureChange::SetWords(words) => parts[index].steps[step].words = words,
            LectureChange::SetSlide(slide) => self.set_slide(slide),
            LectureChange::PutSideBySide => self.put_side_by_side(),
            LectureChange::RemoveSlide if parts[index].steps[step].is_beside => {
                parts[index].steps[step].slide = None;
                parts[index].steps[step].is_beside = false;
                self.remark = Some(text!("The slide is deleted.").to_owned());
            }
            LectureChange::ShowDetail(..)
            | LectureChange::ShowSentence(_)
            | LectureChange::ToggleHighlight(_)
            | LectureChange::SetNote { .. }
            | LectureChange::ClearHighlight
                if !parts[index].steps[step].is_slide() =>
            {
                change_view(&mut parts[index].steps[step].address, |view| {
                    emphasise(&mut view.emphasis, change);
                });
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
        // The run behind a stored slide belongs to its place.
        if parts[part].steps[step].is_slide() {
            parts[part].steps[step].address.clear();
            parts[part].steps[step].digest.clear();
        }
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
    }

    pub(super) fn delete_step(&mut self, plays_on: bool) {
        let Stop { part, step } = self.stop;
        if self.step().is_none() {
            return;
        }
        let steps = &mut self.lecture.parts[part].steps;
        let is_slide = steps.remove(step).is_slide();
        if steps.is_empty() {
            self.lecture.parts.remove(part);
        }
        self.stop.step = step.saturating_sub(1);
        let remark = if plays_on && !is_slide {
            text!("The step is deleted. Its actions still belong to the next step.")
        } else {
            text!("The step is deleted.")
        };
        self.remark = Some(remark.to_owned());
    }
}

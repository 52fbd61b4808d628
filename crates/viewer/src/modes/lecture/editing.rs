//! The changes of a lecture, and how they are undone.

use std::mem::discriminant;
use std::rc::Rc;

use ringside_lab::Duration;
use ringside_lab::format::capitalised;
use ringside_language::{count, text};
use ringside_teaching::lecture::{Lecture, LecturePart, LectureStep, MAX_WORDS};

use super::open::{OpenLecture, Shown, mode_of, stop_of};
use super::ready::{address_of_example, part_for};
use super::step::{StepRun, record, view_at};
use super::stored;
use crate::message::{Direction, LectureChange};
use crate::runs::navigation::lectures::{open_blank_run, open_in_place};
use crate::runs::navigation::links::Link;
use crate::runs::navigation::{reset_run_and_form, restore_state};
use crate::session::{Entry, EntryKind, Session};
use crate::state::lecture::{LectureMode, Stop};
use crate::state::notice::Notice;
use crate::state::view::ViewKind;

/// A step with traffic beyond this time is slow to open.
const SLOW_AFTER: Duration = Duration::from_secs(300);

/// A changed lecture that has not been stored yet.
struct Draft {
    lecture: Lecture,
    stop: Stop,
    /// What the user is told.
    remark: Option<String>,
}

impl OpenLecture {
    /// Changes and stores the lecture. Returns whether it has changed.
    pub(super) fn change(&mut self, session: &mut Session, change: LectureChange) -> bool {
        if mode_of(session) != LectureMode::Editing || self.keeping(session).is_outdated() {
            return false;
        }
        let typed_example =
            typed_example(session).filter(|_| matches!(change, LectureChange::AddStep));
        // The run is that of the last valid text, which lacks her latest lines.
        if let Some(line) = self.mistaken_line.filter(|_| typed_example.is_some()) {
            session.notify(refusal(&text!("mend line {line} of the example first")));
            return false;
        }
        let remark = typed_example
            .as_ref()
            .map(|_| text!("Your example is added as a part, with all its lines.").to_owned());
        let change = typed_example.map_or(change, LectureChange::AddReadyPart);
        let entry = Entry {
            state: session.leave_state(),
            kind: EntryKind::Lecture(self.lecture.clone(), discriminant(&change)),
        };
        // That entry also leads back to a run that the change replaces.
        session.undo.skip_entry();
        let has_entry = continues_typing(session, &change);
        let opens_stop = match change {
            LectureChange::AddReadyPart(_) | LectureChange::RecordAgain => true,
            LectureChange::DeleteStep | LectureChange::DeletePart => !self.is_away(session),
            _ => false,
        };
        let is_recorded = matches!(change, LectureChange::AddStep | LectureChange::NewPart);
        let mut draft = Draft { lecture: (*self.lecture).clone(), stop: stop_of(session), remark };
        let result = self.apply(session, &mut draft, change);
        if let Err(notice) =
            result.and_then(|()| draft.lecture.check().map_err(|error| refusal(&error.reason)))
        {
            session.notify(notice);
            return false;
        }
        session.dismiss_action_notice();
        if !has_entry {
            session.undo.push(entry);
        }
        self.store(session, Rc::new(draft.lecture));
        // A step has no guide.
        if opens_stop || (is_recorded && session.guide.place().is_some()) {
            self.go_to(session, draft.stop);
        } else {
            self.select(session, draft.stop);
        }
        self.is_headline_due |= is_recorded;
        if let Some(remark) = draft.remark {
            // The editor of an example is about to replace the run, which ends any notice.
            session.post(Notice::undoable(remark));
        }
        true
    }

    fn apply(
        &mut self,
        session: &mut Session,
        draft: &mut Draft,
        change: LectureChange,
    ) -> Result<(), Notice> {
        // These replace her run, so they are refused before they begin.
        if matches!(change, LectureChange::NewPart | LectureChange::AddReadyPart(_)) {
            draft.lecture.check_room_for_part().map_err(|error| refusal(&error.reason))?;
        }
        match change {
            LectureChange::AddStep => self.add_step(session, draft)?,
            LectureChange::NewPart => {
                if matches!(self.shown, Shown::Ready(_))
                    || session.guide.place().is_some()
                    || session.guide.is_in_puzzle()
                {
                    open_blank_run(session);
                } else {
                    reset_run_and_form(session);
                    session.set_view(ViewKind::Ring);
                }
                draft.remark = Some(
                    text!("The run is reset, and that is the new part’s first step.").to_owned(),
                );
                draft.begin_part(self.record(session)?);
            }
            LectureChange::AddReadyPart(link) => {
                if let Some(part) =
                    part_for(link.trim()).map_err(|error| refusal(&error.to_string()))?
                {
                    draft.insert_part(part);
                } else if let Ok(link) = Link::read(link.trim()) {
                    open_in_place(session, link);
                    draft.begin_part(self.record(session)?);
                }
            }
            LectureChange::UseThisView if self.is_away(session) => {
                return Err(refusal(text!(
                    "this run is not the step’s. Click the step, and then choose its view"
                )));
            }
            LectureChange::UseThisView => self.use_view(session, draft),
            LectureChange::SetWords(_) => {
                // Her words belong to the picture that she sees while she types.
                let shown = session.view_params();
                if matches!(&self.shown, Shown::Step(run) if run.view.lens() != shown.lens() || run.view.key != shown.key)
                {
                    self.use_view(session, draft);
                }
                draft.apply(change)?;
            }
            LectureChange::DeleteStep => {
                let next =
                    self.neighbour(draft.stop, true).map(|next| Shown::read(&self.lecture, next));
                let plays_on = matches!((&self.shown, &next), (Shown::Step(step), Some(Shown::Step(next))) if next.continues(step));
                draft.delete_step(plays_on);
            }
            other => draft.apply(other)?,
        }
        Ok(())
    }

    /// Gives the selected step the open view and the selection.
    fn use_view(&mut self, session: &Session, draft: &mut Draft) {
        let (Shown::Step(run), Some(step)) = (&self.shown, draft.step()) else { return };
        let packed_run = step.address.split('?').next().unwrap_or_default();
        step.address = view_at(session, run.position).append_to(packed_run);
        draft.remark = Some(text!("The step now has this view.").to_owned());
        self.is_headline_due = true;
    }

    /// Stops time, and records the present moment.
    fn record(&mut self, session: &mut Session) -> Result<LectureStep, Notice> {
        session.pause_for_user();
        let step = record(session).map_err(|error| refusal(&error.to_string()))?;
        self.checks.trust(&step);
        Ok(step)
    }

    fn add_step(&mut self, session: &mut Session, draft: &mut Draft) -> Result<(), Notice> {
        if session.guide.is_in_puzzle()
            || session.guide.is_in_incident()
            || session.guide.shows_figure()
        {
            let is_added = matches!(self.shown, Shown::Ready(_)) && !self.is_away(session);
            return Err(refusal(if is_added {
                text!("this is a part already. Use “New part” for steps of your own")
            } else {
                text!("a step needs a run on the screen. Use “Add a ready part” for this one")
            }));
        }
        session.catch_up();
        if session.is_playing() && !session.lab().workload().on && session.guide.example().is_none()
        {
            session.skip_ahead();
        }
        let step = self.record(session)?;
        let run = StepRun::read(&step.address).map_err(|error| refusal(&error.to_string()))?;
        let later = Stop { step: draft.stop.step + 1, ..draft.stop };
        let later = self.step_at(later).and_then(|step| StepRun::read(&step.address).ok());
        match &self.shown {
            Shown::Step(selected)
                if run.has_scenario(selected.start.lab().scenario())
                    && session.run.timeline.commands().starts_with(selected.commands()) =>
            {
                let has_acted = run.commands().len() > selected.commands().len();
                if has_acted && later.is_some_and(|later| !later.continues(&run)) {
                    draft.begin_part(step);
                    draft.remark = Some(text!("You have acted from an earlier step, so this one begins a new part. The later steps are unchanged.").to_owned());
                } else {
                    draft.stop.step += 1;
                    draft.lecture.parts[draft.stop.part].steps.insert(draft.stop.step, step);
                }
            }
            _ => draft.begin_part(step),
        }
        if session.lab().workload().on && run.position.at.as_us() > SLOW_AFTER.as_us() {
            draft.remark = Some(
                text!(
                    "This step has more than five minutes of traffic, so it will be slow to open."
                )
                .to_owned(),
            );
        }
        Ok(())
    }

    /// Gives the selected step the headline that the app shows for it.
    pub(super) fn store_headline(&mut self, session: &mut Session) {
        let mut draft =
            Draft { lecture: (*self.lecture).clone(), stop: stop_of(session), remark: None };
        if let Some(step) =
            draft.step().filter(|_| !self.is_away(session) && !self.keeping(session).is_outdated())
        {
            step.headline.clone_from(&self.headline);
            self.store(session, Rc::new(draft.lecture));
        }
    }

    pub(super) fn store(&mut self, session: &mut Session, lecture: Rc<Lecture>) {
        self.stored = lecture.to_line();
        self.lecture = lecture;
        stored::store(session, &self.source, Some(self.stored.clone()));
    }

    /// Takes back a change of the lecture, or makes it again.
    pub(super) fn undo(&mut self, session: &mut Session, direction: Direction) {
        if !session.next_entry(direction).is_some_and(Entry::changes_lecture) {
            return;
        }
        let mut lecture = self.lecture.clone();
        session.undo.swap_lecture(direction, &mut lecture);
        self.store(session, lecture);
        self.is_headline_due = false;
        let state = session.pass_entry(direction);
        let present = session.saved_state();
        if (state.run_id, &state.branches, &state.view.place)
            == (present.run_id, &present.branches, &present.view.place)
        {
            session.return_to_stop(&state);
            session.apply_view(&state.view);
        } else {
            restore_state(session, &state);
        }
        session.post(Notice::info(match direction {
            Direction::Undo => text!("The last change of the lecture is undone."),
            Direction::Redo => text!("The change of the lecture is back."),
        }));
    }
}

/// Whether a change goes on typing in the field of the last entry for Undo.
fn continues_typing(session: &Session, change: &LectureChange) -> bool {
    use LectureChange::{SetPartTitle, SetTitle, SetWords};
    let is_of_field = |last: &Entry| {
        matches!(last.kind, EntryKind::Lecture(_, kind) if kind == discriminant(change))
            && last.state.view.lecture == session.lecture
    };
    matches!(change, SetTitle(_) | SetPartTitle(_) | SetWords(_))
        && session.next_entry(Direction::Undo).is_some_and(is_of_field)
        && session.next_entry(Direction::Redo).is_none()
}

/// Returns the address of the text in the editor, if that is open.
fn typed_example(session: &Session) -> Option<String> {
    session.guide.example().filter(|position| !position.is_presenting())?;
    Some(address_of_example(session.run.scenario.example.as_ref()?.text.clone()))
}

/// Returns the title of a new part with this index.
pub fn default_title(index: usize) -> String {
    text!("Part {number}", number = index + 1)
}

fn refusal(reason: &str) -> Notice {
    Notice::refused(format!("{}.", capitalised(reason)))
}

impl Draft {
    fn step(&mut self) -> Option<&mut LectureStep> {
        self.lecture.parts.get_mut(self.stop.part)?.steps.get_mut(self.stop.step)
    }

    fn insert_part(&mut self, part: LecturePart) {
        self.stop = Stop::start_of((self.stop.part + 1).min(self.lecture.parts.len()));
        self.lecture.parts.insert(self.stop.part, part);
    }

    fn begin_part(&mut self, step: LectureStep) {
        let title = default_title((self.stop.part + 1).min(self.lecture.parts.len()));
        self.insert_part(LecturePart { title, address: String::new(), steps: vec![step] });
    }

    /// Applies a change that needs no run.
    fn apply(&mut self, change: LectureChange) -> Result<(), Notice> {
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
            LectureChange::SetWordsOnly(is_on) => {
                let step = &mut parts[index].steps[step];
                if !is_on && step.words.chars().count() > MAX_WORDS {
                    return Err(refusal(&text!(
                        "above a picture, your words can have up to {most} characters. Shorten them first",
                        most = MAX_WORDS
                    )));
                }
                step.is_words_only = is_on;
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
        Ok(())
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

    fn delete_step(&mut self, plays_on: bool) {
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

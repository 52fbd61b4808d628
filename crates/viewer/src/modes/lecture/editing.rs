//! The changes of a lecture, and how they are undone.

use std::mem::discriminant;
use std::rc::Rc;

use ringside_lab::Duration;
use ringside_lab::format::capitalised;
use ringside_lab::story::Detail;
use ringside_lab::story::opening::is_opening_scenario;
use ringside_language::text;
use ringside_teaching::lecture::{Lecture, LecturePart, LectureStep};

use super::draft::Draft;
use super::open::{OpenLecture, Screen, Shown, Subject, mode_of, stop_of};
use super::ready::{address_of_example, checked_part_for, is_story, part_for};
use super::step::{StepRun, bare_run, change_view, record, view_at};
use super::{stored, story};
use crate::message::{Direction, ExampleMessage, LectureChange, LectureMessage};
use crate::runs::navigation::lectures::{open_blank_run, open_in_place};
use crate::runs::navigation::links::Link;
use crate::runs::navigation::restore_state;
use crate::session::{Entry, EntryKind, Session};
use crate::state::layout::ChartChooser;
use crate::state::lecture::LectureMode;
use crate::state::notice::Notice;
use crate::state::view_params::ViewParams;
use crate::views::versions::spec::VersionsMessage;

/// A step with traffic beyond this time is slow to open.
const SLOW_AFTER: Duration = Duration::from_secs(300);

impl OpenLecture {
    /// Changes and stores the lecture. Returns whether it has changed.
    pub(super) fn change(&mut self, session: &mut Session, change: LectureChange) -> bool {
        if mode_of(session) != LectureMode::Editing || self.keeping(session).is_outdated() {
            return false;
        }
        if matches!(&change, LectureChange::SetExample { former, .. } if !self.is_example(former)) {
            return false;
        }
        if matches!(change, LectureChange::AddStep) && finish_action(session) {
            // A merge writes only once it has seen the answer to its read.
            session.post(VersionsMessage::ContinueMerge);
            session.post(LectureMessage::Change(change));
            return false;
        }
        let is_new =
            |text: &&str| matches!(change, LectureChange::AddStep) && !self.is_example(text);
        let typed_example =
            edited_text(session).filter(is_new).map(str::to_owned).map(address_of_example);
        // The run is that of the last valid text, which lacks the user's latest lines.
        if let Some(line) = self.mistaken_line.filter(|_| typed_example.is_some()) {
            session.notify(refusal(&text!("mend line {line} of the example first")));
            return false;
        }
        let remark = typed_example
            .as_ref()
            .map(|_| text!("Your example is added as a part, with all its lines.").to_owned());
        let change = typed_example.map_or(change, LectureChange::AddReadyPart);
        // This entry also leads back to a run that the change replaces.
        let entry = Entry {
            state: session.leave_state(),
            kind: EntryKind::Lecture(self.lecture.clone(), discriminant(&change)),
        };
        let has_entry = continues_typing(session, &change);
        let opens_stop = self.opens_stop(session, &change);
        let is_recorded = matches!(change, LectureChange::AddStep);
        let needs_headline =
            is_recorded || matches!(change, LectureChange::AddReadyPart(_) | LectureChange::Accept);
        let is_slide = matches!(change, LectureChange::AddSlide);
        let is_added = is_recorded || is_slide || matches!(change, LectureChange::PutSideBySide);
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
            self.first_subject.take_if(|_| is_recorded);
        }
        if is_slide {
            session.show_panel(None);
            self.under_new_slide = Some(Screen::of(session));
        }
        self.is_headline_due |= needs_headline;
        self.added_count += u32::from(is_added);
        if let Some(remark) = draft.remark {
            // The editor of an example is about to replace the run, which ends any notice.
            session.post(Notice::undoable(remark));
        }
        true
    }

    /// Whether the run on the screen gives way to that of the step which a change selects.
    fn opens_stop(&self, session: &Session, change: &LectureChange) -> bool {
        match change {
            LectureChange::AddReadyPart(_)
            | LectureChange::RecordAgain
            | LectureChange::TurnIntoSteps => true,
            LectureChange::AddSlide
            | LectureChange::PutSideBySide
            | LectureChange::MoveStep { .. }
            | LectureChange::DeleteStep
            | LectureChange::DeletePart => !self.is_away(session),
            _ => false,
        }
    }

    fn apply(
        &mut self,
        session: &mut Session,
        draft: &mut Draft,
        change: LectureChange,
    ) -> Result<(), Notice> {
        // These replace the user's run, so they are refused before they begin.
        if matches!(change, LectureChange::NewPart | LectureChange::AddReadyPart(_)) {
            draft.lecture.check_room_for_part().map_err(|error| refusal(&error.reason))?;
        }
        match change {
            LectureChange::AddStep => self.add_step(session, draft)?,
            LectureChange::AddSlide => draft.insert_step(LectureStep::of_slide(String::new())),
            LectureChange::NewPart => {
                let key =
                    matches!(self.shown, Shown::Step(_)).then(|| session.selection.key.clone());
                open_blank_run(session);
                session.selection.key = key.unwrap_or(session.selection.key.clone());
                draft.remark = Some(
                    text!("The new part begins with a fresh cluster and its first settings.")
                        .to_owned(),
                );
                draft.begin_part(record_now(session)?.address, None);
            }
            LectureChange::AddReadyPart(link) => add_ready_part(session, draft, link.trim())?,
            LectureChange::SetExample { text, .. } => set_example(draft, &text),
            LectureChange::TurnIntoSteps => {
                let part =
                    draft.lecture.parts.get_mut(draft.stop.part).filter(|part| is_story(part));
                if let (Some(part), Shown::Ready(ready)) = (part, &mut self.shown) {
                    ready.open(session);
                    part.steps = story::record_steps(session)
                        .map_err(|error| refusal(&error.to_string()))?;
                    part.address.clear();
                    draft.remark = Some(text!("The story’s steps are now your own.").to_owned());
                }
            }
            LectureChange::UseThisView | LectureChange::Accept if self.is_away(session) => {
                return Err(refusal(text!(
                    "this run is not the step’s. Click the step, and then choose its view"
                )));
            }
            LectureChange::UseThisView => self.use_view(session, draft),
            LectureChange::Accept => {
                if let (Shown::Step(run), Some(step)) = (&self.shown, draft.step()) {
                    run.open(session);
                    session.complete_replay();
                    step.digest = session.lab().digest().to_string();
                }
            }
            LectureChange::SetWords(_)
            | LectureChange::ShowDetail(..)
            | LectureChange::ToggleHighlight(_)
                if draft.step().is_some_and(|step| !step.is_slide()) =>
            {
                // These belong to the picture that the user sees.
                let shown = Subject::of(&session.view_params());
                if matches!(&self.shown, Shown::Step(run) if Subject::of(&run.view) != shown) {
                    self.use_view(session, draft);
                }
                draft.apply(change);
            }
            LectureChange::DeleteStep => {
                let next =
                    self.neighbour(draft.stop, true).map(|next| Shown::read(&self.lecture, next));
                let plays_on = matches!((&self.shown, &next), (Shown::Step(step), Some(Shown::Step(next))) if next.continues(step));
                draft.delete_step(plays_on);
            }
            other => draft.apply(other),
        }
        Ok(())
    }

    /// Gives the selected step the open view and the selection.
    fn use_view(&mut self, session: &Session, draft: &mut Draft) {
        let (Shown::Step(run), Some(step)) =
            (&self.shown, draft.step().filter(|step| !step.is_slide()))
        else {
            return;
        };
        change_view(&mut step.address, |view| *view = view_at(session, run.position));
        draft.remark = Some(text!("The step now has this view.").to_owned());
        self.is_headline_due = true;
    }

    /// Whether the selected part is the typed example with this text, so that an edit changes the part.
    fn is_example(&self, text: &str) -> bool {
        !self.is_typing_new_example
            && matches!(&self.shown, Shown::Ready(ready) if ready.has_text(text))
    }

    /// Opens the editor for an example that is no part yet.
    pub(super) fn type_example(&mut self, session: &mut Session) {
        if session.guide.example().is_some() {
            self.leave_run(session);
            open_blank_run(session);
            session.guide.end_example();
        }
        self.is_typing_new_example = true;
        session.post(ExampleMessage::Open);
    }

    fn add_step(&mut self, session: &mut Session, draft: &mut Draft) -> Result<(), Notice> {
        if session.guide.is_in_puzzle()
            || session.guide.is_in_incident()
            || session.guide.shows_figure()
            || edited_text(session).is_some_and(|text| self.is_example(text))
        {
            let is_added = matches!(self.shown, Shown::Ready(_)) && !self.is_away(session);
            return Err(refusal(if is_added {
                text!("this is a part already. Use “New part” for steps of your own")
            } else {
                text!("a step needs a run on the screen. Use “Add a ready part” for this one")
            }));
        }
        let mut step = record_now(session)?;
        let run = StepRun::read(&step.address).map_err(|error| refusal(&error.to_string()))?;
        let later_steps =
            self.lecture.parts.get(draft.stop.part).into_iter().flat_map(|part| &part.steps);
        let later = later_steps.skip(draft.stop.step + 1).find(|step| !step.address.is_empty());
        let later = later.and_then(|step| StepRun::read(&step.address).ok());
        match &self.shown {
            Shown::Step(selected)
                if run.commands().len() > selected.commands().len()
                    && later.is_some_and(|later| {
                        later.continues(selected) && !later.continues(&run)
                    }) =>
            {
                let start =
                    self.lecture.run_at(draft.stop.part, draft.stop.step).map_or_default(bare_run);
                draft.begin_part(start, Some(step));
                draft.remark = Some(text!("You have acted from an earlier step, so this one begins a new part. The later steps are unchanged.").to_owned());
            }
            Shown::Step(selected) => {
                if session.guide.place().is_none() {
                    change_view(&mut step.address, |view| {
                        view.emphasis = selected.view.emphasis.without_highlight();
                    });
                }
                draft.insert_step(step);
            }
            // The user has acted in the cluster of a first visit.
            Shown::Nothing => {
                draft.insert_step(step);
                if is_opening_scenario(&session.run.scenario) {
                    draft.lecture.parts[draft.stop.part].start = run.address_before_commands();
                }
            }
            Shown::Ready(_) | Shown::Broken(_) => draft.begin_part(String::new(), Some(step)),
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
        if let Some(step) = draft.step().filter(|step| {
            !step.is_slide() && !self.is_away(session) && !self.keeping(session).is_outdated()
        }) {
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
        let Some(&Entry { kind: EntryKind::Lecture(_, kind), .. }) = session.next_entry(direction)
        else {
            return;
        };
        let is_of_example =
            kind == discriminant(&LectureChange::SetExample { former: "".into(), text: "".into() });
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
        self.select(session, stop_of(session));
        // The entry of an edited example was made after the first key, so its run has another text.
        let edited = state.scenario.example.as_ref().filter(|_| is_of_example);
        if edited.is_some_and(|example| !self.is_example(&example.text)) {
            self.go_to(session, stop_of(session));
        }
        session.post(Notice::info(match direction {
            Direction::Undo => text!("The last change of the lecture is undone."),
            Direction::Redo => text!("The change of the lecture is back."),
        }));
    }
}

/// Whether a change goes on typing in the field of the last entry for Undo.
fn continues_typing(session: &Session, change: &LectureChange) -> bool {
    use LectureChange::{SetExample, SetNote, SetPartTitle, SetSlide, SetTitle, SetWords};
    let is_of_field = |last: &Entry| {
        matches!(last.kind, EntryKind::Lecture(_, kind) if kind == discriminant(change))
            && last.state.view.lecture == session.lecture
    };
    matches!(
        change,
        SetTitle(_)
            | SetPartTitle(_)
            | SetWords(_)
            | SetSlide(_)
            | SetNote { .. }
            | SetExample { .. }
    ) && session.next_entry(Direction::Undo).is_some_and(is_of_field)
        && session.next_entry(Direction::Redo).is_none()
}

/// Returns the last valid text in the editor, if that is open.
fn edited_text(session: &Session) -> Option<&str> {
    session.guide.example().filter(|position| !position.is_presenting())?;
    Some(&session.run.scenario.example.as_ref()?.text)
}

/// Skips to the end of the user's last action, unless time is paused or traffic runs. Returns whether a merge may go on from there.
fn finish_action(session: &mut Session) -> bool {
    session.complete_replay();
    let before = session.lab().now();
    if session.is_playing() && !session.lab().workload().on && session.guide.example().is_none() {
        session.skip_ahead();
    }
    session.selection.merge.is_some() && session.lab().now() > before
}

/// Stops time, and records the present moment.
fn record_now(session: &mut Session) -> Result<LectureStep, Notice> {
    session.pause_for_user();
    // The pause ends a measurement's traffic, which must not change the chart that is recorded.
    if session.layout.shows_charts() {
        session.layout.chart_chooser = ChartChooser::User;
    }
    let mut step = record(session).map_err(|error| refusal(&error.to_string()))?;
    // The dots of the other keys distract a class. A later step takes over what the user has ticked.
    change_view(&mut step.address, |view| {
        if !view.emphasis.hidden.contains(&Detail::OtherKeys) {
            view.emphasis.hidden.push(Detail::OtherKeys);
        }
    });
    Ok(step)
}

fn add_ready_part(session: &mut Session, draft: &mut Draft, link: &str) -> Result<(), Notice> {
    if let Some(part) = checked_part_for(link).map_err(|error| refusal(&error.to_string()))? {
        draft.insert_part(part);
    } else if let Ok(link) = Link::read(link) {
        open_in_place(session, link);
        draft.begin_part(String::new(), Some(record_now(session)?));
    }
    Ok(())
}

/// Gives the selected part another text. A title that the user has not changed follows that text.
fn set_example(draft: &mut Draft, text: &str) {
    let part = &mut draft.lecture.parts[draft.stop.part];
    let own_title = |part: &LecturePart| Some(part_for(&part.address).ok()??.title);
    let follows_text = own_title(part).as_ref() == Some(&part.title);
    let view = ViewParams { text: Some(text.to_owned()), ..ViewParams::parse(&part.address) };
    part.address = view.append_to("");
    if let Some(title) = own_title(part).filter(|_| follows_text) {
        part.title = title;
    }
}

fn refusal(reason: &str) -> Notice {
    Notice::refused(format!("{}.", capitalised(reason.trim_end_matches('.'))))
}

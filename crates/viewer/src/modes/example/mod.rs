//! The editor of typed examples: the text, the answers beside its lines, and the line-by-line presentation.
//!
//! The text is one of four kinds:
//!
//! - An *example* has lines such as `Ann reads x`, which the simulated store answers. A line that ends in `?` is a
//!   question, whose answer is hidden until the students have guessed it.
//! - A *textbook history* has lines such as `P1: W(x)a R(x)b`. It is not simulated, but checked against consistency
//!   models.
//! - A *diagram of events* has lines such as `P1: a b` and `b -> c`, and gets Lamport and vector timestamps.
//! - A *puzzle* begins with `puzzle TITLE`. The model checker solves it while it is typed.
//!
//! A *starter* is a built-in example that the user can begin with.
//!
//! Whenever the text is valid, its run replaces the current run. While the text has an error, the run of the last valid
//! text stays on the screen. `session.guide.example()` is `Some` exactly while the editor is open.

mod content;
mod diagram;
mod drafts;
mod frame;
mod history;
mod lines;
mod narrator;
pub mod picture;
mod puzzle;

pub use diagram::DiagramFrame;
pub(super) use drafts::own_texts;
pub use frame::{ExampleFrame, LineAnswer, OpenQuestions, Subject};
pub use history::{Card, HistoryFrame};
pub use puzzle::PuzzleNotes;

pub use crate::message::ExampleMessage;

use std::rc::Rc;

use ringside_lab::format::capitalised;
use ringside_lab::story::Picture;
use ringside_lab::{Command, Lab, Scenario};
use ringside_language::text;
use ringside_teaching::example::{
    ExampleError, STARTERS, normalized, text_only_scenario, with_stored_partitions,
    with_stored_readings,
};

use crate::environment::Deadline;
use crate::guide::ExamplePosition;
use crate::message::{LectureChange, LectureMessage};
use crate::model::{Feature, Snapshot};
use crate::runs::navigation::open_with_undo;
use crate::runs::navigation::sharing::copy_fragment;
use crate::runs::url::puzzle_fragment;
use crate::session::{EntryKind, Run, Session, UndoEntry};
use crate::state::history::Origin;
use crate::state::layout::SidePanel;
use crate::state::notice::Notice;
use crate::state::place::{ExampleStep, Step};
use crate::state::puzzle_address;
use content::{Care, Content, ParsedText};
use drafts::Draft;

/// The feature that edits and presents typed examples.
#[derive(Default)]
pub struct Editor {
    text: Rc<str>,
    revision: u32,
    /// The title to use if the text has no title.
    default_title: String,
    error: Option<ExampleError>,
    /// The last valid text, or `None` while the editor is closed.
    last_valid_text: Option<ParsedText>,
}

impl Editor {
    /// Prepares the app for the editor. If the editor was closed, this opens an empty, paused run as a new entry in the
    /// browser's history. The caller then sets the text.
    fn prepare_session(&mut self, session: &mut Session, title: &str) {
        title.clone_into(&mut self.default_title);
        session.layout.dialog = None;
        if session.guide.example().is_none() {
            self.last_valid_text = None;
            open_with_undo(session, text_only_scenario("", title), Origin::Own, false);
        }
        session.guide.set_lesson(None);
        session.show_panel(None);
    }

    /// Shows a stored text, or else the first starter.
    fn load_draft(&mut self, session: &mut Session, draft: Option<Draft>) {
        let Some(draft) = draft else { return self.load_own_text(session, STARTERS[0].text) };
        // Load the draft's last valid text first, so that there is a run to show even if the draft has an error.
        self.load_own_text(session, &draft.valid_text);
        if draft.text != draft.valid_text {
            self.load_text(session, &draft.text);
        }
    }

    /// Shows a starter or one of the user's texts.
    fn load_own_text(&mut self, session: &mut Session, text: &str) {
        text!("My example").clone_into(&mut self.default_title);
        self.load_text(session, text);
    }

    /// Puts a text that the user has not just typed into the editor, and chooses the current line. If the text has an
    /// error, that is the line with the error. Otherwise it is the line of the last answer before the example's
    /// first question, or of the last answer if there is no question.
    fn load_text(&mut self, session: &mut Session, text: &str) {
        self.revision += 1;
        // Start from the empty text, which is valid, so that the editor opens even if `text` has an error.
        if self.last_valid_text.is_none() {
            self.set_text(session, "", Care::Exact);
        }
        self.set_text(session, text, Care::Exact);
        session.set_story_picture(
            self.last_valid_text.as_ref().map_or(Picture::Messages, |parsed| parsed.view),
        );
        let line = self.content().map_or(0, |content| content.initial_line());
        self.move_to(session, self.error.as_ref().map_or(line, |error| error.line));
    }

    /// Sets the editor's text. If the text is valid, its run replaces the run that is shown.
    fn set_text(&mut self, session: &mut Session, typed: &str, care: Care) {
        let text = normalized(typed);
        // If normalizing has changed the text, the text area must be overwritten.
        self.revision += u32::from(text != typed);
        self.text = text.into();
        self.error = None;
        match ParsedText::parse(self.text.clone(), &self.default_title, care) {
            Ok((parsed, scenario)) => {
                let is_presenting =
                    session.guide.example().is_some_and(ExamplePosition::is_presenting);
                replace_run(session, scenario);
                self.begin(session, parsed, is_presenting);
            }
            Err(error) => self.error = Some(error),
        }
    }

    /// Opens the example that the current run was compiled from at a step, or opens the draft if the run has no example.
    /// Opens nothing if the run no longer matches its example. But a run with a swapped write or a misplaced key is
    /// replaced by the run of its text.
    fn resume(&mut self, session: &mut Session, step: ExampleStep) {
        session.guide.end_example();
        let scenario = session.run.scenario.clone();
        let Some(example) = &scenario.example else {
            self.last_valid_text = None;
            return self.load_draft(session, Draft::read(&session.environment.storage));
        };
        // A link from an earlier version can have a write that fits both readings.
        let stored_writes = writes(&scenario);
        let text = with_stored_readings(&with_stored_partitions(&scenario), &|key, value| {
            stored_writes.iter().any(|write| write.0.eq_ignore_ascii_case(key) && write.1 == value)
        });
        let parse = |care| ParsedText::parse(text.as_str().into(), text!("My example"), care);
        let Ok((parsed, compiled_scenario)) = parse(Care::Exact) else { return };
        if session.run.timeline.has_commands() {
            return;
        }
        // A title that the text gives itself must not outlast its line.
        let is_own_title = compiled_scenario.title == scenario.title;
        if is_own_title { text!("My example") } else { &scenario.title }
            .clone_into(&mut self.default_title);
        if !compiled_scenario.has_same_run(&scenario) {
            if parse(Care::Preview).is_ok_and(|(_, preview)| preview.has_same_run(&scenario)) {
                // The tab was reloaded while the user was typing.
                self.load_text(session, &text);
                self.move_to(session, step.line);
            } else if has_swapped_write(&scenario, &compiled_scenario) {
                self.load_text(session, &text);
                session.notify(Notice::info(text!(
                    "This link’s run had swapped the key and the value of a write, so the example was run again."
                )));
            } else if scenario.cluster == compiled_scenario.cluster
                && scenario.keys != compiled_scenario.keys
            {
                self.load_text(session, &text);
                session.notify(Notice::info(text!(
                    "This link’s run had a key on other replicas than its line says, so the example was run again."
                )));
            }
            return;
        }
        self.text = parsed.text.clone();
        self.revision += 1;
        self.error = None;
        // `u32::MAX` means that the run's link gave no line.
        if step.line == u32::MAX {
            session.set_story_picture(parsed.view);
        }
        self.begin(session, parsed, step.is_presenting);
        // The link carries only the last valid text. If the user had gone on to edit that text into an invalid draft,
        // restore the draft, so that reloading the app does not lose the line that was being typed.
        if let Some(draft) = Draft::read(&session.environment.storage).filter(|draft| {
            draft.valid_text == example.text && draft.text != example.text && !step.is_presenting
        }) {
            self.set_text(session, &draft.text, Care::Exact);
        }
        let line = self.nearest_line(step.line);
        if let Some(content) = self.content() {
            content.resume(session, ExampleStep { line, ..step });
        }
        if step == ExampleStep::at_line(0) && session.embedding().is_some() {
            self.set_presenting(session, true);
        }
    }

    /// Lets a valid text lead in the run that is shown.
    fn begin(&mut self, session: &mut Session, parsed: ParsedText, is_presenting: bool) {
        session.guide.begin_example(is_presenting);
        if matches!(parsed.content, Content::TextbookHistory(_) | Content::Diagram(_)) {
            session.guide.set_figure();
            session.set_picture(Picture::Messages);
        }
        self.last_valid_text = Some(parsed);
        if is_presenting && !session.guide.shows_figure() && session.embedding().is_none() {
            session.show_panel(Some(SidePanel::Script));
        }
    }

    /// Replaces a preview by the text's own run.
    fn end_typing(&mut self, session: &mut Session) {
        let line = session.guide.example().map_or(0, ExamplePosition::line);
        if self.error.is_none()
            && self.last_valid_text.as_ref().is_some_and(|parsed| parsed.is_preview)
        {
            self.set_text(session, &self.text.clone(), Care::Exact);
            self.move_to(session, line);
        }
    }

    fn open_linked_text(&mut self, session: &mut Session, text: &str, picture: Option<Picture>) {
        text!("Example from a link").clone_into(&mut self.default_title);
        self.last_valid_text = None;
        self.load_text(session, text);
        if let (Some(picture), Some(Content::Example(_))) = (picture, self.content()) {
            session.set_story_picture(picture);
            session.layout.leave_all_keys();
        }
        if session.embedding().is_some() {
            self.set_presenting(session, true);
        }
    }

    fn nearest_line(&self, line: u32) -> u32 {
        line.min(self.text.lines().count() as u32 + 1)
    }

    fn move_to(&mut self, session: &mut Session, line: u32) {
        let line = self.nearest_line(line);
        if let Some(content) = self.content() {
            content.move_to(session, line);
        }
    }

    fn content(&mut self) -> Option<&mut Content> {
        self.last_valid_text.as_mut().map(|parsed| &mut parsed.content)
    }

    fn show_all_answers(&mut self, session: &mut Session, is_on: bool) {
        let line = session.guide.example().map_or(0, ExamplePosition::line);
        if let Some(Content::Example(player)) = self.content() {
            player.show_all_answers(session, line, is_on);
        }
    }

    fn edit(&mut self, session: &mut Session, text: &str, line: u32) {
        let before = self.text.clone();
        let former = self.last_valid_text.as_ref().map_or_default(|parsed| parsed.text.clone());
        self.set_text(session, text, Care::Preview);
        if self.error.is_none() {
            self.move_to(session, line);
            if session.lecture.is_some() {
                let text = self.text.clone();
                session.post(LectureMessage::Change(LectureChange::SetExample { former, text }));
            }
        }
        let valid_text = self.last_valid_text.as_ref().map(|parsed| parsed.text.to_string());
        Draft { valid_text: valid_text.unwrap_or_default(), text: self.text.to_string() }
            .store(session, &before);
    }

    fn set_presenting(&mut self, session: &mut Session, is_presenting: bool) {
        if is_presenting && self.error.is_some() {
            return;
        }
        session.guide.set_presenting(is_presenting);
        if session.lecture.is_none() {
            session.set_stage(is_presenting);
        }
        self.revision += 1;
        if is_presenting {
            // Restart the run. Otherwise the timeline would keep its marks for events that have already been simulated,
            // such as stale reads, and the marks would give the answers away.
            self.set_text(session, &self.text.clone(), Care::Exact);
            self.move_to(session, 0);
        }
    }

    fn step(&mut self, session: &mut Session, is_forward: bool) {
        if let Some(content) = self.content() {
            content.step(session, is_forward);
        }
    }
}

/// Returns the first mistake in a text, if it has one.
pub(super) fn mistake_in(text: &str) -> Option<ExampleError> {
    ParsedText::parse(text.into(), "", Care::Preview).err()
}

/// Whether a stored run has a write whose key and value are swapped. A link from an earlier version can have such a run
/// for the line `Ann writes 5 to x`.
fn has_swapped_write(stored: &Scenario, compiled: &Scenario) -> bool {
    let stored_writes = writes(stored);
    let compiled_writes = writes(compiled);
    stored_writes.iter().any(|&(key, value)| {
        !compiled_writes.contains(&(key, value)) && compiled_writes.contains(&(value, key))
    })
}

/// Lists the key and the value of each write of an example's run.
fn writes(scenario: &Scenario) -> Vec<(&str, &str)> {
    let writes = scenario.events.iter().filter_map(|event| match &event.command {
        Command::Request(request) => Some((request.key.as_str(), request.value.as_deref()?)),
        _ => None,
    });
    writes.collect()
}

/// Replaces the run without adding an entry to the browser's history or to the undo stack.
fn replace_run(session: &mut Session, scenario: Scenario) {
    let Ok(lab) = Lab::open(scenario) else {
        unreachable!("an example's scenario was validated when it was compiled")
    };
    session.replace_run(Run::new(lab, Origin::Own), None, UndoEntry::Omit);
}

impl Feature for Editor {
    type Message = ExampleMessage;

    fn handle(&mut self, session: &mut Session, message: ExampleMessage) {
        match message {
            ExampleMessage::Open => {
                self.prepare_session(session, text!("My example"));
                self.load_draft(session, Draft::read(&session.environment.storage));
            }
            ExampleMessage::OpenFile(name, text) => {
                self.prepare_session(
                    session,
                    name.rsplit_once('.').map_or(&name, |(stem, _)| stem),
                );
                self.load_text(session, &text);
            }
            ExampleMessage::OpenLinkedText(text, view) => {
                self.open_linked_text(session, &text, view);
            }
            // The remaining messages are ignored while the editor is closed.
            _ if session.guide.example().is_none() => {}
            ExampleMessage::LoadStarter(index) => {
                session.record_action(EntryKind::Run);
                self.load_own_text(session, STARTERS[index.min(STARTERS.len() - 1)].text);
            }
            ExampleMessage::LoadDraft(index) => {
                session.record_action(EntryKind::Run);
                let others = Draft::others(&session.environment.storage, &self.text);
                self.load_draft(session, others.into_iter().nth(index).map(|(_, draft)| draft));
            }
            ExampleMessage::DeleteDraft => {
                Draft::delete(session, &self.text);
                self.load_draft(session, Draft::read(&session.environment.storage));
            }
            ExampleMessage::Edit(text, line) => self.edit(session, &text, line),
            // While the text has an error, its line numbers may not match the run, so the cursor is not followed.
            ExampleMessage::MoveTo(line) => {
                if self.error.is_none()
                    && session.guide.example().is_some_and(|position| position.line() != line)
                {
                    self.move_to(session, line);
                }
            }
            ExampleMessage::EndTyping => self.end_typing(session),
            ExampleMessage::ShowModel(model) => {
                if let Some(Content::TextbookHistory(slides)) = self.content() {
                    slides.show_model(&mut session.guide, model);
                }
            }
            ExampleMessage::SelectEvent(event) => {
                if let Some(Content::Diagram(slides)) = self.content() {
                    slides.toggle_selection(event);
                }
            }
            ExampleMessage::ShowAllAnswers(is_on) => self.show_all_answers(session, is_on),
            ExampleMessage::Present(is_presenting) => self.set_presenting(session, is_presenting),
            ExampleMessage::Next => self.step(session, true),
            ExampleMessage::Previous => self.step(session, false),
            ExampleMessage::Last => match self.content() {
                Some(Content::Example(player)) => player.go_to_end(session),
                _ => self.step(session, true),
            },
            ExampleMessage::CopyPuzzleLink => {
                copy_fragment(session, puzzle_fragment(session, puzzle_address::OWN));
            }
            ExampleMessage::Close => {
                session.set_playing(false);
                session.guide.end_example();
            }
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if let Some(Content::Puzzle(check)) = self.content() {
            check.work(deadline);
        }
        if session.guide.example().is_none() || !session.is_playing() {
            return;
        }
        match self.content() {
            Some(Content::Example(player)) => player.play_frame(session, deadline),
            _ => session.set_playing(false),
        }
    }

    fn is_busy(&self, _session: &Session) -> bool {
        matches!(&self.last_valid_text, Some(ParsedText { content: Content::Puzzle(check), .. }) if check.is_busy())
    }

    fn update(&mut self, session: &mut Session) {
        if let Some(&Step::Example(step)) =
            session.guide.awaited_step().filter(|_| !session.is_replaying())
        {
            self.resume(session, step);
        }
        if session.guide.example().is_none() {
            self.last_valid_text = None;
        }
        if !session.guide.example().is_some_and(ExamplePosition::is_presenting) {
            session.layout.panel.take_if(|panel| *panel == SidePanel::Script);
        }
        if let Some(Content::Example(player)) = self.content() {
            player.follow_time(session);
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let (Some(position), Some(parsed)) =
            (session.guide.example().cloned(), &self.last_valid_text)
        else {
            return;
        };
        let mut frame = ExampleFrame {
            text: self.text.clone(),
            revision: self.revision,
            line: position.line(),
            answers: Vec::new(),
            action_lines: Vec::new(),
            notes: Vec::new(),
            summary: None,
            models: Vec::new(),
            subject: Subject::Store,
            puzzle: None,
            error: self.error.clone(),
            is_presenting: position.is_presenting(),
            is_answer_hidden: false,
            has_steps: [false; 2],
            open_questions: OpenQuestions::None,
            is_draft: Draft::is_stored(&session.environment.storage, &self.text),
            drafts: Draft::others(&session.environment.storage, &self.text)
                .into_iter()
                .map(|(name, _)| name)
                .collect(),
        };
        parsed.content.show(session, snapshot, &mut frame);
        // The answers belong to the last valid text, so keep only those before the first line that has changed since.
        if self.error.is_some() {
            let unchanged_line_count = self
                .text
                .lines()
                .zip(parsed.text.lines())
                .take_while(|(new, old)| new == old)
                .count();
            frame.answers.retain(|answer| answer.line as usize <= unchanged_line_count);
        } else if !frame.is_presenting {
            let warnings = parsed.warnings.iter().map(|warning| capitalised(&warning.message()));
            frame.summary = Some(parsed.summary.clone());
            frame.notes = warnings.chain(frame.notes).collect();
        }
        snapshot.example = Some(Rc::new(frame));
    }
}

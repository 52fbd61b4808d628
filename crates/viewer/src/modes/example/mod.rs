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
//! The *draft* is the text that the user typed last, which the browser stores. A *starter* is a built-in example that
//! the user can begin with.
//!
//! Whenever the text is valid, its run replaces the current run. While the text has an error, the run of the last valid
//! text stays on the screen. `session.guide.example()` is `Some` exactly while the editor is open.

mod content;
mod diagram;
mod history;
mod lines;
pub mod picture;
mod puzzle;

pub use diagram::DiagramFrame;
pub use history::{Card, HistoryFrame};
pub use puzzle::PuzzleNotes;

pub use crate::message::ExampleMessage;

use std::rc::Rc;

use ringside_lab::format::capitalised;
use ringside_lab::story::View;
use ringside_lab::{Command, Lab, Scenario};
use ringside_language::text;
use ringside_teaching::example::{
    ExampleError, STARTERS, Suggestion, normalized, text_only_scenario,
};
use ringside_teaching::ordering::Consistency;

use crate::environment::Deadline;
use crate::guide::ExamplePosition;
use crate::model::{Feature, Snapshot};
use crate::runs::navigation::open_with_undo;
use crate::runs::navigation::sharing::copy_fragment;
use crate::runs::url::puzzle_fragment;
use crate::session::{Change, Run, Session};
use crate::state::history::Origin;
use crate::state::notice::Notice;
use crate::state::puzzle_address;
use crate::state::storage::StorageKey;
use crate::state::view::ViewKind;
use content::{Content, ParsedText};

/// The editor as the app draws it.
#[derive(Debug, PartialEq)]
pub struct ExampleFrame {
    /// The text in the editor.
    pub text: Rc<str>,
    /// A counter that changes whenever the app, and not the user, changes the text. The text area is overwritten with
    /// `text` only then, so that the cursor and Undo work as usual while the user types.
    pub revision: u32,
    /// The number of the current line, starting at 1, or 0 if no line is current.
    pub line: u32,
    /// The answers, each with its line.
    pub answers: Vec<LineAnswer>,
    /// The warnings about lines that probably mean something else, and the sentences that explain the verdict on a
    /// textbook history.
    pub notes: Vec<String>,
    /// The line that says how the text was read, unless it has a mistake or is being presented.
    pub summary: Option<String>,
    /// The consistency models that a textbook history is checked against, each with whether its verdict is shown.
    pub models: Vec<(Consistency, bool)>,
    /// What the last valid text describes.
    pub subject: Subject,
    /// What is known about the last valid text, if it is a puzzle.
    pub puzzle: Option<PuzzleNotes>,
    /// The first mistake in the text, if any.
    pub error: Option<ExampleError>,
    /// Whether the lines are presented one by one.
    pub is_presenting: bool,
    /// Whether an answer is hidden so that the class can guess it.
    pub is_answer_hidden: bool,
    /// Whether there is a previous step, and whether there is a next step.
    pub has_steps: [bool; 2],
    /// The state of the questions that have not been revealed.
    pub open_questions: OpenQuestions,
    /// Whether a draft is stored that differs from the text.
    pub has_other_draft: bool,
}

/// What a text describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Requests to the store.
    Store,
    /// A history or a diagram of events, for which N, R and W mean nothing.
    Figure,
    /// A figure whose columns give the time, so that its lines must not be wrapped.
    Bars,
}

/// The state of the questions, up to the current line, whose answers have not been revealed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpenQuestions {
    /// There are no such questions.
    None,
    /// Their answers are hidden.
    AnswersHidden,
    /// Their answers are shown for the moment, so that a picture can be saved with them.
    AnswersShown,
}

/// The answer beside a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineAnswer {
    /// The number of the line.
    pub line: u32,
    /// The answer in a few words.
    pub text: String,
    /// The values that a read has returned.
    pub values: Vec<String>,
    /// Whether the request has failed or has no answer. If the line expects an answer: whether it got another.
    pub is_warning: bool,
}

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
    /// The draft, if it has changed since the app was loaded. Otherwise the draft is read from the browser's storage.
    draft: Option<Draft>,
    /// Whether the text came from `#?text=`. Changes to such a text stay in the address, and never replace the draft.
    is_linked: bool,
}

/// The text that the user typed last, and the last version of that text that was valid.
#[derive(Clone)]
struct Draft {
    valid_text: String,
    text: String,
}

/// Separates the two texts in a stored draft. A valid text never contains this character.
const SEPARATOR: char = '\0';

impl Editor {
    fn draft(&self, session: &Session) -> Option<Draft> {
        self.draft.clone().or_else(|| {
            let (valid_text, text) =
                session.environment.storage.get(StorageKey::Example)?.split_once(SEPARATOR)?;
            Some(Draft { valid_text: valid_text.to_owned(), text: text.to_owned() })
        })
    }

    fn store_draft(&mut self, session: &mut Session) {
        let valid_text =
            self.last_valid_text.as_ref().map(|parsed| parsed.text.to_string()).unwrap_or_default();
        session
            .save_in_browser(StorageKey::Example, &format!("{valid_text}{SEPARATOR}{}", self.text));
        self.draft = Some(Draft { valid_text, text: self.text.to_string() });
    }

    /// Prepares the app for the editor. If the editor was closed, this opens an empty, paused run as a new entry in the
    /// browser's history. The caller then sets the text.
    fn prepare_session(&mut self, session: &mut Session, title: &str) {
        self.is_linked = false;
        title.clone_into(&mut self.default_title);
        session.layout.dialog = None;
        if session.guide.example().is_none() {
            self.last_valid_text = None;
            open_with_undo(session, text_only_scenario("", title), Origin::Own, false);
        }
        session.guide.set_lesson(None);
        session.show_panel(None);
    }

    /// Shows the starter example at an index. For `None`, shows the draft, or else the first starter.
    fn load_starter_or_draft(&mut self, session: &mut Session, starter_index: Option<usize>) {
        if std::mem::take(&mut self.is_linked) {
            text!("My example").clone_into(&mut self.default_title);
        }
        let draft = self.draft(session).filter(|_| starter_index.is_none());
        let starter_text = STARTERS[starter_index.unwrap_or_default().min(STARTERS.len() - 1)].text;
        // Load the draft's last valid text first, so that there is a run to show even if the draft has an error.
        self.load_text(session, draft.as_ref().map_or(starter_text, |draft| &draft.valid_text));
        if let Some(draft) = draft.filter(|draft| draft.text != draft.valid_text) {
            self.load_text(session, &draft.text);
        }
    }

    /// Puts a text that the user has not just typed into the editor, and chooses the current line. If the text has an
    /// error, that is the line with the error. Otherwise it is the line of the last answer before the example's
    /// first question, or of the last answer if there is no question.
    fn load_text(&mut self, session: &mut Session, text: &str) {
        self.revision += 1;
        // Start from the empty text, which is valid, so that the editor opens even if `text` has an error.
        if self.last_valid_text.is_none() {
            self.set_text(session, "");
        }
        self.set_text(session, text);
        session.set_story_view(
            self.last_valid_text.as_ref().map_or(View::Diagram, |parsed| parsed.view),
        );
        let line = self.content().map_or(0, |content| content.initial_line());
        self.move_to(session, self.error.as_ref().map_or(line, |error| error.line));
    }

    /// Sets the editor's text. If the text is valid, its run replaces the run that is shown.
    fn set_text(&mut self, session: &mut Session, typed: &str) {
        let text = normalized(typed);
        // If normalizing has changed the text, the text area must be overwritten.
        self.revision += u32::from(text != typed);
        self.text = text.into();
        self.error = None;
        match ParsedText::parse(self.text.clone(), &self.default_title) {
            Ok((parsed, scenario)) => {
                let is_presenting =
                    session.guide.example().is_some_and(ExamplePosition::is_presenting);
                replace_run(session, scenario);
                session.guide.begin_example(is_presenting);
                if matches!(parsed.content, Content::TextbookHistory(_) | Content::Diagram(_)) {
                    session.guide.set_figure();
                    session.set_view(ViewKind::Messages);
                }
                self.last_valid_text = Some(parsed);
            }
            Err(error) => self.error = Some(error),
        }
    }

    /// Opens the editor on the example that the current run was compiled from, or with the draft if the run has no
    /// example. Does nothing if the run no longer matches its example, for instance because the user has given
    /// commands. But a run with a swapped write is replaced by the run of its text.
    fn open_on_current_run(&mut self, session: &mut Session, line: u32) {
        let scenario = session.run.scenario.clone();
        let Some(example) = &scenario.example else {
            text!("My example").clone_into(&mut self.default_title);
            self.last_valid_text = None;
            return self.load_starter_or_draft(session, None);
        };
        let Ok((parsed, compiled_scenario)) =
            ParsedText::parse(example.text.as_str().into(), &scenario.title)
        else {
            return;
        };
        if !session.lab().commands().is_empty() {
            return;
        }
        if !compiled_scenario.has_same_run(&scenario) {
            if has_swapped_write(&scenario, &compiled_scenario) {
                self.default_title.clone_from(&scenario.title);
                self.load_text(session, &example.text);
                session.notify(Notice::info(text!(
                    "This link’s run had swapped the key and the value of a write, so the example was run again."
                )));
            }
            return;
        }
        self.default_title.clone_from(&scenario.title);
        self.is_linked =
            scenario.title == linked_title() || (self.is_linked && self.text == parsed.text);
        self.text = parsed.text.clone();
        self.revision += 1;
        self.error = None;
        let view = parsed.view;
        self.last_valid_text = Some(parsed);
        // The user may have begun a story while the editor's code was loading.
        if session.guide.story().is_some() {
            session.close_story();
        }
        session.guide.begin_example(false);
        // `u32::MAX` means that the run's link gave no line.
        if line == u32::MAX {
            session.set_story_view(view);
        }
        // The link carries only the last valid text. If the user had gone on to edit that text into an invalid draft,
        // restore the draft, so that reloading the app does not lose the line that was being typed.
        if let Some(draft) = self
            .draft(session)
            .filter(|draft| draft.valid_text == example.text && draft.text != example.text)
        {
            self.set_text(session, &draft.text);
        }
        self.move_to(session, line);
        if line == 0 && session.embedding().is_some() {
            self.set_presenting(session, true);
        }
    }

    fn open_linked_text(&mut self, session: &mut Session, text: &str, view: Option<ViewKind>) {
        linked_title().clone_into(&mut self.default_title);
        self.is_linked = true;
        self.last_valid_text = None;
        self.load_text(session, text);
        if let (Some(view), Some(Content::Example(_))) = (view, self.content()) {
            session.set_view(view);
        }
        if session.embedding().is_some() {
            self.set_presenting(session, true);
        }
    }

    fn move_to(&mut self, session: &mut Session, line: u32) {
        let line = line.min(self.text.lines().count() as u32 + 1);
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

    fn apply_correction(&mut self, session: &mut Session) {
        let Some(ExampleError { line, suggestion: Suggestion::Correction(corrected), .. }) =
            self.error.clone()
        else {
            return;
        };
        let lines = self
            .text
            .split('\n')
            .zip(1..)
            .map(|(line_text, number)| if number == line { &corrected } else { line_text });
        let text = lines.collect::<Vec<_>>().join("\n");
        self.revision += 1;
        self.edit(session, &text, line);
    }

    fn edit(&mut self, session: &mut Session, text: &str, line: u32) {
        self.set_text(session, text);
        if self.error.is_none() {
            // No other view shows a figure.
            if matches!(self.content(), Some(Content::TextbookHistory(_) | Content::Diagram(_))) {
                session.set_view(ViewKind::Messages);
            }
            self.move_to(session, line);
        }
        if !self.is_linked {
            self.store_draft(session);
        }
    }

    fn set_presenting(&mut self, session: &mut Session, is_presenting: bool) {
        if is_presenting && self.error.is_some() {
            return;
        }
        session.guide.set_presenting(is_presenting);
        session.layout.is_stage_on = is_presenting;
        self.revision += 1;
        if is_presenting {
            // Restart the run. Otherwise the timeline would keep its marks for events that have already been simulated,
            // such as stale reads, and the marks would give the answers away.
            self.set_text(session, &self.text.clone());
            self.move_to(session, 0);
            if let Some(content) = self.content() {
                content.begin_presentation();
            }
        }
    }

    fn step(&mut self, session: &mut Session, is_forward: bool) {
        if let Some(content) = self.content() {
            content.step(session, is_forward);
        }
    }
}

/// Returns the title of a text from `#?text=`, by which a reload recognises it.
fn linked_title() -> &'static str {
    text!("Example from a link")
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

/// Replaces the run without adding an entry to the browser's history.
fn replace_run(session: &mut Session, scenario: Scenario) {
    let Ok(lab) = Lab::open(scenario) else {
        unreachable!("an example's scenario was validated when it was compiled")
    };
    session.replace_run(Run::new(lab, Origin::Own), None);
}

impl Feature for Editor {
    type Message = ExampleMessage;

    fn handle(&mut self, session: &mut Session, message: ExampleMessage) {
        match message {
            ExampleMessage::Open => {
                self.prepare_session(session, text!("My example"));
                self.load_starter_or_draft(session, None);
            }
            ExampleMessage::OpenFile(name, text) => {
                self.prepare_session(
                    session,
                    name.rsplit_once('.').map_or(&name, |(stem, _)| stem),
                );
                self.load_text(session, &text);
            }
            ExampleMessage::OpenOnCurrentRun(line) => self.open_on_current_run(session, line),
            ExampleMessage::OpenLinkedText(text, view) => {
                self.open_linked_text(session, &text, view);
            }
            // The remaining messages are ignored while the editor is closed.
            _ if session.guide.example().is_none() => {}
            ExampleMessage::LoadStarter(starter_index) => {
                self.load_starter_or_draft(session, starter_index);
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
            ExampleMessage::ApplyCorrection => self.apply_correction(session),
            ExampleMessage::ShowModel(model) => {
                if let Some(Content::TextbookHistory(slides)) = self.content() {
                    slides.show_model(model);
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
            ExampleMessage::CopyPuzzleLink => {
                copy_fragment(session, puzzle_fragment(session, puzzle_address::OWN));
            }
            ExampleMessage::Close => {
                session.set_playing(false);
                session.guide.end_example();
            }
        }
    }

    fn on_change(&mut self, session: &mut Session, change: Change) {
        // Resetting the run opens its scenario as a new run, which closes the editor. If the new run has the text that
        // was being edited, open the editor again.
        let text = session.run.scenario.example.as_ref().map(|example| example.text.as_str());
        let is_same_text =
            self.last_valid_text.as_ref().is_some_and(|parsed| Some(&*parsed.text) == text);
        let is_closed = session.guide.example().is_none() && !session.guide.is_in_puzzle();
        if change == Change::Run && is_closed && is_same_text {
            self.open_on_current_run(session, 0);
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
        // After a command by the user, the example's answers no longer describe the run, so close the editor.
        if !session.lab().commands().is_empty() {
            session.guide.end_example();
        }
        match session.guide.example() {
            None => self.last_valid_text = None,
            // Leaving Stage, the mode for projectors, also ends the presentation.
            Some(position) if position.is_presenting() && !session.layout.is_stage_on => {
                self.set_presenting(session, false);
            }
            Some(_) => {}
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
            has_other_draft: self.draft(session).is_some_and(|draft| *draft.text != *self.text),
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

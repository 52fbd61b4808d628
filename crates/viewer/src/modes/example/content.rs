//! A valid text of the editor, and what each kind of text does with the cursor and the remote.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::story::Picture;
use ringside_teaching::example::{
    EventDiagram, ExampleError, Script, TextKind, TextbookHistory, TypedPuzzle, Warning,
    text_only_scenario,
};

use super::ExampleFrame;
use super::diagram::DiagramSlides;
use super::history::HistorySlides;
use super::lines::LinePlayer;
use super::puzzle::PuzzleCheck;
use crate::model::Snapshot;
use crate::session::Session;
use crate::state::place::ExampleStep;

/// A valid text with its parsed content.
pub(super) struct ParsedText {
    pub(super) text: Rc<str>,
    pub(super) content: Content,
    pub(super) warnings: Vec<Warning>,
    pub(super) summary: String,
    /// The view that shows the text best.
    pub(super) view: Picture,
    /// Whether the run may differ from the text's own run, because it was made quickly.
    pub(super) is_preview: bool,
}

/// How carefully a text is compiled.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Care {
    /// The run is the one that the command line gives too.
    Exact,
    /// The run is made between two keystrokes, with little gossip in its long waits.
    Preview,
}

pub(super) enum Content {
    /// An example, with the playback state of its lines.
    Example(Box<LinePlayer>),
    /// A textbook history, with its verdicts.
    TextbookHistory(Box<HistorySlides>),
    /// A diagram of events, with its timestamps.
    Diagram(Box<DiagramSlides>),
    /// A puzzle, with the search for its verdict.
    Puzzle(Box<PuzzleCheck>),
}

impl ParsedText {
    /// Parses a text, and returns it with its scenario. Only an example is simulated. The scenario of any other text
    /// has no events, and lets a link carry the text.
    pub(super) fn parse(
        text: Rc<str>,
        title: &str,
        care: Care,
    ) -> Result<(Self, Scenario), ExampleError> {
        let text_only =
            |own_title: Option<&str>| text_only_scenario(&text, own_title.unwrap_or(title));
        let mut view = Picture::Messages;
        let mut is_preview = false;
        let summary;
        let (scenario, warnings, content) = match TextKind::of(&text) {
            TextKind::Script => {
                let script = Script::parse(&text)?;
                let example = match care {
                    Care::Exact => script.compile(title)?,
                    Care::Preview => script.preview(title)?,
                };
                is_preview = care == Care::Preview && example.has_slowed_wait;
                let scenario = example.scenario.clone();
                if script.is_about_ring() {
                    view = Picture::Ranges;
                }
                summary = script.summary(&scenario);
                let player = LinePlayer::new(&script, example);
                (scenario, script.warnings(), Content::Example(Box::new(player)))
            }
            TextKind::Puzzle => {
                let typed = TypedPuzzle::parse(&text)?;
                let content = Content::Puzzle(Box::new(PuzzleCheck::new(&typed)));
                summary = typed.summary;
                (text_only(Some(&typed.title)), typed.warnings, content)
            }
            TextKind::Diagram => {
                let diagram = EventDiagram::parse(&text)?;
                summary = diagram.summary();
                let scenario = text_only(diagram.title.as_deref());
                (
                    scenario,
                    diagram.warnings(),
                    Content::Diagram(Box::new(DiagramSlides::new(diagram))),
                )
            }
            TextKind::History => {
                let history = TextbookHistory::parse(&text)?;
                let scenario = text_only(history.title.as_deref());
                summary = history.summary.clone();
                let warnings = history.warnings.clone();
                (
                    scenario,
                    warnings,
                    Content::TextbookHistory(Box::new(HistorySlides::new(history))),
                )
            }
        };
        Ok((Self { text, content, warnings, summary, view, is_preview }, scenario))
    }
}

impl Content {
    /// Returns the line to show when the text is opened.
    pub(super) fn initial_line(&self) -> u32 {
        match self {
            Self::Example(player) => player.initial_line(),
            Self::Diagram(slides) => slides.initial_line(),
            Self::TextbookHistory(_) | Self::Puzzle(_) => 0,
        }
    }

    pub(super) fn move_to(&mut self, session: &mut Session, line: u32) {
        match self {
            Self::Example(player) => player.move_to(session, line),
            Self::Diagram(slides) => slides.move_to(session, line),
            Self::TextbookHistory(_) | Self::Puzzle(_) => session.guide.show_line(line, None),
        }
    }

    /// Returns to a step, with the answers that were shown there.
    pub(super) fn resume(&mut self, session: &mut Session, step: ExampleStep) {
        if let Self::Example(player) = self {
            player.resume(session, step);
        } else {
            session.guide.show_line(step.line, None);
            session.guide.show_slide(step.slide);
        }
    }

    /// Goes to the next or the previous step.
    pub(super) fn step(&mut self, session: &mut Session, is_forward: bool) {
        match self {
            Self::Example(player) if is_forward => player.next(session),
            Self::Example(player) => player.previous(session),
            Self::TextbookHistory(slides) => slides.change_slide(&mut session.guide, is_forward),
            Self::Diagram(slides) => slides.change_slide(session, is_forward),
            Self::Puzzle(_) => {}
        }
    }

    /// Adds the answers and notes to `frame`, any picture to `snapshot`, and the caption to `session.guide`.
    pub(super) fn show(
        &self,
        session: &Session,
        snapshot: &mut Snapshot,
        frame: &mut ExampleFrame,
    ) {
        match self {
            Self::Example(player) => player.fill_frame(session, snapshot, frame),
            Self::TextbookHistory(slides) => slides.show(session, snapshot, frame),
            Self::Diagram(slides) => slides.show(session, snapshot, frame),
            Self::Puzzle(check) => check.show(session, snapshot, frame),
        }
    }
}

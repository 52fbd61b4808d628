//! Shows a diagram of events that was typed into the editor.
//!
//! A presentation has *slides*. Slide 0 shows no timestamps, and each of the next slides reveals those of one event.
//! Then each question has two slides: one asks, and one answers.

use std::rc::Rc;

use ringside_lab::format::{client_text, first_few};
use ringside_lab::views::ring::Caption;
use ringside_language::text;
use ringside_sorted::sort_by_key;
use ringside_teaching::example::{EventDiagram, EventOrder, EventQuestion, TimedEvent};

use super::{ExampleFrame, LineAnswer, Subject};
use crate::guide::{ExamplePosition, Guide};
use crate::model::{Snapshot, ViewFrame};
use crate::session::Session;
use crate::state::view::ViewKind;

/// The maximum number of processes, and of events in each, whose timestamps the notes list.
const MAX_NOTED: usize = 12;

/// The picture of a diagram of events.
#[derive(Debug, PartialEq, Eq)]
pub struct DiagramFrame {
    /// The events, with their timestamps and messages.
    pub diagram: Rc<EventDiagram>,
    /// For each event, whether its timestamps are shown.
    pub is_revealed: Vec<bool>,
    /// The event whose past and future are shaded.
    pub selected: Option<usize>,
    /// The events that the caption is about.
    pub marked: Vec<usize>,
    /// The path that answers a question, from its earlier event.
    pub path: Vec<usize>,
}

/// A diagram, with the part of it that is shown.
pub(super) struct DiagramSlides {
    diagram: Rc<EventDiagram>,
    /// The events in the order in which a presentation reveals them, which is by Lamport timestamp.
    reveal_order: Vec<usize>,
    selected: Option<usize>,
}

/// What the caption is about.
enum Topic {
    Diagram,
    /// The event whose timestamps have just been revealed.
    Timestamps(usize),
    Question {
        question: EventQuestion,
        is_answered: bool,
    },
    Selection(usize),
}

impl DiagramSlides {
    pub(super) fn new(diagram: EventDiagram) -> Self {
        let mut reveal_order: Vec<usize> = (0..diagram.events.len()).collect();
        sort_by_key(&mut reveal_order, |event| diagram.events[*event].lamport);
        Self { diagram: Rc::new(diagram), reveal_order, selected: None }
    }

    pub(super) fn initial_line(&self) -> u32 {
        self.diagram.questions.first().map_or(0, |question| question.line)
    }

    pub(super) fn move_to(&mut self, session: &mut Session, line: u32) {
        self.selected = None;
        session.guide.show_line(line, None);
    }

    pub(super) fn toggle_selection(&mut self, event: usize) {
        let is_new = event < self.diagram.events.len() && self.selected != Some(event);
        self.selected = is_new.then_some(event);
    }

    /// Goes to the next or the previous slide of a presentation.
    pub(super) fn change_slide(&mut self, session: &mut Session, is_forward: bool) {
        if !session.guide.example().is_some_and(ExamplePosition::is_presenting) {
            return;
        }
        let slide = self.slide(&session.guide);
        let slide =
            if is_forward { self.last_slide().min(slide + 1) } else { slide.saturating_sub(1) };
        session.guide.show_slide(Some(slide));
        let line = match self.topic_of_slide(slide) {
            Topic::Timestamps(event) => self.diagram.events[event].line,
            Topic::Question { question, .. } => question.line,
            Topic::Diagram | Topic::Selection(_) => 0,
        };
        self.move_to(session, line);
    }

    fn slide(&self, guide: &Guide) -> usize {
        guide.example().and_then(ExamplePosition::slide).unwrap_or(0).min(self.last_slide())
    }

    fn last_slide(&self) -> usize {
        self.reveal_order.len() + 2 * self.diagram.questions.len()
    }

    fn topic_of_slide(&self, slide: usize) -> Topic {
        let Some(index) = slide.checked_sub(1) else { return Topic::Diagram };
        match index.checked_sub(self.reveal_order.len()) {
            None => Topic::Timestamps(self.reveal_order[index]),
            Some(step) => Topic::Question {
                question: self.diagram.questions[step / 2],
                is_answered: step % 2 == 1,
            },
        }
    }

    fn topic(&self, guide: &Guide, frame: &ExampleFrame) -> Topic {
        let at_cursor = self.diagram.questions.iter().find(|question| question.line == frame.line);
        match (self.selected, at_cursor) {
            (Some(event), _) => Topic::Selection(event),
            _ if frame.is_presenting => self.topic_of_slide(self.slide(guide)),
            (None, Some(&question)) => Topic::Question { question, is_answered: true },
            (None, None) => Topic::Diagram,
        }
    }

    pub(super) fn show(
        &self,
        session: &Session,
        snapshot: &mut Snapshot,
        frame: &mut ExampleFrame,
    ) {
        let diagram = &self.diagram;
        let event_count = diagram.events.len();
        frame.subject = Subject::Figure;
        let slide = if frame.is_presenting { self.slide(&session.guide) } else { usize::MAX };
        let mut is_revealed = vec![false; event_count];
        for event in self.reveal_order.iter().take(slide) {
            is_revealed[*event] = true;
        }
        let answered = diagram.questions.iter().take(slide.saturating_sub(event_count) / 2);
        frame.answers.extend(answered.map(|question| LineAnswer {
            line: question.line,
            text: diagram.order(question.events[0], question.events[1]).word().to_owned(),
            values: Vec::new(),
            is_warning: false,
        }));
        if frame.is_presenting {
            frame.has_steps = [slide > 0, slide < self.last_slide()];
            frame.is_answer_hidden = slide < event_count || (slide - event_count) % 2 == 1;
        } else {
            frame.notes = self.timestamps_by_process();
        }
        let topic = self.topic(&session.guide, frame);
        snapshot.line_caption = Some(self.caption(&topic, &is_revealed));
        if session.layout.view() == ViewKind::Messages {
            let (marked, path) = match topic {
                Topic::Diagram => (Vec::new(), Vec::new()),
                Topic::Timestamps(event) | Topic::Selection(event) => (vec![event], Vec::new()),
                Topic::Question { question: EventQuestion { events, .. }, is_answered } => {
                    let path =
                        if is_answered { diagram.path(events[0], events[1]) } else { Vec::new() };
                    (events.to_vec(), path)
                }
            };
            let picture = DiagramFrame {
                diagram: diagram.clone(),
                is_revealed,
                selected: self.selected,
                marked,
                path,
            };
            snapshot.view_frame = ViewFrame::Diagram(Rc::new(picture));
        }
    }

    fn caption(&self, topic: &Topic, is_revealed: &[bool]) -> Caption {
        let diagram = &self.diagram;
        match *topic {
            Topic::Diagram if is_revealed.contains(&false) => {
                Caption::new(text!("Which timestamps do these events have?"), "")
            }
            Topic::Diagram => Caption::new(
                text!("Each event has a Lamport timestamp and a vector timestamp."),
                text!("Click an event to shade its past and its future."),
            ),
            Topic::Timestamps(event) => {
                Caption::new(diagram.describe_timestamps(event), diagram.describe_rule(event))
            }
            Topic::Question { question, is_answered: true } => {
                let [answer, reason] = diagram.answer(question);
                Caption::new(answer, reason)
            }
            Topic::Question { question: EventQuestion { events: [first, second], .. }, .. } => {
                let question = text!(
                    "Is {first} before {second}, after it, or concurrent with it?",
                    first = diagram.list(&[first]),
                    second = diagram.list(&[second])
                );
                Caption::new(question, "")
            }
            Topic::Selection(event) if is_revealed[event] => {
                Caption::new(diagram.describe_timestamps(event), self.describe_relatives(event))
            }
            Topic::Selection(event) => Caption::new(self.describe_relatives(event), ""),
        }
    }

    /// Lists the events before an event, after it, and concurrent with it.
    fn describe_relatives(&self, event: usize) -> String {
        let diagram = &self.diagram;
        let relatives = |order: EventOrder| {
            let others = (0..diagram.events.len()).filter(|other| *other != event);
            let found: Vec<usize> =
                others.filter(|other| diagram.order(*other, event) == order).collect();
            if found.is_empty() { text!("no event").to_owned() } else { diagram.list(&found) }
        };
        text!(
            "Before {name}: {past}. After it: {future}. Concurrent: {concurrent}.",
            name = diagram.list(&[event]),
            past = relatives(EventOrder::Before),
            future = relatives(EventOrder::After),
            concurrent = relatives(EventOrder::Concurrent)
        )
    }

    /// Lists the timestamps as text, because a narrow picture may have no room for all of them.
    fn timestamps_by_process(&self) -> Vec<String> {
        let by_process = self.diagram.events.chunk_by(|one, next| one.process == next.process);
        let note = |events: &[TimedEvent]| {
            let stamps = events.iter().map(|event| {
                format!(
                    "{}\u{a0}{}\u{a0}{}",
                    client_text(&event.name),
                    event.lamport,
                    event.vector_text()
                )
            });
            let process = client_text(&self.diagram.processes[events[0].process]);
            format!("{process}: {}", first_few(&stamps.collect::<Vec<_>>(), MAX_NOTED))
        };
        by_process.take(MAX_NOTED).map(note).collect()
    }
}

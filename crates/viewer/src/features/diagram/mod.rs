//! The diagram of all messages and operations in space and time, which the details of Messages show.

mod steps;
mod window;

use std::rc::Rc;

use ringside_lab::diagram::{self, Causality};
use ringside_lab::{Digest, Duration, Instant};
use ringside_language::text;

pub use steps::Step;
pub use window::{DiagramState, Pan, Width};

use crate::pictures::diagram::{
    Description, DiagramFrame, Evidence, Lanes, Picture, Room, Row, Scale, Subject, clocks,
    describe, draw, find, summary,
};
use crate::state::time::Why;
use crate::{Change, Deadline, Feature, Message, SelectionMessage, Session, Snapshot, Viewer};

/// The most rows of the table while time runs. Each row is rendered again with each snapshot.
const ROWS_PLAYING: usize = 30;

/// The most rows of the table in a pause.
const ROWS_PAUSED: usize = 200;

/// The share of its width by which the window moves at once.
const MOVE: f64 = 0.4;

/// An action in the diagram.
#[derive(Clone, Copy, Debug)]
pub enum DiagramMessage {
    /// Reports the size of the canvas.
    Resize(Room),
    /// Makes the window wider.
    Widen,
    /// Makes the window narrower.
    Narrow,
    /// Stops time and moves the window to later.
    MoveLater,
    /// Stops time and moves the window to earlier.
    MoveEarlier,
    /// Lets the window follow the present moment.
    FollowNow,
    /// Shows the whole of the open explanation, or else of the selected operation.
    FitOperation,
    /// Selects the event with this journal number and moves the window to it, or deselects the event.
    Choose(Option<u64>),
    /// Selects the event that a step from the selected one leads to.
    Step(Step),
    /// Selects the operation of the selected event.
    SelectOperation,
    /// Explains the operation of the selected event.
    ExplainOperation,
    /// Shows or hides the table of events.
    ToggleTable,
}

/// The feature of the diagram.
#[derive(Debug, Default)]
pub struct Diagram {
    state: DiagramState,
    room: Room,
    /// The events of the run, while the diagram is open.
    events: Option<Events>,
}

/// The events of the run. They are gathered again when something has happened.
#[derive(Debug)]
struct Events {
    digest: Digest,
    diagram: diagram::Diagram,
    /// The journal number of the selected event, and how each event is causally related to it.
    causality: Option<(u64, Vec<Causality>)>,
    /// The open explanation, and the events that it rests on.
    evidence: Option<(Rc<Why>, Evidence)>,
}

/// Draws the diagram for a canvas with letters of `size_px`. A room without a height is as high as the lanes need.
/// Returns `None` if the diagram is closed.
pub fn picture(viewer: &Viewer, room: Room, size_px: f64) -> Option<Picture> {
    viewer.feature::<Diagram>()?.with_subject(viewer.session(), room, Some(size_px), draw)
}

/// Describes the event that is drawn near a place on such a canvas, if there is one.
pub fn event_at(viewer: &Viewer, room: Room, size_px: f64, x: f64, y: f64) -> Option<Description> {
    viewer.feature::<Diagram>()?.with_subject(viewer.session(), room, Some(size_px), |subject| {
        describe(viewer.lab(), subject.diagram, find(subject, x, y)?)
    })?
}

impl Diagram {
    fn gather(&mut self, session: &Session) {
        let lab = session.lab();
        let digest = lab.digest();
        let events = match self.events.take() {
            Some(events) if events.digest == digest && events.diagram.now == lab.now() => events,
            before => {
                let diagram =
                    diagram::Diagram::new(lab, before.as_ref().map(|events| &events.diagram));
                Events { digest, diagram, causality: None, evidence: None }
            }
        };
        let Events { diagram, causality, evidence, .. } = self.events.insert(events);
        if causality.as_ref().map(|(number, _)| *number) != self.state.chosen {
            *causality = self
                .state
                .chosen
                .and_then(|number| Some((number, diagram.causality(diagram.find(number)?))));
        }
        let why = session.time.explanation.as_ref();
        if evidence.as_ref().map(|(why, _)| Rc::as_ptr(why)) != why.map(Rc::as_ptr) {
            *evidence = why.and_then(|why| {
                Some((why.clone(), Evidence::new(why.explanation.as_ref().ok()?, diagram)))
            });
        }
    }

    /// Calls `read` with the diagram as it is laid out in a room. Returns `None` if the diagram is closed.
    fn with_subject<T>(
        &self,
        session: &Session,
        mut room: Room,
        size_px: Option<f64>,
        read: impl FnOnce(&Subject<'_>) -> T,
    ) -> Option<T> {
        let Events { diagram, causality, evidence, .. } = self.events.as_ref()?;
        let (from, to) = self.state.window(diagram.now);
        let lanes = Lanes::new(diagram, from, to);
        if room.height <= 0.0 {
            room.height = Scale::ample_height(lanes.len());
        }
        let width_us = self.state.width.duration().as_us() as f64;
        let scale = Scale::new(room, self.state.begin_us(diagram.now), width_us, lanes.len());
        let mut subject = Subject::new(diagram, &lanes, scale, session.layout.hidden_families);
        subject.selected = session.shown_operation();
        subject.chosen = self.state.chosen.and_then(|number| diagram.find(number));
        subject.highlighted_nodes = &session.selection.highlighted;
        subject.size_px = size_px.unwrap_or(subject.size_px);
        let causality = causality.as_ref().map(|(_, causality)| causality.as_slice());
        Some(read(&subject.highlight(causality, evidence.as_ref().map(|(_, evidence)| evidence))))
    }

    /// Returns the event with this journal number, if the journal still has it.
    fn event(&self, number: u64) -> Option<&diagram::Event> {
        let diagram = &self.events.as_ref()?.diagram;
        diagram.events.get(diagram.find(number)?)
    }

    fn choose(&mut self, session: &mut Session, number: u64) {
        stop_time(session);
        self.state.chosen = Some(number);
        let now = session.run.timeline.now();
        if let Some(pan) = self.event(number).and_then(|event| self.state.showing(event.at, now)) {
            self.state.pan = Some(pan);
        }
    }

    fn step(&mut self, session: &mut Session, step: Step) {
        stop_time(session);
        let found = self.with_subject(session, self.room, None, |subject| {
            let index = match subject.chosen {
                Some(chosen) => steps::next(subject, chosen, step),
                None => steps::last(subject),
            };
            index.map(|index| subject.diagram.events[index].number)
        });
        if let Some(number) = found.flatten() {
            self.choose(session, number);
        }
    }

    /// Returns the first and the last moment of the open explanation, or else of the selected operation.
    fn operation_span(&self, session: &Session) -> Option<(Instant, Instant)> {
        let diagram = &self.events.as_ref()?.diagram;
        let mut times: Vec<Instant> = Vec::new();
        if let Some(Ok(explanation)) = session.time.explanation.as_ref().map(|why| &why.explanation)
        {
            times.extend(explanation.sentences.iter().flat_map(|sentence| &sentence.times));
            times.retain(|at| *at >= diagram.begins);
        }
        if times.is_empty() {
            let selected = session.selected_operation()?.request;
            let events = diagram.events.iter().filter(|event| event.request == Some(selected));
            times.extend(events.map(|event| event.at));
        }
        Some((*times.iter().min()?, *times.iter().max()?))
    }

    fn fit_operation(&mut self, session: &mut Session) {
        stop_time(session);
        let Some((from, to)) = self.operation_span(session) else {
            return session.notify_no_effect(text!(
                "No recent operation is selected. Write or read, or select an operation in the \
                 event log."
            ));
        };
        let span_us = to.since(from).as_us();
        let middle = Instant::from_us(from.as_us() + span_us / 2);
        self.state.width = Width::holding(Duration::from_us(span_us + span_us / 5));
        self.state.pan = Some(Pan { middle, now: session.run.timeline.now() });
    }

    /// Whether nothing has happened in the window, but the selected operation could be shown.
    fn misses_operation(&self, session: &Session) -> bool {
        let (from, _) = self.state.window(session.lab().now());
        let last = session.lab().journal(0..u64::MAX).next_back();
        last.is_some_and(|last| last.at < from) && self.operation_span(session).is_some()
    }

    fn frame(&self, session: &Session, subject: &Subject<'_>) -> DiagramFrame {
        let diagram = subject.diagram;
        let (from, to) = self.state.window(diagram.now);
        let (title, note) = summary(subject);
        let faults = diagram.fault_spans.iter();
        let faults = faults.filter(|span| span.from <= to && span.to.is_none_or(|end| end >= from));
        let chosen = subject.chosen.and_then(|index| describe(session.lab(), diagram, index));
        let causality = self.events.as_ref().and_then(|events| events.causality.as_ref());
        let causality = causality.map(|(_, causality)| causality.as_slice());
        let count = |wanted: Causality| {
            causality.iter().copied().flatten().filter(|relation| **relation == wanted).count()
                as u32
        };
        DiagramFrame {
            window: (from, to),
            follows: self.state.moved(diagram.now).is_none(),
            begins: (!diagram.whole).then_some(diagram.begins),
            title,
            note,
            troubles: faults.map(|span| span.words.clone()).collect(),
            full_height: Scale::full_height(self.room.height, subject.lanes.len()),
            ample_height: Scale::ample_height(subject.lanes.len()),
            chosen_is_gone: self.state.chosen.is_some() && chosen.is_none(),
            chosen: chosen.map(Rc::new),
            parts: (count(Causality::Cause), count(Causality::Consequence)),
            clocks: subject.chosen.and_then(|index| clocks(diagram, index, causality?)),
            rows: self.state.table.then(|| rows(session, subject, causality)),
        }
    }
}

impl Feature for Diagram {
    fn handle(&mut self, session: &mut Session, message: Message) {
        let Message::Diagram(message) = message else {
            unreachable!("the viewer routes each message to its feature");
        };
        let state = self.state;
        let request = state.chosen.and_then(|number| self.event(number)?.request);
        match message {
            DiagramMessage::Resize(room) => self.room = room,
            DiagramMessage::Widen => {
                self.state.width = state.width.beside(true).unwrap_or(state.width);
            }
            DiagramMessage::Narrow => {
                self.state.width = state.width.beside(false).unwrap_or(state.width);
            }
            DiagramMessage::MoveLater | DiagramMessage::MoveEarlier => {
                stop_time(session);
                let share = if matches!(message, DiagramMessage::MoveLater) { MOVE } else { -MOVE };
                self.state.pan = Some(state.moved_by(share, session.run.timeline.now()));
            }
            DiagramMessage::FollowNow => self.state.pan = None,
            DiagramMessage::FitOperation => self.fit_operation(session),
            DiagramMessage::Choose(Some(number)) => self.choose(session, number),
            DiagramMessage::Choose(None) => self.state.chosen = None,
            DiagramMessage::Step(step) => self.step(session, step),
            DiagramMessage::SelectOperation => {
                if let Some(request) = request {
                    session.post(SelectionMessage::SelectOperation(request));
                }
            }
            DiagramMessage::ExplainOperation => {
                if let Some(request) = request {
                    session.post(Message::Explain(request));
                }
            }
            DiagramMessage::ToggleTable => self.state.table = !state.table,
        }
    }

    fn on_change(&mut self, session: &mut Session, change: Change) {
        if change != Change::Seek {
            // Another run has other events under the same numbers.
            self.state = self.state.reset();
        }
        if self.events.take().is_some() {
            self.gather(session);
        }
    }

    fn work(&mut self, session: &mut Session, _deadline: &Deadline) {
        if self.events.is_some() {
            self.gather(session);
        }
    }

    fn update(&mut self, session: &mut Session) {
        if !session.shows_diagram() {
            self.events = None;
            return;
        }
        let is_opening = self.events.is_none();
        self.gather(session);
        if is_opening && !session.is_story_in_control() && self.misses_operation(session) {
            self.fit_operation(session);
        }
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        let frame =
            self.with_subject(session, self.room, None, |subject| self.frame(session, subject));
        snapshot.diagram = frame.map(|frame| (self.state, Rc::new(frame)));
    }
}

/// Stops time, so that the events that the user inspects stay in view.
fn stop_time(session: &mut Session) {
    if session.is_playing() {
        session.pause_for_user();
    }
}

/// Lists the events in the window as rows of a table, and counts those that are left out.
fn rows(
    session: &Session,
    subject: &Subject<'_>,
    causality: Option<&[Causality]>,
) -> (Rc<Vec<Row>>, usize) {
    let most = if session.is_playing() { ROWS_PLAYING } else { ROWS_PAUSED };
    let (from, to) = subject.window();
    let shown: Vec<usize> =
        subject.diagram.between(from, to).filter(|index| subject.shows(*index)).collect();
    let left_out = shown.len().saturating_sub(most);
    let rows = shown[left_out..].iter().filter_map(|index| {
        let relation = causality.and_then(|causality| causality.get(*index)).copied();
        Row::new(session.lab(), subject.diagram, *index, relation)
    });
    (Rc::new(rows.collect()), left_out)
}

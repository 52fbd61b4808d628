//! The Ranges lens: the ring with its tokens and keys, and the flow of messages over it.

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_lab::copies::Sentence;
use ringside_lab::frame::KeyFrame;
use ringside_lab::ring::{Flows, RingFrame};
use ringside_language::text;

use crate::pictures::ranges::{FlowTotals, KEYS, Point, Scene, Streams, Zoom};
use crate::state::lens::Lens;
use crate::{Change, Deadline, Feature, LensFrame, Message, Session, Snapshot, Viewer, format};

/// The most keys that are marked on the ring.
const MOST_KEYS: usize = 150;

/// The settings of the Ranges lens.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct RangesState {
    /// The part of the ring in view.
    pub view: Zoom,
    /// The node whose beliefs are shown, or `None` for the truth.
    pub observer: Option<NodeId>,
    /// Whether the ring is shown as a table.
    pub as_table: bool,
}

/// An action in the Ranges lens.
#[derive(Clone, Copy, Debug)]
pub enum RangesMessage {
    /// Zooms in on the first selected node, or else on the selected key.
    ZoomIn,
    /// Zooms out around the centre of the view.
    ZoomOut,
    /// Zooms in around a place.
    ZoomInAt(Point),
    /// Zooms out around a place.
    ZoomOutAt(Point),
    /// Shows the whole ring.
    Fit,
    /// Moves the view to the right and down, in parts of half its width.
    Move(f64, f64),
    /// Moves the view so that it contains a place.
    Show(Point),
    /// Shows the beliefs of one node, or the truth.
    SetObserver(Option<NodeId>),
    /// Shows the ring as a table, or draws it.
    ShowTable(bool),
}

/// The frame of the Ranges lens.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RangesFrame {
    /// The ring's data from the lab.
    pub frame: RingFrame,
    /// The message rates, while flow lines take the place of single messages.
    pub flow: Option<FlowTotals>,
}

/// The feature of the Ranges lens.
#[derive(Debug, Default)]
pub struct Ranges {
    state: RangesState,
    flows: Flows,
    /// The flow lines, while messages are too fast to be shown one by one.
    streams: Option<Streams>,
}

/// Returns what to paint over the ring now: the scene, and the flow lines if they take the place of single messages.
/// Returns `None` until the lens is loaded.
pub fn painting(viewer: &Viewer) -> Option<(Scene, Option<&Streams>)> {
    let ranges = viewer.feature::<Ranges>()?;
    Some((ranges.scene(viewer.session()), ranges.streams.as_ref()))
}

impl Ranges {
    fn scene(&self, session: &Session) -> Scene {
        Scene {
            dial: session.dial().clone(),
            hidden: session.layout.hidden,
            selected: session.shown_operation(),
            picked: session.selection.message,
            view: self.state.view,
        }
    }
}

/// Returns the place of the first selected node, or else of the selected key.
fn aim(session: &Session) -> Point {
    let node = session.selection.nodes.iter().find_map(|node| session.dial().node(*node));
    node.unwrap_or_else(|| {
        let key = session.lab().frame(&session.selection.focus()).key;
        Point::polar(key.map_or(0.0, |key| key.place), KEYS)
    })
}

fn shows_flow(session: &Session) -> bool {
    session.layout.lens == Lens::Ranges && session.is_flowing()
}

impl Feature for Ranges {
    fn handle(&mut self, session: &mut Session, message: Message) {
        let Message::Ranges(message) = message else {
            unreachable!("the viewer routes each message to its feature");
        };
        let view = self.state.view;
        match message {
            RangesMessage::ZoomIn => self.state.view = view.toward(aim(session)),
            RangesMessage::ZoomOut => self.state.view = view.farther(view.centre()),
            RangesMessage::ZoomInAt(place) => self.state.view = view.nearer(place),
            RangesMessage::ZoomOutAt(place) => self.state.view = view.farther(place),
            RangesMessage::Fit => self.state.view = Zoom::default(),
            RangesMessage::Move(right, down) => self.state.view = view.moved(right, down),
            RangesMessage::Show(place) => self.state.view = view.showing(place),
            RangesMessage::SetObserver(observer) => self.state.observer = observer,
            RangesMessage::ShowTable(as_table) => self.state.as_table = as_table,
        }
    }

    fn on_change(&mut self, session: &mut Session, _change: Change) {
        let node_count = session.lab().cluster().nodes().count();
        self.state.observer.take_if(|node| node.index() >= node_count);
        self.flows.restart();
    }

    /// Counts the messages of each frame, because the journal keeps them only for a short time.
    fn work(&mut self, session: &mut Session, _deadline: &Deadline) {
        if shows_flow(session) {
            self.flows.count(session.lab());
        }
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        if shows_flow(session) {
            self.streams =
                Some(Streams::new(&self.flows.read(session.lab()), &self.scene(session)));
        } else if self.streams.take().is_some() {
            self.flows.restart();
        }
        if session.layout.lens == Lens::Ranges {
            let frame = session.lab().ring_frame(MOST_KEYS);
            let flow = self.streams.as_ref().map(|streams| streams.totals);
            snapshot.lens = LensFrame::Ranges(self.state, Rc::new(RangesFrame { frame, flow }));
            snapshot.lens_sentence = snapshot.frame.key.as_ref().map(sentence);
        }
    }
}

fn sentence(key: &KeyFrame) -> Sentence {
    let nodes: Vec<_> = key.replicas.iter().map(|replica| replica.node).collect();
    Sentence::new(
        text!(
            "The key \u{201c}{key}\u{201d} has a place on the circle.",
            key = format::short_key(&key.key)
        ),
        text!(
            "Clockwise from there, {nodes} keep its copies.",
            nodes = format::first_few(&nodes, 5)
        ),
    )
}

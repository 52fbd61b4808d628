//! The stage: the ring, its nodes, and the messages between them.

use std::cell::RefCell;
use std::rc::Rc;

use ringside_lab::frame::{Frame, NodeFrame, VersionFrame};
use ringside_lab::{NodeId, Token};
use ringside_language::{count, text};
use ringside_viewer::features::ranges;
use ringside_viewer::features::ranges::{RangesFrame, RangesMessage, RangesState};
use ringside_viewer::pictures::kinds::FamilySet;
use ringside_viewer::pictures::ranges::{Cuts, KEYS, Point, SVG};
use ringside_viewer::{LensFrame, SelectionMessage, Snapshot, Viewer, format};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement, HtmlElement};
use yew::prelude::*;

use super::cut_lines::CutLines;
use super::departed_nodes::DepartedNodes;
use super::fetch_lanes::FetchLanes;
use super::flow_note::FlowNote;
use super::gestures::use_gestures;
use super::key_count::KeyCount;
use super::key_points::KeyPoints;
use super::key_walk::KeyWalk;
use super::node_button::{Debt, NodeButton, suspected_by};
use super::node_name;
use super::ring_band::RingBand;
use super::surroundings::Tools;
use super::table::RingTable;
use super::tags::{LISTED_REPLICAS, Tags};
use super::viewpoint::{ViewpointLines, viewpoint_status};
use crate::components::widgets::{RoomCanvas, use_canvas_room};
use crate::graphics::messages::MessageCanvas;
use crate::graphics::ranges::LetterSize;
use crate::runtime::{Painter, Runtime, use_runtime};

/// The reach of a click around a key's mark, in CSS pixels.
const KEY_REACH_PX: f64 = 12.0;

/// The state that the lens shows.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
    /// The viewpoint, the zoom and the form of the ring.
    pub(crate) ring: RangesState,
    /// The keys and the flow of messages.
    pub(crate) picture: Rc<RangesFrame>,
    /// The selected nodes.
    pub(crate) chosen: Rc<Vec<NodeId>>,
    /// The nodes that the sentence under the pointer is about.
    pub(crate) highlighted: Rc<Vec<NodeId>>,
    /// The families whose dots are hidden.
    pub(crate) hidden: FamilySet,
    /// Whether the ring stands alone, without its tools, counters and legend.
    #[prop_or_default]
    pub(crate) is_bare: bool,
    /// The size of the letters on the ring.
    #[prop_or_default]
    pub(crate) letters: LetterSize,
    /// Whether nodes can't be selected.
    #[prop_or_default]
    pub(crate) is_still: bool,
}

/// The ring with its nodes, keys, cuts and clients, and the canvas for moving messages; or all that as a table.
#[component]
pub(crate) fn RangesLens(props: &Props) -> Html {
    let runtime = use_runtime();
    let Snapshot { frame, dial, .. } = &*props.snapshot;
    let RangesState { as_table, .. } = props.ring;
    let (room, canvas) = (use_node_ref(), use_node_ref());
    let painted = use_canvas_room::<MessageCanvas>(&room, &canvas);
    use_gestures(&room);
    let cuts =
        use_memo((dial.clone(), frame.cuts.clone()), |(dial, cut)| Cuts::new(dial.members(), cut));
    let list = use_memo(preference_list(frame), Clone::clone);
    let on_toggle_node = use_callback(runtime.clone(), |node, runtime| {
        runtime.send(SelectionMessage::ToggleNode(node));
    });
    let seen = (runtime.clone(), dial.clone());
    let on_focus_node = use_callback(seen, |node, (runtime, dial)| {
        if let Some(place) = dial.node(node) {
            runtime.send(RangesMessage::Show(place));
        }
    });
    let on_click =
        use_callback(runtime.clone(), move |event, runtime| pick(&event, runtime, &painted));
    let picture = props.picture.clone();
    let flowing = picture.flow.is_some().then_some("is-flowing");
    let room_class = classes!("stage-room", as_table.then_some("is-away"), flowing);
    html! {
        <section class="stage" aria-labelledby="stage-heading">
            <h2 id="stage-heading" class="visually-hidden">{ text!("The ring") }</h2>
            <div ref={room} class={room_class} onclick={on_click}>
                <div class="stage-window">
                    { dial_of(props, &picture, &list, &cuts, [&on_toggle_node, &on_focus_node]) }
                    <canvas ref={canvas} class="dial-moving" aria-hidden="true" />
                </div>
                <Tags key_name={frame.key.as_ref().map(|key| key.key.clone())} list={list.clone()}
                    cuts={cuts.clone()} clogs={frame.clogs.clone()} />
            </div>
            if as_table {
                <RingTable snapshot={props.snapshot.clone()} picture={picture.clone()} />
            } else {
                <div class="stage-corner">
                    if frame.nodes.len() > dial.members().len() {
                        <DepartedNodes nodes={frame.nodes.clone()} dial={dial.clone()}
                            chosen={props.chosen.clone()} on_toggle={on_toggle_node} />
                    }
                    if let Some(flow) = picture.flow {
                        <FlowNote {flow} />
                    }
                    if !props.is_bare {
                        <KeyCount picture={picture.clone()} />
                    }
                </div>
            }
            if !props.is_bare {
                <Tools snapshot={props.snapshot.clone()} ring={props.ring} hidden={props.hidden} />
            }
        </section>
    }
}

/// Renders the dial: the still picture, and the nodes.
fn dial_of(
    props: &Props,
    picture: &Rc<RangesFrame>,
    list: &Rc<Vec<NodeId>>,
    cuts: &Rc<Cuts>,
    [on_toggle, on_focus]: [&Callback<NodeId>; 2],
) -> Html {
    let Snapshot { frame, tokens, dial, .. } = &*props.snapshot;
    let RangesState { view, observer, .. } = props.ring;
    let node = |node: &NodeFrame| {
        let rank = list.iter().position(|other| *other == node.id).map(|place| place + 1);
        let seen = |by: &NodeId| observer.is_none_or(|observer| observer == *by);
        let suspected_by = suspected_by(frame, node.id).into_iter().filter(seen).collect();
        Some(html! {
            <NodeButton key={node.id.0} node={node.clone()}
                name={node_name(frame, node, debt(picture, node.id).map_or(0, |it| it.keys), observer)}
                place={view.project(dial.node(node.id)?)} position={dial.position(node.id)} has_centres={frame.placement.is_some()}
                suspected_by={Rc::new(suspected_by)} {rank}
                viewpoint={viewpoint_status(frame, observer, node.id)} debt={debt(picture, node.id)}
                counted={has_counted(frame, node.id)} held={held(frame, node.id)}
                highlighted={props.highlighted.contains(&node.id)} chosen={props.chosen.contains(&node.id)}
                on_toggle={(!props.is_still).then(|| on_toggle.clone())} on_focus={on_focus.clone()} />
        })
    };
    let radius = dial.node_radius() * view.zoom();
    let size =
        format!("--node:{:.3};--zoom:{};--thin:{:.4}", radius * 2.0, view.zoom(), view.thin());
    let owner = || Rc::new(list.iter().take(1).copied().collect());
    let marked = if props.chosen.is_empty() { owner() } else { props.chosen.clone() };
    let crowd = (radius < 0.1).then_some("is-crowded");
    let broken = !cuts.links.is_empty() || !frame.clogs.is_empty();
    html! {
        <div class={classes!("dial", crowd)} style={size}>
            <svg class="dial-still" viewBox={view.view_box()} role="img"
                aria-label={described(&props.snapshot, picture, list)}>
                <RingBand tokens={tokens.clone()} {view} letters={props.letters} {marked} />
                <FetchLanes picture={picture.clone()} dial={dial.clone()} {view} />
                if broken {
                    <CutLines cuts={cuts.clone()} clogs={frame.clogs.clone()} dial={dial.clone()} />
                }
                <KeyPoints picture={picture.clone()} {view} />
                <circle class="hub" r="110" />
                if let Some(observer) = observer {
                    <ViewpointLines {observer} suspects={believed_down(frame, observer)} dial={dial.clone()} />
                }
                if let Some(key) = &frame.key {
                    <KeyWalk tokens={tokens.clone()} place={key.place} list={list.clone()} thin={view.thin()}
                        letters={props.letters} />
                }
            </svg>
            { hub_name(frame, view.project(Point::default())) }
            <>{ for frame.nodes.iter().filter_map(node) }</>
        </div>
    }
}

/// Returns the keys that a node is behind on, without those that are still on their way to it.
fn debt(picture: &RangesFrame, node: NodeId) -> Option<Debt> {
    let frame = &picture.frame;
    let it = frame.nodes.get(node.index()).filter(|it| it.overdue > 0)?;
    let should_hold = (it.share * frame.held as f64).max(1.0);
    Some(Debt { keys: it.overdue, part: (f64::from(it.overdue) / should_hold).min(1.0) })
}

/// Returns what a node holds of the selected key, or `None` if it is none of its replicas.
fn held(frame: &Frame, node: NodeId) -> Option<Rc<Vec<VersionFrame>>> {
    let replica = frame.key.as_ref()?.replicas.iter().find(|replica| replica.node == node)?;
    Some(Rc::new(replica.versions.clone()))
}

/// Returns the nodes that a node believes to be down.
pub(super) fn believed_down(frame: &Frame, by: NodeId) -> Vec<NodeId> {
    let by = frame.nodes.iter().find(|node| node.id == by);
    by.map(|node| node.suspects.clone()).unwrap_or_default()
}

/// Renders the name of the clients in the middle.
fn hub_name(frame: &Frame, place: Point) -> Html {
    html! {
        <p class="hub-name" style={place.css()}>
            <strong>{ ringside_lab::Person::You.name() }</strong>
            if frame.load.on {
                <span>
                    { format!("+{}", frame.load.clients) }
                    <span class="hub-noun">{ text!(" clients") }</span>
                </span>
            }
        </p>
    }
}

// Yew matches unkeyed children from the last one on. So what comes and goes beside the canvas stands in a
// fragment or an `if`, which is always one child; otherwise the canvas itself would be created again.

impl RoomCanvas for MessageCanvas {
    fn open(canvas: HtmlCanvasElement) -> Option<Self> {
        Self::new(canvas)
    }

    /// Also tells the stylesheet the side of the dial, and the size of a pixel in its units.
    fn fit_room(&mut self, room: &HtmlElement) {
        let side = room.client_width().min(room.client_height()).max(1);
        let _ = room.style().set_property("--side", &format!("{side}px"));
        let unit = 2.0 * SVG / f64::from(side);
        let _ = room.style().set_property("--unit", &format!("{unit:.3}"));
        self.fit();
    }
}

impl Painter for RefCell<Option<MessageCanvas>> {
    fn paint(&self, viewer: &Viewer) {
        match (&*self.borrow(), ranges::painting(viewer)) {
            (Some(canvas), Some((scene, Some(streams)))) => {
                canvas.paint_flow(viewer.lab(), &scene, streams);
            }
            (Some(canvas), Some((scene, None))) => canvas.paint(viewer.lab(), &scene),
            _ => {}
        }
    }

    fn read_colours(&self) {
        if let Some(canvas) = &mut *self.borrow_mut() {
            canvas.read_colours();
        }
    }
}

/// Selects the message under a click on the stage; a click on a node is left to the node.
fn pick(event: &MouseEvent, runtime: &Runtime, canvas: &RefCell<Option<MessageCanvas>>) {
    // Yew listens at the root of the page, so the current target of an event is not the dial.
    let Some(target) = event.target().and_then(|it| it.dyn_into::<Element>().ok()) else { return };
    let within = |selector: &str| target.closest(selector).ok().flatten();
    let (None, Some(room)) = (within("button"), within(".stage-room")) else { return };
    let Ok(Some(dial)) = room.query_selector(".dial") else { return };
    let edge = dial.get_bounding_client_rect();
    let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
    let message = canvas.borrow().as_ref().and_then(|canvas| {
        runtime.read(|viewer| selection_at(viewer, canvas, x - edge.left(), y - edge.top()))
    });
    if let Some(message) = message {
        runtime.send(message);
    }
}

/// Returns the selection of the message near a place on the canvas in a pause, or else of the key whose mark is there.
fn selection_at(
    viewer: &Viewer,
    canvas: &MessageCanvas,
    x: f64,
    y: f64,
) -> Option<SelectionMessage> {
    let view = viewer.view();
    let (scene, _) = ranges::painting(viewer)?;
    if !view.playing
        && let Some(message) = canvas.find(viewer.lab(), &scene, x, y)
    {
        return Some(SelectionMessage::SelectMessage(message));
    }
    let LensFrame::Ranges(_, picture) = &view.snapshot.lens else { return None };
    let (place, unit_px) = canvas.place(scene.view, x, y)?;
    let keys = picture.frame.keys.iter();
    let (_, key) = keys
        .map(|key| (Point::polar(key.place, KEYS).distance(place) * unit_px, key))
        .filter(|(distance_px, _)| *distance_px <= KEY_REACH_PX)
        .min_by(|(one, _), (other, _)| one.total_cmp(other))?;
    Some(SelectionMessage::SetKey(key.key.clone()))
}

fn preference_list(frame: &Frame) -> Vec<NodeId> {
    let key = frame.key.iter();
    key.flat_map(|key| key.replicas.iter().map(|replica| replica.node)).collect()
}

/// Whether a node's answer to the selected operation counted, if that operation is on the selected key.
fn has_counted(frame: &Frame, node: NodeId) -> bool {
    let key = frame.key.as_ref().map(|key| &key.key);
    let operation = frame.operation.as_ref().filter(|operation| Some(&operation.key) == key);
    operation.is_some_and(|operation| operation.lamps.iter().any(|lamp| lamp.node == node))
}

/// Describes the still picture for screen readers.
fn described(snapshot: &Snapshot, picture: &RangesFrame, list: &[NodeId]) -> String {
    let Snapshot { frame, tokens, dial, .. } = snapshot;
    let tokens: &[Token] = tokens;
    let ring = text!(
        "A ring of {nodes} with {tokens}. It holds {keys}; replicas disagree on {disagreeing} of \
         them.",
        nodes = count!(dial.members().len() as u64, "# node", "# nodes"),
        tokens = count!(tokens.len() as u64, "# token", "# tokens"),
        keys = count!(picture.frame.held, "# key", "# keys"),
        disagreeing = format::thousands(picture.frame.disagreeing)
    );
    let Some(key) = &frame.key else { return ring };
    text!(
        "{ring} The key {key} lies at {place} of the turn clockwise from the top; its replicas are \
         {list}.",
        key = format::client_text(&key.key),
        place = format::percent(key.place),
        list = format::first_few(list, LISTED_REPLICAS)
    )
}

//! The Ring view: the drawing, the buttons on top of it, and the gesture that draws a partition.

use std::rc::Rc;

use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::sorted::sort_by;
use ringside_lab::{NodeId, Person};
use ringside_language::text;
use ringside_viewer::pictures::Point;
use ringside_viewer::pictures::cuts::Cuts;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::selection::MenuSubject;
use ringside_viewer::{LayoutMessage, Message, SelectionMessage, ViewModel, format};
use web_sys::Element;
use yew::prelude::*;

use super::client::{note_position, seat_of};
use super::drawing::{RingDrawing, path, view_box};
use super::menu::node_menu;
use super::messages::FlyingMessages;
use super::node_look::{appearance, describe_node};
use crate::runtime::{Runtime, use_runtime};
use ringside_viewer::pictures::ring::{
    Arrangement, ArrangementInput, HEIGHT, WIDTH, overlay_style, svg_point,
};

/// The minimum length of a dragged line that partitions the ring, in the SVG units of the picture. Shorter drags count
/// as accidents.
const MIN_PARTITION_LINE_LENGTH: f64 = 120.0;
/// The maximum number of clogged links that are named individually. A clogged link holds its messages back until it is
/// unclogged.
const MAX_LISTED_CLOGS: usize = 4;

/// Renders the Ring view, which shows the selected key's replicas.
pub(crate) fn ring(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let frame = &snapshot.frame;
    // The groups of nodes into which a partition divides the cluster. The list is empty if there is no partition.
    let sides = &snapshot.sides;
    // The holders are the replicas and fallbacks of the selected key.
    let holders: Vec<_> = snapshot.ring.holders.iter().map(|holder| holder.node).collect();
    let arrangement = Rc::new(Arrangement::new(ArrangementInput {
        grouped_nodes: &snapshot.grouped_nodes,
        holders: &holders,
        is_partitioned: !sides.is_empty(),
        dragged_partition_line: snapshot.dragged_partition_line,
    }));
    // During a partition, the user plays two people, Ann and Ben, who each reach one side. If no straight line
    // separates the sides in the picture, each node is labelled with the person who can reach it.
    let person_who_reaches = |node: &NodeFrame| {
        let side_index = sides.iter().position(|side| side.contains(&node.id))?;
        Person::ANN_AND_BEN
            .get(side_index)
            .copied()
            .filter(|_| !arrangement.has_straight_boundary())
    };
    let node_appearances: Vec<_> =
        frame.nodes.iter().map(|node| appearance(model, node, person_who_reaches(node))).collect();
    let partition_text = describe_partition(sides);
    // The links to draw individually. Cut links are left out during a partition, because the gaps in the ring already
    // show the partition.
    let blocked_links: Vec<_> = frame
        .cuts
        .iter()
        .filter(|_| partition_text.is_none())
        .chain(&frame.clogs)
        .copied()
        .collect();
    let link_labels = link_labels(frame, &snapshot.members, partition_text.is_some());
    let key_name = if snapshot.has_several_keys {
        frame.key.as_ref().map(|key| key.key.clone())
    } else {
        None
    };
    // `embedding` is set if the app runs inside another web page, or in the second window.
    let is_read_only =
        matches!(model.embedding, Some(Embedding::ReadOnly | Embedding::SecondWindow));
    let clickable_answer = snapshot.ring.answer.as_ref().filter(|_| model.embedding.is_none());
    // A *seat* is the circle in which a client is drawn. A button over the seat explains the client's answer.
    let explain_target = clickable_answer
        .map(|answer| (answer.request, arrangement.seats[seat_of(&arrangement, answer)]));
    let answer_note_position =
        snapshot.ring.answer.as_ref().and_then(|answer| note_position(&arrangement, answer));
    let may_show_usage_tip = model.embedding.is_none() && !model.guide.is_narrating();
    html! {
        <section class="ring" aria-label={text!("The ring")}>
            if !is_read_only {
                <Background arrangement={arrangement.clone()} />
            }
            if may_show_usage_tip && link_labels.is_empty() {
                { usage_tip(frame.cuts.is_empty()) }
            }
            <div class="ring-box">
                <RingDrawing arrangement={arrangement.clone()} ring={snapshot.ring.clone()} nodes={node_appearances} {partition_text} {blocked_links} {link_labels}
                    {key_name} person={model.form.person} />
                <div>{ for frame.nodes.iter().filter_map(|node| node_button(runtime, model, &arrangement, node, is_read_only)) }</div>
                if let Some((request, seat)) = explain_target {
                    <button type="button" class="over handle" style={overlay_style(seat.centre, seat.radius)}
                        aria-label={text!("Explain the answer")} title={text!("Why?")}
                        onclick={runtime.send_callback(Message::Explain(request))} />
                }
                <FlyingMessages arrangement={arrangement.clone()} playing={model.playing} note={answer_note_position} {is_read_only} />
            </div>
            if let Some(menu) = open_node_menu(runtime, model, &arrangement) {
                { menu }
            }
        </section>
    }
}

/// Renders a tip below the ring that says what the user can do with the pointer.
fn usage_tip(can_partition: bool) -> Html {
    html! {
        <small class="ring-hint">
            <span>{ text!("Click a message to hold it.") }</span>{ " " }
            if can_partition {
                <span>{ text!("Drag a line to partition the ring.") }</span>
            }
        </small>
    }
}

/// Renders the menu of a node, or returns `None` if no such menu is open.
fn open_node_menu(runtime: &Runtime, model: &ViewModel, arrangement: &Arrangement) -> Option<Html> {
    let MenuSubject::Node(id) = model.selection.menu? else { return None };
    let node = model.snapshot.frame.nodes.get(id.index())?;
    let description = describe_node(&model.snapshot, node);
    Some(node_menu(runtime, node, description, arrangement.spot(id)?.centre, &model.form))
}

/// Names the sides of a partition in a sentence, or returns `None` if there is no partition.
fn describe_partition(sides: &[Vec<NodeId>]) -> Option<String> {
    let mut side_names: Vec<String> = sides.iter().map(|side| format::first_few(side, 8)).collect();
    sort_by(&mut side_names, Ord::cmp);
    (!side_names.is_empty())
        .then(|| text!("It is partitioned: {sides}.", sides = side_names.join(" | ")))
}

/// Returns labels for the cut and clogged links. Cut links are left out during a partition, because the ring
/// already shows the partition.
fn link_labels(frame: &Frame, members: &[NodeId], is_partitioned: bool) -> Vec<String> {
    let cuts_text = Cuts::new(members, &frame.cuts).describe().filter(|_| !is_partitioned);
    let clog_label = (!frame.clogs.is_empty()).then(|| describe_clogs(&frame.clogs));
    cuts_text.map(|cuts| text!("cut: {cuts}")).into_iter().chain(clog_label).collect()
}

/// Names the clogged links, or counts them if they are many.
fn describe_clogs(clogs: &[(NodeId, NodeId)]) -> String {
    if clogs.len() > MAX_LISTED_CLOGS {
        return text!("clogged: {number} links", number = clogs.len());
    }
    let links: Vec<String> =
        clogs.iter().map(|(from, to)| format!("{from} \u{2192} {to}")).collect();
    text!("clogged: {links}", links = links.join(", "))
}

/// Renders the invisible button that covers a node. A click opens the node's menu. If Shift is held or the Faults panel
/// is open, the click selects or deselects the node instead.
fn node_button(
    runtime: &Runtime,
    model: &ViewModel,
    arrangement: &Arrangement,
    node: &NodeFrame,
    disabled: bool,
) -> Option<Html> {
    let spot = arrangement.spot(node.id)?;
    let id = node.id;
    let runtime = runtime.clone();
    let click_selects = model.layout.panel == Some(SidePanel::Faults);
    let onclick = move |event: MouseEvent| {
        if click_selects || event.shift_key() {
            runtime.send(SelectionMessage::ToggleNode(id));
            runtime.send(LayoutMessage::ShowPanel(Some(SidePanel::Faults)));
        } else {
            runtime.send(SelectionMessage::OpenNodeMenu(id));
        }
    };
    Some(html! {
        <button key={id.0} type="button" class="over handle" style={overlay_style(spot.centre, spot.radius)} {disabled} {onclick}
            aria-label={describe_node(&model.snapshot, node)} aria-pressed={model.selection.nodes.contains(&id).to_string()} />
    })
}

#[derive(PartialEq, Properties)]
struct BackgroundProps {
    arrangement: Rc<Arrangement>,
}

/// The background of the picture. Dragging a line across it partitions the network, and clicking it closes the open menu.
#[component]
fn Background(BackgroundProps { arrangement }: &BackgroundProps) -> Html {
    let runtime = use_runtime();
    // The start and the end of the line that is being dragged, or `None` if no drag is in progress.
    let dragged_line = use_state(|| None::<(Point, Point)>);
    let on_pointer = {
        let dragged_line = dragged_line.clone();
        let arrangement = arrangement.clone();
        Callback::from(move |event: PointerEvent| {
            let Some(background) = event.target_dyn_into::<Element>() else { return };
            let pointer = || pointer_position(&background, &event);
            match (event.type_().as_str(), *dragged_line) {
                ("pointerdown", _) if event.button() == 0 => {
                    let _ = background.set_pointer_capture(event.pointer_id());
                    runtime.send(SelectionMessage::ClearNodes);
                    dragged_line.set(Some((pointer(), pointer())));
                }
                ("pointermove", Some((from, _))) => dragged_line.set(Some((from, pointer()))),
                // The drag has ended, with `pointerup` or `pointercancel`.
                (event_type, Some((from, _))) => {
                    dragged_line.set(None);
                    let smaller_side = arrangement.smaller_side(from, pointer());
                    if event_type == "pointerup"
                        && from.distance(pointer()) >= MIN_PARTITION_LINE_LENGTH
                        && !smaller_side.is_empty()
                    {
                        runtime.send(Message::DrawPartition(smaller_side, [from, pointer()]));
                    }
                }
                (_, None) => {}
            }
        })
    };
    html! {
        <svg class="ring-ground" viewBox={view_box()} aria-hidden="true" onpointerdown={&on_pointer}
            onpointermove={&on_pointer} onpointerup={&on_pointer} onpointercancel={&on_pointer}>
            if let Some((from, to)) = dragged_line.filter(|(from, to)| from != to) {
                { path("severed is-link", format!("M{}L{}", svg_point(from), svg_point(to))) }
            }
        </svg>
    }
}

/// Returns the position of the pointer in the SVG units of the picture, whose origin is at its centre.
fn pointer_position(background: &Element, event: &PointerEvent) -> Point {
    let bounds = background.get_bounding_client_rect();
    // The picture is scaled to fit the background element, and is centred in it.
    let pixels_per_unit = (bounds.width() / WIDTH).min(bounds.height() / HEIGHT);
    Point {
        x: (f64::from(event.client_x()) - bounds.left() - bounds.width() / 2.0) / pixels_per_unit,
        y: (f64::from(event.client_y()) - bounds.top() - bounds.height() / 2.0) / pixels_per_unit,
    }
}

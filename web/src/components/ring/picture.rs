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
use ringside_viewer::{LayoutMessage, Message, SelectionMessage, ViewModel, format};
use web_sys::Element;
use yew::prelude::*;

use super::client::seat_of;
use super::drawing::{RingDrawing, path, view_box};
use super::menu::NodeMenu;
use super::messages::FlyingMessages;
use super::node_look::{look, name};
use crate::runtime::{Runtime, use_runtime};
use ringside_viewer::pictures::ring::{Arrangement, HEIGHT, Plan, WIDTH, overlay_style, svg_point};

/// The minimum length of a dragged line that partitions the ring, in picture units. Shorter drags count as accidents.
const CUT_MIN: f64 = 120.0;
/// The maximum number of clogged links that are named individually.
const LISTED_CLOGS: usize = 4;

/// Renders the Ring view, which shows the selected key's replicas.
pub(crate) fn ring(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let frame = &snapshot.frame;
    let sides = &snapshot.sides;
    let holders: Vec<_> = snapshot.ring.holders.iter().map(|holder| holder.node).collect();
    let ring = Rc::new(Arrangement::new(Plan {
        grouped_nodes: &snapshot.grouped_nodes,
        holders: &holders,
        is_partitioned: !sides.is_empty(),
        drawn_line: snapshot.drawn_line,
    }));
    // If no straight line separates the sides of a partition, each node is labelled with the person on its side.
    let unclear_side = |node: &NodeFrame| {
        let side = sides.iter().position(|side| side.contains(&node.id))?;
        Person::PLAYED.get(side).copied().filter(|_| !ring.has_straight_boundary())
    };
    let nodes: Vec<_> =
        frame.nodes.iter().map(|node| look(model, node, unclear_side(node))).collect();
    let mut sides: Vec<String> = sides.iter().map(|side| format::first_few(side, 8)).collect();
    sort_by(&mut sides, Ord::cmp);
    let cut = (!sides.is_empty())
        .then(|| text!("It is partitioned: {sides}.", sides = sides.join(" | ")));
    let links: Vec<_> =
        frame.cuts.iter().filter(|_| cut.is_none()).chain(&frame.clogs).copied().collect();
    let link_labels = link_labels(frame, &snapshot.members, cut.is_some());
    let key_name = if snapshot.has_several_keys {
        frame.key.as_ref().map(|key| key.key.clone())
    } else {
        None
    };
    let is_watched = matches!(model.embedding, Some(Embedding::ReadOnly | Embedding::Screen));
    let answer = snapshot.ring.answer.as_ref().filter(|_| model.embedding.is_none());
    let asked = answer.map(|answer| (answer.request, ring.seats[seat_of(&ring, answer)]));
    let menu = model
        .selection
        .node_menu
        .and_then(|id| Some((frame.nodes.get(id.index())?, ring.spot(id)?.centre)));
    let invites = model.embedding.is_none() && model.story.is_none() && model.lesson.is_none();
    html! {
        <section class="ring" aria-label={text!("The ring")}>
            if !is_watched {
                <Ground ring={ring.clone()} />
            }
            if invites && frame.cuts.is_empty() && link_labels.is_empty() {
                <small class="ring-hint">{ text!("Drag a line across the ring to partition it.") }</small>
            }
            <div class="ring-box">
                <RingDrawing arrangement={ring.clone()} ring={snapshot.ring.clone()} {nodes} {cut} {links} {link_labels}
                    {key_name} person={model.form.person} />
                <div>{ for frame.nodes.iter().filter_map(|node| handle(runtime, model, &ring, node, is_watched)) }</div>
                if let Some((request, seat)) = asked {
                    <button type="button" class="over handle" style={overlay_style(seat.centre, seat.radius)}
                        aria-label={text!("Explain the answer")} title={text!("Why?")}
                        onclick={runtime.sends(Message::Explain(request))} />
                }
                <FlyingMessages ring={ring.clone()} playing={model.playing} />
            </div>
            if let Some((node, position)) = menu {
                <NodeMenu node={node.clone()} name={name(snapshot, node)} {position} form={model.form.clone()} />
            }
        </section>
    }
}

/// Returns labels for the cut and clogged links. Cut links are left out during a partition, which the ring already shows.
fn link_labels(frame: &Frame, members: &[NodeId], in_pieces: bool) -> Vec<String> {
    let cuts = Cuts::new(members, &frame.cuts).describe().filter(|_| !in_pieces);
    let clogs = (!frame.clogs.is_empty()).then(|| clogged(&frame.clogs));
    cuts.map(|cuts| text!("cut: {cuts}")).into_iter().chain(clogs).collect()
}

/// Names the clogged links, or counts them if they are many.
fn clogged(clogs: &[(NodeId, NodeId)]) -> String {
    if clogs.len() > LISTED_CLOGS {
        return text!("clogged: {number} links", number = clogs.len());
    }
    let links: Vec<String> =
        clogs.iter().map(|(from, to)| format!("{from} \u{2192} {to}")).collect();
    text!("clogged: {links}", links = links.join(", "))
}

/// Renders the button over a node. A click opens the node's menu. If Shift is held or the Faults panel is open, the
/// click selects the node instead.
fn handle(
    runtime: &Runtime,
    model: &ViewModel,
    ring: &Arrangement,
    node: &NodeFrame,
    disabled: bool,
) -> Option<Html> {
    let (spot, id) = (ring.spot(node.id)?, node.id);
    let (runtime, selects) = (runtime.clone(), model.layout.panel == Some(SidePanel::Faults));
    let onclick = move |event: MouseEvent| {
        if selects || event.shift_key() {
            runtime.send(SelectionMessage::ToggleNode(id));
            runtime.send(LayoutMessage::ShowPanel(Some(SidePanel::Faults)));
        } else {
            runtime.send(SelectionMessage::OpenNodeMenu(id));
        }
    };
    Some(html! {
        <button key={id.0} type="button" class="over handle" style={overlay_style(spot.centre, spot.radius)} {disabled} {onclick}
            aria-label={name(&model.snapshot, node)} aria-pressed={model.selection.nodes.contains(&id).to_string()} />
    })
}

#[derive(PartialEq, Properties)]
struct BackgroundProps {
    ring: Rc<Arrangement>,
}

/// The background of the picture. Dragging a line across it partitions the network, and clicking it closes a node's menu.
#[component]
fn Ground(BackgroundProps { ring }: &BackgroundProps) -> Html {
    let runtime = use_runtime();
    let line = use_state(|| None::<(Point, Point)>);
    let on_pointer = {
        let (line, ring) = (line.clone(), ring.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(ground) = event.target_dyn_into::<Element>() else { return };
            let here = || pointer_position(&ground, &event);
            match (event.type_().as_str(), *line) {
                ("pointerdown", _) if event.button() == 0 => {
                    let _ = ground.set_pointer_capture(event.pointer_id());
                    runtime.send(SelectionMessage::ClearNodes);
                    line.set(Some((here(), here())));
                }
                ("pointermove", Some((from, _))) => line.set(Some((from, here()))),
                (end, Some((from, _))) => {
                    line.set(None);
                    let side = ring.smaller_side(from, here());
                    if end == "pointerup" && from.distance(here()) >= CUT_MIN && !side.is_empty() {
                        runtime.send(Message::DrawPartition(side, [from, here()]));
                    }
                }
                (_, None) => {}
            }
        })
    };
    html! {
        <svg class="ring-ground" viewBox={view_box()} aria-hidden="true" onpointerdown={&on_pointer}
            onpointermove={&on_pointer} onpointerup={&on_pointer} onpointercancel={&on_pointer}>
            if let Some((from, to)) = line.filter(|(from, to)| from != to) {
                { path("severed is-link", format!("M{}L{}", svg_point(from), svg_point(to))) }
            }
        </svg>
    }
}

/// Returns the position of the pointer in picture units.
fn pointer_position(ground: &Element, event: &PointerEvent) -> Point {
    let edge = ground.get_bounding_client_rect();
    // The background fills the pane, and the picture is centred in it.
    let unit = (edge.width() / WIDTH).min(edge.height() / HEIGHT);
    Point {
        x: (f64::from(event.client_x()) - edge.left() - edge.width() / 2.0) / unit,
        y: (f64::from(event.client_y()) - edge.top() - edge.height() / 2.0) / unit,
    }
}

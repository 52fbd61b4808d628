//! The main picture as a whole, with its buttons.

use std::rc::Rc;

use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::sorted::sort_by;
use ringside_lab::{Command, NodeId};
use ringside_language::text;
use ringside_viewer::format;
use ringside_viewer::pictures::ranges::{Cuts, Point};
use ringside_viewer::state::embedding::Embedding;
use web_sys::Element;
use yew::prelude::*;

use super::drawing::{Drawing, path, view_box};
use super::menu::NodeMenu;
use super::messages::Messages;
use super::node_look::{groups, look, name};
use crate::components::ranges::clogged;
use crate::engine::{Engine, use_run};
use crate::graphics::ring::{Arrangement, HEIGHT, WIDTH, over, pair};
use crate::state::layout::SidePanel;
use crate::state::{Action, State};

/// The shortest line that cuts the ring, in the picture's units. A shorter one is a slip of the hand.
const CUT_MIN: f64 = 120.0;

/// Renders the picture of the selected key's copies.
pub(crate) fn ring(engine: &Engine, state: &State) -> Html {
    let snapshot = &state.snapshot;
    let (frame, members) = (&snapshot.frame, snapshot.dial.members());
    let sides = state.sides();
    let holders: Vec<_> = snapshot.copies.copies.iter().map(|it| it.node).collect();
    let ring = Arrangement::new(&groups(frame, members, &sides), &holders);
    let ring = Rc::new(if sides.len() == 2 { ring.with_two_clients() } else { ring });
    let acting = usize::from(state.node_across().is_some());
    let mut sides: Vec<String> = sides.iter().map(|side| format::first_few(side, 8)).collect();
    sort_by(&mut sides, Ord::cmp);
    let cut = (!sides.is_empty()).then(|| text!("It is cut: {sides}.", sides = sides.join(" | ")));
    let links: Vec<_> =
        frame.cuts.iter().filter(|_| cut.is_none()).chain(&frame.clogs).copied().collect();
    let link_words = link_words(frame, members, cut.is_some());
    let has_others = snapshot.lens.ring().is_some_and(|it| it.frame.held > 1);
    let key_name = frame.key.as_ref().filter(|_| has_others).map(|it| it.key.clone());
    let nodes: Vec<_> = frame.nodes.iter().map(|node| look(state, node)).collect();
    let is_watched = matches!(state.embedding, Some(Embedding::ReadOnly | Embedding::Screen));
    let asked =
        snapshot.copies.answer.as_ref().map(|it| it.request).filter(|_| state.embedding.is_none());
    let menu =
        state.node_menu.and_then(|id| Some((frame.nodes.get(id.index())?, ring.spot(id)?.centre)));
    let over_seat = |seat: usize| over(ring.seats[seat].centre, ring.seats[seat].radius);
    let cross = if acting == 0 {
        text!("Ask on the other side of the cut")
    } else {
        text!("Ask on your own side again")
    };
    html! {
        <section class="copies" aria-label={text!("The ring")}>
            <div class="copies-box">
                <Drawing ring={ring.clone()} copies={snapshot.copies.clone()} {nodes} {cut} {links} {link_words}
                    {key_name} {acting} />
                if !is_watched {
                    <Ground ring={ring.clone()} />
                }
                <div>{ for frame.nodes.iter().filter_map(|node| handle(engine, state, &ring, node, is_watched)) }</div>
                if let Some(request) = asked {
                    <button type="button" class="over handle" style={over_seat(acting)}
                        aria-label={text!("Explain the answer")} title={text!("Why?")}
                        onclick={engine.on(move |engine| engine.why(request))} />
                }
                if ring.seats.len() == 2 && !is_watched {
                    <button type="button" class="over handle" style={over_seat(1 - acting)} aria-label={cross} title={cross}
                        onclick={engine.sends(Action::Cross(acting == 0))} />
                }
                <Messages ring={ring.clone()} playing={state.playing} />
            </div>
            if let Some((node, place)) = menu {
                <NodeMenu node={node.clone()} name={name(snapshot, node)} {place} form={state.request_form()} />
            }
        </section>
    }
}

/// Names the links that are clogged, and those that are cut unless the ring is `in_pieces`.
fn link_words(frame: &Frame, members: &[NodeId], in_pieces: bool) -> Vec<String> {
    let cuts = Cuts::new(members, &frame.cuts).words().filter(|_| !in_pieces);
    let clogs = (!frame.clogs.is_empty()).then(|| clogged(&frame.clogs));
    cuts.map(|cuts| text!("cut: {cuts}")).into_iter().chain(clogs).collect()
}

/// Renders the button over a node. It opens the node's menu; with Shift, or beside the panel of faults, it selects the node.
fn handle(
    engine: &Engine,
    state: &State,
    ring: &Arrangement,
    node: &NodeFrame,
    disabled: bool,
) -> Option<Html> {
    let (spot, id) = (ring.spot(node.id)?, node.id);
    let (engine, selects) = (engine.clone(), state.panel == Some(SidePanel::Faults));
    let onclick = move |event: MouseEvent| {
        if selects || event.shift_key() {
            engine.dispatch(Action::ToggleNode(id));
            engine.dispatch(Action::ShowPanel(Some(SidePanel::Faults)));
        } else {
            engine.dispatch(Action::OpenNodeMenu(id));
        }
    };
    Some(html! {
        <button key={id.0} type="button" class="over handle" style={over(spot.centre, spot.radius)} {disabled} {onclick}
            aria-label={name(&state.snapshot, node)} aria-pressed={state.chosen.contains(&id).to_string()} />
    })
}

#[derive(PartialEq, Properties)]
struct Props {
    ring: Rc<Arrangement>,
}

/// The ground of the picture: a line that is dragged across it cuts the network, and a press closes a node's menu.
#[component]
fn Ground(Props { ring }: &Props) -> Html {
    let engine = use_run();
    let line = use_state(|| None::<(Point, Point)>);
    let on_pointer = {
        let (line, ring) = (line.clone(), ring.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(ground) = event.target_dyn_into::<Element>() else { return };
            let here = || place(&ground, &event);
            match (event.type_().as_str(), *line) {
                ("pointerdown", _) if event.button() == 0 => {
                    let _ = ground.set_pointer_capture(event.pointer_id());
                    engine.dispatch(Action::ClearNodes);
                    line.set(Some((here(), here())));
                }
                ("pointermove", Some((from, _))) => line.set(Some((from, here()))),
                (end, Some((from, _))) => {
                    line.set(None);
                    let side = ring.beyond(from, here());
                    if end == "pointerup" && from.distance(here()) >= CUT_MIN && !side.is_empty() {
                        engine.act(Command::Partition(side));
                    }
                }
                (_, None) => {}
            }
        })
    };
    html! {
        <svg class="copies-ground" viewBox={view_box()} aria-hidden="true" onpointerdown={&on_pointer}
            onpointermove={&on_pointer} onpointerup={&on_pointer} onpointercancel={&on_pointer}>
            if let Some((from, to)) = line.filter(|(from, to)| from != to) {
                { path("severed is-link", format!("M{}L{}", pair(from), pair(to))) }
            }
        </svg>
    }
}

/// Returns the place of the pointer in the picture's units.
fn place(ground: &Element, event: &PointerEvent) -> Point {
    let edge = ground.get_bounding_client_rect();
    Point {
        x: ((f64::from(event.client_x()) - edge.left()) / edge.width() - 0.5) * WIDTH,
        y: ((f64::from(event.client_y()) - edge.top()) / edge.height() - 0.5) * HEIGHT,
    }
}

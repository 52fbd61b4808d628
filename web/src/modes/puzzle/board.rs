//! The board: the people on both sides, and the nodes with the waiting messages between them.

use std::rc::Rc;

use ringside_lab::Contents;
use ringside_lab::model_checking::RequestState;
use ringside_language::text;
use ringside_viewer::Snapshot;
use ringside_viewer::drawing::scene::{Rect, Size};
use ringside_viewer::drawing::svg_point;
use ringside_viewer::modes::puzzle::picture::BoardLayout;
use ringside_viewer::modes::puzzle::{Board, BoardMessage, BoardNode, BoardRequest, Table, Tap};
use ringside_viewer::views::ring::picture::PERSON_OUTLINE;
use web_sys::Element;
use yew::prelude::*;

use super::screen::keep_focus;
use crate::browser::resize_observer::ResizeWatcher;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{Icon, icon, value_mark};

/// The size from which the board grows with its room.
const USUAL: Size = Size { width: 620.0, height: 380.0 };

pub(super) fn board(runtime: &Runtime, snapshot: &Rc<Snapshot>, table: &Table) -> Html {
    let person = |(name, requests): &(String, Vec<BoardRequest>)| {
        html! {
            <div role="group" aria-label={name.clone()}>
                <b aria-hidden="true"><svg viewBox="-16 -16 32 32"><path class="as-ink" d={PERSON_OUTLINE} /></svg>{ name }</b>
                <>{ for requests.iter().map(|own| request(runtime, own)) }</>
            </div>
        }
    };
    let people = &table.board.people;
    html! {
        <section class="board" aria-label={text!("Board")}>
            <div class="board-requests">{ for people.iter().step_by(2).map(person) }</div>
            <div class="board-requests">{ for people.iter().skip(1).step_by(2).map(person) }</div>
            <Net snapshot={snapshot.clone()} />
        </section>
    }
}

/// A thing on the board.
struct Piece<'board> {
    key: String,
    class: Classes,
    style: Option<String>,
    description: &'board str,
    /// The words on its face, if the description does not have them in this order. Voice control finds a button by them.
    face: Option<String>,
    tap: Option<&'board Tap>,
}

/// Renders a piece as a button if it can be tapped, and otherwise as a picture.
fn piece(runtime: &Runtime, piece: Piece<'_>, content: Html) -> Html {
    let Piece { key, mut class, style, description, face, tap } = piece;
    let label = description.to_owned();
    let Some(tap) = tap else {
        return html! { <div {key} {class} {style} role="img" aria-label={label}>{ content }</div> };
    };
    class.push(tap.is_lit.then_some("is-lit"));
    let name = face.map_or_else(|| label.clone(), |face| format!("{label} ({face})"));
    html! {
        <button {key} type="button" data-repeats="" {class} {style} title={label} aria-label={name}
            onclick={runtime.send_callback(tap.message.clone())}>{ content }</button>
    }
}

fn request(runtime: &Runtime, request: &BoardRequest) -> Html {
    let (state_class, values) = match &request.state {
        RequestState::Ready | RequestState::Waiting(_) => ("is-waiting", &[][..]),
        RequestState::Answered(values) => ("is-answered", &values[..]),
        RequestState::Failed | RequestState::Forgotten(_) => ("is-failed", &[][..]),
        RequestState::Open { .. } => ("is-open", &[][..]),
    };
    let class = classes!("board-request", state_class, request.is_chosen.then_some("is-chosen"));
    let content = html! {
        <>
            <b>{ &request.label }</b>{ " " }
            <small><>{ for values.iter().take(3).map(|value| value_mark(value)) }</>{ &request.detail }</small>
            if let Some(at) = &request.timestamp {
                <small>{ text!("timestamp {at}") }</small>
            }
        </>
    };
    let key = request.label.clone();
    piece(
        runtime,
        Piece {
            key,
            class,
            style: None,
            description: &request.description,
            face: None,
            tap: request.tap.as_ref(),
        },
        content,
    )
}

#[derive(PartialEq, Properties)]
struct NetProps {
    snapshot: Rc<Snapshot>,
}

/// The nodes and the messages, laid out for the room that they have.
#[component]
fn Net(NetProps { snapshot }: &NetProps) -> Html {
    let runtime = use_runtime();
    let room = use_node_ref();
    let room_size = use_state_eq(|| None::<Size>);
    use_effect_with((room.clone(), room_size.setter()), |(room, setter)| {
        let element = room.cast::<Element>();
        let setter = setter.clone();
        // The height for the layout must not depend on the messages, so the room scrolls if they overflow.
        let resizing = ResizeWatcher::watch(element.clone().as_ref(), move || {
            setter.set(element.as_ref().map(|room| Size {
                width: room.client_width().into(),
                height: room.client_height().into(),
            }));
        });
        move || drop(resizing)
    });
    use_effect_with((snapshot.clone(), *room_size), |_| keep_focus());
    let table = snapshot.puzzle.as_ref().and_then(|frame| frame.table());
    let content = table.zip(*room_size).map(|(table, room)| net(&runtime, &table.board, room));
    html! { <div ref={room} class="board-net">{ content }</div> }
}

fn net(runtime: &Runtime, board: &Board, room: Size) -> Html {
    let unit_px = (room.width / USUAL.width).min(room.height / USUAL.height).max(1.0);
    let size = Size { width: room.width / unit_px, height: room.height / unit_px };
    let layout = BoardLayout::new(board, size);
    let nodes =
        board.nodes.iter().zip(&layout.nodes).map(|(shown, area)| node(runtime, shown, *area));
    let messages = board.messages.iter().enumerate().filter_map(|(index, shown)| {
        let is_travelling = board.is_last_move_new && shown.sent.ended_in == Some(board.move_count);
        let is_new = board.is_last_move_new && shown.sent.sent_in == board.move_count;
        let class = classes!(is_new.then_some("is-new"), is_travelling.then_some("is-travelling"));
        (shown.sent.ended_in.is_none() || is_travelling)
            .then(|| message(runtime, shown, index, &layout, class))
    });
    html! {
        <div style={format!("--unit:{unit_px:.3}px;height:{:.0}px", (layout.height * unit_px).floor())}>
            <svg viewBox={format!("0 0 {:.0} {:.0}", size.width, layout.height)} aria-hidden="true">{ lines(board, &layout) }</svg>
            <>{ for nodes }</>
            <>{ for messages }</>
        </div>
    }
}

/// Renders the links between the nodes, and an arrow from each waiting message towards its receiver.
fn lines(board: &Board, layout: &BoardLayout) -> Html {
    let [mut links, mut cut_links, mut arrows] = [String::new(), String::new(), String::new()];
    for (index, (one, from)) in board.nodes.iter().zip(&layout.nodes).enumerate() {
        for (other, to) in board.nodes.iter().zip(&layout.nodes).take(index) {
            let path = if board.cuts.contains(&(one.node, other.node)) {
                &mut cut_links
            } else {
                &mut links
            };
            path.extend(["M", &svg_point(from.centre), "L", &svg_point(to.centre)]);
        }
    }
    for (message, area) in board.messages.iter().zip(&layout.messages) {
        if message.sent.ended_in.is_none() {
            arrows.push_str(&BoardLayout::arrow(*area, layout.nodes[message.sent.name.to.index()]));
        }
    }
    html! { <><path class="as-rule" d={links} /><path class="as-broken" d={cut_links} /><path class="as-strong" d={arrows} /></> }
}

fn placement(area: Rect) -> String {
    format!(
        "--x:{:.0};--y:{:.0};--width:{:.0};--height:{:.0}",
        area.centre.x, area.centre.y, area.width, area.height
    )
}

fn node(runtime: &Runtime, node: &BoardNode, area: Rect) -> Html {
    let name = node.node.to_string();
    let content = html! {
        <>
            <b>{ &name }</b>
            <span>{ for node.values.iter().take(3).map(|value| value_mark(value)) }</span>
            if area.height > 60.0 {
                <small>{ &node.label }</small>
            }
            if let Some(timestamp) = &node.timestamp {
                <small class="board-timestamp">{ timestamp }</small>
            }
        </>
    };
    let class = classes!("board-node", (!node.is_replica).then_some("is-no-replica"));
    let style = Some(placement(area));
    piece(
        runtime,
        Piece {
            key: name,
            class,
            style,
            description: &node.description,
            face: None,
            tap: node.tap.as_ref(),
        },
        content,
    )
}

fn message(
    runtime: &Runtime,
    message: &BoardMessage,
    index: usize,
    layout: &BoardLayout,
    mut class: Classes,
) -> Html {
    let name = message.sent.name;
    let contents = match &message.sent.contents {
        Contents::Value(value) => value_mark(value.as_str()),
        Contents::Siblings(one, other) => {
            html! { <>{ value_mark(one.as_str()) }{ value_mark(other.as_str()) }</> }
        }
        Contents::Acknowledgement => icon(Icon::Tick),
        Contents::Question => "?".into(),
        _ => "–".into(),
    };
    let content = html! {
        <>
            <b>{ contents }<span>{ format!("→{}", name.to) }</span></b>
            <small>{ message.kind }</small>
            <small>{ &message.owner }</small>
        </>
    };
    class.push(classes!("board-message", message.is_late.then_some("is-late")));
    let receiver = layout.nodes[name.to.index()].centre;
    let style = format!(
        "{};--to-x:{:.0};--to-y:{:.0}",
        placement(layout.messages[index]),
        receiver.x,
        receiver.y
    );
    if message.sent.ended_in.is_some() {
        return html! { <div key={format!("gone {index}")} {class} {style} aria-hidden="true">{ content }</div> };
    }
    let key = index.to_string();
    piece(
        runtime,
        Piece {
            key,
            class,
            style: Some(style),
            description: &message.description,
            face: Some(format!("{} {} {}", name.to, message.kind, message.owner)),
            tap: message.tap.as_ref(),
        },
        content,
    )
}

//! The canvas of the diagram, with its pointer and key handlers.

use std::cell::RefCell;

use ringside_language::{Label, label, text};
use ringside_viewer::features::diagram;
use ringside_viewer::features::diagram::{DiagramMessage, Step};
use ringside_viewer::pictures::diagram::Description;
use ringside_viewer::{Message, Viewer, format};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement, HtmlElement};
use yew::prelude::*;

use crate::components::shell::back_to_ring;
use crate::components::widgets::{KindMark, RoomCanvas, use_canvas_room};
use crate::graphics::diagram_canvas::DiagramCanvas;
use crate::keys;
use crate::runtime::{Painter, Runtime, use_runtime};

/// The props of `Plot`.
#[derive(PartialEq, Properties)]
pub(super) struct PlotProps {
    /// The description of the picture for screen readers.
    pub(super) title: String,
    /// The height that the lanes need, or `None` where they fit.
    pub(super) full_height: Option<f64>,
    /// The height that the lanes take where there is room.
    pub(super) ample_height: f64,
}

/// The event at the pointer, and where its tip stands.
#[derive(Clone, Debug, PartialEq)]
struct Pointed {
    event: Description,
    x: f64,
    y: f64,
    /// Whether the tip stands to the left of the pointer, and above it.
    flipped: (bool, bool),
}

/// The description of the keys for screen readers.
const KEYS: Label = label!(
    "The left and right arrow keys move along the lane of the selected event, up and down follow its message or move to the next lane. Enter selects its operation, W explains the operation, Escape deselects the event. The bracket keys move the window, plus and minus change its width, N follows the current time, F shows the whole operation."
);

/// The picture in its room, which scrolls where the lanes do not fit.
#[component]
pub(super) fn Plot(props: &PlotProps) -> Html {
    let PlotProps { title, full_height, ample_height } = props;
    let runtime = use_runtime();
    let room = use_node_ref();
    let canvas = use_node_ref();
    let painted = use_canvas_room::<DiagramCanvas>(&room, &canvas);
    let pointed = use_state(|| None::<Pointed>);
    let on_move = {
        let runtime = runtime.clone();
        let painted = painted.clone();
        let pointed = pointed.clone();
        Callback::from(move |event: PointerEvent| {
            pointed.set(place_of(&event).and_then(|place| point(&runtime, &painted, place)));
        })
    };
    let on_leave = {
        let pointed = pointed.clone();
        Callback::from(move |_: PointerEvent| pointed.set(None))
    };
    let on_click = {
        let runtime = runtime.clone();
        let painted = painted.clone();
        Callback::from(move |event: MouseEvent| {
            let Some((x, y, _)) = place_of(&event) else { return };
            let event = event_at(&runtime, &painted, x, y);
            runtime.send(DiagramMessage::Choose(event.map(|event| event.number)));
        })
    };
    let on_scroll = {
        let runtime = runtime.clone();
        let room = room.clone();
        Callback::from(move |_: Event| {
            if let Some(room) = room.cast::<HtmlElement>() {
                if let Some(canvas) = painted.borrow_mut().as_mut() {
                    canvas.fit_room(&room);
                }
                runtime.paint();
            }
        })
    };
    let spacer =
        full_height.map(|full| format!("height:calc({full:.0}px - var(--room-height, 0px))"));
    html! {
        <div class="diagram-plot" style={format!("--ample:{ample_height:.0}px")}>
            <div ref={room} class="diagram-room" tabindex="0" role="application"
                aria-roledescription={text!("space-time diagram")} aria-label={title.clone()}
                aria-describedby="diagram-keys" onkeydown={on_key(&runtime)} onscroll={on_scroll}
                onpointermove={on_move} onpointerleave={on_leave} onclick={on_click}>
                <canvas ref={canvas} class="diagram-canvas" aria-hidden="true" />
                <div class="diagram-spacer" style={spacer} />
            </div>
            <p id="diagram-keys" class="visually-hidden">{ KEYS.text() }</p>
            <>{ for pointed.as_ref().map(tip) }</>
        </div>
    }
}

/// Returns the place of a pointer on the canvas, and the canvas's width and height.
fn place_of(event: &MouseEvent) -> Option<(f64, f64, (f64, f64))> {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok())?;
    let canvas = target.closest(".diagram-room").ok()??.query_selector("canvas").ok()??;
    let edge = canvas.get_bounding_client_rect();
    let x = f64::from(event.client_x());
    let y = f64::from(event.client_y());
    Some((x - edge.left(), y - edge.top(), (edge.width(), edge.height())))
}

fn point(
    runtime: &Runtime,
    canvas: &RefCell<Option<DiagramCanvas>>,
    (x, y, (width, height)): (f64, f64, (f64, f64)),
) -> Option<Pointed> {
    let event = event_at(runtime, canvas, x, y)?;
    Some(Pointed { event, x, y, flipped: (x > width * 0.55, y > height * 0.55) })
}

/// Renders the tip beside the pointer.
fn tip(pointed: &Pointed) -> Html {
    let Pointed { event, x, y, flipped: (left, up) } = pointed;
    let style = format!("left:{x:.0}px;top:{y:.0}px");
    let class = classes!("diagram-tip", left.then_some("is-left"), up.then_some("is-up"));
    html! {
        <div {class} {style} aria-hidden="true">
            if let Some(message) = &event.message {
                <b><KindMark kind={message.kind} />{ format!(" {}", format::kind_name(message.kind)) }</b>
                <span>{ text!("{sender} to {receiver}", sender = message.from, receiver = message.to) }</span>
                <span>{ text!("sent {sent}", sent = message.sent) }</span>
                <span class={classes!(message.lost.then_some("is-bad"))}>{ &message.fate }</span>
            } else {
                <b>{ format::moment(event.at) }</b>
                <span>{ &event.text }</span>
            }
            if let Some(operation) = &event.operation {
                <span class="diagram-tip-operation">{ operation }</span>
            }
        </div>
    }
}

fn event_at(
    runtime: &Runtime,
    canvas: &RefCell<Option<DiagramCanvas>>,
    x: f64,
    y: f64,
) -> Option<Description> {
    let canvas = canvas.borrow();
    let canvas = canvas.as_ref()?;
    runtime.read(|viewer| diagram::event_at(viewer, canvas.room(), canvas.palette().size_px, x, y))
}

fn has_chosen_event(runtime: &Runtime) -> bool {
    runtime.model().snapshot.diagram.as_ref().is_some_and(|(state, _)| state.chosen.is_some())
}

impl RoomCanvas for DiagramCanvas {
    fn open(canvas: HtmlCanvasElement) -> Option<Self> {
        Self::new(canvas)
    }

    fn fit_room(&mut self, room: &HtmlElement) {
        // The stylesheet needs the height for the spacer.
        _ = room.style().set_property("--room-height", &format!("{}px", room.client_height()));
        self.fit(f64::from(room.scroll_top()));
    }

    fn size_message(&self) -> Option<Message> {
        Some(DiagramMessage::Resize(self.room()).into())
    }
}

impl Painter for RefCell<Option<DiagramCanvas>> {
    fn paint(&self, viewer: &Viewer) {
        if let Some(canvas) = &*self.borrow()
            && let Some(picture) = diagram::picture(viewer, canvas.room(), canvas.palette().size_px)
        {
            canvas.paint(&picture);
        }
    }

    fn read_colours(&self) {
        if let Some(canvas) = &mut *self.borrow_mut() {
            canvas.read_colours();
        }
    }
}

/// Handles the keys while the diagram has the focus: elsewhere some of them move time.
fn on_key(runtime: &Runtime) -> Callback<KeyboardEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: KeyboardEvent| {
        // A screen reader intercepts plain letters, but passes them on to the app if Alt is held.
        let letter = event.alt_key().then(|| keys::letter_of_code(&event.code())).flatten();
        if event.ctrl_key()
            || event.alt_key() && letter.is_none()
            || event.meta_key()
            || event.shift_key() && event.key() != "+"
        {
            return;
        }
        match letter.unwrap_or_else(|| event.key()).as_str() {
            "ArrowLeft" => runtime.send(DiagramMessage::Step(Step::Before)),
            "ArrowRight" => runtime.send(DiagramMessage::Step(Step::After)),
            "ArrowUp" => runtime.send(DiagramMessage::Step(Step::Up)),
            "ArrowDown" => runtime.send(DiagramMessage::Step(Step::Down)),
            "[" => runtime.send(DiagramMessage::MoveEarlier),
            "]" => runtime.send(DiagramMessage::MoveLater),
            "+" | "=" => runtime.send(DiagramMessage::Widen),
            "-" => runtime.send(DiagramMessage::Narrow),
            "n" | "N" => runtime.send(DiagramMessage::FollowNow),
            "f" | "F" => runtime.send(DiagramMessage::FitOperation),
            "Enter" => runtime.send(DiagramMessage::SelectOperation),
            "w" | "W" => runtime.send(DiagramMessage::ExplainOperation),
            "Escape" if has_chosen_event(&runtime) => runtime.send(DiagramMessage::Choose(None)),
            "Escape" => back_to_ring(&runtime),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    })
}

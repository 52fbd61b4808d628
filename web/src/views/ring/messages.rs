//! What moves on a ring. It alone is rendered in every frame.

use std::cell::RefCell;
use std::rc::Rc;

use ringside_language::text;
use ringside_viewer::drawing::scene::{MovingLayer, Shape};
use ringside_viewer::state::selection::MenuSubject;
use ringside_viewer::views::ring::picture::{MessageLook, PlacedMessage};
use ringside_viewer::{SelectionMessage, Snapshot, Viewer, format};
use web_sys::{Element, HtmlCanvasElement};
use yew::prelude::*;

use super::dots::DotCanvas;
use crate::runtime::{Painter, Runtime, use_runtime};
use crate::views::picture::{DrawnScene, SceneSource};
use crate::widgets::{shapes, value_mark};

/// The props of `FlyingMessages`.
#[derive(PartialEq, Properties)]
pub(crate) struct FlyingMessagesProps {
    pub(crate) source: SceneSource,
    /// The scene that the messages fly over.
    pub(crate) drawn: DrawnScene,
    /// Whether time runs. Only in a pause does Tab lead to the messages that are not held.
    pub(crate) playing: bool,
    /// Whether the messages can only be watched.
    #[prop_or_default]
    pub(crate) is_read_only: bool,
}

/// The moving layer of one frame, and the message whose card is open, with the snapshot that has the card.
#[derive(Default, PartialEq)]
struct MovingFrame {
    layer: MovingLayer,
    menu: Option<(MenuSubject, Rc<Snapshot>)>,
}

/// Each message on its way, with what it carries. A click holds a message and opens its menu.
#[component]
pub(crate) fn FlyingMessages(props: &FlyingMessagesProps) -> Html {
    let FlyingMessagesProps { source, drawn, .. } = props;
    let runtime = use_runtime();
    let frame = use_state(Rc::<MovingFrame>::default);
    // A still picture stays sharp in print as SVG, and the second window would have to copy every pixel of a canvas.
    let has_canvas = props.playing && !runtime.model().stage.has_second_window;
    let element = use_node_ref();
    let canvas = use_mut_ref(|| None);
    use_effect_with((*source, drawn.clone(), has_canvas), {
        let element = element.clone();
        let runtime = runtime.clone();
        let frame = frame.clone();
        move |(source, drawn, has_canvas)| {
            canvas.borrow_mut().take_if(|_| !has_canvas);
            let painter: Rc<dyn Painter> = Rc::new(Mover {
                source: *source,
                drawn: drawn.clone(),
                element: element.cast().filter(|_| *has_canvas),
                canvas,
                shown: RefCell::new((*frame).clone()),
                setter: frame.setter(),
            });
            runtime.add_painter(&painter);
            move || drop(painter)
        }
    });
    let messages = &frame.layer.messages;
    let has_menu = |placed: &PlacedMessage| matches!(frame.menu, Some((MenuSubject::Held(id), _)) if id == placed.flight.id);
    html! {
        <>
            <svg class="moving" viewBox={drawn.view_box()} aria-hidden="true">{ shapes(&frame.layer.shapes) }</svg>
            if has_canvas {
                <canvas ref={element} class="over" width="0" height="0" aria-hidden="true" />
            }
            <div class="flying" style={drawn.font_style()}>
                { for messages.iter().map(|placed| message(&runtime, placed, props, has_menu(placed))) }
            </div>
            if let Some(placed) = messages.iter().find(|placed| has_menu(placed)) {
                { drawn.message_card(&runtime, placed.area) }
            }
        </>
    }
}

/// Renders the moving layer again in each frame in which it has changed.
struct Mover {
    source: SceneSource,
    drawn: DrawnScene,
    /// The element for the dots, or `None` if they are a part of the SVG.
    element: Option<HtmlCanvasElement>,
    /// That element, once it is set up. It outlasts the scene.
    canvas: Rc<RefCell<Option<DotCanvas>>>,
    shown: RefCell<Rc<MovingFrame>>,
    setter: UseStateSetter<Rc<MovingFrame>>,
}

impl Painter for Mover {
    fn paint(&self, viewer: &Viewer) {
        let mut layer = (self.source.moving_layer)(viewer, &self.drawn.scene);
        let dots = layer.dots.take();
        let mut canvas = self.canvas.borrow_mut();
        if let (Some(element), Some(dots)) = (&self.element, &dots)
            && !canvas.as_ref().is_some_and(|canvas| canvas.covers(&self.drawn, dots))
        {
            *canvas = DotCanvas::new(element, &self.drawn, dots);
        }
        match &mut *canvas {
            Some(canvas) => canvas.show(dots.map_or_default(|dots| dots.path)),
            None => layer.shapes.extend(dots.map(|dots| Shape::Path(dots.paint, dots.path))),
        }
        let model = viewer.model();
        let menu = model.selection.menu.map(|subject| (subject, model.snapshot.clone()));
        let frame = Rc::new(MovingFrame { layer, menu });
        if self.shown.replace(frame.clone()) != frame {
            self.setter.set(frame);
        }
    }

    fn read_colours(&self) {
        if let Some(mut canvas) = self.canvas.take() {
            canvas.show(String::new());
        }
    }
}

fn message(
    runtime: &Runtime,
    placed: &PlacedMessage,
    props: &FlyingMessagesProps,
    has_menu: bool,
) -> Html {
    let flight = placed.flight;
    let id = flight.id;
    let is_held = flight.held.is_some();
    let style = props.drawn.style_over(placed.area);
    let [from, to] = [flight.from, flight.to].map(format::endpoint_name);
    // Voice control finds a button by the word on its face.
    let kind = format::kind_name(flight.kind);
    let has_word = placed.word.is_empty() || kind.split(' ').any(|word| word == placed.word);
    let kind = if has_word { kind.to_owned() } else { format!("{kind} ({})", placed.word) };
    let name = if is_held {
        text!("Held message from {from} to {to}: {kind}")
    } else {
        text!("Hold the message from {from} to {to}: {kind}")
    };
    // The message could move on before the click ends, so it is held and opened as soon as the pointer goes down.
    // Capturing the pointer keeps the rest of the click away from what lies below.
    let toggle: Callback<()> = runtime.send_callback(SelectionMessage::ToggleMessageMenu(id));
    let onpointerdown = toggle.reform(|event: PointerEvent| {
        if let Some(button) = event.target_dyn_into::<Element>() {
            let _ = button.set_pointer_capture(event.pointer_id());
        }
    });
    // The card takes the focus. A click without a count comes from the keyboard.
    let onmousedown = |event: MouseEvent| event.prevent_default();
    let onclick = move |event: MouseEvent| {
        if event.detail() == 0 {
            toggle.emit(());
        }
    };
    let look = match placed.look {
        MessageLook::Plain => None,
        MessageLook::Acknowledgement => Some("is-ack"),
        MessageLook::Clear => Some("is-clear"),
    };
    html! {
        <button key={id.0} type="button" class={classes!("over", "message", look, is_held.then_some("is-held"))} {style}
            aria-label={name.clone()} title={name} aria-expanded={has_menu.to_string()}
            tabindex={(props.playing && !is_held).then_some("-1")} disabled={props.is_read_only} {onpointerdown}
            {onmousedown} {onclick}>
            { for (!matches!(placed.look, MessageLook::Clear)).then_some(&placed.word) }
            { for placed.values.iter().map(|value| value_mark(value)) }
            if placed.look == MessageLook::Acknowledgement {
                <span aria-hidden="true">{ "✓" }</span>
            }
        </button>
    }
}

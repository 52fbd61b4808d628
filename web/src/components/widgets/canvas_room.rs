//! The hook that paints on a canvas in every frame, and keeps it as large as the element around it.

use std::cell::RefCell;
use std::rc::Rc;

use ringside_viewer::Message;
use web_sys::{HtmlCanvasElement, HtmlElement};
use yew::prelude::*;

use crate::browser::resize_observer::ResizeWatcher;
use crate::runtime::{Painter, Runtime, use_runtime};

/// A canvas that fills the element around it, its room.
pub(crate) trait RoomCanvas: Sized + 'static {
    /// Returns `None` if the browser can't paint on the canvas.
    fn open(canvas: HtmlCanvasElement) -> Option<Self>;

    /// Fits the canvas to its room.
    ///
    /// It may tell the stylesheet the room's size as a custom property. With container queries, browsers would compute
    /// the styles of the whole room again after every change of the document's layout.
    fn fit_room(&mut self, room: &HtmlElement);

    /// Reports a new size to the viewer, if the viewer needs it.
    fn size_message(&self) -> Option<Message> {
        None
    }
}

/// Paints on a canvas while it is in the document, and resizes it whenever the size of its room changes. Returns the
/// canvas, which is `None` until the first render.
#[hook]
pub(crate) fn use_canvas_room<C>(room: &NodeRef, canvas: &NodeRef) -> Rc<RefCell<Option<C>>>
where
    C: RoomCanvas,
    RefCell<Option<C>>: Painter,
{
    let shared = use_mut_ref(|| None::<C>);
    let painted = shared.clone();
    let runtime = use_runtime();
    use_effect_with((runtime, room.clone(), canvas.clone()), move |(runtime, room, canvas)| {
        let room = room.cast::<HtmlElement>();
        painted.replace(canvas.cast().and_then(C::open));
        runtime.add_painter(&(painted.clone() as Rc<dyn Painter>));
        let runtime = runtime.clone();
        let observed = room.clone();
        let fit = move || fit_canvas(&runtime, &painted, room.as_ref());
        fit();
        let resizing = ResizeWatcher::watch(observed.as_deref(), fit);
        move || drop(resizing)
    });
    shared
}

fn fit_canvas<C: RoomCanvas>(
    runtime: &Runtime,
    canvas: &RefCell<Option<C>>,
    room: Option<&HtmlElement>,
) {
    let message = match (canvas.borrow_mut().as_mut(), room) {
        (Some(canvas), Some(room)) => {
            canvas.fit_room(room);
            canvas.size_message()
        }
        _ => None,
    };
    match message {
        Some(message) => runtime.send(message),
        None => runtime.paint(),
    }
}

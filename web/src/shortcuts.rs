//! The handler of the keys that work anywhere in the app.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use ringside_viewer::{Message, Shortcut, ViewModel};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use yew::{hook, use_effect_with};

use crate::keys;
use crate::modes::lecture::FIRST_LETTERS;
use crate::runtime::Runtime;
use crate::shell::focus_view;
use crate::widgets::focus;

/// Sends the shortcut of each key: of single keys unless they are switched off, and of letters with Alt.
#[hook]
pub(crate) fn use_shortcuts(runtime: &Runtime) {
    use_effect_with(runtime.clone(), |runtime| {
        // In an embedded run, the keys belong to the surrounding web page, except for those of `runs::host`.
        // The second window passes its keys to the first.
        let listeners = runtime.model().embedding.is_none().then(|| listen(runtime));
        move || drop(listeners)
    });
}

fn listen(runtime: &Runtime) -> [EventListener; 3] {
    // Whether the keyboard has led to the focused element, and not the pointer. `:focus-visible` does not tell, because
    // browsers set it with the first key that is pressed.
    let led = Rc::new(Cell::new(true));
    let on_press = on_key("keydown", runtime, &led, |event, runtime, led| {
        led.set(led.get() || event.key() == "Tab");
        press(event, runtime, led.get());
    });
    // Firefox presses a button when the key is released, whatever happened before.
    let on_release = on_key("keyup", runtime, &led, |event, runtime, led| {
        let model = runtime.model();
        if model.layout.key_settings.on && event.key() == " " && !is_taken(event, &model, led.get())
        {
            event.prevent_default();
        }
    });
    // It runs before any other listener can move the focus or stop the event.
    let capture = EventListenerOptions::run_in_capture_phase();
    let on_pointer = EventListener::new_with_options(
        &gloo::utils::document(),
        "pointerdown",
        capture,
        move |_| led.set(false),
    );
    [on_press, on_release, on_pointer]
}

fn on_key(
    name: &'static str,
    runtime: &Runtime,
    led: &Rc<Cell<bool>>,
    handle: fn(&KeyboardEvent, &Runtime, &Cell<bool>),
) -> EventListener {
    let runtime = runtime.clone();
    let led = led.clone();
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&gloo::utils::document(), name, options, move |event| {
        if let Some(event) = event.dyn_ref::<KeyboardEvent>() {
            handle(event, &runtime, &led);
        }
    })
}

fn press(event: &KeyboardEvent, runtime: &Runtime, led: bool) {
    let model = runtime.model();
    // A text field has an undo of its own.
    if let Some(message) = undo_or_redo(event)
        && !is_taken(event, &model, led)
        && (model.offers_undo() || matches!(message, Message::Redo))
    {
        event.prevent_default();
        return runtime.send(message);
    }
    // A screen reader takes single letters for itself, and leaves those with Alt to the app. They also work if single
    // keys are switched off.
    let letter = if event.alt_key() { keys::letter_of_code(&event.code()) } else { None };
    let is_off = letter.is_none() && (event.alt_key() || !model.layout.key_settings.on);
    if is_off || event.ctrl_key() || event.meta_key() || is_taken(event, &model, led) {
        return;
    }
    let key = letter.unwrap_or_else(|| event.key());
    let has_start_button = key == "F5" && model.snapshot.lecture.is_some();
    let on_stage =
        if model.stage.is_on() || has_start_button { keys::stage_shortcut(&key) } else { None };
    let Some(shortcut) = on_stage.or_else(|| keys::global_shortcut(&key, event.shift_key())) else {
        return;
    };
    event.prevent_default();
    if event.repeat() && acts_once(shortcut) {
        return;
    }
    runtime.send(shortcut);
    if matches!(shortcut, Shortcut::ShowView(_) | Shortcut::ToggleRanges) {
        focus_view();
    }
    let added_count =
        |model: &ViewModel| model.snapshot.lecture.as_ref().map(|lecture| lecture.added_count);
    if shortcut == Shortcut::AddStep && added_count(&runtime.model()) != added_count(&model) {
        focus(gloo::utils::document().get_element_by_id(FIRST_LETTERS));
    }
}

fn undo_or_redo(event: &KeyboardEvent) -> Option<Message> {
    let has_modifier = (event.ctrl_key() || event.meta_key()) && !event.alt_key();
    match event.key().as_str() {
        _ if !has_modifier => None,
        "z" | "Z" if event.shift_key() => Some(Message::Redo),
        "z" | "Z" => Some(Message::Undo),
        // On a Mac, Command with this letter opens the browser's history.
        "y" | "Y" => event.ctrl_key().then_some(Message::Redo),
        _ => None,
    }
}

/// Whether a key that is held down acts only once.
const fn acts_once(shortcut: Shortcut) -> bool {
    matches!(
        shortcut,
        Shortcut::PlayOrPause
            | Shortcut::AddStep
            | Shortcut::SendRequest(_)
            | Shortcut::Partition
            | Shortcut::Heal
    )
}

/// Whether the key belongs to the focused element (a text field, or a widget with arrow keys) or scrolls a page
/// that is longer than its window.
///
/// Space never presses a button that only acts: after a click on "Put" it would put again. Enter presses it. What is
/// switched or opened (a list, a check box, a switch, a node) keeps Space if the keyboard has led to it: screen
/// readers announce that key, and some of these have no other.
fn is_taken(event: &KeyboardEvent, model: &ViewModel, led: bool) -> bool {
    let Some(target) = event.target().and_then(|target| target.dyn_into::<Element>().ok()) else {
        return false;
    };
    if event.key() == "F5" && model.snapshot.lecture.is_some() {
        return false;
    }
    // The browser closes an open menu or dialog with Escape, even while the focus is outside it.
    let overlay =
        || gloo::utils::document().query_selector(":popover-open, dialog:modal").ok().flatten();
    if event.key() == "Escape" && overlay().is_some() {
        return true;
    }
    // The board has only buttons, which work as they do anywhere else.
    let is_for_lecture = model.is_presenting_lecture()
        && matches!(event.key().as_str(), "PageUp" | "PageDown" | "ArrowLeft" | "ArrowRight");
    if model.guide.is_in_puzzle()
        && !is_for_lecture
        && !matches!(event.key().as_str(), "Escape" | "?" | "z" | "Z")
    {
        return true;
    }
    let written_in = "input:not([type=range]):not([type=checkbox]):not([type=radio]), textarea";
    let typed_into = format!("{written_in}, select");
    // A tab may have left its list by now, because of this very key.
    let moved_in = "input, [role=tab], [role=radiogroup] *, [role=log], [role=log] *, [role=grid] *, \
         .ring-moves *";
    let (taken, may_scroll) = match event.key().as_str() {
        " " if led => {
            let switched = "select, input[type=checkbox], input[type=radio], [role=switch], \
                 [role=gridcell], [aria-pressed]";
            (format!("{written_in}, {switched}"), false)
        }
        " " => (written_in.to_owned(), false),
        "ArrowLeft" | "ArrowRight" => (format!("{typed_into}, {moved_in}"), false),
        // These keys do nothing in a field of one line, and a remote has no others.
        "PageUp" | "PageDown" if model.captures_presenter_keys() => {
            ("textarea, select".to_owned(), false)
        }
        "PageUp" | "PageDown" => (
            format!(":is({typed_into}, {moved_in}):not([type=radio])"),
            !model.layout.key_settings.remote,
        ),
        "Home" | "End" => (format!("{typed_into}, {moved_in}"), true),
        _ => (typed_into, false),
    };
    // The remote also works from the menus of Stage's bar.
    let is_for_remote =
        model.stage.has_bar() && matches!(event.key().as_str(), "PageUp" | "PageDown");
    let asking = if is_for_remote { "dialog" } else { "dialog, [popover]" };
    let asked = target.closest(asking).ok().flatten().is_some();
    asked || target.matches(&taken).unwrap_or(false) || (may_scroll && page_scrolls())
}

/// Whether the document is taller than its window.
fn page_scrolls() -> bool {
    let root = gloo::utils::document().document_element();
    root.is_some_and(|root| root.scroll_height() > root.client_height() + 1)
}

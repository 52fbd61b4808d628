//! Tooltips that explain the app's glossary terms on hover, focus and tap. An element names its term in the attribute
//! `data-term`.
//!
//! The Tab key skips terms, because there are too many. Keyboard users reach them in two ways. If a term belongs to a
//! control, such as a button or a slider, it is explained when the control gets the focus. For all other terms,
//! `Explainer` renders a button that focuses the first term, and the arrow keys then move between the terms in reading
//! order.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use ringside_language::text;
use ringside_viewer::Snapshot;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, KeyboardEvent, MouseEvent};
use yew::prelude::*;

use super::glossary::{NOTE_ATTRIBUTE, TERM_ATTRIBUTE, Term};
use crate::browser::tip::Tip;

/// How long the pointer must rest on a term before its explanation appears.
const SHOW_DELAY_MS: u32 = 450;
/// How long an explanation stays after the pointer leaves the term, so that the pointer can move onto the explanation.
const HIDE_DELAY_MS: u32 = 250;

/// The CSS selector for elements that have a term.
const TERM_SELECTOR: &str = "[data-term]";

/// The CSS selector for controls. A control's term is explained when the control gets the focus.
const CONTROL_SELECTOR: &str = "button, a, input, select, textarea, label, .stepper";

/// The CSS selector for containers that hold both a control and its term.
const CONTROL_CONTAINER_SELECTOR: &str = "label, .stepper, .setting, .panel-header";

/// The props of `Explainer`.
#[derive(PartialEq, Properties)]
pub(crate) struct ExplainerProps {
    /// The latest snapshot of the run. Some explanations quote the run's current settings.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// Shows the explanations, and renders the button that starts keyboard navigation through all terms.
#[component]
pub(crate) fn Explainer(props: &ExplainerProps) -> Html {
    let state = use_memo((), |()| ExplainerState::default());
    state.refresh(&props.snapshot);
    use_effect_with((), {
        let state = state.clone();
        move |()| {
            let listeners = state.listen();
            move || drop(listeners)
        }
    });
    let on_click = {
        let state = state.clone();
        Callback::from(move |event: MouseEvent| {
            let start_button =
                event.target().and_then(|target| target.dyn_into::<HtmlElement>().ok());
            state.start_button.replace(start_button);
            state.move_focus(FocusMove::First);
        })
    };
    html! {
        <button type="button" class="visually-hidden skip-link" onclick={on_click}>
            { text!("Explain the terms: use the arrow keys to move between them") }
        </button>
    }
}

/// A move of the keyboard focus among the terms.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FocusMove {
    First,
    Previous,
    Next,
    Last,
}

/// The visible explanation, and the input state that decides when to show or hide an explanation. The tooltip that
/// displays an explanation is a `Tip`.
#[derive(Default)]
struct ExplainerState {
    snapshot: RefCell<Option<Rc<Snapshot>>>,
    /// The visible tooltip, if any. Its `anchor` is the element of the term. Dropping the `Tip` removes the tooltip
    /// from the document.
    tip: RefCell<Option<Tip>>,
    /// The timer that shows or hides an explanation.
    timer: RefCell<Option<Timeout>>,
    /// The pointer's position at the last `pointerover` or `pointerdown` event.
    pointer_position: Cell<(i32, i32)>,
    /// Whether the last `pointerdown` event came from a finger.
    is_touch_input: Cell<bool>,
    /// Whether the most recent change of focus came from the keyboard.
    is_keyboard_focus: Cell<bool>,
    /// The term whose explanation the last `pointerdown` event closed. The click that follows must not reopen it.
    dismissed_term: RefCell<Option<Element>>,
    /// The term that has the focus during keyboard navigation.
    focused_term: RefCell<Option<HtmlElement>>,
    /// The button that started keyboard navigation. Escape returns the focus to it.
    start_button: RefCell<Option<HtmlElement>>,
}

impl ExplainerState {
    /// Stores the latest snapshot, and updates the visible explanation. If the term's element has left the document,
    /// the explanation is removed.
    fn refresh(&self, snapshot: &Rc<Snapshot>) {
        self.snapshot.replace(Some(snapshot.clone()));
        let mut tip = self.tip.borrow_mut();
        if let Some(tip) = tip.as_mut().filter(|tip| tip.is_anchor_connected()) {
            if let Some(texts) = self.tip_texts(&tip.anchor) {
                tip.update(texts);
            }
        } else {
            tip.take();
        }
    }

    /// Returns the name, the meaning and the notes for an element's term, or `None` if the element has no term.
    fn tip_texts(&self, term_element: &Element) -> Option<[String; 3]> {
        let name = term_element.get_attribute(TERM_ATTRIBUTE)?;
        // The terms in a lesson's texts bring their meanings along.
        if let Some(meaning) = term_element.get_attribute("data-meaning") {
            return Some([name, meaning, String::new()]);
        }
        let term = Term::find(&name)?;
        let snapshot = self.snapshot.borrow().clone()?;
        let explanation = term.explain(&snapshot.frame);
        let notes: Vec<String> = term_element
            .get_attribute(NOTE_ATTRIBUTE)
            .into_iter()
            .chain(explanation.current_settings)
            .collect();
        Some([explanation.name.to_owned(), explanation.meaning.clone(), notes.join(" ")])
    }

    /// Shows the explanation of a term. If the keyboard focus triggered the explanation, `focused` is the focused
    /// element.
    fn show(&self, term_element: Element, focused: Option<Element>) {
        self.hide();
        if let Some(texts) = self.tip_texts(&term_element) {
            self.tip.replace(Tip::show(term_element, texts, focused));
        }
    }

    fn hide(&self) {
        self.timer.take();
        self.tip.take();
    }

    /// Adds event listeners to the document. They stay active until they are dropped.
    fn listen(self: &Rc<Self>) -> Vec<EventListener> {
        let document = gloo::utils::document();
        let options =
            EventListenerOptions { passive: false, ..EventListenerOptions::run_in_capture_phase() };
        let add_listener = |name: &'static str, handler: fn(&Rc<Self>, &Event)| {
            let state = self.clone();
            EventListener::new_with_options(&document, name, options, move |event| {
                handler(&state, event);
            })
        };
        vec![
            add_listener("pointerover", Self::on_pointer_over),
            add_listener("pointerdown", Self::on_pointer_down),
            add_listener("click", Self::on_click),
            add_listener("wheel", |state, _| state.hide()),
            add_listener("focusin", Self::on_focus),
            add_listener("focusout", Self::on_blur),
            add_listener("keydown", Self::on_key),
        ]
    }

    /// Starts a timer that explains the term under the pointer, or hides the explanation if the pointer has left the
    /// term.
    fn on_pointer_over(self: &Rc<Self>, event: &Event) {
        let (Some(mouse), Some(target)) = (event.dyn_ref::<MouseEvent>(), target_element(event))
        else {
            return;
        };
        let position = (mouse.client_x(), mouse.client_y());
        // Ignore the event if the pointer has not moved. The event also fires when content moves under a resting
        // pointer, which should not count as hovering.
        if is_touch(event) || self.pointer_position.replace(position) == position {
            return;
        }
        let term_element = target.closest(TERM_SELECTOR).ok().flatten();
        let is_over_tip_or_its_term =
            self.tip.borrow().as_ref().is_some_and(|tip| {
                tip.contains(&target) || Some(&tip.anchor) == term_element.as_ref()
            });
        self.timer.take();
        if is_over_tip_or_its_term {
            return;
        }
        let state = self.clone();
        let timer = match term_element {
            Some(term_element) => {
                Timeout::new(SHOW_DELAY_MS, move || state.show(term_element, None))
            }
            None => Timeout::new(HIDE_DELAY_MS, move || state.hide()),
        };
        self.timer.replace(Some(timer));
    }

    /// Hides the explanation when the user clicks or taps outside the tooltip, because the tooltip may cover something
    /// that the user needs next.
    fn on_pointer_down(self: &Rc<Self>, event: &Event) {
        let Some(mouse) = event.dyn_ref::<MouseEvent>() else { return };
        self.pointer_position.set((mouse.client_x(), mouse.client_y()));
        self.is_touch_input.set(is_touch(event));
        self.is_keyboard_focus.set(false);
        let is_inside_tip =
            |tip: &Tip| target_element(event).is_some_and(|element| tip.contains(&element));
        let dismissed_term = self
            .tip
            .borrow()
            .as_ref()
            .filter(|tip| !is_inside_tip(tip))
            .map(|tip| tip.anchor.clone());
        if dismissed_term.is_some() {
            self.hide();
        }
        self.timer.take();
        self.dismissed_term.replace(dismissed_term);
    }

    /// Explains a term that was clicked or tapped. On a control, a mouse click only activates the control. A finger
    /// cannot hover, so a tap must be able to open the explanation: a tap on a term inside a control explains the term
    /// and does not activate the control.
    fn on_click(self: &Rc<Self>, event: &Event) {
        let Some(target) = target_element(event) else { return };
        let Ok(Some(term_element)) = target.closest(TERM_SELECTOR) else { return };
        if let Ok(Some(control)) = target.closest(CONTROL_SELECTOR) {
            // Explain nothing for a mouse click, or for a tap on a control that merely lies inside a term's element.
            if !self.is_touch_input.get()
                || (term_element != control && term_element.contains(Some(&control)))
            {
                return;
            }
            // The term lies inside the control, so the tap must not activate the control. If the control itself has the
            // term, the tap both activates the control and explains the term.
            if term_element != control {
                event.prevent_default();
                event.stop_propagation();
            }
        }
        if self.dismissed_term.take().as_ref() != Some(&term_element) {
            self.show(term_element, None);
        }
    }

    /// Explains the term of a control that gets the focus from the keyboard.
    fn on_focus(self: &Rc<Self>, event: &Event) {
        let Some(target) = target_element(event).filter(|_| self.is_keyboard_focus.get()) else {
            return;
        };
        let own_term = target.closest(TERM_SELECTOR).ok().flatten();
        let container_term = || {
            target
                .closest(CONTROL_CONTAINER_SELECTOR)
                .ok()??
                .query_selector(TERM_SELECTOR)
                .ok()
                .flatten()
        };
        if let Some(term_element) = own_term.or_else(container_term) {
            self.show(term_element, Some(target));
        }
    }

    /// Hides an explanation that the keyboard opened, and removes the temporary tab index that `move_focus` gave a
    /// term.
    fn on_blur(self: &Rc<Self>, _: &Event) {
        if self.is_keyboard_focus.get() {
            self.hide();
        }
        if let Some(previous_term) = self.focused_term.take() {
            let _ = previous_term.remove_attribute("tabindex");
        }
    }

    /// Moves between terms with the arrow keys, Home and End, and closes the explanation with Escape. Any other key
    /// except a modifier also hides the explanation, but keeps its usual effect.
    fn on_key(self: &Rc<Self>, event: &Event) {
        let Some(key) = event.dyn_ref::<KeyboardEvent>().map(KeyboardEvent::key) else { return };
        let is_term_focused = self.focused_term.borrow().is_some();
        let focus_move = match key.as_str() {
            "ArrowRight" | "ArrowDown" => Some(FocusMove::Next),
            "ArrowLeft" | "ArrowUp" => Some(FocusMove::Previous),
            "Home" => Some(FocusMove::First),
            "End" => Some(FocusMove::Last),
            _ => None,
        };
        match (key.as_str(), focus_move.filter(|_| is_term_focused)) {
            (_, Some(focus_move)) => self.move_focus(focus_move),
            ("Escape", _) if is_term_focused || self.tip.borrow().is_some() => {
                self.hide();
                if let Some(start_button) = self.start_button.take().filter(|_| is_term_focused) {
                    self.is_keyboard_focus.set(false);
                    let _ = start_button.focus();
                }
            }
            ("Shift" | "Control" | "Alt" | "Meta", _) => return,
            (key, _) => {
                self.is_keyboard_focus.set(key == "Tab");
                return self.hide();
            }
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// Moves the focus to another visible term that is not inside a control.
    fn move_focus(&self, focus_move: FocusMove) {
        let document = gloo::utils::document();
        let Ok(elements) = document.query_selector_all(TERM_SELECTOR) else { return };
        let terms = (0..elements.length())
            .filter_map(|index| elements.item(index)?.dyn_into::<HtmlElement>().ok());
        let is_standalone = |element: &HtmlElement| {
            let is_visible = element.get_bounding_client_rect().width() > 0.0;
            is_visible && element.closest(CONTROL_SELECTOR).is_ok_and(|control| control.is_none())
        };
        let terms: Vec<HtmlElement> = terms.filter(is_standalone).collect();
        let current = self
            .focused_term
            .borrow()
            .as_ref()
            .and_then(|focused| terms.iter().position(|other| other == focused));
        let last = terms.len().saturating_sub(1);
        let index = match (focus_move, current) {
            (FocusMove::Next, Some(current)) => (current + 1).min(last),
            (FocusMove::Previous, Some(current)) => current.saturating_sub(1),
            (FocusMove::Last, _) => last,
            (FocusMove::First | FocusMove::Next | FocusMove::Previous, _) => 0,
        };
        if let Some(term_to_focus) = terms.get(index) {
            // An element needs a tab index to take the focus. A negative index keeps it out of the Tab order.
            let _ = term_to_focus.set_attribute("tabindex", "-1");
            self.is_keyboard_focus.set(true);
            let _ = term_to_focus.focus();
            self.focused_term.replace(Some(term_to_focus.clone()));
        }
    }
}

fn target_element(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

/// Whether a pointer event came from a finger.
fn is_touch(event: &Event) -> bool {
    let kind = js_sys::Reflect::get(event, &"pointerType".into());
    kind.is_ok_and(|kind| kind.as_string().as_deref() == Some("touch"))
}

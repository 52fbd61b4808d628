//! Tooltips that explain the app's terms on hover, focus and tap.
//!
//! The Tab key skips terms, because there are too many. A control's term is explained when the control gets the focus.
//! One button reaches all other terms, and the arrow keys then move between them in reading order.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use ringside_language::text;
use ringside_viewer::Snapshot;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, KeyboardEvent, MouseEvent};
use yew::prelude::*;

use super::glossary::{ATTRIBUTE, NOTE, Term};
use crate::browser::tip::Tip;

/// How long the pointer must rest on a term before its explanation appears.
const REST_MS: u32 = 450;
/// How long an explanation stays after the pointer leaves the term, so that the pointer can move onto the explanation.
const LEAVE_MS: u32 = 250;

/// The CSS selector for elements that have a term.
const TERMS: &str = "[data-term]";

/// The CSS selector for controls. A control's term is explained when the control gets the focus.
const CONTROLS: &str = "button, a, input, select, textarea, label, .stepper";

/// The CSS selector for containers that hold both a control and its term.
const AROUND_CONTROL: &str = "label, .stepper, .setting, .panel-header";

/// The props of `Explainer`.
#[derive(PartialEq, Properties)]
pub(crate) struct ExplainerProps {
    /// The latest snapshot, from which explanations take the current settings.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// Shows the explanations, and renders the button that starts keyboard navigation through all terms.
#[component]
pub(crate) fn Explainer(props: &ExplainerProps) -> Html {
    let explainer = use_memo((), |()| Shown::default());
    explainer.renew(&props.snapshot);
    use_effect_with((), {
        let explainer = explainer.clone();
        move |()| {
            let listeners = explainer.listen();
            move || drop(listeners)
        }
    });
    let on_click = {
        let explainer = explainer.clone();
        Callback::from(move |event: MouseEvent| {
            let opener = event.target().and_then(|target| target.dyn_into::<HtmlElement>().ok());
            explainer.opener.replace(opener);
            explainer.walk(Walk::First);
        })
    };
    html! {
        <div class="skip-buttons">
            <button type="button" onclick={on_click}>{ text!("Explain the terms: use the arrow keys to move between them") }</button>
        </div>
    }
}

/// A move of the keyboard focus among the terms.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Walk {
    First,
    Previous,
    Next,
    Last,
}

/// The visible explanation, and the input state that decides when to show or hide an explanation.
#[derive(Default)]
struct Shown {
    snapshot: RefCell<Option<Rc<Snapshot>>>,
    tip: RefCell<Option<Tip>>,
    /// The timer that shows or hides an explanation.
    timer: RefCell<Option<Timeout>>,
    /// The pointer's position at the last `pointerover` or `pointerdown` event.
    pointer: Cell<(i32, i32)>,
    /// Whether the last `pointerdown` event came from a finger.
    by_touch: Cell<bool>,
    /// Whether the keyboard moved the focus last.
    by_keys: Cell<bool>,
    /// The term whose explanation the last `pointerdown` event closed. The click that follows must not reopen it.
    hidden: RefCell<Option<Element>>,
    /// The term that has the focus during keyboard navigation.
    walked: RefCell<Option<HtmlElement>>,
    /// The button that started keyboard navigation. Escape returns the focus to it.
    opener: RefCell<Option<HtmlElement>>,
}

impl Shown {
    /// Stores the latest snapshot, and updates the visible explanation.
    fn renew(&self, snapshot: &Rc<Snapshot>) {
        self.snapshot.replace(Some(snapshot.clone()));
        let mut tip = self.tip.borrow_mut();
        if let Some(shown) = tip.as_mut().filter(|tip| tip.is_about_something()) {
            if let Some(texts) = self.texts(&shown.about) {
                shown.update(texts);
            }
        } else {
            tip.take();
        }
    }

    /// Returns the name, the meaning and the current notes for an element's term, or `None` if the element has no term.
    fn texts(&self, about: &Element) -> Option<[String; 3]> {
        let term = Term::find(&about.get_attribute(ATTRIBUTE)?)?;
        let snapshot = self.snapshot.borrow().clone()?;
        let explanation = term.explain(&snapshot.frame);
        let now: Vec<String> =
            about.get_attribute(NOTE).into_iter().chain(explanation.now).collect();
        Some([explanation.name.to_owned(), explanation.meaning.clone(), now.join(" ")])
    }

    fn show(&self, about: Element, focused: Option<Element>) {
        self.hide();
        if let Some(texts) = self.texts(&about) {
            self.tip.replace(Tip::show(about, texts, focused));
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
        let on = |name: &'static str, act: fn(&Rc<Self>, &Event)| {
            let shown = self.clone();
            EventListener::new_with_options(&document, name, options, move |event| {
                act(&shown, event);
            })
        };
        vec![
            on("pointerover", Self::on_over),
            on("pointerdown", Self::on_press),
            on("click", Self::on_click),
            on("wheel", |shown, _| shown.hide()),
            on("focusin", Self::on_focus),
            on("focusout", Self::on_blur),
            on("keydown", Self::on_key),
        ]
    }

    /// Starts a timer that explains the term under the pointer, or hides the explanation if the pointer has left the
    /// term.
    fn on_over(self: &Rc<Self>, event: &Event) {
        let (Some(mouse), Some(target)) = (event.dyn_ref::<MouseEvent>(), target(event)) else {
            return;
        };
        let index = (mouse.client_x(), mouse.client_y());
        // This event also fires when content moves under a resting pointer, which should not count as hovering.
        if is_touch(event) || self.pointer.replace(index) == index {
            return;
        }
        let about = target.closest(TERMS).ok().flatten();
        let is_shown = self
            .tip
            .borrow()
            .as_ref()
            .is_some_and(|tip| tip.contains(&target) || Some(&tip.about) == about.as_ref());
        self.timer.take();
        if is_shown {
            return;
        }
        let shown = self.clone();
        let timer = match about {
            Some(about) => Timeout::new(REST_MS, move || shown.show(about, None)),
            None => Timeout::new(LEAVE_MS, move || shown.hide()),
        };
        self.timer.replace(Some(timer));
    }

    /// Hides the explanation when the user clicks or taps outside it, because it may cover what the user is aiming at.
    fn on_press(self: &Rc<Self>, event: &Event) {
        let Some(mouse) = event.dyn_ref::<MouseEvent>() else { return };
        self.pointer.set((mouse.client_x(), mouse.client_y()));
        self.by_touch.set(is_touch(event));
        self.by_keys.set(false);
        let is_within = |tip: &Tip| target(event).is_some_and(|element| tip.contains(&element));
        let hidden =
            self.tip.borrow().as_ref().filter(|tip| !is_within(tip)).map(|tip| tip.about.clone());
        if hidden.is_some() {
            self.hide();
        }
        self.timer.take();
        self.hidden.replace(hidden);
    }

    /// Explains a term that was clicked or tapped. A mouse click on a control only activates the control, but a tap on
    /// a term inside a control explains the term instead.
    fn on_click(self: &Rc<Self>, event: &Event) {
        let Some(target) = target(event) else { return };
        let Ok(Some(about)) = target.closest(TERMS) else { return };
        if let Ok(Some(control)) = target.closest(CONTROLS) {
            if !self.by_touch.get() || (about != control && about.contains(Some(&control))) {
                return;
            }
            if about != control {
                event.prevent_default();
                event.stop_propagation();
            }
        }
        if self.hidden.take().as_ref() != Some(&about) {
            self.show(about, None);
        }
    }

    /// Explains the term of a control that gets the focus from the keyboard.
    fn on_focus(self: &Rc<Self>, event: &Event) {
        let Some(target) = target(event).filter(|_| self.by_keys.get()) else { return };
        let own = target.closest(TERMS).ok().flatten();
        let around = || target.closest(AROUND_CONTROL).ok()??.query_selector(TERMS).ok().flatten();
        if let Some(about) = own.or_else(around) {
            self.show(about, Some(target));
        }
    }

    fn on_blur(self: &Rc<Self>, _: &Event) {
        if self.by_keys.get() {
            self.hide();
        }
        if let Some(left) = self.walked.take() {
            let _ = left.remove_attribute("tabindex");
        }
    }

    fn on_key(self: &Rc<Self>, event: &Event) {
        let Some(key) = event.dyn_ref::<KeyboardEvent>().map(KeyboardEvent::key) else { return };
        let is_walking = self.walked.borrow().is_some();
        let walk = match key.as_str() {
            "ArrowRight" | "ArrowDown" => Some(Walk::Next),
            "ArrowLeft" | "ArrowUp" => Some(Walk::Previous),
            "Home" => Some(Walk::First),
            "End" => Some(Walk::Last),
            _ => None,
        };
        match (key.as_str(), walk.filter(|_| is_walking)) {
            (_, Some(walk)) => self.walk(walk),
            ("Escape", _) if is_walking || self.tip.borrow().is_some() => {
                self.hide();
                if let Some(opener) = self.opener.take().filter(|_| is_walking) {
                    self.by_keys.set(false);
                    let _ = opener.focus();
                }
            }
            ("Shift" | "Control" | "Alt" | "Meta", _) => return,
            (key, _) => {
                self.by_keys.set(key == "Tab");
                return self.hide();
            }
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// Moves the focus to another visible term that is not inside a control.
    fn walk(&self, walk: Walk) {
        let document = gloo::utils::document();
        let Ok(found) = document.query_selector_all(TERMS) else { return };
        let terms = (0..found.length())
            .filter_map(|index| found.item(index)?.dyn_into::<HtmlElement>().ok());
        let is_free = |element: &HtmlElement| {
            let is_visible = element.get_bounding_client_rect().width() > 0.0;
            is_visible && element.closest(CONTROLS).is_ok_and(|control| control.is_none())
        };
        let terms: Vec<HtmlElement> = terms.filter(is_free).collect();
        let now = self
            .walked
            .borrow()
            .as_ref()
            .and_then(|focused| terms.iter().position(|other| other == focused));
        let last = terms.len().saturating_sub(1);
        let index = match (walk, now) {
            (Walk::Next, Some(now)) => (now + 1).min(last),
            (Walk::Previous, Some(now)) => now.saturating_sub(1),
            (Walk::Last, _) => last,
            (Walk::First | Walk::Next | Walk::Previous, _) => 0,
        };
        if let Some(next) = terms.get(index) {
            // An element needs a tab index to take the focus. A negative index keeps it out of the Tab order.
            let _ = next.set_attribute("tabindex", "-1");
            self.by_keys.set(true);
            let _ = next.focus();
            self.walked.replace(Some(next.clone()));
        }
    }
}

fn target(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

/// Whether a pointer event came from a finger.
fn is_touch(event: &Event) -> bool {
    let kind = js_sys::Reflect::get(event, &"pointerType".into());
    kind.is_ok_and(|kind| kind.as_string().as_deref() == Some("touch"))
}

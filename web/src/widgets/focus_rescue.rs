//! Keeps the keyboard's place when the focused control goes, or is disabled.

use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use gloo::utils::document;
use ringside_viewer::Snapshot;
use web_sys::Element;
use yew::prelude::*;

use super::focus;

/// The attribute of the element that holds the focus for a control that has gone.
const HOLDER: &str = "data-holds-focus";

/// Whether no control has the focus, so that a screen may move it to its next step.
pub(crate) fn is_focus_lost() -> bool {
    document().active_element().is_none_or(|focused| {
        focused.has_attribute(HOLDER) || focused.matches("body, :disabled") == Ok(true)
    })
}

#[derive(PartialEq, Properties)]
pub(crate) struct FocusRescueProps {
    pub(crate) snapshot: Rc<Snapshot>,
}

/// Gives a lost focus to the nearest element around the control. Another button would take a second press of Enter.
#[component]
pub(crate) fn FocusRescue(_: &FocusRescueProps) -> Html {
    // The control on which a key was last pressed, and the elements around it.
    let path = use_mut_ref(Vec::new);
    use_memo((), |()| {
        ["keydown", "keyup", "pointerdown"].map(|name| {
            let path = path.clone();
            EventListener::new_with_options(
                &document(),
                name,
                EventListenerOptions::run_in_capture_phase(),
                move |_| {
                    if name == "pointerdown" {
                        path.take();
                    } else if !is_focus_lost() {
                        path.replace(
                            std::iter::successors(document().active_element(), |inner| {
                                inner.parent_element()
                            })
                            .collect(),
                        );
                    }
                },
            )
        })
    });
    if !path.borrow().is_empty() {
        // The document changes after this rendering.
        Timeout::new(0, move || {
            if is_focus_lost() && document().has_focus() == Ok(true) {
                rescue(&path.take());
            }
        })
        .forget();
    }
    Html::default()
}

fn rescue(path: &[Element]) {
    let can_hold =
        |element: &&Element| element.client_height() > 0 && !element.has_attribute("tabindex");
    let Some(around) = path.iter().skip(1).find(can_hold).cloned() else { return };
    _ = around.set_attribute("tabindex", "-1");
    _ = around.set_attribute(HOLDER, "");
    let element = around.clone();
    EventListener::once(&around, "blur", move |_| {
        _ = element.remove_attribute("tabindex");
        _ = element.remove_attribute(HOLDER);
    })
    .forget();
    focus(Some(around));
}

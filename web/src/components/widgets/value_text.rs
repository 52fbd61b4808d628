//! Values with their marks.

use std::cell::RefCell;
use std::rc::Rc;

use ringside_viewer::pictures::values::{ValueMark, ValueMarks};
use yew::prelude::*;

use super::client_text::client_text;

thread_local! {
    /// The marks of the view that is drawn. Values appear in most components, so they are not passed to each.
    static MARKS: RefCell<Rc<ValueMarks>> = RefCell::default();
}

/// Sets the marks with which values are drawn from now on.
pub(crate) fn set_marks(marks: &Rc<ValueMarks>) {
    MARKS.set(marks.clone());
}

/// Returns the mark with which a value is drawn.
pub(crate) fn mark_of(value: &str) -> ValueMark {
    MARKS.with_borrow(|marks| marks.of(value))
}

/// Renders the mark of a value, for a place where the value stands beside it.
pub(crate) fn value_mark(value: &str) -> Html {
    let ValueMark { hue, outline, .. } = mark_of(value);
    html! {
        <svg class={classes!("value-mark", hue.class())} viewBox="0 0 16 16" aria-hidden="true" focusable="false">
            <path d={outline.path()} />
        </svg>
    }
}

/// Renders the mark of a value with letters on it, for a place that has no room for the value.
pub(crate) fn lettered_mark(value: &str) -> Html {
    let letters = mark_of(value).letters;
    html! {
        <span class="lettered-mark" aria-hidden="true">
            { value_mark(value) }
            <span class={classes!("mark-letters", mark_of(value).hue.class())}>{ letters }</span>
        </span>
    }
}

/// Renders a value after its mark.
pub(crate) fn value_text(value: &str) -> Html {
    html! { <>{ value_mark(value) }{ client_text(value) }</> }
}

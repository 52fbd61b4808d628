//! Values with their marks.

use std::cell::RefCell;
use std::rc::Rc;

use ringside_viewer::drawing::values::{ValueMark, ValueMarks};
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
fn mark_of(value: &str) -> ValueMark {
    MARKS.with_borrow(|marks| marks.mark_of(value))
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

/// Renders a value after its mark.
pub(crate) fn value_text(value: &str) -> Html {
    html! { <>{ value_mark(value) }{ client_text(value) }</> }
}

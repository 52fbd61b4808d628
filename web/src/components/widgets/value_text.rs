//! Values with their marks.

use yew::prelude::*;

use super::client_text::client_text;
use ringside_viewer::pictures::values::ValueMark;

/// Renders the mark of a value, for a place where the value stands beside it.
pub(crate) fn value_mark(value: &str) -> Html {
    let ValueMark { hue, outline, .. } = ValueMark::of(value);
    html! {
        <svg class={classes!("value-mark", hue.class())} viewBox="0 0 16 16" aria-hidden="true" focusable="false">
            <path d={outline.path()} />
        </svg>
    }
}

/// Renders the mark of a value with letters on it, for a place that has no room for the value.
pub(crate) fn lettered_mark(value: &str) -> Html {
    let letters = ValueMark::of(value).letters;
    html! {
        <span class="lettered-mark" aria-hidden="true">
            { value_mark(value) }
            <span class={classes!("mark-letters", ValueMark::of(value).hue.class())}>{ letters }</span>
        </span>
    }
}

/// Renders a value after its mark.
pub(crate) fn value_text(value: &str) -> Html {
    html! { <>{ value_mark(value) }{ client_text(value) }</> }
}

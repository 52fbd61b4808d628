//! The frame of every dialog.

use ringside_language::text;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::{Icon, icon};
use crate::browser::styles;

/// The props of `Modal`.
#[derive(PartialEq, Properties)]
pub(crate) struct ModalProps {
    /// The class for the dialog's own styles.
    pub(crate) name: &'static str,
    pub(crate) title: &'static str,
    /// What stands between the title and the cross. A field there may take the focus.
    #[prop_or_default]
    pub(crate) aside: Html,
    pub(crate) is_open: bool,
    /// Called for the cross, and for Escape.
    pub(crate) on_close: Callback<()>,
    pub(crate) children: Html,
}

/// A modal dialog with a title and a cross. Its contents exist only while it is open.
#[component]
pub(crate) fn Modal(props: &ModalProps) -> Html {
    styles::add(include_str!("../../../static/styles/modal.css"));
    let dialog = use_node_ref();
    use_effect_with((dialog.clone(), props.is_open), |(dialog, is_open)| {
        match dialog.cast::<HtmlDialogElement>() {
            // This fails only for a dialog that is already open or not in the document.
            Some(dialog) if *is_open && !dialog.open() => _ = dialog.show_modal(),
            Some(dialog) if !*is_open => dialog.close(),
            _ => {}
        }
    });
    // The browser returns the focus only if the dialog closes before it leaves the document.
    let close = props.on_close.reform({
        let dialog = dialog.clone();
        move |()| dialog.cast::<HtmlDialogElement>().iter().for_each(HtmlDialogElement::close)
    });
    // The `cancel` of a file chooser inside the dialog bubbles up to it.
    let oncancel =
        close.filter_reform(|event: Event| event.target_dyn_into::<HtmlDialogElement>().map(drop));
    let oncancel = move |event| _ = oncancel.emit(event);
    html! {
        <dialog ref={dialog} class={classes!("modal", props.name)} aria-label={props.title} {oncancel}>
            if props.is_open {
                <div class="modal-header">
                    <h2 tabindex="-1">{ props.title }</h2>
                    { props.aside.clone() }
                    <button type="button" class="icon-button" aria-label={text!("Close")} title={text!("Close")} onclick={close.reform(|_| ())}>
                        { icon(Icon::Close) }
                    </button>
                </div>
                { props.children.clone() }
            }
        </dialog>
    }
}

//! The hook that opens and closes a modal dialog.

use web_sys::HtmlDialogElement;
use yew::prelude::*;

/// Returns the reference for a `dialog` element that is open whenever `is_open` is. Escape would close the element by
/// itself, so its `cancel` event has to be prevented and turned into a message.
#[hook]
pub(crate) fn use_modal(is_open: bool) -> NodeRef {
    let dialog = use_node_ref();
    use_effect_with((dialog.clone(), is_open), |(dialog, is_open)| {
        match dialog.cast::<HtmlDialogElement>() {
            // This fails only for a dialog that is already open or not in the document.
            Some(dialog) if *is_open && !dialog.open() => _ = dialog.show_modal(),
            Some(dialog) if !*is_open => dialog.close(),
            _ => {}
        }
    });
    dialog
}

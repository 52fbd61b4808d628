//! Export of scenarios, pictures, reports, series, histories and alert rules, and import of files.

mod alert_rules;
mod dialog;
mod documents;
mod drop;
mod pictures;
mod record;
mod scenario;

pub(crate) use dialog::export_dialog;
pub(crate) use drop::DropTarget;
pub(crate) use pictures::{has_picture, pictures_for_handout, save_view, save_view_as_png};
pub(crate) use scenario::{file_button, open_file_button};

use ringside_language::text;
use ringside_viewer::state::notice::Notice;

use crate::browser::windows;
use crate::runtime::Runtime;

/// Notifies the user that a file was saved, or that the browser refused to.
pub(crate) fn notify_of_download(runtime: &Runtime, name: &str, saved: bool) {
    // A frame can forbid downloads without telling the app.
    runtime.send(if windows::is_in_frame() {
        Notice::framed(text!("If {name} was not saved, this frame forbids downloads."))
    } else if saved {
        Notice::info(text!("Saved {name}."))
    } else {
        Notice::refused(text!("The browser could not save {name}."))
    });
}

//! The buttons and the details of the Twins view.

mod details;

use ringside_language::text;
use ringside_viewer::views::twins::{TwinsFrame, TwinsMessage};

use super::picture::Tool;
pub(super) use details::{comparison_selects, details};

pub(super) fn tools(frame: &TwinsFrame) -> Vec<Tool> {
    let next = frame.runs.is_some().then(|| TwinsMessage::ToNextDifference.into());
    vec![Tool::action(text!("Next difference"), next)]
}

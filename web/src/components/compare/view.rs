//! The view as a whole.

use ringside_language::text;
use ringside_viewer::{LayoutMessage, ViewModel};
use yew::prelude::*;

use super::overview::overview;
use crate::components::picture::{Tool, buttons, view_frame};
use crate::runtime::Runtime;

/// Renders the table for the delays of the run, or the `advisor` if it is open.
pub(crate) fn compare_view(runtime: &Runtime, model: &ViewModel, advisor: Option<Html>) -> Html {
    let choice = |name, is_advisor| {
        Tool::choice(
            name,
            LayoutMessage::ShowAdvisor(is_advisor).into(),
            is_advisor == advisor.is_some(),
        )
    };
    let tools = vec![choice(text!("This run"), false), choice(text!("My latencies"), true)];
    let table = advisor.unwrap_or_else(|| overview(runtime, model));
    view_frame(runtime, model, buttons(runtime, tools), None, table)
}

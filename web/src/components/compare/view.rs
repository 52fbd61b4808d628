//! The view as a whole.

use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{LayoutMessage, ViewModel};
use yew::prelude::*;

use super::of_run::full_table;
use super::overview::overview;
use crate::components::picture::{Tool, view_frame};
use crate::runtime::Runtime;

/// Renders the table for the delays of the run, or the `advisor` if it is open. The details bring all columns.
pub(crate) fn compare_view(runtime: &Runtime, model: &ViewModel, advisor: Option<Html>) -> Html {
    let choice = |name, is_advisor| {
        Tool::choice(
            name,
            LayoutMessage::ShowAdvisor(is_advisor).into(),
            is_advisor == advisor.is_some(),
        )
    };
    let tools = vec![choice(text!("This run"), false), choice(text!("My latencies"), true)];
    let table = match advisor {
        Some(advisor) => advisor,
        None if model.layout.panel == Some(SidePanel::Details) => full_table(runtime, model),
        None => overview(runtime, model),
    };
    view_frame(runtime, model, tools, SidePanel::Details, table)
}

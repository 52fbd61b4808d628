//! The view "Compare": the choices of R and W, measured or predicted.

mod details;
mod measured;
mod overview;

use ringside_language::text;
use ringside_viewer::state::layout::{CompareTable, SidePanel};
use ringside_viewer::{LayoutMessage, ViewFrame, ViewModel};
use yew::prelude::*;

use crate::browser::styles;
use crate::runtime::Runtime;
use crate::views::picture::{Tool, buttons, view_frame};
pub(super) use details::details;
use measured::MeasuredTable;

/// Renders the chosen table, under the buttons that choose it.
pub(crate) fn compare_view(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../../static/styles/compare.css"));
    let shown = model.guide.compare_table(model.layout.compare_table);
    let choice =
        |name, table| Tool::choice(name, LayoutMessage::ShowTable(table).into(), table == shown);
    let mut tools = Vec::new();
    if model.offers_settings() {
        tools = vec![
            choice(text!("Measured"), CompareTable::Measured),
            choice(text!("Predicted"), CompareTable::Predicted),
        ];
    }
    let is_measured = shown == CompareTable::Measured;
    let tools = html! {
        <>
            { buttons(runtime, tools) }
            if is_measured {
                <small class="measured-hint">{ text!("Tick what you must survive.") }<span>{ " " }{ text!("Click a cell to watch it.") }</span></small>
            }
        </>
    };
    let table = match &model.snapshot.view_frame {
        ViewFrame::Compare(frame) => {
            html! { <MeasuredTable frame={frame.clone()} highlight={model.selection.highlight()} /> }
        }
        _ if is_measured => Html::default(),
        _ => overview::overview(runtime, model),
    };
    view_frame(runtime, model, tools, is_measured.then_some(SidePanel::Details), table)
}

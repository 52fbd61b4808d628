//! The side panel of a presented example: its lines without the setup, with the answers so far.

use ringside_language::text;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{LayoutMessage, ViewModel};
use yew::prelude::*;

use super::panel::STYLES;
use super::text::ExampleText;
use crate::browser::styles;
use crate::runtime::Runtime;
use crate::widgets::{Icon, icon};

pub(crate) fn script_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let Some(frame) = &model.snapshot.example else { return Html::default() };
    html! {
        <section class="card side-panel script" aria-label={SidePanel::Script.title()}>
            <header>
                <h2>{ model.snapshot.step_row.as_ref().map_or(&model.scenario.title, |row| &row.title) }</h2>
                <button type="button" class="link" onclick={runtime.send_callback(ExampleMessage::Present(false))}>{ text!("Edit") }</button>
                <button type="button" class="icon-button" aria-label={text!("Close the panel")} title={text!("Close")}
                    onclick={runtime.send_callback(LayoutMessage::ShowPanel(None))}>{ icon(Icon::Close) }</button>
            </header>
            <ExampleText frame={frame.clone()} />
        </section>
    }
}

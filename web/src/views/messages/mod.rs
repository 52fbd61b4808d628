//! The buttons of the Messages view, which also shows typed histories.

use ringside_lab::views::messages::PagePosition;
use ringside_language::text;
use ringside_teaching::ordering::Consistency;
use ringside_viewer::SelectionMessage;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::views::messages::{AllMessagesMessage, Family, MessagesFrame, Paging};
use yew::prelude::*;

use super::picture::{Tool, buttons};
use crate::runtime::Runtime;

pub(super) fn tools(frame: &MessagesFrame) -> Vec<Tool> {
    let shows_all = frame.paging.is_some();
    let toggle = AllMessagesMessage::Show(!shows_all).into();
    let mut tools = vec![Tool::choice(text!("All messages"), toggle, shows_all)];
    if !shows_all {
        let [previous, next] = frame
            .neighbours
            .map(|request| Some(SelectionMessage::SelectOperation(request?).into()));
        tools.push(Tool::action(text!("Previous"), previous));
        tools.push(Tool::action(text!("Next operation"), next));
    }
    tools
}

/// Renders the buttons that turn the pages of "All messages", and those that choose the kinds of messages.
pub(super) fn paging_buttons(runtime: &Runtime, paging: Paging) -> Html {
    let turn_to =
        |position: Option<PagePosition>| Some(AllMessagesMessage::TurnTo(position?).into());
    let pages = vec![
        Tool::action(text!("Earlier"), turn_to(paging.earlier)),
        Tool::action(text!("Later"), turn_to(paging.later)),
        Tool::action(text!("Latest"), turn_to(paging.later.and(Some(PagePosition::Latest)))),
    ];
    let kinds = Family::ALL.map(|family| {
        let toggle = AllMessagesMessage::ToggleFamily(family).into();
        Tool::choice(family.name(), toggle, paging.families.contains(family))
    });
    html! {
        <div class="view-paging">
            <div class="view-tools" role="group" aria-label={text!("Pages")}>{ buttons(runtime, pages) }</div>
            <div class="view-tools" role="group" aria-label={text!("Kinds of messages")}>
                { buttons(runtime, kinds.into()) }
            </div>
        </div>
    }
}

pub(super) fn model_tool(model: Consistency, is_shown: bool) -> Tool {
    let name = match model {
        Consistency::Linearizable => text!("Linearizable"),
        Consistency::Sequential => text!("Sequential"),
        Consistency::Causal => text!("Causal"),
    };
    Tool::choice(name, ExampleMessage::ShowModel(model).into(), is_shown)
}

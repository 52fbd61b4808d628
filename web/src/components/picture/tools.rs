//! The views that are a scene, each with its buttons.

use ringside_lab::merkle::SMALL_TREE_DEPTH;
use ringside_lab::messages::PagePosition;
use ringside_lab::settings::Order;
use ringside_lab::{Command, Settings};
use ringside_language::{count, text};
use ringside_teaching::ordering::Consistency;
use ringside_viewer::modes::example::{ExampleMessage, Subject};
use ringside_viewer::state::family::Family;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::merkle::{MerkleFrame, MerkleMessage};
use ringside_viewer::views::messages::{AllMessagesMessage, MessagesFrame, Paging};
use ringside_viewer::views::twins::TwinsMessage;
use ringside_viewer::{SelectionMessage, ViewFrame, ViewModel};
use yew::prelude::*;

use super::frame::{Tool, buttons, view_frame};
use super::scene::ScenePicture;
use crate::components::details::{comparison_selects, pair_select};
use crate::runtime::Runtime;

/// Renders the open view.
pub(crate) fn scene_view(runtime: &Runtime, model: &ViewModel) -> Html {
    let tools = match &model.snapshot.view_frame {
        // A lesson and an embedded run show only the picture.
        _ if model.is_lesson_shown() || model.embedding.is_some() => Vec::new(),
        _ if let Some(example) = &model.snapshot.example
            && example.subject != Subject::Store =>
        {
            example.models.iter().map(|(model, is_shown)| model_tool(*model, *is_shown)).collect()
        }
        ViewFrame::Messages(_) if model.snapshot.example.is_some() => Vec::new(),
        ViewFrame::Messages(frame) => messages_tools(frame),
        ViewFrame::Merkle(frame) => merkle_tools(model, frame),
        ViewFrame::Versions(frame) if !frame.lineage.is_register => versions_tools(model),
        ViewFrame::Twins(frame) => {
            let next = frame.runs.is_some().then(|| TwinsMessage::ToNextDifference.into());
            vec![Tool::action(text!("Next difference"), next)]
        }
        _ => Vec::new(),
    };
    let paging = match &model.snapshot.view_frame {
        ViewFrame::Messages(frame) => frame.paging,
        _ => None,
    };
    let picture = html! {
        <>
            <ScenePicture playing={model.playing} lesson={model.snapshot.lesson.clone()}
                menu={model.selection.menu.map(|subject| (subject, model.snapshot.clone()))} />
            { paging.map(|paging| paging_buttons(runtime, paging)) }
        </>
    };
    let selects = match &model.snapshot.view_frame {
        ViewFrame::Twins(frame) if !tools.is_empty() => {
            comparison_selects(runtime, frame, &model.snapshot.position)
        }
        ViewFrame::Merkle(frame) if !model.is_lesson_shown() && model.embedding.is_none() => {
            pair_select(runtime, frame)
        }
        _ => Html::default(),
    };
    let details = (model.layout.view != ViewKind::Messages).then_some(SidePanel::Details);
    view_frame(
        runtime,
        model,
        html! { <>{ selects }{ buttons(runtime, tools) }</> },
        details,
        picture,
    )
}

/// Returns a button that changes a setting of the store, unless a challenge or a typed example fixes the settings.
fn setting_tool(
    model: &ViewModel,
    label: &str,
    is_chosen: bool,
    change: &dyn Fn(&mut Settings),
) -> Option<Tool> {
    let mut settings = model.snapshot.frame.settings.clone();
    change(&mut settings);
    let message = Command::Settings(Box::new(settings)).into();
    (model.guide.allows(&message) && model.snapshot.example.is_none())
        .then(|| Tool::choice(label, message, is_chosen))
}

fn versions_tools(model: &ViewModel) -> Vec<Tool> {
    let in_force = model.snapshot.frame.settings.order();
    let orders =
        [(text!("Vector clocks"), Order::Dotted), (text!("Last write wins"), Order::LastWriteWins)];
    let tool = |(label, order)| {
        setting_tool(model, label, order == in_force, &|settings| settings.versions.order = order)
    };
    orders.into_iter().filter_map(tool).collect()
}

fn model_tool(model: Consistency, is_shown: bool) -> Tool {
    let name = match model {
        Consistency::Linearizable => text!("Linearizable"),
        Consistency::Sequential => text!("Sequential"),
        Consistency::Causal => text!("Causal"),
    };
    Tool::choice(name, ExampleMessage::ShowModel(model).into(), is_shown)
}

fn messages_tools(frame: &MessagesFrame) -> Vec<Tool> {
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
fn paging_buttons(runtime: &Runtime, paging: Paging) -> Html {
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

fn merkle_tools(model: &ViewModel, frame: &MerkleFrame) -> Vec<Tool> {
    let Some(line) = frame.exchange() else {
        let in_force = model.snapshot.frame.settings.anti_entropy.depth;
        let other = if in_force == SMALL_TREE_DEPTH {
            model.scenario.store.anti_entropy.depth.max(SMALL_TREE_DEPTH + 1)
        } else {
            in_force
        };
        let tool = |depth: u8| {
            let label = count!(1_u64 << depth, "# leaf", "# leaves");
            setting_tool(model, &label, depth == in_force, &|settings| {
                settings.anti_entropy.depth = depth;
            })
        };
        return [SMALL_TREE_DEPTH, other].into_iter().filter_map(tool).collect();
    };
    let is_over = line.ended.is_some() && (line.has_repaired || line.differing_key_count == 0);
    vec![
        Tool::action(
            text!("Previous"),
            frame.is_compared().then(|| MerkleMessage::StepBack(line.id).into()),
        ),
        if is_over {
            Tool::action(
                text!("Watch again"),
                Some(MerkleMessage::WatchAgain(line.id, line.began_at).into()),
            )
        } else {
            Tool::action(text!("Next comparison"), Some(MerkleMessage::StepForward(line.id).into()))
        },
    ]
}

/// Renders the picture that a lesson shows in place of the run.
pub(crate) fn illustration(_: &Runtime, _: &ViewModel) -> Html {
    html! { <ScenePicture playing=false /> }
}

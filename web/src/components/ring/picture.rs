//! The ring with its switches, and the buttons that lie over its nodes and people.

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_language::text;
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::features::ranges::RangesMessage;
use ringside_viewer::pictures::ring::{PlacedNode, RingLayout};
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::selection::MenuSubject;
use ringside_viewer::{LayoutMessage, Message, SelectionMessage, Snapshot, ViewFrame, ViewModel};
use yew::prelude::*;

use super::FlyingMessages;
use super::ground::Ground;
use super::menu::node_menu;
use super::node_name::describe_node;
use crate::components::picture::{
    DrawnScene, SceneSource, Tool, buttons, details_button, use_scene,
};
use crate::components::widgets::named_switch;
use crate::runtime::{Runtime, use_runtime};

/// Renders the Ring view without its ranges.
pub(crate) fn ring(runtime: &Runtime, model: &ViewModel) -> Html {
    ring_view(runtime, model, SceneSource::RING, Html::default())
}

/// Renders the Ring view with its ranges, and with the buttons that belong to them.
pub(crate) fn ring_with_ranges(runtime: &Runtime, model: &ViewModel) -> Html {
    let mut tools = Vec::new();
    if let ViewFrame::Ranges(frame) = &model.snapshot.view_frame
        && let Some(change) = frame.last_change
    {
        let is_shown = frame.handover.is_some();
        let name = if change.joins { text!("Last join") } else { text!("Last leave") };
        tools.push(Tool::choice(name, RangesMessage::ShowHandover(!is_shown).into(), is_shown));
    }
    let tools = html! { <>{ buttons(runtime, tools) }{ details_button(runtime, model, SidePanel::Details) }</> };
    ring_view(runtime, model, SceneSource::ANY_VIEW, tools)
}

fn ring_view(runtime: &Runtime, model: &ViewModel, source: SceneSource, more_tools: Html) -> Html {
    let topology = &model.snapshot.ring.topology;
    let shows_ranges = model.layout.shows_ranges();
    let has_virtual_nodes = topology.has_virtual_nodes;
    let has_band = topology.members.iter().any(|member| member.turn.is_none());
    html! {
        <section class={classes!("ring", has_band.then_some("has-band"))} aria-label={text!("The ring")}>
            if model.embedding.is_none() && !model.is_lesson_shown() {
                <div class="view-tools">
                    { named_switch(text!("Ranges"), shows_ranges, runtime.send_callback(LayoutMessage::ShowRanges(!shows_ranges))) }
                    // A challenge and a typed example are tied to their tokens.
                    if model.guide.lesson().is_none() && model.snapshot.example.is_none() {
                        { named_switch(text!("Virtual nodes"), has_virtual_nodes, runtime.send_callback(RunMessage::SetVirtualNodes(!has_virtual_nodes))) }
                    }
                    { more_tools }
                    if !shows_ranges && !model.guide.is_narrating() {
                        <small class="ring-hint">
                            <span>{ text!("Click a message to hold it.") }</span>{ " " }
                            <span>{ text!("Drag a line to partition the ring.") }</span>
                        </small>
                    }
                </div>
            }
            <RingScene {source} snapshot={model.snapshot.clone()} />
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct RingSceneProps {
    source: SceneSource,
    snapshot: Rc<Snapshot>,
}

#[component]
fn RingScene(RingSceneProps { source, .. }: &RingSceneProps) -> Html {
    let runtime = use_runtime();
    let (room, drawn) = use_scene(*source, false);
    let content = drawn
        .as_ref()
        .and_then(|drawn| Some(layers(&runtime, *source, drawn, drawn.scene.ring.as_ref()?)));
    html! { <div ref={room} class="scene">{ content }</div> }
}

/// Renders the scene, and everything that lies over it.
fn layers(
    runtime: &Runtime,
    source: SceneSource,
    drawn: &DrawnScene,
    layout: &Rc<RingLayout>,
) -> Html {
    let model = runtime.model();
    let is_read_only =
        matches!(model.embedding, Some(Embedding::ReadOnly | Embedding::SecondWindow));
    let asking = layout.people.iter().find_map(|person| Some((person.area, person.request?)));
    // The scene can be one snapshot behind the model.
    let state_of = |node: NodeId| model.snapshot.frame.nodes.get(node.index());
    let node_button = |placed: &PlacedNode| {
        let node = placed.node;
        let name = describe_node(&model.snapshot, state_of(node)?);
        Some(html! {
            <NodeButton key={node.0} {node} {name} style={drawn.style_over(placed.disc.bounds())}
                is_selected={model.selection.nodes.contains(&node)} {is_read_only} />
        })
    };
    let by_number = model.snapshot.members.iter().filter_map(|node| layout.node(*node));
    let menu = match model.selection.menu {
        Some(MenuSubject::Node(node)) => state_of(node).zip(layout.node(node)),
        _ => None,
    };
    html! {
        <>
            { drawn.svg() }
            if !is_read_only {
                <Ground layout={layout.clone()} unit_px={drawn.unit_px} />
            }
            <div>{ for by_number.filter_map(node_button) }</div>
            if let Some((area, request)) = asking.filter(|_| model.embedding.is_none()) {
                <button type="button" class="over handle" style={drawn.style_over(area)}
                    aria-label={text!("Explain the answer")} title={text!("Why?")}
                    onclick={runtime.send_callback(Message::Explain(request))} />
            }
            <FlyingMessages {source} drawn={drawn.clone()} playing={model.playing} {is_read_only} />
            if let Some((node, placed)) = menu {
                { node_menu(runtime, &model, node, drawn, placed.disc.centre) }
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct NodeButtonProps {
    node: NodeId,
    name: String,
    style: String,
    is_selected: bool,
    is_read_only: bool,
}

/// The invisible button that covers a node. A click opens the node's menu. If Shift is held or the Faults panel is open, the
/// click selects or deselects the node instead.
#[component]
fn NodeButton(props: &NodeButtonProps) -> Html {
    let runtime = use_runtime();
    let node = props.node;
    let onclick = move |event: MouseEvent| {
        if event.shift_key() || runtime.model().layout.panel == Some(SidePanel::Faults) {
            runtime.send(SelectionMessage::ToggleNode(node));
            runtime.send(LayoutMessage::ShowPanel(Some(SidePanel::Faults)));
        } else {
            runtime.send(SelectionMessage::OpenNodeMenu(node));
        }
    };
    html! {
        <button type="button" class="over handle" style={props.style.clone()} disabled={props.is_read_only} {onclick}
            aria-label={props.name.clone()} aria-pressed={props.is_selected.to_string()} />
    }
}

//! The ring with its switches, and the buttons that lie over its nodes and people.

use std::rc::Rc;

use ringside_lab::story::{Detail, Picture};
use ringside_lab::{MAX_NODES, NodeId, Scenario};
use ringside_language::text;
use ringside_viewer::drawing::scene::BarButton;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::ring::picture::{PlacedNode, RingLayout};
use ringside_viewer::views::ring::ranges::RangesMessage;
use ringside_viewer::{
    Chunk, LayoutMessage, Message, SelectionMessage, Snapshot, ViewFrame, ViewModel,
};
use yew::prelude::*;

use super::FlyingMessages;
use super::ground::Ground;
use super::node_name::describe_node;
use crate::browser::styles;
use crate::runtime::{Runtime, use_runtime};
use crate::views::picture::{
    DrawnScene, SceneSource, Tool, buttons, details_button, use_scene, view_tools,
};
use crate::widgets::{Choice, Segments, Select, group_button};

const RANGES_STYLES: &str = include_str!("../../../../static/styles/ranges.css");

/// Renders the picture "One key".
pub(crate) fn ring(runtime: &Runtime, model: &ViewModel) -> Html {
    ring_view(runtime, model, SceneSource::RING, Html::default(), Overlay::default())
}

/// Like [`ring`], but the picture can also play the walk.
pub(crate) fn moving_ring(runtime: &Runtime, model: &ViewModel) -> Html {
    ring_view(runtime, model, SceneSource::MOVING_RING, Html::default(), Overlay::default())
}

/// Renders the Ring view with its ranges, and with the buttons that belong to them.
pub(crate) fn ring_with_ranges(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(RANGES_STYLES);
    let mut tools = Vec::new();
    if let ViewFrame::Ranges(frame) = &model.snapshot.view_frame
        && let Some(change) = frame.last_change
    {
        let is_shown = frame.handover.is_some();
        let name = if change.joins { text!("Last join") } else { text!("Last leave") };
        tools.push(Tool::choice(name, RangesMessage::ShowHandover(!is_shown).into(), is_shown));
    }
    let tools = html! {
        <>
            if model.offers_settings() {
                { virtual_nodes(runtime, model) }
                // At most four controls stand above a picture.
                if tools.is_empty() {
                    { node_count(runtime, &model.scenario, model.snapshot.ring.topology.members.len()) }
                }
            }
            { buttons(runtime, tools) }
            { details_button(runtime, model, SidePanel::Details) }
        </>
    };
    ring_view(runtime, model, SceneSource::ANY_VIEW, tools, Overlay(Some(bar_buttons)))
}

fn bar_buttons(runtime: &Runtime, drawn: &DrawnScene) -> Html {
    let model = runtime.model();
    let is_read_only = model.embedding == Some(Embedding::ReadOnly);
    html! {
        <div>
            for BarButton { node, area, label } in &drawn.scene.bar_buttons {
                <NodeButton key={node.0} node={*node} name={label.clone()} style={drawn.style_over(*area)}
                    is_selected={model.selection.nodes.contains(node)} {is_read_only} is_bar=true />
            }
        </div>
    }
}

/// Renders the number of nodes, as a list of the usual numbers.
fn node_count(runtime: &Runtime, scenario: &Scenario, count: usize) -> Html {
    let least = usize::from(scenario.least_nodes());
    let is_listed = |number: &usize| {
        (matches!(number, 1..=10 | 12 | 15 | 20 | 30 | 50 | 100) && *number >= least)
            || *number == count
    };
    let choices: Vec<Choice> = (1..=usize::from(MAX_NODES))
        .filter(is_listed)
        .map(|number| Choice::new(number.to_string(), number.to_string()))
        .collect();
    let runtime = runtime.clone();
    let on_choose = move |number: String| {
        runtime.send(RunMessage::SetNodeCount(number.parse().expect("each choice is a number")));
    };
    html! { <Select label={text!("Nodes")} {choices} value={count.to_string()} {on_choose} /> }
}

/// Renders the list of the ways to place tokens. It also has the run's own way, if that is none of the usual ones.
fn virtual_nodes(runtime: &Runtime, model: &ViewModel) -> Html {
    let value = match (TokenChoice::of(&model.scenario), &model.snapshot.view_frame) {
        (Some(TokenChoice::Even), ViewFrame::Ranges(frame)) if !frame.is_even() => {
            text!("now uneven").to_owned()
        }
        (Some(choice), _) => choice.label(),
        (None, _) => text!("from the scenario").to_owned(),
    };
    let mut labels = Vec::from(TokenChoice::LISTED.map(TokenChoice::label));
    if !labels.contains(&value) {
        labels.push(value.clone());
    }
    let choices: Vec<Choice> =
        labels.into_iter().map(|label| Choice::new(label.clone(), label)).collect();
    let runtime = runtime.clone();
    let on_choose = move |label: String| {
        let chosen = TokenChoice::LISTED.into_iter().find(|choice| choice.label() == label);
        if let Some(choice) = chosen {
            runtime.send(RunMessage::SetVirtualNodes(choice));
        }
    };
    html! { <Select label={text!("Virtual nodes")} {choices} {value} {on_choose} /> }
}

/// Renders the choice between the ring's pictures.
fn picture_choice(runtime: &Runtime, model: &ViewModel) -> Html {
    let is_offered =
        |picture: &Picture| *picture != Picture::AllKeys || model.guide.allows_all_keys();
    let pictures = ViewKind::Ring.pictures().filter(is_offered);
    let choices: Vec<Choice> =
        pictures.map(|picture| Choice::new(picture.name(), picture.title())).collect();
    let runtime = runtime.clone();
    let on_choose = move |name: String| {
        let picture = ViewKind::Ring.pictures().find(|picture| picture.name() == name);
        runtime.send(LayoutMessage::ShowPicture(picture.expect("each choice is a picture")));
    };
    html! { <Segments label={text!("Picture")} {choices} value={model.layout.picture().name()} {on_choose} /> }
}

/// Renders the controls that a picture lays over its scene. It is a value, so that its code is loaded with that picture.
#[derive(Clone, Copy, Default)]
pub(super) struct Overlay(pub(super) Option<fn(&Runtime, &DrawnScene) -> Html>);

/// The picture's snapshot changes along with its overlay.
impl PartialEq for Overlay {
    fn eq(&self, other: &Self) -> bool {
        self.0.is_some() == other.0.is_some()
    }
}

pub(super) fn ring_view(
    runtime: &Runtime,
    model: &ViewModel,
    source: SceneSource,
    more_tools: Html,
    overlay: Overlay,
) -> Html {
    let topology = &model.snapshot.ring.topology;
    let shows_ranges = model.layout.shows_ranges();
    let shows_all_keys = model.layout.shows_all_keys();
    let has_band = topology.members.iter().any(|member| member.turn.is_none());
    html! {
        <section class={classes!("ring", has_band.then_some("has-band"), shows_all_keys.then_some("has-all-keys"))} aria-label={text!("The ring")}>
            if model.embedding.is_none() && !model.is_lesson_shown() {
                { view_tools(model, html! { <>
                    if !model.stage.has_bar() { { picture_choice(runtime, model) } }
                    { more_tools }
                    if !shows_ranges && !model.guide.is_narrating() {
                        <small class="ring-hint">
                            <span hidden={shows_all_keys}>{ text!("Click a message to hold it.") }</span>{ " " }
                            <span>{ text!("Drag a line to partition the ring.") }</span>
                        </small>
                    }
                </> }) }
            }
            <RingScene {source} {overlay} snapshot={model.snapshot.clone()} />
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct RingSceneProps {
    source: SceneSource,
    overlay: Overlay,
    snapshot: Rc<Snapshot>,
}

#[component]
fn RingScene(RingSceneProps { source, overlay, .. }: &RingSceneProps) -> Html {
    let runtime = use_runtime();
    let (room, drawn) = use_scene(*source, false);
    let content = drawn
        .as_ref()
        .and_then(|drawn| Some(layers(&runtime, *source, drawn, drawn.scene.ring.as_ref()?)));
    let controls = overlay.0.zip(drawn.as_ref()).map(|(render, drawn)| render(&runtime, drawn));
    html! { <div ref={room} class="scene">{ content }{ controls }</div> }
}

/// Renders the scene, and everything that lies over it.
fn layers(
    runtime: &Runtime,
    source: SceneSource,
    drawn: &DrawnScene,
    layout: &Rc<RingLayout>,
) -> Html {
    let model = runtime.model();
    let is_read_only = model.embedding == Some(Embedding::ReadOnly);
    let asking = layout.people.iter().find_map(|person| Some((person.area, person.request?)));
    html! {
        <>
            { drawn.svg() }
            if !is_read_only {
                <Ground layout={layout.clone()} drawn={drawn.clone()} />
            }
            { node_buttons(runtime, drawn, layout) }
            if !layout.group_buttons.is_empty() {
                <div>{ for layout.group_buttons.iter().map(|(group, area)| group_button(*group, Some(drawn.anchor_style(*area)))) }</div>
                <div>{ runtime.render(Chunk::GroupPickers, &model) }</div>
            }
            if let Some((area, request)) = asking.filter(|_| model.embedding.is_none()) {
                <button type="button" class="over handle" style={drawn.style_over(area)}
                    aria-label={text!("Explain the answer")} title={text!("Why?")}
                    onclick={runtime.send_callback(Message::Explain(request))} />
            }
            <FlyingMessages {source} drawn={drawn.clone()} playing={model.playing} {is_read_only} />
        </>
    }
}

/// Renders a button over each node of a ring.
pub(crate) fn node_buttons(runtime: &Runtime, drawn: &DrawnScene, layout: &RingLayout) -> Html {
    let model = runtime.model();
    let is_read_only = model.embedding == Some(Embedding::ReadOnly);
    // The scene can be one snapshot behind the model.
    let state_of = |node: NodeId| model.snapshot.frame.nodes.get(node.index());
    let node_button = |placed: &PlacedNode| {
        let node = placed.node;
        let shows_replicas = !model.selection.hides(Detail::Walk);
        let name = describe_node(&model.snapshot.frame, state_of(node)?, shows_replicas);
        Some(html! {
            <NodeButton key={node.0} {node} {name} style={drawn.style_over(placed.disc.bounds())}
                is_selected={model.selection.nodes.contains(&node)} {is_read_only} />
        })
    };
    let by_number = model.snapshot.members.iter().filter_map(|node| layout.node(*node));
    html! { <div>{ for by_number.filter_map(node_button) }</div> }
}

#[derive(PartialEq, Properties)]
struct NodeButtonProps {
    node: NodeId,
    name: String,
    style: String,
    is_selected: bool,
    is_read_only: bool,
    #[prop_or_default]
    is_bar: bool,
}

/// The invisible button that covers a node. A click opens the node's panel. With Shift, it selects the node
/// for the next partition instead.
#[component]
fn NodeButton(props: &NodeButtonProps) -> Html {
    let runtime = use_runtime();
    let node = props.node;
    let onclick = move |event: MouseEvent| {
        if event.shift_key() {
            runtime.send(SelectionMessage::ToggleNode(node));
        } else {
            runtime.send(SelectionMessage::InspectNode(node));
        }
    };
    html! {
        <button type="button" class={classes!("over", "handle", props.is_bar.then_some("is-name"))} style={props.style.clone()} disabled={props.is_read_only} {onclick}
            aria-label={props.name.clone()} aria-pressed={props.is_selected.to_string()} />
    }
}

//! The panel of a node.

use std::rc::Rc;

use ringside_lab::panels::inspector::KeyContents;
use ringside_language::text;
use ringside_viewer::panels::inspector::{NodeAction, NodeControl};
use ringside_viewer::{SelectionMessage, Snapshot, ViewModel, format};
use yew::prelude::*;

use super::{STYLES, key_row};
use crate::browser::styles;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{Panel, client_text};

/// Renders the node's actions, which come first so that they never move, and then its state and its disk.
pub(crate) fn node_panel(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let Some(card) = &model.snapshot.node else { return Html::default() };
    let row = |contents: &KeyContents, note: Option<String>| {
        let onclick = runtime.send_callback(SelectionMessage::SetKey(contents.key.clone()));
        let head = html! {
            <>
                <button type="button" class="link" title={text!("Select this key")} {onclick}>{ client_text(&contents.key) }</button>
                { " " }{ note }
            </>
        };
        key_row(head, contents, model.selection.shown_key())
    };
    let disk = &card.contents;
    html! {
        <Panel name="node" title={text!("Node {node}", node = card.node)}>
            <NodeActions snapshot={model.snapshot.clone()} />
            if let Some(note) = card.note { <p class="sentence">{ note }</p> }
            <p class="node-facts">{ format::capitalised(&card.facts.join(" · ")) }</p>
            <table class="contents" aria-label={text!("Keys")}>
                <tbody>
                    { for disk.hints.iter().map(|(replica, contents)| row(contents, Some(text!("hint for {replica}")))) }
                    { for disk.keys.iter().map(|contents| row(contents, None)) }
                </tbody>
            </table>
            if disk.unlisted_count > 0 {
                <p class="sentence">{ text!("+{more} more", more = format::thousands(disk.unlisted_count)) }</p>
            }
        </Panel>
    }
}

#[derive(PartialEq, Properties)]
struct NodeActionsProps {
    snapshot: Rc<Snapshot>,
}

/// A button for each action. An action with a list shows its choices below its row.
#[component]
fn NodeActions(NodeActionsProps { snapshot }: &NodeActionsProps) -> Html {
    let runtime = use_runtime();
    let open_list = use_state(|| None);
    let actions = snapshot.node.as_ref().map_or(&[][..], |card| &card.actions);
    let button = |action: &NodeAction| {
        let label = action.label;
        let mut pressed = None;
        let mut expanded = None;
        let onclick = match &action.control {
            NodeControl::Button(message) => runtime.send_callback(message.clone()),
            NodeControl::Toggle(message, is_pressed) => {
                pressed = Some(is_pressed.to_string());
                runtime.send_callback(message.clone())
            }
            NodeControl::List(_) => {
                let is_open = *open_list == Some(label);
                expanded = Some(is_open.to_string());
                open_list.setter().to_callback().reform(move |_| (!is_open).then_some(label))
            }
        };
        html! {
            <button type="button" title={action.effect} disabled={!action.is_enabled} aria-pressed={pressed}
                aria-expanded={expanded} {onclick}>{ label }</button>
        }
    };
    html! {
        <>
            for group in actions.chunk_by(|one, other| one.group == other.group) {
                <div class="actions has-name"><small>{ group[0].group }</small>{ for group.iter().map(&button) }</div>
                if let Some(NodeAction { label, control: NodeControl::List(choices), .. }) =
                    group.iter().find(|action| *open_list == Some(action.label))
                {
                    <div class="actions is-list" role="group" aria-label={*label}>
                        { for choices.iter().map(|(name, message)| html! {
                            <button type="button" onclick={runtime.send_callback(message.clone())}>{ format::capitalised(name) }</button>
                        }) }
                    </div>
                }
            }
        </>
    }
}

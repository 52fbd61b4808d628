//! A word in a picture that opens a card with a few choices.

use ringside_lab::frame::NodeGroup;
use ringside_language::text;
use ringside_viewer::state::group_action::GroupAction;
use ringside_viewer::{Message, ViewModel};
use yew::prelude::*;

use crate::browser::styles;
use crate::runtime::Runtime;

const STYLES: &str = include_str!("../../../static/styles/picker.css");

/// Renders a button that opens a card with choices. The choice that is in force, `label`, is disabled.
pub(crate) fn picker(
    runtime: &Runtime,
    id: &str,
    label: &str,
    prompt: &str,
    choices: Vec<(String, Message)>,
) -> Html {
    let buttons = choices
        .into_iter()
        .map(|(text, message)| choice(runtime, id, &text, message, text != label));
    let content = html! { <><p>{ prompt }</p>{ for buttons }</> };
    html! {
        <>
            <button type="button" class="link picker-button" popovertarget={id.to_owned()}>{ label }</button>
            { card(id, prompt, content) }
        </>
    }
}

/// Renders the button that opens one of the [`group_pickers`]. With a `style`, it lies invisibly over a name in a scene.
pub(crate) fn group_button(group: NodeGroup, style: Option<String>) -> Html {
    let class = if style.is_some() { "over handle is-name" } else { "link picker-button" };
    let text = style.is_none().then(|| group.title());
    html! {
        <button type="button" {class} {style} popovertarget={card_id(group)} aria-haspopup="dialog"
            aria-label={group.title()}>{ text }</button>
    }
}

/// Renders a card of faults for each data centre, or else for each zone. The card of a centre also has its zones.
pub(crate) fn group_pickers(runtime: &Runtime, model: &ViewModel) -> Html {
    let frame = &model.snapshot.frame;
    let section = |id: &str, group: NodeGroup| {
        let prompt = text!("All nodes of {zone}:", zone = group.name());
        let buttons = GroupAction::ALL.map(|action| {
            let is_enabled = !action.commands(frame, group).is_empty();
            choice(runtime, id, action.label(), Message::ActOnGroup(group, action), is_enabled)
        });
        html! { <div role="group" aria-label={group.name()}><p>{ prompt }</p>{ for buttons }</div> }
    };
    let groups = frame.groups();
    groups
        .chunk_by(|one, other| one.centre.is_some() && one.centre == other.centre)
        .map(|groups| {
            let id = card_id(groups[0]);
            card(&id, &groups[0].title(), groups.iter().map(|group| section(&id, *group)).collect())
        })
        .collect()
}

fn card_id(group: NodeGroup) -> String {
    format!("group-{}", group.number())
}

fn card(id: &str, name: &str, content: Html) -> Html {
    styles::add(STYLES);
    // Escape closes the card, and must not leave the view as well.
    let onkeydown = |event: KeyboardEvent| event.stop_propagation();
    html! {
        <dialog id={id.to_owned()} popover="auto" class="card picker" aria-label={name.to_owned()} {onkeydown}>{ content }</dialog>
    }
}

/// Renders a button that sends a message, and closes the card with this `id`.
fn choice(runtime: &Runtime, id: &str, text: &str, message: Message, is_enabled: bool) -> Html {
    html! {
        <button type="button" disabled={!is_enabled} onclick={runtime.send_callback(message)}
            popovertarget={id.to_owned()} popovertargetaction="hide">{ text }</button>
    }
}

//! A word in a chart that opens a few choices.

use ringside_viewer::Message;
use yew::prelude::*;

use crate::runtime::Runtime;

/// Renders a button that opens a card with choices. Each choice sends its messages, and is disabled if it has none.
pub(super) fn picker(
    runtime: &Runtime,
    id: &str,
    label: &str,
    prompt: &str,
    choices: Vec<(String, Vec<Message>)>,
) -> Html {
    let choice = |(text, messages): (String, Vec<Message>)| {
        let disabled = messages.is_empty();
        let runtime = runtime.clone();
        let onclick = move |_| messages.iter().for_each(|message| runtime.send(message.clone()));
        html! { <button type="button" {disabled} {onclick} popovertarget={id.to_owned()} popovertargetaction="hide">{ text }</button> }
    };
    // Escape closes the card, and must not leave the view as well.
    let onkeydown = |event: KeyboardEvent| event.stop_propagation();
    html! {
        <>
            <button type="button" class="link picker-button" popovertarget={id.to_owned()}>{ label }</button>
            <dialog id={id.to_owned()} popover="auto" class="card picker" aria-label={prompt.to_owned()} {onkeydown}>
                <p>{ prompt }</p>
                { for choices.into_iter().map(choice) }
            </dialog>
        </>
    }
}

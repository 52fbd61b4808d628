//! The card of a message.

use ringside_language::text;
use ringside_viewer::state::selection::MenuSubject;
use ringside_viewer::{SelectionMessage, ViewModel};
use yew::prelude::*;

use super::{STYLES, key_row};
use crate::browser::styles;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{Icon, client_text, icon, use_focus_inside};

pub(crate) fn message_card(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let (Some(card), Some(MenuSubject::Held(id) | MenuSubject::Arrow(id))) =
        (&model.snapshot.message, model.selection.menu)
    else {
        return Html::default();
    };
    let rows = card.contents.keys.iter().map(|contents| {
        let head = html! { <>{ text!("Key") }{ " " }{ client_text(&contents.key) }</> };
        key_row(head, contents, model.selection.shown_key())
    });
    let buttons = card.actions.iter().map(|(label, message)| {
        html! { <button type="button" onclick={runtime.send_callback(message.clone())}>{ *label }</button> }
    });
    html! {
        <Popup subject={id.0} title={card.title.clone()}>
            <table class="contents"><tbody>{ for rows }</tbody></table>
            <p>{ &card.contents.remark }{ " " }{ &card.fate }</p>
            <div class="actions">{ for buttons }</div>
        </Popup>
    }
}

#[derive(PartialEq, Properties)]
struct PopupProps {
    /// The number of the message. The card takes the focus whenever this number changes.
    subject: u64,
    title: String,
    children: Html,
}

/// A card over the picture. Its cross or Escape closes it.
#[component]
fn Popup(PopupProps { subject, title, children }: &PopupProps) -> Html {
    let close = use_runtime().send_callback(SelectionMessage::CloseMenu);
    let (card, onkeydown) = use_focus_inside(*subject, close.clone());
    html! {
        <div ref={card} class="message-card" tabindex="-1" role="group" aria-label={title.clone()} {onkeydown}>
            <b>{ title }</b>
            { children.clone() }
            <button type="button" class="icon-button panel-close" aria-label={text!("Close")}
                onclick={close.reform(|_| ())}>{ icon(Icon::Close) }</button>
        </div>
    }
}

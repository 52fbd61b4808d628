//! The short form for client requests: a value, put and get.

use crate::components::widgets::draw;
use ringside_language::text;
use yew::prelude::*;

use super::key_form::LONGEST_VALUE;
use super::text_field::TextField;
use crate::engine::use_run;
use crate::state::Action;
use crate::state::request_form::{RequestForm, Verb};

/// The contents of the form.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The key, the value, the coordinator and the expiry time.
    pub(crate) form: RequestForm,
    /// Whether a request lets time run, if it stands still.
    pub(crate) starts_time: bool,
}

/// A value, and the buttons that put it and get the key. The key and the coordinator are those of the long form.
#[component]
pub(crate) fn ShortForm(props: &Props) -> Html {
    let engine = use_run();
    let form = &props.form;
    let send = |verb: Verb| {
        let (engine, form, starts_time) = (engine.clone(), form.clone(), props.starts_time);
        move || {
            form.command(verb).into_iter().for_each(|command| engine.act(command));
            if starts_time {
                engine.dispatch(Action::Play(true));
            }
        }
    };
    let on_submit = {
        let put = send(Verb::Put);
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            put();
        })
    };
    let on_get = {
        let get = send(Verb::Get);
        Callback::from(move |_: MouseEvent| get())
    };
    let on_text = use_callback(engine.clone(), |text, engine| {
        engine.dispatch(Action::SetValue(text));
    });
    let no_key = form.key.is_empty();
    html! {
        <section class="short-form" aria-labelledby="short-form-heading">
            <h2 id="short-form-heading" class="visually-hidden">{ text!("Ask the store") }</h2>
            <form onsubmit={on_submit} autocomplete="off">
                { draw!(TextField { label: text!("Value"), text: form.value.clone(), most: LONGEST_VALUE,
                    placeholder: text!("empty"), on_text }) }
                <button type="submit" class="primary" disabled={no_key} title={text!("Put (P)")}
                    aria-keyshortcuts="Alt+P P">
                    { text!("Put") }
                </button>
                <button type="button" disabled={no_key} title={text!("Get (E)")} aria-keyshortcuts="Alt+E E"
                    onclick={on_get}>
                    { text!("Get") }
                </button>
            </form>
            if let Some(node) = form.through {
                <p class="short-through">{ text!("through {node}") }</p>
            }
        </section>
    }
}

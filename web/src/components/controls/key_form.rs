//! The form in which the user sets the key, the value and the options of a client request, and sends a write or a
//! delete.

use ringside_lab::frame::ClientReads;
use ringside_lab::{Duration, NodeId, Person};
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use ringside_viewer::{FormMessage, Message, SelectionMessage, format};
use yew::prelude::*;

use super::text_field::TextField;
use super::writer::Writer;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Choice, Panel, Select, client_text};
use crate::runtime::{Runtime, use_runtime};

/// The props of `KeyForm`.
#[derive(PartialEq, Properties)]
pub(crate) struct KeyFormProps {
    /// The number of nodes, all of which are offered as coordinators.
    pub(crate) node_count: usize,
    /// The current values of the form's fields.
    pub(crate) form: RequestForm,
    /// The key that the user had selected before selecting an operation on another key. A button goes back to it.
    pub(crate) previous_key: Option<String>,
    /// The client that will send the next write, and the versions of the key that this client has read. The write
    /// replaces those versions.
    #[prop_or_default]
    pub(crate) client_reads: Option<ClientReads>,
    /// The store's default time to live (TTL), or `None` if values never expire by default.
    pub(crate) default_ttl: Option<Duration>,
}

/// The option value that lets the app choose the coordinator.
const AUTOMATIC_OPTION: &str = "";

/// The option values for the two people who can send a request.
const FIRST_PERSON_OPTION: &str = "you";
const SECOND_PERSON_OPTION: &str = "other";

/// The option value that uses the store's default TTL.
const DEFAULT_TTL_OPTION: &str = "0";

/// The TTLs to choose from, in seconds.
const TTL_CHOICES_S: [u64; 7] = [1, 2, 5, 10, 30, 60, 3_600];

/// The maximum numbers of characters in a key and in a value, so that both fit on the screen.
const MAX_KEY_LENGTH: usize = 64;
const MAX_VALUE_LENGTH: usize = 200;

/// A form with a key, a value, a TTL, a coordinator and a delete button. Pressing Enter writes the value.
#[component]
pub(crate) fn KeyForm(props: &KeyFormProps) -> Html {
    let runtime = use_runtime();
    let RequestForm { key, value, .. } = &props.form;
    let request_sender = |verb: Verb| {
        let runtime = runtime.clone();
        move || runtime.send(Message::Request(verb))
    };
    let send_on_click = |verb: Verb| {
        let send = request_sender(verb);
        Callback::from(move |_: MouseEvent| send())
    };
    let on_submit = {
        let send_write = request_sender(Verb::Put);
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            send_write();
        })
    };
    let is_key_empty = key.is_empty();
    html! {
        <Panel name="key-form" title={SidePanel::Request.title()}>
            <form onsubmit={on_submit} autocomplete="off">
                <div class="key-field">
                    <TextField label={text!("Key")} term={Term::SelectedKey} text={key.clone()}
                        max_length={MAX_KEY_LENGTH} placeholder={text!("a key")} on_text={on_text_input(&runtime, SelectionMessage::SetKey)} />
                    if let Some(previous_key) = &props.previous_key {
                        { previous_key_button(&runtime, previous_key) }
                    }
                </div>
                if runtime.allows(&Message::Request(Verb::Put)) {
                    // A mark is the coloured shape that represents this value in the views.
                    <TextField label={text!("Value")} shows_mark=true text={value.clone()} max_length={MAX_VALUE_LENGTH}
                        placeholder={text!("empty")} on_text={on_text_input(&runtime, FormMessage::SetValue)} />
                    // `data_type` is set only for counters and sets. The form offers no TTL for such keys.
                    if props.form.data_type.is_none() {
                        { ttl_select(&runtime, props) }
                    }
                }
                <div class="verbs">
                    { coordinator_select(&runtime, props) }
                    // This hidden button makes Enter work: a browser submits a form with several fields only if the
                    // form has a submit button.
                    <button type="submit" hidden=true />
                    <button type="button" disabled={is_key_empty} hidden={!runtime.allows(&Message::Request(Verb::Delete))}
                        onclick={send_on_click(Verb::Delete)}>
                        { props.form.label(Verb::Delete) }
                    </button>
                </div>
                <div class="asker">
                    { person_select(&runtime, props) }
                    // The `Writer` component shows which versions the next write will replace.
                    <Writer client_reads={props.client_reads.clone()} />
                </div>
            </form>
        </Panel>
    }
}

/// Renders the button that goes back to the previously selected key.
fn previous_key_button(runtime: &Runtime, key: &str) -> Html {
    let on_click = {
        let key = key.to_owned();
        runtime.send_callback(SelectionMessage::SetKey(key.clone()))
    };
    html! {
        <button type="button" class="quiet key-before" onclick={on_click}
            title={text!("This is the selected operation\u{2019}s key. Select your own key again")}>
            <span class="visually-hidden">{ text!("Back to ") }</span>
            <span aria-hidden="true">{ "\u{21a9}\u{fe0e} " }</span>
            { client_text(key) }
        </button>
    }
}

/// Renders the selector for the person who sends the request.
fn person_select(runtime: &Runtime, props: &KeyFormProps) -> Html {
    let runtime = runtime.clone();
    let on_choose = Callback::from(move |option_value: String| {
        let person =
            if option_value == SECOND_PERSON_OPTION { Person::SECOND } else { Person::FIRST };
        runtime.send(FormMessage::SetPerson(person));
    });
    html! {
        <Select label={text!("As")}
            choices={vec![Choice::new(FIRST_PERSON_OPTION, Person::FIRST.name()), Choice::new(SECOND_PERSON_OPTION, Person::SECOND.name())]}
            value={if props.form.person == Person::SECOND { SECOND_PERSON_OPTION } else { FIRST_PERSON_OPTION }} {on_choose} />
    }
}

/// Renders the selector for the coordinator.
fn coordinator_select(runtime: &Runtime, props: &KeyFormProps) -> Html {
    let runtime = runtime.clone();
    let on_choose = Callback::from(move |option_value: String| {
        // `AUTOMATIC_OPTION` is not a node's name, so it parses to `None`.
        runtime.send(FormMessage::SetCoordinator(option_value.parse().ok()));
    });
    let mut choices = vec![Choice::new(AUTOMATIC_OPTION, text!("Automatic"))];
    choices.extend((0..props.node_count).map(|node| {
        let name = NodeId(node as u16).to_string();
        Choice::new(name.clone(), name)
    }));
    let chosen_value =
        props.form.chosen_coordinator.map_or(AUTOMATIC_OPTION.to_owned(), |node| node.to_string());
    html! {
        <Select label={text!("Through")} term={Term::Through} {choices} value={chosen_value} {on_choose} />
    }
}

/// Renders the selector for the TTL.
fn ttl_select(runtime: &Runtime, props: &KeyFormProps) -> Html {
    let runtime = runtime.clone();
    let on_choose = Callback::from(move |option_value: String| {
        // `DEFAULT_TTL_OPTION` is zero, so it becomes `None`.
        let seconds = option_value.parse().ok().filter(|seconds| *seconds > 0);
        runtime.send(FormMessage::SetTtl(seconds.map(Duration::from_secs)));
    });
    let default = props.default_ttl.map_or(text!("never").to_owned(), format::configured_duration);
    let mut choices = vec![Choice::new(DEFAULT_TTL_OPTION, text!("Default ({default})"))];
    choices.extend(TTL_CHOICES_S.map(|seconds| {
        Choice::new(seconds.to_string(), format::configured_duration(Duration::from_secs(seconds)))
    }));
    let chosen_value = props
        .form
        .ttl
        .map_or(DEFAULT_TTL_OPTION.to_owned(), |ttl| (ttl.as_us() / 1_000_000).to_string());
    html! {
        <Select label={text!("Expires after")} term={Term::Expiry} {choices} value={chosen_value} {on_choose} />
    }
}

/// Returns a callback that wraps a field's text in a message and sends it to the viewer.
fn on_text_input<M: Into<Message> + 'static>(
    runtime: &Runtime,
    to_message: fn(String) -> M,
) -> Callback<String> {
    let runtime = runtime.clone();
    Callback::from(move |text| runtime.send(to_message(text)))
}

//! The card with the key, the value, Write, Read and Delete.

use ringside_lab::crdt::DataType;
use ringside_lab::{Person, RequestId};
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use ringside_viewer::{FormMessage, LayoutMessage, Message, SelectionMessage, ViewModel};
use yew::prelude::*;

use super::text_field::TextField;
use super::traffic_switch;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::client_text;
use crate::widgets::glossary::Term;

/// The maximum numbers of characters in a key and in a value, so that both fit on the screen.
pub(crate) const MAX_KEY_LENGTH: usize = 64;
const MAX_VALUE_LENGTH: usize = 200;

pub(crate) fn requests(model: &ViewModel) -> Html {
    let verbs = [Verb::Put, Verb::Get, Verb::Delete].into_iter();
    let verbs: Vec<Verb> =
        verbs.filter(|verb| model.guide.allows(&Message::Request(*verb))).collect();
    let answer = model.snapshot.ring.answer.as_ref();
    html! {
        <Requests form={model.form.clone()} {verbs} traffic={model.traffic()} side_count={model.snapshot.sides.len()}
            previous_key={model.selection.previous_key.clone()}
            shown_request={answer.map(|answer| answer.request)} is_waiting={answer.is_some_and(|answer| answer.is_waiting)} />
    }
}

#[derive(PartialEq, Properties)]
struct RequestsProps {
    form: RequestForm,
    /// The operations that are allowed.
    verbs: Vec<Verb>,
    /// Whether traffic is on, or `None` if it has no switch.
    traffic: Option<bool>,
    /// The number of sides of the partition, or zero.
    side_count: usize,
    /// The key that the user had selected before she selected an operation on another key.
    previous_key: Option<String>,
    /// The request that "Why?" explains.
    shown_request: Option<RequestId>,
    /// Whether that request still waits for its answer.
    is_waiting: bool,
}

/// The fields and the buttons. During a partition, the people on the other sides have buttons too.
#[component]
fn Requests(props: &RequestsProps) -> Html {
    let runtime = use_runtime();
    let form = &props.form;
    let button = |verb: &Verb| {
        let label = form.label(*verb);
        let key = match verb {
            Verb::Put => Some('P'),
            Verb::Get => Some('E'),
            Verb::Delete => None,
        };
        html! {
            <button type="button" class={key.map(|_| "bold")} disabled={form.key.is_empty()}
                title={key.map(|key| format!("{label} ({key})"))} aria-keyshortcuts={key.map(|key| format!("Alt+{key} {key}"))}
                onclick={runtime.send_callback(Message::Request(*verb))}>{ label }</button>
        }
    };
    let unusual = [
        (form.person != Person::FIRST).then(|| text!("as {who}", who = form.person.name())),
        form.chosen_coordinator.map(|node| text!("through {node}")),
    ];
    let unusual: Vec<String> = unusual.into_iter().flatten().collect();
    let others =
        Person::PLAYED.into_iter().take(props.side_count).filter(|person| *person != form.person);
    html! {
        <section class="card requests" aria-label={text!("Your requests")}>
            { fields(&runtime, props) }
            <div class="sends">
                { for props.verbs.iter().map(button) }
                <button type="button" class="link why" title={props.is_waiting.then(|| text!("Explain what the request waits for"))}
                    disabled={props.shown_request.is_none()}
                    onclick={props.shown_request.map(|request| runtime.send_callback(Message::Explain(request)))}>{ text!("Why?") }</button>
            </div>
            <div class="requests-below">
                <>{ for others.map(|person| other_side(&runtime, props, person)) }</>
                { props.previous_key.as_deref().map(|key| previous_key_button(&runtime, key)) }
                if !unusual.is_empty() {
                    <small>{ unusual.join(" · ") }</small>
                }
            </div>
            { traffic_switch(&runtime, props.traffic) }
        </section>
    }
}

/// Renders the key, the value, and the button that opens the other options. Enter in the value's field writes the value.
fn fields(runtime: &Runtime, RequestsProps { form, verbs, .. }: &RequestsProps) -> Html {
    let on_text = |to_message: fn(String) -> Message| {
        let runtime = runtime.clone();
        Callback::from(move |text| runtime.send(to_message(text)))
    };
    let onsubmit = runtime
        .send_callback(Message::Request(Verb::Put))
        .reform(|event: SubmitEvent| event.prevent_default());
    let options = SidePanel::Request;
    html! {
        <div class="request-fields">
            <TextField label={text!("Key")} term={Term::SelectedKey} text={form.key.clone()} max_length={MAX_KEY_LENGTH}
                placeholder={text!("a key")} on_text={on_text(|key| SelectionMessage::SetKey(key).into())} />
            if verbs.contains(&Verb::Put) && form.data_type != Some(DataType::Counter) {
                <form {onsubmit}>
                    <TextField label={text!("Value")} shows_mark=true text={form.value.clone()} max_length={MAX_VALUE_LENGTH}
                        placeholder={text!("empty")} on_text={on_text(|value| FormMessage::SetValue(value).into())} />
                </form>
            }
            <button type="button" aria-label={options.title()} title={options.title()}
                onclick={runtime.send_callback(LayoutMessage::ShowPanel(Some(options)))}>{ "…" }</button>
        </div>
    }
}

/// Renders Write and Read for a person on another side of the partition.
fn other_side(runtime: &Runtime, props: &RequestsProps, person: Person) -> Html {
    let form = &props.form;
    let button = |verb: &Verb| {
        let label = form.label(*verb);
        let name = match verb {
            _ if props.side_count > 2 => {
                format!("{label} {}", text!("as {who}", who = person.name()))
            }
            Verb::Get => text!("Read on the other side").to_owned(),
            _ if form.data_type.is_some() => text!("{update} on the other side", update = label),
            _ => text!("Write on the other side").to_owned(),
        };
        let has_room = props.side_count == 2 && *verb == Verb::Put;
        html! {
            <button type="button" disabled={form.key.is_empty()} aria-label={name.clone()}
                onclick={runtime.send_callback(Message::RequestAs(person, *verb))}>{ if has_room { &name } else { label } }</button>
        }
    };
    html! {
        <div class="sends across" role="group" aria-label={person.name()}>
            <b aria-hidden="true">{ person.name() }</b>
            { for props.verbs.iter().filter(|verb| **verb != Verb::Delete).map(button) }
        </div>
    }
}

/// Renders the button that goes back to the previously selected key.
fn previous_key_button(runtime: &Runtime, key: &str) -> Html {
    html! {
        <button type="button" class="quiet key-before" onclick={runtime.send_callback(SelectionMessage::SetKey(key.to_owned()))}
            title={text!("This is the selected operation’s key. Select your own key again")}>
            <span class="visually-hidden">{ text!("Back to ") }</span>
            <span aria-hidden="true">{ "↩\u{fe0e} " }</span>
            { client_text(key) }
        </button>
    }
}

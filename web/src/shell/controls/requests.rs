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
    let controls = RequestControls::new(model);
    html! { <Requests ..controls /> }
}

/// What the fields and the buttons of a request show.
#[derive(PartialEq, Properties)]
pub(crate) struct RequestControls {
    form: RequestForm,
    /// The operations that are allowed.
    verbs: Vec<Verb>,
    /// Whether traffic is on, or `None` if it has no switch.
    traffic: Option<bool>,
    /// The number of sides of the partition, or zero.
    side_count: usize,
    /// The key that the user had selected before they selected an operation on another key.
    previous_key: Option<String>,
    /// The request that "Why?" explains.
    shown_request: Option<RequestId>,
    /// Whether that request still waits for its answer.
    is_waiting: bool,
}

/// The fields and the buttons. During a partition, the people on the other sides have buttons too.
#[component]
fn Requests(props: &RequestControls) -> Html {
    let runtime = use_runtime();
    let other_side = |person: Person| {
        html! {
            <div class="sends across" role="group" aria-label={person.name()}>
                <b aria-hidden="true">{ person.name() }</b>
                { for [Verb::Put, Verb::Get].into_iter().filter_map(|verb| props.button_as(&runtime, person, verb, props.side_count == 2 && verb == Verb::Put)) }
            </div>
        }
    };
    html! {
        <section class="card requests" aria-label={text!("Your requests")}>
            { props.fields(&runtime) }
            <div class="sends">
                { for [Verb::Put, Verb::Get, Verb::Delete].into_iter().filter_map(|verb| props.button(&runtime, verb)) }
                { props.why_button(&runtime) }
            </div>
            <div class="requests-below">
                <>{ for props.others().map(other_side) }</>
                { props.remarks(&runtime) }
            </div>
            { traffic_switch(&runtime, props.traffic) }
        </section>
    }
}

impl RequestControls {
    pub(crate) fn new(model: &ViewModel) -> Self {
        let verbs = [Verb::Put, Verb::Get, Verb::Delete].into_iter();
        let answer = model.snapshot.ring.answer.as_ref();
        Self {
            form: model.form.clone(),
            verbs: verbs.filter(|verb| model.guide.allows(&Message::Request(*verb))).collect(),
            traffic: model.traffic(),
            side_count: model.snapshot.sides.len(),
            previous_key: model.selection.previous_key.clone(),
            shown_request: answer.map(|answer| answer.request),
            is_waiting: answer.is_some_and(|answer| answer.is_waiting),
        }
    }

    /// Lists the people on the other sides of the partition.
    pub(crate) fn others(&self) -> impl Iterator<Item = Person> {
        Person::PLAYED
            .into_iter()
            .take(self.side_count)
            .filter(|person| *person != self.form.person)
    }

    /// Renders Write, Read or Delete, if that is allowed.
    pub(crate) fn button(&self, runtime: &Runtime, verb: Verb) -> Option<Html> {
        let label = self.form.label(verb);
        let key = match verb {
            Verb::Put => Some('P'),
            Verb::Get => Some('E'),
            Verb::Delete => None,
        };
        self.verbs.contains(&verb).then(|| html! {
            <button type="button" class={key.map(|_| "bold")} disabled={self.form.key.is_empty()}
                data-deletes={key.is_none().then_some("")} title={key.map(|key| format!("{label} ({key})"))}
                aria-keyshortcuts={key.map(|key| format!("Alt+{key} {key}"))}
                onclick={runtime.send_callback(Message::Request(verb))}>{ label }</button>
        })
    }

    /// Renders Write or Read for a person on another side of the partition. Without room, only its name says who that is.
    pub(crate) fn button_as(
        &self,
        runtime: &Runtime,
        person: Person,
        verb: Verb,
        has_room: bool,
    ) -> Option<Html> {
        let label = self.form.label(verb);
        let name = match verb {
            _ if self.side_count > 2 => {
                format!("{label} {}", text!("as {who}", who = person.name()))
            }
            Verb::Get => text!("Read on the other side").to_owned(),
            _ if self.form.data_type.is_some() => {
                text!("{update} on the other side", update = label)
            }
            _ => text!("Write on the other side").to_owned(),
        };
        self.verbs.contains(&verb).then(|| html! {
            <button type="button" disabled={self.form.key.is_empty()} aria-label={name.clone()}
                onclick={runtime.send_callback(Message::RequestAs(person, verb))}>{ if has_room { &name } else { label } }</button>
        })
    }

    pub(crate) fn why_button(&self, runtime: &Runtime) -> Html {
        html! {
            <button type="button" class="link why" title={self.is_waiting.then(|| text!("Explain what the request waits for"))}
                disabled={self.shown_request.is_none()}
                onclick={self.shown_request.map(|request| runtime.send_callback(Message::Explain(request)))}>{ text!("Why?") }</button>
        }
    }

    /// Renders the way back to the user's own key, and names an unusual person or coordinator.
    pub(crate) fn remarks(&self, runtime: &Runtime) -> Html {
        let form = &self.form;
        let unusual = [
            (form.person != Person::FIRST).then(|| text!("as {who}", who = form.person.name())),
            form.chosen_coordinator.map(|node| text!("through {node}")),
        ];
        let unusual: Vec<String> = unusual.into_iter().flatten().collect();
        html! {
            <>
                { self.previous_key.as_deref().map(|key| previous_key_button(runtime, key)) }
                if !unusual.is_empty() {
                    <small>{ unusual.join(" · ") }</small>
                }
            </>
        }
    }

    /// Renders the key, the value, and the button that opens the other options. Enter in the value's field writes the value.
    pub(crate) fn fields(&self, runtime: &Runtime) -> Html {
        let Self { form, verbs, .. } = self;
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
                    onclick={runtime.callback(move |runtime| runtime.send(LayoutMessage::ShowPanel((runtime.model().layout.panel != Some(options)).then_some(options))))}>{ "…" }</button>
            </div>
        }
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

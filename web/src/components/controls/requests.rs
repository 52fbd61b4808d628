//! The card with Write, Read and the answer.

use ringside_lab::Person;
use ringside_lab::crdt::DataType;
use ringside_lab::ring::AnswerFrame;
use ringside_lab::story::opening::PROPOSED_VALUES;
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{FormMessage, LayoutMessage, Message, ViewModel, format};
use yew::prelude::*;

use crate::components::widgets::{value_mark, value_text};
use crate::runtime::Runtime;

/// Renders three values, a way to others, Write and Read, and below them the answer in a room of fixed height. During a
/// partition, Ben's buttons take a part of that room.
pub(crate) fn requests(runtime: &Runtime, model: &ViewModel) -> Html {
    let form = &model.form;
    let is_partitioned = !model.snapshot.sides.is_empty();
    let pick = |value: &str| {
        html! {
            <button type="button" aria-label={value.to_owned()} title={value.to_owned()} aria-pressed={(form.value == value).to_string()}
                onclick={runtime.send_callback(FormMessage::ProposeValue(value.to_owned()))}>{ value_mark(value) }</button>
        }
    };
    let send = |verb, key: Option<char>| {
        if !runtime.allows(&Message::Request(verb)) {
            return Html::default();
        }
        let label = form.label(verb);
        html! {
            <button type="button" class="primary" disabled={form.key.is_empty()}
                title={key.map(|key| format!("{label} ({key})"))} aria-keyshortcuts={key.map(|key| format!("Alt+{key} {key}"))}
                onclick={runtime.send_callback(Message::Request(verb))}>{ label }</button>
        }
    };
    let can_write = runtime.allows(&Message::Request(Verb::Put));
    let is_counter = form.data_type == Some(DataType::Counter);
    let unusual = [
        (can_write && !is_counter && !PROPOSED_VALUES.contains(&form.value.as_str()))
            .then(|| format::client_text(&form.value)),
        (form.person == Person::SECOND).then(|| text!("as {who}", who = Person::SECOND.name())),
        form.chosen_coordinator.map(|node| text!("through {node}")),
    ];
    let unusual: Vec<String> = unusual.into_iter().flatten().collect();
    let more = SidePanel::Request;
    html! {
        <section class="card requests" aria-label={text!("Your requests")}>
            <div class="requests-row">
                <span class="picks">
                    if can_write {
                        { for form.suggested_values().into_iter().map(pick) }
                    }
                    <button type="button" aria-label={can_write.then(|| more.title())} title={more.title()}
                        onclick={runtime.send_callback(LayoutMessage::ShowPanel(Some(more)))}>
                        if !can_write {
                            { text!("Key") }{ ": " }{ &form.key }{ " " }
                        }
                        { "\u{2026}" }
                    </button>
                </span>
                <span class="sends">
                    { send(Verb::Put, Some('P')) }
                    if form.data_type.is_some() {
                        { send(Verb::Delete, None) }
                    }
                    { send(Verb::Get, Some('E')) }
                </span>
            </div>
            <div class={classes!("requests-below", is_partitioned.then_some("is-partitioned"))}>
                <small class="requests-next">{ unusual.join(" \u{b7} ") }</small>
                if is_partitioned {
                    { across(runtime, form) }
                }
                <div class="answer">
                    if let Some(answer) = &model.snapshot.ring.answer {
                        { answered(runtime, answer) }
                    } else if !is_partitioned && can_write {
                        <strong>{ text!("Try it yourself.") }</strong>
                        <small>{ text!("Write a value, or read the one that is there.") }</small>
                    }
                </div>
            </div>
        </section>
    }
}

/// Renders the buttons of Ben, who is on the other side of the partition.
fn across(runtime: &Runtime, form: &RequestForm) -> Html {
    let disabled = form.key.is_empty();
    html! {
        <div class="sends across" role="group" aria-label={Person::SECOND.name()}>
            <b aria-hidden="true">{ Person::SECOND.name() }</b>
            <button type="button" {disabled} hidden={!runtime.allows(&Message::Request(Verb::Put))}
                onclick={runtime.send_callback(Message::RequestAcrossPartition(Verb::Put))}>
                if form.data_type.is_some() {
                    { text!("{update} on the other side", update = form.label(Verb::Put)) }
                } else {
                    { text!("Write on the other side") }
                }
            </button>
            <button type="button" {disabled} aria-label={text!("Read on the other side")}
                onclick={runtime.send_callback(Message::RequestAcrossPartition(Verb::Get))}>{ text!("Read" in "button") }</button>
        </div>
    }
}

fn answered(runtime: &Runtime, answer: &AnswerFrame) -> Html {
    let request = answer.request;
    let value = |value: &Option<String>| {
        html! {
            <>{ " " }{ value.as_deref().map_or_else(|| text!("the delete").into(), value_text) }</>
        }
    };
    let count = answer.values.as_ref().map(Vec::len);
    html! {
        <>
            <strong>
                { format::capitalised(answer.outcome_text.as_deref().unwrap_or(text!("On its way \u{2026}"))) }
                { for answer.values.iter().flatten().map(value) }
                if count == Some(0) { { " " }{ text!("nothing") } }
            </strong>
            <small>{ &answer.detail }</small>
            <button type="button" class="link" onclick={runtime.send_callback(Message::Explain(request))}>
                { text!("Why?") }
            </button>
            if count > Some(1) {
                <button type="button" class="link" onclick={runtime.send_callback(LayoutMessage::ShowView(ViewKind::Versions))}>
                    { text!("Keep one, or merge them") }
                </button>
            }
        </>
    }
}

//! The options of the next request: its person, its coordinator and its time to live.

use ringside_lab::Settings;
use ringside_lab::frame::ClientReads;
use ringside_lab::{Duration, NodeId, Person};
use ringside_language::text;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use ringside_viewer::{FormMessage, Message, format};
use yew::prelude::*;

use super::writer::Writer;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::glossary::Term;
use crate::widgets::{Choice, Panel, Select};

/// The props of `RequestOptions`.
#[derive(PartialEq, Properties)]
pub(crate) struct RequestOptionsProps {
    /// The number of nodes, all of which are offered as coordinators.
    pub(crate) node_count: usize,
    /// The current values of the form's fields.
    pub(crate) form: RequestForm,
    /// The client that will send the next write, and the versions of the key that this client has read. The write
    /// replaces those versions.
    #[prop_or_default]
    pub(crate) client_reads: Option<ClientReads>,
    /// The store's settings, which have the default time to live (TTL) and the rule for versions.
    pub(crate) settings: Settings,
}

/// The option value that lets the app choose the coordinator.
const AUTOMATIC_OPTION: &str = "";

/// The option value that uses the store's default TTL.
const DEFAULT_TTL_OPTION: &str = "0";

/// The TTLs to choose from, in seconds.
const TTL_CHOICES_S: [u64; 7] = [1, 2, 5, 10, 30, 60, 3_600];

/// The selectors, and the versions that the next write will replace.
#[component]
pub(crate) fn RequestOptions(props: &RequestOptionsProps) -> Html {
    let runtime = use_runtime();
    html! {
        <Panel name="request-options" title={SidePanel::Request.title()}>
            <div class="request-selects">
                { person_select(&runtime, props) }
                { coordinator_select(&runtime, props) }
                // Counters and sets have no TTL.
                if runtime.allows(&Message::Request(Verb::Put)) && props.form.data_type.is_none() {
                    { ttl_select(&runtime, props) }
                }
            </div>
            <Writer client_reads={props.client_reads.clone()} settings={props.settings.clone()} />
        </Panel>
    }
}

/// Renders the selector for the person who sends the request.
fn person_select(runtime: &Runtime, props: &RequestOptionsProps) -> Html {
    let runtime = runtime.clone();
    let on_choose = Callback::from(move |name: String| {
        let person = Person::PLAYED.into_iter().find(|person| person.name() == name);
        runtime.send(FormMessage::SetPerson(person.unwrap_or_default()));
    });
    let choices = Vec::from(Person::PLAYED.map(|person| Choice::new(person.name(), person.name())));
    html! { <Select label={text!("Person")} {choices} value={props.form.person.name()} {on_choose} /> }
}

/// Renders the selector for the coordinator.
fn coordinator_select(runtime: &Runtime, props: &RequestOptionsProps) -> Html {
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
        <Select label={text!("Coordinator")} term={Term::Through} {choices} value={chosen_value} {on_choose} />
    }
}

/// Renders the selector for the TTL.
fn ttl_select(runtime: &Runtime, props: &RequestOptionsProps) -> Html {
    let runtime = runtime.clone();
    let on_choose = Callback::from(move |option_value: String| {
        // `DEFAULT_TTL_OPTION` is zero, so it becomes `None`.
        let seconds = option_value.parse().ok().filter(|seconds| *seconds > 0);
        runtime.send(FormMessage::SetTtl(seconds.map(Duration::from_secs)));
    });
    let default = props
        .settings
        .deletes
        .default_ttl
        .map_or(text!("never").to_owned(), format::configured_duration);
    let mut choices = vec![Choice::new(DEFAULT_TTL_OPTION, text!("Default ({default})"))];
    choices.extend(TTL_CHOICES_S.map(|seconds| {
        Choice::new(seconds.to_string(), format::configured_duration(Duration::from_secs(seconds)))
    }));
    let chosen_value = props
        .form
        .ttl
        .map_or(DEFAULT_TTL_OPTION.to_owned(), |ttl| (ttl.as_us() / 1_000_000).to_string());
    html! {
        <Select label={text!("The value expires after")} term={Term::Expiry} {choices} value={chosen_value} {on_choose} />
    }
}

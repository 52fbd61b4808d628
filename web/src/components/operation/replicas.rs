//! The versions of the selected key on each replica.

use ringside_lab::NodeId;
use ringside_lab::frame::{KeyFrame, ReplicaFrame};
use ringside_language::text;
use ringside_viewer::format;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use yew::prelude::*;

use super::version_list::VersionList;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Explained, Panel};
use crate::runtime::{Runtime, use_runtime};

/// The key that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct ReplicasPanelProps {
    /// The selected key, if there is one.
    pub(crate) key_frame: Option<KeyFrame>,
    /// The contents of the request form.
    pub(crate) form: RequestForm,
}

/// The number of replicas that have buttons of their own. The others are asked by the request form.
const ASKED_HERE: usize = 5;

/// One row per replica of the selected key, in ring order, each with buttons that write and read through it, and whether
/// they all agree.
#[component]
pub(crate) fn ReplicasPanel(props: &ReplicasPanelProps) -> Html {
    let runtime = use_runtime();
    let Some(frame) = &props.key_frame else {
        return html! {
            <Panel name="replicas" title={text!("On the replicas")}>
                <p class="empty">{ text!("Type a key to see its replicas and what each of them holds.") }</p>
            </Panel>
        };
    };
    let (class, word) = if frame.agreed {
        ("verdict is-agreed", text!("all agree"))
    } else {
        ("verdict is-apart", text!("they differ"))
    };
    let row = |(index, replica): (usize, &ReplicaFrame)| {
        html! {
            <tr key={replica.node.0}>
                <td class="replica-rank">
                    <Explained of={Term::PreferenceList}>{ format::ordinal(index + 1) }</Explained>
                </td>
                <th scope="row">{ replica.node.to_string() }</th>
                <td><VersionList versions={replica.versions.clone()} detailed=true /></td>
                <td class="replica-asks">
                    if index < ASKED_HERE { { asks(&runtime, &props.form, replica.node) } }
                </td>
            </tr>
        }
    };
    html! {
        <Panel name="replicas" title={text!("“{key}” on its replicas", key = format::client_text(&frame.key))}
            aside={html! { <span {class} data-term={Term::Agreement.english_name()}>{ word }</span> }}>
            <div class="holdings-room">
            <table class="holdings">
                <caption class="visually-hidden">{ text!("What each replica holds of the selected key") }</caption>
                <colgroup>
                    <col class="rank-column" /><col class="name-column" /><col /><col class="asks-column" />
                </colgroup>
                <tbody>{ for frame.replicas.iter().enumerate().map(row) }</tbody>
            </table>
            </div>
        </Panel>
    }
}

/// Renders the buttons that write the value of the form and read the key, both through one replica.
fn asks(runtime: &Runtime, form: &RequestForm, node: NodeId) -> Html {
    let button = |verb: Verb, word: &'static str| {
        let runtime = runtime.clone();
        let form = RequestForm { through: Some(node), ..form.clone() };
        let on_click = Callback::from(move |_: MouseEvent| {
            form.command(verb).into_iter().for_each(|command| runtime.send(command));
        });
        html! {
            <button type="button" class="quiet" aria-label={text!("{word} through {node}")} onclick={on_click}>
                { word }
            </button>
        }
    };
    html! { <>{ button(Verb::Put, text!("Write")) }{ button(Verb::Get, text!("Read")) }</> }
}

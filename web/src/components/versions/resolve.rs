//! The siblings of a key side by side, and the get and put that resolve them.

use std::rc::Rc;

use ringside_lab::versions::Lineage;
use ringside_lab::words::list;
use ringside_lab::{Dot, NodeId};
use ringside_language::text;
use ringside_viewer::features::versions::{Resolution, Stage, VersionsMessage};
use ringside_viewer::format;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::describe;
use crate::runtime::{Runtime, use_runtime};

/// The props of `Resolve`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The versions.
    pub(super) lineage: Rc<Lineage>,
    /// The progress of a resolution, or `None` if none was started.
    pub(super) resolution: Option<Rc<Resolution>>,
    /// The text of the field for a merged value.
    pub(super) merged: String,
    /// The node that the user sends requests to, or `None` for any replica.
    pub(super) through: Option<NodeId>,
    /// Whether time runs.
    pub(super) playing: bool,
}

/// The siblings, each with a button that keeps it, a field for a merged value, and the progress of the
/// resolution.
#[component]
pub(super) fn Resolve(props: &Props) -> Html {
    let runtime = use_runtime();
    let siblings = props.lineage.current.len();
    if siblings < 2 && props.resolution.is_none() {
        return html! {};
    }
    html! {
        <section class="resolve" aria-labelledby="resolve-heading">
            <h3 id="resolve-heading">
                { if siblings < 2 { text!("Resolved").to_owned() } else { text!("Resolve {siblings} siblings") } }
            </h3>
            if siblings >= 2 { { choices(&runtime, props) } }
            <p class="resolve-stage" role="status">{ stage(&runtime, props) }</p>
        </section>
    }
}

fn choices(runtime: &Runtime, props: &Props) -> Html {
    let Props { lineage, merged, .. } = props;
    let busy = props.resolution.as_ref().is_some_and(|it| it.is_under_way());
    let resolve = |value: Option<String>| {
        let runtime = runtime.clone();
        move || runtime.send(VersionsMessage::Resolve(value.clone()))
    };
    let sibling = |index: &usize| {
        let version = &lineage.versions[*index];
        let keep = resolve(version.value.clone());
        let held = describe::held_by(lineage, *index);
        let value = describe::value(version);
        html! {
            <li key={version.dot.to_string()} class="resolve-sibling">
                <p><b>{ describe::marked(version) }</b>{ " " }<span class="versions-dot">{ version.dot.to_string() }</span></p>
                <p class="resolve-note">{ describe::written(version) }</p>
                <p class="resolve-note">{ describe::holders(&held) }</p>
                <button type="button" disabled={busy} aria-label={text!("Keep {value} ({dot})", dot = version.dot)}
                    onclick={Callback::from(move |_: MouseEvent| keep())}>
                    { text!("Keep {value}") }
                </button>
            </li>
        }
    };
    let on_input = {
        let runtime = runtime.clone();
        Callback::from(move |event: InputEvent| {
            let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
            if let Some(input) = input {
                runtime.send(VersionsMessage::SetMerged(input.value()));
            }
        })
    };
    let on_submit = {
        let put = resolve(Some(merged.clone()));
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            put();
        })
    };
    html! {
        <>
            <ul class="resolve-siblings">{ for lineage.current.iter().map(sibling) }</ul>
            <form class="resolve-merge" autocomplete="off" onsubmit={on_submit}>
                <label class="field">
                    <span class="field-name">{ text!("Or merge by hand") }</span>
                    <input type="text" value={merged.clone()} oninput={on_input} maxlength="200"
                        spellcheck="false" autocapitalize="off" placeholder={text!("the merged value")} />
                </label>
                <button type="submit" class="primary" disabled={busy || merged.is_empty()}>
                    { text!("Put merged") }
                </button>
            </form>
        </>
    }
}

/// Describes which node the request is sent to.
fn path(through: Option<NodeId>) -> String {
    through.map_or_else(|| text!("through any replica").to_owned(), |node| text!("through {node}"))
}

/// Renders what a resolution would do now, or its progress.
fn stage(runtime: &Runtime, props: &Props) -> Html {
    let Some(resolution) = &props.resolution else { return html! { <>{ plan(props) }</> } };
    let waits = resolution.is_under_way() && !props.playing;
    html! {
        <>
            <span>
                { progress(&props.lineage, resolution) }
                if waits { { " " }{ text!("Time is paused: press Play.") } }
            </span>
            if let Stage::Unseen(unseen) = &resolution.stage { { missing(runtime, &props.lineage, unseen) } }
            if !matches!(resolution.stage, Stage::Unseen(_)) {
                { close(runtime, if resolution.is_under_way() { text!("Cancel") } else { text!("Close") }) }
            }
        </>
    }
}

/// Describes the stage of a resolution.
fn progress(lineage: &Lineage, resolution: &Resolution) -> String {
    let path = path(resolution.through);
    let value = resolution.value.as_ref().map(|value| format::client_text(value));
    match (&resolution.stage, value) {
        (Stage::Reading(_), _) => {
            text!("1 of 2: getting the siblings {path}, so that the put has seen them.")
        }
        (Stage::Writing(_), Some(value)) => text!(
            "2 of 2: putting “{value}” {path} with the context {context}.",
            context = lineage.seen
        ),
        (Stage::Writing(_), None) => text!(
            "2 of 2: putting the delete {path} with the context {context}.",
            context = lineage.seen
        ),
        (Stage::Done, Some(value)) => text!(
            "“{value}” was put with a context that includes all siblings: it replaces them on every replica that it reaches."
        ),
        (Stage::Done, None) => text!(
            "The delete was put with a context that includes all siblings: it replaces them on every replica that it reaches."
        )
        .to_owned(),
        (Stage::Failed(why), _) => text!("The resolution failed: {why}."),
        (Stage::Unseen(_), _) => String::new(),
    }
}

/// Describes what a resolution would do.
fn plan(props: &Props) -> String {
    let Props { lineage, through, .. } = props;
    let path = path(*through);
    let names: Vec<String> =
        lineage.unseen.iter().map(|index| lineage.versions[*index].name()).collect();
    if names.is_empty() {
        return text!(
            "Resolving is one put {path}. Ann has seen {context}, so the put replaces all siblings.",
            context = lineage.seen
        );
    }
    text!(
        "Resolving is a get {path}, then a put. Ann has not seen {versions} there: a put alone would become one more sibling. The put carries what the get returns as its context, and replaces exactly that.",
        versions = list(&names)
    )
}

/// Renders which siblings the get did not return, and the choices that are left.
fn missing(runtime: &Runtime, lineage: &Lineage, unseen: &[Dot]) -> Html {
    let name = |dot: &Dot| {
        let known = lineage.find(*dot).map(|index| lineage.versions[index].name());
        known.unwrap_or_else(|| dot.to_string())
    };
    let names: Vec<String> = unseen.iter().map(name).collect();
    html! {
        <>
            <span>
                { text!(
                    "The get did not return {versions}: the replicas that answered do not hold it. A put now would leave siblings.",
                    versions = list(&names)
                ) }
            </span>
            <button type="button" onclick={runtime.sends(VersionsMessage::ReadAgain)}>{ text!("Get again") }</button>
            <button type="button" onclick={runtime.sends(VersionsMessage::WriteAnyway)}>{ text!("Put anyway") }</button>
            { close(runtime, text!("Cancel")) }
        </>
    }
}

fn close(runtime: &Runtime, name: &'static str) -> Html {
    let on_click = runtime.sends(VersionsMessage::CloseResolution);
    html! { <button type="button" class="quiet" onclick={on_click}>{ name }</button> }
}

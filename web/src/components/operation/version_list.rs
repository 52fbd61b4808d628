//! A list of versions of a key.

use ringside_lab::frame::VersionFrame;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Picture, client_text, icon, value_mark};

/// The versions to list.
#[derive(PartialEq, Properties)]
pub(crate) struct VersionListProps {
    pub(crate) versions: Vec<VersionFrame>,
    /// Whether the versions that the writers had seen are shown in full, not only as a tooltip.
    #[prop_or_default]
    pub(crate) detailed: bool,
}

/// Versions by value and dot, each explained. Several are siblings; none means that the key is unknown.
#[component]
pub(crate) fn VersionList(props: &VersionListProps) -> Html {
    if props.versions.is_empty() {
        return html! { <span class="no-version">{ text!("nothing") }</span> };
    }
    let are_siblings = props.versions.len() > 1;
    let version = |version: &VersionFrame| {
        let term = match &version.value {
            None => Term::Tombstone,
            Some(_) if are_siblings => Term::Siblings,
            Some(_) => Term::Version,
        };
        let value = match &version.value {
            Some(value) => html! {
                <>{ value_mark(value) }<span class="version-value">{ client_text(value) }</span></>
            },
            None => html! {
                <span class="version-value is-tombstone">
                    { icon(Picture::Tombstone) }{ text!("deleted") }
                </span>
            },
        };
        html! {
            <li class="version" data-term={term.english_name()}
                data-note={note(version)}>
                { value }
                <span class="version-dot">{ &version.dot }</span>
                if props.detailed {
                    <span class="version-past">
                        <span class="visually-hidden">{ text!("replaces ") }</span>{ &version.past }
                    </span>
                }
            </li>
        }
    };
    html! {
        <ul class={classes!("versions", are_siblings.then_some("are-siblings"))}>
            { for props.versions.iter().map(version) }
        </ul>
    }
}

/// Describes what the writer of a version had read.
fn note(version: &VersionFrame) -> String {
    let VersionFrame { dot, past, .. } = version;
    match past.as_str() {
        "{}" => text!("The writer of {dot} had read no version, so it replaces none."),
        past => text!("The writer of {dot} had read {past}, which it replaces."),
    }
}

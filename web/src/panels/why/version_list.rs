//! A list of versions of a key.

use ringside_lab::frame::VersionFrame;
use ringside_language::text;
use yew::prelude::*;

use crate::widgets::glossary::Term;
use crate::widgets::value_text;

/// Renders versions by value and dot, each explained. Several are siblings; none means that the key is unknown.
pub(super) fn version_list(versions: &[VersionFrame]) -> Html {
    if versions.is_empty() {
        return text!("nothing").into();
    }
    let item = |version: &VersionFrame| {
        let term = match &version.value {
            None => Term::Tombstone,
            Some(_) if versions.len() > 1 => Term::Siblings,
            Some(_) => Term::Version,
        };
        html! {
            <li data-term={term.english_name()} data-note={note(version)}>
                <b>{ version.value.as_deref().map_or_else(|| text!("deleted").into(), value_text) }</b>
                { " " }<small>{ &version.dot }</small>
            </li>
        }
    };
    html! { <ul>{ for versions.iter().map(item) }</ul> }
}

/// Describes what the writer of a version had read.
fn note(version: &VersionFrame) -> String {
    let VersionFrame { dot, past, .. } = version;
    if version.has_past {
        text!("The writer of {dot} had read {past}, which it replaces.")
    } else {
        text!("The writer of {dot} had read no version, so it replaces none.")
    }
}

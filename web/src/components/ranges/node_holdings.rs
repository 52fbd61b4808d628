//! The versions of the selected key that a replica holds, beside its node.

use ringside_lab::frame::VersionFrame;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Picture, icon, lettered_mark, value_text};
use ringside_viewer::format;

/// The number of siblings that are shown by their values; more are shown by their marks.
const IN_WORDS: usize = 2;

/// The number of siblings that are shown by their marks.
const MARKED: usize = 4;

/// Renders the versions that a replica holds, one mark each, or that it holds nothing.
pub(super) fn holdings(versions: &[VersionFrame]) -> Html {
    let in_words = versions.len() <= IN_WORDS;
    let version = |version: &VersionFrame| {
        let value = match &version.value {
            Some(value) if in_words => value_text(value),
            Some(value) => lettered_mark(value),
            None => {
                html! { <>{ icon(Picture::Tombstone) }{ in_words.then_some(text!("deleted")) }</> }
            }
        };
        html! { <span class="held-version">{ value }</span> }
    };
    let more = versions.len().saturating_sub(MARKED);
    html! {
        <span class={classes!("node-holdings", (versions.len() > 1).then_some("are-siblings"))}
            data-term={Term::Version.name()} data-note={text!("It holds {versions}.", versions = words(versions))}
            aria-hidden="true">
            if versions.is_empty() {
                <span class="held-version is-nothing">{ text!("nothing") }</span>
            }
            { for versions.iter().take(MARKED).map(version) }
            if more > 0 { <span class="held-version">{ format!("+{more}") }</span> }
        </span>
    }
}

/// Describes what a replica holds: `blue`, `blue and red`, or `nothing`.
pub(super) fn words(versions: &[VersionFrame]) -> String {
    let value = |version: &VersionFrame| match &version.value {
        Some(value) => format::client_text(value),
        None => text!("a delete").to_owned(),
    };
    if versions.is_empty() {
        return text!("nothing").to_owned();
    }
    format::first_few(&versions.iter().map(value).collect::<Vec<_>>(), MARKED)
}

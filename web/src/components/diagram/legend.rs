//! The legend of messages, which also shows and hides their messages.

use ringside_lab::MessageKind;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::KindMark;
use ringside_viewer::format::kind_name;
use ringside_viewer::pictures::kinds::{Family, FamilySet, MessageStyle};

/// The families that are hidden.
#[derive(PartialEq, Properties)]
pub(super) struct LegendProps {
    /// The families whose messages are hidden.
    pub(super) hidden: FamilySet,
    /// Shows or hides the messages of a family.
    pub(super) on_toggle: Callback<Family>,
}

/// One button per family of messages, pressed while its messages are shown.
#[component]
pub(super) fn Legend(props: &LegendProps) -> Html {
    let entry = |family: Family| {
        let shown = !props.hidden.contains(family);
        // A hollow mark is the answer to the filled one of its shape: the note at the end explains that
        // once for all.
        let requests = family.kinds().filter(|kind| MessageStyle::of(*kind).filled);
        html! {
            <li key={family.name()}>
                <button type="button" class="legend-entry" aria-pressed={shown.to_string()}
                    title={meaning(family)} onclick={props.on_toggle.reform(move |_| family)}>
                    <span class="legend-marks">
                        { for requests.map(|kind| html! { <KindMark key={kind.name()} {kind} /> }) }
                    </span>
                    <span>{ family.name() }</span>
                </button>
            </li>
        }
    };
    html! {
        <ul class="legend" aria-label={text!("Messages: click a kind to show or hide it")}>
            { for Family::ALL.into_iter().map(entry) }
            <li class="legend-note">
                <KindMark kind={MessageKind::WriteAck} />{ text!("answers") }
            </li>
        </ul>
    }
}

/// Describes each kind of the family, one per line.
fn meaning(family: Family) -> String {
    let line = |kind: MessageKind| {
        let MessageStyle { meaning, filled, .. } = MessageStyle::of(kind);
        let name = kind_name(kind);
        let meaning = meaning.text();
        if filled { format!("{name}: {meaning}") } else { text!("{name} (hollow): {meaning}") }
    };
    family.kinds().map(line).collect::<Vec<String>>().join("\n")
}

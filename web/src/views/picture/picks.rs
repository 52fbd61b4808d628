//! The buttons with which a teacher chooses what a step highlights.

use ringside_language::text;
use ringside_viewer::Message;
use ringside_viewer::drawing::scene::Highlight;
use ringside_viewer::drawing::scene::Pick;
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage};
use yew::prelude::*;

use super::DrawnScene;
use crate::runtime::use_runtime;
use crate::widgets::focus;

#[derive(PartialEq, Properties)]
pub(crate) struct PicksProps {
    pub(crate) drawn: DrawnScene,
}

/// A thing can have several areas, such as a node and its label. The keyboard stops only at the first.
#[component]
pub(crate) fn Picks(PicksProps { drawn }: &PicksProps) -> Html {
    let runtime = use_runtime();
    use_effect_with((), |()| {
        focus(gloo::utils::document().query_selector(".picks button").ok().flatten());
    });
    let picks = &drawn.scene.picks;
    let area = |(index, Pick { name, label, area, is_highlighted }): (usize, &Pick)| {
        let change = LectureChange::ToggleHighlight(name.clone());
        let onclick = runtime.send_callback(LectureMessage::Change(change));
        let style = drawn.style_over(*area);
        if picks[..index].iter().any(|earlier| earlier.name == *name) {
            return html! { <span key={index} class="over" {style} {onclick} /> };
        }
        html! {
            <button key={name.as_str()} type="button" class="over" {style} aria-label={label.clone()}
                aria-pressed={is_highlighted.to_string()} {onclick} />
        }
    };
    html! {
        <div class="picks" role="group" aria-label={text!("Highlight")}>{ for picks.iter().enumerate().map(area) }</div>
    }
}

/// What a step highlights in a table, whose rows have names.
pub(crate) struct RowHighlight {
    highlight: Highlight,
    /// The highlighted rows that the table has.
    bright: Vec<String>,
}

impl RowHighlight {
    pub(crate) fn new(highlight: &Highlight, names: impl Iterator<Item = String>) -> Self {
        Self {
            bright: names.filter(|name| highlight.names.contains(name)).collect(),
            highlight: highlight.clone(),
        }
    }

    /// Renders the caption that tells a screen reader what is highlighted.
    pub(crate) fn caption(&self) -> Html {
        html! {
            if !self.bright.is_empty() {
                <caption class="visually-hidden">{ text!("Highlighted: {things}.", things = self.bright.join(", ")) }</caption>
            }
        }
    }

    pub(crate) fn class(&self, name: &str) -> Option<&'static str> {
        (!self.bright.is_empty() && self.bright.iter().all(|other| other != name))
            .then_some("is-dimmed")
    }

    pub(crate) fn note(&self, name: &str) -> Option<Html> {
        self.highlight
            .note_on(name)
            .map(|note| html! { <b class="row-note" dir="auto">{ note }</b> })
    }

    /// Returns the message of a click in a row: the `usual` one, unless the user is choosing what to highlight.
    pub(crate) fn click(&self, name: &str, usual: impl Into<Message>) -> Message {
        let change = LectureChange::ToggleHighlight(name.to_owned());
        if self.highlight.is_picking { LectureMessage::Change(change).into() } else { usual.into() }
    }
}

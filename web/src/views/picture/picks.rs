//! The buttons with which a teacher chooses what a step highlights.

use ringside_language::text;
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

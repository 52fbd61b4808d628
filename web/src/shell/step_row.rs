//! The row under the caption that leads through a presentation.

use ringside_language::text;
use ringside_viewer::state::step_row::{NextStep, StepRow};
use ringside_viewer::{Shortcut, ViewModel};
use yew::prelude::*;

use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{focus, is_focus_lost};

#[derive(PartialEq, Properties)]
pub(crate) struct StepButtonsProps {
    pub(crate) row: StepRow,
    pub(crate) has_previous: bool,
    /// What a click on the title does.
    pub(crate) on_title: Callback<MouseEvent>,
    /// Whether the screen has another filled button, such as that of a lesson.
    #[prop_or_default]
    pub(crate) is_plain: bool,
}

/// The title with the position, Next and Previous. They do what the keys of a remote do.
#[component]
pub(crate) fn StepButtons(
    StepButtonsProps { row, has_previous, on_title, is_plain }: &StepButtonsProps,
) -> Html {
    let runtime = use_runtime();
    let next = use_node_ref();
    // The button that has begun the presentation or its part may be gone. An embedded app leaves the focus to the page around it.
    use_effect_with((next.clone(), row.title.clone()), |(next, _)| {
        let has_focus = gloo::utils::document().has_focus() == Ok(true);
        focus(next.cast().filter(|_| has_focus && is_focus_lost()));
    });
    let press = |forward| runtime.send_callback(Shortcut::RemoteKey { forward });
    let is_over = row.next == NextStep::End;
    html! {
        <div class="offers step-row" role="group" aria-label={text!("Next")}>
            <button type="button" class="link step-title" onclick={on_title}><bdi>{ row.short_title() }</bdi>{ row.position() }</button>
            <button type="button" data-repeats="" ref={next} class={(!is_over && !is_plain).then_some("primary")} aria-disabled={is_over.then_some("true")}
                data-twin={row.widest.label()} onclick={press(true)}>{ row.next.label() }</button>
            <button type="button" class="link" data-repeats="" aria-disabled={(!has_previous).then_some("true")} onclick={press(false)}>
                { text!("Previous") }
            </button>
        </div>
    }
}

/// Returns what a click on Next or Previous does, or `None` if there is no such step.
pub(crate) fn on_step(
    runtime: &Runtime,
    model: &ViewModel,
    forward: bool,
) -> Option<Callback<MouseEvent>> {
    model.steps.message(forward).map(|message| runtime.send_callback(message.clone()))
}

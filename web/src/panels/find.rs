//! The dialog that searches the seeds of a scenario for a run that meets a condition.

use ringside_lab::story::Trigger;
use ringside_language::{count, text};
use ringside_viewer::panels::find::{FindMessage, FindPhase, FindState, MAX_SEEDS};
use ringside_viewer::{LayoutMessage, format};
use yew::prelude::*;

use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{Choice, Modal, Select, Switch};

/// The props of `FindDialog`.
#[derive(PartialEq, Properties)]
pub(crate) struct FindDialogProps {
    /// The state of the search, or `None` while the dialog is closed.
    pub(crate) state: Option<FindState>,
    /// The selected key.
    pub(crate) selected: String,
}

/// A dialog to choose a condition and search for it, with progress and a way to cancel. The dialog is always in the
/// document, and is closed while there is nothing to choose.
#[component]
pub(crate) fn FindDialog(props: &FindDialogProps) -> Html {
    let runtime = use_runtime();
    let on_close = runtime.send_callback(LayoutMessage::ShowDialog(None));
    html! {
        <Modal name="find-dialog" title={text!("Find a run")} is_open={props.state.is_some()} {on_close}>
            if let Some(state) = &props.state {
                <p>
                    { text!("If a few operations can cause it, you get the shortest example, on a small cluster with your settings. \
                         Otherwise Ringside tries your run with one seed after another.") }
                </p>
                { form(&runtime, state, &props.selected) }
            }
        </Modal>
    }
}

fn form(runtime: &Runtime, state: &FindState, selected: &str) -> Html {
    let change = |action: fn(String) -> FindMessage| {
        let runtime = runtime.clone();
        Callback::from(move |text: String| runtime.send(action(text)))
    };
    let choice = |(index, condition): (usize, &Trigger)| {
        Choice::new(index.to_string(), condition.describe())
    };
    let choices: Vec<Choice> = state.conditions.iter().enumerate().map(choice).collect();
    let (_, can_be_limited) = state.condition_and_can_limit(selected);
    let on_limit = {
        let runtime = runtime.clone();
        Callback::from(move |only| runtime.send(FindMessage::LimitToKey(only)))
    };
    let is_searching = matches!(state.phase, FindPhase::Searching(_));
    let on_click =
        runtime.send_callback(if is_searching { FindMessage::Cancel } else { FindMessage::Start });
    html! {
        <>
            <fieldset class="find-choices" disabled={is_searching}>
                <Select label={text!("A run in which")} {choices} value={state.chosen_index.to_string()}
                    on_choose={change(|text| FindMessage::Choose(text.parse().unwrap_or_default()))} />
                if can_be_limited {
                    <div class="find-key">
                        <span aria-hidden="true">{ text!("Only the key “{key}”", key = format::client_text(selected)) }</span>
                        <Switch label={text!("Only the key “{key}”", key = selected)} on={state.is_limited_to_key}
                            on_switch={on_limit} />
                    </div>
                }
            </fieldset>
            <div class="modal-buttons">
                <button type="button" class={if is_searching { "" } else { "primary" }} onclick={on_click}>
                    { if is_searching { text!("Cancel") } else { text!("Find") } }
                </button>
                { progress(state) }
            </div>
        </>
    }
}

/// Renders the progress of the search and its end.
fn progress(state: &FindState) -> Html {
    let status = match &state.phase {
        FindPhase::Idle => String::new(),
        FindPhase::Searching(seeds) => {
            let seeds = format::thousands(u64::from(*seeds));
            text!("{seeds} of {all} searched", all = describe_seed_limit())
        }
        FindPhase::NotFound => {
            text!("No such run was found among {seeds}.", seeds = describe_seed_limit())
        }
        FindPhase::Impossible(reason) => text!("This can’t be searched: {reason}."),
    };
    html! {
        <div class="find-progress">
            if let FindPhase::Searching(seeds) = state.phase {
                <progress aria-label={text!("Seeds searched")} max={MAX_SEEDS.to_string()} value={seeds.to_string()} />
            }
            <p role="status">{ status }</p>
        </div>
    }
}

fn describe_seed_limit() -> String {
    count!(MAX_SEEDS, "# seed", "# seeds")
}

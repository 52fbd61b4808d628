//! The dialog that searches the seeds of a scenario for a run that meets a condition.

use ringside_lab::story::Moment;
use ringside_language::{count, text};
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use crate::components::widgets::{Choice, Picture, Select, Switch, icon};
use crate::engine::{Engine, use_run};
use crate::state::Action;
use crate::state::find::{FindAction, FindPhase, FindState, MOST_SEEDS};
use ringside_viewer::format;

/// The props of `FindDialog`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The state of the search.
    pub(crate) state: FindState,
    /// The selected key.
    pub(crate) selected: String,
}

/// A dialog to choose a condition and to search for it, with progress and a way to cancel. It is always on the page,
/// and closed while there is nothing to choose.
#[component]
pub(crate) fn FindDialog(props: &Props) -> Html {
    let engine = use_run();
    let state = &props.state;
    let dialog = use_node_ref();
    use_effect_with((dialog.clone(), state.open), |(dialog, open)| {
        let Some(dialog) = dialog.cast::<HtmlDialogElement>() else { return };
        if *open && !dialog.open() {
            // This fails only for a dialog that is open or not on the page.
            let _ = dialog.show_modal();
        } else if !*open && dialog.open() {
            dialog.close();
        }
    });
    let on_close = {
        let engine = engine.clone();
        Callback::from(move |()| {
            engine.stop_finding();
            engine.dispatch(Action::Find(FindAction::Close));
        })
    };
    // Escape would close the dialog by itself, but the state decides whether it is open.
    let on_cancel = on_close.reform(|event: Event| event.prevent_default());
    html! {
        <dialog ref={dialog} class="ask find-dialog" aria-labelledby="find-heading" oncancel={on_cancel}>
            if state.open {
                <div class="export-head">
                    <h2 id="find-heading">{ text!("Find a run") }</h2>
                    <button type="button" class="icon-button" aria-label={text!("Close")} title={text!("Close")}
                        onclick={on_close.reform(|_: MouseEvent| ())}>
                        { icon(Picture::Close) }
                    </button>
                </div>
                <p>
                    { text!("The seeds of this scenario are tried one after the other, with what you have done in \
                             this run. The first run in which it happens opens at that moment.") }
                </p>
                { form(&engine, state, &props.selected) }
            }
        </dialog>
    }
}

fn form(engine: &Engine, state: &FindState, selected: &str) -> Html {
    let change = |action: fn(String) -> FindAction| {
        let engine = engine.clone();
        Callback::from(move |text: String| engine.dispatch(Action::Find(action(text))))
    };
    let choice =
        |(place, condition): (usize, &Moment)| Choice::new(place.to_string(), condition.words());
    let choices: Vec<Choice> = state.conditions().iter().enumerate().map(choice).collect();
    let (condition, can_be_limited) = state.condition(selected);
    let on_limit = {
        let engine = engine.clone();
        Callback::from(move |only| engine.dispatch(Action::Find(FindAction::OnlyKey(only))))
    };
    let is_searching = matches!(state.phase, FindPhase::Searching(_));
    let on_click = {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| {
            if is_searching { engine.stop_finding() } else { engine.find_run(&condition) }
        })
    };
    html! {
        <>
            <fieldset class="find-choices" disabled={is_searching}>
                <Select label={text!("A run in which")} {choices} value={state.chosen.to_string()}
                    on_choose={change(|text| FindAction::Choose(text.parse().unwrap_or_default()))} />
                if can_be_limited {
                    <div class="find-key">
                        <span aria-hidden="true">{ text!("Only key {key}", key = format::client_text(selected)) }</span>
                        <Switch label={text!("Only key {key}", key = selected)} on={state.only_key}
                            on_switch={on_limit} />
                    </div>
                }
            </fieldset>
            { progress(state) }
            <button type="button" class={if is_searching { "" } else { "primary" }} onclick={on_click}>
                { if is_searching { text!("Cancel") } else { text!("Find") } }
            </button>
        </>
    }
}

/// Renders the progress of the search and its end.
fn progress(state: &FindState) -> Html {
    let words = match &state.phase {
        FindPhase::Idle => String::new(),
        FindPhase::Searching(seeds) => {
            let seeds = format::thousands(u64::from(*seeds));
            text!("{seeds} of {all} searched", all = seeds_words())
        }
        FindPhase::Nothing => text!("There is no such run among {seeds}.", seeds = seeds_words()),
        FindPhase::Impossible(reason) => text!("This can\u{2019}t be searched: {reason}."),
    };
    html! {
        <div class="find-progress">
            if let FindPhase::Searching(seeds) = state.phase {
                <progress aria-label={text!("Seeds searched")} max={MOST_SEEDS.to_string()} value={seeds.to_string()} />
            }
            <p role="status">{ words }</p>
        </div>
    }
}

fn seeds_words() -> String {
    count!(MOST_SEEDS, "# seed", "# seeds")
}

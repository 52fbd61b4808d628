//! The place of a part of the page that is not loaded yet.

use gloo::events::EventListener;
use ringside_language::text;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use super::{ADVISOR_VIEW, CONTROL_VIEWS, LENS_VIEWS, LESSON_VIEWS, STORY_VIEW};
use crate::engine::{self, Engine, use_run};
use crate::parts::{Missing, Part};
use crate::shortcuts;
use crate::state::{Action, State};
use ringside_viewer::state::embedding::Embedding;

/// The props of `Awaited`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) part: Part,
    /// Whether its file did not arrive.
    pub(super) is_missing: bool,
}

/// A part's place: loads the part, and says so if it does not arrive.
#[component]
pub(super) fn Awaited(props: &Props) -> Html {
    let (engine, part) = (use_run(), props.part);
    use_effect_with((engine.clone(), part), |(engine, part)| load(engine, *part));
    let on_retry = Callback::from(move |_: MouseEvent| load(&engine, part));
    if props.is_missing {
        html! {
            <div class="awaited" role="alert">
                <p>{ text!("This part of the page did not arrive.") }</p>
                <button type="button" onclick={on_retry}>{ text!("Try again") }</button>
            </div>
        }
    } else {
        html! { <p class="awaited" role="status">{ text!("Loading\u{2026}") }</p> }
    }
}

/// Loads a part; the page is rendered again once it is there or has failed.
fn load(engine: &Engine, part: Part) {
    let engine = engine.clone();
    spawn_local(async move {
        let is_missing = fetch(part).await.is_err();
        // Time may stand still, and the last picture was taken without the part.
        engine.refresh();
        engine.dispatch(Action::Arrived { part, is_missing });
    });
}

async fn fetch(part: Part) -> Result<(), Missing> {
    // The controls and the lenses lead to other moments, too.
    engine::RUN_FUNCTIONS.load().await?;
    match part {
        Part::Runs => _ = STORY_VIEW.load().await?,
        Part::Controls => {
            STORY_VIEW.load().await?;
            engine::CONTROL_READINGS.load().await?;
            shortcuts::KEY_HANDLER.load().await?;
            CONTROL_VIEWS.load().await?;
        }
        Part::Advisor => _ = ADVISOR_VIEW.load().await?,
        Part::Lessons => {
            STORY_VIEW.load().await?;
            LESSON_VIEWS.load().await?;
        }
        Part::Lenses => {
            engine::LENS_RUNS.load().await?;
            LENS_VIEWS.load().await?;
        }
    }
    Ok(())
}

/// The events with which a user touches the page.
const TOUCHES: [&str; 5] = ["pointermove", "pointerdown", "keydown", "focusin", "dragenter"];

/// Loads the controls and the dialogs as soon as the user touches the page: a page that is only looked at, as in a
/// lecture hall, loads nothing more. A page within another one has none of them.
#[hook]
pub(super) fn use_first_touch(engine: &Engine, has_controls: bool) {
    use_effect_with((engine.clone(), has_controls), |(engine, has_controls)| {
        let window = gloo::utils::window();
        let touches: &[&'static str] = if *has_controls { &TOUCHES } else { &[] };
        let listen = |name: &&'static str| {
            let engine = engine.clone();
            EventListener::once(&window, *name, move |_| {
                if CONTROL_VIEWS.get().is_none() {
                    load(&engine, Part::Controls);
                }
            })
        };
        let listeners: Vec<EventListener> = touches.iter().map(listen).collect();
        move || drop(listeners)
    });
}

/// Keeps the second window in step with the page, or this page with the first window.
#[hook]
pub(super) fn use_screen(engine: &Engine, state: &State) {
    let is_screen = state.embedding == Some(Embedding::Screen);
    use_effect_with((engine.clone(), is_screen), |(engine, is_screen)| {
        if *is_screen {
            let engine = engine.clone();
            spawn_local(async move {
                // The ways to other runs are needed as well. Without them the window shows nothing, and can be reloaded.
                if engine::RUN_FUNCTIONS.load().await.is_ok()
                    && let Ok(functions) = engine::SCREEN_FUNCTIONS.load().await
                {
                    (functions.follow)(&engine);
                }
            });
        }
    });
    let shown = state.is_presented.then(|| (state.view_params(), state.shown_slide()));
    use_effect_with((engine.clone(), shown), |(engine, shown)| {
        if let (Some((view, slide)), Some(functions)) = (shown, engine::SCREEN_FUNCTIONS.get()) {
            (functions.view)(engine, view, slide);
        }
    });
}

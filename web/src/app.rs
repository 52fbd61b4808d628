//! The page as a whole.

mod awaited;
mod dialogs;
mod lenses;
mod panels;
mod sentences;
mod view;

use std::rc::Rc;

use ringside_lab::NodeId;
use ringside_lab::copies::Sentence;
use ringside_language::{text, translated};
use yew::prelude::*;

use crate::browser::preferences;
use crate::components::advisor::AdvisorView;
use crate::components::lessons::LessonPanel;
use crate::components::runs::RunsDialog;
use crate::components::shell::{MainMenu, NoticeBar};
use crate::components::story::story_bar;
use crate::engine::{Engine, use_engine, use_run};
use crate::parts::{Part, table};
use crate::shortcuts::use_shortcuts;
use crate::state::layout::SidePanel;
use crate::state::story::StoryState;
use crate::state::{Action, Notice, State};
use awaited::{Awaited, use_first_touch, use_screen};
use ringside_viewer::state::lesson::LessonPlace;

/// The views that are loaded with the controls.
pub(crate) struct ControlViews {
    /// Renders the contents of a panel.
    panel: fn(&State, SidePanel) -> Html,
    /// Renders what all orders of messages have shown of the promise.
    proof: fn(&State) -> Html,
    /// Renders the entries of the bar's menu.
    menu: fn(&State) -> Html,
    /// Renders what stands over any layout: dialogs and explanations.
    dialogs: fn(&State) -> Html,
}

table! {
    /// The panels, the menu and the dialogs.
    CONTROL_VIEWS in controls: ControlViews = ControlViews {
        panel: panels::panel,
        proof: panels::proof,
        menu: |state| html! { <MainMenu theme={state.theme} /> },
        dialogs: dialogs::dialogs,
    }
}

pub(crate) struct LensViews {
    /// Renders the open lens.
    picture: fn(&Engine, &State) -> Html,
    /// Returns its sentence, if it has one of its own.
    sentence: fn(&State) -> Option<Sentence>,
}

table! {
    /// The lenses, except the ring.
    LENS_VIEWS in lenses: LensViews = LensViews { picture: lenses::open_lens, sentence: sentences::of_lens }
}

table! {
    /// The advisor, in the lens "Compare".
    ADVISOR_VIEW in advisor: fn(&State) -> Html = |state| html! {
        <AdvisorView theme={state.theme} place={state.advisor} scenario={state.scenario.clone()} quorum={state.snapshot.frame.quorum}
            readings={state.snapshot.readings.clone()} />
    }
}

table! {
    /// The bar of a story.
    STORY_VIEW in runs: fn(&Engine, &StoryState) -> Html = story_bar
}

pub(crate) struct LessonViews {
    /// Renders the place in the lesson that is given.
    panel: fn(&State, &LessonPlace) -> Html,
    /// Renders the list of lessons and runs.
    list: fn() -> Html,
}

table! {
    /// The lessons.
    LESSON_VIEWS in lessons: LessonViews = LessonViews {
        panel: |state, place| html! {
            <LessonPanel place={place.clone()} story={state.story.clone()} now={state.snapshot.frame.now}
                operation={state.snapshot.frame.operation.as_ref().map(|it| it.request)}
                newcomer={NodeId(state.snapshot.frame.nodes.len() as u16)} is_presented={state.is_presented} />
        },
        list: || html! { <RunsDialog /> },
    }
}

/// The application: opens the run that the address describes, and provides its engine to the page.
#[component]
pub(crate) fn App() -> Html {
    let started = use_memo((), |()| {
        let (engine, state) = Engine::start()?;
        Ok::<_, String>((engine, Rc::new(state)))
    });
    match &*started {
        Ok((engine, state)) => html! {
            <ContextProvider<Engine> context={engine.clone()}>
                <Page first={state.clone()} />
            </ContextProvider<Engine>>
        },
        Err(reason) => html! {
            <main class="broken" role="alert">
                <h1>{ "Ringside" }</h1>
                <p>{ text!("The page could not be opened: {reason}.") }</p>
            </main>
        },
    }
}

/// The props of `Page`.
#[derive(PartialEq, Properties)]
struct Props {
    /// The state when the page opens.
    first: Rc<State>,
}

/// The whole page: the view, and what stands over it.
#[component]
fn Page(props: &Props) -> Html {
    let engine = use_run();
    let state = use_reducer(|| (*props.first).clone());
    use_engine(&engine, &state);
    use_shortcuts(&engine, &state);
    use_first_touch(&engine, state.embedding.is_none());
    use_screen(&engine, &state);
    use_effect_with(state.disclosures, |disclosures| preferences::save_disclosures(*disclosures));
    use_effect_with(state.checklist.clone(), preferences::save_checklist);
    use_effect_with(state.scenario.title.clone(), |title| {
        gloo::utils::document().set_title(&format!("{} \u{b7} Ringside", translated(title)));
    });
    let on_dismiss = use_callback(engine.clone(), |notice: Rc<Notice>, engine| {
        engine.dispatch(Action::Dismiss(notice));
    });
    let notices = html! {
        <NoticeBar notice={state.notice.clone()} repeated={state.snapshot.repeated} {on_dismiss} />
    };
    html! {
        <>
            { view::view(&engine, &state, notices) }
            if let Some(views) = CONTROL_VIEWS.get() {
                { (views.dialogs)(&state) }
            }
            if state.runs {
                { LESSON_VIEWS.get().map_or_else(|| awaited(&state, Part::Lessons), |views| (views.list)()) }
            }
        </>
    }
}

/// Renders the place of a part that is not loaded yet, which loads it.
fn awaited(state: &State, part: Part) -> Html {
    html! { <Awaited {part} is_missing={state.parts.is_missing(part)} /> }
}

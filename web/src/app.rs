//! The page as a whole.

mod awaited;
mod dialogs;
mod embedded;
mod lenses;
mod stage;
mod whole;

use std::rc::Rc;

use crate::components::widgets::draw;
use ringside_language::text;
use yew::prelude::*;

use crate::browser::preferences;
use crate::components::advisor::AdvisorView;
use crate::components::lessons::{LessonPanel, LessonsDialog};
use crate::components::shell::NoticeBar;
use crate::components::story::StoryBar;
use crate::components::time::WhyPanel;
use crate::engine::{Engine, use_engine, use_run};
use crate::parts::{Part, table};
use crate::shortcuts::use_shortcuts;
use crate::state::controls::Layout;
use crate::state::lesson::LessonPlace;
use crate::state::{Action, Notice, State};
use awaited::{Awaited, use_first_touch, use_screen};

/// The views that are loaded with the controls.
pub(crate) struct ControlViews {
    /// Renders the page with all controls, below the notices.
    page: fn(&State, Html) -> Html,
    /// Renders what stands over any layout: dialogs and explanations.
    dialogs: fn(&State) -> Html,
}

table! {
    /// The page with all controls, and the dialogs.
    CONTROL_VIEWS in controls: ControlViews =
        ControlViews { page: whole::whole, dialogs: dialogs::dialogs }
}

table! {
    /// The lenses, except the ring.
    LENS_VIEWS in lenses: fn(&State) -> Html = lenses::open_lens
}

table! {
    /// The advisor, in the staleness lens.
    ADVISOR_VIEW in advisor: fn(&State) -> Html = |state| draw!(AdvisorView {
        place: state.advisor,
        scenario: state.scenario.clone(),
        quorum: state.snapshot.frame.quorum,
        readings: state.snapshot.readings.clone()
    })
}

table! {
    /// The bar of a story.
    STORY_VIEW in runs: fn(&State) -> Html = |state| draw!(StoryBar { story: state.story.clone(), scenario: state.scenario.clone(), playing: state.playing,
            now: state.snapshot.frame.now, passed: state.snapshot.passed })
}

pub(crate) struct LessonViews {
    /// Renders the place in the lesson that is given, with the selected operation.
    panel: fn(&State, &LessonPlace, Html) -> Html,
    /// Renders the list of lessons.
    list: fn() -> Html,
}

table! {
    /// The lessons.
    LESSON_VIEWS in lessons: LessonViews = LessonViews {
        panel: |state, place, operation_panel| html! {
            <>
                { draw!(LessonPanel { place: place.clone(), story: state.story.clone(),
                    now: state.snapshot.frame.now,
                    operation: state.snapshot.frame.operation.as_ref().map(|it| it.request), operation_panel, is_presented: state.is_presented }) }
                if let Some(why) = &state.time.why {
                    { draw!(WhyPanel { why: why.clone() }) }
                }
            </>
        },
        list: || draw!(LessonsDialog),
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

/// The whole page: header, lens, controls, instruments and time.
#[component]
fn Page(props: &Props) -> Html {
    let engine = use_run();
    let state = use_reducer(|| (*props.first).clone());
    use_engine(&engine, &state);
    use_shortcuts(&engine, &state);
    use_first_touch(&engine, state.embedding.is_none());
    use_screen(&engine, &state);
    use_effect_with(state.disclosures, |disclosures| preferences::save_disclosures(*disclosures));
    use_effect_with(state.controls, |controls| preferences::save_controls(*controls));
    use_effect_with(state.checklist.clone(), preferences::save_checklist);
    let on_dismiss = use_callback(engine.clone(), |notice: Rc<Notice>, engine| {
        engine.dispatch(Action::Dismiss(notice));
    });
    let notices = draw!(NoticeBar {
        notice: state.notice.clone(),
        repeated: state.snapshot.repeated,
        on_dismiss
    });
    html! {
        <>
            { match state.layout() {
                Layout::Whole => page(&state, notices),
                Layout::Embedded => embedded::embedded(&state, notices),
                Layout::Small | Layout::Stage => stage::staged(&state, notices),
            } }
            if let Some(views) = CONTROL_VIEWS.get() {
                { (views.dialogs)(&state) }
            }
            if state.lessons {
                { lessons(&state) }
            }
        </>
    }
}

/// Renders the bar of the story, once it is loaded. It stays on the page without a story, to announce the next one.
fn story(state: &State) -> Html {
    match STORY_VIEW.get() {
        Some(draw) => draw(state),
        None => html! {
            <div class="story-room">
                if state.story.is_some() {
                    { awaited(state, Part::Runs) }
                }
            </div>
        },
    }
}

/// Renders the list of lessons, once it is loaded.
fn lessons(state: &State) -> Html {
    match LESSON_VIEWS.get() {
        Some(views) => (views.list)(),
        None => awaited(state, Part::Lessons),
    }
}

/// Renders the place in the lesson that is given, once it is loaded; nothing without a lesson. `operation_panel` shows
/// the selected operation.
fn lesson(state: &State, operation_panel: Html) -> Html {
    let Some(place) = &state.lesson else { return Html::default() };
    match LESSON_VIEWS.get() {
        Some(views) => (views.panel)(state, place, operation_panel),
        None => awaited(state, Part::Lessons),
    }
}

/// Renders the place of a part that is not loaded yet, which loads it.
fn awaited(state: &State, part: Part) -> Html {
    draw!(Awaited { part, is_missing: state.parts.is_missing(part) })
}

/// Renders the page with all controls, once they are loaded.
fn page(state: &State, notices: Html) -> Html {
    match CONTROL_VIEWS.get() {
        Some(views) => (views.page)(state, notices),
        None => html! {
            <>
                { notices }
                { awaited(state, Part::Controls) }
            </>
        },
    }
}

/// Renders the open lens, once it is loaded. The ring is always there.
fn open_lens(state: &State) -> Html {
    match LENS_VIEWS.get() {
        Some(draw) => draw(state),
        None => awaited(state, Part::Lenses),
    }
}

//! The story bar: the caption of the step that is shown, and the way through the story.

use std::rc::Rc;

use ringside_lab::story::ToldStep;
use ringside_lab::{Instant, Scenario};
use ringside_language::{text, translated};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::ending::{ending, spoken};
use super::tell_button::TELL_ID;
use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::{Engine, use_run};
use crate::format;
use crate::state::Action;
use crate::state::pace::Passed;
use crate::state::story::{Phase, Place, StoryState, Told};

/// The story, and the state of time.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The story that is told, if any.
    pub(crate) story: Option<StoryState>,
    /// The scenario, whose title comes before the first caption.
    pub(crate) scenario: Rc<Scenario>,
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The virtual time.
    pub(crate) now: Instant,
    /// The time that was passed over last, if any.
    pub(crate) passed: Option<Passed>,
}

/// The captions of a story, one at a time, with buttons to go through it. Its height is that of its longest caption,
/// so that nothing moves while the story runs.
#[component]
pub(crate) fn StoryBar(props: &Props) -> Html {
    let engine = use_run();
    let bar = use_node_ref();
    use_focus(&bar, props.story.is_some());
    html! {
        <div class="story-room">
            // A live region must be on the page before it has something to say.
            <p class="visually-hidden" role="status" aria-label={text!("Story")} aria-live="polite">
                { props.story.as_ref().map(announcement) }
            </p>
            if let Some(story) = &props.story {
                <section ref={bar} class="story" aria-label={text!("The story")} tabindex="-1">
                    { text(story, translated(&props.scenario.title)) }
                    <div class="story-controls">
                        <p class="story-place">
                            <strong>{ place(story) }</strong>
                            <span>{ note(story, props) }</span>
                        </p>
                        { buttons(&engine, story, props.playing) }
                    </div>
                </section>
            }
        </div>
    }
}

/// Leads the focus to the story when the button that began it has gone, and back when the story has gone.
#[hook]
fn use_focus(bar: &NodeRef, is_told: bool) {
    let was_told = use_mut_ref(|| is_told);
    use_effect_with((bar.clone(), is_told), move |(bar, is_told)| {
        let is_new = was_told.replace(*is_told) != *is_told;
        let document = gloo::utils::document();
        let is_lost = document.active_element().is_none_or(|it| it.tag_name() == "BODY");
        let to = if *is_told {
            bar.cast::<HtmlElement>()
        } else {
            document.get_element_by_id(TELL_ID).and_then(|it| it.dyn_into().ok())
        };
        if let Some(to) = to.filter(|_| is_new && is_lost) {
            // This fails only for an element that is not on the page.
            let _ = to.focus();
        }
    });
}

/// Renders all captions in one place, of which one is visible.
fn text(story: &StoryState, title: &str) -> Html {
    let Some(told) = &story.told else {
        return html! { <p class="story-caption">{ title }</p> };
    };
    let is_over = story.phase == Phase::Over;
    let shown = story.shown.filter(|_| !is_over);
    let caption = |(index, step): (usize, &ToldStep)| {
        let away = (shown != Some(index)).then_some("is-away");
        html! { <p key={index} class={classes!("story-caption", away)}>{ translated(&step.step.caption) }</p> }
    };
    html! {
        <div class="story-text">
            <p class={classes!("story-caption", (is_over || shown.is_some()).then_some("is-away"))}>{ title }</p>
            <>{ for told.telling.steps.iter().enumerate().map(caption) }</>
            { ending(&told.story, is_over) }
        </div>
    }
}

/// Names the place in the story.
fn place(story: &StoryState) -> String {
    match (story.phase, story.shown) {
        (Phase::Over, _) => text!("The end").to_owned(),
        (_, Some(shown)) => {
            text!("Step {step} of {steps}", step = shown + 1, steps = story.steps())
        }
        (_, None) if story.told.is_none() => text!("Looking for the moments\u{2026}").to_owned(),
        (_, None) => text!("The story").to_owned(),
    }
}

/// Describes the progress of the story: it waits, or a time is passed over.
fn note(story: &StoryState, props: &Props) -> String {
    match (story.phase, props.passed) {
        (Phase::Left, _) => text!("waits while you look around").to_owned(),
        (Phase::Followed, Some(passed)) => {
            text!("{length} later", length = format::length(passed.length(props.now)))
        }
        (Phase::Followed, None) if story.told.is_some() && !props.playing => {
            text!("paused").to_owned()
        }
        (Phase::Over, _) | (Phase::Followed, None) => String::new(),
    }
}

/// Returns the text for screen readers.
fn announcement(story: &StoryState) -> String {
    let told = story.told.as_deref();
    match (story.phase, story.step(), told) {
        (Phase::Over, _, Some(Told { story, .. })) => spoken(story),
        (Phase::Left, ..) => text!(
            "The story waits while you look around. \u{201c}Continue\u{201d} leads back to it."
        )
        .to_owned(),
        (_, Some(step), _) => format!("{}: {}", place(story), translated(&step.step.caption)),
        _ => String::new(),
    }
}

/// Renders the buttons. Each keeps its place.
fn buttons(engine: &Engine, story: &StoryState, playing: bool) -> Html {
    let go = |forward: bool| {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| engine.turn_story(forward))
    };
    let [has_previous, has_next] = [false, true].map(|forward| story.beside(forward).is_some());
    let close = {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| engine.end_story())
    };
    html! {
        <div class="story-buttons">
            <button type="button" aria-label={text!("Previous step")} title={text!("Previous step (PgUp)")}
                disabled={!has_previous} onclick={go(false)}>
                { draw!(Icon { picture: Picture::Earlier }) }<span>{ text!("Previous") }</span>
            </button>
            { middle(engine, story, playing) }
            <button type="button" aria-label={text!("Next step")} title={text!("Next step (PgDn)")}
                disabled={!has_next} onclick={go(true)}>
                <span>{ text!("Next") }</span>{ draw!(Icon { picture: Picture::Later }) }
            </button>
            <button type="button" class="icon-button" aria-label={text!("Close the story")}
                title={text!("Close the story")} onclick={close}>
                { draw!(Icon { picture: Picture::Close }) }
            </button>
        </div>
    }
}

/// Renders the button that lets the story run, wait, continue or begin again.
fn middle(engine: &Engine, story: &StoryState, playing: bool) -> Html {
    let shown = story.shown.unwrap_or_default();
    let (picture, word, name) = match story.phase {
        Phase::Over => (Picture::Reset, text!("Play again"), text!("Play again")),
        Phase::Left => (Picture::Play, text!("Continue"), text!("Continue the story")),
        Phase::Followed if playing => (Picture::Pause, text!("Pause"), text!("Pause the story")),
        Phase::Followed => (Picture::Play, text!("Play"), text!("Play the story")),
    };
    let (engine, phase) = (engine.clone(), story.phase);
    let on_press = Callback::from(move |_: MouseEvent| match phase {
        Phase::Over => engine.tell_story(),
        Phase::Left => engine.go_in_story(Place::Step(shown), true),
        Phase::Followed => engine.dispatch(Action::Play(!playing)),
    });
    html! {
        <button type="button" class="primary story-play" aria-label={name}
            disabled={story.told.is_none()} onclick={on_press}>
            { draw!(Icon { picture }) }<span>{ word }</span>
        </button>
    }
}

//! The contents of the page's header: the scenario, and the ways to share the run.

use std::rc::Rc;

use ringside_lab::{BUILT_IN, BuiltIn, Scenario};
use ringside_language::{text, translated};
use yew::prelude::*;

use super::help::HelpButton;
use super::layout_buttons::LayoutButtons;
use crate::browser::preferences;
use crate::components::editor::{ScenarioEditor, SeedField};
use crate::components::export::{ExportDialog, copy_link};
use crate::components::gallery::GalleryButton;
use crate::components::lessons::LessonsButton;
use crate::components::story::TellButton;
use crate::components::widgets::{Choice, Icon, Picture, Select, draw};
use crate::engine::{Engine, use_run};
use crate::state::controls::Layout;
use crate::state::lens::Lens;
use crate::state::theme::Theme;
use crate::state::{Action, Notice, Origin};

/// The state that the header shows.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The origin of the run.
    pub(crate) origin: Origin,
    /// The scenario of the run.
    pub(crate) scenario: Rc<Scenario>,
    /// The colour theme.
    pub(crate) theme: Theme,
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The open lens.
    pub(crate) lens: Lens,
    /// Whether the story of the scenario is told, in place of its description.
    pub(crate) is_told: bool,
    /// Whether a lesson has opened the scenario.
    pub(crate) is_taught: bool,
}

/// The values of the choices that stand for a run from a link, and for a scenario of the user's own.
const LINKED: &str = "link";
const OWN: &str = "own";

/// The name of the page, the scenario and its seed, export, the theme and the help.
#[component]
pub(crate) fn Header(props: &Props) -> Html {
    let engine = use_run();
    let Props { origin, scenario, theme, playing, lens, .. } = props;
    let on_copy = {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| copy_link(engine.clone()))
    };
    let on_theme = {
        let (engine, other) = (engine.clone(), theme.other());
        Callback::from(move |_: MouseEvent| {
            preferences::save_theme(other);
            engine.dispatch(Action::SetTheme(other));
        })
    };
    let on_seed = {
        let (engine, scenario, origin) = (engine.clone(), scenario.clone(), *origin);
        let playing = *playing;
        Callback::from(move |seed: u64| {
            engine.open(Scenario { seed, ..(*scenario).clone() }, origin, playing);
        })
    };
    let on_bad_seed = use_callback(engine.clone(), |typed: String, engine| {
        let most = u64::MAX;
        engine.say(Notice::refused(text!(
            "Seed: \u{201c}{typed}\u{201d} is no whole number from 0 to {most}."
        )));
    });
    let titles = use_memo((), |()| titles());
    let dark = *theme == Theme::Dark;
    html! {
        <>
            <h1>{ "Ringside" }</h1>
            { draw!(Select { label: text!("Scenario"),
                choices: choices(*origin, scenario, &titles, props.is_taught), value: value(*origin),
                on_choose: choose(&engine, *playing) }) }
            { draw!(SeedField { seed: scenario.seed, on_set: on_seed, on_refuse: on_bad_seed }) }
            if !props.is_told {
                <div class="about">
                    { draw!(TellButton { scenario: scenario.clone() }) }
                    { description(translated(&scenario.description)) }
                </div>
            }
            <div class="masthead-buttons">
                { draw!(LessonsButton) }
                { draw!(GalleryButton) }
                { draw!(ScenarioEditor { scenario: scenario.clone(), playing: *playing }) }
                <button type="button" class="is-known" title={text!("Copy link")} onclick={on_copy}>
                    { draw!(Icon { picture: Picture::Link }) }<span>{ text!("Copy link") }</span>
                </button>
                { draw!(ExportDialog { scenario: scenario.clone(), lens: *lens }) }
                { draw!(LayoutButtons { layout: Layout::Whole }) }
                <button type="button" class="icon-button" aria-label={text!("Dark colours")}
                    title={text!("Dark colours")} aria-pressed={dark.to_string()} onclick={on_theme}>
                    { draw!(Icon { picture: Picture::Theme }) }
                </button>
                { draw!(HelpButton) }
            </div>
        </>
    }
}

/// The length of a description, in bytes, from which it may be higher than its room, where it scrolls.
const LONG: usize = 500;

/// Renders the description of the scenario. Keys can scroll one that may be higher than its room.
fn description(text: &str) -> Html {
    let stop = (text.len() > LONG).then_some("0");
    html! { <p class="description" tabindex={stop}>{ text }</p> }
}

/// Lists the built-in scenarios with their titles.
fn titles() -> Vec<Choice> {
    let title = |built_in: BuiltIn| {
        let scenario = built_in.scenario().ok()?;
        Some(Choice::new(built_in.name, translated(&scenario.title).to_owned()))
    };
    BUILT_IN.into_iter().filter_map(title).collect()
}

/// Lists the built-in scenarios and, while one is open, the run of a link or a scenario of the user's own.
fn choices(origin: Origin, scenario: &Scenario, titles: &[Choice], is_taught: bool) -> Vec<Choice> {
    let title = translated(&scenario.title);
    let other = match origin {
        Origin::BuiltIn(_) => None,
        Origin::Link => Some(Choice::new(LINKED, text!("{title} (from a link)"))),
        Origin::Own if is_taught => Some(Choice::new(OWN, text!("{title} (from a lesson)"))),
        Origin::Own => Some(Choice::new(OWN, text!("{title} (your own)"))),
    };
    titles.iter().cloned().chain(other).collect()
}

const fn value(origin: Origin) -> &'static str {
    match origin {
        Origin::BuiltIn(name) => name,
        Origin::Link => LINKED,
        Origin::Own => OWN,
    }
}

fn choose(engine: &Engine, playing: bool) -> Callback<String> {
    let engine = engine.clone();
    Callback::from(move |name: String| {
        if let Some(built_in) = BuiltIn::find(&name) {
            engine.open_built_in(built_in, playing);
        }
    })
}

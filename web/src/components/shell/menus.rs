//! The menu of the bar, and the one behind "More". The browser opens and closes them.

use ringside_language::text;
use yew::prelude::*;

use super::show_help;
use crate::browser::{language, preferences};
use crate::engine::{Engine, use_run};
use crate::state::Action;
use crate::state::layout::SidePanel;
use crate::state::lens::Lens;
use ringside_viewer::state::language::Language;
use ringside_viewer::state::theme::Theme;

/// The element ids of the menus.
pub(crate) const MAIN_MENU: &str = "main-menu";
pub(super) const MORE_MENU: &str = "more-menu";

/// Renders a menu.
pub(crate) fn menu(id: &'static str, name: &'static str, entries: Html) -> Html {
    html! { <div {id} class="menu" popover="auto" role="group" aria-label={name}>{ entries }</div> }
}

/// Renders an entry, which also closes its menu.
fn entry(menu: &'static str, words: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" popovertarget={menu} popovertargetaction="hide" {onclick}>{ words }</button> }
}

/// Renders the further views, and the panels that change the cluster.
pub(super) fn more(engine: &Engine) -> Html {
    use SidePanel::{
        Checklist, Faults, Load, Log, Mechanisms, Network, Objectives, Operation, Promises, Run,
        Time,
    };
    let lens = |lens: &Lens| entry(MORE_MENU, lens.title(), engine.sends(Action::Look(*lens)));
    let panel =
        |it: SidePanel| entry(MORE_MENU, it.title(), engine.sends(Action::ShowPanel(Some(it))));
    let entries = html! {
        <>
            <div>
                <small>{ text!("Look") }</small>
                { for Lens::ALL[Lens::IN_ROW..].iter().map(lens) }
                { for [Operation, Promises, Objectives, Log].map(panel) }
            </div>
            <div>
                <small>{ text!("Change") }</small>
                { for [Faults, Load, Network, Mechanisms, Time, Run, Checklist].map(panel) }
            </div>
        </>
    };
    menu(MORE_MENU, text!("More"), entries)
}

/// The colours in force.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) theme: Theme,
}

/// The entries of the bar's menu.
#[component]
pub(crate) fn MainMenu(props: &Props) -> Html {
    let (engine, other) = (use_run(), props.theme.other());
    let on_theme = engine.on(move |engine| {
        preferences::save_theme(other);
        engine.dispatch(Action::SetTheme(other));
    });
    let on_window = engine.on(Engine::present_in_window);
    let languages = Language::ALL.into_iter().filter(|it| *it != language::current());
    let language = |it: Language| {
        html! {
            <button type="button" lang={it.tag()} onclick={engine.on(move |engine| engine.change_language(it))}>
                { it.own_name() }
            </button>
        }
    };
    html! {
        <div>
            { entry(MAIN_MENU, text!("Save, open, embed \u{2026}"), engine.sends(Action::ShowPanel(Some(SidePanel::Run)))) }
            { entry(MAIN_MENU, text!("Second window"), on_window) }
            { entry(MAIN_MENU, text!("Keep for use offline"), engine.on(Engine::keep_offline)) }
            { entry(MAIN_MENU, if other == Theme::Dark { text!("Dark colours") } else { text!("Light colours") }, on_theme) }
            { for languages.map(language) }
            { entry(MAIN_MENU, text!("Keys" in "keyboard"), Callback::from(|_| show_help())) }
        </div>
    }
}

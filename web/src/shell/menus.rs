//! The menus of the bar, and the one behind "More". The browser opens and closes them.

use ringside_language::text;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::runs::url::UrlMessage;
use ringside_viewer::state::language::Language;
use ringside_viewer::state::layout::{Dialog, SidePanel, TabStyle};
use ringside_viewer::state::notice::Notice;
use ringside_viewer::state::puzzle_address;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::state::theme::Theme;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Chunk, LayoutMessage, Message, ViewModel, WindowMessage};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::browser::{offline, storage};
use crate::runtime::Runtime;
use crate::widgets::{focus, manual_link};

/// The element ids of the menus.
pub(crate) const MAIN_MENU: &str = "main-menu";
pub(super) const MORE_MENU: &str = "more-menu";
pub(crate) const SHARE_MENU: &str = "share-menu";

/// Renders a menu.
pub(crate) fn menu(id: &'static str, name: &'static str, entries: Html) -> Html {
    html! { <div {id} class="menu" popover="auto" role="group" aria-label={name}>{ entries }</div> }
}

/// Renders an entry, which also closes its menu.
pub(crate) fn menu_entry(
    menu: &'static str,
    label: &'static str,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! { <button type="button" popovertarget={menu} popovertargetaction="hide" {onclick}>{ label }</button> }
}

/// Renders an entry that opens a dialog. It first gives the focus to its menu's button, to which the dialog returns it.
pub(crate) fn dialog_entry(
    runtime: &Runtime,
    menu: &'static str,
    label: &'static str,
    dialog: Dialog,
) -> Html {
    let open = runtime.send_callback(LayoutMessage::ShowDialog(Some(dialog)));
    let onclick = open.reform(move |_| {
        let opener = gloo::utils::document().query_selector(&format!("[popovertarget={menu}]"));
        focus(opener.ok().flatten());
    });
    menu_entry(menu, label, onclick)
}

/// Renders the further views, and the panels that inspect and change the cluster.
pub(super) fn more(runtime: &Runtime) -> Html {
    let described = |title: &'static str, description: &'static str, message: LayoutMessage| {
        html! {
            <button type="button" aria-label={title} aria-description={description} popovertarget={MORE_MENU} popovertargetaction="hide"
                onclick={runtime.send_callback(message)}>{ title }{ " " }<small>{ description }</small></button>
        }
    };
    let views = ViewKind::ALL[ViewKind::TAB_COUNT..]
        .iter()
        .map(|view| described(view.title(), view.tooltip(), LayoutMessage::ShowView(*view)));
    let panels = [
        (SidePanel::Guarantees, text!("What holds with these settings")),
        (SidePanel::Log, text!("Each event of this run")),
        (SidePanel::Settings, text!("Cluster, network, traffic and SLOs")),
    ];
    let panels = panels.map(|(panel, description)| {
        described(panel.title(), description, LayoutMessage::ShowPanel(Some(panel)))
    });
    menu(MORE_MENU, text!("More"), html! { <div>{ for views.chain(panels) }</div> })
}

/// Renders the button "Share", which puts the link on the clipboard, and its menu with the other ways to share.
pub(crate) fn share_button(runtime: &Runtime, model: &ViewModel) -> Html {
    let contents = runtime.render(Chunk::Share, model).unwrap_or_else(|| text!("Loading…").into());
    html! {
        <>
            <button type="button" class="bar-share" title={text!("Copy link")} popovertarget={SHARE_MENU}
                onclick={runtime.send_callback(UrlMessage::Share)}>{ text!("Share") }</button>
            { menu(SHARE_MENU, text!("Share"), contents) }
        </>
    }
}

/// Does what the button "Share" does, which Stage hides. Opening its menu closes the other.
fn open_share_menu(runtime: &Runtime) {
    runtime.send(UrlMessage::Share);
    if let Some(menu) = gloo::utils::document().get_element_by_id(SHARE_MENU) {
        _ = menu.unchecked_ref::<HtmlElement>().show_popover();
    }
}

/// Renders the menu of the bar.
pub(crate) fn main_menu(runtime: &Runtime, model: &ViewModel) -> Html {
    let entry =
        |label, message: Message| menu_entry(MAIN_MENU, label, runtime.send_callback(message));
    let shows_run = !model.guide.is_in_puzzle();
    let theme = model.layout.theme.other();
    let theme_label =
        if theme == Theme::Dark { text!("Dark colours") } else { text!("Light colours") };
    let (tabs_label, tabs) = match model.layout.tabs {
        TabStyle::Tiles => (text!("Hide the tiles"), TabStyle::Row),
        TabStyle::Row => (text!("Show the tiles"), TabStyle::Tiles),
    };
    let languages = Language::ALL.into_iter().filter(|language| *language != model.language);
    let entries = html! {
        <div>
            // An entry that left the document during its own click would not close the menu.
            <div hidden={matches!(model.stage.controls, Controls::Ordinary | Controls::Reader)}>
                { entry(text!("Leave Stage"), LayoutMessage::ToggleStage.into()) }
            </div>
            <div hidden={!model.can_redo}>{ entry(text!("Redo"), Message::Redo) }</div>
            if model.stage.has_bar() {
                { dialog_entry(runtime, MAIN_MENU, text!("Runs"), Dialog::Runs) }
                <button type="button" onclick={runtime.callback(open_share_menu)}>{ text!("Share") }</button>
                { dialog_entry(runtime, MAIN_MENU, text!("Export a report or a file"), Dialog::Export) }
            }
            if shows_run {
                { dialog_entry(runtime, MAIN_MENU, text!("Edit or open a scenario"), Dialog::Editor) }
            }
            { entry(text!("Play the first run again"), RunMessage::ReplayOpening.into()) }
            if shows_run {
                { entry(text!("Second window"), WindowMessage::Open.into()) }
                <span class="tiles-entry">{ entry(tabs_label, LayoutMessage::SetTabs(tabs).into()) }</span>
            }
            if offline::is_possible() {
                { menu_entry(MAIN_MENU, text!("Keep for offline use"), runtime.callback(keep_offline)) }
            }
            { entry(theme_label, LayoutMessage::SetTheme(theme).into()) }
            { for languages.map(|language| html! {
                <button type="button" lang={language.tag()} onclick={change_language(runtime, language)}>
                    { language.own_name() }
                </button>
            }) }
            <span class="keyboard-entry">{ dialog_entry(runtime, MAIN_MENU, text!("Shortcuts" in "keyboard"), Dialog::Help) }</span>
            { entry(text!("Teach"), RunMessage::OpenPuzzle(puzzle_address::TEACH.to_owned()).into()) }
            { manual_link("index.html", text!("Manual" in "with its language")) }
            { manual_link("about.html", text!("About Ringside")) }
        </div>
    };
    menu(MAIN_MENU, text!("Menu"), entries)
}

/// Has the browser keep the whole site, and tells the user whether it has.
pub(crate) fn keep_offline(runtime: &Runtime) {
    let runtime = runtime.clone();
    spawn_local(async move {
        // A browser may ask the user first, so nothing waits for its answer.
        spawn_local(async { _ = storage::persist().await });
        runtime.send(match offline::keep().await {
            Ok(()) => Notice::info(text!("The app is saved, and now opens without a network.")),
            Err(offline::KeepError::Network) => {
                Notice::refused(text!("The app was not saved, because its files did not arrive. Check the network."))
            }
            Err(offline::KeepError::Refused) => Notice::refused(text!(
                "The browser could not save the app. It needs https or localhost, and does not work in a private window."
            )),
        });
    });
}

/// Returns the callback that loads the app again in a language. It asks first if that would lose a class.
fn change_language(runtime: &Runtime, language: Language) -> Callback<MouseEvent> {
    let runtime = runtime.clone();
    Callback::from(move |_| {
        let question = text!(
            "Changing the language forgets the class that you have graded. Change it anyway?"
        );
        if !runtime.model().snapshot.has_unsaved_class || gloo::dialogs::confirm(question) {
            runtime.send(UrlMessage::SetLanguage(language));
        }
    })
}

//! The screen for teachers: its bar, and the open page.

mod class;
mod intake;
mod overview;

use std::rc::Rc;

use ringside_language::text;
use ringside_teaching::lesson::HANDOUT_STYLES;
use ringside_viewer::modes::teach::{TeachMessage, TeachPage};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::Dialog;
use ringside_viewer::state::puzzle_address;
use ringside_viewer::{LayoutMessage, ViewModel};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser::styles;
use crate::runtime::Runtime;
use crate::shell::{MAIN_MENU, main_menu, notices, teach_and_manual};
use crate::widgets::{Icon, StartAtTop, icon, named_switch};

/// Renders the whole screen.
pub(crate) fn teach_screen(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../../static/styles/teach.css"));
    let Some(frame) = &model.snapshot.teach else { return Html::default() };
    let page = match &frame.page {
        TeachPage::Overview { copying } => {
            overview::overview(runtime, &frame.catalogue, copying.as_ref())
        }
        TeachPage::Worksheet { html, has_key } => worksheet(runtime, html.clone(), *has_key),
        TeachPage::Class(class) => class::class(runtime, &frame.catalogue, class),
    };
    html! {
        <div class="teach">
            <header class="bar">
                <h1>{ button("", "Ringside", runtime.send_callback(RunMessage::ReplayOpening)) }</h1>
                <span class="bar-title" />
                { notices(runtime, model) }
                { button("", text!("Runs"), runtime.send_callback(LayoutMessage::ShowDialog(Some(Dialog::Runs)))) }
                { button("", text!("Learn"), go_to(runtime, puzzle_address::ALL)) }
                { teach_and_manual(runtime) }
                <button type="button" aria-label={text!("Menu")} popovertarget={MAIN_MENU}>{ icon(Icon::More) }</button>
                { main_menu(runtime, model) }
            </header>
            <main tabindex="-1">{ page }</main>
            <StartAtTop place={model.guide.teach_page().unwrap_or_default().to_owned()} />
        </div>
    }
}

fn worksheet(runtime: &Runtime, html: Rc<str>, has_key: bool) -> Html {
    styles::add(HANDOUT_STYLES);
    html! {
        <>
            <div class="teach-row teach-tools">
                <h2>{ text!("Worksheet") }</h2>
                { named_switch(text!("With the answer key"), has_key, runtime.send_callback(TeachMessage::ShowKey(!has_key))) }
                { button("primary", text!("Print"), Callback::from(|_| _ = gloo::utils::window().print())) }
            </div>
            <article class="worksheet">{ Html::from_html_unchecked(html.into()) }</article>
        </>
    }
}

fn button(class: &'static str, label: &str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" {class} {onclick}>{ label }</button> }
}

fn go_to(runtime: &Runtime, address: &str) -> Callback<MouseEvent> {
    runtime.send_callback(RunMessage::OpenPuzzle(address.to_owned()))
}

fn table(headings: [&str; 5], rows: Html) -> Html {
    html! {
        <table>
            <thead><tr>{ for headings.map(|heading| html! { <th scope="col">{ heading }</th> }) }</tr></thead>
            <tbody>{ rows }</tbody>
        </table>
    }
}

fn levels_field(runtime: &Runtime, levels: &str) -> Html {
    let runtime = runtime.clone();
    let oninput = move |event: InputEvent| {
        runtime.send(TeachMessage::SetLevels(
            event.target_unchecked_into::<HtmlInputElement>().value(),
        ));
    };
    html! {
        <label class="field">
            { text!("Levels" in "of the puzzles") }<input type="text" value={levels.to_owned()} placeholder={text!("all, or such as 1-6, 9")} {oninput} />
        </label>
    }
}

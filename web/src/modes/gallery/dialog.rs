//! The dialog "Runs": one field that finds runs.

use ringside_language::{text, translated};
use ringside_teaching::lesson::{Simplified, simplified};
use ringside_viewer::LayoutMessage;
use ringside_viewer::panels::find::FindMessage;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::card::{Card, sections};
use crate::modes::lesson::{ClockCalculator, add_styles};
use crate::runtime::use_runtime;
use crate::widgets::{Modal, fold, manual_link, read_more};

/// The Runs dialog. It is in the document only while it is open.
#[component]
pub(crate) fn RunsDialog() -> Html {
    add_styles();
    let runtime = use_runtime();
    let sections = use_memo((), |()| sections());

    let search = use_state(String::new);
    let oninput = search
        .setter()
        .to_callback()
        .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    let on_find = runtime.callback(|runtime| {
        runtime.send(LayoutMessage::ShowDialog(None));
        runtime.send(FindMessage::Open(None));
    });
    let section = |(heading, cards): &(&'static str, Vec<Card>)| {
        let found: Vec<Html> = cards
            .iter()
            .filter(|card| card.has(&search))
            .map(|card| card.render(&runtime))
            .collect();
        html! {
            <section aria-label={*heading} hidden={found.is_empty()}><h3>{ heading }</h3><ul>{ found }</ul></section>
        }
    };
    let is_empty = !sections.iter().flat_map(|section| &section.1).any(|card| card.has(&search));
    let aside = html! {
        <input type="text" role="searchbox" autofocus=true aria-label={text!("Search the runs")} {oninput}
            placeholder={text!("Search: cart, repair, clock …")} />
    };
    html! {
        <Modal name="gallery" title={text!("Runs")} {aside} is_open=true on_close={runtime.send_callback(LayoutMessage::ShowDialog(None))}>
            <p class="gallery-about">
                <span role="status">if is_empty { { text!("No run matches these words. The lessons are under “Learn”.") }{ " " } }</span>
                if is_empty {
                    { manual_link(&format!("index.html#?search={}", js_sys::encode_uri_component(&search)), text!("Search the manual")) }{ " " }
                }
                <button type="button" class="link" onclick={on_find}>{ text!("Find a run in which …") }</button>
            </p>
            { for sections.iter().map(section) }
            <Appendix />
        </Modal>
    }
}

/// The calculator, and what is simplified.
#[component]
fn Appendix() -> Html {
    let rows = simplified().unwrap_or_default();
    html! {
        <>
            { fold(text!("Clock calculator"), html! { <ClockCalculator /> }) }
            <details class="folded lessons-simplified">
                <summary>{ text!("What is simplified here") }</summary>
                <table>
                    <thead>
                        <tr><td /><th>{ text!("In Ringside") }</th><th>{ text!("In production") }</th></tr>
                    </thead>
                    <tbody>{ for rows.iter().map(difference) }</tbody>
                </table>
                { read_more("teaching/simplified.html") }
            </details>
        </>
    }
}

fn difference(row: &Simplified) -> Html {
    let [about, here, there] =
        [&row.subject, &row.in_ringside, &row.in_production].map(|text| translated(text));
    html! { <tr><th scope="row">{ about }</th><td>{ here }</td><td>{ there }</td></tr> }
}

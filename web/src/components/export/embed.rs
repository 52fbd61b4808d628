//! The code that embeds the run in another page.

use ringside_language::text;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::browser::address;
use crate::engine::{Engine, use_run};
use crate::state::Notice;
use ringside_viewer::state::embedding::Embedding;

/// The title of the run.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) title: String,
}

/// Two buttons that copy the code, for viewers who may send requests and for viewers who only watch.
#[component]
pub(super) fn Embed(props: &Props) -> Html {
    let engine = use_run();
    let copy = |way: Embedding| {
        let (engine, title) = (engine.clone(), props.title.clone());
        Callback::from(move |_: MouseEvent| copy_code(engine.clone(), way, &title))
    };
    html! {
        <div class="export-row">
            <button type="button" onclick={copy(Embedding::Acting)}>{ text!("Copy the code") }</button>
            <button type="button" onclick={copy(Embedding::ReadOnly)}>{ text!("Copy it for watching only") }</button>
        </div>
    }
}

fn copy_code(engine: Engine, way: Embedding, title: &str) {
    let address = match engine.publish() {
        Ok(address) => address,
        Err(error) => return engine.say(Notice::refused(text!("No code was copied: {error}."))),
    };
    let address = address.replacen(&address::parameters(), "", 1);
    let address = address.replacen('#', &format!("{}#", way.written()), 1);
    let [address, title] = [address, format!("Ringside: {title}")].map(|it| escaped(&it));
    let code = format!(
        "<iframe src=\"{address}\" width=\"640\" height=\"480\" title=\"{title}\"></iframe>"
    );
    spawn_local(async move {
        engine.say(if address::copy(&code).await {
            Notice::done(text!("The code is copied. Paste it into your page."))
        } else {
            Notice::refused(text!("The browser denies access to the clipboard."))
        });
    });
}

/// Returns a text that stands for itself in an attribute.
fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;")
}

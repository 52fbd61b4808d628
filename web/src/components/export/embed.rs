//! The code that embeds the run in another page.

use ringside_language::text;
use ringside_viewer::features::navigation::RunMessage;
use ringside_viewer::state::embedding::Embedding;
use yew::prelude::*;

use crate::runtime::Runtime;

/// Renders two buttons that copy the code: for readers who may send requests, and for readers who only watch.
pub(super) fn embed_buttons(runtime: &Runtime) -> Html {
    let copy_code = |embedding| runtime.send_callback(RunMessage::CopyEmbedding(embedding));
    html! {
        <div class="export-row">
            <button type="button" onclick={copy_code(Embedding::Interactive)}>{ text!("Copy the code") }</button>
            <button type="button" onclick={copy_code(Embedding::ReadOnly)}>{ text!("Copy read-only code") }</button>
        </div>
    }
}

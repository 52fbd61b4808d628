//! The menu "Share": the link, its QR code, the HTML to embed, Markdown with a picture, and the way to Export.

use std::rc::Rc;

use ringside_language::text;
use ringside_viewer::ViewModel;
use ringside_viewer::runs::share::{QrPicture, ShareFrame, ShareMessage};
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::Dialog;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::export::{has_picture, save_view_as_png};
use crate::browser::styles;
use crate::runtime::Runtime;
use crate::shell::{SHARE_MENU, dialog_entry};
use crate::widgets::{Modal, read_more};

const STYLES: &str = include_str!("../../../static/styles/share.css");

/// Renders the contents of the menu.
pub(crate) fn share_menu(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    let export = (!model.guide.is_in_puzzle()).then(|| {
        dialog_entry(runtime, SHARE_MENU, text!("Export a report or a file"), Dialog::Export)
    });
    let Some(frame) = &model.snapshot.share else {
        return html! { <div class="share"><p class="share-warning">{ text!("This run is too long for a link.") }</p>{ export }</div> };
    };
    let copy_code = |embedding| runtime.send_callback(ShareMessage::CopyEmbedding(embedding));
    let select_all = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    html! {
        <div class="share">
            <input readonly=true aria-label={text!("Link" in "address")} value={frame.link.clone()} onfocus={select_all} />
            if frame.is_local {
                <p class="share-warning">
                    { text!("This address works only on this computer. For other people, publish the app and share from there.") }
                    { " " }{ read_more("hosting.html#publish-the-app") }
                </p>
            }
            <QrButton frame={frame.clone()} />
            <button type="button" onclick={copy_code(Embedding::Interactive)}>{ text!("Copy the HTML to embed") }</button>
            if !model.guide.is_in_puzzle() && model.snapshot.example.is_none() {
                <button type="button" onclick={copy_code(Embedding::ReadOnly)}>{ text!("Copy read-only HTML") }</button>
            }
            <button type="button" disabled={!has_picture(model)} onclick={runtime.callback(save_with_markdown)}>
                { text!("Save a picture, and copy its Markdown") }
            </button>
            { export }
        </div>
    }
}

fn save_with_markdown(runtime: &Runtime) {
    // Safari allows a copy only within the click, so the Markdown does not wait for the picture.
    if let Some(file) = save_view_as_png(runtime) {
        runtime.send(ShareMessage::CopyMarkdown(file));
    }
}

#[derive(PartialEq, Properties)]
struct QrButtonProps {
    frame: Rc<ShareFrame>,
}

/// The button that fills the screen with the QR code.
#[component]
fn QrButton(QrButtonProps { frame }: &QrButtonProps) -> Html {
    let is_open = use_state(|| false);
    let set_open = is_open.setter().to_callback();
    let Some(QrPicture { size, path }) = &frame.qr_code else {
        return html! {
            <p class="share-warning">{ text!("This link is too long for a QR code. Share an earlier moment of the run.") }</p>
        };
    };
    html! {
        <>
            <button type="button" aria-haspopup="dialog" onclick={set_open.reform(|_| true)}>{ text!("Show a QR code") }</button>
            <Modal name="qr-code" title={text!("QR code")} is_open={*is_open} on_close={set_open.reform(|()| false)}>
                <svg viewBox={format!("0 0 {size} {size}")} role="img" aria-label={text!("QR code")}><path d={path.clone()} /></svg>
            </Modal>
        </>
    }
}

//! The gallery's dialog, and the button that opens it.

use ringside_language::{text, translated};
use ringside_teaching::gallery::{Theme, themes};
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::card::card;
use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::use_run;
use crate::state::Action;

/// The button that opens the gallery.
#[component]
pub(crate) fn GalleryButton() -> Html {
    let engine = use_run();
    let on_open = Callback::from(move |_: MouseEvent| engine.dispatch(Action::OpenGallery(true)));
    html! {
        <button type="button" class="gallery-button" aria-haspopup="dialog"
            title={text!("Gallery of runs worth knowing")} onclick={on_open}>
            { draw!(Icon { picture: Picture::Frames }) }<span>{ text!("Gallery") }</span>
        </button>
    }
}

/// The props of `GalleryDialog`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) is_open: bool,
}

/// The dialog. The cards and their pictures are loaded when it opens for the first time.
#[component]
pub(crate) fn GalleryDialog(props: &Props) -> Html {
    let (engine, dialog, is_open) = (use_run(), use_node_ref(), props.is_open);
    let themes = use_state(Vec::<Theme>::new);
    if is_open && themes.is_empty() {
        themes.set(self::themes().unwrap_or_default());
    }
    use_effect_with((dialog.clone(), is_open), |(dialog, is_open)| {
        let Some(dialog) = dialog.cast::<HtmlDialogElement>() else { return };
        if *is_open && !dialog.open() {
            // This fails for a dialog that is open or not on the page, and this one is neither.
            let _ = dialog.show_modal();
        } else if !*is_open && dialog.open() {
            dialog.close();
        }
    });
    let close = Callback::from(move |()| engine.dispatch(Action::OpenGallery(false)));
    html! {
        <dialog ref={dialog} class="gallery" aria-labelledby="gallery-heading"
            onclose={close.reform(|_: Event| ())}>
            <div class="dialog-header">
                <h2 id="gallery-heading" tabindex="-1" autofocus=true>{ text!("Gallery") }</h2>
                <button type="button" class="icon-button" aria-label={text!("Close the gallery")}
                    onclick={close.reform(|_: MouseEvent| ())}>
                    { draw!(Icon { picture: Picture::Close }) }
                </button>
            </div>
            <p class="gallery-about">
                { text!("The runs worth knowing. Each picture is drawn from the run that its card opens.") }
            </p>
            // In an element of their own: the heading above keeps the focus when they come.
            <div>{ for themes.iter().map(|it| theme(it, &close)) }</div>
        </dialog>
    }
}

fn theme(theme: &Theme, on_follow: &Callback<()>) -> Html {
    let name = translated(&theme.name);
    html! {
        <section key={theme.name.clone()} aria-label={name.to_owned()}>
            <h3>{ name }</h3>
            <ul>{ for theme.cards.iter().map(|it| card(it, on_follow)) }</ul>
        </section>
    }
}

//! The app as a whole.

mod chunks;
mod dialogs;
mod panels;
mod stopped;
mod view;

use ringside_language::text;
use ringside_viewer::state::layout::Dialog;
use ringside_viewer::state::notice::Notice;
use ringside_viewer::{Chunk, ViewModel};
use yew::prelude::*;

pub(crate) use chunks::load;

use crate::runtime::Runtime;
use crate::shell::{copy_dialog, retry_buttons};
use crate::shortcuts::use_shortcuts;

/// The props of `App`.
#[derive(PartialEq, Properties)]
pub(crate) struct AppProps {
    pub(crate) runtime: Runtime,
}

/// The root: it renders each view of the viewer, and provides the runtime to all components.
#[component]
pub(crate) fn App(AppProps { runtime }: &AppProps) -> Html {
    let model = use_state(|| runtime.model());
    use_effect_with(runtime.clone(), {
        let model = model.clone();
        move |runtime| runtime.subscribe((*model).clone(), model.setter().to_callback())
    });
    use_shortcuts(runtime);
    let look =
        (runtime.clone(), model.layout.theme, model.stage.mode, model.stage.has_second_window);
    use_effect_with(look, |(runtime, theme, mode, _)| {
        let root = gloo::utils::document_element();
        _ = root.set_attribute("data-theme", theme.name());
        _ = root.set_attribute("data-layout", mode.name());
        runtime.read_colours();
    });
    use_effect_with(model.title.clone(), |title| {
        gloo::utils::document().set_title(&format!("{title} · Ringside"));
    });
    // A loaded dialog stays in the document, so that closing it returns the focus.
    let loaded = |chunk| runtime.render(chunk, &model).unwrap_or_default();
    html! {
        <ContextProvider<Runtime> context={runtime.clone()}>
            { view::view(runtime, &model) }
            { loaded(Chunk::Lecture) }
            { stopped::stopped_alert(model.is_run_too_long) }
            { loaded(Chunk::Overlays) }
            { loaded(Chunk::Host) }
            if model.embedding.is_none() { { loaded(Chunk::SecondWindow) } }
            <>{ for [Dialog::Find, Dialog::Help, Dialog::Editor, Dialog::Export].map(|dialog| loaded(Chunk::Dialog(dialog))) }</>
            if let Some(dialog) = model.layout.dialog {
                if dialog == Dialog::Runs || model.has_download_failed(Chunk::Dialog(dialog)) {
                    { chunk(runtime, &model, Chunk::Dialog(dialog)) }
                }
            }
            { copy_dialog(runtime, &model) }
        </ContextProvider<Runtime>>
    }
}

/// Renders a chunk. Until it is loaded, its place says that it is loading, or that it did not arrive.
fn chunk(runtime: &Runtime, model: &ViewModel, chunk: Chunk) -> Html {
    if model.has_download_failed(chunk) {
        return html! {
            <div class="awaited" role="alert">
                <p>{ Notice::missing_code().text }</p>
                { retry_buttons(runtime, model) }
            </div>
        };
    }
    let rendered = if model.is_ready(chunk) { runtime.render(chunk, model) } else { None };
    // `static/start.js` gives the bar its value.
    rendered.unwrap_or_else(|| html! {
        <p class="awaited" role="status">{ text!("Loading…") }<progress class="download" aria-hidden="true" /></p>
    })
}

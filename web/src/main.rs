//! The app: a cluster in a browser tab, which the user can watch and change.
//!
//! All logic is in `ringside-viewer`. This package draws the viewer's view, sends it the user's input as messages, and
//! carries out its effects.
//!
//! The modules are layers. Each uses only those further down, and `cargo xtask tidy` checks that:
//!
//! - [`app`]: the layout of the app, and the chunks that are loaded later. [`worker`]: the program as a web worker.
//! - [`shortcuts`]: the handler of the keys that work anywhere.
//! - [`modes`], [`views`], [`panels`] and [`runs`]: a folder for each subject, named as in the viewer.
//! - [`shell`]: the bar, the controls, the caption and the timeline around every view.
//! - [`widgets`]: the small components that the others share.
//! - [`runtime`]: the viewer's connection to the browser.
//! - [`keys`]: the table of key bindings. [`browser`]: address, files, storage and channels. [`graphics`]: painters.
//! - [`translations`]: the texts of another language.
//! - [`lazy`]: code that is loaded when it is first needed.

mod app;
mod browser;
mod graphics;
mod keys;
mod lazy;
mod modes;
mod panels;
mod runs;
mod runtime;
mod shell;
mod shortcuts;
mod translations;
mod views;
mod widgets;
mod worker;

use wasm_bindgen_futures::spawn_local;

use runtime::Runtime;

/// The element of index.html that the app lives in.
const ROOT: &str = "page";

fn main() {
    if web_sys::window().is_none() {
        return spawn_local(worker::run());
    }
    spawn_local(async {
        let Ok(runtime) = Runtime::start(app::load).await else {
            // index.html shows this with the advice to reload.
            wasm_bindgen::throw_str("part of the app could not be loaded");
        };
        let root = gloo::utils::document().get_element_by_id(ROOT);
        let root = root.unwrap_or_else(|| gloo::utils::body().into());
        yew::Renderer::<app::App>::with_root_and_props(root, app::AppProps { runtime }).render();
    });
}

//! Lists the files that the user has chosen or dropped, with those inside folders. Each comes with its relative path.

use js_sys::{Array, Function, Promise};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File, HtmlInputElement};

#[wasm_bindgen]
extern "C" {
    /// Any object of the File and Directory Entries API.
    type Entry;
    #[wasm_bindgen(method, getter)]
    fn items(this: &Entry) -> JsValue;
    #[wasm_bindgen(method, js_name = webkitGetAsEntry)]
    fn as_entry(this: &Entry) -> Option<Entry>;
    #[wasm_bindgen(method, getter, js_name = webkitRelativePath)]
    fn relative_path(this: &Entry) -> Option<String>;
    #[wasm_bindgen(method, getter, js_name = fullPath)]
    fn full_path(this: &Entry) -> String;
    #[wasm_bindgen(method, getter, js_name = isDirectory)]
    fn is_folder(this: &Entry) -> bool;
    #[wasm_bindgen(method, js_name = createReader)]
    fn reader(this: &Entry) -> Entry;
    #[wasm_bindgen(method, js_name = readEntries)]
    fn read_entries(this: &Entry, done: &Function, failed: &Function);
    #[wasm_bindgen(method)]
    fn file(this: &Entry, done: &Function, failed: &Function);
}

fn with_paths(files: Option<web_sys::FileList>) -> Vec<(String, File)> {
    let files = files.map_or_default(|files| Array::from(&files));
    let with_path = |file: File| {
        let path = file.unchecked_ref::<Entry>().relative_path().filter(|path| !path.is_empty());
        (path.unwrap_or_else(|| file.name()), file)
    };
    files.iter().map(JsCast::unchecked_into).map(with_path).collect()
}

/// Takes the files out of an input, so that the same files can be chosen again.
pub(crate) fn chosen(input: &HtmlInputElement) -> Vec<(String, File)> {
    let files = with_paths(input.files());
    input.set_value("");
    files
}

/// Lists the dropped files, and stops after more than `limit`. The result is `None` if a folder cannot be read.
pub(crate) fn dropped(
    transfer: &DataTransfer,
    limit: usize,
) -> impl Future<Output = Option<Vec<(String, File)>>> + use<> {
    // The browser empties the transfer when its event is over.
    let items = Array::from(&transfer.unchecked_ref::<Entry>().items());
    let mut entries: Vec<Entry> =
        items.iter().filter_map(|item| item.unchecked_ref::<Entry>().as_entry()).collect();
    // In the single file, Chromium reads no entries, so they are used only where they are needed.
    if !entries.iter().any(Entry::is_folder) {
        entries.clear();
    }
    let mut files = with_paths(transfer.files().filter(|_| entries.is_empty()));
    async move {
        while let Some(entry) = entries.pop().filter(|_| files.len() <= limit) {
            if !entry.is_folder() {
                let file = answer(&entry, Entry::file).await?;
                files.push((
                    entry.full_path().trim_start_matches('/').to_owned(),
                    file.unchecked_into(),
                ));
                continue;
            }
            let reader = entry.reader();
            while let batch = Array::from(&answer(&reader, Entry::read_entries).await?)
                && batch.length() > 0
            {
                entries.extend(batch.iter().map(JsCast::unchecked_into));
            }
        }
        Some(files)
    }
}

async fn answer(entry: &Entry, ask: fn(&Entry, &Function, &Function)) -> Option<JsValue> {
    JsFuture::from(Promise::new(&mut |done, failed| ask(entry, &done, &failed))).await.ok()
}

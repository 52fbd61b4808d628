//! Files that the app saves and reads.

use js_sys::Uint8Array;
use ringside_lab::Scenario;
use ringside_viewer::runs::files::ReadFileError;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, BlobPropertyBag, File, HtmlAnchorElement, Url};

/// The largest file that is read, in bytes: a log of latencies with a million intervals.
const MAX_FILE_BYTES: f64 = 256_000_000.0;

/// Saves a text as a file; returns whether the browser accepted it.
pub(crate) fn save_text(name: &str, kind: &str, text: &str) -> bool {
    save_pieces(name, kind, &js_sys::Array::of1(&JsValue::from_str(text)))
}

/// Saves a list of texts or blobs as one file; returns whether the browser accepted it.
pub(crate) fn save_pieces(name: &str, kind: &str, pieces: &js_sys::Array) -> bool {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    Blob::new_with_str_sequence_and_options(pieces, &options).is_ok_and(|blob| save(name, &blob))
}

/// Saves a file; returns whether the browser accepted it.
pub(crate) fn save(name: &str, blob: &Blob) -> bool {
    let Ok(url) = Url::create_object_url_with_blob(blob) else { return false };
    let document = gloo::utils::document();
    let anchor = document.create_element("a").ok();
    let Some(anchor) = anchor.and_then(|element| element.dyn_into::<HtmlAnchorElement>().ok())
    else {
        return false;
    };
    anchor.set_href(&url);
    anchor.set_download(name);
    anchor.click();
    // By then the browser has begun to read the file.
    gloo::timers::callback::Timeout::new(10_000, move || {
        let _ = Url::revoke_object_url(&url);
    })
    .forget();
    true
}

/// Names a file after the scenario, such as `ringside-a-healthy-cluster-series.csv`.
pub(crate) fn name(scenario: &Scenario, what: &str) -> String {
    name_after(&scenario.title, what)
}

/// Names a file after any title.
pub(crate) fn name_after(title: &str, what: &str) -> String {
    let plain_title = title.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), " ");
    let words: Vec<&str> = plain_title.split_whitespace().take(6).collect();
    let title = words.join("-");
    let between = if title.is_empty() { "" } else { "-" };
    format!("ringside{between}{title}{what}")
}

/// Reads a file.
///
/// # Errors
///
/// Returns the reason why the file can't be read.
pub(crate) async fn read(file: &File) -> Result<Vec<u8>, ReadFileError> {
    if file.size() > MAX_FILE_BYTES {
        return Err(ReadFileError::TooLarge);
    }
    let bytes = JsFuture::from(file.array_buffer()).await;
    let bytes = bytes.map_err(|_| ReadFileError::Browser)?;
    Ok(Uint8Array::new(&bytes).to_vec())
}

#[cfg(test)]
mod tests {
    use ringside_lab::BUILT_IN;

    use super::*;

    #[test]
    fn files_are_named_after_the_scenario() {
        let [first, ..] = BUILT_IN;
        let mut scenario = first.scenario().expect("it can be read");
        scenario.title = "A net, cut in 2: été ../x".to_owned();
        assert_eq!(name(&scenario, ".json"), "ringside-a-net-cut-in-2-été.json");
        scenario.title = "☃".to_owned();
        assert_eq!(name(&scenario, "-series.csv"), "ringside-series.csv");
    }
}

//! The address bar, the network and the clipboard.

use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{RequestCache, RequestInit, Response};

/// Reads the fragment without its `#`, or returns `None` if it is empty.
pub(crate) fn fragment() -> Option<String> {
    let hash = gloo::utils::window().location().hash().ok()?;
    hash.strip_prefix('#').filter(|text| !text.is_empty()).map(str::to_owned)
}

/// Returns the URL's query string with its question mark, or an empty string if there is none.
pub(crate) fn parameters() -> String {
    gloo::utils::window().location().search().unwrap_or_default()
}

/// Returns the app's URL without its query string and its fragment.
pub(crate) fn page() -> String {
    let whole = gloo::utils::window().location().href().unwrap_or_default();
    whole.split(['?', '#']).next().unwrap_or_default().to_owned()
}

/// Returns the app's URL without its query string.
pub(crate) fn without_parameters() -> String {
    format!("{}#{}", page(), fragment().unwrap_or_default())
}

/// Returns the app's URL with another fragment.
pub(crate) fn with_fragment(fragment: &str) -> String {
    let whole = gloo::utils::window().location().href().unwrap_or_default();
    let base = whole.split('#').next().unwrap_or_default();
    format!("{base}#{fragment}")
}

/// What precedes a student's name in the name of a tab.
const STUDENT_PREFIX: &str = "ringside-student:";

/// Returns the target of a link that tells the new tab whose run it shows. Unlike an address, a tab's name does not
/// enter the browser's history.
pub(crate) fn tab_name_for(student: &str) -> String {
    format!("{STUDENT_PREFIX}{student}")
}

/// Removes the student from this tab's name, and returns that student.
pub(crate) fn take_watched_student() -> Option<String> {
    let window = gloo::utils::window();
    let student = window.name().ok()?.strip_prefix(STUDENT_PREFIX)?.to_owned();
    _ = window.set_name("");
    Some(student)
}

/// Whether the fragment is the id of an element in the document, as in a link to an anchor.
pub(crate) fn names_an_element(fragment: &str) -> bool {
    gloo::utils::document().get_element_by_id(fragment).is_some()
}

/// Writes text to the clipboard, and returns whether the browser permitted it.
pub(crate) async fn copy_to_clipboard(text: &str) -> bool {
    let navigator: JsValue = gloo::utils::window().navigator().into();
    // On a page that is not served securely there is no clipboard, whatever the types say.
    let has_clipboard = js_sys::Reflect::get(&navigator, &"clipboard".into())
        .is_ok_and(|clipboard| clipboard.is_object());
    if !has_clipboard {
        return false;
    }
    let writing = gloo::utils::window().navigator().clipboard().write_text(text);
    JsFuture::from(writing).await.is_ok()
}

/// Whether a file can be downloaded now, whatever the browser's cache has.
pub(crate) async fn is_reachable(url: &str) -> bool {
    let options = RequestInit::new();
    options.set_cache(RequestCache::NoStore);
    let answer = JsFuture::from(gloo::utils::window().fetch_with_str_and_init(url, &options)).await;
    answer.is_ok_and(|answer| answer.unchecked_into::<Response>().ok())
}

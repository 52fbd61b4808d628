//! The version of the app.

/// Returns the version, with the commit if `cargo xtask build` has written it into the document.
///
/// It is not a part of the program, because browsers would then load the program again after each commit.
pub(crate) fn version() -> String {
    let element = gloo::utils::document().query_selector("meta[name=version]").ok().flatten();
    let content = element.and_then(|element| element.get_attribute("content"));
    content.unwrap_or_else(|| env!("CARGO_PKG_VERSION").to_owned())
}

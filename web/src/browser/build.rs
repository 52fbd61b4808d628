//! What the build has written into the document.

/// Returns the version, with the commit if `cargo xtask build` has written it into the document.
///
/// It is not a part of the program, because browsers would then load the program again after each commit.
pub(crate) fn version() -> String {
    meta("version").unwrap_or_else(|| env!("CARGO_PKG_VERSION").to_owned())
}

/// Returns the address of a page of the manual, or `None` if this build has no manual.
pub(crate) fn manual_address(page: &str) -> Option<String> {
    thread_local! {
        // Every snapshot draws links to the manual.
        static FOLDER: Option<String> = meta("manual");
    }
    FOLDER.with(|folder| Some(format!("{}/{page}", folder.as_ref()?)))
}

/// Returns the address of the app as a single file, or `None` if this site has none.
pub(crate) fn download_address() -> Option<String> {
    meta("download")
}

fn meta(name: &str) -> Option<String> {
    gloo::utils::document()
        .query_selector(&format!("meta[name={name}]"))
        .ok()??
        .get_attribute("content")
}

//! Links to the manual. tests/browser/manual.spec.mjs follows each page that the app names.

use ringside_language::text;
use yew::prelude::*;

use crate::browser::build::manual_address;

/// Renders a link that opens a page in another tab, so that the run stays. A build without the manual has no link.
pub(crate) fn manual_link(page: &str, label: &str) -> Option<Html> {
    let href = manual_address(page)?;
    Some(html! { <a class="manual-link" {href} target="_blank" hreflang="en">{ label }</a> })
}

/// Renders the link to the explanation of what stands beside it.
pub(crate) fn read_more(page: &str) -> Option<Html> {
    manual_link(page, text!("Read more in the manual"))
}

//! Opening, saving and sharing runs: the URL, links, files, and the web page around an embedded app.

pub mod files;
pub mod host;
pub mod navigation;
pub(crate) mod public_address;
pub mod share;
mod tab_copy;
pub mod url;

//! `cargo xtask picture`: the picture of the page in the README.

use anyhow::Result;

use crate::context::Context;
use crate::invocation::Invocation;
use crate::node;
use crate::programs::CHROMIUM;
use crate::site;

/// The picture, by its path from the root.
const PICTURE: &str = "docs/ringside.gif";

/// Builds the page and films its first seconds.
pub(crate) fn picture(context: &Context) -> Result<()> {
    let project = &context.project;
    node::ensure()?;
    let chromium = CHROMIUM.ensure(project)?;
    node::install_packages(project)?;
    site::build(context)?;
    Invocation::new(project, "node")
        .arg("picture/film.mjs")
        .arg(project.path(PICTURE))
        .in_folder(project, "tests")
        .env(CHROMIUM.variable, chromium)
        .run("The message above says which step on the page failed.")
}

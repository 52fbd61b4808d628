//! `cargo xtask picture`: the animation in the README, the pictures of the manual and the gallery, and the link preview.

use anyhow::Result;

use crate::context::Context;
use crate::invocation::Invocation;
use crate::node;
use crate::programs::CHROMIUM;
use crate::site;

/// The scripts, each with the path from the root that it writes.
const SCRIPTS: [(&str, &str); 3] = [
    ("picture/film.mjs", "docs/ringside.gif"),
    ("picture/manual.mjs", "docs/pictures"),
    ("picture/gallery.mjs", "."),
];

/// Builds the app, and takes all pictures of it.
pub(crate) fn picture(context: &Context) -> Result<()> {
    let project = &context.project;
    node::ensure()?;
    let chromium = CHROMIUM.find_or_install(project)?;
    node::install_packages(project)?;
    site::build(context)?;
    SCRIPTS.into_iter().try_for_each(|(script, path)| {
        Invocation::new(project, "node")
            .arg(script)
            .arg(project.path(path))
            .in_folder(project, "tests")
            .env(CHROMIUM.path_variable, &chromium)
            .run("The message above says which step on the app failed.")
    })
}

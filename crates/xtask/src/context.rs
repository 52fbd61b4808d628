//! State that several tasks share. Each value is computed once, on first use.

use std::cell::{Cell, OnceCell, RefCell};
use std::sync::Arc;

use anyhow::Result;

use crate::changes::Changes;
use crate::packages::Packages;
use crate::progress::Progress;
use crate::project::Project;
use crate::site::BackgroundBuild;
use crate::times::Times;

/// Which checks `cargo xtask test` runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Suite {
    Quick,
    Ci,
    All,
}

/// The project with its packages.
#[derive(Debug)]
pub(crate) struct Context {
    /// The folder of the project.
    pub(crate) project: Project,
    /// The times of the checks.
    pub(crate) times: Times,
    /// The site, if it is built in the background.
    pub(crate) background_build: RefCell<Option<BackgroundBuild>>,
    /// The progress of the site's build.
    pub(crate) progress: Arc<Progress>,
    /// The suite whose tests and sizes the checks use.
    pub(crate) suite: Cell<Suite>,
    changes: OnceCell<Changes>,
    packages: OnceCell<Packages>,
}

impl Context {
    /// Finds the project.
    pub(crate) fn open() -> Result<Self> {
        let project = Project::find()?;
        Ok(Self {
            project,
            times: Times::default(),
            background_build: RefCell::new(None),
            progress: Arc::default(),
            suite: Cell::new(Suite::Quick),
            changes: OnceCell::new(),
            packages: OnceCell::new(),
        })
    }

    /// Limits the checks to what some changes can break.
    pub(crate) fn set_changes(&self, changes: Changes) {
        // Only the first call counts, and there is one.
        let _ = self.changes.set(changes);
    }

    /// The changes that the checks are limited to, or `None` if everything is checked.
    pub(crate) fn changes(&self) -> Option<&Changes> {
        self.changes.get()
    }

    /// The packages of the workspace.
    pub(crate) fn packages(&self) -> Result<&Packages> {
        if let Some(packages) = self.packages.get() {
            return Ok(packages);
        }
        let packages = Packages::read(&self.project, "Cargo.toml")?;
        Ok(self.packages.get_or_init(|| packages))
    }
}

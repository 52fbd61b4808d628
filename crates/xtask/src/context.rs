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
use crate::tools::{self, Tools};

/// The project with its tools and its packages.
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
    /// Whether the random tests run all their cases.
    pub(crate) is_thorough: Cell<bool>,
    changes: OnceCell<Changes>,
    tools: OnceCell<Tools>,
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
            is_thorough: Cell::new(false),
            changes: OnceCell::new(),
            tools: OnceCell::new(),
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

    /// The programs that run WebAssembly under node, and the WebAssembly target.
    pub(crate) fn tools(&self) -> Result<&Tools> {
        if let Some(tools) = self.tools.get() {
            return Ok(tools);
        }
        let tools = tools::build(self)?;
        Ok(self.tools.get_or_init(|| tools))
    }

    /// The packages of the workspace.
    pub(crate) fn packages(&self) -> Result<&Packages> {
        if let Some(packages) = self.packages.get() {
            return Ok(packages);
        }
        let packages = Packages::read(&self.project)?;
        Ok(self.packages.get_or_init(|| packages))
    }
}

//! The packages of the workspace.
//!
//! A few fields of cargo's answer are read, without `cargo_metadata`, whose dependencies would be compiled
//! before every other command of a fresh clone.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::invocation::Invocation;
use crate::project::Project;

/// The name of the WebAssembly target.
pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// A package of the workspace.
#[derive(Debug)]
pub(crate) struct Package {
    /// Its name in Cargo.toml.
    pub(crate) name: String,
    /// Its folder from the root.
    pub(crate) folder: String,
    /// Whether it contains tests that run in WebAssembly: it then depends on their library.
    pub(crate) has_wasm_tests: bool,
    /// The packages of this repository that it depends on directly.
    pub(crate) dependencies: Vec<Dependency>,
}

/// A dependency on another package of this repository.
#[derive(Debug)]
pub(crate) struct Dependency {
    pub(crate) name: String,
    /// Whether only the tests use it.
    pub(crate) is_for_tests: bool,
}

/// All packages, and cargo's target folder.
#[derive(Debug)]
pub(crate) struct Packages {
    /// The packages in cargo's order.
    pub(crate) all: Vec<Package>,
    /// Cargo's target folder.
    pub(crate) target: PathBuf,
}

impl Packages {
    /// Asks cargo for the packages of the workspace with this manifest.
    pub(crate) fn read(project: &Project, manifest: &str) -> Result<Self> {
        let advice = "A Cargo.toml is wrong: cargo's message above names it.";
        let metadata = Invocation::cargo(project)
            .args(["metadata", "--no-deps", "--format-version", "1", "--manifest-path", manifest])
            .read(advice)?;
        Self::parse(&metadata, project.root())
            .context("The answer of cargo metadata lists no packages.")
    }

    /// Parses cargo's answer, or returns `None` if a field is missing.
    fn parse(metadata: &str, root: &Path) -> Option<Self> {
        let metadata: Value = serde_json::from_str(metadata).ok()?;
        let mut all = Vec::new();
        for package in metadata["packages"].as_array()? {
            let manifest = Path::new(package["manifest_path"].as_str()?);
            let folder = manifest.parent()?.strip_prefix(root).ok()?;
            let folder = folder.to_string_lossy().replace('\\', "/");
            let dependencies = package["dependencies"].as_array()?;
            let own_dependency = |dependency: &Value| {
                dependency["path"].as_str()?;
                let name = dependency["name"].as_str()?.to_owned();
                Some(Dependency { name, is_for_tests: dependency["kind"] == "dev" })
            };
            all.push(Package {
                name: package["name"].as_str()?.to_owned(),
                has_wasm_tests: dependencies
                    .iter()
                    .any(|dependency| dependency["name"] == "wasm-bindgen-test"),
                dependencies: dependencies.iter().filter_map(own_dependency).collect(),
                folder,
            });
        }
        Some(Self { all, target: PathBuf::from(metadata["target_directory"].as_str()?) })
    }

    /// The app: the one package that is compiled for the browser only.
    pub(crate) fn app(&self) -> Result<&Package> {
        self.all
            .iter()
            .find(|package| package.folder == "web")
            .context("The workspace has no web/ package, so there is no page.")
    }

    /// The arguments that select the packages for native lints: all but the app, which has its own in wasm.
    pub(crate) fn native(&self) -> Result<[&str; 3]> {
        Ok(["--workspace", "--exclude", &self.app()?.name])
    }

    /// The arguments that select the packages for wasm checks: the app and the packages with wasm tests.
    ///
    /// Always both, because cargo compiles a dependency again for each selection of packages that enables
    /// other features of it.
    pub(crate) fn in_wasm(&self) -> Result<Vec<String>> {
        let app = ["-p".to_owned(), self.app()?.name.clone()];
        Ok(app.into_iter().chain(self.with_wasm_tests()).collect())
    }

    /// The arguments that select the packages with tests for WebAssembly.
    pub(crate) fn with_wasm_tests(&self) -> Vec<String> {
        let tested = self.all.iter().filter(|package| package.has_wasm_tests);
        tested.flat_map(|package| ["-p".to_owned(), package.name.clone()]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const METADATA: &str = r#"{
        "packages": [
            { "name": "ringside-web", "manifest_path": "/project/web/Cargo.toml",
              "dependencies": [{ "name": "yew" }] },
            { "name": "ringside-tests", "manifest_path": "/project/tests/Cargo.toml",
              "dependencies": [{ "name": "wasm-bindgen-test" }] }
        ],
        "target_directory": "/project/target"
    }"#;

    #[test]
    fn lints_of_the_app_are_checked_in_wasm() {
        let packages = Packages::parse(METADATA, Path::new("/project")).unwrap();
        assert_eq!(packages.in_wasm().unwrap(), ["-p", "ringside-web", "-p", "ringside-tests"]);
        assert_eq!(packages.native().unwrap(), ["--workspace", "--exclude", "ringside-web"]);
    }

    #[test]
    fn wasm_tests_are_in_the_packages_that_depend_on_their_library() {
        let packages = Packages::parse(METADATA, Path::new("/project")).unwrap();
        assert_eq!(packages.with_wasm_tests(), ["-p", "ringside-tests"]);
    }
}

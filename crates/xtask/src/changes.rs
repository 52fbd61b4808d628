//! Finds the changed files, so that `cargo xtask test --changed` runs only the checks that these files can break.
//!
//! Cargo says which packages depend on a changed package. The path lists below are for the files that cargo does not
//! know. They hold prefixes: `tests/package` matches both `tests/package.json` and `tests/package-lock.json`.

use std::fmt;
use std::path::Path;

use anyhow::Result;

use crate::bench;
use crate::invocation::Invocation;
use crate::packages::{Package, Packages};
use crate::project::Project;

/// The files that affect every build. If one of them has changed, every `affects_*` method returns `true`.
const BUILD_SETTINGS: [&str; 4] = ["Cargo.toml", "Cargo.lock", "rust-toolchain.toml", ".cargo/"];

/// The folder of the package with the swarm and the other tests of the whole system.
const SYSTEM_TESTS: &str = "tests";

/// The files of that package. The rest of its folder belongs to the browser tests and the compatibility cases.
const SYSTEM_TEST_FILES: [&str; 4] =
    ["tests/Cargo.toml", "tests/src/", "tests/tests/", "tests/swarm-regressions.txt"];

/// The folder with the translations.
const TRANSLATIONS: &str = "static/languages/";

/// The app's own files and the app's tests, but not the library crates that the app depends on.
const APP: [&str; 8] = [
    "web/",
    "crates/viewer/src/",
    "static/",
    "index.html",
    "tests/browser/",
    "tests/download/",
    "tests/package",
    "tests/playwright",
];

/// The files that build the static site. A change here can cause a failure that shows in only one browser, or only in
/// the single-file build of the app.
const SITE_BUILD_FILES: [&str; 6] = [
    "index.html",
    "crates/xtask/src/trunk.rs",
    "Trunk.toml",
    "crates/bundler/",
    "crates/xtask/src/site/",
    "tests/engines/",
];

/// The changed files, and the packages that they affect.
#[derive(Debug)]
pub(crate) struct Changes {
    files: Vec<String>,
    /// The folders of the packages that have changed, or that depend on a changed package.
    affected_packages: Vec<String>,
}

impl Changes {
    /// Lists the files that differ from the commit `base`, including uncommitted and untracked files. An empty `base`
    /// means the last commit that is also on the upstream branch, or `HEAD` if there is no upstream branch.
    ///
    /// # Errors
    ///
    /// Returns an error outside a git repository, or if the commit `base` does not exist.
    pub(crate) fn since(project: &Project, base: &str) -> Result<Self> {
        let git = |arguments: &[&str]| {
            let advice = "`--changed` compares the files with a commit of this git repository.";
            Invocation::new(project, "git").args(arguments).read(advice)
        };
        let base = if base.is_empty() {
            let find_upstream = ["rev-parse", "--verify", "--quiet", "@{upstream}"];
            git(&find_upstream)
                .and_then(|upstream| git(&["merge-base", "HEAD", &upstream]))
                .unwrap_or("HEAD".into())
        } else {
            base.to_owned()
        };
        // A moved file changes the package that has lost it, too.
        let changed = git(&["diff", "--name-only", "--no-renames", &base, "--"])?;
        let untracked = git(&["ls-files", "--others", "--exclude-standard"])?;
        let files = changed.lines().chain(untracked.lines()).map(str::to_owned).collect();
        Self::of(project, files)
    }

    /// Finds the packages that `files` affect, in the product's workspace and in that of the benchmarks.
    fn of(project: &Project, files: Vec<String>) -> Result<Self> {
        let mut packages = Packages::read(project, "Cargo.toml")?.all;
        packages.extend(Packages::read(project, bench::MANIFEST)?.all);
        let is_affected = |package: &&Package| {
            let mut dependencies = package.dependencies.iter();
            contains_any(package, &files)
                || dependencies.any(|dependency| has_changed(&dependency.name, &packages, &files))
        };
        let affected = packages.iter().filter(is_affected);
        let affected_packages = affected.map(|package| package.folder.clone()).collect();
        Ok(Self { files, affected_packages })
    }

    /// Whether `is_relevant` accepts the folder of an affected package, or a build setting has changed.
    fn affects_package(&self, is_relevant: impl Fn(&str) -> bool) -> bool {
        self.affected_packages.iter().any(|folder| is_relevant(folder))
            || self.touches_any(&BUILD_SETTINGS)
    }

    /// Whether the path of a changed file starts with one of `prefixes`, or a build setting has changed.
    fn touches_any(&self, prefixes: &[&str]) -> bool {
        self.any_file_matches(|file| starts_with_any(file, prefixes))
    }

    /// Whether `is_relevant` accepts a changed file, or a build setting has changed.
    fn any_file_matches(&self, is_relevant: impl Fn(&str) -> bool) -> bool {
        self.files.iter().any(|file| is_relevant(file) || starts_with_any(file, &BUILD_SETTINGS))
    }

    /// Whether a Rust file or the configuration of rustfmt has changed.
    pub(crate) fn affects_formatting(&self) -> bool {
        self.any_file_matches(|file| has_extension(file, "rs") || file == "rustfmt.toml")
    }

    /// Whether a change can affect the swarm, or the test of the predictions' accuracy.
    pub(crate) fn affects_system_tests(&self) -> bool {
        self.affects_package(|folder| folder == SYSTEM_TESTS)
    }

    /// Whether a change can break the build of the benchmarks.
    pub(crate) fn affects_benchmarks(&self) -> bool {
        self.affects_package(|folder| folder == "benches")
    }

    /// Whether a package of the product's workspace other than the app is affected.
    pub(crate) fn affects_packages_outside_web(&self) -> bool {
        self.affects_package(|folder| !["web", "benches"].contains(&folder))
    }

    /// Whether a change can break a native test. Some tests read the documentation or the translations, so those files
    /// count too.
    pub(crate) fn affects_native_tests(&self) -> bool {
        self.affects_any_package()
            || self.touches_any(&["docs/", "README.md", "tests/compatibility/", TRANSLATIONS])
    }

    /// Whether any package of the product's workspace is affected.
    pub(crate) fn affects_any_package(&self) -> bool {
        self.affects_package(|folder| folder != "benches")
    }

    /// Whether a change can affect the translatable texts in the code, or their translations.
    pub(crate) fn affects_translations(&self) -> bool {
        self.affects_any_package() || self.touches_any(&[TRANSLATIONS])
    }

    /// Whether a change can affect the Prometheus alert rules that Ringside exports.
    pub(crate) fn affects_alert_rules(&self) -> bool {
        self.any_file_matches(|file| {
            file.starts_with("crates/") && (file.contains("/export") || file.contains("/rules"))
        })
    }

    /// Whether a file in [`APP`] or a file that builds the site has changed. A change to a library crate does not
    /// count.
    pub(crate) fn affects_app(&self) -> bool {
        self.touches_any(&APP) || self.affects_site_build()
    }

    /// Whether a change can affect the built site, either directly or through a crate that is compiled into the app.
    pub(crate) fn affects_site(&self) -> bool {
        self.affects_app()
            || self.touches_any(&["docs/", "crates/version/"])
            || self.affects_package(|folder| folder == "web")
    }

    /// Whether a file in [`SITE_BUILD_FILES`] or a script in `static/` has changed.
    pub(crate) fn affects_site_build(&self) -> bool {
        let is_script = |file: &str| file.starts_with("static/") && has_extension(file, "js");
        self.touches_any(&SITE_BUILD_FILES) || self.any_file_matches(is_script)
    }
}

/// Whether one of `files` belongs to the package.
fn contains_any(package: &Package, files: &[String]) -> bool {
    files.iter().any(|file| match package.folder.as_str() {
        SYSTEM_TESTS => starts_with_any(file, &SYSTEM_TEST_FILES),
        folder => Path::new(file).starts_with(folder),
    })
}

/// Whether one of `files` belongs to the package called `name`, or to a package that is compiled into it.
fn has_changed(name: &str, packages: &[Package], files: &[String]) -> bool {
    let package = packages.iter().find(|package| package.name == name);
    let package = package.expect("every dependency with a path is a member of a workspace");
    let mut compiled_in = package.dependencies.iter().filter(|dependency| !dependency.is_for_tests);
    contains_any(package, files)
        || compiled_in.any(|dependency| has_changed(&dependency.name, packages, files))
}

fn has_extension(file: &str, extension: &str) -> bool {
    Path::new(file).extension().is_some_and(|actual| actual == extension)
}

fn starts_with_any(file: &str, prefixes: &[&str]) -> bool {
    prefixes.iter().any(|prefix| file.starts_with(prefix))
}

impl fmt::Display for Changes {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &*self.files {
            [] => out.write_str("No file has changed."),
            [file] => write!(out, "Changed: {file}."),
            [file, others @ ..] => write!(out, "Changed: {file} and {} more.", others.len()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn changes(file: &str) -> Changes {
        Changes::of(&Project::find().unwrap(), vec![file.to_owned()]).unwrap()
    }

    #[test]
    fn a_change_of_the_app_leaves_the_packages_alone() {
        let app = changes("web/src/app.rs");
        assert!(
            app.affects_any_package()
                && app.affects_app()
                && app.affects_site()
                && app.affects_formatting()
        );
        assert!(app.affects_native_tests() && !app.affects_benchmarks());
        assert!(
            !app.affects_packages_outside_web()
                && !app.affects_system_tests()
                && !app.affects_site_build()
        );
    }

    #[test]
    fn a_change_of_the_store_reaches_the_site_but_not_the_app() {
        let store = changes("crates/store/src/ring.rs");
        assert!(
            store.affects_system_tests()
                && store.affects_packages_outside_web()
                && store.affects_site()
                && !store.affects_app()
        );
    }

    #[test]
    fn a_change_reaches_the_packages_that_depend_on_it_in_both_workspaces() {
        let lab = changes("crates/lab/src/lab.rs");
        assert!(lab.affects_system_tests() && lab.affects_benchmarks() && lab.affects_site());
        let command = changes("crates/cli/src/main.rs");
        assert_eq!(command.affected_packages, ["crates/cli"]);
        assert!(command.affects_native_tests() && !command.affects_site());
        let benchmark = changes("benches/src/main.rs");
        assert!(benchmark.affects_benchmarks() && !benchmark.affects_any_package());
    }

    #[test]
    fn a_dependency_of_tests_affects_only_its_direct_users() {
        let sizes = changes("crates/test-size/src/lib.rs");
        assert!(sizes.affects_system_tests() && !sizes.affects_benchmarks());
    }

    #[test]
    fn a_browser_test_belongs_to_no_package() {
        let browser_test = changes("tests/browser/clock.mjs");
        assert!(browser_test.affects_app() && !browser_test.affects_any_package());
    }

    #[test]
    fn a_document_is_read_by_tests_and_is_a_part_of_the_site() {
        let document = changes("docs/about.md");
        assert!(document.affects_native_tests());
        assert!(!document.affects_any_package() && document.affects_site());
    }

    #[test]
    fn exported_rules_depend_on_their_writers() {
        assert!(changes("crates/planning/src/rules/prometheus.rs").affects_alert_rules());
        assert!(changes("crates/cli/src/export.rs").affects_alert_rules());
        assert!(!changes("crates/planning/src/advisor/row.rs").affects_alert_rules());
    }

    #[test]
    fn the_lock_can_break_everything() {
        let lock = changes("Cargo.lock");
        assert!(
            lock.affects_system_tests()
                && lock.affects_packages_outside_web()
                && lock.affects_site()
                && lock.affects_site_build()
                && lock.affects_alert_rules()
        );
    }
}

//! Finds the changed files, so that `cargo xtask test --changed` runs only the checks that these files can break.
//!
//! The path lists below hold prefixes: `tests/package` matches both `tests/package.json` and `tests/package-lock.json`.

use std::fmt;
use std::path::Path;

use anyhow::Result;

use crate::invocation::Invocation;
use crate::project::Project;

/// The files that affect every build. If one of them has changed, every `affects_*` method returns `true`.
const BUILD_SETTINGS: [&str; 4] = ["Cargo.toml", "Cargo.lock", "rust-toolchain.toml", ".cargo/"];

/// The core: the store, the simulator, their helper crates, and the crates and tests that check the store's behaviour.
const CORE: [&str; 8] = [
    "crates/random/",
    "crates/sorted/",
    "crates/store/",
    "crates/sim/",
    "crates/staleness/",
    "crates/checker/",
    "tests/src/",
    "tests/swarm-regressions.txt",
];

/// Packages that only build and check the others.
const BUILD_TOOLS: [&str; 3] = ["crates/xtask/", "crates/tidy/", "crates/bundler/"];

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

/// The changed files.
#[derive(Debug)]
pub(crate) struct Changes {
    files: Vec<String>,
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
        let changed = git(&["diff", "--name-only", &base, "--"])?;
        let untracked = git(&["ls-files", "--others", "--exclude-standard"])?;
        Ok(Self { files: changed.lines().chain(untracked.lines()).map(str::to_owned).collect() })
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

    /// Whether a file in [`CORE`] has changed.
    pub(crate) fn affects_core(&self) -> bool {
        self.touches_any(&CORE)
    }

    /// Whether a package outside `web/` has changed.
    pub(crate) fn affects_packages_outside_web(&self) -> bool {
        self.touches_any(&["crates/", "tests/src/", "tests/tests/", "tests/Cargo.toml"])
    }

    /// Whether a change can break the tests of a package outside `web/`. Some of these tests read the documentation or
    /// the translations, so those files count too.
    fn affects_tests_outside_web(&self) -> bool {
        self.affects_packages_outside_web()
            || self.touches_any(&["docs/", "README.md", "tests/compatibility/", TRANSLATIONS])
    }

    /// Whether a change can break any native test, including the tests in `web/`.
    pub(crate) fn affects_native_tests(&self) -> bool {
        self.affects_tests_outside_web() || self.touches_any(&["web/"])
    }

    /// Whether any package has changed.
    pub(crate) fn affects_any_package(&self) -> bool {
        self.affects_packages_outside_web() || self.touches_any(&["web/"])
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
        let is_outside_site = |file: &str| {
            starts_with_any(file, &BUILD_TOOLS) || starts_with_any(file, &["crates/cli/"])
        };
        self.affects_app()
            || self.touches_any(&["docs/"])
            || self.any_file_matches(|file| file.starts_with("crates/") && !is_outside_site(file))
    }

    /// Whether a file in [`SITE_BUILD_FILES`] or a script in `static/` has changed.
    pub(crate) fn affects_site_build(&self) -> bool {
        let is_script = |file: &str| file.starts_with("static/") && has_extension(file, "js");
        self.touches_any(&SITE_BUILD_FILES) || self.any_file_matches(is_script)
    }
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
        Changes { files: vec![file.to_owned()] }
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
        assert!(app.affects_native_tests() && !app.affects_tests_outside_web());
        assert!(
            !app.affects_packages_outside_web() && !app.affects_core() && !app.affects_site_build()
        );
    }

    #[test]
    fn a_change_of_the_store_reaches_the_site_but_not_the_app() {
        let store = changes("crates/store/src/ring.rs");
        assert!(
            store.affects_core()
                && store.affects_packages_outside_web()
                && store.affects_site()
                && !store.affects_app()
        );
    }

    #[test]
    fn a_document_is_read_by_tests_and_is_a_part_of_the_site() {
        let document = changes("docs/about.md");
        assert!(document.affects_native_tests() && document.affects_tests_outside_web());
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
            lock.affects_core()
                && lock.affects_packages_outside_web()
                && lock.affects_site()
                && lock.affects_site_build()
                && lock.affects_alert_rules()
        );
    }
}

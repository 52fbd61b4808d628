//! `cargo xtask test`: all checks of the project. The quick checks come first, so that a failure shows early.

use std::env;
use std::path::PathBuf;

use anyhow::{Result, bail};
use ringside_test_size::{Sizes, THOROUGH_VARIABLE};

use crate::arguments::TestOptions;
use crate::bench;
use crate::browser;
use crate::changes::Changes;
use crate::context::{Context, Suite};
use crate::invocation::Invocation;
use crate::licences;
use crate::node;
use crate::packages::WASM_TARGET;
use crate::programs::{self, CHROMIUM, FIREFOX, NOTO_SANS, PROMTOOL, Program, WEBKIT};
use crate::report::Report;
use crate::site::{self, BackgroundBuild, Profile};
use crate::swarm;
use crate::tools;
use crate::trunk;
use crate::wars;

/// The environment variable from which proptest takes its random seed. `.cargo/config.toml` gives it a fixed value.
const PROPTEST_SEED_VARIABLE: &str = "PROPTEST_RNG_SEED";

/// The one ignored test that takes too long even for `--all`.
const MANUAL_TEST: &str =
    "three_operations_on_three_nodes_have_the_same_outcomes_without_any_saving";

/// The argument with which Playwright runs only the browser tests of the quick suite.
const QUICK_TESTS: &str = "--grep=@quick";

/// The test programs of the quick suite. Between them they cover each mechanism of the store and each view. The other
/// programs take too long to compile or to run; unit tests compile their crate a second time.
const QUICK_PROGRAMS: [&str; 6] = ["store", "cluster", "staleness", "checker", "viewer", "golden"];

/// The name of the cargo profile in which the tests are compiled.
const TEST_PROFILE: &str = "checked";

/// The arguments that select the packages which are tested in [`TEST_PROFILE`]. The bundler is tested in the profile in
/// which it builds the site, so that its large dependencies are not compiled a second time.
const TESTED_PACKAGES: [&str; 3] = ["--workspace", "--exclude", site::BUNDLER];

#[derive(Clone, Copy)]
struct Check {
    /// The name for `--only` and for the report.
    name: &'static str,
    /// A few words that say what is checked.
    description: &'static str,
    /// The names of the checks that must pass before this check can run.
    prerequisites: &'static [&'static str],
    /// The external programs that the check needs, besides cargo and Node.js.
    programs: &'static [Program],
    /// Returns whether the changed files can break the check. With `--changed`, the check is skipped if they cannot.
    is_affected_by: fn(&Changes) -> bool,
    run: fn(&Context) -> Result<()>,
}

/// All checks, in the order in which they run. Each check comes after its prerequisites.
#[rustfmt::skip]
const CHECKS: [Check; 27] = [
    Check { name: "tidy", description: "the house rules", prerequisites: &[], programs: &[], is_affected_by: |_| true, run: check_tidy },
    Check { name: "format", description: "rustfmt", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_formatting, run: check_format },
    Check { name: "clippy", description: "lints, natively", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_packages_outside_web, run: check_clippy },
    Check { name: "clippy-wasm", description: "lints, for wasm", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_any_package, run: check_clippy_wasm },
    Check { name: "quick-tests", description: "the native tests of the store, its measurement and the app", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_native_tests, run: check_quick_tests },
    Check { name: "tests", description: "all unit, property and whole-cluster tests", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_native_tests, run: check_tests },
    Check { name: "served-app", description: "the app as `serve` builds it", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_site, run: check_served_app },
    Check { name: "quick-browser", description: "its start, digests, demo, a lesson and a puzzle in Chromium", prerequisites: &["served-app"], programs: &[CHROMIUM], is_affected_by: Changes::affects_site, run: check_quick_browser },
    Check { name: "served-browser", description: "all of that build in Chromium", prerequisites: &["served-app"], programs: &[CHROMIUM], is_affected_by: Changes::affects_site, run: check_served_browser },
    Check { name: "bundler", description: "the tests of the bundler", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_site_build, run: check_bundler },
    Check { name: "doctests", description: "the examples in the docs", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_packages_outside_web, run: check_doctests },
    Check { name: "benches", description: "the benchmarks compile", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_benchmarks, run: check_benches },
    Check { name: "swarm", description: "random clusters under random faults", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_system_tests, run: swarm::check },
    Check { name: "prediction-accuracy", description: "the cluster against its prediction", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_system_tests, run: wars::check },
    Check { name: "languages", description: "the texts that a language lacks, listed", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_translations, run: check_languages },
    Check { name: "rules", description: "the exported alert rules in promtool", prerequisites: &[], programs: &[PROMTOOL], is_affected_by: Changes::affects_alert_rules, run: check_rules },
    Check { name: "docs", description: "rustdoc", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_any_package, run: check_docs },
    Check { name: "wasm", description: "the tests in wasm, under node", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_packages_outside_web, run: check_wasm },
    Check { name: "site", description: "the app in release", prerequisites: &[], programs: &[], is_affected_by: Changes::affects_site, run: check_site },
    Check { name: "bundle-size", description: "what a visitor downloads", prerequisites: &["site"], programs: &[CHROMIUM], is_affected_by: Changes::affects_site, run: bench::check_weight },
    Check { name: "browser", description: "the app in Chromium, and its digests against native ones", prerequisites: &["site"], programs: &[CHROMIUM], is_affected_by: Changes::affects_site, run: check_browser },
    Check { name: "wide-font", description: "the layout tests in Noto Sans", prerequisites: &["site"], programs: &[CHROMIUM, NOTO_SANS], is_affected_by: Changes::affects_app, run: check_wide_font },
    Check { name: "smoke", description: "only the smoke test of the site in Chromium", prerequisites: &["site"], programs: &[CHROMIUM], is_affected_by: Changes::affects_site_build, run: check_smoke },
    Check { name: "trunk", description: "the smoke test of the app that trunk builds", prerequisites: &[], programs: &[CHROMIUM], is_affected_by: Changes::affects_site_build, run: trunk::check },
    Check { name: "single-file", description: "the smoke test and traps in the single file", prerequisites: &[], programs: &[CHROMIUM], is_affected_by: Changes::affects_site_build, run: check_single_file },
    Check { name: "firefox", description: "the smoke test and every screen in Firefox", prerequisites: &["site"], programs: &[CHROMIUM, FIREFOX], is_affected_by: Changes::affects_site_build, run: check_firefox },
    Check { name: "webkit", description: "the smoke test and every screen in WebKit", prerequisites: &["site"], programs: &[CHROMIUM, WEBKIT], is_affected_by: Changes::affects_site_build, run: check_webkit },
];

/// The checks of a plain `cargo xtask test`.
const DEFAULT_CHECKS: [&str; 3] = ["quick-tests", "served-app", "quick-browser"];

/// The last lines of a plain `cargo xtask test`.
const WHAT_ALL_ADDS: &str = "This was the quick suite. `cargo xtask test --all` adds all other native tests, at larger sizes,\n\
    all browser tests, the lints, the swarm, the release site, Firefox and WebKit.";

/// The checks that `--all` leaves out, because `tests`, `site` and `browser` do the same and more.
const REPEATED_CHECKS: [&str; 5] =
    ["quick-tests", "served-app", "quick-browser", "served-browser", "smoke"];

/// The checks that rarely break. `--ci` leaves them out.
#[rustfmt::skip]
const RARE_CHECKS: [&str; 9] = [
    "benches", "prediction-accuracy", "docs", "wasm", "wide-font", "trunk", "single-file", "firefox", "webkit",
];

/// The checks from which `--changed` chooses.
#[rustfmt::skip]
const CHANGED_CHECKS: [&str; 13] = [
    "tidy", "format", "clippy", "clippy-wasm", "tests", "served-browser", "benches", "docs",
    "wasm", "trunk", "single-file", "firefox", "webkit",
];

/// Runs the selected checks, and returns whether all of them passed.
///
/// A failed check returns `Ok(false)` and not an error, because an error message would be printed after the summary,
/// which should come last.
pub(crate) fn test(context: &Context, options: &TestOptions) -> Result<bool> {
    if options.list {
        for check in CHECKS {
            let suffix = match check.name {
                name if is_in_suite(name, Suite::Quick) => "",
                name if is_in_suite(name, Suite::Ci) => " (with --ci or --all)",
                name => match (CHANGED_CHECKS.contains(&name), is_in_suite(name, Suite::All)) {
                    (true, true) => " (with --changed or --all)",
                    (true, false) => " (with --changed)",
                    (false, true) => " (with --all)",
                    (false, false) => " (with --only)",
                },
            };
            println!("{:20} {}{suffix}", check.name, check.description);
        }
        return Ok(true);
    }
    let suite = match (options.all, options.ci) {
        (true, _) => Suite::All,
        (_, true) => Suite::Ci,
        _ => Suite::Quick,
    };
    context.suite.set(suite);
    let mut names = options.only.clone();
    if names.is_empty() && suite == Suite::Quick && options.changed.is_some() {
        names.extend(CHANGED_CHECKS.map(str::to_owned));
    }
    let mut checks = select_checks(&names, suite)?;
    if let Some(base) = &options.changed {
        let changes = Changes::since(&context.project, base)?;
        checks = affected_checks(checks, &changes);
        // Some checks later read the changes from the context, so that they can run fewer tests.
        context.set_changes(changes);
    }
    let programs: Vec<&Program> = checks.iter().flat_map(|check| check.programs).collect();
    let has_declined_install = !programs::install_missing(&context.project, &programs)?;
    // Start to build the app in the background while the earlier checks run. With --fail-fast this could be wasted
    // work, because a failure may stop the run before the app is needed.
    let build_index = checks.iter().position(|check| ["served-app", "site"].contains(&check.name));
    if let Some(index) = build_index.filter(|index| *index > 0 && !options.fail_fast) {
        context
            .background_build
            .replace(Some(BackgroundBuild::start(context, checks[index].name)?));
    }
    let mut report = Report::default();
    for check in checks {
        let missing_program =
            check.programs.iter().find(|program| !program.is_installed(&context.project));
        if options.fail_fast && report.has_failure() {
            report.not_run(check.name, "an earlier check failed");
        } else if let Some(prerequisite) =
            check.prerequisites.iter().find(|prerequisite| !report.has_passed(prerequisite))
        {
            report.not_run(check.name, &format!("it needs {prerequisite}"));
        } else if let Some(program) =
            missing_program.filter(|_| has_declined_install || options.missing == "fail")
        {
            report.not_run(check.name, &format!("{} is not installed", program.title));
        } else if let Some(program) = missing_program.filter(|program| **program != CHROMIUM) {
            report.skip(check.name, program.not_found_message());
        } else {
            let run = || (check.run)(context);
            report.run_check(check.name, check.description, &context.times, run);
        }
    }
    let has_passed = report.finish_with_summary(&context.times);
    if names.is_empty() && suite == Suite::Quick {
        println!("\n{WHAT_ALL_ADDS}");
    }
    Ok(has_passed)
}

/// Returns the checks that the changes can break, with their prerequisites, and prints the skipped checks.
fn affected_checks(checks: Vec<Check>, changes: &Changes) -> Vec<Check> {
    let affected = checks.iter().filter(|check| (check.is_affected_by)(changes));
    let needed: Vec<&str> = affected
        .flat_map(|check| check.prerequisites.iter().chain([&check.name]))
        .copied()
        .collect();
    let (kept, skipped): (Vec<_>, Vec<_>) =
        checks.into_iter().partition(|check| needed.contains(&check.name));
    let skipped: Vec<&str> = skipped.iter().map(|check| check.name).collect();
    println!("{changes}");
    println!("Skipped, because the changes cannot affect them: {}.", skipped.join(", "));
    kept
}

fn is_in_suite(name: &str, suite: Suite) -> bool {
    match suite {
        Suite::Quick => DEFAULT_CHECKS.contains(&name),
        Suite::Ci => !REPEATED_CHECKS.contains(&name) && !RARE_CHECKS.contains(&name),
        Suite::All => !REPEATED_CHECKS.contains(&name),
    }
}

/// Returns the named checks and their prerequisites, in order. If `names` is empty, returns the checks of `suite`.
fn select_checks(names: &[String], suite: Suite) -> Result<Vec<Check>> {
    if names.is_empty() {
        return Ok(CHECKS.into_iter().filter(|check| is_in_suite(check.name, suite)).collect());
    }
    let mut wanted: Vec<&str> = names.iter().map(String::as_str).collect();
    if let Some(unknown) =
        wanted.iter().find(|name| CHECKS.iter().all(|check| check.name != **name))
    {
        let known: Vec<_> = CHECKS.iter().map(|check| check.name).collect();
        let known = known.join(", ");
        bail!("There is no check {unknown}. There are: {known}.");
    }
    // Add the prerequisites. Each comes earlier in `CHECKS` than the check that needs it, so one pass in reverse also
    // finds the prerequisites of prerequisites.
    for check in CHECKS.iter().rev().filter(|check| !check.prerequisites.is_empty()) {
        if wanted.contains(&check.name) {
            wanted.extend(check.prerequisites);
        }
    }
    Ok(CHECKS.into_iter().filter(|check| wanted.contains(&check.name)).collect())
}

/// The advice to print when a failed program, such as clippy, has already printed its own errors.
const SEE_ABOVE: &str = "The places are named above.";

/// Checks the notices of libraries, and the house rules.
pub(crate) fn check_tidy(context: &Context) -> Result<()> {
    licences::check(&context.project)?;
    Invocation::cargo(&context.project).args(["run", "-p", "ringside-tidy"]).run(SEE_ABOVE)
}

fn check_format(context: &Context) -> Result<()> {
    Invocation::cargo(&context.project)
        .args(["fmt", "--all", "--check"])
        .run("Run `cargo fmt --all` and look at what it changed.")?;
    // The benchmarks are a separate workspace, which `--all` does not cover. Formatting them does not download or build
    // their dependencies.
    Invocation::cargo(&context.project)
        .args(["fmt", "--check", "--manifest-path", bench::MANIFEST])
        .run("Run `cargo fmt` in benches/ and look at what it changed.")
}

fn check_clippy(context: &Context) -> Result<()> {
    let clippy = Invocation::cargo(&context.project)
        .arg("clippy")
        .args(context.packages()?.native()?)
        .args(["--all-targets", "--", "-D", "warnings"]);
    context.times.run_compilation(clippy, SEE_ABOVE)
}

fn check_clippy_wasm(context: &Context) -> Result<()> {
    tools::ensure_wasm_target(&context.project)?;
    let clippy = Invocation::cargo(&context.project)
        .args(["clippy", "--target", WASM_TARGET])
        .args(context.packages()?.in_wasm()?)
        .args(["--all-targets", "--", "-D", "warnings"]);
    context.times.run_compilation(clippy, SEE_ABOVE)
}

fn check_quick_tests(context: &Context) -> Result<()> {
    let programs = QUICK_PROGRAMS.map(|name| format!("--test={name}"));
    let cargo = || test_runner(context).args(&programs);
    context.times.run_compilation(cargo().arg("--no-run"), SEE_ABOVE)?;
    context.times.run_tests(cargo().arg("--no-fail-fast"), SEE_ABOVE)
}

fn check_tests(context: &Context) -> Result<()> {
    run_native_tests(context, None, SEE_ABOVE)
}

fn check_bundler(context: &Context) -> Result<()> {
    let bundler_tests =
        Invocation::cargo(&context.project).args(["test", "--profile", "dev", "-p", site::BUNDLER]);
    context.times.run_tests(bundler_tests, SEE_ABOVE)
}

/// Runs all native tests.
///
/// `seed` replaces the fixed seed of the property tests, and `advice` is printed if a test fails.
pub(crate) fn run_native_tests(context: &Context, seed: Option<u64>, advice: &str) -> Result<()> {
    let sizes = match context.suite.get() {
        _ if seed.is_some() => Sizes::Large,
        Suite::Quick => Sizes::Quick,
        Suite::Ci | Suite::All => Sizes::Ci,
    };
    let cargo = || test_runner(context).arg("--tests");
    context.times.run_compilation(cargo().arg("--no-run"), SEE_ABOVE)?;
    let mut tests = cargo().arg("--no-fail-fast");
    if let Some(value) = sizes.variable_value() {
        tests = tests.env(THOROUGH_VARIABLE, value);
        tests = tests.args(["--", "--include-ignored", "--skip", MANUAL_TEST]);
    }
    if let Some(seed) = seed {
        tests = tests.env(PROPTEST_SEED_VARIABLE, seed.to_string());
    }
    context.times.run_tests(tests, advice)
}

/// Returns the command that runs native tests, in parallel where cargo-nextest is installed.
fn test_runner(context: &Context) -> Invocation {
    let has_nextest = crate::program::succeeds("cargo", &["nextest", "--version"]);
    let subcommand: &[&str] =
        if has_nextest { &["nextest", "run", "--cargo-profile"] } else { &["test", "--profile"] };
    test_command(context, subcommand)
}

/// Returns a cargo command for native tests. `subcommand` ends with the flag that takes the profile. All of these
/// commands share their packages and [`crate::rustc_wrapper`], so that cargo compiles nothing twice.
fn test_command(context: &Context, subcommand: &[&str]) -> Invocation {
    Invocation::cargo(&context.project)
        .env("RUSTC_WORKSPACE_WRAPPER", env::current_exe().unwrap_or_default())
        .args(subcommand)
        .arg(TEST_PROFILE)
        .args(TESTED_PACKAGES)
}

/// Returns the command for one integration test of the command line and one of the package in `tests/`, which also builds
/// the binaries of both. With only the first test, cargo would compile the macros and all their users a second time.
fn binary_tests(context: &Context) -> Invocation {
    test_command(context, &["test", "--test", "ringside", "--test", "golden", "--profile"])
}

/// Compiles a binary in the profile of the tests, and returns its path. `name` is `ringside` or a binary in
/// `tests/src/bin`.
pub(crate) fn build_binary(context: &Context, name: &str) -> Result<PathBuf> {
    context.times.run_compilation(binary_tests(context).arg("--no-run"), SEE_ABOVE)?;
    let program = context.packages()?.target.join(TEST_PROFILE).join(name);
    Ok(program.with_extension(env::consts::EXE_EXTENSION))
}

/// Lists the texts that lack a translation. Only a release needs every text in every language.
fn check_languages(context: &Context) -> Result<()> {
    Invocation::new(&context.project, build_binary(context, "languages")?).run(SEE_ABOVE)
}

/// Tests the rules that `ringside export` writes.
fn check_rules(context: &Context) -> Result<()> {
    let promtool = PROMTOOL.require(&context.project)?;
    let cargo = binary_tests(context).arg("export::").env(PROMTOOL.path_variable, promtool);
    context.times.run_tests(cargo, SEE_ABOVE)
}

fn check_doctests(context: &Context) -> Result<()> {
    context.times.run_tests(test_command(context, &["test", "--doc", "--profile"]), SEE_ABOVE)
}

fn check_benches(context: &Context) -> Result<()> {
    let check = Invocation::cargo(&context.project).args([
        "check",
        "--locked",
        "--all-targets",
        "--manifest-path",
        bench::MANIFEST,
    ]);
    context.times.run_compilation(check, SEE_ABOVE)
}

fn check_docs(context: &Context) -> Result<()> {
    tools::ensure_wasm_target(&context.project)?;
    let packages = context.packages()?;
    let doc = || {
        Invocation::cargo(&context.project)
            .args(["doc", "--no-deps"])
            .env("RUSTDOCFLAGS", "-D warnings")
    };
    context.times.run_compilation(doc().args(packages.native()?), SEE_ABOVE)?;
    let app_arguments = ["--target", WASM_TARGET, "-p", &packages.app()?.name];
    context.times.run_compilation(doc().args(app_arguments), SEE_ABOVE)
}

fn check_wasm(context: &Context) -> Result<()> {
    node::ensure()?;
    let packages = context.packages()?.with_wasm_tests();
    if packages.is_empty() {
        bail!("No package depends on wasm-bindgen-test, so nothing can be tested in wasm.");
    }
    let runner = tools::build(context)?.test_runner();
    let cargo = || {
        Invocation::cargo(&context.project)
            .args(["--config", &runner, "test", "--target", WASM_TARGET, "--profile", TEST_PROFILE])
            .arg("--tests")
            .args(&packages)
            .quiet_env("WASM_BINDGEN_TEST_ONLY_NODE", "1")
    };
    context.times.run_compilation(cargo().arg("--no-run"), SEE_ABOVE)?;
    context.times.run_tests(cargo(), SEE_ABOVE)
}

/// Waits for the background build of the site, or builds the site now if no background build was started.
fn check_site(context: &Context) -> Result<()> {
    context.background_build.take().map_or_else(|| site::build(context), BackgroundBuild::finish)
}

/// Returns the folder of the build that the default checks test. A running `serve` has another one.
fn served_folder(context: &Context) -> Result<PathBuf> {
    Ok(context.packages()?.target.join("serve-tested"))
}

fn check_served_app(context: &Context) -> Result<()> {
    let build = || site::build_in(context, Profile::LOCAL, &served_folder(context)?);
    context.background_build.take().map_or_else(build, BackgroundBuild::finish)
}

fn check_quick_browser(context: &Context) -> Result<()> {
    let folder = served_folder(context)?;
    browser::playwright(context, "served", |playwright| {
        playwright.arg(QUICK_TESTS).env("RINGSIDE_DIST", folder)
    })
}

fn check_served_browser(context: &Context) -> Result<()> {
    let folder = served_folder(context)?;
    browser::playwright(context, "served", |playwright| {
        playwright.args(only_browser_test(context)).env("RINGSIDE_DIST", folder)
    })
}

fn check_browser(context: &Context) -> Result<()> {
    browser::playwright(context, "chromium", |playwright| {
        let without_long_tests =
            (context.suite.get() == Suite::Ci).then_some("--grep-invert=@long");
        playwright.args(only_browser_test(context)).args(without_long_tests)
    })
}

/// Selects the quick tests if only a library has changed. They are then enough, because the texts and figures of
/// libraries are tested natively.
fn only_browser_test(context: &Context) -> Option<&'static str> {
    let is_app_unchanged = context.changes().is_some_and(|changes| !changes.affects_app());
    is_app_unchanged.then_some(QUICK_TESTS)
}

/// Runs the smoke test in Chromium. The test is in the folder `engines/`, because it runs in every browser engine. The
/// GitHub workflow requires this test to pass before it publishes the site.
fn check_smoke(context: &Context) -> Result<()> {
    browser::playwright(context, "chromium", |playwright| playwright.arg("engines/"))
}

fn check_wide_font(context: &Context) -> Result<()> {
    browser::playwright_with(context, "wide-font", &NOTO_SANS)
}

fn check_firefox(context: &Context) -> Result<()> {
    browser::playwright_with(context, "firefox", &FIREFOX)
}

fn check_webkit(context: &Context) -> Result<()> {
    browser::playwright_with(context, "webkit", &WEBKIT)
}

fn check_single_file(context: &Context) -> Result<()> {
    let folder = context.packages()?.target.join("single-file");
    // The check `trunk` has already compiled the libraries in this profile, so reusing the profile saves time.
    site::build_single_in(context, Profile::LOCAL, &folder)?;
    let app_url = format!("file://{}", folder.join(site::SINGLE_FILE_NAME).display());
    browser::playwright(context, "chromium", |playwright| {
        playwright.args(["engines/", "browser/stopped"]).env("RINGSIDE_PAGE", app_url)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(only: &[&str]) -> Vec<&'static str> {
        let only: Vec<String> = only.iter().map(|&name| name.to_owned()).collect();
        select_checks(&only, Suite::Quick).unwrap().iter().map(|check| check.name).collect()
    }

    #[test]
    fn every_needed_check_is_an_earlier_one() {
        for (index, check) in CHECKS.iter().enumerate() {
            for need in check.prerequisites {
                assert!(CHECKS[..index].iter().any(|earlier| earlier.name == *need), "{need}");
            }
        }
    }

    #[test]
    fn a_selected_check_includes_those_that_it_needs() {
        assert_eq!(names(&["browser"]), ["site", "browser"]);
        assert_eq!(names(&["docs", "tidy"]), ["tidy", "docs"]);
    }

    #[test]
    fn the_long_checks_run_only_with_all() {
        assert_eq!(names(&[]), ["quick-tests", "served-app", "quick-browser"]);
        let left_out = |suite| -> Vec<&str> {
            let names = CHECKS.iter().map(|check| check.name);
            names.filter(|name| !is_in_suite(name, suite)).collect()
        };
        assert_eq!(
            left_out(Suite::All),
            ["quick-tests", "served-app", "quick-browser", "served-browser", "smoke"]
        );
        assert_eq!(
            left_out(Suite::Ci)[4..].join(" "),
            "benches prediction-accuracy docs wasm wide-font smoke trunk single-file firefox webkit"
        );
    }

    #[test]
    fn an_unknown_check_is_refused() {
        assert!(select_checks(&["browsers".to_owned()], Suite::Quick).is_err());
    }
}

//! The samples in the manual. Every `sh` block that calls `ringside` is run, and must succeed.
//!
//! A line that ends in `# exits with 1` must have that status instead. If a `text` block follows, it must be the output.
//! `RINGSIDE_BLESS=1 cargo test -p ringside-cli --test ringside samples -- --include-ignored` writes the output into the pages.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, bail};
use ringside_test_files::assert_current;

use super::in_repository;

/// A temporary folder with the files that samples expect their reader to have.
pub(crate) struct Folder(PathBuf);

impl Folder {
    pub(crate) fn new(name: &str) -> Self {
        let path = std::env::temp_dir().join(format!("ringside-{name}-{}", std::process::id()));
        fs::create_dir_all(&path).expect("a temporary folder");
        let latencies = in_repository("tests/compatibility/latencies/proxyhistograms.txt");
        fs::copy(latencies, path.join("proxy.txt")).expect("a latency file");
        let homework = fs::read_to_string(in_repository("tests/compatibility/homework.txt"));
        let homework = homework.expect("a solution for each lesson");
        let link =
            homework.lines().find_map(|line| line.strip_prefix("quorums\t")).expect("a link");
        fs::write(path.join("class.csv"), format!("Ann,{link}\n")).expect("a class list");
        Self(path)
    }

    /// Runs a script with `ringside` on the path, and returns its output, or its errors if a status is unexpected.
    pub(crate) fn run(&self, script: &str) -> Result<String> {
        let expect_status = |line: &str| match line.split_once("# exits with ") {
            Some((command, status)) => format!("{command} && exit 1 || test $? = {status}"),
            None => line.to_owned(),
        };
        let checked: Vec<String> = script.lines().map(expect_status).collect();
        let program = Path::new(env!("CARGO_BIN_EXE_ringside")).parent().expect("its folder");
        let others = std::env::var_os("PATH").unwrap_or_default();
        let directories = std::iter::once(program.to_owned()).chain(std::env::split_paths(&others));
        let mut shell = Command::new("bash");
        shell.args(["-e", "-o", "pipefail", "-c", &checked.join("\n")]).current_dir(&self.0);
        shell.env("PATH", std::env::join_paths(directories).expect("a path")).env("HOME", &self.0);
        shell.env_remove("CLICOLOR_FORCE");
        // A Slurm script runs once for each task of its array.
        let array = script.lines().find_map(|line| line.strip_prefix("#SBATCH --array=1-"));
        let mut printed = String::new();
        for task in 1..=array.map_or(1, |last| last.parse().expect("a number of tasks")) {
            let output = shell.env("SLURM_ARRAY_TASK_ID", task.to_string()).output();
            let output = output.expect("bash starts");
            printed += &String::from_utf8_lossy(&output.stdout);
            if !output.status.success() {
                let errors = String::from_utf8_lossy(&output.stderr);
                bail!("{script}\n{}\n{printed}{errors}", output.status);
            }
        }
        Ok(printed)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).ok();
    }
}

#[test]
fn the_sample_of_the_readme_succeeds_and_prints_what_follows_it() {
    assert!(check_samples(vec![in_repository("README.md")], "readme") > 0);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_samples_of_the_manual_succeed_and_print_what_follows_them() {
    let mut pages = Vec::new();
    for folder in ["docs", "docs/teaching"] {
        let entries = fs::read_dir(in_repository(folder)).expect("the manual");
        let paths = entries.map(|entry| entry.expect("a file").path());
        pages.extend(paths.filter(|path| path.extension().is_some_and(|ending| ending == "md")));
    }
    let samples = check_samples(pages, "samples");
    assert!(samples >= 15, "only {samples} samples were found");
}

/// Runs the samples of some pages in a temporary folder, and returns their number.
fn check_samples(pages: Vec<PathBuf>, folder_name: &str) -> usize {
    let mut samples = 0;
    for path in pages {
        let folder = Folder::new(folder_name);
        let page = fs::read_to_string(&path).expect("a page is text");
        let expected = with_output(&page, |script| {
            samples += 1;
            folder.run(script).unwrap_or_else(|error| panic!("{}:\n{error:#}", path.display()))
        });
        assert_current(&path, &expected);
    }
    samples
}

#[test]
fn a_sample_with_a_wrong_status_or_stale_output_is_noticed() {
    let folder = Folder::new("wrong-samples");
    assert!(folder.run("ringside run nowhere | head -1\nringside lessons").is_err());
    assert!(folder.run("ringside lessons  # exits with 1").is_err());
    assert!(folder.run("ringside run nowhere  # exits with 1").is_err());
    assert!(folder.run("ringside run nowhere  # exits with 2").is_ok());
    let page = "```sh\nringside clock A:1 A:2\n```\n\n```text\nconcurrent\n```\n";
    assert_ne!(with_output(page, |script| folder.run(script).expect("it succeeds")), page);
}

/// Runs the samples of a manual page, and returns that page with each sample's output in the `text` block after it.
fn with_output(page: &str, mut run: impl FnMut(&str) -> String) -> String {
    let mut result = String::new();
    let mut rest = page;
    while let Some((before, after)) = rest.split_once("```sh\n") {
        let (script, after) = after.split_once("```\n").expect("a block has an end");
        result.extend([before, "```sh\n", script, "```\n"]);
        rest = after;
        if !script.contains("ringside ") {
            continue;
        }
        let output = run(script);
        if let Some(text) = after.strip_prefix("\n```text\n") {
            result.extend(["\n```text\n", &output, "```\n"]);
            rest = text.split_once("```\n").expect("a block has an end").1;
        }
    }
    result + rest
}

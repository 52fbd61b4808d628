//! The version of Ringside with the commit of its sources.
//!
//! Only builds use this crate: the build script of the command line, and `cargo xtask build` for the app. No other
//! crate depends on the commit, so a new commit recompiles only the command line.

use std::path::{Path, PathBuf};
use std::process::Command;

/// The length of the abbreviated commit hash. Git's own choice differs between clones, which would give identical
/// builds different versions.
const COMMIT_DIGITS: usize = 10;

/// Returns the version, such as `0.1.0 (6b02414c3f 2026-12-23)` with the last commit and its date.
///
/// `root` is the workspace folder. If it is not the root of a git checkout, as after `git archive`, or if git is not
/// installed, the version has no commit. Uncommitted changes are not detected.
pub fn version(root: &Path) -> String {
    let version = env!("CARGO_PKG_VERSION");
    match commit(root) {
        Some(commit) => format!("{version} ({commit})"),
        None => version.to_owned(),
    }
}

/// Returns the files that change when the last commit does, for `cargo::rerun-if-changed`.
pub fn changing_files(root: &Path) -> Vec<PathBuf> {
    let names = ["HEAD", "logs/HEAD"].into_iter();
    let files = names.filter_map(|name| git(root, &["rev-parse", "--git-path", name]));
    // Cargo treats a missing file as always changed.
    files.map(|file| root.join(file)).filter(|file| file.exists()).collect()
}

fn commit(root: &Path) -> Option<String> {
    // If the sources were unpacked inside another project's checkout, that project's commit does not apply.
    if !git(root, &["rev-parse", "--show-prefix"])?.is_empty() {
        return None;
    }
    let output = git(root, &["log", "-1", "--no-show-signature", "--format=%H %cs"])?;
    let (commit, date) = output.split_once(' ')?;
    Some(format!("{} {date}", commit.get(..COMMIT_DIGITS)?))
}

/// Returns the output of a git command, or `None` if it fails.
fn git(root: &Path, arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").arg("-C").arg(root).args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| text.trim_end().to_owned())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    /// A folder that is removed when dropped.
    struct Folder(PathBuf);

    impl Folder {
        fn new(name: &str) -> Self {
            let name = format!("ringside-version-{}-{name}", std::process::id());
            let path = std::env::temp_dir().join(name);
            fs::create_dir_all(path.join("inside")).expect("the folder can be made");
            Self(path)
        }
    }

    impl Drop for Folder {
        fn drop(&mut self) {
            fs::remove_dir_all(&self.0).ok();
        }
    }

    #[test]
    fn a_checkout_has_its_commit_and_what_is_unpacked_inside_it_has_none() {
        let Folder(root) = &Folder::new("checkout");
        let plain = env!("CARGO_PKG_VERSION");
        assert_eq!((version(root), changing_files(root)), (plain.to_owned(), Vec::new()));
        let by = ["-c", "user.name=A", "-c", "user.email=a@b.c", "-c", "commit.gpgsign=false"];
        let commit = [&by[..], &["commit", "--quiet", "--allow-empty", "--message=One"]].concat();
        if git(root, &["init", "--quiet"]).is_none() {
            return;
        }
        assert_eq!(version(root), plain, "there is no commit yet");
        git(root, &commit).expect("a commit");
        let hash = git(root, &["rev-parse", "HEAD"]).expect("a commit");
        let found = version(root);
        assert!(found.starts_with(&format!("{plain} ({} 2", &hash[..COMMIT_DIGITS])), "{found}");
        assert_eq!(version(&root.join("inside")), plain);
        let log = changing_files(root).pop().expect("a log");
        let before = fs::read(&log).expect("it is there");
        git(root, &commit).expect("a commit");
        assert_ne!(fs::read(&log).expect("it is there"), before);
    }
}

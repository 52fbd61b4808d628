//! One progress bar for several concurrent cargo builds, whose own bars would overwrite each other.

use std::collections::BTreeSet;
use std::io::{self, IsTerminal, Write};
use std::sync::{Mutex, PoisonError};

/// The width of the bar itself, in characters.
const BAR: usize = 30;
/// The length of the whole line: a longer one would wrap, and could not be drawn over.
const LINE: usize = 79;

/// The progress of all builds.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    builds: Mutex<Vec<Build>>,
    /// Cargo's warnings and errors, without colours.
    messages: Mutex<String>,
}

/// The progress of one build, as cargo reports it.
#[derive(Clone, Debug, Default, PartialEq)]
struct Build {
    done: u32,
    all: u32,
    /// What is compiled now.
    names: Vec<String>,
}

impl Progress {
    /// Whether there is a terminal on which a bar can be drawn.
    fn is_visible() -> bool {
        io::stderr().is_terminal()
    }

    /// Forgets all earlier builds.
    pub(crate) fn reset(&self) {
        self.builds.lock().unwrap_or_else(PoisonError::into_inner).clear();
        self.messages.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }

    /// Returns the number of finished steps, the number of all steps, and the names of those that are running.
    pub(crate) fn summary(&self) -> (u32, u32, String) {
        summary(&self.builds.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns cargo's warnings and errors so far.
    pub(crate) fn messages(&self) -> String {
        self.messages.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Adds a build, and returns its number.
    pub(crate) fn add_build(&self) -> usize {
        let mut builds = self.builds.lock().unwrap_or_else(PoisonError::into_inner);
        builds.push(Build::default());
        builds.len() - 1
    }

    /// Takes a piece of cargo's output for a build: it moves the bar, or it is a message for people and stands above it.
    pub(crate) fn handle_output(&self, build: usize, text: &str) {
        let mut builds = self.builds.lock().unwrap_or_else(PoisonError::into_inner);
        let plain_text = plain(text);
        let plain_text = plain_text.trim();
        let is_step = ["Compiling ", "Downloaded ", "Downloading ", "Locking ", "Blocking "]
            .iter()
            .any(|step| plain_text.starts_with(step));
        let is_message = !is_step && !plain_text.is_empty() && !plain_text.starts_with("Building");
        if let Some(now) = Build::read(plain_text) {
            builds[build] = now;
        } else if is_message {
            let mut messages = self.messages.lock().unwrap_or_else(PoisonError::into_inner);
            messages.extend([plain(text).as_str(), "\n"]);
        }
        // Nothing can be done about a terminal that takes no text.
        let mut out = io::stderr().lock();
        if Self::is_visible() {
            if is_message {
                let _ = writeln!(out, "\r{:LINE$}\r{text}", "");
            }
            let _ = write!(out, "\r{:LINE$.LINE$}", line(&builds));
            let _ = out.flush();
        } else if is_step || is_message {
            let _ = writeln!(out, "{}", plain(text));
        }
    }

    /// Removes the bar. A build that goes on draws it again.
    pub(crate) fn clear() {
        if Self::is_visible() {
            let _ = write!(io::stderr().lock(), "\r{:LINE$}\r", "");
        }
    }
}

impl Build {
    /// Reads cargo's own bar, such as `Building [==>   ] 12/184: syn, yew`.
    fn read(text: &str) -> Option<Self> {
        let (_, counts) = text.strip_prefix("Building [")?.split_once("] ")?;
        let (counts, names) = counts.split_once(": ").unwrap_or((counts, ""));
        let (done, all) = counts.trim().split_once('/')?;
        let names = names.split(", ").map(|name| name.trim_end_matches('.').trim().to_owned());
        let names = names.filter(|name| !name.is_empty()).collect();
        Some(Self { done: done.parse().ok()?, all: all.parse().ok()?, names })
    }
}

/// Returns a text without the codes for colours and for clearing a line, which end with a letter.
pub(crate) fn plain(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let first = parts.next().unwrap_or_default().to_owned();
    let after = |part: &str| {
        part.split_once(|letter: char| letter.is_ascii_alphabetic())
            .map(|(_, rest)| rest.to_owned())
    };
    parts.filter_map(after).fold(first, |text, part| text + &part)
}

/// Adds up the builds, as [`Progress::summary`] does.
fn summary(builds: &[Build]) -> (u32, u32, String) {
    let sum = |of: fn(&Build) -> u32| builds.iter().map(of).sum::<u32>();
    let names: BTreeSet<&str> =
        builds.iter().flat_map(|build| &build.names).map(String::as_str).collect();
    (
        sum(|build| build.done),
        sum(|build| build.all),
        names.into_iter().collect::<Vec<_>>().join(", "),
    )
}

/// The bar of all builds together.
fn line(builds: &[Build]) -> String {
    let (done, all, names) = summary(builds);
    let all = all.max(1);
    let full = BAR * done.min(all) as usize / all as usize;
    format!("[{}{}] {done} of {all}: {names}", "=".repeat(full), " ".repeat(BAR - full))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bar_adds_up_what_cargo_reports_of_each_build() {
        let one = Build::read("Building [=====>      ] 12/184: syn, yew(build)").unwrap();
        let two = Build::read("Building [==>         ]   8/16: walrus...").unwrap();
        assert_eq!(two, Build { done: 8, all: 16, names: vec!["walrus".to_owned()] });
        let line = line(&[one, two]);
        assert_eq!(line, format!("[==={}] 20 of 200: syn, walrus, yew(build)", " ".repeat(27)));
    }

    #[test]
    fn colours_are_no_part_of_a_line() {
        assert_eq!(plain("\u{1b}[K\u{1b}[1m\u{1b}[96m  Building\u{1b}[0m [>"), "  Building [>");
    }

    #[test]
    fn other_lines_are_no_progress() {
        assert_eq!(Build::read("Compiling syn v2.0.0"), None);
        assert_eq!(Build::read("error: it does not compile"), None);
    }
}

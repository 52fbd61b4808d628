//! Programs that some checks need besides cargo and node: browsers, and promtool.
//!
//! On Debian, missing programs are installed together before the first check. On a terminal, xtask asks first.

use std::env;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, bail};

use crate::debian;
use crate::program;
use crate::project::Project;

/// A program, and how it is found.
#[derive(Debug)]
pub(crate) struct Program {
    /// The name in messages.
    pub(crate) title: &'static str,
    /// The environment variable with its path.
    pub(crate) variable: &'static str,
    /// Its names on the PATH.
    names: &'static [&'static str],
    /// Its paths where it is not on the PATH. A leading `%NAME%` stands for an environment variable.
    paths: &'static [&'static str],
    /// The programs without which it does not run.
    companions: &'static [&'static str],
    /// The Debian packages that provide the program and its companions.
    packages: &'static [&'static str],
    /// Its path in its one package, if that is unpacked below `.tools/` and not installed.
    unpacked: Option<&'static str>,
}

/// Chrome or Chromium; the headless shell is preferred, because it is faster. On Debian, it shows no text unless
/// a font is installed.
pub(crate) const CHROMIUM: Program = Program {
    title: "Chromium",
    variable: "RINGSIDE_CHROMIUM",
    names: &[
        "chromium-headless-shell",
        "google-chrome",
        "google-chrome-stable",
        "chromium",
        "chromium-browser",
    ],
    paths: &[
        "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        "/Applications/Chromium.app/Contents/MacOS/Chromium",
        "%HOME%/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        r"%ProgramFiles%\Google\Chrome\Application\chrome.exe",
        r"%ProgramFiles(x86)%\Google\Chrome\Application\chrome.exe",
        r"%LocalAppData%\Google\Chrome\Application\chrome.exe",
    ],
    companions: &[],
    packages: &["chromium-headless-shell", "chromium-sandbox", "fonts-liberation"],
    unpacked: None,
};

/// Firefox, which is driven by the `WebDriver` `BiDi` protocol without a separate driver.
pub(crate) const FIREFOX: Program = Program {
    title: "Firefox",
    variable: "RINGSIDE_FIREFOX",
    names: &["firefox-esr", "firefox"],
    paths: &["/Applications/Firefox.app/Contents/MacOS/firefox"],
    companions: &[],
    packages: &["firefox-esr", "fonts-liberation"],
    unpacked: None,
};

/// The driver of `WebKitGTK` with its small browser, which has no mode without a display.
pub(crate) const WEBKIT: Program = Program {
    title: "WebKit",
    variable: "RINGSIDE_WEBKIT",
    names: &["WebKitWebDriver"],
    paths: &[],
    companions: &["Xvfb"],
    packages: &["webkit2gtk-driver", "xvfb", "fonts-liberation"],
    unpacked: None,
};

/// The test tool of Prometheus. It is only unpacked, because installing its package would start a server.
pub(crate) const PROMTOOL: Program = Program {
    title: "promtool",
    variable: "RINGSIDE_PROMTOOL",
    names: &["promtool"],
    paths: &[],
    companions: &[],
    packages: &["prometheus"],
    unpacked: Some("usr/bin/promtool"),
};

impl Program {
    /// Finds the program with its companions: the one that its variable names, one on the PATH, or one at its usual path.
    ///
    /// # Errors
    ///
    /// If the variable is set but names no file. A missing program is not an error.
    pub(crate) fn find(&self, project: &Project) -> Result<Option<PathBuf>> {
        let named = env::var_os(self.variable).filter(|value| !value.is_empty()).map(PathBuf::from);
        if let Some(named) = named.as_ref().filter(|named| !named.is_file()) {
            bail!(
                "{} names {}, which is not a file. Set it to the path of the program, or unset it.",
                self.variable,
                named.display()
            );
        }
        if self.companions.iter().any(|name| program::find(name).is_none()) {
            return Ok(None);
        }
        let unpacked = self.unpacked.map(|path| debian::unpacked(project, self.packages[0], path));
        let mut others = self.paths.iter().filter_map(|path| expand(path)).chain(unpacked);
        let on_path = || self.names.iter().find_map(|name| program::find(name));
        Ok(named.or_else(on_path).or_else(|| others.find(|path| path.is_file())))
    }

    /// Whether the program is on this machine.
    pub(crate) fn is_installed(&self, project: &Project) -> bool {
        matches!(self.find(project), Ok(Some(_)))
    }

    /// Finds the program, or installs it with the user's consent.
    ///
    /// # Errors
    ///
    /// If the program is still missing afterwards.
    pub(crate) fn ensure(&self, project: &Project) -> Result<PathBuf> {
        install_missing(project, &[self])?;
        self.find(project)?.ok_or_else(|| anyhow!(self.missing()))
    }

    /// The sentences that name what is missing, and what to do.
    pub(crate) fn missing(&self) -> String {
        let programs = self.names[..1].iter().chain(self.companions);
        let missing: Vec<&str> =
            programs.copied().filter(|name| program::find(name).is_none()).collect();
        format!(
            "{} was not found. Not on the PATH: {}. Install it (Debian: {}), or set {} to the path of \
             the program.",
            self.title,
            missing.join(", "),
            self.packages.join(" "),
            self.variable
        )
    }
}

/// Installs those programs that are missing, if this is a Debian system on which xtask may. On a terminal, it asks first.
/// Returns `false` only if the user declined.
pub(crate) fn install_missing(project: &Project, programs: &[&Program]) -> Result<bool> {
    let mut missing = Vec::new();
    for program in programs {
        if program.find(project)?.is_none() {
            missing.push(*program);
        }
    }
    let Some(installer) = debian::installer().filter(|_| !missing.is_empty()) else {
        return Ok(true);
    };
    println!("Missing on this machine, and available from Debian by apt-get, as root:");
    for program in &missing {
        println!("  {:10} {}", program.title, program.packages.join(" "));
    }
    if io::stdin().is_terminal() && io::stdout().is_terminal() {
        print!("Install them now? Without them, some checks can't run. [Y/n] ");
        let mut answer = String::new();
        io::stdout().flush().and_then(|()| io::stdin().read_line(&mut answer).map(|_| ()))?;
        if !agrees(&answer) {
            return Ok(false);
        }
    } else {
        println!("There is no terminal to ask, so they are installed now.");
    }
    let (to_unpack, to_install): (Vec<&Program>, Vec<&Program>) =
        missing.into_iter().partition(|program| program.unpacked.is_some());
    let packages = |programs: &[&Program]| -> Vec<&str> {
        programs.iter().flat_map(|program| program.packages.iter().copied()).collect()
    };
    // Checks whose program is still missing say so themselves.
    if let Err(error) = installer.install(project, &packages(&to_install), &packages(&to_unpack)) {
        println!("{error}");
    }
    Ok(true)
}

/// Whether an answer means yes. Enter alone means yes, and the end of the input means no.
fn agrees(answer: &str) -> bool {
    !answer.is_empty() && matches!(answer.trim().to_lowercase().as_str(), "" | "y" | "yes")
}

/// Replaces a leading `%NAME%` by the value of that environment variable, or returns `None` if it is
/// unset.
fn expand(path: &str) -> Option<PathBuf> {
    let Some((name, rest)) = path.strip_prefix('%').and_then(|rest| rest.split_once('%')) else {
        return Some(Path::new(path).to_owned());
    };
    let mut value = env::var_os(name)?;
    value.push(rest);
    Some(PathBuf::from(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    const MISSING: &str = "ringside-no-such-program";

    fn program(names: &'static [&'static str], companions: &'static [&'static str]) -> Program {
        let variable = "RINGSIDE_NO_SUCH_VARIABLE";
        Program { variable, names, companions, ..FIREFOX }
    }

    #[test]
    fn a_program_is_found_only_with_its_companions() {
        let project = Project::find().unwrap();
        let found = |names, companions| {
            program(names, companions).find(&project).unwrap().is_some_and(|path| path.is_file())
        };
        assert!(found(&["cargo"], &[]));
        assert!(found(&["cargo"], &["cargo"]));
        assert!(!found(&["cargo"], &[MISSING]));
    }

    #[test]
    fn only_what_is_missing_is_named() {
        let message = program(&["cargo"], &[MISSING]).missing();
        assert!(message.contains("Not on the PATH: ringside-no-such-program. "), "{message}");
    }

    #[test]
    fn enter_agrees_and_the_end_of_the_input_does_not() {
        assert!(["\n", "y\n", "Yes\r\n"].into_iter().all(agrees));
        assert!(!["", "n\n", "no\n", "what?\n"].into_iter().any(agrees));
    }

    #[test]
    fn a_path_takes_its_variable_from_the_environment() {
        let path = env::var("PATH").unwrap();
        assert_eq!(expand("%PATH%/it"), Some(PathBuf::from(format!("{path}/it"))));
        assert_eq!(expand("%RINGSIDE_NO_SUCH_VARIABLE%/it"), None);
        assert_eq!(expand("/Applications/it"), Some(PathBuf::from("/Applications/it")));
    }
}

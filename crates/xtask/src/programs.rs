//! Finds and installs the external programs that some checks need besides cargo and Node.js: browsers, a font and promtool.
//!
//! On Debian, all missing programs are installed at once, before the first check. If a terminal is attached, xtask asks
//! the user first. It never uses sudo without a yes, or [`CONSENT_VARIABLE`].

use std::env;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, bail};

use crate::debian;
use crate::program::find as find_on_path;
use crate::project::Project;

/// The environment variable by which a build server allows sudo.
const CONSENT_VARIABLE: &str = "RINGSIDE_SUDO";

/// An external program, with the places to look for it and the packages that install it.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Program {
    /// The program's name in messages to the user.
    pub(crate) title: &'static str,
    /// The environment variable that the user can set to the program's path.
    pub(crate) path_variable: &'static str,
    /// The executable names to look for on the PATH, in order of preference.
    executable_names: &'static [&'static str],
    /// The usual install locations, which are tried if the program is not on the PATH. A path may start with an
    /// environment variable, such as `%HOME%`.
    install_paths: &'static [&'static str],
    /// Other executables that must be on the PATH for this program to run.
    required_executables: &'static [&'static str],
    /// The Debian packages that provide the program and its `required_executables`.
    packages: &'static [&'static str],
    /// `None` if the packages are installed normally. Otherwise `packages` has exactly one entry, which xtask only
    /// unpacks into `.tools/`, and this is the path of the executable inside that package.
    path_in_package: Option<&'static str>,
}

/// Chrome or Chromium. The headless shell is preferred, because it is faster. On Debian it renders no text without a
/// font, so a font package is installed too.
pub(crate) const CHROMIUM: Program = Program {
    title: "Chromium",
    path_variable: "RINGSIDE_CHROMIUM",
    executable_names: &[
        "chromium-headless-shell",
        "google-chrome",
        "google-chrome-stable",
        "chromium",
        "chromium-browser",
    ],
    install_paths: &[
        "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        "/Applications/Chromium.app/Contents/MacOS/Chromium",
        "%HOME%/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        r"%ProgramFiles%\Google\Chrome\Application\chrome.exe",
        r"%ProgramFiles(x86)%\Google\Chrome\Application\chrome.exe",
        r"%LocalAppData%\Google\Chrome\Application\chrome.exe",
    ],
    required_executables: &[],
    packages: &["chromium-headless-shell", "chromium-sandbox", "fonts-liberation"],
    path_in_package: None,
};

/// Firefox. The tests control it directly through the `WebDriver` `BiDi` protocol, so no separate driver is needed.
pub(crate) const FIREFOX: Program = Program {
    title: "Firefox",
    path_variable: "RINGSIDE_FIREFOX",
    executable_names: &["firefox-esr", "firefox"],
    install_paths: &["/Applications/Firefox.app/Contents/MacOS/firefox"],
    required_executables: &[],
    packages: &["firefox-esr", "fonts-liberation"],
    path_in_package: None,
};

/// The `WebDriver` server of `WebKitGTK`, which comes with a minimal browser. That browser has no headless mode, so it
/// needs the virtual display Xvfb.
pub(crate) const WEBKIT: Program = Program {
    title: "WebKit",
    path_variable: "RINGSIDE_WEBKIT",
    executable_names: &["WebKitWebDriver"],
    install_paths: &[],
    required_executables: &["Xvfb"],
    packages: &["webkit2gtk-driver", "xvfb", "fonts-liberation"],
    path_in_package: None,
};

/// A font that is wider and taller than the app's own. The layout tests load it from its folder, so it is only unpacked.
pub(crate) const NOTO_SANS: Program = Program {
    title: "Noto Sans",
    path_variable: "RINGSIDE_NOTO_SANS",
    executable_names: &[],
    install_paths: &["/usr/share/fonts/truetype/noto/NotoSans-Regular.ttf"],
    required_executables: &[],
    packages: &["fonts-noto-core"],
    path_in_package: Some("usr/share/fonts/truetype/noto/NotoSans-Regular.ttf"),
};

/// The tool that tests Prometheus rules. Its Debian package is only unpacked, because installing the package would
/// start a Prometheus server.
pub(crate) const PROMTOOL: Program = Program {
    title: "promtool",
    path_variable: "RINGSIDE_PROMTOOL",
    executable_names: &["promtool"],
    install_paths: &[],
    required_executables: &[],
    packages: &["prometheus"],
    path_in_package: Some("usr/bin/promtool"),
};

impl Program {
    /// Returns the program's path. It tries the environment variable first, then the PATH, then the usual install
    /// locations and `.tools/`. Returns `None` if the program or one of its `required_executables` is missing.
    ///
    /// # Errors
    ///
    /// Returns an error if the environment variable is set to a path that is not a file.
    pub(crate) fn find(&self, project: &Project) -> Result<Option<PathBuf>> {
        let configured_path =
            env::var_os(self.path_variable).filter(|value| !value.is_empty()).map(PathBuf::from);
        if let Some(configured_path) =
            configured_path.as_ref().filter(|configured_path| !configured_path.is_file())
        {
            bail!(
                "{} names {}, which is not a file. Set it to the path of the program, or unset it.",
                self.path_variable,
                configured_path.display()
            );
        }
        if self.required_executables.iter().any(|name| find_on_path(name).is_none()) {
            return Ok(None);
        }
        let unpacked =
            self.path_in_package.map(|path| debian::unpacked(project, self.packages[0], path));
        let mut fallback_paths =
            self.install_paths.iter().filter_map(|path| expand_variable(path)).chain(unpacked);
        let on_path = || self.executable_names.iter().find_map(|name| find_on_path(name));
        Ok(configured_path.or_else(on_path).or_else(|| fallback_paths.find(|path| path.is_file())))
    }

    /// Whether the program is on this machine.
    pub(crate) fn is_installed(&self, project: &Project) -> bool {
        matches!(self.find(project), Ok(Some(_)))
    }

    /// Finds the program, or installs it with the user's consent.
    ///
    /// # Errors
    ///
    /// Returns an error if the program is still missing afterwards.
    pub(crate) fn find_or_install(&self, project: &Project) -> Result<PathBuf> {
        install_missing(project, &[self])?;
        self.require(project)
    }

    /// Returns the program's path, or an error that says how to install it.
    pub(crate) fn require(&self, project: &Project) -> Result<PathBuf> {
        self.find(project)?.ok_or_else(|| anyhow!(self.not_found_message()))
    }

    /// Returns an error message that says which executables are missing, and how to install them.
    pub(crate) fn not_found_message(&self) -> String {
        let executables = self.executable_names.iter().take(1).chain(self.required_executables);
        let missing: Vec<&str> =
            executables.copied().filter(|name| find_on_path(name).is_none()).collect();
        format!(
            "{} was not found. Not on the PATH: {}. Install it (Debian: {}), or set {} to the path of \
             the program.",
            self.title,
            missing.join(", "),
            self.packages.join(" "),
            self.path_variable
        )
    }
}

/// What xtask does about missing programs.
#[derive(Debug, PartialEq, Eq)]
enum Consent {
    Given,
    Ask,
    Missing,
}

impl Consent {
    const fn of(needs_sudo: bool, has_terminal: bool, is_variable_set: bool) -> Self {
        match (needs_sudo, has_terminal, is_variable_set) {
            (_, _, true) | (false, false, false) => Self::Given,
            (_, true, false) => Self::Ask,
            (true, false, false) => Self::Missing,
        }
    }
}

/// Installs each of `programs` that is missing, if this is a Debian system and there is [`Consent`].
///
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
    let has_terminal = io::stdin().is_terminal() && io::stdout().is_terminal();
    let is_variable_set = env::var_os(CONSENT_VARIABLE).is_some_and(|value| value == "1");
    match Consent::of(installer.needs_sudo(), has_terminal, is_variable_set) {
        Consent::Given => println!("They are installed now."),
        Consent::Ask => {
            let how = if installer.needs_sudo() { " with sudo" } else { "" };
            print!("Install them now{how}? Without them, some checks can't run. [Y/n] ");
            let mut answer = String::new();
            io::stdout().flush().and_then(|()| io::stdin().read_line(&mut answer).map(|_| ()))?;
            if !is_yes(&answer) {
                return Ok(false);
            }
        }
        Consent::Missing => {
            println!(
                "There is no terminal to ask. Install them, or allow sudo with {CONSENT_VARIABLE}=1."
            );
            return Ok(true);
        }
    }
    let (to_unpack, to_install): (Vec<&Program>, Vec<&Program>) =
        missing.into_iter().partition(|program| program.path_in_package.is_some());
    let packages = |programs: &[&Program]| -> Vec<&str> {
        programs.iter().flat_map(|program| program.packages.iter().copied()).collect()
    };
    // An error is printed instead of returned, because each check that needs a missing program reports that later.
    if let Err(error) = installer.install(project, &packages(&to_install), &packages(&to_unpack)) {
        println!("{error}");
    }
    Ok(true)
}

/// Whether the line that the user typed means yes. A bare newline means yes. An empty string is the end of the input,
/// and means no.
fn is_yes(answer: &str) -> bool {
    !answer.is_empty() && matches!(answer.trim().to_lowercase().as_str(), "" | "y" | "yes")
}

/// Expands an environment variable at the start of a path, such as `%HOME%`. Returns `None` if that variable is unset.
fn expand_variable(path: &str) -> Option<PathBuf> {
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

    fn program(
        executable_names: &'static [&'static str],
        required_executables: &'static [&'static str],
    ) -> Program {
        let path_variable = "RINGSIDE_NO_SUCH_VARIABLE";
        Program { path_variable, executable_names, required_executables, ..FIREFOX }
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
        let message = program(&["cargo"], &[MISSING]).not_found_message();
        assert!(message.contains("Not on the PATH: ringside-no-such-program. "), "{message}");
    }

    #[test]
    fn sudo_needs_a_yes_or_the_variable() {
        assert_eq!(Consent::of(true, false, false), Consent::Missing);
        assert_eq!(Consent::of(true, true, false), Consent::Ask);
        assert_eq!(Consent::of(true, false, true), Consent::Given);
        assert_eq!(Consent::of(false, true, false), Consent::Ask);
        assert_eq!(Consent::of(false, false, false), Consent::Given);
    }

    #[test]
    fn enter_agrees_and_the_end_of_the_input_does_not() {
        assert!(["\n", "y\n", "Yes\r\n"].into_iter().all(is_yes));
        assert!(!["", "n\n", "no\n", "what?\n"].into_iter().any(is_yes));
    }

    #[test]
    fn a_path_takes_its_variable_from_the_environment() {
        let path = env::var("PATH").unwrap();
        assert_eq!(expand_variable("%PATH%/it"), Some(PathBuf::from(format!("{path}/it"))));
        assert_eq!(expand_variable("%RINGSIDE_NO_SUCH_VARIABLE%/it"), None);
        assert_eq!(expand_variable("/Applications/it"), Some(PathBuf::from("/Applications/it")));
    }
}

//! Installs Debian packages, if xtask has permission.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use crate::invocation::Invocation;
use crate::program;
use crate::project::Project;

/// A way to install packages.
#[derive(Debug)]
pub(crate) struct Installer {
    /// The words before apt-get: none for root, or else sudo.
    prefix: &'static [&'static str],
}

/// Returns a way to install packages, or `None` if this is not a Debian system, or has no sudo. It does not run sudo.
pub(crate) fn installer() -> Option<Installer> {
    if !Path::new("/etc/debian_version").exists() || program::find("apt-get").is_none() {
        None
    } else if is_root() {
        Some(Installer { prefix: &[] })
    } else if program::find("sudo").is_some() {
        Some(Installer { prefix: &["sudo"] })
    } else {
        None
    }
}

/// Whether this process runs as root.
fn is_root() -> bool {
    let id = Command::new("/usr/bin/id").arg("-u").output();
    id.is_ok_and(|output| output.stdout.trim_ascii() == b"0")
}

/// The path of a program of an unpacked package.
pub(crate) fn unpacked(project: &Project, package: &str, path: &str) -> PathBuf {
    project.path(&folder(package)).join(path)
}

fn folder(package: &str) -> String {
    format!(".tools/{package}")
}

impl Installer {
    pub(crate) const fn needs_sudo(&self) -> bool {
        !self.prefix.is_empty()
    }

    /// Installs some packages, and unpacks others below `.tools/`: their programs can run, and none of their services starts.
    ///
    /// # Errors
    ///
    /// If apt-get fails. What was installed before that stays.
    pub(crate) fn install(
        &self,
        project: &Project,
        packages: &[&str],
        unpacked: &[&str],
    ) -> Result<()> {
        let advice = format!(
            "Debian's packages could not be installed. Check the network and run `apt-get install {}` \
             as root.",
            packages.join(" ")
        );
        self.apt(project, &["update"], &advice)?;
        let unpacking = unpacked.iter().try_for_each(|package| unpack(project, package));
        if !packages.is_empty() {
            let mut arguments = vec!["install", "--yes", "--no-install-recommends"];
            arguments.extend(packages.iter().map(|package| current_name(package)));
            self.apt(project, &arguments, &advice)?;
        }
        unpacking
    }

    fn apt(&self, project: &Project, arguments: &[&str], advice: &str) -> Result<()> {
        let arguments = [self.prefix, &["apt-get"], arguments].concat();
        Invocation::new(project, arguments[0])
            .args(&arguments[1..])
            .quiet_env("DEBIAN_FRONTEND", "noninteractive")
            .run(advice)
    }
}

/// Returns the package that has the program on this system. Newer releases have moved two programs.
fn current_name(package: &str) -> &str {
    let newer = match package {
        "webkit2gtk-driver" => "webkitgtk-webdriver",
        "prometheus" => "promtool",
        _ => return package,
    };
    if program::succeeds("apt-get", &["download", "--print-uris", newer]) { newer } else { package }
}

/// Downloads a package and unpacks it below `.tools/`.
fn unpack(project: &Project, package: &str) -> Result<()> {
    let folder = folder(package);
    let advice = format!("Debian's package {package} could not be downloaded. Check the network.");
    fs::create_dir_all(project.path(&folder))?;
    let run = |program: &str, arguments: &[&str]| {
        Invocation::new(project, program).in_folder(project, &folder).args(arguments).run(&advice)
    };
    // An interrupted download may have left an older version.
    run("sh", &["-c", "rm -f *.deb"])?;
    run("apt-get", &["download", current_name(package)])?;
    run("sh", &["-c", "dpkg-deb --extract *.deb . && rm *.deb"])
}

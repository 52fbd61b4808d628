//! The site, built in the background while other checks run: the last step of its compilation uses one processor only.

use std::env;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use anyhow::{Result, bail};

use super::read;
use crate::context::Context;
use crate::report::SUMMARY_HEADING;

/// A build in the background.
#[derive(Debug)]
pub(crate) struct BackgroundBuild {
    build: Child,
    /// The file with its output.
    output: PathBuf,
}

impl BackgroundBuild {
    /// Starts the check that builds the app.
    pub(crate) fn start(context: &Context, check: &str) -> Result<Self> {
        let target = &context.packages()?.target;
        fs::create_dir_all(target)?;
        let output = target.join("site.log");
        let file = File::create(&output)?;
        let build = Command::new(env::current_exe()?)
            .args(["test", "--only", check])
            .current_dir(context.project.root())
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file)
            .spawn()?;
        println!(
            "The app is built in the background; its output follows with the check `{check}`."
        );
        Ok(Self { build, output })
    }

    /// Waits for the end of the build, and prints its output.
    pub(crate) fn finish(mut self) -> Result<()> {
        let status = self.build.wait()?;
        let output = read(&self.output)?;
        // A second summary would look like the end of the whole run.
        print!(
            "{}",
            String::from_utf8_lossy(&output).split(SUMMARY_HEADING).next().unwrap_or_default()
        );
        if !status.success() {
            bail!("The app could not be built. The message above says why.");
        }
        Ok(())
    }
}

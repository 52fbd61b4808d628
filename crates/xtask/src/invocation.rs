//! Runs other programs, and echoes (prints) each command line first.
//!
//! The `xshell` crate is not used, for two reasons. Its echo omits the environment variables and the working folder, so
//! the echoed line cannot be pasted into a shell. And `xshell` cannot both show and return a program's output, as
//! [`Invocation::run_and_read`] does.

use std::env;
use std::ffi::{OsStr, OsString};
use std::fmt::Write;
use std::io::{self, BufRead, BufReader, ErrorKind, Read};
use std::path::Path;
use std::process::{Command, ExitStatus, Stdio};

use anyhow::{Result, bail};

use crate::progress::{Progress, plain};
use crate::project::Project;

/// A program with its arguments, environment and working folder.
#[derive(Debug)]
pub(crate) struct Invocation {
    command: Command,
    /// The program and its arguments, as echoed.
    echoed_command: String,
    /// The environment variables to echo, each as `NAME='value'` followed by a space.
    echoed_variables: String,
    /// The working folder relative to the project's root, or `None` for the root itself.
    folder: Option<String>,
}

impl Invocation {
    /// Creates an invocation whose working folder is the project's root.
    pub(crate) fn new(project: &Project, program: impl AsRef<OsStr>) -> Self {
        let name = Path::new(program.as_ref()).file_stem().unwrap_or_default().to_string_lossy();
        let echoed_command = name.into_owned();
        let mut command = Command::new(&program);
        command.current_dir(project.root());
        Self { command, echoed_command, echoed_variables: String::new(), folder: None }
    }

    /// Creates an invocation of cargo. It uses the same cargo binary that started xtask, if there is one.
    pub(crate) fn cargo(project: &Project) -> Self {
        Self::new(project, env::var_os("CARGO").unwrap_or_else(|| OsString::from("cargo")))
    }

    /// Adds an argument.
    pub(crate) fn arg(mut self, argument: impl AsRef<OsStr>) -> Self {
        let text = argument.as_ref().to_string_lossy();
        let is_plain =
            |character: char| character.is_alphanumeric() || "-_=./\\:@,+".contains(character);
        let quote = if text.chars().all(is_plain) && !text.is_empty() { "" } else { "'" };
        // Writing to a String can't fail.
        let _ = write!(self.echoed_command, " {quote}{text}{quote}");
        self.command.arg(argument);
        self
    }

    /// Adds arguments.
    pub(crate) fn args<T: AsRef<OsStr>>(self, arguments: impl IntoIterator<Item = T>) -> Self {
        arguments.into_iter().fold(self, Self::arg)
    }

    /// Sets an environment variable, and includes it in the echo.
    pub(crate) fn env(mut self, name: &str, value: impl AsRef<OsStr>) -> Self {
        let _ = write!(self.echoed_variables, "{name}='{}' ", value.as_ref().to_string_lossy());
        self.quiet_env(name, value)
    }

    /// Sets an environment variable, but leaves it out of the echo. Use this for a variable that a user would not need
    /// in order to repeat the command by hand.
    pub(crate) fn quiet_env(mut self, name: &str, value: impl AsRef<OsStr>) -> Self {
        self.command.env(name, value);
        self
    }

    /// Sets the working folder. `folder` is relative to the project's root.
    pub(crate) fn in_folder(mut self, project: &Project, folder: &str) -> Self {
        self.command.current_dir(project.path(folder));
        self.folder = Some(folder.to_owned());
        self
    }

    /// Runs the program with its output on the screen.
    ///
    /// # Errors
    ///
    /// Returns an error if the program cannot start or exits with a failure. The message ends with `advice`, which
    /// tells the user what to do.
    pub(crate) fn run(mut self, advice: &str) -> Result<()> {
        self.echo();
        let status = self.command.status();
        self.check_status(status, advice)
    }

    /// Runs the program with its output on the screen, and returns its standard output.
    ///
    /// # Errors
    ///
    /// The same as for [`Invocation::run`].
    pub(crate) fn run_and_read(mut self, advice: &str) -> Result<String> {
        self.echo();
        let mut child = match self.command.stdout(Stdio::piped()).spawn() {
            Ok(child) => child,
            Err(error) => return self.check_status(Err(error), advice).map(|()| String::new()),
        };
        let mut text = String::new();
        for line in
            child.stdout.take().into_iter().flat_map(|stdout| BufReader::new(stdout).lines())
        {
            let Ok(line) = line else { break };
            println!("{line}");
            text.push_str(&line);
            text.push('\n');
        }
        let status = child.wait();
        self.check_status(status, advice).map(|()| text)
    }

    /// Runs the program, and calls `on_line` with each line of stdout and stderr instead of printing it.
    ///
    /// # Errors
    ///
    /// The same as for [`Invocation::run`].
    pub(crate) fn run_and_watch(
        mut self,
        advice: &str,
        mut on_line: impl FnMut(&str),
    ) -> Result<()> {
        self.echo();
        // Stdout and stderr share one pipe, which keeps their lines in order.
        let (pipe_reader, pipe_writer) = io::pipe()?;
        let spawn_result =
            self.command.stdout(pipe_writer.try_clone()?).stderr(pipe_writer).spawn();
        // `self.command` still holds the write ends of the pipe. Drop them, or the loop below would never reach the end
        // of the output.
        self.command.stdout(Stdio::null()).stderr(Stdio::null());
        let mut child = match spawn_result {
            Ok(child) => child,
            Err(error) => return self.check_status(Err(error), advice),
        };
        for line in BufReader::new(pipe_reader).lines() {
            let Ok(line) = line else { break };
            on_line(&plain(&line));
        }
        let status = child.wait();
        self.check_status(status, advice)
    }

    /// Runs a cargo build, and shows its progress in `progress`, a bar that concurrent builds share.
    ///
    /// # Errors
    ///
    /// The same as for [`Invocation::run`].
    pub(crate) fn run_with_progress_bar(mut self, advice: &str, progress: &Progress) -> Result<()> {
        // Make cargo print its own progress bar although stderr is a pipe, so that the bar can be parsed below. Cargo
        // then needs an explicit width, because it has no terminal to measure.
        self.command.env("CARGO_TERM_PROGRESS_WHEN", "always");
        self.command.env("CARGO_TERM_PROGRESS_WIDTH", "120").env("CARGO_TERM_COLOR", "always");
        let build_index = progress.add_build();
        let mut child = match self.command.stderr(Stdio::piped()).spawn() {
            Ok(child) => child,
            Err(error) => return self.check_status(Err(error), advice),
        };
        let mut line_bytes = Vec::new();
        for byte in
            child.stderr.take().into_iter().flat_map(|stderr| BufReader::new(stderr).bytes())
        {
            match byte {
                // Cargo ends each update of its bar with a carriage return, and every other line with a line feed.
                Ok(b'\r' | b'\n') => {
                    // Advances the shared bar, or prints the line above the bar if it is a message such as a warning.
                    progress.handle_output(build_index, &String::from_utf8_lossy(&line_bytes));
                    line_bytes.clear();
                }
                Ok(byte) => line_bytes.push(byte),
                Err(_) => break,
            }
        }
        let status = child.wait();
        Progress::clear();
        self.check_status(status, advice)
    }

    /// Runs the program without an echo and returns its standard output, trimmed.
    ///
    /// # Errors
    ///
    /// The same as for [`Invocation::run`].
    pub(crate) fn read(mut self, advice: &str) -> Result<String> {
        let output = self.command.stderr(Stdio::inherit()).output();
        let text = output.as_ref().map(|output| String::from_utf8_lossy(&output.stdout).into());
        let text: String = text.unwrap_or_default();
        self.check_status(output.map(|output| output.status), advice)?;
        Ok(text.trim().to_owned())
    }

    /// Prints the command that is about to run.
    fn echo(&self) {
        println!("$ {}", self.shell_command());
    }

    /// Returns the command as a user would type it into a shell in the project's root.
    fn shell_command(&self) -> String {
        let command = format!("{}{}", self.echoed_variables, self.echoed_command);
        match &self.folder {
            Some(folder) => format!("(cd {folder} && {command})"),
            None => command,
        }
    }

    /// Returns an error that ends with `advice`, unless the program started and exited successfully.
    fn check_status(&self, status: io::Result<ExitStatus>, advice: &str) -> Result<()> {
        let program = self.command.get_program().to_string_lossy();
        match status {
            Ok(status) if status.success() => Ok(()),
            Ok(status) => bail!("`{}` failed ({status}). {advice}", self.shell_command()),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                bail!("The program {program} was not found on this machine. {advice}")
            }
            Err(error) => bail!("`{}` could not start ({error}). {advice}", self.shell_command()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn invocation(program: &str) -> Invocation {
        Invocation::new(&Project::find().unwrap(), program)
    }

    #[test]
    fn a_command_is_echoed_as_typed() {
        let project = Project::find().unwrap();
        let shown = invocation("/usr/bin/node")
            .args(["a.js", "two words"])
            .env("NAME", "value")
            .in_folder(&project, "tests")
            .shell_command();
        assert_eq!(shown, "(cd tests && NAME='value' node a.js 'two words')");
    }

    #[test]
    fn the_error_of_a_missing_program_ends_with_the_advice() {
        let error = invocation("ringside-no-such-program").read("Install it.").unwrap_err();
        let message = error.to_string();
        assert!(message.contains("ringside-no-such-program was not found"), "{message}");
        assert!(message.ends_with("Install it."), "{message}");
    }

    #[test]
    fn the_error_of_a_failing_program_has_its_status() {
        let error = invocation("cargo").arg("ringside-no-such-command").read("So.").unwrap_err();
        let message = error.to_string();
        assert!(message.starts_with("`cargo ringside-no-such-command` failed (exit "), "{message}");
    }
}

//! Times `ringside` commands as whole processes, compared with the library doing the same runs.
//!
//! The program `tests/src/bin/library.rs` has the commands, and does the library's part of each in process and
//! without output. So a ratio above 1 is what a command adds: its start, its output, and any work that nobody
//! asked for.

#![expect(clippy::disallowed_types, reason = "it measures how long a command takes")]

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Instant;

use anyhow::{Context as _, Result, anyhow, bail};

use super::manual;
use crate::context::Context;
use crate::invocation::Invocation;
use crate::project::Project;

/// The rounds of each measurement: the best counts, because other work of the machine can only slow it down.
const ROUNDS: u32 = 3;

/// The exit status of `ringside` for bad input.
const BAD_INPUT: i32 = 2;

/// The advice if a program does not build or run.
const ADVICE: &str = "The message above says why.";

/// A command with its best times.
#[derive(Debug)]
struct Measured {
    name: String,
    arguments: Vec<String>,
    command_ms: f64,
    library_ms: f64,
}

/// Compiles `ringside` and its baseline. The browser's benchmark uses the same build, which saves minutes.
pub(super) fn build(context: &Context) -> Result<()> {
    Invocation::cargo(&context.project)
        .args(["build", "--release", "-p", "ringside-cli", "-p", "ringside-tests"])
        .args(["--bin", "ringside", "--bin", "library"])
        .run(ADVICE)
}

/// Measures each command and prints the table.
pub(crate) fn measure(context: &Context) -> Result<()> {
    let project = &context.project;
    build(context)?;
    let target = &context.packages()?.target;
    let folder = target.join("commands");
    fs::create_dir_all(&folder)
        .map_err(|error| anyhow!("{} can't be created ({error}).", folder.display()))?;
    let program =
        |name: &str| target.join("release").join(format!("{name}{}", std::env::consts::EXE_SUFFIX));
    let ringside = program("ringside");
    let library = program("library");
    let list = library_work(project, &library, "list", &folder)?;
    let mut commands = parse(&list).with_context(|| format!("These are no commands: {list}"))?;
    // The first one writes the history that another reads.
    time_ms(&ringside, &commands.remove(0).arguments)?;
    for _ in 0..ROUNDS {
        for command in &mut commands {
            let ms = library_work(project, &library, &command.name, &folder)?;
            let ms = ms.parse().with_context(|| format!("This is no time: {ms}"))?;
            command.library_ms = command.library_ms.min(ms);
            command.command_ms = command.command_ms.min(time_ms(&ringside, &command.arguments)?);
        }
    }
    let table = table(&commands);
    print!("\n{table}");
    manual::write_aligned(project, "commands", &table)
}

/// Runs the library's program and returns its output.
fn library_work(project: &Project, library: &Path, name: &str, folder: &Path) -> Result<String> {
    Invocation::new(project, library).arg(name).arg(folder).read(ADVICE)
}

/// Runs a command without its output, and returns the milliseconds from its start to its end.
fn time_ms(ringside: &Path, arguments: &[String]) -> Result<f64> {
    let start = Instant::now();
    let status = Command::new(ringside).args(arguments).stdout(Stdio::null()).status();
    let ms = start.elapsed().as_secs_f64() * 1e3;
    match status {
        // The other ones are verdicts.
        Ok(status) if status.code().is_some_and(|code| code != BAD_INPUT) => Ok(ms),
        Ok(status) => bail!("`ringside {}` failed ({status}). {ADVICE}", arguments.join(" ")),
        Err(error) => bail!("{} could not start ({error}).", ringside.display()),
    }
}

/// Parses the list of commands, or returns `None` if it is none.
fn parse(json: &str) -> Option<Vec<Measured>> {
    let list: Vec<(String, Vec<String>)> = serde_json::from_str(json).ok()?;
    let command = |(name, arguments)| Measured {
        name,
        arguments,
        command_ms: f64::INFINITY,
        library_ms: f64::INFINITY,
    };
    (!list.is_empty()).then(|| list.into_iter().map(command).collect())
}

/// The comparison as a text table.
fn table(commands: &[Measured]) -> String {
    let line = |[name, command, library, ratio]: [String; 4]| {
        format!("{name:24} {command:>12} {library:>12} {ratio:>18}\n")
    };
    let heading = ["milliseconds", "command", "library", "command / library"];
    let mut text = line(heading.map(str::to_owned));
    for Measured { name, command_ms, library_ms, .. } in commands {
        let ratio = format!("{:.2}", command_ms / library_ms);
        text +=
            &line([name.clone(), format!("{command_ms:.0}"), format!("{library_ms:.0}"), ratio]);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_shows_the_ratios() {
        let mut commands = parse(r#"[["run", ["run", "healthy"]]]"#).unwrap();
        assert_eq!(commands[0].arguments, ["run", "healthy"]);
        (commands[0].command_ms, commands[0].library_ms) = (150.0, 100.0);
        let table = table(&commands);
        assert!(
            table.ends_with(
                "run                               150          100               1.50\n"
            ),
            "{table}"
        );
    }

    #[test]
    fn other_output_is_refused() {
        assert!(parse("").is_none() && parse("[]").is_none() && parse(r#"["run"]"#).is_none());
    }
}

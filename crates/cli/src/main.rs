//! `ringside`, the command line.
//!
//! It runs the same scenarios as the app and prints the results, as text or with `--json` for programs. It also predicts
//! staleness, checks histories and runs sweeps.

mod advise;
mod answers;
mod arguments;
mod centres;
mod changes;
mod check;
mod clock;
mod cluster;
mod compare;
mod completions;
mod diagram;
mod export;
mod find;
mod grade;
mod help;
mod history;
mod identity;
mod input;
mod invariants;
mod latency;
mod lesson;
mod man;
mod model_checking;
mod output;
mod predict;
mod puzzle;
mod quorum;
mod report;
mod run;
mod scenarios;
mod sink;
mod source;
mod stop;
mod sweep;
mod tell;
mod terminal;
mod trials;
mod values;
mod version;
mod warnings;
mod workload;

use std::process::ExitCode;

use clap::FromArgMatches;
use clap::error::ErrorKind;
use ringside_lab::format::shortened_message;

use arguments::{Arguments, CliCommand};

/// The exit status of a bad scenario, file or option, which is also clap's for bad usage.
const BAD_INPUT: u8 = 2;

/// The notices of libraries, which `cargo xtask licences` writes.
const LICENCES: &str = include_str!("../../../static/licences.txt");

fn main() -> ExitCode {
    let done = match parse().command {
        CliCommand::Run(arguments) => run::run(&arguments),
        CliCommand::Scenarios(arguments) => scenarios::list(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Tell(arguments) => tell::tell(&arguments),
        CliCommand::Find(arguments) => find::find(&arguments),
        CliCommand::Invariants(arguments) => {
            invariants::list(&arguments).map(|()| ExitCode::SUCCESS)
        }
        CliCommand::Predict(arguments) => predict::predict(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Compare(arguments) => compare::compare(&arguments),
        CliCommand::Advise(arguments) => advise::advise(&arguments),
        CliCommand::Clock(arguments) => clock::clock(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Quorum(arguments) => quorum::quorum(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Lessons(arguments) => lesson::list(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Lesson(arguments) => lesson::run_lesson_command(&arguments),
        CliCommand::Grade(arguments) => grade::grade(&arguments),
        CliCommand::Check(arguments) => check::check(&arguments),
        CliCommand::Export(arguments) => export::export(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Sweep(arguments) => sweep::sweep(&arguments),
        CliCommand::Merge(arguments) => sweep::merge(&arguments),
        CliCommand::Report(arguments) => report::write(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Completions(arguments) => {
            completions::completions(&arguments).map(|()| ExitCode::SUCCESS)
        }
        CliCommand::Man(arguments) => man::man(&arguments).map(|()| ExitCode::SUCCESS),
        CliCommand::Licences => terminal::print(LICENCES.trim_end()).map(|()| ExitCode::SUCCESS),
    };
    match done {
        Ok(code) => code,
        Err(error) => {
            // The alternate format joins the error and its contexts with colons, outermost first.
            terminal::error(&shortened_message(&format!("{error:#}")));
            ExitCode::from(BAD_INPUT)
        }
    }
}

/// Parses the command line, or prints the help or an error and exits.
fn parse() -> Arguments {
    let parsed =
        help::command().try_get_matches().and_then(|matches| Arguments::from_arg_matches(&matches));
    parsed.unwrap_or_else(|error| {
        let arguments: Vec<String> = std::env::args_os()
            .skip(1)
            .map(|argument| argument.to_string_lossy().into_owned())
            .collect();
        if let Some(hint) =
            help::hint(&arguments).filter(|_| error.kind() == ErrorKind::InvalidSubcommand)
        {
            terminal::error(&format!("there is no command `{}`; {hint}", arguments.join(" ")));
            std::process::exit(BAD_INPUT.into());
        }
        error.exit()
    })
}

//! `ringside run`.

use std::io;
use std::io::Write;
use std::process::ExitCode;

use anyhow::{Result, bail};
use indicatif::{ProgressBar, ProgressStyle};
use ringside_lab::answers::Recorder;
use ringside_lab::export::{Shiviz, Transcript, csv};
use ringside_lab::{Duration, Entry, Instant, Interest, Lab};
use ringside_teaching::example::TextKind;

use crate::answers::RunAnswers;
use crate::arguments::RunArguments;
use crate::diagram::run_diagram;
use crate::history::run_history;
use crate::identity::check_no_overwrite;
use crate::input;
use crate::output;
use crate::puzzle::run_puzzle;
use crate::sink::Sink;
use crate::stop::{STOPPED, Stop};
use crate::terminal::{note, warn};

/// The number of journal entries between two updates of the progress bar.
const SLICE: u64 = 200_000;

/// Runs a scenario or a link and prints a summary, or answers a puzzle, a diagram of events or a history.
pub(crate) fn run(arguments: &RunArguments) -> Result<ExitCode> {
    let source = arguments.chosen.source()?;
    match source.typed_text() {
        Some((TextKind::Puzzle, text)) => return run_puzzle(source.name(), &text, arguments),
        Some((TextKind::Diagram, text)) => return run_diagram(source.name(), &text, arguments),
        Some((TextKind::History, text)) => return run_history(source.name(), &text, arguments),
        _ => {}
    }
    let (lab, until) = arguments.chosen.open_source(&source, arguments.until)?;
    let wants_messages = arguments.journal.is_some() || arguments.shiviz.is_some();
    let interest = if wants_messages { Interest::Journal } else { Interest::Operations };
    let mut lab = lab.for_interest(interest);
    let outputs = [
        ("--journal", arguments.journal.as_deref()),
        ("--history", arguments.history.as_deref()),
        ("--shiviz", arguments.shiviz.as_deref()),
        ("--series", arguments.series.as_deref()),
    ];
    check_no_overwrite(&outputs, &arguments.chosen.input_paths())?;
    // The standard output has room for one text.
    let is_taken = outputs.iter().find(|(_, path)| path.is_some_and(input::is_standard_stream));
    if let (Some((option, _)), true) = (is_taken, arguments.json || arguments.link) {
        bail!("{option} -: --json or --link already writes to stdout");
    }
    let stop = Stop::on_signals()?;
    let mut journal = Sink::open("--journal", arguments.journal.as_deref())?;
    let mut history = Sink::open("--history", arguments.history.as_deref())?;
    let mut shiviz = Sink::open("--shiviz", arguments.shiviz.as_deref())?;
    let series = Sink::open("--series", arguments.series.as_deref())?;
    let mut transcript = Transcript::new(&lab);
    let mut clocks = Shiviz::new(false);
    if let Some(warning) = Transcript::warning(lab.scenario()).filter(|_| history.is_some()) {
        warn(warning);
    }
    let mut recorder = Recorder::new(&lab);
    let names = lab.scenario().names.clone();
    let mut write = |entry: &Entry| {
        if let Some(journal) = &mut journal {
            journal.write(|file| write_entry(entry, file));
        }
        if let Some(history) = &mut history {
            history.write(|file| transcript.write_entry(entry, file));
        }
        // The clocks are computed only if somebody wants them: they cost more than the run itself.
        if let Some(shiviz) = &mut shiviz
            && let Some(lines) = clocks.lines(entry)
        {
            shiviz.write(|file| file.write_all(lines.as_bytes()));
        }
    };
    let is_finished = names.in_file(|| advance(&mut lab, &mut recorder, until, &stop, &mut write));
    let series = series.map(|file| file.with_text(&csv(&lab.series())));
    Sink::finish_all([journal, history, shiviz, series])?;
    if !is_finished {
        let all = until.since_start();
        note(&format!("interrupted at {} of {all}: the results cover the run so far", lab.now()));
    }
    match (arguments.link, arguments.json) {
        _ if is_taken.is_some() => output::warn_of_refusals(&lab),
        (true, _) => {
            output::warn_of_refusals(&lab);
            output::print_run_link(&mut lab)?;
        }
        (false, true) => output::print_run_json(&lab, &RunAnswers::new(&lab, &recorder))?,
        (false, false) => output::print_run_table(&lab, &recorder)?,
    }
    Ok(if is_finished { ExitCode::SUCCESS } else { ExitCode::from(STOPPED) })
}

impl RunArguments {
    /// Refuses the options that change or record a run. `subject` names an input that has no such run.
    pub(crate) fn refuse_run_options(&self, subject: &str) -> Result<()> {
        let chosen = &self.chosen;
        let options = [
            ("--seed", chosen.seed.is_some()),
            ("--workload", chosen.workload.is_some()),
            ("--set, -n, -r or -w", !chosen.changes.settings().is_empty()),
            ("--until", self.until.is_some()),
            ("--journal", self.journal.is_some()),
            ("--history", self.history.is_some()),
            ("--shiviz", self.shiviz.is_some()),
            ("--series", self.series.is_some()),
        ];
        match options.into_iter().find(|(_, is_given)| *is_given) {
            Some((option, _)) => bail!(
                "{option} does not apply to {subject}, whose text has all its settings; only --json and --link do"
            ),
            None => Ok(()),
        }
    }
}

/// Advances the run, with a progress bar on a terminal if the run takes more than one slice. Returns `false` if
/// it was stopped.
fn advance(
    lab: &mut Lab,
    recorder: &mut Recorder,
    until: Instant,
    stop: &Stop,
    sink: &mut dyn FnMut(&Entry),
) -> bool {
    let mut bar: Option<ProgressBar> = None;
    let mut is_finished = recorder.advance(lab, until, SLICE, sink);
    while !is_finished && !stop.is_requested() {
        if lab.entries_written() >= SLICE {
            let bar = bar.get_or_insert_with(|| new_bar(until));
            bar.set_position(lab.now().as_us());
            bar.set_message(format!("{} of {}", lab.now(), until.since_start()));
        }
        is_finished = recorder.advance(lab, until, SLICE, sink);
    }
    if let Some(bar) = bar {
        bar.finish_and_clear();
    }
    is_finished
}

fn new_bar(until: Instant) -> ProgressBar {
    let bar = ProgressBar::new(until.since(Instant::ZERO).max(Duration::from_us(1)).as_us());
    match ProgressStyle::with_template("{bar:40} {percent:>3}%  {msg}  {eta} left") {
        Ok(style) => bar.with_style(style),
        Err(_) => bar,
    }
}

/// Writes an entry as one line of JSON.
fn write_entry(entry: &Entry, lines: &mut Vec<u8>) -> io::Result<()> {
    serde_json::to_writer(&mut *lines, entry)?;
    lines.push(b'\n');
    Ok(())
}

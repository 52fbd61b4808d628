//! `ringside tell`: prints a scenario's story. A story narrates a run as a list of steps, each with a caption. The app
//! plays a story as an animation, and this command prints it as text.

use std::process::ExitCode;
use std::sync::Arc;

use anyhow::{Result, bail};
use clap::Args;
use ringside_lab::answers::Recorder;
use ringside_lab::format::capitalised;
use ringside_lab::scenario::Event;
use ringside_lab::story::{Picture, TimedStory};
use ringside_lab::{BuiltIn, Command, Duration, Instant, Lab, Scenario};
use ringside_teaching::example::Script;
use serde::Serialize;

use crate::answers::printable;
use crate::arguments::ChosenRun;
use crate::output::print_json;
use crate::source::Source;
use crate::terminal::{note, print_wrapped, warn};
use crate::values;

/// The exit status if the run never reaches a step of the story.
const EXIT_STEP_UNREACHED: u8 = 1;

#[derive(Args, Debug)]
pub(crate) struct Tell {
    #[command(flatten)]
    chosen: ChosenRun,

    /// Stop at this virtual time, such as 60s [default: the scenario's duration]
    #[arg(long, value_name = "TIME", value_parser = values::until, allow_hyphen_values = true)]
    until: Option<Duration>,

    /// Print one JSON object instead of text
    #[arg(long)]
    json: bool,
}

/// A story with the time of each step, as JSON. A `serde(rename)` attribute keeps a field's published JSON name.
#[derive(Serialize)]
struct StoryOutput<'a> {
    title: &'a str,
    steps: Vec<StepOutput<'a>>,
    /// One or two sentences that sum up the story, printed under "To remember".
    #[serde(rename = "rules")]
    summary: &'a [String],
    /// An experiment for the reader to do next, printed under "To try". Empty if there is none.
    #[serde(rename = "try")]
    suggestion: &'a str,
    /// The real time that the app takes to play the story at its default pace, or `None` if the scenario has no story.
    #[serde(rename = "length_ms")]
    playback_length_ms: Option<f64>,
    /// A message about the step that the run never reached, or `None` if the run reached all steps.
    #[serde(rename = "untold")]
    unreached_message: Option<String>,
}

/// A step of a story, as JSON.
#[derive(Serialize)]
struct StepOutput<'a> {
    /// The virtual time of the step.
    at_ms: f64,
    caption: &'a str,
    /// The view that the app shows during this step, if any.
    #[serde(rename = "lens")]
    view: Option<String>,
    key: Option<&'a str>,
    /// The real time from the start of the playback until the app shows this step, at its default pace.
    shown_at_ms: Option<f64>,
}

/// Runs a scenario and prints its story, with the time of each step.
pub(crate) fn tell(arguments: &Tell) -> Result<ExitCode> {
    let ChosenRun { scenario: name, seed, .. } = &arguments.chosen;
    let source = arguments.chosen.source()?;
    // The source may be a link, which is a URL that encodes a run. `BuiltIn::of` finds the built-in scenario that
    // equals the link's scenario, if there is one.
    let (mut scenario, built_in) = if let Some((lab, _)) = source.open_link()? {
        (lab.scenario().clone(), BuiltIn::of(lab.scenario()))
    } else {
        (source.validated_scenario()?, BuiltIn::find(name))
    };
    scenario.seed = seed.unwrap_or(scenario.seed);
    scenario.duration = arguments.until.unwrap_or(scenario.duration);
    // A built-in scenario's story is stored separately from the scenario, so attach it here.
    if let (None, Some(built_in)) = (&scenario.story, built_in) {
        scenario.story = Some(Arc::new(built_in.story()?));
    }
    // `time_story` simulates the run to find the virtual time of each step.
    let timed_story = scenario.time_story().map_err(|error| source.locate_error(&error))?;
    let (Some(story), Some(timed_story)) = (&scenario.story, timed_story) else {
        return tell_without_story(arguments, &source, &scenario);
    };
    let lab = Lab::open(scenario.clone()).map_err(|error| source.locate_error(&error))?;
    // `rehearse` plays the story as the app would, but without waiting, to compute the real time of each step.
    let rehearsal = timed_story.rehearse(lab);
    let unreached_message = timed_story.unreached.as_ref().map(ToString::to_string);
    let output = StoryOutput {
        title: &scenario.title,
        steps: step_outputs(&timed_story, &rehearsal.step_times_ms),
        summary: &story.rules,
        suggestion: &story.suggestion,
        playback_length_ms: Some(rehearsal.length_ms.round()),
        unreached_message,
    };
    if arguments.json {
        print_json(&output)?;
    } else {
        print_wrapped(&format_story(&output))?;
    }
    // The remarks are advice for the story's author, for example that the title is too long.
    for remark in scenario.remarks(&rehearsal) {
        note(&format!("{name}: {remark}"));
    }
    if let Some(unreached_message) = &output.unreached_message {
        warn(&format!("{name}: {unreached_message}"));
        return Ok(ExitCode::from(EXIT_STEP_UNREACHED));
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints a substitute for the story of a scenario that has none: its scheduled events and the answers to its requests,
/// in order of time.
fn tell_without_story(
    arguments: &Tell,
    source: &Source<'_>,
    scenario: &Scenario,
) -> Result<ExitCode> {
    // Each entry has a virtual time, a caption, and the key if the entry is a request.
    let mut entries: Vec<(Instant, String, Option<String>)> = Vec::new();
    let (recorder, lab) =
        Recorder::of_whole_run(scenario.clone()).map_err(|error| source.locate_error(&error))?;
    let reports = recorder.reports(&lab);
    let lines = scenario.example.as_ref().map_or_default(|example| example.lines.as_slice());
    let mut reconnections = Vec::new();
    for (index, Event { at, command }) in scenario.events.iter().enumerate() {
        let at = Instant::ZERO + *at;
        match (command, lines.get(index..index + 2)) {
            // The next loop describes requests together with their answers.
            (Command::Retry(_) | Command::Show(_) | Command::ShowClocks(_), _) => {}
            _ if command.request().is_some() => {}
            // Nobody has typed this heal: its line is a partition that replaces another one.
            (Command::Heal, Some([line, next])) if line == next => {
                let remark = reports.iter().find(|report| report.line == *line);
                reconnections.extend(remark.map(|report| (at, printable(&report.reason), None)));
            }
            _ => entries.push((at, format!("{}.", capitalised(&command.describe())), None)),
        }
    }
    entries.extend(reconnections);
    for answer in recorder.answers(&lab) {
        let caption = format!("{} {}", answer.sentence(), answer.reason);
        entries.push((answer.at, printable(caption.trim_end()), Some(answer.key)));
    }
    entries.extend(own_words(scenario).into_iter().map(|(at, words)| (at, words, None)));
    entries.retain(|(at, ..)| at.since_start() <= scenario.duration);
    if entries.is_empty() {
        bail!(
            "{}: the scenario has no `story` and no `events`; add one, or try `ringside tell \
             partition`",
            arguments.chosen.scenario
        );
    }
    entries.sort_by_key(|(at, ..)| *at);
    let steps = entries.iter().map(|(at, caption, key)| StepOutput {
        at_ms: at.as_ms(),
        caption,
        view: None,
        key: key.as_deref(),
        shown_at_ms: None,
    });
    let output = StoryOutput {
        title: &scenario.title,
        steps: steps.collect(),
        summary: &[],
        suggestion: "",
        playback_length_ms: None,
        unreached_message: None,
    };
    if arguments.json {
        print_json(&output)?;
    } else {
        print_wrapped(&format_story(&output))?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Lists the `say` lines of a typed example, each at the time of the line before it.
fn own_words(scenario: &Scenario) -> Vec<(Instant, String)> {
    let Some(example) = &scenario.example else { return Vec::new() };
    let Ok(script) = Script::parse(&example.text) else { return Vec::new() };
    let timed = |(line, words): &(u32, String)| {
        let mut events = scenario.events.iter().zip(&example.lines);
        let before = events.rfind(|(_, event_line)| *event_line < line);
        (
            Instant::ZERO + before.map_or(Duration::ZERO, |(event, _)| event.at),
            printable(&format!("“{words}”")),
        )
    };
    script.narration().words().iter().map(timed).collect()
}

fn step_outputs<'a>(timed_story: &'a TimedStory, playback_times_ms: &[f64]) -> Vec<StepOutput<'a>> {
    let steps = timed_story.steps.iter().zip(playback_times_ms);
    let to_output =
        |(timed_step, shown_at_ms): (&'a ringside_lab::story::TimedStep, &f64)| StepOutput {
            at_ms: timed_step.at.as_ms(),
            caption: &timed_step.definition.caption,
            view: timed_step.view.map(name_in_output),
            key: timed_step.key.as_deref(),
            shown_at_ms: Some(shown_at_ms.round()),
        };
    steps.map(to_output).collect()
}

/// Formats the story for a terminal.
fn format_story(story: &StoryOutput) -> String {
    let mut lines = vec![story.title.to_owned(), String::new()];
    lines.extend(
        story.steps.iter().map(|step| format!("{:>9.3} s  {}", step.at_ms / 1e3, step.caption)),
    );
    if !story.summary.is_empty() {
        lines.extend([String::new(), "To remember".to_owned()]);
        lines.extend(story.summary.iter().map(|sentence| format!("  {sentence}")));
    }
    if !story.suggestion.is_empty() {
        lines.extend([String::new(), "To try".to_owned(), format!("  {}", story.suggestion)]);
    }
    if let Some(playback_length_ms) = story.playback_length_ms {
        lines.extend([
            String::new(),
            format!("{} s at the default pace", (playback_length_ms / 1e3).round()),
        ]);
    }
    lines.join("\n")
}

/// Returns a picture's name as the JSON output spells it.
fn name_in_output(picture: Picture) -> String {
    match picture {
        Picture::AfterWrite => Picture::STALENESS.to_owned(),
        other => other.name().replace('-', "_"),
    }
}

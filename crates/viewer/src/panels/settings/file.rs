//! The latency file in the group Network: what it has measured, and the fields for what it does not say.

use std::rc::Rc;

use ringside_lab::format::{
    capitalised, configured_duration, measured_duration_ms, shortened_message,
};
use ringside_lab::scenario::Legs;
use ringside_lab::views::staleness::{OperationKind, phase_latencies};
use ringside_lab::{Command, CoordinatorChoice, Duration, Lab};
use ringside_language::text;
use ringside_planning::latencies::{Format, MeasuredLevel, Setting, Unit};

use super::control::{Edit, Field, Group};
use super::typed;
use crate::message::Control;
use crate::panels::settings::worker::{FileContent, FileJob};

/// The requests from which the run's latencies are compared with the file's.
const LEAST_REQUESTS: u64 = 1_000;

/// A file that the worker has read.
#[derive(Debug)]
pub(super) struct LatencyFile {
    pub(super) job: FileJob,
    content: FileContent,
    series: Vec<String>,
    columns: Vec<String>,
}

impl LatencyFile {
    /// Keeps a reading. Once a series or a column is chosen, only the `earlier` reading of the file lists the others.
    pub(super) fn new(job: FileJob, content: FileContent, earlier: Option<Self>) -> Self {
        let earlier = earlier.filter(|earlier| Rc::ptr_eq(&earlier.job.bytes, &job.bytes));
        let (series, columns) = earlier.map_or_default(|earlier| (earlier.series, earlier.columns));
        let asked = |setting| {
            let question =
                content.legs.as_ref().err().filter(|error| error.setting == Some(setting));
            question.map(|question| question.choices.clone())
        };
        Self {
            series: if job.answer(Setting::Tag).is_some() {
                series
            } else {
                asked(Setting::Tag).unwrap_or_else(|| content.tags.clone())
            },
            columns: asked(Setting::Column).unwrap_or(columns),
            job,
            content,
        }
    }

    /// Returns the file's delays, or `None` while a question is open.
    pub(super) fn legs(&self) -> Option<&Legs> {
        self.content.legs.as_ref().ok()
    }

    /// Lists the commands that make a run read and coordinate as the file's delays assume.
    pub(super) fn assumed_settings(&self, lab: &Lab) -> Vec<Command> {
        let Some(fit) = self.content.fit else { return Vec::new() };
        let mut commands = Vec::new();
        let mut settings = lab.cluster().settings().clone();
        if std::mem::replace(&mut settings.quorum.ask, fit.ask) != fit.ask {
            commands.push(Command::Settings(Box::new(settings)));
        }
        if lab.cluster().coordinator() != CoordinatorChoice::Apart {
            commands.push(Command::Coordinator(CoordinatorChoice::Apart));
        }
        commands
    }

    /// Adds the file's latencies beside those of the run, without the client's trip.
    pub(super) fn compare_with_run(&self, lab: &Lab, group: &mut Group<'_>) {
        let Some(fit) = self.content.fit else { return };
        let trip_ms = 2.0 * lab.scenario().network.client_latency.mean_ms().unwrap_or_default();
        let latencies = phase_latencies(lab)
            .last()
            .filter(|_| lab.phases().last().is_some_and(|phase| phase.requests >= LEAST_REQUESTS));
        let kinds = [
            (OperationKind::Read, text!("Read latency")),
            (OperationKind::Write, text!("Write latency")),
        ];
        let mut differs = false;
        for ((kind, name), file_ms) in
            kinds.into_iter().zip(fit.operations_ms).filter(|(_, file_ms)| file_ms[0].is_some())
        {
            let run_ms = [0.5, 0.99]
                .map(|quantile| Some((latencies?.quantile_ms(kind, quantile)? - trip_ms).max(0.0)));
            differs |= file_ms.into_iter().zip(run_ms).any(|(file, run)| {
                file.zip(run).is_some_and(|(file, run)| (run - file).abs() > file / 5.0)
            });
            let [file, run] = [file_ms, run_ms].map(|times| {
                times.map(|ms| ms.map_or("–".to_owned(), measured_duration_ms)).join(" / ")
            });
            group.notes.push(if latencies.is_some() {
   text!("{name}, median / p99: {file} in your file, {run} in this run, without the client’s trip.")
  } else {
   text!("{name}, median / p99: {file} in your file. The run needs more traffic to be compared.")
  });
        }
        if differs {
            group.warnings.push(text!("The run differs from your file by over a fifth. Check the measured level, R and W.").to_owned());
        }
        if self.assumed_settings(lab).is_empty() {
            group.notes.push(text!("The run reads as assumed below, through coordinators that are no replicas where it can.").to_owned());
        }
    }

    /// Adds the file's sentences, and each field that it needs or that the user has filled in.
    pub(super) fn add_to(&self, group: &mut Group<'_>) {
        let FileContent { summary, notes, legs, .. } = &self.content;
        let error = legs.as_ref().err();
        let sentence = |clause: &str| {
            shortened_message(&if clause.ends_with('?') {
                clause.to_owned()
            } else {
                format!("{clause}.")
            })
        };
        let named = |clause: &String| sentence(&format!("{}: {clause}", self.job.name));
        let warnings = notes.iter().filter(|note| note.is_warning).map(|note| &note.message);
        group.warnings.extend(warnings.chain(error.map(|error| &error.reason)).map(named));
        group.notes.extend((!summary.is_empty()).then(|| named(summary)));
        group.notes.extend(
            notes
                .iter()
                .filter(|note| !note.is_warning)
                .map(|note| sentence(&capitalised(&note.message))),
        );

        let is_needed = |setting| {
            self.job.answer(setting).is_some()
                || (setting == Setting::Tag && self.series.len() > 1)
                || error.is_some_and(|error| error.setting == Some(setting))
                || notes.iter().any(|note| note.setting == Some(setting))
        };
        group.fields.extend(self.fields().into_iter().filter(
            |field| matches!(field.row.control, Control::File(setting) if is_needed(setting)),
        ));
    }

    fn fields(&self) -> [Field<'static>; 7] {
        let choose = text!("Choose…");
        let points = [
            ("client", text!("a client")),
            ("coordinator", text!("a coordinator")),
            ("replica", text!("a replica")),
        ];
        let level = self.job.answer(Setting::Level).unwrap_or_default();
        let round_trip: Option<Duration> =
            self.job.answer(Setting::RoundTrip).and_then(|text| text.parse().ok());
        [
            self.list(
                Setting::Format,
                text!("Read it as"),
                choose,
                &Format::ALL.map(|format| (format.id(), format.name())),
            ),
            self.list(
                Setting::Unit,
                text!("Time unit"),
                choose,
                &Unit::ALL.map(|unit| (unit.symbol(), unit.name())),
            ),
            self.list(
                Setting::Column,
                text!("Latency column"),
                choose,
                &named_by_themselves(&self.columns),
            ),
            self.list(
                Setting::Tag,
                text!("Series" in "file"),
                text!("all"),
                &named_by_themselves(&self.series),
            ),
            self.list(
                Setting::MeasuredAt,
                text!("Measured at"),
                text!("as the file says"),
                &points,
            ),
            Field::typed(
                Control::File(Setting::Level),
                text!("Measured level"),
                level.to_owned(),
                |text| {
                    let answer = filled(text);
                    answer.map(str::parse::<MeasuredLevel>).transpose()?;
                    Ok(Edit::FileAnswer(Setting::Level, answer.map(str::to_owned)))
                },
            ),
            Field::typed(
                Control::File(Setting::RoundTrip),
                text!("Network round trip"),
                round_trip.map_or_default(configured_duration),
                move |text| {
                    let time = filled(text)
                        .map(|text| {
                            typed::time(text, round_trip.unwrap_or_default(), Duration::ZERO)
                        })
                        .transpose()?;
                    Ok(Edit::FileAnswer(Setting::RoundTrip, time.map(|time| time.to_string())))
                },
            ),
        ]
    }

    /// Creates a list of answers, each with its name, after the choice `none`.
    fn list(
        &self,
        setting: Setting,
        label: &str,
        none: &str,
        answers: &[(&str, &str)],
    ) -> Field<'static> {
        let chosen = answers.iter().find(|(answer, _)| Some(*answer) == self.job.answer(setting));
        let mut edits = vec![(none.to_owned(), Edit::FileAnswer(setting, None))];
        edits.extend(answers.iter().map(|&(answer, name)| {
            (name.to_owned(), Edit::FileAnswer(setting, Some(answer.to_owned())))
        }));
        Field::list(
            Control::File(setting),
            label,
            chosen.map_or(none, |(_, name)| name).to_owned(),
            edits,
        )
    }
}

fn named_by_themselves(names: &[String]) -> Vec<(&str, &str)> {
    names.iter().map(|name| (name.as_str(), name.as_str())).collect()
}

fn filled(text: &str) -> Option<&str> {
    Some(text.trim()).filter(|text| !text.is_empty())
}

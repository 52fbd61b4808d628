//! The latency file in the group Network: what it has measured, and the fields for what it does not say.

use std::rc::Rc;

use ringside_lab::Duration;
use ringside_lab::format::{capitalised, configured_duration, shortened_message};
use ringside_lab::scenario::Legs;
use ringside_language::text;
use ringside_planning::latencies::{Format, MeasuredLevel, Setting, Unit};

use super::control::{Edit, Field, Group};
use super::typed;
use crate::message::Control;
use crate::panels::settings::worker::{FileContent, FileJob};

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
        let (series, columns) =
            earlier.map(|earlier| (earlier.series, earlier.columns)).unwrap_or_default();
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
        let choose = text!("Choose\u{2026}");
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
                round_trip.map(configured_duration).unwrap_or_default(),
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

//! The line of state, which remains on Stage while the controls rest.

use ringside_lab::settings::Order;
use ringside_lab::story::{Detail, opening};
use ringside_lab::{Level, Operation, format};
use ringside_language::text;

use super::{Snapshot, ViewModel};
use crate::state::mechanism::Mechanism;

/// What a class must know of the run, beside the caption and the picture.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct StateLine {
    /// N, R and W, or the consistency levels that take their place.
    pub quorum: Vec<String>,
    /// The mechanisms that differ from those of a first visit, and the rate of the traffic.
    pub settings: Vec<String>,
    /// The title of the lecture's part, the example or the story.
    pub title: String,
    /// What follows that title, such as " · 2 of 7".
    pub position: String,
}

impl ViewModel {
    pub fn state_line(&self) -> StateLine {
        let snapshot = &self.snapshot;
        let in_story = self.guide.standalone_story().and_then(|story| {
            let position = text!(
                "{part} of {cases}",
                part = story.step_index()? + 1,
                cases = story.step_count()
            );
            Some((self.title.clone(), format!(" · {position}")))
        });
        let in_row = snapshot.step_row.as_ref().map(|row| (row.short_title(), row.position()));
        let (title, position) = in_row.or(in_story).unwrap_or_default();
        // The store takes no part in a figure or in words.
        if self.guide.shows_figure()
            || self.selection.hides(Detail::StateLine)
            || snapshot.lecture.as_ref().is_some_and(|lecture| lecture.slide.is_some())
        {
            return StateLine { title, position, ..StateLine::default() };
        }
        StateLine {
            quorum: snapshot.quorum_sizes(),
            settings: snapshot.changed_settings(),
            title,
            position,
        }
    }
}

impl Snapshot {
    /// Lists N, R and W, or the consistency levels that take their place. A line of a typed example can have its own R or W.
    pub(crate) fn quorum_sizes(&self) -> Vec<String> {
        let frame = &self.frame;
        let size = |letter: &str, size: u16, level: Option<Level>, is_read: bool| {
            let of_line = frame.operation.as_ref().filter(|request| {
                self.example.is_some()
                    && (request.operation == Operation::Get) == is_read
                    && request.needed > 0
            });
            match of_line.map_or(level, |request| request.level) {
                Some(level) => format!("{letter} {}", level.name()),
                None => format!("{letter} {}", of_line.map_or(size, |request| request.needed)),
            }
        };
        vec![
            format!("N {}", frame.quorum.n()),
            size("R", frame.quorum.r(), frame.levels.read, true),
            size("W", frame.quorum.w(), frame.levels.write, false),
        ]
    }

    /// Lists the mechanisms that differ from those of a first visit, and the rate of the traffic.
    pub(crate) fn changed_settings(&self) -> Vec<String> {
        let frame = &self.frame;
        let usual = opening::settings();
        let changed = Mechanism::MAIN
            .into_iter()
            .filter(|mechanism| mechanism.is_on(&frame.settings) != mechanism.is_on(&usual));
        let mut settings: Vec<String> = changed
            .map(|mechanism| {
                let state =
                    if mechanism.is_on(&frame.settings) { text!("on") } else { text!("off") };
                format!("{} {state}", mechanism.title())
            })
            .collect();
        if frame.settings.order() == Order::LastWriteWins {
            settings.push(text!("Last write wins").to_owned());
        }
        if frame.workload.on {
            settings
                .push(text!("{rate} requests/s", rate = format::rounded(frame.workload.rate, 1)));
        }
        settings
    }
}

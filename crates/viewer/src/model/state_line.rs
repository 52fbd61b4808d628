//! The line of state, which remains on Stage while the controls rest.

use ringside_lab::settings::Order;
use ringside_lab::story::opening;
use ringside_lab::{Level, format};
use ringside_language::text;

use super::ViewModel;
use crate::state::mechanism::Mechanism;
use crate::state::step_row::StepRow;

/// What a class must know of the run, beside the caption and the picture.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct StateLine {
    /// N, R and W, or the consistency levels that take their place.
    pub quorum: Vec<String>,
    /// The mechanisms that differ from those of a first visit, and the rate of the traffic.
    pub settings: Vec<String>,
    /// The place in the lecture, the example or the story.
    pub place: Option<String>,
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
            Some(format!("{} · {position}", self.title))
        });
        let place = snapshot
            .step_row
            .as_ref()
            .map(|row: &StepRow| row.short_title() + &row.position())
            .or(in_story);
        // The store takes no part in a figure or in words.
        if self.guide.shows_figure()
            || snapshot.lecture.as_ref().is_some_and(|lecture| lecture.slide.is_some())
        {
            return StateLine { place, ..StateLine::default() };
        }
        let frame = &snapshot.frame;
        let size = |letter: &str, size: u16, level: Option<Level>| match level {
            Some(level) => format!("{letter} {}", level.name()),
            None => format!("{letter} {size}"),
        };
        let quorum = vec![
            size("N", frame.quorum.n(), None),
            size("R", frame.quorum.r(), frame.levels.read),
            size("W", frame.quorum.w(), frame.levels.write),
        ];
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
        StateLine { quorum, settings, place }
    }
}

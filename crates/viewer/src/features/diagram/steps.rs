//! Steps from one event of the diagram to another.

use ringside_lab::diagram::Event;
use ringside_lab::{Endpoint, Instant};

use crate::pictures::diagram::Subject;

/// A step from one event to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// To the previous event on the lane.
    Before,
    /// To the next event on the lane.
    After,
    /// To the other end of the message.
    Across,
    /// To the lane above, along the message if it leads there.
    Up,
    /// To the lane below, likewise.
    Down,
}

/// Finds the event that a step leads to.
pub(super) fn next(subject: &Subject<'_>, chosen: usize, step: Step) -> Option<usize> {
    let diagram = subject.diagram;
    let fits = |event: &Event| subject.shows_event(event);
    match step {
        Step::Before => diagram.along_lane(chosen, false, fits),
        Step::After => diagram.along_lane(chosen, true, fits),
        Step::Across => diagram.along_message(chosen),
        Step::Up | Step::Down => {
            let lane = |place: usize| subject.lanes.place(diagram.events[place].host?);
            let here = lane(chosen)?;
            let leads = |other: &usize| {
                lane(*other).is_some_and(|there| match step {
                    Step::Up => there < here,
                    _ => there > here,
                })
            };
            let across = diagram.along_message(chosen).filter(leads);
            across.or_else(|| {
                let beside = if step == Step::Up { here.checked_sub(1)? } else { here + 1 };
                nearest(subject, subject.lanes.end(beside)?, diagram.events[chosen].at)
            })
        }
    }
}

/// Finds the event on a lane that is nearest in time.
fn nearest(subject: &Subject<'_>, host: Endpoint, at: Instant) -> Option<usize> {
    let events = subject.diagram.events.iter().enumerate();
    let on_lane =
        events.filter(|(_, event)| event.host == Some(host) && subject.shows_event(event));
    let away = |event: &Event| event.at.since(at).as_us().max(at.since(event.at).as_us());
    on_lane.min_by_key(|(_, event)| away(event)).map(|(place, _)| place)
}

/// Finds the last event of an operation in the window, or the last of all.
pub(super) fn last(subject: &Subject<'_>) -> Option<usize> {
    let diagram = subject.diagram;
    let (from, to) = subject.window();
    let shown = || diagram.between(from, to).rev().filter(|place| subject.shows(*place));
    let of_operation = shown().find(|place| diagram.events[*place].request.is_some());
    of_operation.or_else(|| shown().next())
}

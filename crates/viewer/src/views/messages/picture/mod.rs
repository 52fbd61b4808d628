//! The picture of the Messages view: a lane for each client and node that takes part, and a column for each arrival.
//!
//! ```text
//!        Ann writes yellow: 2 of 3
//! Ann ──╲─────────────(✓)──────
//! A   ──(■)───────(✓)╱─────────
//! C   ─────╲(■)──╱─────────────
//! ```
//!
//! Time runs to the right, but the columns show only the order of events. A message is an arrow, and its contents are
//! drawn once, in a *mark* where it arrives. Marks cannot overlap, because `columns` keeps them apart. Labels cannot
//! either, because `labels` puts each where there is room. The layout includes the steps that are still to come, so
//! nothing moves while an operation proceeds.

mod columns;
mod faults;
mod labels;
mod lanes;
mod marks;
mod routes;
mod state;
mod words;

use ringside_lab::Instant;
use ringside_language::text;

use crate::drawing::scene::{Scene, Size};
use crate::drawing::values::ValueMarks;
use crate::views::messages::MessagesFrame;
use columns::Columns;
use lanes::Lanes;
use routes::Route;
use words::describe_step;

/// The maximum number of steps in the description for screen readers.
const MAX_DESCRIBED_STEPS: usize = 40;

/// A frame with its layout.
struct Diagram<'frame> {
    frame: &'frame MessagesFrame,
    value_marks: &'frame ValueMarks,
    now: Instant,
    lanes: &'frame Lanes,
    columns: Columns<'frame>,
    /// For each column, the route of the arrow that ends there.
    routes: Vec<Option<Route>>,
}

pub(crate) fn draw(
    frame: &MessagesFrame,
    now: Instant,
    value_marks: &ValueMarks,
    size: Size,
) -> Scene {
    let state_width = frame.holdings.as_ref().map_or(0.0, |holdings| state::width(holdings, size));
    let lanes = Lanes::new(frame, size, size.width - 4.0 - state_width);
    let columns = Columns::fit(&frame.sequence.steps, &lanes, now, frame.frozen_at.is_none());
    let routes = columns.all.iter().map(|column| Route::to(column, &columns, &lanes)).collect();
    let diagram = Diagram { frame, value_marks, now, lanes: &lanes, columns, routes };

    let mut scene = Scene::new(size);
    let partitions = faults::draw(&mut scene, &diagram);
    lanes.draw_names(&mut scene);
    marks::draw(&mut scene, &diagram);
    if let Some(holdings) = &frame.holdings {
        state::draw(&mut scene, &diagram, holdings);
    }
    labels::draw(&mut scene, &diagram, &partitions);

    let data = &*frame.sequence;
    for fault in &data.earlier_faults {
        scene.describe(&words::describe_fault(fault));
    }
    let begun = data.steps.iter().filter(|step| step.sent().unwrap_or(step.at) <= now);
    for step in begun.take(MAX_DESCRIBED_STEPS) {
        scene.describe(&describe_step(data, step, now));
    }
    if data.steps.is_empty() {
        scene.describe(text!("There are no messages to show."));
    }
    scene.is_animated = data.steps.last().is_some_and(|step| step.at > now);
    scene
}

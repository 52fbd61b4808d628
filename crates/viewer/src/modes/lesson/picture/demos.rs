//! The miniatures on the card of a demo.

use std::rc::Rc;

use ringside_lab::story::Picture;
use ringside_lab::views::ring::{Narration, ring_frame};
use ringside_lab::views::tiles;
use ringside_lab::{Focus, Lab};
use ringside_teaching::lesson::{Demo, Lesson};

use crate::drawing::scene::Scene;
use crate::drawing::values::ValueMarks;
use crate::session::shown_values;

/// Runs a demo up to the step of its card, and draws the miniatures of that moment.
pub fn demo_miniatures(demo: Demo, lesson: &Lesson) -> Option<Vec<Scene>> {
    let scenario = lesson.demo_run(0).scenario(&lesson.text).ok()?;
    let story = scenario.time_story().ok()??;
    let steps = story.steps.get(..=demo.step)?;
    let mut lab = Lab::open(scenario).ok()?;
    lab.advance_to(steps[demo.step].at);
    let frame = lab.frame(&Focus {
        key: steps.iter().rev().find_map(|step| step.key.clone()),
        operation: None,
    });
    let ring = ring_frame(&lab, &frame, Narration::Everything);
    let mut marks = Rc::<ValueMarks>::default();
    ValueMarks::assign_shared(&mut marks, &shown_values(&frame, &ring));
    let second = match demo.view {
        Picture::Messages => Some(tiles::messages(&lab, &frame)),
        Picture::Versions => Some(tiles::versions(&lab, &frame)),
        Picture::Merkle => Some(tiles::merkle(&lab, &frame, None)),
        Picture::OverTime => Some(tiles::staleness(&lab, false)),
        _ => None,
    };
    Some(
        [tiles::ring(&frame, &ring)]
            .iter()
            .chain(&second)
            .map(|tile| crate::views::tiles::draw(&tile.miniature, &marks))
            .collect(),
    )
}

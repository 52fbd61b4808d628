//! Ready demos: runs of the lessons, told without their questions.

use ringside_lab::story::Picture;
use ringside_language::{Label, label};

use super::{Lesson, LessonRun};

/// A run of a built-in lesson that a teacher can show by itself.
#[derive(Clone, Copy, Debug)]
pub struct Demo {
    /// The name of the lesson.
    pub lesson: &'static str,
    /// The topic.
    pub title: Label,
    /// The index of the run with which it begins.
    run: usize,
    /// The index of the step that the demo's card shows.
    pub step: usize,
    /// The view whose miniature stands on the card, beside the ring's.
    pub view: Picture,
}

/// The demos, in the order of the course.
pub const DEMOS: [Demo; 12] = [
    Demo {
        lesson: "keys",
        title: label!("Consistent hashing"),
        run: 0,
        step: 5,
        view: Picture::OneKey,
    },
    Demo {
        lesson: "stale",
        title: label!("A stale read"),
        run: 0,
        step: 6,
        view: Picture::OverTime,
    },
    Demo {
        lesson: "quorums",
        title: label!("Overlapping quorums"),
        run: 0,
        step: 1,
        view: Picture::Messages,
    },
    Demo {
        lesson: "repair",
        title: label!("Read repair"),
        run: 0,
        step: 2,
        view: Picture::Versions,
    },
    Demo {
        lesson: "siblings",
        title: label!("Vector clocks and siblings"),
        run: 0,
        step: 3,
        view: Picture::Versions,
    },
    Demo {
        lesson: "partition",
        title: label!("Writes in a partition"),
        run: 0,
        step: 2,
        view: Picture::Messages,
    },
    Demo {
        lesson: "handoff",
        title: label!("Sloppy quorums and hints"),
        run: 0,
        step: 2,
        view: Picture::Messages,
    },
    Demo {
        lesson: "clocks",
        title: label!("Last write wins, or siblings"),
        run: 0,
        step: 2,
        view: Picture::Versions,
    },
    Demo {
        lesson: "carts",
        title: label!("Merging two carts"),
        run: 0,
        step: 2,
        view: Picture::Versions,
    },
    Demo {
        lesson: "merkle",
        title: label!("Merkle trees"),
        run: 0,
        step: 2,
        view: Picture::Merkle,
    },
    Demo {
        lesson: "deletes",
        title: label!("Tombstones"),
        run: 0,
        step: 1,
        view: Picture::Versions,
    },
    Demo {
        lesson: "slo",
        title: label!("Staleness and an SLO"),
        run: 1,
        step: 5,
        view: Picture::OverTime,
    },
];

impl Lesson {
    /// Returns the lesson's entry in the list of demos.
    pub fn demo(&self) -> Option<Demo> {
        DEMOS.into_iter().find(|demo| demo.lesson == self.name)
    }

    /// Returns a part of the lesson's demo, which begins with the listed run and goes through all runs. A part has no
    /// questions, and ends with the last step in which something happens.
    pub fn demo_run(&self, part: usize) -> LessonRun {
        let first = self.demo().map_or(0, |demo| demo.run);
        let index = first.saturating_add(part) % self.runs.len();
        let mut run = LessonRun { questions: Vec::new(), ..self.runs[index].clone() };
        if let Some(last) =
            run.steps.iter().rposition(|step| step.line.is_some() || step.when.is_some())
        {
            run.steps.truncate(last + 1);
        }
        run
    }
}

//! The `say` and `view` lines of a script, while its lines are shown.

use ringside_lab::story::Picture;
use ringside_teaching::example::{ExampleStep, Narration};

use crate::session::Session;

pub(super) struct Narrator {
    narration: Narration,
    /// The `view` line that was followed last, and the picture from before the first one.
    followed: Option<(u32, Picture)>,
}

impl Narrator {
    pub(super) const fn new(narration: Narration) -> Self {
        Self { narration, followed: None }
    }

    /// Returns the words for a step, or for the opening state. They are those of the
    /// `say` lines before the next step that begins later.
    pub(super) fn words(
        &self,
        steps: &[ExampleStep],
        shown: Option<&ExampleStep>,
    ) -> Option<String> {
        let start = shown.map(|step| step.start);
        let first_line =
            steps.iter().find(|step| Some(step.start) == start).map_or(0, |step| step.line);
        let next_line =
            steps.iter().find(|step| Some(step.start) > start).map_or(u32::MAX, |step| step.line);
        self.narration.words_within(first_line..next_line)
    }

    /// Opens the view of a line, if another `view` line holds there than at the last line. A view that the user has
    /// chosen stays until then.
    pub(super) fn show_view(&mut self, session: &mut Session, line: u32) {
        let first_picture = self.followed.map_or(session.layout.picture(), |(_, picture)| picture);
        match (self.narration.view_at(line), self.followed) {
            (Some((number, _)), Some((followed, _))) if number == followed => {}
            (Some((number, view)), _) => {
                self.followed = Some((number, first_picture));
                session.set_story_picture(view);
            }
            (None, Some(_)) => {
                self.followed = None;
                session.set_picture(first_picture);
            }
            (None, None) => {}
        }
    }

    /// Notes that the view of a line needs no opening, because an address has named the view.
    pub(super) fn keep_view(&mut self, line: u32) {
        self.followed = self.narration.view_at(line).map(|(number, _)| (number, Picture::Messages));
    }
}

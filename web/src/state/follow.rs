//! Whether the view follows the run, or holds what the user has selected.

use ringside_lab::RequestId;

use crate::state::story::StoryState;
use crate::state::{Action, State};
use ringside_viewer::state::time::TimeAction;

impl State {
    /// Whether the view follows the run. While a story is told, the story leads it.
    pub(crate) fn follows(&self) -> bool {
        self.following() == Some(true)
    }

    /// Selects the operation to which the run has come, unless the user has selected another one meanwhile.
    pub(super) fn follow(&mut self, request: RequestId, key: String) {
        if self.follows() {
            (self.operation, self.followed_key) = (Some(request), Some(key));
        }
    }

    /// Whether the view follows the run, for the button that changes it, or `None` while a story leads the view.
    pub(crate) fn following(&self) -> Option<bool> {
        let is_led = self.story.as_ref().is_some_and(StoryState::is_played);
        (!is_led).then_some(self.is_following)
    }

    /// Lets the view follow the run, or hold what it shows.
    pub(super) fn set_following(&mut self, follows: bool) {
        self.is_following = follows;
        if !follows && let Some(key) = self.followed_key.take() {
            self.take_key(key);
        }
    }

    /// Lets the view hold what it shows if the user selects something.
    pub(super) fn note_selection(&mut self, action: &Action) {
        let selects = match action {
            Action::SetKey(_) | Action::TakeOperation(..) | Action::FollowOwn => true,
            Action::Time(TimeAction::Explain(why)) => why.is_some(),
            _ => false,
        };
        if selects {
            (self.is_following, self.followed_key) = (false, None);
        }
    }
}

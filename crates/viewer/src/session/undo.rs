//! Undo: taking back the user's actions, the last one first.

use ringside_lab::RequestId;

use super::{Change, Playback, Session};
use crate::guide::Bookmark;
use crate::message::RunMessage;
use crate::state::request_form::ValueField;
use crate::state::view_params::Position;

/// The state before an action. One action can give several commands.
#[derive(Debug)]
pub(super) struct UndoPoint {
    /// The number of commands that the run had.
    commands: usize,
    position: Position,
    /// The number of the branch that was shown.
    branch: u32,
    bookmark: Bookmark,
    value: ValueField,
    dismissed: Option<RequestId>,
}

impl Session {
    pub(super) fn undo_point(&self) -> UndoPoint {
        UndoPoint {
            commands: self.lab().commands().len(),
            position: self.run.position(),
            branch: self.run.branches.name().number,
            bookmark: self.guide.bookmark(),
            value: self.form.value.clone(),
            dismissed: self.selection.dismissed,
        }
    }

    /// Whether there is an action to take back, or a run to return to.
    pub(crate) fn can_undo(&self) -> bool {
        let previous = self.url_state.previous.as_ref();
        !self.run.undo_points.is_empty() || previous.is_some_and(|previous| previous.is_undoable)
    }

    /// Takes back the last action, and stops time at the moment before it.
    pub(crate) fn undo(&mut self) {
        let Some(point) = self.run.undo_points.pop() else {
            return self.post(RunMessage::Undo);
        };
        self.complete_seek();
        self.suspend_guide();
        self.set_playback(Playback::Paused);
        // An action in the past has started a branch, and the run before it is kept.
        if let Some(kept) = self.run.branches.discard_shown(point.branch) {
            self.run.timeline = kept;
        } else {
            self.run.timeline.undo_commands(
                point.commands,
                point.position.at,
                point.position.entry_count,
            );
        }
        self.guide.go_to(point.bookmark);
        self.form.value = point.value;
        self.record_change(Change::Branch);
        self.last_shown.forget_run(self.run.timeline.lab());
        let nodes = self.lab().cluster().nodes().count();
        self.selection.reset(nodes);
        self.selection.dismissed = point.dismissed;
        self.form.chosen_coordinator.take_if(|node| node.index() >= nodes);
    }
}

//! Undo: taking back the user's actions, the last one first.

use ringside_lab::frame::OperationFrame;
use ringside_lab::{Command, NodeId, Operation, RequestId};
use ringside_language::text;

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
    coordinator: Option<NodeId>,
    /// Whether the action has changed the run, and not just the chosen coordinator.
    changes_run: bool,
}

impl UndoPoint {
    pub(super) fn of_coordinator(self) -> Self {
        Self { changes_run: false, ..self }
    }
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
            coordinator: self.form.chosen_coordinator,
            changes_run: true,
        }
    }

    /// Whether there is an action to take back, or a run to return to.
    pub(crate) fn can_undo(&self) -> bool {
        let previous = self.url_state.previous.as_ref();
        !self.run.undo_points.is_empty() || previous.is_some_and(|previous| previous.is_undoable)
    }

    /// Whether the user's last action was this write, which failed because too few replicas are on its side.
    pub(super) fn can_repeat(&self, write: &OperationFrame) -> bool {
        let cluster = self.lab().cluster();
        matches!(self.lab().commands().last(), Some((at, Command::Ask { .. })) if *at == write.invoked)
            && self
                .run
                .undo_points
                .last()
                .is_some_and(|point| point.changes_run && point.position.at <= write.invoked)
            && write.operation != Operation::Get
            && write.outcome.as_ref().is_some_and(|outcome| !outcome.ok)
            && (1..cluster.quorum().w().into()).contains(&write.counted_votes.len())
            && !cluster.cuts().is_empty()
            && !cluster.settings().quorum.register
    }

    /// Takes back a person's failed attempts at a write, and lets her write with another W.
    pub(super) fn repeat_with_w(&mut self, w: u16) {
        let Some(write) = self.selected_operation().filter(|write| self.can_repeat(write)) else {
            return;
        };
        let last_command = |session: &Self| {
            session.lab().commands().last().expect("the write is a command").1.clone()
        };
        let mut command = last_command(self);
        while self
            .selected_operation()
            .is_some_and(|attempt| attempt.client == write.client && self.can_repeat(&attempt))
        {
            command = last_command(self);
            self.undo();
        }
        let quorum = self.lab().cluster().quorum();
        if self.execute_user_command(Command::Quorum { n: quorum.n(), r: quorum.r(), w }).is_ok()
            && self.execute_user_command(command).is_ok()
        {
            // The user has clicked once, so one Undo takes back both commands.
            self.run.undo_points.pop();
            self.add_side_effect(text!("W is now {w}."));
            self.set_playing(true);
        }
    }

    /// Takes back the last action. If it changed the run, time stops at the moment before it.
    pub(crate) fn undo(&mut self) {
        let Some(point) = self.run.undo_points.pop() else {
            return self.post(RunMessage::Undo);
        };
        if !point.changes_run {
            return self.choose_coordinator(point.coordinator);
        }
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
        self.go_to_step(point.bookmark);
        self.form.value = point.value;
        self.record_change(Change::Branch);
        self.last_shown.forget_run(self.run.timeline.lab());
        let nodes = self.lab().cluster().nodes().count();
        self.selection.reset(nodes);
        self.selection.dismissed = point.dismissed;
        self.form.chosen_coordinator = point.coordinator;
    }
}

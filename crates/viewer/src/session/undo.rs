//! Undo: taking back the user's actions, the last one first.

use ringside_lab::frame::OperationFrame;
use ringside_lab::{Command, Instant, Operation};
use ringside_language::text;

use super::{Change, Playback, Session};
use crate::guide::Event;
use crate::message::RunMessage;
use crate::state::place::Step;
use crate::state::request_form::Form;
use crate::state::view_params::{Position, ViewParams};

/// The state before an action. One action can give several commands.
#[derive(Clone, Debug)]
pub(crate) struct UndoPoint {
    pub(crate) kind: UndoKind,
    /// The number of the run's commands that the action has left in place.
    pub(crate) command_count: usize,
    /// The further commands that the run had, if the action has taken any back.
    pub(crate) taken_back: Vec<(Instant, Command)>,
    pub(crate) position: Position,
    /// The number of the branch that was shown.
    pub(crate) branch: u32,
    /// The view, with the place in the guide.
    pub(crate) view: ViewParams,
    pub(crate) form: Form,
}

/// What an action has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UndoKind {
    /// The run, or the step of a guide.
    Run,
    /// Only the chosen coordinator.
    Coordinator,
    /// Only which branch is shown.
    ShownBranch,
    /// The action has opened this run, which has earlier undo points of its own.
    OtherRun,
}

impl Session {
    pub(crate) fn undo_point(&self, kind: UndoKind) -> UndoPoint {
        UndoPoint {
            kind,
            command_count: self.lab().commands().len(),
            taken_back: Vec::new(),
            position: self.run.position(),
            branch: self.run.branches.name().number,
            view: self.view_params(),
            form: self.form.clone(),
        }
    }

    /// Notes the present state, because an action follows.
    pub(crate) fn push_undo_point(&mut self, kind: UndoKind) {
        self.run.undo_points.push(self.undo_point(kind));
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
            && self.run.undo_points.last().is_some_and(|point| {
                point.kind == UndoKind::Run && point.position.at <= write.invoked
            })
            && write.operation != Operation::Get
            && write.outcome.as_ref().is_some_and(|outcome| !outcome.ok)
            && (1..cluster.quorum().w().into()).contains(&write.counted_votes.len())
            && !cluster.cuts().is_empty()
            && !cluster.settings().quorum.register
    }

    /// Takes back a person's failed attempts at a write, and lets her write with another W. Undo brings the attempts back.
    pub(super) fn repeat_with_w(&mut self, w: u16) {
        let Some(write) = self.selected_operation().filter(|write| self.can_repeat(write)) else {
            return;
        };
        let mut point = self.undo_point(UndoKind::Run);
        let mut commands = self.lab().commands().to_vec();
        let mut undo_points = self.run.undo_points.clone();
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
        // An attempt in the past has taken its branch with it.
        let is_on_same_branch = point.branch == self.run.branches.name().number;
        point.command_count = self.lab().commands().len();
        let quorum = self.lab().cluster().quorum();
        if self.execute_user_command(Command::Quorum { n: quorum.n(), r: quorum.r(), w }).is_ok()
            && self.execute_user_command(command).is_ok()
        {
            // The user has clicked once, so one Undo takes back both commands.
            self.run.undo_points.pop();
            self.add_side_effect(text!("W is now {w}."));
            self.set_playing(true);
        }
        if is_on_same_branch {
            point.taken_back = commands.split_off(point.command_count);
            undo_points.push(point);
            self.run.undo_points = undo_points;
        }
    }

    /// Takes back the last action. If it changed the run, time stops at the moment before it.
    pub(crate) fn undo(&mut self) {
        match self.run.undo_points.pop().filter(|point| point.kind != UndoKind::OtherRun) {
            Some(point) => self.undo_to(point),
            None => self.post(RunMessage::Undo),
        }
    }

    /// Takes back one action within this run.
    pub(crate) fn undo_to(&mut self, point: UndoPoint) {
        match point.kind {
            UndoKind::Run | UndoKind::ShownBranch => self.return_to(point),
            UndoKind::Coordinator => self.choose_coordinator(point.form.chosen_coordinator),
            UndoKind::OtherRun => {}
        }
    }

    /// Takes back the last step of the tour or the first five minutes, with whatever came after it.
    pub(super) fn undo_step(&mut self) {
        let place = self.guide.place();
        while self.guide.place() == place
            && let Some(point) = self.run.undo_points.pop()
        {
            self.undo_to(point);
        }
    }

    /// Brings back the run, the form and the guide as they were at an undo point.
    pub(super) fn return_to(&mut self, point: UndoPoint) {
        self.catch_up();
        self.suspend_guide();
        self.set_playback(Playback::Paused);
        self.restore_timeline(&point);
        self.record_change(Change::Branch);
        self.last_shown.forget_run(self.run.timeline.lab());
        let nodes = self.lab().cluster().nodes().count();
        self.selection.reset(nodes);
        self.selection.dismissed = point.view.dismissed;
        self.form.value = point.form.value;
        self.form.chosen_coordinator = point.form.chosen_coordinator;
        let Some(place) =
            point.view.place.clone().filter(|place| self.guide.can_undo_to(&place.step))
        else {
            return self.guide.handle(Event::UserAction);
        };
        if !place.is_away {
            self.set_picture(point.view.view.unwrap_or_default(), point.view.ring_picture);
            self.apply_view(&point.view);
        }
        let is_tour = matches!(place.step, Step::Tour(_));
        self.go_to_place(place);
        if is_tour {
            self.show_view_of_step();
        }
    }

    fn restore_timeline(&mut self, point: &UndoPoint) {
        let run = &mut self.run;
        if point.kind == UndoKind::ShownBranch {
            let index = run.branches.index_of(point.branch).expect("a point goes with its branch");
            run.timeline = run.branches.switch(index, run.timeline.clone());
        } else if let Some(kept) = run.branches.discard_shown(point.branch) {
            // An action in the past has started a branch, and the run before it is kept.
            run.timeline = kept;
        } else {
            let kept = run.timeline.commands().iter().take(point.command_count);
            let commands = kept.chain(&point.taken_back).cloned().collect();
            run.timeline.restore_with_commands(
                commands,
                point.position.at,
                point.position.entry_count,
            );
        }
    }
}

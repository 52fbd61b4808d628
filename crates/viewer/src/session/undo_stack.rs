//! The one stack of everything that the user can take back: actions, replaced runs, and changes of a lecture.
//!
//! An entry describes a whole state, with its run as commands. So any entry can be restored from any other state.

use std::mem::{Discriminant, discriminant};
use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_teaching::lecture::Lecture;

use super::branches::SavedBranches;
use super::{OwnRun, Run};
use crate::message::{Direction, LectureChange};
use crate::state::history::Origin;
use crate::state::request_form::Form;
use crate::state::view_params::ViewParams;

const MAX_ENTRIES: usize = 100;

/// A state to which the user can return.
#[derive(Clone, Debug)]
pub(crate) struct SavedState {
    /// The [id](Run::id) of its run.
    pub(crate) run_id: u64,
    pub(crate) scenario: Rc<Scenario>,
    pub(crate) origin: Origin,
    pub(crate) has_actions: bool,
    pub(crate) stands_in_for: Option<OwnRun>,
    pub(crate) branches: SavedBranches,
    /// The view, with the place in the guide and in the lecture.
    pub(crate) view: ViewParams,
    pub(crate) form: Form,
    /// The number of the entry in the browser's history that was left in this state, if one was.
    pub(crate) left_entry: Option<u64>,
}

/// A state, and what lies between it and the next one on the way to the present.
pub(crate) struct Entry {
    pub(crate) state: SavedState,
    pub(crate) kind: EntryKind,
}

pub(crate) enum EntryKind {
    /// A change of the run, of the shown branch, or of a guide's step, or another run.
    Run,
    /// Only the choice of the coordinator.
    Coordinator,
    /// A change of the open lecture. It holds the lecture as it is in the entry's state.
    Lecture(Rc<Lecture>, Discriminant<LectureChange>),
}

/// Whether the action that replaces a run makes an entry.
#[derive(Clone, Copy)]
pub(crate) enum UndoEntry {
    /// Undo leads back to the replaced run.
    Record,
    /// Nothing is lost, or the caller keeps the replaced run itself.
    Omit,
}

#[derive(Default)]
pub(crate) struct UndoStack {
    /// The entries of Undo and those of Redo, each with the nearest last.
    entries: [Vec<Entry>; 2],
    /// Whether the user's present action may still make an entry. However much an action does, it makes at most one.
    is_entry_due: bool,
    /// The run that was replaced last. It only spares a replay.
    previous_run: Option<Box<Run>>,
    last_run_id: u64,
    /// Whether the tab's storage has the entries of Undo as they are now.
    pub(crate) is_stored: bool,
}

impl Entry {
    pub(crate) const fn changes_lecture(&self) -> bool {
        matches!(self.kind, EntryKind::Lecture(..))
    }

    /// Whether it does more than change a lecture. `nearer_run_id` is the run of the state that is one nearer to the present,
    /// and becomes this entry's.
    const fn changes_run(&self, nearer_run_id: &mut u64) -> bool {
        std::mem::replace(nearer_run_id, self.state.run_id) != self.state.run_id
            || !self.changes_lecture()
    }
}

impl UndoStack {
    /// Creates an empty stack. The ids of its runs count from the wall-clock time, so that they differ from all ids that this
    /// tab has used before.
    pub(super) fn new(started_ms: u64) -> Self {
        Self { last_run_id: started_ms, ..Self::default() }
    }

    /// Notes that the user has begun another action.
    pub(crate) const fn begin_action(&mut self) {
        self.is_entry_due = true;
    }

    /// Adds the state before the present action, unless that action has its entry.
    pub(crate) fn record(&mut self, state: SavedState, kind: EntryKind) {
        if self.is_entry_due {
            self.push(Entry { state, kind });
        }
    }

    /// Decides the present action's entry, because the action replaces the run of this state.
    pub(super) fn record_replaced(&mut self, state: SavedState, entry: UndoEntry) {
        match entry {
            UndoEntry::Record => self.record(state, EntryKind::Run),
            UndoEntry::Omit => self.is_entry_due = false,
        }
    }

    /// Adds an entry, which ends Redo.
    pub(crate) fn push(&mut self, entry: Entry) {
        let [done, undone] = &mut self.entries;
        self.last_run_id = self.last_run_id.max(entry.state.run_id);
        done.push(entry);
        done.drain(..done.len().saturating_sub(MAX_ENTRIES));
        undone.clear();
        self.is_entry_due = false;
        self.is_stored = false;
    }

    /// Removes the last entry of Undo, without keeping it for Redo.
    pub(crate) fn pop(&mut self) -> Option<Entry> {
        self.is_stored = false;
        self.entries[Direction::Undo as usize].pop()
    }

    /// Lists the entries in one direction, the nearest first.
    pub(crate) fn entries(&self, direction: Direction) -> impl Iterator<Item = &Entry> {
        self.entries[direction as usize].iter().rev()
    }

    /// Passes the nearest `count` entries, and returns the state of the last of them. The other direction then leads back to
    /// `present`.
    pub(crate) fn travel(
        &mut self,
        direction: Direction,
        count: usize,
        present: SavedState,
    ) -> SavedState {
        self.is_entry_due = false;
        self.is_stored = false;
        (0..count).fold(present, |state, _| {
            let entry = self.entries[direction as usize].pop().expect("the entries were counted");
            self.entries[1 - direction as usize].push(Entry { state, kind: entry.kind });
            entry.state
        })
    }

    /// Exchanges the lecture of the nearest entry for the present one, which the other direction will need.
    pub(crate) fn swap_lecture(&mut self, direction: Direction, present: &mut Rc<Lecture>) {
        let nearest = self.entries[direction as usize].last_mut();
        if let Some(Entry { kind: EntryKind::Lecture(lecture, _), .. }) = nearest {
            std::mem::swap(lecture, present);
        }
    }

    /// Lists the entries of Undo that outlast a reload, the nearest first: not those that only change a lecture. Undo cannot
    /// bring deleted steps back then, so it must not pass over their deletion to earlier actions in that lecture.
    pub(crate) fn lasting_entries(&self, mut shown_run_id: u64) -> impl Iterator<Item = &Entry> {
        let deletions =
            [LectureChange::DeleteStep, LectureChange::DeletePart, LectureChange::RecordAgain];
        let deletions = deletions.map(|change| discriminant(&change));
        let mut has_passed_deletion = false;
        self.entries(Direction::Undo).filter(move |entry| {
            has_passed_deletion |=
                matches!(entry.kind, EntryKind::Lecture(_, kind) if deletions.contains(&kind));
            entry.changes_run(&mut shown_run_id)
                && !(has_passed_deletion && entry.state.view.lecture.is_some())
        })
    }

    /// Forgets the changes of a lecture. A change that has also replaced a run still leads back to that run.
    pub(crate) fn forget_lecture_changes(&mut self, shown_run_id: u64) {
        for entries in &mut self.entries {
            let mut nearer_run_id = shown_run_id;
            entries.reverse();
            entries.retain(|entry| entry.changes_run(&mut nearer_run_id));
            entries.reverse();
            for entry in entries.iter_mut().filter(|entry| entry.changes_lecture()) {
                entry.kind = EntryKind::Run;
            }
        }
    }

    /// Keeps the run that another one replaces, and returns an id for that other one.
    pub(super) fn keep_previous_run(&mut self, previous: Run) -> u64 {
        self.last_run_id = self.last_run_id.max(previous.id) + 1;
        self.previous_run = Some(Box::new(previous));
        self.last_run_id
    }

    pub(super) fn take_previous_run(&mut self, id: u64) -> Option<Run> {
        self.previous_run.take_if(|run| run.id == id).map(|run| *run)
    }
}

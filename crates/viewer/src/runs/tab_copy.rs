//! The tab's copy of a run, and of the undo stack. The copy is newer than the address while the run plays, and it also has
//! the form and the other branches.
//!
//! The storage has one line for each of the last runs: its number, its fragment and its packed state, with spaces between them.

use std::rc::Rc;

use ringside_lab::{Command, Instant, Scenario, pack_bytes, unpack_bytes};
use serde::{Deserialize, Serialize};

use crate::session::{Entry, EntryKind, SavedBranch, SavedBranches, SavedState, Session};
use crate::state::history::HistoryEntry;
use crate::state::request_form::Form;
use crate::state::storage::StorageKey;
use crate::state::timeline_position::RunName;
use crate::state::view_params::{Position, ViewParams};

/// The number of runs whose copies are kept. Back finds an older run in its address.
const MAX_RUNS: usize = 6;

/// The version of the packed states. Those of another version are ignored.
const FORMAT: u8 = 1;

/// A saved state, without what it has in common with the state that is stored before it.
#[derive(Serialize, Deserialize)]
struct StoredState {
    /// The run's id and its origin, written as a [`HistoryEntry`].
    run: String,
    scenario: Option<Scenario>,
    has_actions: bool,
    branches: Vec<StoredBranch>,
    shown_branch: usize,
    view: String,
    form: String,
    left_entry: Option<u64>,
    is_of_coordinator: bool,
}

#[derive(Serialize, Deserialize)]
struct StoredBranch {
    number: u32,
    forked_at: Option<Instant>,
    /// The number of commands that it shares with the branch that the other state shows.
    shared_count: usize,
    further_commands: Vec<(Instant, Command)>,
    furthest: Instant,
    at: Instant,
    entry_count: u64,
}

/// Stores the copy of the shown run, and the undo stack if that has changed.
pub(super) fn store(session: &mut Session, fragment: &str) {
    let present = Entry { state: session.saved_state(), kind: EntryKind::Run };
    let copy =
        format!("{fragment} {}", pack(&[&present], Some(&present.state)).unwrap_or_default());
    let name = session.url_state.entry.run_id.to_string();
    let stored = session.environment.storage.with_line(StorageKey::Run, &name, Some(&copy));
    let lines: Vec<&str> = stored.lines().take(MAX_RUNS).collect();
    session.save_in_browser(StorageKey::Run, &lines.join("\n"));
    if !std::mem::replace(&mut session.undo.is_stored, true) {
        let entries: Vec<&Entry> = session.undo.lasting_entries(session.run.id).collect();
        // If the whole stack is too large, its latest entries are kept.
        let mut counts = std::iter::successors(Some(entries.len()), |count| Some(count / 2));
        let packed = counts.find_map(|count| pack(&entries[..count], None));
        session.save_in_browser(StorageKey::Undo, &packed.unwrap_or_default());
    }
}

/// Gives a run that was just opened from the tab's copy its form and its other branches. Returns the id that it had.
pub(super) fn restore_run(session: &mut Session) -> Option<u64> {
    let (_, packed) =
        session.environment.storage.copy_of(session.url_state.entry)?.split_once(' ')?;
    let Entry { state, .. } = unpack(packed, Some(&session.saved_state()))?.pop()?;
    session.run.branches.adopt(state.branches);
    session.run.has_actions = state.has_actions;
    session.form = state.form;
    Some(state.run_id)
}

/// Restores the run, and after a reload also the undo stack. The changes of a lecture can no longer be undone then.
pub(super) fn restore_page(session: &mut Session) {
    let Some(run_id) = restore_run(session) else { return };
    let storage = &session.environment.storage;
    let name = format!("{} ", session.url_state.entry.run_id);
    if storage.get(StorageKey::Run).is_some_and(|copies| copies.starts_with(&name)) {
        let entries = unpack(storage.get(StorageKey::Undo).unwrap_or_default(), None);
        session.run.id = run_id;
        entries.into_iter().flatten().rev().for_each(|entry| session.undo.push(entry));
    }
}

/// Packs entries, the latest first. `base` is a state that the reader will have.
fn pack<'entry>(entries: &[&'entry Entry], mut base: Option<&'entry SavedState>) -> Option<String> {
    let stored = |entry: &&'entry Entry| StoredState::new(entry, base.replace(&entry.state));
    let states: Vec<StoredState> = entries.iter().map(stored).collect();
    pack_bytes(FORMAT, &postcard::to_vec(&states).ok()?).ok()
}

/// Reads what [`pack`] wrote.
fn unpack(packed: &str, base: Option<&SavedState>) -> Option<Vec<Entry>> {
    let states: Vec<StoredState> =
        postcard::from_bytes(&unpack_bytes(FORMAT, packed).ok()?).ok()?;
    let mut entries: Vec<Entry> = Vec::new();
    for stored in states {
        let kind = if stored.is_of_coordinator { EntryKind::Coordinator } else { EntryKind::Run };
        let state = stored.into_state(entries.last().map(|entry| &entry.state).or(base))?;
        entries.push(Entry { state, kind });
    }
    Some(entries)
}

fn shown_commands(state: Option<&SavedState>) -> &[(Instant, Command)] {
    state.map_or(&[], |state| &state.branches.shown().commands)
}

impl StoredState {
    fn new(Entry { state, kind }: &Entry, base: Option<&SavedState>) -> Self {
        let branch = |branch: &SavedBranch| {
            let pairs = branch.commands.iter().zip(shown_commands(base));
            let shared_count = pairs.take_while(|(own, other)| own == other).count();
            StoredBranch {
                number: branch.name.number,
                forked_at: branch.name.forked_at,
                shared_count,
                further_commands: branch.commands[shared_count..].to_vec(),
                furthest: branch.furthest,
                at: branch.position.at,
                entry_count: branch.position.entry_count,
            }
        };
        let is_shared = base.is_some_and(|base| {
            Rc::ptr_eq(&base.scenario, &state.scenario) || base.scenario == state.scenario
        });
        Self {
            run: HistoryEntry { run_id: state.run_id, origin: state.origin }.written(),
            scenario: (!is_shared).then(|| (*state.scenario).clone()),
            has_actions: state.has_actions,
            branches: state.branches.list.iter().map(branch).collect(),
            shown_branch: state.branches.shown,
            // A student's name stays in memory.
            view: ViewParams { student: None, ..state.view.clone() }.append_to(""),
            form: state.form.encode(),
            left_entry: state.left_entry,
            is_of_coordinator: matches!(kind, EntryKind::Coordinator),
        }
    }

    fn into_state(self, base: Option<&SavedState>) -> Option<SavedState> {
        let branch = |branch: StoredBranch| {
            let shared = shown_commands(base).get(..branch.shared_count)?.iter().cloned();
            Some(SavedBranch {
                name: RunName { number: branch.number, forked_at: branch.forked_at },
                commands: shared.chain(branch.further_commands).collect(),
                furthest: branch.furthest,
                position: Position { at: branch.at, entry_count: branch.entry_count },
            })
        };
        let list: Vec<SavedBranch> =
            self.branches.into_iter().map(branch).collect::<Option<_>>()?;
        let HistoryEntry { run_id, origin } = HistoryEntry::read(&self.run)?;
        Some(SavedState {
            stands_in_for: None,
            run_id,
            origin,
            scenario: match self.scenario {
                Some(scenario) => scenario.check().is_ok().then(|| Rc::new(scenario))?,
                None => base?.scenario.clone(),
            },
            has_actions: self.has_actions,
            branches: (self.shown_branch < list.len())
                .then_some(SavedBranches { list, shown: self.shown_branch })?,
            view: ViewParams::parse(&self.view),
            form: Form::parse(&self.form)?,
            left_entry: self.left_entry,
        })
    }
}

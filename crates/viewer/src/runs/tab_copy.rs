//! The tab's copy of a run. It is newer than the address while the run plays, and it also has the form and the undo
//! points.
//!
//! The storage has one line for each of the last runs: its number, its fragment, its form and its undo points, with
//! spaces between them.

use ringside_lab::{pack_commands, unpack_commands};

use crate::session::{Session, UndoKind, UndoPoint};
use crate::state::request_form::Form;
use crate::state::storage::StorageKey;
use crate::state::view_params::ViewParams;

/// The number of runs whose copies are kept. Back finds an older run in its address.
const MAX_RUNS: usize = 6;

/// The mark of an undo point that is only about the coordinator.
const COORDINATOR: &str = "coordinator";

/// Stores the copy of the shown run.
pub(super) fn store(session: &mut Session, fragment: &str) {
    let entry = session.url_state.entry;
    let stored = session.environment.storage.get(StorageKey::Run).unwrap_or_default();
    let others = stored.lines().filter(|line| entry.strip_run_id(line).is_none());
    let mut words = vec![entry.run_id.to_string(), fragment.to_owned(), session.form.encode()];
    words.extend(points_of_shown_branch(session).map(encode_point));
    let own = words.join(" ");
    let lines: Vec<&str> = std::iter::once(own.as_str()).chain(others).take(MAX_RUNS).collect();
    session.save_in_browser(StorageKey::Run, &lines.join("\n"));
}

/// Gives a run that was just opened from the tab's copy its form and its undo points.
pub(super) fn restore_actions(session: &mut Session) {
    let Some(copy) = session.environment.storage.copy_of(session.url_state.entry) else { return };
    let mut words = copy.split(' ').skip(1);
    let Some(form) = words.next().and_then(Form::parse) else { return };
    let branch = session.run.branches.name().number;
    let points: Option<Vec<UndoPoint>> = words.map(|word| parse_point(word, branch)).collect();
    session.run.undo_points = points.unwrap_or_default();
    session.form = form;
}

/// Lists the undo points that lead to no other branch and to no other run, oldest first.
fn points_of_shown_branch(session: &Session) -> impl Iterator<Item = &UndoPoint> {
    let points = &session.run.undo_points;
    let branch = session.run.branches.name().number;
    let last_elsewhere = points
        .iter()
        .rposition(|point| point.branch != branch || point.kind == UndoKind::ShownBranch);
    let own = &points[last_elsewhere.map_or(0, |index| index + 1)..];
    own.iter().filter(|point| point.kind != UndoKind::OtherRun)
}

fn encode_point(point: &UndoPoint) -> String {
    let fields = [
        if point.kind == UndoKind::Coordinator { COORDINATOR } else { "" }.to_owned(),
        point.command_count.to_string(),
        pack_commands(&point.taken_back),
        point.form.encode(),
        ViewParams { position: Some(point.position), ..point.view.clone() }.append_to(""),
    ];
    fields.join(";")
}

fn parse_point(word: &str, branch: u32) -> Option<UndoPoint> {
    let [kind, command_count, taken_back, form, view] = word.split(';').collect::<Vec<_>>()[..]
    else {
        return None;
    };
    let view = ViewParams::parse(view);
    Some(UndoPoint {
        kind: if kind == COORDINATOR { UndoKind::Coordinator } else { UndoKind::Run },
        command_count: command_count.parse().ok()?,
        taken_back: unpack_commands(taken_back)?,
        position: view.position?,
        branch,
        view,
        form: Form::parse(form)?,
    })
}

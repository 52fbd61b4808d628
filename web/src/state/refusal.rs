//! New snapshots, with notices of commands that the schedule had and the cluster refused.

use std::rc::Rc;

use ringside_lab::Refusal;
use ringside_lab::words::moment;
use ringside_language::text;

use super::{Notice, Snapshot, State};

impl State {
    /// Shows a snapshot, with a notice if a command of the schedule has been refused since the previous one.
    pub(super) fn show(&mut self, snapshot: Rc<Snapshot>) {
        self.is_across &= !snapshot.frame.cuts.is_empty();
        let refusal = snapshot.refusal.as_ref();
        if let Some(refusal) = refusal.filter(|it| Some(*it) != self.snapshot.refusal.as_ref()) {
            self.notice = Some(Rc::new(notice(refusal)));
        }
        if snapshot.repeated.is_some() || self.snapshot.repeated.is_some() {
            // The run of a link is being repeated, or was until now.
            self.checklist.open_run(&snapshot.tasks_done);
        }
        self.checklist.tick(&snapshot.tasks_done);
        let request = |it: &Snapshot| it.frame.operation.as_ref().map(|it| it.request);
        if snapshot.opening.is_some() && self.playing {
            self.operation = None;
        }
        // A value that somebody has just written would change nothing.
        if request(&snapshot) != request(&self.snapshot)
            && let Some(value) = snapshot.frame.operation.as_ref().and_then(|it| it.value.as_ref())
        {
            self.value.put(value);
        }
        self.snapshot = snapshot;
    }
}

fn notice(Refusal { at, command, reason }: &Refusal) -> Notice {
    Notice::refused(text!(
        "The schedule was to {command} at {at}, and that was refused: {reason}. The run went on \
         without it.",
        at = moment(*at)
    ))
}

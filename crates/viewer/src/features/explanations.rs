//! "Why?": the explanation of an operation's outcome.

use std::rc::Rc;

use ringside_lab::RequestId;
use ringside_lab::format::operation_name;
use ringside_lab::timeline::{Mark, MarkKind, Timeline};
use ringside_language::text;

use crate::state::layout::SidePanel;
use crate::state::time::Why;
use crate::{Feature, Session, format};

/// The feature that explains operations.
#[derive(Debug, Default)]
pub struct Explanations;

impl Feature for Explanations {
    type Message = RequestId;

    fn handle(&mut self, session: &mut Session, request: RequestId) {
        session.complete_seek();
        session.interrupt_story();
        session.set_playing(false);
        let timeline = &session.run.timeline;
        let explanation = timeline.explain(request).ok_or_else(|| end_of(timeline, request));
        let asked = match session.run.operation(request) {
            Some(operation) => {
                format!(
                    "{} {}",
                    operation_name(operation.operation),
                    format::client_text(&operation.key)
                )
            }
            None => text!("that operation").to_owned(),
        };
        session.selection.stop_following();
        session.select_operation(request);
        session.close_explanation();
        session.time.explanation = Some(Rc::new(Why { request, asked, explanation }));
        session.show_panel(Some(SidePanel::Operation));
    }
}

/// Returns the mark at the end of an operation. From there, the journal reaches back to its beginning.
fn end_of(timeline: &Timeline, request: RequestId) -> Option<Mark> {
    // A write is marked as lost some time after its end.
    let is_late = |kind| matches!(kind, MarkKind::LostWrite | MarkKind::LostUpdate);
    timeline
        .marks()
        .rev()
        .find(|mark| mark.request == Some(request) && !is_late(mark.kind))
        .copied()
}

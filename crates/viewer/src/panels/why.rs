//! "Why?": the explanation of the selected operation, on a card beside the operation's messages.

use std::rc::Rc;

use ringside_lab::RequestId;
use ringside_lab::frame::OperationFrame;
use ringside_lab::panels::why::Explanation;
use ringside_lab::story::Picture;
use ringside_lab::timeline::{Mark, MarkKind, Timeline};

use crate::model::{Feature, Snapshot};
use crate::session::{Change, Session};
use crate::state::layout::{BeforeWhy, SidePanel};

/// The contents of the card "Why?".
#[derive(Debug, PartialEq)]
pub enum Why {
    /// The explanation of the selected operation.
    Explained(Explanation),
    /// The journal no longer reaches back to the operation. It does at the time of this mark, if there is a mark.
    TooOld(Option<Mark>),
}

/// The values that determine whether the cached explanation is still valid.
#[derive(Debug, PartialEq)]
struct CacheKey {
    operation: OperationFrame,
    /// The length of the journal, or `None` while time runs. An explanation searches the whole journal, so a running
    /// workload alone must not renew it.
    entry_count: Option<u64>,
}

/// The feature that explains operations.
#[derive(Debug, Default)]
pub struct Explanations {
    cached: Option<(CacheKey, Rc<Why>)>,
}

impl Feature for Explanations {
    type Message = RequestId;

    /// Stops time, selects the operation, and opens its messages with the card beside them.
    fn handle(&mut self, session: &mut Session, request: RequestId) {
        let before = session.layout.before_why.unwrap_or(BeforeWhy {
            picture: session.layout.picture(),
            was_following: session.selection.is_following,
        });
        if session.select_operation(request).is_none() {
            return session.report_forgotten_operation();
        }
        session.set_playing(false);
        session.set_picture(Picture::Messages);
        session.show_panel(Some(SidePanel::Why));
        session.layout.before_why = Some(before);
    }

    fn on_change(&mut self, _session: &mut Session, _change: Change) {
        self.cached = None;
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.panel != Some(SidePanel::Why) {
            return;
        }
        let Some(operation) = snapshot.frame.operation.clone() else { return };
        let request = operation.request;
        let entry_count = (!session.is_playing()).then(|| session.lab().entries_written());
        let cache_key = CacheKey { operation, entry_count };
        self.cached.take_if(|(cached_key, _)| *cached_key != cache_key);
        let (_, why) = self
            .cached
            .get_or_insert_with(|| (cache_key, Rc::new(explain(&session.run.timeline, request))));
        snapshot.why = Some(why.clone());
    }
}

fn explain(timeline: &Timeline, request: RequestId) -> Why {
    timeline.explain(request).map_or_else(|| Why::TooOld(end_of(timeline, request)), Why::Explained)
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

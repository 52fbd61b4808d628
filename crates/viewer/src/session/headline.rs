//! How long the outcome of an action stays in the caption, beside the open view's own finding.

use ringside_lab::story::Picture;
use ringside_lab::views::ring::{Repair, RingFrame, Topic};
use ringside_lab::{Instant, Lab};

use super::Session;
use crate::state::layout::Layout;

/// The real time for which an outcome leads in a view that covers the cluster, in milliseconds.
const LEAD_MS: f64 = 4_000.0;

/// What tells one outcome from the next.
#[derive(Clone, Copy, PartialEq)]
struct Outcome {
    command_count: usize,
    /// The time of the outcome, or `None` while a request waits.
    at: Option<Instant>,
    repair: Option<Repair>,
}

/// The latest outcome, and where and when it was first shown.
#[derive(Default)]
pub(super) struct Headline {
    outcome: Option<Outcome>,
    /// The picture in which the outcome leads, or `None` once the user has left that picture.
    picture: Option<Picture>,
    since_ms: f64,
    /// The picture to which the user has returned, with the number of commands then. No outcome is news until either changes.
    returned_to: Option<(Picture, usize)>,
}

/// Whether an outcome leads the caption.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Lead {
    /// It leads until the next action or another view.
    Lasting,
    /// It leads for this many more milliseconds of real time.
    ForMs(f64),
    /// The view's finding leads.
    Over,
}

impl Session {
    /// Lets the open view's own finding lead, because the user has come back to it from a single case.
    pub(crate) fn return_to_finding(&mut self) {
        self.headline.returned_to = Some((self.layout.picture(), self.lab().commands().len()));
    }
}

impl Headline {
    /// Records what a snapshot shows at the real time `now_ms`, and decides whether its outcome leads.
    pub(super) fn update(
        &mut self,
        lab: &Lab,
        ring: &RingFrame,
        layout: &Layout,
        now_ms: f64,
    ) -> Lead {
        let is_waiting = ring.answer.as_ref().is_some_and(|answer| answer.is_waiting);
        let outcome = Some(Outcome {
            command_count: lab.commands().len(),
            at: ring.action_at.filter(|_| !is_waiting),
            repair: if let Topic::Repair(repair) = ring.topic { Some(repair) } else { None },
        });
        let picture = layout.picture();
        self.returned_to.take_if(|returned_to| *returned_to != (picture, lab.commands().len()));
        if outcome != self.outcome {
            self.outcome = outcome;
            self.picture = self.returned_to.is_none().then_some(picture);
            self.since_ms = now_ms;
        }
        self.picture.take_if(|first| *first != picture);
        let remaining_ms = self.since_ms + LEAD_MS - now_ms;
        if self.picture.is_none() {
            Lead::Over
        } else if layout.keeps_outcome() {
            Lead::Lasting
        } else if remaining_ms > 0.0 {
            Lead::ForMs(remaining_ms)
        } else {
            Lead::Over
        }
    }
}

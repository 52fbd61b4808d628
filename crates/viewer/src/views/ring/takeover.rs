//! A *takeover*: the ranges that get a new replica through a join, a leave or a removal.

use std::convert::Infallible;
use std::rc::Rc;

use ringside_lab::views::ring::ranges::{Gain, MemberChange, gains, last_member_change};
use ringside_lab::views::ring::{Join, WalkStep, WalkStepKind, join_progress};

use crate::model::{Feature, Snapshot};
use crate::session::{Change, Session};
use crate::state::motion::Motion;

#[derive(Debug)]
pub struct TakeoverFrame {
    pub change: MemberChange,
    pub gains: Rc<[Gain]>,
    pub join: Option<Join>,
}

/// The feature that shows a takeover on the ring, until the next change of the cluster or the next request of a person.
#[derive(Debug, Default)]
pub struct Takeovers {
    known_change: Option<MemberChange>,
    /// The gains of that change, with the number of members that they were computed for.
    cached_gains: Option<(usize, Rc<[Gain]>)>,
}

impl Feature for Takeovers {
    type Message = Infallible;

    fn on_change(&mut self, _session: &mut Session, _change: Change) {
        self.cached_gains = None;
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if let Some((walk @ (Motion::NewKey | Motion::Walk | Motion::WalkFrom(_)), _)) =
            snapshot.motions.list().first()
        {
            snapshot.motions.step_count = walk_step_count(walk, &snapshot.ring.walk);
        }
        let lab = session.lab();
        let change = last_member_change(lab);
        let is_new = std::mem::replace(&mut self.known_change, change) != change;
        let member_count = lab.cluster().ring().nodes().len();
        self.cached_gains.take_if(|(count, _)| is_new || *count != member_count);
        let Some(change) = change else { return };
        let is_latest =
            lab.interventions().next_back().is_some_and(|entry| entry.number == change.entry);
        let request = snapshot.frame.operation.as_ref().filter(|request| request.client.is_user());
        let is_news = is_latest && request.is_none_or(|request| request.invoked < change.at);
        let is_shown = session.layout.shows_ring() && !session.layout.shows_all_keys();
        if !is_news || !is_shown || session.guide.hides_answers() {
            return;
        }
        let (_, gains) =
            self.cached_gains.get_or_insert_with(|| (member_count, gains(lab, change).into()));
        let join = if change.joins { join_progress(lab, change.node) } else { None };
        snapshot.takeover = Some(Rc::new(TakeoverFrame { change, gains: gains.clone(), join }));
        if is_new && session.may_explain() {
            snapshot.motions.begin(Motion::Takeover);
        }
    }
}

/// Counts the tokens that a walk passes, up to its last replica. After a change of N, it begins at the earlier replicas.
fn walk_step_count(motion: &Motion, walk: &[WalkStep]) -> usize {
    let earlier = if let Motion::WalkFrom(replicas) = motion { &replicas[..] } else { &[] };
    let count_up_to = |is_last: &dyn Fn(&WalkStep) -> bool| {
        walk.iter()
            .rposition(|step| step.kind == WalkStepKind::Replica && is_last(step))
            .map_or(0, |index| index + 1)
    };
    count_up_to(&|_| true) - count_up_to(&|step| earlier.contains(&step.token.node))
}

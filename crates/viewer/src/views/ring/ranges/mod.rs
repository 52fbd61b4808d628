//! The picture "Ranges" of the ring: who owns what, and who does the work. After a join or a leave, it shows the *handover*:
//! the ranges that change their owner.
//!
//! Positions on the ring are fractions of a full turn, from 0 to 1.

mod bars;
mod caption;
mod cost;

pub use bars::{Bar, Bars, BarsKind, HotKey};
pub(crate) use caption::describe_copies;
pub use cost::cost_rows;

pub use super::spec::RangesMessage;

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::scenario::PlacedTokens;
use ringside_lab::views::ring::ranges::{
    self, Handover, HashRingData, MemberChange, hash_ring_data, last_member_change,
    members_around_last_change,
};
use ringside_lab::views::ring::{RingToken, Topic};
use ringside_lab::views::staleness::ClusterLoad;
use ringside_lab::{NodeId, Token};

use crate::format::whole_percent;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};

/// The maximum number of keys from which Details chooses.
const MAX_KEYS: usize = 150;

/// A range of the ring with its owner. The owner is the node whose token lies at the end of the range.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Range {
    /// The start, as a fraction of a full turn.
    pub start: f64,
    /// The end, as a fraction of a full turn. It is never below `start`, so it exceeds 1 if the range wraps around.
    pub end: f64,
    /// The node that owns the range.
    pub owner: NodeId,
}

impl Range {
    pub(crate) fn middle(self) -> f64 {
        f64::midpoint(self.start, self.end)
    }

    pub(crate) fn length(self) -> f64 {
        self.end - self.start
    }
}

/// The data that "Ranges" adds to the ring.
#[derive(Clone, Debug, PartialEq)]
pub struct RangesFrame {
    /// The positions of the keys, each node's share of the ring, and the ranges that nodes are fetching.
    pub data: HashRingData,
    /// The ranges, clockwise. With a handover, they are those after the change.
    pub ranges: Vec<Range>,
    /// The last join or leave of the run.
    pub last_change: Option<MemberChange>,
    /// The ranges that `last_change` moves, or `None` while the picture shows the present ring.
    pub handover: Option<Rc<Handover>>,
    /// One bar for each node.
    pub bars: Bars,
    /// The work of the cluster, under traffic.
    pub load: Option<ClusterLoad>,
    /// Whether the selected key is drawn, with its walk.
    pub shows_key: bool,
    /// The tokens, if the scenario places them explicitly.
    placed_tokens: Option<PlacedTokens>,
}

impl RangesFrame {
    /// Returns the shares of the drawn ring that a node owns, and of which it is a replica. They are rounded as the bars are.
    pub fn describe_shares(&self, node: NodeId) -> [String; 2] {
        let present = &self.data.nodes[node.index()];
        let bar = self.bars.rows.iter().find(|bar| bar.node == node);
        let (owned, figure) = match (&self.bars.kind, bar) {
            (BarsKind::Work { .. }, _) => {
                (present.primary_share, whole_percent(present.primary_share))
            }
            (_, Some(bar)) => (bar.length, bar.figure.clone()),
            (_, None) => (0.0, whole_percent(0.0)),
        };
        let replicated = self.handover.as_ref().map_or(present.replica_share, |handover| {
            handover
                .replica_shares
                .iter()
                .find(|(other, _)| *other == node)
                .map_or(0.0, |(_, share)| *share)
        });
        let is_same = (replicated - owned).abs() < 1e-9;
        [figure.clone(), if is_same { figure } else { whole_percent(replicated) }]
    }

    /// Whether all ranges have one length. A join or a leave ends that.
    pub fn is_even(&self) -> bool {
        self.ranges
            .iter()
            .all(|range| (range.length() * self.ranges.len() as f64 - 1.0).abs() < 0.01)
    }

    /// Converts a position from a fraction of a full turn to the scenario's number for it, if there is one.
    pub(crate) fn number_at(&self, position: f64) -> Option<i64> {
        self.placed_tokens.as_ref()?.number_at(position)
    }

    /// Whether the lengths of the ranges mean something. In an exercise with its own numbers, only the order may count.
    pub(crate) fn has_shares(&self) -> bool {
        self.placed_tokens.as_ref().is_none_or(|tokens| tokens.numbers.is_empty())
    }
}

/// What a handover is computed from.
#[derive(Debug, PartialEq)]
struct HandoverInputs {
    change: MemberChange,
    members: [Vec<NodeId>; 2],
    n: u16,
}

/// The feature that builds the ranges.
#[derive(Debug, Default)]
pub struct Ranges {
    /// The user's last choice between the handover (`true`) and the present ring (`false`), with the join or leave that it applies to.
    handover_choice: Option<(MemberChange, bool)>,
    cached_handover: Option<(HandoverInputs, Option<Rc<Handover>>)>,
}

impl Ranges {
    /// Returns the handover of `change`, or `None` if the present ring should be shown instead. If the user has not chosen
    /// between the two, the handover is shown until their next request, or under traffic until their next action.
    fn handover_to_show(
        &mut self,
        session: &Session,
        frame: &Frame,
        change: MemberChange,
    ) -> Option<Rc<Handover>> {
        let user_operation =
            frame.operation.as_ref().filter(|operation| operation.client.is_user());
        let is_shown = match self.handover_choice {
            Some((chosen_for, is_shown)) if chosen_for == change => is_shown,
            _ if shows_work(session) => {
                session.lab().commands().last().is_none_or(|(at, _)| *at <= change.at)
            }
            _ => user_operation.is_none_or(|operation| operation.invoked <= change.at),
        };
        if !is_shown {
            return None;
        }
        let lab = session.lab();
        let inputs = HandoverInputs {
            change,
            members: members_around_last_change(lab),
            n: frame.quorum.n(),
        };
        self.cached_handover.take_if(|(known, _)| *known != inputs);
        let compute = || (inputs, ranges::handover(lab, change).map(Rc::new));
        self.cached_handover.get_or_insert_with(compute).1.clone()
    }
}

impl Feature for Ranges {
    type Message = RangesMessage;

    fn handle(&mut self, session: &mut Session, message: RangesMessage) {
        let RangesMessage::ShowHandover(is_shown) = message;
        self.handover_choice = last_member_change(session.lab()).map(|change| (change, is_shown));
    }

    fn on_change(&mut self, _session: &mut Session, _change: Change) {
        *self = Self::default();
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if !session.layout.shows_ranges() {
            return;
        }
        let lab = session.lab();
        let last_change = last_member_change(lab);
        let handover =
            last_change.and_then(|change| self.handover_to_show(session, &snapshot.frame, change));
        let ranges =
            ranges(handover.as_ref().map_or(lab.tokens(), |handover| &handover.tokens_after));
        let load = lab.workload().on.then(|| ClusterLoad::present(lab));
        let bars = match (&handover, &load) {
            (Some(handover), _) => Bars::of_handover(&ranges, handover),
            (None, Some(load)) if shows_work(session) => Bars::of_load(lab, load),
            (None, _) => Bars::of_shares(lab, &ranges),
        };
        let has_hot_key = matches!(bars.kind, BarsKind::Work { hot_key: Some(_), .. });
        let frame = RangesFrame {
            data: hash_ring_data(lab, MAX_KEYS),
            shows_key: !session.hides_key() && !has_hot_key,
            ranges,
            last_change,
            handover,
            bars,
            load,
            placed_tokens: lab.scenario().placed_tokens().cloned(),
        };
        // A request that the picture shows keeps the ring's own caption.
        let shows_request = frame.shows_key
            && frame.bars.kind == BarsKind::Shares
            && snapshot.ring.topic == Topic::Operation;
        if !shows_request {
            let is_about_key = session.selection.is_key_marked;
            let (caption, offers) = caption::finding(lab, &frame, snapshot, is_about_key);
            snapshot.caption = caption;
            snapshot.add_offers(session, offers);
        }
        // The caption of a handover is itself the outcome of a join or a leave, but not of a request at that moment.
        snapshot.action_at.take_if(|at| {
            snapshot.ring.topic != Topic::Operation
                && frame.handover.as_ref().is_some_and(|handover| handover.change.at == *at)
        });
        if let BarsKind::Work { .. } = frame.bars.kind {
            snapshot.action_at = None;
            snapshot.compare_with_former_run(session);
        }
        snapshot.view_frame = ViewFrame::Ranges(Rc::new(frame));
    }
}

/// Whether the bars show the nodes' work. Stories and lessons speak of shares, whatever traffic they have.
fn shows_work(session: &Session) -> bool {
    session.lab().workload().on && !session.guide.is_narrating()
}

/// Returns the range that ends at each token. `tokens` must be sorted by position.
fn ranges(tokens: &[Token]) -> Vec<Range> {
    let position_of = |token: &Token| RingToken::from(token).turn;
    let previous_tokens = tokens.last().into_iter().chain(tokens);
    let range = |(index, (previous_token, token)): (usize, (&Token, &Token))| Range {
        start: position_of(previous_token),
        // The first range wraps around the top of the ring.
        end: position_of(token) + if index == 0 { 1.0 } else { 0.0 },
        owner: token.node,
    };
    previous_tokens.zip(tokens).enumerate().map(range).collect()
}

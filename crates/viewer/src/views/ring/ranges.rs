//! The picture "Ranges" of the ring. It shows who owns each range, or else the *handover*: the ranges that change owner when a
//! node joins or leaves.
//!
//! Positions on the ring are fractions of a full turn, from 0 to 1.

pub use super::spec::RangesMessage;

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::scenario::PlacedTokens;
use ringside_lab::views::ring::ranges::{
    self, Handover, HashRingData, LargestShare, MemberChange, hash_ring_data, last_member_change,
};
use ringside_lab::views::ring::{Caption, Join, RingToken, Topic, join_progress};
use ringside_lab::{Lab, NodeId, Token};
use ringside_language::{count, text};
use ringside_sorted::sort_by_key;

use crate::format;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};
use crate::state::tokens::TokenChoice;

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

    /// Whether a position lies in the range, allowing for wrap-around.
    pub(crate) fn contains(self, position: f64) -> bool {
        (position - self.start).rem_euclid(1.0) <= self.length()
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
    /// The ranges that `last_change` moves, or `None` while the picture shows the walk.
    pub handover: Option<Rc<Handover>>,
    /// The progress of the joining node in fetching its keys.
    pub join: Option<Join>,
    /// The tokens, if the scenario places them explicitly.
    placed_tokens: Option<PlacedTokens>,
}

impl RangesFrame {
    /// Converts a position from a fraction of a full turn to the scenario's number for it, if there is one.
    pub(crate) fn number_at(&self, position: f64) -> Option<i64> {
        self.placed_tokens.as_ref()?.number_at(position)
    }

    /// Whether the lengths of the ranges mean something. In an exercise with its own numbers, only the order may count.
    pub(crate) fn has_shares(&self) -> bool {
        self.placed_tokens.as_ref().is_none_or(|tokens| tokens.numbers.is_empty())
    }
}

/// The feature that builds the ranges.
#[derive(Debug, Default)]
pub struct Ranges {
    /// The user's last choice between handover (`true`) and walk (`false`), with the join or leave that it applies to.
    handover_choice: Option<(MemberChange, bool)>,
    /// The latest handover, with the members that it was computed for.
    cached_handover: Option<(Vec<NodeId>, Rc<Handover>)>,
}

impl Ranges {
    /// Returns the handover of `change`, or `None` if the walk should be shown instead. If the user has not chosen
    /// between the two, the handover is shown until the user's first request after the change.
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
            _ => user_operation.is_none_or(|operation| operation.invoked <= change.at),
        };
        if !is_shown {
            return None;
        }
        let members = session.lab().cluster().ring().nodes();
        self.cached_handover.take_if(|(cached_members, handover)| {
            cached_members != members || handover.change != change
        });
        let (_, handover) = self.cached_handover.get_or_insert_with(|| {
            (members.to_vec(), Rc::new(ranges::handover(session.lab(), change)))
        });
        Some(handover.clone())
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
        let key = snapshot.frame.key.as_ref();
        let last_change = last_member_change(lab);
        let handover =
            last_change.and_then(|change| self.handover_to_show(session, &snapshot.frame, change));
        let join_handover = handover.as_ref().filter(|handover| handover.change.joins);
        let ring_frame = RangesFrame {
            data: hash_ring_data(lab, MAX_KEYS),
            ranges: ranges(
                handover.as_ref().map_or(lab.tokens(), |handover| &handover.tokens_after),
            ),
            last_change,
            join: join_handover.and_then(|handover| join_progress(lab, handover.change.node)),
            handover,
            placed_tokens: lab.scenario().placed_tokens().cloned(),
        };
        let caption = match &ring_frame.handover {
            Some(handover) => Some(handover_caption(handover, ring_frame.has_shares())),
            None if snapshot.ring.topic == Topic::Cluster && !session.is_key_news() => {
                share_caption(lab).or_else(|| {
                    Some(owner_caption(&key?.key, snapshot.ring.walk.first()?.token.node))
                })
            }
            None => None,
        };
        // The caption of a handover is itself the outcome of a join or a leave, but not of a request at that moment.
        snapshot.action_at.take_if(|at| {
            snapshot.ring.topic != Topic::Operation
                && ring_frame.handover.as_ref().is_some_and(|handover| handover.change.at == *at)
        });
        if let Some(caption) = caption {
            snapshot.caption = caption;
        }
        snapshot.view_frame = ViewFrame::Ranges(Rc::new(ring_frame));
    }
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

/// Compares the largest share with what one random token each would give, if the ring is one of "Virtual nodes".
fn share_caption(lab: &Lab) -> Option<Caption> {
    let is_one_ring = lab.cluster().placement().is_none() && lab.cluster().ring().nodes().len() > 1;
    let choice = TokenChoice::of(lab.scenario())
        .filter(|_| is_one_ring && lab.scenario().example.is_none())?;
    let largest = LargestShare::of(lab);
    let share = format::whole_percent(largest.present);
    let chance = format::whole_percent(largest.with_one_token);
    let even = format::whole_percent(largest.if_even);
    let headline = match choice {
        TokenChoice::Even => text!("By hand, the largest share is {share}; at random, {chance}."),
        TokenChoice::Random(1) => {
            text!("With one random token each, the largest share is {share}.")
        }
        TokenChoice::Random(number) => text!(
            "With {number} random tokens each, the largest share is {share}; with one, {chance}."
        ),
    };
    let detail = if choice == TokenChoice::Even {
        text!("Real rings cannot stay evenly spaced: a join would move most tokens.").to_owned()
    } else {
        text!("An even share is {even}. More tokens tend to come closer to it.")
    };
    Some(Caption::new(headline, detail))
}

/// Names the nodes from which a new node takes ranges. Returns `None` after a leave.
fn describe_relief(handover: &Handover) -> Option<String> {
    let node = handover.change.node;
    let taken = handover.transfers.iter().filter(|transfer| transfer.to == node);
    let mut relieved: Vec<NodeId> = taken.map(|transfer| transfer.from).collect();
    sort_by_key(&mut relieved, |other| *other);
    relieved.dedup();
    let mut owners = handover.tokens_after.iter().map(|token| token.node);
    match relieved[..] {
        [] => None,
        [other] => Some(text!("{node} relieves only {other}.")),
        _ if owners.all(|owner| owner == node || relieved.binary_search(&owner).is_ok()) => {
            Some(text!("{node} relieves every other node."))
        }
        _ => Some(text!("{node} relieves {others}.", others = format::first_few(&relieved, 5))),
    }
}

fn owner_caption(key: &str, owner: NodeId) -> Caption {
    Caption::new(
        text!("A node owns each range that ends at one of its tokens."),
        text!("{owner} owns the range of “{key}”.", key = format::short_key(key)),
    )
}

fn handover_caption(handover: &Handover, has_shares: bool) -> Caption {
    let node = handover.change.node;
    let share = format::whole_percent(handover.share());
    let range_count = handover
        .transfers
        .iter()
        .filter(|transfer| transfer.to == node || transfer.from == node)
        .count() as u64;
    if !has_shares {
        let headline =
            count!(range_count, "# range gets a new owner.", "# ranges get a new owner.");
        return Caption::new(headline, "");
    }
    let headline = if handover.change.joins {
        count!(
            range_count,
            "{node} joins and takes over # range: {share} of the ring gets a new owner.",
            "{node} joins and takes over # ranges: {share} of the ring gets a new owner."
        )
    } else {
        count!(
            range_count,
            "{node} leaves and gives up # range: {share} of the ring gets a new owner.",
            "{node} leaves and gives up # ranges: {share} of the ring gets a new owner."
        )
    };
    let modulo = text!(
        "With hash mod N, {share} would move.",
        share = format::whole_percent(handover.modulo_share)
    );
    let detail: Vec<String> = describe_relief(handover).into_iter().chain([modulo]).collect();
    Caption::new(headline, detail.join(" "))
}

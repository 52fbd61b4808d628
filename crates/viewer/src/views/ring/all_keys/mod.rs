//! The picture "All keys" of the ring: the whole store under traffic.

mod caption;
mod words;

pub use words::RangeWords;
pub(crate) use words::rough_percent;

use std::cmp::Reverse;
use std::convert::Infallible;
use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::settings::Order;
use ringside_lab::views::ring::all_keys::{
    Census, CensusPass, KeyTransfer, Reach, ReachInputs, RecentTransfers, Spot,
};
use ringside_lab::views::ring::ranges::{FetchFrame, fetches};
use ringside_lab::views::staleness::{Outcomes, recent_outcomes, recent_seconds_of_outcomes};
use ringside_lab::{Duration, Lab, NodeId};
use ringside_sorted::sort_by_key;

use crate::environment::Deadline;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};
use crate::state::speed::Speed;
use crate::state::view_params::Position;
use crate::views::staleness::Trends;

/// The number of keys that are counted in one frame. A store with more keys is counted over several frames.
const KEYS_PER_FRAME: usize = 2_000;
/// The real time for which a transfer is shown, in milliseconds.
const TRANSFER_SHOWN_MS: f64 = 2_000.0;
/// The real time in which the stylesheet fades a repaired tick, in milliseconds.
const FADE_MS: f64 = 1_000.0;

/// The data of "All keys".
#[derive(Clone, Debug)]
pub struct AllKeysFrame {
    pub reach: Rc<Reach>,
    /// The last complete count of the keys. In a large store, it takes some frames, and is a little older than the rest
    /// while time runs.
    pub census: Option<Rc<Census>>,
    /// The number of stale replicas, as in the chart.
    pub stale_count: u64,
    /// The nodes with stale replicas and their numbers, the most first.
    pub stale_nodes: Vec<(NodeId, u64)>,
    /// The number of lost writes, under last write wins.
    pub lost_writes: Option<u64>,
    pub repaired_ticks: Vec<RepairedTicks>,
    pub transfers: Vec<KeyTransfer>,
    /// The ranges that are being streamed.
    pub fetches: Vec<FetchFrame>,
    /// What clients get: on each side, or in the whole cluster. There is no card without traffic.
    pub cards: Vec<ClientCard>,
    /// Whether reads and writes need the same replicas, so that a card does not tell them apart.
    pub are_quorums_equal: bool,
    /// The number of seconds that the cards cover, once the present phase has had a failed request or a stale read.
    pub card_seconds: Option<u64>,
}

/// The ticks that have gone between two counts of the keys, after they had stood for longer than a request takes.
#[derive(Clone, Debug)]
pub struct RepairedTicks {
    /// The real time of the second count.
    pub at_ms: f64,
    pub spots: Vec<Spot>,
}

/// What the clients of some coordinators have got in the last seconds.
#[derive(Clone, Debug)]
pub struct ClientCard {
    pub clients: Clients,
    /// It is `None` in the first second after a change.
    pub outcomes: Option<Outcomes>,
}

/// The clients of a card, by their coordinators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clients {
    All,
    /// Those on the side with this index.
    OfSide(usize),
    /// Those on all sides but the largest.
    OfOtherSides,
}

/// The feature that builds "All keys".
#[derive(Debug, Default)]
pub struct AllKeys {
    reach: Option<(ReachInputs, Rc<Reach>)>,
    census: Option<Rc<Census>>,
    /// The position of the run at which the pass of `census` began.
    census_from: Option<Position>,
    /// The unfinished pass, with the position at which it began.
    pass: Option<(CensusPass, Position)>,
    repaired_ticks: Vec<RepairedTicks>,
    transfers: RecentTransfers,
    trends: Trends,
}

impl AllKeys {
    /// Counts the next keys, unless the census is that of the present moment.
    fn count_keys(&mut self, session: &Session) {
        let lab = session.lab();
        let position = session.run.position();
        if self.census_from == Some(position) {
            return;
        }
        let (pass, from) = self.pass.get_or_insert_with(|| (CensusPass::new(lab), position));
        let Some(census) = pass.advance(lab, KEYS_PER_FRAME) else { return };
        self.census_from = Some(*from);
        self.pass = None;
        let spots = self.census.as_ref().map_or_default(|old| repaired_spots(old, &census));
        if !spots.is_empty() {
            self.repaired_ticks.push(RepairedTicks { at_ms: session.now_ms(), spots });
        }
        self.census = Some(Rc::new(census));
    }

    fn reach(&mut self, lab: &Lab) -> Rc<Reach> {
        let inputs = ReachInputs::of(lab);
        self.reach.take_if(|(known, _)| *known != inputs);
        let (_, reach) = self.reach.get_or_insert_with(|| {
            let reach = Rc::new(Reach::new(lab, &inputs));
            (inputs, reach)
        });
        reach.clone()
    }
}

impl Feature for AllKeys {
    type Message = Infallible;

    fn on_change(&mut self, _session: &mut Session, _change: Change) {
        *self = Self::default();
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if self.is_busy(session) {
            deadline.repeat_until(&mut || {
                self.count_keys(session);
                self.census_from == Some(session.run.position())
            });
        } else if self.pass.is_some() {
            self.count_keys(session);
        }
    }

    /// A paused run gets an exact count. While time runs, it does not wait for the count.
    fn is_busy(&self, session: &Session) -> bool {
        session.layout.shows_all_keys()
            && session.playback.is_paused()
            && self.census_from != Some(session.run.position())
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if !session.layout.shows_all_keys() {
            return *self = Self::default();
        }
        let lab = session.lab();
        let settings = lab.cluster().settings();
        self.count_keys(session);
        self.repaired_ticks
            .retain(|ticks| session.is_playing() && session.now_ms() - ticks.at_ms < FADE_MS);
        let speed = session.speed.fixed_speed().map_or(session.speed.tempo.factor(), Speed::ratio);
        self.transfers.update(lab, Duration::from_us((TRANSFER_SHOWN_MS * 1e3 * speed) as u64));
        let mut stale_nodes = lab.backlog_by_node().to_vec();
        stale_nodes.retain(|(_, count)| *count > 0);
        sort_by_key(&mut stale_nodes, |(node, count)| (Reverse(*count), *node));
        let Frame { quorum, levels, .. } = snapshot.frame;
        let frame = AllKeysFrame {
            reach: self.reach(lab),
            census: self.census.clone(),
            stale_count: lab.backlog(),
            stale_nodes,
            lost_writes: (settings.order() == Order::LastWriteWins).then(|| lab.lost_writes()),
            repaired_ticks: self.repaired_ticks.clone(),
            transfers: self.transfers.listed().to_vec(),
            fetches: if settings.streaming.on { fetches(lab) } else { Vec::new() },
            cards: cards(lab, &snapshot.sides),
            are_quorums_equal: quorum.r() == quorum.w()
                && (levels.read == levels.write || snapshot.frame.centres_guarantee.is_none()),
            card_seconds: lab
                .traffic_phase()
                .filter(|phase| phase.failed + phase.stale > 0)
                .map(|_| recent_seconds_of_outcomes(lab)),
        };
        self.trends.forget_at_step(session);
        let (caption, offers) = caption::finding(
            &session.run.timeline,
            snapshot,
            &frame,
            session.playback.is_paused(),
            &mut self.trends,
        );
        snapshot.caption = caption;
        snapshot.compare_with_former_run(session);
        // The outcome in the ring's caption is about one key.
        snapshot.action_at = None;
        snapshot.add_offers(session, offers);
        snapshot.view_frame = ViewFrame::AllKeys(Rc::new(frame));
    }
}

fn repaired_spots(old: &Census, new: &Census) -> Vec<Spot> {
    let is_repaired = |(old, new): &(&Option<Spot>, &Option<Spot>)| {
        old.as_ref().is_some_and(|old| {
            old.is_overdue && new.as_ref().is_none_or(|new| new.stale < old.stale)
        })
    };
    old.bins.iter().zip(&new.bins).filter(is_repaired).filter_map(|(old, _)| old.clone()).collect()
}

fn cards(lab: &Lab, sides: &[Vec<NodeId>]) -> Vec<ClientCard> {
    let all_clients: &[Clients] = match sides.len() {
        _ if !lab.workload().on => &[],
        0 => &[Clients::All],
        2 => &[Clients::OfSide(0), Clients::OfSide(1)],
        _ => &[Clients::OfSide(0), Clients::OfOtherSides],
    };
    let card = |&clients: &Clients| {
        let is_counted = |coordinator: Option<NodeId>| {
            let side =
                coordinator.and_then(|node| sides.iter().position(|side| side.contains(&node)));
            match clients {
                Clients::All => true,
                Clients::OfSide(index) => side == Some(index),
                Clients::OfOtherSides => side > Some(0),
            }
        };
        ClientCard { clients, outcomes: recent_outcomes(lab, &is_counted) }
    };
    all_clients.iter().map(card).collect()
}

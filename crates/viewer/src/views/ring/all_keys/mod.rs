//! The picture "All keys" of the ring: the whole store under traffic.

mod caption;
pub(crate) mod outages;

pub(crate) use caption::ring_share;

use std::convert::Infallible;
use std::rc::Rc;

use ringside_lab::views::ring::all_keys::{Census, CensusPass, Reach, ReachInputs, RecentRepairs};
use ringside_lab::views::ring::ranges::{FetchFrame, fetches};
use ringside_lab::views::staleness::{
    Limits, Outcomes, are_conflicts_from_failed_writes, present_outcomes,
};
use ringside_lab::{Duration, Lab, NodeId};

use crate::environment::Deadline;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};
use crate::state::speed::Speed;
use crate::state::view_params::Position;

/// The number of keys that are counted in one frame. A store with more keys is counted over several frames.
const KEYS_PER_FRAME: usize = 2_000;
/// The real time for which a repair is shown, in milliseconds.
const REPAIR_SHOWN_MS: f64 = 2_000.0;

/// The data of "All keys".
#[derive(Clone, Debug)]
pub struct AllKeysFrame {
    pub reach: Rc<Reach>,
    /// The last complete count of the keys. In a large store, it is a little older than the rest while time runs.
    pub census: Rc<Census>,
    /// The number of stale replicas, as in the chart.
    pub stale_count: u64,
    pub are_conflicts_from_failed_writes: bool,
    pub repairs: RecentRepairs,
    /// The ranges that are being streamed, or were a moment ago.
    pub fetches: Vec<FetchFrame>,
    /// What clients get: on each side, or in the whole cluster. There is no card without traffic.
    pub cards: Vec<ClientCard>,
    /// The limits of the SLOs, which decide how exactly a share is written.
    pub limits: Limits,
}

/// What the clients of some coordinators have got in the present phase.
#[derive(Clone, Debug)]
pub struct ClientCard {
    pub clients: Clients,
    pub outcomes: Outcomes,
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
    census: Rc<Census>,
    /// The position of the run at which the pass of `census` began.
    census_from: Option<Position>,
    /// The unfinished pass, with the position at which it began.
    pass: Option<(CensusPass, Position)>,
    repairs: RecentRepairs,
}

impl AllKeys {
    /// Counts the next keys, unless the census is that of the present moment.
    fn count_keys(&mut self, lab: &Lab, position: Position) {
        if self.census_from == Some(position) {
            return;
        }
        let (pass, from) = self.pass.get_or_insert_with(|| (CensusPass::new(lab), position));
        if let Some(census) = pass.advance(lab, KEYS_PER_FRAME) {
            self.census = Rc::new(census);
            self.census_from = Some(*from);
            self.pass = None;
        }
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
        let position = session.run.position();
        if self.is_busy(session) {
            deadline.repeat_until(&mut || {
                self.count_keys(session.lab(), position);
                self.census_from == Some(position)
            });
        } else if self.pass.is_some() {
            self.count_keys(session.lab(), position);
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
        self.count_keys(lab, session.run.position());
        let speed = session.speed.fixed_speed().map_or(session.speed.tempo.factor(), Speed::ratio);
        self.repairs.update(lab, Duration::from_us((REPAIR_SHOWN_MS * 1e3 * speed) as u64));
        let frame = AllKeysFrame {
            reach: self.reach(lab),
            census: self.census.clone(),
            stale_count: lab.backlog(),
            are_conflicts_from_failed_writes: self.census.conflicts > 0
                && !self.census.has_personal_conflict
                && are_conflicts_from_failed_writes(lab),
            fetches: shown_fetches(lab, &self.repairs),
            repairs: self.repairs.clone(),
            cards: cards(lab, &snapshot.sides),
            limits: Limits::of(lab),
        };
        let is_counted = self.census_from.is_some();
        let (caption, offers) =
            caption::finding(&session.run.timeline, snapshot, &frame, is_counted);
        snapshot.caption = caption;
        // The outcome in the ring's caption is about one key.
        snapshot.action_at = None;
        snapshot.add_offers(session, offers);
        snapshot.view_frame = ViewFrame::AllKeys(Rc::new(frame));
    }
}

fn shown_fetches(lab: &Lab, repairs: &RecentRepairs) -> Vec<FetchFrame> {
    let mut shown = if lab.cluster().settings().streaming.on { fetches(lab) } else { Vec::new() };
    let is_over = |recent: &&FetchFrame| {
        !shown.iter().any(|open| (open.to, open.start) == (recent.to, recent.start))
    };
    let streams = repairs.streams.iter().map(|(_, fetch)| fetch);
    let ended: Vec<FetchFrame> = streams.filter(is_over).copied().collect();
    shown.extend(ended);
    shown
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
        ClientCard { clients, outcomes: present_outcomes(lab, &is_counted) }
    };
    all_clients.iter().map(card).collect()
}

//! The Merkle trees view: the present trees of two replicas, with the marks of a write or of an exchange.
//!
//! An *exchange* is one round of anti-entropy, in which two replicas compare their Merkle trees. They have one pair of
//! trees for each range of the ring that they share. Levels count from 0 at the root. The playback can *follow*
//! an exchange, which keeps that exchange in the view while it runs.

mod caption;
mod cause;
mod costs;
mod lost_write;
pub(crate) mod picture;
mod ripple;
pub(crate) mod spec;

pub use spec::MerkleMessage;

use std::rc::Rc;

use ringside_lab::frame::KeyFrame;
use ringside_lab::story::Trigger;
use ringside_lab::timeline::Landmark;
use ringside_lab::views::merkle::{
    self, ExchangeEnding, ExchangeFrame, ExchangeSummary, MessageFate, RangeDifference, ShownTrees,
    WriteProgress, current_merkle_trees, exchanges, write_progress,
};
use ringside_lab::views::ring::{Topic, can_arrive};
use ringside_lab::{
    ClientId, Command, Duration, EntryKind, Instant, Intervention, Lab, MessageKind, NodeId,
    Operation, RequestId,
};

use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, FollowUp, Goal, Session};
use crate::state::offer::Offer;
use crate::state::view::ViewKind;
pub use cause::Cause;
use costs::Costs;
use ripple::Ripples;

/// How far ahead to search for the next step of an exchange, in virtual time.
const SEARCH_AHEAD: Duration = Duration::from_ms(10_000);

/// The data that the Merkle trees view draws.
#[derive(Clone, Debug, PartialEq)]
pub struct MerkleFrame {
    /// The exchange or the current trees, or `None` if no two nodes hold the same keys.
    pub exchange_frame: Option<ExchangeFrame>,
    pub trees: Option<ShownTrees>,
    /// For each tree, the start of the motion in which a change ripples up to its root.
    pub ripples_ms: [Option<f64>; 2],
    /// For each tree, the numbers and earlier hashes of the nodes that the view has last seen change.
    pub earlier_hashes: [Vec<(u32, u64)>; 2],
    /// The user's write, while no exchange is shown.
    pub write: Option<ShownWrite>,
    /// What else has last changed the trees, or chosen them.
    pub cause: Option<Cause>,
    /// The selected key.
    pub selected_key: String,
    /// The pairs of that key's replicas.
    pub pairs: Vec<[NodeId; 2]>,
    /// The exchange that the user has chosen in the details panel.
    pub chosen_exchange: Option<RequestId>,
    /// The latest exchanges, newest first.
    pub recent_exchanges: Vec<ExchangeSummary>,
    /// The depth and the bytes of the last exchange that was shown with other trees.
    pub cost_at_other_depth: Option<(u8, u64)>,
}

/// A write of the selected key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownWrite {
    /// Its value, or `None` for a delete.
    pub value: Option<String>,
    /// How far it has come towards each tree.
    pub progress: [WriteProgress; 2],
}

impl ShownWrite {
    /// Whether the write is still on its way, or is all that the two trees differ in.
    fn explains(&self, difference: &RangeDifference) -> bool {
        let missed = self.progress.map(|progress| progress == WriteProgress::Missed);
        self.progress.contains(&WriteProgress::Coming)
            || (difference.key_count <= 1 && difference.lacks == missed)
    }
}

impl MerkleFrame {
    pub fn is_rippling(&self) -> bool {
        self.ripples_ms.iter().any(Option::is_some)
    }

    /// Whether the two root hashes in the picture differ.
    pub fn do_roots_differ(&self) -> bool {
        self.trees.as_ref().is_some_and(|trees| trees.root().differs())
    }

    /// Whether the shown exchange has compared the roots.
    pub fn is_compared(&self) -> bool {
        self.trees.as_ref().is_some_and(|trees| trees.root().differed.is_some())
    }

    /// Returns the exchange that is shown.
    pub fn exchange(&self) -> Option<&ExchangeSummary> {
        self.exchange_frame.as_ref()?.summary.as_ref()
    }
}

/// The feature that builds the Merkle trees view.
#[derive(Debug, Default)]
pub struct Merkle {
    chosen_exchange: Option<RequestId>,
    chosen_range_index: Option<usize>,
    /// The pair that the user has chosen. Any other pair is given up when the view closes, so that the tile can show a difference.
    chosen_pair: Option<[NodeId; 2]>,
    /// The journal entry of the last `sync` command whose two nodes were made the pair.
    last_sync: Option<u64>,
    ripples: Ripples,
    costs: Costs,
}

impl Merkle {
    /// Keeps the pair while both nodes are replicas of the key, unless the user or a guide turns to an exchange of other nodes,
    /// or the repair has to take a detour.
    fn update_pair(&mut self, session: &mut Session) {
        let lab = session.lab();
        let mut pair = session.selection.pair;
        if let Some(entry) = lab.interventions().next_back()
            && let EntryKind::Intervention(Intervention::Sync(one, other)) = entry.kind
            && self.last_sync.replace(entry.number) != Some(entry.number)
        {
            pair = Some([one, other]);
        }
        if let Some(followed) = session.followed_exchange() {
            pair = exchanges(lab)
                .iter()
                .find(|summary| summary.id == followed)
                .map(|summary| summary.ends)
                .or(pair);
        }
        let pair = pair.map(|[one, other]| [one.min(other), one.max(other)]);
        session.selection.pair = match lab.frame(&session.selection.focus()).key {
            Some(key) => key
                .pair_to_compare(pair)
                .map(|pair| self.detour(session, &key, pair).unwrap_or(pair)),
            None => lab.cluster().preference_list(&lab.key("")).first_chunk().copied(),
        };
    }

    /// If `pair` differs in the key but cannot compare its trees, returns one of its nodes and a third replica that
    /// anti-entropy can bring into agreement.
    fn detour(&self, session: &Session, key: &KeyFrame, pair: [NodeId; 2]) -> Option<[NodeId; 2]> {
        let lab = session.lab();
        let versions = |node| {
            key.replicas
                .iter()
                .find(|replica| replica.node == node)
                .map(|replica| &replica.versions)
        };
        let differs = |[one, other]: [NodeId; 2]| versions(one) != versions(other);
        let is_picked = self.chosen_pair == Some(pair) || session.followed_exchange().is_some();
        let needs_detour =
            lab.cluster().settings().anti_entropy.on && differs(pair) && !can_compare(lab, pair);
        // A write that is still on its way makes replicas differ that need no repair.
        let is_writing =
            lab.workload().on || lab.in_flight().any(|flight| flight.kind == MessageKind::Write);
        if is_picked || is_writing || !needs_detour {
            return None;
        }
        replica_pairs(key).into_iter().find(|other| {
            other.iter().any(|node| pair.contains(node))
                && differs(*other)
                && can_compare(lab, *other)
        })
    }

    /// Chooses what the trees are marked with: the exchange that the user or the story has picked, or else a current exchange
    /// of the pair, or else nothing.
    fn choose_frame(
        &self,
        session: &Session,
        snapshot: &Snapshot,
        recent: &[ExchangeSummary],
    ) -> Option<ExchangeFrame> {
        let lab = session.lab();
        let key_range = |shown: &ExchangeFrame| {
            let position = snapshot.frame.key.as_ref()?.position;
            shown.ranges.iter().position(|range| range.contains(position))
        };
        let exchange = |id: RequestId, range: Option<usize>| {
            merkle::exchange(lab, id, range)
                .filter(|shown| shown.depth == snapshot.frame.settings.anti_entropy.depth)
        };
        let mut picked = self.chosen_exchange.into_iter().chain(exchanges_of_story(session));
        if let Some((id, shown)) = picked.find_map(|id| Some((id, exchange(id, None)?))) {
            let is_quiet = shown.ranges.iter().all(|range| range.roots_differ != Some(true));
            let range = key_range(&shown)
                .filter(|index| is_quiet || shown.ranges[*index].roots_differ == Some(true));
            return exchange(id, self.chosen_range_index.or(range));
        }
        let pair = session.selection.pair?;
        let current = session
            .followed_exchange()
            .or_else(|| current_exchange(session, pair, recent, &snapshot.ring.topic));
        let marked = current.and_then(|id| {
            exchange(id, Some(self.chosen_range_index.or(key_range(&exchange(id, None)?))?))
        });
        marked.or_else(|| {
            let shown = current_merkle_trees(lab, pair, self.chosen_range_index)?;
            let range = self.chosen_range_index.or(key_range(&shown));
            if shown.trees.as_ref().map(|trees| trees.index) == range {
                Some(shown)
            } else {
                current_merkle_trees(lab, pair, range)
            }
        })
    }
}

/// Returns the pair's exchange since the last action, the exchange that this action has cut short, or the one that the
/// ring's caption is about. It prefers one that repaired something, which lasts until the trees are changed or compared again.
/// Traffic soon outdates an exchange.
fn current_exchange(
    session: &Session,
    pair: [NodeId; 2],
    recent: &[ExchangeSummary],
    topic: &Topic,
) -> Option<RequestId> {
    let lab = session.lab();
    let last_change = lab.interventions().next_back().map(|entry| entry.at);
    let last_request = session.selected_operation().map(|operation| operation.invoked);
    let last_action = lab.commands().last().map(|(at, _)| *at).max(last_change).max(last_request);
    let last_time_of = |is_wanted: fn(&Command) -> bool| {
        lab.commands().iter().rfind(|(_, command)| is_wanted(command)).map(|(at, _)| *at)
    };
    let last_comparison = last_time_of(|command| matches!(command, Command::Sync(..)));
    let shown_write =
        session.selected_operation().filter(|shown| shown.operation != Operation::Get);
    let last_write = last_time_of(may_change_trees).max(shown_write.map(|write| write.invoked));
    let is_stopped = |summary: &ExchangeSummary| {
        last_change == last_action && last_change.is_some_and(|at| is_cut_short(lab, summary, at))
    };
    let is_current = |summary: &&ExchangeSummary| {
        if is_stopped(summary) {
            return !lab.workload().on || !session.is_playing();
        }
        // An exchange that is not slowed down would only flash.
        if lab.is_under_way(summary.id) {
            return !session.is_playing()
                || !session.speed.is_automatic
                || session.guide.is_in_control()
                || session.guide.example().is_some();
        }
        let is_topic = matches!(topic, Topic::Repair(repair) if repair.task == summary.id);
        let since = match (is_topic, summary.has_repaired) {
            (true, _) => last_comparison,
            (false, true) => last_write,
            (false, false) => last_action,
        };
        Some(summary.began_at) >= since && !lab.workload().on
    };
    let of_pair =
        recent.iter().filter(|summary| pair.iter().all(|node| summary.ends.contains(node)));
    let rank = |summary: &&ExchangeSummary| {
        let is_news = Some(summary.began_at) >= last_action;
        (!(is_stopped(summary) || (is_news && summary.has_repaired)), !summary.has_repaired)
    };
    of_pair.filter(is_current).min_by_key(rank).map(|summary| summary.id)
}

/// Whether a command can make what an earlier exchange has found out of date. Reads and faults that lose no data cannot.
const fn may_change_trees(command: &Command) -> bool {
    !matches!(
        command,
        Command::Get { .. }
            | Command::Ask { operation: Operation::Get, .. }
            | Command::Inform { .. }
            | Command::InformPeople { .. }
            | Command::Crash(_)
            | Command::Restart(_)
            | Command::Pause(_)
            | Command::Resume(_)
            | Command::Partition(_)
            | Command::Isolate(_)
            | Command::Cut(_)
            | Command::Heal
    )
}

/// Whether an exchange was running at the time of a change, and has failed or must fail since.
fn is_cut_short(lab: &Lab, summary: &ExchangeSummary, changed_at: Instant) -> bool {
    let has_lost_a_message = || {
        let lost =
            merkle::exchange(lab, summary.id, None).and_then(|shown| shown.lost_message().copied());
        lost.is_some_and(|lost| matches!(lost.fate, MessageFate::Lost(at, _) if at >= changed_at))
    };
    match summary.ended {
        _ if summary.began_at > changed_at => false,
        Some((at, ExchangeEnding::Interrupted)) => at >= changed_at,
        Some((at, _)) if at < changed_at => false,
        _ if lab.is_under_way(summary.id) => !can_compare(lab, summary.ends),
        _ => has_lost_a_message(),
    }
}

/// Begins an exchange between the two shown nodes, and plays it.
fn compare(session: &mut Session, [one, other]: [NodeId; 2]) {
    if session.execute_for_offer(Offer::CompareTrees, Command::Sync(one, other)).is_ok() {
        session.set_playing(true);
    }
}

fn shown_write(lab: &Lab, snapshot: &Snapshot, trees: &ShownTrees) -> Option<ShownWrite> {
    let write =
        snapshot.frame.operation.as_ref().filter(|write| {
            ClientId::of(write.request).is_user() && trees.selected_leaf.is_some()
        })?;
    let [one, other] = trees.ends.map(|end| write_progress(lab, write.request, end));
    Some(ShownWrite { value: write.value.clone(), progress: [one?, other?] })
}

/// Whether two nodes run, and reach each other in both directions.
fn can_compare(lab: &Lab, [one, other]: [NodeId; 2]) -> bool {
    can_arrive(lab, one, other) && can_arrive(lab, other, one)
}

fn replica_pairs(key: &KeyFrame) -> Vec<[NodeId; 2]> {
    let replicas = key.replicas.iter().map(|replica| replica.node);
    let pairs = replicas.clone().flat_map(|one| replicas.clone().map(move |other| [one, other]));
    pairs.filter(|[one, other]| one < other).collect()
}

impl Feature for Merkle {
    type Message = MerkleMessage;

    fn handle(&mut self, session: &mut Session, message: MerkleMessage) {
        let (exchange, goal) = match message {
            MerkleMessage::ChooseExchange(exchange) => {
                self.chosen_range_index = None;
                return self.chosen_exchange = exchange;
            }
            MerkleMessage::ChooseRange(range) => return self.chosen_range_index = Some(range),
            MerkleMessage::ChoosePair(pair) => {
                *self =
                    Self { chosen_pair: Some(pair), last_sync: self.last_sync, ..Self::default() };
                session.selection.pair = Some(pair);
                return session.unfollow_exchange();
            }
            MerkleMessage::Compare
            | MerkleMessage::LoseWrite
            | MerkleMessage::AddKeysAndLoseWrite => {
                self.chosen_exchange = None;
                self.update_pair(session);
                return match (message, session.selection.pair) {
                    (_, None) => {}
                    (MerkleMessage::Compare, Some(pair)) => compare(session, pair),
                    (_, Some(pair)) => lost_write::lose_write(
                        session,
                        pair,
                        matches!(message, MerkleMessage::AddKeysAndLoseWrite),
                    ),
                };
            }
            MerkleMessage::StepForward(exchange) => (
                exchange,
                Goal::NextLandmark(
                    Landmark::ExchangeStep(exchange),
                    session.lab().now() + SEARCH_AHEAD,
                ),
            ),
            MerkleMessage::StepBack(exchange) => (
                exchange,
                Goal::LandmarkBefore(
                    Landmark::ExchangeStep(exchange),
                    session.run.timeline.first_present_entry(),
                ),
            ),
            MerkleMessage::WatchAgain(exchange, began) => (exchange, Goal::Moment(began)),
        };
        session.seek_for_user(goal, FollowUp::FollowExchange(exchange));
        session.set_playing(matches!(message, MerkleMessage::WatchAgain(..)));
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        self.ripples = Ripples::default();
        if change != Change::Seek {
            *self = Self { chosen_pair: self.chosen_pair, ..Self::default() };
        }
    }

    fn update(&mut self, session: &mut Session) {
        if !session.shows_details() {
            self.chosen_exchange = None;
            self.chosen_range_index = None;
        }
        if session.layout.view() == ViewKind::Merkle {
            self.update_pair(session);
        } else {
            session.selection.pair.take_if(|pair| Some(*pair) != self.chosen_pair);
            self.ripples = Ripples::default();
        }
        // Stop following an exchange that has ended. The exception is when this view is open and the speed is
        // automatic: the playback then shows the exchange's result first, and stops following it afterwards.
        let is_open_at_automatic_speed =
            session.layout.view() == ViewKind::Merkle && session.speed.is_automatic;
        let is_over = session
            .followed_exchange()
            .is_some_and(|exchange| !session.lab().is_under_way(exchange));
        if is_over && !is_open_at_automatic_speed && session.is_playing() {
            session.unfollow_exchange();
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.view() != ViewKind::Merkle {
            return;
        }
        let lab = session.lab();
        let recent_exchanges = exchanges(lab);
        let exchange_frame = self.choose_frame(session, snapshot, &recent_exchanges);
        let selected_key = session.selection.key.clone();
        let mut frame = MerkleFrame {
            trees: exchange_frame
                .as_ref()
                .and_then(|shown| ShownTrees::new(lab, shown, &selected_key)),
            ripples_ms: [None; 2],
            earlier_hashes: Default::default(),
            write: None,
            cause: None,
            selected_key,
            pairs: snapshot.frame.key.as_ref().map_or_default(replica_pairs),
            chosen_exchange: self.chosen_exchange,
            cost_at_other_depth: exchange_frame
                .as_ref()
                .and_then(|shown| self.costs.compare(shown)),
            exchange_frame,
            recent_exchanges,
        };
        if let Some(exchange) = frame.exchange() {
            let is_news =
                |at: &mut Instant| exchange.began_at >= *at || self.chosen_exchange.is_some();
            snapshot.action_at.take_if(is_news);
        } else if matches!(snapshot.ring.topic, Topic::Repair(_)) {
            // Another node or mechanism changes the trees, and the ring's caption says which.
            snapshot.action_at = Some(lab.now());
        } else if let Some(trees) = &frame.trees {
            frame.cause = Cause::of(lab, snapshot, trees);
            frame.write = shown_write(lab, snapshot, trees).filter(|_| frame.cause.is_none());
        }
        self.ripples.apply(session, &mut frame, &mut snapshot.motions);
        if !frame.is_rippling()
            && let Some(trees) = &frame.trees
        {
            frame.write.take_if(|write| !write.explains(&trees.difference));
        }
        snapshot.caption = caption::caption(&frame, lab);
        snapshot.add_offers(session, offers(&frame, session.lab()));
        // A repair changes the trees, so it leads.
        snapshot.does_finding_lead = !matches!(snapshot.ring.topic, Topic::Repair(_));
        snapshot.view_frame = ViewFrame::Merkle(Rc::new(frame));
    }
}

/// Lists the exchanges that the story's steps are about, latest first. It includes the steps so far and the next step.
fn exchanges_of_story(session: &Session) -> impl Iterator<Item = RequestId> {
    let story = session.guide.story().filter(|story| story.is_in_control());
    let steps = story.and_then(|story| {
        let steps = &story.prepared()?.timed_story.steps;
        // `+ 2` includes the shown step and the next.
        Some(&steps[..steps.len().min(story.step_index()? + 2)])
    });
    let steps = steps.into_iter().flatten().rev();
    let exchange_steps = steps.filter(|step| {
        matches!(step.definition.when, Trigger::Difference(_) | Trigger::Exchanged(_))
    });
    exchange_steps.filter_map(|step| step.request)
}

fn end_that_is_down(exchange: &ExchangeFrame, lab: &Lab) -> Option<NodeId> {
    exchange.ends.into_iter().find(|end| lab.cluster().node(*end).is_some_and(|view| !view.up))
}

/// Lists the actions that the caption suggests. It suggests none while an exchange or a write is on its way.
fn offers(frame: &MerkleFrame, lab: &Lab) -> Vec<Offer> {
    let Some(shown) = &frame.exchange_frame else { return Vec::new() };
    let is_writing =
        frame.write.as_ref().is_some_and(|write| write.progress.contains(&WriteProgress::Coming));
    let lose_write =
        if lost_write::lacks_keys(lab) { Offer::AddKeysAndLoseWrite } else { Offer::LoseWrite };
    let is_cut = !lab.cluster().cuts().is_empty();
    match frame.exchange() {
        Some(exchange) if lab.is_under_way(exchange.id) => Vec::new(),
        _ if is_writing => Vec::new(),
        _ if let Some(node) = end_that_is_down(shown, lab) => vec![Offer::Restart(node)],
        Some(_) if is_cut => vec![Offer::Heal],
        None if is_cut => vec![Offer::CompareTrees, Offer::Heal],
        _ if frame.do_roots_differ() && frame.write.is_some() => vec![Offer::CompareTrees],
        _ if frame.do_roots_differ() => vec![Offer::CompareTrees, lose_write],
        Some(exchange) if exchange.has_repaired => vec![lose_write, Offer::CompareTrees],
        _ => {
            let mut offers = vec![Offer::LoseWrite, lose_write, Offer::CompareTrees];
            offers.dedup();
            offers
        }
    }
}

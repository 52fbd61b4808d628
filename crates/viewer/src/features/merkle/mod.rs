//! The Merkle trees view: an anti-entropy exchange that repairs a key, or the current trees of two replicas.
//!
//! An *exchange* is one round of anti-entropy, in which two replicas compare their Merkle trees. They have one pair of
//! trees for each range of the ring that they share. Levels count from 0 at the root. The playback can *follow*
//! an exchange, which keeps that exchange in the view while it runs.

mod caption;
mod lost_write;

pub use crate::message::MerkleMessage;

use std::rc::Rc;

use ringside_lab::frame::KeyFrame;
use ringside_lab::merkle;
use ringside_lab::merkle::current_merkle_trees;
use ringside_lab::merkle::exchanges;
use ringside_lab::merkle::repairing_exchange;
use ringside_lab::merkle::{ExchangeFrame, ExchangeSummary, TreeNode};
use ringside_lab::story::Trigger;
use ringside_lab::timeline::Landmark;
use ringside_lab::{ClientId, Duration, Instant, Lab, NodeId, RequestId};

use crate::features::{Feature, Snapshot, ViewFrame};
use crate::session::{Arrival, Change, Goal, Session};
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::state::view::ViewKind;

/// How far ahead to search for the next step of an exchange, in virtual time.
const SEARCH_AHEAD: Duration = Duration::from_ms(10_000);
/// After a repair, the new hashes are animated level by level from the leaf up to the root. This is the real time that
/// the animation takes, in milliseconds.
const REPAIR_ANIMATION_MS: f64 = 1_600.0;

/// The data that the Merkle trees view draws.
#[derive(Clone, Debug, PartialEq)]
pub struct MerkleFrame {
    /// The exchange or the current trees, or `None` if no two nodes hold the same keys.
    pub exchange_frame: Option<ExchangeFrame>,
    /// Whether the picture highlights the hashes that differ. In an exchange, it does so once the root hashes have
    /// arrived.
    pub is_compared: bool,
    /// The deepest level that is shown.
    pub deepest_level: u8,
    /// The level up to which the animation of a repair has updated the hashes, or `None` before a repair. From this
    /// level down to the leaves, the trees show their current hashes instead of the hashes that were compared.
    pub updated_level: Option<u8>,
    /// The selected key.
    pub selected_key: Option<String>,
    /// The exchange that the user has chosen in the details panel.
    pub chosen_exchange: Option<RequestId>,
    /// The latest exchanges, newest first.
    pub recent_exchanges: Vec<ExchangeSummary>,
}

impl MerkleFrame {
    /// Returns the hashes to show for a tree node, one for each of the two replicas.
    pub fn hashes(&self, node: &TreeNode) -> [u64; 2] {
        if self.updated_level.is_some_and(|level| node.level >= level) {
            node.hashes_now
        } else {
            node.hashes
        }
    }

    /// Whether the two root hashes in the picture differ.
    pub fn do_roots_differ(&self) -> bool {
        let root = self
            .exchange_frame
            .iter()
            .flat_map(|exchange_frame| &exchange_frame.trees)
            .find_map(|trees| trees.nodes.first());
        root.map(|root| self.hashes(root)).is_some_and(|[one, other]| one != other)
    }
}

/// The feature that builds the Merkle trees view.
#[derive(Debug, Default)]
pub struct Merkle {
    chosen_exchange: Option<RequestId>,
    chosen_range_index: Option<usize>,
    /// The exchange that was most recently drawn while it had not yet repaired anything, and the real time of that
    /// drawing, in milliseconds. The repair animation starts at that time.
    last_drawn_before_repair: Option<(RequestId, f64)>,
}

impl Merkle {
    /// Chooses the trees to show, from the first of these sources that exists:
    ///
    /// 1. the exchange that the user, the story (a narrated run) or the playback has picked
    /// 2. an exchange that is repairing the selected key's range
    /// 3. the last repair, if it was about that range and no action of the user has followed it
    /// 4. the current state of two replicas
    fn choose_trees(
        &self,
        session: &Session,
        snapshot: &Snapshot,
        recent_exchanges: &[ExchangeSummary],
    ) -> Option<ExchangeFrame> {
        let lab = session.lab();
        let key = snapshot.frame.key.as_ref();
        let is_recent =
            |exchange: &RequestId| recent_exchanges.iter().any(|summary| summary.id == *exchange);
        let story_exchange = exchanges_of_story(session).find(is_recent);
        let key_range = |shown: &ExchangeFrame| {
            shown
                .ranges
                .iter()
                .position(|range| key.is_some_and(|key| range.contains(key.position)))
        };
        let differs_in_key_range = |shown: &ExchangeFrame| {
            key_range(shown).filter(|index| shown.ranges[*index].roots_differ == Some(true))
        };
        if let Some(exchange) = self.chosen_exchange.filter(is_recent).or(story_exchange) {
            let range = self
                .chosen_range_index
                .or_else(|| differs_in_key_range(&exchange_trees(lab, exchange, None)?));
            return exchange_trees(lab, exchange, range);
        }
        // If the key's replicas disagree, show their current trees instead of a past repair. That applies only while no
        // client is active, because otherwise the disagreement may just be a write in flight.
        let are_clients_idle = !lab.workload().on
            && lab.in_flight().all(|message| !ClientId::of(message.request).is_user());
        let has_lasting_difference = are_clients_idle && key.is_some_and(|key| !key.agreed);
        let is_replica = |node: &NodeId| {
            key.iter().flat_map(|key| &key.replicas).any(|replica| replica.node == *node)
        };
        let is_current = |summary: &&ExchangeSummary| {
            let precedes_action =
                summary.ended.is_some_and(|(at, _)| Some(at) < snapshot.action_at);
            !precedes_action && summary.ends.iter().all(is_replica)
        };
        let last_repair = || {
            let summary = recent_exchanges
                .iter()
                .find(|summary| summary.has_repaired && !has_lasting_difference)
                .filter(is_current)?;
            exchange_trees(lab, summary.id, None)
                .filter(|shown| differs_in_key_range(shown).is_some())
        };
        let running = session
            .followed_exchange()
            .filter(is_recent)
            .or_else(|| repairing_exchange(lab, &session.selection.key));
        let shown = running
            .and_then(|exchange| exchange_trees(lab, exchange, None))
            .filter(|shown| key_range(shown).is_some())
            .or_else(last_repair)
            .or_else(|| current_trees(lab, key, None))?;
        let range = self.chosen_range_index.or(key_range(&shown));
        match &shown.summary {
            _ if shown.trees.as_ref().map(|trees| trees.index) == range => Some(shown),
            Some(summary) => exchange_trees(lab, summary.id, range),
            None => current_trees(lab, key, range),
        }
    }

    /// Advances the animation of a repair, and returns the value for `MerkleFrame::updated_level`. While the run is
    /// paused, or if the view did not show the exchange before its repair, the animation is already complete.
    fn advance_repair_animation(
        &mut self,
        session: &Session,
        exchange_frame: &ExchangeFrame,
    ) -> Option<u8> {
        let summary = exchange_frame.summary.as_ref()?;
        if !summary.has_repaired {
            self.last_drawn_before_repair = Some((summary.id, session.now_ms()));
            return None;
        }
        let animation_start = self
            .last_drawn_before_repair
            .filter(|(exchange, _)| *exchange == summary.id && session.is_playing());
        let progress = animation_start
            .map_or(1.0, |(_, at_ms)| (session.now_ms() - at_ms) / REPAIR_ANIMATION_MS);
        Some(
            exchange_frame.depth.saturating_sub((progress * f64::from(exchange_frame.depth)) as u8),
        )
    }
}

impl Feature for Merkle {
    type Message = MerkleMessage;

    fn handle(&mut self, session: &mut Session, message: MerkleMessage) {
        session.complete_seek();
        let (exchange, goal) = match message {
            MerkleMessage::ChooseExchange(exchange) => {
                self.chosen_range_index = None;
                return self.chosen_exchange = exchange;
            }
            MerkleMessage::ChooseRange(range) => return self.chosen_range_index = Some(range),
            MerkleMessage::LoseWrite => return lost_write::lose_write(session),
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
        let after_seek = Arrival::DoNothing;
        session.seek_for_user(goal, after_seek);
        session.complete_seek();
        session.follow_exchange(exchange);
        session.set_playing(matches!(message, MerkleMessage::WatchAgain(..)));
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        if change != Change::Seek {
            *self = Self::default();
        }
    }

    fn update(&mut self, session: &mut Session) {
        if !session.shows_details() {
            self.chosen_exchange = None;
            self.chosen_range_index = None;
        }
        // Stop following an exchange that has ended. The exception is when this view is open and the speed is
        // automatic: the playback then shows the exchange's result first, and stops following it afterwards.
        let is_open_at_automatic_speed =
            session.layout.view == ViewKind::Merkle && session.speed.is_automatic;
        let is_over = session
            .followed_exchange()
            .is_some_and(|exchange| !session.lab().is_under_way(exchange));
        if is_over && !is_open_at_automatic_speed && session.is_playing() {
            session.unfollow_exchange();
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.view != ViewKind::Merkle {
            return;
        }
        let recent_exchanges = exchanges(session.lab());
        let key = snapshot.frame.key.as_ref();
        let anti_entropy = snapshot.frame.settings.anti_entropy;
        let shown_frame = self.choose_trees(session, snapshot, &recent_exchanges);
        let summary =
            shown_frame.as_ref().and_then(|exchange_frame| exchange_frame.summary.as_ref());
        let is_news = |at: &mut Instant| {
            summary.is_some_and(|summary| summary.began_at >= *at || self.chosen_exchange.is_some())
        };
        snapshot.action_at.take_if(is_news);
        let is_compared = shown_frame
            .iter()
            .flat_map(|exchange_frame| &exchange_frame.ranges)
            .any(|range| range.roots_differ.is_some());
        let frame = MerkleFrame {
            is_compared,
            // If anti-entropy is on but no exchange is shown yet, show only the roots. Otherwise show all levels.
            deepest_level: if summary.is_none() && anti_entropy.on { 0 } else { u8::MAX },
            updated_level: shown_frame
                .as_ref()
                .and_then(|exchange_frame| self.advance_repair_animation(session, exchange_frame)),
            selected_key: key.map(|key| key.key.clone()),
            chosen_exchange: self.chosen_exchange,
            exchange_frame: shown_frame,
            recent_exchanges,
        };
        snapshot.caption = caption::caption(&frame, session.lab());
        snapshot.add_offers(session, offers(&frame, session.lab()));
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

/// Returns the trees of an exchange. Until the exchange's root hashes have arrived, each tree consists only of its
/// current root.
fn exchange_trees(
    lab: &Lab,
    exchange: RequestId,
    range_index: Option<usize>,
) -> Option<ExchangeFrame> {
    let mut exchange_frame = merkle::exchange(lab, exchange, range_index)?;
    if exchange_frame.trees.as_ref().is_none_or(|trees| trees.nodes.is_empty()) {
        // `ends` holds the two replicas of the exchange.
        exchange_frame.trees = current_merkle_trees(lab, exchange_frame.ends, range_index)
            .and_then(|current| current.trees);
        if let Some(trees) = &mut exchange_frame.trees {
            trees.other_nodes.extend(trees.nodes.drain(1..));
        }
    }
    Some(exchange_frame)
}

/// Returns the current trees of two replicas of a key, preferring two replicas that disagree on the key.
fn current_trees(
    lab: &Lab,
    key: Option<&KeyFrame>,
    range_index: Option<usize>,
) -> Option<ExchangeFrame> {
    let replica_pair = if let Some(key) = key {
        key.pair_to_compare()?
    } else {
        // No key is selected, so take the first two replicas of position 0 on the ring.
        let cluster = lab.cluster();
        *cluster.ring().preference_list(0, cluster.quorum().n()).first_chunk()?
    };
    current_merkle_trees(lab, replica_pair, range_index)
}

fn end_that_is_down(exchange: &ExchangeFrame, lab: &Lab) -> Option<NodeId> {
    exchange.ends.into_iter().find(|end| lab.cluster().node(*end).is_some_and(|view| !view.up))
}

/// Lists the actions that the caption suggests. It suggests none while an exchange is running or about to repair a
/// difference.
fn offers(frame: &MerkleFrame, lab: &Lab) -> Vec<Offer> {
    let Some(exchange_frame) = &frame.exchange_frame else { return Vec::new() };
    let is_anti_entropy_on = Mechanism::AntiEntropy.is_on(lab.cluster().settings());
    let lose_write =
        if lost_write::lacks_keys(lab) { Offer::AddKeysAndLoseWrite } else { Offer::LoseWrite };
    match &exchange_frame.summary {
        Some(summary) if lab.is_under_way(summary.id) => Vec::new(),
        _ if !lab.cluster().cuts().is_empty() => vec![Offer::Heal],
        None if let Some(node) = end_that_is_down(exchange_frame, lab) => {
            vec![Offer::Restart(node)]
        }
        None if frame.do_roots_differ() && is_anti_entropy_on => Vec::new(),
        None if frame.do_roots_differ() => {
            vec![Offer::SwitchOn(Mechanism::AntiEntropy), lose_write]
        }
        _ => vec![lose_write],
    }
}

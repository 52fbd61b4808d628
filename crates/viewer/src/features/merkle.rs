//! The Merkle lens: the exchanges of anti-entropy.

use std::rc::Rc;

use ringside_lab::copies::Sentence;
use ringside_lab::frame::KeyFrame;
use ringside_lab::merkle::{ExchangeFrame, ExchangeLine};
use ringside_lab::settings::AntiEntropy;
use ringside_lab::timeline::Landmark;
use ringside_lab::{Command, Duration, Focus, Instant, Lab, NodeId, RequestId};
use ringside_language::{count, text};

use crate::session::{Arrival, Goal};
use crate::state::lens::Lens;
use crate::{Change, Feature, LensFrame, Message, Session, Snapshot};

/// The least virtual time that is searched for the next exchange.
const AHEAD_AT_LEAST: Duration = Duration::from_ms(10_000);

/// The number of the latest exchanges between its replicas that are searched for the selected key.
const SEARCHED: usize = 3;

/// The exchange whose trees are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Watched {
    /// The newest exchange that found the selected key to differ. Before that, the trees of two replicas that differ in
    /// the key, or else the newest exchange.
    #[default]
    Key,
    /// The newest exchange.
    Newest,
    /// The newest exchange that found a difference.
    NewestTelling,
    /// One exchange.
    Exchange(RequestId),
    /// The trees of two nodes as they are now.
    Standing([NodeId; 2]),
}

/// The settings of the Merkle lens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MerkleState {
    /// The exchange whose trees are shown.
    pub watched: Watched,
    /// The range whose trees are shown, or `None` for the first that differs.
    pub range: Option<usize>,
}

/// An action in the Merkle lens.
#[derive(Clone, Copy, Debug)]
pub enum MerkleMessage {
    /// Shows other trees.
    Watch(Watched),
    /// Shows another range.
    SetRange(Option<usize>),
    /// Runs until the next exchange begins, and shows it.
    ToNextExchange,
    /// Runs until the next step of this exchange, and shows it.
    ToNextStep(RequestId),
    /// Seeks to the moment at which this exchange began, and shows it.
    ToBeginning(RequestId, Instant),
}

/// The frame of the Merkle lens.
#[derive(Clone, Debug, PartialEq)]
pub struct MerkleFrame {
    /// The settings of anti-entropy.
    pub settings: AntiEntropy,
    /// The latest exchanges, newest first.
    pub lines: Vec<ExchangeLine>,
    /// The exchange that is shown, if there is one.
    pub shown: Option<ExchangeFrame>,
    /// The nodes that are up.
    pub running: Vec<NodeId>,
    /// The current moment.
    pub now: Instant,
}

/// The feature of the Merkle lens.
#[derive(Debug, Default)]
pub struct Merkle {
    state: MerkleState,
}

impl Merkle {
    fn watch(&mut self, watched: Watched) {
        self.state = MerkleState { watched, range: None };
    }

    fn frame(&self, lab: &Lab, key: Option<&str>) -> MerkleFrame {
        let lines = lab.exchanges();
        let range = self.state.range;
        let trees_of = |line: &ExchangeLine| lab.exchange(line.exchange, range);
        let shown = match self.state.watched {
            Watched::Key => trees_of_key(lab, key, range, &lines),
            Watched::Newest => newest_trees(lab, key_frame(lab, key).as_ref(), range, &lines),
            Watched::NewestTelling => {
                lines.iter().find(|line| line.differing > 0).and_then(trees_of)
            }
            Watched::Exchange(exchange) => lab.exchange(exchange, range),
            Watched::Standing(ends) => lab.standing_trees(ends, range),
        };
        MerkleFrame {
            settings: lab.cluster().settings().anti_entropy,
            lines,
            shown,
            running: lab.cluster().nodes().filter(|node| node.up).map(|node| node.id).collect(),
            now: lab.now(),
        }
    }
}

impl Feature for Merkle {
    fn handle(&mut self, session: &mut Session, message: Message) {
        let Message::Merkle(message) = message else {
            unreachable!("the viewer routes each message to its feature");
        };
        session.complete_seek();
        let now = session.run.timeline.now();
        let (watched, goal) = match message {
            MerkleMessage::Watch(watched) => return self.watch(watched),
            MerkleMessage::SetRange(range) => {
                self.state.range = range;
                return;
            }
            MerkleMessage::ToNextExchange => {
                let period = session.lab().cluster().settings().anti_entropy.period;
                let ahead = Duration::from_us(2 * period.as_us()).max(AHEAD_AT_LEAST);
                let until = session.run.timeline.furthest().max(now + ahead);
                (Watched::Newest, Goal::Ahead(Landmark::Exchange, until))
            }
            MerkleMessage::ToNextStep(exchange) => {
                let goal = Goal::Ahead(Landmark::ExchangeStep(exchange), now + AHEAD_AT_LEAST);
                (Watched::Exchange(exchange), goal)
            }
            MerkleMessage::ToBeginning(exchange, began) => {
                (Watched::Exchange(exchange), Goal::Moment(began))
            }
        };
        self.watch(watched);
        session.seek_for_user(goal, Arrival::Silent);
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        if change == Change::Run {
            // No exchange and no pair of trees outlives its run.
            self.watch(match self.state.watched {
                Watched::Exchange(_) | Watched::Standing(_) => Watched::Key,
                watched => watched,
            });
        }
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        if session.layout.lens == Lens::Merkle {
            let frame = self.frame(session.lab(), session.selection.shown_key());
            snapshot.lens_sentence = Some(sentence(frame.shown.as_ref()));
            snapshot.lens = LensFrame::Merkle(self.state, Rc::new(frame));
        }
    }
}

/// Returns the trees that show how a key is repaired: the exchange between two replicas that differ in it, their trees
/// before that exchange, and afterwards the exchange that found the difference.
fn trees_of_key(
    lab: &Lab,
    key: Option<&str>,
    range: Option<usize>,
    lines: &[ExchangeLine],
) -> Option<ExchangeFrame> {
    let key = key_frame(lab, key);
    let held = |node: NodeId| key.as_ref()?.replicas.iter().find(|replica| replica.node == node);
    let trees_of = |line: &ExchangeLine| lab.exchange(line.exchange, range);
    let between_replicas =
        lines.iter().filter_map(|line| Some((line, held(line.ends[0])?, held(line.ends[1])?)));
    let of_key = if key.as_ref().is_some_and(|key| !key.agreed) {
        let mut differing =
            between_replicas.filter(|(_, one, other)| one.versions != other.versions);
        let running = differing.rfind(|(line, ..)| line.ended.is_none());
        running
            .and_then(|(line, ..)| trees_of(line))
            .or_else(|| first_trees(lab, key.as_ref()?, range))
    } else {
        let telling = between_replicas.filter(|(line, ..)| line.differing > 0).take(SEARCHED);
        let has_key = |shown: &ExchangeFrame| {
            shown
                .keys
                .iter()
                .any(|differing| key.as_ref().is_some_and(|key| key.key == differing.key))
        };
        telling.filter_map(|(line, ..)| trees_of(line)).find(has_key)
    };
    of_key.or_else(|| newest_trees(lab, key.as_ref(), range, lines))
}

fn key_frame(lab: &Lab, key: Option<&str>) -> Option<KeyFrame> {
    lab.frame(&Focus { key: key.map(str::to_owned), operation: None }).key
}

/// Returns the trees of the newest exchange, or before any exchange those of two replicas of a key.
fn newest_trees(
    lab: &Lab,
    key: Option<&KeyFrame>,
    range: Option<usize>,
    lines: &[ExchangeLine],
) -> Option<ExchangeFrame> {
    match lines.first() {
        Some(line) => lab.exchange(line.exchange, range),
        None => first_trees(lab, key?, range),
    }
}

/// Returns the trees of two replicas of a key as they stand now: of two that differ, if there are such.
fn first_trees(lab: &Lab, key: &KeyFrame, range: Option<usize>) -> Option<ExchangeFrame> {
    let (first, others) = key.replicas.split_first()?;
    let other =
        others.iter().find(|replica| replica.versions != first.versions).or(others.first())?;
    let trees = |lab: &Lab| lab.standing_trees([first.node, other.node], range);
    let mut settings = lab.cluster().settings().clone();
    if settings.anti_entropy.on {
        return trees(lab);
    }
    // Nodes keep trees only for anti-entropy, so a copy of the run switches it on.
    settings.anti_entropy.on = true;
    let mut copy = lab.clone();
    copy.command(Command::Settings(Box::new(settings))).ok()?;
    trees(&copy)
}

fn sentence(shown: Option<&ExchangeFrame>) -> Sentence {
    let detail = text!("Where two hashes are equal, nobody looks further.");
    let Some(shown) = shown else {
        return Sentence::new(
            text!("Two replicas can find what differs by comparing hashes."),
            detail,
        );
    };
    let [a, b] = shown.ends;
    let is_repaired = shown.keys.iter().all(|key| !key.brought.is_empty());
    let point = match shown.keys.len() as u64 {
        0 => text!("{a} and {b}: no key is known to differ."),
        keys if is_repaired => count!(
            keys,
            "{a} and {b}: # key differed, and is repaired.",
            "{a} and {b}: # keys differed, and are repaired."
        ),
        keys => count!(keys, "{a} and {b}: # key differs.", "{a} and {b}: # keys differ."),
    };
    if shown.bytes.moved > shown.bytes.full {
        let detail = text!("Trees save bytes only with many keys, of which few differ.");
        return Sentence::new(point, detail);
    }
    Sentence::new(point, detail)
}

//! Where things are on the ring: the nodes, their tokens and sides, and the walk from a key to its replicas.
//!
//! A position is a *turn*: a fraction of the full circle, clockwise from the top.

use ringside_sorted::sort_by_key;
use ringside_store::{Key, NodeId, Position, Token};

use crate::format::Person;
use crate::frame::{FULL_TURN, Frame, NodeGroup};
use crate::lab::Lab;

/// The maximum number of tokens that are listed. More could not be told apart in a picture.
const MAX_LISTED_TOKENS: usize = 1_024;

/// The members of the cluster in the order of the picture, and the sides of a partition.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Topology {
    /// The members, clockwise: by token if they stand at their tokens, and otherwise by group and number.
    pub members: Vec<Member>,
    /// The tokens, clockwise. The list is empty if there are too many to draw.
    pub tokens: Vec<RingToken>,
    /// The sides of a partition, largest first. The list is empty without a partition.
    pub sides: Vec<Side>,
}

/// A member of the cluster.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Member {
    /// The node.
    pub node: NodeId,
    /// The turn of the node's token, or `None` if the cluster has virtual nodes.
    pub turn: Option<f64>,
    /// The index of the node's side, which is zero without a partition.
    pub side: usize,
    /// The data centre, or else the zone, whose nodes stand together. It is `None` if nodes stand at their tokens.
    pub group: Option<NodeGroup>,
}

/// A token on the ring.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RingToken {
    /// The token's position.
    pub turn: f64,
    /// The token's node.
    pub node: NodeId,
}

/// One side of a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Side {
    /// The nodes, by number.
    pub nodes: Vec<NodeId>,
    /// The person who makes the requests on this side, if any.
    pub person: Option<Person>,
}

/// A token that the walk from a key passes (Dynamo, section 4.3).
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WalkStep {
    /// The token. Its turn is not below that of the key, so it may exceed 1.
    pub token: RingToken,
    /// What the walk finds there.
    pub kind: WalkStepKind,
}

/// What the walk finds at a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WalkStepKind {
    /// The next replica.
    Replica,
    /// A node that takes the place of a replica.
    Fallback,
    /// A node that the walk already has, or does not want.
    Skipped,
}

impl From<&Token> for RingToken {
    fn from(token: &Token) -> Self {
        Self { turn: token.position as f64 / FULL_TURN, node: token.node }
    }
}

impl Topology {
    /// Returns the topology of the run. `frame` must be a snapshot of its current moment.
    pub fn of(lab: &Lab, frame: &Frame) -> Self {
        let tokens = lab.tokens();
        let has_virtual_nodes = tokens.len() > lab.cluster().ring().nodes().len()
            || lab.scenario().cluster.partitions.is_some();
        let sides = lab.sides();
        let member = |node: NodeId| Member {
            node,
            turn: (!has_virtual_nodes).then(|| first_token(lab, node).turn),
            side: sides.iter().position(|side| side.contains(&node)).unwrap_or_default(),
            group: frame.nodes[node.index()].groups.first().copied().filter(|_| has_virtual_nodes),
        };
        let mut members: Vec<Member> = lab.members().into_iter().map(member).collect();
        // Positive numbers have the same order as their bits.
        sort_by_key(&mut members, |member| {
            (member.group, member.turn.map(f64::to_bits), member.node)
        });
        let listed_tokens = if tokens.len() <= MAX_LISTED_TOKENS { tokens } else { &[] };
        let side = |(index, nodes): (usize, &Vec<NodeId>)| Side {
            person: person_on_side(lab, index, nodes[0]),
            nodes: nodes.clone(),
        };
        Self {
            members,
            tokens: listed_tokens.iter().map(RingToken::from).collect(),
            sides: sides.iter().enumerate().map(side).collect(),
        }
    }

    /// Returns the index of a node's side, or `None` if the node is no member.
    pub fn side_of(&self, node: NodeId) -> Option<usize> {
        self.members.iter().find(|member| member.node == node).map(|member| member.side)
    }
}

/// Returns a node's first token. A node that joins is not in the ring yet, but its token is already decided.
fn first_token(lab: &Lab, node: NodeId) -> RingToken {
    match lab.tokens().iter().find(|token| token.node == node) {
        Some(token) => token.into(),
        None => (&lab.cluster().partitioning().ring([node]).tokens()[0]).into(),
    }
}

/// Returns the person on the side that has this index and contains `node`. A scenario that names its people also
/// decides which nodes they reach.
fn person_on_side(lab: &Lab, index: usize, node: NodeId) -> Option<Person> {
    let named_count = lab.scenario().names.people.len();
    if named_count == 0 {
        return Person::PLAYED.get(index).copied();
    }
    let cuts = lab.cluster().cuts();
    (0..named_count).map(Person::on_side).find(|person| {
        let is_on_a_side = cuts.iter().any(|(from, _)| *from == person.node());
        is_on_a_side && !cuts.contains(&(person.node(), node))
    })
}

/// Lists the tokens from a key to its last replica, and on to the last of `fallbacks`.
pub(super) fn walk(lab: &Lab, key: &Key, fallbacks: &[NodeId]) -> Vec<WalkStep> {
    let position: Position = key.position();
    let replicas = lab.cluster().preference_list(key);
    let mut missing = replicas.to_vec();
    missing.extend(fallbacks.iter().filter(|node| lab.cluster().ring().nodes().contains(node)));
    let tokens = lab.tokens();
    let (before, after) =
        tokens.split_at(tokens.partition_point(|token| token.position < position));
    let mut steps = Vec::new();
    for token in after.iter().chain(before) {
        if missing.is_empty() {
            break;
        }
        let kind = match (missing.contains(&token.node), replicas.contains(&token.node)) {
            (true, true) => WalkStepKind::Replica,
            (true, false) => WalkStepKind::Fallback,
            (false, _) => WalkStepKind::Skipped,
        };
        missing.retain(|node| *node != token.node);
        let turn = (position as f64 + token.position.wrapping_sub(position) as f64) / FULL_TURN;
        steps.push(WalkStep { token: RingToken { turn, node: token.node }, kind });
    }
    steps
}

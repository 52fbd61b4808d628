//! The ring of a typed example: the positions of its nodes and keys.
//!
//! The user types *numbers*, such as the -7 in `A at -7`, and the scenario has *positions* from 0. A *ring token* is a
//! node's entry on the ring. The type `Token` is unrelated: it is a word of a line.

use std::collections::BTreeSet;

use ringside_lab::scenario::{DeclaredKey, MAX_TOKENS, PlacedTokens};
use ringside_language::text;
use ringside_sorted::sort_by_key;
use ringside_store::NodeId;

use super::cast::Cast;
use super::cursor::RingNumber;
use super::error::ExampleError;
use super::line::{Line, Token};
use super::statement::{NewNode, ParsedLine, Statement};

/// The distance between neighbouring ring tokens if the example does not give their positions.
const NODE_SPACING: u32 = 100;
/// The largest ring that an example may declare with a line such as `ring 64`.
const MAX_RING_SIZE: u32 = 1_000_000_000;
const NODES_SAMPLE: &str = "nodes A at 8, B at 20, C at 32";

/// The way in which the typed numbers become positions.
enum Scale {
    /// A `ring` line gives the size. The numbers begin at 0, or at minus half the size if one is negative.
    Sized { size: u32, lowest: i64 },
    /// Only the order counts. These are all numbers of the example, sorted, and they get even distances.
    Ordered(Vec<i64>),
}

impl Scale {
    fn size(&self) -> u32 {
        match self {
            Self::Sized { size, .. } => *size,
            Self::Ordered(numbers) => numbers.len() as u32 * NODE_SPACING,
        }
    }

    fn position(&self, line: &Line, number: &RingNumber) -> Result<u32, ExampleError> {
        let RingNumber { value, token } = number;
        match *self {
            // The top of the ring lies between the highest number and the lowest.
            Self::Ordered(ref numbers) => {
                let rank = numbers.partition_point(|other| other < value) as u32;
                Ok(rank * NODE_SPACING + NODE_SPACING / 2)
            }
            Self::Sized { size, lowest } => {
                let last = lowest + i64::from(size) - 1;
                if (lowest..=last).contains(value) {
                    return Ok((value - lowest) as u32);
                }
                let wrapped = (value % i64::from(size) - lowest).rem_euclid(size.into()) + lowest;
                let reason = text!("The positions on this ring are {lowest} to {last}.");
                Err(line.error_with_correction(token, reason, &wrapped.to_string()))
            }
        }
    }
}

/// The ring tokens of the nodes.
pub(super) struct RingLayout {
    pub(super) ring_tokens: PlacedTokens,
    /// The scale of the typed numbers, or `None` if the nodes have none and are evenly spaced, in order.
    scale: Option<Scale>,
}

/// Lists the nodes that the `nodes` and `join` lines name.
fn new_nodes(lines: &[ParsedLine]) -> impl Iterator<Item = (&Line, &NewNode)> {
    lines.iter().flat_map(|ParsedLine { line, statement, .. }| {
        let nodes = match statement {
            Statement::Nodes(nodes) => nodes.as_slice(),
            Statement::Join(node) => std::slice::from_ref(node),
            _ => &[],
        };
        nodes.iter().map(move |node| (line, node))
    })
}

/// Whether the example gives the positions of its nodes.
pub(super) fn has_typed_positions(lines: &[ParsedLine]) -> bool {
    new_nodes(lines).any(|(_, node)| !node.positions.is_empty())
}

/// Returns the line `nodes 12 at 12, 40 at 40` for nodes whose names look like positions: they are numbers, and do not
/// merely count the nodes.
pub(super) fn placing_line(names: &[String]) -> Option<String> {
    let numbers: Vec<usize> = names.iter().map(|name| name.parse().ok()).collect::<Option<_>>()?;
    let placed: Vec<String> = names.iter().map(|name| format!("{name} at {name}")).collect();
    let are_positions = numbers.iter().any(|number| *number > names.len());
    are_positions.then(|| format!("nodes {}", placed.join(", ")))
}

/// Lists the numbers of all nodes and keys.
fn typed_numbers(lines: &[ParsedLine]) -> impl Iterator<Item = (&Line, &RingNumber)> {
    let of_nodes = new_nodes(lines)
        .flat_map(|(line, node)| node.positions.iter().map(move |number| (line, number)));
    of_nodes.chain(lines.iter().filter_map(|parsed| match &parsed.statement {
        Statement::KeyAtPosition { position, .. } => Some((&parsed.line, position)),
        _ => None,
    }))
}

/// Returns the scale of an example, or `None` if it has neither a `ring` line nor a node with a position.
fn find_scale(lines: &[ParsedLine]) -> Result<Option<Scale>, ExampleError> {
    let numbers: BTreeSet<i64> = typed_numbers(lines).map(|(_, number)| number.value).collect();
    for parsed in lines {
        let Statement::Ring(size) = &parsed.statement else { continue };
        if !(1..=MAX_RING_SIZE).contains(&size.value) {
            let reason = text!(
                "A ring has 1 to {MAX_RING_SIZE} positions. Without this line, positions can be larger, and only their order counts."
            );
            return Err(parsed.line.error_with_correction(&size.token, reason, "64"));
        }
        let is_signed = numbers.first().is_some_and(|lowest| *lowest < 0);
        let lowest = if is_signed { -i64::from(size.value / 2) } else { 0 };
        return Ok(Some(Scale::Sized { size: size.value, lowest }));
    }
    Ok(has_typed_positions(lines).then(|| Scale::Ordered(numbers.into_iter().collect())))
}

impl RingLayout {
    pub(super) fn from_lines(lines: &[ParsedLine], cast: &Cast) -> Result<Self, ExampleError> {
        let Some(scale) = find_scale(lines)? else { return Ok(Self::evenly_spaced(cast)) };
        let missing_reason = text!("On a ring with positions, every node needs its position.");
        let mut ring_tokens = PlacedTokens { ring: scale.size(), ..PlacedTokens::default() };
        let mut taken = BTreeSet::new();
        for (line, node) in new_nodes(lines) {
            if let Some(surplus) = node.positions.get(usize::from(MAX_TOKENS)) {
                let reason = text!("A node can have up to {MAX_TOKENS} tokens.");
                return Err(line.error(&surplus.token, reason, NODES_SAMPLE));
            }
            let mut positions = Vec::new();
            for number in &node.positions {
                let position = scale.position(line, number)?;
                if !taken.insert(position) {
                    let next = number.value.saturating_add(1).to_string();
                    let reason = text!("Another token has this position.");
                    return Err(line.error_with_correction(&number.token, reason, &next));
                }
                positions.push(position);
            }
            let Some((first, further)) = positions.split_first() else {
                return Err(line.error(&node.name, missing_reason, NODES_SAMPLE));
            };
            ring_tokens.at.push(*first);
            ring_tokens.also_at.push(further.to_vec());
        }
        let needs_positions = |parsed: &&ParsedLine| {
            matches!(parsed.statement, Statement::Ring(_) | Statement::Join(_))
        };
        if ring_tokens.at.len() < cast.names.nodes.len()
            && let Some(parsed) = lines.iter().find(needs_positions)
        {
            return Err(parsed.error(missing_reason, NODES_SAMPLE));
        }
        if ring_tokens.also_at.iter().all(Vec::is_empty) {
            ring_tokens.also_at.clear();
        }
        if !matches!(scale, Scale::Sized { lowest: 0, .. }) {
            let mut numbers = BTreeSet::new();
            for (line, number) in typed_numbers(lines) {
                numbers.insert((scale.position(line, number)?, number.value));
            }
            ring_tokens.numbers = numbers.into_iter().collect();
        }
        Ok(Self { ring_tokens, scale: Some(scale) })
    }

    /// Spaces the initial nodes evenly. Each node that joins later is placed in the middle of the longest arc. If
    /// several arcs are equally long, the last one clockwise from position 0 is split.
    fn evenly_spaced(cast: &Cast) -> Self {
        let ring_size = NODE_SPACING * u32::from(cast.initial_node_count);
        let mut positions: Vec<u32> = (0..ring_size).step_by(NODE_SPACING as usize).collect();
        while positions.len() < cast.names.nodes.len() {
            // Compare the arcs by length, and then by where they end. An arc that ends at position 0 must count as the
            // last one clockwise. So compare `end - 1` modulo the ring's size, which maps 0 to the highest position.
            let arcs = positions.iter().map(|end| {
                (arc_before(&positions, ring_size, *end), (end + ring_size - 1) % ring_size, *end)
            });
            let (length, _, end) = arcs.max().unwrap_or_default();
            positions.push((end + ring_size - length / 2) % ring_size);
        }
        let ring_tokens =
            PlacedTokens { ring: ring_size, at: positions, ..PlacedTokens::default() };
        Self { ring_tokens, scale: None }
    }

    /// Places a key on the ring, as a line such as `x at 14` or `x on B C D` asks.
    pub(super) fn place_key(
        &self,
        parsed: &ParsedLine,
        key: &Token,
        cast: &Cast,
        n: u16,
    ) -> Result<DeclaredKey, ExampleError> {
        let line = &parsed.line;
        let declared = DeclaredKey { key: cast.key_spelling(key), ..DeclaredKey::default() };
        let replica_names = match (&parsed.statement, &self.scale) {
            (Statement::KeyOnNodes { nodes, .. }, _) => nodes,
            (Statement::KeyAtPosition { position, .. }, Some(scale)) => {
                return Ok(DeclaredKey { at: Some(scale.position(line, position)?), ..declared });
            }
            _ => {
                let reason = text!("A key can have a position only if the nodes have positions.");
                let initial_nodes = &cast.names.nodes[..cast.initial_node_count.into()];
                let sample = placing_line(initial_nodes);
                return Err(parsed.error(reason, sample.as_deref().unwrap_or(NODES_SAMPLE)));
            }
        };
        let replicas = named_replicas(line, replica_names, cast)?;
        if replicas.len() != usize::from(n) {
            return Err(parsed.error(
                text!("N is {n}, so a key needs that many replicas."),
                format!("N={}", replicas.len()),
            ));
        }
        match self.position_for(&replicas, cast) {
            Ok(position) => Ok(DeclaredKey { at: Some(position), ..declared }),
            // The scenario gives each replica in the field `on` an extra ring token, right after the key.
            Err(_) if self.scale.is_none() => Ok(DeclaredKey { on: replicas, ..declared }),
            Err(neighbours) => {
                let names: Vec<String> =
                    neighbours.iter().map(|node| cast.names.of(*node)).collect();
                let reason = text!("The replicas of a key are neighbours on the ring.");
                Err(line.error(&replica_names[0], reason, format!("x on {}", names.join(" "))))
            }
        }
    }

    /// Finds a position from which the walk meets `replicas` in order. If there is none, returns the nodes that a walk
    /// from the first replica does meet.
    fn position_for(&self, replicas: &[NodeId], cast: &Cast) -> Result<u32, Vec<NodeId>> {
        let PlacedTokens { ring: ring_size, at, also_at, .. } = &self.ring_tokens;
        let mut tokens: Vec<(u32, NodeId)> = Vec::new();
        for node in (0..cast.initial_node_count).map(NodeId) {
            let further = also_at.get(node.index()).into_iter().flatten();
            tokens.extend(further.chain([&at[node.index()]]).map(|position| (*position, node)));
        }
        sort_by_key(&mut tokens, |token| *token);
        let mut met = Vec::new();
        for start in (0..tokens.len()).filter(|index| tokens[*index].1 == replicas[0]) {
            met.clear();
            for (_, node) in tokens[start..].iter().chain(&tokens[..start]) {
                if met.len() == replicas.len() {
                    break;
                }
                if !met.contains(node) {
                    met.push(*node);
                }
            }
            if met == replicas {
                // Put the key one third of the way back to the preceding token.
                let positions: Vec<u32> = tokens.iter().map(|(position, _)| *position).collect();
                let back = arc_before(&positions, *ring_size, positions[start]) / 3;
                return Ok((positions[start] + ring_size - back) % ring_size);
            }
        }
        Err(met)
    }
}

/// Returns the nodes that a line such as `x on B C D` names.
pub(super) fn named_replicas(
    line: &Line,
    names: &[Token],
    cast: &Cast,
) -> Result<Vec<NodeId>, ExampleError> {
    let mut replicas = Vec::new();
    for name in names {
        let node = cast.node(line, name, cast.initial_node_count.into())?;
        if replicas.contains(&node) {
            let reason = text!("This node appears twice in the line.");
            return Err(line.error_with_sample(name, reason));
        }
        replicas.push(node);
    }
    Ok(replicas)
}

/// Returns the length of the arc that ends at position `end`: the distance from the nearest preceding position in
/// `positions`. If `end` is the only position, the arc is the whole ring.
fn arc_before(positions: &[u32], ring_size: u32, end: u32) -> u32 {
    positions
        .iter()
        .map(|other| (end + ring_size - other - 1) % ring_size + 1)
        .min()
        .unwrap_or(ring_size)
}

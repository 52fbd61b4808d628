//! Sentences about the ring, in the scenario's own numbers: the walk from a key, and what a join or a leave moves.

use ringside_language::{count, text};
use ringside_store::{NodeId, Position, Range, Ring};

use super::{Report, ReportSubject};
use crate::format::{client_text, first_few, percent};
use crate::frame::FULL_TURN;
use crate::lab::Lab;
use crate::scenario::Scenario;
use crate::views::ring::ranges::transfers;

/// The maximum number of ranges, tokens or keys that a sentence lists.
pub(super) const MAX_LISTED: usize = 8;

/// A range of the ring or a key that goes from one node to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Move {
    /// The range, such as `(13, 16]`, or the key.
    pub what: String,
    /// The node that had it, or `None` if the key only gains a replica.
    pub from: Option<NodeId>,
    /// The node that gets it, or `None` if the key only loses a replica.
    pub to: Option<NodeId>,
}

impl Move {
    fn describe(&self) -> String {
        let what = client_text(&self.what);
        match (self.from, self.to) {
            (Some(from), Some(to)) => text!("{what} from {from} to {to}"),
            (Some(from), None) => text!("{what} away from {from}"),
            (None, to) => text!("{what} to {to}", to = first_few(to.as_slice(), 1)),
        }
    }

    /// Lists the first few moves: `x from A to C, y from C to A`.
    pub(super) fn list(moves: &[Self]) -> String {
        first_few(&moves.iter().map(Self::describe).collect::<Vec<_>>(), MAX_LISTED)
    }
}

/// Names a point of the ring by its number, or else by its share of a full turn.
fn point_name(scenario: &Scenario, turn: f64) -> String {
    let number = scenario.placed_tokens().and_then(|tokens| tokens.number_at(turn));
    number.map_or_else(|| percent(turn.rem_euclid(1.0)), |number| number.to_string())
}

fn turn_of(position: Position) -> f64 {
    position as f64 / FULL_TURN
}

fn arc_name(scenario: &Scenario, start: f64, end: f64) -> String {
    format!("({}, {}]", point_name(scenario, start), point_name(scenario, end))
}

/// Whether the scenario's numbers tell the ends of an arc apart. They do not between the tokens that place one key.
fn has_distinct_ends(scenario: &Scenario, start: f64, end: f64) -> bool {
    point_name(scenario, start) != point_name(scenario, end)
}

/// Names a range, unless it is too short to have a name.
fn listed_name(scenario: &Scenario, range: Range) -> Option<String> {
    has_distinct_ends(scenario, turn_of(range.start), turn_of(range.end))
        .then(|| range_name(scenario, range))
}

/// Names a range as an interval that includes only its end: `(13, 16]`.
pub(super) fn range_name(scenario: &Scenario, range: Range) -> String {
    arc_name(scenario, turn_of(range.start), turn_of(range.end))
}

/// Describes the tokens that the walk from a key passes until it has found all replicas.
pub(super) fn describe_walk(lab: &Lab, key: &str) -> String {
    let scenario = lab.scenario();
    let placed_key = lab.key(key);
    let mut missing = lab.cluster().preference_list(&placed_key).to_vec();
    let tokens = lab.tokens();
    let first = tokens.partition_point(|token| token.position < placed_key.position());
    let mut stops = Vec::new();
    for token in tokens[first..].iter().chain(&tokens[..first]) {
        if missing.is_empty() {
            break;
        }
        let node = token.node;
        let at = point_name(scenario, turn_of(token.position));
        stops.push(if missing.contains(&node) {
            text!("{node} at {at}")
        } else {
            text!("{node} at {at} (skipped)")
        });
        missing.retain(|other| *other != node);
    }
    text!(
        "Clockwise from {key} at {at}: {stops}.",
        key = client_text(key),
        at = point_name(scenario, turn_of(placed_key.position())),
        stops = first_few(&stops, MAX_LISTED)
    )
}

/// The rings before and after a node joins or leaves.
pub(super) struct RingChange<'lab> {
    pub(super) lab: &'lab Lab,
    pub(super) node: NodeId,
    pub(super) n: u16,
    pub(super) before: Ring,
    pub(super) after: Ring,
}

impl RingChange<'_> {
    /// Reports the ranges, without any key.
    pub(super) fn report(&self, line: u32) -> Report {
        let scenario = self.lab.scenario();
        let mut transfers = transfers(&self.before, &self.after);
        transfers.retain(|transfer| has_distinct_ends(scenario, transfer.start, transfer.end));
        let ranges = transfers.into_iter().map(|transfer| Move {
            what: arc_name(scenario, transfer.start, transfer.end),
            from: Some(transfer.from),
            to: Some(transfer.to),
        });
        let ranges: Vec<Move> = ranges.collect();
        let mut sentences = vec![count!(
            ranges.len() as u64,
            "One range gets a new owner: {moves}.",
            "# ranges get a new owner: {moves}.",
            moves = Move::list(&ranges)
        )];
        sentences.extend(self.describe_replicated_ranges());
        sentences.extend(self.describe_other_replicas());
        let names: Vec<&str> = ranges.iter().map(|range| range.what.as_str()).collect();
        Report {
            line,
            summary: first_few(&names, 3),
            reason: sentences.join(" "),
            subject: ReportSubject::MemberChange { ranges },
            moved_keys: Vec::new(),
        }
    }

    /// Returns the replica that a key loses and the one that it gains, if its replicas change.
    pub(super) fn move_of(&self, key: &str) -> Option<Move> {
        let position = self.lab.key(key).position();
        let before = self.before.preference_list(position, self.n);
        let after = self.after.preference_list(position, self.n);
        let from = before.iter().copied().find(|node| !after.contains(node));
        let to = after.iter().copied().find(|node| !before.contains(node));
        from.or(to).map(|_| Move { what: key.to_owned(), from, to })
    }

    /// Says which node gives up each range after a join, or takes it over after a leave. Returns `None` if N is 1, because
    /// that node is then the owner.
    fn describe_other_replicas(&self) -> Option<String> {
        let joins = self.after.nodes().contains(&self.node);
        let (with_node, without_node) =
            if joins { (&self.after, &self.before) } else { (&self.before, &self.after) };
        let changes = with_node.arcs(self.n).into_iter().filter_map(|(arc, replicas)| {
            let other_replicas = without_node.preference_list(arc.end, self.n);
            let node = other_replicas.iter().find(|node| !replicas.contains(node))?;
            let range = listed_name(self.lab.scenario(), arc)?;
            Some(if joins {
                text!("{node} gives up {range}")
            } else {
                text!("{node} takes over {range}")
            })
        });
        let changes: Vec<String> = changes.collect();
        (self.n > 1 && !changes.is_empty()).then(|| format!("{}.", first_few(&changes, MAX_LISTED)))
    }

    /// Names all ranges that the node replicates. Returns `None` if N is 1, because it then replicates only what it
    /// owns.
    fn describe_replicated_ranges(&self) -> Option<String> {
        let Self { node, n, .. } = *self;
        if n == 1 {
            return None;
        }
        let joins = self.after.nodes().contains(&node);
        let arcs = if joins { &self.after } else { &self.before }.arcs(n);
        let mut ranges: Vec<Range> = Vec::new();
        // Begin after a gap, so that a range across the top of the ring stays in one piece.
        let gap = arcs.iter().position(|(_, replicas)| !replicas.contains(&node));
        let (end, beginning) = arcs.split_at(gap.unwrap_or_default());
        for (arc, _) in beginning.iter().chain(end).filter(|(_, list)| list.contains(&node)) {
            match ranges.last_mut() {
                Some(last) if last.end == arc.start => last.end = arc.end,
                _ => ranges.push(*arc),
            }
        }
        let names: Vec<String> =
            ranges.iter().filter_map(|range| listed_name(self.lab.scenario(), *range)).collect();
        let ranges = match gap {
            Some(_) => first_few(&names, MAX_LISTED),
            None => text!("the whole ring").to_owned(),
        };
        Some(if joins {
            text!("With N={n}, {node} is a replica of {ranges}.")
        } else {
            text!("With N={n}, {node} was a replica of {ranges}.")
        })
    }
}

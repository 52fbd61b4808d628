//! The cluster that an example begins with: its nodes, its ring, its quorum and its mechanisms.

use ringside_lab::crdt::{DataType, TypeError, Update};
use ringside_lab::format::{Reason, capitalised, shortened};
use ringside_lab::scenario::{DeclaredKey, LatencyModel, PlacedTokens, Tokens};
use ringside_lab::settings::{Holder, Order, ReadRepair};
use ringside_lab::{Duration, NodeId, Operation, Scenario};
use ringside_language::text;

use super::cast::Cast;
use super::cursor::Number;
use super::error::ExampleError;
use super::line::{Line, Token};
use super::statement::{Mechanism, Parsed, Statement};

/// The latency of every message, between nodes or between a person and a node. The value is typical of a local network,
/// so that a clock that is off by a few milliseconds has the effect that a slide expects.
const LATENCY: Duration = Duration::from_us(200);
/// The distance between neighbouring tokens if the example does not give their positions.
const SPACING: u32 = 100;
const MAX_POSITIONS: u32 = 1_000_000_000;

/// The quorum sizes N, R and W.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sizes {
    n: u16,
    /// R and W, if a line has set them. Each defaults to a majority of N.
    chosen: [Option<u16>; 2],
}

impl Sizes {
    /// Returns the sizes that the lines before the first action set.
    pub(super) fn at_start(lines: &[Parsed], cast: &Cast) -> Result<Self, ExampleError> {
        let mut sizes = Self { n: cast.first_nodes.min(3), chosen: [None; 2] };
        let mut last = None;
        for parsed in &lines[..first_action(lines)] {
            if let Statement::Sizes(given) = &parsed.statement {
                sizes.set(&parsed.line, given, cast.first_nodes)?;
                last = Some(parsed);
            }
        }
        last.map_or(Ok(sizes), |parsed| sizes.check(parsed).map(|()| sizes))
    }

    /// Applies the sizes that a line gives, after checking them against the number of nodes.
    pub(super) fn set(
        &mut self,
        line: &Line,
        given: &[Option<Number>; 3],
        nodes: u16,
    ) -> Result<(), ExampleError> {
        for (index, number) in given.iter().enumerate() {
            let Some(Number { value, token }) = number else { continue };
            if !(1..=u32::from(nodes)).contains(value) {
                let nearest = value.clamp(&1, &u32::from(nodes)).to_string();
                return Err(line.correct(
                    token,
                    text!(
                        "N, R and W must be between 1 and the number of nodes, which is {nodes}."
                    ),
                    &nearest,
                ));
            }
            match index {
                0 => self.n = *value as u16,
                _ => self.chosen[index - 1] = Some(*value as u16),
            }
        }
        Ok(())
    }

    /// Checks that R and W are at most N.
    pub(super) fn check(self, parsed: &Parsed) -> Result<(), ExampleError> {
        let [n, r, w] = self.numbers();
        if r.max(w) <= n {
            return Ok(());
        }
        let reason = text!("R and W cannot be greater than N, but this makes N={n} R={r} W={w}.");
        Err(parsed.error(reason, format!("N={n} R={} W={}", r.min(n), w.min(n))))
    }

    pub(super) fn numbers(self) -> [u16; 3] {
        let [r, w] = self.chosen.map(|chosen| chosen.unwrap_or(self.n / 2 + 1));
        [self.n, r, w]
    }
}

/// Returns the index of the first line after the setup. Lines that set quorum sizes or clocks do not end the setup.
pub(super) fn first_action(lines: &[Parsed]) -> usize {
    let is_action = |parsed: &Parsed| {
        !parsed.statement.is_setup()
            && !matches!(parsed.statement, Statement::Sizes(_) | Statement::Clock(..))
    };
    lines.iter().position(is_action).unwrap_or(lines.len())
}

/// Builds the scenario that the setup describes, without any events.
pub(super) fn scenario(
    lines: &[Parsed],
    cast: &Cast,
    title: &str,
) -> Result<Scenario, ExampleError> {
    check_order(lines)?;
    let mut scenario =
        Scenario { title: shortened(title, 200), names: cast.names.clone(), ..Scenario::default() };
    scenario.network.latency = LatencyModel::Constant(LATENCY);
    scenario.network.client_latency = LatencyModel::Constant(LATENCY);
    scenario.store.read_repair = ReadRepair::Off;
    let cluster = &mut scenario.cluster;
    cluster.nodes = cast.first_nodes;
    [cluster.n, cluster.r, cluster.w] = Sizes::at_start(lines, cast)?.numbers();
    let ring = Ring::of(lines, cast)?;
    for parsed in lines {
        match &parsed.statement {
            Statement::Title(title) => scenario.title = shortened(title, 200),
            Statement::With(mechanisms) => {
                mechanisms.iter().for_each(|mechanism| switch_on(*mechanism, &mut scenario));
            }
            Statement::Join(_) | Statement::Leave(_) => scenario.store.gossip.on = true,
            Statement::On { key, .. } | Statement::At { key, .. } => {
                let placed = ring.place(parsed, key, cast, scenario.cluster.n)?;
                if scenario.keys.iter().any(|other| other.key == placed.key) {
                    return Err(parsed.line.error(
                        key,
                        text!("An earlier line has already placed this key."),
                        "y on A B C",
                    ));
                }
                scenario.keys.push(placed);
            }
            _ => {}
        }
    }
    declare_types(lines, cast, &mut scenario)?;
    // Without a spare node, only the coordinator can keep a hint.
    if !scenario.store.quorum.sloppy
        && scenario.cluster.nodes == scenario.cluster.n
        && scenario.store.hints.on
    {
        scenario.store.hints.holder = Holder::Coordinator;
    }
    scenario.cluster.tokens = Tokens::Placed(ring.tokens);
    Ok(scenario)
}

/// Records the declared type of each key, and checks that all starting values and requests suit their key's type.
fn declare_types(
    lines: &[Parsed],
    cast: &Cast,
    scenario: &mut Scenario,
) -> Result<(), ExampleError> {
    for parsed in lines {
        if let Statement::Type { key, data_type, .. } = &parsed.statement {
            let key = cast.key(key);
            let data_type = Some(*data_type);
            match scenario.keys.iter_mut().find(|declared| declared.key == key) {
                Some(placed) => placed.data_type = data_type,
                None => {
                    scenario.keys.push(DeclaredKey { key, data_type, ..DeclaredKey::default() });
                }
            }
        }
    }
    for Parsed { line, statement, .. } in lines {
        let (key, operation, values) = match statement {
            Statement::Request(request) => {
                (&request.key, request.operation, request.value.as_slice())
            }
            Statement::Type { key, values, .. } => (key, Operation::Add, values.as_slice()),
            Statement::Value { key, value } if scenario.data_type(&cast.key(key)).is_some() => {
                (key, Operation::Add, std::slice::from_ref(value))
            }
            _ => continue,
        };
        let data_type = scenario.data_type(&cast.key(key));
        // A declaration without values has nothing to check, and a read or a delete has no value.
        let value = values.first().map_or("0", |value| &value.text);
        if let Err(error) = Update::of(data_type, operation, value) {
            let name = &line.text[key.start..key.end];
            let sample = match data_type {
                Some(DataType::Counter) => format!("Ann adds 1 to {name}"),
                Some(DataType::Set) => format!("Ann adds milk to {name}"),
                None if operation != Operation::Remove && value.parse::<u32>().is_ok() => {
                    format!("{name} is a counter")
                }
                None => format!("{name} is a set"),
            };
            let word = if error == TypeError::Amount { &values[0] } else { key };
            return Err(line.error(word, format!("{}.", capitalised(&error.reason())), sample));
        }
    }
    Ok(())
}

/// Checks that the setup comes before the actions, and that no setup line repeats an earlier line.
fn check_order(lines: &[Parsed]) -> Result<(), ExampleError> {
    if let Some(late) =
        lines[first_action(lines)..].iter().find(|parsed| parsed.statement.is_setup())
    {
        let reason =
            text!("This line is part of the setup, so it must come before the first action.");
        return Err(match &late.statement {
            Statement::Value { key, .. } => late.line.correct(
                key,
                reason,
                &format!("Ann writes {}", &late.line.text[key.start..key.end]),
            ),
            _ => late.error(reason, late.line.code()),
        });
    }
    for (index, parsed) in lines.iter().enumerate() {
        let repeats = |earlier: &Parsed| match (&earlier.statement, &parsed.statement) {
            (Statement::Value { key: one, .. }, Statement::Value { key: other, .. })
            | (Statement::Type { key: one, .. }, Statement::Type { key: other, .. }) => {
                one.text.to_lowercase() == other.text.to_lowercase()
            }
            (Statement::Ring(_), Statement::Ring(_))
            | (Statement::Nodes(_), Statement::Nodes(_)) => true,
            _ => false,
        };
        if parsed.statement.is_setup()
            && let Some(earlier) = lines[..index].iter().find(|earlier| repeats(earlier))
        {
            return Err(parsed.error(
                text!("Line {number} has already set this.", number = earlier.line.number),
                earlier.line.code(),
            ));
        }
    }
    Ok(())
}

/// Enables a mechanism and the settings that it depends on.
const fn switch_on(mechanism: Mechanism, scenario: &mut Scenario) {
    let store = &mut scenario.store;
    match mechanism {
        Mechanism::ReadRepair => store.read_repair = ReadRepair::Asynchronous,
        Mechanism::BlockingReadRepair => store.read_repair = ReadRepair::Blocking,
        Mechanism::LastWriteWins => store.versions.order = Order::LastWriteWins,
        Mechanism::VectorClocks => store.versions.order = Order::Dotted,
        Mechanism::Registers => store.quorum.register = true,
        Mechanism::Grace(time) => store.deletes.grace = Some(time),
        Mechanism::SloppyQuorum | Mechanism::HintedHandoff | Mechanism::CoordinatorHints => {
            if matches!(mechanism, Mechanism::CoordinatorHints) {
                store.hints.holder = Holder::Coordinator;
            }
            store.quorum.sloppy |= matches!(mechanism, Mechanism::SloppyQuorum);
            store.hints.on = true;
            store.gossip.on = true;
        }
    }
}

/// The layout of the ring, which has one token for each node.
struct Ring {
    tokens: PlacedTokens,
    /// Whether the example gives the positions. Otherwise the nodes are evenly spaced, in order.
    is_given: bool,
}

impl Ring {
    fn of(lines: &[Parsed], cast: &Cast) -> Result<Self, ExampleError> {
        let mut size = None;
        let mut nodes = Vec::new();
        for parsed in lines {
            match &parsed.statement {
                Statement::Ring(number) if !(1..=MAX_POSITIONS).contains(&number.value) => {
                    return Err(parsed.line.correct(
                        &number.token,
                        text!(
                            "A ring has 1 to {MOST_POSITIONS} positions.",
                            MOST_POSITIONS = MAX_POSITIONS
                        ),
                        "64",
                    ));
                }
                Statement::Ring(number) => size = Some((parsed, number.value)),
                Statement::Nodes(named) => {
                    nodes.extend(named.iter().map(|node| (&parsed.line, node)));
                }
                Statement::Join(node) => nodes.push((&parsed.line, node)),
                _ => {}
            }
        }
        let Some((ring_line, ring)) = size else {
            if let Some((line, at)) =
                nodes.iter().find_map(|(line, node)| Some((line, node.at.as_ref()?)))
            {
                return Err(line.error(
                    &at.token,
                    text!("Positions need a line that gives the size of the ring."),
                    "ring 64",
                ));
            }
            return Ok(Self::even(cast));
        };
        let mut at = Vec::new();
        let needs_positions = text!("On a ring of a given size, every node needs its position.");
        for (line, node) in nodes {
            let Some(position) = &node.at else {
                return Err(line.error(
                    &node.name,
                    needs_positions,
                    "nodes A at 8, B at 20, C at 32",
                ));
            };
            check_position(line, position, ring)?;
            if at.contains(&position.value) {
                return Err(line.correct(
                    &position.token,
                    text!("Another node has this position."),
                    &((position.value + 1) % ring).to_string(),
                ));
            }
            at.push(position.value);
        }
        if at.len() < cast.names.nodes.len() {
            return Err(ring_line.error(needs_positions, "nodes A at 8, B at 20, C at 32"));
        }
        Ok(Self { tokens: PlacedTokens { ring, at }, is_given: true })
    }

    /// Spaces the initial nodes evenly. Each node that joins splits the longest arc in half; of equal arcs, it splits
    /// the last.
    fn even(cast: &Cast) -> Self {
        let ring = SPACING * u32::from(cast.first_nodes);
        let mut tokens = PlacedTokens { ring, at: (0..ring).step_by(SPACING as usize).collect() };
        while tokens.at.len() < cast.names.nodes.len() {
            let arcs = tokens
                .at
                .iter()
                .map(|end| (arc_before(&tokens.at, ring, *end), (end + ring - 1) % ring, *end));
            let (length, _, end) = arcs.max().unwrap_or_default();
            tokens.at.push((end + ring - length / 2) % ring);
        }
        Self { tokens, is_given: false }
    }

    /// Places a key on the ring, as a line such as `x at 14` or `x on B C D` asks.
    fn place(
        &self,
        parsed: &Parsed,
        key: &Token,
        cast: &Cast,
        n: u16,
    ) -> Result<DeclaredKey, ExampleError> {
        let line = &parsed.line;
        let key = cast.key(key);
        let names = match &parsed.statement {
            Statement::On { nodes, .. } => nodes,
            Statement::At { position, .. } if self.is_given => {
                check_position(line, position, self.tokens.ring)?;
                return Ok(DeclaredKey { key, at: Some(position.value), ..DeclaredKey::default() });
            }
            _ => {
                return Err(parsed.error(
                    text!("Positions need a line that gives the size of the ring."),
                    "ring 64",
                ));
            }
        };
        let first_nodes = usize::from(cast.first_nodes);
        let mut on = Vec::new();
        for name in names {
            let node = cast.node(line, name, first_nodes)?;
            if on.contains(&node) {
                return Err(line.correct(name, text!("This node appears twice in the line."), ""));
            }
            on.push(node);
        }
        if on.len() != usize::from(n) {
            return Err(parsed.error(
                text!("N is {n}, so a key needs that many replicas."),
                format!("N={}", on.len()),
            ));
        }
        let PlacedTokens { ring, at } = &self.tokens;
        let at = &at[..first_nodes];
        let first = at[on[0].index()];
        let mut clockwise: Vec<NodeId> = (0..cast.first_nodes).map(NodeId).collect();
        ringside_sorted::sort_by_key(&mut clockwise, |node| {
            (at[node.index()] + ring - first) % ring
        });
        if clockwise.starts_with(&on) {
            let position = (first + ring - arc_before(at, *ring, first) / 3) % ring;
            return Ok(DeclaredKey { key, at: Some(position), ..DeclaredKey::default() });
        }
        if self.is_given {
            let neighbours: Vec<String> =
                clockwise[..on.len()].iter().map(|node| cast.names.of(*node)).collect();
            let whole = Token { end: names[names.len() - 1].end, ..names[0].clone() };
            return Err(line.correct(&whole, text!("With one token for each node, the replicas of a key are neighbours on the ring."), &neighbours.join(" ")));
        }
        Ok(DeclaredKey { key, on, ..DeclaredKey::default() })
    }
}

/// Returns the distance from the previous token to the token at position `end`.
fn arc_before(tokens: &[u32], ring: u32, end: u32) -> u32 {
    tokens.iter().map(|other| (end + ring - other - 1) % ring + 1).min().unwrap_or(ring)
}

fn check_position(line: &Line, position: &Number, ring: u32) -> Result<(), ExampleError> {
    if position.value < ring {
        return Ok(());
    }
    let reason = text!("The positions on this ring are 0 to {last}.", last = ring - 1);
    Err(line.correct(&position.token, reason, &(position.value % ring).to_string()))
}

//! The cluster that a typed example begins with: its nodes, its ring, its quorum and its mechanisms.
//!
//! A *typed example* is a short script that the user types. Its first lines are its setup, such as `nodes A B C` or
//! `x = v0`. The remaining lines are its actions, such as `Ann reads x`. The `Cast` holds the names of the example's
//! nodes, people and keys.

use std::collections::BTreeMap;

use ringside_lab::format::{Reason, capitalised, shortened};
use ringside_lab::scenario::{DeclaredKey, LatencyModel, Tokens};
use ringside_lab::{Lab, Scenario};
use ringside_language::text;
use ringside_store::crdt::{DataType, TypeError, Update};
use ringside_store::settings::{Holder, Order, ReadRepair};
use ringside_store::{Duration, NodeId, Operation};

use super::cast::Cast;
use super::cursor::MINUS_SIGNS;
use super::cursor::Number;
use super::error::{ExampleError, Suggestion};
use super::line::Line;
use super::ring::{RingLayout, named_replicas};
use super::statement::{Mechanism, ParsedLine, Statement};

/// The latency of every message, between nodes or between a person and a node. It is as short as in a local network, so
/// that a clock skew of a few milliseconds is enough to reorder the timestamps of two consecutive writes.
const LATENCY: Duration = Duration::from_us(200);

/// The quorum sizes N, R and W.
#[derive(Clone, Copy, Debug)]
pub(super) struct QuorumSizes {
    n: u16,
    /// R and W, if a line has set them. Each defaults to a majority of N.
    explicit_r_w: [Option<u16>; 2],
}

impl QuorumSizes {
    /// Returns the N, R and W that the cluster starts with, as set by the setup lines.
    pub(super) fn at_start(lines: &[ParsedLine], cast: &Cast) -> Result<Self, ExampleError> {
        let mut sizes = Self { n: cast.initial_node_count.min(3), explicit_r_w: [None; 2] };
        let mut last_sizes_line = None;
        for parsed in &lines[..first_action_index(lines)] {
            if let Statement::QuorumSizes(new_sizes) = &parsed.statement {
                sizes.set(&parsed.line, new_sizes, cast.initial_node_count)?;
                last_sizes_line = Some(parsed);
            }
        }
        last_sizes_line.map_or(Ok(sizes), |parsed| sizes.check(parsed).map(|()| sizes))
    }

    /// Applies the N, R and W that a line gives (in this order), after checking them against the number of nodes.
    pub(super) fn set(
        &mut self,
        line: &Line,
        new_sizes: &[Option<Number>; 3],
        node_count: u16,
    ) -> Result<(), ExampleError> {
        for (index, number) in new_sizes.iter().enumerate() {
            let Some(Number { value, token }) = number else { continue };
            if !(1..=u32::from(node_count)).contains(value) {
                let nearest = value.clamp(&1, &u32::from(node_count)).to_string();
                return Err(line.error_with_correction(
                    token,
                    text!(
                        "N, R and W must be between 1 and the number of nodes, which is {nodes}.",
                        nodes = node_count
                    ),
                    &nearest,
                ));
            }
            match index {
                0 => self.n = *value as u16,
                _ => self.explicit_r_w[index - 1] = Some(*value as u16),
            }
        }
        Ok(())
    }

    /// Checks that R and W are at most N.
    pub(super) fn check(self, parsed: &ParsedLine) -> Result<(), ExampleError> {
        let [n, r, w] = self.n_r_w();
        if r.max(w) <= n {
            return Ok(());
        }
        let reason = text!("R and W cannot be greater than N, but this makes N={n} R={r} W={w}.");
        Err(parsed.error(reason, format!("N={n} R={} W={}", r.min(n), w.min(n))))
    }

    pub(super) fn n_r_w(self) -> [u16; 3] {
        let [r, w] = self.explicit_r_w.map(|size| size.unwrap_or(self.n / 2 + 1));
        [self.n, r, w]
    }
}

/// Returns the index of the first action. Lines such as `R=2` and `clock B -1min` are allowed both in the setup and
/// among the actions, so they do not end the setup.
pub(super) fn first_action_index(lines: &[ParsedLine]) -> usize {
    let is_action = |parsed: &ParsedLine| {
        !parsed.statement.is_setup()
            && !matches!(parsed.statement, Statement::QuorumSizes(_) | Statement::Clock(..))
    };
    lines.iter().position(is_action).unwrap_or(lines.len())
}

/// Builds the scenario that the setup describes, without any events.
pub(super) fn scenario(
    lines: &[ParsedLine],
    cast: &Cast,
    title: &str,
) -> Result<Scenario, ExampleError> {
    check_setup_lines(lines)?;
    let mut scenario =
        Scenario { title: shortened(title, 200), names: cast.names.clone(), ..Scenario::default() };
    scenario.network.latency = LatencyModel::Constant(LATENCY);
    scenario.network.client_latency = LatencyModel::Constant(LATENCY);
    scenario.store.read_repair = ReadRepair::Off;
    let cluster = &mut scenario.cluster;
    cluster.nodes = cast.initial_node_count;
    [cluster.n, cluster.r, cluster.w] = QuorumSizes::at_start(lines, cast)?.n_r_w();
    let ring_layout = RingLayout::from_lines(lines, cast)?;
    for parsed in lines {
        match &parsed.statement {
            Statement::Title(title) => scenario.title = shortened(title, 200),
            Statement::With(mechanisms) => {
                mechanisms.iter().for_each(|mechanism| enable(*mechanism, &mut scenario));
            }
            Statement::Join(_) | Statement::Leave(_) => scenario.store.gossip.on = true,
            Statement::KeyOnNodes { key, .. } | Statement::KeyAtPosition { key, .. } => {
                let declared_key = ring_layout.place_key(parsed, key, cast, scenario.cluster.n)?;
                if scenario.keys.iter().any(|other| other.key == declared_key.key) {
                    return Err(parsed.line.error(
                        key,
                        text!("An earlier line has already placed this key."),
                        "y on A B C",
                    ));
                }
                scenario.keys.push(declared_key);
            }
            _ => {}
        }
    }
    declare_types(lines, cast, &mut scenario)?;
    // If every node is a replica, there is no fallback node to keep a hint, so the coordinator has to keep it.
    if !scenario.store.quorum.sloppy
        && scenario.cluster.nodes == scenario.cluster.n
        && scenario.store.hints.on
    {
        scenario.store.hints.holder = Holder::Coordinator;
    }
    scenario.cluster.tokens = Tokens::Placed(ring_layout.ring_tokens);
    keep_keys_in_place(lines, cast, &mut scenario)?;
    Ok(scenario)
}

/// Gives every placed key tokens of its own, if the tokens of one key have changed the replicas of another.
fn keep_keys_in_place(
    lines: &[ParsedLine],
    cast: &Cast,
    scenario: &mut Scenario,
) -> Result<(), ExampleError> {
    if scenario.keys.iter().all(|declared| declared.on.is_empty()) {
        return Ok(());
    }
    let mut wanted = BTreeMap::new();
    for ParsedLine { line, statement, .. } in lines {
        if let Statement::KeyOnNodes { key, nodes } = statement {
            wanted.insert(cast.key_spelling(key), named_replicas(line, nodes, cast)?);
        }
    }
    // A scenario that cannot be opened is reported when its actions are scheduled.
    let Ok(lab) = Lab::open(scenario.clone()) else { return Ok(()) };
    let is_in_place = |(key, replicas): (&String, &Vec<NodeId>)| {
        lab.cluster().preference_list(&lab.key(key))[..] == replicas[..]
    };
    if !wanted.iter().all(is_in_place) {
        for declared in &mut scenario.keys {
            if let Some(replicas) = wanted.remove(&declared.key) {
                declared.at = None;
                declared.on = replicas;
            }
        }
    }
    Ok(())
}

/// Records the declared type of each key, and checks that all starting values and requests suit their key's type.
fn declare_types(
    lines: &[ParsedLine],
    cast: &Cast,
    scenario: &mut Scenario,
) -> Result<(), ExampleError> {
    for parsed in lines {
        if let Statement::KeyType { key, data_type, .. } = &parsed.statement {
            let key = cast.key_spelling(key);
            let data_type = Some(*data_type);
            match scenario.keys.iter_mut().find(|declared| declared.key == key) {
                Some(declared_key) => declared_key.data_type = data_type,
                None => {
                    scenario.keys.push(DeclaredKey { key, data_type, ..DeclaredKey::default() });
                }
            }
        }
    }
    for ParsedLine { line, statement, .. } in lines {
        let (key, operation, values) = match statement {
            Statement::Request(request) => {
                (&request.key, request.operation, request.value.as_slice())
            }
            // A starting value of a counter or a set is checked as if it were added to the key.
            Statement::KeyType { key, values, .. } => (key, Operation::Add, values.as_slice()),
            Statement::StartingValue { key, value }
                if scenario.data_type(&cast.key_spelling(key)).is_some() =>
            {
                (key, Operation::Add, std::slice::from_ref(value))
            }
            _ => continue,
        };
        let data_type = scenario.data_type(&cast.key_spelling(key));
        // A read, a delete or a bare `likes is a counter` has no value. Use "0", which is valid both as an amount for a
        // counter and as a member of a set.
        let value = values.first().map_or("0", |value| &value.text);
        // `Update::of` is called only for its check that the operation and the value suit the key's type.
        if let Err(error) = Update::of(data_type, operation, value) {
            let name = &line.text[key.start..key.end];
            let negative = value.strip_prefix(MINUS_SIGNS).or(value.strip_prefix('-'));
            let suggested_line = match data_type {
                Some(DataType::Counter) if let Some(amount) = negative => match operation {
                    Operation::Subtract => format!("Ann adds {amount} to {name}"),
                    _ => format!("Ann subtracts {amount} from {name}"),
                },
                Some(DataType::Counter) => format!("Ann adds 1 to {name}"),
                Some(DataType::Set) => format!("Ann adds milk to {name}"),
                None if operation != Operation::Remove && value.parse::<u32>().is_ok() => {
                    format!("{name} is a counter")
                }
                None => format!("{name} is a set"),
            };
            let wrong_token = if error == TypeError::Amount { &values[0] } else { key };
            return Err(line.error(
                wrong_token,
                format!("{}.", capitalised(&error.reason())),
                suggested_line,
            ));
        }
    }
    Ok(())
}

/// Checks that the setup comes before the actions, and that no setup line repeats an earlier line.
fn check_setup_lines(lines: &[ParsedLine]) -> Result<(), ExampleError> {
    if let Some(misplaced) =
        lines[first_action_index(lines)..].iter().find(|parsed| parsed.statement.is_setup())
    {
        let reason =
            text!("This line is part of the setup, so it must come before the first action.");
        if let Statement::StartingValue { key, .. } = &misplaced.statement {
            let write = format!("Ann writes {}", &misplaced.line.text[key.start..key.end]);
            return Err(misplaced.line.error_with_correction(key, reason, &write));
        }
        let first_action = lines[first_action_index(lines)].line.number;
        let advice = text!("Move it above line {first_action}. It then holds from the start.");
        let error = misplaced.error(format!("{reason} {advice}"), "");
        return Err(ExampleError { suggestion: Suggestion::Nothing, ..error });
    }
    for (index, parsed) in lines.iter().enumerate() {
        let repeats = |earlier: &ParsedLine| match (&earlier.statement, &parsed.statement) {
            (
                Statement::StartingValue { key: one, .. },
                Statement::StartingValue { key: other, .. },
            )
            | (Statement::KeyType { key: one, .. }, Statement::KeyType { key: other, .. }) => {
                one.lowercase() == other.lowercase()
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
                earlier.line.statement_text(),
            ));
        }
    }
    Ok(())
}

/// Enables a mechanism and the settings that it depends on.
const fn enable(mechanism: Mechanism, scenario: &mut Scenario) {
    let store = &mut scenario.store;
    match mechanism {
        Mechanism::ReadRepair => store.read_repair = ReadRepair::Asynchronous,
        Mechanism::BlockingReadRepair => store.read_repair = ReadRepair::Blocking,
        Mechanism::LastWriteWins => store.versions.order = Order::LastWriteWins,
        Mechanism::VectorClocks => store.versions.order = Order::Dotted,
        Mechanism::Registers => store.quorum.register = true,
        Mechanism::TombstoneGrace(time) => store.deletes.grace = Some(time),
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

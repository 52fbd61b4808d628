//! The clock calculator: it compares two version vectors ("clocks") that a user has typed.
//!
//! It can also generate a scenario in which the store really writes two versions with these clocks. The scenario comes
//! with a story, which is a list of *steps*. Each step shows a caption when the run reaches a certain event.

mod parse;

use std::fmt::{self, Display};

use ringside_language::{Label, label, text};
use ringside_sorted::SortedMap;
use ringside_store::version::{Actor, VersionVector};
use ringside_store::{Duration, NodeId, Operation};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use thiserror::Error;

use ringside_lab::Command;
use ringside_lab::ScenarioError;
use ringside_lab::format::list;
use ringside_lab::scenario::{Event, Tokens};
use ringside_lab::story::{Look, OperationFilter, Picture, Step, Story, Trigger};
use ringside_lab::{BuiltIn, Scenario};

use crate::plain_word::why_not_plain;
use parse::{ClockMistake, has_doubtful_names, parse_clock};

/// The maximum number of writes in a scenario that the calculator generates.
const MAX_WRITES: u64 = 60;
/// The time between two commands of a generated scenario.
const COMMAND_INTERVAL: Duration = Duration::from_ms(200);
/// The key that a generated scenario reads and writes.
const KEY: &str = "note";
/// The values of the first and the second version in a generated scenario.
const VALUES: [&str; 2] = ["first", "second"];

/// Two version vectors, which share one list of node names.
#[derive(Clone, Debug, PartialEq)]
pub struct Clocks {
    /// The node names, in order of first appearance. A name's index is its `NodeId`.
    names: Vec<String>,
    vectors: [VersionVector; 2],
    /// Whether each clock was typed as a single number.
    are_plain_numbers: bool,
    /// Whether some counters have no name, and may belong to the nodes that other counters name.
    has_doubtful_names: bool,
}

/// The relation of the first clock to the second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Relation {
    /// The second clock includes every write of the first clock, and at least one more.
    Before,
    /// The first clock includes every write of the second clock, and at least one more.
    After,
    /// Both clocks include the same writes.
    Equal,
    /// Each clock includes a write that the other does not.
    Concurrent,
}

impl Relation {
    /// Returns the relation's name as it is spelled in JSON.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// An error in the text of a clock.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{}", if *is_second {
    text!("the second clock: {reason}")
} else {
    text!("the first clock: {reason}")
})]
pub struct ClockError {
    /// Whether the error is in the second clock rather than the first.
    is_second: bool,
    reason: ClockMistake,
}

impl Clocks {
    /// Parses two clocks such as `A:2,B:7`. Braces and brackets around a clock are ignored. Counters without a name
    /// belong to A, B, C and so on, as in `(2,7)`. The notation of the Dynamo paper also works: `D3([A,2],[B,7])`.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid clock and entry.
    pub fn parse(first: &str, second: &str) -> Result<Self, ClockError> {
        let mut names = Vec::new();
        let mut parse_one = |text: &str, is_second: bool| {
            parse_clock(text, &mut names).map_err(|reason| ClockError { is_second, reason })
        };
        let clocks = [parse_one(first, false)?, parse_one(second, true)?];
        let has_doubtful_names = has_doubtful_names(&clocks, names.len());
        let vectors = clocks.map(|clock| clock.vector);
        let are_plain_numbers =
            [first, second].iter().all(|text| text.trim().parse::<u64>().is_ok());
        Ok(Self { names, vectors, are_plain_numbers, has_doubtful_names })
    }

    /// Warns about clocks that may be Lamport timestamps, about two names that may mean one node, or about the first name
    /// that is no plain word.
    pub fn warning(&self) -> Option<String> {
        if self.are_plain_numbers {
            let warning = text!(
                "These numbers are read as vectors of one entry. Two Lamport timestamps cannot show that one event happened before another."
            );
            return Some(warning.to_owned());
        }
        for (index, name) in self.names.iter().enumerate() {
            let is_alike = |other: &&String| other.to_lowercase() == name.to_lowercase();
            if let Some(other) = self.names[..index].iter().find(is_alike) {
                return Some(text!(
                    "“{other}” and “{name}” are read as two nodes. If they are one node, spell them alike."
                ));
            }
        }
        if self.has_doubtful_names {
            return Some(text!(
                "Counters without a name belong to A, B, C and so on, so the nodes are read as {names}. Give every counter a name, or none.",
                names = list(&self.names)
            ));
        }
        // Unlike a process, a node has only one word.
        self.names
            .iter()
            .find_map(|name| Some(format!("{name}: {}", why_not_plain(&name.replace(' ', ","))?)))
    }

    /// Returns the relation of the first clock to the second.
    pub fn relation(&self) -> Relation {
        let [first, second] = &self.vectors;
        match (first.descends(second), second.descends(first)) {
            (true, true) => Relation::Equal,
            (true, false) => Relation::After,
            (false, true) => Relation::Before,
            (false, false) => Relation::Concurrent,
        }
    }

    /// Lists the counters of the first and the second clock for each name.
    pub fn counters(&self) -> Vec<[u64; 2]> {
        let counter = |vector: &VersionVector, index: usize| {
            vector
                .iter()
                .find(|(actor, _)| actor.node.index() == index)
                .map_or(0, |(_, counter)| counter)
        };
        (0..self.names.len())
            .map(|index| self.vectors.each_ref().map(|vector| counter(vector, index)))
            .collect()
    }

    /// Returns the merge of the two clocks, which has the greater counter for each name.
    pub fn merged(&self) -> SortedMap<String, u64> {
        let mut merged = self.vectors[0].clone();
        merged.merge(&self.vectors[1]);
        let name = |actor: Actor| self.names.get(actor.node.index()).cloned().unwrap_or_default();
        merged.iter().map(|(actor, counter)| (name(actor), counter)).collect()
    }

    /// Returns what the first and the second clock lack: for each name, the number of writes that only the other clock
    /// includes.
    pub fn lacks(&self) -> [SortedMap<String, u64>; 2] {
        let [first, second] = &self.vectors;
        [writes_ahead(second, first), writes_ahead(first, second)].map(|writes| {
            writes.iter().map(|(node, count)| (self.names[node.index()].clone(), *count)).collect()
        })
    }

    /// Returns the number of writes that both clocks include.
    pub fn shared_write_count(&self) -> u64 {
        self.counters()
            .iter()
            .fold(0, |sum, [first, second]| sum.saturating_add(*first.min(second)))
    }

    /// Returns a Lamport timestamp for each clock: the sum of its counters. That is the timestamp that the version
    /// would have if the writes in its clock were made one after another. Unlike the clocks, the timestamps cannot show
    /// whether the two versions are concurrent.
    pub fn lamport_timestamps(&self) -> [u64; 2] {
        let timestamp = |vector: &VersionVector| {
            vector.iter().fold(0_u64, |sum, (_, counter)| sum.saturating_add(counter))
        };
        [timestamp(&self.vectors[0]), timestamp(&self.vectors[1])]
    }

    /// Describes the relation of the clocks in one or two sentences.
    pub fn describe(&self) -> &'static str {
        self.explanation().text()
    }

    fn explanation(&self) -> Label {
        match self.relation() {
            Relation::Before => label!(
                "The first is older: the second includes all its writes, and more. The second \
                 replaces the first."
            ),
            Relation::After => label!(
                "The first is newer: it includes all writes of the second, and more. The first \
                 replaces the second."
            ),
            Relation::Equal => label!("They are equal: they include the same writes."),
            Relation::Concurrent => label!(
                "They are concurrent: each includes a write that the other does not. Neither \
                 replaces the other."
            ),
        }
    }

    /// Builds a scenario, with a story, in which the store gives two versions these clocks. Node A represents the first
    /// name, node B the second, and so on.
    ///
    /// The run first makes the writes that both clocks include. Then it makes the exclusive writes, which only one
    /// clock includes. If both clocks have exclusive writes, these writes are made during a partition, so that the two
    /// versions become siblings. At the end, a read asks all replicas.
    ///
    /// # Errors
    ///
    /// Returns an error if both clocks are empty, or if they need too many writes.
    pub fn scenario(&self) -> Result<Scenario, ScenarioError> {
        let [first, second] = &self.vectors;
        let node_count = self.names.len().max(2) as u16;
        let common = common_ancestor(first, second);
        let exclusive_writes = [writes_ahead(first, &common), writes_ahead(second, &common)];
        let write_count: u64 = counters(&common)
            .chain(exclusive_writes.iter().flatten().copied())
            .map(|(_, count)| count)
            .sum();
        if write_count == 0 {
            let reason = text!("both clocks are empty, so there is no write to show");
            return Err(ScenarioError::new("clock", reason));
        }
        if write_count > MAX_WRITES {
            let reason = text!(
                "these clocks need {writes} writes, but a run can show at most {most}",
                most = MAX_WRITES,
                writes = write_count
            );
            return Err(ScenarioError::new("clock", reason));
        }
        // Start from a built-in scenario about versions. Its cluster size, events and texts are replaced below.
        let base = BuiltIn::find("versions-d1-d5").map(BuiltIn::scenario);
        let mut scenario =
            base.ok_or_else(|| ScenarioError::new("", "the scenario is missing"))??;
        let mut schedule = ScheduleBuilder {
            next_at: Duration::from_ms(500),
            events: Vec::new(),
            filler_count: 0,
        };
        let is_conflict = exclusive_writes.iter().all(|writes| !writes.is_empty());
        // Without a conflict, at least one clock has no exclusive writes, so the last common write creates its version.
        // If the clocks are equal, that write gets the second value.
        let last_common_value =
            (!is_conflict).then(|| VALUES[usize::from(exclusive_writes[1].is_empty())]);
        schedule.push_writes(&counters(&common).collect::<Vec<_>>(), last_common_value);
        if is_conflict {
            schedule.push(Command::Partition(
                exclusive_writes[0].iter().map(|(node, _)| *node).collect(),
            ));
        }
        for (writes, value) in exclusive_writes.iter().zip(VALUES) {
            schedule.push_writes(writes, Some(value));
        }
        if is_conflict {
            schedule.push(Command::Heal);
        }
        schedule.push(Command::Quorum { n: node_count, r: node_count, w: 1 });
        schedule.push(Command::Get { key: KEY.to_owned(), through: Some(NodeId(0)) });
        scenario.title = format!("{} and {}", self.format_clock(0), self.format_clock(1));
        self.explanation().english().clone_into(&mut scenario.description);
        (scenario.cluster.nodes, scenario.cluster.n) = (node_count, node_count);
        (scenario.cluster.r, scenario.cluster.w) = (1, 1);
        scenario.cluster.tokens = Tokens::Random(8);
        scenario.duration =
            Duration::from_us(schedule.next_at.as_us() + Duration::from_ms(1_000).as_us());
        scenario.events = schedule.events;
        scenario.story = Some(self.story().into());
        scenario.check()?;
        Ok(scenario)
    }

    /// Builds the story of the generated scenario.
    fn story(&self) -> Story {
        let write_step = |index: usize| Step {
            when: Trigger::Succeeds(OperationFilter {
                operation: Some(Operation::Put),
                value: Some(VALUES[index].to_owned()),
                ..OperationFilter::default()
            }),
            caption: match (index, self.format_clock(index)) {
                (0, clock) => text!("The first version is written. Its clock is {clock}."),
                (_, clock) => text!("The second version is written. Its clock is {clock}."),
            },
            // `look` says what the app shows during the step.
            look: Look {
                view: Some(Picture::Versions),
                key: Some(KEY.to_owned()),
                ..Look::default()
            },
            playback_time: None,
            stop: false,
            is_self_paced: false,
        };
        // The indices of the versions, in the order in which they are written. Equal clocks are a single version.
        let write_order: &[usize] = match self.relation() {
            Relation::Before | Relation::Concurrent => &[0, 1],
            Relation::After => &[1, 0],
            Relation::Equal => &[1],
        };
        // An empty clock means that nothing was written, so it gets no step.
        let nonempty = write_order.iter().filter(|index| !self.vectors[**index].is_empty());
        let mut steps: Vec<Step> = nonempty.map(|index| write_step(*index)).collect();
        steps.push(Step {
            when: Trigger::Succeeds(OperationFilter {
                operation: Some(Operation::Get),
                through: Some(NodeId(0)),
                value: Some(VALUES[*write_order.last().unwrap_or(&0)].to_owned()),
                ..OperationFilter::default()
            }),
            caption: text!("A read asks all replicas. {answer}", answer = self.describe()),
            look: Look::default(),
            playback_time: None,
            stop: false,
            is_self_paced: false,
        });
        let rule = text!(
            "A clock is older than another if none of its counters is greater, and at least one is \
             smaller."
        );
        let suggestion = text!("Write once more through another node, and compare the clocks.");
        Story { steps, rules: vec![rule.to_owned()], suggestion: suggestion.to_owned() }
    }

    /// Formats the clock at `index` as the app does: `[A:2, B:7]`.
    fn format_clock(&self, index: usize) -> String {
        ringside_lab::format::bracketed(&self.vectors[index])
    }
}

impl Display for Clocks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.format_clock(0), self.relation().name(), self.format_clock(1))
    }
}

/// A builder for the events of a generated scenario.
struct ScheduleBuilder {
    /// The time of the next command.
    next_at: Duration,
    events: Vec<Event>,
    /// The number of filler values ("draft 1", "draft 2", ...) written so far.
    filler_count: u32,
}

impl ScheduleBuilder {
    fn push(&mut self, command: Command) {
        self.events.push(Event { at: self.next_at, command });
        self.next_at = Duration::from_us(self.next_at.as_us() + COMMAND_INTERVAL.as_us());
    }

    /// Schedules writes, where `counts` gives the number of writes that each node coordinates. Each writer reads first,
    /// so that its write descends from the earlier writes. The last write has the value `last_value`, if that is given.
    /// All other writes have filler values.
    fn push_writes(&mut self, counts: &[(NodeId, u64)], last_value: Option<&str>) {
        let total: u64 = counts.iter().map(|(_, count)| count).sum();
        let coordinators = counts.iter().flat_map(|(node, count)| (0..*count).map(|_| *node));
        for (write_number, node) in (1..).zip(coordinators) {
            let key = KEY.to_owned();
            let through = Some(node);
            self.push(Command::Get { key: key.clone(), through });
            let explicit_value =
                last_value.filter(|_| write_number == total).map(ToOwned::to_owned);
            let value = explicit_value.unwrap_or_else(|| {
                self.filler_count += 1;
                format!("draft {}", self.filler_count)
            });
            self.push(Command::Put { key, value, through, ttl: None });
        }
    }
}

/// Returns the clock of the writes that both clocks include. It has the smaller counter for each node.
fn common_ancestor(first: &VersionVector, second: &VersionVector) -> VersionVector {
    let mut common = VersionVector::new();
    for (actor, counter) in first.iter() {
        common.raise(actor, counter.min(second.get(actor)));
    }
    common
}

/// Lists the nodes at which `clock` is ahead of `base`, each with the difference of the counters.
fn writes_ahead(clock: &VersionVector, base: &VersionVector) -> Vec<(NodeId, u64)> {
    let differences = counters(clock)
        .map(|(node, counter)| (node, counter.saturating_sub(base.get(actor_of(node)))));
    differences.filter(|(_, difference)| *difference > 0).collect()
}

fn counters(clock: &VersionVector) -> impl Iterator<Item = (NodeId, u64)> {
    clock.iter().map(|(actor, counter)| (actor.node, counter))
}

const fn actor_of(node: NodeId) -> Actor {
    Actor { node, generation: 0 }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use ringside_lab::Focus;
    use ringside_lab::Lab;
    use ringside_store::Instant;

    fn relation(first: &str, second: &str) -> Relation {
        Clocks::parse(first, second).expect("two clocks").relation()
    }

    #[test]
    fn two_plain_numbers_may_be_lamport_timestamps() {
        let warning = |first, second| Clocks::parse(first, second).expect("two clocks").warning();
        assert!(warning("10", " 15").is_some_and(|warning| warning.contains("Lamport")));
        assert_eq!([warning("[10]", "[15]"), warning("A:10", "A:15")], [None, None]);
    }

    #[test]
    fn two_names_that_may_mean_one_node_get_a_warning() {
        for (first, second, words) in [
            ("a:1,b:2", "A:2,B:2", Some("“a” and “A” are read as two nodes")),
            ("a:1,b:2", "[2,2]", Some("“a” and “A”")),
            ("{P1:2,P2:1}", "[2,2]", Some("P1, P2, A and B")),
            ("[2,2,1]", "X:1", Some("A, B, C and X")),
            ("A:1,200", "A:1,300", Some("Give every counter a name")),
            ("A:1,B:2", "[2,2]", None),
            ("C:1", "[2,2,1]", None),
            ("[1,2]", "[1,2,3]", None),
            ("P1:1", "P2:1", None),
        ] {
            let warning = Clocks::parse(first, second).expect("two clocks").warning();
            let found = warning.as_ref().map(|warning| warning.contains(words.unwrap_or_default()));
            assert_eq!(found, words.map(|_| true), "{first} {second}: {warning:?}");
        }
    }

    #[test]
    fn the_relations_of_a_course_are_found() {
        // Which of these is concurrent with (2,7,3)?
        assert_eq!(relation("(2,7,3)", "(4,9,4)"), Relation::Before);
        assert_eq!(relation("(2,7,3)", "(1,7,4)"), Relation::Concurrent);
        assert_eq!(relation("(2,7,3)", "(1,5,1)"), Relation::After);
        assert_eq!(relation("(2,7,3)", "(5,7,3)"), Relation::Before);
        assert_eq!(relation("A:1,B:3", "{C:3, A:1}"), Relation::Concurrent);
        assert_eq!(relation("{}", "A:0"), Relation::Equal);
        assert_eq!(relation("Sx:2,7", "Sx:2,B:7"), Relation::Equal);
        assert_eq!(relation("{'A': 2, 'B': 1}", "A:2,B:2"), Relation::Before);
        assert_eq!(relation("V1 = 1, 2, 0", "V2: (1, 3, 1)"), Relation::Before);
        assert_eq!(relation("[1 0 2]", "V2 = (2 1 2)"), Relation::Before);
        assert!(Clocks::parse("1 200", "1 300").is_err());
        for (clock, is_plain) in
            [("eu-1:2", true), ("A-C:1", false), ("V1 A:1", false), ("“A”:1", false)]
        {
            assert_eq!(
                Clocks::parse(clock, "A:1").expect(clock).warning().is_none(),
                is_plain,
                "{clock}"
            );
        }
    }

    #[test]
    fn the_clocks_of_figure_3_of_the_dynamo_paper_are_read() {
        assert_eq!(relation("D1([Sx,1])", "D2 ([Sx, 2])"), Relation::Before);
        assert_eq!(relation("D3([Sx,2],[Sy,1])", "D4([Sx,2],[Sz,1])"), Relation::Concurrent);
        assert_eq!(relation("D5([Sx,3],[Sy,1][Sz,1])", "D3([Sx,2],[Sy,1])"), Relation::After);
        assert_eq!(relation("D1([Sx,1])", "Sx:1"), Relation::Equal);
    }

    #[test]
    fn a_stray_bracket_in_a_name_is_refused() {
        for clock in ["D1(Sx:1)", "D1[Sx,1]", "D1 (Sx,1)", "A:1,(B:2", "A]:1", "v{A:1}"] {
            assert!(Clocks::parse(clock, "A:1").is_err(), "{clock}");
        }
    }

    #[test]
    fn what_is_no_clock_is_named() {
        let error = |first: &str, second: &str| {
            Clocks::parse(first, second).expect_err("no clock").to_string()
        };
        assert!(error("A:2,B", "A:1").starts_with("the first clock: “B” is not a valid entry"));
        assert!(error("A:2", "A:1,A:3").contains("the second clock: A appears twice"));
        assert!(error("A:0,A:2", "A:1").contains("the first clock: A appears twice"));
        assert!(error("0,A:0", "A:1").contains("the first clock: A appears twice"));
        assert!(error("A:-1", "A:1").contains("A:-1"));
        assert!(error("", "A:1").contains("{}"));
        assert!(error("A:2", ":1").contains("no name"));
    }

    /// Returns the clocks of the versions that the last read of a run returned.
    fn clocks_of(scenario: Scenario) -> Vec<VersionVector> {
        let end = Instant::ZERO + scenario.duration;
        let mut lab = Lab::open(scenario).expect("a run");
        lab.advance_to(end);
        let lineage =
            lab.frame(&Focus::default()).operation.expect("a read").outcome.expect("an end");
        let clock = |dot: &str, past: &str| {
            let (node, counter) = dot.split_at(1);
            let own = Clocks::parse(past, &format!("{node}:{counter}")).expect("clocks");
            own.merged()
        };
        let versions = lineage.versions.iter().map(|version| clock(&version.dot, &version.past));
        versions
            .map(|counters| {
                let mut vector = VersionVector::new();
                for (name, counter) in &counters {
                    vector.raise(actor_of(name.parse().expect("a node")), *counter);
                }
                vector
            })
            .collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(24))]
        #[test]
        fn the_run_gives_its_versions_these_clocks(
            first in proptest::collection::vec(0_u64..4, 3), second in proptest::collection::vec(0_u64..4, 3),
        ) {
            let text = |counters: &[u64]| format!("({},{},{})", counters[0], counters[1], counters[2]);
            let clocks = Clocks::parse(&text(&first), &text(&second)).expect("two clocks");
            let [one, other] = &clocks.vectors;
            prop_assume!(!one.is_empty() && !other.is_empty());
            let left: Vec<VersionVector> = match clocks.relation() {
                Relation::Before | Relation::Equal => vec![other.clone()],
                Relation::After => vec![one.clone()],
                Relation::Concurrent => vec![one.clone(), other.clone()],
            };
            let mut found = clocks_of(clocks.scenario().expect("a scenario"));
            found.sort_by_key(|clock| *clock != left[0]);
            prop_assert_eq!(found, left);
            let timed_story = clocks.scenario().expect("a scenario").time_story().expect("a run").expect("a story");
            prop_assert_eq!(timed_story.unreached, None);
        }
    }
}

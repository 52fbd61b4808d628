//! Turns the error types of the crates that `lab` depends on into messages for the user.
//!
//! `text!` is like `format!`, but translates its text into the user's language.

use ringside_checker::register::Exhausted;
use ringside_language::text;
use ringside_random::{Latency, LatencyError, Popularity, PopularityError};
use ringside_sim::{ClusterError, MAX_NODES, MessageId};
use ringside_staleness::pbs::{DelayError, MergeError, Prediction, TimesError, WarsError};
use ringside_staleness::slo::{Slo, SloFault};
use ringside_store::crdt::{DataType, LARGEST_AMOUNT, TypeError};
use ringside_store::{
    DurationFault, ParseDurationError, ParseNodeIdError, QuorumError, SettingsBound,
};

/// An error that can be described in the user's language.
pub trait Reason {
    /// Returns the reason as a clause: "node B is already stopped".
    fn reason(&self) -> String;
}

impl Reason for ParseNodeIdError {
    fn reason(&self) -> String {
        // The translated message gives A, B and C as examples of node names. If this cluster's nodes have other names,
        // use the error's English message, which lists the actual names.
        if *self.first_names() != ["A", "B", "C"] {
            return self.to_string();
        }
        let name = format!("{:?}", self.text());
        text!("{name} is not a node name: nodes are called A, B, C and so on")
    }
}

impl Reason for ParseDurationError {
    fn reason(&self) -> String {
        let written = format!("{:?}", self.text());
        match self.fault() {
            DurationFault::TooLong => text!("{written} is too long"),
            DurationFault::Negative => {
                text!("{written} is negative, but a duration must be zero or more")
            }
            DurationFault::Malformed => text!(
                "{written} is not a valid duration: write a number and a unit (us, ms, s, min, h, d), \
                 as in \"250ms\""
            ),
        }
    }
}

impl Reason for QuorumError {
    fn reason(&self) -> String {
        match self {
            Self::Zero(field) => text!("{field} is 0, but must be at least 1"),
            Self::Above { field, value, n } => {
                text!("{field} is {value}, but a key has only n = {n} replicas")
            }
        }
    }
}

// A setting of the store is out of range. The variant names the kind of setting.
impl Reason for SettingsBound {
    fn reason(&self) -> String {
        let reason = match self {
            Self::Period => text!("must be from 1ms to 1000d"),
            Self::Time => text!("must be at most 1000d"),
            Self::Count => text!("must be at least 1"),
            Self::CountOrNone => text!("must be at least 1, or null for no limit"),
            Self::ClockEntries => {
                text!("must be at least 1, because a clock includes its own writer")
            }
            Self::Quantile => text!("must be a quantile: at least 0 and below 1"),
            Self::Depth => text!("must be at most 12"),
            Self::Threshold => text!("must be from 0.1 to 100"),
        };
        reason.to_owned()
    }
}

impl Reason for TypeError {
    fn reason(&self) -> String {
        let reason = match self {
            Self::Operation(None) => text!(
                "the key is not declared as a counter or a set, so you can only read, write or delete it"
            ),
            Self::Operation(Some(DataType::Counter)) => text!(
                "the key is a counter, so you can only read it, add to it or subtract from it"
            ),
            Self::Operation(Some(DataType::Set)) => {
                text!("the key is a set, so you can only read it, add a member or remove a member")
            }
            Self::Amount => {
                return text!(
                    "the amount must be a whole number from 0 to {most}",
                    most = super::thousands(u64::from(LARGEST_AMOUNT))
                );
            }
        };
        reason.to_owned()
    }
}

impl Reason for ClusterError {
    fn reason(&self) -> String {
        match self {
            Self::UnknownNode(node) => text!("there is no node {node}"),
            Self::IsDown(node) => text!("node {node} is already stopped"),
            Self::IsUp(node) => text!("node {node} is already running"),
            Self::IsPaused(node) => text!("node {node} is paused"),
            Self::NotPaused(node) => text!("node {node} is not paused"),
            Self::TooFewNodes { n, nodes } => {
                text!("n is {n}, but there are only {nodes} nodes to hold replicas")
            }
            Self::PlacedReplicas { n, placed } => {
                text!("n is {n}, but the data centres hold {placed} replicas of each key")
            }
            Self::NoDataCentres(level) => {
                text!(
                    "{level} counts replicas by data centre, and there are no data centres; in one centre, use ONE or QUORUM"
                )
            }
            Self::OneSided => {
                text!("a partition needs nodes on both sides: choose some, but not all").to_owned()
            }
            Self::NoSharedRange(one, other) => {
                text!("{one} and {other} are not replicas of any common key")
            }
            Self::SelfLink(node) => text!("node {node} has no link to itself"),
            // A clogged link holds back its messages until it is unclogged.
            Self::IsClogged(from, to) => text!("the link from {from} to {to} is already clogged"),
            Self::NotClogged(from, to) => text!("the link from {from} to {to} is not clogged"),
            Self::NotInFlight(MessageId(id)) => text!("message {id} is not in flight"),
            Self::NotHeld(MessageId(id)) => text!("message {id} is not held"),
            Self::AtClog(MessageId(id)) => {
                text!("message {id} waits at a clogged link: unclog the link")
            }
            Self::ClientMessage(MessageId(id)) => {
                text!("message {id} is a request or a reply, which the network never duplicates")
            }
            Self::WrongType(error) => error.reason(),
            // A swizzle is a fault that isolates several nodes one by one, and then reconnects them in another order.
            // `NoSwizzle` means that the given list of nodes is invalid.
            Self::NoSwizzle => {
                text!("a swizzle needs at least one node, and no node twice").to_owned()
            }
            Self::GossipOff => {
                text!("membership spreads by gossip, which is off: turn it on first").to_owned()
            }
            Self::TooManyNodes => text!("the maximum is {MAX_NODES} nodes"),
            Self::NotNext { node, next } => {
                text!("node {node} can't join yet: the next free name is {next}")
            }
            Self::IsMember(node) => text!("node {node} is already in the cluster"),
            Self::NotMember(node) => text!("node {node} is not in the cluster"),
            Self::LastNode(node) => text!("node {node} is the last node, so it must stay"),
            Self::SelfRemoval(node) => {
                text!(
                    "node {node} can't remove itself: let it leave, or ask another node to remove it"
                )
            }
            Self::NoRemover => text!("no other running node can remove it").to_owned(),
        }
    }
}

impl Reason for LatencyError {
    fn reason(&self) -> String {
        const MAX_DEPTH: usize = Latency::DEEPEST;
        match self {
            Self::NotPositive { field, value } => {
                text!("{field} is {value}, but must be a number above zero")
            }
            Self::BoundsReversed => text!("min is above max").to_owned(),
            // `field` is normally the name of a scenario field, which stays in English. "the delay" is ordinary text,
            // so it is translated.
            Self::TooLong { field: "the delay" } => {
                text!("{field} is above 1,000 days", field = text!("the delay"))
            }
            Self::TooLong { field } => text!("{field} is above 1,000 days"),
            Self::EmptyMixture => text!("a mixture needs at least one part").to_owned(),
            Self::TooDeep => text!("mixtures are nested more than {MAX_DEPTH} deep"),
        }
    }
}

impl Reason for PopularityError {
    fn reason(&self) -> String {
        const MAX_KEYS: u32 = Popularity::MAX_KEYS;
        match self {
            Self::Keys(keys) => text!("{keys} keys, but it needs 1 to {MAX_KEYS}"),
            Self::Exponent(value) => text!("exponent is {value}, but must be from 0 to 10"),
            Self::Share(value) => text!("a share is {value}, but must be from 0 to 1"),
        }
    }
}

impl Reason for DelayError {
    fn reason(&self) -> String {
        match self {
            Self::Latency(error) => error.reason(),
            Self::NotADelay { field, value } => {
                text!("{field} is {value} ms, but must be from zero to 1,000 days")
            }
            Self::EmptyTable => text!("a table needs at least one part").to_owned(),
        }
    }
}

// An error in the input of the WARS model, which predicts staleness from the delays of four kinds of message: a write
// (W), its acknowledgement (A), a read (R) and its answer (S). These are the model's *legs*.
impl Reason for WarsError {
    fn reason(&self) -> String {
        match self {
            Self::Size { field, value, most } => {
                text!("{field} is {value}, but must be from 1 to {most}")
            }
            // A layout says in which region each replica of a key lies. `layouts` is the name of the input field.
            Self::Layout { nodes, n } => {
                format!("layouts: {}", text!("a layout has {nodes} nodes, but n is {n}"))
            }
            Self::Leg { field, error } => format!("{field}: {}", error.reason()),
        }
    }
}

// An error in the list of times after a write for which a prediction is requested.
impl Reason for TimesError {
    fn reason(&self) -> String {
        match self {
            Self::NotATime(ms) => text!("t is {ms} ms, but must be from zero to 1,000 days"),
            Self::TooMany => {
                text!("there are more than {most} times", most = Prediction::MAX_TIMES)
            }
        }
    }
}

impl Reason for MergeError {
    fn reason(&self) -> String {
        let reason = match self {
            Self::Different => {
                text!("the predictions differ in settings, delays, times or seed")
            }
            Self::Overlapping => text!("the predictions have trials in common"),
        };
        reason.to_owned()
    }
}

impl Reason for SloFault {
    fn reason(&self) -> String {
        const MAX_SLO_TARGETS: usize = Slo::MAX_SLO_TARGETS;
        match self {
            Self::Window(window) => text!("{window} ms is not between a minute and 30 days"),
            Self::TooMany(count) => text!(
                "{count} SLOs, but the maximum is {OBJECTIVES_MAX}",
                // The placeholder's name differs from the constant's. It cannot be renamed, because translations are
                // looked up by the English text, including its placeholders.
                OBJECTIVES_MAX = MAX_SLO_TARGETS
            ),
            Self::NoBudget => text!("must be above 0, or there is no error budget").to_owned(),
            Self::Quantile(quantile) => text!("{quantile} must be above 0 and below 1"),
            Self::NotAShare(limit) => out_of_bounds(*limit, text!("a share from 0 to below 1")),
            Self::NotATime(limit) => out_of_bounds(*limit, text!("milliseconds from 0 to 30 days")),
            Self::Duration { ms, window_ms } => {
                text!("{ms} ms must be above 0 and within the window of {window_ms} ms")
            }
        }
    }
}

fn out_of_bounds(limit: f64, bounds: &str) -> String {
    text!("{limit} is out of bounds: use {bounds}")
}

// The linearizability checker has used up its steps or its memory.
impl Reason for Exhausted {
    fn reason(&self) -> String {
        match self {
            Self::Steps { limit } => text!("the search reached its limit of {limit} steps"),
            Self::Memory { limit_bytes } => {
                text!("the search reached its memory limit of {limit_bytes} bytes")
            }
        }
    }
}

//! The reasons why a workload is refused, and their wording.

use std::fmt;

use ringside_lab::ScenarioError;
use ringside_language::text;
use thiserror::Error;

/// The reason why a workload was refused, with its line.
#[derive(Debug, PartialEq, Error)]
pub struct WorkloadError {
    /// The invalid line, counted from 1, or `None` if the error is not about one line.
    line: Option<u32>,
    problem: WorkloadProblem,
}

impl fmt::Display for WorkloadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let error = &self.problem;
        match self.line {
            Some(line) => f.write_str(&text!("line {line}: {error}")),
            None => error.fmt(f),
        }
    }
}

/// What is wrong with a workload.
#[derive(Debug, PartialEq, Error)]
pub(super) enum WorkloadProblem {
    // Any format.
    #[error("{}", text!("no operation has a share above 0"))]
    NoOperations,
    #[error("{0}")]
    InvalidSettings(ScenarioError),

    // Properties of YCSB.
    #[error("{}", text!("it has no workload property, such as readproportion=0.5"))]
    NoProperties,
    #[error("{}", text!("a property cannot continue on the next line"))]
    ContinuedProperty,
    #[error("{}", text!("{text} is not a property, such as readproportion=0.5"))]
    NotAProperty { text: String },
    /// `intended_name` is the supported property with a similar name.
    #[error("{}", describe_unknown_property(name, *intended_name))]
    UnknownProperty { name: String, intended_name: Option<&'static str> },
    #[error("{}", text!("{name} must be a number of 0 or more, not {value}"))]
    NotANumber { name: String, value: String },
    #[error("{}", text!("{name} must be from 0 to 1, not {share}"))]
    ShareAboveOne { name: String, share: f64 },
    #[error("{}", text!("{value} is not a YCSB core workload", value = class))]
    OtherClass { class: String },
    #[error("{}", text!(
        "scans are not supported, because this store hashes its keys and can only read single keys"
    ))]
    Scans,
    #[error("{}", text!(
        "the distribution {name} is not supported: use uniform, zipfian, latest or hotspot"
    ))]
    UnsupportedDistribution { name: String },

    // Commands and profiles of cassandra-stress.
    /// The error is in the separate file that the command names.
    #[error("{}", text!("its profile: {error}", error = .0))]
    InProfile(Box<WorkloadError>),
    #[error("{}", text!(
        "the profile does not say how often each query runs: give its command line, or add it \
         as a comment, such as # cassandra-stress user profile=this.yaml \
         ops(insert=1,simple1=9)"
    ))]
    NoMix,
    #[error("{}", text!("the list of ratios in this command is not closed"))]
    UnclosedRatios,
    #[error("{}", text!("{part} is not a ratio, such as insert=1"))]
    NotARatio { part: String },
    #[error("{}", text!("{word} has no number", word = option))]
    OptionWithoutNumber { option: String },
    #[error("{}", text!("write each query name on its own line"))]
    InlineQuery,
    #[error("{}", text!("there is no query {operation} in this profile"))]
    UnknownQuery { operation: String },
    #[error("{}", text!(
        "the query {operation} must be a SELECT, INSERT, UPDATE or DELETE, but is {cql:.40}"
    ))]
    UnsupportedStatement { operation: String, cql: String },
}

impl WorkloadProblem {
    /// Returns the error for this problem in a line, counted from 1.
    pub(super) const fn at_line(self, line: u32) -> WorkloadError {
        WorkloadError { line: Some(line), problem: self }
    }
}

impl From<WorkloadProblem> for WorkloadError {
    fn from(problem: WorkloadProblem) -> Self {
        Self { line: None, problem }
    }
}

fn describe_unknown_property(name: &str, meant: Option<&str>) -> String {
    let reason = text!("{name} is not a property of YCSB’s core workload");
    match meant {
        Some(meant) => text!("{reason}; did you mean {meant}?"),
        None => reason,
    }
}

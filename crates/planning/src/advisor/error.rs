//! The reasons why the text of an SLO is refused, and their wording.

use ringside_lab::format::shortened;
use ringside_language::text;
use ringside_store::ParseDurationError;
use thiserror::Error;

/// An error in the text of an SLO.
#[derive(Debug, PartialEq, Error)]
#[error("\"{}\": {problem}", shortened(requirement, 80))]
pub struct AdvisorSloError {
    /// The requirement that could not be parsed, as it was written.
    requirement: String,
    problem: RequirementProblem,
}

/// What is wrong with one requirement of an SLO.
#[derive(Debug, PartialEq, Error)]
pub(super) enum RequirementProblem {
    #[error("{}", text!(
        "each part must look like \"95% fresh after 500ms\", \"stale <= 0.1%\", \"read p99.9 <= \
         20ms\", \"write p99 <= 50ms\" or \"replicas >= 2\""
    ))]
    UnknownForm,
    #[error("{}", text!(
        "this comma may separate decimals or thousands: write a decimal point, or leave the comma out"
    ))]
    AmbiguousComma,
    #[error("{}", text!("the share of fresh reads must be above 0%"))]
    NoFreshReads,
    #[error("{}", text!(
        "\"{text}\" is not a percentage: write a number from 0 to 100 with a percent sign"
    ))]
    NotAPercentage { text: String },
    #[error("{}", text!(
        "\"{text}\" is not a percentile: write p50, p99 or p99.9, at most p{MOST_PERCENTILE}",
        MOST_PERCENTILE = max
    ))]
    NotAPercentile { text: String, max: f64 },
    #[error("{0}")]
    NotADuration(ParseDurationError),
}

impl RequirementProblem {
    /// Returns the error for this problem in a requirement.
    pub(super) fn in_requirement(self, requirement: &str) -> AdvisorSloError {
        AdvisorSloError { requirement: requirement.to_owned(), problem: self }
    }
}

//! The choices of the list "Virtual nodes".

use ringside_lab::Scenario;
use ringside_lab::scenario::Tokens;
use ringside_language::text;

/// How the nodes get their tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenChoice {
    /// One token each, evenly spaced by hand.
    Even,
    /// This many random tokens each.
    Random(u16),
}

impl TokenChoice {
    /// The number of random tokens that makes the shares nearly even.
    pub const MANY: u16 = 64;

    /// The choices that the list offers.
    pub const LISTED: [Self; 4] =
        [Self::Even, Self::Random(1), Self::Random(8), Self::Random(Self::MANY)];

    /// Returns the choice of a scenario, or `None` if it has its own positions or equal partitions.
    pub fn of(scenario: &Scenario) -> Option<Self> {
        let cluster = &scenario.cluster;
        // A key with named replicas adds tokens.
        if cluster.partitions.is_some() || scenario.keys.iter().any(|key| !key.on.is_empty()) {
            return None;
        }
        match &cluster.tokens {
            Tokens::Random(count) => Some(Self::Random(*count)),
            Tokens::Weighted(weighted) => Some(Self::Random(weighted.random)),
            placed @ Tokens::Placed(_) => {
                (*placed == Tokens::evenly_spaced(cluster.nodes)).then_some(Self::Even)
            }
        }
    }

    /// Returns the choice's words in the list.
    pub fn label(self) -> String {
        match self {
            Self::Even => text!("evenly spaced").to_owned(),
            Self::Random(number) => text!("{number} at random"),
        }
    }
}

//! The model checker's attack on a choice of settings.

use ringside_lab::model_checking::{
    Inquiry, Limits, ModelCheckResult, ModelSetup, Question, Replay,
};
use ringside_language::{count, text};

/// Something that a design must guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Requirement {
    /// No interleaving shows this anomaly.
    Never(Question),
    /// Reads and writes find their quorums while this many replicas are down.
    WorksWithNodesDown(u16),
}

impl Requirement {
    /// States the requirement in a sentence.
    pub fn describe(self) -> String {
        let sentence = match self {
            Self::Never(Question::StaleRead) => text!("No read is stale."),
            Self::Never(Question::BackwardRead) => text!("No client goes back in time."),
            Self::Never(Question::OwnWriteMissed) => text!("No client misses its own write."),
            Self::Never(Question::Siblings) => text!("No read returns two values."),
            Self::Never(Question::LostWrite) => text!("No acknowledged write is lost."),
            Self::WorksWithNodesDown(down_count) => {
                return count!(
                    down_count,
                    "Reads and writes work with # node down.",
                    "Reads and writes work with # nodes down."
                );
            }
        };
        sentence.to_owned()
    }
}

/// What an attack has found out about one requirement.
#[derive(Debug)]
pub enum RequirementStatus {
    /// The search goes on.
    Searching(Box<Inquiry>),
    /// The requirement holds.
    Holds,
    /// It breaks in this shortest run.
    Breaks(Box<Replay>),
    /// A quorum is larger than the number of replicas that are up, while this many are down.
    Unavailable(u16),
    /// The search could not tell. The text says why.
    Undecided(String),
}

/// An incremental search for a run that breaks a requirement.
#[derive(Debug)]
pub struct Attack {
    findings: Vec<(Requirement, RequirementStatus)>,
    state_count: u32,
}

impl Attack {
    /// Prepares the search.
    pub fn new(setup: &ModelSetup, requirements: &[Requirement]) -> Self {
        let [n, r, w] = setup.n_r_w();
        let begin = |requirement: &Requirement| {
            let finding = match *requirement {
                Requirement::Never(question) => RequirementStatus::Searching(Box::new(
                    Inquiry::new(setup, question, Limits::default()),
                )),
                Requirement::WorksWithNodesDown(count) if r.max(w) + count <= n => {
                    RequirementStatus::Holds
                }
                Requirement::WorksWithNodesDown(count) => RequirementStatus::Unavailable(count),
            };
            (*requirement, finding)
        };
        Self { findings: requirements.iter().map(begin).collect(), state_count: 0 }
    }

    /// Continues the search by up to `max_states` states. Returns whether the attack is over.
    pub fn advance(&mut self, max_states: u32) -> bool {
        for (_, finding) in &mut self.findings {
            let RequirementStatus::Searching(inquiry) = finding else { continue };
            let count_before = inquiry.state_count();
            let result = inquiry.advance(max_states);
            self.state_count += inquiry.state_count() - count_before;
            *finding = match (result, inquiry.shortest_replay()) {
                (None, _) => break,
                (Some(ModelCheckResult::Never { .. }), _) => RequirementStatus::Holds,
                (Some(_), Some(replay)) => RequirementStatus::Breaks(Box::new(replay.clone())),
                (Some(result), None) => RequirementStatus::Undecided(result.describe()),
            };
            break;
        }
        self.is_over()
    }

    /// Whether each requirement has its final finding.
    pub fn is_over(&self) -> bool {
        !self.findings.iter().any(|(_, finding)| matches!(finding, RequirementStatus::Searching(_)))
    }

    /// Returns the number of states that were checked so far.
    pub const fn state_count(&self) -> u32 {
        self.state_count
    }

    /// Returns each requirement with its finding.
    pub fn findings(&self) -> &[(Requirement, RequirementStatus)] {
        &self.findings
    }

    /// Returns the first requirement that is not known to hold, or `None` if the design has won.
    pub fn first_open(&self) -> Option<&(Requirement, RequirementStatus)> {
        self.findings.iter().find(|(_, finding)| !matches!(finding, RequirementStatus::Holds))
    }
}

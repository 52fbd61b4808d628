//! The goals of a challenge while it is played. The grader's own evaluation follows the run on screen.

use ringside_lab::{Command, Instant, Lab};
use ringside_teaching::lesson::{Challenge, Condition, Evaluation};

use super::ENTRIES_PER_DEADLINE_CHECK;
use crate::environment::Deadline;

/// How a goal stands so far.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GoalStanding {
    /// Whether the goal would be met if the challenge ended now.
    pub is_met: bool,
    /// The present value of the figure that the goal limits, if it limits one.
    pub measurement: Option<String>,
    /// Why a figure of the goal is out of its bounds, in plain words.
    pub shortfall: Option<String>,
}

/// A replay that keeps up with the student's run.
#[derive(Default)]
pub(super) struct LiveGoals {
    /// The replay, with the commands that it knows.
    evaluation: Option<(Evaluation, Vec<(Instant, Command)>)>,
    pub(super) is_behind: bool,
    /// One standing for each goal, or none before time has moved. An incident has a past, and so always has them.
    pub(super) standings: Vec<GoalStanding>,
}

impl LiveGoals {
    /// Makes the present moment of `lab` the end of the replay. After a command or a rewind, the replay starts again.
    pub(super) fn follow(&mut self, challenge: &Challenge, lab: &Lab) {
        let now = lab.now();
        match &mut self.evaluation {
            _ if now.since_start() <= challenge.begins_at && challenge.diagnosis.is_none() => {
                *self = Self::default();
            }
            Some((evaluation, commands))
                if evaluation.until() <= now && *commands == lab.commands() =>
            {
                self.is_behind |= evaluation.until() < now;
                evaluation.extend_to(now);
            }
            _ => {
                self.evaluation =
                    Some((challenge.evaluation(lab.at_start(), now), lab.commands().to_vec()));
                self.is_behind = true;
            }
        }
    }

    /// Continues the replay. Returns whether an event that a goal waits for has just happened.
    pub(super) fn catch_up(&mut self, challenge: &Challenge, deadline: &Deadline) -> bool {
        let (Some((evaluation, _)), true) = (&mut self.evaluation, self.is_behind) else {
            return false;
        };
        if !deadline.repeat_until(&mut || evaluation.advance(ENTRIES_PER_DEADLINE_CHECK)) {
            return false;
        }
        self.is_behind = false;
        self.standings.resize(challenge.goals.len(), GoalStanding::default());
        let mut has_happened = false;
        for (index, (finding, goal)) in
            evaluation.findings().iter().zip(&challenge.goals).enumerate()
        {
            let standing = &mut self.standings[index];
            has_happened |= finding.holds
                && !standing.is_met
                && matches!(goal.condition, Condition::Happens(_));
            *standing = GoalStanding {
                is_met: finding.holds,
                measurement: evaluation.measurement(index),
                shortfall: evaluation.shortfall(index),
            };
        }
        has_happened
    }
}

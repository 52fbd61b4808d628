//! Twins: two runs in lockstep, and their first difference.

mod companion;
mod comparison;
mod reader;
mod setting;

pub use companion::Companion;
pub use comparison::{ComparisonSummary, DifferingOperation, UnpairedCounts};
pub use setting::TwinSetting;

use ringside_sim::Entry;
use ringside_store::Instant;

use crate::lab::Lab;
use crate::run::CommandError;
use crate::scenario::Command;
use comparison::Comparison;

/// The approximate number of journal entries by which one run may get ahead of the other.
const SLICE: u64 = 4_000;

/// Two runs that advance in lockstep.
///
/// A random draw depends on the event that it is for, not on the order of draws. Two runs of one scenario and
/// one seed therefore share all the randomness that they can: the same clients send requests at the same
/// instants, and each message takes as long as its twin. A write whose key is busy in one run moves to another key
/// there, or is skipped. Any difference is caused by what was changed.
#[derive(Clone, Debug)]
pub struct Twins {
    runs: [Lab; 2],
    comparison: Comparison,
}

impl Twins {
    /// Pairs two runs in their present states.
    pub fn of(first: Lab, second: Lab) -> Self {
        let comparison = Comparison::new(first.scenario());
        Self { runs: [first, second], comparison }
    }

    /// Pairs a run with a copy of its present state, and executes `change` in the copy.
    ///
    /// # Errors
    ///
    /// The errors of [`Lab::command`] for `change`.
    pub fn with(lab: Lab, change: Command) -> Result<Self, CommandError> {
        let mut other = lab.clone();
        other.command(change)?;
        Ok(Self::of(lab, other))
    }

    /// Returns the two runs.
    pub const fn sides(&self) -> &[Lab; 2] {
        &self.runs
    }

    /// Executes a command in both runs, at their present times.
    ///
    /// # Errors
    ///
    /// The errors of [`Lab::command`]. If the second run refuses the command, the first has executed it.
    pub fn command(&mut self, command: &Command) -> Result<(), CommandError> {
        self.runs.iter_mut().try_for_each(|lab| lab.command(command.clone()).map(|_| ()))
    }

    /// Advances both runs to `until`.
    pub fn advance_to(&mut self, until: Instant) {
        let Self { runs: sides, comparison } = self;
        let mut arrived = [false; 2];
        while arrived != [true; 2] {
            // The run that is behind goes on: the comparison keeps a limited number of operations that wait for the other
            // side.
            let side = usize::from(arrived[0] || (!arrived[1] && sides[1].now() < sides[0].now()));
            let sink = &mut |entry: &Entry| comparison.observe(side, entry);
            arrived[side] = sides[side].advance_with(until, SLICE, sink);
        }
    }

    /// Advances both runs towards `until`, but stops each one after about `most` further journal entries.
    /// Returns whether both have reached `until`.
    pub fn advance(&mut self, until: Instant, most: u64) -> bool {
        let Self { runs: sides, comparison } = self;
        let mut arrived = true;
        for (side, lab) in sides.iter_mut().enumerate() {
            arrived &= lab.advance_with(until, most, &mut |entry| comparison.observe(side, entry));
        }
        arrived
    }

    /// Returns the earliest requested operation whose answers or latencies differ, or `None` if none is
    /// known.
    pub const fn first(&self) -> Option<&DifferingOperation> {
        self.comparison.first_difference()
    }

    /// Returns the earliest requested operation whose answers differ, or `None` if none is known.
    pub const fn first_answer_difference(&self) -> Option<&DifferingOperation> {
        self.comparison.first_answer_difference()
    }

    /// Returns the number of operations that have ended in both runs, and the number of those with different
    /// answers.
    pub const fn compared(&self) -> (u64, u64) {
        self.comparison.comparison_counts()
    }

    /// Returns the comparison for a file, whose texts are English in any language.
    pub fn compared_in_english(&self) -> ComparisonSummary {
        self.comparison.in_english()
    }

    /// Returns the two runs, which go on by themselves from now on.
    pub fn into_sides(self) -> [Lab; 2] {
        self.runs
    }
}

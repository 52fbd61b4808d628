//! The timeline of a run: its latest time, its branches and its marks.

use std::rc::Rc;

use ringside_lab::Instant;
use ringside_lab::timeline::Column;
use ringside_language::text;

use crate::format;

/// The position of a run in time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TimelinePosition {
    /// The furthest moment that the run has reached.
    pub furthest: Instant,
    /// Its operations and changes.
    pub columns: Rc<Vec<Column>>,
    /// The indices of the columns at which an alert began or ended. It is empty while alerts are not shown.
    pub alert_columns: Vec<usize>,
    /// The number of columns that lie behind the present moment.
    pub past_column_count: usize,
    /// The names of the branches, in the order in which they began.
    pub branch_names: Rc<Vec<RunName>>,
    /// The index of the branch that is shown.
    pub shown_branch: usize,
}

/// The name of a run or a fork.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunName {
    /// Its number, from one.
    pub number: u32,
    /// The moment of the fork, or `None` for the run that was opened.
    pub forked_at: Option<Instant>,
}

impl RunName {
    /// The run that was opened.
    pub const FIRST: Self = Self { number: 1, forked_at: None };

    /// Returns the short name, such as `Run 2`.
    pub fn short_name(self) -> String {
        text!("Run {number}", number = self.number)
    }

    /// Returns the full name, such as `Run 2 (forked at 12.0 s)`.
    pub fn long(self) -> String {
        match self.forked_at {
            Some(at) => {
                let run = self.short_name();
                let at = format::seconds(at);
                text!("{run} (branched at {at})")
            }
            None => self.short_name(),
        }
    }
}

/// Returns the label of each column that changes N, R or W. Neighbouring changes share the label of the last. Once a
/// label has no room, all earlier ones are left out too, because they would seem to hold for the requests after it.
pub fn quorum_labels(columns: &[Column], alerts: &[usize]) -> Vec<Option<String>> {
    // A label is as wide as three columns at their widest, and as a third of a phone's timeline.
    let apart = (columns.len() / 3).max(3);
    let mut labels = vec![None; columns.len()];
    let mut later = None;
    let mut needs_label = true;
    for (index, column) in columns.iter().enumerate().rev() {
        needs_label |= column.reads + column.writes + column.failed > 0;
        let Some(quorum) = column.quorum.filter(|_| needs_label) else { continue };
        let is_near_alert = alerts.iter().any(|alert| alert.abs_diff(index) <= apart / 2);
        if is_near_alert || later.is_some_and(|later| later - index < apart) {
            break;
        }
        labels[index] = Some(format!("N{} R{} W{}", quorum.n(), quorum.r(), quorum.w()));
        later = Some(index);
        needs_label = false;
    }
    labels
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_branch_says_when_it_began() {
        let fork = RunName { number: 2, forked_at: Some(Instant::from_us(12_000_000)) };
        assert_eq!([fork.long(), RunName::FIRST.long()], ["Run 2 (branched at 12.0 s)", "Run 1"]);
    }
}

//! The checklist: things for a newcomer to try, which are ticked off once they have happened in the run.
//!
//! A task is done when the journal has its event, and the user's own commands caused that event. Operations of the
//! workload, of the scenario's schedule and of plans do not count.

mod progress;

pub(crate) use progress::Progress;

use ringside_language::text;

/// A task of the checklist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Task {
    /// Read a value that one has put.
    ReadBack,
    /// Get a read that misses the last acknowledged write.
    StaleRead,
    /// Get a put that fails.
    FailedPut,
    /// Get a read that returns two versions or more.
    Siblings,
    /// Heal a fault, and see a replica receive the writes that it missed.
    Repair,
}

impl Task {
    /// All tasks, in the order in which they are listed.
    pub const ALL: [Self; 5] =
        [Self::ReadBack, Self::StaleRead, Self::FailedPut, Self::Siblings, Self::Repair];

    /// Returns the name for storage.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ReadBack => "read-back",
            Self::StaleRead => "stale-read",
            Self::FailedPut => "failed-put",
            Self::Siblings => "siblings",
            Self::Repair => "repair",
        }
    }

    /// Finds the task of a name, or returns `None` if there is none.
    pub fn find(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|task| task.name() == name)
    }

    /// Returns the task as an order to the user.
    pub fn title(self) -> &'static str {
        match self {
            Self::ReadBack => text!("Write a value and read it back"),
            Self::StaleRead => text!("Make a read miss the last write"),
            Self::FailedPut => text!("Make a write fail"),
            Self::Siblings => text!("Get two siblings"),
            Self::Repair => text!("Heal, and see the repair"),
        }
    }

    /// Returns what the task shows.
    pub fn lesson(self) -> &'static str {
        match self {
            Self::ReadBack => {
                text!(
                    "A write succeeds once W replicas confirm it, and a read once R replicas answer."
                )
            }
            Self::StaleRead => {
                text!(
                    "If R + W is not larger than N, a read may hear only from replicas that the \
                     last write has not reached."
                )
            }
            Self::FailedPut => text!("A write fails if fewer than W replicas confirm it."),
            Self::Siblings => {
                text!(
                    "When two clients write at the same time, neither has seen the other\u{2019}s \
                     write. The store keeps both, as siblings."
                )
            }
            Self::Repair => {
                text!("A read compares the replicas, and updates the stale ones.")
            }
        }
    }
}

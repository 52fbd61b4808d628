//! The observations that a caller of a run asks for.

/// The observations that a caller of a run asks for. They do not change the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Interest {
    /// Everything that the app shows.
    #[default]
    Everything,
    /// The summary, the measurements and the marks, and every entry of the journal while it is written. Frames, logs,
    /// explanations, versions, exchanges, hazards and verdicts stay empty.
    Journal,
    /// As [`Interest::Journal`], but without the entries about messages, and about single answers to coordinators,
    /// unless they belong to a request of the user.
    Operations,
}

impl Interest {
    /// Whether the observers for the views are on. If they are off, only the run checker reads the journal.
    pub(crate) const fn has_details(self) -> bool {
        matches!(self, Self::Everything)
    }
}

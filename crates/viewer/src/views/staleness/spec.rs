//! The policy and the messages of the Staleness view.

use ringside_lab::RequestId;
use ringside_language::label;

use crate::state::view::{ViewPace, ViewSpec};

pub(crate) const SPEC: ViewSpec = ViewSpec {
    name: "Staleness",
    alias: None,
    title: label!("Staleness"),
    tooltip: label!("The staleness curve, charts and alerts"),
    shortcut_key: 'S',
    tab_id: "tab-staleness",
    pace: ViewPace::RealTime,
    keeps_outcome: false,
    needs_predictions: true,
};

/// A step from a figure to one of its reads, or back.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum StalenessMessage {
    /// Shows a recent stale read.
    ShowStaleRead,
    /// Shows a stale read that ended between two times, in milliseconds.
    ShowStaleReadBetween([f64; 2]),
    ShowRead(RequestId),
    /// Opens "Why?". If the read's steps are no longer kept, the run goes back to it first.
    Explain(RequestId),
    Back,
}

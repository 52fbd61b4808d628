//! The messages that lead from a figure to one of its cases.

use ringside_lab::timeline::{Among, CaseKind, Column};
use ringside_lab::{Key, RequestId};

use crate::format;
use crate::state::offer::Offer;
use crate::state::view_params::WayBackParams;

/// A step from a figure to one request or key, or back.
#[derive(Clone, Debug, PartialEq)]
pub enum CaseMessage {
    /// Shows a recent case among those that a figure counts.
    Show(CaseKind, Among),
    ShowStaleRead(RequestId),
    /// Shows a key in "One key".
    ShowKey(Key),
    /// Shows a key in Versions.
    ShowSiblings(Key),
    /// Shows the traffic's latest request in the open view.
    ShowLatestRequest,
    /// Opens "Why?". If the steps of a stale read are no longer kept, the run goes back to it first.
    Explain(RequestId),
    /// Switches to the traffic with shared keys, and watches it.
    ShareKeys,
    Back,
    /// Goes to a request on the timeline, and shows it in "One key".
    ShowColumn(Column),
    /// Takes the shown key for a case, because an address has its way back.
    Resume(WayBackParams),
}

impl CaseMessage {
    /// Says what a click that sends this message opens.
    pub fn title(&self) -> String {
        match self {
            Self::Show(kind, _) => Offer::Show(*kind).label(),
            Self::ShowKey(key) | Self::ShowSiblings(key) => format::client_text(key.name()),
            _ => Offer::Show(CaseKind::StaleRead).label(),
        }
    }
}

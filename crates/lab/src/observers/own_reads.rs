//! The user's own reads under the present N, R and W.

use ringside_sim::{ClientId, Cluster, Entry, EntryKind, Outcome};
use ringside_store::Response;

use super::{Anomalies, Anomaly, Observer};

/// The number of the latest reads that are listed.
const MAX_LISTED: usize = 8;

/// The answered reads of people since N, R, W or a consistency level changed.
#[derive(Clone, Debug, Default)]
pub(crate) struct OwnReads {
    /// Whether there has been such a change.
    pub(crate) follows_change: bool,
    pub(crate) reads: u64,
    pub(crate) stale: u64,
    /// Whether each of the latest reads was stale, oldest first.
    pub(crate) latest: Vec<bool>,
}

impl Observer for OwnReads {
    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_entry(&mut self, entry: &Entry, anomalies: &Anomalies) {
        match entry.kind {
            _ if entry.kind.changes_quorums() => {
                *self = Self { follows_change: true, ..Self::default() };
            }
            EntryKind::Returned { request, outcome: Outcome::Answered(Response::Found { .. }) }
                if ClientId::of(request).is_user() =>
            {
                let is_stale = anomalies.for_request(request).iter().any(Anomaly::is_stale);
                self.reads += 1;
                self.stale += u64::from(is_stale);
                if self.latest.len() == MAX_LISTED {
                    self.latest.remove(0);
                }
                self.latest.push(is_stale);
            }
            _ => {}
        }
    }
}

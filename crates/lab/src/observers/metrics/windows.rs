//! The latest writes with their inconsistency windows, and the reads since.

use std::collections::VecDeque;

use ringside_staleness::Finding;
use ringside_store::{Instant, NodeId, Position, RequestId};

const MAX_WRITES: usize = 400;
const MAX_READS: usize = 4_000;

/// A request that has ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EndedRequest {
    pub(crate) request: RequestId,
    /// The hash of its key.
    pub(crate) key: Position,
    pub(crate) began: Instant,
    /// The last node that its client asked, if it has reached one.
    pub(crate) coordinator: Option<NodeId>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct AcknowledgedWrite {
    pub(crate) ended: EndedRequest,
    pub(crate) ok: Instant,
    /// The time at which it converged or was lost.
    pub(crate) closed: Option<Instant>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct RecentWindows {
    pub(crate) writes: VecDeque<AcknowledgedWrite>,
    /// Each read with whether it was stale.
    pub(crate) reads: VecDeque<(EndedRequest, bool)>,
}

impl RecentWindows {
    /// Records a finding of the oracle. That of a read or a write is about the request that has `ended` last.
    pub(super) fn record(&mut self, at: Instant, finding: &Finding, ended: Option<EndedRequest>) {
        let Some(ended) = ended else { return };
        let closing = match *finding {
            Finding::Write(_) => {
                if self.writes.len() == MAX_WRITES {
                    self.writes.pop_front();
                }
                return self.writes.push_back(AcknowledgedWrite { ended, ok: at, closed: None });
            }
            Finding::Read(read) => {
                if self.reads.len() == MAX_READS {
                    self.reads.pop_front();
                }
                return self.reads.push_back((ended, read.is_stale()));
            }
            // The finding names no write, but it tells the time of the ok.
            Finding::Converged { took_us } => {
                let ok = Instant::from_us(at.as_us() - took_us);
                let mut since = self.writes.iter_mut().rev().take_while(|write| write.ok >= ok);
                since.find(|write| write.ok == ok && write.closed.is_none())
            }
            Finding::Lost { request, had_converged: false } => {
                self.writes.iter_mut().rfind(|write| write.ended.request.0 == request)
            }
            _ => None,
        };
        if let Some(write) = closing {
            write.closed = Some(at);
        }
    }
}

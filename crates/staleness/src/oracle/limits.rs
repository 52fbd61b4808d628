//! The oracle's memory limits.

/// The limits on what the oracle remembers. Each field says how the oracle counts anything beyond its limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OracleLimits {
    /// The maximum number of acknowledged writes, over all keys. The newest writes are kept, and always the newest
    /// write of each key. An answer that is older than all remembered writes of its key counts as missing the writes
    /// that began after such an answer was first read.
    pub writes: usize,
    /// The maximum number of acknowledged writes that have not converged. Beyond this limit, the oldest is given up.
    pub pending: usize,
    /// The maximum number of sessions, each a pair of client and key. Beyond this limit, a session that has not been
    /// used recently is evicted, and starts afresh if it is used again.
    pub sessions: usize,
}

impl Default for OracleLimits {
    fn default() -> Self {
        Self { writes: 500_000, pending: 500_000, sessions: 200_000 }
    }
}

//! The memory that the runs of a table need.

use super::Table;

/// The memory for all cells that are measured at once.
const BUDGET_BYTES: f64 = 1.2e9;

/// Upper estimates of the bytes that a run keeps for each request, and for each key or open request: once for its
/// client, and once for each replica.
const REQUEST_BYTES: f64 = 150.0;
const CLIENT_BYTES: f64 = 1_000.0;
const REPLICA_BYTES: f64 = 400.0;

impl Table {
    /// Returns how many cells can be measured at once. At zero, the traffic is too heavy to be measured at all.
    pub fn cells_that_fit(&self) -> usize {
        let seconds = (self.warm_up().as_ms() + 2.0 * self.phase_length().as_ms()) / 1e3;
        (BUDGET_BYTES / self.bytes_after(seconds)) as usize
    }

    fn bytes_after(&self, seconds: f64) -> f64 {
        let cluster = &self.scenario().cluster;
        let load = &self.scenario().workload;
        let requests = load.rate * seconds;
        let keys = f64::from(load.keys) + requests * load.insert_share;
        let open = load.rate * cluster.request_timeout.as_ms() / 1e3;
        requests * REQUEST_BYTES
            + (requests.min(keys * f64::from(load.clients)) + open) * CLIENT_BYTES
            + (requests.min(keys) + open) * f64::from(cluster.n) * REPLICA_BYTES
    }
}

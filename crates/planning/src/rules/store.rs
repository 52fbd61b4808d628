//! The production stores that monitoring rules can be exported for.
//!
//! None of these stores measures an SLO's indicators, such as the rate of stale reads. So for each indicator, this
//! module picks a *proxy*: those of the store's existing metrics that approximate the indicator best.

use ringside_language::text;
use ringside_staleness::slo::Indicator;

use super::sli::{EventCount, Sli};

/// The counter of `ScyllaDB`'s read repairs. `ScyllaDB` does not export it until the first repair.
pub(super) const SCYLLA_REPAIRS: &str = "scylla_storage_proxy_coordinator_foreground_read_repairs";
/// The counter of `ScyllaDB`'s reads.
pub(super) const SCYLLA_READS: &str = "scylla_storage_proxy_coordinator_read_latency_count";

/// A production store that monitoring rules can be exported for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Store {
    /// Apache Cassandra, with the metric names from the JMX exporter's example configuration.
    #[default]
    Cassandra,
    /// `ScyllaDB`, with the metric names from its own exporter.
    Scylla,
    /// Riak KV, with the metric names from its `/stats` endpoint.
    Riak,
}

/// The store's metrics that best approximate an indicator, as a share of bad events among all events.
/// `Store::proxy_sli` converts this struct into an [`Sli`] (service level indicator).
struct ProxyMetrics {
    name: &'static str,
    /// The noun for the events in descriptions, such as "reads".
    subject: &'static str,
    /// The words after `subject` that say what makes an event bad, such as "repaired a replica".
    bad_predicate: &'static str,
    /// The counters whose sum is the number of bad events.
    bad_event_counters: &'static [&'static str],
    /// The counters whose sum is the number of all events.
    all_event_counters: &'static [&'static str],
    /// An explanation for the user of how these metrics differ from the indicator.
    caveat: &'static str,
}

impl Store {
    /// All stores, in display order.
    pub const ALL: [Self; 3] = [Self::Cassandra, Self::Scylla, Self::Riak];

    /// Returns the name of the store.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Cassandra => "Cassandra",
            Self::Scylla => "ScyllaDB",
            Self::Riak => "Riak",
        }
    }

    /// Describes in a sentence what the store counts instead of staleness.
    pub fn describe(self) -> &'static str {
        match self {
            Self::Cassandra => text!(
                "Cassandra counts reads whose replicas disagreed, and writes that did not reach all replicas in time."
            ),
            Self::Scylla => text!(
                "ScyllaDB counts reads whose replicas disagreed, and hints for replicas that missed a write."
            ),
            Self::Riak => {
                text!("Riak counts read repairs, and which replicas were out of date.")
            }
        }
    }

    /// Returns the store's identifier, for use in the names of rules and objects.
    pub(super) const fn id(self) -> &'static str {
        match self {
            Self::Cassandra => "cassandra",
            Self::Scylla => "scylla",
            Self::Riak => "riak",
        }
    }

    /// Returns a sentence that says which exporter the metric names come from.
    pub(super) const fn metrics_source(self) -> &'static str {
        match self {
            Self::Cassandra => {
                "The metric names come from the Prometheus JMX exporter with \
                 examples/cassandra.yml. Add \"org.apache.cassandra.metrics:type=ClientRequest,*\" \
                 and \"org.apache.cassandra.metrics:type=Keyspace,name=*IdealCL*,*\" to the objects \
                 that it exports."
            }
            Self::Scylla => "The metric names come from ScyllaDB's own exporter (port 9180).",
            Self::Riak => {
                "The metric names are the fields of Riak's /stats with the prefix riak_, as a JSON \
                 exporter writes them."
            }
        }
    }

    /// Returns the store's closest approximation of an indicator, or `None` for lost writes, which no store can detect.
    pub(super) fn proxy_sli(self, indicator: Indicator) -> Option<Sli> {
        let proxy = match indicator {
            Indicator::StalenessAge { .. } | Indicator::StaleReadRate => self.stale_reads_proxy(),
            Indicator::Convergence { .. } => self.convergence_proxy(),
            Indicator::LostWrites | Indicator::FailedRequests | Indicator::ReadLatency { .. } => {
                return None;
            }
        };
        Some(Sli {
            name: format!("{}-{}", self.id(), proxy.name),
            subject: proxy.subject,
            bad_predicate: proxy.bad_predicate.to_owned(),
            bad_events: EventCount::from_counters(proxy.bad_event_counters),
            all_events: EventCount::from_counters(proxy.all_event_counters),
            proxy_caveat: Some(proxy.caveat),
        })
    }

    /// Returns the proxy for both the rate of stale reads and their age.
    const fn stale_reads_proxy(self) -> ProxyMetrics {
        match self {
            Self::Cassandra => ProxyMetrics {
                name: "read-repairs",
                subject: "reads",
                bad_predicate: "found replicas that disagreed",
                bad_event_counters: &["cassandra_readrepair_repairedblocking_count"],
                all_event_counters: &[
                    "cassandra_clientrequest_latency_seconds_count{clientrequest=\"Read\"}",
                ],
                caveat: "This metric misses reads at ONE and reads whose replicas are all stale, \
                     because nothing differs then. It does not show how stale an answer was. It \
                     also counts fresh reads that saw one stale replica. Tables with read_repair = \
                     'NONE' are counted in reconcileread instead.",
            },
            Self::Scylla => ProxyMetrics {
                name: "read-repairs",
                subject: "reads",
                bad_predicate: "found replicas that disagreed",
                bad_event_counters: &[SCYLLA_REPAIRS],
                all_event_counters: &[SCYLLA_READS],
                caveat: "This metric misses reads at ONE and reads whose replicas are all stale, \
                     because nothing differs then. It does not show how stale an answer was. It \
                     also counts fresh reads that saw one stale replica. The repair counter is \
                     absent until it is above 0, so increase and rate miss its first burst; the \
                     rules from ringside export prometheus count it.",
            },
            Self::Riak => ProxyMetrics {
                name: "read-repairs",
                subject: "reads",
                bad_predicate: "repaired a replica",
                bad_event_counters: &["riak_read_repairs_total"],
                all_event_counters: &["riak_node_gets_total"],
                caveat: "This metric does not show how stale an answer was. It also counts fresh reads: \
                     Riak compares the answers of all N replicas, including late ones, so a repair \
                     shows that some replica was stale, not that a client saw it.",
            },
        }
    }

    /// Returns the proxy for convergence time, which is how long a write takes to reach all replicas.
    const fn convergence_proxy(self) -> ProxyMetrics {
        match self {
            Self::Cassandra => ProxyMetrics {
                name: "writes-not-on-all-replicas",
                subject: "writes",
                bad_predicate: "did not reach all replicas in time",
                bad_event_counters: &["cassandra_keyspace_writefailedidealcl_count"],
                all_event_counters: &[
                    "cassandra_keyspace_writefailedidealcl_count",
                    "cassandra_keyspace_idealclwritelatency_seconds_count",
                ],
                caveat: "Needs ideal_consistency_level: ALL in cassandra.yaml (4.0 and later; it is off \
                     by default). The limit is write_request_timeout, not the SLO's limit. This \
                     metric does not show when hints and repairs deliver the write.",
            },
            Self::Scylla => ProxyMetrics {
                name: "hints",
                subject: "writes",
                bad_predicate: "left a hint for a replica",
                bad_event_counters: &["scylla_hints_manager_written"],
                all_event_counters: &["scylla_storage_proxy_coordinator_write_latency_count"],
                caveat: "A write leaves one hint for each replica that was down or did not answer \
                     within the write timeout, whatever the SLO's limit is. This metric does not \
                     show when hints are delivered, and misses all writes for a node that has been \
                     down for longer than max_hint_window_in_ms.",
            },
            Self::Riak => ProxyMetrics {
                name: "replicas-behind",
                subject: "reads",
                bad_predicate: "found a stale primary replica",
                bad_event_counters: &[
                    "riak_read_repairs_primary_outofdate_count",
                    "riak_read_repairs_primary_notfound_count",
                ],
                all_event_counters: &["riak_node_gets_total"],
                caveat: "A write that has not converged is counted only when its key is read, and its \
                     age is not shown. This metric misses what active anti-entropy finds (riak \
                     admin aae-status).",
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_store_has_a_proxy_for_staleness_and_convergence_and_says_what_it_misses() {
        for store in Store::ALL {
            for indicator in [
                Indicator::StaleReadRate,
                Indicator::StalenessAge { quantile: 0.95 },
                Indicator::Convergence { quantile: 0.999 },
            ] {
                let sli = store.proxy_sli(indicator).expect("it has one");
                assert!(sli.proxy_caveat.is_some_and(|misses| misses.contains("This metric ")));
                let metrics = sli.bad_events.counters.iter().chain(&sli.all_events.counters);
                assert!(
                    metrics.map(|(_, metric)| metric).all(|metric| metric.starts_with(store.id()))
                );
            }
        }
    }
}

//! Observers of a run. They record its journal and the nodes' true state, for the views.
//!
//! An observer only reads, so the run is the same without it. The [`RunChecker`] is always present, and finds the operations
//! that a single server would have answered differently. [`Observers`] lists the others.

mod anomalies;
pub(crate) mod gossip;
pub(crate) mod hazards;
mod interest;
mod interventions;
pub(crate) mod latest_join;
mod line;
mod marks;
mod mechanisms;
pub(crate) mod merkle;
pub(crate) mod metrics;
mod operation_log;
mod operations;
mod outcomes;
mod own_reads;
mod phases;
pub(crate) mod ring;
mod run_checker;
pub(crate) mod suspicions;
pub(crate) mod verdict;
pub(crate) mod versions;

pub use anomalies::Anomaly;
pub(crate) use anomalies::{Anomalies, FirstAnomaly, describe_anomalies};
pub use interest::Interest;
pub(crate) use interventions::FaultStep;
pub use line::{ChangeKind, Column};
pub use marks::{Mark, MarkKind};
pub use mechanisms::{
    DetectorCounters, ExchangeCounters, HintCounters, MailboxCounters, Mechanisms,
    ReadStrategyCounters, RepairCounters, SiblingCounters, StreamCounters, TombstoneCounters,
};
pub(crate) use operation_log::{OperationRecord, VersionRule};
pub use outcomes::Outcomes;
use phases::Phases;
pub use phases::{LastCase, Phase};
pub(crate) use run_checker::RunChecker;

use ringside_sim::{Cluster, Entry, Observation};

use gossip::PhiRecorder;
use interventions::Interventions;
use line::TimelineColumns;
use merkle::Exchanges;
use operation_log::OperationLog;
use operations::UserOperations;
use verdict::Histories;
use versions::VersionLogs;

/// An observer that collects the data for one view.
pub(crate) trait Observer: Clone {
    /// Whether it reads the entries about messages and single answers, which are most of a journal, too.
    const READS_MESSAGES: bool = false;

    /// Begins with a run at time zero.
    fn begin(cluster: &Cluster) -> Self;

    /// Reads an entry of the journal, after its anomalies are known.
    fn on_entry(&mut self, entry: &Entry, anomalies: &Anomalies);

    /// Processes an omniscient observation.
    fn on_observation(&mut self, _observation: &Observation) {}

    /// Returns a copy for a checkpoint. The copy may leave out data that is older than the checkpoint's journal.
    fn clone_for_checkpoint(&self) -> Self {
        self.clone()
    }
}

/// Declares the observers that the views need, one line for each.
macro_rules! observers {
    ($($name:ident: $kind:ty,)*) => {
        /// The observers of details.
        #[derive(Clone, Debug)]
        pub(crate) struct Observers {
            $(pub(crate) $name: $kind,)*
        }

        impl Observers {
            /// Begins with a run at time zero.
            pub(crate) fn begin(cluster: &Cluster) -> Self {
                Self { $($name: Observer::begin(cluster),)* }
            }

            /// Passes an entry of the journal to those that it concerns.
            pub(crate) fn observe(&mut self, entry: &Entry, anomalies: &Anomalies) {
                let about_operations = entry.kind.is_about_operations();
                $(if about_operations || <$kind>::READS_MESSAGES {
                    self.$name.on_entry(entry, anomalies);
                })*
            }

            /// Passes on an omniscient observation.
            pub(crate) fn record(&mut self, observation: &Observation) {
                $(self.$name.on_observation(observation);)*
            }

            /// Returns a copy for a checkpoint.
            pub(crate) fn clone_for_checkpoint(&self) -> Self {
                Self { $($name: self.$name.clone_for_checkpoint(),)* }
            }
        }
    };
}

observers! {
    exchanges: Exchanges,
    histories: Histories,
    interventions: Interventions,
    timeline_columns: TimelineColumns,
    latest_join: Option<latest_join::LatestJoin>,
    lineages: VersionLogs,
    operation_log: OperationLog,
    own_reads: own_reads::OwnReads,
    phases: Phases,
    phi: Option<PhiRecorder>,
    suspicions: suspicions::Suspicions,
    user_operations: UserOperations,
}

//! Causes of anomalies that the answer alone does not show: what the client had seen before, and what was dropped.

use ringside_language::text;
use ringside_sim::ClientId;
use ringside_store::settings::Order;
use ringside_store::version::{Siblings, Version};

use super::evidence::{OperationEvidence, SeenVersion};
use super::{Explanation, includes_write, version_name};
use crate::format::{capitalised, client_name, moment};
use crate::lab::Lab;
use crate::observers::Anomaly;

impl Explanation {
    /// Adds the versions that the client of a read knew before, and that the answer lacks.
    pub(super) fn explain_backward_read(
        &mut self,
        evidence: &OperationEvidence<'_>,
        anomalies: &[Anomaly],
        answer: &Siblings,
    ) {
        let who =
            capitalised(&client_name(ClientId::of(evidence.request_of(evidence.invoked_entry()))));
        for (anomaly, own) in [(Anomaly::BackwardRead, false), (Anomaly::MissedOwnWrite, true)] {
            if !anomalies.contains(&anomaly) {
                continue;
            }
            let mut known = evidence.versions_seen_by_client().into_iter().rev();
            let missing = known
                .find(|seen| seen.is_own_write == own && !includes_write(answer, seen.version));
            if let Some(SeenVersion { entry, version, .. }) = missing {
                let name = version_name(version);
                let at = moment(entry.at);
                let text = if own {
                    text!(
                        "{who} had written {name} by {at}, before this read began. The answer contains neither that version nor a newer one."
                    )
                } else {
                    text!(
                        "{who} had read {name} by {at}, before this read began. The answer contains neither that version nor a newer one."
                    )
                };
                self.add_sentence(text, &[entry], &[]);
            }
        }
    }

    /// Adds how the update of a read-modify-write was lost.
    pub(super) fn explain_overwritten(&mut self, anomalies: &[Anomaly], version: &Version) {
        let by = anomalies.iter().find_map(|anomaly| match anomaly {
            Anomaly::Overwritten { by } => Some(ClientId::of(*by).0),
            _ => None,
        });
        let Some(number) = by else { return };
        text!("this update was acknowledged, and then lost").clone_into(&mut self.heading);
        let text = text!(
            "Client {number} had read the same version, and replaced it without having seen {name}. A key has only one version here, so one of the two updates is lost.",
            name = version_name(version)
        );
        self.add_sentence(text, &[], &[]);
    }

    /// Adds how an acknowledged write was lost.
    pub(super) fn explain_lost(&mut self, lab: &Lab, anomalies: &[Anomaly], version: &Version) {
        let lost = anomalies.iter().find_map(|anomaly| match anomaly {
            Anomaly::Lost { at } => Some(*at),
            _ => None,
        });
        let Some(at) = lost else { return };
        text!("this write was acknowledged, and then lost").clone_into(&mut self.heading);
        let mut text = text!(
            "By {at}, all replicas agreed on other versions. None had {name} or a newer version.",
            at = moment(at),
            name = version_name(version)
        );
        if lab.run.cluster.settings().versions.order == Order::LastWriteWins {
            text.push(' ');
            text +=
                text!("The write with the latest timestamp wins, whatever its writer had read.");
        }
        self.add_sentence(text, &[], &[]);
    }
}

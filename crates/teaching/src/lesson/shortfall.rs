//! Says in plain words why a figure misses a goal.

use ringside_lab::Lab;
use ringside_lab::format::{configured_duration, list};
use ringside_lab::views::staleness::lagging_nodes;
use ringside_language::{count, text};
use ringside_store::{Duration, NodeId};

use super::Figure;

/// Lists the wiped nodes that lack data, and are not fetching it.
pub(super) fn unfilled_nodes(lab: &Lab) -> Vec<NodeId> {
    let can_fetch = lab.cluster().settings().streaming.on;
    let is_unfilled = |node: &NodeId| {
        lagging_nodes(lab).iter().any(|figures| {
            figures.node == *node && !(can_fetch && figures.gauges.keys_to_fetch > 0)
        })
    };
    let wiped = lab.cluster().nodes().filter(|view| view.disk.generation() > 0);
    wiped.map(|view| view.id).filter(is_unfilled).collect()
}

impl Figure {
    /// Says in a clause what a value of the figure means for the run.
    pub fn describe_value(self, value: f64, lab: &Lab) -> String {
        let number = value as u64;
        match self {
            Self::NodesDown if number > 0 => {
                count!(
                    number,
                    "{nodes} is down",
                    "{nodes} are down",
                    nodes = list(&lab.members_down())
                )
            }
            Self::UnfilledNodes if number > 0 => {
                text!("Wiped, and not refilled: {nodes}", nodes = list(&unfilled_nodes(lab)))
            }
            Self::LostWrites => {
                count!(number, "# write or delete was lost", "# writes or deletes were lost")
            }
            Self::WipedWrites => {
                count!(number, "A wipe has destroyed # write", "A wipe has destroyed # writes")
            }
            Self::Backlog => count!(number, "# stale replica is left", "# stale replicas are left"),
            Self::Succeeded => count!(number, "# request succeeded", "# requests succeeded"),
            Self::Overlap => {
                let quorum = lab.cluster().quorum();
                format!("R + W = {}, N = {}", quorum.r() + quorum.w(), quorum.n())
            }
            _ => text!("Now: {value}", value = self.format_for_goal(Some(value))),
        }
    }

    /// Says for how many `seconds` of the `wanted` time a harm has not happened, or returns `None` for other figures.
    pub(super) fn describe_calm(self, seconds: u64, wanted: Duration) -> Option<String> {
        let wanted = configured_duration(wanted);
        Some(match (self, seconds) {
            (Self::Failed, 0) => text!("Requests still fail").to_owned(),
            (Self::Failed, _) => text!("No failure for {seconds} of {wanted}"),
            (Self::StaleReads, 0) => text!("Some reads are stale").to_owned(),
            (Self::StaleReads, _) => text!("No stale read for {seconds} of {wanted}"),
            (Self::SlowReads, 0) => text!("Some reads are too slow").to_owned(),
            (Self::SlowReads, _) => text!("No slow read for {seconds} of {wanted}"),
            (Self::LostWrites, 0) => text!("Writes are being lost").to_owned(),
            (Self::LostWrites, _) => text!("No lost write for {seconds} of {wanted}"),
            _ => return None,
        })
    }
}

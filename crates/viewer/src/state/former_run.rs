//! The comparison of a run with the one that a change of the nodes, the tokens or the timeout has replaced under traffic.

use ringside_lab::format::{configured_duration, share_beside_limit, thousands};
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::views::staleness::{ClusterLoad, Limits};
use ringside_lab::{Duration, Lab, NodeId};
use ringside_language::{count, text};

use super::tokens::TokenChoice;

/// A setting that cannot change within a run.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ClusterSetting {
    Nodes(u16),
    Centres(u16),
    Zones(u16),
    /// The data centre of the clients.
    Clients(Option<u16>),
    /// The replicas in each data centre.
    Replicas(u16),
    Tokens(TokenChoice),
    /// The multiple of the random tokens that a node has.
    Weight(NodeId, u16),
    Timeout(Duration),
}

/// The last figures of the replaced run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FormerRun {
    setting: ClusterSetting,
    figures: Figures,
    /// The number of commands with which the new run has begun. Any further one ends the comparison.
    command_count: usize,
}

#[derive(Clone, Copy, Debug)]
struct Figures {
    /// The failed requests, and all requests.
    failures: [u64; 2],
    mean_load: f64,
    highest_load: f64,
}

impl Figures {
    /// Returns the figures of the present phase, once its traffic is measured.
    fn of(lab: &Lab) -> Option<Self> {
        let is_measured = lab.workload().on && ClusterLoad::is_measured(lab);
        let phase = lab
            .phases()
            .last()
            .filter(|phase| is_measured && phase.requests >= READS_FOR_A_RATE)?;
        let [_, mean_load, highest_load] = ClusterLoad::present(lab).spread(&lab.members());
        Some(Self { failures: [phase.failed, phase.requests], mean_load, highest_load })
    }
}

impl FormerRun {
    /// Measures a run that `setting` is about to replace.
    pub(crate) fn new(lab: &Lab, setting: ClusterSetting) -> Option<Self> {
        Some(Self { setting, figures: Figures::of(lab)?, command_count: 0 })
    }

    pub(crate) const fn until_after(self, command_count: usize) -> Self {
        Self { command_count, ..self }
    }

    /// Says what the setting has changed, until the user changes something else.
    pub(crate) fn compare_with(&self, lab: &Lab) -> Option<String> {
        let present = Figures::of(lab).filter(|_| lab.commands().len() == self.command_count)?;
        let both = [self.figures, present];
        let rate = |per_second: f64| thousands(per_second.round() as u64);
        let highest = |change: String| {
            let [old, new] = both.map(|figures| rate(figures.highest_load));
            text!("With {change}, the highest load of a node went from {old} to {new} a second.")
        };
        Some(match self.setting {
            ClusterSetting::Nodes(number) => {
                let [old, new] = both.map(|figures| rate(figures.mean_load));
                let [old_most, most] = both.map(|figures| rate(figures.highest_load));
                text!(
                    "With {number} nodes, the mean load went from {old} to {new} a second, and the highest from {old_most} to {most}."
                )
            }
            ClusterSetting::Tokens(TokenChoice::Even) => {
                highest(text!("evenly spaced tokens").to_owned())
            }
            ClusterSetting::Tokens(TokenChoice::Random(number)) => {
                highest(count!(number, "# random token each", "# random tokens each"))
            }
            ClusterSetting::Weight(node, weight) => {
                highest(text!("{weight}× the tokens for {node}"))
            }
            ClusterSetting::Timeout(timeout) => {
                let limit = Limits::of(lab).failed_share;
                let [old, new] = both.map(|Figures { failures: [failed, all], .. }| {
                    share_beside_limit(failed, all, limit)
                });
                let time = configured_duration(timeout);
                text!("With a timeout of {time}, failed requests went from {old} to {new}.")
            }
            _ => return None,
        })
    }
}

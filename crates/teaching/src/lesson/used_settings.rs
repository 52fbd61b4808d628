//! The settings under which the requests of a run were made, for goals that ask for a guarantee.

use ringside_lab::guarantees::{Invariant, why_key_lacks};
use ringside_lab::scenario::{Clock, Skew};
use ringside_lab::{Entry, EntryKind, Instant, Intervention, Lab, Scenario};

/// Each set of settings that a request has used, as a scenario without events.
#[derive(Clone, Debug)]
pub(super) struct UsedSettings {
    present: Scenario,
    is_present_used: bool,
    /// The settings with the time of their first request.
    used: Vec<(Instant, Scenario)>,
}

impl UsedSettings {
    pub(super) fn new(scenario: &Scenario) -> Self {
        Self {
            present: Scenario {
                events: Vec::new(),
                story: None,
                example: None,
                ..scenario.clone()
            },
            is_present_used: false,
            used: Vec::new(),
        }
    }

    pub(super) fn observe(&mut self, entry: &Entry) {
        let cluster = &mut self.present.cluster;
        match &entry.kind {
            EntryKind::Invoked { .. } if !self.is_present_used => {
                return self.use_present(entry.at);
            }
            EntryKind::Intervention(
                Intervention::Quorum(quorum) | Intervention::Levels { quorum, .. },
            ) => {
                cluster.n = quorum.n();
                cluster.r = quorum.r();
                cluster.w = quorum.w();
            }
            EntryKind::Intervention(Intervention::Settings(settings)) => {
                self.present.store.clone_from(settings);
            }
            EntryKind::Intervention(Intervention::Clock { node, skew }) => {
                cluster.clocks.retain(|clock| clock.node != *node);
                cluster.clocks.push(Clock {
                    node: *node,
                    skew: Skew(skew.skew_us),
                    drift_ppm: skew.drift_ppm,
                });
            }
            _ => return,
        }
        self.is_present_used = false;
    }

    fn use_present(&mut self, at: Instant) {
        let mut settings = self.present.clone();
        // A read must also meet the writes that an earlier, smaller W has confirmed.
        if let Some((_, earlier)) = self.used.last() {
            settings.cluster.w = settings.cluster.w.min(earlier.cluster.w);
        }
        self.used.push((at, settings));
        self.is_present_used = true;
    }

    /// Finds the first settings that would not guarantee an invariant even without faults, with their time and the reason.
    pub(super) fn first_without(
        &self,
        invariant: Invariant,
        key: &str,
        now: Instant,
    ) -> Option<(Instant, String)> {
        let used = self.used.iter().map(|(at, settings)| (*at, settings));
        used.chain(self.used.is_empty().then_some((now, &self.present))).find_map(
            |(at, settings)| {
                let reason = Lab::open(settings.clone()).map_or_else(
                    |error| Some(error.to_string()),
                    |lab| why_key_lacks(&lab, invariant, key),
                );
                Some((at, reason?))
            },
        )
    }
}

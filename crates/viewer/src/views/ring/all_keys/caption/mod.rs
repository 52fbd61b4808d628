//! The caption of "All keys". Its first line says what the last change has done to the whole store, and its second says why.
//!
//! It has sentences only for what the picture draws. In every other situation, it is the caption of "Over time".

mod outages;
mod repairs;

use ringside_lab::faults::{Fault, Impact};
use ringside_lab::frame::Frame;
use ringside_lab::timeline::{CaseKind, Timeline};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::{Phase, changes, rare_counts_of_phase};
use ringside_lab::{Duration, Instant, Lab};
use ringside_language::{count, text};

use super::{AllKeysFrame, RangeWords};
use crate::model::Snapshot;
use crate::state::offer::Offer;
use crate::views::staleness::experiment::is_of_settings_panel;
use crate::views::staleness::setting_claims::{describe_hint_limit, describe_refused_hints};
use crate::views::staleness::strips::main_changes;
use crate::views::staleness::{Trends, caption_of_over_time};

/// The time for which a change that has had all its effects stays in the caption.
const NEWS: Duration = Duration::from_secs(20);

/// A caption with its offers.
struct Finding {
    caption: Caption,
    offers: Vec<Offer>,
    /// The kinds of case that the caption is about, the main one first.
    cases: Vec<CaseKind>,
}

impl Finding {
    fn new(headline: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { caption: Caption::new(headline, detail), offers: Vec::new(), cases: Vec::new() }
    }

    fn counting() -> Self {
        Self::new(text!("Counting the keys …"), "")
    }

    fn about(self, case: CaseKind) -> Self {
        Self { cases: vec![case], ..self }
    }
}

/// The store at one moment.
struct Store<'view> {
    lab: &'view Lab,
    frame: &'view Frame,
    keys: &'view AllKeysFrame,
    words: RangeWords<'view>,
    /// The present phase, or `None` without traffic.
    phase: Option<Phase>,
}

/// Returns the caption and its offers.
pub(super) fn finding(
    timeline: &Timeline,
    snapshot: &Snapshot,
    keys: &AllKeysFrame,
    is_paused: bool,
    trends: &mut Trends,
) -> (Caption, Vec<Offer>) {
    let lab = timeline.lab();
    let store = Store {
        lab,
        frame: &snapshot.frame,
        keys,
        words: RangeWords::new(snapshot),
        phase: lab.traffic_phase().filter(|_| lab.workload().on),
    };
    let Finding { caption, mut offers, cases } = match store.of_picture() {
        Some(finding) => store.with_refused_hints(finding),
        None if store.phase.is_some() => store.of_over_time(is_paused, trends),
        None => store.of_stored_keys(),
    };
    if store.phase.is_none() {
        offers.insert(0, Offer::StartTraffic);
    } else {
        let exists = |kind: &CaseKind| match kind {
            CaseKind::Conflict if store.conflicts() > Some(0) => true,
            _ => timeline.has_case(*kind),
        };
        offers.extend(cases.into_iter().find(exists).map(Offer::Show));
    }
    let is_step =
        |offer: &Offer| !matches!(offer, Offer::Show(_) | Offer::ShareKeys | Offer::ShowOverTime);
    if lab.faults().holds(Fault::Cuts) && !offers.first().is_some_and(is_step) {
        offers.insert(0, Offer::Heal);
    }
    (caption, offers)
}

impl Store<'_> {
    /// Returns the number of keys in conflict, once they are counted.
    fn conflicts(&self) -> Option<u64> {
        self.keys.census.as_ref().map(|census| census.conflicts)
    }

    /// Whether the last change was made in Settings a short while ago. "Over time" has the figures that answer it.
    fn has_new_setting(&self) -> bool {
        let Some(phase) = self.phase.filter(|phase| self.lab.now().since(phase.from) <= NEWS)
        else {
            return false;
        };
        let changes = main_changes(&changes(self.lab));
        phase.from > Instant::ZERO
            && changes
                .last()
                .is_some_and(|last| last.at == phase.from && is_of_settings_panel(last))
    }

    /// Words what the picture draws, if that tells the story.
    fn of_picture(&self) -> Option<Finding> {
        // "Over time" counts the reads that meet a conflict, and in a partition there are none.
        let are_keys_split = self.frame.workload.shared_keys && !self.words.sides.is_empty();
        if self.has_new_setting() && !are_keys_split {
            None
        } else if self.lab.faults().list().iter().all(|fault| fault.impact() == Impact::Misdates) {
            let Some(census) = &self.keys.census else { return Some(Finding::counting()) };
            self.of_new_ring().or_else(|| self.of_recovery(census))
        } else if !self.keys.reach.is_exact {
            // With fallbacks, the band names no side, but the conflicts are drawn.
            self.of_shared_keys().filter(|_| self.frame.settings.uses_fallbacks())
        } else if self.words.sides.is_empty() {
            self.of_crash()
        } else {
            Some(self.of_partition())
        }
    }

    /// Replaces the second line by the number of refused hints, if the present phase has any.
    fn with_refused_hints(&self, mut finding: Finding) -> Finding {
        let refused = rare_counts_of_phase(self.lab, self.lab.phases().len() - 1).refused_hints;
        if refused > 0 {
            let sentences =
                [Some(describe_refused_hints(refused)), describe_hint_limit(self.frame)];
            finding.caption.detail = sentences.into_iter().flatten().collect::<Vec<_>>().join(" ");
        }
        finding
    }

    fn of_over_time(&self, is_paused: bool, trends: &mut Trends) -> Finding {
        let (finding, cases) = caption_of_over_time(self.lab, self.frame, is_paused, trends);
        let can_split = self.lab.faults().is_empty() && self.lab.members().len() > 1;
        let next = finding.offer.or(can_split.then_some(Offer::Partition));
        let offers = next.into_iter().chain([Offer::ShowOverTime]).collect();
        Finding { caption: finding.caption, offers, cases }
    }

    fn of_stored_keys(&self) -> Finding {
        let Some(census) = &self.keys.census else { return Finding::counting() };
        Finding::new(
            count!(census.stored, "# key is stored.", "# keys are stored."),
            text!("Start traffic to see what clients get."),
        )
    }
}

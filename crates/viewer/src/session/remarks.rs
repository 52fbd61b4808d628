//! What the caption says about the user's last action, beyond what the run's journal tells.

use ringside_lab::format::thousands;
use ringside_lab::frame::{Frame, Totals};
use ringside_lab::views::ring::Caption;
use ringside_lab::{Instant, Lab, Settings};
use ringside_language::{count, text};

use super::Session;
use crate::state::mechanism::Mechanism;

/// An addition to the caption, which lasts until the next action.
#[derive(Clone, Debug)]
pub(crate) enum Remark {
    /// The result of a measurement, which is the whole caption.
    Result(Caption),
    /// What the action has changed besides, which follows the caption's second line.
    SideEffects(String),
    /// A choice that changes only later requests. It follows the second line in every view.
    Choice(String),
}

/// A remark, with the time and the number of commands after its action.
pub(super) struct DatedRemark {
    remark: Remark,
    at: Instant,
    command_count: usize,
}

impl Session {
    pub(crate) fn remark(&self) -> Option<&Remark> {
        let DatedRemark { remark, at, command_count } = self.remark.as_ref()?;
        (*at <= self.lab().now() && *command_count == self.lab().commands().len()).then_some(remark)
    }

    /// Takes the result of a measurement, or a choice, out of the caption, because another picture has its own.
    pub(crate) fn dismiss_result(&mut self) {
        self.remark.take_if(|dated| matches!(dated.remark, Remark::Result(_) | Remark::Choice(_)));
    }

    pub(super) fn set_remark(&mut self, remark: Remark) {
        let lab = self.lab();
        self.remark =
            Some(DatedRemark { remark, at: lab.now(), command_count: lab.commands().len() });
    }

    pub(crate) fn add_side_effect(&mut self, mut sentence: String) {
        if let Some(Remark::SideEffects(earlier)) = self.remark() {
            sentence = format!("{earlier} {sentence}");
        }
        self.set_remark(Remark::SideEffects(sentence));
    }

    /// Names each mechanism that has been switched since the settings were `before`, except the one that the user chose.
    pub(crate) fn report_switches(&mut self, before: &Settings, chosen: Option<Mechanism>) {
        for mechanism in Mechanism::MAIN.into_iter().chain([Mechanism::Gossip]) {
            let is_on = mechanism.is_on(self.lab().cluster().settings());
            if is_on != mechanism.is_on(before) && Some(mechanism) != chosen {
                let name = mechanism.title();
                self.add_side_effect(if is_on {
                    text!("{name} is now on.")
                } else {
                    text!("{name} is now off.")
                });
            }
        }
    }

    /// Puts the reads since the counters were `before` into the caption.
    pub(super) fn report_measurement(&mut self, before: &Totals) {
        let Frame { totals, quorum, .. } = self.selected_frame();
        let answered = totals.reads.ok - before.reads.ok;
        let failed = totals.reads.failed - before.reads.failed;
        let headline = text!(
            "Of {reads} reads, {stale} got a stale value, and {failed} failed.",
            reads = thousands(answered + failed),
            stale = thousands(totals.stale_reads - before.stale_reads),
            failed = thousands(failed)
        );
        let detail = text!(
            "Measured with N = {n}, R = {r} and W = {w}.",
            n = quorum.n(),
            r = quorum.r(),
            w = quorum.w()
        );
        self.set_remark(Remark::Result(Caption::new(headline, detail)));
    }

    pub(super) fn report_destroyed_hints(&mut self, count_before: u64) {
        let destroyed = count_before.saturating_sub(hint_count(self.lab()));
        if destroyed > 0 {
            self.add_side_effect(count!(
                destroyed,
                "# hint was destroyed.",
                "# hints were destroyed."
            ));
        }
    }
}

/// Counts the hints that members keep.
pub(super) fn hint_count(lab: &Lab) -> u64 {
    let members = lab.cluster().nodes().filter(|node| !lab.cluster().is_gone(node.id));
    members.map(|node| u64::from(node.disk.hints().len())).sum()
}

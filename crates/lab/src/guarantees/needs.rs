//! Finds settings that need another setting to have their intended effect. For example, a sloppy quorum needs gossip.

use ringside_language::text;
use ringside_store::settings::{Ask, Holder, Order};
use ringside_store::{Quorum, Settings};

use super::CentresGuarantee;
use crate::scenario::Command;
use DependentSetting as S;

/// A setting that can depend on another setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DependentSetting {
    /// The sloppy quorum.
    Sloppy,
    /// Digest reads, in which one replica sends its versions and the others send only a hash.
    Digests,
    /// Speculative reads, in which a slow read asks one more replica.
    Speculation,
    /// Register mode, which makes each key a linearizable register.
    Register,
    /// The truncation of vector clocks to a maximum number of entries.
    Truncation,
    /// The membership of nodes: joins, leaves and removals.
    Membership,
}

/// A setting that does not have its intended effect, with the change that would fix this.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnmetDependency {
    /// The ineffective setting.
    pub setting: DependentSetting,
    /// The reason why the setting is ineffective, in a sentence.
    pub reason: &'static str,
    /// The description of the fix, in the imperative, such as `Switch gossip on`.
    pub fix_description: &'static str,
    do_quorums_overlap: bool,
}

impl UnmetDependency {
    /// Returns the command that applies the fix to `settings` or `quorum`, and changes nothing else.
    pub fn fix_command(&self, settings: &Settings, quorum: Quorum) -> Command {
        let mut new_settings = settings.clone();
        match self.setting {
            S::Sloppy => {
                new_settings.gossip.on = true;
                new_settings.hints.on = true;
                // Hints count towards W, and fallback nodes keep them.
                new_settings.hints.count = true;
                new_settings.hints.holder = Holder::StandIn;
            }
            S::Membership => new_settings.gossip.on = true,
            S::Digests => new_settings.quorum.ask = Ask::All,
            S::Speculation => new_settings.quorum.ask = Ask::Quorum,
            S::Truncation => new_settings.versions.order = Order::Dotted,
            S::Register if self.do_quorums_overlap => new_settings.quorum.sloppy = false,
            S::Register => {
                let majority = quorum.n() / 2 + 1;
                return Command::Quorum { n: quorum.n(), r: majority, w: majority };
            }
        }
        Command::Settings(Box::new(new_settings))
    }
}

/// Lists the settings that are ineffective because another setting is missing, each at most once.
///
/// `centres` says how reads and writes overlap across data centres, and is `None` without data centres. This argument
/// is needed because consistency levels can make reads and writes overlap even if R + W is not above N.
pub fn unmet_dependencies(
    settings: &Settings,
    quorum: Quorum,
    centres: Option<CentresGuarantee>,
) -> Vec<UnmetDependency> {
    let overlaps = centres.map_or(quorum.overlap(), |centres| centres.shared()) > 0;
    let Settings { quorum: rules, gossip, versions, .. } = settings;
    let asks_one = rules.ask == Ask::Quorum && quorum.r() == 1 && quorum.n() > 1;
    let check = |setting| {
        let (reason, fix_description) = match setting {
            S::Sloppy if rules.sloppy => what_fallbacks_lack(settings)?,
            S::Digests if rules.digests && asks_one => (
                text!(
                    "It has no effect while a read asks only one replica, which must send its versions."
                ),
                text!("Ask all N replicas"),
            ),
            S::Speculation if rules.speculation.is_some() && rules.ask == Ask::All => (
                text!(
                    "It has no effect while a read asks all N replicas, because there is no other replica to ask."
                ),
                text!("Ask R replicas only"),
            ),
            S::Register if rules.register && !overlaps && centres.is_some() => (
                text!(
                    "Keys are not linearizable: a read can miss the last write of a data centre."
                ),
                text!("Set R and W to a majority"),
            ),
            S::Register if rules.register && !overlaps => (
                text!(
                    "Keys are not linearizable unless R + W is above N: a read can miss the last write."
                ),
                text!("Set R and W to a majority"),
            ),
            S::Register if rules.register && settings.uses_fallbacks() => (
                text!(
                    "Keys are not linearizable with a sloppy quorum: fallback nodes may not have the last write."
                ),
                text!("Make the quorum strict"),
            ),
            S::Truncation
                if versions.truncation.is_some() && versions.order == Order::LastWriteWins =>
            {
                (
                    text!("It has no effect with last write wins, which does not compare vectors."),
                    text!("Use dotted vectors"),
                )
            }
            S::Membership if !gossip.on => (
                text!("Nodes can’t join, leave or be removed while gossip is off."),
                text!("Switch gossip on"),
            ),
            _ => return None,
        };
        Some(UnmetDependency { setting, reason, fix_description, do_quorums_overlap: overlaps })
    };
    let all = [S::Sloppy, S::Digests, S::Speculation, S::Register, S::Truncation, S::Membership];
    all.into_iter().filter_map(check).collect()
}

/// Returns the first reason why a sloppy quorum is ineffective, and the description of its fix.
fn what_fallbacks_lack(settings: &Settings) -> Option<(&'static str, &'static str)> {
    let gossip_off_reason = text!(
        "It has no effect while gossip is off: no node is suspected, so no fallback takes its place."
    );
    let Settings { gossip, hints, .. } = settings;
    Some(match () {
        () if !gossip.on && !hints.on => (gossip_off_reason, text!("Switch gossip and hints on")),
        () if !gossip.on => (gossip_off_reason, text!("Switch gossip on")),
        () if !hints.on => (
            text!(
                "Fallback nodes keep writes, but never deliver them while hinted handoff is off."
            ),
            text!("Switch hinted handoff on"),
        ),
        () if !hints.count => (
            text!("Hints do not count towards W, so writes fail as they do with a strict quorum."),
            text!("Let hints count towards W"),
        ),
        () if hints.holder == Holder::Coordinator => (
            text!(
                "The coordinator keeps all hints and counts only once towards W, so writes fail \
                 sooner than with fallback nodes."
            ),
            text!("Let the next node keep hints"),
        ),
        () => return None,
    })
}

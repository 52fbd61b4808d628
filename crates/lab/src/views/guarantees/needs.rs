//! Finds settings that need another setting to have their intended effect. For example, a sloppy quorum needs gossip.
//!
//! Each `check_*` function examines one setting, and returns `None` if nothing is missing.

use ringside_language::text;
use ringside_store::Quorum;
use ringside_store::settings::{Ask, Holder, Order, Settings};

use super::CentresGuarantee;
use crate::scenario::Command;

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
    fix: SettingFix,
}

/// A change that gives a setting its intended effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SettingFix {
    /// Switch on gossip and hints, and let fallbacks keep hints that count towards W.
    EnableFallbacks,
    /// Switch on gossip.
    EnableGossip,
    /// Let a read ask all N replicas.
    AskAll,
    /// Let a read ask only R replicas.
    AskQuorum,
    /// Order versions by dotted version vectors.
    DottedVectors,
    /// Switch off the sloppy quorum.
    StrictQuorum,
    /// Set R and W to the smallest majority of N.
    Majorities,
}

impl UnmetDependency {
    /// Returns the command that applies the fix to `settings` or `quorum`, and changes nothing else.
    pub fn fix_command(&self, settings: &Settings, quorum: Quorum) -> Command {
        let mut new_settings = settings.clone();
        match self.fix {
            SettingFix::EnableFallbacks => {
                new_settings.gossip.on = true;
                new_settings.hints.on = true;
                // Hints count towards W, and fallback nodes keep them.
                new_settings.hints.count = true;
                new_settings.hints.holder = Holder::StandIn;
            }
            SettingFix::EnableGossip => new_settings.gossip.on = true,
            SettingFix::AskAll => new_settings.quorum.ask = Ask::All,
            SettingFix::AskQuorum => new_settings.quorum.ask = Ask::Quorum,
            SettingFix::DottedVectors => new_settings.versions.order = Order::Dotted,
            SettingFix::StrictQuorum => new_settings.quorum.sloppy = false,
            SettingFix::Majorities => {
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
    let candidates = [
        check_sloppy(settings),
        check_digests(settings, quorum),
        check_speculation(settings),
        check_register(settings, quorum, centres),
        check_truncation(settings),
        check_membership(settings),
    ];
    candidates.into_iter().flatten().collect()
}

/// Checks that a sloppy quorum has what it needs: gossip is on, hints are on, hints count towards W, and fallback nodes
/// keep the hints. Reports only the first problem.
fn check_sloppy(settings: &Settings) -> Option<UnmetDependency> {
    let gossip_off_reason = text!(
        "It has no effect while gossip is off: no node is suspected, so no fallback takes its \
         place."
    );
    let Settings { quorum, gossip, hints, .. } = settings;
    let (reason, fix_description) = match () {
        () if !quorum.sloppy => return None,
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
    };
    Some(UnmetDependency {
        setting: DependentSetting::Sloppy,
        reason,
        fix_description,
        fix: SettingFix::EnableFallbacks,
    })
}

/// Checks that digest reads ask more than one replica.
fn check_digests(settings: &Settings, quorum: Quorum) -> Option<UnmetDependency> {
    let replicas_asked = if settings.quorum.ask == Ask::All { quorum.n() } else { quorum.r() };
    (settings.quorum.digests && replicas_asked == 1 && quorum.n() > 1).then_some(UnmetDependency {
        setting: DependentSetting::Digests,
        reason: text!(
            "It has no effect while a read asks only one replica, which must send its versions."
        ),
        fix_description: text!("Ask all N replicas"),
        fix: SettingFix::AskAll,
    })
}

/// Checks that speculative reads have a replica left to ask.
fn check_speculation(settings: &Settings) -> Option<UnmetDependency> {
    let quorum_settings = &settings.quorum;
    (quorum_settings.speculation.is_some() && quorum_settings.ask == Ask::All).then_some(UnmetDependency {
        setting: DependentSetting::Speculation,
        reason: text!(
            "It has no effect while a read asks all N replicas, because there is no other replica \
             to ask."
        ),
        fix_description: text!("Ask R replicas only"),
        fix: SettingFix::AskQuorum,
    })
}

/// Checks that register mode has what linearizability needs: quorums that overlap and are not sloppy.
fn check_register(
    settings: &Settings,
    quorum: Quorum,
    centres: Option<CentresGuarantee>,
) -> Option<UnmetDependency> {
    let quorum_settings = &settings.quorum;
    // The minimum number of replicas that a read and a write share, or `None` without data centres.
    let centre_overlap = centres.map(|guarantee| guarantee.shared());
    let (reason, fix_description, fix) = match () {
        () if !quorum_settings.register => return None,
        () if centre_overlap.is_some_and(|overlap| overlap <= 0) => (
            text!("Keys are not linearizable: a read can miss the last write of a data centre."),
            text!("Set R and W to a majority"),
            SettingFix::Majorities,
        ),
        () if centre_overlap.is_none() && quorum.overlap() <= 0 => (
            text!(
                "Keys are not linearizable unless R + W is above N: a read can miss the last write."
            ),
            text!("Set R and W to a majority"),
            SettingFix::Majorities,
        ),
        () if quorum_settings.sloppy && settings.gossip.on => (
            text!(
                "Keys are not linearizable with a sloppy quorum: fallback nodes may not have the \
                 last write."
            ),
            text!("Make the quorum strict"),
            SettingFix::StrictQuorum,
        ),
        () => return None,
    };
    Some(UnmetDependency { setting: DependentSetting::Register, reason, fix_description, fix })
}

/// Checks that there are vector clocks to truncate.
fn check_truncation(settings: &Settings) -> Option<UnmetDependency> {
    let versions = &settings.versions;
    (versions.truncation.is_some() && versions.order == Order::LastWriteWins).then_some(
        UnmetDependency {
            setting: DependentSetting::Truncation,
            reason: text!("It has no effect with last write wins, which does not compare vectors."),
            fix_description: text!("Use dotted vectors"),
            fix: SettingFix::DottedVectors,
        },
    )
}

/// Checks that gossip is on, because nodes learn of joins, leaves and removals through gossip.
fn check_membership(settings: &Settings) -> Option<UnmetDependency> {
    (!settings.gossip.on).then_some(UnmetDependency {
        setting: DependentSetting::Membership,
        reason: text!("Nodes can\u{2019}t join, leave or be removed while gossip is off."),
        fix_description: text!("Switch gossip on"),
        fix: SettingFix::EnableGossip,
    })
}

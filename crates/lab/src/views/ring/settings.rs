//! Captions for a change of the store's settings.

use ringside_language::{count, text};
use ringside_sim::Entry;
use ringside_staleness::oracle::KeyStatus;
use ringside_store::Settings;
use ringside_store::settings::{Order, ReadRepair};

use super::caption::Caption;
use crate::analysis::fault_history::settings_before;
use crate::format::{capitalised, configured_duration, first_changed_setting};
use crate::lab::Lab;

/// Returns the caption for new settings, or `None` if they equal the old ones.
pub(super) fn settings_caption(lab: &Lab, entry: &Entry, settings: &Settings) -> Option<Caption> {
    let previous = settings_before(lab, entry);
    let has_read_repair = |settings: &Settings| settings.read_repair != ReadRepair::Off;
    let (headline, detail) = if settings.quorum.sloppy != previous.quorum.sloppy {
        if settings.quorum.sloppy {
            (
                text!("The quorum is sloppy."),
                text!("A fallback node votes in place of a suspected replica."),
            )
        } else {
            (text!("The quorum is strict."), text!("Only the replicas of a key can vote."))
        }
    } else if settings.hints.on != previous.hints.on {
        if settings.hints.on {
            (
                text!("Hinted handoff is on."),
                text!("If a replica misses a write, another node keeps it as a hint."),
            )
        } else {
            (text!("Hinted handoff is off."), text!("Only earlier hints are still delivered."))
        }
    } else if settings.anti_entropy.on != previous.anti_entropy.on {
        if settings.anti_entropy.on {
            (
                text!("Anti-entropy is on."),
                text!("Replicas compare their Merkle trees in the background."),
            )
        } else {
            (text!("Anti-entropy is off."), text!("Replicas do not compare their keys."))
        }
    } else if has_read_repair(settings) == has_read_repair(previous) {
        return other_caption(previous, settings);
    } else if has_read_repair(settings) {
        (text!("Read repair is on."), text!("A read updates the stale replicas that it finds."))
    } else {
        (text!("Read repair is off."), text!("A read leaves stale replicas as they are."))
    };
    Some(Caption::new(headline, detail))
}

/// Adds the price of a switch to last write wins to its headline, which the other views show too.
pub(super) fn with_doomed_siblings(lab: &Lab, entry: &Entry, headline: String) -> String {
    let is_switch = settings_before(lab, entry).order() != Order::LastWriteWins
        && lab.cluster().settings().order() == Order::LastWriteWins;
    match is_switch.then(|| describe_doomed_siblings(lab)).flatten() {
        Some(price) => format!("{headline} {price}"),
        None => headline,
    }
}

/// Returns the caption for a change that none of the four main switches makes.
fn other_caption(previous: &Settings, settings: &Settings) -> Option<Caption> {
    if settings.order() != previous.order() || settings.quorum.register != previous.quorum.register
    {
        return Some(match settings.order() {
            _ if settings.quorum.register => Caption::new(
                text!("Each key is a linearizable register."),
                text!("Of two versions, the one with the higher rank stays."),
            ),
            Order::LastWriteWins => Caption::new(
                text!("The last write wins."),
                text!("Of two versions, the one with the later timestamp stays."),
            ),
            Order::Dotted => Caption::new(
                text!("Vector clocks order the versions."),
                text!("The store keeps concurrent writes as siblings."),
            ),
            Order::Plain => Caption::new(
                text!("Plain version vectors order the versions."),
                text!("Two concurrent writes through one node can look ordered."),
            ),
        });
    }
    if settings.gossip.on != previous.gossip.on {
        return Some(if settings.gossip.on {
            Caption::new(
                text!("Gossip is on."),
                text!("Nodes exchange heartbeats, and suspect a node that falls silent."),
            )
        } else {
            Caption::new(text!("Gossip is off."), text!("No node notices a failure."))
        });
    }
    if settings.hints.window != previous.hints.window {
        let detail = if settings.gossip.on {
            text!("A replica that has been silent for longer gets only hints that vote.")
        } else {
            text!(
                "Without gossip, nobody knows how long a replica is down, so new hints are still kept."
            )
        };
        return Some(Caption::new(
            text!(
                "A hint expires after {time}.",
                time = configured_duration(settings.hints.window)
            ),
            detail,
        ));
    }
    if settings.anti_entropy.depth != previous.anti_entropy.depth {
        let headline = describe_depth(previous.anti_entropy.depth, settings.anti_entropy.depth);
        return Some(Caption::new(headline, text!("It applies from now on.")));
    }
    let label = first_changed_setting(previous, settings)?;
    Some(Caption::new(format!("{}.", capitalised(&label)), text!("It applies from now on.")))
}

/// Says how many keys have siblings that last write wins will drop, if any have.
pub fn describe_doomed_siblings(lab: &Lab) -> Option<String> {
    let keys = lab.checker.metrics.key_statuses().filter(KeyStatus::has_siblings).count() as u64;
    (keys > 0).then(|| {
        count!(
            keys,
            "# key has siblings, of which only the latest will survive.",
            "# keys have siblings, of which only the latest will survive."
        )
    })
}

/// Says what another depth of the Merkle trees trades.
fn describe_depth(old: u8, new: u8) -> String {
    let number = 1_u32 << new;
    if new > old {
        return text!(
            "The trees now have {number} leaves: more hashes to keep, fewer keys to send."
        );
    }
    count!(
        number,
        "The trees now have # leaf: fewer hashes to keep, more keys to send.",
        "The trees now have # leaves: fewer hashes to keep, more keys to send."
    )
}

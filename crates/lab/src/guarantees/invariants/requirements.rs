//! The settings that guarantees require, and the reasons that the user is given if one is missing.

use ringside_language::{count, text};
use ringside_store::Settings;
use ringside_store::settings::Order;

use crate::format::configured_duration;
use crate::guarantees::Exception;
use crate::observers::hazards::Setup;

/// A property of the settings. [`Self::why_unmet`] says what each is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Requirement {
    Overlap,
    Strict,
    StableReads,
    NoTimestamps,
    RightClocks,
    ExactVectors,
    NoTruncation,
    Contexts,
    Tombstones,
    SafeDeletes,
    DeletesSettle,
    Repairs,
    Register,
    OrderedUpdates,
}

impl Requirement {
    pub(super) fn why_unmet(self, setup: &Setup) -> Option<String> {
        let Settings { versions, deletes, anti_entropy, hints, quorum: rules, .. } =
            &setup.settings;
        let n = setup.quorum.n();
        let reason = match self {
            Self::Overlap if setup.overlap() <= 0 => match setup.centres {
                Some(centres) => centres.reads(),
                None => &text!(
                    "R + W is {sum}, which is not above N = {n}, so a read can miss the last write.",
                    sum = setup.quorum.r() + setup.quorum.w()
                ),
            },
            Self::Overlap if setup.is_sloppy() => &Exception::Fallbacks(Vec::new()).describe(),
            Self::Strict if setup.is_sloppy() => text!(
                "The quorum is sloppy: a write that only fallback nodes have is lost if their hints are lost."
            ),
            Self::StableReads if !setup.has_stable_reads => text!(
                "One read can see a write that is still in progress, and the next read can miss it."
            ),
            Self::NoTimestamps if setup.orders_by(Order::LastWriteWins) => text!(
                "Last write wins drops one of two concurrent writes, although both were acknowledged."
            ),
            Self::RightClocks => &Exception::of_clocks(setup)?.describe(),
            Self::ExactVectors if setup.orders_by(Order::Plain) => text!(
                "Plain vectors have one clock for all siblings, so the store cannot tell which of them a writer had seen."
            ),
            Self::ExactVectors | Self::NoTruncation => &count!(
                versions.truncation?.entries,
                "Clocks are truncated to # entry, so the store forgets what a writer had seen.",
                "Clocks are truncated to # entries, so the store forgets what a writer had seen."
            ),
            Self::Contexts if setup.has_blind_writes => {
                text!("Some of the traffic’s writes do not say what their writer had seen.")
            }
            Self::Contexts if setup.has_read_modify_writes => text!(
                "A client of the traffic runs several read-modify-writes at once, so it can overwrite its own \
                 write with an older value."
            ),
            Self::SafeDeletes if setup.quorum.w() == n => return None,
            Self::SafeDeletes | Self::Tombstones => &text!(
                "Tombstones are dropped after {grace}: a replica that missed a delete brings the value back.",
                grace = configured_duration(deletes.grace?)
            ),
            Self::DeletesSettle if versions.truncation.and(deletes.grace).is_some() => text!(
                "With truncated clocks and dropped tombstones, replicas can delete a value and bring it back forever."
            ),
            Self::Repairs if !anti_entropy.on => {
                text!(
                    "Anti-entropy is off, so nothing looks for replicas that reads and hints do not repair."
                )
            }
            Self::Repairs if setup.is_sloppy() && !hints.on => text!(
                "Fallback nodes keep writes, but never deliver them while hinted handoff is off."
            ),
            Self::Register if !rules.register => text!(
                "The key is not a register, so clients can see concurrent operations in different orders."
            ),
            Self::OrderedUpdates => text!(
                "An update of a counter or a set builds only on one replica, which may lack what \
                 the client has written or read."
            ),
            _ => return None,
        };
        Some(reason.to_owned())
    }
}

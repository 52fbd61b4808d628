//! The acknowledged updates of a counter or a set, and the reads that miss some of them.
//!
//! A later value of an ordinary key makes the earlier ones unimportant. Here every update counts, so a read is stale if it
//! lacks any that was acknowledged before it began. A state has the updates of each origin up to some number, so one list
//! for each origin is enough.

use std::collections::VecDeque;

use ringside_sorted::SortedMap;

use super::write_history::MissedWrites;

/// The maximum number of remembered updates for one origin. A read that misses more is counted as missing this many.
const REMEMBERED_MAX: usize = 16_384;

/// The name of an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UpdateId {
    /// The replica that applied it, with the generation of its disk.
    pub origin: u64,
    /// Its number among the updates of that origin to the key, from 1.
    pub number: u64,
}

/// An update, with the moment at which a client learned of it.
#[derive(Clone, Copy, Debug, Default)]
struct Known {
    number: u64,
    /// The virtual time of that moment.
    at: u64,
    /// The sequence number of that moment among all invocations and acknowledgements.
    sequence: u64,
}

/// The latest updates of one origin that a client has made and read.
#[derive(Clone, Copy, Debug, Default)]
struct OriginSession {
    made: Known,
    read: Known,
}

/// The updates that an answer lacks.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Lacking {
    pub(super) missed: Option<MissedWrites>,
    pub(super) went_back: bool,
    pub(super) missed_own: bool,
}

/// The acknowledged updates of one key.
#[derive(Clone, Debug, Default)]
pub(super) struct Updates {
    /// The updates of each origin, by number. Their moments ascend too.
    origins: SortedMap<u64, VecDeque<Known>>,
    /// The sessions, by client and origin.
    sessions: SortedMap<(u64, u64), OriginSession>,
}

impl Updates {
    /// Records an acknowledgement.
    pub(super) fn acknowledge(&mut self, client: u64, update: UpdateId, at: u64, sequence: u64) {
        let UpdateId { origin, number } = update;
        let known = Known { number, at, sequence };
        let updates = self.origins.entry(origin).or_default();
        let index = updates.partition_point(|other| other.number < number);
        // If a later update of its origin was acknowledged first, that acknowledgement covered this one too.
        let earliest = updates.get(index).map_or(known, |later| Known { number, ..*later });
        updates.insert(index, earliest);
        if updates.len() > REMEMBERED_MAX {
            updates.pop_front();
        }
        raise(&mut self.sessions.entry((client, origin)).or_default().made, known);
    }

    /// Checks the answer to a read whose invocation and return have the sequence numbers `began` and `sequence`. `answer`
    /// has the latest update of each origin.
    pub(super) fn read(
        &mut self,
        client: u64,
        answer: &[UpdateId],
        began: u64,
        sequence: u64,
    ) -> Lacking {
        let reached = |origin: u64| {
            answer.iter().find(|update| update.origin == origin).map_or(0, |update| update.number)
        };
        let mut lacking = Lacking::default();
        for (origin, updates) in &self.origins {
            let reached = reached(*origin);
            let first = updates.partition_point(|update| update.number <= reached);
            let end = updates.partition_point(|update| update.sequence < began);
            if first < end {
                let missed =
                    lacking.missed.get_or_insert(MissedWrites { version_lag: 0, since: u64::MAX });
                missed.version_lag += (end - first) as u64;
                missed.since = missed.since.min(updates[first].at);
            }
        }
        for ((_, origin), session) in
            self.sessions.iter().filter(|((owner, _), _)| *owner == client)
        {
            let lacks = |known: Known| known.sequence < began && known.number > reached(*origin);
            lacking.missed_own |= lacks(session.made);
            lacking.went_back |= lacks(session.read);
        }
        for UpdateId { origin, number } in answer {
            let session = self.sessions.entry((client, *origin)).or_default();
            raise(&mut session.read, Known { number: *number, at: 0, sequence });
        }
        lacking
    }
}

const fn raise(latest: &mut Known, new: Known) {
    if new.number > latest.number {
        *latest = new;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn update(origin: u64, number: u64) -> UpdateId {
        UpdateId { origin, number }
    }

    #[test]
    fn a_read_lacks_only_what_was_known_before_it_began() {
        let mut updates = Updates::default();
        updates.acknowledge(1, update(7, 1), 100, 1);
        updates.acknowledge(2, update(8, 1), 200, 2);
        updates.acknowledge(2, update(8, 2), 300, 4);

        let overlapping = updates.read(2, &[update(8, 1)], 3, 5);
        assert_eq!(overlapping.missed, Some(MissedWrites { version_lag: 1, since: 100 }));
        assert!(!overlapping.missed_own && !overlapping.went_back);

        let later = updates.read(2, &[update(7, 1)], 6, 7);
        assert_eq!(later.missed, Some(MissedWrites { version_lag: 2, since: 200 }));
        assert!(later.missed_own && later.went_back);

        let fresh = updates.read(2, &[update(7, 1), update(8, 2)], 8, 9);
        assert!(fresh.missed.is_none() && !fresh.missed_own && !fresh.went_back);
    }
}

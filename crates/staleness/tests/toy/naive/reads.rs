//! The naive model's check of a read: its staleness, and the session guarantees that it breaks.

use std::collections::BTreeMap;

use ringside_staleness::Read;
use ringside_staleness::oracle::StoreModel;

use super::{Naive, Returned, moment};
use crate::toy::{Call, Toy, Versions, is_delete};

/// What a client remembers of a write: the log position of the latest read that returned it, whether there is a value
/// for the client since, and the beginning of the latest read that found it gone.
type Memory = (usize, bool, Option<u64>);

const fn has_read_value((_, has_value, gone): Memory) -> bool {
    has_value || gone.is_some()
}

impl Naive {
    /// Returns the number up to which an empty answer has all writes.
    fn vanished(&self, read: &Returned<'_>) -> usize {
        let known = self.acknowledged(read.key, read.began);
        known.iter().rposition(|entry| entry.4 <= read.start).map_or(0, |index| index + 1)
    }

    /// Whether a read's answer has a version that a read returned at an index in the log.
    fn has_seen(&self, read: &Returned<'_>, write: u32, seen: usize) -> bool {
        let known = self.acknowledged(read.key, read.ended);
        if !read.answer.0.is_empty() {
            // What was known before the write began is older, whatever the store's order.
            let since = self.known_since(read);
            let is_later = self.invoked_at(write, read) > Some(since);
            let shows = read.answer.0.contains_key(&write);
            return shows || Toy::has(read.answer, write) && !is_later;
        }
        let number = known.iter().position(|entry| entry.0 == write).map(|index| index + 1);
        let is_later =
            number.is_none() && self.invoked_at(write, read) > Some(self.known_since(read));
        let number = number.unwrap_or_else(|| self.acknowledged(read.key, seen).len());
        // If nothing has vanished, an answer without a version has nothing.
        self.vanished(read) > 0 && number <= self.vanished(read) && !is_later
    }

    /// Returns the moment at which a write was invoked that was acknowledged by the end of a read, or announced
    /// while its client still waited.
    fn invoked_at(&self, write: u32, read: &Returned<'_>) -> Option<u64> {
        let is_end = |(_, call): &(u64, Call), of: u32| matches!(call, Call::Wrote { request, .. } | Call::Ended { request, .. } if *request == of);
        let log = self.events[..read.ended].iter().enumerate();
        let mut request = log.filter_map(|(index, (_, call))| match call {
            Call::Coordinated { request, write: Some(announced) } if *announced == write => {
                let is_open = !self.events[..index].iter().any(|event| is_end(event, *request));
                is_open.then_some(*request)
            }
            _ => None,
        });
        let acknowledged = self.acknowledged(read.key, read.ended);
        let acknowledged = acknowledged.iter().find(|entry| entry.0 == write).map(|entry| entry.6);
        acknowledged.or_else(|| request.next().map(|request| moment(self.began(request).0)))
    }

    /// Returns the moment from which on clients knew all that a read returned.
    fn known_since(&self, read: &Returned<'_>) -> u64 {
        let log = &self.events[..=read.ended];
        if Toy::has_value(read.answer) {
            let first = |write: &u32| {
                let shows = |call: &Call| match call {
                    Call::Wrote { write: written, .. } => written == write,
                    Call::Read { answer, .. } => {
                        Toy::has_value(answer) && answer.0.contains_key(write)
                    }
                    _ => false,
                };
                log.iter().position(|(_, call)| shows(call)).map(moment)
            };
            return read.answer.0.keys().filter_map(first).max().unwrap_or(0);
        }
        let vanishing = log.iter().filter_map(|(_, call)| match call {
            Call::Invoked { request, key, vanishes: true, .. } if *key == read.key => {
                Some(*request)
            }
            _ => None,
        });
        let over = |asked: u32| {
            let log = if read.has_hindsight { &self.events[..] } else { log };
            let end = log.iter().enumerate().find_map(|(index, (_, call))| match call {
                Call::Wrote { request, write, .. } if *request == asked => {
                    Some(if is_delete(*write) && index < read.ended {
                        moment(index)
                    } else {
                        u64::MAX
                    })
                }
                Call::Ended { request, undone } if *request == asked => {
                    Some(if *undone { 0 } else { u64::MAX })
                }
                _ => None,
            });
            end.unwrap_or(u64::MAX)
        };
        vanishing.map(over).max().unwrap_or(0)
    }

    /// Whether a read returned one of its client's latest eight writes, and earlier reads returned another one that
    /// overlapped it, more often than this one was refuted. Each had been acknowledged when the other one was read.
    pub(super) fn contradicts(&self, read: &Returned<'_>) -> bool {
        let all = self.acknowledged(read.key, read.ended);
        let own: Vec<_> = all.iter().filter(|entry| entry.1 == read.client).rev().take(8).collect();
        let alone = |answer: &Versions| {
            let mut writes = answer.0.keys();
            writes.next().copied().filter(|_| writes.next().is_none())
        };
        let Some(shown) = own.iter().find(|entry| Some(entry.0) == alone(read.answer)) else {
            return false;
        };
        let reads_of = |write: u32, acknowledged: usize| {
            let reads = (acknowledged..read.ended).filter_map(|index| self.returned(index));
            reads.filter(move |other| {
                other.client == read.client && alone(other.answer) == Some(write)
            })
        };
        let is_refuted = |other: &Returned<'_>| self.refuted.contains(&other.ended);
        let refuted = reads_of(shown.0, shown.2).filter(is_refuted).count();
        let Call::Wrote { request, .. } = self.events[shown.2].1 else {
            unreachable!("it is a write")
        };
        let overlaps =
            |acknowledged: usize| self.began(request).0 < acknowledged && acknowledged < read.began;
        let mut others = own.iter().filter(|other| other.0 != shown.0 && overlaps(other.2));
        Toy::has_value(read.answer)
            && others.any(|other| {
                let reads = || reads_of(other.0, other.2);
                let accepted = reads().filter(|read| !is_refuted(read)).count();
                // A later delete could explain an answer without a value that overlaps this read.
                let is_certain =
                    reads().all(|other| Toy::has_value(other.answer) || other.ended < read.began);
                is_certain && reads().any(|read| read.began > shown.2) && accepted > refuted
            })
    }

    /// Returns what a client remembers of a write before the log position `at`, if no later read has replaced it.
    fn remembered(&self, client: (u8, u8), write: u32, at: usize) -> Option<Memory> {
        // The memory before each position in the log.
        let mut memories: Vec<Option<Memory>> = vec![None];
        for index in 0..at {
            let read = self.returned(index).filter(|read| (read.client, read.key) == client);
            memories.push(match (read, memories[index]) {
                (Some(read), _) if read.answer.0.contains_key(&write) => {
                    let has_value = Toy::has_value(read.answer);
                    (!is_delete(write) || !has_value).then_some((read.ended, has_value, None))
                }
                (Some(read), Some((seen, ..))) if self.has_seen(&read, write, seen) => {
                    if !read.answer.0.is_empty() {
                        None
                    } else if memories[read.began].is_some_and(has_read_value) {
                        Some((seen, false, Some(moment(read.began))))
                    } else {
                        memories[index]
                    }
                }
                (_, memory) => memory,
            });
        }
        memories[at]
    }

    /// Whether all that a read returned had been returned before, and then something else, which may be newer, or nothing.
    fn returns_to_left(&self, read: &Returned<'_>) -> bool {
        let client = (read.client, read.key);
        let is_left = |write: &u32| {
            let Some((seen, _, gone)) = self.remembered(client, *write, read.began) else {
                return false;
            };
            let reads = (seen + 1..read.began).filter_map(|index| self.returned(index));
            let mut others = reads.filter(|other| (other.client, other.key) == client);
            gone.is_some_and(|at| self.known_since(read) < at)
                || others.any(|other| {
                    let was_known = self.remembered(client, *write, other.began).is_some();
                    // A client that still gets no value has left nothing.
                    let after = self.remembered(client, *write, other.ended + 1);
                    let is_other = Toy::has_value(other.answer)
                        || after.is_some_and(|(_, has_value, _)| has_value);
                    was_known && is_other && !self.went_back.contains(&other.ended)
                })
        };
        Toy::has_value(read.answer) && read.answer.0.keys().all(is_left)
    }

    /// Checks every read again, now that it is known which deletes were refused. Returns, for each client, the reads
    /// that went back and those that missed its own write.
    pub(crate) fn violations(&self) -> BTreeMap<u8, [u64; 2]> {
        let mut violations: BTreeMap<u8, [u64; 2]> = BTreeMap::new();
        for read in (0..self.events.len()).filter_map(|index| self.returned(index)) {
            let [went_back, missed_own] = violations.entry(read.client).or_default();
            let checked = self.check_read(read.ended, true);
            *went_back += u64::from(checked.went_back);
            *missed_own += u64::from(checked.missed_own);
        }
        violations
    }

    pub(super) fn check_read(&self, ended: usize, has_hindsight: bool) -> Read {
        let read = Returned { has_hindsight, ..self.returned(ended).expect("a read") };
        let Returned { began, start, client, key, answer, .. } = read;
        let known = self.acknowledged(key, began);
        let newest = known.len();
        let had = if answer.0.is_empty() {
            self.vanished(&read)
        } else {
            known.iter().rposition(|entry| Toy::has(answer, entry.0)).map_or(0, |index| index + 1)
        };
        let since = self.known_since(&read);
        let missed = (had..newest).find(|index| known[*index].6 > since);
        let Call::Read { request, .. } = &self.events[ended].1 else {
            unreachable!("it is a read")
        };
        let taken = self.events[..ended].iter().rev();
        let taken = taken
            .filter(
                |(_, call)| matches!(call, Call::Coordinated { request: other_request, .. } if other_request == request),
            )
            .map(|event| event.0)
            .next();
        let earlier: Vec<_> = (0..began)
            .filter_map(|index| self.returned(index))
            .filter(|other| (other.client, other.key) == (client, key))
            .collect();
        // Beside a value, a client does not see the deletes.
        let shows =
            |other: &Returned<'_>, write: u32| !is_delete(write) || !Toy::has_value(other.answer);
        let seen = earlier
            .iter()
            .flat_map(|other| other.answer.0.keys().map(move |write| (other, *write)));
        let seen = seen.filter(|(other, write)| shows(other, *write));
        let expected = seen.filter(|(other, write)| {
            !earlier.iter().any(|next| {
                // An answer without a version confirms a delete, and is not newer.
                let is_newer = next.ended > other.ended && !next.answer.0.is_empty();
                is_newer && self.has_seen(next, *write, other.ended)
            })
        });
        // A client that gets no value twice cannot tell one delete from another.
        let has_value = Toy::has_value(answer);
        let shows_more = |other: &Returned<'_>, write: u32| {
            let is_emptied = earlier.iter().any(|next| {
                let is_empty = next.ended > other.ended && next.answer.0.is_empty();
                is_empty
                    && self.has_seen(next, write, other.ended)
                    && self.remembered((client, key), write, next.began).is_some_and(has_read_value)
            });
            Toy::has_value(other.answer) && !is_emptied
        };
        let went_back = expected.clone().any(|(other, write)| {
            let is_value = shows_more(other, write);
            (since < moment(other.began) || is_value && self.invoked_at(write, &read) > Some(since))
                && (has_value || shows_more(other, write))
                && !self.has_seen(&read, write, other.ended)
        }) || self.returns_to_left(&read);
        let is_older = known.iter().any(|entry| entry.1 == client && since < entry.6);
        let missed_own = is_older || self.contradicts(&read);
        Read {
            latency_us: self.events[ended].0 - start,
            age_us: missed.map_or(0, |first| start - known[first].3),
            lag: missed.map_or(0, |first| newest - first) as u64,
            branches: answer.0.len() as u16,
            since_commit_us: known
                .last()
                .map(|entry| taken.unwrap_or(start).saturating_sub(entry.5)),
            went_back,
            missed_own,
        }
    }
}

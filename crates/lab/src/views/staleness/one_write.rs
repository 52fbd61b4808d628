//! One write on its way to all replicas. Its *inconsistency window* lasts from its acknowledgement, the *ok*, until it has
//! converged.

use ringside_staleness::oracle::{KeyStatus, StoreModel};
use ringside_store::version::Siblings;
use ringside_store::{Duration, Instant, NodeId, Operation, RequestId};

use super::key_history::{Holding, HoldingChange, KeyHistory, KeyRequest, lost_at, status_of};
use crate::frame::version_frames;
use crate::lab::Lab;
use crate::observers::metrics::{RingsideStore, VersionSet};

/// The most reads that are listed beside the selected one.
const MAX_READS: usize = 60;
/// The same for writes.
const MAX_WRITES: usize = 60;

/// The values of some versions. `None` is a tombstone.
pub type Values = Vec<Option<String>>;

#[derive(Clone, Debug, PartialEq)]
pub struct OneWrite {
    pub key: String,
    pub request: RequestId,
    pub operation: Operation,
    pub value: Option<String>,
    pub began: Instant,
    /// The time of the ok, or of the failure.
    pub ended: Option<Instant>,
    pub fate: WriteFate,
    /// What has become of a lost write.
    pub loss: Option<Loss>,
    /// The key's other writes in the time that the lanes cover, oldest first.
    pub other_writes: Vec<OtherWrite>,
    /// The replicas, and then the other nodes that took part.
    pub lanes: Vec<Lane>,
    /// The selected read.
    pub read: Option<Read>,
    pub other_reads: Vec<Read>,
    /// The end of the time that the lanes cover.
    pub until: Instant,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteFate {
    /// Its client still waits.
    Pending,
    Failed,
    /// Its window is open.
    Open,
    Converged(Instant),
    /// From this moment, it could no longer win. Some node may have held it for longer.
    Lost(Instant),
}

#[derive(Clone, Debug, PartialEq)]
pub struct Loss {
    /// The time at which its last copy went, or `None` if some node still holds it.
    pub last_copy_gone: Option<Instant>,
    pub holders: Vec<NodeId>,
    /// The version that has won by its timestamp, if one has.
    pub rival: Option<Values>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct OtherWrite {
    pub request: RequestId,
    pub value: Option<String>,
    pub began: Instant,
    pub ended: Option<Instant>,
    pub has_failed: bool,
}

/// What has brought versions to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    Write(RequestId),
    ReadRepair,
    Hint,
    AntiEntropy,
    Streaming,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    pub node: NodeId,
    /// There is at least one, and the first begins with the write.
    pub segments: Vec<Segment>,
}

/// A time in which a node's versions stay the same. It lasts until the next segment.
#[derive(Clone, Debug, PartialEq)]
pub struct Segment {
    pub from: Instant,
    pub values: Values,
    /// Whether one of the versions is the write, or includes it.
    pub has_write: bool,
    pub is_replica: bool,
    pub route: Option<Route>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Read {
    pub request: RequestId,
    pub began: Instant,
    pub ended: Option<Instant>,
    /// What it has returned, unless it has failed or still waits.
    pub values: Option<Values>,
    /// The nodes whose answers counted, each with the time at which it read its disk.
    pub answers: Vec<(NodeId, Instant)>,
    /// Its age, if it is stale.
    pub age: Option<Duration>,
    /// The acknowledged writes that it has missed, oldest first. Only the selected read has them.
    pub missed: Vec<RequestId>,
}

impl Lane {
    pub fn at(&self, at: Instant) -> &Segment {
        &self.segments[self.segments.partition_point(|segment| segment.from <= at).max(1) - 1]
    }

    /// Returns the segment with which the node got the write.
    pub fn arrival(&self) -> Option<&Segment> {
        self.segments.iter().find(|segment| segment.has_write)
    }

    pub fn is_of_replica(&self) -> bool {
        self.segments.iter().any(|segment| segment.is_replica)
    }
}

impl OneWrite {
    /// Returns the ends of the window. They are equal if all replicas had the write before the ok.
    pub fn window(&self) -> Option<[Instant; 2]> {
        match self.fate {
            WriteFate::Pending | WriteFate::Failed => None,
            WriteFate::Open => Some([self.ended?, self.until]),
            WriteFate::Converged(at) | WriteFate::Lost(at) => Some([self.ended?, at]),
        }
    }

    /// Returns another write that was under way during the selected read.
    pub fn overlapping_write(&self) -> Option<&OtherWrite> {
        let read = self.read.as_ref()?;
        self.other_writes.iter().rfind(|write| {
            write.began < read.ended.unwrap_or(self.until)
                && write.ended.is_none_or(|ended| ended > read.began)
        })
    }

    /// Lists the replicas that lack the write in the end.
    pub fn lacking(&self) -> Vec<NodeId> {
        let lacks = |lane: &&Lane| {
            matches!(lane.at(self.until), Segment { is_replica: true, has_write: false, .. })
        };
        self.lanes.iter().filter(lacks).map(|lane| lane.node).collect()
    }
}

/// Lists the replicas that lack an acknowledged write of a key, as the oracle counts them.
pub fn stale_replicas(lab: &Lab, key: &str) -> Vec<NodeId> {
    let status = status_of(lab, &lab.key(key));
    status.iter().flat_map(KeyStatus::debtors).map(|(node, _)| node).collect()
}

impl KeyHistory {
    /// Describes the selected request if it is a write, the first write that a stale read has missed, or the last write
    /// before any other read. Without a request, it describes the latest write. Returns `None` if that is not on record.
    pub(crate) fn one_write(&self, lab: &Lab, selected: Option<RequestId>) -> Option<OneWrite> {
        let selected = match selected {
            Some(request) => {
                Some(self.requests.iter().rfind(|other| other.record.request == request)?)
            }
            None => None,
        };
        let read = selected.filter(|request| !request.record.is_write());
        let write = match read {
            Some(read) => self.write_before(read)?,
            None => selected.or(self.requests.iter().rfind(|request| request.record.is_write()))?,
        };
        let record = &write.record;
        let fate = match write.closed {
            Some(at) if write.is_lost => WriteFate::Lost(at),
            Some(at) => {
                lost_at(lab, record.request).map_or(WriteFate::Converged(at), WriteFate::Lost)
            }
            None if record.has_succeeded() => WriteFate::Open,
            None if write.ended().is_some() => WriteFate::Failed,
            None => WriteFate::Pending,
        };
        let loss = matches!(fate, WriteFate::Lost(_)).then(|| self.loss_of(write));
        let own_end = match (fate, &loss) {
            (WriteFate::Lost(at), Some(Loss { last_copy_gone: Some(gone), .. })) => at.max(*gone),
            (WriteFate::Converged(at), _) => at,
            _ => lab.now(),
        };
        let until = read.map_or(own_end, |read| own_end.max(self.end_of_overlap(read, lab.now())));
        let began = record.invoked.at;
        let is_other_read = |other: &&KeyRequest| {
            other.record.read_result().is_some()
                && (began..=until).contains(&other.record.invoked.at)
                && read.is_none_or(|read| read.record.request != other.record.request)
        };
        let other_reads = self
            .requests
            .iter()
            .rev()
            .filter(is_other_read)
            .take(MAX_READS)
            .map(describe_read)
            .collect();
        let read = read.map(|read| Read { missed: self.missed_by(read), ..describe_read(read) });
        Some(OneWrite {
            key: self.key.name().to_owned(),
            request: record.request,
            operation: record.operation,
            value: record.value.as_ref().map(|value| value.as_str().to_owned()),
            began,
            ended: write.ended(),
            fate,
            loss,
            other_writes: self.other_writes(write, until),
            lanes: self.lanes(lab, write, read.as_ref(), until),
            read,
            other_reads,
            until,
        })
    }

    /// Returns the time by which a read has ended, and the writes that it overlaps have too.
    fn end_of_overlap(&self, read: &KeyRequest, now: Instant) -> Instant {
        let end = read.ended().unwrap_or(now);
        let earlier = self
            .requests
            .iter()
            .filter(|write| write.record.is_write() && write.record.invoked.at < end);
        earlier.map(|write| write.ended().unwrap_or(now)).fold(end, Instant::max)
    }

    fn other_writes(&self, write: &KeyRequest, until: Instant) -> Vec<OtherWrite> {
        let others = self.requests.iter().filter(|other| {
            other.record.is_write()
                && other.record.request != write.record.request
                && other.record.invoked.at <= until
                && other.ended().is_none_or(|ended| ended > write.record.invoked.at)
        });
        let describe = |other: &KeyRequest| OtherWrite {
            request: other.record.request,
            value: other.record.value.as_ref().map(|value| value.as_str().to_owned()),
            began: other.record.invoked.at,
            ended: other.ended().filter(|ended| *ended <= until),
            has_failed: other.ended().is_some_and(|ended| ended <= until)
                && !other.record.has_succeeded(),
        };
        let mut latest: Vec<OtherWrite> = others.rev().take(MAX_WRITES).map(describe).collect();
        latest.reverse();
        latest
    }

    fn missed_by(&self, read: &KeyRequest) -> Vec<RequestId> {
        let Some((age, result)) = read.age.zip(read.record.read_result()) else {
            return Vec::new();
        };
        let result = VersionSet::new(result.clone(), false);
        let is_missed = |write: &&KeyRequest| {
            write.record.precedes(&read.record)
                && write.ended().is_some_and(|ok| ok + age >= read.record.invoked.at)
                && (write.record.acknowledged_version())
                    .is_some_and(|version| !RingsideStore::has(&result, write.as_write(version)))
        };
        self.requests.iter().filter(is_missed).map(|write| write.record.request).collect()
    }

    /// Reads off the disks when the copies of a lost write went, and what took their place.
    fn loss_of(&self, write: &KeyRequest) -> Loss {
        let holds = |change: &HoldingChange| {
            change.holding.versions.iter().any(|version| Some(version.dot) == write.record.dot)
        };
        let mut holders = Vec::new();
        let mut last_change: Option<&HoldingChange> = None;
        for (node, changes) in &self.nodes {
            match changes.iter().rposition(holds).map(|index| changes.get(index + 1)) {
                Some(None) => holders.push(*node),
                Some(Some(next)) if last_change.is_none_or(|last| last.at < next.at) => {
                    last_change = Some(next);
                }
                _ => {}
            }
        }
        let own = write.record.acknowledged_version().filter(|_| write.does_last_write_win);
        let latest = self.nodes.values().flatten().filter(|change| !holds(change));
        let rival = latest.filter(|change| {
            own.is_some_and(|own| {
                change.holding.versions.iter().any(|version| version.written >= own.written)
            })
        });
        Loss {
            last_copy_gone: holders
                .is_empty()
                .then(|| last_change.map_or(write.record.invoked.at, |change| change.at)),
            holders,
            rival: rival
                .min_by_key(|change| change.at)
                .map(|change| values_of(&change.holding.versions)),
        }
    }

    fn write_before(&self, read: &KeyRequest) -> Option<&KeyRequest> {
        let writes = self.requests.iter().filter(|write| {
            write.record.acknowledged_version().is_some() && write.record.precedes(&read.record)
        });
        let Some((age, result)) = read.age.zip(read.record.read_result()) else {
            return writes.max_by_key(|write| write.record.end_entry_number());
        };
        let of_that_age =
            writes.filter(|write| write.ended().map(|ok| ok + age) == Some(read.record.invoked.at));
        of_that_age.min_by_key(|write| write.record.dot.is_some_and(|dot| result.contains(dot)))
    }

    fn lanes(
        &self,
        lab: &Lab,
        write: &KeyRequest,
        read: Option<&Read>,
        until: Instant,
    ) -> Vec<Lane> {
        let began = write.record.invoked.at;
        let changes = self.nodes.values().flatten().filter(|change| change.at >= began);
        let mut stored = changes.flat_map(|change| change.holding.versions.iter());
        let version = write
            .record
            .acknowledged_version()
            .or_else(|| stored.find(|version| Some(version.dot) == write.record.dot));
        let has_write = |versions: &Siblings, at: Instant| {
            version.is_some_and(|version| {
                // Nothing is as good as a tombstone, or as a value that has expired.
                let has_vanished = version.is_tombstone()
                    || version.expires.is_some_and(|wall| wall <= at + lab.cluster().time_of_day());
                (versions.is_empty() && has_vanished)
                    || RingsideStore::has(
                        &VersionSet::new(versions.clone(), false),
                        write.as_write(version),
                    )
            })
        };
        let segment = |change: &HoldingChange| Segment {
            from: change.at.max(began),
            values: values_of(&change.holding.versions),
            has_write: has_write(&change.holding.versions, change.at),
            is_replica: change.holding.is_replica,
            route: change.route.filter(|_| change.at >= began),
        };
        let nothing = HoldingChange { at: began, holding: Holding::default(), route: None };
        let lane = |node: NodeId| {
            let changes = self.nodes.get(&node).map_or(&[][..], Vec::as_slice);
            let is_earlier = |change: &HoldingChange| {
                change.at < began
                    || (change.at == began
                        && change.route != Some(Route::Write(write.record.request)))
            };
            let (earlier, later) = changes.split_at(changes.partition_point(is_earlier));
            let later = later.iter().take_while(|change| change.at <= until);
            Lane {
                node,
                segments: std::iter::once(earlier.last().unwrap_or(&nothing))
                    .chain(later)
                    .map(segment)
                    .collect(),
            }
        };
        let takes_part = |lane: &Lane| {
            lane.is_of_replica()
                || lane
                    .segments
                    .iter()
                    .any(|segment| segment.has_write && !segment.values.is_empty())
                || read.is_some_and(|read| read.answers.iter().any(|(node, _)| *node == lane.node))
        };
        let mut lanes: Vec<Lane> =
            lab.cluster().nodes().map(|view| lane(view.id)).filter(takes_part).collect();
        ringside_sorted::sort_few_by_key(&mut lanes, |lane| !lane.is_of_replica());
        lanes
    }
}

fn values_of(versions: &Siblings) -> Values {
    version_frames(versions).into_iter().map(|version| version.value).collect()
}

fn describe_read(read: &KeyRequest) -> Read {
    Read {
        request: read.record.request,
        began: read.record.invoked.at,
        ended: read.ended(),
        values: read.record.read_result().map(values_of),
        answers: read.answers.iter().map(|(node, at)| (*node, *at)).collect(),
        age: read.age,
        missed: Vec::new(),
    }
}

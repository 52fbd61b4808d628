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
    pub fate: Fate,
    /// The replicas, and then the other nodes that took part.
    pub lanes: Vec<Lane>,
    /// The selected read.
    pub read: Option<Read>,
    pub other_reads: Vec<Read>,
    /// The end of the time that the lanes cover.
    pub until: Instant,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// Its client still waits.
    Pending,
    Failed,
    /// Its window is open.
    Open,
    Converged(Instant),
    Lost(Instant),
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
            Fate::Pending | Fate::Failed => None,
            Fate::Open => Some([self.ended?, self.until]),
            Fate::Converged(at) | Fate::Lost(at) => Some([self.ended?, at]),
        }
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
            Some(at) if write.is_lost => Fate::Lost(at),
            Some(at) => lost_at(lab, record.request).map_or(Fate::Converged(at), Fate::Lost),
            None if record.has_succeeded() => Fate::Open,
            None if write.ended().is_some() => Fate::Failed,
            None => Fate::Pending,
        };
        let own_end = match fate {
            Fate::Converged(at) | Fate::Lost(at) => at,
            _ => lab.now(),
        };
        let until = read.map_or(own_end, |read| own_end.max(read.ended().unwrap_or(lab.now())));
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
        let read = read.map(describe_read);
        Some(OneWrite {
            key: self.key.name().to_owned(),
            request: record.request,
            operation: record.operation,
            value: record.value.as_ref().map(|value| value.as_str().to_owned()),
            began,
            ended: write.ended(),
            fate,
            lanes: self.lanes(lab, write, read.as_ref(), until),
            read,
            other_reads,
            until,
        })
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
    }
}

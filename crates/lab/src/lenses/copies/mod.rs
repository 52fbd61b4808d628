//! The copies of one key: which have the write, which answered the read, and what that means in plain words.

mod messages;
mod words;

pub use messages::ShownMessage;
pub use words::{Answer, Sentence};

use ringside_sim::{EntryKind, Intervention, Outcome};
use ringside_store::version::Siblings;
use ringside_store::{Event, Instant, Key, NodeId, Operation, RequestId, Response};

use super::frame::{Frame, KeyFrame, OperationFrame, VersionFrame, versions};
use super::promises::Strength;
use crate::lab::Lab;
use crate::observers::Anomaly;

/// The copies of the selected key, with the selected operation.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CopiesFrame {
    /// The replicas by number, and then the nodes that stand in for them.
    pub copies: Vec<CopyFrame>,
    /// Whether the copies are marked with the worst that can happen, and not with what did.
    pub is_forecast: bool,
    /// The operation as its client sees it, or `None` if none on this key is selected.
    pub answer: Option<Answer>,
    /// The picture in words.
    pub sentence: Sentence,
}

/// A node that holds the key.
#[derive(Clone, Debug, PartialEq)]
pub struct CopyFrame {
    /// The node.
    pub node: NodeId,
    /// The versions that it holds now.
    pub versions: Vec<VersionFrame>,
    /// The replica for which it keeps a hint, or `None` if it is a replica itself.
    pub stands_in_for: Option<NodeId>,
    /// Whether it has the write; for a read, whether it had the last write then.
    pub is_written: bool,
    /// Whether its answer counted for the read.
    pub is_read: bool,
}

impl CopyFrame {
    /// Whether it is a replica that has the write and answered the read.
    pub const fn is_shared(&self) -> bool {
        self.is_written && self.is_read && self.stands_in_for.is_none()
    }
}

/// The last write that was acknowledged before a read began.
struct LastWrite {
    request: RequestId,
    invoked: Instant,
    version: VersionFrame,
}

impl Lab {
    /// Returns the copies of the key that a frame of the present moment has selected.
    pub fn copies(&self, frame: &Frame) -> CopiesFrame {
        let mut copies = frame.key.as_ref().map(|key| self.holders(key)).unwrap_or_default();
        let is_on_key =
            |it: &&OperationFrame| frame.key.as_ref().is_some_and(|key| key.key == it.key);
        let operation = frame.operation.as_ref().filter(is_on_key);
        let last = operation
            .filter(|it| it.operation == Operation::Get)
            .and_then(|it| self.last_write(it));
        let answer = operation.map(|it| words::answer(it, last.as_ref()));
        let change = self.change_after(operation);
        // The marks come from the journal, which keeps only the latest entries.
        let first = self.journal(0..u64::MAX).next();
        let is_kept = |it: &&OperationFrame| {
            first.is_some_and(|first| first.number == 0 || first.at < it.invoked)
        };
        let Some(operation) = operation.filter(|_| change.is_none()).filter(is_kept) else {
            self.forecast(frame, &mut copies);
            let sentence = words::of_cluster(frame, change);
            return CopiesFrame { copies, is_forecast: true, answer, sentence };
        };
        if operation.operation == Operation::Get {
            self.mark_read(operation, last.as_ref(), &mut copies);
        } else {
            let stored = self.stored(operation.request, operation.invoked, frame.now);
            for copy in &mut copies {
                copy.is_written = stored.contains(&copy.node) || has_counted(operation, copy.node);
            }
        }
        let sentence = words::of_operation(self, operation, last.as_ref(), &copies);
        CopiesFrame { copies, is_forecast: false, answer, sentence }
    }

    /// Lists the replicas of a key, and the other nodes that keep a hint of it.
    fn holders(&self, key: &KeyFrame) -> Vec<CopyFrame> {
        let name = Key::new(&key.key);
        let (mut replicas, mut stand_ins) = (Vec::new(), Vec::new());
        for view in self.run.cluster.nodes() {
            let copy = |versions, stands_in_for| CopyFrame {
                node: view.id,
                versions,
                stands_in_for,
                is_written: false,
                is_read: false,
            };
            if let Some(replica) = key.replicas.iter().find(|it| it.node == view.id) {
                replicas.push(copy(replica.versions.clone(), None));
            } else if let Some((target, siblings, _)) = view.disk.hints().of_key(&name).next() {
                stand_ins.push(copy(versions(siblings), Some(target)));
            }
        }
        replicas.append(&mut stand_ins);
        replicas
    }

    /// Returns the latest change of the cluster, unless the operation has ended after it or is still open.
    fn change_after(&self, operation: Option<&OperationFrame>) -> Option<&Intervention> {
        let ended = operation.map_or(Some(Instant::ZERO), |it| Some(it.outcome.as_ref()?.at))?;
        let mut since = self.interventions().rev().take_while(|entry| entry.at >= ended);
        since.find_map(|entry| match &entry.kind {
            EntryKind::Intervention(change) if words::is_told(change) => Some(change),
            _ => None,
        })
    }

    /// Marks W and R of the copies that are up, which share as few as they can.
    fn forecast(&self, frame: &Frame, copies: &mut [CopyFrame]) {
        // Levels count by data centre, which two numbers don't tell.
        let by_centre = frame.promise.has_levels && frame.placement.is_some();
        let Some(key) = frame.key.as_ref().filter(|_| !by_centre) else { return };
        let (name, order) = (Key::new(&key.key), frame.settings.versions.order);
        let is_replica = |node: NodeId| key.replicas.iter().any(|it| it.node == node);
        let replicas = self.run.cluster.nodes().filter(|view| is_replica(view.id));
        let held: Vec<Siblings> =
            replicas.map(|view| view.disk.get(&name).cloned().unwrap_or_default()).collect();
        let is_newest = |index: &usize| held.iter().all(|other| held[*index].covers(other, order));
        let (mut ranked, behind): (Vec<usize>, Vec<usize>) = (0..held.len()).partition(is_newest);
        let is_up = |index: &usize| frame.nodes[copies[*index].node.index()].up;
        ranked.retain(is_up);
        let mut written = usize::from(frame.quorum.w());
        if frame.promise.strength() == Strength::Broken {
            // A higher W does not move a write that is over.
            written = written.min(ranked.len());
        }
        ranked.extend(behind.into_iter().filter(is_up));
        let answering = ranked.len();
        for (rank, index) in ranked.into_iter().enumerate() {
            copies[index].is_written = rank < written;
            copies[index].is_read = rank + usize::from(frame.quorum.r()) >= answering;
        }
    }

    /// Marks the copies of a read. The oracle has decided whether it is stale: then no copy that counted had the write.
    fn mark_read(&self, read: &OperationFrame, last: Option<&LastWrite>, copies: &mut [CopyFrame]) {
        let stored =
            last.map(|it| self.stored(it.request, it.invoked, read.invoked)).unwrap_or_default();
        let is_stale = read.anomalies.iter().any(Anomaly::is_stale);
        let returned = read.outcome.as_ref().map_or(&[][..], |it| &it.versions);
        for copy in copies {
            copy.is_read = has_counted(read, copy.node);
            let answer = read.replicas.iter().find(|it| it.node == copy.node && copy.is_read);
            let has_answer =
                answer.is_some_and(|it| it.versions.iter().any(|it| returned.contains(it)));
            copy.is_written =
                !(is_stale && copy.is_read) && (has_answer || stored.contains(&copy.node));
        }
    }

    /// Finds the last write before a read, as far as the journal reaches back.
    fn last_write(&self, read: &OperationFrame) -> Option<LastWrite> {
        let mut acknowledged = Vec::new();
        for entry in self.journal(0..u64::MAX).rev().skip_while(|entry| entry.at > read.invoked) {
            match &entry.kind {
                EntryKind::Returned {
                    request,
                    outcome: Outcome::Answered(Response::Stored { version }),
                } => {
                    acknowledged.push((*request, version));
                }
                EntryKind::Invoked { request, key, .. } => {
                    let Some(index) = acknowledged.iter().position(|it| it.0 == *request) else {
                        continue;
                    };
                    let (request, version) = acknowledged.swap_remove(index);
                    if key.name() == read.key {
                        let version = versions(&Siblings::of(version.clone())).pop()?;
                        return Some(LastWrite { request, invoked: entry.at, version });
                    }
                }
                _ => {}
            }
        }
        None
    }

    /// Lists the nodes that stored a write, or a hint of it, between two moments.
    fn stored(&self, write: RequestId, from: Instant, until: Instant) -> Vec<NodeId> {
        let entries = self.journal(0..u64::MAX).rev().take_while(|entry| entry.at >= from);
        let own = entries.filter(|entry| entry.at <= until && entry.kind.request() == Some(write));
        own.filter_map(|entry| match &entry.kind {
            EntryKind::Node { node, event: Event::Stored { .. } | Event::HintKept { .. } } => {
                Some(*node)
            }
            _ => None,
        })
        .collect()
    }
}

fn has_counted(operation: &OperationFrame, node: NodeId) -> bool {
    operation.lamps.iter().any(|lamp| lamp.node == node)
}

//! Tracks which writes each writer of a key had seen, based on the versions that the store returned to that client.
//!
//! The oracle, which observes a run and checks the store's results, needs this information to detect lost writes. The
//! oracle cannot use the store's vector clocks, because they are under test. A version vector without dots can claim
//! writes that the writer had not seen, and a truncated clock omits writes that the writer had seen. So the oracle
//! keeps its own graph. Each write has an edge to every write that its client had received beforehand:
//!
//! ```text
//!   w1 <── w2 <── w4      The client of w2 had read w1, and the client of w4 had read w2.
//!    ^
//!    └──── w3             The client of w3 had read only w1, so w3 had seen neither w2 nor w4.
//! ```
//!
//! Edges point to older vertices only. A write is *open* while the oracle may still have to check whether that write
//! was lost. The oracle asks only about open writes, so all vertices before the oldest open write are forgotten.
//!
//! The graph is generic over a model of the store, `S`, which supplies these types:
//!
//! - `S::Copy` is a set of versions of the key, such as the result of a read.
//! - `S::Write` identifies the write that created a version.
//! - `S::Announced` is the name that a write's coordinator announces for it. `S::announced` returns the announced name
//!   of an `S::Write`.

use std::collections::VecDeque;

use ringside_sorted::SortedMap;
use smallvec::SmallVec;

use super::StoreModel;

/// The maximum number of vertices for a key. Beyond this limit, the oldest write is forgotten even if it is open.
const MAX_VERTICES: usize = 1_000_000;

/// A list of vertex IDs. Vertices are numbered in the order in which they are added.
type VertexIds = SmallVec<u64, 2>;

/// The causal graph of the writes to one key.
#[derive(Clone, Debug)]
pub(super) struct Causality<S: StoreModel> {
    vertices: VecDeque<Vertex>,
    /// The ID of the first vertex in `vertices`.
    first_id: u64,
    /// The value of `first_id` at the last cleanup, which removes forgotten vertices from the two maps below.
    first_id_at_cleanup: u64,
    /// The vertex ID of each write, keyed by the write's announced name.
    ids_by_name: SortedMap<S::Announced, u64>,
    /// For each client, the vertex IDs of the writes that it has received, in ascending order.
    received: SortedMap<S::Client, VertexIds>,
}

/// A write, or a summary of all the writes that a client had received.
#[derive(Clone, Debug)]
struct Vertex {
    /// The request of the write, or `None` for a summary.
    request: Option<u64>,
    /// For a write, the vertices that its client had received when the write began. For a summary, the summarised
    /// vertices.
    parents: VertexIds,
    is_open: bool,
    progress: Progress,
}

/// What has become of a write, as far as last write wins needs to know.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    /// Its client still waits. The write began after this many writes of its key had been acknowledged.
    Unanswered { acknowledged_count: u64 },
    /// It has this ordinal among the acknowledged writes of its key.
    Acknowledged { number: u64 },
    /// It has failed, or the vertex is no write.
    Ended,
    /// It was acknowledged, and then met an ordinary overwrite.
    Overwritten,
}

/// The causal past of a set of versions: the writes that created the versions, and all writes that those writers had
/// seen.
#[derive(Debug)]
pub(super) struct Past {
    /// The ID of the oldest vertex that the search covered.
    oldest_searched_id: u64,
    /// For each vertex from `oldest_searched_id` on, whether it is in the causal past.
    is_in_past: Vec<bool>,
}

impl Past {
    /// Whether the write with this vertex ID is in the causal past, or `None` if the search did not cover the write.
    pub(super) fn contains(&self, id: u64) -> Option<bool> {
        self.is_in_past.get(id.checked_sub(self.oldest_searched_id)? as usize).copied()
    }
}

impl<S: StoreModel> Causality<S> {
    pub(super) const fn new() -> Self {
        Self {
            vertices: VecDeque::new(),
            first_id: 0,
            first_id_at_cleanup: 0,
            ids_by_name: SortedMap::new(),
            received: SortedMap::new(),
        }
    }

    /// Adds an open write. Its parents are all the writes that its client has received so far.
    pub(super) fn begin_write(&mut self, request: u64, client: S::Client, acknowledged_count: u64) {
        let mut parents = VertexIds::new();
        if let Some(received) = self.received.get_mut(&client) {
            // If the list has outgrown the inline storage of its `SmallVec`, replace it by one summary vertex.
            // Otherwise a client whose writes keep failing would copy an ever longer list into each write.
            if received.len() > VertexIds::inline_size() {
                let summary_id = self.first_id + self.vertices.len() as u64;
                let parents = std::mem::replace(received, VertexIds::inline([summary_id]));
                self.vertices.push_back(Vertex {
                    request: None,
                    parents,
                    is_open: false,
                    progress: Progress::Ended,
                });
            }
            parents.clone_from(received);
        }
        let progress = Progress::Unanswered { acknowledged_count };
        self.vertices.push_back(Vertex {
            request: Some(request),
            parents,
            is_open: true,
            progress,
        });
        self.forget_old_vertices();
    }

    /// Records that a write is based only on `versions`, regardless of what else its client has received.
    pub(super) fn set_parents(&mut self, request: u64, versions: &S::Copy) {
        let parents = self.vertex_ids(versions).collect();
        if let Some(index) = self.index_of(request) {
            self.vertices[index].parents = parents;
        }
    }

    /// Records the name that the coordinator announced for a request's write. `vertex_id` finds the write by this name.
    pub(super) fn set_name(&mut self, request: u64, announced: S::Announced) {
        if let Some(index) = self.index_of(request) {
            self.ids_by_name.insert(announced, self.first_id + index as u64);
        }
    }

    /// Records that a client has received versions: the result of its read, or its own acknowledged write.
    pub(super) fn receive(&mut self, client: S::Client, versions: &S::Copy) {
        let ids = self.vertex_ids(versions).collect();
        self.add_received(client, &ids);
    }

    /// Records that a client has learned, without a read, of the writes that satisfy `is_learned`.
    pub(super) fn receive_without_read(
        &mut self,
        client: S::Client,
        is_learned: &dyn Fn(S::Announced) -> bool,
    ) {
        let learned = self.ids_by_name.iter().filter(|(announced, _)| is_learned(**announced));
        let ids = learned.map(|(_, id)| *id).collect();
        self.add_received(client, &ids);
    }

    /// Closes the write of a request that has failed.
    pub(super) fn close_failed_write(&mut self, request: u64) {
        if let Some(index) = self.index_of(request) {
            self.vertices[index].is_open = false;
            self.vertices[index].progress = Progress::Ended;
            self.forget_old_vertices();
        }
    }

    /// Closes an acknowledged write that the oracle no longer has to check.
    pub(super) fn close_acknowledged_write(&mut self, write: S::Write) {
        if let Some(id) = self.vertex_id(write) {
            self.vertices[(id - self.first_id) as usize].is_open = false;
            self.forget_old_vertices();
        }
    }

    /// Returns what has become of a write, or `None` if the write is forgotten.
    pub(super) fn progress(&self, write: S::Write) -> Option<Progress> {
        self.vertex_id(write).map(|id| self.vertices[(id - self.first_id) as usize].progress)
    }

    /// Records what has become of a write, unless the write is forgotten.
    pub(super) fn set_progress(&mut self, write: S::Write, progress: Progress) {
        if let Some(id) = self.vertex_id(write) {
            self.vertices[(id - self.first_id) as usize].progress = progress;
        }
    }

    /// Returns the vertex ID of a write, or `None` if the write is forgotten.
    pub(super) fn vertex_id(&self, write: S::Write) -> Option<u64> {
        self.ids_by_name.get(&S::announced(write)).copied().filter(|id| *id >= self.first_id)
    }

    /// Returns the causal past of `versions`, searching back as far as the vertex `oldest_searched_id`. That vertex
    /// must still be in the graph. The cost is linear in the number of writes since that vertex.
    pub(super) fn past(&self, versions: &S::Copy, oldest_searched_id: u64) -> Past {
        let skipped_count = (oldest_searched_id - self.first_id) as usize;
        let mut is_in_past = vec![false; self.vertices.len() - skipped_count];
        let offset_of = |id: u64| id.checked_sub(oldest_searched_id).map(|offset| offset as usize);
        for index in self.vertex_ids(versions).filter_map(offset_of) {
            is_in_past[index] = true;
        }
        // Parents are always older than their children, so one pass from newest to oldest marks all ancestors.
        for child in (0..is_in_past.len()).rev() {
            if is_in_past[child] {
                let parents = self.vertices[skipped_count + child].parents.iter().copied();
                for parent in parents.filter_map(offset_of) {
                    is_in_past[parent] = true;
                }
            }
        }
        Past { oldest_searched_id, is_in_past }
    }

    /// Lists the vertex IDs of the writes in `versions`, except forgotten writes.
    fn vertex_ids(&self, versions: &S::Copy) -> impl Iterator<Item = u64> {
        S::writes(versions).filter_map(|write| self.vertex_id(write))
    }

    /// Returns the index in `vertices` of a request's write, or `None` if the write is forgotten.
    fn index_of(&self, request: u64) -> Option<usize> {
        self.vertices.iter().rposition(|vertex| vertex.request == Some(request))
    }

    /// Adds vertices to a client's list in `received`, and drops the forgotten vertices from that list.
    fn add_received(&mut self, client: S::Client, ids: &VertexIds) {
        if ids.is_empty() {
            return;
        }
        let received = self.received.entry(client).or_default();
        let forgotten_count = received.partition_point(|id| *id < self.first_id);
        received.drain(..forgotten_count);
        for id in ids {
            if let Err(index) = received.binary_search(id) {
                received.insert(index, *id);
            }
        }
    }

    /// Forgets the vertices before the oldest open write, and the oldest vertices beyond `MAX_VERTICES`.
    fn forget_old_vertices(&mut self) {
        while let Some(oldest) = self.vertices.front()
            && (!oldest.is_open || self.vertices.len() > MAX_VERTICES)
        {
            self.vertices.pop_front();
            self.first_id += 1;
        }
        // A cleanup scans both maps. So it runs only when the vertices forgotten since the last one outnumber half of
        // the maps' entries. The amortized cost for each vertex is then constant.
        let first_id = self.first_id;
        if 2 * (first_id - self.first_id_at_cleanup)
            > (self.ids_by_name.len() + self.received.len()) as u64
        {
            self.first_id_at_cleanup = first_id;
            self.ids_by_name.retain(|_, id| *id >= first_id);
            self.received.retain(|_, ids| ids.last() >= Some(&first_id));
        }
    }
}

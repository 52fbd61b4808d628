//! Range streaming: a node fetches the keys of a range that it is about to own.
//!
//! The node that gains a range requests it from a source node, one part at a time. A part is a batch of keys. The
//! fetching node records its progress on disk, so that it can resume after a crash. A stream is one attempt to fetch a
//! range from one source.
//!
//! A join or a leave is called a transition. [`crate::ring_transitions`] decides which ranges a node fetches during a
//! transition, and [`Sources`] from which nodes.

use ringside_sorted::SortedMap;
use std::collections::VecDeque;

use crate::node::Node;
use crate::range_set::RangeSet;
use crate::settings::Settings;
use crate::sources::Sources;
use crate::throttle::Throttle;
use crate::version::Siblings;
use crate::{
    Duration, Event, Instant, Key, Message, NodeId, Position, PreferenceList, Range, RequestId,
};

/// The maximum number of ranges that a node fetches at once.
const CONCURRENT_FETCHES_MAX: usize = 4;
/// A request for a part times out after this multiple of the timeout of client requests.
const TIMEOUT_FACTOR: u64 = 4;
/// The number of consecutive timeouts after which the node switches from one source to the next. The number is high
/// because it takes several other sources to make up for the first one.
const TIMEOUTS_PER_SOURCE: u32 = 8;

/// The progress of a range that a node is fetching, as it is reported to observers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fetch {
    /// The range.
    pub range: Range,
    /// The node that sends the range, or `None` if the fetch has not started.
    pub source: Option<NodeId>,
    /// The position of the last key that has arrived, or `None` before the first. Keys arrive in
    /// ring order.
    pub reached: Option<Position>,
}

/// The node's internal state for one range that it has to fetch.
#[derive(Clone, Debug)]
pub(crate) struct FetchJob {
    pub(crate) sources: Sources,
    /// The sources that have sent the whole range.
    fetched_from: PreferenceList,
    /// A count of timeouts. `timeouts / TIMEOUTS_PER_SOURCE` selects the source, and the remainder is the number of
    /// consecutive timeouts of that source.
    timeouts: u32,
    /// The stream, if it has started.
    running: Option<RunningStream>,
}

/// A stream in progress. Each request has a sequence number, its *step*, which the source repeats in its answer.
#[derive(Clone, Copy, Debug)]
struct RunningStream {
    stream: RequestId,
    source: NodeId,
    /// The step of the first request for the part that is awaited. Each timeout repeats that request with a higher
    /// step, so an answer with any step in `first_step..=step` is accepted.
    first_step: u32,
    /// The step of the latest request.
    step: u32,
    deadline: Instant,
}

/// Another node's request for the next part of a range, which has not been answered yet.
#[derive(Clone, Debug)]
pub(crate) struct PartRequest {
    pub(crate) from: NodeId,
    pub(crate) stream: RequestId,
    pub(crate) step: u32,
    pub(crate) range: Range,
    /// The last key that the requesting node has received, or `None` if it has received none.
    pub(crate) after: Option<Key>,
}

/// A node's streaming state: the ranges that it fetches and the ranges that it sends.
#[derive(Clone, Debug)]
pub(crate) struct Streams {
    pub(crate) jobs: SortedMap<Range, FetchJob>,
    part_requests: VecDeque<PartRequest>,
    /// A token bucket that limits how many keys this node sends per second.
    throttle: Throttle,
    /// Whether a requested part is ready, but has to wait until the throttle allows more keys.
    is_throttled: bool,
    /// For each other node, the ranges that it has reported as completely fetched.
    pub(crate) fetched_by_node: SortedMap<NodeId, RangeSet>,
    /// The ring positions that this node replicates now or will replicate after a pending transition. It is `None` if
    /// the ring has never changed.
    pub(crate) own_positions: Option<RangeSet>,
    /// The time at which the node next checks whether it can start fetches or finish its transition. It is `None` if
    /// there is no transition.
    pub(crate) next_check: Option<Instant>,
    /// The earliest time at which this node may again tell a joining or leaving node which ranges have been fetched.
    pub(crate) next_notice: Instant,
    /// The time at which the node last did streaming work. `next_timeout` uses it in place of the current time.
    pub(crate) last_active_at: Instant,
}

impl FetchJob {
    pub(crate) fn new(sources: Sources) -> Self {
        Self { sources, fetched_from: PreferenceList::new(), timeouts: 0, running: None }
    }

    /// Resets the current source's count of consecutive timeouts, because it has answered. The source stays selected.
    const fn reset_consecutive_timeouts(&mut self) {
        self.timeouts -= self.timeouts % TIMEOUTS_PER_SOURCE;
    }
}

impl Streams {
    pub(crate) fn new(settings: &Settings, now: Instant) -> Self {
        Self {
            jobs: SortedMap::new(),
            part_requests: VecDeque::new(),
            throttle: Throttle::new(settings.streaming.keys_per_second, now),
            is_throttled: false,
            fetched_by_node: SortedMap::new(),
            own_positions: None,
            next_check: None,
            next_notice: now,
            last_active_at: now,
        }
    }

    pub(crate) fn update_throttle_rate(&mut self, settings: &Settings, now: Instant) {
        self.throttle.set_rate(settings.streaming.keys_per_second, now);
    }

    /// The number of ranges that are still to be fetched.
    pub(crate) fn remaining(&self) -> usize {
        self.jobs.len()
    }

    /// Returns the next time at which streaming has work to do: a request times out, the throttle allows another key to
    /// be sent, or `next_check` is due.
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        if self.jobs.is_empty() && !self.is_throttled {
            return self.next_check;
        }
        let running_streams = self.jobs.values().filter_map(|job| job.running);
        let deadline = running_streams.map(|running| running.deadline).min();
        let next_token_at =
            self.is_throttled.then(|| self.throttle.next_token_at(self.last_active_at));
        [deadline, next_token_at, self.next_check].into_iter().flatten().min()
    }
}

/// Returns how long the node waits for a source's answer, which is at least one millisecond.
pub(crate) fn part_timeout(request_timeout: Duration) -> Duration {
    Duration::from_us(request_timeout.as_us().saturating_mul(TIMEOUT_FACTOR).max(1_000))
}

impl Node {
    /// Iterates over the ranges that the node still has to fetch before it owns them, in order.
    pub fn fetches(&self) -> impl Iterator<Item = Fetch> {
        self.streams.jobs.iter().map(|(&range, job)| Fetch {
            range,
            source: job.running.map(|running| running.source),
            reached: job
                .running
                .map_or_else(|| job.sources.iter().next(), |running| Some(running.source))
                .and_then(|source| self.replica.disk.progress.get(&(range, source)))
                .map(Key::position),
        })
    }

    /// Repeats the requests that have timed out. If a source has timed out too often or is believed to be down, the
    /// range is fetched from another source.
    ///
    /// If streaming is turned off, this stops all streams instead. They resume from their saved progress once streaming
    /// is turned on again.
    pub(crate) fn retry_streams(&mut self, now: Instant) {
        if !self.config.settings.streaming.on {
            return self.streams.jobs.values_mut().for_each(|job| job.running = None);
        }
        let deadline = now + part_timeout(self.config.request_timeout);
        let mut has_abandoned_source = false;
        for (&range, job) in &mut self.streams.jobs {
            let Some(running) = job.running.as_mut().filter(|running| running.deadline <= now)
            else {
                continue;
            };
            job.timeouts += 1;
            if job.timeouts.is_multiple_of(TIMEOUTS_PER_SOURCE)
                || !self.cluster_view.believes_up(running.source)
            {
                job.running = None;
                has_abandoned_source = true;
                continue;
            }
            (running.step, running.deadline) = (running.step + 1, deadline);
            let stream = running.stream;
            let step = running.step;
            let source = running.source;
            let after = self.replica.disk.progress.get(&(range, source)).cloned();
            let request = Message::StreamRequest { stream, step, range, after, done: false };
            self.replica.send(source, request);
        }
        if has_abandoned_source {
            self.start_streams(now);
        }
    }

    /// Starts streams for the waiting ranges, until [`CONCURRENT_FETCHES_MAX`] streams are running. Does nothing if
    /// streaming is off, or if the transition is not settled yet: a peer that is up may not have heard of it, or may
    /// still be working on an operation from before it.
    pub(crate) fn start_streams(&mut self, now: Instant) {
        if !self.config.settings.streaming.on || !self.cluster_view.is_settled(now) {
            return;
        }
        // A fetch for a transition waits while its source still fetches that range from its peers. So the fetches from
        // peers go first, and the waiting ones take no slots from them. Otherwise two nodes could block each other.
        let lacks_own_ranges = self.streams.jobs.values().any(|job| job.sources.are_peers());
        let has_turn = |job: &FetchJob| job.sources.are_peers() == lacks_own_ranges;
        let running_count =
            self.streams.jobs.values().filter(|job| has_turn(job) && job.running.is_some()).count();
        let mut free_slots = CONCURRENT_FETCHES_MAX.saturating_sub(running_count);
        let deadline = now + part_timeout(self.config.request_timeout);
        for (&range, job) in
            self.streams.jobs.iter_mut().filter(|(_, job)| has_turn(job) && job.running.is_none())
        {
            if free_slots == 0 {
                return;
            }
            let is_useful = |node: &NodeId| {
                self.cluster_view.believes_up(*node) && !job.fetched_from.contains(node)
            };
            let candidates: PreferenceList = job.sources.iter().filter(is_useful).collect();
            let source_index = (job.timeouts / TIMEOUTS_PER_SOURCE) as usize;
            let Some(&source) = candidates.get(source_index % candidates.len().max(1)) else {
                continue;
            };
            free_slots -= 1;
            let stream = self.replica.allocate_task_id();
            job.running = Some(RunningStream { stream, source, first_step: 0, step: 0, deadline });
            let after = self.replica.disk.progress.get(&(range, source)).cloned();
            let resumed = after.is_some();
            self.replica.emit(Event::StreamBegan { stream, range, source, resumed });
            let request = Message::StreamRequest { stream, step: 0, range, after, done: false };
            self.replica.send(source, request);
        }
    }

    /// Stores a part that a source has sent, and requests the next part. `last` says that this part completes the
    /// range.
    pub(crate) fn handle_stream_part(
        &mut self,
        now: Instant,
        from: NodeId,
        stream: RequestId,
        step: u32,
        items: &[(Key, Siblings)],
        last: bool,
    ) {
        let awaits_this_part = |job: &FetchJob| {
            job.running.is_some_and(|running| {
                (running.stream, running.source) == (stream, from)
                    && (running.first_step..=running.step).contains(&step)
            })
        };
        let matching_job = self.streams.jobs.iter_mut().find(|(_, job)| awaits_this_part(job));
        let Some((&range, job)) = matching_job else { return };
        job.reset_consecutive_timeouts();
        let Some(running) = &mut job.running else {
            debug_assert!(
                false,
                "only a running stream matches a part, but {stream:?} is not running"
            );
            return;
        };
        running.deadline = now + part_timeout(self.config.request_timeout);
        if items.is_empty() && !last {
            // This is a keep-alive: the source is up, but cannot send the part yet. Only the deadline is extended.
            return;
        }
        let step = running.step + 1;
        (running.first_step, running.step) = (step, step);
        let mut changed_keys = 0;
        for (key, siblings) in items {
            changed_keys += u32::from(self.replica.merge(now, key, siblings).changed);
        }
        let key_count = items.len() as u32;
        let source = from;
        self.replica.emit(Event::Streamed {
            stream,
            range,
            source,
            keys: key_count,
            changed: changed_keys,
        });
        if let Some((key, _)) = items.last() {
            self.replica.disk.progress.insert((range, source), key.clone());
        }
        let after = self.replica.disk.progress.get(&(range, source)).cloned();
        let request = Message::StreamRequest { stream, step, range, after, done: last };
        if !last {
            return self.replica.send(source, request);
        }
        job.running = None;
        job.fetched_from.push(source);
        if job.sources.are_covered_by(&job.fetched_from, self.config.quorum.w()) {
            // With `done`, the request only tells the source that this node has the range.
            self.replica.send(source, request);
            self.streams.jobs.remove(&range);
            self.replica.disk.progress.retain(|(fetched, _), _| *fetched != range);
            self.replica.disk.held_positions.get_or_insert_default().insert(range);
        }
        self.end_stream(now, stream, range);
    }

    /// Reports the end of a stream, and continues the work that was waiting for it.
    fn end_stream(&mut self, now: Instant, stream: RequestId, range: Range) {
        self.replica.emit(Event::StreamEnded { stream, range });
        self.send_ready_parts(now);
        self.start_streams(now);
        self.finish_transition(now);
    }

    /// Handles another node's request for the next part of a range. If `done` is set, the message asks for nothing, and
    /// only reports that the requester has fetched the whole range.
    pub(crate) fn handle_stream_request(&mut self, now: Instant, request: PartRequest, done: bool) {
        let PartRequest { from, stream, step, range, .. } = request;
        self.streams.last_active_at = now;
        // A new request replaces any unanswered request from the same node for the same range.
        let is_same_fetch = |request: &PartRequest| (request.from, request.range) == (from, range);
        let index = self.streams.part_requests.iter().position(is_same_fetch);
        if done {
            self.streams.part_requests.retain(|request| !is_same_fetch(request));
            self.streams.fetched_by_node.entry(from).or_default().insert(range);
            return self.finish_transition(now);
        }
        match index {
            Some(index) => self.streams.part_requests[index] = request,
            None => self.streams.part_requests.push_back(request),
        }
        self.send_ready_parts(now);
        if self.streams.part_requests.iter().any(is_same_fetch) {
            // The request could not be answered yet. Send an empty part, to show that this node is up.
            let keep_alive = Message::StreamPart { stream, step, items: Vec::new(), last: false };
            self.replica.send(from, keep_alive);
        }
    }

    /// Sends the parts that other nodes wait for, as fast as the throttle permits.
    pub(crate) fn send_ready_parts(&mut self, now: Instant) {
        let max_keys = usize::from(self.config.settings.streaming.keys_per_message);
        self.streams.is_throttled = false;
        while let Some(index) =
            self.streams.part_requests.iter().position(|request| self.can_send_part(request))
        {
            let request = &self.streams.part_requests[index];
            let storage = &self.replica.disk.storage;
            let keys = storage.range_after(request.range, request.after.as_ref());
            // Read one key more than fits into a message, to find out whether this part is the last.
            let mut items: Vec<(Key, Siblings)> = keys
                .take(max_keys + 1)
                .map(|(key, siblings)| (key.clone(), siblings.clone()))
                .collect();
            let mut last = items.len() <= max_keys;
            items.truncate(max_keys);
            if !items.is_empty() {
                let granted = self.streams.throttle.take(items.len() as u32, now) as usize;
                if granted == 0 {
                    self.streams.is_throttled = true;
                    return;
                }
                last &= granted >= items.len();
                items.truncate(granted);
            }
            let to = request.from;
            let stream = request.stream;
            let step = request.step;
            self.streams.part_requests.remove(index);
            self.replica.send(to, Message::StreamPart { stream, step, items, last });
        }
    }

    /// Whether a requested part may be sent now.
    ///
    /// If this node is itself still fetching the range, its data is incomplete. The request then waits, so that a new
    /// replica gets the whole range. But a requester that is already a replica of the range is answered at once.
    /// Otherwise two replicas that both lack the range would wait for each other forever.
    fn can_send_part(&self, request: &PartRequest) -> bool {
        let range = request.range;
        let n = self.config.quorum.n();
        // The ring positions whose data this node has. `None` means that the ring has never changed.
        let held_positions = self.replica.disk.held_positions.as_ref();
        held_positions.is_none_or(|held_positions| held_positions.covers(range))
            || self.cluster_view.ring().preference_list(range.end, n).contains(&request.from)
            || !self
                .streams
                .jobs
                .keys()
                .any(|fetching| fetching.contains(range.end) || range.contains(fetching.end))
    }
}

//! Range streaming: a node fetches the keys of a range that it is about to own.
//!
//! The node that gains a range asks for it in batches, and keeps its progress on disk. [`crate::ring_transitions`]
//! decides which ranges it fetches, and from which nodes.

use ringside_sorted::SortedMap;
use std::collections::VecDeque;

use crate::node::Node;
use crate::range_set::RangeSet;
use crate::settings::Settings;
use crate::throttle::Throttle;
use crate::version::Siblings;
use crate::{
    Duration, Event, Instant, Key, Message, NodeId, Position, PreferenceList, Range, RequestId,
};

/// The maximum number of ranges that a node fetches at once.
const CONCURRENT_FETCHES_MAX: usize = 4;
/// A source counts as silent after this many request timeouts without an answer.
const TIMEOUT_FACTOR: u64 = 4;
/// The number of tries before the node switches to another source. The first source is preferred, because the quorums
/// on the old ring relied on its data.
const TRIES_PER_SOURCE: u32 = 8;

/// A range that a node fetches because it is about to own it, for observers.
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

/// A range that the node fetches.
#[derive(Clone, Debug)]
pub(crate) struct FetchJob {
    /// The nodes that hold the range, in order of preference.
    pub(crate) sources: PreferenceList,
    /// The number of timeouts so far. Divided by [`TRIES_PER_SOURCE`], it selects the source.
    timeouts: u32,
    /// The stream, if it has started.
    running: Option<RunningStream>,
}

#[derive(Clone, Copy, Debug)]
struct RunningStream {
    stream: RequestId,
    source: NodeId,
    /// The step of the first request for the next part. The request is repeated with a higher step after each
    /// timeout, and an answer to any of these requests is accepted.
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
    requests: VecDeque<PartRequest>,
    throttle: Throttle,
    /// Whether a request waits for the throttle.
    throttled: bool,
    /// The ranges that other nodes have fetched from this one.
    pub(crate) fetched: SortedMap<NodeId, RangeSet>,
    /// The positions that the node owns or will own, or `None` if they have never changed.
    pub(crate) own_positions: Option<RangeSet>,
    /// The time of the next check of the transition, or `None` if there is no transition.
    pub(crate) next_check: Option<Instant>,
    /// The earliest time at which this node tells a leaving node again which ranges it has fetched.
    pub(crate) next_notice: Instant,
    /// The time of the latest streaming work, from which the throttle's next token is computed.
    pub(crate) now: Instant,
}

impl FetchJob {
    pub(crate) const fn new(sources: PreferenceList) -> Self {
        Self { sources, timeouts: 0, running: None }
    }

    /// Records an answer from the current source, which resets that source's count of tries.
    const fn note_answer(&mut self) {
        self.timeouts -= self.timeouts % TRIES_PER_SOURCE;
    }
}

impl Streams {
    pub(crate) fn new(settings: &Settings, now: Instant) -> Self {
        Self {
            jobs: SortedMap::new(),
            requests: VecDeque::new(),
            throttle: Throttle::new(settings.streaming.keys_per_second, now),
            throttled: false,
            fetched: SortedMap::new(),
            own_positions: None,
            next_check: None,
            next_notice: now,
            now,
        }
    }

    pub(crate) fn set_rate(&mut self, settings: &Settings, now: Instant) {
        self.throttle.set_rate(settings.streaming.keys_per_second, now);
    }

    /// The number of ranges that are still to be fetched.
    pub(crate) fn remaining(&self) -> usize {
        self.jobs.len()
    }

    /// Returns the time of the next timeout, throttled send or check of the transition.
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        if self.jobs.is_empty() && !self.throttled {
            return self.next_check;
        }
        let running = self.jobs.values().filter_map(|job| job.running);
        let deadline = running.map(|stream| stream.deadline).min();
        let throttled = self.throttled.then(|| self.throttle.next_token_at(self.now));
        [deadline, throttled, self.next_check].into_iter().flatten().min()
    }
}

/// Returns how long the node waits for a source's answer.
pub(crate) fn silence_timeout(request_timeout: Duration) -> Duration {
    Duration::from_us(request_timeout.as_us().saturating_mul(TIMEOUT_FACTOR).max(1_000))
}

impl Node {
    /// Iterates over the ranges that the node still has to fetch before it owns them, in order.
    pub fn fetches(&self) -> impl Iterator<Item = Fetch> {
        self.streams.jobs.iter().map(|(&range, job)| Fetch {
            range,
            source: job.running.map(|running| running.source),
            reached: self.replica.disk.progress.get(&range).map(Key::position),
        })
    }

    /// Repeats requests that have timed out. If a source has timed out too often or is believed to be down, its range
    /// is fetched from another source. If streaming is off, all streams stop here, and they resume from their saved
    /// progress once it is on again.
    pub(crate) fn retry_streams(&mut self, now: Instant) {
        if !self.config.settings.streaming.on {
            return self.streams.jobs.values_mut().for_each(|job| job.running = None);
        }
        let deadline = now + silence_timeout(self.config.request_timeout);
        let mut gave_up = false;
        for (&range, job) in &mut self.streams.jobs {
            let Some(running) = job.running.as_mut().filter(|stream| stream.deadline <= now) else {
                continue;
            };
            job.timeouts += 1;
            if job.timeouts.is_multiple_of(TRIES_PER_SOURCE)
                || !self.cluster_view.believes_up(running.source)
            {
                job.running = None;
                gave_up = true;
                continue;
            }
            (running.step, running.deadline) = (running.step + 1, deadline);
            let stream = running.stream;
            let step = running.step;
            let source = running.source;
            let after = self.replica.disk.progress.get(&range).cloned();
            let request = Message::StreamRequest { stream, step, range, after, done: false };
            self.replica.send(source, request);
        }
        if gave_up {
            self.start_streams(now);
        }
    }

    /// Starts to fetch as many ranges as may be fetched at once, if streaming is on and all nodes
    /// have heard of the transition.
    pub(crate) fn start_streams(&mut self, now: Instant) {
        if !self.config.settings.streaming.on || !self.cluster_view.is_settled(now) {
            return;
        }
        let running = self.streams.jobs.values().filter(|job| job.running.is_some()).count();
        let mut free_slots = CONCURRENT_FETCHES_MAX.saturating_sub(running);
        let deadline = now + silence_timeout(self.config.request_timeout);
        for (&range, job) in self.streams.jobs.iter_mut().filter(|(_, job)| job.running.is_none()) {
            if free_slots == 0 {
                return;
            }
            let is_up = |node: &NodeId| self.cluster_view.believes_up(*node);
            let candidates: PreferenceList = job.sources.iter().copied().filter(is_up).collect();
            let source_index = (job.timeouts / TRIES_PER_SOURCE) as usize;
            let Some(&source) = candidates.get(source_index % candidates.len().max(1)) else {
                continue;
            };
            free_slots -= 1;
            let stream = self.replica.begin_task();
            job.running = Some(RunningStream { stream, source, first_step: 0, step: 0, deadline });
            let after = self.replica.disk.progress.get(&range).cloned();
            let resumed = after.is_some();
            self.replica.emit(Event::StreamBegan { stream, range, source, resumed });
            let request = Message::StreamRequest { stream, step: 0, range, after, done: false };
            self.replica.send(source, request);
        }
    }

    /// Merges a part of a range that the node fetches.
    pub(crate) fn handle_stream_part(
        &mut self,
        now: Instant,
        from: NodeId,
        stream: RequestId,
        step: u32,
        items: &[(Key, Siblings)],
        last: bool,
    ) {
        let matches = |job: &FetchJob| {
            job.running.is_some_and(|running| {
                (running.stream, running.source) == (stream, from)
                    && (running.first_step..=running.step).contains(&step)
            })
        };
        let found = self.streams.jobs.iter_mut().find(|(_, job)| matches(job));
        let Some((&range, job)) = found else { return };
        job.note_answer();
        let Some(running) = &mut job.running else {
            debug_assert!(
                false,
                "only a running stream matches a part, but {stream:?} is not running"
            );
            return;
        };
        running.deadline = now + silence_timeout(self.config.request_timeout);
        if items.is_empty() && !last {
            // The source is up, but throttled or not ready.
            return;
        }
        let step = running.step + 1;
        (running.first_step, running.step) = (step, step);
        let mut changed = 0;
        for (key, siblings) in items {
            changed += u32::from(self.replica.merge(now, key, siblings).changed);
        }
        let keys = items.len() as u32;
        let source = from;
        self.replica.emit(Event::Streamed { stream, range, source, keys, changed });
        if let Some((key, _)) = items.last() {
            self.replica.disk.progress.insert(range, key.clone());
        }
        let after = self.replica.disk.progress.get(&range).cloned();
        self.replica.send(from, Message::StreamRequest { stream, step, range, after, done: last });
        if last {
            self.end_stream(now, stream, range);
        }
    }

    fn end_stream(&mut self, now: Instant, stream: RequestId, range: Range) {
        self.streams.jobs.remove(&range);
        self.replica.disk.progress.remove(&range);
        self.replica.disk.owned.get_or_insert_default().insert(range);
        self.replica.emit(Event::StreamEnded { stream, range });
        self.send_ready_parts(now);
        self.start_streams(now);
        self.finish_transition(now);
    }

    /// Records that another node asks for a part of a range, or has fetched all of it.
    pub(crate) fn handle_stream_request(&mut self, now: Instant, request: PartRequest, done: bool) {
        let PartRequest { from, stream, step, range, .. } = request;
        self.streams.now = now;
        // A new request for a range replaces the node's previous one.
        let matches = |request: &PartRequest| (request.from, request.range) == (from, range);
        let index = self.streams.requests.iter().position(matches);
        if done {
            self.streams.requests.retain(|request| !matches(request));
            self.streams.fetched.entry(from).or_default().insert(range);
            return self.finish_transition(now);
        }
        match index {
            Some(index) => self.streams.requests[index] = request,
            None => self.streams.requests.push_back(request),
        }
        self.send_ready_parts(now);
        if self.streams.requests.iter().any(matches) {
            // An empty part tells the requesting node that this source is still up.
            let keep_alive = Message::StreamPart { stream, step, items: Vec::new(), last: false };
            self.replica.send(from, keep_alive);
        }
    }

    /// Sends the parts that other nodes wait for, as fast as the throttle permits.
    pub(crate) fn send_ready_parts(&mut self, now: Instant) {
        let max_keys = usize::from(self.config.settings.streaming.keys_per_message);
        self.streams.throttled = false;
        while let Some(index) =
            self.streams.requests.iter().position(|request| self.is_ready(request))
        {
            let request = &self.streams.requests[index];
            let storage = &self.replica.disk.storage;
            let keys = storage.range_after(request.range, request.after.as_ref());
            let mut items: Vec<(Key, Siblings)> = keys
                .take(max_keys + 1)
                .map(|(key, siblings)| (key.clone(), siblings.clone()))
                .collect();
            let mut last = items.len() <= max_keys;
            items.truncate(max_keys);
            if !items.is_empty() {
                let granted = self.streams.throttle.take(items.len() as u32, now) as usize;
                if granted == 0 {
                    self.streams.throttled = true;
                    return;
                }
                last &= granted >= items.len();
                items.truncate(granted);
            }
            let to = request.from;
            let stream = request.stream;
            let step = request.step;
            self.streams.requests.remove(index);
            self.replica.send(to, Message::StreamPart { stream, step, items, last });
        }
    }

    /// Whether a requested part may be sent now. A node that gains a range in a transition must get all of it, so its
    /// request waits while this node is still fetching that range. A request from a node that is already a replica of
    /// the range never waits, because two replicas that both lack the range would wait for each other.
    fn is_ready(&self, request: &PartRequest) -> bool {
        let range = request.range;
        let n = self.config.quorum.n();
        let owned = self.replica.disk.owned.as_ref();
        owned.is_none_or(|owned| owned.covers(range))
            || self.cluster_view.ring().preference_list(range.end, n).contains(&request.from)
            || !self
                .streams
                .jobs
                .keys()
                .any(|fetching| fetching.contains(range.end) || range.contains(fetching.end))
    }
}

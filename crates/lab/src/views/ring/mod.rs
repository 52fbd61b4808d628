//! Data for the Ring view: where a key lives, what its replicas hold, the votes of a request, and the caption.
//!
//! The view can *mark* each replica in two ways: as having the write ([`HolderFrame::has_write`]), and as having
//! answered the read ([`HolderFrame::counted_for_read`]). The marks show whether the write quorum and the read
//! quorum overlap.

pub mod all_keys;
mod answer;
mod caption;
mod changes;
mod groups;
mod handled;
mod holders;
mod holdings;
mod join;
mod messages;
mod obstacles;
mod people;
pub mod ranges;
mod repairs;
mod requests;
mod settings;
mod topology;
mod wait;

pub use answer::{AnswerFrame, CastVote, VoteContent, Votes};
pub(crate) use caption::list_nodes;
pub use caption::{Caption, Narration, Topic, without_key};
pub use holders::{Divergence, HeldVersion, HolderFrame, Role};
pub use join::Join;
pub use join::join_progress;
pub use join::key_count;
pub use messages::ShownMessage;
pub use messages::{shown_messages, streamed_keys};
pub(crate) use obstacles::{repair_obstacle, sloppy_obstacle};
pub use people::LastUse;
pub use repairs::can_arrive;
pub use repairs::is_repair_expected;
pub use repairs::repair_task;
pub use repairs::{Repair, RepairKind};
pub use settings::describe_doomed_siblings;
pub use topology::{Member, RingToken, Side, Topology, WalkStep, WalkStepKind};
pub use wait::Wait;

use ringside_language::text;
use ringside_store::version::Dot;
use ringside_store::{Instant, NodeId};

use crate::analysis::OperationAnalysis;
use crate::frame::{Frame, OperationFrame};
use crate::guarantees::Strength;
use crate::lab::Lab;
use crate::observers::OperationRecord;
use caption::choose_subject;
use caption::{cluster_caption, news_during};
use holdings::ReplicaVersions;
use holdings::replica_versions;
use requests::OperationContext;

/// The data for the Ring view: the replicas of the selected key, and their roles in the selected operation.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RingFrame {
    /// The nodes, their tokens and their sides.
    pub topology: Topology,
    /// The tokens from the key to its last replica or fallback.
    pub walk: Vec<WalkStep>,
    /// The key's replicas in the order of their node IDs, followed by its other holders.
    pub holders: Vec<HolderFrame>,
    /// Whether the marks show the worst case for a future write and read, instead of a real operation.
    pub is_worst_case: bool,
    /// The selected operation as its client sees it, or `None` if the caption is not about that operation.
    pub answer: Option<AnswerFrame>,
    /// The replicas that lack a version which another replica holds.
    pub lagging_replicas: Vec<NodeId>,
    /// Whether the replicas together hold several concurrent versions.
    pub has_conflict: bool,
    /// The topic of the caption.
    pub topic: Topic,
    /// The time of the action whose outcome the caption gives, or `None` if the caption is about something else.
    pub action_at: Option<Instant>,
    /// The label of each person, the one with the latest request first.
    pub people: Vec<LastUse>,
    /// The two lines of text that explain what the view shows.
    pub caption: Caption,
}

/// Returns the data for the Ring view of the key that `frame` has selected. `frame` must be a snapshot of the run's
/// current moment. `narration` says whether the caption may describe repairs.
pub fn ring_frame(lab: &Lab, frame: &Frame, narration: Narration) -> RingFrame {
    let topology = Topology::of(lab, frame);
    let Some(key) = &frame.key else {
        let caption = Caption::new(text!("No key is selected."), "");
        return RingFrame { topology, is_worst_case: true, caption, ..RingFrame::default() };
    };
    let replica_versions = replica_versions(lab, &lab.key(&key.key));
    // The marks and the caption come from the journal, which keeps only the latest entries. So ignore the selected
    // operation if some of its entries may have been dropped.
    let oldest_entry = lab.journal(0..u64::MAX).next();
    let operation = frame.operation.as_ref().filter(|operation| {
        let is_in_journal =
            oldest_entry.is_some_and(|oldest| oldest.number == 0 || oldest.at < operation.invoked);
        (is_in_journal || lab.observers.user_operations.get(operation.request).is_some())
            && operation.key == key.key
    });
    // The subject is what the caption describes: the operation, a change to the cluster, or a repair.
    let subject = choose_subject(lab, &replica_versions, operation, narration);

    let mut holders = holders::key_holders(lab, &replica_versions.key, subject.operation());
    let (answer, caption) = if let Some(operation) = subject.operation()
        && let Some(analysis) = OperationAnalysis::of(lab, operation.request, operation.voters())
    {
        mark_operation(operation, &analysis, &mut holders);
        let context = OperationContext {
            slow_coordinator: operation
                .coordinator
                .filter(|node| wait::was_slow(lab, *node, &analysis.operation)),
            operation,
            analysis: &analysis,
            holders: &holders,
            shows_times: narration != Narration::WithoutTimes,
        };
        let news = news_during(lab, frame, &replica_versions, operation);
        let caption = context.caption(lab, subject.caused_repair().as_ref(), news);
        (Some(context.answer(lab)), caption.about_key(lab, &key.key))
    } else {
        mark_worst_case(lab, frame, &replica_versions, &mut holders);
        (None, cluster_caption(lab, frame, &replica_versions, &subject))
    };
    holders::mark_divergence(lab, &replica_versions.key, &mut holders);
    let fallbacks = holders.iter().filter(|holder| holder.role == Role::Fallback);
    let fallbacks: Vec<NodeId> = fallbacks.map(|holder| holder.node).collect();
    RingFrame {
        topology,
        walk: topology::walk(lab, &replica_versions.key, &fallbacks),
        holders,
        is_worst_case: answer.is_none(),
        answer,
        lagging_replicas: replica_versions.lagging(),
        has_conflict: replica_versions.newest.len() > 1,
        topic: subject.topic(lab),
        action_at: subject.action_time(lab),
        people: people::last_uses(lab, &replica_versions.key),
        caption,
    }
}

/// Marks the worst case among the running replicas: W replicas have the write, R replicas answer the read, and the
/// two groups overlap as little as possible. A replica that lacks a successful write is never among the W, and a
/// fallback that has the write takes its place.
fn mark_worst_case(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    holders: &mut [HolderFrame],
) {
    // Consistency levels count answers per data centre, which R and W alone cannot express. So mark nothing.
    if frame.read_guarantee.has_levels && frame.placement.is_some() {
        return;
    }
    let newest = holders::newest_of(lab, holders);
    let mut stale = replica_versions.lagging();
    // After a conflict, every replica may lack some sibling. The marks are then about the sibling that is easiest to miss.
    let rarest = rarest_sibling(lab, frame, replica_versions, holders);
    let has_rarest =
        |holder: &HolderFrame| rarest.is_some_and(|dot| holder.siblings().contains(dot));
    stale.retain(|node| !holders.iter().any(|holder| holder.node == *node && has_rarest(holder)));
    // Rank the running replicas, with the up-to-date replicas before the stale ones. The first W replicas are
    // marked as having the write, and the last R as answering the read.
    let (stale_indices, mut ranked_indices): (Vec<usize>, Vec<usize>) =
        (0..replica_versions.replicas.len())
            .partition(|index| stale.contains(&holders[*index].node));
    let is_up = |index: &usize| frame.nodes[holders[*index].node.index()].up;
    ranked_indices.retain(is_up);
    let mut written_count = usize::from(frame.quorum.w());
    if frame.read_guarantee.strength() == Strength::Broken {
        // The quorums are large enough to overlap, but reads can still be stale, for example because W was raised
        // after the last write. So mark only the up-to-date replicas as having the write.
        written_count = written_count.min(ranked_indices.len());
    }
    ranked_indices.extend(stale_indices.into_iter().filter(is_up));
    let key = &replica_versions.key;
    let fallback_indices = (0..holders.len())
        .filter(|index| holders[*index].role == Role::Fallback && frame.read_guarantee.is_sloppy)
        .filter(is_up);
    let mut written: Vec<usize> =
        ranked_indices.iter().copied().take(written_count).chain(fallback_indices).collect();
    written.retain(|index| match &holders[*index] {
        holder if rarest.is_some() => has_rarest(holder),
        holder if holder.role == Role::Fallback => {
            holder.siblings().covers(&newest, frame.settings.order())
        }
        holder => {
            holders::divergence_of(lab, key, holder.node, holder.siblings(), &newest)
                != Some(Divergence::Stale)
        }
    });
    for index in written.into_iter().take(frame.quorum.w().into()) {
        holders[index].has_write = true;
    }
    let running_count = ranked_indices.len();
    for (rank, index) in ranked_indices.into_iter().enumerate() {
        holders[index].counted_for_read = rank + usize::from(frame.quorum.r()) >= running_count;
    }
}

/// Returns the sibling that the fewest running replicas hold, apart from failed writes. Returns `None` if a running
/// replica has all siblings, or if none has any.
fn rarest_sibling(
    lab: &Lab,
    frame: &Frame,
    replica_versions: &ReplicaVersions,
    holders: &[HolderFrame],
) -> Option<Dot> {
    let running = holders
        .iter()
        .filter(|holder| holder.role.is_replica() && frame.nodes[holder.node.index()].up);
    let lagging = replica_versions.lagging();
    if running.clone().any(|holder| !lagging.contains(&holder.node)) {
        return None;
    }
    let count =
        |dot: &Dot| running.clone().filter(|holder| holder.siblings().contains(*dot)).count();
    let has_failed = |dot| lab.observers.operation_log.has_failed(&replica_versions.key, dot);
    let dots = replica_versions.newest.iter().map(|version| version.dot);
    dots.filter(|dot| count(dot) > 0 && !has_failed(*dot)).min_by_key(count)
}

/// Sets the marks for `operation`. For a write, this marks the nodes that have stored it. For a read, see
/// `mark_read`.
fn mark_operation(
    operation: &OperationFrame,
    analysis: &OperationAnalysis<'_>,
    holders: &mut [HolderFrame],
) {
    if !analysis.operation.is_write() {
        return mark_read(operation, analysis, holders);
    }
    for holder in holders {
        holder.has_write = counts_as_written(&analysis.operation, holder.node, u64::MAX, operation)
            || analysis.voters.contains(&holder.node);
    }
}

/// Whether a node had a write before an entry of the journal. A hint counts only on a node that has a vote in `shown`.
fn counts_as_written(
    write: &OperationRecord,
    node: NodeId,
    before_entry: u64,
    shown: &OperationFrame,
) -> bool {
    write.had_reached(node, before_entry)
        && (shown.has_asked(node) || write.replicas_stored_before(before_entry).contains(&node))
}

/// Marks the replicas that answered a read, and the replicas that had the latest write. If the read was stale, none
/// of the answering replicas can have had that write, so no replica gets both marks.
fn mark_read(read: &OperationFrame, analysis: &OperationAnalysis<'_>, holders: &mut [HolderFrame]) {
    // If the read returns a write that has no acknowledgement, the marks are about that write.
    let unconfirmed = analysis.unconfirmed_write().filter(|_| !analysis.is_stale());
    let read_earlier = analysis.write_read_earlier();
    let last_write = read_earlier
        .or(unconfirmed.map(|(write, _)| write))
        .or_else(|| Some(analysis.last_write()?.record));
    let invoked_entry_number = analysis.operation.invoked.number;
    let has_missed = analysis.is_stale() || read_earlier.is_some();
    let returned_versions = read.outcome.as_ref().map_or(&[][..], |outcome| &outcome.versions);
    for holder in holders {
        holder.counted_for_read = analysis.voters.contains(&holder.node);
        let counted_replica = read
            .replicas
            .iter()
            .find(|replica| replica.node == holder.node && holder.counted_for_read);
        let has_returned_version = counted_replica.is_some_and(|replica| {
            replica.versions.iter().any(|version| returned_versions.contains(version))
        });
        let had_last_write = last_write
            .is_some_and(|write| counts_as_written(write, holder.node, invoked_entry_number, read));
        holder.has_write =
            !(has_missed && holder.counted_for_read) && (has_returned_version || had_last_write);
    }
}

//! Data for the Ring view: where a key lives, what its replicas hold, the caption, and a request's votes, quorums and
//! messages.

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
mod quorums;
pub mod ranges;
mod repairs;
mod requests;
mod settings;
mod topology;
mod trail;
mod wait;
mod worst_case;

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
pub use quorums::{OverlapRule, Quorums, Voters};
pub use repairs::can_arrive;
pub use repairs::is_repair_expected;
pub use repairs::repair_task;
pub use repairs::{Repair, RepairKind};
pub use settings::describe_doomed_siblings;
pub use topology::{Member, RingToken, Side, Topology, WalkStep, WalkStepKind};
pub use trail::{Arrow, Fate};
pub use wait::Wait;

use ringside_language::text;
use ringside_store::{Instant, NodeId};

use crate::analysis::OperationAnalysis;
use crate::frame::Frame;
use crate::lab::Lab;
use caption::choose_subject;
use caption::{cluster_caption, news_during};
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
    /// The quorums of the shown operation, or else the worst case for a future write and read.
    pub quorums: Quorums,
    /// Whether the caption is about those quorums, so that the picture shows them.
    pub shows_quorums: bool,
    /// The messages of the shown operation, and the repairs since, that have arrived or were lost.
    pub trail: Vec<Arrow>,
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
        return RingFrame { topology, caption, ..RingFrame::default() };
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
    let mut trail = Vec::new();
    let (answer, quorums, caption) = if let Some(operation) = subject.operation()
        && let Some(analysis) = OperationAnalysis::of(lab, operation.request, operation.voters())
    {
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
        let answer = context.answer(lab);
        trail = trail::of_operation(lab, operation, &mut holders);
        let quorums = Quorums::of_operation(lab, frame, operation, &analysis, &mut holders);
        (Some(answer), quorums, caption.about_key(lab, &key.key))
    } else {
        let quorums = worst_case::quorums(lab, frame, &replica_versions, &holders);
        (None, quorums, cluster_caption(lab, frame, &replica_versions, &subject))
    };
    // If the caption could have been about a repair and is not, then there was none.
    if matches!(subject.topic(lab), Topic::Repair(_)) || narration == Narration::WithoutRepairs {
        trail.extend(trail::of_repairs(lab, &replica_versions.key, &mut holders));
    }
    let shows_worst_case = subject.is_choice_of_quorums()
        && trail.is_empty()
        && !frame.workload.on
        && !frame.read_guarantee.has_levels;
    holders::mark_divergence(lab, &replica_versions.key, &mut holders);
    let fallbacks = holders.iter().filter(|holder| holder.role == Role::Fallback);
    let fallbacks: Vec<NodeId> = fallbacks.map(|holder| holder.node).collect();
    RingFrame {
        topology,
        walk: topology::walk(lab, &replica_versions.key, &fallbacks),
        holders,
        quorums,
        shows_quorums: answer.is_some() || shows_worst_case,
        trail,
        answer,
        lagging_replicas: replica_versions.lagging(),
        has_conflict: replica_versions.newest.len() > 1,
        topic: subject.topic(lab),
        action_at: subject.action_time(lab),
        people: people::last_uses(lab, &replica_versions.key),
        caption,
    }
}

//! The next actions that a caption can offer.

use ringside_lab::timeline::CaseKind;
use ringside_lab::{NodeId, RequestId};
use ringside_language::text;
use ringside_planning::compare::QuorumChoice;

use super::mechanism::Mechanism;
use super::view::ViewKind;

/// An action that stands under the caption, as its button or as a link. A presenter's remote takes the first one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Offer {
    /// Changes R from the first number to the second.
    ChangeR(u16, u16),
    /// Changes W from the first number to the second.
    ChangeW(u16, u16),
    /// Sets both R and W to this number, which is a majority of N.
    UseMajorities(u16),
    /// Applies a row of Compare.
    Use(QuorumChoice),
    /// Opens the live chart, with traffic.
    WatchLive,
    /// Opens the live chart, whose caption the picture shows.
    ShowOverTime,
    /// Opens the limits of the SLOs.
    ChangeSlos,
    /// Leaves the run of a cell of Compare.
    BackToOwnRun,
    /// Takes back the write that has just failed, and repeats it with this W.
    RewindWithW(u16),
    /// Writes the value of the form.
    Write,
    /// Lets Ben write the value of the form.
    WriteAsBen,
    /// Reads the key.
    Read,
    /// Reads the key with this node as the coordinator.
    ReadFrom(NodeId),
    /// Writes the selected key, with this node as coordinator.
    WriteThrough(NodeId),
    /// Lets timestamps order the versions.
    LastWriteWins,
    /// Writes one value in place of the siblings that were just read. In Versions, it reads them first.
    Merge,
    /// Lets Ann and Ben write the key at the same moment.
    MakeConflict,
    /// Does as [`Offer::MakeConflict`] to a counter or a set, which has no conflicts.
    UpdateTwice,
    /// Loses one write on its way to a replica.
    LoseWrite,
    /// Fills the cluster with keys, and then does as [`Offer::LoseWrite`].
    AddKeysAndLoseWrite,
    /// Partitions the network.
    Partition,
    /// Heals the network.
    Heal,
    /// Heals the network for a moment, so that earlier writes can spread, and then partitions it as before.
    PartitionAgain,
    /// Crashes a node.
    Crash(NodeId),
    /// Restarts a node.
    Restart(NodeId),
    /// Switches a mechanism on.
    SwitchOn(Mechanism),
    /// Lets a new node join.
    AddNode,
    /// Starts a new run in which each node has this many random tokens.
    UseRandomTokens(u16),
    /// Sends half of the traffic to one key.
    MakeKeyHot,
    /// Multiplies the rate of the traffic by ten.
    RaiseRate,
    /// Lets each node take a millisecond for a message.
    LimitNodes,
    /// Opens the Merkle trees of the replicas that differ.
    ShowTrees,
    /// Opens Versions, which compares the clocks of the key's siblings.
    CompareClocks,
    /// Opens the ring's picture of all keys.
    ShowAllKeys,
    /// Opens the ring with its ranges and the load of each node.
    ShowRanges,
    /// Opens the SLOs with the runbook. The snapshot has the alert's words.
    ShowAlert,
    /// Plays the picture's explanations again. The run does not move.
    WatchAgain,
    /// Opens the table of the nodes.
    ShowNodes,
    /// Pauses, and opens a recent stale read, failed request or conflict.
    Show(CaseKind),
    /// Pauses, and selects the traffic's latest request.
    ShowLatestRequest,
    /// Returns from such a case to the view that led to it.
    Back(ViewKind),
    /// Switches to traffic in which any client writes any key.
    ShareKeys,
    /// Plays on while a write is on its way.
    PlayOn,
    /// Opens "After a write" under traffic.
    ShowWindows,
    /// Opens "Why?" for a request.
    Explain(RequestId),
    /// Opens the periods and rates of the repairs, beside that table.
    TuneRepairs,
    /// Begins an exchange between the two replicas whose trees are shown.
    CompareTrees,
    /// Switches a workload on.
    StartTraffic,
    /// Replaces a workload that only writes with one that reads too.
    StartReads,
    /// Runs a thousand reads at full speed.
    Measure,
    /// Runs until the nodes suspect those that they can't reach.
    SkipToSuspicion,
    /// Runs until the request and its repairs are over.
    SkipAhead,
    /// Plays the rest of a step that has been paused, for example by a reload.
    ContinueStep,
    /// Resets the run for the part of the tour with this index.
    TourPart(usize),
    /// Returns to the step at which the user has left a guide.
    BackTo(GuideKind),
    /// Returns to the presented lecture, which may be the user's own.
    BackToLecture { is_own: bool },
    /// Ends the tour.
    EndTour,
    /// Opens the first lesson of the course.
    FirstLesson,
    /// Opens the course where the student has left it.
    ContinueCourse,
}

/// A guide that the keys of a presenter's remote lead through, step by step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuideKind {
    /// The scripted write and read that the app plays on a first visit.
    Opening,
    /// The tour, or the first five minutes.
    Tour,
    Story,
    Lesson,
    /// A typed example.
    Example,
}

impl Offer {
    pub(crate) const fn opens_course(self) -> bool {
        matches!(self, Self::FirstLesson | Self::ContinueCourse)
    }

    /// Returns the words on the button.
    pub fn label(self) -> String {
        let switch_on = |name: &str| text!("Switch on: {name}");
        let label = match self {
            Self::ChangeR(from, to) => return format!("R {from} → {to}"),
            Self::ChangeW(from, to) => return format!("W {from} → {to}"),
            Self::UseMajorities(size) => return text!("R and W → {size}"),
            Self::RewindWithW(w) => return text!("Rewind and use W = {w}"),
            Self::WriteThrough(node) => return text!("Write through {node}"),
            Self::ReadFrom(node) => return text!("Read from {node}"),
            Self::Crash(node) => return text!("Crash {node}"),
            Self::Restart(node) => return text!("Restart {node}"),
            Self::SwitchOn(mechanism) => return switch_on(mechanism.title()),
            Self::TourPart(index) => return text!("Reset for part {number}", number = index + 1),
            Self::LastWriteWins => return switch_on(text!("Last write wins")),
            Self::Write => text!("Write" in "button"),
            Self::WriteAsBen => text!("Write on the other side"),
            Self::Read => text!("Read" in "button"),
            Self::Use(choice) => return text!("Use {choice}", choice = choice.label()),
            Self::WatchLive => text!("Watch it live"),
            Self::ShowOverTime => text!("Show it over time"),
            Self::ChangeSlos => text!("Change the SLOs"),
            Self::BackToOwnRun => text!("Back to my run and the table"),
            Self::Merge => text!("Merge"),
            Self::MakeConflict => text!("Make a conflict"),
            Self::UpdateTwice => text!("Add at two replicas at once"),
            Self::LoseWrite => text!("Lose a write"),
            Self::AddKeysAndLoseWrite => text!("Add 200 keys and lose a write"),
            Self::Partition => text!("Partition"),
            Self::Heal => text!("Heal"),
            Self::PartitionAgain => text!("Heal, and partition again"),
            Self::AddNode => text!("Add a node"),
            Self::UseRandomTokens(1) => text!("Place the tokens at random"),
            Self::UseRandomTokens(number) => return text!("Give each node {number} tokens"),
            Self::MakeKeyHot => text!("Make one key hot"),
            Self::RaiseRate => text!("Ten times the requests"),
            Self::LimitNodes => text!("Limit each node to 1,000 messages a second"),
            Self::ShowTrees => text!("Show the Merkle trees"),
            Self::CompareClocks => text!("Compare the clocks"),
            Self::ShowAllKeys => text!("All keys"),
            Self::ShowRanges => text!("Ranges and load"),
            Self::ShowAlert => text!("SLOs"),
            Self::WatchAgain => text!("Watch again"),
            Self::BackTo(GuideKind::Opening | GuideKind::Tour) => text!("Back to the tour"),
            Self::BackTo(GuideKind::Story) => text!("Back to the story"),
            Self::BackTo(GuideKind::Lesson) => text!("Back to the lesson"),
            Self::BackTo(GuideKind::Example) => text!("Back to the example"),
            Self::BackToLecture { is_own: true } => text!("Back to my lecture"),
            Self::BackToLecture { is_own: false } => text!("Back to the lecture"),
            Self::ShowNodes => text!("Show the nodes"),
            Self::Show(CaseKind::StaleRead) => text!("Show a stale read"),
            Self::Show(CaseKind::FailedRequest) => text!("Show a failed request"),
            Self::Show(CaseKind::Conflict) => text!("Show a conflict"),
            Self::ShowLatestRequest => text!("Show the latest request"),
            Self::ShareKeys => text!("Let both sides write the same keys"),
            Self::PlayOn | Self::ContinueStep => text!("Play on"),
            Self::ShowWindows => text!("What do R and W change?"),
            Self::Back(ViewKind::Staleness) => text!("Back to the chart"),
            Self::Back(_) => text!("Back to the traffic"),
            Self::Explain(_) => text!("Why?"),
            Self::TuneRepairs => text!("Tune the repairs"),
            Self::CompareTrees => text!("Compare the trees"),
            Self::StartTraffic => text!("Start traffic"),
            Self::StartReads => text!("Start traffic with reads"),
            Self::SkipToSuspicion => text!("Skip until they suspect it"),
            Self::Measure => text!("Measure 1,000 reads"),
            Self::SkipAhead => text!("Skip ahead"),
            Self::EndTour => text!("End the tour"),
            Self::ContinueCourse => text!("Continue the course"),
            Self::FirstLesson => text!("Start the first lesson"),
        };
        label.to_owned()
    }
}

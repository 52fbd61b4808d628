//! The Versions view: the versions of the selected key, and the merge of siblings.
//!
//! The user acts as one of two people: Ann and Ben. A merge
//! consists of an ordinary read and an ordinary write by the chosen person. A write replaces exactly the versions that its writer has
//! seen, so the merge writes only once that person has seen every sibling.
//!
//! A `Lineage` holds all known versions of a key, and says which version replaces which.

mod caption;
mod frame;
mod motion;
pub(crate) mod picture;
pub(crate) mod spec;
mod states;

pub use spec::VersionsMessage;

use ringside_lab::frame::last_user_request;
use ringside_lab::settings::Order;
use ringside_lab::story::Detail;
use ringside_lab::timeline::{CaseKind, Timeline};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::ring::all_keys::is_key_of_traffic;
use ringside_lab::views::versions::{self, Lineage, unseen};
use ringside_lab::{
    ClientId, Command, Dot, Duration, EntryKind, Intervention, Lab, MessageKind, NodeId, Operation,
    Person, RequestId,
};

pub(crate) use frame::{MAX_ENTRIES, MAX_SIDE_BY_SIDE};
pub use frame::{VersionsFrame, value_name};
pub use states::{Cell, StatesFrame, StatesRow};

use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};
use crate::state::offer::Offer;
use crate::state::proposals::merge_values;
use crate::state::request_form::{RequestForm, Verb};
use crate::state::view::ViewKind;
use crate::views::cases;
use crate::views::cases::conflicts::blame_failed_writes;

/// A merge that is in progress, or that has stopped before it succeeded.
#[derive(Clone, Debug)]
struct Merge {
    person: Person,
    key: String,
    /// The value to write, or `None` for a delete.
    value: Option<String>,
    /// The siblings that are to be replaced.
    siblings: Vec<Dot>,
    stage: MergeStage,
    /// The number of commands in the run just after the merge's latest request. The caption reports a stopped merge
    /// until the run has a different number of commands.
    command_count: usize,
}

/// A stage of a merge.
#[derive(Clone, Debug, PartialEq, Eq)]
enum MergeStage {
    /// This read is under way.
    Reading(RequestId),
    /// The read has not returned these siblings, so a write would not replace them.
    Unseen(Vec<Dot>),
    /// This write is under way.
    Writing(RequestId),
    /// The read or the write has failed.
    Failed,
}

impl Merge {
    /// Returns the merge of the selected key's siblings, before its first request.
    fn new(lineage: Lineage, value: Option<String>, person: Person) -> Self {
        Self {
            person,
            siblings: lineage.current.iter().map(|index| lineage.versions[*index].dot).collect(),
            value,
            key: lineage.key,
            // A request overwrites these two placeholders.
            stage: MergeStage::Failed,
            command_count: 0,
        }
    }

    /// Returns the merge whose last read or write is this request.
    fn of_request(session: &Session, request: RequestId, value: Option<String>) -> Option<Self> {
        let last = session.run.operation(request)?;
        let stage = match last.operation {
            Operation::Get => MergeStage::Reading(last.request),
            _ => MergeStage::Writing(last.request),
        };
        let lineage = selected_lineage(session);
        let command_count = session.lab().commands().len();
        (lineage.key == last.key).then(|| Self {
            stage,
            command_count,
            ..Self::new(lineage, value, Person::of(last.client).unwrap_or(Person::FIRST))
        })
    }

    /// Lists the siblings that the person has not seen, and that their write would therefore not replace.
    fn unseen_siblings(&self, session: &Session) -> Vec<Dot> {
        unseen(session.lab(), &self.key, self.person.client(), &self.siblings)
    }

    /// Sends the write if the person has seen all siblings, and otherwise sends a read. Returns `None` if the request is
    /// refused.
    fn send_request(mut self, session: &mut Session) -> Option<Self> {
        let needs_read = !self.unseen_siblings(session).is_empty();
        let operation = match self.value {
            _ if needs_read => Operation::Get,
            Some(_) => Operation::Put,
            None => Operation::Delete,
        };
        // A chosen coordinator on the other side of a partition would make it the other person's request.
        let chosen_coordinator = session.request_form().chosen_coordinator;
        let coordinator = chosen_coordinator.filter(|_| {
            session.person_and_coordinator(&self.key, self.person, chosen_coordinator).0
                == self.person
        });
        let value = self.value.clone().filter(|_| !needs_read);
        let command = request_command(self.person, operation, &self.key, value, coordinator);
        // The first `?` is for a refused command, and the second for a command that made no request.
        let request = session.execute_for_offer(Offer::Merge, command).ok()??;
        self.stage =
            if needs_read { MergeStage::Reading(request) } else { MergeStage::Writing(request) };
        self.command_count = session.lab().commands().len();
        Some(self)
    }

    /// Moves to the next stage if the current request has ended. Returns `None` once there is nothing left to do or to
    /// report.
    fn proceed(self, session: &mut Session) -> Option<Self> {
        // A stopped merge is kept, for its caption, until the user gives the next command.
        let Some(request) = self.request_under_way() else {
            return (session.lab().commands().len() == self.command_count).then_some(self);
        };
        let Some(outcome) = session.run.operation(request)?.outcome else { return Some(self) };
        if !outcome.ok {
            return Some(Self { stage: MergeStage::Failed, ..self });
        }
        if matches!(self.stage, MergeStage::Writing(_)) {
            return None;
        }
        let unseen_siblings = self.unseen_siblings(session);
        if unseen_siblings.is_empty() {
            self.send_request(session)
        } else {
            Some(Self { stage: MergeStage::Unseen(unseen_siblings), ..self })
        }
    }

    const fn request_under_way(&self) -> Option<RequestId> {
        match self.stage {
            MergeStage::Reading(request) | MergeStage::Writing(request) => Some(request),
            MergeStage::Unseen(_) | MergeStage::Failed => None,
        }
    }
}

/// The feature that builds the Versions view and merges siblings.
#[derive(Debug, Default)]
pub struct Versions {
    merge: Option<Merge>,
    shown: motion::Shown,
}

impl Versions {
    /// Starts a merge of the selected key's siblings. `choose_value` returns the value to write, or `None` for a
    /// delete.
    fn start_merge(
        &mut self,
        session: &mut Session,
        choose_value: impl FnOnce(&Lineage) -> Option<String>,
    ) {
        let lineage = selected_lineage(session);
        let value = choose_value(&lineage);
        let merge = Merge::new(lineage, value, session.form.person);
        self.merge = if merge.siblings.is_empty() { None } else { merge.send_request(session) };
    }

    /// Returns the caption and the suggested actions for a merge of the selected key. Returns `None` unless such a
    /// merge is in progress or has stopped without success.
    fn merge_caption_and_offers(
        &self,
        lineage: &Lineage,
        snapshot: &Snapshot,
    ) -> Option<(Caption, Vec<Offer>)> {
        let merge = self.merge.as_ref().filter(|merge| merge.key == lineage.key)?;
        let quorum = snapshot.frame.quorum;
        let remedy = if merge.request_under_way().is_some() {
            None
        } else if matches!(merge.stage, MergeStage::Unseen(_))
            && caption::are_siblings_spread(lineage)
        {
            Some(Offer::Merge)
        } else if !snapshot.frame.cuts.is_empty() {
            Some(Offer::Heal)
        } else {
            let can_raise_r =
                matches!(merge.stage, MergeStage::Unseen(_)) && quorum.r() < quorum.n();
            can_raise_r.then_some(Offer::ChangeR(quorum.r(), quorum.n()))
        };
        Some((caption::of_merge(&merge.stage, merge.person, lineage), Vec::from_iter(remedy)))
    }
}

impl Feature for Versions {
    type Message = VersionsMessage;

    fn handle(&mut self, session: &mut Session, message: VersionsMessage) {
        match message {
            VersionsMessage::Merge => {
                let typed = session.typed_merge();
                self.start_merge(session, |lineage| {
                    let siblings = lineage.current.iter().map(|index| &lineage.versions[*index]);
                    let values: Vec<&str> =
                        siblings.filter_map(|sibling| sibling.value.as_deref()).collect();
                    typed.or_else(|| (!values.is_empty()).then(|| merge_values(&values)))
                });
            }
            VersionsMessage::Replace(value) => {
                self.start_merge(session, |_| value);
            }
            VersionsMessage::ResumeMerge(value, request) => {
                let request = request.or_else(|| last_user_request(session.lab()));
                self.merge = request.and_then(|request| Merge::of_request(session, request, value));
            }
            VersionsMessage::ContinueMerge => self.update(session),
            VersionsMessage::MakeConflict => make_conflict(session),
        }
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        self.merge = None;
        if change != Change::Seek {
            self.shown = motion::Shown::default();
        }
    }

    fn update(&mut self, session: &mut Session) {
        self.merge = self.merge.take().and_then(|merge| merge.proceed(session));
        session.selection.merge =
            self.merge.as_ref().map(|merge| merge.value.clone().unwrap_or_default());
        session.selection.merge_request = self.merge.as_ref().and_then(Merge::request_under_way);
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.view() != ViewKind::Versions {
            self.shown.last = None;
            return;
        }
        // A counter or a set has states instead of siblings, and gets its own picture.
        if let Some(crdt_states) =
            versions::crdt_states(session.lab(), session.selection.shown_key().unwrap_or_default())
        {
            self.shown.last = None;
            states::show(session, snapshot, &crdt_states);
            return snapshot.name_key(session);
        }
        let mut frame = VersionsFrame::new(selected_lineage(session));
        let can_user_act = !session.is_read_only()
            && !session.guide.is_in_control()
            && !session.guide.is_lesson_shown();
        let is_merging = self.merge.as_ref().and_then(Merge::request_under_way).is_some();
        frame.can_merge = frame.lineage.current.len() > 1 && can_user_act && !is_merging;
        // Comparing the clocks could give away the answer to a question.
        frame.compares_clocks =
            !session.guide.hides_answers() && !session.selection.hides(Detail::Flags);
        frame.hidden = session.selection.hidden_details();
        frame.sides.clone_from(&snapshot.sides);
        let shown = snapshot.ring.answer.as_ref().map(|answer| answer.request);
        frame.last_read = versions::last_read(session.lab(), &frame.lineage.key, shown);
        let drawn_versions = frame
            .history
            .iter()
            .chain(&frame.generations)
            .flatten()
            .map(|index| &frame.lineage.versions[*index]);
        let values: Vec<&str> =
            drawn_versions.filter_map(|version| version.value.as_deref()).collect();
        // Give each value in the picture its own colour and shape.
        snapshot.assign_value_marks(&values);

        let merge_caption_and_offers = self.merge_caption_and_offers(&frame.lineage, snapshot);
        let (view_caption, offers) = merge_caption_and_offers
            .unwrap_or_else(|| finding(&session.run.timeline, &frame, snapshot));
        snapshot.caption = view_caption;
        snapshot.name_key(session);
        // The caption of a version already states this rule.
        if !frame.newest.is_empty()
            && snapshot.ring.answer.is_none()
            && has_switched_to_timestamps(session.lab())
        {
            snapshot.action_at = None;
        }
        snapshot.add_offers(session, offers);
        let is_idle = !snapshot.offers.is_empty() || session.run.timeline.is_in_the_past();
        if session.may_offer() && is_idle && frame.can_merge {
            snapshot.offers.push(Offer::Merge);
        }
        snapshot.does_finding_lead = true;
        let frame = self.shown.explain(frame, &mut snapshot.motions, session.may_explain());
        snapshot.repeatable_motions = motion::repeatable(&frame);
        snapshot.view_frame = ViewFrame::Versions(frame);
    }
}

/// Whether the last change of the run has switched on last write wins.
fn has_switched_to_timestamps(lab: &Lab) -> bool {
    let mut orders = lab.interventions().rev().map(|entry| match &entry.kind {
        EntryKind::Intervention(Intervention::Settings(settings)) => Some(settings.order()),
        _ => None,
    });
    orders.next() == Some(Some(Order::LastWriteWins))
        && orders.flatten().next().unwrap_or(lab.scenario().store.order()) != Order::LastWriteWins
}

/// Returns the caption and the offers for a key that is not being merged.
fn finding(
    timeline: &Timeline,
    frame: &VersionsFrame,
    snapshot: &Snapshot,
) -> (Caption, Vec<Offer>) {
    let lab = timeline.lab();
    let key = &frame.lineage.key;
    let mut caption = caption::of_versions(frame, lab.cluster().time_of_day());
    let mut offers = default_offers(frame, snapshot);
    if frame.lineage.current.len() <= 1 {
        let of_traffic = cases::offer_beside_idle_key(timeline, key, CaseKind::Conflict);
        offers.splice(..0, of_traffic);
    } else if lab.workload().on
        && is_key_of_traffic(lab, key)
        && let Some(cause) = blame_failed_writes(lab)
    {
        cause.clone_into(&mut caption.detail);
        offers.push(Offer::ShareKeys);
    }
    (caption, offers)
}

fn default_offers(frame: &VersionsFrame, snapshot: &Snapshot) -> Vec<Offer> {
    let operation = snapshot.frame.operation.as_ref();
    let is_waiting = operation
        .is_some_and(|operation| operation.client.is_user() && operation.outcome.is_none());
    match frame.lineage.current.len() {
        _ if is_waiting || snapshot.frame.key.is_none() => Vec::new(),
        0 => vec![Offer::Write, Offer::MakeConflict],
        1 => vec![Offer::MakeConflict],
        _ if snapshot.frame.cuts.is_empty() => vec![Offer::Merge],
        _ => vec![Offer::Heal],
    }
}

/// Creates siblings: Ann and Ben both learn the current value, and then write at the same moment through different
/// coordinators.
fn make_conflict(session: &mut Session) {
    session.process_due_events();
    // Keep the selected key, so that the selection does not move on to other operations.
    session.selection.stop_following();
    let lineage = selected_lineage(session);
    let key = &lineage.key;
    let ann_value = session.offered_form(None).value;
    let ben_value = session.offered_form(Some(&ann_value)).value;
    // A node has a `rank` if it is on the key's preference list.
    let replicas = lineage.holders.iter().filter(|holder| holder.rank.is_some() && holder.up);
    let replicas: Vec<NodeId> = replicas.map(|holder| holder.node).collect();
    let is_unpartitioned = session.lab().sides().is_empty();
    let choose_coordinator = |session: &Session, person, replica: Option<&NodeId>| {
        if is_unpartitioned {
            replica.copied()
        } else {
            session.person_and_coordinator(key, person, None).1
        }
    };
    // `InformPeople` gives Ann and Ben the causal context of the key's current value.
    if session.execute_user_command(Command::InformPeople { key: key.clone() }).is_err() {
        return;
    }
    session.form.value.show_substitute(&ann_value);
    for (person, value, replica) in
        [(Person::FIRST, ann_value, replicas.first()), (Person::SECOND, ben_value, replicas.last())]
    {
        let coordinator = choose_coordinator(session, person, replica);
        let form = RequestForm {
            key: key.clone(),
            value,
            person,
            through: coordinator,
            ttl: None,
            ..session.request_form()
        };
        if let Some(Err(error)) = form.command(Verb::Put).map(|write| session.execute(write)) {
            return session.refuse(error.to_string());
        }
        if session.lab().cluster().settings().order() == Order::LastWriteWins {
            // Equal timestamps would show only the tie-break.
            session.run.timeline.advance_to(session.lab().now() + Duration::from_ms(1));
        }
    }
    // The picture does not show the way to the coordinators. Without it, both versions are born together.
    let requests = session.lab().in_flight().filter(|flight| {
        flight.kind == MessageKind::Request
            && flight.held.is_none()
            && ClientId::of(flight.request).is_user()
    });
    if let Some(arrival) = requests.map(|flight| flight.arrives).max() {
        session.run.timeline.advance_to(arrival);
    }
    session.select_own_operation();
    session.set_playing(true);
}

fn request_command(
    person: Person,
    operation: Operation,
    key: &str,
    value: Option<String>,
    coordinator: Option<NodeId>,
) -> Command {
    Command::Ask { person, operation, key: key.to_owned(), value, through: coordinator, ttl: None }
}

/// Returns the lineage of the selected key. The lineage is empty if no key is selected.
fn selected_lineage(session: &Session) -> Lineage {
    versions::lineage(session.lab(), session.selection.shown_key().unwrap_or_default())
}

//! The Messages view: the messages of the selected operation and of those that explain its result, the messages of a
//! typed example (a script with lines such as `Ann reads x`), or one page of all messages of the run.

pub mod picture;
pub(crate) mod spec;

pub use spec::{AllMessagesMessage, Family, FamilySet};

use std::rc::Rc;

use ringside_lab::answers::{KeyHoldings, holdings_of};
use ringside_lab::frame::OperationFrame;
use ringside_lab::panels::inspector::MessageContents;
use ringside_lab::timeline::CaseKind;
use ringside_lab::views::messages::{
    MessagesData, Page, PagePosition, SequenceStep, SequenceStepKind, related_operations,
};
use ringside_lab::views::ring::Caption;
use ringside_lab::{
    ClientId, Contents, Instant, Lab, MessageId, MessageKind, NodeId, Operation, RequestId,
};
use ringside_language::text;

use crate::format;
use crate::guide::ExamplePosition;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::panels::inspector::MessageCard;
use crate::session::{Change, Session};
use crate::state::layout::SidePanel;
use crate::state::offer::Offer;
use crate::state::selection::MenuSubject;
use crate::state::view::ViewKind;
use crate::views::cases;

/// The minimum real time between two updates of the latest page while the run plays, in milliseconds.
const PAGE_INTERVAL_MS: f64 = 400.0;
/// In a cluster of up to this many nodes, every page has a lane (a row of the diagram) for every node, so that the
/// lanes keep their places.
const MAX_FIXED_LANES: usize = 10;

/// The data that the Messages view draws.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MessagesFrame {
    /// The messages and other steps of the diagram. There are none before the first request.
    pub sequence: Rc<MessagesData>,
    /// The operation that the picture is about.
    pub selected_request: Option<RequestId>,
    /// The previous and the next operation.
    pub neighbours: [Option<RequestId>; 2],
    /// The nodes that get a lane even if they neither send nor receive a message.
    pub idle_nodes: Vec<NodeId>,
    /// In a puzzle: the clients that get a lane before their first request.
    pub idle_clients: Vec<ClientId>,
    /// In a puzzle: the moment of the last move. Time stands still there, so the picture shows no waits.
    pub frozen_at: Option<Instant>,
    /// In a typed example: the versions of the key that the nodes hold now.
    pub holdings: Option<KeyHoldings>,
    /// The state of the buttons of "All messages", if the steps are one of its pages.
    pub paging: Option<Paging>,
}

/// The state of the buttons of "All messages".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Paging {
    /// The previous page, if there is one.
    pub earlier: Option<PagePosition>,
    /// The next page, if there is one.
    pub later: Option<PagePosition>,
    /// The families (groups of message kinds, such as writes or gossip) that are shown.
    pub families: FamilySet,
}

/// A page of "All messages" as it is shown.
#[derive(Debug)]
struct ShownPage {
    frame: Rc<MessagesFrame>,
    caption: Caption,
    /// The number of journal entries that had been written when this page was built.
    entries_written: u64,
    /// The real time at which this page was built, in milliseconds.
    built_ms: f64,
}

/// The values that determine whether the cached `MessagesData` is still valid. The current time is not among them,
/// because `MessagesData` already includes the operation's future messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct CacheKey {
    request: RequestId,
    command_count: usize,
    has_ended: bool,
    anomaly_count: usize,
    /// How many hints the operation has. A coordinator may create a hint long after the operation's other messages
    /// have arrived, and the hint adds messages.
    hint_count: usize,
    /// How many times handoffs and Merkle repairs have been sent, delivered or lost. Some may belong in the picture.
    background_event_count: u64,
}

/// The feature that builds the Messages view.
#[derive(Debug, Default)]
pub struct Messages {
    cached_sequence: Option<(CacheKey, Rc<MessagesData>)>,
    /// The cached messages of a typed example, with their cache key: the position in the example, and a number that
    /// grows as the run progresses.
    cached_example_sequence: Option<((ExamplePosition, u64), Rc<MessagesData>)>,
    /// The shown page of "All messages", or `None` while the view shows operations.
    page_position: Option<PagePosition>,
    cached_page: Option<ShownPage>,
    /// The contents of the last opened arrow. Reading them replays a part of the run.
    cached_contents: Option<(MessageId, MessageContents)>,
    families: FamilySet,
    /// Whether the "Why?" card was open at the last snapshot.
    was_why_open: bool,
}

impl Messages {
    /// Returns the messages of an operation and of its related operations, from the cache if it is still valid.
    fn sequence(&mut self, session: &Session, operation: &OperationFrame) -> Rc<MessagesData> {
        let cache_key = CacheKey {
            request: operation.request,
            command_count: session.lab().commands().len(),
            has_ended: operation.outcome.is_some(),
            anomaly_count: operation.anomalies.len(),
            hint_count: operation.hints.len(),
            background_event_count: message_event_count(session.lab(), |kind| {
                matches!(kind, MessageKind::HandOff | MessageKind::TreeVersions)
            }),
        };
        self.cached_sequence.take_if(|(cached_key, _)| *cached_key != cache_key);
        let (_, sequence) = self.cached_sequence.get_or_insert_with(|| {
            let related = related_operations(session.lab(), operation);
            (cache_key, Rc::new(session.run.timeline.messages(&related)))
        });
        sequence.clone()
    }

    /// Shows the messages of a typed example's requests, namely those in `position.requests`. This method sets no
    /// caption, because the example's editor sets one.
    fn show_example(
        &mut self,
        session: &Session,
        snapshot: &mut Snapshot,
        position: ExamplePosition,
    ) {
        let Some(requests) = position.requests() else { return };
        let key = session.selection.key.clone();
        let lab = session.lab();
        // This number grows with each message event other than gossip, and with each change to the cluster.
        let progress = message_event_count(lab, |kind| Family::of(kind) != Family::Gossip)
            + lab.interventions().next_back().map_or(0, |entry| entry.number + 1);
        let cache_key = (position, progress);
        self.cached_example_sequence.take_if(|(cached_key, _)| *cached_key != cache_key);
        let (_, sequence) = self.cached_example_sequence.get_or_insert_with(|| {
            let mut sequence = session.run.timeline.example_messages(&requests, &key);
            add_hidden_requests(&mut sequence.steps, &cache_key.0);
            (cache_key, Rc::new(sequence))
        });
        // Give each value in the picture its own colour and shape.
        snapshot.assign_value_marks(&carried_values(sequence));
        let holdings = holdings_of(session.lab(), &key);
        let relevant = holdings.nodes.iter().filter(|held| holdings.is_relevant(held));
        let hint_holders = holdings.hints.iter().map(|hint| hint.holder);
        let idle_nodes = relevant.map(|held| held.node).chain(hint_holders);
        snapshot.view_frame = ViewFrame::Messages(Rc::new(MessagesFrame {
            sequence: sequence.clone(),
            selected_request: session.selection.operation,
            // Each person in an example has a private coordinator node. Leave it out, because it is drawn as a client.
            idle_nodes: idle_nodes.filter(|node| node.person().is_none()).collect(),
            holdings: Some(holdings),
            ..MessagesFrame::default()
        }));
    }

    /// Shows a page of "All messages". Only the latest page changes as the run goes on.
    fn show_page(&mut self, session: &Session, snapshot: &mut Snapshot, position: PagePosition) {
        let entries_written = session.lab().entries_written();
        let now_ms = session.now_ms();
        self.cached_page.take_if(|page| {
            let is_due = !session.is_playing() || now_ms - page.built_ms >= PAGE_INTERVAL_MS;
            position == PagePosition::Latest && page.entries_written != entries_written && is_due
        });
        let families = self.families;
        let page = self.cached_page.get_or_insert_with(|| {
            let is_wanted = |kind| families.contains(Family::of(kind));
            let page = session.run.timeline.message_page(position, &is_wanted);
            if page.later.is_none() {
                self.page_position = Some(PagePosition::Latest);
            }
            let nodes = &snapshot.frame.nodes;
            let fixed_lane_nodes = if nodes.len() <= MAX_FIXED_LANES { &nodes[..] } else { &[] };
            let caption = page_caption(&page);
            let frame = Rc::new(MessagesFrame {
                paging: Some(Paging { earlier: page.earlier, later: page.later, families }),
                sequence: Rc::new(page.data),
                idle_nodes: fixed_lane_nodes.iter().map(|node| node.id).collect(),
                ..MessagesFrame::default()
            });
            ShownPage { frame, caption, entries_written, built_ms: now_ms }
        });
        snapshot.caption = page.caption.clone();
        snapshot.view_frame = ViewFrame::Messages(page.frame.clone());
    }

    /// Returns the card of a message, if the picture has its arrow.
    fn arrow_card(
        &mut self,
        session: &Session,
        view: &ViewFrame,
        message: MessageId,
    ) -> Option<MessageCard> {
        let ViewFrame::Messages(frame) = view else { return None };
        let mut arrows = frame.sequence.steps.iter().filter_map(|step| Some((step, step.arrow()?)));
        let (step, arrow) = arrows.find(|(_, arrow)| arrow.id == message)?;
        self.cached_contents.take_if(|(cached, _)| *cached != message);
        let (_, contents) = self.cached_contents.get_or_insert_with(|| {
            (message, session.run.timeline.message_contents(arrow).unwrap_or_default())
        });
        Some(MessageCard::of_arrow(step, arrow, contents.clone(), session.lab().now()))
    }

    /// Shows the selected operation, or else the latest operation that was answered.
    fn show_operation(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let operation = snapshot.frame.operation.clone();
        let sequence =
            operation.as_ref().map_or_default(|operation| self.sequence(session, operation));
        let key_frame = snapshot.frame.key.clone();
        // Colours and shapes are assigned only to values of the selected key, so skip an operation on another key.
        snapshot.assign_value_marks(&carried_values(&sequence));
        if snapshot.ring.answer.is_none() {
            snapshot.caption = caption(operation.as_ref());
            snapshot.name_key(session);
        }
        let ended = operation.as_ref().and_then(|operation| Some(operation.outcome.as_ref()?.at));
        snapshot.warn_if_before_fault(session.lab(), ended);
        let of_traffic = cases::offer_beside_idle_key(
            &session.run.timeline,
            &session.selection.key,
            CaseKind::FailedRequest,
        );
        if let Some(offer) = of_traffic.filter(|_| session.layout.panel != Some(SidePanel::Why)) {
            snapshot.add_offers(session, vec![offer]);
        } else if operation.is_none() && key_frame.is_some() {
            snapshot.add_offers(session, vec![Offer::Write]);
        }
        let replicas = key_frame.iter().flat_map(|key_frame| &key_frame.replicas);
        let has_messages = sequence.arrows().next().is_some();
        snapshot.view_frame = ViewFrame::Messages(Rc::new(MessagesFrame {
            sequence,
            selected_request: operation.as_ref().map(|operation| operation.request),
            neighbours: operation.map_or_default(|operation| operation.neighbours),
            idle_nodes: if has_messages {
                Vec::new()
            } else {
                replicas.map(|replica| replica.node).collect()
            },
            ..MessagesFrame::default()
        }));
    }
}

impl Feature for Messages {
    type Message = AllMessagesMessage;

    fn handle(&mut self, _session: &mut Session, message: AllMessagesMessage) {
        match message {
            AllMessagesMessage::Show(shows_all) => {
                self.page_position = shows_all.then_some(PagePosition::Latest);
            }
            AllMessagesMessage::TurnTo(position) => self.page_position = Some(position),
            AllMessagesMessage::ToggleFamily(family) => {
                self.families = self.families.toggled(family);
            }
        }
        self.cached_page = None;
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        self.cached_sequence = None;
        self.cached_contents = None;
        self.cached_example_sequence = None;
        self.cached_page = None;
        let keeps_paging = self.page_position.is_some() && change != Change::Run;
        self.page_position = keeps_paging.then_some(PagePosition::Latest);
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.view() != ViewKind::Messages {
            *self = Self { families: self.families, ..Self::default() };
            return;
        }
        // The "Why?" card explains one operation, so leave "All messages" when the card opens.
        let is_why_open = session.layout.panel == Some(SidePanel::Why);
        if is_why_open && !self.was_why_open {
            self.page_position = None;
        }
        self.was_why_open = is_why_open;
        match (session.guide.example().cloned(), self.page_position) {
            (Some(position), _) => self.show_example(session, snapshot, position),
            (None, Some(position)) => self.show_page(session, snapshot, position),
            (None, None) => self.show_operation(session, snapshot),
        }
        if let Some(MenuSubject::Arrow(message)) = session.selection.menu {
            snapshot.message = self.arrow_card(session, &snapshot.view_frame, message).map(Rc::new);
        }
    }
}

/// Counts how many times messages of some kinds have been sent, delivered or lost.
fn message_event_count(lab: &Lab, is_counted: fn(MessageKind) -> bool) -> u64 {
    let counts = lab.cluster().journal().messages();
    let indices =
        MessageKind::ALL.into_iter().filter(|kind| is_counted(*kind)).map(|kind| kind as usize);
    indices.map(|index| counts.sent[index] + counts.delivered[index] + counts.lost[index]).sum()
}

/// Inserts a step for each request whose answer the example hides.
fn add_hidden_requests(steps: &mut Vec<SequenceStep>, position: &ExamplePosition) {
    for &(at, request) in position.hidden_requests() {
        let index = steps.partition_point(|step| step.at <= at);
        let entry_number = steps[..index].last().map_or(0, |previous| previous.entry_number);
        steps.insert(
            index,
            SequenceStep { entry_number, at, kind: SequenceStepKind::Hidden(request) },
        );
    }
}

/// Lists the values that the messages carry.
fn carried_values(sequence: &MessagesData) -> Vec<&str> {
    let mut values = Vec::new();
    for message in sequence.arrows() {
        match &message.contents {
            Contents::Value(value) => values.push(value.as_str()),
            Contents::Siblings(one, other) => values.extend([one.as_str(), other.as_str()]),
            _ => {}
        }
    }
    values
}

fn page_caption(page: &Page) -> Caption {
    let [from, to] = page.times.map(format::moment);
    if page.data.arrows().next().is_none() {
        let headline = text!("No message of these kinds arrived from {from} to {to}.");
        return Caption::new(headline, text!("Choose other kinds, or another page."));
    }
    Caption::new(text!("Messages from {from} to {to}."), reading_hint())
}

fn reading_hint() -> &'static str {
    text!("Time runs to the right, and each arrow is one message.")
}

fn caption(operation: Option<&OperationFrame>) -> Caption {
    let detail = reading_hint();
    let Some(operation) = operation else {
        return Caption::new(text!("No request for this key is selected."), detail);
    };
    let key = format::short_key(&operation.key);
    let at = format::moment(operation.invoked);
    let headline = match operation.operation {
        Operation::Get => text!("The read of “{key}” at {at}."),
        Operation::Delete => text!("The delete of “{key}” at {at}."),
        _ => text!("The write of “{key}” at {at}."),
    };
    Caption::new(headline, detail)
}

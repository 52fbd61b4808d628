//! The Messages view: a sequence diagram of the selected operation, together with the operations that explain its
//! result.

use std::convert::Infallible;
use std::rc::Rc;

use ringside_lab::answers::KeyHoldings;
use ringside_lab::answers::holdings_of;
use ringside_lab::frame::OperationFrame;
use ringside_lab::messages::MessagesData;
use ringside_lab::messages::related_operations;
use ringside_lab::ring::Caption;
use ringside_lab::{Anomaly, Contents, NodeId, Operation, RequestId};
use ringside_language::text;

use super::{Feature, Snapshot, ViewFrame};
use crate::format;
use crate::guide::ExamplePosition;
use crate::session::{Change, Session};
use crate::state::offer::Offer;
use crate::state::view::ViewKind;

/// The data that the Messages view draws.
#[derive(Clone, Debug, PartialEq)]
pub struct MessagesFrame {
    /// The operations with their messages. There are none before the first request.
    pub sequence: Rc<MessagesData>,
    /// The operation that the picture is about.
    pub selected_request: Option<RequestId>,
    /// Whether the selected operation is a stale read.
    pub is_selected_read_stale: bool,
    /// The previous and the next operation.
    pub neighbours: [Option<RequestId>; 2],
    /// The replicas of the selected key. Normally a node gets a lane in the diagram only if it sends or receives a
    /// message. There are two cases in which these replicas get lanes even without messages: in a typed example, and
    /// when the diagram would otherwise have no nodes.
    pub replicas: Vec<NodeId>,
    /// In a typed example: the versions of the key that the nodes hold now, and the sides of any partition.
    pub example_state: Option<(KeyHoldings, Vec<Vec<NodeId>>)>,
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
}

/// The feature that builds the Messages view.
#[derive(Debug, Default)]
pub struct Messages {
    cached_sequence: Option<(CacheKey, Rc<MessagesData>)>,
    /// The cached messages of a typed example, with the position in the example that they were built for.
    cached_example_sequence: Option<(ExamplePosition, Rc<MessagesData>)>,
}

impl Messages {
    /// Returns the messages of an operation and of its related operations, from the cache if it is still valid.
    fn sequence(&mut self, session: &mut Session, operation: &OperationFrame) -> Rc<MessagesData> {
        let cache_key = CacheKey {
            request: operation.request,
            command_count: session.lab().commands().len(),
            has_ended: operation.outcome.is_some(),
            anomaly_count: operation.anomalies.len(),
            hint_count: operation.hints.len(),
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
        session: &mut Session,
        snapshot: &mut Snapshot,
        position: ExamplePosition,
    ) {
        let Some(requests) = position.requests() else { return };
        self.cached_example_sequence.take_if(|(cached_position, _)| *cached_position != position);
        let (_, sequence) = self
            .cached_example_sequence
            .get_or_insert_with(|| (position, Rc::new(session.run.timeline.messages(&requests))));
        // Give each value in the diagram its own colour and shape.
        session.assign_value_marks(snapshot, &carried_values(sequence));
        let lab = session.lab();
        let operation =
            snapshot.frame.operation.as_ref().filter(|_| session.selection.operation.is_some());
        let holdings = holdings_of(lab, &session.selection.key);
        snapshot.view_frame = ViewFrame::Messages(Rc::new(MessagesFrame {
            sequence: sequence.clone(),
            selected_request: operation.map(|operation| operation.request),
            is_selected_read_stale: is_stale(operation),
            neighbours: [None; 2],
            replicas: holdings.replicas.clone(),
            example_state: Some((holdings, lab.sides())),
        }));
    }
}

impl Feature for Messages {
    type Message = Infallible;

    fn on_change(&mut self, _session: &mut Session, _change: Change) {
        *self = Self::default();
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        if session.layout.view != ViewKind::Messages {
            *self = Self::default();
            return;
        }
        if let Some(position) = session.guide.example().cloned() {
            return self.show_example(session, snapshot, position);
        }
        let latest_answered_operation =
            || session.run.operation(session.run.timeline.latest_answered(None)?);
        let operation = snapshot.frame.operation.clone().or_else(latest_answered_operation);
        let sequence = operation
            .as_ref()
            .map(|operation| self.sequence(session, operation))
            .unwrap_or_default();
        let key_frame = snapshot.frame.key.clone();
        // Colours and shapes are assigned only to values of the selected key, so skip an operation on another key.
        if operation.as_ref().map(|operation| &operation.key)
            == key_frame.as_ref().map(|key_frame| &key_frame.key)
        {
            session.assign_value_marks(snapshot, &carried_values(&sequence));
        }
        // If the ring's caption already explains the result of an operation (`ring.answer`), keep that caption, because
        // it says more than this view's caption.
        if snapshot.ring.answer.is_none() {
            snapshot.caption = caption(operation.as_ref());
        }
        if operation.is_none() && key_frame.is_some() {
            session.add_offers(snapshot, vec![Offer::Write, Offer::Read]);
        }
        snapshot.view_frame = ViewFrame::Messages(Rc::new(MessagesFrame {
            sequence,
            selected_request: operation.as_ref().map(|operation| operation.request),
            is_selected_read_stale: is_stale(operation.as_ref()),
            neighbours: operation
                .as_ref()
                .map(|operation| operation.neighbours)
                .unwrap_or_default(),
            replicas: key_frame
                .iter()
                .flat_map(|key_frame| &key_frame.replicas)
                .map(|replica| replica.node)
                .collect(),
            example_state: None,
        }));
    }
}

fn is_stale(operation: Option<&OperationFrame>) -> bool {
    operation.is_some_and(|operation| {
        operation.anomalies.iter().any(|anomaly| matches!(anomaly, Anomaly::Stale { .. }))
    })
}

/// Lists the values that the messages carry.
fn carried_values(sequence: &MessagesData) -> Vec<&str> {
    let mut values = Vec::new();
    for message in &sequence.messages {
        match &message.contents {
            Contents::Value(value) => values.push(value.as_str()),
            Contents::Siblings(one, other) => values.extend([one.as_str(), other.as_str()]),
            _ => {}
        }
    }
    values
}

fn caption(operation: Option<&OperationFrame>) -> Caption {
    let detail = text!("Time runs to the right, and each arrow is one message.");
    let Some(operation) = operation else {
        return Caption::new(text!("No request has been made yet."), detail);
    };
    let key = format::short_key(&operation.key);
    let at = format::moment(operation.invoked);
    let headline = if operation.operation == Operation::Get {
        text!("The read of \u{201c}{key}\u{201d} at {at}.")
    } else {
        text!("The write of \u{201c}{key}\u{201d} at {at}.")
    };
    Caption::new(headline, detail)
}

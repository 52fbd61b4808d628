//! Descriptions in words: the window, a single event, and the events as table rows.

use std::rc::Rc;

use ringside_lab::diagram::{Causality, Diagram, Fate, Message};
use ringside_lab::format::operation_name;
use ringside_lab::{Endpoint, Instant, Lab, RequestId};
use ringside_language::text;

use super::lanes::host_name;
use crate::format;

/// The text and the layout that the app shows with the diagram's picture.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DiagramFrame {
    /// The first and the last moment of the window.
    pub window: (Instant, Instant),
    /// Whether the window follows the current time.
    pub follows: bool,
    /// The time at which the journal begins, or `None` if it reaches back to the start of the run.
    pub begins: Option<Instant>,
    /// A summary of the picture in one sentence.
    pub title: String,
    /// A note on messages left out or drawn together, or `None` if each is drawn.
    pub note: Option<String>,
    /// The faults within the window, in words.
    pub troubles: Vec<String>,
    /// The height that the lanes need, in CSS pixels, or `None` if they fit.
    pub full_height: Option<f64>,
    /// The height that the lanes take if there is room enough, in CSS pixels.
    pub ample_height: f64,
    /// The chosen event.
    pub chosen: Option<Rc<Description>>,
    /// Whether the journal no longer has the chosen event.
    pub chosen_is_gone: bool,
    /// The number of the chosen event's causes, and the number of its consequences.
    pub parts: (u32, u32),
    /// The logical clocks of the chosen event in words, or `None` if it advances none.
    pub clocks: Option<String>,
    /// The last events in the window and the number of those left out, or `None` if the table is closed.
    pub rows: Option<(Rc<Vec<Row>>, usize)>,
}

/// An event in words.
#[derive(Clone, Debug, PartialEq)]
pub struct Description {
    /// The event's number in the journal.
    pub number: u64,
    /// The time of the event.
    pub at: Instant,
    /// The name of the event's lane, or `None` for an event of the whole cluster.
    pub host: Option<String>,
    /// The event in words.
    pub text: String,
    /// The message that the event is about.
    pub message: Option<MessageDescription>,
    /// The request of the operation that the event belongs to.
    pub request: Option<RequestId>,
    /// The operation in words.
    pub operation: Option<String>,
}

/// A message in words.
#[derive(Clone, Debug, PartialEq)]
pub struct MessageDescription {
    pub kind: ringside_lab::MessageKind,
    /// The sender.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// The time at which the message was sent, as text.
    pub sent: String,
    /// The message's fate: delivered, lost, held, queued or in flight.
    pub fate: String,
    /// Whether the message was lost.
    pub lost: bool,
}

/// An event as a table row.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The event's number in the journal.
    pub number: u64,
    /// The time of the event, as text.
    pub at: String,
    /// The name of the event's lane, or "the cluster".
    pub host: String,
    /// The event in words.
    pub text: String,
    /// The Lamport timestamp, or `None` if the event advances no clock.
    pub lamport: Option<u32>,
    /// Its order in relation to the chosen event, or empty if none is chosen.
    pub order: &'static str,
    /// The operation that the event belongs to, in words, or empty if it belongs to none.
    pub operation: String,
}

/// Describes the event at a place in the diagram's list, or returns `None` if there is none.
pub fn describe(lab: &Lab, diagram: &Diagram, place: usize) -> Option<Description> {
    let event = diagram.events.get(place)?;
    let message = event.message.and_then(|place| diagram.messages.get(place as usize));
    Some(Description {
        number: event.number,
        at: event.at,
        host: event.host.map(host_name),
        text: lab.describe_entry(event.number)?,
        message: message.map(|message| describe_message(message, diagram.now)),
        request: event.request,
        operation: event.request.map(|request| operation(diagram, request)),
    })
}

impl Row {
    /// Builds the row of the event at a place in the diagram's list, or returns `None` if there is none.
    pub fn new(
        lab: &Lab,
        diagram: &Diagram,
        place: usize,
        causality: Option<Causality>,
    ) -> Option<Self> {
        let event = diagram.events.get(place)?;
        Some(Self {
            number: event.number,
            at: format::log_time(event.at),
            host: event.host.map_or_else(|| text!("the cluster").to_owned(), host_name),
            text: lab.describe_entry(event.number)?,
            lamport: event.is_counted().then_some(event.lamport),
            order: match causality {
                None => "",
                Some(Causality::Chosen) => text!("selected"),
                Some(Causality::Cause) => text!("before" in "order"),
                Some(Causality::Consequence) => text!("after" in "order"),
                Some(Causality::Unrelated) => text!("concurrent"),
            },
            operation: event
                .request
                .map_or_else(String::new, |request| operation(diagram, request)),
        })
    }
}

/// Describes the logical clocks of an event, or returns `None` if it advances none.
pub fn clocks(diagram: &Diagram, place: usize, causality: &[Causality]) -> Option<String> {
    let event = diagram.events.get(place).filter(|event| event.is_counted())?;
    let vector = diagram.vector_clock(causality);
    let words = |(host, count): (&Endpoint, &u32)| format!("{} = {count}", host_name(*host));
    let (nodes, clients): (Vec<_>, Vec<_>) =
        vector.iter().partition(|(host, _)| matches!(host, Endpoint::Node(_)));
    let counts: Vec<String> = nodes.into_iter().chain(clients).map(words).collect();
    let lamport = event.lamport;
    let counts = counts.join(", ");
    Some(if diagram.whole {
        text!("Lamport: {lamport}. Vector clock: {counts}.")
    } else {
        text!("Lamport: {lamport}. Vector clock: {counts}, since the journal begins.")
    })
}

fn operation(diagram: &Diagram, request: RequestId) -> String {
    let client = format::client_name(ringside_lab::ClientId::of(request));
    let bar = diagram.bars.iter().rev().find(|bar| bar.request == request);
    match bar {
        Some(bar) => {
            let key = format::client_text(&bar.key);
            format!("{} {key}, {client}", operation_name(bar.operation))
        }
        None => text!("an operation of {client} that began before the journal"),
    }
}

fn describe_message(message: &Message, now: Instant) -> MessageDescription {
    let sent = message.sent.map_or_else(
        || text!("before the journal begins").to_owned(),
        |sent| text!("at {moment}", moment = format::moment(sent)),
    );
    let moment = |at: Instant| {
        let moment = format::moment(at);
        match message.sent {
            Some(sent) => {
                text!("{moment}, {took} later", took = format::measured_duration(at.since(sent)))
            }
            None => moment,
        }
    };
    let fate = match message.fate {
        Fate::Delivered(at) => text!("delivered at {moment}", moment = moment(at)),
        Fate::Lost(at, why) => {
            let reason = format::loss_reason(why);
            text!("lost at {moment}: {reason}", moment = moment(at))
        }
        Fate::Open if message.is_held() => text!("held in flight").to_owned(),
        Fate::Open if message.queued.is_some() => text!("queued at its receiver").to_owned(),
        Fate::Open if message.due > now => {
            text!(
                "on its way, due in {time}",
                time = format::measured_duration(message.due.since(now))
            )
        }
        Fate::Open => text!("on its way").to_owned(),
    };
    let stops = message.holds.len() - usize::from(message.is_held());
    let fate = match stops {
        0 => fate,
        1 => text!("{fate}; it was held once"),
        times => text!("{fate}; it was held {times} times"),
    };
    MessageDescription {
        kind: message.kind,
        from: host_name(message.from),
        to: host_name(message.to),
        sent,
        fate,
        lost: matches!(message.fate, Fate::Lost(..)),
    }
}

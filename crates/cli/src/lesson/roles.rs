//! Role cards: the messages of a run as instructions for people who act it out.

use std::collections::BTreeMap;

use ringside_lab::format::{kind_name, list, operation_name};
use ringside_lab::{
    ClientId, Endpoint, Entry, EntryKind, Instant, Lab, MessageKind, NodeId, Operation, Outcome,
    RequestId, Response, Scenario, ScenarioError,
};

/// The maximum number of operations that are acted out.
const MAX_OPERATIONS: usize = 3;

/// The card of one person.
pub(super) struct Card {
    pub(super) name: String,
    pub(super) lines: Vec<String>,
}

/// A message that a node has handled, with those that it sent at once.
struct NodeStep {
    at: Instant,
    /// The message, or `None` if the node has waited in vain.
    received: Option<String>,
    sent: Vec<(MessageKind, Endpoint)>,
}

/// Returns the cards for the operations that the story of a scenario is about.
pub(super) fn roles(scenario: &Scenario) -> Result<Vec<Card>, ScenarioError> {
    let Some(timed_story) = scenario.time_story()? else { return Ok(Vec::new()) };
    let mut acted: Vec<RequestId> = Vec::new();
    for request in timed_story.steps.iter().filter_map(|step| step.request) {
        if !ClientId::of(request).is_background()
            && !acted.contains(&request)
            && acted.len() < MAX_OPERATIONS
        {
            acted.push(request);
        }
    }
    let mut lab = Lab::open(scenario.clone())?;
    let mut cards: BTreeMap<NodeId, Vec<NodeStep>> = BTreeMap::new();
    let mut clients: Vec<String> = Vec::new();
    let mut asked: BTreeMap<RequestId, String> = BTreeMap::new();
    let end = Instant::ZERO + scenario.duration;
    lab.advance_with(end, u64::MAX, &mut |entry| {
        note(entry, &acted, &mut asked, &mut clients, &mut cards);
    });
    let client = Card { name: "The clients".to_owned(), lines: clients };
    let nodes = cards.into_iter().map(|(node, steps)| Card {
        name: format!("Node {node}"),
        lines: steps.iter().map(line).collect(),
    });
    Ok([client].into_iter().filter(|card| !card.lines.is_empty()).chain(nodes).collect())
}

fn note(
    entry: &Entry,
    acted: &[RequestId],
    asked: &mut BTreeMap<RequestId, String>,
    clients: &mut Vec<String>,
    cards: &mut BTreeMap<NodeId, Vec<NodeStep>>,
) {
    let Some(request) = entry.kind.request().filter(|request| acted.contains(request)) else {
        return;
    };
    match &entry.kind {
        EntryKind::Invoked { operation, key, value, .. } => {
            let what = match (operation, value) {
                (Operation::Put, Some(value)) => {
                    format!("write {} = {}", key.name(), value.as_str())
                }
                (operation, _) => format!("{} {}", operation_name(*operation), key.name()),
            };
            asked.insert(request, what);
        }
        EntryKind::Sent { message, .. } => match (message.from, message.to) {
            (Endpoint::Client(_), to) => {
                clients.push(format!("Ask {} to {}.", name(to), asked[&request]));
            }
            (Endpoint::Node(node), to) => {
                let steps = cards.entry(node).or_default();
                if steps.last().is_some_and(|step| step.at != entry.at) {
                    steps.push(NodeStep { at: entry.at, received: None, sent: Vec::new() });
                }
                if let Some(step) = steps.last_mut() {
                    step.sent.push((message.kind, to));
                }
            }
        },
        EntryKind::Delivered { message } => {
            let about = format!("{} from {}", kind_name(message.kind), name(message.from));
            match message.to {
                // It is read out once the client has it.
                Endpoint::Client(_) => {}
                Endpoint::Node(node) => {
                    let received = match message.kind {
                        MessageKind::Request => format!("{about} ({})", asked[&request]),
                        _ => about,
                    };
                    cards.entry(node).or_default().push(NodeStep {
                        at: entry.at,
                        received: Some(received),
                        sent: Vec::new(),
                    });
                }
            }
        }
        EntryKind::Returned { outcome, .. } => {
            clients.push(format!("Read out the answer: {}.", answer(outcome)));
        }
        _ => {}
    }
}

/// Returns an outcome as a client reads it out.
fn answer(outcome: &Outcome) -> String {
    let Outcome::Answered(Response::Found { siblings, .. }) = outcome else {
        return if outcome.is_ok() { "ok" } else { "it failed" }.to_owned();
    };
    let values: Vec<String> = siblings.values().map(|value| value.as_str().to_owned()).collect();
    if values.is_empty() { "no value".to_owned() } else { list(&values) }
}

fn name(endpoint: Endpoint) -> String {
    match endpoint {
        Endpoint::Client(_) => "a client".to_owned(),
        Endpoint::Node(node) => node.to_string(),
    }
}

/// Writes one step: `When the write from D arrives, send an acknowledgement to D.`
fn line(step: &NodeStep) -> String {
    let mut kinds: Vec<(MessageKind, Vec<String>)> = Vec::new();
    for (kind, to) in &step.sent {
        match kinds.iter_mut().find(|(other, _)| other == kind) {
            Some((_, receivers)) => receivers.push(name(*to)),
            None => kinds.push((*kind, vec![name(*to)])),
        }
    }
    let article = |word: &str| if word.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
    let sends: Vec<String> = kinds
        .iter()
        .map(|(kind, to)| {
            let kind = kind_name(*kind);
            format!("{} {kind} to {}", article(kind), list(to))
        })
        .collect();
    match (&step.received, sends.join(", and ")) {
        (Some(received), sends) if sends.is_empty() => {
            format!("When the {received} arrives, note it.")
        }
        (Some(received), sends) => format!("When the {received} arrives, send {sends}."),
        (None, sends) => format!("When you have waited long enough, send {sends}."),
    }
}

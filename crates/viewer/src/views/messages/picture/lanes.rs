//! The lanes of the message diagram: who gets a lane, in which order, and at which y coordinate.
//!
//! The diagram shows either a few operations or, if `frame.paging` is set, one *page* of the list "All messages".

use ringside_lab::views::messages::{FaultMark, MessagesData, SequenceStep, SequenceStepKind};
use ringside_lab::{ClientId, Endpoint, NodeId, Operation, Person};
use ringside_language::text;
use ringside_sorted::{SortedSet, sort_by_key};

use crate::drawing::Point;
use crate::drawing::lanes::NamedLanes;
use crate::drawing::scene::{Rect, Scene, Size};
use crate::format;
use crate::views::messages::MessagesFrame;

/// The least distance between two lanes, which has room for the smallest marks.
const MIN_SPACING: f64 = 25.0;

/// A horizontal line for one participant, or for several if there are too many.
pub(super) struct Lane {
    pub(super) endpoints: Vec<Endpoint>,
    pub(super) y: f64,
    pub(super) name: String,
}

impl Lane {
    /// Returns the node that has this lane to itself, if there is one.
    pub(super) fn node(&self) -> Option<NodeId> {
        if let [Endpoint::Node(node)] = self.endpoints[..] { Some(node) } else { None }
    }
}

/// The lanes from top to bottom: the first client, the nodes, and the other clients.
pub(super) struct Lanes {
    pub(super) all: Vec<Lane>,
    pub(super) spacing: f64,
    /// The x coordinates at which the lanes begin and end.
    pub(super) left: f64,
    pub(super) right: f64,
    named: NamedLanes,
}

impl Lanes {
    pub(super) fn new(frame: &MessagesFrame, size: Size, right: f64) -> Self {
        let endpoints_by_lane = group_into_lanes(frame, NamedLanes::max_count(size, MIN_SPACING));
        let titles: Vec<String> =
            endpoints_by_lane.iter().map(|endpoints| name(frame, endpoints)).collect();
        let named = NamedLanes::new(&titles, size, MIN_SPACING);
        let heights = (0..).map_while(|lane| named.y(lane));
        let all = endpoints_by_lane
            .into_iter()
            .zip(heights)
            .zip(titles)
            .map(|((endpoints, y), name)| Lane { endpoints, y, name })
            .collect();
        Self { all, spacing: named.spacing, left: named.left, right, named }
    }

    /// Returns the y coordinate of an endpoint's lane, or `None` if it has no lane.
    pub(super) fn y(&self, endpoint: Endpoint) -> Option<f64> {
        self.all.iter().find(|lane| lane.endpoints.contains(&endpoint)).map(|lane| lane.y)
    }

    pub(super) fn top(&self) -> f64 {
        self.all[0].y
    }

    pub(super) fn bottom(&self) -> f64 {
        self.all[self.all.len() - 1].y
    }

    pub(super) fn draw_names(&self, scene: &mut Scene) {
        self.named.draw_names(scene);
        for Lane { name, y, .. } in &self.all {
            let area =
                Rect::from_left(Point::new(0.0, *y), scene.size.width, self.spacing.min(44.0));
            scene.label_thing(name.clone(), name.clone(), area);
        }
    }

    /// Says that the shapes from `start` on belong to the lane at the height `y`, if there is one.
    pub(super) fn name_since(&self, scene: &mut Scene, start: usize, y: f64) {
        if let Some(lane) = self.all.iter().find(|lane| (lane.y - y).abs() < 1.0) {
            scene.name_since(start, lane.name.clone());
        }
    }
}

/// Lists the endpoints of each lane. There is at least one lane, and there are at most `max_count`, which must be three
/// or more.
fn group_into_lanes(frame: &MessagesFrame, max_count: usize) -> Vec<Vec<Endpoint>> {
    let (mut clients, nodes) = participants(frame);
    if clients.is_empty() && frame.paging.is_none() {
        clients.push(ClientId::USER);
    }
    // Sort the named clients, so that they keep their lanes from one page to the next, and from one line of a script
    // that the user has typed to the next.
    let is_typed_script = frame.holdings.is_some();
    if frame.paging.is_some() || is_typed_script {
        sort_by_key(&mut clients, |client| client.person());
    }
    let mut client_lanes: Vec<Vec<Endpoint>> = Vec::new();
    for client in clients {
        // On a page, the clients without names come first, and share one lane.
        match client_lanes.last_mut() {
            Some(lane) if frame.paging.is_some() && client.person().is_none() => {
                lane.push(Endpoint::Client(client));
            }
            _ => client_lanes.push(vec![Endpoint::Client(client)]),
        }
    }
    let mut node_lanes: Vec<Vec<Endpoint>> =
        nodes.into_iter().map(|node| vec![Endpoint::Node(node)]).collect();
    while client_lanes.len() + node_lanes.len() > max_count {
        let longer =
            if node_lanes.len() > client_lanes.len() { &mut node_lanes } else { &mut client_lanes };
        let shared = longer.split_off(longer.len() - 2).concat();
        longer.push(shared);
    }
    let other_clients = client_lanes.split_off(client_lanes.len().min(1));
    let lanes = [client_lanes, node_lanes, other_clients].concat();
    if lanes.is_empty() { vec![vec![Endpoint::Client(ClientId::USER)]] } else { lanes }
}

/// Lists the clients in the order in which they appear, and the nodes in the order of their lanes.
fn participants(frame: &MessagesFrame) -> (Vec<ClientId>, Vec<NodeId>) {
    let data = &*frame.sequence;
    let mut endpoints = Vec::new();
    for step in &data.steps {
        match &step.kind {
            SequenceStepKind::Begin(request)
            | SequenceStepKind::End(request, _)
            | SequenceStepKind::Hidden(request) => {
                endpoints.push(Endpoint::Client(ClientId::of(*request)));
            }
            SequenceStepKind::Message(arrow) => endpoints.extend([arrow.from, arrow.to]),
            SequenceStepKind::Hint { holder, target, .. } => {
                endpoints.extend([*holder, Endpoint::Node(*target)]);
            }
            // A fault gives its node a lane only on a page. In a diagram of a few operations, that lane would distract.
            SequenceStepKind::Fault(fault) if frame.paging.is_some() => {
                endpoints.extend(fault.node().map(|node| Endpoint::Node(node).shown()));
            }
            SequenceStepKind::Fault(_) => {}
        }
    }
    let mut clients = frame.idle_clients.clone();
    let mut nodes: SortedSet<NodeId> = frame.idle_nodes.iter().copied().collect();
    for endpoint in endpoints {
        match endpoint {
            Endpoint::Client(client) if !clients.contains(&client) => clients.push(client),
            Endpoint::Client(_) => {}
            Endpoint::Node(node) => _ = nodes.insert(node),
        }
    }
    let mut nodes: Vec<NodeId> = nodes.into_iter().collect();
    // Keep the nodes of a side together, so that one line can divide the sides.
    if let Some(sides) = last_sides(data) {
        let nodes_by_id = nodes.clone();
        let side_of = |node: &NodeId| sides.iter().position(|side| side.contains(node));
        sort_by_key(&mut nodes, |node| {
            nodes_by_id.iter().position(|other| side_of(other) == side_of(node))
        });
    }
    (clients, nodes)
}

/// Returns the sides of the last partition in the picture.
fn last_sides(data: &MessagesData) -> Option<&[Vec<NodeId>]> {
    let later_faults = data.steps.iter().filter_map(SequenceStep::fault);
    data.earlier_faults.iter().chain(later_faults).rev().find_map(|fault| match fault {
        FaultMark::Partition(sides) if !sides.is_empty() => Some(sides.as_slice()),
        _ => None,
    })
}

/// Returns the name of a lane. A client without a name is called "writer", "reader" or "client".
fn name(frame: &MessagesFrame, endpoints: &[Endpoint]) -> String {
    let client = match *endpoints {
        [Endpoint::Client(client)] => client,
        [node] => return format::endpoint_name(node),
        [Endpoint::Client(_), ..] => return text!("clients").to_owned(),
        _ => return text!("others").to_owned(),
    };
    let operations =
        || frame.sequence.operations.iter().filter(|operation| operation.client == client);
    let read_count = operations().filter(|operation| operation.operation == Operation::Get).count();
    match Person::of(client) {
        Some(person) => person.name(),
        None if frame.paging.is_some() => text!("client").to_owned(),
        None if read_count == 0 => text!("writer").to_owned(),
        None if read_count == operations().count() => text!("reader").to_owned(),
        None => text!("client").to_owned(),
    }
}

//! The picture of the Messages view: a sequence diagram with a lane for each client and node that takes part.
//!
//! Time runs to the right, each lane is a horizontal line, and each message is an arrow between two lanes. `ValueMarks`
//! gives each value a colour and a shape. Methods named `try_*` draw only if there is room.

mod axis;
mod state;

use ringside_lab::frame::OperationFrame;
use ringside_lab::messages::{Arrow, MessageEnding, MessagesData};
use ringside_lab::{ClientId, Contents, Endpoint, Instant, Operation, Person};
use ringside_language::text;
use ringside_sorted::sort_by;

use super::Point;
use super::ring::svg_point;
use super::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use super::values::ValueMarks;
use crate::features::messages::MessagesFrame;
use crate::format;
use axis::Axis;

/// The margin above the first lane and below the last lane. The operations' outcomes are written there.
const MARGIN: f64 = 52.0;
/// The positions at which a message's contents may be drawn, as fractions of its arrow, best first.
const ICON_POSITIONS: [f64; 7] = [0.5, 0.35, 0.65, 0.25, 0.75, 0.15, 0.85];
/// The arrow of a lost message ends after this fraction of the distance to the receiver's lane.
const LOST_FRACTION: f64 = 0.72;
/// The same fraction for a stalled message: one that is held in the network, or still waits in its receiver's queue.
const STALLED_FRACTION: f64 = 0.5;
/// The maximum number of messages in the description for screen readers.
const MAX_DESCRIBED_MESSAGES: usize = 30;

/// The layout of a sequence diagram.
struct Diagram<'frame> {
    frame: &'frame MessagesFrame,
    value_marks: &'frame ValueMarks,
    now: Instant,
    axis: Axis,
    /// The lanes from top to bottom, each with its y coordinate.
    lanes: Vec<(Endpoint, f64)>,
    /// The radius of the circle that shows a node's value on its lane.
    radius: f64,
}

pub(super) fn draw(
    frame: &MessagesFrame,
    now: Instant,
    value_marks: &ValueMarks,
    size: Size,
) -> Scene {
    let mut scene = Scene::new(size);
    let endpoints = lane_endpoints(frame);
    let lane_spacing =
        ((size.height - 2.0 * MARGIN) / (endpoints.len().max(2) - 1) as f64).min(150.0);
    let top = (size.height - lane_spacing * endpoints.len().saturating_sub(1) as f64) / 2.0;
    let left = if size.is_narrow() { 44.0 } else { 76.0 };
    let right =
        size.width - 4.0 - if frame.example_state.is_some() { state::width(size) } else { 0.0 };
    let diagram = Diagram {
        frame,
        value_marks,
        now,
        axis: Axis::new(&frame.sequence, left + 14.0, right - 26.0),
        lanes: endpoints
            .into_iter()
            .zip(0..)
            .map(|(endpoint, row)| (endpoint, top + lane_spacing * f64::from(row)))
            .collect(),
        radius: (0.46 * lane_spacing).min(21.0),
    };
    diagram.draw_lanes(&mut scene, left, right);
    // In a typed example, a column on the right shows the versions that each node holds now.
    if let Some((holdings, sides)) = &frame.example_state {
        state::draw(&mut scene, &diagram, holdings, sides);
    }
    diagram.draw_long_waits(&mut scene);
    let sent_arrows = || frame.sequence.messages.iter().filter(|arrow| arrow.sent <= now);
    for arrow in sent_arrows() {
        diagram.draw_arrow(&mut scene, arrow);
    }
    diagram.draw_node_values(&mut scene);
    diagram.draw_contents_icons(&mut scene);
    for operation in frame.sequence.operations.iter().filter(|operation| operation.invoked <= now) {
        diagram.draw_operation_label(&mut scene, operation);
    }
    for arrow in sent_arrows().take(MAX_DESCRIBED_MESSAGES) {
        scene.describe(&message_description(arrow, now));
    }
    if frame.sequence.operations.is_empty() {
        scene.describe(text!("No request has been made yet."));
    }
    scene.is_animated = !diagram.axis.is_over(now);
    scene
}

/// Returns the lanes from top to bottom: the first client, the nodes, and the other clients.
fn lane_endpoints(frame: &MessagesFrame) -> Vec<Endpoint> {
    let MessagesData { operations, messages, .. } = &*frame.sequence;
    let mut clients: Vec<ClientId> = Vec::new();
    for operation in operations {
        if !clients.contains(&operation.client) {
            clients.push(operation.client);
        }
    }
    let mut nodes: Vec<Endpoint> =
        messages.iter().flat_map(|arrow| [arrow.from, arrow.to]).collect();
    nodes.retain(|endpoint| matches!(endpoint, Endpoint::Node(_)));
    if nodes.is_empty() || frame.example_state.is_some() {
        nodes.extend(frame.replicas.iter().copied().map(Endpoint::Node));
    }
    // In a typed example, sort the clients by person, so that their lanes do not swap from one line of the example to
    // the next.
    if frame.example_state.is_some() {
        sort_by(&mut clients, |one, other| one.person().cmp(&other.person()));
    }
    sort_by(&mut nodes, Ord::cmp);
    nodes.dedup();
    let mut clients = clients.into_iter().map(Endpoint::Client);
    let first_client = clients.next().unwrap_or(Endpoint::Client(ClientId::USER));
    std::iter::once(first_client).chain(nodes).chain(clients).collect()
}

impl Diagram<'_> {
    fn point_on_lane(&self, endpoint: Endpoint, at: Instant) -> Point {
        let lane = self.lanes.iter().find(|(other, _)| *other == endpoint);
        Point::new(self.axis.x(at), lane.map_or(0.0, |(_, y)| *y))
    }

    /// Returns the two ends of an arrow, and the fraction of the arrow that the message has travelled.
    fn arrow_geometry(&self, arrow: &Arrow) -> (Point, Point, f64) {
        let from = self.point_on_lane(arrow.from, arrow.sent);
        let on_receiver_lane = self.point_on_lane(arrow.to, arrow.ended);
        let fraction = match arrow.ending {
            MessageEnding::Delivered => 1.0,
            MessageEnding::Lost => LOST_FRACTION,
            MessageEnding::Stalled => STALLED_FRACTION,
        };
        let to = Point::new(on_receiver_lane.x, from.towards(on_receiver_lane, fraction).y);
        let progress = if self.now >= arrow.ended {
            1.0
        } else {
            (self.axis.x(self.now) - from.x) / (to.x - from.x)
        };
        (from, to, progress)
    }

    /// Returns the name of a lane. A client without a name is called "writer", "reader" or "client".
    fn lane_name(&self, endpoint: Endpoint) -> String {
        let Endpoint::Client(client) = endpoint else { return format::endpoint_name(endpoint) };
        let client_operations =
            || self.frame.sequence.operations.iter().filter(|operation| operation.client == client);
        let read_count =
            client_operations().filter(|operation| operation.operation == Operation::Get).count();
        match Person::of(client) {
            Some(person) => person.name(),
            None if read_count == 0 => text!("writer").to_owned(),
            None if read_count == client_operations().count() => text!("reader").to_owned(),
            None => text!("client").to_owned(),
        }
    }

    fn draw_lanes(&self, scene: &mut Scene, left: f64, right: f64) {
        for (endpoint, y) in &self.lanes {
            scene.line(Paint::Rule, Point::new(left, *y), Point::new(right, *y));
            let name = self.lane_name(*endpoint);
            // A long name is moved off its lane, towards the nearer edge of the scene.
            let offset = if TextStyle::Word.width(&name) < left - 4.0 { 0.0 } else { 16.0 };
            let is_upper = *y < scene.size.height / 2.0;
            let at = Point::new(2.0, if is_upper { y - offset } else { y + offset });
            scene.try_text(Text::word(at, name).aligned(Align::Start));
        }
    }

    /// Draws a dashed line, labelled with a duration, wherever the time axis compresses a long wait.
    fn draw_long_waits(&self, scene: &mut Scene) {
        let bottom = scene.size.height - 10.0;
        for (x, wait) in self.axis.long_waits.iter().filter(|(x, _)| *x <= self.axis.x(self.now)) {
            scene.line(Paint::Dashed, Point::new(*x, MARGIN - 10.0), Point::new(*x, bottom - 12.0));
            scene.try_text(Text::note(
                Point::new(*x, bottom),
                format!("+{}", format::measured_duration(*wait)),
            ));
        }
    }

    /// Draws the arrow of a message as far as the message has travelled. The arrow ends in an arrowhead for a delivered
    /// message, in a cross for a lost message, and in a pause sign for a stalled message.
    fn draw_arrow(&self, scene: &mut Scene, arrow: &Arrow) {
        let (from, to, progress) = self.arrow_geometry(arrow);
        let paint = if Some(arrow.request) == self.frame.selected_request {
            Paint::Strong
        } else {
            Paint::Line
        };
        scene.line(paint, from, from.towards(to, progress));
        if self.now >= arrow.ended {
            match arrow.ending {
                MessageEnding::Lost => {
                    scene.path(Paint::Bad, format!("M{}m-8-8l16 16m0-16l-16 16", svg_point(to)));
                }
                MessageEnding::Stalled => {
                    scene.path(Paint::Strong, format!("M{}m4-8v16m6-16v16", svg_point(to)));
                }
                MessageEnding::Delivered => scene.arrow_head(paint, from, to),
            }
        }
    }

    /// On each node's lane, draws the values that the node has stored or returned. Space is also reserved for values
    /// that are still in the future, so that labels do not move when those values appear.
    fn draw_node_values(&self, scene: &mut Scene) {
        for access in &self.frame.sequence.accesses {
            let at = self.point_on_lane(Endpoint::Node(access.node), access.at);
            if access.at > self.now {
                scene.reserve(Rect::square(at, 1.8 * self.radius));
            } else if self.radius > 12.0 {
                scene.circle(Paint::Card, at, self.radius);
                if access.contents == Contents::NoValue {
                    scene.values(self.value_marks, &[], at, 22.0);
                } else {
                    scene.message_icon(self.value_marks, &access.contents, at);
                }
            }
        }
    }

    /// Draws the messages' contents as icons. Each icon is assigned a free position on its arrow. The icon moves with
    /// the message up to that position, and then rests there.
    fn draw_contents_icons(&self, scene: &mut Scene) {
        let mut icons = Vec::new();
        for arrow in
            self.frame.sequence.messages.iter().filter(|arrow| arrow.contents != Contents::Other)
        {
            let (from, to, progress) = self.arrow_geometry(arrow);
            let area = |fraction: f64| Rect::square(from.towards(to, fraction), 24.0);
            // Prefer positions between lanes. On a lane that the arrow only crosses, the icon would look like that
            // node's value.
            let is_between_lanes = |fraction: &f64| {
                let y = from.towards(to, *fraction).y;
                self.lanes.iter().all(|(_, lane_y)| (lane_y - y).abs() > 12.0)
            };
            let mut positions =
                ICON_POSITIONS.into_iter().filter(is_between_lanes).chain(ICON_POSITIONS);
            let Some(final_position) = positions.find(|fraction| scene.is_free(area(*fraction)))
            else {
                continue;
            };
            scene.reserve(area(final_position));
            if arrow.sent <= self.now {
                icons.push((
                    arrow,
                    from.towards(to, progress.min(final_position)),
                    progress < final_position,
                ));
            }
        }
        // Draw the resting icons first, so that the moving icons can avoid them.
        ringside_sorted::sort_by_key(&mut icons, |(.., is_moving)| *is_moving);
        for (arrow, at, is_moving) in icons {
            // A moving icon is hidden while it passes over a label or another icon. `scene.texts()` lists both.
            let area = Rect::square(at, 22.0);
            if !is_moving || scene.texts().all(|(_, text_area)| !text_area.overlaps(area)) {
                scene.message_icon(self.value_marks, &arrow.contents, at);
            }
        }
    }

    /// Labels an operation on its client's lane. The label says "reads" or "writes" while the operation is in progress,
    /// and then gives the outcome.
    fn draw_operation_label(&self, scene: &mut Scene, operation: &OperationFrame) {
        let outcome = operation.outcome.as_ref().filter(|outcome| outcome.at <= self.now);
        let is_read = operation.operation == Operation::Get;
        let label = match outcome {
            None if is_read => text!("reads" in "a client").to_owned(),
            None => text!("writes" in "a client").to_owned(),
            Some(outcome) if !outcome.ok => text!("failed").to_owned(),
            Some(outcome) if is_read => {
                let values: Vec<&str> = outcome
                    .versions
                    .iter()
                    .filter_map(|version| version.value.as_deref())
                    .collect();
                let values_text = if values.is_empty() {
                    text!("nothing").to_owned()
                } else {
                    values.join(" | ")
                };
                text!("read: {value}", value = TextStyle::Word.fit(&values_text, 150.0))
            }
            Some(_) => text!(
                "written: {votes} of {asked}",
                votes = operation.counted_votes.len(),
                asked = operation.replicas.len()
            ),
        };
        let client = Endpoint::Client(operation.client);
        scene.describe(&format!(
            "{}: {label}.",
            format::capitalised(&format::endpoint_name(client))
        ));
        let is_selected = Some(operation.request) == self.frame.selected_request;
        let is_bad = outcome.is_some_and(|outcome| {
            !outcome.ok || (is_selected && self.frame.is_selected_read_stale)
        });
        let at =
            self.point_on_lane(client, outcome.map_or(operation.invoked, |outcome| outcome.at));
        let half_width = TextStyle::Word.width(&label) / 2.0 + 1.0;
        let x = at.x.min(scene.size.width - half_width).max(half_width);
        let direction = if at.y < scene.size.height / 2.0 { -1.0 } else { 1.0 };
        for distance in [20.0, 40.0] {
            if scene.try_text(
                Text::word(Point::new(x, at.y + direction * distance), &label).bad_if(is_bad),
            ) {
                break;
            }
        }
    }
}

/// Describes a message in one sentence for screen readers.
fn message_description(arrow: &Arrow, now: Instant) -> String {
    let contents = match &arrow.contents {
        Contents::Value(value) => format::short_key(value.as_str()),
        Contents::Siblings(..) => text!("siblings").to_owned(),
        Contents::Update => text!("an update").to_owned(),
        Contents::Question => text!("a read").to_owned(),
        Contents::Acknowledgement => text!("a confirmation").to_owned(),
        Contents::Failure => text!("a failure").to_owned(),
        Contents::NoValue => text!("no value").to_owned(),
        _ => text!("an answer").to_owned(),
    };
    let from = format::capitalised(&format::endpoint_name(arrow.from));
    let to = format::endpoint_name(arrow.to);
    match arrow.ending {
        MessageEnding::Delivered if now >= arrow.ended => text!("{from} sent {to} {contents}."),
        MessageEnding::Lost if now >= arrow.ended => {
            text!("{from} sent {to} {contents}, which was lost.")
        }
        _ => text!("{from} sent {to} {contents}, which has not arrived."),
    }
}

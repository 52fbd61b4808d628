//! The picture of a diagram of events: a lane for each process, and a column for each Lamport timestamp.
//!
//! If the columns do not all fit, the picture shows those around the event that the caption is about.

use ringside_language::text;
use ringside_teaching::example::{EventDiagram, EventOrder};

use crate::drawing::lanes::NamedLanes;
use crate::drawing::scene::{Align, EventButton, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::modes::example::DiagramFrame;

const RADIUS: f64 = 16.0;
/// The least distance between two lanes.
const MIN_SPACING: f64 = 44.0;
const MIN_COLUMN_WIDTH: f64 = 36.0;
const MAX_COLUMN_WIDTH: f64 = 150.0;
/// The sideways shifts of an arrow's middle that are tried, so that the arrow misses other events.
const BENDS: [f64; 5] = [0.0, 28.0, -28.0, 50.0, -50.0];
/// The maximum number of arrows, which bounds the time for a layout.
const MAX_ARROWS: usize = 200;

/// The positions of the events.
struct Layout<'frame> {
    diagram: &'frame EventDiagram,
    lanes: NamedLanes,
    /// The Lamport timestamps of the columns that are shown.
    columns: std::ops::Range<u32>,
    column_width: f64,
    right: f64,
    /// The events that are shown, each with its name and its area.
    shown: Vec<(usize, String, Rect)>,
}

pub(crate) fn draw(frame: &DiagramFrame, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let layout = Layout::new(frame, size);
    if let Some(event) = frame.selected {
        layout.shade_past_and_future(&mut scene, event);
    }
    layout.lanes.draw(&mut scene);
    let arrow_areas = layout.draw_arrows(&mut scene, &frame.path);
    layout.draw_events(&mut scene, frame);
    let more = frame.diagram.events.len() - layout.shown.len();
    let vector = format!("[{}]", frame.diagram.processes.join(","));
    let legend = if more > 0 {
        text!("and {more} more")
    } else {
        text!(
            "Lamport timestamp in bold, vector as {vector}",
            vector = TextStyle::Note.fit(&vector, 160.0)
        )
    };
    scene.describe(&format!("{legend}."));
    scene.try_text(Text::note(Point::new(size.width / 2.0, size.height - 9.0), legend));
    for (event, _, area) in layout.shown.iter().filter(|(event, ..)| frame.is_revealed[*event]) {
        let timed = &frame.diagram.events[*event];
        draw_timestamps(
            &mut scene,
            *area,
            &[timed.lamport.to_string(), timed.vector_text()],
            &arrow_areas,
        );
    }
    scene
}

impl<'frame> Layout<'frame> {
    fn new(frame: &'frame DiagramFrame, size: Size) -> Self {
        let diagram = &*frame.diagram;
        let lanes = NamedLanes::new(&diagram.processes, size, MIN_SPACING);
        let right = size.width - 4.0;
        let needed = diagram.events.iter().map(|event| event.lamport).max().unwrap_or(1);
        let count = needed.min(((right - lanes.left) / MIN_COLUMN_WIDTH) as u32).max(1);
        let focus = frame.marked.last().map_or(0, |event| diagram.events[*event].lamport);
        let first = focus.saturating_sub(count / 2).clamp(1, needed + 1 - count);
        let column_width = ((right - lanes.left) / f64::from(count)).min(MAX_COLUMN_WIDTH);
        let columns = first..first + count;
        let mut layout = Self { diagram, lanes, columns, column_width, right, shown: Vec::new() };
        for (index, event) in diagram.events.iter().enumerate() {
            if layout.columns.contains(&event.lamport)
                && let Some(centre) = layout.centre(index)
            {
                let name = TextStyle::Bold.fit(&event.name, column_width - 6.0);
                let width = (TextStyle::Bold.width(&name) + 8.0).min(column_width - 2.0);
                layout.shown.push((
                    index,
                    name,
                    Rect::new(centre, width.max(2.0 * RADIUS), 2.0 * RADIUS),
                ));
            }
        }
        layout
    }

    /// Returns the position of an event, or the end of its lane if its column is not shown.
    fn centre(&self, event: usize) -> Option<Point> {
        let event = &self.diagram.events[event];
        let column = f64::from(event.lamport) - f64::from(self.columns.start) + 0.5;
        let x = (self.lanes.left + column * self.column_width).clamp(self.lanes.left, self.right);
        Some(Point::new(x, self.lanes.y(event.process)?))
    }

    /// Shades each lane up to its last event before `selected`, and from its first event after it.
    fn shade_past_and_future(&self, scene: &mut Scene, selected: usize) {
        let height = 2.0 * RADIUS + 6.0;
        let label_y = self.lanes.y(0).map_or(0.0, |top| top - 66.0).max(9.0);
        let name = TextStyle::Note.fit(&self.diagram.events[selected].name, 80.0);
        for (order, edge, label, align) in [
            (EventOrder::Before, self.lanes.left, text!("past of {name}"), Align::Start),
            (EventOrder::After, self.right, text!("future of {name}"), Align::End),
        ] {
            let is_related =
                |event: &usize| *event != selected && self.diagram.order(*event, selected) == order;
            let related: Vec<Point> = (0..self.diagram.events.len())
                .filter(is_related)
                .filter_map(|event| self.centre(event))
                .collect();
            for lane in related.chunk_by(|one, next| one.y.total_cmp(&next.y).is_eq()) {
                let reach = lane.iter().map(|point| (point.x - edge).abs()).fold(0.0, f64::max);
                let width =
                    (reach + self.column_width.min(60.0) / 2.0).min(self.right - self.lanes.left);
                let towards = if order == EventOrder::Before { 1.0 } else { -1.0 };
                let area =
                    Rect::new(Point::new(edge + towards * width / 2.0, lane[0].y), width, height);
                scene.rect(Paint::Shade, area, 12.0);
                scene.rect(
                    if order == EventOrder::Before { Paint::Line } else { Paint::Dashed },
                    area,
                    12.0,
                );
            }
            if !related.is_empty() {
                scene
                    .try_text(Text::note(Point::new(edge, label_y), label).strong().aligned(align));
            }
        }
    }

    /// Draws the messages, and the steps of `path` in ink. Returns small areas that cover the arrows.
    fn draw_arrows(&self, scene: &mut Scene, path: &[usize]) -> Vec<Rect> {
        let events = &self.diagram.events;
        for step in
            path.windows(2).filter(|step| events[step[0]].process == events[step[1]].process)
        {
            if let [Some(from), Some(to)] = [self.centre(step[0]), self.centre(step[1])] {
                scene.line(Paint::Thick, from, to);
            }
        }
        let area_of = |event: usize| {
            self.shown.iter().find(|(other, ..)| *other == event).map(|(.., area)| *area)
        };
        let is_visible = |message: &&[usize; 2]| {
            message.iter().any(|event| self.columns.contains(&events[*event].lamport))
        };
        let mut areas = Vec::new();
        for message in self.diagram.messages.iter().filter(is_visible).take(MAX_ARROWS) {
            let [Some(from), Some(to)] = message.map(|event| self.centre(event)) else { continue };
            let covers_event = |point: &Point| {
                let mut others = self.shown.iter().filter(|(event, ..)| !message.contains(event));
                others.any(|(.., area)| area.overlaps(Rect::square(*point, 10.0)))
            };
            // A message within a process needs a bend, because it would lie on the lane.
            let bends =
                &BENDS[usize::from(events[message[0]].process == events[message[1]].process)..];
            let mut curves = bends.iter().map(|bend| curve(from, to, *bend));
            let mut points = curves
                .find(|points| !points.iter().any(covers_event))
                .unwrap_or_else(|| curve(from, to, bends[0]));
            if let Some(target) = area_of(message[1]) {
                points.retain(|point| !is_inside(target, *point));
            }
            let [.., before_tip, _, _, tip] = points[..] else { continue };
            let paint = match (path.is_empty(), path.windows(2).any(|step| step == message)) {
                (true, _) => Paint::Strong,
                (false, true) => Paint::Thick,
                (false, false) => Paint::Line,
            };
            let corners: Vec<String> = points.iter().map(|point| svg_point(*point)).collect();
            scene.path(paint, format!("M{}", corners.join("L")));
            scene.arrow_head(paint, before_tip, tip);
            areas.extend(points.iter().step_by(2).map(|point| Rect::square(*point, 5.0)));
            let [sender, receiver] = message.map(|event| self.diagram.list(&[event]));
            scene.describe(&text!("{sender} sends a message to {receiver}."));
        }
        areas
    }

    fn draw_events(&self, scene: &mut Scene, frame: &DiagramFrame) {
        for (event, name, area) in &self.shown {
            let is_marked = frame.marked.contains(event);
            let is_concurrent = frame.selected.is_some_and(|selected| {
                self.diagram.order(*event, selected) == EventOrder::Concurrent
            });
            let paint = match (is_marked, is_concurrent) {
                (true, _) => Paint::Ink,
                (false, true) => Paint::Plain,
                (false, false) => Paint::Card,
            };
            scene.rect(paint, *area, RADIUS);
            scene.reserve(*area);
            scene.text(Text::word(area.centre, name).inverse_if(is_marked));
            let timed = &self.diagram.events[*event];
            let label = text!(
                "Event {name} of {process}",
                name = timed.name,
                process = self.diagram.processes[timed.process]
            );
            scene.event_buttons.push(EventButton {
                event: *event,
                area: Rect::new(area.centre, area.width.max(MIN_COLUMN_WIDTH), MIN_SPACING),
                label,
                is_selected: frame.selected == Some(*event),
            });
            if frame.is_revealed[*event] {
                scene.describe(&self.diagram.describe_timestamps(*event));
            }
        }
    }
}

/// Returns points about four units apart on a curve whose middle is shifted sideways by `bend`.
fn curve(from: Point, to: Point, bend: f64) -> Vec<Point> {
    let length = from.distance(to).max(1.0);
    let sideways = Point::new((to.y - from.y) / length, (from.x - to.x) / length);
    let count = (length / 4.0).ceil() as u32;
    let point = |index: u32| {
        let share = f64::from(index) / f64::from(count);
        let shift = 4.0 * bend * share * (1.0 - share);
        from.towards(to, share).moved(sideways.x * shift, sideways.y * shift)
    };
    (0..=count).map(point).collect()
}

/// Whether a point lies within the rounded outline of an event.
fn is_inside(event: Rect, point: Point) -> bool {
    let straight = event.width / 2.0 - RADIUS;
    let nearest_x = point.x.clamp(event.centre.x - straight, event.centre.x + straight);
    point.distance(Point::new(nearest_x, event.centre.y)) < RADIUS + 2.0
}

/// Puts the two timestamps above or below an event, clear of the arrows if that is possible. If there is no room for
/// both, the vector is left out.
fn draw_timestamps(scene: &mut Scene, event: Rect, timestamps: &[String; 2], arrow_areas: &[Rect]) {
    const LINE_HEIGHT: f64 = 17.0;
    for lines in [&timestamps[..], &timestamps[..1]] {
        let width = lines.iter().map(|line| TextStyle::Note.width(line)).fold(0.0, f64::max) + 4.0;
        let height = LINE_HEIGHT * lines.len() as f64;
        let distance = RADIUS + 3.0 + height / 2.0;
        let shifts = [0.0, -width / 2.0, width / 2.0];
        let places = shifts
            .into_iter()
            .flat_map(|dx| [-distance, distance].map(|dy| event.centre.moved(dx, dy)));
        let free: Vec<Rect> = places
            .map(|centre| Rect::new(centre, width, height))
            .filter(|area| scene.is_free(*area))
            .collect();
        let crossings =
            |area: &&Rect| arrow_areas.iter().filter(|arrow| arrow.overlaps(**area)).count();
        let Some(area) = free.iter().min_by_key(crossings) else { continue };
        for (line, row) in lines.iter().zip(0..) {
            let at = area.centre.moved(0.0, (f64::from(row) + 0.5) * LINE_HEIGHT - height / 2.0);
            let label = Text::note(at, line);
            scene.text(if row == 0 { label.strong() } else { label });
        }
        scene.reserve(*area);
        return;
    }
}

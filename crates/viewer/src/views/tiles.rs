//! The miniatures of the tiles. They have no text, so they can be shown at any size.

use ringside_lab::views::merkle::SMALL_TREE_DEPTH;
use ringside_lab::views::tiles::{CHART_SECONDS, Miniature, RequestRole, RingNode, SmallWindow};

use crate::drawing::area::{Area, Spot};
use crate::drawing::scene::{Paint, Rect, Scene, Size};
use crate::drawing::values::ValueMarks;
use crate::drawing::{Point, svg_point};

const SIZE: Size = Size { width: 152.0, height: 66.0 };
const RING_RADIUS: f64 = 22.0;
/// With more members, only those that hold the key or are down are drawn.
const MAX_NODES: usize = 12;
/// The height of the line on which the chart stands.
const FLOOR: f64 = 58.0;

/// Lays out a miniature.
pub fn draw(miniature: &Miniature, marks: &ValueMarks) -> Scene {
    let mut scene = Scene::new(SIZE);
    match miniature {
        Miniature::Ring(nodes, value) => draw_ring(&mut scene, nodes, value.as_deref(), marks),
        Miniature::Messages(lanes, value) => draw_lanes(&mut scene, lanes, value.as_deref(), marks),
        Miniature::Versions(generations) => draw_versions(&mut scene, generations, marks),
        Miniature::Tree(leaves) => draw_tree(&mut scene, leaves),
        Miniature::Reads(reads) => draw_reads(&mut scene, reads),
        Miniature::Chart(seconds) => draw_chart(&mut scene, seconds),
        Miniature::Window(window) => draw_window(&mut scene, window, marks),
    }
    scene
}

fn draw_window(scene: &mut Scene, small: &SmallWindow, marks: &ValueMarks) {
    let x = |share: f64| share * SIZE.width;
    let count = small.lanes.len();
    scene.rect(Paint::BadShade, Rect::between(small.window.map(x), [0.0, SIZE.height]), 0.0);
    for (index, lane) in small.lanes.iter().enumerate() {
        let edges = [-0.3, 0.3].map(|side| row(index, count) + side * SIZE.height / count as f64);
        for (ends, value) in lane {
            scene.rect(
                Paint::Tint(marks.mark_of(value).hue),
                Rect::between(ends.map(x), edges),
                0.0,
            );
        }
    }
    if let Some((lane, place)) = small.stale_answer {
        scene.circle(Paint::Warning, Point::new(x(place), row(lane, count)), 5.0);
    }
}

fn draw_rule(scene: &mut Scene, y: f64) {
    scene.line(Paint::Rule, Point::new(4.0, y), Point::new(SIZE.width - 4.0, y));
}

fn draw_cross(scene: &mut Scene, at: Point) {
    scene.path(Paint::Bad, format!("M{}m-3-3l6 6m0-6l-6 6", svg_point(at)));
}

/// Returns the height of one of several rows, which are centred.
fn row(index: usize, count: usize) -> f64 {
    SIZE.height * (index as f64 + 0.5) / count as f64
}

fn draw_ring(scene: &mut Scene, nodes: &[RingNode], written: Option<&str>, marks: &ValueMarks) {
    let centre = SIZE.centre();
    let place = |index: f64, radius| {
        Point::polar((index + 0.25) / nodes.len() as f64, radius).moved(centre.x, centre.y)
    };
    scene.circle(Paint::Rule, centre, RING_RADIUS);
    let mut draw_quorum = |paint, share, is_member: fn(&RingNode) -> bool| {
        let spots = nodes.iter().zip(0..).map(|(node, index)| Spot {
            centre: place(f64::from(index), RING_RADIUS),
            radius: if is_member(node) { 8.0 } else { 4.0 },
            is_member: is_member(node),
        });
        let area = Area::around(&spots.collect::<Vec<_>>(), centre, 3.0, share);
        scene.path(paint, area.path(Point::default()));
    };
    if nodes.len() <= MAX_NODES {
        let hue = written.map(|value| marks.mark_of(value).hue);
        draw_quorum(Paint::WriteQuorum(hue), 0.3, |node| node.is_in_write_quorum);
        draw_quorum(Paint::ReadQuorum, 1.0, |node| node.is_in_read_quorum);
    }
    let is_border = |index: &usize| nodes[*index].side != nodes[(index + 1) % nodes.len()].side;
    let borders = (0..nodes.len()).filter(is_border).take(MAX_NODES);
    let borders: Vec<Point> = borders.map(|index| place(index as f64 + 0.5, RING_RADIUS)).collect();
    if let [one, other] = borders[..] {
        scene.line(Paint::Bad, one.stepped(other, -10.0), other.stepped(one, -10.0));
    } else {
        for border in borders {
            scene.line(Paint::Bad, border.stepped(centre, 7.0), border.stepped(centre, -7.0));
        }
    }
    for (index, node) in nodes.iter().enumerate() {
        let at = place(index as f64, RING_RADIUS);
        let values: Vec<Option<&str>> = node.values.iter().map(Option::as_deref).collect();
        if !node.is_up {
            draw_cross(scene, at);
        } else if !values.is_empty() {
            scene.values(marks, &values, at, 14.0);
        } else if nodes.len() <= MAX_NODES {
            scene.circle(Paint::Plain, at, 4.0);
        }
    }
}

fn draw_lanes(scene: &mut Scene, lanes: &[RequestRole], value: Option<&str>, marks: &ValueMarks) {
    let count = if lanes.is_empty() { 3 } else { lanes.len() };
    (0..count).for_each(|index| draw_rule(scene, row(index, count)));
    let Some(coordinator) = lanes.iter().position(|lane| *lane == RequestRole::Coordinator) else {
        return;
    };
    let start = Point::new(18.0, row(coordinator, count));
    let mut holders = vec![start];
    for (index, lane) in lanes.iter().enumerate() {
        let reach = 24.0 + 48.0 * index as f64 / count as f64;
        let end = Point::new(start.x + reach, row(index, count));
        match lane {
            RequestRole::Coordinator | RequestRole::Idle => {}
            RequestRole::Awaited => scene.line(Paint::Dashed, start, end),
            RequestRole::Lost => {
                scene.line(Paint::Line, start, start.towards(end, 0.7));
                draw_cross(scene, start.towards(end, 0.7));
            }
            RequestRole::Answered => {
                scene.line(Paint::Strong, start, end);
                scene.line(Paint::Line, end, start.moved(2.0 * reach, 0.0));
                holders.push(end);
            }
        }
    }
    for at in holders {
        match value {
            Some(_) => scene.value(marks, value, at, 13.0),
            None => scene.circle(Paint::Ink, at, 3.5),
        }
    }
}

fn draw_versions(scene: &mut Scene, generations: &[Vec<Option<String>>], marks: &ValueMarks) {
    let last = generations.len() - 1;
    let place = |column: usize, index: usize| {
        Point::new(
            SIZE.centre().x + 48.0 * (column as f64 - last as f64 / 2.0),
            row(index, generations[column].len()),
        )
    };
    if generations[last].is_empty() {
        scene.circle(Paint::Absent, SIZE.centre(), 10.0);
    }
    for (column, values) in generations.iter().enumerate() {
        for (index, value) in values.iter().enumerate() {
            let at = place(column, index);
            for child in 0..generations.get(column + 1).map_or(0, Vec::len) {
                scene.line(Paint::Line, at, place(column + 1, child));
            }
            scene.value(marks, value.as_deref(), at, if column == last { 22.0 } else { 13.0 });
        }
    }
}

fn draw_tree(scene: &mut Scene, leaves: &[u32]) {
    let place = |node: u32| {
        let level = node.ilog2();
        let across = (f64::from(node) + 0.5) / f64::from(1 << level) - 1.0;
        svg_point(Point::new(SIZE.width * across, 7.0 + 17.0 * f64::from(level)))
    };
    let differs =
        |node: u32| leaves.iter().any(|leaf| (0..=SMALL_TREE_DEPTH).any(|up| leaf >> up == node));
    for (is_dark, paints) in
        [(false, [Paint::Rule, Paint::Dots]), (true, [Paint::Strong, Paint::InkDots])]
    {
        let mut edges = String::new();
        let mut dots = String::new();
        for node in (1..2 << SMALL_TREE_DEPTH).filter(|node| differs(*node) == is_dark) {
            edges.extend(["M", &place(node), "L", &place((node / 2).max(1))]);
            dots.extend(["M", &place(node), "h0"]);
        }
        scene.path(paints[0], edges);
        scene.path(paints[1], dots);
    }
}

fn draw_reads(scene: &mut Scene, reads: &[bool]) {
    draw_rule(scene, FLOOR);
    for (index, is_stale) in reads.iter().enumerate() {
        let foot = Point::new(14.0 + 18.0 * index as f64, FLOOR - 5.0);
        if *is_stale {
            scene.line(Paint::Bad, foot, foot.moved(0.0, -32.0));
        } else {
            scene.line(Paint::Dots, foot, foot);
        }
    }
}

fn draw_chart(scene: &mut Scene, seconds: &[u8]) {
    draw_rule(scene, FLOOR);
    let Some(highest @ 1..) = seconds.iter().copied().max() else { return };
    let top = [5, 25, 50].into_iter().find(|top| highest <= *top).unwrap_or(100);
    let mut path = "M".to_owned();
    for (index, percent) in seconds.iter().enumerate() {
        let x = 4.0 + (SIZE.width - 4.0) * index as f64 / CHART_SECONDS as f64;
        let y = FLOOR - 50.0 * f64::from(*percent) / f64::from(top);
        path.extend([&svg_point(Point::new(x, y)), " "]);
    }
    scene.path(Paint::Bad, path);
}

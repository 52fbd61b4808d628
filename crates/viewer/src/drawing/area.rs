//! An area around some nodes of a ring, which neither covers nor touches any other node.
//!
//! The area is the convex hull of its members if that is possible. Otherwise each edge that is in the way bends towards
//! the ring's centre. If that does not help either, each member gets a circle of its own.

use super::{Curve, Point, svg_point};

/// The least distance between an outline and a node that is no member.
const CLEARANCE: f64 = 2.0;
/// The least width of an area between two of its members, as a share of the members' radius.
const LEAST_WAIST: f64 = 0.45;
/// The distances by which the control point of an edge may move, in radii of the ring.
const BENDS: [f64; 8] = [0.0, 0.15, 0.35, 0.6, 0.85, 1.15, 1.5, 1.9];
/// The number of straight pieces in an edge, and in a full circle.
const EDGE_PIECES: u32 = 16;
const CIRCLE_PIECES: u32 = 36;

/// The disc of a node.
#[derive(Clone, Copy)]
pub(crate) struct Spot {
    pub(crate) centre: Point,
    pub(crate) radius: f64,
    pub(crate) is_member: bool,
}

/// The closed outlines of an area, each clockwise.
pub(crate) struct Area(pub(crate) Vec<Vec<Point>>);

impl Area {
    /// Returns the area around the members among `spots`, which stand clockwise around `centre`. It reaches beyond them by
    /// `share` of `padding`, or of the smaller room that their neighbours leave.
    pub(crate) fn around(spots: &[Spot], centre: Point, padding: f64, share: f64) -> Self {
        let members = || spots.iter().filter(|spot| spot.is_member);
        let gaps = members().flat_map(|member| {
            let others = spots.iter().filter(|other| !other.is_member);
            others.map(|other| length(member.centre, other.centre) - member.radius - other.radius)
        });
        let padding =
            share * gaps.map(|gap| gap - CLEARANCE - 0.1).fold(padding, f64::min).max(0.0);
        let radius = members().map(|member| member.radius).fold(0.0, f64::max) + padding;
        let circle = |member: &Spot| {
            let top = member.centre.moved(0.0, -member.radius - padding);
            arc(member.centre, top).collect()
        };
        Self(
            hull(spots, centre, radius)
                .map_or_else(|| members().map(circle).collect(), |hull| vec![hull]),
        )
    }

    pub(crate) fn contains(&self, point: Point) -> bool {
        self.0.iter().any(|outline| encloses(outline, point))
    }

    /// Formats the outlines as an SVG path whose origin lies at `origin`.
    pub(crate) fn path(&self, origin: Point) -> String {
        let mut path = String::new();
        for outline in &self.0 {
            for (index, point) in outline.iter().enumerate() {
                path.push(if index == 0 { 'M' } else { 'L' });
                path += &svg_point(point.moved(-origin.x, -origin.y));
            }
            path.push('Z');
        }
        path
    }
}

/// Returns one outline around all members, each taken to have this radius, if there are several and the others allow it.
fn hull(spots: &[Spot], centre: Point, radius: f64) -> Option<Vec<Point>> {
    let members: Vec<usize> = (0..spots.len()).filter(|index| spots[*index].is_member).collect();
    let ring_radius = length(spots[*members.get(1)?].centre, centre);
    let ends =
        |index: usize| [index, (index + 1) % members.len()].map(|end| spots[members[end]].centre);
    let mut edges = Vec::new();
    for (index, member) in members.iter().enumerate() {
        let passed = spots.iter().cycle().skip(member + 1).take_while(|spot| !spot.is_member);
        let is_clear = |edge: &Vec<Point>| {
            let mut beside = passed.clone().filter(|spot| is_beside(edge, spot.centre));
            beside.all(|spot| distance_outside(edge, spot.centre) >= spot.radius + CLEARANCE)
        };
        let bent = BENDS.iter().filter_map(|bend| edge(ends(index), radius, bend * ring_radius));
        edges.push(bent.into_iter().find(is_clear)?);
    }
    // An edge that faces the centre can give way to the edges that bend towards it.
    let facing = (0..edges.len()).find(|index| distance_outside(&ends(*index), centre) > 1.0);
    for bend in BENDS {
        if bend > 0.0 {
            let Some(bulge) = edge(ends(facing?), radius, -bend * ring_radius) else { continue };
            edges[facing?] = bulge;
        }
        if !have_room(&edges, LEAST_WAIST * radius) {
            continue;
        }
        let mut outline = Vec::new();
        for (index, edge) in edges.iter().enumerate() {
            let next_start = edges[(index + 1) % edges.len()][0];
            let step = std::f64::consts::TAU * radius / f64::from(CIRCLE_PIECES);
            let corner = arc(ends(index)[1], edge[edge.len() - 1]).skip(1);
            outline.extend(edge);
            if length(edge[edge.len() - 1], next_start) > step {
                outline.extend(corner.take_while(|point| length(*point, next_start) > 0.51 * step));
            }
        }
        outline.push(outline[0]);
        let is_outside = |spot: &Spot| {
            !encloses(&outline, spot.centre)
                && distance_outside(&outline, spot.centre).abs() >= spot.radius + CLEARANCE
        };
        if spots.iter().filter(|spot| !spot.is_member).all(is_outside) {
            return Some(outline);
        }
    }
    None
}

/// Returns the edge from one member to the next, with its control point moved inwards by `bend`.
fn edge(ends @ [from, to]: [Point; 2], radius: f64, bend: f64) -> Option<Vec<Point>> {
    let control = from.towards(to, 0.5).beside(ends, bend - radius);
    let touch = |centre: Point, side: f64| {
        let cosine = Some(radius / length(centre, control)).filter(|cosine| *cosine < 1.0)?;
        let across = side * radius * (1.0 - cosine * cosine).sqrt();
        Some(centre.stepped(control, radius * cosine).beside([centre, control], across))
    };
    Some(Curve([touch(from, -1.0)?, control, touch(to, 1.0)?]).points(EDGE_PIECES).collect())
}

/// Whether a point lies neither behind the start of an edge nor beyond its end.
fn is_beside(edge: &[Point], point: Point) -> bool {
    let last = edge.len() - 1;
    [[edge[0], edge[1]], [edge[last], edge[last - 1]]].iter().all(|[end, next]| {
        (point.x - end.x) * (next.x - end.x) + (point.y - end.y) * (next.y - end.y) >= 0.0
    })
}

/// Whether the middle part of each edge stays clear of all other edges.
fn have_room(edges: &[Vec<Point>], waist: f64) -> bool {
    edges.iter().enumerate().all(|(index, edge)| {
        let others = edges.iter().enumerate().filter(|(other, _)| *other != index);
        // Two edges of a convex corner come close at their common member.
        let is_neighbour = |other: &Vec<Point>| {
            length(edge[edge.len() - 1], other[0]).min(length(other[other.len() - 1], edge[0]))
                < 2.0 * waist
        };
        others.filter(|(_, other)| !is_neighbour(other)).all(|(_, other)| {
            edge[3..edge.len() - 3]
                .iter()
                .all(|point| distance_outside(other, *point).abs() >= waist)
        })
    })
}

/// Lists the points of a full circle, clockwise from `start`.
fn arc(centre: Point, start: Point) -> impl Iterator<Item = Point> {
    let rotation = Point::polar(0.25 + 1.0 / f64::from(CIRCLE_PIECES), 1.0);
    let rotate = move |&Point { x, y }: &Point| {
        Some(Point::new(x * rotation.x - y * rotation.y, x * rotation.y + y * rotation.x))
    };
    let offsets = std::iter::successors(Some(start.moved(-centre.x, -centre.y)), rotate);
    offsets.take(CIRCLE_PIECES as usize + 1).map(move |offset| centre.moved(offset.x, offset.y))
}

/// Like [`Point::distance`], but quicker.
fn length(one: Point, other: Point) -> f64 {
    let [x, y] = [one.x - other.x, one.y - other.y];
    (x * x + y * y).sqrt()
}

/// Returns the distance of a point from a part of an outline. It is negative on the inner side.
fn distance_outside(line: &[Point], point: Point) -> f64 {
    let mut nearest = f64::MAX;
    for &[from, to] in line.array_windows() {
        let [along, offset] = [to, point].map(|end| end.moved(-from.x, -from.y));
        let share = (offset.x * along.x + offset.y * along.y)
            / (along.x * along.x + along.y * along.y).max(f64::MIN_POSITIVE);
        let distance = length(from.towards(to, share.clamp(0.0, 1.0)), point);
        if distance < nearest.abs() {
            nearest = distance.copysign(offset.x * along.y - offset.y * along.x);
        }
    }
    nearest
}

/// Whether an outline winds around a point.
fn encloses(outline: &[Point], point: Point) -> bool {
    let crossings = outline.array_windows().map(|&[from, to]| {
        let is_crossed = (from.y > point.y) != (to.y > point.y)
            && point.x < from.towards(to, (point.y - from.y) / (to.y - from.y)).x;
        i32::from(is_crossed) * if to.y > from.y { 1 } else { -1 }
    });
    crossings.sum::<i32>() != 0
}

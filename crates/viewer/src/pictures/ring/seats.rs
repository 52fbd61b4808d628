//! The seats of the people: one in the middle, or one on each side of a partition.

use crate::pictures::Point;

use super::{Boundary, CLIENT_RADIUS, HEIGHT, Spot, WIDTH};

/// The radii of a person for whom there is little room.
const SMALL: f64 = 44.0;
const SMALLEST: f64 = 34.0;
/// The radius that the note beside a person takes.
const NOTE: f64 = 30.0;
/// The least distance between a person and the line of a partition.
const CLEARANCE: f64 = 6.0;

/// The place of a person.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Seat {
    /// The centre of her circle.
    pub centre: Point,
    /// The radius of her circle.
    pub radius: f64,
    /// The place for a value beside the person, or `None` if there is no room.
    pub note: Option<Point>,
}

/// Returns the seats: Ann's, and during a partition Ben's.
pub(super) fn place_seats(
    spots: &[Spot],
    boundary: Option<Boundary>,
    is_partitioned: bool,
) -> Vec<Seat> {
    let seat = |x, y, radius| Seat { centre: Point { x, y }, radius, note: None };
    let stacked = [seat(0.0, -SMALL - 2.0, SMALL), seat(0.0, SMALL + 2.0, SMALL)];
    let mut seats = match boundary {
        _ if !is_partitioned => vec![seat(0.0, 0.0, CLIENT_RADIUS)],
        Some(boundary) => match [-1.0, 1.0].map(|side| on_side(spots, boundary, side)) {
            [Some(ann), Some(ben)] => vec![ann, ben],
            _ => stacked.to_vec(),
        },
        None => stacked.to_vec(),
    };
    for index in 0..seats.len() {
        let Seat { centre, radius, .. } = seats[index];
        let away = radius + NOTE;
        let beside = [(0.0, away), (0.0, -away), (away + 14.0, 0.0), (-away - 14.0, 0.0)];
        let mut positions =
            beside.into_iter().map(|(x, y)| Point { x: centre.x + x, y: centre.y + y });
        seats[index].note = positions.find(|position| {
            let is_beside =
                |seat: &Seat| seat.centre.distance(*position) > seat.radius + NOTE - 1.0;
            let line = boundary.filter(|_| is_partitioned);
            let is_on_side =
                line.is_none_or(|line| line.depth(*position) * line.depth(centre).signum() > NOTE);
            is_on_side && is_free(spots, *position, NOTE - 12.0) && seats.iter().all(is_beside)
        });
    }
    seats
}

/// Returns the free seat on one side of the line that is nearest to the middle of the picture.
fn on_side(spots: &[Spot], boundary: Boundary, side: f64) -> Option<Seat> {
    let middle = side * boundary.depth(Point::default());
    let mut best: Option<(f64, Seat)> = None;
    for (radius, penalty) in [(CLIENT_RADIUS, 0.0), (SMALL, 60.0), (SMALLEST, 200.0)] {
        let least = (radius + CLEARANCE).max(middle);
        for deeper in 0..6 {
            for along in -14..=14 {
                let centre = boundary
                    .point(side * (least + f64::from(deeper) * 24.0), f64::from(along) * 20.0);
                let cost = centre.distance(Point::default()) + penalty;
                if best.is_none_or(|(lowest, _)| cost < lowest) && is_free(spots, centre, radius) {
                    best = Some((cost, Seat { centre, radius, note: None }));
                }
            }
        }
    }
    best.map(|(_, seat)| seat)
}

/// Whether a circle is within the picture, and covers no node and no mark around a replica.
fn is_free(spots: &[Spot], centre: Point, radius: f64) -> bool {
    let is_inside = centre.x.abs() + radius < WIDTH / 2.0 && centre.y.abs() + radius < HEIGHT / 2.0;
    is_inside && spots.iter().all(|spot| spot.centre.distance(centre) > spot.radius * 1.27 + radius)
}

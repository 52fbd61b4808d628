//! The motion of a write: its card leaves the parent with the parent's clock, and the coordinator stamps it. A merge takes
//! each column's larger counter from its parents instead.

use ringside_lab::settings::Order;

use super::Piece;
use super::layout::{CLOCK_HEIGHT, Cards};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Beat, Move, Paint, Rect, Scene, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::state::motion::{DESCENT, EXIT, FADE_MS, Motion, Motions, SHIFT};

const ENTRANCE: Beat = Beat::new(DESCENT.start_ms - FADE_MS, FADE_MS);
const JOINING: Beat = Beat::new(DESCENT.end_ms() - 300.0, 300.0);
/// The coordinator comes to its column.
const APPROACH: Beat = Beat::new(DESCENT.end_ms(), 350.0);
const STAMP: Beat = Beat::at(APPROACH.end_ms());
/// The parents become pale.
const FADING: Beat = Beat::new(EXIT.end_ms(), 300.0);

/// A version that is being born.
struct Birth {
    version: usize,
    centre: Point,
    parents: Vec<(usize, Point)>,
    start_ms: f64,
}

impl Birth {
    fn at(&self, change: Move, beat: Beat) -> (Move, Beat) {
        (change, beat.delayed(self.start_ms))
    }

    /// Returns the moves that bring the card to its place, and then `more`.
    fn entering(&self, more: &[(Move, Beat)]) -> Vec<(Move, Beat)> {
        let mut moves = vec![self.at(Move::Appear, ENTRANCE)];
        if let [(_, parent)] = self.parents[..] {
            moves.push(self.at(Move::slide(parent, self.centre), DESCENT));
        }
        moves.extend(more.iter().map(|(change, beat)| self.at(*change, *beat)));
        moves
    }
}

impl Cards<'_> {
    pub(super) fn add_births(&self, scene: &mut Scene, motions: &Motions, marks: &ValueMarks) {
        let birth = |&(version, centre): &(usize, Point)| {
            let start_ms =
                motions.start_of(&Motion::Birth(self.frame.lineage.versions[version].dot))?;
            Some(Birth { version, centre, parents: self.parents(version), start_ms })
        };
        let births: Vec<Birth> = self.positions.iter().filter_map(birth).collect();
        if let (Some(earlier), Some(first)) = (&self.frame.earlier, births.first()) {
            let earlier = super::draw(earlier, &Motions::default(), marks, self.room);
            scene.continue_from(
                earlier,
                SHIFT.delayed(first.start_ms),
                FADING.delayed(first.start_ms),
            );
        }
        for birth in &births {
            self.add_birth(scene, birth);
        }
    }

    fn add_birth(&self, scene: &mut Scene, birth: &Birth) {
        let lineage = &self.frame.lineage;
        let index = birth.version;
        let version = &lineage.versions[index];
        self.add_moves(scene, index, Piece::Card, &birth.entering(&[]));
        self.add_moves(scene, index, Piece::Edges, &[birth.at(Move::Appear, JOINING)]);
        for piece in [Piece::Holders, Piece::Strike] {
            self.add_moves(
                scene,
                index,
                piece,
                &[birth.at(Move::Appear, EXIT.delayed(EXIT.length_ms))],
            );
        }
        // Another card that is born at the same time passes over this one.
        let holders = self.key(index, Piece::Holders);
        let lower_to_card = |scene: &mut Scene| scene.lower_group(&|group| group.key == holders);
        if !self.has_columns(index) {
            let cell = self.cell(index, 0).moved(birth.centre);
            self.add_moves(scene, index, Piece::Cell(0), &[birth.at(Move::Appear, STAMP)]);
            scene.begin_passing_group(cell.centre, birth.entering(&[(Move::Vanish, STAMP)]));
            self.draw_stamp(scene, version, false);
            lower_to_card(scene);
            return self.bring_coordinator(scene, birth, cell);
        }
        for (column, entry) in self.entry_indices.iter().enumerate() {
            let cell = self.cell(index, column).moved(birth.centre);
            let counter = version.clock_entries[*entry].latest();
            let is_stamped = lineage.actors[*entry] == version.dot.actor.to_string();
            let seen = if is_stamped { self.seen_counter(index, *entry) } else { counter };
            let arrival = self.fly_counter(scene, birth, column, seen);
            if !is_stamped {
                self.add_moves(
                    scene,
                    index,
                    Piece::Cell(column),
                    &birth.entering(&[(Move::Appear, arrival)]),
                );
                continue;
            }
            self.add_moves(scene, index, Piece::Cell(column), &[birth.at(Move::Appear, STAMP)]);
            scene.begin_passing_group(
                cell.centre,
                birth.entering(&[(Move::Appear, arrival), (Move::Vanish, STAMP)]),
            );
            self.draw_entry(scene, self.actor(column), seen, false);
            lower_to_card(scene);
            scene.begin_passing_group(
                cell.centre,
                vec![birth.at(Move::Appear, STAMP), birth.at(Move::Vanish, EXIT)],
            );
            self.draw_entry(scene, self.actor(column), counter, true);
            if counter == seen + 1 {
                let beside = coordinator_area(&version.dot.actor.node.to_string());
                scene.text(
                    Text::big(beside.centre.moved(beside.width / 2.0 + 4.0, 7.0), "+1")
                        .aligned(Align::Start),
                );
            }
            self.bring_coordinator(scene, birth, cell);
        }
    }

    /// Returns the counter of a version's coordinator that its writer had seen.
    fn seen_counter(&self, version: usize, entry: usize) -> u64 {
        let lineage = &self.frame.lineage;
        let counter = |version: usize| lineage.versions[version].clock_entries[entry].upto;
        if lineage.versions[version].has_gap() {
            return counter(version);
        } else if lineage.order == Order::Dotted {
            // With any other counter, the clock would have a gap.
            return counter(version).saturating_sub(1);
        }
        (0..lineage.versions.len())
            .filter(|older| lineage.descends(version, *older))
            .map(counter)
            .max()
            .unwrap_or(0)
    }

    /// In a merge, lets a counter come from the parent that has it. Returns the beat in which the new card gets it.
    fn fly_counter(&self, scene: &mut Scene, birth: &Birth, column: usize, counter: u64) -> Beat {
        let entry = self.entry_indices[column];
        let has_it = |(parent, _): &&(usize, Point)| {
            self.frame.lineage.versions[*parent].clock_entries[entry].latest() == counter
        };
        let Some((parent, centre)) =
            birth.parents.iter().find(has_it).filter(|_| birth.parents.len() > 1)
        else {
            return Beat::at(0.0);
        };
        let lag_ms = DESCENT.length_ms * 0.35;
        // The farthest column goes first, so that no counter passes over one that has arrived.
        let last = self.entry_indices.len() - 1;
        let turn = (last - column) as f64 / last.max(1) as f64;
        let flight = Beat::new(DESCENT.start_ms + turn * lag_ms, DESCENT.length_ms - lag_ms);
        let arrival = Beat::at(flight.end_ms());
        let from = self.cell(*parent, column).moved(*centre);
        let to = self.cell(birth.version, column).moved(birth.centre).centre;
        scene.begin_passing_group(to, birth.entering(&[(Move::Vanish, arrival)]));
        scene.rect(Paint::Shade, Rect { centre: Point::default(), ..from }, 8.0);
        scene.begin_passing_group(Point::default(), birth.entering(&[(Move::Vanish, EXIT)]));
        scene.rect(Paint::Thick, from, 8.0);
        scene.begin_passing_group(
            to,
            birth.entering(&[(Move::slide(from.centre, to), flight), (Move::Vanish, arrival)]),
        );
        self.draw_entry(scene, self.actor(column), counter, true);
        arrival
    }

    fn bring_coordinator(&self, scene: &mut Scene, birth: &Birth, cell: Rect) {
        let name = self.frame.lineage.versions[birth.version].dot.actor.node.to_string();
        let moves = vec![
            birth.at(Move::Appear, Beat::new(APPROACH.start_ms, 100.0)),
            birth.at(Move::SlideFrom(Point::new(-40.0, 6.0)), APPROACH),
            birth.at(Move::Vanish, EXIT),
        ];
        scene.begin_passing_group(cell.centre, moves);
        let area = coordinator_area(&name);
        scene.rect(Paint::Card, area, area.height / 2.0);
        scene.text(Text::word(area.centre, name));
    }
}

/// Returns the disc of the coordinator, measured from the centre of the cell that it stamps.
fn coordinator_area(name: &str) -> Rect {
    Rect::new(
        Point::new(0.0, CLOCK_HEIGHT / 2.0 + 14.0),
        (TextStyle::Bold.width(name) + 12.0).max(32.0),
        32.0,
    )
}

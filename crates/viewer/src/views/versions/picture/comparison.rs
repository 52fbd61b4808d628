//! What stands between two concurrent versions: the comparison of their clocks, its verdict, and a partition.

use std::cmp::Ordering;

use ringside_lab::format::list;
use ringside_lab::settings::Order;
use ringside_language::text;

use super::layout::{CARD_HEIGHT, CLOCK_HEIGHT, Cards};
use super::{Piece, holders};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Beat, Move, Paint, Rect, Scene, Text, TextStyle};
use crate::state::motion::{COLUMNS, FADE_MS};
use crate::views::versions::value_name;

const VERDICT: Beat = Beat::new(COLUMNS.end_ms(), 300.0);

/// Two cards, one above the other.
struct Pair {
    versions: [usize; 2],
    centres: [Point; 2],
    /// The middle of the room between them.
    middle: Point,
    name: String,
}

impl Cards<'_> {
    fn pairs(&self, is_narrow: bool) -> Vec<Pair> {
        let pair = |versions: &[usize]| {
            let centres = [self.centre(versions[0])?, self.centre(versions[1])?];
            // In a narrow picture, the nodes that hold a version stand just above its card.
            let middle =
                centres[0].towards(centres[1], 0.5).moved(0.0, if is_narrow { -14.0 } else { 0.0 });
            let name = format!("between {}", crate::format::joined(&self.frame.dots(versions)));
            Some(Pair { versions: [versions[0], versions[1]], centres, middle, name })
        };
        self.generations[self.generations.len() - 1].windows(2).filter_map(pair).collect()
    }

    /// Draws a line between two versions that no side of the partition holds both.
    pub(super) fn draw_partitions(&self, scene: &mut Scene) {
        for pair in self.pairs(self.room.is_narrow()) {
            let holders = pair.versions.map(|version| holders(&self.frame.lineage, version));
            let mut sides = self.frame.sides.iter();
            let is_apart = sides.len() > 1
                && holders.iter().all(|nodes| !nodes.is_empty())
                && !sides.any(|side| {
                    holders.iter().all(|nodes| nodes.iter().any(|node| side.contains(node)))
                });
            if is_apart {
                scene.begin_group(format!("{}: partition", pair.name), pair.middle, false);
                let reach = self.width() / 2.0 + 8.0;
                let right = (scene.size.width - pair.middle.x).min(reach + 110.0);
                scene.line(Paint::Broken, Point::new(-reach, 0.0), Point::new(right, 0.0));
                scene.try_text(
                    Text::note(Point::new(reach + 8.0, -12.0), text!("partition"))
                        .aligned(Align::Start)
                        .bad_if(true),
                );
                scene.describe(text!("The partition separates the nodes that hold them."));
            }
        }
    }

    /// Compares the newest versions. If that is a motion, it begins at `start_ms`.
    pub(super) fn draw_comparisons(&self, scene: &mut Scene, start_ms: Option<f64>) {
        let frame = self.frame;
        let earlier = frame.earlier.as_deref();
        let known = earlier.map_or_default(|earlier| earlier.dots(&earlier.newest));
        for pair in self.pairs(self.room.is_narrow()) {
            let is_known = frame.dots(&pair.versions).iter().all(|dot| known.contains(dot));
            self.draw_comparison(scene, &pair, start_ms.filter(|_| !is_known));
        }
        self.draw_outer_verdict(scene, start_ms);
        let Some(start_ms) = start_ms else { return };
        let struck = earlier.map_or_default(|earlier| earlier.dots(&earlier.losers));
        for loser in frame
            .losers
            .iter()
            .filter(|loser| !struck.contains(&frame.lineage.versions[**loser].dot))
        {
            let beat = VERDICT.delayed(start_ms);
            let moves =
                [(Move::Appear, beat), (Move::Trace([0.0, self.width() + self.height()]), beat)];
            self.add_moves(scene, *loser, Piece::Strike, &moves);
        }
    }

    /// Joins the first and the last of three siblings by a bracket, and says that they are concurrent too.
    fn draw_outer_verdict(&self, scene: &mut Scene, start_ms: Option<f64>) {
        let lineage = &self.frame.lineage;
        let [first, _, last] = self.generations[self.generations.len() - 1][..] else { return };
        let (Some(top), Some(bottom)) = (self.centre(first), self.centre(last)) else { return };
        let is_ordered = lineage.descends(first, last) || lineage.descends(last, first);
        if is_ordered && !lineage.is_false_conflict(first, last) {
            return;
        }
        let names = list(&[first, last].map(|version| value_name(lineage, version)));
        scene.describe(&format!("{names}: {}.", text!("concurrent")));
        let origin = top.towards(bottom, 0.5).moved(self.width() / 2.0, 0.0);
        scene.begin_group("outer verdict".to_owned(), origin, false);
        if let Some(start_ms) = start_ms {
            scene.add_move(Move::Appear, VERDICT.delayed(start_ms));
        }
        let verdict = Text::word(Point::new(22.0, 0.0), text!("concurrent")).aligned(Align::Start);
        if scene.try_text(verdict.bad_if(true)) {
            let reach = origin.y - top.y;
            scene.path(Paint::Bad, format!("M4 {:.1}h10V{reach:.1}h-10", -reach));
        }
    }

    fn draw_comparison(&self, scene: &mut Scene, pair: &Pair, start_ms: Option<f64>) {
        let lineage = &self.frame.lineage;
        let [upper, lower] = pair.versions;
        let [one, other] = pair.versions.map(|version| &lineage.versions[version]);
        let is_concurrent = !lineage.descends(upper, lower) && !lineage.descends(lower, upper);
        // The counters of a clock with a gap cannot be compared.
        let has_gap = one.has_gap() || other.has_gap();
        if lineage.order == Order::LastWriteWins {
            let order = if lineage.is_register {
                one.rank.cmp(&other.rank)
            } else {
                one.wall_time.cmp(&other.wall_time)
            };
            let words = match order {
                Ordering::Equal => text!("equal").to_owned(),
                Ordering::Greater => format!("↑ {}", text!("larger")),
                Ordering::Less => format!("↓ {}", text!("larger")),
            };
            return self.compare_whole_clocks(scene, pair, &words, start_ms);
        } else if !has_gap {
            self.draw_signs(scene, pair, start_ms);
        } else if is_concurrent {
            self.compare_whole_clocks(scene, pair, text!("neither saw the other"), start_ms);
        }
        let is_false_conflict = lineage.is_false_conflict(upper, lower);
        if !is_concurrent && !is_false_conflict {
            return;
        }
        let (at, align) = match (self.is_upright, has_gap) {
            (_, true) => (Point::default(), Align::Middle),
            (true, _) => (Point::new(0.0, 14.0), Align::Middle),
            _ => {
                (Point::new(self.clock_centre().x - self.clock_width / 2.0 - 8.0, 0.0), Align::End)
            }
        };
        scene.begin_group(format!("{}: verdict", pair.name), pair.middle.moved(at.x, at.y), false);
        pair.versions.iter().for_each(|version| scene.name_group(self.name(*version)));
        if let Some(start_ms) = start_ms {
            scene.add_move(Move::Appear, VERDICT.delayed(start_ms));
            scene.add_move(Move::ScaleFrom(1.5), VERDICT.delayed(start_ms));
        }
        let verdict = |y, words| Text::word(Point::new(0.0, y), words).aligned(align).bad_if(true);
        if is_false_conflict {
            scene.describe(text!("The clocks are concurrent, but that is a false conflict."));
            scene.try_text_over_lines(verdict(-9.0, text!("concurrent")));
            return scene.try_text_over_lines(verdict(9.0, text!("a false conflict")).strong());
        }
        if has_gap || !(one.covers_as_plain_vector(other) || other.covers_as_plain_vector(one)) {
            // Between three cards, the holders of the lower one may be in the way.
            let mut places = [0.0, -14.0].into_iter().map(|y| verdict(y, text!("concurrent")));
            let free = places.find(|text| scene.is_free(text.area()));
            return scene
                .try_text_over_lines(free.unwrap_or_else(|| verdict(0.0, text!("concurrent"))));
        }
        // A plain version vector can order concurrent writes, and the label must not contradict the signs beside it.
        scene.describe(text!("The writes are concurrent, but their clocks are ordered."));
        if scene.try_text(verdict(-10.0, text!("concurrent writes"))) {
            scene.try_text(
                Text::note(Point::new(0.0, 10.0), text!("but ordered clocks")).aligned(align),
            );
        }
    }

    /// Frames two clocks that have no columns to compare, and says what they show. Only a motion has this.
    fn compare_whole_clocks(
        &self,
        scene: &mut Scene,
        pair: &Pair,
        words: &str,
        start_ms: Option<f64>,
    ) {
        let Some(start_ms) = start_ms else { return };
        begin_highlight(scene, COLUMNS.delayed(start_ms));
        for centre in pair.centres {
            let clock = Rect::new(self.clock_centre(), self.clock_width, CLOCK_HEIGHT + 4.0);
            scene.rect(Paint::Bad, clock.moved(centre), 9.0);
        }
        let mut text = Text::word(pair.middle, words);
        text.at.x = text.at.x.min(scene.size.width - text.area().width / 2.0 - 1.0);
        scene.try_text_over_lines(text);
    }

    /// Draws a sign for each entry of two clocks.
    fn draw_signs(&self, scene: &mut Scene, pair: &Pair, start_ms: Option<f64>) {
        let lineage = &self.frame.lineage;
        let reach = pair.middle.y - pair.centres[0].y - CARD_HEIGHT / 2.0 - 6.0;
        let mut comparisons = Vec::new();
        for (column, entry) in self.entry_indices.iter().enumerate() {
            let [one, other] =
                pair.versions.map(|version| lineage.versions[version].clock_entries[*entry].upto);
            let sign = match one.cmp(&other) {
                Ordering::Less => "<",
                Ordering::Equal => "=",
                Ordering::Greater => ">",
            };
            let actor = &lineage.actors[*entry];
            let centre = pair
                .middle
                .moved(self.entry_centre(column).x, if self.is_upright { -14.0 } else { 0.0 });
            let label = format!("{one} {sign} {other}");
            let shown = if self.is_upright { label.replace(' ', "") } else { label.clone() };
            let has_room = TextStyle::Bold.width(&shown) < self.entry_width() - 4.0;
            scene.begin_group(format!("{}: sign {actor}", pair.name), centre, false);
            pair.versions.iter().for_each(|version| scene.name_group(self.name(*version)));
            scene.try_text_over_lines(Text::word(
                Point::default(),
                if has_room { &shown } else { sign },
            ));
            for side in [-1.0, 1.0].into_iter().filter(|_| !self.is_upright && reach > 24.0) {
                scene.line(
                    Paint::Rule,
                    Point::new(0.0, side * 16.0),
                    Point::new(0.0, side * reach),
                );
            }
            comparisons.push(format!("{actor} {label}"));
            if let Some(start_ms) = start_ms {
                let beat = COLUMNS.delayed(start_ms).part(column, self.entry_indices.len());
                scene.add_move(Move::Appear, Beat::new(beat.start_ms + FADE_MS, FADE_MS));
                begin_highlight(scene, beat);
                // One frame around both cells would cross the name of the lower card.
                for centre in pair.centres {
                    scene.rect(
                        Paint::Bad,
                        self.cell(pair.versions[0], column).moved(centre).grown(3.0),
                        10.0,
                    );
                }
            }
        }
        let names = list(&pair.versions.map(|version| value_name(lineage, version)));
        scene.describe(&format!("{names}: {}.", comparisons.join(", ")));
    }
}

/// Begins a group that is seen only during a beat.
fn begin_highlight(scene: &mut Scene, beat: Beat) {
    let moves = vec![
        (Move::Appear, Beat::new(beat.start_ms, FADE_MS)),
        (Move::Vanish, Beat::new(beat.end_ms() - FADE_MS, FADE_MS)),
    ];
    scene.begin_passing_group(Point::default(), moves);
}

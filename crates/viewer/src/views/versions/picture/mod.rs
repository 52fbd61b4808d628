//! The picture of the Versions view: a card with a vector clock for each version, from the ancestors to the current
//! versions.
//!
//! A `Lineage` holds all known versions of the key, and the code refers to a version by its `usize` index in the
//! lineage. A clock has one *entry* for each *actor*, which is a node that assigns counters to writes.
//!
//! The cards are grouped into *generations*, each of which replaces the one before. The picture always has the
//! *newest* versions: the *current* versions, which the store still has, and the *lost* versions. A version is lost if
//! the store dropped it although no later writer had seen it.
//!
//! `ValueMarks` gives each value a colour and a shape. Methods named `try_*` draw only if there is room.

mod layout;
pub(crate) mod states;

use std::cmp::Ordering;

use ringside_lab::format::list;
use ringside_lab::settings::Order;
use ringside_lab::versions::{Lineage, LineageVersion, WriteOutcome};
use ringside_language::text;

use crate::drawing::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::drawing::{Point, svg_point};
use crate::format;
use crate::views::versions::{VersionsFrame, value_name};
use layout::{BUTTON_WIDTH, CARD_HEIGHT, CLOCK_HEIGHT, Cards};

pub(crate) fn draw(frame: &VersionsFrame, marks: &ValueMarks, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    if frame.newest.is_empty() {
        scene.rect(Paint::Absent, Rect::new(size.centre(), 240.0, CARD_HEIGHT), 14.0);
        scene.text(Text::word(size.centre(), text!("nothing")));
        scene.describe(text!("No replica has a version of the key."));
        return scene;
    }
    let cards = Cards::new(frame, size);
    cards.draw_edges(&mut scene);
    for (version, centre) in &cards.positions {
        cards.draw_card(&mut scene, marks, *version, *centre);
    }
    scene.begin_group("notes".to_owned(), Point::default(), false);
    cards.draw_hidden_counts(&mut scene);
    // The comparison is hidden while a lesson asks a question.
    if frame.compares_clocks {
        for pair in cards.generations[cards.generations.len() - 1].windows(2) {
            cards.draw_comparison(&mut scene, pair[0], pair[1]);
        }
    }
    scene.merge_button = cards.button.map(|centre| Rect::new(centre, BUTTON_WIDTH, CARD_HEIGHT));
    scene
}

impl Cards<'_> {
    /// Draws a curve from each version to its children. A curve is dashed if it skips versions that are not drawn, or
    /// leads from a newest version to the merge button.
    fn draw_edges(&self, scene: &mut Scene) {
        let half_width = self.width() / 2.0;
        let is_narrow = scene.size.is_narrow();
        let curve = |from: Point, to: Point, target_half_width: f64| {
            let is_stacked = is_narrow || from.x >= to.x;
            let start = from.moved(if is_stacked { -half_width } else { half_width }, 0.0);
            let end = to.moved(-target_half_width, 0.0);
            // An edge that passes a column changes its height before that column.
            let level = if is_stacked { end } else { Point::new(start.x + self.gap, end.y) };
            let control_x =
                if is_stacked { start.x - 50.0 } else { f64::midpoint(start.x, level.x) };
            format!(
                "M{}C{control_x:.1} {:.1} {control_x:.1} {:.1} {}H{:.1}",
                svg_point(start),
                start.y,
                end.y,
                svg_point(level),
                end.x
            )
        };
        for (older, from) in &self.positions {
            for (newer, to) in self.children(*older) {
                let is_direct = self.frame.lineage.edges.contains(&(*older, *newer));
                let paint = if is_direct { Paint::Line } else { Paint::Dashed };
                scene.path(paint, curve(*from, *to, half_width));
            }
        }
        if let Some(button) = self.button {
            let centres = self.frame.newest.iter().filter_map(|version| self.centre(*version));
            for from in centres.filter(|from| is_narrow || from.x < button.x) {
                scene.path(Paint::Dashed, curve(from, button, BUTTON_WIDTH / 2.0));
            }
        }
    }

    fn draw_card(
        &self,
        scene: &mut Scene,
        marks: &ValueMarks,
        version_index: usize,
        centre: Point,
    ) {
        let VersionsFrame { lineage, lost, .. } = self.frame;
        let version = &lineage.versions[version_index];
        let is_newest = self.frame.newest.contains(&version_index);
        let is_lost = lost.contains(&version_index);
        scene.begin_group(format!("{} {}", version.dot, lineage.key), centre, !is_newest);
        let origin = Point::default();
        let paint = if is_newest && !is_lost { Paint::Card } else { Paint::Plain };
        scene.rect(paint, Rect::new(origin, self.width(), self.height()), 14.0);
        let name = value_name(lineage, version_index);
        let coordinator = self.draw_value(scene, marks, version);
        let clock_description = if lineage.order == Order::LastWriteWins {
            self.draw_timestamp(scene, version_index)
        } else {
            self.draw_clock(scene, version_index)
        };
        // Strike out a lost version.
        if is_lost {
            let corner = Point::new(self.width() / 2.0 - 8.0, 8.0 - self.height() / 2.0);
            scene.line(Paint::Bad, Point::new(-corner.x, -corner.y), corner);
        }
        // Add a label that says which nodes hold the version. The label goes below the card if the card is in the lower
        // half of a wide picture, and otherwise above the card.
        let holders = holders(lineage, version_index);
        let is_in_lower_half = !scene.size.is_narrow() && centre.y > scene.size.height / 2.0 + 1.0;
        let y = if is_in_lower_half { 1.0 } else { -1.0 } * (self.height() / 2.0 + 15.0);
        let location = match holders.len() {
            0 if is_lost => text!("lost").to_owned(),
            0 => String::new(),
            _ => text!("on {nodes}", nodes = format::first_few(&holders, 4)),
        };
        let left = Point::new(6.0 - self.width() / 2.0, y);
        scene.try_text(Text::note(left, &location).aligned(Align::Start).bad_if(is_lost));
        let notes = self.frame.notes(version_index).join(", ");
        if !notes.is_empty() {
            // The notes stand opposite the location, or else on a line of their own.
            let has_failed = version.outcome == WriteOutcome::Failed;
            let note = |y| {
                Text::note(Point::new(-left.x, y), &notes)
                    .strong()
                    .aligned(Align::End)
                    .bad_if(has_failed)
            };
            // The count of hidden siblings needs the first two of these places.
            let skipped = if self.frame.hidden_newest_count > 0 { 2 } else { 0 };
            _ = [y, y + 18.0 * y.signum(), -y]
                .into_iter()
                .skip(skipped)
                .any(|y| scene.try_text(note(y)));
        }
        let state = match is_newest {
            // The location already says "lost".
            _ if is_lost && holders.is_empty() => "",
            _ if is_lost => text!("will be lost"),
            true if lineage.current.len() > 1 => text!("sibling"),
            true => text!("current"),
            false => text!("replaced"),
        };
        let facts = [state, &clock_description, &coordinator, &location, &notes]
            .into_iter()
            .filter(|fact| !fact.is_empty());
        scene.describe(&format!("{name}: {}.", facts.collect::<Vec<_>>().join("; ")));
    }

    /// Draws a version's value, on two lines if it needs them, and its coordinator. Returns the words for the coordinator.
    fn draw_value(
        &self,
        scene: &mut Scene,
        marks: &ValueMarks,
        version: &LineageVersion,
    ) -> String {
        let centre = self.value_centre();
        let room = self.value_width - 16.0;
        let value = version.value.as_deref();
        let name = value.unwrap_or(text!("deleted"));
        let style = if TextStyle::Word.width(name) <= room {
            TextStyle::Word
        } else {
            TextStyle::StrongNote
        };
        let (first, second) = style.split_to_fit(name, room);
        let line =
            |words: &str, y: f64| Text::new(style, centre.moved(0.0, y), style.fit(words, room));
        let mut heading = centre.moved(0.0, -13.0);
        if second.is_empty() {
            scene.text(line(first, 18.0));
        } else {
            heading.y -= 7.0;
            scene.text(line(first, 4.0));
            scene.text(line(second, 21.0));
        }
        let coordinator = text!("via {node}", node = version.dot.actor.node);
        let label = TextStyle::Note.fit(&coordinator, room - 30.0);
        scene.value(
            marks,
            value,
            heading.moved(-TextStyle::Note.width(&label) / 2.0 - 3.0, 0.0),
            24.0,
        );
        scene.text(Text::note(heading.moved(15.0, 0.0), label));
        coordinator
    }

    /// Draws the entries of a version's clock, and returns their description for screen readers. If the version is a
    /// sibling, the entry of the actor that wrote it is highlighted.
    fn draw_clock(&self, scene: &mut Scene, version_index: usize) -> String {
        let lineage = &self.frame.lineage;
        let version = &lineage.versions[version_index];
        let is_sibling = lineage.current.len() > 1 && lineage.current.contains(&version_index);
        if let Some([write, seen]) = lines_of_gap(version) {
            let centre = self.clock_centre();
            let room = self.clock_width - 6.0;
            scene.rect(Paint::Shade, Rect::new(centre, room, CLOCK_HEIGHT), 8.0);
            scene.text(Text::word(centre.moved(0.0, -11.0), TextStyle::Word.fit(write, room)));
            scene.text(Text::note(centre.moved(0.0, 11.0), TextStyle::Note.fit(seen, room)));
            return text!("vector clock {entries}", entries = version.clock);
        }
        let mut descriptions = Vec::new();
        for (column, entry) in self.entry_indices.iter().enumerate() {
            let actor = &lineage.actors[*entry];
            let is_highlighted =
                is_sibling && self.frame.compares_clocks && *actor == version.dot.actor.to_string();
            let centre = self.entry_centre(column);
            let paint = if is_highlighted { Paint::Ink } else { Paint::Shade };
            scene.rect(paint, Rect::new(centre, self.entry_width() - 6.0, CLOCK_HEIGHT), 8.0);
            scene.text(
                Text::note(
                    centre.moved(0.0, -14.0),
                    TextStyle::Note.fit(actor, self.entry_width()),
                )
                .inverse_if(is_highlighted),
            );
            let counter = version.clock_entries[*entry].upto.to_string();
            // Use the largest text style in which the counter fits.
            let styles = [TextStyle::Big, TextStyle::Word];
            let fitting_style =
                styles.into_iter().find(|style| style.width(&counter) < self.entry_width() - 6.0);
            let style = fitting_style.unwrap_or(TextStyle::StrongNote);
            let fitted = style.fit(&counter, self.entry_width() - 2.0);
            scene
                .text(Text::new(style, centre.moved(0.0, 10.0), fitted).inverse_if(is_highlighted));
            descriptions.push(format!("{actor} {counter}"));
        }
        text!("vector clock {entries}", entries = descriptions.join(", "))
    }

    /// Draws the timestamp or the rank of a version, and returns its description for screen readers.
    fn draw_timestamp(&self, scene: &mut Scene, version_index: usize) -> String {
        let version = &self.frame.lineage.versions[version_index];
        let (name, stamp) = if self.frame.lineage.is_register {
            (text!("rank"), version.rank.map(|rank| rank.to_string()))
        } else {
            (text!("timestamp"), version.wall_time.map(format::timestamp))
        };
        let stamp = stamp.unwrap_or_else(|| "?".to_owned());
        let centre = self.clock_centre();
        scene.rect(Paint::Shade, Rect::new(centre, self.clock_width, CLOCK_HEIGHT), 8.0);
        scene.text(Text::note(centre.moved(0.0, -14.0), name));
        scene.text(Text::big(centre.moved(0.0, 10.0), &stamp));
        format!("{name} {stamp}")
    }

    /// Draws labels for the versions that did not fit into the picture: "+2 more" for newest versions, and "3 earlier"
    /// for their ancestors.
    fn draw_hidden_counts(&self, scene: &mut Scene) {
        let VersionsFrame { lineage, hidden_newest_count, .. } = self.frame;
        if let Some((_, last)) = self.positions.last().filter(|_| *hidden_newest_count > 0) {
            let more = text!("+{more} more", more = hidden_newest_count);
            let side = if scene.size.is_narrow() { -1.0 } else { 1.0 };
            let beside = last.moved(self.width() / 2.0, side * (self.height() / 2.0 + 12.0));
            scene.describe(&format!("{more}."));
            scene.text(Text::word(beside, more).aligned(Align::End));
        }
        // `context` lists the writes that a version replaces. If it is `None`, only the version's ID (its dot) is
        // known, and the version is not counted.
        let known_count =
            lineage.versions.iter().filter(|version| version.context.is_some()).count();
        let earlier_count = (known_count + lineage.omitted_count)
            .saturating_sub(self.positions.len() + hidden_newest_count);
        if earlier_count > 0 {
            let label = if lineage.has_forgotten_writes() {
                text!("{earlier} or more earlier", earlier = earlier_count)
            } else {
                text!("{earlier} earlier", earlier = earlier_count)
            };
            scene.describe(&format!("{label}."));
            let first = self.positions[0].1;
            let above = first.moved(self.width() / 2.0, -self.height() / 2.0 - 15.0);
            let bottom_left = Point::new(4.0, scene.size.height - 10.0);
            if !scene.try_text(Text::note(above, &label).aligned(Align::End)) {
                scene.try_text(Text::note(bottom_left, label).aligned(Align::Start));
            }
        }
    }

    /// Compares the clocks of two siblings entry by entry, and draws the result between their cards.
    fn draw_comparison(&self, scene: &mut Scene, upper: usize, lower: usize) {
        let lineage = &self.frame.lineage;
        let (Some(top), Some(bottom)) = (self.centre(upper), self.centre(lower)) else { return };
        if lineage.order == Order::LastWriteWins {
            return;
        }
        // In a narrow picture, the nodes that hold a version are named just above its card.
        let middle =
            top.towards(bottom, 0.5).moved(0.0, if scene.size.is_narrow() { -10.0 } else { 0.0 });
        let [one, other] = [upper, lower].map(|version| &lineage.versions[version]);
        // The counters of a clock with a gap cannot be compared.
        let has_gap = one.has_gap() || other.has_gap();
        let (verdict_at, align) = match (self.is_upright, has_gap) {
            (_, true) => (middle, Align::Middle),
            (true, _) => (middle.moved(0.0, 14.0), Align::Middle),
            _ => (
                middle.moved(self.clock_centre().x - self.clock_width / 2.0 - 8.0, 0.0),
                Align::End,
            ),
        };
        if !has_gap {
            let comparisons = if self.is_upright {
                self.draw_signs(scene, [one, other], middle.moved(0.0, -14.0), 0.0)
            } else {
                self.draw_signs(
                    scene,
                    [one, other],
                    middle,
                    middle.y - top.y - CARD_HEIGHT / 2.0 - 6.0,
                )
            };
            let names = list(&[value_name(lineage, upper), value_name(lineage, lower)]);
            scene.describe(&format!("{names}: {comparisons}."));
        }
        if lineage.descends(upper, lower) || lineage.descends(lower, upper) {
            return;
        }
        let verdict =
            |y, words| Text::word(verdict_at.moved(0.0, y), words).aligned(align).bad_if(true);
        if has_gap || !(one.covers_as_plain_vector(other) || other.covers_as_plain_vector(one)) {
            scene.try_text(verdict(0.0, text!("concurrent")));
            return;
        }
        // A plain version vector can order concurrent writes, and the label must not contradict the signs beside it.
        scene.describe(text!("The writes are concurrent, but their clocks are ordered."));
        if scene.try_text(verdict(-10.0, text!("concurrent writes"))) {
            scene.try_text(
                Text::note(verdict_at.moved(0.0, 10.0), text!("but ordered clocks")).aligned(align),
            );
        }
    }

    /// Draws a sign for each entry of two clocks, with lines that `reach` towards the cards. Returns the comparison as text.
    fn draw_signs(
        &self,
        scene: &mut Scene,
        pair: [&LineageVersion; 2],
        middle: Point,
        reach: f64,
    ) -> String {
        let mut comparisons = Vec::new();
        for (column, entry) in self.entry_indices.iter().enumerate() {
            let [one, other] = pair.map(|version| version.clock_entries[*entry].upto);
            let sign = match one.cmp(&other) {
                Ordering::Less => "<",
                Ordering::Equal => "=",
                Ordering::Greater => ">",
            };
            let centre = middle.moved(self.entry_centre(column).x, 0.0);
            let label = format!("{one} {sign} {other}");
            let shown = if self.is_upright { label.replace(' ', "") } else { label.clone() };
            let has_room = TextStyle::Word.width(&shown) < self.entry_width() - 4.0;
            scene.try_text(Text::word(centre, if has_room { &shown } else { sign }));
            for side in [-1.0, 1.0].into_iter().filter(|_| reach > 24.0) {
                scene.line(
                    Paint::Rule,
                    centre.moved(0.0, side * 16.0),
                    centre.moved(0.0, side * reach),
                );
            }
            comparisons.push(format!("{} {label}", self.frame.lineage.actors[*entry]));
        }
        comparisons.join(", ")
    }
}

/// Breaks a clock with a gap after its write: `A:3,` and `saw A:1`. Returns `None` for any other clock.
fn lines_of_gap(version: &LineageVersion) -> Option<[&str; 2]> {
    let comma = version.clock.find(", ").filter(|_| version.has_gap())?;
    Some([&version.clock[..=comma], &version.clock[comma + 2..]])
}

/// Lists the nodes that hold a version, as a replica or as a hint, sorted by ID.
fn holders(lineage: &Lineage, version: usize) -> Vec<ringside_lab::NodeId> {
    let matching_holders = lineage.holders.iter().filter(|holder| {
        holder.versions.contains(&version)
            || holder.hints.iter().any(|hint| hint.versions.contains(&version))
    });
    let mut nodes: Vec<_> = matching_holders.map(|holder| holder.node).collect();
    ringside_sorted::sort_few(&mut nodes);
    nodes
}

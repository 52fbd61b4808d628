//! The picture of the Versions view: a card with a vector clock for each version, from the ancestors to the current
//! versions.
//!
//! A `Lineage` holds all known versions of the key, and the code refers to a version by its `usize` index in the
//! lineage. A clock has one *entry* for each *actor*, which is a node that assigns counters to writes.
//!
//! The cards are grouped into *generations*, each of which replaces the one before. The last generation has the
//! *newest* versions: the *current* versions, which the store still has, and the *lost* versions. A version is lost if
//! the store dropped it although no later writer had seen it.
//!
//! `ValueMarks` gives each value a colour and a shape. Methods named `try_*` draw only if there is room.

use ringside_lab::format::list;
use ringside_lab::settings::Order;
use ringside_lab::versions::{ClockEntry, Lineage, LineageVersion, WriteOutcome};
use ringside_language::text;

use super::Point;
use super::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use super::svg_point;
use super::values::ValueMarks;
use crate::features::versions::{VersionsFrame, value_name};
use crate::format;

const CARD_HEIGHT: f64 = 74.0;
/// The width of one entry of a clock.
const ENTRY_WIDTH: f64 = 58.0;
/// The width of each entry if one has a gap, and so says what its writer saw.
const WIDE_ENTRY_WIDTH: f64 = 88.0;
const TIMESTAMP_WIDTH: f64 = 150.0;
/// The maximum number of clock entries that are drawn.
const MAX_ENTRIES: usize = 4;
/// The minimum gap between two generations.
const GAP: f64 = 44.0;
const BUTTON_WIDTH: f64 = 210.0;
/// The maximum number of rows in a narrow picture. Each card takes one row, and so does the merge button.
const MAX_ROWS: usize = 4;

/// The versions that fit into the picture, with their positions.
struct Cards<'frame> {
    frame: &'frame VersionsFrame,
    /// The clock entries that are drawn, as indices into `Lineage::actors`.
    entry_indices: Vec<usize>,
    entry_width: f64,
    /// The width of the part of a card that shows the value.
    value_width: f64,
    /// The width of the part of a card that shows the clock.
    clock_width: f64,
    /// The index of each version in the lineage, and the centre of its card.
    positions: Vec<(usize, Point)>,
    /// The centre of the button that merges siblings, if it is shown.
    button: Option<Point>,
}

pub(super) fn draw(frame: &VersionsFrame, marks: &ValueMarks, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    if frame.newest().is_empty() {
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
        for pair in frame.newest().windows(2) {
            cards.draw_comparison(&mut scene, pair[0], pair[1]);
        }
    }
    scene.merge_button = cards.button.map(|centre| Rect::new(centre, BUTTON_WIDTH, CARD_HEIGHT));
    scene
}

impl<'frame> Cards<'frame> {
    fn new(frame: &'frame VersionsFrame, size: Size) -> Self {
        let lineage = &frame.lineage;
        let mut entries = frame
            .generations
            .iter()
            .flatten()
            .flat_map(|version| &lineage.versions[*version].clock_entries);
        let has_gap = entries.any(|entry| !entry.beyond.is_empty());
        let entry_width = if has_gap { WIDE_ENTRY_WIDTH } else { ENTRY_WIDTH };
        let entry_indices = choose_entries(frame, MAX_ENTRIES - usize::from(has_gap));
        let has_timestamps = lineage.order == Order::LastWriteWins;
        let clock_width = 10.0
            + if has_timestamps {
                TIMESTAMP_WIDTH
            } else {
                entry_width * entry_indices.len() as f64
            };
        let names = frame.generations.iter().flatten().map(|version| value_name(lineage, *version));
        let max_name_width = names.map(|name| TextStyle::Word.width(&name)).fold(0.0, f64::max);
        let value_width = (max_name_width + 24.0).clamp(100.0, 200.0);
        let mut cards = Self {
            frame,
            entry_indices,
            entry_width,
            value_width,
            clock_width,
            positions: Vec::new(),
            button: None,
        };
        if size.is_narrow() {
            cards.place_in_rows(size);
        } else {
            cards.place_in_columns(size);
        }
        cards
    }

    fn width(&self) -> f64 {
        self.value_width + self.clock_width
    }

    /// Places each generation in a column, oldest on the left. The oldest generations are left out if there is no room.
    fn place_in_columns(&mut self, size: Size) {
        // The button moves below the parent if it would otherwise push the parent out of the picture.
        let two_columns = 2.0 * (self.value_width.min(150.0) + self.clock_width + GAP);
        let has_one_parent =
            self.frame.generations.iter().nth_back(1).is_some_and(|parents| parents.len() == 1);
        let is_button_below = has_one_parent
            && (two_columns - GAP..two_columns + BUTTON_WIDTH).contains(&(size.width - 16.0));
        let is_button_beside = self.frame.can_merge && !is_button_below;
        let button_room = if is_button_beside { BUTTON_WIDTH + GAP } else { 0.0 };
        // Each column is counted with one gap after it. The last column needs none, so add one gap to the available
        // width.
        let room = size.width - 16.0 - button_room + GAP;
        let max_value_width =
            |column_count: usize| room / column_count as f64 - GAP - self.clock_width;
        let mut generations = &self.frame.generations[..];
        while generations.len() > 1
            && max_value_width(generations.len()) < self.value_width.min(150.0)
        {
            generations = &generations[1..];
        }
        self.value_width = self.value_width.min(max_value_width(generations.len()));
        let column_count = generations.len() as f64;
        let spare = (room - column_count * (self.width() + GAP)) / (column_count + 1.0);
        let gap = GAP + spare.min(50.0);
        let column_pitch = self.width() + gap;
        let whole_width =
            column_count * column_pitch + if is_button_beside { BUTTON_WIDTH } else { -gap };
        let left = (size.width - whole_width) / 2.0;
        let middle = size.height / 2.0;
        for (column, versions) in generations.iter().enumerate() {
            let x = left + column as f64 * column_pitch + self.width() / 2.0;
            let max_offset = if versions.len() == 2 { 115.0 } else { 180.0 };
            let max_offset = f64::min(max_offset, middle - 66.0);
            for (row, version) in versions.iter().enumerate() {
                // From -1 for the top card to 1 for the bottom card.
                let from_middle = 2.0 * row as f64 / (versions.len() - 1).max(1) as f64 - 1.0;
                let y =
                    if versions.len() == 1 { middle } else { middle + from_middle * max_offset };
                self.positions.push((*version, Point::new(x, y)));
            }
        }
        let button = if is_button_beside {
            Point::new(left + column_count * column_pitch + BUTTON_WIDTH / 2.0, middle)
        } else {
            Point::new(left + BUTTON_WIDTH / 2.0, middle + 130.0)
        };
        self.button = self.frame.can_merge.then_some(button);
    }

    /// Places each card in its own row, oldest at the top.
    fn place_in_rows(&mut self, size: Size) {
        self.value_width = self.value_width.min(size.width - 80.0 - self.clock_width);
        let versions: Vec<usize> = self.frame.generations.concat();
        // Siblings need room for their comparison, so older versions give way to them.
        let pitch = if self.frame.newest().len() > 1 { 125.0 } else { 100.0 };
        let max_rows = (((size.height - 105.0) / pitch) as usize + 1).min(MAX_ROWS);
        let max_cards =
            (max_rows - usize::from(self.frame.can_merge)).max(self.frame.newest().len());
        let versions = &versions[versions.len().saturating_sub(max_cards)..];
        let row_count = (versions.len() + usize::from(self.frame.can_merge)) as f64;
        let row_pitch = ((size.height - 105.0) / (row_count - 1.0).max(1.0)).min(150.0);
        let centre = |row: usize| {
            size.centre().moved(10.0, 12.0 + (row as f64 - (row_count - 1.0) / 2.0) * row_pitch)
        };
        self.positions =
            versions.iter().enumerate().map(|(row, version)| (*version, centre(row))).collect();
        self.button = self.frame.can_merge.then(|| centre(versions.len()));
    }

    fn centre(&self, version: usize) -> Option<Point> {
        self.positions.iter().find(|(other, _)| *other == version).map(|(_, centre)| *centre)
    }

    /// Returns the horizontal distance from the centre of a card to the centre of the clock entry in `column`.
    fn entry_offset(&self, column: usize) -> f64 {
        self.value_width - self.width() / 2.0 + (column as f64 + 0.5) * self.entry_width
    }

    /// Draws a curve from each version to the versions that replace it, and dashed curves from the newest versions to
    /// the merge button.
    fn draw_edges(&self, scene: &mut Scene) {
        let half_width = self.width() / 2.0;
        let is_narrow = scene.size.is_narrow();
        let curve = |from: Point, to: Point, target_half_width: f64| {
            let start = from.moved(if is_narrow { -half_width } else { half_width }, 0.0);
            let end = to.moved(-target_half_width, 0.0);
            let control_x = if is_narrow { start.x - 50.0 } else { f64::midpoint(start.x, end.x) };
            format!(
                "M{}C{control_x:.1} {:.1} {control_x:.1} {:.1} {}",
                svg_point(start),
                start.y,
                end.y,
                svg_point(end)
            )
        };
        let newest = self.frame.newest();
        for (older, newer) in &self.frame.lineage.edges {
            if let (Some(from), Some(to)) = (self.centre(*older), self.centre(*newer))
                && !newest.contains(older)
                && (is_narrow || from.x < to.x)
            {
                scene.path(Paint::Line, curve(from, to, half_width));
            }
        }
        if let Some(button) = self.button {
            let centres = newest.iter().filter_map(|version| self.centre(*version));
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
        let is_newest = self.frame.newest().contains(&version_index);
        let is_lost = lost.contains(&version_index);
        scene.begin_group(format!("{} {}", version.dot, lineage.key), centre, !is_newest);
        let origin = Point::default();
        let paint = if is_newest && !is_lost { Paint::Card } else { Paint::Plain };
        scene.rect(paint, Rect::new(origin, self.width(), CARD_HEIGHT), 14.0);
        let value_centre = origin.moved((self.value_width - self.width()) / 2.0, 0.0);
        let name = value_name(lineage, version_index);
        scene.value(marks, version.value.as_deref(), value_centre.moved(0.0, -13.0), 27.0);
        scene.text(Text::word(
            value_centre.moved(0.0, 18.0),
            TextStyle::Word.fit(&name, self.value_width - 20.0),
        ));
        let clock_description = if lineage.order == Order::LastWriteWins {
            self.draw_timestamp(scene, version_index)
        } else {
            self.draw_clock(scene, version_index)
        };
        // Strike out a lost version.
        if is_lost {
            let corner = Point::new(self.width() / 2.0 - 8.0, 8.0 - CARD_HEIGHT / 2.0);
            scene.line(Paint::Bad, Point::new(-corner.x, -corner.y), corner);
        }
        // Add a label that says which nodes hold the version. The label goes below the card if the card is in the lower
        // half of a wide picture, and otherwise above the card.
        let holders = holders(lineage, version_index);
        let is_in_lower_half = !scene.size.is_narrow() && centre.y > scene.size.height / 2.0 + 1.0;
        let y = if is_in_lower_half { 1.0 } else { -1.0 } * (CARD_HEIGHT / 2.0 + 15.0);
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
        let facts = [state, &clock_description, &location, &notes]
            .into_iter()
            .filter(|fact| !fact.is_empty());
        scene.describe(&format!("{name}: {}.", facts.collect::<Vec<_>>().join("; ")));
    }

    /// Draws the entries of a version's clock, and returns their description for screen readers. If the version is a
    /// sibling, the entry of the actor that wrote it is highlighted.
    fn draw_clock(&self, scene: &mut Scene, version_index: usize) -> String {
        let lineage = &self.frame.lineage;
        let version = &lineage.versions[version_index];
        let is_sibling = lineage.current.len() > 1 && lineage.current.contains(&version_index);
        let mut descriptions = Vec::new();
        for (column, entry) in self.entry_indices.iter().enumerate() {
            let actor = &lineage.actors[*entry];
            let is_highlighted =
                is_sibling && self.frame.compares_clocks && *actor == version.dot.actor.to_string();
            let centre = Point::new(self.entry_offset(column), 0.0);
            let paint = if is_highlighted { Paint::Ink } else { Paint::Shade };
            scene.rect(paint, Rect::new(centre, self.entry_width - 6.0, 54.0), 8.0);
            if let Some(lines) = version.clock_entries[*entry].describe_gap(&format!("{actor}:")) {
                for (line, (style, y)) in
                    lines.iter().zip([(TextStyle::Word, -11.0), (TextStyle::Note, 11.0)])
                {
                    let line = style.fit(line, self.entry_width - 6.0);
                    scene.text(
                        Text::new(style, centre.moved(0.0, y), line).inverse_if(is_highlighted),
                    );
                }
                descriptions.push(lines.join(" "));
                continue;
            }
            scene.text(Text::note(centre.moved(0.0, -14.0), actor).inverse_if(is_highlighted));
            let counter = version.clock_entries[*entry].to_string();
            // Use the largest text style in which the counter fits.
            let styles = [TextStyle::Big, TextStyle::Word];
            let fitting_style =
                styles.into_iter().find(|style| style.width(&counter) < self.entry_width - 6.0);
            let style = fitting_style.unwrap_or(TextStyle::StrongNote);
            let fitted = style.fit(&counter, self.entry_width - 2.0);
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
        let centre = Point::new(self.value_width - self.width() / 2.0 + TIMESTAMP_WIDTH / 2.0, 0.0);
        scene.rect(Paint::Shade, Rect::new(centre, TIMESTAMP_WIDTH, 54.0), 8.0);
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
            let beside = last.moved(self.width() / 2.0, side * (CARD_HEIGHT / 2.0 + 12.0));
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
            // If `complete_since` is set, the lineage does not reach back to the start of the run, so the count is a
            // lower bound.
            let label = if lineage.complete_since.is_some() {
                text!("{earlier} or more earlier", earlier = earlier_count)
            } else {
                text!("{earlier} earlier", earlier = earlier_count)
            };
            scene.describe(&format!("{label}."));
            let first = self.positions[0].1;
            let above = first.moved(self.width() / 2.0, -CARD_HEIGHT / 2.0 - 15.0);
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
        let mut comparisons = Vec::new();
        for (column, entry) in self.entry_indices.iter().enumerate() {
            let [one, other] =
                [upper, lower].map(|version| &lineage.versions[version].clock_entries[*entry]);
            let sign = comparison_sign(one, other);
            let label_centre = middle.moved(self.entry_offset(column), 0.0);
            let label = format!("{one} {sign} {other}");
            let has_room = TextStyle::Word.width(&label) < self.entry_width - 4.0;
            scene.try_text(Text::word(label_centre, if has_room { &label } else { sign }));
            for side in [-1.0, 1.0] {
                let line_end_offset = middle.y - top.y - CARD_HEIGHT / 2.0 - 6.0;
                if line_end_offset > 24.0 {
                    scene.line(
                        Paint::Rule,
                        label_centre.moved(0.0, side * 16.0),
                        label_centre.moved(0.0, side * line_end_offset),
                    );
                }
            }
            comparisons.push(format!("{} {label}", lineage.actors[*entry]));
        }
        let names = list(&[value_name(lineage, upper), value_name(lineage, lower)]);
        scene.describe(&format!("{names}: {}.", comparisons.join(", ")));
        if !lineage.descends(upper, lower) && !lineage.descends(lower, upper) {
            let left = middle.moved(self.entry_offset(0) - self.entry_width / 2.0 - 8.0, 0.0);
            draw_concurrency(scene, left, [upper, lower].map(|version| &lineage.versions[version]));
        }
    }
}

/// Says that two writes are concurrent, in a label that ends at `end`. A plain version vector can order the clocks of
/// such writes, and the label must not contradict the signs beside it.
fn draw_concurrency(scene: &mut Scene, end: Point, [one, other]: [&LineageVersion; 2]) {
    let has_sign = |wanted: &str| {
        let mut pairs = one.clock_entries.iter().zip(&other.clock_entries);
        pairs.any(|(one, other)| [wanted, "\u{2260}"].contains(&comparison_sign(one, other)))
    };
    if has_sign("<") && has_sign(">") {
        scene.try_text(Text::word(end, text!("concurrent")).aligned(Align::End).bad_if(true));
        return;
    }
    scene.describe(text!("The writes are concurrent, but their clocks are ordered."));
    let writes = Text::word(end.moved(0.0, -13.0), text!("concurrent writes"));
    if scene.try_text(writes.aligned(Align::End).bad_if(true)) {
        let clocks = Text::note(end.moved(0.0, 13.0), text!("but ordered clocks"));
        scene.try_text(clocks.aligned(Align::End));
    }
}

/// Chooses the clock entries to draw. If there are too many, prefers the entries of the actors that wrote the newest
/// versions, and then the entries that differ between versions.
fn choose_entries(frame: &VersionsFrame, max_entries: usize) -> Vec<usize> {
    let lineage = &frame.lineage;
    let drawn_versions =
        || frame.generations.iter().flatten().map(|version| &lineage.versions[*version]);
    let is_used = |entry: &usize| {
        drawn_versions().any(|version| version.clock_entries[*entry] != ClockEntry::default())
    };
    let mut entry_indices: Vec<usize> = (0..lineage.actors.len()).filter(is_used).collect();
    let priority = |entry: &usize| {
        let mut newest = frame.newest().iter().map(|version| &lineage.versions[*version]);
        let wrote_newest_version =
            newest.any(|version| version.dot.actor.to_string() == lineage.actors[*entry]);
        let differs = drawn_versions()
            .zip(drawn_versions().skip(1))
            .any(|(one, next)| one.clock_entries[*entry] != next.clock_entries[*entry]);
        (wrote_newest_version, differs)
    };
    while entry_indices.len() > max_entries {
        // Drop the entry with the lowest priority. `rev` makes that the last entry if several tie.
        let least_important = entry_indices.iter().copied().rev().min_by_key(priority);
        entry_indices.retain(|entry| Some(*entry) != least_important);
    }
    entry_indices
}

/// Compares two clock entries as sets of writes: `>` means that `one` includes all writes of `other` and more, and `≠`
/// means that neither includes the other.
fn comparison_sign(one: &ClockEntry, other: &ClockEntry) -> &'static str {
    // An entry includes all of its actor's writes up to the counter `upto`, and the single later writes in `beyond`.
    let covers = |superset: &ClockEntry, subset: &ClockEntry| {
        let has_counter =
            |counter: &u64| *counter <= superset.upto || superset.beyond.contains(counter);
        subset.upto <= superset.upto && subset.beyond.iter().all(has_counter)
    };
    match (covers(one, other), covers(other, one)) {
        (true, true) => "=",
        (true, false) => ">",
        (false, true) => "<",
        (false, false) => "\u{2260}",
    }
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

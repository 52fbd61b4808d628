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

mod birth;
mod comparison;
mod layout;
mod links;
pub(crate) mod states;

use ringside_lab::settings::Order;
use ringside_lab::story::Detail;
use ringside_lab::views::versions::{ClockEntry, Lineage, LineageVersion};
use ringside_lab::{NodeId, Person};
use ringside_language::text;

use crate::drawing::Point;
use crate::drawing::scene::{Align, Beat, Move, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::format;
use crate::state::motion::{Motion, Motions};
use crate::views::versions::{VersionsFrame, value_name};
use layout::{CARD_HEIGHT, CLOCK_HEIGHT, Cards};

/// The radius of the disc of a node that holds a version, or may get it.
const DISC_RADIUS: f64 = 11.5;

/// The groups of shapes that belong to a version.
#[derive(Clone, Copy, Debug)]
enum Piece {
    Edges,
    Card,
    /// One column of its clock. A timestamp, and a clock with a gap, have only the first.
    Cell(usize),
    Holders,
    Strike,
}

pub(crate) fn draw(
    frame: &VersionsFrame,
    motions: &Motions,
    marks: &ValueMarks,
    size: Size,
) -> Scene {
    if frame.newest.is_empty() {
        let mut scene = Scene::new(size);
        scene.rect(Paint::Absent, Rect::new(size.centre(), 240.0, CARD_HEIGHT), 14.0);
        scene.text(Text::word(size.centre(), text!("nothing")));
        scene.describe(text!("No replica has a version of the key."));
        return scene;
    }
    let cards = Cards::new(frame, size);
    let mut scene = Scene::new(cards.size);
    cards.draw_edges(&mut scene);
    cards.draw_reader(&mut scene);
    for (version, centre) in &cards.positions {
        cards.draw_card(&mut scene, marks, *version, *centre);
    }
    scene.begin_group("notes".to_owned(), Point::default(), false);
    cards.draw_hidden_counts(&mut scene);
    cards.draw_partitions(&mut scene);
    if frame.shows(Detail::VersionClocks) {
        // The comparison is hidden while a lesson asks a question.
        if frame.compares_clocks {
            cards.draw_comparisons(&mut scene, motions.start_of(&Motion::Comparison));
        }
        cards.add_births(&mut scene, motions, marks);
    }
    scene
}

impl Cards<'_> {
    fn key(&self, version: usize, piece: Piece) -> String {
        let lineage = &self.frame.lineage;
        let card = format!("{} {}", lineage.versions[version].dot, lineage.key);
        match piece {
            Piece::Card => card,
            Piece::Cell(column) if self.has_columns(version) => {
                format!("{card}: clock {}", lineage.actors[self.entry_indices[column]])
            }
            _ => format!("{card}: {piece:?}"),
        }
    }

    fn begin_piece(&self, scene: &mut Scene, version: usize, piece: Piece, centre: Point) {
        let is_faded = !self.frame.newest.contains(&version) && !matches!(piece, Piece::Edges);
        let origin = if let Piece::Cell(column) = piece {
            self.cell(version, column).moved(centre).centre
        } else {
            centre
        };
        scene.begin_group(self.key(version, piece), origin, is_faded);
        scene.name_group(self.name(version));
    }

    /// Returns the name by which a version is highlighted.
    fn name(&self, version: usize) -> String {
        self.frame.lineage.versions[version].dot.to_string()
    }

    /// Adds moves to a piece of a version, if the picture has it.
    fn add_moves(&self, scene: &mut Scene, version: usize, piece: Piece, moves: &[(Move, Beat)]) {
        let key = self.key(version, piece);
        if let Some(group) = scene.groups.iter_mut().find(|group| group.key == key) {
            group.moves.extend(moves);
        }
    }

    fn has_columns(&self, version: usize) -> bool {
        has_columns(self.frame, version)
    }

    fn actor(&self, column: usize) -> &str {
        &self.frame.lineage.actors[self.entry_indices[column]]
    }

    /// Returns the area of a [`Piece::Cell`], measured from the centre of its card.
    fn cell(&self, version: usize, column: usize) -> Rect {
        if self.has_columns(version) {
            Rect::new(self.entry_centre(column), self.entry_width() - 6.0, CLOCK_HEIGHT)
        } else {
            Rect::new(self.clock_centre(), self.clock_width - 6.0, CLOCK_HEIGHT)
        }
    }

    /// Lists the drawn versions from which an edge leads to a version.
    fn parents(&self, version: usize) -> Vec<(usize, Point)> {
        let is_parent = |(parent, _): &(usize, Point)| {
            self.children(*parent).any(|(child, _)| *child == version)
        };
        self.positions.iter().copied().filter(is_parent).collect()
    }

    fn draw_card(
        &self,
        scene: &mut Scene,
        marks: &ValueMarks,
        version_index: usize,
        centre: Point,
    ) {
        let VersionsFrame { lineage, losers, .. } = self.frame;
        let version = &lineage.versions[version_index];
        let is_newest = self.frame.newest.contains(&version_index);
        let is_loser = losers.contains(&version_index);
        let is_lost = is_loser && version.is_lost;
        self.begin_piece(scene, version_index, Piece::Card, centre);
        let origin = Point::default();
        let paint = if is_newest && !is_loser { Paint::Card } else { Paint::Plain };
        scene.rect(paint, Rect::new(origin, self.width(), self.height()), 14.0);
        let name = value_name(lineage, version_index);
        let dot = self.name(version_index);
        let area = Rect::new(origin, self.width(), self.height());
        scene.label_thing(dot.clone(), format!("{name} ({dot})"), area);
        let coordinator = self.draw_value(scene, marks, version, is_newest);
        let has_clock = self.frame.shows(Detail::VersionClocks);
        let clock_description =
            if has_clock { self.draw_clock(scene, version_index, centre) } else { String::new() };
        // The holders stand below the card if the card is in the lower half of a wide picture, and otherwise above it.
        let holders = holders(lineage, version_index);
        let is_in_lower_half = !self.room.is_narrow() && centre.y > scene.size.height / 2.0 + 1.0;
        let y = if is_in_lower_half { 1.0 } else { -1.0 } * (self.height() / 2.0 + 15.0);
        let location = match holders.len() {
            0 if is_lost => text!("lost").to_owned(),
            0 if is_loser => text!("replaced").to_owned(),
            0 => String::new(),
            _ => text!("on {nodes}", nodes = format::first_few(&holders, 4)),
        };
        let left = Point::new(6.0 - self.width() / 2.0, y);
        let label = Text::note(left, &location).aligned(Align::Start).bad_if(is_lost);
        if is_loser {
            self.begin_piece(scene, version_index, Piece::Strike, centre);
            let corner = Point::new(self.width() / 2.0 - 8.0, 8.0 - self.height() / 2.0);
            let paint = if is_lost { Paint::Bad } else { Paint::Line };
            scene.line(paint, Point::new(-corner.x, -corner.y), corner);
            if holders.is_empty() {
                scene.try_text(label.clone());
            }
        }
        self.begin_piece(scene, version_index, Piece::Holders, centre);
        if self.frame.shows(Detail::Holders)
            && !holders.is_empty()
            && !self.try_discs(scene, &holders, left)
        {
            scene.try_text(label);
        }
        let notes = self.draw_notes(scene, version_index, y);
        let state = match is_newest {
            // The location already says "lost" or "replaced".
            _ if is_loser && holders.is_empty() => "",
            _ if is_lost => text!("will be lost"),
            _ if is_loser => text!("will be replaced"),
            true if !self.frame.compares_clocks => "",
            true if lineage.current.len() > 1 => text!("sibling"),
            true => text!("current"),
            false => text!("replaced"),
        };
        let facts = [state, &clock_description, &coordinator, &location, &notes]
            .into_iter()
            .filter(|fact| !fact.is_empty());
        scene.describe(&format!("{name}: {}.", facts.collect::<Vec<_>>().join("; ")));
    }

    /// Writes a version's warnings, or else its reader, opposite the holders at the height `y`, or else on a line of their own.
    /// Returns them for screen readers.
    fn draw_notes(&self, scene: &mut Scene, version: usize, y: f64) -> String {
        let frame = self.frame;
        let warnings = frame.warnings(version);
        let reader = frame.describe_reader(version);
        let all = [&warnings[..], reader.as_slice()].concat().join(", ");
        let names_reader = warnings.is_empty() && self.reader_place().is_none();
        let drawn = if names_reader { all.clone() } else { warnings.join(", ") };
        let note = |y| {
            let text = Text::note(Point::new(self.width() / 2.0 - 6.0, y), &drawn);
            text.strong().aligned(Align::End).bad_if(!warnings.is_empty())
        };
        // The count of hidden siblings needs the first two places, and the comparison the last.
        let places = [y, y + 20.0 * y.signum(), -y];
        let is_compared = frame.newest.len() > 1 && frame.newest.contains(&version);
        let places = match frame.hidden_newest_count {
            0 if is_compared && warnings.is_empty() => &places[..2],
            0 => &places[..],
            _ => &places[2..],
        };
        _ = !drawn.is_empty() && places.iter().any(|y| scene.try_text(note(*y)));
        all
    }

    /// Draws a disc for each replica and each other holder, filled if it holds the version. Returns whether they fit.
    fn try_discs(&self, scene: &mut Scene, holders: &[NodeId], left: Point) -> bool {
        let nodes = self
            .frame
            .lineage
            .holders
            .iter()
            .filter(|holder| holder.rank.is_some() || holders.contains(&holder.node));
        let mut nodes: Vec<NodeId> = nodes.map(|holder| holder.node).collect();
        ringside_sorted::sort_few(&mut nodes);
        let pitch = 2.0 * DISC_RADIUS + 2.0;
        let row = Rect::from_left(left, nodes.len() as f64 * pitch, 2.0 * DISC_RADIUS);
        let room = self.width() - if self.frame.hidden_newest_count > 0 { 90.0 } else { 0.0 };
        let do_names_fit = nodes
            .iter()
            .all(|node| TextStyle::StrongNote.width(&node.to_string()) < 2.0 * DISC_RADIUS - 2.0);
        if !do_names_fit || row.width > room || !scene.is_free(row) {
            return false;
        }
        for (node, index) in nodes.iter().zip(0..) {
            let at = left.moved(DISC_RADIUS + f64::from(index) * pitch, 0.0);
            let does_hold = holders.contains(node);
            scene.circle(if does_hold { Paint::Ink } else { Paint::Plain }, at, DISC_RADIUS);
            scene.text(Text::note(at, node.to_string()).strong().inverse_if(does_hold));
        }
        true
    }

    /// Draws a version's value, on two lines if it needs them, and its coordinator. Returns the words for the coordinator.
    fn draw_value(
        &self,
        scene: &mut Scene,
        marks: &ValueMarks,
        version: &LineageVersion,
        names_writer: bool,
    ) -> String {
        let centre = self.value_centre();
        let room = self.value_width - 16.0;
        let value = version.value.as_deref();
        let name = value.unwrap_or(text!("deleted"));
        let fits_in_two_lines = TextStyle::Bold.wrap(name, room).len() <= 2;
        let style = match (self.have_large_values(), fits_in_two_lines) {
            (true, _) => TextStyle::Large,
            (false, true) => TextStyle::Bold,
            (false, false) => TextStyle::StrongNote,
        };
        let (first, second) =
            if style == TextStyle::Large { (name, "") } else { style.split_to_fit(name, room) };
        let line =
            |words: &str, y: f64| Text::new(style, centre.moved(0.0, y), style.fit(words, room));
        let mut heading = centre.moved(0.0, -13.0);
        if second.is_empty() {
            scene.text(line(first, 18.0));
        } else {
            heading.y -= 7.0;
            scene.text(line(first, 3.0));
            scene.text(line(second, 21.0));
        }
        let node = version.dot.actor.node;
        // A person who talks to the replicas themselves is their own coordinator.
        let own_coordinator = Person::of_node(node);
        let coordinator = own_coordinator.map_or_else(|| text!("via {node}"), Person::name);
        let label = version
            .writer
            .filter(|_| names_writer && own_coordinator.is_none())
            .and_then(|writer| Person::of(writer.client))
            .map(|person| format!("{} {coordinator}", person.name()))
            .filter(|label| TextStyle::Note.width(label) <= room - 26.0)
            .unwrap_or_else(|| TextStyle::Note.fit(&coordinator, room - 30.0));
        if self.frame.shows(Detail::Shapes) {
            let at = heading.moved(-TextStyle::Note.width(&label) / 2.0 - 3.0, 0.0);
            scene.value(marks, value, at, 24.0);
            heading.x += 15.0;
        }
        scene.text(Text::note(heading, label));
        coordinator
    }

    /// Draws a version's clock, and returns its description for screen readers. If the version is a sibling, the entry of
    /// the actor that wrote it is highlighted.
    fn draw_clock(&self, scene: &mut Scene, version_index: usize, centre: Point) -> String {
        let lineage = &self.frame.lineage;
        let version = &lineage.versions[version_index];
        if !self.has_columns(version_index) {
            self.begin_piece(scene, version_index, Piece::Cell(0), centre);
            return self.draw_stamp(scene, version, true);
        }
        let is_sibling = lineage.current.len() > 1 && lineage.current.contains(&version_index);
        let mut descriptions = Vec::new();
        for (column, entry) in self.entry_indices.iter().enumerate() {
            let actor = &lineage.actors[*entry];
            let is_highlighted =
                is_sibling && self.frame.compares_clocks && *actor == version.dot.actor.to_string();
            let counter = version.clock_entries[*entry].latest();
            let heading = column_heading(actor, &version.clock_entries[*entry]);
            self.begin_piece(scene, version_index, Piece::Cell(column), centre);
            if let Some(dropped) = lineage.dropped_counter(version_index, *entry) {
                self.draw_dropped_entry(scene, actor, dropped);
                descriptions.push(format!("{actor} {}", text!("dropped" in "clock entry")));
                continue;
            }
            self.draw_entry(scene, &heading, counter, is_highlighted);
            descriptions.push(format!("{actor} {counter}{}", &heading[actor.len()..]));
        }
        text!("vector clock {entries}", entries = descriptions.join(", "))
    }

    /// Draws a column that truncation has dropped from a clock: struck out.
    fn draw_dropped_entry(&self, scene: &mut Scene, actor: &str, counter: u64) {
        self.draw_entry(scene, actor, counter, false);
        let corner = Point::new(self.entry_width() / 2.0 - 7.0, 5.0 - CLOCK_HEIGHT / 2.0);
        scene.line(Paint::Bad, Point::new(-corner.x, -corner.y), corner);
    }

    /// Draws one column of a clock around the origin.
    fn draw_entry(&self, scene: &mut Scene, actor: &str, counter: u64, is_on_ink: bool) {
        let width = self.entry_width();
        let paint = if is_on_ink { Paint::Ink } else { Paint::Shade };
        scene.rect(paint, Rect::new(Point::default(), width - 6.0, CLOCK_HEIGHT), 8.0);
        scene.text(
            Text::note(Point::new(0.0, -14.0), TextStyle::Note.fit(actor, width))
                .inverse_if(is_on_ink),
        );
        let counter = counter.to_string();
        let is_bold = self.have_large_values() && TextStyle::Bold.width(&counter) < width - 6.0;
        let style = if is_bold { TextStyle::Bold } else { TextStyle::StrongNote };
        scene.text(
            Text::new(style, Point::new(0.0, 10.0), style.fit(&counter, width - 2.0))
                .inverse_if(is_on_ink),
        );
    }

    /// Draws a clock with a gap, a timestamp or a rank around the origin, and returns its description for screen readers.
    /// Until it `is_stamped`, it lacks what the coordinator adds.
    fn draw_stamp(&self, scene: &mut Scene, version: &LineageVersion, is_stamped: bool) -> String {
        let lineage = &self.frame.lineage;
        let room = self.clock_width - 6.0;
        scene.rect(Paint::Shade, Rect::new(Point::default(), room, CLOCK_HEIGHT), 8.0);
        if let Some([write, seen]) =
            lines_of_gap(version).filter(|_| lineage.order != Order::LastWriteWins)
        {
            if is_stamped {
                scene.text(Text::word(Point::new(0.0, -11.0), TextStyle::Bold.fit(write, room)));
            }
            scene.text(Text::note(Point::new(0.0, 11.0), TextStyle::Note.fit(seen, room)));
            return text!("vector clock {entries}", entries = version.clock);
        }
        let (name, stamp) = if lineage.is_register {
            (text!("rank"), version.rank.map(|rank| rank.to_string()))
        } else {
            (text!("timestamp"), version.wall_time.map(format::timestamp))
        };
        let stamp = stamp.unwrap_or_else(|| "?".to_owned());
        scene.text(Text::note(Point::new(0.0, -14.0), name));
        if is_stamped {
            scene.text(Text::word(Point::new(0.0, 10.0), &stamp));
        }
        format!("{name} {stamp}")
    }

    /// Draws labels for the versions that did not fit into the picture: "+2 more" for newest versions, and "3 earlier"
    /// for their ancestors.
    fn draw_hidden_counts(&self, scene: &mut Scene) {
        let VersionsFrame { lineage, hidden_newest_count, .. } = self.frame;
        if let Some((_, last)) = self.positions.last().filter(|_| *hidden_newest_count > 0) {
            let more = text!("+{more} more", more = hidden_newest_count);
            let side = if self.room.is_narrow() { -1.0 } else { 1.0 };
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
}

/// Whether a clock is drawn in columns. A clock with a gap is drawn in words, unless it is one of three siblings and its
/// own write is all that lies beyond the gap.
fn has_columns(frame: &VersionsFrame, version: usize) -> bool {
    let version = &frame.lineage.versions[version];
    let beyond_count: usize = version.clock_entries.iter().map(|entry| entry.beyond.len()).sum();
    let has_own_gap =
        version.clock_entries.iter().zip(&frame.lineage.actors).any(|(entry, actor)| {
            *actor == version.dot.actor.to_string()
                && entry.beyond.contains(&(version.dot.counter..=version.dot.counter))
        });
    frame.lineage.order != Order::LastWriteWins
        && (beyond_count == 0 || (frame.newest.len() > 2 && beyond_count == 1 && has_own_gap))
}

/// Names a column's actor. Above a gap, it adds the last counter that the writer had seen.
fn column_heading(actor: &str, entry: &ClockEntry) -> String {
    if entry.beyond.is_empty() {
        return actor.to_owned();
    }
    format!("{actor}, {}", text!("saw {counter}", counter = entry.upto))
}

/// Breaks a clock with a gap after its write: `A:3,` and `saw A:1`. Returns `None` for any other clock.
fn lines_of_gap(version: &LineageVersion) -> Option<[&str; 2]> {
    let comma = version.clock.find(", ").filter(|_| version.has_gap())?;
    Some([&version.clock[..=comma], &version.clock[comma + 2..]])
}

/// Lists the nodes that hold a version, as a replica or as a hint, sorted by ID.
fn holders(lineage: &Lineage, version: usize) -> Vec<NodeId> {
    let matching_holders = lineage.holders.iter().filter(|holder| {
        holder.versions.contains(&version)
            || holder.hints.iter().any(|hint| hint.versions.contains(&version))
    });
    let mut nodes: Vec<_> = matching_holders.map(|holder| holder.node).collect();
    ringside_sorted::sort_few(&mut nodes);
    nodes
}

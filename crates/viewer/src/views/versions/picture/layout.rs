//! Which versions fit into the picture, and where their cards stand.

use ringside_lab::settings::Order;
use ringside_lab::story::Detail;
use ringside_lab::views::versions::ClockEntry;

use crate::drawing::Point;
use crate::drawing::scene::{Size, TextStyle};
use crate::views::versions::{MAX_ENTRIES, MAX_SIDE_BY_SIDE, VersionsFrame, value_name};

/// The height of a card that has its clock beside its value.
pub(super) const CARD_HEIGHT: f64 = 74.0;
pub(super) const CLOCK_HEIGHT: f64 = 54.0;
/// The least height of a picture whose cards are upright from the start. They then keep their form as the history grows.
const TALL: f64 = 395.0;
const TIMESTAMP_WIDTH: f64 = 150.0;
const VERDICT_WIDTH: f64 = 130.0;
/// The minimum gap between two generations.
const GAP: f64 = 26.0;
/// The width to which a long value may be wrapped, to make room for another generation.
const WRAPPED_WIDTH: f64 = 148.0;
/// The maximum number of rows in a narrow picture. Each card takes one row.
const MAX_ROWS: usize = 4;
/// The number of words on the cards from which older generations are left out.
const MAX_WORDS: usize = 32;
/// The factors by which few cards grow to use the room.
const ZOOMS: [f64; 4] = [2.0, 1.7, 1.45, 1.2];
/// The width that stays free on the right for a reader, if there is room.
pub(super) const READER_WIDTH: f64 = 140.0;

/// The versions that fit into the picture, with their positions.
pub(super) struct Cards<'frame> {
    pub(super) frame: &'frame VersionsFrame,
    pub(super) generations: &'frame [Vec<usize>],
    /// The size that the picture was asked for.
    pub(super) room: Size,
    /// The size of the scene, which is smaller if the cards are enlarged.
    pub(super) size: Size,
    /// Whether each clock stands below its value, which leaves room for more generations.
    pub(super) is_upright: bool,
    /// The clock entries that are drawn, as indices into `Lineage::actors`.
    pub(super) entry_indices: Vec<usize>,
    /// The width of the part of a card that shows the value.
    pub(super) value_width: f64,
    /// The width of the part of a card that shows the clock.
    pub(super) clock_width: f64,
    /// The gap between two columns.
    pub(super) gap: f64,
    /// The index of each version in the lineage, and the centre of its card.
    pub(super) positions: Vec<(usize, Point)>,
}

impl<'frame> Cards<'frame> {
    /// Lays out the longest history that fits and has the versions that matter most, or else only those versions.
    pub(super) fn new(frame: &'frame VersionsFrame, size: Size) -> Self {
        if size.is_narrow() {
            let mut cards = Self::unplaced(frame, &frame.generations, size, false);
            cards.place_in_rows(size);
            return cards;
        }
        let endings = |all: &'frame [Vec<usize>], needed: Vec<usize>| {
            (0..all.len()).map(move |first| &all[first..]).take_while(move |ending| {
                let versions = ending.concat();
                needed.iter().all(|version| versions.contains(version))
            })
        };
        let mut cards = endings(&frame.history, frame.generations.concat())
            .chain(endings(&frame.generations, frame.newest.clone()))
            .chain([&frame.newest_generations[..], std::slice::from_ref(&frame.newest)])
            .flat_map(|generations| {
                [size.height >= TALL, size.height < TALL]
                    .map(|is_upright| Self::unplaced(frame, generations, size, is_upright))
            })
            .find(|cards| {
                (cards.generations.len() == 1 && !cards.is_upright) || cards.fit_in_columns(size)
            })
            .expect("the last candidate has one generation");
        let widening = (cards.large_value_width() - cards.value_width).min(cards.spare_width(size));
        cards.value_width += widening.max(0.0);
        let zoomed = ZOOMS.map(|zoom| Size {
            width: (size.width / zoom).floor(),
            height: (size.height / zoom).floor(),
        });
        cards.size = zoomed.into_iter().find(|size| cards.have_ample_room(*size)).unwrap_or(size);
        cards.place_in_columns(cards.size);
        cards
    }

    /// Returns the width in which all values have room in large letters, or zero if one is too long for that.
    fn large_value_width(&self) -> f64 {
        let names = self
            .generations
            .iter()
            .flatten()
            .map(|version| value_name(&self.frame.lineage, *version));
        let width = names.map(|name| TextStyle::Large.width(&name) + 16.0).fold(0.0, f64::max);
        // With a fraction, rounding could leave the longest value too little room.
        if width <= 260.0 { width.ceil() } else { 0.0 }
    }

    /// Whether the values have large letters. The counters are always smaller than the values.
    pub(super) fn have_large_values(&self) -> bool {
        (1.0..=self.value_width).contains(&self.large_value_width())
    }

    /// Whether the cards fit into a size with their notes, their comparison and a reader.
    fn have_ample_room(&self, size: Size) -> bool {
        let rows = self.generations.iter().map(Vec::len).max().unwrap_or_default();
        let spare_width = self.spare_width(size) * self.generations.len() as f64;
        let height = rows as f64 * (self.height() + 98.0) + if rows > 1 { -40.0 } else { 0.0 };
        spare_width >= READER_WIDTH && height <= size.height
    }

    fn unplaced(
        frame: &'frame VersionsFrame,
        generations: &'frame [Vec<usize>],
        room: Size,
        is_upright: bool,
    ) -> Self {
        let lineage = &frame.lineage;
        let entry_indices = choose_entries(frame, generations);
        let mut clock_width = entry_indices.len() as f64 * if is_upright { 46.0 } else { 58.0 };
        let mut value_width: f64 = 100.0;
        for index in generations.iter().flatten() {
            value_width =
                value_width.max(TextStyle::Bold.width(&value_name(lineage, *index)) + 24.0);
            let version = &lineage.versions[*index];
            if super::has_columns(frame, *index) {
                let headings = entry_indices
                    .iter()
                    .filter(|entry| !version.clock_entries[**entry].beyond.is_empty());
                for entry in headings {
                    let heading = super::column_heading(
                        &lineage.actors[*entry],
                        &version.clock_entries[*entry],
                    );
                    clock_width = clock_width
                        .max(entry_indices.len() as f64 * (TextStyle::Note.width(&heading) + 12.0));
                }
            } else if let Some([_, seen]) = super::lines_of_gap(version) {
                clock_width = clock_width.max((TextStyle::Note.width(seen) + 16.0).min(200.0));
            }
        }
        if lineage.order == Order::LastWriteWins {
            clock_width = TIMESTAMP_WIDTH;
        }
        if !frame.shows(Detail::VersionClocks) {
            clock_width = 0.0;
        }
        Self {
            frame,
            generations,
            room,
            size: room,
            is_upright,
            entry_indices,
            // An upright card must also be as wide as the list of nodes above it.
            value_width: value_width.min(200.0).max(if is_upright {
                clock_width.max(120.0) + 10.0
            } else {
                0.0
            }),
            clock_width,
            gap: GAP,
            positions: Vec::new(),
        }
    }

    pub(super) fn width(&self) -> f64 {
        self.value_width
            + if self.is_upright || self.clock_width == 0.0 { 0.0 } else { self.clock_width + 10.0 }
    }

    pub(super) fn height(&self) -> f64 {
        CARD_HEIGHT
            + if self.is_upright && self.clock_width > 0.0 { CLOCK_HEIGHT + 4.0 } else { 0.0 }
    }

    /// Returns the centre of a card's value, measured from the centre of the card.
    pub(super) fn value_centre(&self) -> Point {
        Point::new((self.value_width - self.width()) / 2.0, (CARD_HEIGHT - self.height()) / 2.0)
    }

    /// Returns the centre of a card's clock, measured from the centre of the card.
    pub(super) fn clock_centre(&self) -> Point {
        if self.is_upright {
            Point::new(0.0, (self.height() - CLOCK_HEIGHT) / 2.0 - 8.0)
        } else {
            Point::new((self.width() - self.clock_width) / 2.0 - 10.0, 0.0)
        }
    }

    pub(super) fn entry_width(&self) -> f64 {
        self.clock_width / self.entry_indices.len() as f64
    }

    /// Returns the centre of the clock entry in `column`, measured from the centre of the card.
    pub(super) fn entry_centre(&self, column: usize) -> Point {
        self.clock_centre()
            .moved((column as f64 + 0.5) * self.entry_width() - self.clock_width / 2.0, 0.0)
    }

    /// Returns the room that three siblings need on their right, for the verdict on the outer two.
    pub(super) fn verdict_width(&self) -> f64 {
        if self.frame.newest.len() > 2 { VERDICT_WIDTH } else { 0.0 }
    }

    /// Returns the width that each column could gain. It is negative if the cards must shrink.
    fn spare_width(&self, size: Size) -> f64 {
        // Each column is counted with one gap after it, which the last column does not need.
        let room = size.width - 16.0 - self.verdict_width() + GAP;
        room / self.generations.len() as f64 - GAP - self.width()
    }

    fn fit_in_columns(&self, size: Size) -> bool {
        let lineage = &self.frame.lineage;
        let word_count = |index: &usize| {
            let of_clock = if lineage.versions[*index].has_gap() { 3 } else { 1 };
            value_name(lineage, *index).split(' ').count() + of_clock
        };
        let least_width =
            WRAPPED_WIDTH.max(if self.is_upright { self.clock_width + 10.0 } else { 0.0 });
        let max_rows = if self.is_upright { 2 } else { MAX_SIDE_BY_SIDE };
        self.spare_width(size) >= (least_width - self.value_width).min(0.0)
            && self.generations.iter().all(|versions| versions.len() <= max_rows)
            && self.generations.iter().flatten().map(word_count).sum::<usize>() <= MAX_WORDS
    }

    /// Places each generation in a column, oldest on the left.
    fn place_in_columns(&mut self, size: Size) {
        let column_count = self.generations.len() as f64;
        let spare = self.spare_width(size);
        self.value_width += spare.min(0.0);
        let for_gaps = (spare * column_count - READER_WIDTH) / (column_count + 1.0);
        self.gap += for_gaps.max(spare.min(14.0)).clamp(0.0, 68.0);
        let column_pitch = self.width() + self.gap;
        let whole_width = column_count * column_pitch - self.gap;
        let spare_width = size.width - whole_width;
        let margins = spare_width - self.verdict_width();
        let left = (margins / 2.0).min(margins - READER_WIDTH).max(spare_width.min(16.0) / 2.0);
        let middle = size.height / 2.0;
        for (column, versions) in self.generations.iter().enumerate().rev() {
            let x = left + column as f64 * column_pitch + self.width() / 2.0;
            let max_offset = if versions.len() == 2 { 115.0 } else { 180.0 };
            let max_offset = f64::min(max_offset, middle - self.height() / 2.0 - 29.0);
            for (row, version) in versions.iter().enumerate().rev() {
                let y = match versions.len() - 1 {
                    // A version stays on its branch, so that the edge of another branch can pass it.
                    0 => self.mean_height_of_children(*version).unwrap_or(middle),
                    last => middle + (2.0 * row as f64 / last as f64 - 1.0) * max_offset,
                };
                self.positions.insert(0, (*version, Point::new(x, y)));
            }
        }
    }

    /// Lists the placed descendants of a version, except those that descend from it through another placed version.
    pub(super) fn children(&self, parent: usize) -> impl Iterator<Item = &(usize, Point)> {
        let lineage = &self.frame.lineage;
        let descendants =
            self.positions.iter().filter(move |(version, _)| lineage.descends(*version, parent));
        descendants.clone().filter(move |(version, _)| {
            !descendants.clone().any(|(between, _)| lineage.descends(*version, *between))
        })
    }

    fn mean_height_of_children(&self, parent: usize) -> Option<f64> {
        let heights: Vec<f64> = self.children(parent).map(|(_, centre)| centre.y).collect();
        (!heights.is_empty()).then(|| heights.iter().sum::<f64>() / heights.len() as f64)
    }

    /// Places each card in its own row, oldest at the top.
    fn place_in_rows(&mut self, size: Size) {
        self.value_width = self.value_width.min(size.width - 90.0 - self.clock_width);
        let mut versions: Vec<usize> = self.generations.concat();
        // Siblings need room for their comparison, so older versions give way to them.
        let pitch = if self.frame.newest.len() > 1 { 125.0 } else { 100.0 };
        let max_rows = (((size.height - 105.0) / pitch) as usize + 1).min(MAX_ROWS);
        while versions.len() > max_rows
            && let Some(oldest) =
                versions.iter().position(|version| !self.frame.newest.contains(version))
        {
            versions.remove(oldest);
        }
        let row_count = versions.len() as f64;
        let row_pitch = ((size.height - 105.0) / (row_count - 1.0).max(1.0)).min(150.0);
        let centre = |row: usize| {
            size.centre().moved(10.0, 12.0 + (row as f64 - (row_count - 1.0) / 2.0) * row_pitch)
        };
        self.positions =
            versions.iter().enumerate().map(|(row, version)| (*version, centre(row))).collect();
    }

    pub(super) fn centre(&self, version: usize) -> Option<Point> {
        self.positions.iter().find(|(other, _)| *other == version).map(|(_, centre)| *centre)
    }
}

/// Chooses the clock entries to draw. If there are too many, prefers the entries of the actors that wrote the newest
/// versions, and then the entries that differ between versions.
fn choose_entries(frame: &VersionsFrame, generations: &[Vec<usize>]) -> Vec<usize> {
    let lineage = &frame.lineage;
    let drawn_versions = || generations.iter().flatten().map(|version| &lineage.versions[*version]);
    let is_used = |entry: &usize| {
        drawn_versions().any(|version| version.clock_entries[*entry] != ClockEntry::default())
    };
    let mut entry_indices: Vec<usize> = (0..lineage.actors.len()).filter(is_used).collect();
    let priority = |entry: &usize| {
        let mut newest = frame.newest.iter().map(|version| &lineage.versions[*version]);
        let wrote_newest_version =
            newest.any(|version| version.dot.actor.to_string() == lineage.actors[*entry]);
        let differs = drawn_versions()
            .zip(drawn_versions().skip(1))
            .any(|(one, next)| one.clock_entries[*entry] != next.clock_entries[*entry]);
        (wrote_newest_version, differs)
    };
    while entry_indices.len() > MAX_ENTRIES {
        // Drop the entry with the lowest priority. `rev` makes that the last entry if several tie.
        let least_important = entry_indices.iter().copied().rev().min_by_key(priority);
        entry_indices.retain(|entry| Some(*entry) != least_important);
    }
    entry_indices
}

//! The counts of the marks, and the legend for what the picture has no room to name.

use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::ring::all_keys::Access;
use ringside_language::{count, text};

use super::marks::diamond;
use super::{AllKeysPicture, Band, word_count};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Paint, Rect, Scene, Text, TextStyle};
use crate::format;
use crate::views::cases::CaseMessage;
use crate::views::ring::picture::Circle;

const LINE_HEIGHT: f64 = 19.5;
/// The width of the column of symbols.
const SYMBOL_WIDTH: f64 = 26.0;
/// A room of this width has two columns.
const TWO_COLUMNS_WIDTH: f64 = 420.0;

/// What a count or an entry explains.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Symbol {
    Stale,
    Conflict,
    Band(Access),
    Replica,
    Transfer,
    Outline,
    None,
}

impl Symbol {
    fn draw(self, scene: &mut Scene, at: Point) {
        match self {
            Self::Stale => scene.line(Paint::StaleTick, at.moved(0.0, -10.0), at.moved(0.0, 10.0)),
            Self::Conflict => scene.path(Paint::Ink, diamond(at)),
            Self::Band(access) => {
                // A swatch is the top of a band that is so large that it looks straight.
                let circle = Circle::new(at.moved(0.0, 300.0), 300.0);
                let band = Band { circle, width: 14.0, lane_width: 0.0 };
                let ends = [[-circle.turns(9.0), circle.turns(9.0)]];
                scene.path(Paint::Plain, band.sectors(&ends));
                band.draw(scene, access, &ends);
            }
            Self::Replica => scene.circle(Paint::Plain, at, 7.5),
            Self::Transfer => scene.line(Paint::Transfer, at.moved(-9.0, 0.0), at.moved(9.0, 0.0)),
            Self::Outline => scene.rect(Paint::Strong, Rect::new(at, 18.0, 12.0), 0.0),
            Self::None => {}
        }
    }
}

/// An entry of the legend.
pub(super) struct Entry {
    pub(super) symbol: Symbol,
    pub(super) words: String,
}

impl Entry {
    pub(super) fn of_replica() -> Self {
        Self { symbol: Symbol::Replica, words: text!("a replica of that range").to_owned() }
    }
}

/// Breaks a text into at most two lines, or returns `None` if it needs more.
fn lines_of(text: &str, width: f64) -> Option<Vec<&str>> {
    let (first, rest) = TextStyle::Note.split_to_fit(text, width);
    let lines: Vec<&str> =
        [first.trim_end(), rest].into_iter().filter(|line| !line.is_empty()).collect();
    lines.iter().all(|line| TextStyle::Note.width(line) <= width).then_some(lines)
}

fn column_count(room: Rect) -> usize {
    if room.width >= TWO_COLUMNS_WIDTH { 2 } else { 1 }
}

impl AllKeysPicture<'_> {
    /// Lists the counts, each with its number and its text.
    fn counts(&self) -> Vec<(u64, Entry)> {
        let keys = self.keys;
        let words = count!(keys.stale_count, "# stale replica", "# stale replicas");
        let mut counts = vec![(keys.stale_count, Entry { symbol: Symbol::Stale, words })];
        let workload = &self.ring.frame.workload;
        let is_shared = workload.on && workload.shared_keys;
        let conflicts = keys.census.as_ref().map(|census| census.conflicts);
        if let Some(lost) = keys.lost_writes.filter(|lost| is_shared || *lost > 0) {
            let words = count!(lost, "# lost write", "# lost writes");
            counts.push((lost, Entry { symbol: Symbol::None, words }));
        } else if let Some(conflicts) = conflicts.filter(|conflicts| is_shared || *conflicts > 0) {
            let words = count!(conflicts, "# key in conflict", "# keys in conflict");
            counts.push((conflicts, Entry { symbol: Symbol::Conflict, words }));
        }
        counts
    }

    /// Draws the counts with large figures, and returns the room that is left below them.
    pub(super) fn draw_counts(&mut self, room: Rect, is_stacked: bool) -> Rect {
        self.ring.begin_layer("counts");
        let columns = column_count(room);
        let width = room.width / columns as f64;
        let counts = self.counts();
        let height = if is_stacked { 36.0 } else { 42.0 };
        for (index, (number, Entry { symbol, words })) in counts.iter().enumerate() {
            let scene = &mut *self.ring.scene;
            scene.describe(&format!("{words}."));
            // A count of zero keeps its room, so that nothing moves when it rises.
            if *number == 0 {
                continue;
            }
            let [column, row] = [index % columns, index / columns].map(|place| place as f64);
            let left = room.corner().moved(column * width, (row + 0.5) * height);
            symbol.draw(scene, left.moved(SYMBOL_WIDTH / 2.0, 0.0));
            if *symbol == Symbol::Conflict {
                let message = CaseMessage::Show(CaseKind::Conflict, Among::All);
                scene.cases.push((Rect::from_left(left, width, height), message));
            }
            let figure = format::thousands(*number);
            let style = match *number {
                _ if !self.words.sides.is_empty() => TextStyle::Bold,
                ..10_000 => TextStyle::Huge,
                _ => TextStyle::Large,
            };
            let noun = words.replacen(&figure, "", 1);
            let indent = SYMBOL_WIDTH + style.width(&figure) + 5.0;
            scene.text(
                Text::new(style, left.moved(SYMBOL_WIDTH, 0.0), figure).aligned(Align::Start),
            );
            let lines = lines_of(noun.trim(), width - indent).unwrap_or_default();
            for (line_index, line) in lines.iter().enumerate() {
                let y = 16.0 * (line_index as f64 - (lines.len() - 1) as f64 / 2.0);
                scene.text(Text::note(left.moved(indent, y), *line).strong().aligned(Align::Start));
            }
        }
        let corner = room.corner();
        let top = corner.y + counts.len().div_ceil(columns) as f64 * height;
        Rect::between([corner.x, corner.x + room.width], [top, corner.y + room.height])
    }

    /// Draws as many entries as fit.
    pub(super) fn draw_legend(&mut self, room: Rect, entries: &[Entry]) {
        self.ring.begin_layer("legend");
        let mut used_rows = vec![0; column_count(room)];
        let column_width = room.width / used_rows.len() as f64;
        let rows_per_column = (room.height / LINE_HEIGHT) as usize;
        for Entry { symbol, words } in entries {
            let (column, row) = used_rows
                .iter_mut()
                .enumerate()
                .min_by_key(|(_, rows)| **rows)
                .expect("there is a column");
            let Some(lines) = lines_of(words, column_width - SYMBOL_WIDTH).filter(|lines| {
                *row + lines.len() <= rows_per_column && word_count(words) <= self.spare_words()
            }) else {
                continue;
            };
            let left = room
                .corner()
                .moved(column as f64 * column_width, (*row as f64 + 0.5) * LINE_HEIGHT);
            *row += lines.len();
            symbol.draw(self.ring.scene, left.moved(SYMBOL_WIDTH / 2.0, 0.0));
            for (index, line) in lines.into_iter().enumerate() {
                let text = Text::note(left.moved(SYMBOL_WIDTH, index as f64 * LINE_HEIGHT), line);
                self.ring.scene.text(text.aligned(Align::Start));
            }
        }
    }
}

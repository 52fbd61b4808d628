//! The cards, which show what the clients of each side get.

use ringside_lab::format::share_beside_limit;
use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::staleness::{Limits, Outcomes};
use ringside_language::text;

use super::marks::diamond;
use super::{AllKeysPicture, Areas, side_paint};
use crate::drawing::scene::{Align, Paint, Rect, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;
use crate::views::cases::CaseMessage;
use crate::views::ring::all_keys::{ClientCard, Clients};

const PADDING: f64 = 9.0;
const LINE_HEIGHT: f64 = 19.0;
const BAR_HEIGHT: f64 = 11.0;
/// The hundred marks stand in this many rows.
const MARK_ROWS: u64 = 5;
const MARK_PITCH: f64 = 10.0;
const GAP: f64 = 6.0;
/// The height that the legend needs below cards with marks.
const LEGEND_HEIGHT: f64 = 100.0;

/// The reads or the writes of a card.
struct Row {
    name: &'static str,
    /// The figures, such as `37% fail`. Without any harm, there is one that says so.
    figures: Vec<String>,
    /// The per cents of all its requests that failed, were stale, and were fresh but had siblings.
    marks: [u64; 3],
    has_requests: bool,
}

/// Rounds a share to whole per cents. Any share above zero gets one.
fn per_cent(part: u64, whole: u64) -> u64 {
    if part == 0 { 0 } else { ((200 * part + whole) / (2 * whole)).max(1) }
}

impl Row {
    fn of_reads(outcomes: Outcomes, limits: Limits) -> Self {
        let Outcomes { reads, stale, conflicts, failed_reads, .. } = outcomes;
        let all = reads + failed_reads;
        let figures = [
            failures(failed_reads, all, limits),
            (stale > 0).then(|| {
                text!("{share} stale", share = share_beside_limit(stale, reads, limits.stale_share))
            }),
            (conflicts > 0).then(|| {
                text!("{share} siblings", share = share_beside_limit(conflicts, reads, 0.0))
            }),
        ];
        let parts = [failed_reads, stale, conflicts - outcomes.stale_conflicts];
        Self::new(
            text!("Reads"),
            figures.into_iter().flatten().collect(),
            parts,
            all,
            text!("all fresh"),
        )
    }

    fn of_writes(outcomes: Outcomes, limits: Limits) -> Self {
        let all = outcomes.writes + outcomes.failed_writes;
        let figures = Vec::from_iter(failures(outcomes.failed_writes, all, limits));
        Self::new(text!("Writes"), figures, [outcomes.failed_writes, 0, 0], all, text!("all ok"))
    }

    fn new(
        name: &'static str,
        mut figures: Vec<String>,
        parts: [u64; 3],
        all: u64,
        fine: &str,
    ) -> Self {
        if figures.is_empty() {
            figures.push(if all == 0 { text!("none yet") } else { fine }.to_owned());
        }
        let mut marks = parts.map(|part| per_cent(part, all));
        let excess = marks.iter().sum::<u64>().saturating_sub(100);
        if let Some(largest) = marks.iter_mut().max() {
            *largest -= excess;
        }
        Self { name, figures, marks, has_requests: all > 0 }
    }

    /// Joins the figures into lines. The first line also holds the row's name.
    fn lines(&self, width: f64) -> Vec<String> {
        let mut room = width - TextStyle::Note.width(self.name) - 6.0;
        let mut lines = vec![String::new()];
        for figure in &self.figures {
            let last = lines.len() - 1;
            let joined = if lines[last].is_empty() {
                figure.clone()
            } else {
                format!("{}, {figure}", lines[last])
            };
            if TextStyle::StrongNote.width(&joined) <= room {
                lines[last] = joined;
            } else {
                lines.push(TextStyle::StrongNote.fit(figure, width));
                room = width;
            }
        }
        lines
    }
}

fn failures(failed: u64, all: u64, limits: Limits) -> Option<String> {
    (failed > 0).then(|| {
        text!("{share} fail", share = share_beside_limit(failed, all, limits.failed_share))
    })
}

fn height_of_marks(has_marks: bool) -> f64 {
    if has_marks { MARK_ROWS as f64 * MARK_PITCH } else { BAR_HEIGHT }
}

fn card_height(rows: &[Row; 2], width: f64, has_marks: bool) -> f64 {
    let line_count: usize = rows.iter().map(|row| row.lines(width - 2.0 * PADDING).len()).sum();
    (1 + line_count) as f64 * LINE_HEIGHT + 2.0 * (height_of_marks(has_marks) + 3.0) + 10.0
}

impl AllKeysPicture<'_> {
    /// Draws the cards, and returns the room that is left below them.
    pub(super) fn draw_cards(&mut self, areas: &Areas) -> Rect {
        let room = areas.cards;
        let cards = &self.keys.cards;
        let limits = self.keys.limits;
        let rows_of = |card: &ClientCard| {
            [Row::of_reads(card.outcomes, limits), Row::of_writes(card.outcomes, limits)]
        };
        let count = cards.len().max(1) as f64;
        let width = if areas.is_stacked { (room.width + GAP) / count - GAP } else { room.width };
        // The choice does not depend on the figures, so that a card keeps its form while they change.
        let usual_height = 3.0 * LINE_HEIGHT + 2.0 * height_of_marks(true) + 16.0 + GAP;
        let spare = if areas.legend.is_some() { 4.0 * LINE_HEIGHT } else { LEGEND_HEIGHT };
        let has_marks = !areas.is_stacked && count * usual_height + spare <= room.height;
        let mut corner = room.corner().moved(0.0, 1.0);
        let mut bottom = corner.y;
        for (index, card) in cards.iter().enumerate() {
            let rows = rows_of(card);
            let height = card_height(&rows, width, has_marks);
            let area = Rect::new(corner.moved(width / 2.0, height / 2.0), width, height);
            self.ring.begin_layer(&format!("card {index}"));
            self.draw_card(card.clients, &rows, area, has_marks);
            bottom = bottom.max(corner.y + height + GAP);
            corner = if areas.is_stacked {
                corner.moved(width + GAP, 0.0)
            } else {
                corner.moved(0.0, height + GAP)
            };
        }
        let top_left = room.corner();
        Rect::between([top_left.x, top_left.x + room.width], [bottom, top_left.y + room.height])
    }

    fn draw_card(&mut self, clients: Clients, rows: &[Row; 2], area: Rect, has_marks: bool) {
        self.ring.scene.rect(Paint::Sheet, area, 10.0);
        let width = area.width - 2.0 * PADDING;
        let mut left = area.corner().moved(PADDING, 4.0 + LINE_HEIGHT / 2.0);
        let title = self.draw_title(clients, left, width);
        let sentences =
            rows.each_ref().map(|row| format!("{}: {}.", row.name, row.figures.join(", ")));
        self.ring.scene.describe(&format!("{title}. {}", sentences.join(" ")));
        for (row, is_read) in rows.iter().zip([true, false]) {
            let is_harmed = row.marks != [0; 3];
            let scene = &mut *self.ring.scene;
            scene.text(Text::note(left.moved(0.0, LINE_HEIGHT), row.name).aligned(Align::Start));
            for line in row.lines(width) {
                left.y += LINE_HEIGHT;
                let figures = Text::note(left.moved(width, 0.0), line).aligned(Align::End);
                let is_bad = row.marks[0] + row.marks[1] > 0;
                scene.text(if is_harmed { figures.strong().bad_if(is_bad) } else { figures });
            }
            let height = height_of_marks(has_marks);
            let marks =
                Rect::from_left(left.moved(0.0, f64::midpoint(LINE_HEIGHT, height)), width, height);
            if has_marks {
                self.draw_marks(row, marks);
            } else {
                self.draw_bar(row, marks);
            }
            self.lead_to_cases(clients, is_read, row.marks, marks);
            left.y += height + 3.0;
        }
    }

    /// Lets a click on a row's marks show such a request of the card's clients.
    fn lead_to_cases(&mut self, clients: Clients, is_read: bool, marks: [u64; 3], area: Rect) {
        let sides = match clients {
            Clients::All => None,
            Clients::OfSide(side) => Some([side, side]),
            Clients::OfOtherSides => Some([1, usize::MAX]),
        };
        let among = Among::Phase { turns: None, sides, is_read: Some(is_read) };
        let kinds = [CaseKind::FailedRequest, CaseKind::StaleRead, CaseKind::Conflict];
        let mut left = area.centre.moved(-area.width / 2.0, 0.0);
        for (kind, per_cent) in kinds.into_iter().zip(marks).filter(|(_, per_cent)| *per_cent > 0) {
            let width = area.width * per_cent as f64 / 100.0;
            let marks = Rect::from_left(left, width.max(MARK_PITCH), area.height.max(LINE_HEIGHT));
            self.ring.scene.cases.push((marks, CaseMessage::Show(kind, among)));
            left.x += width;
        }
    }

    /// Draws the name of a card's clients, with the tint and the nodes of their side. Returns all that in words.
    fn draw_title(&mut self, clients: Clients, mut left: Point, mut width: f64) -> String {
        let sides = self.words.sides;
        let (name, side) = match clients {
            Clients::All => (text!("What clients get").to_owned(), None),
            Clients::OfSide(side) => (self.words.side_name(side), Some(side)),
            Clients::OfOtherSides => (text!("The other sides").to_owned(), None),
        };
        let scene = &mut *self.ring.scene;
        if let Some(side) = side {
            for paint in [side_paint(side), Paint::Strong] {
                scene.circle(paint, left.moved(7.0, 0.0), 6.5);
            }
            left.x += 19.0;
            width -= 19.0;
        }
        let nodes = side.map(|side| &sides[side].nodes);
        let with_nodes =
            |most| nodes.map(|nodes| format!("{name}: {}", format::first_few(nodes, most)));
        let fitting = with_nodes(6).filter(|title| TextStyle::StrongNote.width(title) <= width);
        let title = fitting.unwrap_or_else(|| TextStyle::StrongNote.fit(&name, width));
        scene.text(Text::note(left, title).strong().aligned(Align::Start));
        with_nodes(8).unwrap_or(name)
    }

    /// Draws a mark for each per cent, column by column.
    fn draw_marks(&mut self, row: &Row, area: Rect) {
        let pitch = area.width / (100 / MARK_ROWS) as f64;
        let [failed, stale, siblings] = row.marks;
        let mut paths = [const { String::new() }; 5];
        let [boxes, crosses, discs, diamonds, fine] = &mut paths;
        for index in (0..100).filter(|_| row.has_requests) {
            let [column, line] =
                [index / MARK_ROWS, index % MARK_ROWS].map(|place| place as f64 + 0.5);
            let at = area.corner().moved(column * pitch, line * MARK_PITCH);
            let point = svg_point(at);
            if index < failed {
                boxes.extend(["M", &point, "m-4.5-4.5h9v9h-9z"]);
                crosses.extend(["M", &point, "m-2.5-2.5l5 5m0-5l-5 5"]);
            } else if index < failed + stale {
                discs.extend(["M", &point, "m-4 0a4 4 0 0 0 8 0a4 4 0 0 0-8 0"]);
            } else if index < failed + stale + siblings {
                *diamonds += &diamond(at);
            } else {
                fine.extend(["M", &point, "m-2.5 0l2 2l3-4"]);
            }
        }
        let paints = [Paint::BadShade, Paint::ThinBad, Paint::BadInk, Paint::Ink, Paint::Hatching];
        for (paint, path) in paints.into_iter().zip(paths) {
            self.ring.scene.path(paint, path);
        }
    }

    /// Draws the same shares as one bar. Crosses mark the part that fails.
    fn draw_bar(&mut self, row: &Row, area: Rect) {
        let scene = &mut *self.ring.scene;
        scene.rect(Paint::Shade, area, 2.0);
        let mut left = area.centre.moved(-area.width / 2.0, 0.0);
        for (paint, per_cent) in
            [Paint::Failing, Paint::BadInk, Paint::Ink].into_iter().zip(row.marks)
        {
            let width = area.width * per_cent as f64 / 100.0;
            if per_cent > 0 {
                scene.rect(paint, Rect::from_left(left, width, area.height), 1.0);
            }
            if paint == Paint::Failing {
                let places = (0..(width / MARK_PITCH) as u32)
                    .map(|index| (f64::from(index) + 0.5) * MARK_PITCH);
                let crosses = places
                    .map(|x| format!("M{}m-2.5-2.5l5 5m0-5l-5 5", svg_point(left.moved(x, 0.0))));
                scene.path(Paint::ThinBad, crosses.collect());
            }
            left.x += width;
        }
    }
}

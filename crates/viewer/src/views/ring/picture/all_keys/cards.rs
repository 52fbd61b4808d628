//! The cards, which show what the clients of each side have got in the last seconds.

use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::staleness::Outcomes;
use ringside_language::text;

use super::{AllKeysPicture, Areas};
use crate::drawing::Point;
use crate::drawing::scene::{Align, CaseButton, Paint, Rect, Text, TextStyle};
use crate::format;
use crate::state::offer::Offer;
use crate::views::cases::CaseMessage;
use crate::views::ring::all_keys::{ClientCard, Clients, rough_percent};

const PADDING: f64 = 8.0;
const GAP: f64 = 5.0;
const TITLE_HEIGHT: f64 = 26.0;
/// The width of the title of a card that is one row.
const TITLE_WIDTH: f64 = 62.0;
const ROW_HEIGHT: f64 = 38.0;
/// The height from which a column has room for a gap between a card's rows.
const TALL_COLUMN: f64 = 380.0;
const BAR_HEIGHT: f64 = 11.0;
/// A card names the writes that were not tried if they are more than this share.
const NOTABLE_UNTRIED: f64 = 0.01;

/// A part of a bar.
#[derive(Clone, Copy, PartialEq)]
enum Harm {
    Failed,
    Stale,
    Untried,
}

/// The requests that a bar counts.
#[derive(Clone, Copy, PartialEq)]
enum Counted {
    Reads,
    Writes,
    /// The failures of all requests.
    Requests,
    /// The staleness of the reads that were answered.
    Answers,
}

/// A bar of a card.
struct Row {
    name: &'static str,
    counted: Counted,
    /// The parts of its bar, each with its share of all requests of the row.
    parts: Vec<(Harm, f64)>,
    /// The shares in words, or else a word for their absence.
    figures: String,
}

impl Row {
    fn new(counted: Counted, outcomes: Option<Outcomes>, seconds: Option<u64>) -> Self {
        let sums = outcomes.unwrap_or_default();
        let [failed, sent] = sums.failed_and_sent();
        let stale = (Harm::Stale, sums.stale_reads);
        let (all, counts) = match counted {
            Counted::Reads => (sums.reads, vec![(Harm::Failed, sums.failed_reads), stale]),
            Counted::Writes => (
                sums.writes,
                vec![(Harm::Failed, sums.failed_writes), (Harm::Untried, sums.untried_writes)],
            ),
            Counted::Requests => (sent, vec![(Harm::Failed, failed)]),
            Counted::Answers => (sums.reads - sums.failed_reads, vec![stale]),
        };
        let mut parts: Vec<(Harm, f64)> = counts
            .into_iter()
            .map(|(harm, count)| (harm, count as f64 / all.max(1) as f64))
            .collect();
        parts.retain(|(harm, share)| {
            *share > if *harm == Harm::Untried { NOTABLE_UNTRIED } else { 0.0 }
        });
        let figure = |&(harm, share): &(Harm, f64)| {
            let share = rough_percent(share);
            match harm {
                Harm::Failed => text!("{share} fail" in "card"),
                Harm::Stale => text!("{share} stale"),
                Harm::Untried => text!("{share} not tried"),
            }
        };
        let figures = match outcomes {
            None => text!("counting …").to_owned(),
            Some(_) if all == 0 => text!("none yet").to_owned(),
            Some(_) if parts.is_empty() => {
                let words = match counted {
                    Counted::Answers => figure(&(Harm::Stale, 0.0)),
                    _ => text!("all ok").to_owned(),
                };
                seconds.map_or(words.clone(), |seconds| text!("{words} for {seconds} s"))
            }
            Some(_) => parts.iter().map(figure).collect::<Vec<_>>().join(", "),
        };
        let name = match counted {
            Counted::Reads | Counted::Answers => text!("Reads" in "card"),
            Counted::Writes => text!("Writes" in "card"),
            Counted::Requests => text!("Requests" in "card"),
        };
        Self { name, counted, parts, figures }
    }
}

impl AllKeysPicture<'_> {
    /// Draws the cards, and returns the room that is left below them.
    pub(super) fn draw_cards(&mut self, areas: Areas) -> Rect {
        let corner = areas.cards.corner();
        let ends = [corner.x, corner.x + areas.cards.width];
        let row_gap = if areas.cards.height >= TALL_COLUMN { 2.0 * GAP } else { 2.0 };
        let height =
            if areas.is_stacked { ROW_HEIGHT } else { TITLE_HEIGHT + 2.0 * (ROW_HEIGHT + row_gap) };
        let mut top = corner.y + 1.0;
        for (index, card) in self.keys.cards.iter().enumerate() {
            self.ring.begin_layer(&format!("card {index}"));
            self.draw_card(card, Rect::between(ends, [top, top + height]), areas.is_stacked);
            top += height + if areas.is_stacked { 2.0 } else { GAP };
        }
        Rect::between(ends, [top, corner.y + areas.cards.height])
    }

    /// Draws a card with its title above its rows, or with all three side by side.
    fn draw_card(&mut self, card: &ClientCard, area: Rect, is_one_row: bool) {
        let Point { x: left, y: top } = area.corner();
        let right = left + area.width;
        let (title_area, row_areas) = if is_one_row {
            let start = left + if card.clients == Clients::All { 0.0 } else { TITLE_WIDTH };
            let part = |ends| Rect::between(ends, [top, top + area.height]);
            let middle = start.midpoint(right);
            (part([left, start]), [part([start, middle]), part([middle, right])])
        } else {
            let part =
                |from: f64, height| Rect::between([left, right], [top + from, top + from + height]);
            let pitch = (area.height - TITLE_HEIGHT) / 2.0;
            let first = TITLE_HEIGHT + 1.0;
            let rows = [first, first + pitch].map(|from| part(from, ROW_HEIGHT));
            (part(0.0, TITLE_HEIGHT), rows)
        };
        self.ring.scene.rect(Paint::Sheet, area, 10.0);
        let title = self.draw_title(card.clients, title_area);
        // With equal quorums, the failures of reads and writes differ only because each hot key has one writer.
        let bars = if self.keys.are_quorums_equal {
            [Counted::Requests, Counted::Answers]
        } else {
            [Counted::Reads, Counted::Writes]
        };
        let rows = bars.map(|counted| Row::new(counted, card.outcomes, self.keys.card_seconds));
        let sentences = rows.each_ref().map(|row| format!("{}: {}.", row.name, row.figures));
        self.ring.scene.describe(&format!("{title}. {}", sentences.join(" ")));
        let has_untried = rows[1].parts.iter().any(|(harm, _)| *harm == Harm::Untried);
        let reason = has_untried.then(|| text!("A client that cannot read does not write."));
        if let Some(reason) = reason {
            self.ring.scene.describe(reason);
        }
        let is_tall = area.height >= TITLE_HEIGHT + 2.0 * (ROW_HEIGHT + GAP);
        let name_width = rows.iter().map(|row| TextStyle::Note.width(row.name)).fold(0.0, f64::max);
        for (row, area) in rows.iter().zip(row_areas) {
            self.draw_row(row, area, name_width, is_tall);
            self.add_buttons(card.clients, &title, row, area, reason);
        }
    }

    /// Draws the name of a card's clients on the tint of their side. Returns the name with the side's nodes.
    fn draw_title(&mut self, clients: Clients, area: Rect) -> String {
        let forms = match clients {
            // The caption has the shares of the whole phase.
            Clients::All => match self.keys.card_seconds {
                Some(seconds) => vec![
                    text!("What clients got in the last {seconds} s"),
                    text!("In the last {seconds} s"),
                ],
                None => vec![text!("What clients get").to_owned()],
            },
            Clients::OfOtherSides => {
                [text!("The other sides"), text!("Others")].map(str::to_owned).into()
            }
            Clients::OfSide(side) => {
                self.ring.scene.rect(self.fill_of_side(side), area.grown(-1.0), 9.0);
                let name = self.words.side_name(side);
                let nodes = format::first_few(&self.words.sides[side].nodes, 8);
                vec![format!("{name}: {nodes}"), name, self.words.person_name(side)]
            }
        };
        let fits = |form: &&String| TextStyle::StrongNote.width(form) <= area.width - PADDING;
        let left = area.centre.moved(PADDING - area.width / 2.0, 0.0);
        if let Some(title) = forms.iter().find(fits) {
            self.ring.scene.text(Text::note(left, title).strong().aligned(Align::Start));
        }
        forms[0].clone()
    }

    /// Draws a row's name and its bar, with the figures below them.
    fn draw_row(&mut self, row: &Row, area: Rect, name_width: f64, has_room_below: bool) {
        let scene = &mut *self.ring.scene;
        let left = area.corner().moved(PADDING, 10.5);
        let width = area.width - 2.0 * PADDING;
        scene.text(Text::note(left, row.name).aligned(Align::Start));
        let mut start = left.moved(name_width + GAP, 0.0);
        let bar_width = width - name_width - GAP;
        scene.rect(Paint::Shade, Rect::from_left(start, bar_width, BAR_HEIGHT), 3.0);
        for (harm, share) in &row.parts {
            let paint = match harm {
                Harm::Failed => Paint::BadInk,
                Harm::Stale => Paint::Failing,
                Harm::Untried => Paint::Absent,
            };
            scene.rect(paint, Rect::from_left(start, share * bar_width, BAR_HEIGHT), 2.0);
            start.x += share * bar_width;
        }
        if row.parts.len() == 1 && has_room_below && TextStyle::Large.width(&row.figures) <= width {
            let text = Text::big(left.moved(width, 21.0), &row.figures);
            return scene.text(text.aligned(Align::End).bad_if(true));
        }
        let figures = TextStyle::StrongNote.fit(&row.figures, area.width - 1.0);
        let overhang = (TextStyle::StrongNote.width(&figures) - area.width + PADDING).max(0.0);
        let text = Text::note(left.moved(width + overhang, 17.0), figures).aligned(Align::End);
        scene.text(if row.parts.is_empty() { text } else { text.strong().bad_if(true) });
    }

    /// Lets each part of a bar open such a request of the card's clients.
    fn add_buttons(
        &mut self,
        clients: Clients,
        title: &str,
        row: &Row,
        area: Rect,
        reason: Option<&'static str>,
    ) {
        let sides = match clients {
            Clients::All => None,
            Clients::OfSide(side) => Some([side, side]),
            Clients::OfOtherSides => Some([1, usize::MAX]),
        };
        let width = area.width / row.parts.len().max(1) as f64;
        for (index, (harm, _)) in row.parts.iter().enumerate() {
            let kind =
                if *harm == Harm::Stale { CaseKind::StaleRead } else { CaseKind::FailedRequest };
            // A write that was not tried leads to the read that has failed before it.
            let is_read = (row.counted != Counted::Requests)
                .then_some(row.counted != Counted::Writes || *harm == Harm::Untried);
            let name = if *harm == Harm::Untried { text!("not tried") } else { row.name };
            let left = area.centre.moved(index as f64 * width - area.width / 2.0, 0.0);
            self.ring.scene.case_buttons.push(CaseButton {
                area: Rect::from_left(left, width, area.height),
                label: format!("{} ({title}; {name})", Offer::Show(kind).label()),
                reason,
                message: CaseMessage::Show(kind, Among::Phase { turns: None, sides, is_read }),
            });
        }
    }
}

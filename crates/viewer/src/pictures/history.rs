//! The picture of a typed history: a lane for each process, with its operations in the order that explains them.

use ringside_language::text;

use super::Point;
use super::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::features::example::{Card, HistoryFrame};

const CARD_HEIGHT: f64 = 32.0;
const GAP: f64 = 12.0;
/// The least and the most distance between two lanes.
const LANES_APART: [f64; 2] = [40.0, 110.0];

pub(super) fn draw(frame: &HistoryFrame, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let lanes = frame.processes.len().min(((size.height - 50.0) / LANES_APART[0]) as usize);
    let apart = ((size.height - 80.0) / lanes.saturating_sub(1).max(1) as f64)
        .clamp(LANES_APART[0], LANES_APART[1]);
    let top = (size.height - 20.0 - apart * lanes.saturating_sub(1) as f64) / 2.0;
    let y = |lane: usize| top + apart * lane as f64;
    let left = 72.0;
    for (lane, name) in frame.processes.iter().take(lanes).enumerate() {
        scene.line(Paint::Rule, Point::new(left, y(lane)), Point::new(size.width - 4.0, y(lane)));
        scene.text(
            Text::word(Point::new(2.0, y(lane)), TextStyle::Word.fit(name, left - 6.0))
                .aligned(Align::Start),
        );
    }
    let labels: Vec<String> =
        frame.cards.iter().map(|card| TextStyle::Word.fit(&card.label, 130.0)).collect();
    let widths: Vec<f64> = labels.iter().map(|label| TextStyle::Word.width(label) + 16.0).collect();
    let room = size.width - left - 2.0 * GAP;
    // An order is clearest if no two cards overlap in time. Where room is short, cards on different lanes may.
    let strides = if frame.is_ordered { [130.0, 90.0, 50.0, 24.0] } else { [0.0; 4] };
    let layouts = strides.map(|stride| centres(frame, &widths, stride));
    let fits =
        |centres: &&Vec<f64>| centres.iter().zip(&widths).all(|(x, width)| x + width / 2.0 <= room);
    let centres = layouts.iter().find(fits).unwrap_or(&layouts[3]);
    let position_of = |index: usize| {
        let lane = frame.cards[index].lane;
        let is_shown = lane < lanes && centres[index] + widths[index] / 2.0 <= room;
        is_shown.then(|| Point::new(left + GAP + centres[index], y(lane)))
    };
    for (index, card) in frame.cards.iter().enumerate() {
        if let (Some(from), Some(to)) =
            (card.source_write.and_then(position_of), position_of(index))
            && (from.y - to.y).abs() > 1.0
        {
            let edge = (CARD_HEIGHT / 2.0).copysign(to.y - from.y);
            let [from, to] = [from.moved(0.0, edge), to.moved(0.0, -edge)];
            scene.line(Paint::Line, from, to);
            scene.arrow_head(Paint::Line, from, to);
        }
    }
    let mut left_out = 0;
    for (index, card) in frame.cards.iter().enumerate() {
        let Some(centre) = position_of(index) else {
            left_out += 1;
            continue;
        };
        let paint = if card.is_in_contradiction { Paint::Warning } else { Paint::Card };
        scene.rect(paint, Rect::new(centre, widths[index], CARD_HEIGHT), 8.0);
        scene.text(Text::word(centre, &labels[index]).bad_if(card.is_in_contradiction));
        scene.describe(&format!("{}: {}.", frame.processes[card.lane], card.label));
    }
    let legend =
        if left_out > 0 { text!("and {more} more", more = left_out) } else { frame.legend.clone() };
    scene.try_text(Text::note(Point::new(size.width / 2.0, size.height - 10.0), legend));
    scene
}

/// Returns the middle of each card. It lies behind the card before it on its lane, and `stride` behind the last card of any
/// lane. A stride of zero leaves each lane to itself.
fn centres(frame: &HistoryFrame, widths: &[f64], stride: f64) -> Vec<f64> {
    let mut free = vec![0.0; frame.processes.len()];
    let mut last = -stride;
    let place_card = |(card, width): (&Card, &f64)| {
        let own: f64 = free[card.lane] + width / 2.0;
        last = if stride > 0.0 { own.max(last + stride) } else { own };
        free[card.lane] = last + width / 2.0 + if stride > 0.0 { GAP } else { 4.0 * GAP };
        last
    };
    frame.cards.iter().zip(widths).map(place_card).collect()
}

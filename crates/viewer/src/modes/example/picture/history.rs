//! The picture of a typed history: a lane for each process, with its operations as bars in real time, or as cards in
//! the order that explains them.

use ringside_language::text;
use ringside_teaching::example::Bar;

use crate::drawing::Point;
use crate::drawing::lanes::NamedLanes;
use crate::drawing::scene::{Paint, Rect, Scene, Size, Text, TextStyle};
use crate::modes::example::{Card, HistoryFrame};

const CARD_HEIGHT: f64 = 32.0;
const GAP: f64 = 12.0;
/// The least distance between two lanes.
const MIN_SPACING: f64 = 46.0;
/// The radius of a linearization point that has room for its number.
const POINT_RADIUS: f64 = 11.0;

pub(crate) fn draw(frame: &HistoryFrame, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let lanes = NamedLanes::new(&frame.processes, size, MIN_SPACING);
    lanes.draw(&mut scene);
    let bars: Vec<Bar> = frame.cards.iter().filter_map(|card| card.bar).collect();
    let drawn_count = if bars.is_empty() {
        draw_cards(&mut scene, frame, &lanes)
    } else {
        draw_bars(&mut scene, frame, &bars, &lanes)
    };
    let more = frame.left_out_count + frame.cards.len() - drawn_count;
    let legend = if more > 0 { text!("and {more} more") } else { frame.legend.clone() };
    scene.describe(&legend);
    scene.try_text(Text::note(Point::new(size.width / 2.0, size.height - 10.0), legend));
    scene
}

/// Draws each operation as a bar, with its linearization point if there is an order. Returns the number of bars.
fn draw_bars(scene: &mut Scene, frame: &HistoryFrame, bars: &[Bar], lanes: &NamedLanes) -> usize {
    let first = bars.iter().map(|bar| bar.start).fold(f64::MAX, f64::min);
    let last = bars.iter().map(|bar| bar.end).fold(f64::MIN, f64::max);
    let scale = (scene.size.width - lanes.left - 3.0 * GAP) / (last - first);
    let x = |time: f64| lanes.left + GAP + (time - first) * scale;
    let times = linearization_points(bars);
    let mut drawn_count = 0;
    for (index, (card, bar)) in frame.cards.iter().zip(bars).enumerate() {
        let Some(y) = lanes.y(card.lane) else { continue };
        let width = (bar.end - bar.start) * scale;
        let centre = Point::new(x(f64::midpoint(bar.start, bar.end)), y);
        let paint = if card.is_in_contradiction { Paint::Warning } else { Paint::Card };
        scene.rect(paint, Rect::new(centre, width, 14.0), 3.0);
        let label = TextStyle::Bold.fit(&card.label, 130.0);
        let shifted_label =
            |dy: f64| Text::word(centre.moved(0.0, dy), &label).bad_if(card.is_in_contradiction);
        _ = scene.try_text(shifted_label(-23.0)) || scene.try_text(shifted_label(23.0));
        if frame.is_ordered {
            let dot = Point::new(x(times[index]), y);
            if width > 2.0 * POINT_RADIUS && scene.is_free(Rect::square(dot, 2.0 * POINT_RADIUS)) {
                scene.circle(Paint::Ink, dot, POINT_RADIUS);
                scene.text(Text::note(dot, (index + 1).to_string()).strong().inverse_if(true));
            } else {
                scene.circle(Paint::Ink, dot, 4.0);
            }
        }
        scene.describe(&format!("{}: {}.", frame.processes[card.lane], card.label));
        drawn_count += 1;
    }
    drawn_count
}

/// Chooses a time within each bar, so that the times rise. `bars` must be in an order that keeps real time.
fn linearization_points(bars: &[Bar]) -> Vec<f64> {
    let mut earliest = f64::MIN;
    let mut points = Vec::new();
    for bar in bars {
        earliest = earliest.max(bar.start);
        points.push(earliest);
    }
    // Move each point to the middle of the room that its bar and its neighbours leave.
    for _ in 0..8 {
        for (index, bar) in bars.iter().enumerate().rev() {
            let from =
                points[..index].last().map_or(bar.start, |previous| bar.start.max(*previous));
            let to = points.get(index + 1).map_or(bar.end, |next| bar.end.min(*next));
            points[index] = f64::midpoint(from, to);
        }
    }
    points
}

/// Draws each operation as a card, with an arrow from a write to each of its reads. Returns the number of cards.
fn draw_cards(scene: &mut Scene, frame: &HistoryFrame, lanes: &NamedLanes) -> usize {
    let labels: Vec<String> =
        frame.cards.iter().map(|card| TextStyle::Bold.fit(&card.label, 130.0)).collect();
    let widths: Vec<f64> = labels.iter().map(|label| TextStyle::Bold.width(label) + 16.0).collect();
    let room = scene.size.width - lanes.left - 2.0 * GAP;
    // An order is clearest if no two cards overlap in time. Where room is short, cards on different lanes may.
    let strides = if frame.is_ordered { [130.0, 90.0, 50.0, 24.0] } else { [0.0; 4] };
    let layouts = strides.map(|stride| centres(frame, &widths, stride));
    let fits =
        |centres: &&Vec<f64>| centres.iter().zip(&widths).all(|(x, width)| x + width / 2.0 <= room);
    let centres = layouts.iter().find(fits).unwrap_or(&layouts[3]);
    let position_of = |index: usize| {
        let y = lanes.y(frame.cards[index].lane)?;
        let has_room = centres[index] + widths[index] / 2.0 <= room;
        has_room.then(|| Point::new(lanes.left + GAP + centres[index], y))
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
    let mut drawn_count = 0;
    for (index, card) in frame.cards.iter().enumerate() {
        let Some(centre) = position_of(index) else { continue };
        drawn_count += 1;
        let paint = if card.is_in_contradiction { Paint::Warning } else { Paint::Card };
        scene.rect(paint, Rect::new(centre, widths[index], CARD_HEIGHT), 8.0);
        scene.text(Text::word(centre, &labels[index]).bad_if(card.is_in_contradiction));
        scene.describe(&format!("{}: {}.", frame.processes[card.lane], card.label));
    }
    drawn_count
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn linearization_points_rise_and_lie_within_their_bars() {
        let times = [(3.0, 30.0), (0.0, 9.0), (8.5, 9.5), (1.0, 30.0), (1.0, 30.0), (29.0, 40.0)];
        let bars = times.map(|(start, end)| Bar { start, end });
        let points = linearization_points(&bars);
        assert!(points.is_sorted_by(|one, next| one < next), "{points:?}");
        for (point, bar) in points.iter().zip(bars) {
            assert!(bar.start < *point && *point < bar.end, "{points:?}");
        }
    }
}

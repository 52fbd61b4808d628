//! The bars of "Ranges", one for each node.

use std::cmp::Reverse;

use ringside_lab::NodeId;
use ringside_lab::frame::Frame;
use ringside_lab::settings::Ask;
use ringside_language::{count, text};
use ringside_sorted::sort_by_key;

use super::nodes::fit_name;
use super::tints::Tints;
use crate::drawing::Point;
use crate::drawing::scene::{Align, BarButton, Paint, Rect, Scene, Text, TextStyle};
use crate::format;
use crate::model::ViewModel;
use crate::views::ring::ranges::{Bar, BarsKind, RangesFrame, describe_copies};

const LINE_HEIGHT: f64 = 22.0;
const LEAST_ROW_HEIGHT: f64 = 26.0;
const MAX_ROW_HEIGHT: f64 = 50.0;
/// The most bars, which keeps the picture readable.
const MAX_ROWS: usize = 12;
/// The height of five bars with a line above them and one below.
pub(super) const LEAST_HEIGHT: f64 = 5.0 * LEAST_ROW_HEIGHT + 2.0 * LINE_HEIGHT + 1.0;
/// The longest bar stands for at least this share, so that equal shares do not look like the whole.
const LEAST_TOP_SHARE: f64 = 0.4;

/// Where the bars begin, and how long they are.
struct Scale {
    left: f64,
    /// The width of a bar of length 1.
    unit: f64,
    height: f64,
}

impl Scale {
    fn part(&self, y: f64, [from, to]: [f64; 2]) -> Rect {
        Rect::from_left(
            Point::new(self.left + from * self.unit, y),
            (to - from) * self.unit,
            self.height,
        )
    }
}

/// Returns the paint of a node's disc, on the ring and at its bar.
pub(super) fn disc_paint(
    ranges: &RangesFrame,
    frame: &Frame,
    tints: &Tints,
    node: NodeId,
) -> Paint {
    let state = &frame.nodes[node.index()];
    if ranges.handover.as_ref().is_some_and(|handover| handover.left.contains(&node)) {
        Paint::Fallback
    } else if !state.up || state.paused {
        Paint::Down
    } else {
        Paint::Owner(tints.of(node))
    }
}

pub(super) fn draw(
    scene: &mut Scene,
    room: Rect,
    frame: &RangesFrame,
    model: &ViewModel,
    tints: &Tints,
    notable: &[NodeId],
) {
    let kind = &frame.bars.kind;
    let limit = if let BarsKind::Work { limit, .. } = kind { *limit } else { None };
    let footer = footer(frame, &model.snapshot.frame, room);
    let footer_height = footer.len().max(1) as f64 * LINE_HEIGHT;
    let free_height = room.height - LINE_HEIGHT - footer_height;
    let bars =
        shown_bars(frame, notable, ((free_height / LEAST_ROW_HEIGHT) as usize).min(MAX_ROWS));
    let row_height = (free_height / bars.len() as f64).min(MAX_ROW_HEIGHT);
    let bars_height = row_height * bars.len() as f64;
    let top = room.centre.y - (bars_height + footer_height - LINE_HEIGHT) / 2.0;
    let bottom = top + bars_height;
    let left = room.corner().x;
    let radius = (row_height / 2.0 - 1.0).min(17.0);
    let labels: Vec<[Text; 2]> = bars.iter().map(|bar| labels(bar, frame, model, limit)).collect();
    let label_width = labels
        .iter()
        .map(|[figure, note]| figure.area().width + note.area().width + 14.0)
        .fold(0.0, f64::max);
    let longest = longest_length(frame, &bars);
    // Whole steps keep the bars from jittering with the width of their figures.
    let width = room.width - 2.0 * radius - 8.0 - (label_width / 30.0).ceil() * 30.0;
    let scale = Scale {
        left: left + 2.0 * radius + 8.0,
        unit: width.max(20.0) / longest,
        height: 1.5 * radius,
    };

    scene.begin_group("bars".to_owned(), Point::default(), false);
    let line = |y: f64, style: TextStyle, words: &str| {
        Text::new(style, Point::new(left, y), words).aligned(Align::Start)
    };
    let title = title(kind, bars.len(), frame.bars.rows.len());
    scene.describe(&format!("{title}."));
    scene.text(line(top - LINE_HEIGHT / 2.0, TextStyle::StrongNote, &title));
    for (words, row) in footer.iter().zip(0..) {
        scene.describe(words);
        scene.text(line(bottom + (f64::from(row) + 0.5) * LINE_HEIGHT, TextStyle::Note, words));
    }
    scene.keep_bright();
    for (index, (bar, [figure, note])) in bars.into_iter().zip(labels).enumerate() {
        let start = scene.next_shape();
        let y = top + (index as f64 + 0.5) * row_height;
        let centre = Point::new(left + radius + 1.0, y);
        scene.circle(disc_paint(frame, &model.snapshot.frame, tints, bar.node), centre, radius);
        let style = if radius >= 16.0 { TextStyle::Bold } else { TextStyle::StrongNote };
        scene.text(Text::new(style, centre, fit_name(&bar.node.to_string(), style, 2.0 * radius)));
        let end = draw_bar(scene, &scale, y, bar, kind, Paint::Owner(tints.of(bar.node)));
        if let BarsKind::Work { hot_key: Some(key), .. } = kind {
            let part = scale.part(y, [0.0, bar.hot_part.min(limit.unwrap_or(f64::INFINITY))]);
            let name = Text::note(part.centre, &key.name).strong().inverse_if(true);
            if name.area().width + 4.0 < part.width && name.area().height <= part.height {
                scene.text(name);
            }
        }
        let label =
            format!("{}: {} {}", bar.node, figure.content, note.content).trim_end().to_owned();
        scene.describe(&format!("{label}."));
        let at = Point::new(scale.left + end.max(limit.unwrap_or(0.0)) * scale.unit + 7.0, y);
        let note_at = at.moved(figure.area().width + 6.0, 0.0);
        scene.text(Text { at, ..figure });
        if !note.content.is_empty() {
            scene.try_text(Text { at: note_at, ..note });
        }
        scene.name_since(start, bar.node.to_string());
        let area = Rect::new(Point::new(room.centre.x, y), room.width, row_height);
        scene.bar_buttons.push(BarButton { node: bar.node, area, label });
    }
    if let Some(limit) = limit {
        let x = scale.left + limit * scale.unit;
        scene.line(Paint::Broken, Point::new(x, top), Point::new(x, bottom));
    }
}

/// Chooses at most `max_count` bars: those of the notable nodes, the largest, the smallest and the changed ones.
fn shown_bars<'frame>(
    frame: &'frame RangesFrame,
    notable: &[NodeId],
    max_count: usize,
) -> Vec<&'frame Bar> {
    let mut bars: Vec<&Bar> = frame.bars.rows.iter().collect();
    sort_by_key(&mut bars, |bar| bar.length.to_bits());
    let last = bars.len().saturating_sub(1);
    let mut ranked: Vec<(usize, &Bar)> = bars.into_iter().enumerate().collect();
    sort_by_key(&mut ranked, |(rank, bar)| {
        let from_end = (*rank).min(last - rank);
        let change = bar
            .former
            .filter(|_| frame.handover.is_some())
            .map_or(bar.hot_part, |former| (former - bar.length).abs());
        (!notable.contains(&bar.node), from_end > 0, Reverse(change.to_bits()), from_end)
    });
    let mut bars: Vec<&Bar> = ranked.into_iter().take(max_count).map(|(_, bar)| bar).collect();
    sort_by_key(&mut bars, |bar| bar.node);
    bars
}

/// Returns the length that fills the width of the bars.
fn longest_length(frame: &RangesFrame, bars: &[&Bar]) -> f64 {
    let least = match frame.bars.kind {
        BarsKind::Work { limit, .. } => limit.unwrap_or(1.0),
        _ => LEAST_TOP_SHARE.min(2.0 / frame.bars.rows.len() as f64),
    };
    bars.iter().map(|bar| bar.length.max(bar.former.unwrap_or(0.0))).fold(least, f64::max)
}

/// Returns a bar's figure and its note, which may be empty.
fn labels(bar: &Bar, frame: &RangesFrame, model: &ViewModel, limit: Option<f64>) -> [Text; 2] {
    let weight = model.scenario.cluster.tokens.weight_of(bar.node);
    let shown_node = &model.snapshot.frame.nodes[bar.node.index()];
    let state = format::node_state(shown_node).filter(|_| frame.handover.is_none());
    let note = match state {
        Some(state) if bar.note.is_none() || !shown_node.up || shown_node.paused => {
            Some(state.to_owned())
        }
        _ => bar.note.clone(),
    };
    let notes: Vec<String> =
        (weight > 1).then(|| format!("{weight}×")).into_iter().chain(note).collect();
    let is_overloaded = limit.is_some_and(|limit| bar.length > limit);
    [Text::word(Point::default(), &bar.figure), Text::note(Point::default(), notes.join(", "))]
        .map(|text| text.aligned(Align::Start).bad_if(is_overloaded))
}

/// Draws a bar, and returns the length after which its figure can stand.
fn draw_bar(
    scene: &mut Scene,
    scale: &Scale,
    y: f64,
    bar: &Bar,
    kind: &BarsKind,
    paint: Paint,
) -> f64 {
    let mut fill = |paint, part: Rect| {
        if part.width > 0.1 {
            scene.rect(paint, part, 0.0);
        }
    };
    fill(paint, scale.part(y, [0.0, bar.length]));
    fill(Paint::Ink, scale.part(y, [0.0, bar.hot_part]));
    let former = bar.former.unwrap_or(bar.length);
    match kind {
        BarsKind::Shares if bar.former.is_some() => {
            fill(
                Paint::Owner(None),
                Rect { height: 4.0, ..scale.part(y + scale.height / 2.0 + 4.0, [0.0, former]) },
            );
        }
        BarsKind::Handover { .. } => {
            fill(Paint::Strong, scale.part(y, [former, bar.length]));
            fill(Paint::Absent, scale.part(y, [bar.length, former]));
            return former.max(bar.length);
        }
        BarsKind::Work { limit: Some(limit), .. } => {
            fill(Paint::BadInk, scale.part(y, [*limit, bar.length]));
        }
        BarsKind::Shares | BarsKind::Work { .. } => {}
    }
    if matches!(kind, BarsKind::Work { .. }) && bar.former.is_some() {
        let mark = scale.part(y, [former, former]).centre;
        let reach = scale.height / 2.0 + 3.0;
        scene.line(Paint::Strong, mark.moved(0.0, -reach), mark.moved(0.0, reach));
        return former.max(bar.length);
    }
    bar.length
}

fn title(kind: &BarsKind, shown: usize, nodes: usize) -> String {
    let title = match kind {
        BarsKind::Shares | BarsKind::Handover { .. } => text!("Share of the ring"),
        BarsKind::Work { limit: None, .. } => text!("Reads and writes a second"),
        BarsKind::Work { .. } => text!("Messages a second"),
    };
    if shown < nodes { text!("{title}, {shown} of {nodes} nodes") } else { title.to_owned() }
}

/// Returns the lines below the bars, as far as they have room.
fn footer(ranges: &RangesFrame, frame: &Frame, room: Rect) -> Vec<String> {
    let mut lines = Vec::from_iter(describe_work(&ranges.bars.kind, frame));
    if let Some(handover) = &ranges.handover {
        lines.extend(handover.copies.iter().flat_map(describe_copies));
        let modulo = handover.modulo_share.map(format::whole_percent);
        lines.extend(modulo.map(|share| text!("With hash mod n, {share} change owner.")));
        lines.retain(|line| TextStyle::Note.width(line) <= room.width);
    }
    // The caption has the lines about the copies too, so these give way.
    let max_count = 1 + ((room.height - LEAST_HEIGHT) / LINE_HEIGHT) as usize;
    lines.split_off(lines.len().saturating_sub(max_count))
}

/// Says why the bars add up to more than the traffic, or what a node can handle.
fn describe_work(kind: &BarsKind, frame: &Frame) -> Option<String> {
    let BarsKind::Work { limit, .. } = kind else { return None };
    let [n, r] = [frame.quorum.n(), frame.quorum.r()];
    Some(match limit {
        Some(limit) => {
            text!("A node can handle {number}.", number = format::thousands(limit.round() as u64))
        }
        None if frame.settings.quorum.ask == Ask::All => {
            count!(n, "A request goes to # replica.", "A request goes to # replicas.")
        }
        None => text!("A write goes to {n}, a read to {r}."),
    })
}

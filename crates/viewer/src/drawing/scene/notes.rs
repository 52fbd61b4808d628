//! A teacher's notes on highlighted things. Each stands in the nearest free place, with a line to its thing.

use kurbo::{BezPath, PathEl};

use super::{Highlight, Paint, Rect, Scene, Shape, Size, Text, TextStyle};
use crate::drawing::Point;

const STYLE: TextStyle = TextStyle::Large;
const LINE_HEIGHT: f64 = 27.0;
/// The widths to which a note may be wrapped.
const WIDTHS: [f64; 2] = [400.0, 215.0];
/// The width of the column that a picture gives up if a note finds no place in it.
const COLUMN_WIDTH: f64 = 250.0;
/// The least length of a note's line.
const LEAST_LINE: f64 = 16.0;
/// The distance between the places that are tried, and between the points that stand for a path.
const GRID: f64 = 10.0;
/// The length by which a line may be longer if it then crosses no text.
const CROSSING_COST: f64 = 120.0;

/// Lays out a picture with its highlight and its notes. If a note finds no free place, the picture gives up a column at its
/// right, or in a narrow room some rows below it. `scene_of` returns the scene of what `lay_out` returns.
pub fn with_notes<Picture>(
    size: Size,
    highlight: &Highlight,
    lay_out: impl Fn(Size) -> Option<Picture>,
    scene_of: fn(&mut Picture) -> &mut Scene,
) -> Option<Picture> {
    let mut picture = lay_out(size)?;
    if scene_of(&mut picture).add_notes(highlight) {
        return Some(picture);
    }
    let rows_height = highlight.notes.len() as f64 * (2.0 * LINE_HEIGHT + GRID) + LEAST_LINE;
    let smaller = if size.is_narrow() {
        Size { height: (size.height - rows_height).max(size.height / 2.0), ..size }
    } else {
        Size { width: size.width - COLUMN_WIDTH, ..size }
    };
    let mut picture = lay_out(smaller)?;
    let scene = scene_of(&mut picture);
    // An enlarged picture has fewer units than it was asked for.
    let scale = scene.size.width / smaller.width;
    scene.size =
        Size { width: (size.width * scale).floor(), height: (size.height * scale).floor() };
    scene.add_notes(highlight);
    Some(picture)
}

/// A thing that holds its note within its own area, as the row of a chart does.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct NoteRoom {
    pub(crate) name: String,
    /// What the note's line points at, or `None` for the thing's first text.
    pub(crate) target: Option<Rect>,
    /// The areas of what the thing shows besides the scene's shapes.
    pub(crate) taken: Vec<Rect>,
}

/// A note's lines in their place, and the ends of its line.
struct PlacedNote {
    lines: Vec<String>,
    area: Rect,
    ends: [Point; 2],
}

impl Scene {
    pub(crate) fn add_note_room(&mut self, room: NoteRoom) {
        self.note_rooms.push(room);
    }

    /// Adds the notes on the things that the picture has. Returns whether each has found a place.
    fn add_notes(&mut self, highlight: &Highlight) -> bool {
        if highlight.notes.is_empty() {
            return true;
        }
        let picks = self.list_picks(&[]);
        let mut taken = self.taken_areas();
        let mut are_all_placed = true;
        for name in &highlight.names {
            let of_thing = || picks.iter().filter(|pick| pick.name == *name);
            let Some((note, first)) = highlight.note_on(name).zip(of_thing().next()) else {
                continue;
            };
            self.describe(&format!("{}: {note}.", first.label));
            let room = self.note_rooms.iter().find(|room| room.name == *name);
            let targets: Vec<Rect> = match room {
                Some(room) => {
                    let title = || {
                        self.texts().map(|(_, area)| area).find(|area| first.area.contains(*area))
                    };
                    Vec::from_iter(room.target.or_else(title))
                }
                None => of_thing().map(|pick| pick.area).collect(),
            };
            let others = self.labelled.iter().filter(|pick| room.is_none() || pick.name != *name);
            let mut blocked: Vec<Rect> = others.map(|pick| pick.area).collect();
            blocked.extend(room.iter().flat_map(|room| &room.taken).chain(&taken));
            let place = |bounds: Rect| self.place_note(note, &targets, bounds, &blocked);
            let whole = Rect::between([0.0, self.size.width], [0.0, self.size.height]);
            let placed = room.and_then(|_| place(first.area)).or_else(|| place(whole));
            let Some(PlacedNote { lines, area, ends }) = placed else {
                are_all_placed = false;
                continue;
            };
            self.begin_group(format!("note on {name}"), Point::default(), false);
            self.line(Paint::Strong, ends[0], ends[1]);
            for (line, row) in lines.into_iter().zip(0..) {
                let y = area.corner().y + (f64::from(row) + 0.5) * LINE_HEIGHT;
                self.text(Text::new(STYLE, Point::new(area.centre.x, y), line));
            }
            self.keep_bright();
            taken.push(area.grown(4.0));
            taken.extend(points_between(ends[0], ends[1]).map(|point| Rect::square(point, GRID)));
        }
        are_all_placed
    }

    /// Returns the free place within `bounds` whose line to one of the `targets` is shortest, and best crosses no text.
    fn place_note(
        &self,
        note: &str,
        targets: &[Rect],
        bounds: Rect,
        taken: &[Rect],
    ) -> Option<PlacedNote> {
        let mut places = Vec::new();
        let wrappings = WIDTHS.map(|width| wrapped(note, width));
        for lines in &wrappings {
            let width = lines.iter().map(|line| STYLE.width(line)).fold(0.0, f64::max);
            let height = lines.len() as f64 * LINE_HEIGHT;
            let steps = |start: f64, room: f64, length: f64| {
                (0..((room - length) / GRID).ceil() as u32)
                    .map(move |step| start + length / 2.0 + f64::from(step) * GRID)
            };
            for y in steps(bounds.corner().y, bounds.height, height) {
                for area in steps(bounds.corner().x, bounds.width, width)
                    .map(|x| Rect::new(Point::new(x, y), width, height))
                {
                    let ends_at = |target: &Rect| {
                        let end = target.nearest_to(area.centre);
                        [area.nearest_to(end), end]
                    };
                    let length = |[start, end]: &[Point; 2]| start.distance(*end);
                    let ends = targets
                        .iter()
                        .map(ends_at)
                        .min_by(|one, other| length(one).total_cmp(&length(other)))?;
                    // Of two equally near places, the one with fewer lines is better.
                    places.extend(
                        (length(&ends) >= LEAST_LINE)
                            .then(|| (length(&ends) + height / 3.0, lines, area, ends)),
                    );
                }
            }
        }
        let texts: Vec<Rect> = self.texts().map(|(_, area)| area).collect();
        let mut best: Option<(f64, PlacedNote)> = None;
        for (cost, lines, area, ends) in places {
            let is_better = |cost: f64| best.as_ref().is_none_or(|(least, _)| cost < *least);
            if !is_better(cost) || taken.iter().any(|other| other.overlaps(area)) {
                continue;
            }
            let is_on_text =
                |point: Point| texts.iter().any(|text| text.overlaps(Rect::square(point, 2.0)));
            let is_crossing =
                points_between(ends[0], ends[1].stepped(ends[0], 4.0)).any(is_on_text);
            let cost = cost + if is_crossing { CROSSING_COST } else { 0.0 };
            if is_better(cost) {
                best = Some((cost, PlacedNote { lines: lines.clone(), area, ends }));
            }
        }
        best.map(|(_, note)| note)
    }

    /// Lists the areas of all shapes of the still picture.
    fn taken_areas(&self) -> Vec<Rect> {
        let mut areas = Vec::new();
        for group in self.groups.iter().filter(|group| !group.is_passing) {
            for shape in &group.shapes {
                let own_areas = match shape {
                    Shape::Box(_, area, _) | Shape::Value(_, area) => vec![area.grown(3.0)],
                    Shape::Text(text) => vec![text.area().grown(3.0)],
                    Shape::Path(paint, path) => {
                        areas_along(path, Point::default(), 1.0, thickness(*paint))
                    }
                    Shape::ScaledPath(paint, path, origin, unit) => {
                        areas_along(path, *origin, *unit, thickness(*paint))
                    }
                    Shape::TextOnPath(_, path) => {
                        areas_along(path, Point::default(), 1.0, LINE_HEIGHT)
                    }
                };
                areas.extend(own_areas.into_iter().map(|area| area.moved(group.origin)));
            }
        }
        areas
    }
}

/// Breaks a note into lines of at most this width, and within a word only if that is wider.
fn wrapped(mut note: &str, width: f64) -> Vec<String> {
    let mut lines = Vec::new();
    while !note.is_empty() {
        let (line, _) = STYLE.split_to_fit(note, width);
        let ends = line.char_indices().map(|(index, letter)| index + letter.len_utf8());
        let end = ends
            .take_while(|end| STYLE.width(line[..*end].trim_end()) <= width)
            .last()
            .unwrap_or(line.len());
        lines.push(line[..end].trim_end().to_owned());
        note = note[end..].trim_start();
    }
    lines
}

/// Returns the width to keep free along a path. The bands of the ring are thick lines.
const fn thickness(paint: Paint) -> f64 {
    match paint {
        Paint::Band | Paint::OwnedBand(_) | Paint::MovedBand(_) | Paint::MarkedBand => 40.0,
        Paint::Track | Paint::Walk | Paint::WalkOn => 20.0,
        _ => GRID,
    }
}

/// Returns squares that cover an SVG path.
fn areas_along(path: &str, origin: Point, unit: f64, side: f64) -> Vec<Rect> {
    let path = BezPath::from_svg(path).expect("a scene's paths are valid");
    let placed = |point: kurbo::Point| origin.moved(point.x * unit, point.y * unit);
    let mut areas = Vec::new();
    let mut start = origin;
    let mut pen = origin;
    kurbo::flatten(path, 1.0 / unit, |element| {
        let end = element.end_point().map_or(start, placed);
        if matches!(element, PathEl::MoveTo(_)) {
            start = end;
        } else {
            areas.extend(points_between(pen, end).map(|point| Rect::square(point, side)));
        }
        pen = end;
    });
    areas
}

fn points_between(start: Point, end: Point) -> impl Iterator<Item = Point> {
    let count = (start.distance(end) / GRID).ceil().max(1.0) as u32;
    (0..=count).map(move |step| start.towards(end, f64::from(step) / f64::from(count)))
}

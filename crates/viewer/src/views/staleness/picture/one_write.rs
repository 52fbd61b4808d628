//! The layout of "One write": the writer, a lane for each replica, and the readers, under the inconsistency window.

use ringside_lab::format::{capitalised, first_few, wait};
use ringside_lab::views::staleness::one_write::{
    Lane, OneWrite, OtherWrite, Read, Segment, WriteFate,
};
use ringside_lab::{Instant, Operation};
use ringside_language::text;

use super::{Chart, GAP, LINE};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::drawing::values::ValueMarks;
use crate::format::short_key;
use crate::views::staleness::WriteChart;
use crate::views::staleness::one_write::{TimeScale, client_name, route_name};

/// The room for the names of the rows.
const LEFT: f64 = 62.0;
/// The heights at which the window begins, and of the writer's bar.
const WINDOW_TOP: f64 = 26.0;
const WRITER: f64 = 64.0;
const BAR: f64 = 12.0;
/// The height of the row of the other writes.
const OTHER_WRITES: f64 = WRITER + 22.0;
const FOLD_WIDTH: f64 = 10.0;
const LEAST_LANE_PITCH: f64 = 30.0;
const MAX_LANES: usize = 6;
/// The most values that are named in one lane.
const MAX_NAMED_VALUES: usize = 3;

struct Picture<'chart> {
    scene: &'chart mut Scene,
    write: &'chart OneWrite,
    marks: &'chart ValueMarks,
    scale: &'chart TimeScale,
    /// The heights of the readers' bar and of the time axis.
    reader: f64,
    axis: f64,
}

/// A lane with its place.
struct Row<'chart> {
    lane: &'chart Lane,
    name: String,
    middle: f64,
    height: f64,
}

impl Row<'_> {
    fn edges(&self) -> [f64; 2] {
        [self.middle - self.height / 2.0, self.middle + self.height / 2.0]
    }
}

impl Chart {
    pub fn of_one_write(data: Option<&WriteChart>, marks: &ValueMarks, size: Size) -> Self {
        let mut chart = Self::new(size);
        let Some(WriteChart { write, faults, scale }) = data else {
            for y in [-60.0, 0.0, 60.0] {
                chart.scene.rect(
                    Paint::Absent,
                    Rect::new(size.centre().moved(0.0, y), 0.8 * size.width, 40.0),
                    4.0,
                );
            }
            chart.scene.describe(text!("One write"));
            return chart;
        };
        let axis = size.height - if faults.is_empty() { 26.0 } else { 46.0 };
        let mut picture =
            Picture { scene: &mut chart.scene, write, marks, scale, reader: axis - 38.0, axis };
        let rows = picture.rows();
        picture.draw_window();
        picture.scene.line(
            Paint::Line,
            Point::new(LEFT, axis),
            Point::new(picture.x_of(1.0), axis),
        );
        picture.scene.keep_bright();
        picture.draw_named(client_name(write.request, "writer"), &Picture::draw_writer);
        picture.draw_other_writes();
        for row in &rows {
            picture.draw_named(row.lane.node.to_string(), &|picture| picture.draw_lane(row));
        }
        picture.draw_folds(&rows);
        let reader = write.read.as_ref().map(|read| client_name(read.request, "reads"));
        picture.draw_named(reader.unwrap_or_else(|| "reads".to_owned()), &|picture| {
            picture.draw_reads(&rows);
        });
        for row in &rows {
            picture.draw_named(row.lane.node.to_string(), &|picture| picture.label_lane(row));
        }
        picture.draw_axis(faults);
        chart
    }
}

impl<'chart> Picture<'chart> {
    /// Draws a thing that can be highlighted.
    fn draw_named(&mut self, name: String, draw: &dyn Fn(&mut Self)) {
        let start = self.scene.next_shape();
        draw(self);
        self.scene.name_since(start, name);
    }

    fn x_of(&self, place: f64) -> f64 {
        LEFT + place * (self.scene.size.width - LEFT - GAP)
    }

    fn x(&self, at: Instant) -> f64 {
        self.x_of(self.scale.place(at))
    }

    /// Adds a text, moved sideways as far as it takes to keep it in the picture.
    fn label(&mut self, mut text: Text) -> bool {
        let area = text.area();
        let left = area.corner().x;
        text.at.x += (self.scene.size.width - 1.0 - left - area.width).min(0.0).max(1.0 - left);
        self.scene.try_text(text)
    }

    fn name_row(&mut self, name: &str, y: f64) {
        let style = if TextStyle::Bold.width(name) < LEFT - GAP {
            TextStyle::Bold
        } else {
            TextStyle::StrongNote
        };
        self.scene.try_text(
            Text::new(style, Point::new(1.0, y), style.fit(name, LEFT - GAP)).aligned(Align::Start),
        );
    }

    /// Gives lanes to the nodes that answered the read or lag most. The slowest of the others stands for them all.
    fn rows(&self) -> Vec<Row<'chart>> {
        let top = if self.write.other_writes.is_empty() { WRITER } else { OTHER_WRITES } + 14.0;
        let bottom = self.reader - 26.0;
        let max_count = (((bottom - top) / LEAST_LANE_PITCH) as usize).clamp(3, MAX_LANES);
        let mut lanes: Vec<&Lane> = self.write.lanes.iter().collect();
        let hidden_count = lanes.len().saturating_sub(max_count);
        if hidden_count > 0 {
            ringside_sorted::sort_few_by_key(&mut lanes, |lane| {
                let mut answers = self.write.read.iter().flat_map(|read| &read.answers);
                let arrival_us = lane.arrival().map_or(u64::MAX, |segment| segment.from.as_us());
                std::cmp::Reverse((
                    answers.any(|(node, _)| *node == lane.node),
                    lane.is_of_replica(),
                    arrival_us,
                ))
            });
            lanes.truncate(max_count);
            ringside_sorted::sort_few_by_key(&mut lanes[..max_count - 1], |lane| lane.node);
        }
        let pitch = (bottom - top) / lanes.len().max(1) as f64;
        let row = |(index, lane): (usize, &'chart Lane)| Row {
            lane,
            name: if hidden_count > 0 && index + 1 == max_count {
                format!("{} +{hidden_count}", lane.node)
            } else {
                lane.node.to_string()
            },
            middle: top + (index as f64 + 0.5) * pitch,
            height: if lane.is_of_replica() {
                (pitch - LINE - 2.0).clamp(22.0, 46.0)
            } else {
                LINE
            },
        };
        lanes.into_iter().enumerate().map(row).collect()
    }

    fn draw_window(&mut self) {
        let (Some([ok, closed]), Some(places)) =
            (self.write.window(), self.scale.window(self.write))
        else {
            return;
        };
        let [left, right] = places.map(|place| self.x_of(place));
        let time = wait(closed.since(ok));
        let gone = self.write.loss.as_ref().map(|loss| loss.last_copy_gone);
        let outlives_loss = gone.is_some_and(|gone| gone.is_none_or(|gone| gone > closed));
        let (title, ending) = match self.write.fate {
            WriteFate::Open => (text!("inconsistency window: {time} so far"), None),
            WriteFate::Lost(_) if outlives_loss => (text!("cannot win after {time}"), None),
            WriteFate::Lost(_) => (text!("lost after {time}"), Some(text!("lost"))),
            _ if ok == closed => (text!("no window").to_owned(), None),
            _ => (text!("inconsistency window: {time}"), Some(text!("converged"))),
        };
        self.scene.rect(
            Paint::BadShade,
            Rect::between([left, right], [WINDOW_TOP, self.axis]),
            0.0,
        );
        self.scene.line(Paint::Fallback, Point::new(left, WRITER), Point::new(left, self.axis));
        self.label(
            Text::word(Point::new(f64::midpoint(left, right), 11.0), &title).bad_if(right > left),
        );
        self.scene.describe(&format!("{}.", capitalised(&title)));
        let last_copy = gone.flatten().filter(|_| outlives_loss);
        let ending = last_copy
            .map(|at| (self.x(at), text!("last copy gone")))
            .or(ending.map(|word| (right, word)));
        if let Some((right, ending)) = ending {
            self.scene.line(
                Paint::Broken,
                Point::new(right, WINDOW_TOP),
                Point::new(right, self.axis),
            );
            let width = TextStyle::Note.width(ending) + GAP;
            let x = if right + width < self.scene.size.width {
                (right + GAP).max(left + 40.0)
            } else {
                right - width
            };
            self.label(Text::note(Point::new(x, WRITER), ending).aligned(Align::Start));
        }
    }

    /// Draws a request as a bar, which is never too short to see. Returns its ends.
    fn draw_bar(
        &mut self,
        paint: Paint,
        began: Instant,
        ended: Option<Instant>,
        y: f64,
    ) -> [f64; 2] {
        let ends = [began, ended.unwrap_or(self.write.until)].map(|at| self.x(at));
        let bar = Rect::between(ends, [y - BAR / 2.0, y + BAR / 2.0]);
        self.scene.rect(paint, Rect { width: bar.width.max(BAR), ..bar }, BAR / 2.0);
        ends
    }

    fn draw_writer(&mut self) {
        let write = self.write;
        let who = client_name(write.request, text!("writer" in "a row"));
        self.name_row(&who, WRITER);
        let has_failed = write.fate == WriteFate::Failed;
        let [left, right] = self.draw_bar(
            if has_failed { Paint::BadInk } else { Paint::Ink },
            write.began,
            write.ended,
            WRITER,
        );
        let value = write.value.as_deref().map_or_default(short_key);
        let verb = match write.operation {
            Operation::Delete => text!("deletes" in "person"),
            Operation::Add => text!("adds" in "person"),
            Operation::Subtract => text!("subtracts" in "person"),
            Operation::Remove => text!("removes" in "person"),
            _ => text!("writes" in "person"),
        };
        let action = format!("{verb} {value}");
        self.label(
            Text::note(Point::new(left, WRITER - 21.0), action.trim_end())
                .strong()
                .aligned(Align::Start),
        );
        self.scene.describe(&format!("{who} {}.", action.trim_end()));
        if write.ended.is_some() {
            let outcome = if has_failed { text!("failed") } else { text!("ok") };
            self.label(
                Text::word(Point::new(right + 9.0, WRITER), outcome)
                    .aligned(Align::Start)
                    .bad_if(has_failed),
            );
        }
    }

    /// Draws a bar for each other write, with its value beside it.
    fn draw_other_writes(&mut self) {
        let others =
            self.write.other_writes.iter().filter(|other| !self.scale.is_folded(other.began));
        let others: Vec<&OtherWrite> = others.collect();
        let Some(first) = others.first() else { return };
        let name_of = |other: &OtherWrite| client_name(other.request, text!("others"));
        let who = name_of(first);
        let is_one_writer = others.iter().all(|other| name_of(other) == who);
        self.name_row(if is_one_writer { &who } else { text!("others") }, OTHER_WRITES);
        let bar = |picture: &mut Self, other: &OtherWrite| {
            let paint = if other.has_failed { Paint::BadInk } else { Paint::Ink };
            let ends = picture.draw_bar(paint, other.began, other.ended, OTHER_WRITES);
            picture.scene.reserve(Rect::between(ends, [OTHER_WRITES - 1.0, OTHER_WRITES + 1.0]));
            ends
        };
        let bars: Vec<[f64; 2]> = others.iter().map(|other| bar(self, other)).collect();
        for (other, [left, right]) in others.iter().zip(bars).rev().take(MAX_NAMED_VALUES) {
            let value = name_values(std::slice::from_ref(&other.value));
            let note =
                |x, align| Text::note(Point::new(x, OTHER_WRITES), &value).strong().aligned(align);
            _ = self.scene.try_text(note(right + BAR, Align::Start))
                || self.scene.try_text(note(left - BAR, Align::End));
            self.scene.describe(&text!(
                "Another write of {value} begins at {time}.",
                time = self.name_time(other.began)
            ));
        }
    }

    /// Cuts through all lanes and the axis where time is folded.
    fn draw_folds(&mut self, rows: &[Row<'chart>]) {
        for [from, to] in self.scale.folds() {
            let x = f64::midpoint(self.x(from), self.x(to));
            let width = FOLD_WIDTH.min((self.x(to) - self.x(from)) / 2.0);
            let cuts = rows.iter().map(Row::edges).chain([[self.axis - 2.0, self.axis + 2.0]]);
            for [top, bottom] in cuts {
                let cut =
                    Rect::between([x - width / 2.0, x + width / 2.0], [top - 3.0, bottom + 3.0]);
                self.scene.rect(Paint::Paper, cut, 0.0);
                self.scene.reserve(Rect { height: bottom - top, ..cut });
                for side in [-0.5, 0.5] {
                    let edge = |y: f64, slant: f64| Point::new(x + side * width + slant, y);
                    self.scene.line(Paint::Strong, edge(top - 3.0, 2.0), edge(bottom + 3.0, -2.0));
                }
            }
        }
    }

    fn pieces(&self, lane: &'chart Lane) -> Vec<([f64; 2], &'chart Segment)> {
        self.scale
            .pieces(lane)
            .map(|(places, segment)| (places.map(|place| self.x_of(place)), segment))
            .collect()
    }

    /// Lists the stretches after the ok in which a replica lacks the write.
    fn stale_stretches(&self, lane: &'chart Lane) -> Vec<[f64; 2]> {
        let Some([ok, closed]) = self.write.window() else { return Vec::new() };
        let limit =
            if matches!(self.write.fate, WriteFate::Lost(_)) { self.x(closed) } else { f64::MAX };
        let lacks = |segment: &Segment| segment.is_replica && !segment.has_write;
        let pieces = self.pieces(lane);
        let runs = pieces
            .chunk_by(|one, next| lacks(one.1) == lacks(next.1))
            .filter(|run| lacks(run[0].1));
        runs.map(|run| [run[0].0[0].max(self.x(ok)), run[run.len() - 1].0[1].min(limit)])
            .filter(|[left, right]| left < right)
            .collect()
    }

    fn draw_lane(&mut self, row: &Row<'chart>) {
        self.name_row(&row.name, row.middle);
        let [top, bottom] = row.edges();
        self.scene.rect(
            Paint::Sheet,
            Rect::between([LEFT, self.x_of(self.scale.end)], [top, bottom]),
            0.0,
        );
        let mut left = LEFT;
        for ([_, right], segment) in self.pieces(row.lane) {
            // A busy key has more values than the lane has room for.
            if right - left < 2.0 {
                continue;
            }
            let values = &segment.values[segment.values.len().saturating_sub(3)..];
            for (value, stripe) in values.iter().zip(0..) {
                let edges = [stripe, stripe + 1]
                    .map(|edge| top + row.height * f64::from(edge) / values.len() as f64);
                let paint = value
                    .as_ref()
                    .map_or(Paint::Shade, |value| Paint::Tint(self.marks.mark_of(value).hue));
                self.scene.rect(paint, Rect::between([left, right], edges), 0.0);
            }
            left = right;
        }
        if let Some(arrival) = row.lane.arrival().filter(|arrival| !arrival.values.is_empty()) {
            let x = self.x(arrival.from);
            self.scene.line(Paint::Strong, Point::new(x, top), Point::new(x, bottom));
        }
        for ends in self.stale_stretches(row.lane) {
            self.scene.rect(Paint::Bad, Rect::between(ends, [top, bottom]), 0.0);
        }
    }

    /// Finds a free place of some width between two ends of a lane, and returns its left end.
    fn room_in(&mut self, [left, right]: [f64; 2], y: f64, width: f64) -> Option<Point> {
        let starts =
            (0..).map(|step| left + 4.0 + 8.0 * f64::from(step)).take_while(|x| x + width <= right);
        starts
            .map(|x| Point::new(x, y))
            .find(|at| self.scene.is_free(Rect::from_left(*at, width, 15.0)))
    }

    fn label_lane(&mut self, row: &Row<'chart>) {
        let mut named_count = 0;
        for (ends, segment) in self.pieces(row.lane) {
            let words = name_values(&segment.values);
            let marks_width = if segment.values.is_empty() { 0.0 } else { 20.0 };
            if named_count == MAX_NAMED_VALUES {
                break;
            }
            let whole =
                self.room_in(ends, row.middle, marks_width + TextStyle::StrongNote.width(&words));
            if let Some(at) =
                whole.or_else(|| self.room_in(ends, row.middle, 20.0)).filter(|_| marks_width > 0.0)
            {
                self.draw_marks(segment, at.moved(8.0, 0.0), 16.0);
            }
            if let Some(at) = whole {
                self.scene.text(
                    Text::note(at.moved(marks_width, 0.0), words).strong().aligned(Align::Start),
                );
                named_count += 1;
            }
        }
        for ends in self.stale_stretches(row.lane) {
            if let Some(at) =
                self.room_in(ends, row.middle, TextStyle::StrongNote.width(text!("stale")) + GAP)
            {
                self.scene.text(
                    Text::note(at.moved(GAP, 0.0), text!("stale"))
                        .strong()
                        .aligned(Align::Start)
                        .bad_if(true),
                );
            }
        }
        let node = row.lane.node;
        let below = row.edges()[1] + 10.0;
        if !row.lane.is_of_replica() {
            self.label(
                Text::note(Point::new(LEFT, below), text!("no replica")).aligned(Align::Start),
            );
        }
        let Some(arrival) = row.lane.arrival() else {
            return self.scene.describe(&text!("{node} still lacks the write."));
        };
        let time = self.name_time(arrival.from);
        self.scene.describe(&text!("{node} has it from {time}."));
        if let Some(route) = arrival.route.and_then(|route| route_name(route, self.write.request)) {
            self.label(
                Text::note(Point::new(self.x(arrival.from) + 4.0, below), route)
                    .aligned(Align::Start),
            );
            self.scene.describe(&format!("({route})"));
        }
    }

    fn draw_marks(&mut self, segment: &Segment, at: Point, size: f64) {
        let values: Vec<Option<&str>> = segment.values.iter().map(Option::as_deref).collect();
        self.scene.values(self.marks, &values, at, size);
        self.scene.reserve(Rect::square(at, size));
    }

    fn draw_reads(&mut self, rows: &[Row<'chart>]) {
        let write = self.write;
        for read in write.other_reads.iter().filter(|read| !self.scale.is_folded(read.began)) {
            let (paint, height) =
                if read.age.is_some() { (Paint::BadInk, 14.0) } else { (Paint::Ink, 5.0) };
            self.scene.rect(
                paint,
                Rect::new(Point::new(self.x(read.began), self.reader), 5.0, height),
                2.5,
            );
        }
        match &write.read {
            Some(read) => self.draw_selected_read(read, rows),
            None if write.other_reads.is_empty() => {}
            None => self.name_row(text!("reads" in "a line"), self.reader),
        }
    }

    fn draw_selected_read(&mut self, read: &Read, rows: &[Row<'chart>]) {
        let y = self.reader;
        let who = client_name(read.request, text!("reader" in "a row"));
        let is_stale = read.age.is_some();
        let [fill, line, disc] = if is_stale {
            [Paint::BadInk, Paint::Bad, Paint::Warning]
        } else {
            [Paint::Ink, Paint::Strong, Paint::Card]
        };
        self.name_row(&who, y);
        let [left, right] = self.draw_bar(fill, read.began, read.ended, y);
        for row in rows {
            let Some((_, at)) = read.answers.iter().find(|(node, _)| *node == row.lane.node) else {
                continue;
            };
            let dot = Point::new(self.x(*at), row.middle);
            self.scene.line(line, dot, Point::new(dot.x, y));
            self.scene.reserve(Rect::between([dot.x - 2.0, dot.x + 2.0], [dot.y, y - 26.0]));
            self.scene.circle(disc, dot, 13.0);
            self.draw_marks(row.lane.at(*at), dot, 16.0);
        }
        let verb = text!("reads" in "person");
        let action = match &read.values {
            Some(values) if is_stale => {
                format!("{verb} {}, {}", name_values(values), text!("stale"))
            }
            Some(values) => format!("{verb} {}", name_values(values)),
            None if read.ended.is_some() => text!("got an error").to_owned(),
            None => verb.to_owned(),
        };
        let fitted = TextStyle::StrongNote.fit(&action, self.scene.size.width - LEFT);
        self.label(
            Text::note(Point::new(left, y + 21.0), fitted)
                .strong()
                .aligned(Align::Start)
                .bad_if(is_stale),
        );
        let nodes: Vec<_> = read.answers.iter().map(|(node, _)| *node).collect();
        self.scene.describe(&format!("{who} {action} ({}).", first_few(&nodes, 5)));
        if let Some((age, ok)) = read.age.zip(self.write.ended) {
            let words = text!("age {time}", time = wait(age));
            let ok = self.x(ok);
            let half = TextStyle::Bold.width(&words) / 2.0;
            let x = if left - ok > 2.0 * half { f64::midpoint(ok, left) } else { ok - half - GAP };
            self.scene.line(Paint::Broken, Point::new(ok, y), Point::new(left, y));
            let places = [
                (x, y - 16.0),
                (left + half, y - 16.0),
                (right + half + BAR, y),
                (ok - half - GAP, y),
            ];
            places
                .into_iter()
                .any(|(x, y)| self.label(Text::word(Point::new(x, y), &words).bad_if(true)));
            self.scene.describe(&format!("{}.", capitalised(&words)));
        }
    }

    /// Names a moment by its distance from the ok, or from the beginning of a write that has none.
    fn name_time(&self, at: Instant) -> String {
        let zero = self.write.window().map_or(self.write.began, |[ok, _]| ok);
        if at < zero { format!("\u{2212}{}", wait(zero.since(at))) } else { wait(at.since(zero)) }
    }

    fn draw_axis(&mut self, faults: &[([Instant; 2], String)]) {
        let y = self.axis;
        let moments: Vec<Instant> = self.scale.moments.iter().map(|(at, _)| *at).collect();
        let changes =
            self.write.lanes.iter().flat_map(|lane| &lane.segments).map(|segment| segment.from);
        let last_copy = self.write.loss.iter().filter_map(|loss| loss.last_copy_gone);
        let most_needed = self.write.window().into_iter().flatten().chain(last_copy).chain(changes);
        for at in most_needed.filter(|at| *at >= self.write.began).chain(moments) {
            let foot = Point::new(self.x(at), y);
            let tick = Text::note(foot.moved(0.0, 15.0), self.name_time(at));
            if self.scene.is_free(Rect { width: tick.area().width + BAR, ..tick.area() }) {
                self.scene.text(tick);
                self.scene.line(Paint::Line, foot, foot.moved(0.0, 5.0));
            }
        }
        for [from, to] in self.scale.folds() {
            let middle = Point::new(f64::midpoint(self.x(from), self.x(to)), y - 15.0);
            self.scene.try_text(Text::note(middle, format!("+{}", wait(to.since(from)))));
        }
        for (ends, name) in faults {
            let [left, right] = ends.map(|at| self.x(at));
            self.scene.rect(Paint::BadInk, Rect::between([left, right], [y + 25.0, y + 28.0]), 0.0);
            self.label(
                Text::note(Point::new(left, y + 37.0), name).aligned(Align::Start).bad_if(true),
            );
        }
    }
}

fn name_values(values: &[Option<String>]) -> String {
    let name =
        |value: &Option<String>| value.as_deref().map_or(text!("deleted").to_owned(), short_key);
    match values {
        [] => text!("nothing").to_owned(),
        [_] | [_, _] => values.iter().map(name).collect::<Vec<_>>().join(", "),
        _ => text!("{number} values", number = values.len()),
    }
}

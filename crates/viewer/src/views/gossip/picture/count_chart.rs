//! A small chart that counts nodes over time, as a staircase.

use std::fmt::Write;

use ringside_lab::Instant;
use ringside_lab::axis::Axis;
use ringside_lab::views::gossip::CountStep;
use ringside_language::text;

use crate::drawing::scene::{Align, Paint, Rect, Scene, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;

/// With more nodes than this, the steps have no names, and only the ends of the vertical axis have lines.
const MAX_NAMED_NODES: usize = 8;
/// The height of the title and the summary.
const HEAD_HEIGHT: f64 = 62.0;
/// The time axis reaches this far, in times of the last step. Later time would only squeeze the steps.
const AXIS_REACH: f64 = 1.25;
/// The least length of the time axis while there is no step, in milliseconds.
const LEAST_WAIT_MS: f64 = 1_000.0;

pub(super) struct CountChart {
    pub(super) title: String,
    /// The moment from which time counts, with its name. It is `None` if nothing has happened.
    pub(super) origin: Option<(Instant, &'static str)>,
    pub(super) steps: Vec<CountStep>,
    /// The number of nodes that could be counted.
    pub(super) node_count: usize,
}

impl CountChart {
    pub(super) fn draw(&self, scene: &mut Scene, room: Rect, now: Instant) {
        scene.begin_group("chart".to_owned(), Point::default(), false);
        let summary = self.summary();
        scene.describe(&format!("{}: {summary}.", self.title));
        let corner = room.corner();
        for (style, y, words) in
            [(TextStyle::Bold, 11.0, &self.title), (TextStyle::Note, 31.0, &summary)]
        {
            let text = Text::new(style, corner.moved(0.0, y), style.fit(words, room.width));
            scene.text(text.aligned(Align::Start));
        }
        let plot = Rect::between(
            [corner.x + 32.0, corner.x + room.width - 32.0],
            [corner.y + HEAD_HEIGHT, corner.y + room.height - 25.0],
        );
        let most =
            self.steps.iter().map(|step| step.count).fold(self.node_count.max(1), usize::max);
        let zero = plot.corner().moved(0.0, plot.height);
        let y_of = |count: usize| zero.y - plot.height * count as f64 / most as f64;
        let has_all_lines = most <= MAX_NAMED_NODES && plot.height >= 18.0 * most as f64;
        for count in (0..=most).step_by(if has_all_lines { 1 } else { most }) {
            let start = Point::new(zero.x, y_of(count));
            scene.line(Paint::Rule, start, start.moved(plot.width, 0.0));
            scene.text(Text::note(start.moved(-6.0, 0.0), count.to_string()).aligned(Align::End));
        }
        let Some((from, name)) = self.origin else { return };
        let elapsed_ms = now.since(from).as_ms();
        let length_ms = self.steps.last().map_or(elapsed_ms.max(LEAST_WAIT_MS), |last| {
            (AXIS_REACH * last.at.since(from).as_ms()).max(10.0)
        });
        let axis = Axis::linear_ms("", length_ms);
        let x_of = |ms: f64| zero.x + plot.width * (ms / axis.to).min(1.0);
        scene.text(Text::note(zero.moved(-16.0, 16.0), name).aligned(Align::Start));
        for tick in axis.ticks.iter().skip(1).rev() {
            let label = Text::note(
                Point::new(x_of(tick.value), zero.y + 16.0),
                format::configured_duration_ms(tick.value),
            );
            if scene.is_free(Rect { width: label.area().width + 8.0, ..label.area() }) {
                scene.line(Paint::Line, label.at.moved(0.0, -16.0), label.at.moved(0.0, -11.0));
                scene.text(label);
            }
        }
        let corners = self
            .steps
            .iter()
            .map(|step| Point::new(x_of(step.at.since(from).as_ms()), y_of(step.count)));
        let mut path = format!("M{}", svg_point(zero));
        for Point { x, y } in corners.clone() {
            _ = write!(path, "H{x:.1}V{y:.1}");
        }
        scene.path(Paint::Thick, format!("{path}H{:.1}", x_of(elapsed_ms)));
        for (step, corner) in self.rise().iter().zip(corners).filter(|_| has_all_lines) {
            let name = TextStyle::StrongNote.fit(&step.node.to_string(), 50.0);
            scene
                .try_text(Text::note(corner.moved(-4.0, -11.0), name).strong().aligned(Align::End));
        }
        scene.keep_bright();
    }

    /// Returns the steps until the count first falls.
    fn rise(&self) -> &[CountStep] {
        let length =
            self.steps.iter().zip(1..).take_while(|(step, count)| step.count == *count).count();
        &self.steps[..length]
    }

    /// Says when the first node was counted, and when all were.
    fn summary(&self) -> String {
        let Some(((from, _), first)) = self.origin.zip(self.steps.first()) else {
            return text!("none so far" in "nodes").to_owned();
        };
        let time_of = |step: &CountStep| format::wait(step.at.since(from));
        let all = self.steps.iter().find(|step| step.count >= self.node_count);
        let count = self.steps.last().map_or(0, |last| last.count);
        match all.filter(|_| count >= self.node_count).map(time_of) {
            Some(all) if first.at == from || self.node_count == 1 => text!("all after {all}"),
            Some(all) => text!("first after {first}, all after {all}", first = time_of(first)),
            None => text!("{count} of {all} now", all = self.node_count),
        }
    }
}

//! A live chart: strips of values on one time axis that scrolls.

use ringside_lab::axis::{Axis, Scale, Tick, Unit};
use ringside_lab::format::configured_duration_ms;
use ringside_lab::slo::Standing;
use ringside_lab::{Duration, Instant};
use ringside_language::text;

/// The span of virtual time that the chart shows.
pub const SPAN: Duration = Duration::from_secs(60);

/// The distance between two ticks of the time axis, in seconds.
const TICK_S: u64 = 20;

/// The least distance between two labels of a vertical axis, as a share of its height.
const LEAST_LABEL_DISTANCE: f64 = 0.3;

/// A chart of the last minute.
#[derive(Clone, Debug, PartialEq)]
pub struct Strips {
    /// The time axis, in milliseconds.
    pub time: Axis,
    /// The strips, from the top.
    pub strips: Vec<Strip>,
    /// The partitions, which shade all strips.
    pub partitions: Vec<TimeSpan>,
    /// The changes of the cluster, oldest first.
    pub marks: Vec<Mark>,
}

/// One quantity over time.
#[derive(Clone, Debug, PartialEq)]
pub struct Strip {
    /// The vertical axis, which has the name of the quantity. It holds still, unless a value exceeds it.
    pub axis: Axis,
    /// The end of each second in milliseconds, with its value or `None` if nothing was measured in it.
    pub values: Vec<(f64, Option<f64>)>,
    /// The figure beside the strip, or `None` if nothing was measured.
    pub current_value: Option<String>,
    /// The length of the latest period that the figure covers, in milliseconds.
    pub period_ms: f64,
    /// Whether any value above zero is bad, and so drawn in red.
    pub is_harm: bool,
    /// Whether the figure is bad.
    pub is_alarming: bool,
    /// The threshold of the SLO, if the quantity has one.
    pub threshold: Option<f64>,
    /// The standing against that SLO, in a chart of SLOs.
    pub standing: Option<Standing>,
    /// The alerts on that SLO.
    pub alerts: Vec<TimeSpan>,
}

/// A span of the time axis, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TimeSpan {
    /// Its beginning.
    pub from_ms: f64,
    /// Its end.
    pub to_ms: f64,
}

/// A labelled moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// The moment, in milliseconds.
    pub at_ms: f64,
    /// What holds from then on.
    pub label: String,
}

/// Returns the first moment that the chart shows now.
pub(crate) fn first_shown_instant(now: Instant) -> Instant {
    Instant::from_us(now.as_us().saturating_sub(SPAN.as_us()))
}

/// Returns a moment in milliseconds.
pub(crate) fn ms(moment: Instant) -> f64 {
    moment.since(Instant::ZERO).as_ms()
}

/// Returns the time axis. It stands still for the first minute, and then ends at the present.
pub(crate) fn time_axis(now: Instant) -> Axis {
    let from = ms(first_shown_instant(now));
    let to = from + SPAN.as_ms();
    let first_s = (from / 1e3).ceil() as u64;
    let seconds = first_s.next_multiple_of(TICK_S)..=(to / 1e3) as u64;
    let tick = |second: u64| Tick { value: second as f64 * 1e3, text: format!("{second} s") };
    let ticks = seconds.step_by(TICK_S as usize).map(tick).collect();
    Axis { name: String::new(), scale: Scale::Linear, unit: Unit::Moment, from, to, ticks }
}

/// Returns a vertical axis from zero, with one tick at its top.
pub(crate) fn value_axis(name: impl Into<String>, unit: Unit, scale: Scale, to: f64) -> Axis {
    let text = tick_text(unit, to);
    Axis { name: name.into(), scale, unit, from: 0.0, to, ticks: vec![Tick { value: to, text }] }
}

fn tick_text(unit: Unit, value: f64) -> String {
    if unit == Unit::Ms {
        configured_duration_ms(value)
    } else {
        ringside_lab::axis::format_value(unit, value)
    }
}

/// Returns the axis of a share. It is logarithmic above a thousandth, so that a few stale reads are visible.
pub(crate) fn share_axis(name: &str) -> Axis {
    let mut axis = value_axis(name, Unit::Share, Scale::LinearThenLog(0.001), 1.0);
    axis.ticks.extend(
        [0.1, 0.01].map(|value| Tick { value, text: ringside_lab::format::percent(value) }),
    );
    axis
}

impl Strip {
    /// Creates a strip without an SLO, whose figure is the value of the last second.
    pub(crate) fn new(mut axis: Axis, values: Vec<(f64, Option<f64>)>, is_harm: bool) -> Self {
        let highest = values.iter().filter_map(|(_, value)| *value).fold(0.0, f64::max);
        // The top grows in large steps, so that the axis rarely changes.
        while axis.to < highest {
            axis = value_axis(axis.name, axis.unit, axis.scale, 5.0 * axis.to.max(1.0));
        }
        let last = values.last().and_then(|(_, value)| *value);
        let strip = Self {
            current_value: None,
            period_ms: 0.0,
            is_alarming: false,
            axis,
            values,
            is_harm,
            threshold: None,
            standing: None,
            alerts: Vec::new(),
        };
        strip.with_figure(last, 1_000.0)
    }

    /// Sets the figure to `value`, which was measured over the last `period_ms`.
    pub(crate) fn with_figure(self, value: Option<f64>, period_ms: f64) -> Self {
        let axis = &self.axis;
        let write = |value: f64| match axis.unit {
            // Below one percent, rounding would hide that anything is wrong.
            Unit::Share if value < 0.01 => axis.format_value((value * 1e3).ceil() / 1e3),
            Unit::Share => axis.format_value((value * 100.0).round() / 100.0),
            _ => axis.format_value(value),
        };
        let current_value = value.map(write);
        Self { current_value, period_ms, is_alarming: self.is_harm && value > Some(0.0), ..self }
    }

    /// Lists the labels of the axis, each with its height from 0 to 1. In a chart of SLOs, the target has a label too.
    pub fn axis_labels(&self) -> Vec<(f64, String)> {
        let target = self
            .threshold
            .filter(|_| self.standing.is_some())
            .map(|value| (self.axis.position(value), tick_text(self.axis.unit, value)));
        let ticks =
            self.axis.ticks.iter().map(|tick| (self.axis.position(tick.value), tick.text.clone()));
        let mut labels = Vec::from_iter(target);
        for (height, text) in ticks {
            if labels.iter().all(|(other, _)| (other - height).abs() >= LEAST_LABEL_DISTANCE) {
                labels.push((height, text));
            }
        }
        labels
    }

    /// Names the period that the figure covers: `last 5 s`.
    pub fn period_label(&self) -> String {
        text!("last {period}", period = configured_duration_ms(self.period_ms))
    }
}

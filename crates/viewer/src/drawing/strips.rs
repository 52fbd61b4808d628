//! A live chart: strips of values on one time axis that scrolls.

use ringside_lab::Duration;
use ringside_lab::axis::{Axis, Scale, Tick, Unit, format_value, round_step};
use ringside_lab::format::configured_duration_ms;
use ringside_lab::staleness::Phase;

/// The longest span of virtual time that the chart shows.
pub const SPAN: Duration = Duration::from_secs(60);

/// The step by which the time axis grows, in milliseconds.
const GROWTH_MS: f64 = 20_000.0;

/// A chart of the last minute.
#[derive(Clone, Debug, PartialEq)]
pub struct Strips {
    /// The time axis, in milliseconds. In a chart of the user's reads, it counts these reads instead.
    pub time: Axis,
    /// The strips, from the top.
    pub strips: Vec<Strip>,
    /// The partitions, which shade all strips.
    pub partitions: Vec<TimeSpan>,
    /// The changes of the cluster, oldest first.
    pub marks: Vec<Mark>,
    /// The phases of traffic, oldest first, including those that have left the chart.
    pub phases: Vec<NamedPhase>,
}

/// A phase with the name of the change that began it.
#[derive(Clone, Debug, PartialEq)]
pub struct NamedPhase {
    /// The change, such as `Partition` or `R 2, W 2`.
    pub name: String,
    /// Its beginning and its end.
    pub span: TimeSpan,
    /// Its requests.
    pub counts: Phase,
}

/// One plot of the chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Strip {
    /// The vertical axis, which is linear.
    pub axis: Axis,
    /// The lines. The first is solid, and a second is dashed.
    pub lines: Vec<Series>,
    /// The SLO that the strip is about.
    pub slo: Option<SloRow>,
}

/// One quantity over time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Series {
    /// The middle of each second in milliseconds, with its value or `None` if nothing was measured in it.
    pub values: Vec<(f64, Option<f64>)>,
    /// The large figure beside the line, or `None` if nothing was measured.
    pub figure: Option<String>,
    /// The words below that figure.
    pub name: String,
    /// Whether the line is red.
    pub is_harm: bool,
    /// Whether the figure is red.
    pub is_alarming: bool,
    /// The figure of each phase.
    pub labels: Vec<PhaseLabel>,
}

/// The figure of a phase, which stands at its line.
#[derive(Clone, Debug, PartialEq)]
pub struct PhaseLabel {
    /// The phase's beginning and end.
    pub span: TimeSpan,
    /// The value above which the label stands.
    pub value: f64,
    /// The figure.
    pub text: String,
}

/// The state of an SLO.
#[derive(Clone, Debug, PartialEq)]
pub struct SloRow {
    /// The SLO in words.
    pub statement: String,
    /// Its threshold.
    pub threshold: Tick,
    /// Whether it is met, in a word.
    pub verdict: &'static str,
    /// The times in which an alert was firing.
    pub alerts: Vec<TimeSpan>,
    /// What will clear the alert, while one is firing.
    pub clearing: Option<String>,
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

/// Returns the time axis. It begins with the traffic, grows in steps to a minute, and then ends at the present.
pub(crate) fn time_axis(start_ms: f64, now_ms: f64) -> Axis {
    let from = start_ms.max(now_ms - SPAN.as_ms());
    let length = (((now_ms - from) / GROWTH_MS).ceil() * GROWTH_MS).clamp(GROWTH_MS, SPAN.as_ms());
    let to = from + length;
    let step_s = if length > GROWTH_MS { 10 } else { 5 };
    let seconds = ((from / 1e3).ceil() as u64).next_multiple_of(step_s)..=(to / 1e3) as u64;
    let tick = |second: u64| Tick { value: second as f64 * 1e3, text: format!("{second} s") };
    let ticks = seconds.step_by(step_s as usize).map(tick).collect();
    Axis { name: String::new(), scale: Scale::Linear, unit: Unit::Moment, from, to, ticks }
}

impl Strip {
    /// Creates a strip whose axis runs from zero to a round value, which holds the lines and is at least `least_top`.
    pub(crate) fn new(name: &str, unit: Unit, least_top: f64, lines: Vec<Series>) -> Self {
        let values = lines.iter().flat_map(|line| &line.values).filter_map(|(_, value)| *value);
        let highest = values.fold(least_top, f64::max);
        let to = match unit {
            Unit::Share if highest >= 0.05 => {
                [0.05, 0.25, 0.5].into_iter().find(|top| highest <= *top).unwrap_or(1.0)
            }
            _ => round_step(highest),
        };
        let step_count = if lines.len() > 1 { 5 } else { 1 };
        let ticks = (0..=step_count).map(|step| {
            let value = to * f64::from(step) / f64::from(step_count);
            let text = match unit {
                Unit::Ms if step == 0 => "0".to_owned(),
                Unit::Ms => configured_duration_ms(value),
                _ => format_value(unit, value),
            };
            Tick { value, text }
        });
        let axis = Axis {
            name: name.to_owned(),
            scale: Scale::Linear,
            unit,
            from: 0.0,
            to,
            ticks: ticks.collect(),
        };
        Self { axis, lines, slo: None }
    }
}

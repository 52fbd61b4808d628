//! A live chart: strips of values on one time axis that scrolls.

use ringside_lab::Duration;
use ringside_lab::axis::{Axis, Scale, Tick, Unit, format_value, round_step};
use ringside_lab::format::configured_duration_ms;
use ringside_lab::plot::Table;
use ringside_lab::slo::Severity;
use ringside_lab::staleness::{ClusterChange, Phase};
use ringside_language::text;

/// The longest span of virtual time that a scrolling chart shows.
pub const SPAN: Duration = Duration::from_secs(60);

/// The step by which the time axis grows, in milliseconds.
const GROWTH_MS: f64 = 20_000.0;

/// A chart of the last minute, or of the whole run.
#[derive(Clone, Debug, PartialEq)]
pub struct Strips {
    /// The time axis, in milliseconds. In a chart of the user's reads, it counts these reads instead.
    pub time: Axis,
    /// The strips, from the top.
    pub strips: Vec<Strip>,
    /// The partitions, which shade all strips.
    pub partitions: Vec<TimeSpan>,
    /// The times in which a node was down.
    pub downtimes: Vec<TimeSpan>,
    /// The changes of the cluster, oldest first.
    pub marks: Vec<Mark>,
    /// The time in milliseconds and the name of the fault that an incident's review reveals.
    pub fault: Option<(f64, String)>,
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
    /// The median latency of the kind of request that the chart shows.
    pub median_ms: Option<f64>,
    /// The 99th percentile of that latency.
    pub p99_ms: Option<f64>,
    /// If the phase began with a backlog: the time within which all earlier writes reached their replicas.
    pub convergence_ms: Option<f64>,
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
    /// A remark about the whole plot.
    pub note: Option<String>,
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
    /// The index of the SLO in [`Lab::slos`](ringside_lab::Lab::slos).
    pub index: usize,
    /// The SLO in words: those before its limit, and those after it.
    pub words: [String; 2],
    /// Its limit.
    pub limit: Tick,
    /// Whether the line is drawn upside down, because it measures failures and the SLO speaks of successes.
    pub falls: bool,
    /// The limits that the user can choose from.
    pub choices: Vec<Tick>,
    /// Its alert, or else whether it is met, in a word.
    pub verdict: &'static str,
    /// The alert that is firing.
    pub severity: Severity,
    /// The times in which an alert was firing.
    pub alerts: Vec<(Severity, TimeSpan)>,
    /// The share of the error budget that is left, from 0 to 1, or `None` if too little was measured.
    pub budget: Option<f64>,
}

impl SloRow {
    /// Returns the SLO in words.
    pub fn statement(&self) -> String {
        self.words.join(&self.limit.text)
    }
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
    pub changes: Vec<ClusterChange>,
}

impl Mark {
    /// Names the changes.
    pub fn label(&self) -> String {
        self.changes.iter().map(|change| change.label.as_str()).collect::<Vec<_>>().join("; ")
    }
}

impl Strips {
    /// Returns the values of all lines as a table, the latest first.
    pub fn table(&self, max_rows: usize) -> Table {
        let lines = || {
            self.strips.iter().flat_map(|strip| strip.lines.iter().map(move |line| (strip, line)))
        };
        let times = lines().next().map_or(&[][..], |(_, line)| &line.values);
        let row = |(index, (at_ms, _)): (usize, &(f64, Option<f64>))| {
            let cells = lines().map(|(strip, line)| {
                line.values[index]
                    .1
                    .map_or("\u{2013}".to_owned(), |value| strip.axis.format_value(value))
            });
            std::iter::once(self.time.format_value(*at_ms)).chain(cells).collect()
        };
        Table {
            headers: std::iter::once(text!("at" in "a time").to_owned())
                .chain(lines().map(|(_, line)| line.name.clone()))
                .collect(),
            rows: times.iter().enumerate().rev().take(max_rows).map(row).collect(),
            omitted_row_count: times.len().saturating_sub(max_rows),
        }
    }
}

/// Returns the time axis from a moment up to the present. It grows in steps.
pub(crate) fn time_axis(from: f64, now_ms: f64) -> Axis {
    // The tolerance keeps a rounding error from adding a step to a full minute.
    let length = ((now_ms - from) / GROWTH_MS - 1e-9).ceil().max(1.0) * GROWTH_MS;
    let to = from + length;
    let step_s = match length {
        ..=GROWTH_MS => 5,
        ..=100_000.0 => 10,
        _ => 60 * round_step(length / 360_000.0).max(1.0) as u64,
    };
    let seconds = ((from / 1e3).ceil() as u64).next_multiple_of(step_s)..=(to / 1e3) as u64;
    let tick = |second: u64| Tick {
        value: second as f64 * 1e3,
        text: if step_s < 60 { format!("{second} s") } else { format!("{} min", second / 60) },
    };
    let ticks = seconds.step_by(step_s as usize).map(tick).collect();
    Axis { name: String::new(), scale: Scale::Linear, unit: Unit::Moment, from, to, ticks }
}

impl Strip {
    /// Creates a strip whose axis runs from zero to a round value, which holds the lines and is at least `least_top`.
    pub(crate) fn new(unit: Unit, least_top: f64, lines: Vec<Series>) -> Self {
        let values = lines.iter().flat_map(|line| &line.values).filter_map(|(_, value)| *value);
        let highest = values.fold(least_top, f64::max);
        let to = match unit {
            Unit::Share if highest >= 0.05 => {
                [0.05, 0.25, 0.5].into_iter().find(|top| highest <= *top).unwrap_or(1.0)
            }
            _ => round_step(highest),
        };
        let step_count = if unit == Unit::Share && lines.len() > 1 { 5 } else { 1 };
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
            name: String::new(),
            scale: Scale::Linear,
            unit,
            from: 0.0,
            to,
            ticks: ticks.collect(),
        };
        Self { axis, lines, slo: None, note: None }
    }
}

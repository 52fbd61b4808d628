//! A live chart: strips of values on one time axis that scrolls.

use ringside_lab::Duration;
use ringside_lab::axis::{Axis, Scale, Tick, Unit, format_value, round_step};
use ringside_lab::fault_history::BRIEF_PHASE;
use ringside_lab::faults::Fault;
use ringside_lab::format::{configured_duration_ms, list, measured_duration_ms};
use ringside_lab::plot::Table;
use ringside_lab::slo::{READS_FOR_A_RATE, Severity};
use ringside_lab::story::Percentile;
use ringside_lab::timeline::CaseKind;
use ringside_lab::views::staleness::{ClusterChange, Limits, Phase, RareCounts, State, Subject};
use ringside_language::text;

/// The longest span of virtual time that a scrolling chart shows.
pub const SPAN: Duration = Duration::from_secs(60);

/// The most changes that a label or a caption names.
pub(crate) const MAX_NAMED_CHANGES: usize = 3;

/// With fewer reads or writes than this, a phase has no p99.9 of them: it would only be the slowest one.
pub(super) const REQUESTS_FOR_P999: u64 = 1_000;

/// The step by which the time axis grows, in milliseconds.
const GROWTH_MS: f64 = 20_000.0;

/// A chart of the last minute, or of the whole run.
#[derive(Clone, Debug, PartialEq)]
pub struct Strips {
    /// The time axis, in milliseconds.
    pub time: Axis,
    /// The strips, from the top.
    pub strips: Vec<Strip>,
    /// The times in which a fault lasted.
    pub faults: Vec<TimeSpan>,
    /// The changes of the cluster, oldest first.
    pub marks: Vec<Mark>,
    /// The time in milliseconds and the name of the fault that an incident's review reveals.
    pub fault: Option<(f64, String)>,
    /// The phases of traffic, oldest first, including those that have left the chart.
    pub phases: Vec<NamedPhase>,
    /// The kinds of case that the caption is about, the main one first.
    pub cases: Vec<CaseKind>,
}

/// A phase with the changes that name it.
#[derive(Clone, Debug, PartialEq)]
pub struct NamedPhase {
    /// Whether it is the present phase, or the one with which the caption compares it.
    pub is_compared: bool,
    /// Its beginning and its end.
    pub span: TimeSpan,
    /// Its requests.
    pub counts: Phase,
    pub limits: Limits,
    /// The median age of its stale reads.
    pub typical_age_ms: Option<f64>,
    /// The changes since the last phase that can be compared, or the state in which the traffic began.
    pub changes: Vec<ClusterChange>,
    /// The latency of its reads at each of [`Percentile::ALL`].
    pub read_ms: [Option<f64>; 3],
    /// The same for its writes.
    pub write_ms: [Option<f64>; 3],
    /// The 95% confidence intervals of `read_ms` and of `write_ms`.
    pub intervals_ms: [[[f64; 2]; 3]; 2],
    /// Its last number of stale copies.
    pub backlog: u64,
    /// Its lost writes and refused hints.
    pub rare: RareCounts,
    /// If the phase began with a backlog: the time within which all earlier writes reached their replicas.
    pub convergence_ms: Option<f64>,
}

impl NamedPhase {
    /// Whether it has only just begun, or was only a step on the way, as between a change of R and one of W.
    pub(crate) fn is_brief(&self) -> bool {
        self.span.to_ms - self.span.from_ms < BRIEF_PHASE.as_ms()
    }

    /// Whether it has enough requests for a share, or has waited long enough for them.
    pub(crate) fn is_measured(&self) -> bool {
        let is_long = self.span.to_ms - self.span.from_ms >= 10_000.0;
        self.counts.reads.max(self.counts.failed) >= READS_FOR_A_RATE
            || (is_long && self.counts.requests > 0)
    }

    /// Whether a later phase can be compared with it.
    pub(crate) fn is_comparable(&self) -> bool {
        !self.is_brief() && (self.is_measured() || self.counts.requests >= READS_FOR_A_RATE)
    }

    /// Gives the typical and the worst age of its stale reads.
    pub fn describe_ages(&self) -> Option<String> {
        let [typical, worst] =
            [self.typical_age_ms?, self.counts.worst_age.as_ms()].map(measured_duration_ms);
        Some(text!("age {typical}, worst {worst}"))
    }

    /// Names what a caption is about: its last change. If the figures are compared with earlier ones, no other change may be
    /// left out, so a second one is named too, and more are counted.
    pub fn name_in_caption(&self, is_compared: bool) -> String {
        let labels: Vec<String> =
            main_changes(&self.changes).iter().map(ClusterChange::label).collect();
        match &labels[..] {
            [] => self.name(),
            [.., last] if !is_compared => last.clone(),
            [_] | [_, _] => list(&labels),
            many => text!("after {number} changes", number = many.len()),
        }
    }

    /// Names its changes, such as `partition` or `healed; R 2, W 2`.
    pub fn name(&self) -> String {
        short_name(&self.changes, MAX_NAMED_CHANGES)
    }
}

/// One row of the chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Strip {
    /// The word by which it is highlighted, which is the same in all languages.
    pub name: String,
    /// The name of its quantity.
    pub title: String,
    /// Whether the caption is about it, which makes it taller.
    pub is_subject: bool,
    /// Whether nothing has happened in it, so that it folds to its title and its figures.
    pub is_idle: bool,
    /// The vertical axis, which is linear.
    pub axis: Axis,
    /// The lines. The first is solid, a second is dashed, and a third is grey.
    pub lines: Vec<Series>,
    /// The SLO that the strip is about.
    pub slo: Option<SloRow>,
    /// A remark beside the title.
    pub note: Option<String>,
    /// What stands in place of that remark where it does not fit.
    pub short_note: Option<String>,
    /// The percentile that it shows, if the user can choose that.
    pub percentile: Option<Percentile>,
    /// The kind of case that a click on the plot opens.
    pub case: Option<CaseKind>,
}

/// One quantity over time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Series {
    /// The middle of each second in milliseconds, with its value or `None` if nothing was measured in it.
    pub values: Vec<(f64, Option<f64>)>,
    /// The name that tells it from the other line of its strip. A lone line has none.
    pub name: String,
    /// Whether a value above zero is harm, and so red.
    pub is_harm: bool,
    /// The figure above which that harm is red.
    pub limit: f64,
    /// The figure of each phase, oldest first. The last is always drawn.
    pub figures: Vec<Figure>,
}

impl Series {
    /// Returns the last figure.
    pub fn figure(&self) -> &str {
        self.figures.last().map_or(NO_FIGURE, |figure| &figure.text)
    }
}

/// What stands in place of a figure if nothing was measured.
const NO_FIGURE: &str = "–";

/// What a line has measured in a phase.
#[derive(Clone, Debug, PartialEq)]
pub struct Figure {
    /// The phase's beginning and end.
    pub span: TimeSpan,
    /// The value, or zero if nothing was measured or a share has since fallen to zero.
    pub value: f64,
    /// The value as it is drawn.
    pub text: String,
    /// A remark beside it, where there is room.
    pub note: Option<String>,
}

impl Figure {
    /// Creates a figure that stands at a moment, and sums up the time before it.
    pub(crate) const fn at(at_ms: f64, value: f64, text: String) -> Self {
        Self { span: TimeSpan { from_ms: at_ms, to_ms: at_ms }, value, text, note: None }
    }

    pub(crate) fn unmeasured(span: TimeSpan) -> Self {
        Self { span, value: 0.0, text: NO_FIGURE.to_owned(), note: None }
    }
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
    /// The period that its figure covers, in words.
    pub period: String,
    /// Whether its figure is above the limit.
    pub is_missed: bool,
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
        self.changes.iter().map(ClusterChange::label).collect::<Vec<_>>().join("; ")
    }
}

/// Lists the changes that count, which leaves out side effects. Healing and partitioning again count as one.
pub(crate) fn main_changes(changes: &[ClusterChange]) -> Vec<ClusterChange> {
    let mut main: Vec<ClusterChange> = Vec::new();
    for mut change in changes.iter().filter(|change| !change.is_side_effect).cloned() {
        let is_partition = change.state == State::Partition;
        let is_heal = |last: &ClusterChange| {
            last.subject == Subject::Fault(Fault::Cuts) && last.fault.is_none()
        };
        if main.pop_if(|last| is_partition && is_heal(last)).is_some() {
            change.state = State::NewPartition;
        }
        main.push(change);
    }
    main
}

/// Names the last changes, up to a number. An ellipsis stands for any others.
pub(crate) fn short_name(changes: &[ClusterChange], max_count: usize) -> String {
    let main = main_changes(changes);
    if main.is_empty() {
        return text!("as before").to_owned();
    }
    let (omitted, named) = main.split_at(main.len().saturating_sub(max_count));
    let name = named.iter().map(ClusterChange::label).collect::<Vec<_>>().join("; ");
    if omitted.is_empty() { name } else { format!("{name};\u{a0}…") }
}

impl Strips {
    /// Returns the present phase, if traffic is on, and then the phase with which the caption compares it.
    pub fn compared_phases(&self) -> [Option<&NamedPhase>; 2] {
        let mut compared = self.phases.iter().rev().filter(|phase| phase.is_compared);
        [compared.next(), compared.next()]
    }

    /// Returns the values of all lines as a table with the changes, the latest first.
    pub fn table(&self, max_rows: usize) -> Table {
        let lines = || {
            self.strips.iter().flat_map(|strip| strip.lines.iter().map(move |line| (strip, line)))
        };
        let times = lines().next().map_or(&[][..], |(_, line)| &line.values);
        let row = |(index, (at_ms, _)): (usize, &(f64, Option<f64>))| {
            let cells = lines().map(|(strip, line)| {
                line.values[index]
                    .1
                    .map_or(NO_FIGURE.to_owned(), |value| strip.axis.format_value(value))
            });
            // A change belongs to the row that is nearest in time.
            let border = |neighbour: Option<&(f64, _)>| {
                neighbour.map(|(other_ms, _)| at_ms.midpoint(*other_ms))
            };
            let span = border(times[..index].last()).unwrap_or(0.0)
                ..border(times.get(index + 1)).unwrap_or(f64::INFINITY);
            let marks = self.marks.iter().filter(|mark| span.contains(&mark.at_ms));
            let heading: Vec<_> = std::iter::once(self.time.format_value(*at_ms))
                .chain(marks.map(Mark::label))
                .collect();
            std::iter::once(heading.join("; ")).chain(cells).collect()
        };
        Table {
            headers: std::iter::once(text!("at" in "a time").to_owned())
                .chain(lines().map(|(strip, line)| strip.name_of(line)))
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
    pub(crate) fn new(title: &str, unit: Unit, least_top: f64, lines: Vec<Series>) -> Self {
        let values = lines.iter().flat_map(|line| &line.values).filter_map(|(_, value)| *value);
        let highest = values.fold(least_top, f64::max);
        let to = match unit {
            Unit::Share if highest >= 0.05 => {
                [0.05, 0.25, 0.5].into_iter().find(|top| highest <= *top).unwrap_or(1.0)
            }
            _ => round_step(highest),
        };
        let ticks = [0.0, to].map(|value| {
            let text = match unit {
                _ if value == 0.0 => "0".to_owned(),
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
            ticks: ticks.into(),
        };
        Self {
            name: String::new(),
            title: title.to_owned(),
            is_subject: false,
            is_idle: false,
            axis,
            lines,
            slo: None,
            note: None,
            short_note: None,
            percentile: None,
            case: None,
        }
    }

    /// Names one of its lines in full.
    pub(crate) fn name_of(&self, line: &Series) -> String {
        if line.name.is_empty() {
            self.title.clone()
        } else {
            format!("{}, {}", self.title, line.name)
        }
    }
}

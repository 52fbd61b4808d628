//! The columns of the message diagram: one for each step, placed so that no two marks overlap.
//!
//! Each *participant* (a node or a client) has a horizontal *lane*. A *mark* is the symbol that a column draws. A
//! *task* is a client's request or a background job.
//!
//! Each column lies a *stride* to the right of the previous one, and further if its mark would touch an earlier mark.
//! To fit a narrow picture, the stride and the marks shrink. If that is not enough, steps are left out: first the
//! answers that came too late to count, and then the steps that are furthest from the present moment.

use ringside_lab::views::messages::{FaultMark, MessageEnding, SequenceStep, SequenceStepKind};
use ringside_lab::{ClientId, Contents, Duration, Endpoint, Instant, NodeId, RequestId};
use ringside_sorted::sort_by_key;

use super::lanes::Lanes;
use crate::drawing::Point;

/// The radii of marks, from the largest to the smallest that still has room for a symbol.
const RADII: [f64; 4] = [18.0, 15.0, 13.0, MIN_RADIUS];
const MIN_RADIUS: f64 = 11.0;
const MIN_STRIDE: f64 = 6.0;
const MAX_STRIDE: f64 = 90.0;
/// The least distance between two marks.
const GAP: f64 = 2.0;
/// The most steps that are shown together, however wide the picture is.
const MAX_STEPS: usize = 96;
/// A wait is long if it takes this many times as long as a typical message, and at least [`MIN_LONG_WAIT`].
const LONG_WAIT_FACTOR: u64 = 6;
const MIN_LONG_WAIT: Duration = Duration::from_ms(20);

/// What a column shows.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Mark<'data> {
    /// Nothing but the tails of arrows.
    Start,
    /// A circle with the contents of a message, a hint or an outcome.
    Contents(&'data Contents),
    Lost,
    /// A message that is still held, or still waits at its receiver.
    Stalled,
    /// A request whose answer is hidden so that students can guess it.
    Hidden,
    Fault(&'data FaultMark),
}

pub(super) struct Column<'data> {
    pub(super) step: &'data SequenceStep,
    /// The time of the step, or of the sending if the column is only the tail of the step's arrow.
    pub(super) at: Instant,
    /// The centre of the mark.
    pub(super) centre: Point,
    pub(super) mark: Mark<'data>,
    /// The index of the column from which the step's arrow comes, or `None` if it was sent before the first column.
    pub(super) origin: Option<usize>,
    /// The replica for which the node keeps a hint in this column.
    pub(super) hint_for: Option<NodeId>,
    /// Whether the mark is the outcome of its operation.
    pub(super) is_outcome: bool,
    /// The time since the previous column, if it is long.
    pub(super) long_wait: Option<Duration>,
    /// The task, and the participant that can act on it in this column.
    actor: Option<(RequestId, Endpoint)>,
}

pub(super) struct Columns<'data> {
    pub(super) all: Vec<Column<'data>>,
    pub(super) radius: f64,
    /// A wait or a message's latency gets a label if it is at least this long.
    pub(super) long_wait: Duration,
    /// The number of messages for which there is no room.
    pub(super) left_out_count: usize,
    /// The steps that precede the first column, and are left out for lack of room.
    pub(super) earlier_steps: Vec<&'data SequenceStep>,
}

impl<'data> Columns<'data> {
    /// Lays out as many steps as fit, including the step of the present moment.
    pub(super) fn fit(
        all_steps: &'data [SequenceStep],
        lanes: &Lanes,
        now: Instant,
        shows_waits: bool,
    ) -> Self {
        let wait_threshold =
            if shows_waits { long_wait_threshold(all_steps) } else { Duration::from_us(u64::MAX) };
        let fits = |steps: &[&SequenceStep]| {
            steps.len() <= MAX_STEPS
                && place(&mut columns(steps, lanes, wait_threshold), lanes, MIN_RADIUS, MIN_STRIDE)
        };
        let mut steps: Vec<&SequenceStep> = all_steps.iter().collect();
        let mut shown = 0..steps.len();
        if !fits(&steps) {
            steps.retain(|step| step.arrow().is_none_or(|arrow| !arrow.is_late_answer));
            // Cut the steps into parts from the end, so that the last part, with the outcome, is a full one.
            let present_index = steps.partition_point(|step| step.at <= now).saturating_sub(1);
            shown = steps.len()..steps.len();
            while shown.start > present_index {
                let end = shown.start;
                let starts: Vec<usize> = (end.saturating_sub(MAX_STEPS)..end - 1).collect();
                let first_fitting = starts.partition_point(|start| !fits(&steps[*start..end]));
                shown = starts.get(first_fitting).map_or(end - 1, |start| *start)..end;
            }
        }
        let mut all = columns(&steps[shown.clone()], lanes, wait_threshold);
        let radius = spread(&mut all, lanes);
        let message_count = all_steps.iter().filter_map(SequenceStep::arrow).count();
        let shown_count = steps[shown.clone()].iter().filter_map(|step| step.arrow()).count();
        steps.truncate(shown.start);
        Self {
            all,
            radius,
            long_wait: wait_threshold,
            left_out_count: message_count - shown_count,
            earlier_steps: steps,
        }
    }
}

/// Returns the duration from which a wait counts as long.
fn long_wait_threshold(steps: &[SequenceStep]) -> Duration {
    let mut latencies: Vec<Duration> = steps.iter().filter_map(SequenceStep::latency).collect();
    sort_by_key(&mut latencies, |latency| *latency);
    let typical_us = latencies.get(latencies.len() / 2).map_or(0, |latency| latency.as_us());
    Duration::from_us(typical_us.saturating_mul(LONG_WAIT_FACTOR)).max(MIN_LONG_WAIT)
}

/// Returns the columns of some steps, without their x coordinates.
fn columns<'data>(
    steps: &[&'data SequenceStep],
    lanes: &Lanes,
    wait_threshold: Duration,
) -> Vec<Column<'data>> {
    // Each step is an event, and so is the sending of its message unless that precedes the first step.
    let mut events = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        if let Some(arrow) = step.arrow()
            && let Some((entry_number, at)) = arrow.sent
            && entry_number >= steps[0].entry_number
        {
            events.push((entry_number, index, Some((arrow, at))));
        }
        events.push((step.entry_number, index, None));
    }
    sort_by_key(&mut events, |(entry_number, ..)| *entry_number);

    let mut columns: Vec<Column<'data>> = Vec::new();
    let mut origins = vec![None; steps.len()];
    for (_, index, sending) in events {
        let step = steps[index];
        let column = match sending {
            Some((arrow, at)) => Column::on_lane(step, arrow.request, arrow.from, lanes)
                .map(|column| Column { at, ..column }),
            None => Column::of(step, lanes),
        };
        let Some(mut column) = column else { continue };
        // What a participant does at once in response to an arrival belongs to the column of that arrival.
        let cause_index = columns
            .iter()
            .rposition(|earlier| earlier.actor == column.actor && earlier.at == column.at);
        if sending.is_some() {
            origins[index] = cause_index.or(Some(columns.len()));
        }
        match cause_index.map(|cause_index| &mut columns[cause_index]) {
            Some(_) if sending.is_some() => {}
            Some(cause) if column.is_outcome && cause.mark == column.mark => {
                cause.is_outcome = true;
            }
            Some(cause)
                if column.hint_for.is_some()
                    && cause.hint_for.is_none()
                    && cause.mark == column.mark =>
            {
                cause.hint_for = column.hint_for;
            }
            _ => {
                let wait = columns.last().map(|previous| column.at.since(previous.at));
                // A slow message has its own label.
                let is_slow = sending.is_none() && step.latency() >= Some(wait_threshold);
                column.long_wait = wait.filter(|wait| *wait >= wait_threshold && !is_slow);
                column.origin = origins[index];
                columns.push(column);
            }
        }
    }
    columns
}

impl<'data> Column<'data> {
    fn new(step: &'data SequenceStep, y: f64, mark: Mark<'data>) -> Self {
        Self {
            step,
            at: step.at,
            centre: Point::new(0.0, y),
            mark,
            origin: None,
            hint_for: None,
            is_outcome: false,
            long_wait: None,
            actor: None,
        }
    }

    /// Returns a column without a mark, in which a participant acts on a task.
    fn on_lane(
        step: &'data SequenceStep,
        task: RequestId,
        actor: Endpoint,
        lanes: &Lanes,
    ) -> Option<Self> {
        Some(Self { actor: Some((task, actor)), ..Self::new(step, lanes.y(actor)?, Mark::Start) })
    }

    /// Returns the column of a step, or `None` for the fault of a node that has no lane.
    fn of(step: &'data SequenceStep, lanes: &Lanes) -> Option<Self> {
        let at_client = |request: RequestId| {
            Self::on_lane(step, request, Endpoint::Client(ClientId::of(request)), lanes)
        };
        Some(match &step.kind {
            SequenceStepKind::Begin(request) => at_client(*request)?,
            SequenceStepKind::Hidden(request) => {
                Self { mark: Mark::Hidden, ..at_client(*request)? }
            }
            SequenceStepKind::End(request, contents) => {
                Self { mark: Mark::Contents(contents), is_outcome: true, ..at_client(*request)? }
            }
            SequenceStepKind::Hint { request, holder, target, contents } => Self {
                mark: Mark::Contents(contents),
                hint_for: Some(*target),
                ..Self::on_lane(step, *request, *holder, lanes)?
            },
            SequenceStepKind::Message(arrow) if arrow.ending == MessageEnding::Delivered => Self {
                mark: Mark::Contents(&arrow.contents),
                ..Self::on_lane(step, arrow.request, arrow.to, lanes)?
            },
            SequenceStepKind::Message(arrow) => {
                let receiver_y = lanes.y(arrow.to)?;
                // The arrow of an undelivered message stops short of the receiver's lane.
                let shortfall = (0.4 * lanes.spacing).copysign(receiver_y - lanes.y(arrow.from)?);
                let is_lost = matches!(arrow.ending, MessageEnding::Lost(_));
                Self::new(
                    step,
                    receiver_y - shortfall,
                    if is_lost { Mark::Lost } else { Mark::Stalled },
                )
            }
            SequenceStepKind::Fault(fault) => {
                let y = match fault.node() {
                    Some(node) => lanes.y(Endpoint::Node(node).shown())?,
                    None => 0.0,
                };
                Self::new(step, y, Mark::Fault(fault))
            }
        })
    }

    /// Returns the task that the column belongs to, or `None` for a fault.
    pub(super) fn task(&self) -> Option<RequestId> {
        self.actor.map(|(task, _)| task).or(self.step.arrow().map(|arrow| arrow.request))
    }

    /// Returns the distance from the centre within which there may be no other mark.
    pub(super) fn reach(&self, radius: f64) -> f64 {
        match self.mark {
            Mark::Start | Mark::Fault(FaultMark::Partition(_) | FaultMark::Heal) => 0.0,
            Mark::Lost | Mark::Stalled | Mark::Fault(_) => 9.0,
            Mark::Contents(_) | Mark::Hidden => radius,
        }
    }
}

/// Places the columns with the largest marks and the widest stride that fit. Returns the radius of the marks.
fn spread(columns: &mut [Column<'_>], lanes: &Lanes) -> f64 {
    let radius = RADII
        .into_iter()
        .find(|radius| *radius <= 0.3 * lanes.spacing && place(columns, lanes, *radius, *radius))
        .unwrap_or(MIN_RADIUS);
    let mut fitting_stride = MIN_STRIDE;
    let mut too_wide_stride = MAX_STRIDE;
    while too_wide_stride - fitting_stride > 0.25 {
        let stride = f64::midpoint(fitting_stride, too_wide_stride);
        if place(columns, lanes, radius, stride) {
            fitting_stride = stride;
        } else {
            too_wide_stride = stride;
        }
    }
    place(columns, lanes, radius, fitting_stride);
    radius
}

/// Sets the x coordinates of the columns. Returns whether they fit on the lanes.
fn place(columns: &mut [Column<'_>], lanes: &Lanes, radius: f64, stride: f64) -> bool {
    let mut x = lanes.left + radius;
    for index in 0..columns.len() {
        let column = &columns[index];
        // An arrow that was sent before the first column comes from the left edge, and needs room too.
        if index > 0 || (column.step.arrow().is_some() && column.mark != Mark::Start) {
            x += if column.long_wait.is_some() { 1.6 * stride } else { stride };
        }
        for earlier in columns[..index].iter().rev() {
            if x - earlier.centre.x >= 2.0 * radius + GAP {
                break;
            }
            let distance = earlier.reach(radius) + column.reach(radius) + GAP;
            if (earlier.centre.y - column.centre.y).abs() < distance {
                x = x.max(earlier.centre.x + distance);
            }
        }
        columns[index].centre.x = x;
    }
    x + radius <= lanes.right
}

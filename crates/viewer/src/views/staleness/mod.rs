//! The detailed measurements and predictions of staleness, for the Staleness and Compare views.
//!
//! *Readings* are the measurements of the run at one moment. A *live chart* shows the last minute, and scrolls. The
//! *staleness curve* shows the chance of a stale read against the time since a write. The Compare view is a table with
//! one row for each choice of N, R and W.

mod alert_cause;
pub(crate) mod experiment;
pub mod forecast;
mod live;
mod node_caption;
mod nodes;
mod on_call;
mod one_write;
mod over_time;
mod phase_caption;
pub mod picture;
mod predictions;
mod quantity;
pub(crate) mod setting_claims;
mod slos;
pub(crate) mod spec;
pub mod strips;
mod windows;
mod worded_error;
pub mod worker;

use std::convert::Infallible;
use std::rc::Rc;

use ringside_lab::format::{first_few, list};
use ringside_lab::frame::Frame;
use ringside_lab::guarantees::{ReadGuarantee, Strength, guarantee_under};
use ringside_lab::pbs::Coordinator;
use ringside_lab::present::coordinators_under_traffic;
use ringside_lab::slo::Timescale;
use ringside_lab::story::{Detail, Percentile, Picture};
use ringside_lab::timeline::CaseKind;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::runbook::Runbook;
use ringside_lab::views::staleness::{
    self, CurvePoint, Measured, ModelError, ModelParameters, SECOND_US,
};
use ringside_lab::{CoordinatorChoice, Lab, NodeId, Quorum};
use ringside_language::text;
use ringside_planning::compare::QuorumChoice;

pub(crate) use nodes::seconds_before_last_change;
pub use nodes::{NodeCell, NodeColumn, NodeRow, NodeTable};
pub(crate) use on_call::{chart_on_call, harm_chart, own_changes, page, table_on_call};
pub use one_write::{TimeScale, WriteChart};
pub(crate) use over_time::{caption_of_over_time, describe_present_convergence};
pub(crate) use phase_caption::Trends;
use predictions::WorkerRequests;
pub use predictions::{ForecastResult, Predictions, SELECTABLE_TIMES_MS, curve_times_ms};
pub use slos::describe_slo;
pub(crate) use slos::explain_page;
pub use windows::WindowPlot;
pub use worded_error::WordedError;

use crate::environment::Deadline;
use crate::format;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::session::{Change, Session};
use crate::state::layout::ChartSpan;
use crate::state::offer::Offer;
use crate::state::view::ViewKind;
use crate::state::view_params::Position;
use crate::worker::decode;

/// The minimum real time between two sets of readings while time runs, in milliseconds.
const READING_INTERVAL_MS: f64 = 400.0;

/// The minimum real time between two updates of a live chart, in milliseconds. The chart scrolls by about a pixel in
/// that time.
const LIVE_CHART_INTERVAL_MS: f64 = 100.0;

/// The same for the table of the nodes, whose numbers must stand long enough to be read.
const TABLE_INTERVAL_MS: f64 = 1_000.0;

/// The real time for which a snapshot may wait for the replay of a write, in milliseconds.
const REPLAY_BUDGET_MS: f64 = 12.0;

/// The staleness measurements at one moment. `PartialEq` compares only `serial_number`, because the contents are too
/// large to compare on every render.
#[derive(Clone, Debug, Default)]
pub struct StalenessReadings {
    /// A serial number, which increases with each new set of readings.
    pub serial_number: u64,
    /// The measurements, or `None` until a view has needed them.
    pub details: Option<ReadingDetails>,
}

impl PartialEq for StalenessReadings {
    fn eq(&self, other: &Self) -> bool {
        self.serial_number == other.serial_number
    }
}

/// The detailed readings that the Staleness view shows.
#[derive(Clone, Debug)]
pub struct ReadingDetails {
    /// The measurements of the run so far.
    pub measured: Measured,
    /// What the runbook quotes.
    pub runbook: Runbook,
    /// The points of the staleness curve.
    pub curve: Vec<CurvePoint>,
    pub windows: Option<Rc<WindowPlot>>,
    /// Whether the reads of the curve were made during a fault.
    pub has_fault_in_curve: bool,
    /// The read guarantee for each N, R and W in the Compare view.
    pub guarantees: Vec<(QuorumChoice, ReadGuarantee)>,
    /// The run's inputs to the PBS (probabilistically bounded staleness) model, or why the model does not apply.
    pub model_parameters: Result<ModelParameters, ModelError>,
}

impl ReadingDetails {
    /// Returns the read guarantee for an N, R and W, or `None` if the Compare view has no such row.
    pub fn guarantee(&self, choice: QuorumChoice) -> Option<&ReadGuarantee> {
        self.guarantees.iter().find(|(other, _)| *other == choice).map(|(_, guarantee)| guarantee)
    }
}

/// What a chart shows, and what the user can do about it.
#[derive(Debug)]
pub(crate) struct Finding {
    pub(crate) caption: Caption,
    pub(crate) offer: Option<Offer>,
}

/// A cached live chart with its caption, and the inputs that it was built from.
#[derive(Debug)]
struct LiveChart {
    view_frame: ViewFrame,
    finding: Finding,
    /// The run's position when the chart was built.
    position: Position,
    chart_choice: ChartChoice,
    is_paused: bool,
    /// The real time at which the chart was built, in milliseconds.
    built_at_ms: f64,
}

/// What the user has chosen to see.
#[derive(Clone, Copy, Debug, PartialEq)]
struct ChartChoice {
    chart: Picture,
    timescale: Timescale,
    span: ChartSpan,
    percentile: Option<Percentile>,
}

/// The feature that takes the detailed readings, and requests predictions from the worker.
#[derive(Debug, Default)]
pub struct Staleness {
    readings: Rc<StalenessReadings>,
    /// The run's position at the latest readings, or `None` if the readings are outdated.
    readings_inputs: Option<Position>,
    /// The coordinators that the latest readings assume.
    coordinators: CoordinatorChoice,
    /// The N, R and W of the latest readings. Older figures must not stand under the name of a new choice.
    quorum: Option<Quorum>,
    /// The real time of the latest readings, in milliseconds.
    readings_taken_at_ms: f64,
    worker_requests: WorkerRequests,
    predictions: Rc<Predictions>,
    live_chart: Option<LiveChart>,
    trends: Trends,
    follower: one_write::WriteFollower,
}

impl Staleness {
    fn windows(&self) -> Option<&WindowPlot> {
        self.readings.details.as_ref()?.windows.as_deref()
    }

    /// Takes new readings if the run has changed: immediately while paused, and a few times a second while time runs.
    fn update_readings(&mut self, session: &Session) {
        let position = session.run.position();

        let now_ms = session.now_ms();
        let is_due = match self.readings_inputs {
            Some(last_position) => {
                last_position != position
                    && (session.playback.is_paused()
                        || now_ms - self.readings_taken_at_ms >= READING_INTERVAL_MS)
            }
            None => true,
        };
        // Compare predicts for the traffic that it measures.
        let lab = session.lab();
        let coordinators = if session.layout.view() == ViewKind::Compare {
            coordinators_under_traffic(lab)
        } else {
            lab.cluster().coordinator()
        };
        let quorum = Some(lab.cluster().quorum());
        if is_due || coordinators != self.coordinators || quorum != self.quorum {
            self.coordinators = coordinators;
            self.quorum = quorum;
            self.readings_inputs = Some(position);
            self.readings_taken_at_ms = now_ms;
            let details = Some(take_readings(
                lab,
                coordinators,
                WindowPlot::new(lab, self.windows(), self.predictions.curve()),
            ));
            self.readings = Rc::new(StalenessReadings {
                serial_number: self.readings.serial_number + 1,
                details,
            });
        }
    }

    /// Returns the live chart that is open, and rebuilds it first if it is outdated.
    fn live_chart(&mut self, session: &Session, frame: &Frame) -> &LiveChart {
        let position = session.run.position();
        let chart_choice = ChartChoice {
            chart: session.layout.chart(),
            timescale: session.layout.timescale,
            span: session.layout.chart_span,
            percentile: session.layout.percentile,
        };
        let now_ms = session.now_ms();
        let is_paused = session.playback.is_paused();
        self.live_chart.take_if(|live_chart| {
            let interval_ms = if chart_choice.chart == Picture::Nodes {
                TABLE_INTERVAL_MS
            } else {
                LIVE_CHART_INTERVAL_MS
            };
            let is_due = is_paused || now_ms - live_chart.built_at_ms >= interval_ms;
            // The SLOs change at the end of each second, and the link to an alert shows that at once.
            let is_due = is_due
                || live_chart.position.at.as_us() / SECOND_US != position.at.as_us() / SECOND_US
                || session
                    .lab()
                    .phases()
                    .last()
                    .is_some_and(|phase| phase.from >= live_chart.position.at);
            live_chart.chart_choice != chart_choice
                || live_chart.is_paused != is_paused
                || (live_chart.position != position && is_due)
        });
        self.trends.forget_at_step(session);
        self.live_chart.get_or_insert_with(|| {
            let (view_frame, finding) = build_chart(session, frame, chart_choice, &mut self.trends);
            LiveChart {
                view_frame,
                finding,
                position,
                chart_choice,
                is_paused,
                built_at_ms: now_ms,
            }
        })
    }
}

/// Leaves out the plots that a step hides, unless it hides them all. The others then have the room, and none of them folds.
fn hide_strips(chart: &mut Rc<strips::Strips>, hidden: &[Detail]) {
    let is_shown = |strip: &strips::Strip| hidden.iter().all(|detail| detail.name() != strip.name);
    if chart.strips.iter().any(is_shown) && !chart.strips.iter().all(is_shown) {
        let strips = &mut Rc::make_mut(chart).strips;
        strips.retain(is_shown);
        for strip in strips {
            strip.is_subject = true;
        }
    }
}

fn build_chart(
    session: &Session,
    frame: &Frame,
    choice: ChartChoice,
    trends: &mut Trends,
) -> (ViewFrame, Finding) {
    let lab = session.lab();
    match choice.chart {
        Picture::Nodes => {
            let (table, finding) = nodes::table(lab, frame, false);
            (ViewFrame::Nodes(Rc::new(table)), finding)
        }
        Picture::Slos => {
            let (strips, finding) = slos::chart(
                lab,
                &lab.slos(choice.timescale),
                !session.guide.is_narrating(),
                ChartSpan::LastMinute,
            );
            (ViewFrame::Strips(Rc::new(strips)), finding)
        }
        _ => {
            let (strips, finding) =
                over_time::chart(lab, frame, choice, session.playback.is_paused(), trends);
            (ViewFrame::Strips(Rc::new(strips)), finding)
        }
    }
}

impl Feature for Staleness {
    type Message = Infallible;

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        if session.layout.shows_one_write() {
            self.follower.work(session, deadline);
        }
    }

    fn is_busy(&self, session: &Session) -> bool {
        self.follower.is_busy(session)
    }

    fn on_worker_answer(&mut self, _session: &mut Session, answer: &[u8]) {
        self.worker_requests.store_answer(decode(answer), Rc::make_mut(&mut self.predictions));
    }

    fn on_worker_stopped(&mut self, _session: &mut Session) {
        self.worker_requests.give_up(Rc::make_mut(&mut self.predictions));
    }

    fn on_retry(&mut self) {
        self.worker_requests.retry();
    }

    fn on_change(&mut self, _session: &mut Session, _change: Change) {
        self.follower = one_write::WriteFollower::default();
        self.readings_inputs = None;
        self.live_chart = None;
    }

    fn update(&mut self, session: &mut Session) {
        if session.layout.shows_charts() && !session.guide.is_in_incident() {
            one_write::choose_chart(session);
        }
        self.follower.work(session, &session.deadline(REPLAY_BUDGET_MS));
        if !session.shows_measurements() {
            self.readings_inputs = None;
            return;
        }
        self.update_readings(session);
        if let Some(details) = &self.readings.details
            && matches!(session.layout.view(), ViewKind::Compare | ViewKind::Staleness)
        {
            self.worker_requests.request_predictions(
                session.run.timeline.lab(),
                &mut session.effects,
                &details.model_parameters,
                &mut self.predictions,
            );
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.shows_measurements() {
            snapshot.staleness_readings = self.readings.clone();
            snapshot.predictions = self.predictions.clone();
        }
        self.follower.fill_tile(snapshot);
        let mut remedy = None;
        let mut cases = Vec::new();
        match session.layout.picture() {
            Picture::Compare if !session.shows_measured_table() => {
                snapshot.caption = compare_caption(session.lab(), &snapshot.frame, &self.readings);
            }
            Picture::OneWrite => {
                let offers = self.follower.show(session, snapshot);
                snapshot.name_key(session);
                if session.may_offer() {
                    snapshot.offers.splice(..0, offers);
                }
                return;
            }
            Picture::AfterWrite => {
                cases.push(CaseKind::StaleRead);
                if let Some(finding) =
                    self.windows().and_then(|plot| plot.finding(session.lab(), &snapshot.frame))
                {
                    snapshot.caption = finding.caption;
                    remedy = finding.offer;
                } else if let Some(caption) = curve_caption(&snapshot.frame, &self.predictions) {
                    snapshot.caption = caption;
                }
            }
            Picture::OverTime | Picture::Slos | Picture::Nodes => {
                let live_chart = self.live_chart(session, &snapshot.frame);
                snapshot.view_frame = live_chart.view_frame.clone();
                if session.layout.picture() == Picture::OverTime
                    && let ViewFrame::Strips(chart) = &mut snapshot.view_frame
                {
                    hide_strips(chart, &session.selection.hidden_details());
                }
                snapshot.caption = live_chart.finding.caption.clone();
                snapshot.compare_with_former_run(session);
                if let ViewFrame::Strips(strips) = &live_chart.view_frame {
                    cases.clone_from(&strips.cases);
                }
                remedy = live_chart
                    .finding
                    .offer
                    .filter(|offer| *offer != Offer::TuneRepairs || session.embedding().is_none());
            }
            _ => {}
        }
        if session.layout.view() == ViewKind::Staleness {
            let heal = (!snapshot.frame.cuts.is_empty()).then_some(Offer::Heal);
            let is_about_node = session.layout.chart() == Picture::Slos
                && matches!(remedy, Some(Offer::SwitchOn(_) | Offer::Restart(_) | Offer::Heal));
            let case = cases.into_iter().find(|kind| session.run.timeline.has_case(*kind));
            let offers = [
                remedy.or(heal),
                is_about_node.then_some(Offer::ShowNodes),
                case.map(Offer::Show),
                (session.layout.chart() == Picture::Nodes).then_some(Offer::ShowRanges),
                Some(Offer::Measure),
            ];
            let offers = offers.into_iter().flatten().collect();
            snapshot.add_offers(session, offers);
        }
    }
}

fn name_nodes(nodes: &[NodeId]) -> String {
    if nodes.len() > 5 { first_few(nodes, 4) } else { list(nodes) }
}

fn compared_choices(lab: &Lab) -> Vec<QuorumChoice> {
    QuorumChoice::in_force(lab).rows(lab.cluster().placement())
}

fn take_readings(
    lab: &Lab,
    coordinators: CoordinatorChoice,
    windows: Option<WindowPlot>,
) -> ReadingDetails {
    let guarantees = compared_choices(lab)
        .into_iter()
        .map(|choice| (choice, guarantee_under(lab, choice.quorum, choice.levels)));
    ReadingDetails {
        measured: lab.measured(),
        runbook: Runbook::of(lab),
        curve: lab.curve(),
        windows: windows.map(Rc::new),
        has_fault_in_curve: lab.faults().list().iter().any(|fault| !fault.defeats_predictions()),
        guarantees: guarantees.collect(),
        model_parameters: staleness::model_parameters_with(lab, coordinators),
    }
}

fn compare_caption(lab: &Lab, frame: &Frame, readings: &StalenessReadings) -> Caption {
    let model =
        readings.details.as_ref().and_then(|details| details.model_parameters.as_ref().ok());
    let assumption = match model.map(|model| predictions::advised_coordinator(lab, &model.wars)) {
        Some(Coordinator::Unknown) => {
            text!("Stale reads are predicted for the worse coordinator, replica or not.")
        }
        Some(Coordinator::Replica) => {
            text!("Predicted for one write, with a replica as coordinator.")
        }
        Some(Coordinator::Any { .. }) => {
            text!("Predicted for one write, with any node as coordinator.")
        }
        Some(Coordinator::Apart) => {
            text!("Predicted for one write, with a coordinator that is no replica.")
        }
        None => text!("This run has no prediction."),
    };
    let remark = if lab.faults().is_empty() {
        text!("Click a row to apply it.")
    } else {
        text!("The figures leave out the present fault.")
    };
    Caption::new(
        format!(
            "R {}, W {}: {}",
            frame.quorum.r(),
            frame.quorum.w(),
            frame.read_guarantee.describe_simply()
        ),
        format!("{assumption} {remark}"),
    )
}

/// Returns the caption of the staleness curve, or `None` until the prediction has arrived. If the settings guarantee
/// something about reads, for example because R + W > N, the caption states that guarantee instead.
fn curve_caption(frame: &Frame, predictions: &Predictions) -> Option<Caption> {
    let guarantee = &frame.read_guarantee;
    if guarantee.strength() != Strength::Absent {
        return Some(Caption::new(guarantee.describe_simply(), ""));
    }
    let prediction = predictions.row(QuorumChoice::of(frame))?;
    // The first entry of `fresh` is the chance of a fresh read at 0 ms after a write.
    let stale_share = 1.0 - prediction.fresh.first()?.1.value;
    // The first entry of `t_visibility_ms` is the time after which 99% of the reads are fresh.
    let visibility = prediction.t_visibility_ms.first()?;
    Some(Caption::new(
        text!(
            "Right after a write, {share} of the reads are predicted to miss it.",
            share = format::percent((stale_share * 1e3).round() / 1e3)
        ),
        text!(
            "Without faults, {share} see it after {time}.",
            time = format::measured_duration_ms(visibility.value_ms),
            share = format::percent(visibility.quantile)
        ),
    ))
}

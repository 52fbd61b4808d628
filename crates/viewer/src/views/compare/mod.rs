//! The measured table of Compare. A worker fills it while it is open, and starts again when a setting changes.

pub(crate) mod spec;
pub mod worker;

pub use spec::CompareMessage;

use std::collections::VecDeque;
use std::rc::Rc;

use ringside_lab::present::scenario_under_traffic;
use ringside_lab::story::Picture;
use ringside_lab::views::ring::{Caption, Topic};
use ringside_lab::{Lab, Scenario};
use ringside_language::text;
use ringside_planning::compare::{Answer, QuorumChoice, Survival, Table};

use crate::effect::Effect;
use crate::model::{Feature, Snapshot, ViewFrame};
use crate::runs::navigation::open_scenario;
use crate::session::{OwnRun, Session};
use crate::state::history::Origin;
use crate::state::layout::{ChartChooser, ChartSpan};
use crate::state::offer::Offer;
use crate::worker::{WorkerKind, decode, encode};
use worker::{Report, Request};

/// The table as far as it is measured, with its answer.
#[derive(Debug, PartialEq)]
pub struct CompareFrame {
    /// The table.
    pub table: Table,
    /// The faults that the user wants to survive, whose columns have a checked box.
    pub survival: Survival,
    /// The answer, once all cells of those faults are measured.
    pub answer: Option<Answer>,
    /// The share of the work that is done in percent, or `None` once all cells are measured.
    pub percent: Option<f64>,
}

/// The state of the view Compare: what the worker was asked for, and what it has reported.
#[derive(Debug, Default)]
pub struct Compare {
    /// Counts the tables that the worker was asked for. A report with another number is about an outdated table.
    table_number: u32,
    /// The settings of the latest table.
    settings: Option<Scenario>,
    /// The run's R and W, as last sent to the worker, which measures that row first. It is `None` while the worker is
    /// paused.
    sent_choice: Option<QuorumChoice>,
    /// The worker's latest report on the latest table.
    report: Option<Report>,
    /// Whether the worker has stopped with an error. Only other settings start it again.
    has_stopped: bool,
    /// The frame that was built from `report`, or `None` if it must be built again.
    frame: Option<Rc<CompareFrame>>,
}

impl Compare {
    /// Asks the worker for a new table if the run's settings have changed. Otherwise it lets a paused worker continue, and
    /// tells it the run's R and W.
    fn update_worker(&mut self, lab: &Lab, effects: &mut VecDeque<Effect>) {
        let settings = scenario_under_traffic(lab);
        let choice = QuorumChoice::in_force(lab);
        if !self.settings.as_ref().is_some_and(|known| Table::has_same_cells(known, &settings)) {
            self.table_number += 1;
            self.report = None;
            self.has_stopped = false;
            send(effects, &Request::Begin(self.table_number, Box::new(settings.clone())));
            self.settings = Some(settings);
        } else if self.has_stopped || self.sent_choice == Some(choice) {
            return;
        } else {
            send(effects, &Request::Continue(choice));
        }
        self.sent_choice = Some(choice);
        self.frame = None;
    }

    fn frame(&mut self, survival: Survival) -> Option<Rc<CompareFrame>> {
        if self.frame.as_ref().is_none_or(|frame| frame.survival != survival) {
            let report = self.report.as_ref()?;
            let mut table = report.table.clone().ok()?;
            table.set_present(self.sent_choice?);
            let answer = table.answer(survival);
            let percent = (!table.unmeasured().is_empty()).then_some(report.percent.min(99.0));
            self.frame = Some(Rc::new(CompareFrame { table, survival, answer, percent }));
        }
        self.frame.clone()
    }

    fn show_table(&mut self, session: &Session, snapshot: &mut Snapshot) {
        // The table leaves out what happens in the present run, so its caption reports only the user's own request.
        if snapshot.ring.topic != Topic::Operation || snapshot.opening.is_some() {
            snapshot.action_at = None;
        }
        snapshot.caption = match &self.report {
            _ if self.has_stopped => Caption::new(
                text!("The comparison has stopped with an error."),
                text!("Your run goes on. Change a setting to compare again."),
            ),
            Some(Report { table: Err(error), .. }) => {
                Caption::new(text!("No run can start with these settings."), error.to_string())
            }
            _ => Caption::new(
                text!("Which R and W meet your SLOs?"),
                text!("The store is running each choice, healthy and under faults."),
            ),
        };
        let mut offers = Vec::new();
        if let Some(frame) = self.frame(session.layout.survival) {
            if let Some(answer) = &frame.answer {
                snapshot.caption = answer.caption.clone();
                snapshot.caveat = (!snapshot.sides.is_empty())
                    .then(|| text!("This leaves out the partition in your run."));
                offers.extend(answer.recommended.map(|choice| {
                    if choice == frame.table.present() {
                        Offer::WatchLive
                    } else {
                        Offer::Use(choice)
                    }
                }));
            }
            snapshot.view_frame = ViewFrame::Compare(frame);
        }
        offers.extend(session.embedding().is_none().then_some(Offer::ChangeSlos));
        snapshot.replace_offers(session, offers);
    }
}

impl Feature for Compare {
    type Message = CompareMessage;

    fn handle(&mut self, session: &mut Session, CompareMessage::Watch(place): CompareMessage) {
        // The settings may have changed since the cell was drawn.
        let frame = self
            .frame(session.layout.survival)
            .filter(|frame| frame.table.cell(place.choice, place.situation).is_some());
        let Some(frame) = frame.filter(|_| !session.is_read_only()) else { return };
        // From one cell's run to the next, the way back still leads to the user's own run.
        let own_run =
            watched_from(session).cloned().unwrap_or(OwnRun { id: session.run.id, settings: None });
        if open_scenario(session, frame.table.scenario_of(place), Origin::Own) {
            session.run.stands_in_for = Some(own_run);
            session.layout.choose_chart(Picture::OverTime, ChartChooser::Name);
            session.layout.chart_span = ChartSpan::LastMinute;
            session.set_picture(Picture::OverTime);
            session.speed = session.speed.with_automatic(true);
            session.set_playing(true);
        }
    }

    fn on_worker_answer(&mut self, _session: &mut Session, answer: &[u8]) {
        let report: Report = decode(answer);
        if report.number == self.table_number {
            self.report = Some(report);
            self.frame = None;
        }
    }

    fn on_worker_stopped(&mut self, _session: &mut Session) {
        self.has_stopped = true;
        self.sent_choice = None;
        self.report = None;
        self.frame = None;
    }

    fn on_retry(&mut self) {
        self.settings.take_if(|_| self.has_stopped);
    }

    fn update(&mut self, session: &mut Session) {
        if session.shows_measured_table() {
            // A replay passes through settings that the user has left behind.
            if session.playback.replay().is_none() {
                self.update_worker(session.run.timeline.lab(), &mut session.effects);
                return;
            }
            self.frame = None;
        }
        if self.sent_choice.take().is_some() {
            send(&mut session.effects, &Request::Pause);
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.shows_measured_table() {
            self.show_table(session, snapshot);
        }
        if watched_from(session).is_some() {
            snapshot.replace_offers(session, vec![Offer::BackToOwnRun]);
        }
    }
}

/// Returns the user's own run, if the shown run is that of a cell.
fn watched_from(session: &Session) -> Option<&OwnRun> {
    session.run.stands_in_for.as_ref().filter(|own| own.settings.is_none())
}

fn send(effects: &mut VecDeque<Effect>, request: &Request) {
    effects.push_back(Effect::SendToWorker(WorkerKind::Comparer, encode(request)));
}

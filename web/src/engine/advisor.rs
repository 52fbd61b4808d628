//! The advisor's state, its worker, and the runs of its choices.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::worker::{Spawnable, WorkerBridge};
use ringside_lab::timeline::Timeline;
use ringside_lab::twins::Knob;
use ringside_lab::{Lab, Quorum, Scenario, ScenarioError};
use ringside_planning::advisor::{Advice, Row};
use ringside_planning::latencies::Setup;

use super::Engine;
use crate::parts::table;
use crate::state::advisor::{AdvisorAction, AdvisorNews, AdvisorState, quorum};
use crate::state::lens::Lens;
use crate::state::staleness::InstrumentReadings;
use crate::state::twins::{CompareWith, TwinsAction};
use crate::state::{Action, Notice, Origin};
use crate::workers::{
    AdviceJob, AdvisorAnswer, AdvisorOrder, AdvisorWorker, FileJob, Kind, Postcard,
};

thread_local! {
    static KEPT: RefCell<Option<Kept>> = const { RefCell::new(None) };
}

table! {
    /// Reads the latencies in a file, given its name and content.
    LATENCY_FILES in advisor: fn(&Engine, &str, Vec<u8>) = Engine::read_latencies
}

/// The advisor's state, and the page's end of its worker.
struct Kept {
    state: Rc<AdvisorState>,
    worker: Option<WorkerBridge<AdvisorWorker>>,
    /// The number of the latest order.
    number: u32,
    /// The file that is being read, with the number of its order.
    reading: Option<(u32, Rc<FileJob>)>,
    /// The latest choices to predict, with the number of their order.
    advising: Option<(u32, AdviceJob)>,
}

impl Kept {
    /// Sends an order to the worker, which starts with the first one. Returns the order's number.
    fn send(&mut self, engine: &Engine, order: AdvisorOrder) -> u32 {
        self.number = self.number.wrapping_add(1);
        let worker = self.worker.get_or_insert_with(|| {
            let engine = Rc::downgrade(&engine.0);
            let on_answer = move |(number, answer): (u32, AdvisorAnswer)| {
                if let Some(inner) = engine.upgrade() {
                    Engine(inner).take_advice(number, answer);
                }
            };
            AdvisorWorker::spawner()
                .encoding::<Postcard>()
                .callback(on_answer)
                .spawn_with_loader(&Kind::Advisor.script())
        });
        worker.send((self.number, order));
        self.number
    }

    fn read(&mut self, engine: &Engine, job: FileJob) {
        let number = self.send(engine, AdvisorOrder::Read(Box::new(job.clone())));
        self.reading = Some((number, Rc::new(job)));
    }

    /// Orders the file and the predictions that the form asks for, unless they are ordered already.
    fn order(&mut self, engine: &Engine) {
        let reading = self.reading.as_ref().map(|(_, job)| &**job);
        if let Some(job) = self.state.file_job(reading) {
            self.read(engine, job);
        }
        let job = self.state.advice_job();
        if let Some(job) = job.filter(|job| self.advising.as_ref().is_none_or(|(_, it)| it != job))
        {
            let number = self.send(engine, AdvisorOrder::Advise(Box::new(job.clone())));
            self.advising = Some((number, job));
        }
    }
}

impl Engine {
    fn with_advisor<T>(&self, act: impl FnOnce(&mut Kept) -> T) -> T {
        KEPT.with_borrow_mut(|kept| {
            act(kept.get_or_insert_with(|| {
                let player = self.0.player.borrow();
                let state = Rc::new(AdvisorState::new(&player.timeline.lab().scenario().slo));
                Kept { state, worker: None, number: 0, reading: None, advising: None }
            }))
        })
    }

    /// Returns the advisor's state, with what the instruments have measured in the run of a scenario.
    pub(crate) fn advisor_state(
        &self,
        scenario: &Scenario,
        readings: &InstrumentReadings,
    ) -> Rc<AdvisorState> {
        self.with_advisor(|kept| {
            if kept.state.has_opened(scenario) {
                Rc::make_mut(&mut kept.state).measure(readings);
            }
            kept.state.clone()
        })
    }

    /// Applies an action to the advisor, and orders the predictions that it asks for.
    pub(crate) fn advise(&self, action: AdvisorAction) {
        let asks = !matches!(action, AdvisorAction::Select(_) | AdvisorAction::Advised(_));
        self.with_advisor(|kept| {
            let is_other = matches!(
                action,
                AdvisorAction::Use(..) | AdvisorAction::UseFile | AdvisorAction::Read(..)
            );
            Rc::make_mut(&mut kept.state).apply(action);
            if is_other {
                // The advice on the latencies of before is gone.
                kept.advising = None;
            }
            if asks {
                kept.order(self);
            }
        });
        self.dispatch(Action::Advisor(AdvisorNews::Changed));
    }

    /// Reads a file with latencies. Once it is read the advisor is shown; if it is refused, everything stays.
    pub(crate) fn read_latencies(&self, name: &str, bytes: Vec<u8>) {
        self.with_advisor(|kept| {
            // The network and the store stay, and the rest belongs to the file before.
            let setup =
                Setup { place: None, level: None, ..kept.state.setup().unwrap_or_default() };
            kept.read(
                self,
                FileJob {
                    name: name.to_owned(),
                    bytes: Rc::new(bytes),
                    setup,
                    ..FileJob::default()
                },
            );
        });
    }

    fn take_advice(&self, number: u32, answer: AdvisorAnswer) {
        match answer {
            AdvisorAnswer::Read(content) => {
                let job = self.with_advisor(|kept| {
                    kept.reading.take_if(|(latest, _)| *latest == number).map(|(_, job)| job)
                });
                match (job, content) {
                    (None, _) => {}
                    (Some(job), Ok(content)) => {
                        self.advise(AdvisorAction::Read(job, content));
                        self.dispatch(Action::Advisor(AdvisorNews::Open(true)));
                        self.dispatch(Action::Look(Lens::Compare));
                    }
                    (Some(job), Err(reason)) => self.refuse_file(&job.name, &reason),
                }
            }
            AdvisorAnswer::Advised(advice) => {
                let latest = self.with_advisor(|kept| kept.advising.as_ref().map(|it| it.0));
                if latest == Some(number) {
                    self.advise(AdvisorAction::Advised(advice));
                }
            }
        }
    }

    /// Returns the scenario that shows a choice; a refusal is shown as a notice.
    fn advised_scenario(&self, row: &Row) -> Option<Scenario> {
        let deployment = self.with_advisor(|kept| kept.state.deployment())?;
        deployment.scenario(row).map_err(|error| self.say(Notice::refused(error.to_string()))).ok()
    }

    /// Runs a choice with the chosen latencies, in the place of the present run.
    pub(crate) fn run_advised(&self, row: &Row) {
        if let Some(scenario) = self.advised_scenario(row) {
            let noted = Rc::new(scenario.clone());
            self.with_advisor(|kept| Rc::make_mut(&mut kept.state).note_run(noted));
            self.open(scenario, Origin::Own, true);
        }
    }

    /// Compares the present run with a choice: with a twin if R or W alone differ, and else with a run of its own.
    pub(crate) fn compare_advised(&self, row: &Row) {
        let (Some(scenario), Some(wanted)) = (self.advised_scenario(row), quorum(row)) else {
            return;
        };
        let (shown, in_force) = {
            let player = self.0.player.borrow();
            let lab = player.timeline.lab();
            (lab.scenario().clone(), lab.cluster().quorum())
        };
        let has_latencies = self.with_advisor(|kept| kept.state.has_opened(&shown));
        let versus = match knob(in_force, wanted).filter(|_| has_latencies) {
            Some(knob) => Ok(CompareWith::Knob(knob)),
            None => self.keep_beside(scenario).map(|()| CompareWith::Advised(wanted)),
        };
        match versus {
            Ok(versus) => {
                self.dispatch(Action::Twins(TwinsAction::Compare(Some(versus))));
                self.dispatch(Action::Look(Lens::Twins));
            }
            Err(error) => self.say(Notice::refused(error.to_string())),
        }
    }

    fn keep_beside(&self, scenario: Scenario) -> Result<(), ScenarioError> {
        let run = Timeline::new(Lab::open(scenario)?);
        self.0.player.borrow_mut().keep_beside(run);
        Ok(())
    }
}

/// Returns the knob that leads from one choice to another, or `None` if they differ in more than R or W.
fn knob(from: Quorum, to: Quorum) -> Option<Knob> {
    match (from.n() == to.n(), from.r() == to.r(), from.w() == to.w()) {
        (true, false, true) => Some(Knob::R(to.r())),
        (true, true, false) => Some(Knob::W(to.w())),
        _ => None,
    }
}

/// A format of a file with advice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AdviceFormat {
    /// A table for spreadsheets.
    Csv,
    /// A table for documents.
    Markdown,
    /// Data for programs.
    Json,
}

impl AdviceFormat {
    /// All formats.
    pub(crate) const ALL: [Self; 3] = [Self::Csv, Self::Markdown, Self::Json];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Csv => "CSV",
            Self::Markdown => "Markdown",
            Self::Json => "JSON",
        }
    }

    /// Returns the name, the type and the content of a file.
    pub(crate) fn file(self, advice: &Advice) -> (&'static str, &'static str, String) {
        match self {
            Self::Csv => ("ringside-advice.csv", "text/csv", advice.csv()),
            Self::Markdown => ("ringside-advice.md", "text/markdown", advice.markdown()),
            Self::Json => {
                ("ringside-advice.json", "application/json", format!("{:#}\n", advice.json()))
            }
        }
    }
}

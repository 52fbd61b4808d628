//! The panel Settings: the run's present settings in groups, and what each control does to them.
//!
//! Every group is a function of [`present_scenario`], so no control has a value of its own that could overwrite another.

mod cluster;
mod control;
mod file;
mod latency;
mod network;
mod traffic;
mod typed;
pub mod worker;

use std::rc::Rc;

use ringside_lab::format::{
    capitalised, configured_duration_ms, duration, indicator_name, joined, percent,
};
use ringside_lab::present::{coordinators_under_traffic, present_scenario};
use ringside_lab::slo::Indicator;
use ringside_lab::{Command, Scenario};
use ringside_language::text;

use crate::effect::Effect;
pub use crate::message::{Control, SettingsMessage};
use crate::model::{Feature, Snapshot};
use crate::runs::files::refuse_file;
use crate::runs::navigation::other_cluster::restart_with;
use crate::runs::navigation::set_slo_limit;
use crate::session::{Change, Playback, Session};
use crate::state::layout::{SettingsGroup, SidePanel};
use crate::state::mechanism::Mechanism;
use crate::state::tokens::TokenChoice;
use crate::worker::{WorkerKind, decode, encode};
use control::{Edit, Field, Group};
pub use control::{GroupFrame, Row};
use file::LatencyFile;
pub use latency::{mean_ms, scaled_to};
use typed::Problem;
use worker::{FileContent, FileJob};

/// The feature behind the panel.
#[derive(Debug, Default)]
pub struct Settings {
    /// The last text that was refused.
    refusal: Option<Refusal>,
    /// The latency file that was read last.
    file: Option<LatencyFile>,
    /// The file that the worker is reading, whose job has the number `job_count`.
    reading: Option<FileJob>,
    job_count: u32,
    /// The groups as they were last shown.
    shown: Rc<Vec<GroupFrame>>,
}

#[derive(Debug)]
struct Refusal {
    control: Control,
    text: String,
    problem: Problem,
}

impl Settings {
    fn groups<'run>(&'run self, session: &Session, scenario: &'run Scenario) -> Vec<Group<'run>> {
        let mut groups = vec![
            cluster::group(scenario, TokenChoice::of(&session.run.scenario)),
            network::group(session.lab(), scenario, self.file.as_ref()),
            traffic::group(&scenario.workload),
            slo_group(scenario),
            mechanism_group(scenario),
        ];
        // A lesson and a typed example are tied to their scenario.
        if session.guide.lesson().is_some() || session.guide.example().is_some() {
            groups.retain(|group| {
                !matches!(group.kind, SettingsGroup::Cluster | SettingsGroup::Slos)
            });
        }
        groups
    }

    fn set(&mut self, session: &mut Session, control: Control, text: &str) -> Result<(), Problem> {
        let scenario = present_scenario(session.lab());
        let fields = self.groups(session, &scenario).into_iter().flat_map(|group| group.fields);
        let edit = fields
            .filter(|field| field.row.control == control && field.row.value != text)
            .find_map(|field| field.edit(text));
        match edit.transpose()? {
            Some(Edit::Cluster(setting)) => restart_with(session, setting)?,
            Some(Edit::Slo(index, limit)) => set_slo_limit(session, index, limit)?,
            Some(Edit::Command(command)) => session.post(command),
            Some(Edit::Delay(model)) => {
                let is_set = session.execute_user_command(Command::Latency(model)).is_ok();
                let clear = Command::Legs(None);
                if is_set
                    && scenario.network.legs.is_some()
                    && session.guide.allows(&clear.clone().into())
                {
                    session.execute(clear).expect("any network can do without legs");
                }
            }
            Some(Edit::UseFile) => self.use_file(session),
            Some(Edit::FileAnswer(setting, answer)) => {
                let read = self.file.as_ref().map(|file| file.job.clone());
                let mut job = self.reading.take().or(read).expect("only a file has such fields");
                job.answers.retain(|(other, _)| *other != setting);
                job.answers.extend(answer.map(|answer| (setting, answer)));
                self.read(session, job);
            }
            None => {}
        }
        // Another delay answers the questions of a file that is not in use yet.
        self.file.take_if(|file| control == Control::Delay && file.legs().is_none());
        Ok(())
    }

    /// Gives the run the file's delays, with the reads and the coordinators that they assume, as one action.
    fn use_file(&self, session: &mut Session) {
        let Some((file, legs)) = self.file.as_ref().and_then(|file| Some((file, file.legs()?)))
        else {
            return;
        };
        if session.execute_user_command(Command::Legs(Some(legs.clone()))).is_ok()
            && !session.guide.is_in_challenge()
        {
            for command in file.assumed_settings(session.lab()) {
                session.execute(command).expect("any cluster can have these settings");
            }
        }
    }

    fn read(&mut self, session: &mut Session, job: FileJob) {
        self.job_count += 1;
        session
            .emit(Effect::SendToWorker(WorkerKind::LatencyReader, encode(&(self.job_count, &job))));
        self.reading = Some(job);
    }
}

impl Feature for Settings {
    type Message = SettingsMessage;

    fn handle(&mut self, session: &mut Session, message: SettingsMessage) {
        match message {
            SettingsMessage::Set(control, text) => {
                self.refusal = self.set(session, control, &text).err().map(|problem| Refusal {
                    control,
                    text,
                    problem,
                });
            }
            SettingsMessage::ReadFile(name, bytes) => {
                self.read(session, FileJob { name, bytes, answers: Vec::new() });
            }
        }
    }

    fn on_worker_answer(&mut self, session: &mut Session, answer: &[u8]) {
        let (number, content): (u32, FileContent) = decode(answer);
        let Some(job) = self.reading.take_if(|_| number == self.job_count) else { return };
        // After any other error, the user can still answer the question, or correct their last answer.
        if let Err(error) = &content.legs
            && error.setting.is_none()
            && job.answers.is_empty()
        {
            return refuse_file(session, &job.name, &error.to_string());
        }
        self.file = Some(LatencyFile::new(job, content, self.file.take()));
        self.use_file(session);
        session.show_settings(Some(SettingsGroup::Network));
    }

    fn on_worker_stopped(&mut self, _session: &mut Session) {
        self.reading = None;
    }

    fn on_change(&mut self, _session: &mut Session, _change: Change) {
        self.refusal = None;
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.panel != Some(SidePanel::Settings) {
            self.refusal = None;
            return;
        }
        // A replay passes through the run's earlier settings.
        if self.shown.is_empty() || !matches!(session.playback, Playback::Replaying(_)) {
            let scenario = present_scenario(session.lab());
            let mut groups: Vec<GroupFrame> =
                self.groups(session, &scenario).into_iter().map(Group::into_frame).collect();
            if let Some(refusal) = &self.refusal
                && let Some(row) = groups
                    .iter_mut()
                    .flat_map(|group| &mut group.rows)
                    .find(|row| row.control == refusal.control)
            {
                row.problem = Some(refusal.problem.to_string());
                if row.choices.is_empty() {
                    row.value.clone_from(&refusal.text);
                }
            }
            self.shown = Rc::new(groups);
        }
        snapshot.settings = self.shown.clone();
        snapshot.traffic_coordinators = coordinators_under_traffic(session.lab());
    }
}

fn slo_group(scenario: &Scenario) -> Group<'_> {
    let limits = scenario.slo_limits();
    let field = |(index, &(indicator, limit)): (usize, &(Indicator, f64))| {
        let label = capitalised(&indicator_name(indicator));
        if indicator.quantile().is_some() {
            Field::typed(Control::Slo(index), &label, configured_duration_ms(limit), move |text| {
                Ok(Edit::Slo(index, typed::positive_time(text, duration(limit))?.as_ms()))
            })
        } else {
            Field::typed(Control::Slo(index), &label, percent(limit), move |text| {
                Ok(Edit::Slo(index, typed::share(text, 0.000_001..=0.99)?))
            })
        }
    };
    let shares = limits.iter().filter_map(|(indicator, limit)| match indicator {
        Indicator::StaleReadRate => Some(text!("{share} stale", share = percent(*limit))),
        Indicator::FailedRequests => Some(text!("{share} failed", share = percent(*limit))),
        _ => None,
    });
    Group {
        notes: vec![
            text!("Each is an upper limit. A new limit also applies to the run so far.").to_owned(),
            text!(
                "Staleness age is how long a read’s value has been out of date. Convergence is how \
                 long a write takes to reach all replicas. With p95, 95% must be within the limit."
            )
            .to_owned(),
        ],
        ..Group::new(
            SettingsGroup::Slos,
            joined(&shares.collect::<Vec<_>>()),
            limits.iter().enumerate().map(field).collect(),
        )
    }
}

fn mechanism_group(scenario: &Scenario) -> Group<'_> {
    let mechanisms = Mechanism::MAIN.into_iter().chain([Mechanism::Gossip]);
    let names: Vec<&str> = mechanisms
        .filter(|mechanism| mechanism.is_on(&scenario.store))
        .map(Mechanism::title)
        .collect();
    let summary = if names.is_empty() { text!("no repair").to_owned() } else { joined(&names) };
    Group::new(SettingsGroup::Mechanisms, summary, Vec::new())
}

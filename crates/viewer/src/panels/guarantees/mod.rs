//! Model checking: which anomalies the current settings allow. A worker finds the answers.

pub mod worker;

use std::collections::VecDeque;
use std::convert::Infallible;
use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_lab::guarantees::Invariant;
use ringside_lab::model_checking::{ModelCheckResult, ModelSetup, Question};
use ringside_language::text;

use crate::effect::Effect;
use crate::model::{Feature, Snapshot};
use crate::session::Session;
use crate::state::layout::SidePanel;
use crate::worker::{WorkerKind, decode, encode};

/// The most questions that are remembered.
const REMEMBERED: usize = 100;

/// The answers that have arrived for the settings in force.
#[derive(Debug, Default, PartialEq)]
pub struct ModelCheckResults(Vec<(Quorum, Question, Rc<ModelCheckResult>)>);

impl ModelCheckResults {
    /// Returns the answer for an N, R and W, or `None` if it has not arrived or these settings can't be checked.
    pub fn get(&self, quorum: Quorum, question: Question) -> Option<&Rc<ModelCheckResult>> {
        let mut answers = self.0.iter();
        answers.find(|known| (known.0, known.1) == (quorum, question)).map(|(.., answer)| answer)
    }
}

/// The feature that asks the worker.
#[derive(Debug, Default)]
pub struct Proofs {
    effect: Option<Effect>,
    /// The latest questions, oldest first.
    asked: VecDeque<Asked>,
    next_number: u32,
    /// The numbers of the questions that the worker is working on.
    ordered: Vec<u32>,
    /// The numbers of the questions that a stopped worker has left.
    given_up: Vec<u32>,
}

#[derive(Debug)]
struct Asked {
    number: u32,
    setting: ModelSetup,
    question: Question,
    answer: Option<Rc<ModelCheckResult>>,
}

impl Proofs {
    /// Returns the record of a question, and creates it if the question is new.
    fn record(&mut self, setting: ModelSetup, question: Question) -> &Asked {
        let known = self
            .asked
            .iter()
            .position(|asked| asked.question == question && asked.setting == setting);
        let asked = known.and_then(|index| self.asked.remove(index)).unwrap_or_else(|| {
            self.next_number += 1;
            Asked { number: self.next_number, setting, question, answer: None }
        });
        if self.asked.len() == REMEMBERED {
            self.asked.pop_front();
        }
        self.asked.push_back_mut(asked)
    }
}

impl Feature for Proofs {
    type Message = Infallible;

    fn on_worker_answer(&mut self, _session: &mut Session, answer: &[u8]) {
        let (number, answer): (u32, ModelCheckResult) = decode(answer);
        self.ordered.retain(|ordered| *ordered != number);
        if let Some(asked) = self.asked.iter_mut().find(|asked| asked.number == number) {
            asked.answer = Some(Rc::new(answer));
        }
    }

    fn on_worker_stopped(&mut self, _session: &mut Session) {
        let reason = text!("Model checking has stopped with an error.").to_owned();
        let answer = Rc::new(ModelCheckResult::Unsupported(reason));
        for asked in self.asked.iter_mut().filter(|asked| self.ordered.contains(&asked.number)) {
            asked.answer = Some(answer.clone());
        }
        self.given_up.append(&mut self.ordered);
    }

    fn on_retry(&mut self) {
        let given_up = std::mem::take(&mut self.given_up);
        self.asked.retain(|asked| !given_up.contains(&asked.number));
    }

    fn poll_effect(&mut self) -> Option<Effect> {
        self.effect.take()
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let mut answers = Vec::new();
        let mut open = Vec::new();
        for (quorum, question) in shown_questions(session, snapshot.frame.quorum) {
            let Ok(setting) = ModelSetup::of_frame(&snapshot.frame, quorum) else { continue };
            let asked = self.record(setting, question);
            match &asked.answer {
                Some(answer) => answers.push((quorum, question, answer.clone())),
                None => open.push((asked.number, asked.setting.clone(), question)),
            }
        }
        let numbers: Vec<u32> = open.iter().map(|(number, ..)| *number).collect();
        if numbers != self.ordered {
            self.ordered = numbers;
            self.effect = Some(Effect::SendToWorker(WorkerKind::Prover, encode(&open)));
        }
        snapshot.model_check_results = Rc::new(ModelCheckResults(answers));
    }
}

/// Lists the questions whose answers the view shows, each once.
fn shown_questions(session: &Session, in_force: Quorum) -> Vec<(Quorum, Question)> {
    let mut questions = Vec::new();
    let mut add = |question| {
        if !questions.contains(&question) {
            questions.push(question);
        }
    };
    if let Some(question) = session
        .guide
        .challenge()
        .and_then(|challenge| Question::of_invariant(challenge.required_guarantee()?))
    {
        add((in_force, question));
    }
    if session.layout.panel == Some(SidePanel::Guarantees) {
        add((in_force, Question::StaleRead));
        for question in Invariant::ALL.into_iter().filter_map(Question::of_invariant) {
            add((in_force, question));
        }
    }
    questions
}

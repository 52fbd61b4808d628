//! The search through all orders of messages, in a web worker of its own.

use std::cell::{OnceCell, RefCell};

use gloo::worker::{Spawnable, WorkerBridge};
use ringside_lab::orders::{Answer, Question, Shortest};
use yew::{hook, use_effect_with, use_force_update, use_memo};

use super::Engine;
use crate::state::lens::Lens;
use crate::state::{Action, Notice, Origin};
use crate::workers::{Asked, Kind, Postcard, Prover};

thread_local! {
    /// The worker, which starts with the first question and remembers its answers.
    static PROVER: OnceCell<WorkerBridge<Prover>> = const { OnceCell::new() };
}

/// Returns the answers to some questions, as far as they have come. Other questions cancel these.
#[hook]
pub(crate) fn use_orders(questions: Vec<Option<Asked>>) -> Vec<Option<Answer>> {
    let answers = use_memo(questions.clone(), |it| RefCell::new(vec![None; it.len()]));
    let (update, slots) = (use_force_update(), answers.clone());
    use_effect_with(questions, move |questions| {
        let on_answer = move |(index, answer): (usize, Answer)| {
            slots.borrow_mut()[index] = Some(answer);
            update.force_update();
        };
        let start =
            || Prover::spawner().encoding::<Postcard>().spawn_with_loader(&Kind::Prover.script());
        let is_asked = questions.iter().any(Option::is_some);
        let bridge =
            is_asked.then(|| PROVER.with(|it| it.get_or_init(start).fork(Some(on_answer))));
        bridge.iter().for_each(|bridge| bridge.send(questions.clone()));
        move || drop(bridge)
    });
    answers.borrow().clone()
}

impl Engine {
    /// Opens the shortest run that shows something, and tells it. The run that is left can be brought back.
    pub(crate) fn show_shortest(&self, question: Question, run: &Shortest) {
        match run.scenario(question) {
            Ok(scenario) => {
                self.dispatch(Action::ShowPanel(None));
                self.dispatch(Action::Look(Lens::Ring));
                self.open(scenario, Origin::Own, false);
                self.tell_story();
            }
            Err(error) => self.say(Notice::refused(error.to_string())),
        }
    }
}

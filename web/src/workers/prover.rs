//! The worker that tries every order of messages.

use std::collections::VecDeque;

use gloo::timers::callback::Timeout;
use gloo::worker::{HandlerId, Worker, WorkerScope};
use ringside_lab::orders::{Answer, Inquiry, Limits, Question, Setting};

/// The limits of a search in the page, which must fit into the memory of a phone.
pub(super) const LIMITS: Limits = Limits { states: 300_000, megabytes: 100 };

/// The most states of a step of a search.
pub(super) const STEP: u32 = 500;

/// The milliseconds of a slice. Between slices the worker handles the messages that have arrived.
const SLICE_MS: f64 = 25.0;

/// The number of answers that are remembered.
const REMEMBERED: usize = 100;

/// A question about a setting.
pub(crate) type Asked = (Setting, Question);

/// The worker. It takes a list of questions, and returns each answer with its index. Those of an asker that has left are
/// cancelled.
#[derive(Debug, Default)]
pub(crate) struct Prover {
    /// The open questions, each with its asker and its index.
    open: VecDeque<(HandlerId, usize, Asked)>,
    /// The search for the first of them.
    search: Option<(Asked, Inquiry)>,
    known: VecDeque<(Asked, Answer)>,
    /// The timer of the next slice.
    next: Option<Timeout>,
}

impl Worker for Prover {
    type Message = ();
    type Input = Vec<Option<Asked>>;
    type Output = (usize, Answer);

    fn create(_scope: &WorkerScope<Self>) -> Self {
        Self::default()
    }

    fn update(&mut self, scope: &WorkerScope<Self>, (): ()) {
        let end = js_sys::Date::now() + SLICE_MS;
        while !self.open.is_empty() && js_sys::Date::now() < end {
            if let Some(answer) = self.step()
                && let Some((asker, index, _)) = self.open.pop_front()
            {
                scope.respond(asker, (index, answer));
            }
        }
        let scope = scope.clone();
        self.next =
            (!self.open.is_empty()).then(|| Timeout::new(0, move || scope.send_message(())));
        self.search = self.search.take().filter(|_| self.next.is_some());
    }

    fn received(&mut self, scope: &WorkerScope<Self>, list: Self::Input, asker: HandlerId) {
        // The latest questions are about what somebody looks at now.
        for (index, asked) in list.into_iter().enumerate().rev() {
            asked.into_iter().for_each(|asked| self.open.push_front((asker, index, asked)));
        }
        self.update(scope, ());
    }

    fn disconnected(&mut self, _scope: &WorkerScope<Self>, asker: HandlerId) {
        self.open.retain(|it| it.0 != asker);
    }
}

impl Prover {
    /// Works on the first open question. Returns its answer once there is one.
    fn step(&mut self) -> Option<Answer> {
        let (_, _, asked) = self.open.front()?;
        if let Some((_, answer)) = self.known.iter().find(|it| it.0 == *asked) {
            return Some(answer.clone());
        }
        let search = self.search.take().filter(|it| it.0 == *asked);
        let begin = || (asked.clone(), Inquiry::new(&asked.0, asked.1, LIMITS));
        let answer = self.search.insert(search.unwrap_or_else(begin)).1.advance(STEP)?;
        self.known.push_front((asked.clone(), answer.clone()));
        self.known.truncate(REMEMBERED);
        Some(answer)
    }
}

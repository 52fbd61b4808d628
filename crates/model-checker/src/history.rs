//! Histories: the requests and answers that the clients have seen. Each history is stored once and has a numeric ID.

use ringside_store::HashTable;
use ringside_store::version::Context;

use crate::{Answer, Plan, Standing};

/// The state of the clients after a history.
#[derive(Clone, Debug)]
pub(crate) struct Clients {
    /// The operations that have begun, as a bit mask.
    pub(crate) begun: u8,
    /// The operations that have ended, as a bit mask.
    pub(crate) ended: u8,
    pub(crate) contexts: Vec<Context>,
    pub(crate) answers: Vec<Option<Answer>>,
    pub(crate) standing: Standing,
}

/// What distinguishes a history from others.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum HistoryKey {
    Empty,
    /// An earlier history and one more event: an operation begins, or ends with an answer.
    Extended {
        previous_history: u32,
        operation: u8,
        answer: Option<Answer>,
    },
    /// The events without their order, which is all that a search for wanted answers needs.
    Unordered {
        begun: u8,
        answers: Vec<Option<Answer>>,
    },
}

/// All histories found so far. The empty history has ID 0.
#[derive(Debug)]
pub(crate) struct Histories(HashTable<HistoryKey, Clients>);

impl Histories {
    pub(crate) fn new(plan: &Plan) -> Self {
        let clients = Clients {
            begun: 0,
            ended: 0,
            contexts: plan.contexts.clone(),
            answers: vec![None; plan.operations.len()],
            standing: Standing::Open,
        };
        Self([(HistoryKey::Empty, clients)].into_iter().collect())
    }

    pub(crate) fn clients(&self, history: u32) -> &Clients {
        &self.0[history as usize]
    }

    /// Returns the ID of the history that extends `previous_history` by one event: `operation` ends with `answer`, or begins if
    /// `answer` is `None`.
    pub(crate) fn after(
        &mut self,
        plan: &Plan,
        previous_history: u32,
        operation: u8,
        answer: Option<&Answer>,
    ) -> u32 {
        let previous = self.clients(previous_history);
        let index = usize::from(operation);
        let begun = previous.begun | 1 << operation;
        let key = if plan.has_goal() {
            let mut answers = previous.answers.clone();
            answers[index] = answer.cloned();
            HistoryKey::Unordered { begun, answers }
        } else {
            HistoryKey::Extended { previous_history, operation, answer: answer.cloned() }
        };
        if let Some(id) = self.0.get_index_of(&key) {
            return id as u32;
        }
        let mut clients = Clients { begun, ..previous.clone() };
        clients.ended |= u8::from(answer.is_some()) << operation;
        clients.answers[index] = answer.cloned();
        if let Some(Answer::Versions(versions)) = answer {
            clients.contexts[plan.operations[index].client].merge(&versions.context());
        }
        let operations = plan.operations.iter().zip(&clients.answers);
        clients.standing = Standing::of(
            operations
                .filter_map(|(planned, answer)| Some((planned.wanted.as_ref()?, answer.as_ref()))),
        );
        self.0.insert_full(key, clients).0 as u32
    }
}

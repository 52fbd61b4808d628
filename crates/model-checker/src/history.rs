//! Histories: the requests and answers that the clients have seen. Each history is stored once and has a numeric ID.

use ringside_store::HashTable;
use ringside_store::version::Context;

use crate::{Answer, Plan};

/// The state of the clients after a history.
#[derive(Clone, Debug)]
pub(crate) struct Clients {
    /// The operations that have begun, as a bit mask.
    pub(crate) begun: u8,
    /// The operations that have ended, as a bit mask.
    pub(crate) ended: u8,
    pub(crate) contexts: Vec<Context>,
    pub(crate) answers: Vec<Option<Answer>>,
}

/// The last event of a history: an operation begins, or ends with an answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct LastEvent {
    previous_history: u32,
    operation: u8,
    answer: Option<Answer>,
}

/// All histories found so far. The empty history has ID 0.
#[derive(Debug)]
pub(crate) struct Histories(HashTable<Option<LastEvent>, Clients>);

impl Histories {
    pub(crate) fn new(plan: &Plan) -> Self {
        let contexts = plan.contexts.clone();
        let answers = vec![None; plan.operations.len()];
        Self([(None, Clients { begun: 0, ended: 0, contexts, answers })].into_iter().collect())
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
        let last_event = Some(LastEvent { previous_history, operation, answer: answer.cloned() });
        if let Some(id) = self.0.get_index_of(&last_event) {
            return id as u32;
        }
        let mut clients = self.clients(previous_history).clone();
        let index = usize::from(operation);
        clients.begun |= 1 << operation;
        clients.ended |= u8::from(answer.is_some()) << operation;
        clients.answers[index] = answer.cloned();
        if let Some(Answer::Versions(versions)) = answer {
            clients.contexts[plan.operations[index].client].merge(&versions.context());
        }
        self.0.insert_full(last_event, clients).0 as u32
    }
}

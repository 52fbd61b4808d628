//! The trait through which the viewer reaches code that is loaded later.

use std::any::Any;

use super::Snapshot;
use crate::effect::Effect;
use crate::environment::Deadline;
use crate::message::{FeatureMessage, Message};
use crate::session::{Change, Session};

/// A part of the viewer that the first screen does not need, with its own state.
///
/// The viewer calls a feature only through this trait, so the bundler can put the feature's code into a file of its
/// own. A feature calls the [`Session`] and the functions of other features directly. To reach the *state* of another
/// feature, it posts a message.
pub trait Feature: Any {
    /// The feature's own messages, or [`Infallible`](std::convert::Infallible) if it takes none.
    type Message: FeatureMessage
    where
        Self: Sized;

    /// Handles one of the feature's own messages.
    fn handle(&mut self, _session: &mut Session, _message: Self::Message)
    where
        Self: Sized,
    {
    }

    /// Receives an encoded answer from the feature's worker.
    fn on_worker_answer(&mut self, _session: &mut Session, _answer: &[u8]) {}

    /// Gives up the job of the feature's worker, which has stopped with an error.
    fn on_worker_stopped(&mut self, _session: &mut Session) {}

    /// Lets the jobs that a stopped worker has left be ordered again.
    fn on_retry(&mut self) {}

    /// Forgets what no longer holds after a change of the run.
    fn on_change(&mut self, _session: &mut Session, _change: Change) {}

    /// Does the work of one frame, or of one timer while the run is paused.
    fn work(&mut self, _session: &mut Session, _deadline: &Deadline) {}

    /// Whether [`Feature::work`] has more to do. Virtual time waits until it is done.
    fn is_busy(&self, _session: &Session) -> bool {
        false
    }

    /// Reacts to the state of the session. It is called before each snapshot.
    fn update(&mut self, _session: &mut Session) {}

    /// Adds the feature's data to a snapshot. It cannot change the session, so a view cannot choose its own subject.
    fn show(&mut self, _session: &Session, _snapshot: &mut Snapshot) {}

    /// Returns the effect that the last call of [`Feature::show`] has asked for, if any.
    fn poll_effect(&mut self) -> Option<Effect> {
        None
    }
}

/// A feature whose code has loaded, in a form that lets the viewer keep features of different types in one list.
pub struct LoadedFeature {
    pub(crate) state: Box<dyn Feature>,
    /// [`deliver_as`] for the type of `state`.
    deliver: fn(&mut dyn Feature, &mut Session, Message),
}

impl LoadedFeature {
    /// Creates the feature `F` in its initial state.
    pub fn new<F: Feature + Default>() -> Self {
        Self { state: Box::new(F::default()), deliver: deliver_as::<F> }
    }

    /// Passes a message, or the answer of a worker, to the feature.
    pub(crate) fn deliver(&mut self, session: &mut Session, message: Message) {
        match message {
            Message::WorkerAnswer(_, answer) => self.state.on_worker_answer(session, &answer),
            Message::WorkerStopped(_) => self.state.on_worker_stopped(session),
            message => (self.deliver)(&mut *self.state, session, message),
        }
    }
}

/// Calls [`Feature::handle`] of a feature that has the type `F`.
fn deliver_as<F: Feature>(feature: &mut dyn Feature, session: &mut Session, message: Message) {
    let feature = (feature as &mut dyn Any).downcast_mut::<F>();
    let (feature, message) = feature
        .zip(F::Message::from_message(message))
        .expect("the session routes each message to the feature that takes its type");
    feature.handle(session, message);
}

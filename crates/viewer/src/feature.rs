//! The trait through which the viewer reaches code that is loaded later.

use std::any::Any;

use crate::{Deadline, Message, Session, Snapshot};

/// A change of the run after which what a feature has gathered may no longer hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// Another run was opened.
    Run,
    /// Another branch of the same run is shown.
    Branch,
    /// A command in the past has replaced the run's future.
    Future,
    /// A seek has ended.
    Seek,
}

/// A part of the viewer that the first screen does not need, with its own state.
///
/// The viewer calls a feature only through this trait, so the bundler can put the feature's code into a file of its
/// own. A feature calls the [`Session`] and the functions of other features directly. To reach the *state* of another
/// feature, it posts a message.
pub trait Feature: Any {
    /// Handles a message that is addressed to this feature.
    fn handle(&mut self, _session: &mut Session, message: Message) {
        unreachable!("{:?} takes no messages", message.part());
    }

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

    /// Adds the feature's data to a snapshot.
    fn show(&mut self, _session: &mut Session, _snapshot: &mut Snapshot) {}
}

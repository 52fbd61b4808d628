//! What the first screen needs to know of a lecture: which inputs it gets before the guide and the run.

use super::Session;
use crate::message::{LectureChange, LectureMessage, Message, SelectionMessage, Shortcut};
use crate::state::layout::SidePanel;
use crate::state::lecture::LectureMode;
use crate::state::offer::Offer;
use crate::state::stage::Controls;

impl Session {
    /// Returns what an input means to the open lecture, or `None` if it has its usual meaning.
    pub(crate) fn message_for_lecture(&self, message: &Message) -> Option<LectureMessage> {
        let is_editing = self.lecture.as_ref()?.mode == LectureMode::Editing;
        let has_nothing_to_close = || {
            matches!(self.layout.panel, None | Some(SidePanel::Script))
                && self.selection.nodes.is_empty()
                && self.selection.menu.is_none()
                && self.stage().controls != Controls::All
        };
        Some(match (message, is_editing) {
            (Message::Shortcut(Shortcut::AddStep), true) => {
                LectureMessage::Change(LectureChange::AddStep)
            }
            (Message::Shortcut(Shortcut::RemoteKey { forward: true }), false) => {
                LectureMessage::Next
            }
            (Message::Shortcut(Shortcut::RemoteKey { forward: false }), false) => {
                LectureMessage::Previous
            }
            (Message::Shortcut(Shortcut::TellStory), _) => LectureMessage::Resume,
            (Message::TakeOffer(Offer::BackToLecture { .. }), false) => LectureMessage::ComeBack,
            (Message::Shortcut(Shortcut::DeselectNodes), true) if self.selection.is_picking => {
                LectureMessage::Pick(false)
            }
            // The table of the nodes is no scene, and has its own buttons.
            (Message::Selection(SelectionMessage::InspectNode(node)), true)
                if self.selection.is_picking =>
            {
                LectureMessage::Change(LectureChange::ToggleHighlight(node.to_string()))
            }
            (Message::Shortcut(Shortcut::DeselectNodes), false) if has_nothing_to_close() => {
                LectureMessage::Edit
            }
            _ => return None,
        })
    }

    /// Whether the app shows one step after the other, for the pictures of a handout.
    pub(crate) fn is_making_handout(&self) -> bool {
        self.lecture.as_ref().is_some_and(|place| place.mode == LectureMode::Handout)
    }

    /// Whether the app shows steps in place of motion: at the user's wish, or for a handout.
    pub(crate) fn has_reduced_motion(&self) -> bool {
        self.environment.reduced_motion || self.is_making_handout()
    }

    /// Whether a lecture is shown to a class, so that what happens in it is nobody's progress.
    pub(crate) fn is_lecture_on_stage(&self) -> bool {
        (self.lecture.is_some() && self.stage().is_on()) || self.is_making_handout()
    }
}

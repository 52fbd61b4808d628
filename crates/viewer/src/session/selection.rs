//! Changes of the selection, by the user or by a view that follows the run.

use ringside_lab::RequestId;
use ringside_lab::frame::{Frame, OperationFrame};
use ringside_language::text;

use super::Session;
use crate::message::SelectionMessage;
use crate::state::layout::SidePanel;
use crate::state::selection::MenuSubject;

impl Session {
    pub(super) fn handle_selection(&mut self, message: SelectionMessage) {
        match message {
            SelectionMessage::SetKey(key) => {
                if key != self.selection.key {
                    self.interrupt_guide();
                }
                self.selection.stop_following();
                self.selection.set_key(key);
            }
            SelectionMessage::SelectOperation(request) => {
                if self.select_operation(request).is_none() {
                    self.report_forgotten_operation();
                }
            }
            SelectionMessage::ToggleMessageMenu(message) => self.toggle_message_menu(message),
            SelectionMessage::CloseMenu => self.selection.menu = None,
            SelectionMessage::ToggleNode(node) => self.selection.toggle_node(node),
            SelectionMessage::InspectNode(node) => {
                self.show_panel(Some(SidePanel::Node));
                self.selection.inspected = Some(node);
            }
            SelectionMessage::ToggleArrow(message) => {
                self.set_playing(false);
                let subject = MenuSubject::Arrow(message);
                self.selection.menu = (self.selection.menu != Some(subject)).then_some(subject);
            }
            SelectionMessage::ClearNodes => self.selection.clear_nodes(),
        }
    }

    /// Selects an operation and its key. Returns the key, or `None` if the operation's steps are not known.
    pub(crate) fn select_operation(&mut self, request: RequestId) -> Option<String> {
        let key = self.run.operation(request)?.key;
        self.interrupt_guide();
        self.selection.stop_following();
        self.selection.operation = Some(request);
        self.selection.take_key(key.clone());
        Some(key)
    }

    /// Tells the user that an operation cannot be selected.
    pub(crate) fn report_forgotten_operation(&mut self) {
        self.notify_no_effect(text!("That operation is too old: its steps are no longer kept."));
    }

    /// Returns the run at the present moment with the selected key and operation.
    pub(super) fn selected_frame(&self) -> Frame {
        let mut frame = self.run.timeline.frame(&self.selection.focus());
        if self.selection.operation.is_none() {
            frame.operation.take_if(|last| Some(last.request) == self.selection.dismissed);
        }
        frame
    }

    /// Returns the selected operation as it is now.
    pub(crate) fn selected_operation(&self) -> Option<OperationFrame> {
        self.selected_frame().operation
    }

    /// Shows no operation until the next one, because the last one is no longer of interest.
    pub(crate) fn dismiss_operation(&mut self) {
        self.selection.operation = None;
        let last = self.lab().frame(&self.selection.focus()).operation;
        self.selection.dismissed = last.map(|operation| operation.request);
    }

    pub(crate) fn select_own_operation(&mut self) {
        self.selection.stop_following();
        self.selection.operation = None;
        self.selection.dismissed = None;
    }

    /// Whether the view follows the run, or `None` while a story leads the view.
    pub(crate) fn following(&self) -> Option<bool> {
        (!self.guide.is_in_control()).then_some(self.selection.is_following)
    }

    pub(super) fn selection_follows_run(&self) -> bool {
        self.following() == Some(true)
    }

    /// Shows the operation that the run has come to, if the view follows the run.
    pub(super) fn follow(&mut self, request: RequestId, key: String) {
        if self.selection_follows_run() {
            self.selection.operation = Some(request);
            self.selection.followed_key = Some(key);
            // An operation that is too fast to watch can wait for the next snapshot, which shows it whole.
            self.is_view_model_outdated |= !self.is_too_fast_to_watch();
        }
    }
}

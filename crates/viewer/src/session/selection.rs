//! Changes of the selection, by the user, or while the session follows a scenario.

use ringside_lab::frame::{self, Frame, OperationFrame};
use ringside_lab::story::Detail;
use ringside_lab::{ClientId, Command, RequestId};
use ringside_language::text;

use super::Session;
use crate::message::SelectionMessage;
use crate::state::layout::SidePanel;
use crate::state::motion::Motion;
use crate::state::open_panel::OpenPanel;
use crate::state::selection::MenuSubject;

impl Session {
    pub(super) fn handle_selection(&mut self, message: SelectionMessage) {
        match message {
            SelectionMessage::FilterLog(filter) => self.selection.log_filter = filter,
            SelectionMessage::SetKey(key) => self.pick_key(key),
            SelectionMessage::SelectOperation(request) => {
                if self.select_operation(request).is_none() {
                    self.report_forgotten_operation();
                }
            }
            SelectionMessage::ToggleMessageMenu(message) => self.toggle_message_menu(message),
            SelectionMessage::CloseMenu => self.selection.menu = None,
            SelectionMessage::ToggleNode(node) => self.selection.toggle_node(node),
            SelectionMessage::InspectNode(node) => self.open_panel(&OpenPanel::Node(node)),
            SelectionMessage::ToggleArrow(message) => {
                self.set_playing(false);
                let subject = MenuSubject::Arrow(message);
                self.selection.menu = (self.selection.menu != Some(subject)).then_some(subject);
            }
            SelectionMessage::PointAt(range) => self.selection.pointed_range = range,
            SelectionMessage::ClearNodes => self.selection.clear_nodes(),
        }
    }

    /// Selects a key that the user has picked, and walks to its replicas if it is another one.
    pub(crate) fn pick_key(&mut self, key: String) {
        self.remark = None;
        let is_other_key = key != self.selection.key;
        if is_other_key {
            self.interrupt_guide();
        }
        self.selection.stop_following();
        self.selection.set_key(key);
        self.selection.is_key_marked = self.layout.shows_ranges() && !self.selection.key.is_empty();
        self.layout.leave_all_keys();
        if is_other_key {
            self.begin_walk(Motion::NewKey);
        }
    }

    /// Whether the open picture is about the whole cluster, and leaves out the selected key and its requests. Ranges shows
    /// that key if the user has picked it there, or if a guide needs it.
    pub(crate) fn hides_key(&self) -> bool {
        let is_needed = || {
            let scenario = &self.run.scenario;
            let has_walk = !self.selection.hides(Detail::Walk);
            (self.guide.is_narrating() || scenario.example.is_some())
                && (has_walk || scenario.placed_tokens().is_some())
        };
        self.layout.shows_all_keys()
            || (self.layout.shows_ranges() && !self.selection.is_key_marked && !is_needed())
    }

    /// Selects an operation and its key. Returns the key, or `None` if the operation's steps are not known.
    pub(crate) fn select_operation(&mut self, request: RequestId) -> Option<String> {
        let key = self.run.operation(request)?.key;
        self.remark = None;
        self.interrupt_guide();
        self.selection.stop_following();
        self.selection.operation = Some(request);
        self.selection.take_key(key.clone());
        self.layout.leave_all_keys();
        Some(key)
    }

    /// Tells the user that an operation cannot be selected.
    pub(crate) fn report_forgotten_operation(&mut self) {
        self.notify_no_effect(text!("That operation is too old: its steps are no longer kept."));
    }

    /// Returns the run at the present moment with the selected key and operation.
    pub(super) fn selected_frame(&self) -> Frame {
        let mut frame = self.run.timeline.frame(&self.selection.focus());
        frame.operation.take_if(|operation| operation.key != self.selection.key);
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
        self.selection.dismissed = frame::last_user_request(self.lab());
    }

    pub(crate) fn select_own_operation(&mut self) {
        self.selection.stop_following();
        self.selection.operation = None;
        self.selection.dismissed = None;
        self.layout.leave_all_keys();
    }

    /// Whether the view follows the run. It does not while a story leads the view.
    pub(super) fn selection_follows_run(&self) -> bool {
        !self.guide.is_in_control() && self.selection.is_following
    }

    /// Whether the session follows the workload, which it does only in a scenario that has no requests of its own.
    pub(super) fn follows_workload(&self) -> bool {
        let scenario = &self.run.scenario;
        let commands = || scenario.events.iter().map(|event| &event.command);
        self.selection_follows_run()
            && (scenario.workload.on
                || commands().any(|command| matches!(command, Command::Workload(_))))
            && commands().all(|command| command.request().is_none())
    }

    /// Returns the last request of a person, unless it has been dismissed.
    pub(super) fn last_user_request(&self) -> Option<RequestId> {
        frame::last_user_request(self.lab()).filter(|last| Some(*last) != self.selection.dismissed)
    }

    /// Shows the last request that the scenario has scheduled, if the session follows the run.
    pub(super) fn follow_schedule(&mut self) {
        if self.selection_follows_run()
            && let Some(request) = self.last_user_request()
            && ![self.selection.operation, self.shown_operation()].contains(&Some(request))
            && let Some(key) = self.run.key_of(request)
        {
            self.follow(request, key);
        }
    }

    /// Lets a selected request of the user give way to their latest one, if time has passed a request since
    /// `earlier_latest` was the latest.
    pub(super) fn follow_own_requests(&mut self, earlier_latest: Option<RequestId>) {
        let is_own =
            self.selection.operation.is_some_and(|request| ClientId::of(request).is_user());
        if is_own
            && !self.guide.is_in_control()
            && self.layout.panel != Some(SidePanel::Why)
            && let Some(latest) = frame::last_user_request(self.lab())
            && Some(latest) != earlier_latest
            && let Some(key) = self.run.key_of(latest)
        {
            self.selection.operation = Some(latest);
            self.selection.take_key(key);
        }
    }

    /// Shows the operation that the run has come to, if the view follows the run.
    pub(super) fn follow(&mut self, request: RequestId, key: String) {
        if self.follows_workload()
            || (self.selection_follows_run() && ClientId::of(request).is_user())
        {
            self.selection.operation = Some(request);
            self.selection.take_key(key);
            // An operation that is too fast to watch can wait for the next snapshot, which shows it whole.
            self.is_view_model_outdated |= !self.is_too_fast_to_watch();
        }
    }
}

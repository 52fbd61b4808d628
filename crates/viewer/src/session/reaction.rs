//! How the screen and the pace follow a command, whether the user gives it or a lecture has recorded it.

use ringside_lab::frame::planned_request_numbers;
use ringside_lab::story::Picture;
use ringside_lab::views::merkle::exchanges;
use ringside_lab::{Command, CommandError, NodeId, Operation, RequestId};

use super::Session;
use super::remarks::hint_count;
use crate::state::motion::Motion;

/// What has to be noted before a command, in order to react to it afterwards.
pub(super) struct Reaction {
    hint_count: u64,
    walk: Option<Motion>,
    written_value: Option<String>,
    /// The nodes that the command lets compare their trees.
    exchange_ends: Option<[NodeId; 2]>,
    /// Whether the command takes the place of the worst case on the ring.
    ends_worst_case: bool,
}

impl Session {
    pub(super) fn reaction_to(&self, command: &Command) -> Reaction {
        // Only a put makes the form propose a new value. After an add to a set, the value stays in the form, so that
        // the user can remove it again.
        let put = command.request().filter(|request| request.operation == Operation::Put);
        Reaction {
            hint_count: hint_count(self.lab()),
            walk: self.walk_of(command),
            ends_worst_case: self.is_overlap_on_ring()
                && !matches!(command, Command::Quorum { .. }),
            written_value: put.and_then(|request| request.value.map(str::to_owned)),
            exchange_ends: if let Command::Sync(one, other) = command {
                Some([*one, *other])
            } else {
                None
            },
        }
    }

    /// Follows a command that has just been executed. `request` is the request that it has begun, if any.
    pub(super) fn react(&mut self, reaction: Reaction, request: Option<RequestId>) {
        self.report_destroyed_hints(reaction.hint_count);
        self.pacing.on_user_action();
        if reaction.ends_worst_case {
            self.show_panel(None);
        }
        if let Some(walk) = reaction.walk {
            self.begin_walk(walk);
        }
        if request.is_some() {
            if self.layout.shows_ranges() && self.hides_key() && !self.guide.is_narrating() {
                self.set_picture(Picture::OneKey);
            }
            self.select_own_operation();
            // Keep this request selected. Otherwise the caption would switch to the next scheduled request.
            if !planned_request_numbers(self.lab()).is_empty() {
                self.selection.operation = request;
            }
        }
        if let Some(value) = reaction.written_value {
            self.form.value.on_written(&value);
        }
        if let Some(ends) = reaction.exchange_ends
            && let Some(begun) = exchanges(self.lab()).iter().find(|summary| summary.ends == ends)
        {
            self.follow_exchange(begun.id);
        }
    }

    /// Executes a command of a lecture. The recording already has whatever the app added to the teacher's command.
    pub(crate) fn execute_recorded(&mut self, command: Command) -> Result<(), CommandError> {
        self.process_due_events();
        let reaction = self.reaction_to(&command);
        let request = self.run.timeline.command(command)?;
        self.react(reaction, request);
        self.url_state.mark_outdated();
        self.is_view_model_outdated = true;
        Ok(())
    }
}

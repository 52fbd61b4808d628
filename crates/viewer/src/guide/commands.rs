//! Which commands the open mode allows, and what time does after a command.

use ringside_lab::story::opening::OpeningStage;
use ringside_lab::timeline::Timeline;
use ringside_lab::{Command, Instant, Operation};
use ringside_language::text;

use super::{Guide, StoryState};
use crate::message::{Departure, Message};
use crate::state::notice::Notice;
use crate::state::offer::GuideKind;
use crate::state::request_form::Verb;

/// The conditions on which a command is allowed.
pub(crate) enum Permission {
    /// The command is executed at the present moment.
    Now,
    /// The run first returns to [`Guide::challenge_start`]. The notice tells the user so.
    AfterRestart(Notice),
}

impl Guide {
    /// Decides whether the user may give a command at the moment `now`.
    ///
    /// # Errors
    ///
    /// Returns the notice that tells the user why the command is not allowed.
    pub(crate) fn permit(&self, command: &Command, now: Instant) -> Result<Permission, Notice> {
        if self.does_challenge_forbid(command) {
            Err(Notice::refused(text!(
                "“{command}” is not allowed here",
                command = command.describe()
            )))
        } else if !self.is_time_up(now) {
            Ok(Permission::Now)
        } else if matches!(command, Command::Quorum { .. }) {
            let text = text!("The challenge restarts with the new N, R and W.");
            Ok(Permission::AfterRestart(Notice::info(text)))
        } else {
            Err(Notice::refused(text!("The challenge has ended. Click “Try again” to act.")))
        }
    }

    /// Whether a control that sends this message may be offered.
    pub fn allows(&self, message: &Message) -> bool {
        let Some(challenge) = self.challenge() else { return true };
        match message {
            Message::Command(command) | Message::Depart(Departure(command)) => {
                !self.does_challenge_forbid(command)
            }
            Message::Request(verb) | Message::RequestAs(_, verb) => {
                let names: &[&str] = match verb {
                    Verb::Get => &["get"],
                    Verb::Delete => &["delete", "remove", "subtract"],
                    Verb::Put => &["put", "add"],
                };
                names.iter().any(|name| challenge.allows_name(name))
            }
            Message::SwitchTraffic(_) => challenge.allows_name("workload"),
            Message::AddNode => challenge.allows_name("join"),
            Message::SwitchMechanism(..) => challenge.allows_name("settings"),
            _ => true,
        }
    }

    /// Whether the user's commands are graded, so that the app must add no command of its own.
    pub fn is_in_challenge(&self) -> bool {
        self.challenge().is_some()
    }

    /// Returns the moment at which the user takes over, if the mode sets one.
    pub(crate) fn challenge_start(&self) -> Option<Instant> {
        self.challenge().map(|challenge| Instant::ZERO + challenge.begins_at)
    }

    /// Returns the moment beyond which the run must not advance, if the mode sets one.
    pub(crate) fn time_limit(&self) -> Option<Instant> {
        self.challenge().map(|challenge| Instant::ZERO + challenge.ends_at)
    }

    pub(crate) fn is_time_up(&self, now: Instant) -> bool {
        self.time_limit().is_some_and(|limit| now >= limit)
    }

    /// Whether the mode can show its run again at any time, so that a command in the past needs no branch.
    pub(crate) fn can_replay_run(&self) -> bool {
        self.story().is_some_and(StoryState::has_original_run) || self.example().is_some()
    }

    /// Whether the scenario's events are the plan of a guide, which the user's own action cancels.
    pub(crate) fn has_plan(&self) -> bool {
        self.story().is_some()
            || self.example().is_some()
            || self.left_guide() == Some(GuideKind::Example)
    }

    /// Whether the requests of the mode's script must finish before a command. A scripted write that is still on its
    /// way would otherwise become a sibling that nobody has asked for. A read may see that moment as it is.
    pub(crate) fn finishes_script_before(&self, command: &Command, timeline: &Timeline) -> bool {
        let is_read = command.request().is_some_and(|request| request.operation == Operation::Get);
        self.opening_stage(timeline).is_some() && is_takeover(command, timeline) && !is_read
    }

    /// Whether a command makes a paused run play. Commands usually do so only at the automatic pace, because at a fixed
    /// speed the user decides when time runs.
    pub(crate) fn starts_time(
        &self,
        command: &Command,
        timeline: &Timeline,
        is_pace_automatic: bool,
    ) -> bool {
        // Everything that happens in a challenge is graded, so time stays paused while the user changes settings.
        let is_setting = matches!(
            command,
            Command::Quorum { .. } | Command::Levels { .. } | Command::Settings(_)
        );
        let stays_paused = (is_setting && self.is_in_challenge())
            || (self.is_lesson_shown() && command.request().is_none());
        // The ring shows at once that a message is held or dropped, so these commands need no time.
        let needs_time = !matches!(command, Command::Hold(_) | Command::Drop(_));
        // The opening pauses at the answer of its first read. Any other command resumes it from there.
        needs_time
            && (self.opening_stage(timeline) == Some(OpeningStage::Answered)
                || (is_pace_automatic && !stays_paused))
    }
}

/// Whether a command takes the run over from a script. A script continues after a change of R or W, so that its
/// next reads show the effect, and after a command about one message. It never continues after a command in the past.
pub(crate) fn is_takeover(command: &Command, timeline: &Timeline) -> bool {
    let continues_script = matches!(
        command,
        Command::Quorum { .. }
            | Command::Hold(_)
            | Command::Release(_)
            | Command::Drop(_)
            | Command::Duplicate(_)
            | Command::Delay { .. }
    );
    let changes_n =
        matches!(command, Command::Quorum { n, .. } if *n != timeline.lab().cluster().quorum().n());
    timeline.is_in_the_past() || !continues_script || changes_n
}

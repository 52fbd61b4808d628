//! Notices, and how long each one stays.

use ringside_lab::format::{moment, shortened};
use ringside_lab::frame::is_writing;
use ringside_lab::{ClientId, Instant, Refusal};
use ringside_language::text;

use super::{Change, Session};
use crate::chunk::Chunk;
use crate::effect::{Effect, Timer};
use crate::state::notice::{Notice, NoticeAction, NoticeTone};
use crate::state::storage::StorageKey;
use crate::state::view_params::{Position, ViewParams};

/// The time after which a notice that needs no attention disappears, in milliseconds.
const STAYS_MS: u32 = 6_000;

/// The same for a notice with an Undo button.
const UNDO_STAYS_MS: u32 = 12_000;

/// The time that it takes to read a letter, in milliseconds. A long notice stays longer.
const MS_PER_LETTER: u32 = 60;

/// What a notice is about. The notice is removed when its cause has ended, and always with its run and its branch.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Cause {
    /// Something that has happened, and stays true.
    Event,
    /// The last action has had an effect. This ends with the next action or seek.
    Action,
    /// An action was refused. This ends with the next command or seek.
    Refusal,
    /// The run stands at this position.
    Position(Position),
    /// The schedule had a command at this moment. This ends when the run goes back before it.
    Schedule(Instant),
    /// This client is writing this key again, with the command that has this index in the run.
    Write { key: String, client: ClientId, command_index: usize },
    /// A link is being replayed.
    Replay,
    /// No link has a fault.
    HealthyLinks,
    /// The browser has not stored a lecture.
    UnstoredLecture,
    /// The key field is empty.
    NoKey,
    /// This chunk is not loaded, or else the code of a worker.
    MissingCode(Option<Chunk>),
}

impl Session {
    /// Returns the notice that is shown, if any.
    pub(crate) fn notice(&self) -> Option<&Notice> {
        self.notice.as_ref().map(|(notice, _)| notice)
    }

    /// Shows a notice about something that has happened.
    pub(crate) fn notify(&mut self, notice: Notice) {
        self.notify_while(notice, Cause::Event);
    }

    /// Shows the result of work in the background. Good news does not replace an error that has appeared meanwhile.
    pub(crate) fn notify_late(&mut self, notice: Notice) {
        let shows_error =
            self.notice.as_ref().is_some_and(|(shown, _)| shown.tone != NoticeTone::Info);
        if notice.tone != NoticeTone::Info || !shows_error {
            self.notify(notice);
        }
    }

    /// Tells the user why an action was refused.
    pub(crate) fn refuse(&mut self, reason: impl Into<String>) {
        self.notify_while(Notice::refused(reason), Cause::Refusal);
    }

    /// Tells the user why an action has no effect at this moment of the run.
    pub(crate) fn notify_no_effect(&mut self, text: impl Into<String>) {
        // While time runs, the position changes before anybody could read the notice.
        let cause =
            if self.is_playing() { Cause::Refusal } else { Cause::Position(self.run.position()) };
        self.notify_while(Notice::info(text), cause);
    }

    pub(crate) fn notify_while(&mut self, notice: Notice, cause: Cause) {
        if notice.tone == NoticeTone::Info {
            let least_ms = if notice.can_undo() { UNDO_STAYS_MS } else { STAYS_MS };
            let reading_ms = notice.text.chars().count() as u32 * MS_PER_LETTER;
            self.emit(Effect::SetTimer(Timer::Notice, least_ms.max(reading_ms)));
        }
        self.notice = Some((notice, cause));
        self.is_view_model_outdated = true;
    }

    pub(super) fn expire_notice(&mut self) {
        self.notice.take_if(|(notice, _)| notice.tone == NoticeTone::Info);
    }

    pub(super) fn dismiss_refusal_notice(&mut self) {
        self.notice.take_if(|(_, cause)| matches!(cause, Cause::Refusal | Cause::Position(_)));
    }

    /// Removes a notice about the last action, or one whose Undo would now take back another action.
    pub(crate) fn dismiss_action_notice(&mut self) {
        self.notice.take_if(|(notice, cause)| *cause == Cause::Action || notice.can_undo());
    }

    pub(super) fn drop_notice_after(&mut self, change: Change) {
        match change {
            Change::Run | Change::Branch => self.notice = None,
            Change::Future => self.dismiss_refusal_notice(),
            Change::Seek => {
                self.dismiss_refusal_notice();
                self.notice.take_if(|(_, cause)| *cause == Cause::Action);
            }
        }
    }

    /// Removes the notice if the state that it describes has ended.
    pub(crate) fn drop_outdated_notice(&mut self) {
        let holds = self.notice.as_ref().is_some_and(|(_, cause)| match cause {
            Cause::Event | Cause::Action | Cause::Refusal => true,
            Cause::Position(position) => *position == self.run.position(),
            Cause::Schedule(at) => self.lab().refusals().last().is_some_and(|last| last.at >= *at),
            Cause::Write { key, client, command_index: command } => {
                *command < self.lab().commands().len() && is_writing(self.lab(), key, *client)
            }
            Cause::Replay => self.is_replaying_link(),
            Cause::HealthyLinks => self.are_links_healthy(),
            Cause::UnstoredLecture => !self.unstored_lectures.is_empty(),
            Cause::NoKey => self.selection.key.is_empty(),
            Cause::MissingCode(chunk) => chunk.is_none_or(|chunk| !self.chunks.is_installed(chunk)),
        });
        if !holds {
            self.notice = None;
        }
    }

    /// Tells the user that the cluster has refused a command of the schedule.
    pub(super) fn report_schedule_refusal(&mut self, Refusal { at, command, reason }: &Refusal) {
        let text = text!(
            "The scheduled command “{command}” at {at} was refused: {reason}. The run \
             continued without it.",
            at = moment(*at)
        );
        self.notify_while(Notice::refused(text), Cause::Schedule(*at));
    }

    /// Tells the user that the browser has not stored something that they have made. Preferences get no notice.
    pub(super) fn report_not_stored(&mut self, key: StorageKey) {
        let notice = match key {
            StorageKey::Puzzles | StorageKey::Course if !self.is_progress_unstored => {
                self.is_progress_unstored = true;
                let text =
                    text!("This browser does not store your progress. Copy its link to keep it.");
                Notice { action: Some(NoticeAction::CopyProgress), ..Notice::refused(text) }
            }
            StorageKey::Example | StorageKey::EarlierExamples => Notice::refused(text!(
                "This browser does not store your text. Copy its link to keep it."
            )),
            _ => return,
        };
        self.notify(notice);
    }

    /// Tells the user what could not be used at the start: a parameter of the URL, or a language.
    pub(crate) fn report_startup_problems(&mut self) {
        let environment = &self.environment;
        let fragment = environment.fragment.as_deref();
        let has_misplaced_parameters = fragment.is_none()
            && ViewParams::parse(&environment.parameters) != ViewParams::default();
        let text = if has_misplaced_parameters {
            text!("The address lacks a # before its ?, so its parameters have no effect.")
                .to_owned()
        } else if let Some(name) = fragment.and_then(ViewParams::first_unknown) {
            let name = shortened(name, 40);
            text!("The parameter “{name}” is unknown, and was ignored.")
        } else if let Some(language) = environment.missing_language {
            let name = language.own_name();
            format!("The translations in {name} could not be loaded. Reload to try again.")
        } else {
            return;
        };
        self.notify(Notice::refused(text));
    }
}

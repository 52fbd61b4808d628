//! When a [`Motion`] begins and ends. It issues no command. Pause holds an explanation, and other actions end it.

use ringside_lab::story::Detail;
use ringside_lab::views::ring::AnswerFrame;
use ringside_lab::{Command, MessageId, MessageKind, NodeId, RequestId};

use super::{Playback, Session};
use crate::chunk::Chunk;
use crate::message::{LayoutMessage, Message, Shortcut, TimeMessage};
use crate::state::motion::{Motion, Motions};

#[derive(Default)]
pub(crate) struct MotionState {
    pub(crate) playing: Motions,
    /// The explanations that "Watch again" plays in the open picture.
    pub(crate) repeatable: Vec<Motion>,
    /// Whether an explanation has played since the user's last action, not counting a remote's forward key.
    pub(super) has_explained: bool,
    /// Whether the user has seen the run come to this moment. After a seek or a link, nothing is explained.
    pub(super) is_watched: bool,
    /// The votes of the last snapshot.
    shown_votes: Vec<(RequestId, NodeId)>,
    /// Whether the run was playing when the explanation was held.
    was_playing: bool,
    /// The last walk, with its key and the number of commands after its cause.
    last_walk: Option<(Motion, String, usize)>,
}

impl Session {
    /// Whether a view may explain by a motion what has changed since the last snapshot.
    pub(crate) fn may_explain(&self) -> bool {
        self.motion.is_watched
            && matches!(self.playback, Playback::Paused | Playback::Playing)
            && self.guide.example().is_none()
            && self.can_watch_motion()
    }

    fn can_watch_motion(&self) -> bool {
        !self.has_reduced_motion() && !self.is_too_fast_to_watch()
    }

    /// Plays the walk, unless its end has to appear at once.
    pub(super) fn begin_walk(&mut self, motion: Motion) {
        self.end_motion();
        self.motion.last_walk =
            Some((motion, self.selection.key.clone(), self.lab().commands().len()));
        if let Some(motion) = self.repeatable_walk().filter(|_| self.can_watch_motion()) {
            self.motion.playing.begin(motion);
        }
    }

    /// Returns the walk that has led to the open picture, if one has.
    pub(crate) fn repeatable_walk(&self) -> Option<Motion> {
        let (motion, key, command_count) = self.motion.last_walk.as_ref()?;
        let is_shown = self.layout.shows_ring()
            && !self.layout.shows_all_keys()
            && self.chunks.is_installed(Chunk::RingMotion);
        let is_latest = self.selection.shown_key() == Some(key)
            && self.lab().commands().len() == *command_count;
        (is_shown && is_latest).then(|| motion.clone())
    }

    /// Whether the user has just picked the key, so that the ring's caption is about its walk.
    pub(crate) fn is_key_news(&self) -> bool {
        self.repeatable_walk() == Some(Motion::NewKey)
            && self.lab().faults().is_empty()
            && self.guide.allows_offers()
    }

    /// Lets Pause, Play, Step and the remote control an explanation. Returns whether the message is used up by that.
    /// Any other action ends the motions.
    pub(crate) fn control_motion(&mut self, message: &Message) -> bool {
        let is_held = self.motion.playing.is_held();
        let is_remote = matches!(message, Message::Shortcut(Shortcut::RemoteKey { forward: true }));
        self.motion.has_explained =
            is_remote && (self.motion.has_explained || self.motion.playing.has_explanation());
        let plays = match message {
            Message::Time(TimeMessage::Play(plays)) => Some(*plays),
            Message::Shortcut(Shortcut::PlayOrPause) => Some(is_held),
            _ => None,
        };
        match message {
            _ if plays == Some(false) && self.motion.playing.has_explanation() => {
                self.hold_motion();
            }
            _ if plays == Some(true) && is_held => {
                self.motion.playing.release();
                if self.has_reduced_motion() {
                    self.end_motion();
                }
                self.set_playing(self.motion.was_playing);
            }
            Message::Time(TimeMessage::StepForward)
            | Message::Shortcut(
                Shortcut::Step { forward: true } | Shortcut::RemoteKey { forward: true },
            ) if is_held => {
                self.motion.playing.step(self.has_reduced_motion());
            }
            Message::Time(TimeMessage::StepBack)
            | Message::Shortcut(
                Shortcut::Step { forward: false } | Shortcut::RemoteKey { forward: false },
            ) if is_held => {
                self.motion.playing.step_back();
            }
            Message::Time(TimeMessage::SetSpeed(_))
            | Message::Layout(LayoutMessage::ToggleStage)
            | Message::Shortcut(Shortcut::Faster | Shortcut::Slower | Shortcut::ToggleStage)
                if is_held =>
            {
                return false;
            }
            _ => {
                self.end_motion();
                return false;
            }
        }
        true
    }

    fn hold_motion(&mut self) {
        if !self.motion.playing.is_held() {
            self.motion.was_playing = self.is_playing();
            self.motion.playing.hold();
            self.set_playing(false);
        }
    }

    /// Plays explanations again, one after the other. With reduced motion they are held, so that Step shows their beats.
    pub(super) fn watch_again(&mut self) {
        self.end_motion();
        for motion in self.motion.repeatable.clone() {
            self.motion.playing.queue(motion);
        }
        if self.has_reduced_motion() && !self.motion.playing.is_empty() {
            self.hold_motion();
        }
    }

    /// Returns the walk that explains a command which is about to be executed.
    pub(super) fn walk_of(&self, command: &Command) -> Option<Motion> {
        let cluster = self.lab().cluster();
        let is_other_n = matches!(command, Command::Quorum { n, .. } if *n != cluster.quorum().n());
        let key = self.selection.shown_key().filter(|_| is_other_n)?;
        Some(Motion::WalkFrom(cluster.preference_list(&self.lab().key(key)).to_vec()))
    }

    fn may_votes_move(&self) -> bool {
        self.may_explain()
            && self.is_playing()
            && self.layout.shows_one_key()
            && !self.selection.hides(Detail::Votes)
    }

    /// Lets the votes land that have arrived since the last snapshot.
    pub(super) fn land_new_votes(&mut self, answer: Option<&AnswerFrame>) {
        let shown_votes = std::mem::take(&mut self.motion.shown_votes);
        let Some(AnswerFrame { request, votes: Some(votes), is_waiting, .. }) = answer else {
            return;
        };
        let is_news = *is_waiting || shown_votes.iter().any(|(shown, _)| shown == request);
        let do_move = is_news && self.may_votes_move();
        for (index, vote) in votes.counted.iter().chain(&votes.surplus).enumerate() {
            if do_move && !shown_votes.contains(&(*request, vote.node)) {
                self.motion.playing.begin(Motion::Vote(*request, vote.node));
                if index + 1 == votes.needed && index < votes.counted.len() {
                    self.motion.playing.begin(Motion::Quorum(*request));
                }
            }
            self.motion.shown_votes.push((*request, vote.node));
        }
    }

    /// Lists the messages whose arrival cannot wait for the next regular snapshot, because their arrows stay or their votes
    /// move on from there.
    pub(super) fn watched_messages(&self) -> Vec<MessageId> {
        if !self.layout.shows_one_key() || self.is_too_fast_to_watch() {
            return Vec::new();
        }
        let shown = self.shown_operation();
        let is_quiet = !self.lab().workload().on;
        let flights = self.lab().in_flight().filter(|flight| {
            let is_repair = matches!(flight.kind, MessageKind::HandOff | MessageKind::TreeVersions);
            Some(flight.request) == shown || (is_repair && is_quiet)
        });
        let mut ids: Vec<MessageId> = flights.map(|flight| flight.id).collect();
        ringside_sorted::sort_few(&mut ids);
        ids
    }

    pub(crate) fn end_motion(&mut self) {
        self.is_view_model_outdated |= !std::mem::take(&mut self.motion.playing).is_empty();
    }

    /// Says whether the user watches what happens next, or the run has just jumped.
    pub(crate) const fn set_watched(&mut self, is_watched: bool) {
        self.motion.is_watched = is_watched;
    }

    /// Advances the motions to the animation frame at `now_ms`.
    pub(crate) fn advance_motion(&mut self, now_ms: f64) {
        let tempo = if self.speed.is_automatic { self.speed.tempo.factor() } else { 1.0 };
        self.motion.has_explained |= self.motion.playing.has_explanation();
        self.is_view_model_outdated |= self.motion.playing.advance(now_ms, tempo);
    }

    /// Returns the motion for which the run's time waits. It never waits under traffic or under a time limit.
    pub(crate) fn awaited_motion(&self) -> Option<&Motion> {
        let may_wait = !self.lab().workload().on && self.guide.time_limit().is_none();
        self.motion.playing.awaited().filter(|_| may_wait)
    }
}

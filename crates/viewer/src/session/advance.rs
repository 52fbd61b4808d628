//! Advances the run in each animation frame. `Playback` says how: by playing, seeking, replaying a link or measuring.
//!
//! Time plays at a fixed speed or at the *automatic pace*, which shows interesting messages in slow motion and skips
//! the time between them. The automatic pace divides the run into *stretches*: intervals that each have one speed. The
//! user's *tempo* setting makes the whole automatic pace faster or slower. To *follow* an operation is to select it, so
//! that the views show it.
//!
//! A *measurement* runs at full speed, without animation, to collect statistics. A *challenge* is the graded exercise
//! of a lesson, and it has a time limit in virtual time. A *deadline* limits the real time that a frame may compute.

use ringside_lab::frame::last_user_request;
use ringside_lab::pace::{
    ExchangeWatcher, Follower, FollowerCue, Preview, SelectionMode, Stretch, Watcher,
    join_news_stretch, next_change_before_rest,
};
use ringside_lab::scenario::Workload;
use ringside_lab::views::ring::repair_task;
use ringside_lab::{Command, Duration, Instant, RequestId};

use super::automatic_pace::AutomaticPace;
use super::fixed_speed::FixedSpeed;
use super::playback::Measurement;
use super::seek::SEEK_BUDGET_MS;
use super::{EntryKind, Playback, Session};
use crate::environment::Deadline;
use crate::guide::{Event, Pacer};
use crate::state::speed::Speed;
use crate::state::view::{ViewKind, ViewPace};
use crate::state::view_params::Position;

/// The factor by which a frame's budget of real time grows in a replay or a measurement, which animate nothing.
const UNANIMATED_BUDGET_FACTOR: f64 = 3.0;

/// The number of journal entries in a slice: the work between two deadline checks.
const ENTRIES_PER_SLICE: u64 = 200;

/// The same in a replay, which has more time in each frame.
const ENTRIES_PER_REPLAY_SLICE: u64 = 2_000;

/// The number of reads after which a measurement ends.
const MEASURED_READS: u64 = 1_000;

/// The minimum real time for which an operation stays selected at a fixed speed, in milliseconds.
const MIN_SELECTED_MS: f64 = 3_000.0;

/// Messages are too fast to watch if their mean flight takes less real time than this, in milliseconds.
const TOO_FAST_MS: f64 = 60.0;

/// Once messages count as too fast, `TOO_FAST_MS` is multiplied by this factor. Otherwise a speed near the limit would
/// make the messages flicker on and off.
const HYSTERESIS_FACTOR: f64 = 1.3;

/// The state of the conversion from real time to virtual time.
#[derive(Debug, Default)]
pub(super) struct Pacing {
    pub(super) fixed: FixedSpeed,
    pub(super) automatic: AutomaticPace,
    /// Chooses the operations to follow, and the stretches, in a run with its own activity, such as a workload.
    follower: Follower,
    /// Chooses the stretches in a run in which only the user acts.
    key_watcher: Watcher,
    /// Chooses the stretches in the Merkle trees view.
    exchange_watcher: ExchangeWatcher,
    /// Whether the automatic pace is fast-forwarding, so that no message can be seen.
    is_fast_forwarding: bool,
    /// Whether playback pauses once the selected key is at rest: the user's last action has had all its effects on it.
    pub(super) stops_at_rest: bool,
    /// The unfinished search for the next operation to follow. The search runs ahead on a copy of the run.
    unfinished_search: Option<Box<Preview>>,
    /// The position of the run at the end of the last frame that was played at the automatic pace.
    last_position: Option<Position>,
    /// When an operation was last selected at a fixed speed: the virtual time, and the real time in milliseconds.
    selected_at: Option<(Instant, f64)>,
    /// Whether messages are too fast to be shown one by one.
    is_too_fast: bool,
}

impl Pacing {
    /// Resets the pacing after time has stopped or started, or the speed has changed.
    pub(super) fn restart(&mut self) {
        self.fixed.restart();
        self.automatic.pause();
        self.is_fast_forwarding = false;
        self.stops_at_rest = false;
    }

    /// Resets the pacing after an action of the user, so that the action's caption can be read before any time is
    /// skipped.
    pub(super) fn on_user_action(&mut self) {
        self.automatic.forget_skip();
        self.key_watcher = Watcher::default();
        self.exchange_watcher = ExchangeWatcher::default();
        self.is_fast_forwarding = false;
    }

    /// Resets the pacing after the run has changed or jumped, because the pacing's progress referred to the old
    /// position in the run.
    pub(super) fn forget_progress(&mut self) {
        self.fixed.restart();
        self.automatic = AutomaticPace::default();
        self.exchange_watcher = ExchangeWatcher::default();
    }
}

impl Session {
    /// Advances the run for the animation frame at `now_ms`. `is_feature_busy` says that a feature has unfinished work.
    /// In that case no virtual time passes while the run plays, so that the feature can catch up.
    pub(crate) fn advance(&mut self, now_ms: f64, budget_ms: f64, is_feature_busy: bool) {
        let is_animated = matches!(self.playback, Playback::Playing);
        let deadline =
            self.deadline(budget_ms * if is_animated { 1.0 } else { UNANIMATED_BUDGET_FACTOR });
        self.set_watched(is_animated);
        match self.playback {
            Playback::Paused | Playback::PreparingStory(..) => {}
            Playback::Seeking(_) => self.continue_seek(&self.deadline(SEEK_BUDGET_MS)),
            Playback::Replaying(_) if self.replay_timing.is_held => {}
            Playback::Replaying(replay) => {
                self.replay_timing.count_frame(now_ms, replay, self.run.timeline.now());
                let deadline =
                    if self.is_replaying_link() { self.deadline(SEEK_BUDGET_MS) } else { deadline };
                self.continue_replay(&deadline);
            }
            Playback::Measuring(_) => self.continue_measuring(&deadline),
            Playback::Playing => {
                let watched = self.watched_messages();
                let earlier_latest = last_user_request(self.lab());
                self.play(now_ms, is_feature_busy || self.awaited_motion().is_some(), &deadline);
                self.follow_own_requests(earlier_latest);
                self.is_view_model_outdated |= watched != self.watched_messages();
            }
        }
        if self.is_time_up() && matches!(self.playback, Playback::Playing | Playback::Measuring(_))
        {
            self.set_playback(Playback::Paused);
        }
    }

    /// Plays one frame, at the pace that the open view and the chosen speed call for.
    fn play(&mut self, now_ms: f64, is_feature_busy: bool, deadline: &Deadline) {
        // There is a `pacer` while the guide (a story or a script, for example) sets the pace.
        let pacer = self.guide.pacer(&self.run.timeline);
        if pacer == Some(Pacer::Feature) {
            return;
        }
        let elapsed_ms = self.pacing.automatic.begin_frame(now_ms);
        let elapsed_ms = if is_feature_busy { 0.0 } else { elapsed_ms };
        let tempo_scaled_ms = elapsed_ms * self.speed.tempo.factor();
        self.pacing.is_fast_forwarding = false;
        if let Some(pacer) = pacer {
            let uses_tempo = pacer == Pacer::Script || self.speed.is_automatic;
            self.play_cues(pacer, if uses_tempo { tempo_scaled_ms } else { elapsed_ms }, deadline);
        } else if let Some(speed) = self.speed.fixed_speed() {
            let start = self.run.timeline.now();
            let due_us = self.pacing.fixed.due_us(now_ms, speed.ratio());
            if !is_feature_busy {
                self.run_until(start + Duration::from_us(due_us), deadline);
            }
            // Report how much virtual time was actually run, so that the app can say when it falls behind the speed.
            self.pacing
                .fixed
                .record_progress(self.run.timeline.now().since(start).as_us(), speed.ratio());
            self.follow_latest(now_ms);
        } else if self.view_pace() == ViewPace::Exchanges {
            self.play_exchange_stretches(tempo_scaled_ms, deadline);
        } else if self.gossip_stretch().is_some() {
            let mut remaining_ms = tempo_scaled_ms;
            while let Some(stretch) = self.gossip_stretch()
                && self.run_stretch(stretch, &mut remaining_ms, deadline)
            {}
        } else if self.has_real_time_pace() {
            let duration_to_play = Duration::from_us((tempo_scaled_ms * 1e3) as u64);
            self.run_until(self.run.timeline.now() + duration_to_play, deadline);
        } else if self.can_skip_idle_time()
            || self.ignores_key()
            || (self.lab().workload().on && !self.follows_workload())
        {
            self.play_key_stretches(tempo_scaled_ms, deadline);
        } else {
            self.play_operation_stretches(tempo_scaled_ms, deadline);
        }
    }

    /// Runs until a moment, or until the guide's time limit or a lecture's stop. Returns `false` if the deadline came first.
    fn run_until(&mut self, until: Instant, deadline: &Deadline) -> bool {
        let until = match self.guide.time_limit().or(self.stop_at) {
            Some(end) => until.min(end).max(self.run.timeline.now()),
            None => until,
        };
        deadline.repeat_until(&mut || self.run.timeline.advance(until, ENTRIES_PER_SLICE))
    }

    /// Plays a stretch for at most `remaining_ms` of real time, and subtracts the time used from `remaining_ms`.
    /// Returns whether the frame has time for another stretch.
    pub(super) fn run_stretch(
        &mut self,
        stretch: Stretch,
        remaining_ms: &mut f64,
        deadline: &Deadline,
    ) -> bool {
        let until =
            self.pacing.automatic.spend_real_time(self.run.timeline.now(), stretch, remaining_ms);
        self.run_until(until, deadline)
            && *remaining_ms > 0.0
            && !self.is_time_up()
            && self.stop_at.is_none_or(|stop| self.lab().now() < stop)
            && !deadline.has_passed()
    }

    /// Whether the automatic pace may skip idle time. It may do so when nobody but the user acts, the view shows a
    /// single key, and the run is not rewound.
    pub(super) fn can_skip_idle_time(&self) -> bool {
        self.speed.is_automatic
            && self.view_pace() == ViewPace::Key
            && !self.lab().has_own_activity()
            && !self.run.timeline.is_in_the_past()
    }

    /// Whether time is running and skips idle periods.
    pub(super) fn skips_idle_time(&self) -> bool {
        matches!(self.playback, Playback::Playing) && self.can_skip_idle_time()
    }

    pub(super) const fn is_fast_forwarding(&self) -> bool {
        self.pacing.is_fast_forwarding
    }

    /// Whether the automatic pace slows down for no key, because the picture is about the traffic.
    fn ignores_key(&self) -> bool {
        self.layout.shows_all_keys() || (self.hides_key() && self.lab().workload().on)
    }

    /// Plays for `remaining_ms` at the automatic pace, for the selected key and request. Traffic does not slow time down.
    fn play_key_stretches(&mut self, mut remaining_ms: f64, deadline: &Deadline) {
        let mut has_time = true;
        while has_time {
            self.follow_schedule();
            let request = self.selection.operation.or(self.shown_operation());
            let (key, request) = if self.ignores_key() {
                (String::new(), None)
            } else {
                (self.selection.key.clone(), request)
            };
            // `next_change_before_rest` returns `None` once nothing more will happen to the key or the request.
            if self.pacing.stops_at_rest
                && next_change_before_rest(self.lab(), &key, request).is_none()
            {
                return self.set_playback(Playback::Paused);
            }
            let stretch = self.pacing.key_watcher.stretch(self.run.timeline.lab(), &key, request);
            self.pacing.is_fast_forwarding = stretch.is_too_fast_for_messages();
            let remaining_before_ms = remaining_ms;
            has_time = self.run_stretch(stretch, &mut remaining_ms, deadline);
            self.pacing.key_watcher.add_elapsed(remaining_before_ms - remaining_ms);
        }
    }

    /// Plays for `remaining_ms` at the automatic pace of the Merkle trees view.
    fn play_exchange_stretches(&mut self, mut remaining_ms: f64, deadline: &Deadline) {
        let mut has_time = true;
        while has_time {
            let request = self.shown_operation().filter(|_| !self.follows_workload());
            let stretch = self.pacing.exchange_watcher.stretch(
                self.run.timeline.lab(),
                &self.selection.key,
                self.selection.pair,
                request,
            );
            let remaining_before_ms = remaining_ms;
            has_time = self.run_stretch(stretch, &mut remaining_ms, deadline);
            self.pacing.exchange_watcher.add_elapsed(remaining_before_ms - remaining_ms);
        }
    }

    /// Makes the Merkle trees view follow an exchange, until the exchange is over and its result has been shown.
    pub(crate) const fn follow_exchange(&mut self, exchange: RequestId) {
        self.pacing.exchange_watcher = ExchangeWatcher::following(exchange);
    }

    /// Returns the exchange that the Merkle trees view follows, if any.
    pub(crate) const fn followed_exchange(&self) -> Option<RequestId> {
        self.pacing.exchange_watcher.followed()
    }

    /// Stops following an exchange in the Merkle trees view.
    pub(crate) fn unfollow_exchange(&mut self) {
        self.pacing.exchange_watcher = ExchangeWatcher::default();
    }

    /// Plays for `remaining_ms` at the automatic pace, which follows one operation after the other.
    fn play_operation_stretches(&mut self, mut remaining_ms: f64, deadline: &Deadline) {
        if self.pacing.last_position != Some(self.run.position()) {
            // The user has acted, or has gone to another moment, so the choice of the next operation is out of date.
            self.pacing.follower.reset();
            self.pacing.unfinished_search = None;
        }
        let mut has_time = true;
        while has_time {
            let selection = if self.selection_follows_run() {
                SelectionMode::ByFollower
            } else {
                // The user has fixed the selection. Slow down only for the shown request, or else for a repair of the
                // shown key.
                let shown_request =
                    self.shown_operation().filter(|request| self.lab().is_under_way(*request));
                let key = self.selection.shown_key();
                SelectionMode::ByUser(shown_request.or_else(|| repair_task(self.lab(), key?)))
            };
            match self.pacing.follower.cue(self.run.timeline.lab(), selection) {
                FollowerCue::Play(stretch) => {
                    let remaining_before_ms = remaining_ms;
                    has_time = self.run_stretch(stretch, &mut remaining_ms, deadline);
                    self.pacing.follower.add_elapsed(remaining_before_ms - remaining_ms);
                }
                FollowerCue::Select(request, key) => self.follow(request, key),
                FollowerCue::FindHighlight => has_time = self.search_ahead(deadline),
            }
        }
        self.pacing.last_position = Some(self.run.position());
    }

    /// Searches a copy of the run for the next operation to follow. Returns `false` if the deadline came first.
    fn search_ahead(&mut self, deadline: &Deadline) -> bool {
        let Pacing { follower, unfinished_search, .. } = &mut self.pacing;
        let mut search = match unfinished_search.take() {
            Some(search) => search,
            None => Box::new(follower.preview(self.run.timeline.snapshot())),
        };
        let is_done = deadline.repeat_until(&mut || search.advance(1));
        if is_done {
            follower.accept_preview(*search);
        } else {
            *unfinished_search = Some(search);
        }
        is_done
    }

    /// At a fixed speed, selects the latest operation (see `latest_operation`). Does nothing until the previously
    /// selected operation has ended and has been shown for `MIN_SELECTED_MS`.
    fn follow_latest(&mut self, now_ms: f64) {
        let now = self.run.timeline.now();
        // Ignore `selected_at` if the user has rewound to before that time.
        let selected_at = self.pacing.selected_at.filter(|(at, _)| *at <= now);
        let is_too_soon =
            selected_at.is_some_and(|(_, real_ms)| now_ms - real_ms < MIN_SELECTED_MS);
        let is_under_way =
            self.shown_operation().is_some_and(|request| self.lab().is_under_way(request));
        if !self.selection_follows_run() || is_too_soon || is_under_way {
            return;
        }
        let since = selected_at.map_or(Instant::ZERO, |(at, _)| at);
        if let Some((request, key)) = self.latest_operation(since) {
            self.follow(request, key);
        }
        self.pacing.selected_at = Some((now, now_ms));
    }

    /// Returns the operation of the latest notable event after `since`, such as a stale read, or else the latest client
    /// operation. The result includes the operation's key. It is `None` if there was no recent operation.
    pub(super) fn latest_operation(&self, since: Instant) -> Option<(RequestId, String)> {
        let request = if self.follows_workload() {
            self.run.timeline.latest_operation(since)?
        } else {
            self.last_user_request()?
        };
        Some((request, self.run.key_of(request)?))
    }

    /// Continues to replay the run of a link. When the replay is complete, rewinds to the position that the link names,
    /// if any.
    pub(super) fn continue_replay(&mut self, deadline: &Deadline) {
        let Playback::Replaying(replay) = self.playback else {
            unreachable!("this is called only during a replay");
        };
        let timeline = &mut self.run.timeline;
        let has_arrived = deadline.repeat_until(&mut || match replay.position {
            Some(Position { at, entry_count }) if timeline.furthest() >= replay.until => {
                timeline.restore_slice(at, entry_count)
            }
            position => {
                timeline.advance(replay.until, ENTRIES_PER_REPLAY_SLICE) && position.is_none()
            }
        });
        if has_arrived {
            self.set_playback(Playback::playing_if(replay.then_play));
            self.guide.resume_opening(self.run.timeline.lab());
        }
    }

    /// Completes the replay of a link at once, for a handler that has started that replay and needs its end.
    pub(crate) fn complete_replay(&mut self) {
        if self.is_replaying_link() {
            self.continue_replay(&self.deadline(f64::INFINITY));
        }
    }

    /// Seeks to the furthest moment that the run has reached, and begins a measurement. If no workload with reads is
    /// running, this starts one, except during a challenge.
    pub(crate) fn start_measurement(&mut self) {
        self.set_playback(Playback::Paused);
        self.run.timeline.seek(self.run.timeline.furthest());
        self.record_action(EntryKind::Run);
        self.pause_for_user();
        self.cancel_guide_plan();
        self.guide.handle(Event::Measurement);
        self.dismiss_operation();
        let workload = self.lab().workload().clone();
        let mut previous_workload = None;
        if !self.guide.is_in_challenge() && !has_reads(&workload) {
            let enabled_workload = Workload { on: true, ..workload.clone() };
            let read_workload = if has_reads(&enabled_workload) {
                enabled_workload
            } else {
                Workload { on: true, ..Workload::default() }
            };
            if self.execute(Command::Workload(read_workload)).is_ok() {
                previous_workload = Some(workload);
            }
        }
        let target_reads = self.lab().reads_ended() + MEASURED_READS;
        self.set_playback(Playback::Measuring(Box::new(Measurement {
            before: self.selected_frame().totals,
            target_reads,
            previous_workload,
        })));
    }

    fn continue_measuring(&mut self, deadline: &Deadline) {
        let Playback::Measuring(measurement) = &self.playback else {
            unreachable!("this is called only during a measurement");
        };
        if let Some(end) = self.guide.time_limit() {
            self.run_until(end, deadline);
            return;
        }
        let target_reads = measurement.target_reads;
        let before = measurement.before.clone();
        let timeline = &mut self.run.timeline;
        let is_over = deadline.repeat_until(&mut || {
            let remaining_reads = target_reads.saturating_sub(timeline.lab().reads_ended());
            if remaining_reads == 0 || !has_reads(timeline.lab().workload()) {
                return true;
            }
            // Each read adds at least one journal entry, so this never runs past the last read.
            timeline.advance(
                timeline.now() + Duration::from_secs(1),
                remaining_reads.min(ENTRIES_PER_SLICE),
            );
            false
        });
        if is_over {
            self.set_playback(Playback::Paused);
            self.report_measurement(&before);
        }
    }

    /// Whether the run plays too fast for the eye to watch a message. Captions and counters then update less often.
    pub(crate) const fn is_too_fast_to_watch(&self) -> bool {
        self.pacing.is_too_fast
            && matches!(self.playback, Playback::Playing | Playback::Measuring(_))
    }

    /// Whether the open view would show messages, but hides them because they are too fast.
    pub(crate) const fn are_messages_too_fast(&self) -> bool {
        self.is_too_fast_to_watch() && matches!(self.layout.view(), ViewKind::Ring)
    }

    const fn view_pace(&self) -> ViewPace {
        if self.layout.shows_one_write() { ViewPace::Key } else { self.layout.view().spec().pace }
    }

    /// Whether the automatic pace simply means real time in the open view.
    pub(crate) fn has_real_time_pace(&self) -> bool {
        matches!(self.view_pace(), ViewPace::RealTime | ViewPace::JoinNews)
            && self.gossip_stretch().is_none()
    }

    /// Returns the slow motion while the news of a join spreads, if the open view shows that news.
    fn gossip_stretch(&self) -> Option<Stretch> {
        if self.view_pace() == ViewPace::JoinNews { join_news_stretch(self.lab()) } else { None }
    }

    /// Updates `Pacing::is_too_fast`. Messages can be too fast only at a fixed speed or in real time, because the
    /// automatic pace otherwise shows them in slow motion.
    pub(super) fn update_is_too_fast(&mut self) {
        let real_time_ratio =
            (self.has_real_time_pace() && !self.guide.is_in_control()).then_some(1.0);
        self.pacing.is_too_fast =
            match self.speed.fixed_speed().map(Speed::ratio).or(real_time_ratio) {
                // The opening is the scripted write and read of a first visit, which has its own pace.
                Some(speed_ratio) if !self.guide.has_opening() => {
                    let real_ms = self.mean_flight_ms().map(|mean_ms| mean_ms / speed_ratio);
                    is_too_fast(self.pacing.is_too_fast, real_ms)
                }
                _ => false,
            };
    }

    /// Returns the mean time in flight of the moving messages in virtual milliseconds, or `None` if there are none.
    fn mean_flight_ms(&self) -> Option<f64> {
        let mut count = 0_u32;
        let mut sum_ms = 0.0;
        for flight in self.lab().in_flight().filter(|flight| flight.held.is_none()) {
            count += 1;
            sum_ms += flight.arrives.since(flight.sent).as_ms();
        }
        (count > 0).then(|| sum_ms / f64::from(count))
    }
}

/// Whether messages are too fast to watch, given the mean real time of their flights. If no message is in flight,
/// `mean_ms` is `None` and the result stays `was_too_fast`.
fn is_too_fast(was_too_fast: bool, mean_ms: Option<f64>) -> bool {
    let limit_ms = if was_too_fast { TOO_FAST_MS * HYSTERESIS_FACTOR } else { TOO_FAST_MS };
    mean_ms.map_or(was_too_fast, |mean_ms| mean_ms < limit_ms)
}

pub(super) fn has_reads(workload: &Workload) -> bool {
    workload.on && workload.rate > 0.0 && workload.read_share > 0.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_choice_of_flow_lines_does_not_flip_at_the_limit() {
        assert!(!is_too_fast(false, Some(70.0)));
        assert!(is_too_fast(false, Some(59.0)));
        assert!(is_too_fast(true, Some(70.0)));
        assert!(!is_too_fast(true, Some(80.0)));
        assert!(is_too_fast(true, None) && !is_too_fast(false, None));
    }
}

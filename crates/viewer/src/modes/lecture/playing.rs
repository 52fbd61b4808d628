//! Playing from one step to the next. The recorded commands are given one by one, each at its moment, so that the session
//! reacts as it did to the teacher.

use std::rc::Rc;

use ringside_lab::pace::is_between_effects;
use ringside_lab::present::is_filling;
use ringside_lab::views::versions::{Lineage, lineage};
use ringside_lab::{Command, Duration, Instant, Scenario};

use super::step::{StepRun, forget_choices};
use crate::environment::Deadline;
use crate::session::{Playback, Session};
use crate::state::layout::SidePanel;
use crate::state::open_panel::OpenPanel;
use crate::state::view::ViewKind;
use crate::state::view_params::ViewParams;

/// The virtual time for which traffic plays after each action, and before the step.
const TRAFFIC_SHOWN: Duration = Duration::from_secs(5);
/// The real time for which the outcome of a request stands before the next action, in milliseconds.
const READING_MS: f64 = 1_200.0;
/// The real time for which a fault or a change of the versions stands before the next change, in milliseconds.
const GLANCE_MS: f64 = 300.0;
/// The real time that the wait for a whole timeout takes at most, in milliseconds.
const TIMEOUT_MS: f64 = 900.0;
/// The virtual time that is skipped at once while a scenario's own requests have yet to come.
const SCRIPT_STRIDE: Duration = Duration::from_ms(5);
/// The number of journal entries that are skipped between two deadline checks.
const ENTRIES_PER_SLICE: u64 = 200;

pub(super) struct Play {
    /// The scenario of the playing run, whose allocation tells it from any other run.
    scenario: Rc<Scenario>,
    /// The time of the last recorded action, once there was one.
    acted_at: Option<Instant>,
    /// The real time since which that action has had all its effects, in milliseconds.
    resting_since_ms: Option<f64>,
    /// The real time that the class needs to take those effects in, in milliseconds.
    pause_ms: f64,
    /// The real time of the last call of [`Self::advance`], in milliseconds.
    advanced_at_ms: f64,
    /// The versions that the Versions view shows, with the real time at which they changed.
    versions: Option<(Lineage, f64)>,
}

impl Play {
    /// Starts time in the step's view. The run must stand at a step that `step` continues.
    pub(super) fn begin(session: &mut Session, step: &StepRun) -> Self {
        session.run.has_actions = false;
        let ViewParams { key, operation, dismissed, .. } = session.view_params();
        // The request that "Why?" explains may not have begun yet.
        let panel =
            step.view.panel.clone().filter(|panel| *panel != OpenPanel::Other(SidePanel::Why));
        forget_choices(session);
        session.apply_view(&ViewParams { panel, key, operation, dismissed, ..step.view.clone() });
        let mut coming = step.commands()[session.lab().commands().len()..].iter();
        let requested_key = coming.find_map(|(_, command)| Some(command.request()?.key));
        select_key(session, step, requested_key.or(step.view.key.as_deref()));
        session.set_playing(true);
        Self {
            scenario: session.run.scenario.clone(),
            acted_at: None,
            resting_since_ms: None,
            pause_ms: 0.0,
            advanced_at_ms: session.now_ms(),
            versions: None,
        }
    }

    /// Whether the user has acted, has gone back in time, or has opened something else.
    pub(super) fn is_interrupted(&self, session: &Session) -> bool {
        !Rc::ptr_eq(&self.scenario, &session.run.scenario)
            || session.run.has_actions
            || session.run.timeline.is_in_the_past()
            // Single steps are not held back.
            || session.stop_at.is_some_and(|stop| session.lab().now() > stop)
    }

    /// Gives the commands that are due, and skips what need not be watched. Returns whether the step is due.
    pub(super) fn advance(
        &mut self,
        session: &mut Session,
        step: &StepRun,
        deadline: &Deadline,
    ) -> bool {
        let now_ms = session.now_ms();
        let mut elapsed_ms = now_ms - std::mem::replace(&mut self.advanced_at_ms, now_ms);
        while matches!(session.playback, Playback::Playing) {
            let next = step.commands().get(session.lab().commands().len());
            let goal = next.map_or(step.position.at, |(at, _)| *at);
            session.stop_at = Some(goal);
            if !session.lab().workload().on && session.motion.playing.is_empty() {
                self.skip_unseen(session, goal, deadline);
                shorten_timeout(session, goal, std::mem::take(&mut elapsed_ms));
            }
            if let Some(until) = self.end_of_skip(session, goal, next.is_none()) {
                let timeline = &mut session.run.timeline;
                deadline.repeat_until(&mut || timeline.advance(until, ENTRIES_PER_SLICE));
            }
            if session.lab().now() < goal {
                return false;
            }
            let Some((_, command)) = next else { return true };
            select_key(session, step, command.request().map(|request| request.key));
            // One action can have several commands, which are given together.
            if session.motion.playing.has_explanation() && self.acted_at != Some(goal) {
                return false;
            }
            if self.give(session, step, command.clone()).is_none() {
                return true;
            }
        }
        false
    }

    /// Returns `None` if the store refuses the command, as that of another release might.
    fn give(&mut self, session: &mut Session, step: &StepRun, command: Command) -> Option<()> {
        self.pause_ms = match command {
            // That view pauses at each change of the versions.
            _ if session.layout.view() == ViewKind::Versions => 0.0,
            Command::Settings(_)
            | Command::Workload(_)
            | Command::Coordinator(_)
            | Command::InformPeople { .. } => 0.0,
            _ if command.request().is_some() => READING_MS,
            _ => GLANCE_MS,
        };
        session.execute_recorded(command).ok()?;
        step.show_picture(session);
        self.acted_at = Some(session.lab().now());
        self.resting_since_ms = None;
        Some(())
    }

    /// Skips those effects of the last action that the open picture does not draw.
    fn skip_unseen(&mut self, session: &mut Session, goal: Instant, deadline: &Deadline) {
        let next_time = |session: &Session| {
            let now = session.lab().now();
            session
                .next_effect(now)
                .or(session.lab().has_own_activity().then_some(now + SCRIPT_STRIDE))
        };
        while let Some(next_time) = next_time(session)
            && session.lab().now() < goal
            && self.is_picture_still(session)
        {
            session.run.timeline.advance_to(next_time.min(goal));
            if deadline.has_passed() {
                return;
            }
        }
    }

    fn is_picture_still(&mut self, session: &Session) -> bool {
        let key = session.selection.shown_key().unwrap_or_default();
        match session.layout.view() {
            ViewKind::Ring | ViewKind::Messages | ViewKind::Twins => {
                is_between_effects(session.lab(), key, session.watched_request())
            }
            // This view draws no messages.
            ViewKind::Versions => {
                let present = lineage(session.lab(), key);
                let now_ms = session.now_ms();
                let (shown, changed_at_ms) =
                    self.versions.get_or_insert_with(|| (present.clone(), f64::MIN));
                if *shown != present {
                    (*shown, *changed_at_ms) = (present, now_ms);
                }
                now_ms - *changed_at_ms >= GLANCE_MS
            }
            ViewKind::Merkle | ViewKind::Gossip | ViewKind::Staleness | ViewKind::Compare => false,
        }
    }

    /// Returns the moment up to which nothing needs to be watched, on the way to the next command or to the step.
    fn end_of_skip(
        &mut self,
        session: &Session,
        goal: Instant,
        is_step_next: bool,
    ) -> Option<Instant> {
        let lab = session.lab();
        let now = lab.now();
        if is_filling(lab.workload()) {
            // The app has added keys, at once.
            return Some(goal);
        }
        if lab.has_own_activity() || session.has_real_time_pace() {
            let shown_us = if is_step_next { TRAFFIC_SHOWN.as_us() } else { 0 };
            let until = Instant::from_us(goal.as_us().saturating_sub(shown_us));
            return (now < until && self.acted_at.is_none_or(|at| at + TRAFFIC_SHOWN <= now))
                .then_some(until);
        }
        let shows_exchange =
            session.layout.view() == ViewKind::Merkle && session.followed_exchange().is_some();
        if shows_exchange
            || !session.motion.playing.is_empty()
            || session.next_effect(now).is_some()
        {
            self.resting_since_ms = None;
            return None;
        }
        let now_ms = session.now_ms();
        let is_read = now_ms - *self.resting_since_ms.get_or_insert(now_ms) >= self.pause_ms;
        (is_read || is_step_next).then_some(goal)
    }
}

/// Lets time pass faster while the shown request only waits for its timeout.
fn shorten_timeout(session: &mut Session, goal: Instant, elapsed_ms: f64) {
    let Some(request) = session.selected_operation().filter(|request| request.outcome.is_none())
    else {
        return;
    };
    let lab = session.lab();
    let is_silent = lab.in_flight().all(|message| message.request != request.request);
    if let Some(deadline) = request.deadline.filter(|_| is_silent) {
        let skipped =
            Duration::from_us((deadline.timeout.as_us() as f64 * elapsed_ms / TIMEOUT_MS) as u64);
        let next_time = session.next_effect(lab.now()).unwrap_or(goal);
        session.run.timeline.advance_to((lab.now() + skipped).min(next_time).min(goal));
    }
}

/// Picks a key as the teacher did, with its walk.
fn select_key(session: &mut Session, step: &StepRun, key: Option<&str>) {
    if let Some(key) = key.filter(|key| *key != session.selection.key) {
        session.pick_key(key.to_owned());
        step.show_picture(session);
    }
}

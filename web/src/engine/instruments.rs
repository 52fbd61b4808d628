//! Readings of the instruments: often enough to be followed, rarely enough to cost no frames.

use std::rc::Rc;

use ringside_lab::instruments::Timescale;
use ringside_lab::slo::Board;
use ringside_lab::timeline::Timeline;
use ringside_lab::verdict::Verdict;
use ringside_lab::{Instant, Lab};

use crate::state::staleness::{Close, InstrumentReadings, KeyVerdict, Subscription};
use ringside_viewer::state::compare::rows;

/// The least real time between two readings while time runs.
const EVERY_MS: f64 = 400.0;

/// The least real time between two verdicts per operation of the key, since each goes through the whole history.
const VERDICT_MS_PER_OPERATION: f64 = 0.1;

/// The most real time between two verdicts, and the least for a history of 10,000 operations.
const VERDICT_EVERY_MS: f64 = 1_000.0;

/// Takes readings when they are due.
#[derive(Clone, Debug, Default)]
pub(super) struct Instruments {
    latest: Rc<InstrumentReadings>,
    board: Rc<Board>,
    subscription: Subscription,
    /// The run's virtual time and number of events at the latest readings.
    seen: Option<(u64, u64)>,
    read_ms: f64,
    /// The latest verdict on the key, or `None` if there is none yet.
    judged: Option<Judged>,
    judged_ms: f64,
}

/// A verdict on the key, with the part of the run that it covers.
#[derive(Clone, Debug)]
struct Judged {
    /// The length of the key's history.
    length: u64,
    at: Instant,
    /// The verdict, or `None` if no client had asked for the key.
    verdict: Option<Rc<Verdict>>,
}

impl Instruments {
    /// Forgets the run, since another one takes its place.
    pub(super) fn reset(&mut self) {
        let number = self.latest.number + 1;
        *self = Self { subscription: self.subscription.clone(), ..Self::default() };
        self.latest = Rc::new(InstrumentReadings { number, ..InstrumentReadings::default() });
    }

    /// Sets the readings that the page needs.
    pub(super) fn subscribe(&mut self, subscription: &Subscription) {
        if self.subscription == *subscription {
            return;
        }
        if self.subscription.key != subscription.key {
            self.judged = None;
        }
        self.seen = None;
        self.subscription = subscription.clone();
    }

    /// Returns the latest readings, after taking them again if that is due. While time stands still they are
    /// always up to date.
    pub(super) fn read(&mut self, lab: &Lab, now_ms: f64, moving: bool) -> Rc<InstrumentReadings> {
        let seen = Some((lab.now().as_us(), lab.written()));
        let waited = now_ms - self.read_ms >= EVERY_MS;
        if self.seen.is_none() || (self.seen != seen && (waited || !moving)) {
            self.seen = seen;
            self.read_ms = now_ms;
            let close = self.subscription.close.then(|| close(lab, self.subscription.timescale));
            self.latest = Rc::new(InstrumentReadings { number: self.latest.number + 1, close });
        }
        self.latest.clone()
    }

    /// Returns the objectives and their states, as of the moment of the run.
    pub(super) fn board(&mut self, lab: &Lab) -> Rc<Board> {
        let board = lab.board(self.subscription.timescale);
        if *self.board != board {
            self.board = Rc::new(board);
        }
        self.board.clone()
    }

    /// Returns the verdict on the selected key, after judging its history again if that is due.
    pub(super) fn judge(&mut self, timeline: &mut Timeline, now_ms: f64) -> KeyVerdict {
        if self.verdict_due(timeline.lab(), now_ms).is_some_and(|due_ms| due_ms <= 0.0)
            && let Some(key) = &self.subscription.key
        {
            let verdict = timeline.verdict(key).map(Rc::new);
            let (length, at) = (timeline.lab().history_length(key), timeline.now());
            (self.judged, self.judged_ms) = (Some(Judged { length, at, verdict }), now_ms);
        }
        self.verdict(timeline.lab())
    }

    /// Returns the latest verdict with the moment that it is for.
    fn verdict(&self, lab: &Lab) -> KeyVerdict {
        let Some(key) = &self.subscription.key else { return KeyVerdict::NoKey };
        let length = lab.history_length(key);
        match &self.judged {
            Some(Judged { length: judged, verdict, .. }) if *judged == length => {
                verdict.clone().map_or_else(|| KeyVerdict::Unused(key.clone()), KeyVerdict::Now)
            }
            Some(Judged { length: judged, at, verdict: Some(verdict) }) if *judged < length => {
                KeyVerdict::UpTo(*at, verdict.clone())
            }
            _ => KeyVerdict::Judging(key.clone()),
        }
    }

    /// Returns in how many milliseconds a verdict is due, or `None` if the latest one holds.
    pub(super) fn verdict_due(&self, lab: &Lab, now_ms: f64) -> Option<f64> {
        let key = self.subscription.key.as_ref()?;
        let Some(Judged { length, verdict, .. }) = &self.judged else { return Some(0.0) };
        let operations = verdict.as_ref().map_or(0, |verdict| verdict.operations);
        let every_ms = (operations as f64 * VERDICT_MS_PER_OPERATION).min(VERDICT_EVERY_MS);
        let is_owed = *length != lab.history_length(key);
        is_owed.then(|| (self.judged_ms + every_ms - now_ms).max(0.0))
    }
}

fn close(lab: &Lab, timescale: Timescale) -> Close {
    let in_force = lab.cluster().quorum();
    // The consistency levels, if there are any, hold for the row in force.
    let promises = rows(in_force).into_iter().map(|quorum| {
        let is_in_force = quorum == in_force;
        (quorum, if is_in_force { lab.promise() } else { lab.promise_under(quorum) })
    });
    Close {
        board: lab.board(timescale),
        measured: lab.measured(),
        windows: lab.series(),
        curve: lab.curve(),
        by_quorum: lab.by_quorum(),
        by_quorum_since: lab.by_quorum_since(),
        promises: promises.collect(),
        model_parameters: lab.model_parameters(),
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use ringside_lab::{BUILT_IN, Command, Duration, Level};

    use super::super::player::Player;
    use super::*;
    use crate::state::Origin;
    use crate::state::view_request::ViewRequest;

    fn lab() -> Lab {
        let [built_in, ..] = BUILT_IN;
        Lab::open(built_in.scenario().expect("a scenario")).expect("a run")
    }

    fn run(lab: &mut Lab, ms: u64) {
        lab.advance_to(lab.now() + Duration::from_ms(ms));
    }

    #[test]
    fn readings_are_spaced_while_time_runs() {
        let (mut lab, mut instruments) = (lab(), Instruments::default());
        let numbers = (0..200).map(|frame| {
            run(&mut lab, 10);
            instruments.read(&lab, f64::from(frame) * 16.0, true).number
        });
        let mut numbers: Vec<u64> = numbers.collect();
        numbers.dedup();
        assert!((5..=12).contains(&numbers.len()), "{} in 3.2 s", numbers.len());
    }

    #[test]
    fn while_time_stands_still_each_change_is_read_at_once() {
        let (mut lab, mut instruments) = (lab(), Instruments::default());
        let first = instruments.read(&lab, 0.0, false);
        assert_eq!(instruments.read(&lab, 1.0, false), first);
        lab.command(Command::Quorum { n: 3, r: 1, w: 1 }).expect("a change");
        assert_ne!(instruments.read(&lab, 2.0, false), first);
    }

    #[test]
    fn a_close_subscription_brings_the_detailed_readings() {
        let (lab, mut instruments) = (lab(), Instruments::default());
        assert!(instruments.read(&lab, 0.0, false).close.is_none());
        let subscription = Subscription { close: true, timescale: Timescale::Full, key: None };
        instruments.subscribe(&subscription);
        assert!(instruments.read(&lab, 1.0, false).close.is_some());
    }

    #[test]
    fn the_choice_in_force_has_the_promise_of_its_consistency_levels() {
        let mut lab = lab();
        lab.command(Command::Levels { read: Some(Level::All), write: None }).expect("a change");
        let promise = lab.promise();
        assert!(promise.has_levels);
        let readings = close(&lab, Timescale::Full);
        assert_eq!(readings.promise(lab.cluster().quorum()), Some(&promise));
    }

    fn instruments_of(key: &str) -> Instruments {
        let mut instruments = Instruments::default();
        instruments
            .subscribe(&Subscription { key: Some(key.to_owned()), ..Subscription::default() });
        instruments
    }

    #[test]
    fn a_verdict_says_which_moment_it_is_for_until_the_next_one_comes() {
        let mut timeline = Timeline::new(lab());
        let mut instruments = instruments_of("k0");
        let second = |second: u64| Instant::from_us(second * 1_000_000);
        timeline.advance_to(second(8));
        let KeyVerdict::Now(first) = instruments.judge(&mut timeline, 0.0) else {
            panic!("the first verdict does not wait");
        };
        assert!(first.operations > 10, "{first:?}");
        let every_ms = first.operations as f64 * VERDICT_MS_PER_OPERATION;
        timeline.advance_to(second(16));
        let due = instruments.verdict_due(timeline.lab(), 0.5).expect("the key was used");
        assert!((due - (every_ms - 0.5)).abs() < 1e-9, "{due}");
        assert_eq!(instruments.judge(&mut timeline, 0.5), KeyVerdict::UpTo(second(8), first));
        let KeyVerdict::Now(next) = instruments.judge(&mut timeline, every_ms) else {
            panic!("the next one is due");
        };
        assert_eq!(Some((*next).clone()), timeline.verdict("k0"));
        assert_eq!(instruments.verdict_due(timeline.lab(), every_ms), None);
        // A verdict of the future says nothing of the past.
        timeline.seek(second(3));
        let past = instruments.judge(&mut timeline, every_ms + 0.1);
        assert_eq!(past, KeyVerdict::Judging("k0".to_owned()));
        assert!(instruments.verdict_due(timeline.lab(), every_ms + 0.1).is_some());
    }

    /// The last snapshot of a link's run once showed the verdict of an earlier moment, and no other one followed.
    #[test]
    fn the_last_snapshot_of_a_repeated_run_has_its_verdict_or_owes_it() {
        let mut first = lab();
        first.advance_to(Instant::from_us(90_000_000));
        let (again, moment) = Lab::open_link(&first.link()).expect("it was packed here");
        let mut player = Player::new(again, Origin::Link, false);
        let subscription = Subscription { key: Some("k0".to_owned()), ..Subscription::default() };
        player.show(&ViewRequest { subscription, ..ViewRequest::default() });
        // Each reading of the clock takes longer than the budget of a frame.
        let ms = Cell::new(0.0);
        let slow_clock = || ms.replace(ms.get() + 1e3);
        player.repeat_until(moment, None, &slow_clock);
        let (mut now_ms, mut last) = (0.0, None);
        while player.is_moving() {
            now_ms += 0.1;
            last = player.tick(now_ms, &slow_clock).or(last);
            if last.is_none() && player.timeline.now() > Instant::from_us(80_000_000) {
                last = Some(player.snapshot(now_ms));
            }
        }
        let last = last.expect("the last frame brings a snapshot");
        assert_eq!(last.frame.now, moment);
        assert!(
            matches!(last.verdict, KeyVerdict::UpTo(at, _) if at < moment),
            "{:?}",
            last.verdict
        );
        let due_ms = player.verdict_due(now_ms).expect("it is owed");
        let next = player.snapshot(now_ms + due_ms);
        assert_eq!(
            next.verdict,
            KeyVerdict::Now(Rc::new(first.verdict("k0").expect("it was used")))
        );
        assert_eq!(player.verdict_due(now_ms + due_ms), None);
    }

    #[test]
    fn a_key_that_nobody_has_used_owes_nothing() {
        let mut timeline = Timeline::new(lab());
        let mut instruments = instruments_of("nowhere");
        let unused = KeyVerdict::Unused("nowhere".to_owned());
        assert_eq!(instruments.judge(&mut timeline, 0.0), unused);
        timeline.advance_to(Instant::from_us(2_000_000));
        assert_eq!(instruments.verdict_due(timeline.lab(), 0.0), None);
        assert_eq!(instruments.judge(&mut timeline, 0.0), unused);
    }
}

//! Seeks: the way to another moment of the run, a few milliseconds' work at a time.

use std::rc::Rc;

use ringside_lab::explain::Explanation;
use ringside_lab::frame::Frame;
use ringside_lab::timeline::{
    FrameDiff, Landmark, Mark, MarkKind, SearchBack, SearchForward, Timeline,
};
use ringside_lab::{Duration, Instant, RequestId};
use ringside_language::text;

use super::{Clock, Player};
use crate::state::layout::SidePanel;
use ringside_viewer::format;
use ringside_viewer::state::time::{JumpSummary, Seeking};
use ringside_viewer::state::timeline_position::{Ticks, TimelinePosition};

/// The budget of a seek in one frame, in milliseconds: nothing else moves meanwhile.
const BUDGET_MS: f64 = 24.0;

/// The time after which the progress of a seek is shown.
const PATIENCE_MS: f64 = 150.0;

/// The maximum number of events between two readings of the clock.
const AHEAD_STEPS: u32 = 200;

/// The virtual time ahead in which a landmark is searched for, if the run has not been there yet.
const AHEAD_AT_MOST: Duration = Duration::from_ms(10_000);

/// The goal of a seek.
#[derive(Clone, Copy, Debug)]
pub(in crate::engine) enum Goal {
    /// A moment.
    Moment(Instant),
    /// Just after an entry of the journal.
    Entry {
        /// Its number.
        number: u64,
        /// The time at which it was written.
        at: Instant,
    },
    /// The last landmark before an entry.
    Behind(Landmark, u64),
    /// The next landmark up to this moment.
    Ahead(Landmark, Instant),
}

/// The announcement at the end of a seek.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::engine) enum Announcement {
    /// Nothing.
    Nothing,
    /// Nothing yet, since the user may still hold the scrubber.
    Later,
    /// The changes between the two moments.
    Changes,
    /// The changes and the mark.
    Mark(Mark),
    /// The changes and the operation that the seek led to.
    Operation(RequestId),
    /// Nothing, but this operation is selected.
    Selection(RequestId),
    /// The explanation of the mark's operation.
    Why(Mark),
}

/// A seek under way.
pub(super) struct Seek {
    goal: Goal,
    telling: Announcement,
    began_ms: f64,
    /// The moment reached by the first part of the seek.
    started: Option<Instant>,
    /// The operation that the seek led to.
    request: Option<RequestId>,
    /// The run before a search ahead. It takes the place of the searched one if nothing is found, so that the
    /// search leaves no future behind.
    before: Option<Timeline>,
    missed: Option<Landmark>,
}

/// The result of a seek.
#[derive(Debug)]
pub(in crate::engine) struct SeekResult {
    /// The summary to announce.
    pub(in crate::engine) jump: Option<JumpSummary>,
    /// The operation that it led to.
    pub(in crate::engine) select: Option<RequestId>,
    /// The operation to explain.
    pub(in crate::engine) why: Option<RequestId>,
    /// The landmark that was not found.
    pub(in crate::engine) missed: Option<Landmark>,
}

enum SeekStep {
    Going,
    Done,
    Missed(Landmark),
}

impl Player {
    /// Begins a seek, and works for one frame's budget. A link's run is repeated no further.
    pub(in crate::engine) fn begin_seek(
        &mut self,
        goal: Goal,
        telling: Announcement,
        clock: Clock<'_>,
    ) -> Option<SeekResult> {
        self.leave_off();
        self.abandon_search();
        self.lenses.diagram.forget();
        self.opening = None;
        if !matches!(telling, Announcement::Nothing | Announcement::Selection(_))
            && self.from.is_none()
        {
            self.from = Some(self.timeline.lab().frame(&self.request.focus));
        }
        let began_ms = clock();
        let before = matches!(goal, Goal::Ahead(..)).then(|| self.timeline.clone());
        let request = match telling {
            Announcement::Mark(mark) | Announcement::Why(mark) => mark.request,
            Announcement::Operation(request) | Announcement::Selection(request) => Some(request),
            _ => None,
        };
        let (started, missed) = (None, None);
        self.seek = Some(Seek { goal, telling, began_ms, started, request, before, missed });
        self.advance_seek(clock)
    }

    /// Ends a search ahead that has found nothing yet, where it began.
    fn abandon_search(&mut self) {
        if let Some(before) = self.seek.take().and_then(|seek| seek.before) {
            self.timeline = before;
        }
    }

    /// Ends a scrub: the seek under way, or the last one, is announced.
    pub(in crate::engine) fn commit_scrub(&mut self) -> Option<JumpSummary> {
        match &mut self.seek {
            Some(seek) => {
                if seek.telling == Announcement::Later {
                    seek.telling = Announcement::Changes;
                }
                None
            }
            None => self.jump(Announcement::Changes),
        }
    }

    /// Continues for one frame's budget; returns the result once the goal is reached.
    pub(in crate::engine) fn advance_seek(&mut self, clock: Clock<'_>) -> Option<SeekResult> {
        let began_ms = clock();
        while !self.step_seek() {
            if clock() - began_ms >= BUDGET_MS {
                return None;
            }
        }
        self.arrive()
    }

    /// Completes the seek at once, since a command needs the run to stand still.
    pub(in crate::engine) fn finish_seek(&mut self) -> Option<SeekResult> {
        self.seek.as_ref()?;
        while !self.step_seek() {}
        self.arrive()
    }

    fn arrive(&mut self) -> Option<SeekResult> {
        let seek = self.seek.take()?;
        self.pacer.restart();
        // The suspicion trace recorded on the way is as short as the way.
        self.watch_pair();
        let jump = match seek.telling {
            telling @ (Announcement::Changes
            | Announcement::Mark(_)
            | Announcement::Operation(_)) => self.jump(telling),
            Announcement::Nothing
            | Announcement::Later
            | Announcement::Selection(_)
            | Announcement::Why(_) => None,
        };
        let is_why = matches!(seek.telling, Announcement::Why(_));
        Some(SeekResult {
            jump,
            select: seek.request.filter(|_| !is_why),
            why: seek.request.filter(|_| is_why),
            missed: seek.missed,
        })
    }

    /// Returns the progress of the seek, if it takes a while.
    pub(in crate::engine) fn seeking(&self, now_ms: f64) -> Option<Seeking> {
        let seek = self.seek.as_ref()?;
        let (to, now) = (seek.goal.moment(), self.timeline.now());
        let part = match (to, seek.started) {
            (Some(to), Some(started)) if to > started => {
                now.since(started).as_us() as f64 / to.since(started).as_us() as f64
            }
            _ => 0.0,
        };
        Some(Seeking { to, part: (now_ms - seek.began_ms >= PATIENCE_MS).then_some(part) })
    }

    /// Performs one step of the seek; returns whether it is done.
    fn step_seek(&mut self) -> bool {
        let Some(seek) = &mut self.seek else { return true };
        let timeline = &mut self.timeline;
        let done = |done: bool| if done { SeekStep::Done } else { SeekStep::Going };
        let leg = match seek.goal {
            Goal::Moment(to) => done(timeline.seek_some(to)),
            Goal::Entry { number, at } => done(timeline.seek_entry_some(number, at)),
            Goal::Behind(landmark, before) => match timeline.search_back(landmark, before) {
                SearchBack::Found { at, number, request } => {
                    seek.goal = Goal::Entry { number, at };
                    seek.request = request;
                    SeekStep::Going
                }
                SearchBack::Before(number) => {
                    seek.goal = Goal::Behind(landmark, number);
                    SeekStep::Going
                }
                SearchBack::Nothing => SeekStep::Missed(landmark),
            },
            Goal::Ahead(landmark, until) => match timeline.search_forward(landmark, AHEAD_STEPS) {
                SearchForward::Found { request, .. } => {
                    (seek.request, seek.before) = (request, None);
                    SeekStep::Done
                }
                SearchForward::NotYet if timeline.now() <= until => SeekStep::Going,
                SearchForward::NotYet | SearchForward::Nothing => SeekStep::Missed(landmark),
            },
        };
        seek.started.get_or_insert(self.timeline.now());
        match leg {
            SeekStep::Going => false,
            SeekStep::Done => true,
            SeekStep::Missed(landmark) => {
                seek.missed = Some(landmark);
                if let Some(before) = seek.before.take() {
                    self.timeline = before;
                }
                true
            }
        }
    }

    /// Summarises what changed since the seek began.
    fn jump(&mut self, telling: Announcement) -> Option<JumpSummary> {
        let from = self.from.take()?;
        let to = self.timeline.lab().frame(&self.request.focus);
        let mark = match telling {
            Announcement::Mark(mark) => Some(mark),
            _ => None,
        };
        (mark.is_some() || from.now != to.now).then(|| jump(mark, &from, &to))
    }

    /// Returns the goal of a seek to the next or the previous landmark.
    pub(in crate::engine) fn towards(&self, landmark: Landmark, forward: bool) -> Goal {
        let timeline = &self.timeline;
        let ahead = timeline.now() + AHEAD_AT_MOST;
        let until = match landmark {
            // Whatever an operation still causes comes soon after its time limits.
            Landmark::Message(_) | Landmark::End(_) => ahead,
            _ => timeline.furthest().max(ahead),
        };
        if forward { Goal::Ahead(landmark, until) } else { Goal::Behind(landmark, timeline.here()) }
    }

    /// Explains an operation; if the journal does not reach back that far, returns the mark that does.
    pub(in crate::engine) fn explain(
        &self,
        request: RequestId,
    ) -> Result<Explanation, Option<Mark>> {
        // A write is lost after its end, from where the journal may not reach back to its beginning.
        let is_later = |kind| matches!(kind, MarkKind::LostUpdate | MarkKind::Overwritten);
        let is_end = |it: &&Mark| it.request == Some(request) && !is_later(it.kind);
        let mark = || self.timeline.marks().rev().find(is_end).copied();
        self.timeline.explain(request).ok_or_else(mark)
    }

    /// Returns the position of the run in time.
    pub(super) fn position(&mut self) -> TimelinePosition {
        let furthest = self.timeline.furthest();
        let marks = self.timeline.marks();
        let seen = (furthest, marks.len(), self.timeline.marks().next_back().map(|it| it.number));
        if self.ticked != Some(seen) && self.request.panel == Some(SidePanel::Time) {
            self.ticked = Some(seen);
            let ticks = Ticks::new(marks, furthest);
            if *self.ticks != ticks {
                self.ticks = Rc::new(ticks);
            }
        }
        let (line, written) = (self.timeline.line(), self.timeline.lab().written());
        let alerts = self.timeline.marks().filter(|mark| mark.kind == MarkKind::Alert);
        let column =
            |mark: &Mark| line.partition_point(|it| it.entry <= mark.number).saturating_sub(1);
        TimelinePosition {
            alerts: alerts.map(column).collect(),
            behind: line.partition_point(|column| column.entry < written),
            line: Rc::new(line.to_vec()),
            furthest,
            ticks: self.ticks.clone(),
            runs: self.runs.names(),
            shown: self.runs.shown(),
        }
    }
}

impl Goal {
    const fn moment(self) -> Option<Instant> {
        match self {
            Self::Moment(at) | Self::Entry { at, .. } => Some(at),
            Self::Behind(..) | Self::Ahead(..) => None,
        }
    }
}

fn jump(mark: Option<Mark>, from: &Frame, to: &Frame) -> JumpSummary {
    let FrameDiff { back, apart, parts } = to.diff_since(from);
    let place = mark.map(|mark| {
        let (what, at) = (format::capital(mark.kind.name()), format::moment(mark.at));
        text!("{what} at {at}")
    });
    let apart = format::length(apart);
    JumpSummary {
        place: place.unwrap_or_default(),
        apart: if back { text!("{apart} earlier") } else { text!("{apart} later") },
        parts,
        request: mark.and_then(|mark| mark.request),
        keys: None,
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::{BuiltIn, Command, Lab, NodeId};

    use super::*;
    use crate::state::Origin;

    fn player(second: u64) -> Player {
        let scenario =
            BuiltIn::find("partition").expect("built in").scenario().expect("a scenario");
        let mut player = Player::new(Lab::open(scenario).expect("a run"), Origin::Link, false);
        player.timeline.advance_to(seconds(second));
        player
    }

    fn seconds(second: u64) -> Instant {
        Instant::from_us(second * 1_000_000)
    }

    /// Completes a seek with one slow frame after another.
    fn go(player: &mut Player, goal: Goal, telling: Announcement) -> SeekResult {
        let mut arrival = player.begin_seek(goal, telling, &slow_clock());
        for _ in 0..10_000 {
            match arrival {
                Some(arrival) => return arrival,
                None => arrival = player.advance_seek(&slow_clock()),
            }
        }
        panic!("the way has no end");
    }

    #[test]
    fn a_jump_announces_its_mark_and_the_changes() {
        let mut player = player(10);
        let fault = Some(MarkKind::Fault);
        player.timeline.seek(seconds(1));
        let mark = *player.timeline.next_mark(fault).expect("the network is cut at two seconds");
        let goal = Goal::Entry { number: mark.number, at: mark.at };
        let arrival = go(&mut player, goal, Announcement::Mark(mark));
        assert_eq!(player.timeline.now(), seconds(2));
        let jump = arrival.jump.expect("a summary");
        assert_eq!(
            (jump.place.as_str(), jump.apart.as_str()),
            ("Fault at 2.000 s", "1.00 s later")
        );
        assert!(jump.parts.iter().any(|part| part.contains("cut")), "{:?}", jump.parts);
        assert!(arrival.missed.is_none() && arrival.select.is_none());
    }

    #[test]
    fn a_scrub_is_announced_once_from_its_beginning() {
        // So long that there are several frames between two checkpoints.
        let mut player = player(1_000);
        for second in [17, 3, 5, 1] {
            let arrival = go(&mut player, Goal::Moment(seconds(second)), Announcement::Later);
            assert!(arrival.jump.is_none());
        }
        let jump = player.commit_scrub().expect("now it is let go");
        assert_eq!(jump.apart, "999 s earlier");
        assert!(player.commit_scrub().is_none(), "and only once");
        // The scrubber is released before the seek ends.
        assert!(
            player
                .begin_seek(Goal::Moment(seconds(980)), Announcement::Later, &slow_clock())
                .is_none()
        );
        assert!(player.commit_scrub().is_none());
        let jump = player.finish_seek().expect("an end").jump.expect("a summary");
        assert_eq!(jump.apart, "979 s later");
    }

    /// A clock by which each reading takes longer than a frame's budget.
    fn slow_clock() -> impl Fn() -> f64 {
        let ms = std::cell::Cell::new(0.0);
        move || ms.replace(ms.get() + 1e3)
    }

    #[test]
    fn a_seek_without_a_goal_returns() {
        let mut player = player(3);
        player
            .command(Command::Load(ringside_lab::scenario::Load {
                on: false,
                ..player.timeline.lab().scenario().load.clone()
            }))
            .expect("a load can be switched off");
        // Operations that began before still end.
        player.timeline.advance_to(seconds(5));
        let now = player.timeline.now();
        let goal = player.towards(Landmark::AnyEnd, true);
        let arrival = go(&mut player, goal, Announcement::Nothing);
        assert_eq!(arrival.missed, Some(Landmark::AnyEnd));
        assert_eq!((player.timeline.now(), player.timeline.furthest()), (now, now));
        player.timeline.seek(Instant::ZERO);
        let goal = player.towards(Landmark::AnyEnd, false);
        assert!(go(&mut player, goal, Announcement::Nothing).missed.is_some());
    }

    #[test]
    fn a_fork_keeps_the_run_it_left_and_a_refused_one_keeps_nothing() {
        let mut player = player(4);
        let digest = player.timeline.lab().digest();
        player.timeline.seek(seconds(1));
        let refused = player.fork(Command::Restart(NodeId(1)));
        assert!(refused.is_err() && player.position().runs.len() == 1);
        assert!(player.timeline.is_in_the_past(), "nothing is discarded");
        let done = player.fork(Command::Crash(NodeId(1)));
        assert!(done.is_ok() && player.position().shown == 1);
        player.timeline.advance_to(seconds(4));
        assert_ne!(player.timeline.lab().digest(), digest);
        player.switch(0);
        assert_eq!((player.timeline.now(), player.timeline.furthest()), (seconds(1), seconds(4)));
        player.timeline.seek(seconds(4));
        assert_eq!(player.timeline.lab().digest(), digest);
    }
}

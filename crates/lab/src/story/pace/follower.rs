//! The follower: plays a run without a story at the automatic pace, from one highlight to the next.

use ringside_sorted::SortedMap;

use ringside_store::{Duration, Instant, RequestId};

use super::preview::{Highlight, Preview};
use super::{Attention, REAL_TIME_US_PER_MS, Stretch};
use crate::lab::Lab;

/// The shortest and the longest virtual time between two ordinary operations that are followed. It doubles as long as
/// nothing stands out, so that a quiet run does not crawl.
const FIRST_PAUSE: Duration = Duration::from_ms(1_000);
const LONGEST_PAUSE: Duration = Duration::from_ms(8_000);
/// The real time in which the run passes from one highlight to the next, in milliseconds.
const GAP_MS: f64 = 1_200.0;
/// The real time that the result of an ordinary operation is shown, and of one that stands out, in milliseconds.
const RESULT_MS: f64 = 1_000.0;
const EVENT_MS: f64 = 2_400.0;

/// The number of times that each kind of event was shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Shown(SortedMap<&'static str, u32>);

impl Shown {
    pub(super) fn count(&self, kind: &'static str) -> u32 {
        self.0.get(kind).copied().unwrap_or_default()
    }
}

/// The follower's instruction for the next moments of a run.
#[derive(Clone, Debug, PartialEq)]
pub enum Course {
    /// Find the next highlight with [`Follower::preview`], hand it to [`Follower::follow`], and ask again.
    Search,
    /// Select this operation, which begins now, and ask again.
    Select(RequestId, String),
    /// Run on at this speed. A speed of zero lets the run stand still while a result is read.
    Run(Stretch),
}

/// The selection in a run that is followed without a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    /// The highlights, one after the other.
    Following,
    /// The user's own selection, with the task that comes first: her operation, or a repair of her key. Other
    /// operations pass more quickly.
    Held(Option<RequestId>),
}

/// The position in a run that is followed without a story.
#[derive(Clone, Debug, PartialEq)]
pub struct Follower {
    /// The highlight that is followed or comes next.
    next: Option<Highlight>,
    /// The end of a time in which nothing is worth following.
    quiet: Option<Instant>,
    pause: Duration,
    shown: Shown,
    is_selected: bool,
    /// The beginning of the gap that is being passed over.
    gap: Option<Instant>,
    /// The real time since the highlight was over, in milliseconds.
    since_ms: f64,
}

impl Default for Follower {
    fn default() -> Self {
        Self {
            next: None,
            quiet: None,
            // The first operation is worth following.
            pause: Duration::ZERO,
            shown: Shown::default(),
            is_selected: false,
            gap: None,
            since_ms: 0.0,
        }
    }
}

impl Follower {
    /// Forgets what comes next: the run was changed, or is at another moment.
    pub fn turn(&mut self) {
        let shown = std::mem::take(&mut self.shown);
        *self = Self { shown, ..Self::default() };
    }

    /// Begins the search for the next highlight in a copy of the run at the present moment.
    pub fn preview(&self, copy: Lab) -> Preview {
        Preview::new(copy, self.pause, self.shown.clone())
    }

    /// Follows what a preview has found.
    pub fn follow(&mut self, preview: Preview) {
        (self.is_selected, self.gap, self.since_ms) = (false, None, 0.0);
        match preview.result() {
            Ok(highlight) => self.next = Some(highlight),
            Err(quiet) => self.quiet = Some(quiet),
        }
    }

    /// Adds real time that has passed, in milliseconds at the default pace.
    pub fn pass(&mut self, real_ms: f64) {
        self.since_ms += real_ms;
    }

    /// Returns the instruction for the present moment of the run. After [`Course::Run`], call [`Follower::pass`] with
    /// the real time that the run took, and then ask again.
    pub fn course(&mut self, lab: &Lab, selection: Selection) -> Course {
        let now = lab.now();
        if let Selection::Held(Some(own)) = selection
            && lab.is_under_way(own)
        {
            return Course::Run(lab.pace(Attention::Operation(own)));
        }
        let Some(next) = &self.next else {
            return match self.quiet.filter(|quiet| now < *quiet) {
                Some(until) => {
                    Course::Run(Stretch { until, us_per_ms: REAL_TIME_US_PER_MS, skips: false })
                }
                None => Course::Search,
            };
        };
        if now < next.from {
            let from = next.from;
            return Course::Run(self.pass_gap(now, from));
        }
        if let (Some(request), Some(key), false) = (next.request, &next.key, self.is_selected) {
            self.is_selected = true;
            return Course::Select(request, key.clone());
        }
        let is_close = selection == Selection::Following && next.key.is_some();
        if let Some(request) = next.request.filter(|request| lab.is_under_way(*request)) {
            self.since_ms = 0.0;
            let attention = if is_close {
                Attention::Operation(request)
            } else {
                Attention::Secondary(request)
            };
            return Course::Run(lab.pace(attention));
        }
        let result_ms = if next.kind.is_some() { EVENT_MS } else { RESULT_MS };
        if self.since_ms < result_ms {
            let stretch = lab.pace(Attention::Messages);
            return Course::Run(if stretch.skips { Stretch::paused(now) } else { stretch });
        }
        self.finish();
        Course::Search
    }

    /// Turns from the highlight that is over to the search for another one.
    fn finish(&mut self) {
        let kind = self.next.take().and_then(|next| next.kind);
        let is_new = kind.is_some_and(|kind| self.shown.count(kind) == 0);
        if let Some(kind) = kind {
            *self.shown.0.entry(kind).or_default() += 1;
        }
        self.pause = if is_new {
            FIRST_PAUSE
        } else {
            Duration::from_us(2 * self.pause.as_us()).clamp(FIRST_PAUSE, LONGEST_PAUSE)
        };
    }

    fn pass_gap(&mut self, now: Instant, until: Instant) -> Stretch {
        let gap = *self.gap.get_or_insert(now);
        let us_per_ms = until.since(gap).as_us().max(1) as f64 / GAP_MS;
        Stretch { until, us_per_ms, skips: true }
    }
}

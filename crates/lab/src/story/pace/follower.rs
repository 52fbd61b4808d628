//! Chooses what to show, and at which speed, in a run that has no story (no scripted captions).
//!
//! The follower moves from one highlight to the next. A highlight is a part of the run that is played slowly: either a
//! notable event, such as a stale read, or else an ordinary operation. A [`Preview`] finds the next highlight by
//! simulating ahead in a clone of the run, and the follower fast-forwards over the gap before it.

use ringside_sorted::SortedMap;

use ringside_store::{Duration, Instant, RequestId};

use super::preview::{Highlight, Preview};
use super::{Attention, REAL_TIME_US_PER_MS, Stretch};
use crate::lab::Lab;

/// The lower limit of `Follower::spacing`, once the first highlight has been shown.
const FIRST_PAUSE: Duration = Duration::from_ms(1_000);
/// The upper limit of `Follower::spacing`.
const LONGEST_PAUSE: Duration = Duration::from_ms(8_000);
/// The real time in which the run fast-forwards from one highlight to the next, in milliseconds.
const GAP_MS: f64 = 1_200.0;
/// The real time for which the result of an ordinary operation is shown, in milliseconds.
const RESULT_MS: f64 = 1_000.0;
/// The real time for which the result of a notable event is shown, in milliseconds.
const EVENT_MS: f64 = 2_400.0;

/// The number of times that each kind of notable event has been shown, by the kind's name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Shown(SortedMap<&'static str, u32>);

impl Shown {
    pub(super) fn count(&self, kind: &'static str) -> u32 {
        self.0.get(kind).copied().unwrap_or_default()
    }
}

/// The follower's instruction to the code that plays the run.
#[derive(Clone, Debug, PartialEq)]
pub enum Course {
    /// Find the next highlight with [`Follower::preview`], pass the finished preview to [`Follower::follow`], and ask
    /// again.
    Search,
    /// Select this operation, which begins now, and its key. Then ask again.
    Select(RequestId, String),
    /// Advance the run. The [`Stretch`] gives the speed, and the virtual time up to which that speed applies. The speed
    /// is zero while the run waits for the user to read a result.
    Run(Stretch),
}

/// Who chooses the operation that the app shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    /// The follower chooses: it selects each highlight in turn.
    Following,
    /// The user has made a selection, so highlights are played faster. The request, if any, is the user's selected
    /// operation or a repair of the selected key. While that request is in progress, it is played instead of the
    /// highlights.
    Held(Option<RequestId>),
}

/// Tracks the current highlight, and decides what happens next.
#[derive(Clone, Debug, PartialEq)]
pub struct Follower {
    /// The highlight that is being played or comes next, or `None` if a preview has to find it first.
    next: Option<Highlight>,
    /// If a preview found no highlight, the time up to which it searched. The run plays at real-time speed until then.
    quiet: Option<Instant>,
    /// The virtual time that must pass before another ordinary operation becomes a highlight. It doubles after each
    /// highlight, so that an uneventful run speeds up. A new kind of notable event resets it.
    pause: Duration,
    shown: Shown,
    /// Whether [`FollowerCue::Select`] has been returned for the current highlight.
    is_selected: bool,
    /// The virtual time at which the run began to fast-forward to the highlight, or `None` if it has not begun.
    gap: Option<Instant>,
    /// The real time for which the highlight's result has been shown, in milliseconds.
    since_ms: f64,
}

impl Default for Follower {
    fn default() -> Self {
        Self {
            next: None,
            quiet: None,
            // No spacing at first, so that the very first operation becomes a highlight.
            pause: Duration::ZERO,
            shown: Shown::default(),
            is_selected: false,
            gap: None,
            since_ms: 0.0,
        }
    }
}

impl Follower {
    /// Forgets the upcoming highlight, but keeps the counts of shown events. Call this after a command or a seek.
    pub fn turn(&mut self) {
        let shown = std::mem::take(&mut self.shown);
        *self = Self { shown, ..Self::default() };
    }

    /// Begins the search for the next highlight. `lab_clone` is a clone of the run at the present time.
    pub fn preview(&self, copy: Lab) -> Preview {
        Preview::new(copy, self.pause, self.shown.clone())
    }

    /// Takes the result of a finished preview as the next highlight.
    pub fn follow(&mut self, preview: Preview) {
        (self.is_selected, self.gap, self.since_ms) = (false, None, 0.0);
        match preview.result() {
            Ok(highlight) => self.next = Some(highlight),
            Err(quiet) => self.quiet = Some(quiet),
        }
    }

    /// Adds real time that has passed, in milliseconds. The caller scales it if the user has changed the playback
    /// speed.
    pub fn pass(&mut self, real_ms: f64) {
        self.since_ms += real_ms;
    }

    /// Returns the instruction for the current state of the run. After [`FollowerCue::Run`], call
    /// [`Follower::add_elapsed`] with the real time that has passed, and then call this again.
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
        // Only a client's operation has a key. Background tasks are played at the faster, secondary speed.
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
        // Only a notable event has a `kind`.
        let result_ms = if next.kind.is_some() { EVENT_MS } else { RESULT_MS };
        if self.since_ms < result_ms {
            let stretch = lab.pace(Attention::Messages);
            // `skips` means that no message is moving. Pause in that case, instead of skipping ahead during the result.
            return Course::Run(if stretch.skips { Stretch::paused(now) } else { stretch });
        }
        self.finish();
        Course::Search
    }

    /// Ends the current highlight: counts it as shown, and adjusts the spacing before the next highlight.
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

    /// Returns the speed at which the whole gap up to `until` takes `GAP_MS` of real time.
    fn pass_gap(&mut self, now: Instant, until: Instant) -> Stretch {
        let gap = *self.gap.get_or_insert(now);
        let us_per_ms = until.since(gap).as_us().max(1) as f64 / GAP_MS;
        Stretch { until, us_per_ms, skips: true }
    }
}

//! Chooses what to show, and at which speed, in a run that has no story (no scripted captions).
//!
//! The follower moves from one highlight to the next. A highlight is a part of the run that is played slowly: either a
//! notable event, such as a stale read, or else an ordinary operation. A [`Preview`] finds the next highlight by
//! simulating ahead in a clone of the run. The follower then fast-forwards to that highlight.

use ringside_sorted::SortedMap;

use ringside_store::{Duration, Instant, RequestId};

use super::pace;
use super::preview::{Highlight, Preview};
use super::{Attention, REAL_TIME_US_PER_MS, Stretch};
use crate::lab::Lab;

/// The lower limit of `Follower::spacing`, once the first highlight has been shown.
const MIN_SPACING: Duration = Duration::from_ms(1_000);
/// The upper limit of `Follower::spacing`.
const MAX_SPACING: Duration = Duration::from_ms(8_000);
/// The real time that it takes to fast-forward from one highlight to the next, in milliseconds.
const FAST_FORWARD_MS: f64 = 1_200.0;
/// The real time for which the result of an ordinary operation is shown, in milliseconds.
const ORDINARY_RESULT_MS: f64 = 1_000.0;
/// The real time for which the result of a notable event is shown, in milliseconds.
const NOTABLE_RESULT_MS: f64 = 2_400.0;

/// The number of times that each kind of notable event has been shown, by the kind's name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ShownCounts(SortedMap<&'static str, u32>);

impl ShownCounts {
    pub(super) fn count(&self, kind: &'static str) -> u32 {
        self.0.get(kind).copied().unwrap_or_default()
    }
}

/// The follower's instruction to the code that plays the run.
#[derive(Clone, Debug, PartialEq)]
pub enum FollowerCue {
    /// Find the next highlight with [`Follower::preview`], pass the finished preview to [`Follower::accept_preview`],
    /// and ask again.
    FindHighlight,
    /// Select this operation, which begins now, and its key. Then ask again.
    Select(RequestId, String),
    /// Advance the run. The [`Stretch`] gives the speed, and the virtual time up to which that speed applies. The speed
    /// is zero while the run waits for the user to read a result.
    Play(Stretch),
}

/// Who chooses the operation that the app shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SelectionMode {
    /// The follower chooses: it selects each highlight in turn.
    ByFollower,
    /// The user has made a selection, so highlights are played faster. The field holds the request ID of the user's
    /// selected operation, or of a repair of the selected key, if there is one. While that request is in progress, it
    /// is played instead of the highlights.
    ByUser(Option<RequestId>),
}

/// Tracks the current highlight, and decides what happens next.
#[derive(Clone, Debug, PartialEq)]
pub struct Follower {
    /// The highlight that is being played or comes next, or `None` if a preview has to find it first.
    highlight: Option<Highlight>,
    /// If a preview found no highlight, the time up to which it searched. The run plays at real-time speed until then.
    quiet_until: Option<Instant>,
    /// The virtual time that must pass before another ordinary operation becomes a highlight. The spacing doubles after
    /// each highlight, so that an uneventful run speeds up. A new kind of notable event resets it to `MIN_SPACING`.
    spacing: Duration,
    shown_counts: ShownCounts,
    /// Whether [`FollowerCue::Select`] has been returned for the current highlight.
    has_selected_highlight: bool,
    /// The virtual time at which the run began to fast-forward to the highlight, or `None` if it has not begun.
    fast_forward_start: Option<Instant>,
    /// The real time for which the highlight's result has been shown, in milliseconds.
    result_shown_ms: f64,
}

impl Default for Follower {
    fn default() -> Self {
        Self {
            highlight: None,
            quiet_until: None,
            // No spacing at first, so that the very first operation becomes a highlight.
            spacing: Duration::ZERO,
            shown_counts: ShownCounts::default(),
            has_selected_highlight: false,
            fast_forward_start: None,
            result_shown_ms: 0.0,
        }
    }
}

impl Follower {
    /// Forgets the upcoming highlight, but keeps the counts of shown events. Call this after a command or a seek.
    pub fn reset(&mut self) {
        let shown_counts = std::mem::take(&mut self.shown_counts);
        *self = Self { shown_counts, ..Self::default() };
    }

    /// Begins the search for the next highlight. `lab_clone` is a clone of the run at the present time.
    pub fn preview(&self, lab_clone: Lab) -> Preview {
        Preview::new(lab_clone, self.spacing, self.shown_counts.clone())
    }

    /// Takes the result of a finished preview as the next highlight.
    pub fn accept_preview(&mut self, preview: Preview) {
        (self.has_selected_highlight, self.fast_forward_start, self.result_shown_ms) =
            (false, None, 0.0);
        match preview.result() {
            Ok(highlight) => self.highlight = Some(highlight),
            Err(quiet_until) => self.quiet_until = Some(quiet_until),
        }
    }

    /// Adds real time that has passed, in milliseconds. If the user has changed the playback speed, the caller must
    /// scale `real_ms` accordingly.
    pub fn add_elapsed(&mut self, real_ms: f64) {
        self.result_shown_ms += real_ms;
    }

    /// Returns the instruction for the current state of the run. After [`FollowerCue::Play`], call
    /// [`Follower::add_elapsed`] with the real time that has passed, and then call this again.
    pub fn cue(&mut self, lab: &Lab, selection_mode: SelectionMode) -> FollowerCue {
        let now = lab.now();
        if let SelectionMode::ByUser(Some(user_request)) = selection_mode
            && lab.is_under_way(user_request)
        {
            return FollowerCue::Play(pace(lab, Attention::Operation(user_request)));
        }
        let Some(highlight) = &self.highlight else {
            return match self.quiet_until.filter(|quiet_until| now < *quiet_until) {
                Some(until) => FollowerCue::Play(Stretch {
                    until,
                    us_per_ms: REAL_TIME_US_PER_MS,
                    is_skipping: false,
                }),
                None => FollowerCue::FindHighlight,
            };
        };
        if now < highlight.from {
            let highlight_start = highlight.from;
            return FollowerCue::Play(self.fast_forward(now, highlight_start));
        }
        if let (Some(request), Some(key), false) =
            (highlight.request, &highlight.key, self.has_selected_highlight)
        {
            self.has_selected_highlight = true;
            return FollowerCue::Select(request, key.clone());
        }
        // A highlight without a key is a background task, which is played at the faster, secondary speed.
        let is_followed_operation =
            selection_mode == SelectionMode::ByFollower && highlight.key.is_some();
        if let Some(request) = highlight.request.filter(|request| lab.is_under_way(*request)) {
            self.result_shown_ms = 0.0;
            let attention = if is_followed_operation {
                Attention::Operation(request)
            } else {
                Attention::Secondary(request)
            };
            return FollowerCue::Play(pace(lab, attention));
        }
        // Only a notable event has a `kind`.
        let result_ms =
            if highlight.kind.is_some() { NOTABLE_RESULT_MS } else { ORDINARY_RESULT_MS };
        if self.result_shown_ms < result_ms {
            let stretch = pace(lab, Attention::Messages);
            // If no message is moving, the stretch would skip ahead. Pause instead, while the user reads the result.
            return FollowerCue::Play(if stretch.is_skipping {
                Stretch::paused(now)
            } else {
                stretch
            });
        }
        self.finish_highlight();
        FollowerCue::FindHighlight
    }

    /// Ends the current highlight: counts it as shown, and adjusts the spacing before the next highlight.
    fn finish_highlight(&mut self) {
        let kind = self.highlight.take().and_then(|highlight| highlight.kind);
        let is_new_kind = kind.is_some_and(|kind| self.shown_counts.count(kind) == 0);
        if let Some(kind) = kind {
            *self.shown_counts.0.entry(kind).or_default() += 1;
        }
        self.spacing = if is_new_kind {
            MIN_SPACING
        } else {
            Duration::from_us(2 * self.spacing.as_us()).clamp(MIN_SPACING, MAX_SPACING)
        };
    }

    /// Returns a stretch that ends at `until`, with a speed at which the whole fast-forward takes `FAST_FORWARD_MS` of
    /// real time.
    fn fast_forward(&mut self, now: Instant, until: Instant) -> Stretch {
        let fast_forward_start = *self.fast_forward_start.get_or_insert(now);
        let us_per_ms = until.since(fast_forward_start).as_us().max(1) as f64 / FAST_FORWARD_MS;
        Stretch { until, us_per_ms, is_skipping: true }
    }
}

//! The run without a story: its operations are followed one after the other.

use ringside_lab::pace::{Course, Follower, Preview, Selection};
use ringside_lab::{Instant, RequestId};

use super::{BUDGET_MS, Clock, Player};
use ringside_viewer::state::speed::Tempo;

/// The real time for which an operation is selected at least, at a fixed speed, in milliseconds.
const SELECTED_MS: f64 = 3_000.0;

/// The state of a view that follows the run.
#[derive(Debug, Default)]
pub(super) struct Following {
    follower: Follower,
    /// The search for what comes next.
    preview: Option<Box<Preview>>,
    /// The time of the run and the number of its entries at the end of the last frame.
    left_at: Option<(Instant, u64)>,
    /// The operation to select, with its key, that is not in the page's state yet.
    news: Option<(RequestId, String)>,
    /// At a fixed speed: the virtual and the real time at which an operation was selected last.
    selected: Option<(Instant, f64)>,
}

impl Player {
    /// Returns the operation that the view turns to, with its key, once.
    pub(in crate::engine) const fn take_followed(&mut self) -> Option<(RequestId, String)> {
        self.following.news.take()
    }

    /// Runs on at the automatic pace for one frame.
    pub(super) fn run_automatically(&mut self, now_ms: f64, tempo: Tempo, clock: Clock<'_>) {
        let is_behind = self.is_out_of_step();
        let mut left_ms = self.paced.frame(now_ms) * if is_behind { 0.0 } else { tempo.factor() };
        let mut following = std::mem::take(&mut self.following);
        if following.left_at != Some(self.here()) {
            // The user has acted or gone elsewhere.
            following.follower.turn();
            following.preview = None;
        }
        let began_ms = clock();
        loop {
            match following.follower.course(self.timeline.lab(), self.selection()) {
                Course::Run(stretch) => {
                    let before_ms = left_ms;
                    let has_time = self.run_along(stretch, &mut left_ms, began_ms, clock);
                    following.follower.pass(before_ms - left_ms);
                    if !has_time {
                        break;
                    }
                }
                Course::Select(request, key) => {
                    self.paced.turn(self.timeline.now());
                    following.news = Some((request, key));
                }
                Course::Search => {
                    if !self.look_ahead(&mut following, began_ms, clock) {
                        break;
                    }
                }
            }
        }
        following.left_at = Some(self.here());
        self.following = following;
    }

    /// Searches for the next highlight within the frame's budget; returns whether the search is over.
    fn look_ahead(&mut self, following: &mut Following, began_ms: f64, clock: Clock<'_>) -> bool {
        let follower = &mut following.follower;
        let mut preview = following
            .preview
            .take()
            .unwrap_or_else(|| Box::new(follower.preview(self.timeline.copy_ahead())));
        while !preview.advance(1) {
            if clock() - began_ms >= BUDGET_MS {
                following.preview = Some(preview);
                return false;
            }
        }
        follower.follow(*preview);
        true
    }

    /// At a fixed speed, turns the view to the latest operation that is worth it, but not too often.
    pub(super) fn follow_latest(&mut self, now_ms: f64) {
        let selected = self.following.selected.filter(|(at, _)| *at <= self.timeline.now());
        let is_early = selected.is_some_and(|(_, ms)| now_ms - ms < SELECTED_MS);
        let is_under_way = self.selected().is_some_and(|it| self.timeline.lab().is_under_way(it));
        if self.selection() == Selection::Following && !is_early && !is_under_way {
            let since = selected.map_or(Instant::ZERO, |(at, _)| at);
            self.following.news = self.latest(since);
            self.following.selected = Some((self.timeline.now(), now_ms));
        }
    }

    /// Returns the latest operation that is worth a look, with its key, or `None` if there was none lately.
    pub(in crate::engine) fn latest(&self, since: Instant) -> Option<(RequestId, String)> {
        let request = self.timeline.latest_operation(since)?;
        Some((request, self.key_of(request)?))
    }

    fn selection(&self) -> Selection {
        if self.request.motion.follows {
            Selection::Following
        } else {
            Selection::Held(self.selected())
        }
    }

    fn here(&self) -> (Instant, u64) {
        (self.timeline.now(), self.timeline.lab().written())
    }
}

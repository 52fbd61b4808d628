//! The steps of the guide: what Next and Previous do, when the tour offers its next step, and what taking that does.

use ringside_lab::pace::next_change_before_rest;
use ringside_lab::story::opening;
use ringside_lab::views::ring::RingFrame;
use ringside_lab::{Command, Duration, Instant, Person, RequestId};
use ringside_language::text;

use super::{EntryKind, MAX_SKIP, Session};
use crate::chunk::Chunk;
use crate::guide::Situation;
use crate::message::{LayoutMessage, Message, StepAction, Steps};
use crate::state::motion::Motions;
use crate::state::notice::Notice;
use crate::state::offer::Offer;
use crate::state::storage::StorageKey;

/// The virtual time for which a step of the tour or of the first five minutes lasts under traffic, so that its figures can settle.
const STEP_UNDER_TRAFFIC: Duration = Duration::from_secs(5);

impl Session {
    /// Returns the guide's offers beside a finished picture, or `None` if the guide leaves the offers to the view.
    pub(crate) fn offers_of_step(&self, ring: &RingFrame, motions: &Motions) -> Option<Vec<Offer>> {
        if self.is_read_only() {
            return Some(Vec::new());
        }
        let form = self.request_form();
        let stored_progress = self.environment.storage.get(StorageKey::Course);
        let is_view_shown =
            self.layout.shows_ring() || self.chunks.is_installed(Chunk::View(self.layout.view()));
        self.guide.offers(&Situation {
            timeline: &self.run.timeline,
            view: self.layout.view(),
            shows_ranges: self.layout.shows_ranges(),
            is_answer_stale: ring.answer.as_ref().is_some_and(|answer| answer.is_warning),
            is_form_unchanged: form.key == opening::KEY
                && form.person == Person::FIRST
                && form.chosen_coordinator.is_none(),
            is_embedded: self.embedding().is_some(),
            course: if stored_progress.unwrap_or_default().is_empty() {
                Offer::FirstLesson
            } else {
                Offer::ContinueCourse
            },
            has_seen_step: &|began| {
                is_view_shown && motions.is_empty() && self.next_effect(began).is_none()
            },
        })
    }

    /// Returns a moment up to which the step that was taken at `began` still has effects, or `None` if it has had them all.
    pub(crate) fn next_effect(&self, began: Instant) -> Option<Instant> {
        let lab = self.lab();
        let is_traffic_watched = lab.workload().on
            && (self.guide.view_of_step().is_some() || self.guide.tour_part().is_some());
        if is_traffic_watched {
            return Some(began + STEP_UNDER_TRAFFIC).filter(|end| lab.now() < *end);
        }
        next_change_before_rest(
            lab,
            self.selection.shown_key().unwrap_or_default(),
            self.watched_request(),
        )
    }

    /// Returns the followed exchange while it is under way, or else the shown request.
    pub(crate) fn watched_request(&self) -> Option<RequestId> {
        let exchange =
            self.followed_exchange().filter(|exchange| self.lab().is_under_way(*exchange));
        exchange.or_else(|| Some(self.selected_operation()?.request))
    }

    /// Advances the run until the last step has had its effects, but by at most `MAX_SKIP`.
    pub(crate) fn skip_ahead(&mut self) {
        if self.guide.has_opening() {
            return self.skip_to_answer();
        }
        let began = self.guide.step_began(&self.run.timeline).unwrap_or_default();
        let limit = self.run.timeline.now() + MAX_SKIP;
        while let Some(next_time) = self.next_effect(began).filter(|time| *time <= limit) {
            self.run.timeline.advance_to(next_time);
        }
        self.set_watched(false);
    }

    /// Returns what Next and Previous would do. An open lecture wraps this.
    pub(crate) fn steps(&self) -> Steps {
        Steps::new(|forward| self.step_action(forward))
    }

    pub(crate) fn step_action(&self, forward: bool) -> StepAction {
        if self.guide.is_in_puzzle() {
            StepAction::Nothing
        } else if self.guide.is_in_incident() && self.is_time_up() {
            let page = self.layout.review_page.neighbour(forward);
            StepAction::Beyond(LayoutMessage::ShowReviewPage(page).into())
        } else if self.guide.is_in_incident() && !forward {
            // An incident does not turn back time.
            StepAction::Nothing
        } else {
            self.guide.step_action(forward, &self.run.timeline, self.offer_for_remote())
        }
    }

    /// Does what the forward or the back key of a presenter's remote stands for.
    pub(crate) fn press_remote_key(&mut self, forward: bool) {
        let has_explained = std::mem::take(&mut self.motion.has_explained);
        match self.step_action(forward) {
            // The press that ends an explanation must not begin something new. A list of steps waits for its motions.
            StepAction::Beyond(Message::TakeOffer(offer))
                if has_explained
                    && self.leading_mode().is_none()
                    && self.guide.left_guide().is_none() =>
            {
                self.notify_no_effect(text!(
                    "That was the end. Press the key again for “{offer}”.",
                    offer = offer.label()
                ));
            }
            StepAction::Within(message) | StepAction::Beyond(message) => self.post(message),
            StepAction::Nothing => {}
        }
    }

    /// Moves towards the guide's last step, or the tour's step with this number, and returns whether that is reached. Call it
    /// again until it is.
    pub(crate) fn approach_step(&mut self, max_tour_steps: usize) -> bool {
        if self.guide.is_preparing()
            || self.chunks.is_any_requested()
            || self.is_replaying()
            || self.is_seeking()
        {
            return false;
        }
        if self.guide.tour_part().is_some() {
            self.skip_ahead();
            // Each step needs its own entry, to which the back key returns.
            self.undo.begin_action();
        }
        let message = self.guide.way_to_last_step(max_tour_steps);
        let is_reached = message.is_none();
        match message {
            Some(message) => self.post(message),
            None => self.set_playing(false),
        }
        is_reached
    }

    /// Opens the view that shows the present step of the first five minutes.
    pub(super) fn show_view_of_step(&mut self) {
        if let Some(view) = self.guide.view_of_step() {
            self.set_story_picture(view);
        }
    }

    /// Performs an offered action. If it is the guide's next step, the guide advances, and one Undo takes the step back.
    pub(super) fn take_offer(&mut self, offer: Offer) {
        let Some(step) = self.guide.step_after(offer, &self.run.timeline) else {
            return self.perform_offer(offer);
        };
        self.record_action(EntryKind::Run);
        self.perform_offer(offer);
        self.guide.go_to_tour_step(step, false);
        self.show_view_of_step();
        if self.guide.view_of_step().is_some() {
            self.set_playing(true);
        }
    }

    /// Executes a command that a feature gives for an offer. If that offer was the guide's last step, the guide goes on.
    ///
    /// # Errors
    ///
    /// Fails like [`Session::execute_user_command`].
    pub(crate) fn execute_for_offer(
        &mut self,
        offer: Offer,
        command: Command,
    ) -> Result<Option<RequestId>, Notice> {
        let step = self.guide.step_of(offer);
        let request = self.execute_user_command(command)?;
        if let Some(step) = step {
            self.guide.go_to_tour_step(step, false);
        }
        Ok(request)
    }
}

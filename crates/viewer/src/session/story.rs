//! Playing a story: its pace, its steps, and what happens when the user leaves it.
//!
//! A story is a list of steps, each of which shows a caption at one moment of the run. A story is *prepared* once a
//! trial run has found the times of its steps. It is *in control* while it sets the pace and chooses what is shown.

use std::rc::Rc;

use ringside_lab::story::{Cue, Narrator, TimedStep, View};
use ringside_lab::{ClientId, Duration, RequestId};

use super::{Arrival, Goal, Playback, Session};
use crate::Deadline;
use crate::state::layout::StalenessChart;
use crate::state::story::{Phase, PreparedStory, StoryState};
use crate::state::view::ViewKind;

/// A selected operation normally stays on screen in later steps of the story. While a workload runs, the operation is
/// replaced once it is this old, in virtual time.
const MAX_SHOWN_OPERATION_AGE: Duration = Duration::from_ms(2_000);

impl Session {
    pub(crate) fn is_story_in_control(&self) -> bool {
        self.story.as_ref().is_some_and(StoryState::is_in_control)
    }

    /// Whether a story is open and the user has not changed its run.
    pub(crate) fn is_story_run_unchanged(&self) -> bool {
        self.story.as_ref().is_some_and(|story| story.prepared.is_some() && !story.is_run_changed)
    }

    /// Whether opening a built-in scenario also starts its story. It does if the user has chosen the automatic pace
    /// rather than a fixed speed.
    pub(crate) fn starts_stories_automatically(&self) -> bool {
        let speed_before_story = self.story.as_ref().and_then(|story| story.speed_before_story);
        speed_before_story.unwrap_or(self.speed).is_automatic
    }

    /// Begins a story at the automatic pace. `prepared_story` is `None` until the times of the story's steps are known.
    pub(crate) fn begin_story(&mut self, prepared_story: Option<Rc<PreparedStory>>) {
        // Remember a fixed speed, so that `end_story` can restore it. If a story is already open, keep the speed that
        // it remembered.
        let speed_before_story = if let Some(story) = &self.story {
            story.speed_before_story
        } else {
            let chosen_speed = self.speed;
            self.speed = chosen_speed.with_automatic(true);
            (!chosen_speed.is_automatic).then_some(chosen_speed)
        };
        self.story = Some(StoryState {
            prepared: prepared_story,
            last_shown_step: None,
            phase: Phase::InControl,
            speed_before_story,
            narrator: Narrator::default(),
            is_run_changed: false,
        });
        self.selection.followed_key = None;
    }

    /// Ends the story if there is one, and returns to the speed that was chosen before it.
    pub(super) fn end_story(&mut self) {
        if let Some(speed) = self.story.take().and_then(|story| story.speed_before_story) {
            self.speed = speed;
        }
    }

    /// Ends the story like `end_story`, and also stops time. The run stays where it is, and the selection goes back to
    /// following the run's latest operations.
    pub(crate) fn close_story(&mut self) {
        self.complete_seek();
        self.end_story();
        self.set_playback(Playback::Paused);
        self.selection.is_following = true;
        self.selection.highlighted = Rc::default();
    }

    /// Suspends the story, because the user has acted on the run or has moved to another time.
    pub(super) fn suspend_story(&mut self) {
        let Some(story) = &mut self.story else { return };
        if story.prepared.is_none() {
            // The times of the steps are still being computed, and would not match the changed run. Give up on the
            // story.
            self.close_story();
        } else if story.phase == Phase::InControl || self.lesson.is_none() {
            // In a lesson, a story that has already finished is not suspended. It must stay in `Phase::Over`, because
            // the lesson continues from the story's end.
            story.phase = Phase::Suspended;
        }
    }

    /// Stops time and suspends the story, for example because the user has selected another key or operation.
    pub(crate) fn interrupt_story(&mut self) {
        if !self.is_story_in_control() {
            return;
        }
        // Finish a seek to a step now. If it finished later, it would switch back to the story's view.
        self.complete_seek();
        self.set_playing(false);
        self.suspend_story();
    }

    /// Plays the story for `remaining_ms` of real time. At a fixed speed, the run pauses only to give time for reading a
    /// caption.
    pub(super) fn play_story(&mut self, mut remaining_ms: f64, deadline: &Deadline) {
        loop {
            let Some(StoryState { prepared: Some(prepared_story), narrator, phase, .. }) =
                &mut self.story
            else {
                unreachable!("a story is played only after it has been prepared");
            };
            // A stretch is an interval of the run that is played at one speed.
            let stretch = match narrator.cue(&prepared_story.timed_story, self.run.timeline.lab()) {
                Cue::Run(stretch) => stretch,
                Cue::Show(index) => return self.show_story_step(index),
                Cue::Stop => return self.set_playback(Playback::Paused),
                Cue::End => {
                    *phase = Phase::Over;
                    return self.set_playback(Playback::Paused);
                }
            };
            let stretch =
                self.speed.fixed_speed().map_or(stretch, |speed| stretch.at_ratio(speed.ratio()));
            let remaining_before_ms = remaining_ms;
            let has_time_left = self.run_stretch(stretch, &mut remaining_ms, deadline);
            if let Some(story) = &mut self.story {
                story.narrator.add_elapsed(remaining_before_ms - remaining_ms);
            }
            if !has_time_left {
                return;
            }
        }
    }

    /// Seeks to a step of the story, and shows the step on arrival.
    pub(crate) fn seek_story_step(&mut self, index: usize, should_play: bool) {
        let Some(story) = &mut self.story else { return };
        let Some(timed_step) = story
            .prepared
            .as_ref()
            .and_then(|prepared_story| prepared_story.timed_story.steps.get(index))
        else {
            return;
        };
        let at = timed_step.at;
        story.narrator = Narrator::with_steps_shown(index + 1);
        self.pacing.forget_progress();
        self.seek(Goal::Moment(at), Arrival::ShowStoryStep { index, should_play });
    }

    /// Shows a step: its caption, its view, its key and its operation.
    pub(super) fn show_story_step(&mut self, index: usize) {
        let Some(StoryState {
            prepared: Some(prepared_story), last_shown_step: shown, phase, ..
        }) = &mut self.story
        else {
            unreachable!("a seek to a step is completed before its story ends");
        };
        *shown = Some(index);
        *phase = Phase::InControl;
        let prepared_story = prepared_story.clone();
        let timed_step = &prepared_story.timed_story.steps[index];
        let step_operation =
            timed_step.request.and_then(|request| Some((request, self.run.key_of(request)?)));
        let (operation, operation_key) = step_operation
            .or_else(|| {
                self.fallback_operation(timed_step, &prepared_story.timed_story.steps[..index])
            })
            .unzip();
        self.close_why();
        if let Some(story_view) = timed_step.view {
            self.set_view(view_kind_of(story_view));
            self.layout.staleness_chart = match story_view {
                View::Staleness => StalenessChart::AfterWrite,
                View::Slos => StalenessChart::Slos,
                _ => StalenessChart::OverTime,
            };
        }
        if let Some(key) = timed_step.key.clone().or(operation_key) {
            self.selection.set_key(key);
        }
        self.selection.followed_key = None;
        self.selection.operation = operation.or(self.selection.operation);
        self.reached_mark = None;
        self.selection.highlighted = Rc::new(timed_step.definition.look.nodes.clone());
        self.is_view_model_outdated = true;
    }

    /// Chooses the operation to show in a step that names none, and returns it with its key.
    ///
    /// Returns `None` to keep the selected operation. That operation is kept if it is the user's own or comes from an
    /// earlier step, and is not too old (see [`MAX_SHOWN_OPERATION_AGE`]).
    ///
    /// Otherwise returns the latest answered operation. If the step names a key, only operations on that key count.
    fn fallback_operation(
        &self,
        step: &TimedStep,
        earlier_steps: &[TimedStep],
    ) -> Option<(RequestId, String)> {
        if let Some(selected) = self.lab().frame(&self.selection.focus()).operation {
            let is_of_earlier_step =
                earlier_steps.iter().any(|step| step.request == Some(selected.request));
            // Under a workload, a value that was read seconds ago has long been overwritten, so do not keep showing it.
            let is_too_old = self.lab().workload().on
                && step.at.since(selected.invoked) > MAX_SHOWN_OPERATION_AGE;
            if (is_of_earlier_step || ClientId::of(selected.request).is_user()) && !is_too_old {
                return None;
            }
        }
        let latest = self.run.timeline.latest_answered(step.key.as_deref())?;
        Some((latest, self.run.key_of(latest)?))
    }
}

const fn view_kind_of(story_view: View) -> ViewKind {
    match story_view {
        View::Ring => ViewKind::Ring,
        View::Diagram => ViewKind::Messages,
        View::Versions => ViewKind::Versions,
        View::Merkle => ViewKind::Merkle,
        View::Gossip => ViewKind::Gossip,
        View::Twins => ViewKind::Twins,
        View::Ranges => ViewKind::HashRing,
        View::Staleness | View::OverTime | View::Slos => ViewKind::Staleness,
    }
}

//! Beginning and ending a story, and showing its steps: their view, their key and their operation.

use std::rc::Rc;

use ringside_lab::story::{Detail, Picture, TimedStep};
use ringside_lab::{ClientId, Duration, Instant, RequestId};

use super::{FollowUp, Goal, Playback, Session};
use crate::guide::{Phase, PreparedStory, StoryState};
use crate::state::layout::{ChartChooser, ChartSpan};
use crate::state::motion::Motion;
use crate::state::view::ViewKind;

/// A selected operation normally stays on screen in later steps of the story. While a workload runs, the operation is
/// replaced once it is this old, in virtual time.
const MAX_SHOWN_OPERATION_AGE: Duration = Duration::from_ms(2_000);

/// The chart of a longer story than this shows the whole run.
const LONG_STORY: Duration = Duration::from_secs(600);

impl Session {
    /// Begins a story at the automatic pace. `prepared_story` is `None` until the times of the story's steps are known.
    pub(crate) fn begin_story(&mut self, prepared_story: Option<Rc<PreparedStory>>) {
        self.guide.begin_story(prepared_story, &mut self.speed);
    }

    /// Ends the story if there is one, and returns to the speed that was chosen before it.
    pub(super) fn end_story(&mut self) {
        if let Some(speed) = self.guide.end_story() {
            self.speed = speed;
        }
    }

    /// Ends the story like `end_story`, and also stops time. The run stays where it is, and the selection goes back to
    /// following the run's latest operations.
    pub(crate) fn close_story(&mut self) {
        self.end_story();
        self.set_playback(Playback::Paused);
        self.selection.is_following = true;
        self.selection.end_highlight();
        self.selection.hidden.clear();
    }

    /// Seeks to a step of the story, and shows the step on arrival.
    pub(crate) fn seek_story_step(&mut self, index: usize, should_play: bool) {
        let Some((at, follow_up)) = self.leave_for_story_step(index) else { return };
        self.seek(Goal::Moment(at), follow_up);
        self.set_playing(should_play);
    }

    /// Like [`Self::seek_story_step`], for a story that has just been prepared in one go.
    pub(crate) fn jump_to_story_step(&mut self, index: usize) {
        let Some((at, follow_up)) = self.leave_for_story_step(index) else { return };
        self.jump_in_script(at, follow_up);
    }

    /// Seeks to the story's last step, which has this index, and shows the summary on arrival.
    pub(crate) fn seek_story_summary(&mut self, index: usize) {
        let Some((at, _)) = self.leave_for_story_step(index) else { return };
        self.seek(Goal::Moment(at), FollowUp::ShowSummary(index));
    }

    /// Tells the guide where the run is going, and returns the step's moment with the action that shows the step.
    fn leave_for_story_step(&mut self, index: usize) -> Option<(Instant, FollowUp)> {
        let shown_index = self.guide.story().and_then(StoryState::step_index);
        let is_ahead = shown_index.map_or(index == 0, |shown| shown < index);
        let at = self.guide.skip_to_step(index)?;
        self.pacing.forget_progress();
        Some((at, FollowUp::ShowStoryStep { index, is_ahead }))
    }

    /// Shows a step: its caption, its view, its key and its operation.
    pub(super) fn show_story_step(&mut self, index: usize) {
        let prepared_story =
            self.guide.show_step(index).expect("a seek to a step is abandoned when its story ends");
        let timed_step = &prepared_story.timed_story.steps[index];
        let step_operation =
            timed_step.request.and_then(|request| Some((request, self.run.key_of(request)?)));
        let (operation, operation_key) = step_operation
            .or_else(|| {
                self.fallback_operation(timed_step, &prepared_story.timed_story.steps[..index])
            })
            .unzip();
        self.close_why_card();
        if let Some(story_view) = timed_step.view {
            self.set_story_picture(story_view);
        }
        let steps_so_far = prepared_story.timed_story.steps[..=index].iter();
        let percentile = steps_so_far.rev().find_map(|step| step.definition.look.percentile);
        self.layout.percentile =
            timed_step.definition.look.percentile.or(self.layout.percentile).or(percentile);
        if let Some(key) = timed_step.key.clone().or(operation_key) {
            self.selection.set_key(key);
        }
        self.selection.operation = operation.or(self.selection.operation);
        self.reached_mark = None;
        self.mark_details_of(timed_step);
    }

    /// Highlights the nodes that a step names, and hides what it hides.
    fn mark_details_of(&mut self, step: &TimedStep) {
        self.selection.outlined = Rc::new(step.definition.look.nodes.clone());
        self.selection.hidden.clone_from(&step.definition.look.hide);
        self.selection.emphasis.highlighted.clone_from(&step.definition.look.spot);
        self.is_view_model_outdated = true;
    }

    /// Lets a returning story stand at its step, with time paused. A run that has come with a moment of its own
    /// keeps that moment and its view.
    pub(crate) fn resume_story(&mut self, prepared: &Rc<PreparedStory>) {
        let is_run_changed = self.run.timeline.has_commands();
        let Some(index) = self.guide.resume_story(prepared.clone(), is_run_changed) else { return };
        let phase = self.guide.story().map(StoryState::phase);
        let steps = &prepared.timed_story.steps;
        if phase == Some(Phase::Suspended) {
            return self.selection.hidden.clone_from(&steps[index].definition.look.hide);
        } else if self.run.has_begun() {
            return self.mark_details_of(&steps[index]);
        }
        if phase == Some(Phase::Summary) {
            self.seek_story_summary(index);
        } else if self.guide.lesson().is_some() {
            self.jump_to_story_step(index);
        } else {
            self.seek_story_step(index, false);
        }
    }

    /// Plays the motion of the step that is shown, if it has one.
    pub(super) fn begin_step_motion(&mut self, index: usize) {
        self.set_watched(true);
        let prepared_story = self.guide.story().and_then(StoryState::prepared);
        let steps = prepared_story.map_or(&[][..], |story| &story.timed_story.steps[..=index]);
        let Some((step, earlier)) = steps.split_last() else { return };
        if let Some(motion) = motion_of_step(step, earlier.last()) {
            self.begin_walk(motion);
        }
    }

    /// Opens the picture that a story or a lesson names. The other views forget their pictures.
    pub(crate) fn set_story_picture(&mut self, picture: Picture) {
        if self.layout.view() != ViewKind::of(picture) {
            self.end_motion();
        }
        self.set_picture(picture);
        self.layout.chart_span = if self.run.scenario.duration > LONG_STORY {
            ChartSpan::WholeRun
        } else {
            ChartSpan::LastMinute
        };
        if self.layout.shows_charts() {
            self.layout.chart_chooser = ChartChooser::Name;
        } else {
            self.layout.choose_chart(Picture::OverTime, ChartChooser::Traffic);
        }
        if !self.layout.shows_ring() {
            self.layout.choose_for_its_view(Picture::OneKey);
        }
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
        let latest = self.run.timeline.latest_ended_operation(step.key.as_deref())?;
        Some((latest, self.run.key_of(latest)?))
    }
}

/// Returns the motion of a step that turns to another key, or that reveals the walk. The step of a request has none, because
/// the walk would hide its votes.
fn motion_of_step(step: &TimedStep, earlier: Option<&TimedStep>) -> Option<Motion> {
    let hides_walk = |step: &TimedStep| step.definition.look.hide.contains(&Detail::Walk);
    if step.request.is_some() {
        None
    } else if step.key.is_some() && earlier.is_none_or(|earlier| earlier.key != step.key) {
        Some(Motion::NewKey)
    } else {
        (earlier.is_some_and(hides_walk) && !hides_walk(step)).then_some(Motion::Walk)
    }
}

//! The progress of a student through the questions of a run.

use crate::state::lesson::{QuestionPlace, QuestionStage};

/// The progress through the questions of a run: which question is open, and how it was answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The steps of the story after which the questions are asked, in ascending order.
    question_steps: Vec<usize>,
    /// The number of questions asked so far, including the open question.
    asked_count: usize,
    /// The stage of the open question, or `None` if none is open.
    pub stage: Option<QuestionStage>,
    /// The index of the choice that the student has picked.
    pub picked_choice: Option<usize>,
    /// The show of hands for each choice, if the class votes.
    pub hands: Vec<u32>,
}

/// An event that changes the progress.
#[derive(Clone, Copy, Debug)]
pub(super) enum Event {
    /// The story has reached this step.
    Reach(usize),
    /// The story is over.
    End,
    /// The student wants to see the choices.
    ShowChoices,
    /// The student picks the choice with this index.
    Pick(usize),
    /// Sets the number of raised hands (the second field) for a choice (the first field).
    Count(usize, u32),
    /// The student lets the run continue, to see the answer.
    Reveal,
    /// The run has shown the answer.
    Answered,
    /// The student has read the explanation.
    Continue,
    /// The student wants to answer the question again.
    TryAgain,
}

impl Progress {
    /// Creates the progress at the beginning of a run.
    pub(super) const fn new(question_steps: Vec<usize>) -> Self {
        Self { question_steps, asked_count: 0, stage: None, picked_choice: None, hands: Vec::new() }
    }

    /// Returns the progress as a place holds it, or `None` before the first question.
    pub(super) fn place(&self) -> Option<QuestionPlace> {
        let Self { asked_count, stage, picked_choice, hands, .. } = self.clone();
        (asked_count > 0).then_some(QuestionPlace { asked_count, stage, picked_choice, hands })
    }

    /// Returns to a place. A question that the run does not have is ignored.
    pub(super) fn go_to(&mut self, place: QuestionPlace) {
        if (1..=self.question_steps.len()).contains(&place.asked_count) {
            self.asked_count = place.asked_count;
            self.stage = place.stage;
            self.picked_choice = place.picked_choice;
            self.hands = place.hands;
        }
    }

    /// Returns the index of the open question, or `None` if no question is open.
    pub fn open_question(&self) -> Option<usize> {
        self.stage.and(self.asked_count.checked_sub(1))
    }

    /// Returns the number of questions asked so far, including the open question.
    pub const fn asked_count(&self) -> usize {
        self.asked_count
    }

    /// Counts the questions before a step as asked.
    pub(super) fn skip_before(&mut self, step: usize) {
        self.asked_count = self.question_steps.partition_point(|asked_at| *asked_at < step);
    }

    /// Returns the step of the next question that has not been asked, if there is one.
    pub fn next_question_step(&self) -> Option<usize> {
        self.question_steps.get(self.asked_count).copied()
    }

    /// Opens the next question if the story has reached its step.
    fn ask_if_due(&mut self, step: usize) {
        if self.question_steps.get(self.asked_count).is_some_and(|next| *next <= step) {
            // The student may have skipped a question.
            self.asked_count = self.question_steps.partition_point(|asked_at| *asked_at <= step);
            self.stage = Some(QuestionStage::Think);
            self.picked_choice = None;
            self.hands.clear();
        }
    }

    /// Applies an event. An event that does not fit the current stage is ignored.
    pub(super) fn apply(&mut self, event: Event) {
        match (event, self.stage) {
            (Event::Reach(step), None) => self.ask_if_due(step),
            // The next question waits until the open question has been explained.
            (Event::Reach(step), Some(QuestionStage::Await))
                if self.question_steps.get(self.asked_count).is_some_and(|next| *next <= step) =>
            {
                self.stage = Some(QuestionStage::Explain);
            }
            // The student has moved to another step without answering.
            (Event::Reach(step), Some(QuestionStage::Think | QuestionStage::Choose))
                if self
                    .question_steps
                    .get(self.asked_count - 1)
                    .is_some_and(|question_step| *question_step != step) =>
            {
                // If the student has gone back, the question comes again.
                self.asked_count -= usize::from(step < self.question_steps[self.asked_count - 1]);
                self.stage = None;
                self.ask_if_due(step);
            }
            (Event::End | Event::Answered, Some(QuestionStage::Await)) => {
                self.stage = Some(QuestionStage::Explain);
            }
            (Event::ShowChoices, Some(QuestionStage::Think)) => {
                self.stage = Some(QuestionStage::Choose);
            }
            (Event::Pick(choice), Some(QuestionStage::Choose)) => self.picked_choice = Some(choice),
            (Event::Count(choice, hands), Some(QuestionStage::Choose)) => {
                if self.hands.len() <= choice {
                    self.hands.resize(choice + 1, 0);
                }
                self.hands[choice] = hands;
            }
            (Event::Reveal, Some(QuestionStage::Choose)) => self.stage = Some(QuestionStage::Await),
            (Event::TryAgain, Some(QuestionStage::Explain)) => {
                self.stage = Some(QuestionStage::Choose);
                self.picked_choice = None;
            }
            (Event::Continue, Some(QuestionStage::Explain)) => self.stage = None,
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_teaching::lesson::{LESSONS, Question, built_in};

    use super::*;

    fn after(acts: &[Event]) -> Progress {
        let mut progress = Progress::new(vec![1, 3]);
        acts.iter().for_each(|act| progress.apply(*act));
        progress
    }

    #[test]
    fn a_question_is_thought_about_answered_awaited_and_explained() {
        let acts = [
            (Event::Reach(0), None),
            (Event::Reach(1), Some(QuestionStage::Think)),
            (Event::Reveal, Some(QuestionStage::Think)),
            (Event::ShowChoices, Some(QuestionStage::Choose)),
            (Event::Pick(2), Some(QuestionStage::Choose)),
            (Event::Reveal, Some(QuestionStage::Await)),
            (Event::Answered, Some(QuestionStage::Explain)),
            (Event::Continue, None),
        ];
        for end in 1..=acts.len() {
            let made: Vec<Event> = acts[..end].iter().map(|act| act.0).collect();
            assert_eq!(after(&made).stage, acts[end - 1].1, "after {end}");
        }
    }

    #[test]
    fn a_question_waits_until_the_one_before_is_explained() {
        let begun = [Event::Reach(1), Event::ShowChoices, Event::Reveal, Event::Reach(3)];
        let mut progress = after(&begun);
        assert_eq!(
            (progress.open_question(), progress.stage),
            (Some(0), Some(QuestionStage::Explain))
        );
        progress.apply(Event::Continue);
        progress.apply(Event::Reach(3));
        assert_eq!(
            (progress.open_question(), progress.stage),
            (Some(1), Some(QuestionStage::Think))
        );
    }

    #[test]
    fn who_goes_on_without_an_answer_is_not_asked_again() {
        let progress = after(&[Event::Reach(1), Event::Reach(2)]);
        assert_eq!((progress.asked_count(), progress.stage), (1, None));
        assert_eq!(after(&[Event::Reach(1), Event::Reach(3)]).open_question(), Some(1));
    }

    #[test]
    fn who_goes_back_from_a_question_is_asked_it_again() {
        assert_eq!(after(&[Event::Reach(1), Event::Reach(0)]).stage, None);
        assert_eq!(
            after(&[Event::Reach(1), Event::Reach(0), Event::Reach(1)]).open_question(),
            Some(0)
        );
    }

    #[test]
    fn every_question_of_every_lesson_is_asked_where_its_run_stops() {
        for name in LESSONS {
            let lesson = built_in(name).expect("it is built in").expect("a lesson");
            for (index, run) in lesson.runs.iter().enumerate() {
                let story = run.scenario(&lesson.text).expect("a scenario").story.expect("a story");
                let mut progress =
                    Progress::new(run.questions.iter().map(Question::step_index).collect());
                let mut explained = 0;
                for (step, story_step) in story.steps.iter().enumerate() {
                    progress.apply(Event::Reach(step));
                    let context = format!("{name}, run {}, step {}", index + 1, step + 1);
                    let is_asked =
                        run.questions.iter().any(|question| question.step_index() == step);
                    assert_eq!(
                        progress.stage,
                        is_asked.then_some(QuestionStage::Think),
                        "{context}"
                    );
                    // Only a question or the student's click lets a stopped run go on.
                    assert!(!story_step.stop || is_asked || story_step.is_self_paced, "{context}");
                    if is_asked {
                        assert!(story_step.stop, "the run would go past the question: {context}");
                        assert_eq!(progress.open_question(), Some(explained), "{context}");
                        let acts =
                            [Event::ShowChoices, Event::Pick(0), Event::Reveal, Event::Answered];
                        acts.into_iter().for_each(|act| progress.apply(act));
                        assert_eq!(progress.stage, Some(QuestionStage::Explain), "{context}");
                        progress.apply(Event::Continue);
                        explained += 1;
                    }
                }
                assert_eq!(explained, run.questions.len(), "{name}, run {}", index + 1);
            }
        }
    }
}

//! Turns a replay into a run that can be shared, and into a story with a caption for each step.

use std::sync::Arc;

use ringside_language::text;
use ringside_store::{Duration, Instant, RequestId};
use serde::{Deserialize, Serialize};

use super::{ModelCheckError, Question, Replay};
use crate::format::{Person, shortened};
use crate::lab::Lab;
use crate::run::{LinkError, url_fragment};
use crate::scenario::Scenario;
use crate::story::{Look, Step, Story, Trigger};

/// The shortest run that shows an anomaly.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShortestRun {
    /// The run, encoded as the text of a link. The link opens the run just after the anomaly.
    pub link: String,
    /// The time at which the link opens the run.
    pub at: Instant,
    /// The key that the operations use.
    pub key: String,
    /// The operation that shows the anomaly, or `None` if that operation is not known.
    pub request: Option<RequestId>,
    /// The value that the client Ann writes and the client Ben reads before the first step, or `None` for a new key.
    pub initial_value: Option<String>,
    /// Sentences that describe the run's starting state. Empty for the default starting state.
    pub start_description: Vec<String>,
    /// The time of each step, with a sentence that describes the step.
    pub steps: Vec<(Instant, String)>,
    /// Whether it is certain that no run from any starting state shows the anomaly in fewer steps. This is `false` if
    /// the search reached a limit before it could tell.
    pub is_shortest: bool,
}

impl Replay {
    /// Turns the replay into a shareable run, whose scenario has the replay's commands as scheduled events. `request` is
    /// the operation to select, and `is_shortest` says whether no run with fewer steps has the same result.
    ///
    /// # Errors
    ///
    /// Fails if the commands do not fit into a scenario.
    pub fn into_run(
        mut self,
        title: String,
        request: Option<RequestId>,
        is_shortest: bool,
    ) -> Result<ShortestRun, ModelCheckError> {
        let at = self.lab.now();
        // The replay holds back messages to control their order. Release them, so that the shared run can continue.
        self.release_all();
        let start_description = self.puzzle.start_description.clone();
        let step_descriptions = self.steps.iter().map(|(_, description)| description);
        let sentences: Vec<&str> =
            start_description.iter().chain(step_descriptions).map(String::as_str).collect();
        let mut lab = Lab::open(Scenario {
            title,
            description: shortened(&sentences.join(" "), 600),
            duration: (at + Duration::from_secs(1)).since(Instant::ZERO),
            ..self.lab.to_scenario()
        })?;
        lab.advance_to(at);
        Ok(ShortestRun {
            link: lab.link(),
            at,
            key: self.puzzle.key().to_owned(),
            request,
            initial_value: self.puzzle.script.initial_value.clone(),
            start_description,
            steps: self.steps,
            is_shortest,
        })
    }
}

impl ShortestRun {
    /// Returns the URL fragment that opens the run just after the anomaly, and selects the operation that shows the
    /// anomaly.
    pub fn url_fragment(&self) -> String {
        url_fragment(&self.link, Some(&self.key), self.request)
    }

    /// Returns the story's first caption: what has happened before the first step, and then `first_step`.
    fn first_caption(&self, first_step: &str) -> String {
        let [writer, reader] = Person::ANN_AND_BEN.map(Person::name);
        let mut sentences = Vec::new();
        if let Some(value) = &self.initial_value {
            sentences.push(text!("{writer} has written {value}, and {reader} has read it."));
        }
        sentences.extend_from_slice(&self.start_description);
        sentences.push(first_step.to_owned());
        sentences.join(" ")
    }

    /// Returns the run's scenario with a story, which is a sequence of captions that the app shows as the run plays.
    /// There is one caption for each step, and a last one for the anomaly.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged.
    pub fn scenario(&self, question: Question) -> Result<Scenario, LinkError> {
        let conclusion = if self.is_shortest {
            text!("No run of these operations shows this in fewer steps.")
        } else {
            text!("The search reached its limit, so there may be a run with fewer steps.")
        };
        self.scenario_ending_in(format!("{}.", question.describe()), conclusion)
    }

    /// Like [`ShortestRun::scenario`], with a last caption and a conclusion that the caller chooses.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged.
    pub fn scenario_ending_in(
        &self,
        last_caption: String,
        conclusion: &str,
    ) -> Result<Scenario, LinkError> {
        let scenario = Lab::open_link(&self.link)?.0.scenario().clone();
        // A `Step` is a step of the story, and not of the interleaving.
        let story_step = |at: Instant, caption: String| Step {
            when: Trigger::At(at.since(Instant::ZERO)),
            caption,
            look: Look { key: Some(self.key.clone()), ..Look::default() },
            playback_time: None,
            stop: false,
            is_self_paced: false,
        };
        let mut story_steps: Vec<Step> = self
            .steps
            .iter()
            .map(|(at, description)| story_step(*at, description.clone()))
            .collect();
        story_steps.push(Step { stop: true, ..story_step(self.at, last_caption) });
        story_steps[0].caption = self.first_caption(&story_steps[0].caption);
        // The second caption explains held messages, because the app first shows them when that step begins.
        let held_note = text!("Messages between nodes are held until a step delivers them.");
        story_steps[1].caption = format!("{} {held_note}", story_steps[1].caption);
        // A story's `rules` are its conclusions: a sentence or two for the reader to remember.
        let rules = vec![conclusion.to_owned()];
        let suggestion = text!("Change R or W, and see whether it can still happen.").to_owned();
        Ok(Scenario {
            story: Some(Arc::new(Story { steps: story_steps, rules, suggestion })),
            ..scenario
        })
    }
}

//! The caption above the picture. This is the only place that chooses between the texts of the mode and of the view.

use std::fmt;

use ringside_lab::views::ring::Caption;
use ringside_language::{text, translated};
use ringside_teaching::lesson::Figure;

use super::{Guide, OpenLesson, Phase, ShownQuestion, State, StoryState};

/// The caption as the app shows it. All its texts are in the user's language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShownCaption {
    /// What the picture shows.
    Picture(Caption),
    /// The title of the scenario before the first step of its story, or a text of a lesson.
    Title(String),
    /// A step of a story.
    Step {
        /// The step's position in the story, for screen readers.
        label: String,
        /// The step's caption.
        text: String,
    },
    /// The end of a story.
    Rules {
        /// The words that announce the end, for screen readers.
        label: String,
        /// The rules to remember.
        rules: String,
        /// Something to try next.
        suggestion: String,
    },
    /// A lesson's question.
    Question {
        /// The sentences that lead to the question, with a space at their end. It may be empty.
        context: String,
        /// The question itself.
        question: String,
        /// The choices, each with the number of hands that were raised for it. It is empty until they are shown.
        choices: Vec<(String, u32)>,
    },
}

/// Writes the visible text, without the choices of a question.
impl fmt::Display for ShownCaption {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Picture(Caption { headline, detail }) => write!(formatter, "{headline} {detail}"),
            Self::Title(text) | Self::Step { text, .. } => formatter.write_str(text),
            Self::Rules { rules, suggestion, .. } => write!(formatter, "{rules} {suggestion}"),
            Self::Question { context, question, .. } => write!(formatter, "{context}{question}"),
        }
    }
}

impl ShownCaption {
    /// Puts the teacher's own words, if they have any, above the headline. Also returns the app's sentence if that is not shown.
    pub(crate) fn under(self, words: Option<&str>, shows_sentence: bool) -> (Self, Option<String>) {
        let Self::Picture(caption) = &self else { return (self, None) };
        match (words, shows_sentence) {
            (None, true) => (self, None),
            (Some(words), true) => (Self::Picture(Caption::new(words, &caption.headline)), None),
            (_, false) => {
                let alone = Caption::new(words.unwrap_or_default(), "");
                (Self::Picture(alone), Some(self.to_string().trim().to_owned()))
            }
        }
    }

    /// Whether the visible text has a name as a word. A German genitive adds an s to the name.
    pub fn mentions(&self, name: &str) -> bool {
        let text = self.to_string();
        let mut words = text.split(|letter: char| !letter.is_alphanumeric());
        words.any(|word| matches!(word.strip_prefix(name), Some("" | "s")))
    }
}

impl Guide {
    /// Returns the caption to show. `view_caption` describes the open view, and `title` is the scenario's title.
    pub(crate) fn caption(&self, view_caption: Caption, title: &str) -> ShownCaption {
        if let Some(shown_question) = self.question() {
            return question_caption(shown_question);
        }
        match (&self.state, self.story()) {
            (State::Lesson(OpenLesson { caption: Some(caption), .. }), _) => {
                ShownCaption::Title(caption.clone())
            }
            (_, Some(story)) if story.phase() != Phase::Suspended => {
                // The rules of a lesson come at its end, and not with each run.
                let rules = if self.lesson().is_none() { rules_caption(story) } else { None };
                rules
                    .or_else(|| step_caption(story))
                    .unwrap_or_else(|| ShownCaption::Title(translated(title).to_owned()))
            }
            _ => ShownCaption::Picture(view_caption),
        }
    }

    /// Returns the longest caption of the open story. The app keeps room for it, so that the picture does not jump.
    pub fn longest_caption(&self) -> Option<&str> {
        let steps = &self.story()?.prepared()?.story.steps;
        steps.iter().map(|step| translated(&step.caption)).max_by_key(|caption| caption.len())
    }

    /// Whether the ring shows how long requests take. Time is not the point of a typed example, nor of a lesson unless its
    /// challenge limits the latency.
    pub(crate) fn shows_times(&self) -> bool {
        match self.challenge() {
            Some(challenge) => challenge.limits(Figure::WriteP50Ms),
            None => self.lesson().is_none() && self.example().is_none(),
        }
    }

    /// Whether the caption may be a question, whose answer a picture must not give away.
    pub(crate) const fn hides_answers(&self) -> bool {
        self.is_asking() || self.question().is_some()
    }
}

/// Returns the caption of a lesson's question. If its text ends in a question, that question is set apart.
fn question_caption(shown_question: &ShownQuestion) -> ShownCaption {
    let whole = translated(&shown_question.sentence);
    let context_end = if whole.ends_with('?') { whole.rfind(". ") } else { None };
    let (context, question) = whole.split_at(context_end.map_or(0, |end| end + 2));
    let choices = shown_question.choices.iter();
    ShownCaption::Question {
        context: context.to_owned(),
        question: question.to_owned(),
        choices: choices.map(|(choice, hands)| (translated(choice).to_owned(), *hands)).collect(),
    }
}

/// Returns the rules of a story, or `None` if the story is not over.
fn rules_caption(state: &StoryState) -> Option<ShownCaption> {
    if state.phase() != Phase::Summary {
        return None;
    }
    let story = &state.prepared()?.story;
    let rules: Vec<&str> = story.rules.iter().map(|rule| translated(rule)).collect();
    Some(ShownCaption::Rules {
        label: format!("{}. {}", text!("The end"), text!("To remember")),
        rules: rules.join(" "),
        suggestion: format!("{}: {}", text!("Things to try"), translated(&story.suggestion)),
    })
}

/// Returns the caption of the story's step, or `None` before its first step.
fn step_caption(story: &StoryState) -> Option<ShownCaption> {
    let number = story.step_index()? + 1;
    Some(ShownCaption::Step {
        label: text!("Step {step} of {steps}", step = number, steps = story.step_count()),
        text: translated(&story.step()?.definition.caption).to_owned(),
    })
}

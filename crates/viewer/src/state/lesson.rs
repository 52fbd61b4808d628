//! The position in a lesson that the app shows.

use std::rc::Rc;

use ringside_teaching::lesson::{
    Challenge, Guess, INCIDENT_SUFFIX, REVIEW_SUFFIX, challenge_lesson_name,
    challenge_parameter_value,
};

/// A lesson, and the section of it that is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonPosition {
    /// The name of the lesson.
    pub name: Rc<str>,
    /// The section of the lesson.
    pub section: Section,
}

/// A section of a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Section {
    /// Its goal, before the first run.
    Goal,
    /// The run with this index, which plays its story.
    Run(usize),
    /// The rules, and the ways to go on.
    Rules,
    /// The challenge.
    Challenge,
    /// The challenge of an incident, with the student's encoded [`Guess`] if they have
    /// made one. A link names this section, so that the cause is hidden even before the lesson has loaded.
    Incident(Rc<str>),
    /// Free experiments in the last run, with the task above the picture.
    Practice,
    /// The part of the lesson's demo with this index: a run without questions, with all controls.
    Demo(usize),
}

/// The stage of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuestionStage {
    /// A class thinks about the question, before the choices are shown. A student alone skips this stage.
    Think,
    /// The student picks a choice.
    Choose,
    /// The run continues until it shows the outcome.
    Await,
    /// The outcome is explained.
    Explain,
}

/// How far the student has come with the questions of a run: `2~explain~0` is the explanation of the second question, to
/// which they have picked the first choice.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuestionPlace {
    /// The number of questions asked so far, including the open question.
    pub asked_count: usize,
    /// The stage of the open question, or `None` if none is open.
    pub stage: Option<QuestionStage>,
    /// The index of the choice that the student has picked.
    pub picked_choice: Option<usize>,
    /// The show of hands for each choice, if the class votes.
    pub hands: Vec<u32>,
}

const QUESTION_STAGES: [(&str, QuestionStage); 4] = [
    ("think", QuestionStage::Think),
    ("choose", QuestionStage::Choose),
    ("await", QuestionStage::Await),
    ("explain", QuestionStage::Explain),
];

impl QuestionPlace {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let mut fields = text.split('~');
        let asked_count = fields.next()?.parse().ok()?;
        let stage_name = fields.next();
        let stage = QUESTION_STAGES.iter().find(|(name, _)| Some(*name) == stage_name);
        Some(Self {
            asked_count,
            stage: stage.map(|(_, stage)| *stage),
            picked_choice: fields.next().and_then(|choice| choice.parse().ok()),
            hands: fields.filter_map(|hands| hands.parse().ok()).collect(),
        })
    }

    pub(super) fn encode(&self) -> String {
        let stage = QUESTION_STAGES.iter().find(|(_, stage)| Some(*stage) == self.stage);
        let mut fields = vec![
            self.asked_count.to_string(),
            stage.map_or("", |(name, _)| name).to_owned(),
            self.picked_choice.map_or_default(|choice| choice.to_string()),
        ];
        fields.extend(self.hands.iter().map(u32::to_string));
        fields.join("~").trim_end_matches('~').to_owned()
    }
}

impl LessonPosition {
    /// Creates the position of a lesson's goal.
    pub fn goal(name: &str) -> Self {
        Self { name: name.into(), section: Section::Goal }
    }

    /// Returns the same lesson at another section.
    #[must_use]
    pub fn at(&self, section: Section) -> Self {
        Self { name: self.name.clone(), section }
    }

    /// Whether the lesson fills the side column. In other sections, that column shows the controls instead.
    pub const fn fills_side_column(&self) -> bool {
        matches!(self.section, Section::Goal | Section::Run(_) | Section::Rules)
    }

    /// Whether the side column has the lesson's card, alone or below the controls.
    pub const fn has_card(&self) -> bool {
        !matches!(self.section, Section::Practice | Section::Demo(_))
    }

    /// Whether the section shows a story step by step. The rules stand beside the last step.
    pub const fn has_steps(&self) -> bool {
        matches!(self.section, Section::Run(_) | Section::Demo(_) | Section::Rules)
    }

    /// Returns the cause that the student has named in an incident.
    pub fn guess(&self) -> Option<Guess> {
        if let Section::Incident(guess) = &self.section { Guess::decode(guess) } else { None }
    }

    /// Whether the student has neither named the cause of an incident nor opened its review.
    pub(crate) fn hides_cause(&self, challenge: &Challenge) -> bool {
        let (Section::Incident(place), Some(diagnosis)) = (&self.section, &challenge.diagnosis)
        else {
            return false;
        };
        !place.ends_with(REVIEW_SUFFIX)
            && !self.guess().is_some_and(|guess| diagnosis.confirms(guess))
    }

    /// Reads the value of a URL's parameter.
    pub fn parse(text: &str) -> Self {
        if let Some((name, rest)) = text.rsplit_once('~')
            && let Some(guess) = rest.strip_prefix(&INCIDENT_SUFFIX[1..])
        {
            return Self::goal(name).at(Section::Incident(guess.into()));
        }
        if let Some(name) = challenge_lesson_name(text) {
            return Self::goal(name).at(Section::Challenge);
        }
        let section = text.split_once('.').and_then(|(name, part)| match part {
            "free" => Some((name, Section::Practice)),
            "demo" => Some((name, Section::Demo(0))),
            _ if let Some(number) = part.strip_prefix("demo") => {
                Some((name, Section::Demo(number.parse::<usize>().ok()?.checked_sub(1)?)))
            }
            "end" => Some((name, Section::Rules)),
            number => Some((name, Section::Run(number.parse::<usize>().ok()?.checked_sub(1)?))),
        });
        section.map_or_else(|| Self::goal(text), |(name, section)| Self::goal(name).at(section))
    }

    /// Returns the value of the URL's parameter.
    pub fn encode(&self) -> String {
        match &self.section {
            Section::Challenge => challenge_parameter_value(&self.name),
            Section::Incident(guess) => format!("{}{INCIDENT_SUFFIX}{guess}", self.name),
            Section::Goal => self.name.to_string(),
            Section::Run(index) => format!("{}.{}", self.name, index + 1),
            Section::Practice => format!("{}.free", self.name),
            Section::Demo(0) => format!("{}.demo", self.name),
            Section::Demo(index) => format!("{}.demo{}", self.name, index + 1),
            Section::Rules => format!("{}.end", self.name),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_in_a_url_is_read_again() {
        let goal = LessonPosition::goal("hints");
        assert_eq!(LessonPosition::parse(&goal.encode()), goal);
        for section in [Section::Run(1), Section::Rules] {
            let position = goal.at(section);
            assert_eq!(LessonPosition::parse(&position.encode()), position);
        }
        let challenge = goal.at(Section::Challenge);
        assert_eq!(LessonPosition::parse(&challenge.encode()), challenge);
        assert_eq!(
            LessonPosition::parse("hints~01ab23cd"),
            challenge,
            "as earlier versions wrote it"
        );
    }
}

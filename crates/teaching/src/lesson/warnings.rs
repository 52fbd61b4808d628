//! Finds what makes a lesson hard to take alone, although its answers are right.

use ringside_lab::answers::holdings_of;
use ringside_lab::format::rounded;
use ringside_lab::story::{TimedStory, Trigger};
use ringside_lab::views::ring::key_count;
use ringside_lab::{Lab, Scenario, ScenarioError};
use ringside_store::NodeId;

use super::check::Flaw;
use super::{Challenge, ChallengeGrade, Condition, Illustration, Lesson, Question};

/// The key that the app selects in a run without scheduled requests.
const DEFAULT_KEY: &str = "colour";
/// Scores are shown with three decimals.
const BEST_PRECISION: f64 = 0.001;
const NUMBER_WORDS: [&str; 13] = [
    "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten",
    "eleven", "twelve",
];

/// What the picture of a question has, at any moment from the question to its answer.
#[derive(Default)]
struct Shown {
    node_names: Vec<String>,
    /// Each choice of N, R and W. A picture of arithmetic may leave R and W open.
    quorums: Vec<[Option<u16>; 3]>,
    /// The least and the greatest number of keys, unless the picture is about arithmetic.
    key_counts: Option<(u64, u64)>,
}

impl Shown {
    fn of_run(
        scenario: &Scenario,
        story: &TimedStory,
        question: &Question,
    ) -> Result<Self, ScenarioError> {
        let first = question.step_index();
        let mut shown = Self::default();
        let mut lab = Lab::open(scenario.clone())?;
        for step in story
            .steps
            .iter()
            .take(question.answer_step_index().unwrap_or(first + 1) + 1)
            .skip(first)
        {
            lab.advance_to(step.at);
            let quorum = lab.cluster().quorum();
            shown.quorums.push([quorum.n(), quorum.r(), quorum.w()].map(Some));
            let keys = key_count(&lab);
            shown.key_counts = Some((shown.key_counts.map_or(keys, |(least, _)| least), keys));
        }
        shown.node_names = lab.cluster().nodes().map(|view| scenario.names.of(view.id)).collect();
        Ok(shown)
    }

    /// Says what the picture lacks of a text's words, which are `word` and those after it.
    fn lack(&self, word: &str, rest: &[&str]) -> Option<String> {
        if let Some(index) = ["N", "R", "W"].iter().position(|letter| *letter == word) {
            let ["=", size, ..] = rest else { return None };
            let size = Some(size.parse().ok()?);
            let is_shown =
                self.quorums.is_empty() || self.quorums.iter().any(|quorum| quorum[index] == size);
            return (!is_shown).then(|| format!("{word} = {}", rest[1]));
        }
        // `A` and `I` are also words, and the last letters are more often values than nodes.
        if matches!(word.as_bytes(), [b'B'..=b'H' | b'J'..=b'M']) {
            return (!self.node_names.iter().any(|name| name == word))
                .then(|| format!("the node {word}"));
        }
        let lowercase = word.to_lowercase();
        let number = match lowercase.as_str() {
            "hundred" => 100,
            "thousand" => 1_000,
            word => NUMBER_WORDS
                .iter()
                .position(|other| *other == word)
                .map_or(word.parse().ok(), |number| Some(number as u64))?,
        };
        // A text can speak of some of the nodes or replicas, and can round the number of keys.
        let is_shown = match *rest.first()? {
            "nodes" => number <= self.node_names.len() as u64,
            "replicas" => self.quorums.iter().any(|[n, ..]| n.is_some_and(|n| number <= n.into())),
            "keys" => self.key_counts.is_none_or(|(least, most)| {
                number <= 2 * most && (number < 100 || least <= 2 * number)
            }),
            _ => true,
        };
        (!is_shown).then(|| format!("{word} {}", rest[0]))
    }
}

impl Lesson {
    /// Lists the warnings about one question. `path` names the question.
    pub(super) fn question_warnings(
        &self,
        path: &str,
        question: &Question,
        scenario: &Scenario,
        story: &TimedStory,
    ) -> Result<Vec<Flaw>, ScenarioError> {
        let mut warnings = Vec::new();
        let step_caption =
            story.steps.get(question.step_index()).map(|step| step.definition.caption.as_str());
        let setup = self.text.setup(question).or(step_caption).unwrap_or_default();
        let is_about_other_things = !question.has_picture() && self.text.setup(question).is_none();
        if setup.trim().is_empty() || is_about_other_things {
            let reason =
                format!("the question has no setup; add the text \"{}.setup\"", question.id);
            warnings.push(Flaw::new(path, reason));
        }
        let shown = match question.illustration(Some(&question.explained_choice_id)) {
            Some(Illustration::Quorums { n, r, w, .. }) => Shown {
                node_names: (0..n).map(|node| NodeId(node).to_string()).collect(),
                quorums: vec![[Some(n), r, w]],
                key_counts: None,
            },
            // The names in a clock are not those of the run.
            Some(Illustration::Clocks { .. }) => return Ok(warnings),
            None if question.has_picture() => Shown::of_run(scenario, story, question)?,
            None => {
                warnings.push(Flaw::new(path, "the question has no picture; give it a \"look\""));
                return Ok(warnings);
            }
        };
        let text = format!("{setup} {}", self.text.get(&question.id)).replace('=', " = ");
        let words: Vec<&str> = text
            .split(|character: char| !character.is_alphanumeric() && character != '=')
            .filter(|word| !word.is_empty())
            .collect();
        let mut lacks: Vec<String> = Vec::new();
        for lack in
            (0..words.len()).filter_map(|index| shown.lack(words[index], &words[index + 1..]))
        {
            if !lacks.contains(&lack) {
                warnings.push(Flaw::new(
                    path,
                    format!("the text names {lack}, but the picture does not show that"),
                ));
                lacks.push(lack);
            }
        }
        Ok(warnings)
    }
}

impl Challenge {
    /// Lists the warnings about the challenge. `link` is the run of its solution, and `grading` is that run's grade.
    pub(super) fn warnings(&self, link: &str, grading: &ChallengeGrade) -> Vec<Flaw> {
        let mut warnings = Vec::new();
        if let Ok((mut lab, end)) = Lab::open_link(link) {
            lab.advance_to(end);
            let scheduled =
                lab.scenario().events.iter().find_map(|event| Some(event.command.request()?.key));
            let key = self.look.key.as_deref().or(scheduled).unwrap_or(DEFAULT_KEY);
            for (index, goal) in self.goals.iter().enumerate() {
                let mut leaves = Vec::new();
                goal.condition.collect_leaves(&mut leaves);
                let reasons =
                    leaves.into_iter().filter_map(|leaf| why_outcome_is_fixed(leaf, &lab));
                warnings.extend(
                    reasons.map(|reason| Flaw::new(format!("challenge.goals[{index}]"), reason)),
                );
            }
            if !is_stored(&lab, key) && scheduled != Some(key) && self.diagnosis.is_none() {
                let reason = format!(
                    "it opens on the key \"{key}\", which its run never writes; set \"look\""
                );
                warnings.push(Flaw::new("challenge", reason));
            }
        }
        if let Some(reached) = grading.score_value
            && self.best.is_none_or(|best| best > reached + BEST_PRECISION)
        {
            warnings.push(Flaw::new(
                "challenge.best",
                format!("the solution scores {}; state that or a lower value", rounded(reached, 3)),
            ));
        }
        warnings
    }
}

fn is_stored(lab: &Lab, key: &str) -> bool {
    holdings_of(lab, key).nodes.iter().any(|held| held.is_deleted || !held.values.is_empty())
}

/// Returns the reason why the student cannot affect a condition of a goal. `lab` has run the challenge's solution.
fn why_outcome_is_fixed(condition: &Condition, lab: &Lab) -> Option<String> {
    let unused = |key: &str| {
        (lab.verdict(key).is_none() && !is_stored(lab, key)).then(|| {
            format!("a condition cannot fail, because the run never uses the key \"{key}\"")
        })
    };
    match condition {
        Condition::Happens(Trigger::At(_))
        | Condition::Never(Trigger::At(_))
        | Condition::Clocks { .. }
        | Condition::Quorum(_) => Some(
            "a condition cannot fail or cannot hold, because it does not depend on the run"
                .to_owned(),
        ),
        Condition::Figure(bounds) if bounds.max.is_none() && bounds.min <= Some(0.0) => {
            Some("a condition cannot fail, because its bounds allow every value".to_owned())
        }
        Condition::KeepsInvariant { key, .. } | Condition::Agreed { key } => unused(key),
        Condition::NodeHolds(expected) if expected.values.is_empty() => unused(&expected.key),
        Condition::Never(trigger) => {
            // Each kind of trigger has its filter under its own name.
            let fields = serde_json::to_value(trigger).ok()?;
            unused(fields.as_object()?.values().next()?["key"].as_str()?)
        }
        _ => None,
    }
}

//! How far a student has come in the lessons, as the browser stores it and as a link carries it.
//!
//! A link has an entry for each lesson beside those of the [puzzles](PuzzleProgress). The words after the lesson's name are:
//!
//! | word | meaning |
//! |---|---|
//! | `f`, `c` | the lesson is finished; its challenge is solved |
//! | `p1-2` | the student has stopped at the third step of the second run |
//! | `e4-5` | the student had 4 of the 5 questions of an earlier edition right |
//! | `rnine` | the student has answered the question `nine` correctly |

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::unit_names;
use crate::lesson::{INCIDENTS, LESSONS, Lesson};
use crate::puzzle::{Level, PuzzleProgress};

/// The edition of the built-in lessons. The places and questions in a record mean nothing in another edition.
const EDITION: u32 = 1;

/// The number of questions that each lesson had in edition 0.
const QUESTIONS_IN_EDITION_0: [(&str, usize); 16] = [
    ("carts", 5),
    ("clocks", 3),
    ("crdts", 4),
    ("deletes", 3),
    ("durability", 2),
    ("gossip", 4),
    ("handoff", 4),
    ("keys", 4),
    ("linearizable", 3),
    ("merkle", 3),
    ("partition", 4),
    ("quorums", 5),
    ("repair", 3),
    ("siblings", 4),
    ("slo", 3),
    ("stale", 6),
];

/// A number of correct answers, out of all questions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuizScore {
    /// The number of correct answers.
    pub right: usize,
    /// The number of questions.
    pub all: usize,
}

/// How far a student has come, apart from their solutions of puzzles. The browser stores it as JSON.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct CourseProgress {
    /// The name of the unit that the student has worked on last.
    pub last_unit: String,
    /// The student's moves and hints in each unsolved puzzle, in the form of a [`Solution`](crate::puzzle::Solution).
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub attempts: BTreeMap<String, String>,
    /// The attempt at the last unit, in progress that was stored without `attempts`.
    #[serde(skip_serializing)]
    moves: String,
    lessons: Vec<LessonRecord>,
}

/// How far a student has come in one lesson.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonRecord {
    name: String,
    edition: u32,
    /// The numbers of correct answers and of questions with which the student finished an earlier edition.
    earlier_score: Option<(usize, usize)>,
    /// The indices of the run and of its step at which the student has stopped, unless they have reached the end.
    pub place: Option<(usize, usize)>,
    /// The IDs of the questions that the student has ever answered correctly.
    pub right: Vec<String>,
    /// The IDs of the questions whose first answer was wrong, until the student has finished the lesson and may try them again.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub wrong: Vec<String>,
    /// Whether the student has ever reached the end.
    pub is_finished: bool,
    /// Whether the student has solved the challenge.
    pub is_challenge_solved: bool,
    /// The student's best solution of the challenge or incident. Progress from a link or an earlier release has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub solution: Option<KeptSolution>,
}

/// A run that has solved a challenge.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct KeptSolution {
    /// The fragment of its link.
    pub fragment: String,
    /// Its score, of which less is better.
    pub score: Option<f64>,
}

impl LessonRecord {
    /// Records an answer, unless the question already has a wrong one.
    pub fn add_first_answer(&mut self, question_id: &str, is_right: bool) {
        if self.wrong.iter().any(|id| id == question_id) {
            return;
        }
        if is_right {
            self.add_right_answer(question_id);
        } else {
            self.wrong.push(question_id.to_owned());
        }
    }

    /// Records a correct answer.
    fn add_right_answer(&mut self, question_id: &str) {
        if !self.right.iter().any(|id| id == question_id) {
            self.right.push(question_id.to_owned());
        }
    }

    /// Returns the student's best score, in a lesson that now has this many questions.
    pub fn score(&self, question_count: usize) -> QuizScore {
        let now = QuizScore { right: self.right.len().min(question_count), all: question_count };
        match self.earlier_score {
            Some((right, all))
                if right.saturating_mul(now.all) >= now.right.saturating_mul(all) =>
            {
                QuizScore { right, all }
            }
            _ => now,
        }
    }

    /// Brings a record of edition 0 up to date. Its score stays, and a begun lesson goes back to its start.
    fn upgrade(&mut self) {
        let earlier = QUESTIONS_IN_EDITION_0.iter().find(|(name, _)| *name == self.name);
        if let (0, Some(&(_, all))) = (self.edition, earlier) {
            self.earlier_score = self.is_finished.then_some((self.right.len().min(all), all));
            self.right.clear();
            self.place = self.place.map(|_| (0, 0));
            self.edition = EDITION;
        }
    }

    fn link_entry(&self) -> String {
        let mut words = vec![self.name.clone()];
        words.extend(self.is_finished.then(|| "f".to_owned()));
        words.extend(self.is_challenge_solved.then(|| "c".to_owned()));
        words.extend(self.place.map(|(run, step)| format!("p{run}-{step}")));
        words.extend(self.earlier_score.map(|(right, all)| format!("e{right}-{all}")));
        // A teacher's file with the name of a built-in lesson can have any IDs.
        let fits_url =
            |id: &&String| id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        words.extend(self.right.iter().filter(fits_url).map(|id| format!("r{id}")));
        words.join(".")
    }

    fn add_link_word(&mut self, word: &str) {
        let pair = |text: &str| {
            let (first, second) = text.split_once('-')?;
            first.parse().ok().zip(second.parse().ok())
        };
        match word.split_at_checked(1) {
            Some(("f", _)) => self.is_finished = true,
            Some(("c", _)) => self.is_challenge_solved = true,
            Some(("p", place)) => self.place = self.place.max(pair(place)),
            Some(("e", score)) => self.earlier_score = self.earlier_score.max(pair(score)),
            Some(("r", id)) => self.add_right_answer(id),
            _ => {}
        }
    }

    /// Lists the questions without a correct answer, each as the indices of its run and of its step.
    pub fn missed(&self, lesson: &Lesson) -> Vec<(usize, usize)> {
        let mut missed = Vec::new();
        for (index, run) in lesson.runs.iter().enumerate() {
            let questions =
                run.questions.iter().filter(|question| !self.right.contains(&question.id));
            missed.extend(questions.map(|question| (index, question.step_index())));
        }
        missed
    }
}

impl CourseProgress {
    /// Reads a stored text. A damaged text gives a course that has not begun.
    pub fn decode(text: &str) -> Self {
        let mut progress: Self = serde_json::from_str(text).unwrap_or_default();
        progress.lessons.iter_mut().for_each(LessonRecord::upgrade);
        if !progress.moves.is_empty() {
            progress
                .attempts
                .insert(progress.last_unit.clone(), std::mem::take(&mut progress.moves));
        }
        progress
    }

    /// Returns the text to store, which is empty if the course has not begun.
    pub fn encode(&self) -> String {
        if *self == Self::default() {
            return String::new();
        }
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Writes the results and the solutions as a text that needs no escaping in a URL. [`PuzzleProgress::decode`] reads its puzzles.
    pub fn to_link(&self, solutions: &PuzzleProgress) -> String {
        let built_in = self.lessons.iter().filter(|record| is_built_in(&record.name));
        solutions.encode_with(built_in.map(LessonRecord::link_entry).collect())
    }

    /// Adds the lessons in a result of [`Self::to_link`]. Nothing that is done gets lost.
    pub fn add_link(&mut self, text: &str) {
        let entries = text.split('~').filter_map(|entry| entry.split_once('.'));
        for (name, words) in entries.filter(|(name, _)| is_built_in(name)) {
            let record = self.record_mut(name);
            words.split('.').for_each(|word| record.add_link_word(word));
        }
    }

    /// Returns the record of a lesson, which is empty if the lesson has not begun.
    pub fn lesson(&self, name: &str) -> LessonRecord {
        self.lessons.iter().find(|record| record.name == name).cloned().unwrap_or_default()
    }

    /// Returns the record of a lesson for a change, and makes that lesson the last unit.
    pub fn work_on(&mut self, name: &str) -> &mut LessonRecord {
        name.clone_into(&mut self.last_unit);
        self.record_mut(name)
    }

    fn record_mut(&mut self, name: &str) -> &mut LessonRecord {
        let index = self.lessons.iter().take_while(|record| record.name != name).count();
        if index == self.lessons.len() {
            self.lessons.push(LessonRecord {
                name: name.to_owned(),
                edition: EDITION,
                ..LessonRecord::default()
            });
        }
        &mut self.lessons[index]
    }

    /// Whether the lesson with this name is finished, or the level with this name is solved.
    pub fn is_done(&self, name: &str, solutions: &PuzzleProgress) -> bool {
        Level::find(name)
            .map_or_else(|| self.lesson(name).is_finished, |level| solutions.score(level).is_some())
    }

    /// Returns the name of the unit to continue with: the last unit if it was left in the middle, and otherwise the
    /// next that is not done. Returns `None` if the whole course is done.
    pub fn unit_to_continue(&self, solutions: &PuzzleProgress) -> Option<&'static str> {
        let from_last = unit_names().skip_while(|name| *name != self.last_unit);
        from_last.chain(unit_names()).find(|name| {
            !self.is_done(name, solutions)
                || (*name == self.last_unit && self.lesson(name).place.is_some())
        })
    }
}

fn is_built_in(name: &str) -> bool {
    LESSONS.contains(&name) || INCIDENTS.contains(&name)
}

//! Turning a story into a lecture's own steps.

use ringside_lab::LinkError;
use ringside_language::{text, translated};
use ringside_teaching::lecture::{LectureStep, MAX_WORDS};

use super::step::record;
use crate::guide::StoryState;
use crate::runs::navigation::stories::continue_preparing_story;
use crate::session::Session;

/// Goes through the story that has just been opened, and records each step with its caption. Its rules become a slide.
pub(super) fn record_steps(session: &mut Session) -> Result<Vec<LectureStep>, LinkError> {
    continue_preparing_story(session, &session.deadline(f64::INFINITY));
    let Some(prepared) = session.guide.story().and_then(StoryState::prepared).cloned() else {
        return Ok(vec![record(session)?]);
    };
    let mut steps = Vec::new();
    for (index, timed) in prepared.timed_story.steps.iter().enumerate() {
        session.jump_to_story_step(index);
        for words in in_pieces(translated(&timed.definition.caption)) {
            let mut step = record(session)?;
            step.words = words;
            steps.push(step);
        }
    }
    let rules: String =
        prepared.story.rules.iter().map(|rule| ["\n- ", translated(rule)].concat()).collect();
    steps.push(LectureStep::of_slide(format!("# {}{rules}", text!("To remember"))));
    Ok(steps)
}

/// Splits a caption between its sentences, as far as it is too long for the words of one step.
fn in_pieces(caption: &str) -> Vec<String> {
    let mut pieces: Vec<String> = Vec::new();
    for sentence in caption.split_inclusive(". ") {
        match pieces.last_mut() {
            Some(last) if last.chars().count() + sentence.chars().count() <= MAX_WORDS => {
                last.push_str(sentence);
            }
            _ => pieces.push(sentence.to_owned()),
        }
    }
    pieces
}

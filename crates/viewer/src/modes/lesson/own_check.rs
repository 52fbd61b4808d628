//! The check of a teacher's own lesson, which a worker runs while the lesson is already open.

use ringside_language::{count, text};

use crate::effect::Effect;
use crate::state::notice::Notice;
use crate::worker::{WorkerKind, decode, encode};

/// The number of flaws that a notice has room for.
const LISTED_FLAWS: usize = 2;

/// Returns the effect that begins the check of a file.
pub(crate) fn check_lesson(file_name: &str, text: &str) -> Effect {
    Effect::SendToWorker(WorkerKind::LessonChecker, encode(&(file_name, text)))
}

/// Words the worker's answer.
pub(super) fn describe_check(answer: &[u8]) -> Notice {
    let (name, mut flaws): (String, Vec<String>) = decode(answer);
    let number = flaws.len() as u64;
    if number == 0 {
        return Notice::info(text!("{name} was checked: its runs agree with its answers."));
    }
    if flaws.len() > LISTED_FLAWS {
        flaws.truncate(LISTED_FLAWS);
        flaws.push("…".to_owned());
    }
    Notice::refused(count!(
        number,
        "{name} is open, but has # flaw. {flaws}",
        "{name} is open, but has # flaws. {flaws}",
        flaws = flaws.join("; ")
    ))
}

//! The worker that runs a teacher's lesson, as `ringside lesson check` does.

use ringside_teaching::lesson::Lesson;

use crate::worker::{Worker, decode, encode};

/// The worker. A request is the name and the text of a file, and its answer is that name with the lesson's flaws.
#[derive(Debug, Default)]
pub struct LessonChecker {
    files: Vec<(String, String)>,
}

impl Worker for LessonChecker {
    fn receive(&mut self, request: &[u8]) {
        let (name, text): (String, String) = decode(request);
        self.files.retain(|(earlier, _)| *earlier != name);
        self.files.push((name, text));
    }

    fn is_busy(&self) -> bool {
        !self.files.is_empty()
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        let (name, text) = self.files.remove(0);
        let report = Lesson::parse(&text).and_then(|lesson| lesson.examine());
        let flaws = report.map_or_else(|error| vec![error], |report| report.flaws);
        Some(encode(&(name, flaws.iter().map(ToString::to_string).collect::<Vec<_>>())))
    }
}

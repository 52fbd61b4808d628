//! The making of a handout. The app shows each step in turn, `web` delivers its picture, and at last the app returns to
//! where the user was.

use ringside_lab::format::capitalised;
use ringside_lab::views::ring::Caption;
use ringside_teaching::lecture::{HandoutEntry, HandoutPart, handout};

use super::frame::LectureDialog;
use super::open::{OpenLecture, Shown, set_mode};
use super::ready::kind_of_part;
use crate::model::{Snapshot, ViewFrame};
use crate::runs::navigation::restore_state;
use crate::runs::url::save_url;
use crate::session::{SavedState, Session};
use crate::state::layout::Layout;
use crate::state::lecture::{LectureMode, Stop};

pub(super) struct Handout {
    /// The link to the whole lecture, unless it is too long.
    url: Option<String>,
    parts: Vec<HandoutPart>,
    stop: Stop,
    /// What the last snapshot says about that stop.
    entry: HandoutEntry,
    left: SavedState,
    left_layout: Layout,
}

impl Handout {
    pub(super) fn new(session: &mut Session, open: &mut OpenLecture, url: Option<String>) -> Self {
        open.leave_run(session);
        let left = session.leave_state();
        save_url(session);
        let left_layout = session.layout;
        open.end_play(session);
        set_mode(session, LectureMode::Handout);
        let parts = open
            .lecture
            .parts
            .iter()
            .map(|part| HandoutPart { title: part.title.clone(), entries: Vec::new() });
        Self {
            url,
            parts: parts.collect(),
            stop: Stop::default(),
            entry: HandoutEntry::default(),
            left,
            left_layout,
        }
    }

    /// Shows the next stop, if it has a picture.
    pub(super) fn show_stop(&mut self, session: &mut Session, open: &mut OpenLecture) {
        session.undo.skip_entry();
        open.select(session, self.stop);
        if self.has_picture(open) {
            open.go_to(session, self.stop);
        }
    }

    fn has_picture(&self, open: &OpenLecture) -> bool {
        match &open.shown {
            Shown::Step(_) => open.step_at(self.stop).is_some_and(|step| !step.is_words_only),
            Shown::Ready(ready) => ready.is_example(),
            Shown::Nothing | Shown::Broken(_) => false,
        }
    }

    /// Notes the texts of the shown stop, and returns the progress.
    pub(super) fn observe(
        &mut self,
        session: &Session,
        open: &OpenLecture,
        snapshot: &Snapshot,
    ) -> LectureDialog {
        let has_picture = self.has_picture(open);
        self.entry = self.entry_for(session, open, snapshot);
        let is_measuring = match &snapshot.view_frame {
            ViewFrame::Compare(frame) => frame.percent.is_some(),
            _ => {
                session.shows_measured_table()
                    || (session.shows_measurements() && snapshot.predictions.is_awaited())
            }
        };
        let is_loading = session.parts.is_any_requested() || session.guide.awaited_step().is_some();
        LectureDialog::Handout {
            done: self.parts.iter().map(|part| part.entries.len()).sum(),
            count: open.lecture.step_count(),
            has_picture,
            is_ready: !has_picture
                || (session.playback.is_paused() && !is_measuring && !is_loading),
        }
    }

    fn entry_for(
        &self,
        session: &Session,
        open: &OpenLecture,
        snapshot: &Snapshot,
    ) -> HandoutEntry {
        let Some(part) = open.lecture.parts.get(self.stop.part) else {
            return HandoutEntry::default();
        };
        let step = open.step_at(self.stop);
        let words = step.map_or(snapshot.own_words.as_deref(), |step| step.own_words());
        let url =
            Some(format!("{}#{}", session.environment.app_url, part.address_at(self.stop.step)));
        let mut entry = HandoutEntry::default();
        match &open.shown {
            _ if self.has_picture(open) => {
                let caption = snapshot.shown_caption();
                let Caption { headline, detail } = match words {
                    Some(words) => {
                        Caption::new(words, format!("{} {}", caption.headline, caption.detail))
                    }
                    None => caption,
                };
                entry = HandoutEntry { headline, detail, url, ..entry };
            }
            Shown::Ready(_) => {
                entry = HandoutEntry {
                    detail: format!("{}:", capitalised(kind_of_part(part))),
                    url,
                    ..entry
                }
            }
            shown => {
                step.and(words).unwrap_or_default().clone_into(&mut entry.headline);
                if let Shown::Broken(reason) = shown {
                    entry.detail.clone_from(reason);
                }
            }
        }
        if let Some(example) =
            snapshot.example.as_ref().filter(|_| part.is_ready() && self.has_picture(open))
        {
            let answer_of = |number| {
                example
                    .answers
                    .iter()
                    .find(|answer| answer.line == number)
                    .map(|answer| answer.text.clone())
            };
            let lines = example.text.lines().zip(1..).filter(|(line, _)| !line.trim().is_empty());
            entry.lines = lines
                .map(|(line, number)| (line.to_owned(), answer_of(number).unwrap_or_default()))
                .collect();
        }
        entry
    }

    /// Completes the shown stop, and goes on. Returns the page after the last stop.
    pub(super) fn add_picture(
        &mut self,
        session: &mut Session,
        open: &mut OpenLecture,
        picture: Option<String>,
    ) -> Option<String> {
        let entry = HandoutEntry { picture, ..std::mem::take(&mut self.entry) };
        self.parts.get_mut(self.stop.part)?.entries.push(entry);
        self.stop = open.neighbour(self.stop, true)?;
        if self.stop.part < self.parts.len() {
            self.show_stop(session, open);
            return None;
        }
        Some(handout(
            &open.lecture.title,
            self.url.as_deref(),
            session.environment.language.tag(),
            &self.parts,
        ))
    }

    /// Returns to where the user was.
    pub(super) fn end(self, session: &mut Session) {
        session.undo.skip_entry();
        session.lecture.clone_from(&self.left.view.lecture);
        restore_state(session, &self.left);
        session.layout = self.left_layout;
    }
}

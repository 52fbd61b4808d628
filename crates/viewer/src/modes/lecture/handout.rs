//! The making of a handout. The app shows each step in turn, `web` delivers its picture, and at last the app returns to
//! where the user was.

use ringside_lab::format::capitalised;
use ringside_lab::story::Detail;
use ringside_lab::views::ring::Caption;
use ringside_language::{text, translated};
use ringside_teaching::lecture::{HandoutEntry, HandoutPart, LecturePart, LectureStep, handout};
use ringside_teaching::lesson::built_in;

use super::frame::LectureDialog;
use super::open::{OpenLecture, Shown, set_mode};
use super::ready::kind_of_part;
use super::url_of;
use crate::guide::ShownCaption;
use crate::model::{Snapshot, ViewFrame};
use crate::runs::navigation::restore_state;
use crate::runs::url::save_url;
use crate::session::{SavedState, Session};
use crate::state::layout::Layout;
use crate::state::lecture::{LectureMode, Stop};
use crate::state::place::Step;

pub(super) struct Handout {
    /// The address to which the links lead. Without one, there are no links.
    app_url: Option<String>,
    /// The parts so far. The last one is being shown.
    parts: Vec<HandoutPart>,
    stop: Stop,
    /// The number of steps that were shown.
    turn: usize,
    /// What the last snapshot says about the shown step, or `None` if the handout leaves that step out.
    entry: Option<HandoutEntry>,
    left: SavedState,
    left_layout: Layout,
}

impl Handout {
    pub(super) fn begin(
        session: &mut Session,
        open: &mut OpenLecture,
        app_url: Option<String>,
    ) -> Self {
        open.leave_run(session);
        let left = session.leave_state();
        save_url(session);
        let mut handout = Self {
            app_url,
            parts: Vec::new(),
            stop: open.first_stop_from(0),
            turn: 0,
            entry: None,
            left,
            left_layout: session.layout,
        };
        open.end_play(session);
        set_mode(session, LectureMode::Handout);
        handout.show_stop(session, open);
        handout
    }

    fn link_to(&self, address: &str) -> Option<String> {
        Some(format!("{}#{address}", self.app_url.as_ref()?))
    }

    /// Shows the next stop, if it has a picture.
    fn show_stop(&mut self, session: &mut Session, open: &mut OpenLecture) {
        if let Some(part) = open.lecture.parts.get(self.stop.part).filter(|_| self.stop.step == 0) {
            let url = self.link_to(&part.address).filter(|_| part.is_ready());
            self.parts.push(HandoutPart { title: part.title.clone(), url, entries: Vec::new() });
        }
        open.select(session, self.stop);
        if self.has_pictures(open) {
            open.go_to(session, self.stop);
        }
    }

    fn has_pictures(&self, open: &OpenLecture) -> bool {
        match &open.shown {
            Shown::Step(_) => open.step_at(self.stop).is_some_and(|step| !step.is_slide()),
            Shown::Ready(ready) => !matches!(ready.first_step(), None | Some(Step::Lesson(_))),
            Shown::Nothing | Shown::Broken(_) => false,
        }
    }

    /// Notes the texts of the shown step, and returns the progress.
    pub(super) fn observe(
        &mut self,
        session: &Session,
        open: &OpenLecture,
        snapshot: &Snapshot,
    ) -> LectureDialog {
        self.entry = self.entry_for(session, open, snapshot);
        let is_measuring = match &snapshot.view_frame {
            ViewFrame::Compare(frame) => frame.percent.is_some(),
            _ => {
                session.shows_measured_table()
                    || (session.shows_measurements() && snapshot.predictions.is_awaited())
            }
        };
        let is_loading = session.chunks.is_any_requested()
            || session.guide.awaited_step().is_some()
            || session.guide.is_preparing()
            || matches!(&open.shown, Shown::Ready(ready) if ready.is_awaited);
        let has_pictures = self.has_pictures(open);
        LectureDialog::Handout {
            part: self.stop.part,
            part_count: open.lecture.parts.len(),
            turn: self.turn,
            has_picture: has_pictures
                && self.entry.as_ref().is_some_and(|entry| {
                    entry.slide.is_none() || open.step_at(self.stop).is_some()
                }),
            is_ready: !has_pictures
                || (session.playback.is_paused() && !is_measuring && !is_loading),
        }
    }

    fn entry_for(
        &self,
        session: &Session,
        open: &OpenLecture,
        snapshot: &Snapshot,
    ) -> Option<HandoutEntry> {
        let part = open.lecture.parts.get(self.stop.part)?;
        let step = open.step_at(self.stop);
        let words = step.map_or(snapshot.own_words.as_deref(), |step| step.own_words());
        let mut entry = HandoutEntry {
            slide: step.and_then(|step| step.slide.clone()),
            ..HandoutEntry::default()
        };
        match &open.shown {
            _ if step.is_some_and(LectureStep::is_slide) => {}
            Shown::Broken(reason) => {
                words.unwrap_or_default().clone_into(&mut entry.headline);
                entry.detail.clone_from(reason);
            }
            Shown::Ready(ready) if !self.has_pictures(open) => {
                entry = summary_of(part, ready.first_step());
            }
            // The next step has the same words, with the answer.
            _ if snapshot.example.as_ref().is_some_and(|example| example.is_answer_hidden) => {
                return None;
            }
            _ => {
                if !session.guide.shows_figure() && !session.selection.hides(Detail::StateLine) {
                    entry.settings =
                        [snapshot.quorum_sizes(), snapshot.changed_settings()].concat();
                }
                entry.url = step.and_then(|step| self.link_to(&step.address));
                match snapshot.caption_under(session, words, &part.title).0 {
                    ShownCaption::Picture(Caption { headline, detail }) => {
                        entry = HandoutEntry { headline, detail, ..entry };
                    }
                    ShownCaption::Rules { rules, .. } => {
                        let slide = Some(format!("# {}\n{rules}", text!("To remember")));
                        entry = HandoutEntry { slide, ..HandoutEntry::default() };
                    }
                    other => entry.headline = other.to_string(),
                }
            }
        }
        Some(entry)
    }

    /// Plays a step of the tour to its end at once.
    pub(super) fn work(session: &mut Session) {
        let step = session.guide.place().map(|place| place.step);
        if session.is_playing() && matches!(step, Some(Step::Tour(_) | Step::Opening(_))) {
            session.skip_ahead();
            session.set_playing(false);
        }
    }

    /// Completes the shown step, and goes on. Returns the page after the last step.
    pub(super) fn add_pictures(
        &mut self,
        session: &mut Session,
        open: &mut OpenLecture,
        pictures: Vec<String>,
    ) -> Option<String> {
        self.turn += 1;
        let entry = self.entry.take().map(|entry| HandoutEntry { pictures, ..entry });
        if let Some(part) = self.parts.last_mut() {
            part.entries.extend(entry);
        }
        if let Shown::Ready(ready) = &open.shown
            && self.has_pictures(open)
            && session.step_action(true).is_within()
        {
            session.end_motion();
            ready.press_remote_key(session, true);
            return None;
        }
        self.stop = open.neighbour(self.stop, true).unwrap_or(self.stop);
        if self.stop.part < open.lecture.parts.len() {
            self.show_stop(session, open);
            return None;
        }
        let url = self.app_url.as_ref().and_then(|app_url| url_of(app_url, open));
        let language = session.environment.language.tag();
        Some(handout(open.lecture.shown_title(), url.as_deref(), language, &self.parts))
    }

    /// Returns to where the user was.
    pub(super) fn end(self, session: &mut Session) {
        session.lecture.clone_from(&self.left.view.lecture);
        restore_state(session, &self.left);
        session.layout = self.left_layout;
    }
}

/// Describes a ready part that has no pictures. A lesson has its rules, and the others must not be given away.
fn summary_of(part: &LecturePart, first_step: Option<Step>) -> HandoutEntry {
    let kind = format!("{}.", capitalised(kind_of_part(part)));
    let lesson = match first_step {
        Some(Step::Lesson(step)) => built_in(&step.position.name).and_then(Result::ok),
        _ => None,
    };
    let lesson = lesson.filter(|lesson| lesson.incident().is_none());
    let sentences = lesson.iter().flat_map(|lesson| lesson.text.list("rule")).map(translated);
    HandoutEntry {
        headline: kind,
        detail: sentences.collect::<Vec<_>>().join(" "),
        ..HandoutEntry::default()
    }
}

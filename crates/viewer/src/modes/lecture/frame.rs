//! What a lecture adds to the screen.

use std::rc::Rc;

use ringside_lab::views::ring::Caption;
use ringside_teaching::lecture::{Lecture, LecturePart, LectureStep};

use super::check::Checks;
use super::open::{OpenLecture, Screen, Shown};
use crate::model::Snapshot;
use crate::session::Session;
use crate::state::lecture::{LectureMode, LecturePlace, Stop};
use crate::state::offer::Offer;
use crate::state::step_row::{NextStep, StepRow};

/// The open lecture.
#[derive(Debug, PartialEq)]
pub struct LectureFrame {
    pub lecture: Rc<Lecture>,
    /// The selected or presented step.
    pub stop: Stop,
    /// Whether it is one of the user's own, which they can edit.
    pub is_own: bool,
    /// Whether the outline is open.
    pub is_editing: bool,
    /// The number of steps that were added. Each takes the cursor to its words.
    pub added_count: u32,
    /// Whether the run is not that of the step.
    pub is_away: bool,
    pub keeping: Keeping,
    /// The steps that do not open, or whose run differs from what was recorded.
    pub steps_to_check: Vec<Stop>,
    /// What takes the place of the picture, if anything does.
    pub slide: Option<Slide>,
    /// Next and Previous, while the lecture is presented.
    pub row: Option<StepRow>,
    /// The offer that returns to the presented lecture, while the user is away.
    pub way_back: Option<Offer>,
}

/// What the browser's storage has of one of the user's own lectures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keeping {
    /// The lecture as it is shown.
    Kept,
    /// The browser has refused the last change.
    Refused,
    /// Another tab has changed it.
    Changed,
    /// Another tab has deleted it.
    Deleted,
}

impl Keeping {
    /// Whether this tab has stopped editing, because it would overwrite what another tab has done.
    pub const fn is_outdated(self) -> bool {
        matches!(self, Self::Changed | Self::Deleted)
    }
}

#[derive(Debug, PartialEq, Eq)]
pub enum Slide {
    /// The step's own slide.
    Own,
    /// The reason why the step does not open.
    Broken(String),
    /// The sentence after the last step.
    End,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LectureDialog {
    /// "My lectures".
    List(Rc<[ListedLecture]>),
    /// The offer to save a file before the outline closes.
    SaveFile,
    /// The parts of the presented lecture.
    Parts,
    ReadyParts(Rc<Vec<ReadyGroup>>),
    /// The advice for a link that is too long for some places, with its length. Without one, no link can hold the lecture.
    LongLink(Option<usize>),
    /// The question for the app's public address, before the link is copied.
    PublicAddress,
    /// What precedes the making of the handout.
    HandoutOptions {
        /// The number of steps to check, as far as that is known yet.
        changed_count: usize,
        /// The stored public address, which may be empty, if the app's own address works only on this computer.
        public_url: Option<String>,
    },
    /// The making of the handout. Once a step is ready, it waits for [`LectureMessage::HandoutPictures`](super::LectureMessage).
    Handout {
        /// The index of the shown part.
        part: usize,
        part_count: usize,
        /// The number of steps that were shown, which tells one step from the next.
        turn: usize,
        has_picture: bool,
        is_ready: bool,
    },
    /// The finished handout, to be saved.
    HandoutDone(Rc<str>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedLecture {
    pub source: String,
    pub title: String,
    /// One of the user's own lectures, unless it cannot be read.
    pub lecture: Option<Rc<Lecture>>,
    /// When it was added to the user's own, in milliseconds since 1970.
    pub added_ms: Option<u64>,
    /// The number of steps to check, as far as that is known yet.
    pub changed_count: usize,
    /// Where its row stands until the dialog is closed.
    pub section: ListSection,
    /// Where it belongs now, or `None` if it was removed for good.
    pub belongs_in: Option<ListSection>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListSection {
    Own,
    Plans,
    Deleted,
}

/// Ready parts of one kind.
#[derive(Debug, PartialEq, Eq)]
pub struct ReadyGroup {
    pub title: &'static str,
    pub parts: Vec<LecturePart>,
}

impl LectureFrame {
    /// Returns the Markdown that stands beside the picture, if the shown step has such a slide.
    pub fn slide_beside(&self) -> Option<&str> {
        self.shown_step().filter(|step| step.is_beside)?.slide.as_deref()
    }

    /// Returns the recorded step that is shown, if one is.
    pub fn shown_step(&self) -> Option<&LectureStep> {
        self.lecture.parts.get(self.stop.part)?.steps.get(self.stop.step).filter(|_| !self.is_away)
    }
}

/// Adds the lecture to a snapshot, which the other features have filled.
pub(super) fn show(
    open: &OpenLecture,
    checks: &Checks,
    session: &Session,
    place: &LecturePlace,
    snapshot: &mut Snapshot,
) {
    let is_editing = place.mode == LectureMode::Editing;
    let is_new_slide = is_editing
        && open.under_new_slide.as_ref().is_some_and(|screen| *screen == Screen::of(session));
    let is_away = open.is_away(session) && !is_new_slide;
    let step = open.step_at(place.stop).filter(|_| !is_away);
    let slide = match &open.shown {
        _ if is_away => None,
        // Another picture or key uncovers the run.
        _ if step.is_some_and(LectureStep::is_slide) => (is_new_slide
            || (open.play.is_none() && !open.has_turned_away(session)))
        .then_some(Slide::Own),
        Shown::Broken(reason) => Some(Slide::Broken(reason.clone())),
        Shown::Nothing if !is_editing => Some(Slide::End),
        _ => None,
    };
    if slide.is_some() {
        snapshot.line_caption = Some(Caption::new("", ""));
        snapshot.offers.clear();
    } else if let Some(step) = step {
        snapshot.own_words = step.own_words().map(str::to_owned);
    }
    let row = (!is_editing && !is_away).then(|| row(open, place.stop, snapshot.step_row.take()));
    if !is_editing {
        snapshot.lecture_steps = Some(open.steps(session));
        // A puzzle and an incident have the row in a bar.
        snapshot.step_row = row
            .clone()
            .filter(|_| !session.guide.is_in_puzzle() && !session.guide.is_in_incident());
    }
    if let (Some(row), Some(part)) =
        (&mut snapshot.step_row, open.lecture.parts.get(place.stop.part))
        && !is_away
    {
        row.title.clone_from(&part.title);
    }
    snapshot.lecture = Some(Rc::new(LectureFrame {
        lecture: open.lecture.clone(),
        stop: place.stop,
        is_own: open.is_own(),
        is_editing,
        is_away,
        keeping: open.keeping(session),
        steps_to_check: if is_editing { steps_to_check(&open.lecture, checks) } else { Vec::new() },
        added_count: open.added_count,
        slide,
        row,
        way_back: (!is_editing && is_away)
            .then_some(Offer::BackToLecture { is_own: open.is_own() }),
    }));
}

/// Returns the lecture's row. It keeps the count of a typed example's own row.
fn row(open: &OpenLecture, stop: Stop, example_row: Option<StepRow>) -> StepRow {
    let part = open.lecture.parts.get(stop.part);
    let mut row = example_row.unwrap_or(StepRow {
        title: String::new(),
        number: stop.step + 1,
        count: part.map_or(0, |part| part.steps.len()),
        next: NextStep::Step,
        widest: NextStep::End,
    });
    row.title.clone_from(part.map_or(&open.lecture.title, |part| &part.title));
    if row.next != NextStep::Answer {
        row.next = if part.is_some() { NextStep::Step } else { NextStep::End };
    }
    row
}

fn steps_to_check(lecture: &Lecture, checks: &Checks) -> Vec<Stop> {
    let mut stops = Vec::new();
    for (part, LecturePart { steps, .. }) in lecture.parts.iter().enumerate() {
        let failed = (0..steps.len()).filter(|step| checks.has_changed(&steps[*step]));
        stops.extend(failed.map(|step| Stop { part, step }));
    }
    stops
}

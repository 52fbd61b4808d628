//! The view model: everything that the app draws, as plain data.
//!
//! The user makes each request as Ann, Ben or Cy. A *chunk* is a piece of the app's code that is
//! downloaded on demand. A *seek* moves the run to another point of its timeline.

use std::rc::Rc;

use ringside_lab::scenario::Shape;
use ringside_lab::story::Detail;
use ringside_lab::story::opening::{OWN_TITLE, OpeningStage, is_opening_scenario};
use ringside_lab::timeline::Mark;
use ringside_lab::views::ring::OverlapRule;
use ringside_lab::{Instant, Scenario};
use ringside_language::{text, translated};

use crate::chunk::{Chunk, Chunks, Loading};
use crate::guide::{Guide, ShownCaption};
use crate::message::Direction;
use crate::message::{Message, Steps};
use crate::model::{Snapshot, ViewFrame};
use crate::session::Session;
use crate::state::disclosures::Disclosure;
use crate::state::embedding::Embedding;
use crate::state::history::Origin;
use crate::state::language::Language;
use crate::state::layout::{Layout, ReviewPage, SidePanel, TabStyle};
use crate::state::notice::Notice;
use crate::state::offer::GuideKind;
use crate::state::request_form::RequestForm;
use crate::state::selection::Selection;
use crate::state::speed::SpeedChoice;
use crate::state::stage::Stage;
use crate::state::storage::StorageKey;
use crate::state::theme::Theme;
use crate::state::view::ViewKind;

/// Everything that the app shows. It is derived from the viewer's state, and the viewer's state never depends on it.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct ViewModel {
    /// The run at the current moment. During a seek, it shows the last moment before the seek.
    pub snapshot: Rc<Snapshot>,
    /// The caption above the picture.
    pub caption: ShownCaption,
    /// The app's own sentence, if only a screen reader gets it.
    pub spoken_sentence: Option<String>,
    /// The title in the bar. During a lesson it is the lesson's, because the title of a run can give an answer away.
    pub title: String,
    /// The student whose homework is shown.
    pub student: Option<String>,
    /// The name with which the user signs what they hand in. It may be empty.
    pub own_name: String,
    /// The run's scenario.
    pub scenario: Rc<Scenario>,
    /// Where the run came from.
    pub origin: Origin,
    /// Whether time is running.
    pub playing: bool,
    /// The chosen speed.
    pub speed: SpeedChoice,
    /// The moment that a seek is passing through, while a seek is under way.
    pub seeking: Option<Instant>,
    /// The mark that the user has just jumped to, if any.
    pub reached_mark: Option<Mark>,
    /// The number of single steps that the user has taken.
    pub step_count: u32,
    /// The selected key, operation and nodes.
    pub selection: Selection,
    /// The form for the next request.
    pub form: RequestForm,
    /// The open view, panel and dialog, and the display preferences.
    pub layout: Layout,
    /// The effects of Stage and of the second window.
    pub stage: Stage,
    /// The number by which the second window knows this tab.
    pub tab_id: String,
    /// How the app is embedded in another page, or `None` if it is not embedded.
    pub embedding: Option<Embedding>,
    /// The language of the texts.
    pub language: Language,
    pub can_undo: bool,
    pub can_redo: bool,
    /// Whether the browser has refused to store a change of any lecture.
    pub has_unstored_lecture: bool,
    /// The open mode, such as a story or a lesson.
    pub guide: Guide,
    /// What Next and Previous do.
    pub steps: Steps,
    /// The mode that the buttons of a presenter's remote control step through, if any.
    pub leading_mode: Option<GuideKind>,
    /// Whether the run has outgrown its address, so that a reload would lose its end.
    pub is_run_too_long: bool,
    /// Whether the browser has refused to store the student's progress.
    pub is_progress_unstored: bool,
    /// Whether a reload would succeed, after some code did not arrive.
    pub can_reload: bool,
    /// The notice, if there is one.
    pub notice: Option<Notice>,
    /// The download state of each chunk.
    pub(crate) chunks: Chunks,
}

/// The controls that a phone folds away.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FoldedControls {
    /// The switches of the mechanisms.
    Switches,
    /// On the first screen, everything but Write, Read, N, R, W and the two faults.
    AllButBasics,
}

impl ViewModel {
    /// Returns the one page of a review that Stage or the second window shows. Elsewhere, the review is whole.
    pub fn review_page(&self) -> Option<ReviewPage> {
        self.stage.is_projected.then_some(self.layout.review_page)
    }

    /// Returns the panel beside the picture. The bar of Stage leaves out the script of an example.
    pub fn shown_panel(&self) -> Option<SidePanel> {
        self.layout.panel.filter(|panel| *panel != SidePanel::Script || !self.stage.has_bar())
    }

    pub(crate) fn new(session: &Session, snapshot: Rc<Snapshot>) -> Self {
        let title = title_of(session, &snapshot);
        let mut layout = session.layout;
        if session.is_making_handout() {
            layout.theme = Theme::Light;
        }
        layout.panel.take_if(|_| session.is_overlap_on_ring());
        let mut selection = session.selection.clone();
        selection.hidden.extend(snapshot.introduced.map_or(&[][..], OpeningStage::hidden_details));
        selection.hidden.extend(&selection.emphasis.hidden);
        let (caption, spoken_sentence) =
            snapshot.caption_under(session, snapshot.own_words.as_deref(), &title);
        Self {
            caption,
            spoken_sentence,
            title,
            student: session.run.student.clone(),
            own_name: session
                .environment
                .storage
                .get(StorageKey::Student)
                .unwrap_or_default()
                .to_owned(),
            stage: match &snapshot.lecture {
                Some(lecture) => session.stage_while(!lecture.is_away),
                None => session.stage(),
            },
            steps: snapshot.lecture_steps.clone().unwrap_or_else(|| session.steps()),
            tab_id: session.environment.tab_id.clone(),
            snapshot,
            scenario: session.run.scenario.clone(),
            origin: session.run.origin,
            playing: session.is_playing(),
            speed: session.speed,
            seeking: session.is_seeking().then(|| session.lab().now()),
            reached_mark: session.reached_mark,
            step_count: session.step_count,
            selection,
            form: session.request_form(),
            layout,
            embedding: session.embedding(),
            language: session.environment.language,
            can_undo: session.next_entry(Direction::Undo).is_some(),
            can_redo: session.next_entry(Direction::Redo).is_some(),
            has_unstored_lecture: !session.unstored_lectures.is_empty(),
            guide: session.guide.clone(),
            leading_mode: session.leading_mode(),
            is_run_too_long: session.url_state.has_warned_of_length,
            is_progress_unstored: session.is_progress_unstored,
            can_reload: session.can_reload,
            notice: session.notice().cloned(),
            chunks: session.chunks.clone(),
        }
    }

    /// Whether a question of a lesson or of a typed example is open, whose answer the picture must not give away.
    pub(crate) fn hides_answers(&self) -> bool {
        let example = self.snapshot.example.as_ref();
        self.guide.hides_answers() || example.is_some_and(|example| example.is_answer_hidden)
    }

    /// Returns the rule for the quorums that the picture "One key" shows.
    pub fn overlap_rule(&self) -> Option<OverlapRule> {
        let ring = &self.snapshot.ring;
        ring.quorums
            .rule
            .filter(|_| ring.shows_quorums && self.layout.shows_one_key() && !self.hides_answers())
    }

    /// Lists the details of the open picture that a step can hide. Of the plots, these are the ones that the chart has or hides.
    pub fn details(&self) -> impl Iterator<Item = Detail> {
        let is_missing_plot = |detail: Detail| match &self.snapshot.view_frame {
            ViewFrame::Strips(chart)
                if detail != Detail::StateLine && !self.selection.hides(detail) =>
            {
                chart.strips.iter().all(|strip| strip.name != detail.name())
            }
            _ => false,
        };
        let all = Detail::ALL.iter().copied();
        all.filter(move |detail| {
            detail.is_part_of(self.layout.picture()) && !is_missing_plot(*detail)
        })
    }

    /// Whether the main button reads Pause: the run plays, or an explanation does.
    pub fn can_pause(&self) -> bool {
        let motions = &self.snapshot.motions;
        self.playing || (motions.has_explanation() && !motions.is_held())
    }

    /// Returns the words that lead to the offers, if the guide has any.
    pub fn prompt(&self) -> Option<String> {
        let Snapshot { offers, has_filled_offer, playing_step, .. } = &*self.snapshot;
        self.guide
            .prompt(offers.first().copied().filter(|_| *has_filled_offer || playing_step.is_some()))
    }

    /// Whether traffic changes the caption too often for a screen reader. The [`Announcer`](crate::Announcer) then speaks.
    pub fn is_caption_busy(&self) -> bool {
        self.playing
            && self.snapshot.frame.workload.on
            && matches!(self.caption, ShownCaption::Picture(_))
    }

    /// Whether the tabs are tiles, if the window has room.
    pub fn has_tiles(&self) -> bool {
        self.layout.tabs == TabStyle::Tiles
            && !self.snapshot.tiles.is_empty()
            && !self.has_outline()
            && self.stage.has_side_controls()
    }

    /// Whether leaving the app would lose a graded class, or a lecture that the browser has not stored.
    pub fn has_unsaved_work(&self) -> bool {
        self.snapshot.has_unsaved_class || self.has_unstored_lecture
    }

    /// Whether the app has Undo and Redo. A lesson has its own buttons, but the lecture around it can still be changed.
    pub fn offers_undo(&self) -> bool {
        !self.is_lesson_shown() || self.has_outline()
    }

    /// Whether the outline of a lecture is open, which takes the place of the tiles.
    pub fn has_outline(&self) -> bool {
        self.snapshot.lecture.as_ref().is_some_and(|lecture| lecture.is_editing)
    }

    /// Whether a lecture is presented, even if the user is away from it.
    pub fn is_presenting_lecture(&self) -> bool {
        self.snapshot.lecture.is_some() && !self.has_outline()
    }

    /// Returns the line of the Staleness tile, which stands in the footer where there are no tiles. That view has its own
    /// counts, and so has "All keys", which on Stage is enough.
    pub fn stale_count(&self) -> Option<&str> {
        let place = ViewKind::ALL.iter().position(|view| *view == ViewKind::Staleness)?;
        let is_in_picture = self.layout.view() == ViewKind::Staleness
            || (self.stage.is_on() && self.layout.shows_all_keys());
        Some(&self.snapshot.tiles.get(place).filter(|_| !is_in_picture)?.line)
    }

    /// Returns the controls that a phone leaves out until the user asks for them.
    pub fn folded_controls(&self) -> Option<FoldedControls> {
        if self.guide.lesson().is_some() || self.layout.disclosures.is_open(Disclosure::Controls) {
            None
        } else if is_opening_scenario(&self.scenario)
            && self.layout.view() == ViewKind::Ring
            && self.snapshot.lecture.is_none()
        {
            Some(FoldedControls::AllButBasics)
        } else {
            Some(FoldedControls::Switches)
        }
    }

    /// Whether traffic is on, or `None` if the user cannot switch it.
    pub fn traffic(&self) -> Option<bool> {
        let is_free = self.embedding.is_none() && !self.is_lesson_shown() && !self.shows_editor();
        (is_free && self.guide.allows(&Message::SwitchTraffic(true)))
            .then_some(self.snapshot.frame.workload.on)
    }

    /// Whether the user is free to change the cluster. A lesson and a typed example are tied to theirs.
    pub fn offers_settings(&self) -> bool {
        self.guide.lesson().is_none() && self.snapshot.example.is_none()
    }

    /// Whether the editor takes the place of the controls. A presented script has the ordinary screen instead.
    pub fn shows_editor(&self) -> bool {
        self.snapshot.example.as_ref().is_some_and(|example| !example.is_presenting_script())
    }

    /// Whether a lesson fills the side column.
    pub fn is_lesson_shown(&self) -> bool {
        self.guide.is_lesson_shown()
    }

    /// Whether the picture of the run is shown. An arithmetic question has its own picture instead.
    pub fn has_picture(&self) -> bool {
        self.snapshot.lesson.as_ref().is_none_or(|lesson| lesson.illustration.is_none())
    }

    /// Whether the buttons of a presenter's remote control work even inside a text field or in a document that scrolls.
    pub fn captures_presenter_keys(&self) -> bool {
        self.leading_mode.is_some() || self.is_presenting_lecture() || self.stage.is_on()
    }

    /// Whether `chunk` and all chunks that it depends on are installed.
    pub fn is_ready(&self, chunk: Chunk) -> bool {
        chunk.dependencies().iter().chain([&chunk]).all(|chunk| self.chunks.is_installed(*chunk))
    }

    /// Whether the download of `chunk`, or of a chunk that it depends on, has failed.
    pub fn has_download_failed(&self, chunk: Chunk) -> bool {
        chunk
            .dependencies()
            .iter()
            .chain([&chunk])
            .any(|chunk| self.chunks.state(*chunk) == Some(Loading::Failed))
    }
}

/// Returns the title of the lecture, the lesson or the run.
fn title_of(session: &Session, snapshot: &Snapshot) -> String {
    let lecture = snapshot.lecture.as_ref();
    let ready_part = lecture
        .filter(|frame| !frame.is_away)
        .and_then(|frame| frame.lecture.parts.get(frame.stop.part))
        .filter(|part| part.is_ready());
    match &snapshot.lesson {
        _ if let Some(frame) = lecture.filter(|frame| frame.row.is_some()) => {
            frame.lecture.title.clone()
        }
        Some(frame) => frame.title.clone(),
        None if session.guide.teach_page().is_some() => text!("Teach").to_owned(),
        None if let Some(part) = ready_part => part.title.clone(),
        None if session.run.scenario.title == OWN_TITLE.english() => {
            let shape =
                Shape { nodes: snapshot.members.len() as u16, ..session.run.scenario.shape() };
            format!("{}: {}", OWN_TITLE.text(), shape.describe())
        }
        None => translated(&session.run.scenario.title).to_owned(),
    }
}

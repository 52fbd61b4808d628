//! The snapshot: the run at one moment. The session creates the snapshot, and the features add their data to it.
//!
//! A type whose name ends in `Frame` holds data to draw for one moment of the run.

use std::rc::Rc;

use ringside_lab::Lab;
use ringside_lab::Levels;
use ringside_lab::fault_history::{FaultSpan, faults_since, partitions_since};
use ringside_lab::format::describe_levels;
use ringside_lab::frame::{self, ClientReads, Frame, LogLine};
use ringside_lab::guarantees::InvariantStatus;
use ringside_lab::slo::SloStatus;
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::views::ring::ranges::{KeyPoint, key_sample};
use ringside_lab::views::ring::{AnswerFrame, Caption, RingFrame, without_key};
use ringside_lab::views::tiles::Tile;
use ringside_lab::{Command, CoordinatorChoice, Instant, NodeId, Status};
use ringside_language::text;

use super::OfferRow;
use crate::drawing::Point;
use crate::drawing::values::ValueMarks;
use crate::guide::ShownCaption;
use crate::message::Steps;
use crate::modes::example::Subject;
use crate::modes::example::{DiagramFrame, ExampleFrame, HistoryFrame};
use crate::modes::lecture::{LectureDialog, LectureFrame};
use crate::modes::lesson::LessonFrame;
use crate::modes::puzzle::PuzzleFrame;
use crate::modes::teach::TeachFrame;
use crate::panels::find::FindState;
use crate::panels::guarantees::ModelCheckResults;
use crate::panels::inspector::{MessageCard, NodeCard};
use crate::panels::readings::KeyVerdict;
use crate::panels::settings::GroupFrame;
use crate::panels::why::Why;
use crate::runs::share::ShareFrame;
use crate::session::{Remark, ReplayProgress, Session, shown_values};
use crate::state::layout::SidePanel;
use crate::state::motion::{Motion, Motions};
use crate::state::offer::Offer;
use crate::state::pace::{Pace, SkippedTime};
use crate::state::selection::MenuSubject;
use crate::state::step_row::StepRow;
use crate::state::timeline_position::TimelinePosition;
use crate::views::compare::CompareFrame;
use crate::views::gossip::GossipFrame;
use crate::views::merkle::MerkleFrame;
use crate::views::messages::MessagesFrame;
use crate::views::ring::all_keys::AllKeysFrame;
use crate::views::ring::ranges::RangesFrame;
use crate::views::ring::takeover::TakeoverFrame;
use crate::views::staleness::strips::Strips;
use crate::views::staleness::{NodeTable, Predictions, StalenessReadings, WriteChart};
use crate::views::twins::TwinsFrame;
use crate::views::versions::{StatesFrame, VersionsFrame};

/// The maximum number of keys that are drawn on the ring.
const MAX_KEY_DOTS: usize = 24;

/// The run at one moment. The session fills the fields up to `replay_progress`. The fields from `log` on are filled by
/// features, and stay empty until those features are loaded.
#[derive(Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Snapshot {
    /// The cluster, the selected key and the selected operation.
    pub frame: Frame,
    /// The nodes that hold the selected key, and the caption, as the Ring view shows them.
    pub ring: Rc<RingFrame>,
    /// The tiles of the five main views, in the order of their tabs. There are none if they could give an answer away.
    pub tiles: Vec<Rc<Tile>>,
    /// The keys that the ring draws as dots, while the Ring view is open.
    pub key_sample: Vec<KeyPoint>,
    /// The members of the ring, sorted by node id.
    pub members: Vec<NodeId>,
    /// The nodes on each side of the partition. The client Ann reaches the first side, and Ben the second. The list is
    /// empty unless the cut links divide the nodes into separate groups.
    pub sides: Vec<Vec<NodeId>>,
    /// Two points on the dividing line, if the user created the partition by drawing a line.
    pub dragged_partition_line: Option<[Point; 2]>,
    /// The command that the Partition button executes, or `None` if one side would be empty.
    pub partition_command: Option<Command>,
    /// The actions that the caption offers, the likeliest first. Features propose any number, and
    /// `arrange_offers` keeps those that the row shows.
    pub offers: Vec<Offer>,
    /// Whether the first offer is the filled button. All others are links.
    pub has_filled_offer: bool,
    /// The step that is playing, while "Skip ahead" takes the place and the width of its button.
    pub playing_step: Option<Offer>,
    /// The shapes and colours of the values of the selected key.
    pub value_marks: Rc<ValueMarks>,
    /// The stage of the scripted write and read that a first visit shows, or `None` once the user has taken over.
    pub opening: Option<OpeningStage>,
    /// That stage until the user acts. The ring then shows only what the opening has explained.
    pub(crate) introduced: Option<OpeningStage>,
    /// The words of the link to the SLOs, while an alert fires under traffic.
    pub alert: Option<String>,
    /// The reads of the selected key by the person chosen in the request form, while that form is open.
    pub client_reads: Option<ClientReads>,
    /// What the picture explains by its motion now. A view may begin further motions.
    pub motions: Motions,
    /// The explanations that "Watch again" plays.
    pub repeatable_motions: Vec<Motion>,
    /// Whether the run keeps up with the chosen speed.
    pub pace: Pace,
    /// Whether the run is too fast to watch. Changes then appear at once, because they would never finish easing in.
    pub is_too_fast: bool,
    /// The idle time that playback is skipping, or has skipped a moment ago, if the speed is set to automatic.
    pub skipped_time: Option<SkippedTime>,
    /// The position of the run on its timeline.
    pub position: TimelinePosition,
    /// The moment from which the run is skipping ahead, if it is.
    pub skip_from: Option<Instant>,
    /// The progress of a skip or of the replay of a run, from 0 to 1.
    pub replay_progress: Option<ReplayProgress>,
    /// The last lines of the event log, oldest first.
    pub log: Rc<Vec<LogLine>>,
    /// The SLOs and their states.
    pub slo_status: Rc<SloStatus>,
    /// The checkers' verdict on the selected key.
    pub verdict: KeyVerdict,
    /// The node whose panel is open.
    pub node: Option<Rc<NodeCard>>,
    /// The message whose card is open.
    pub message: Option<Rc<MessageCard>>,
    /// The explanation of the selected operation, while the card "Why?" is open.
    pub why: Option<Rc<Why>>,
    /// The status of each invariant in this run, while the panel "Guarantees", which lists them, is open.
    pub invariant_statuses: Option<Rc<Vec<InvariantStatus>>>,
    /// The detailed measurements of staleness.
    pub staleness_readings: Rc<StalenessReadings>,
    /// The staleness that the PBS model (probabilistically bounded staleness) predicts.
    pub predictions: Rc<Predictions>,
    /// The results of model checking for the current settings.
    pub model_check_results: Rc<ModelCheckResults>,
    /// What the latest join, leave or removal moves, while the ring shows that.
    pub takeover: Option<Rc<TakeoverFrame>>,
    /// The data of the open view.
    pub view_frame: ViewFrame,
    /// The open view's own caption, or else the ring's caption. The caption that the user sees is built from it.
    pub caption: Caption,
    /// A last sentence of the caption, which says what the picture does not cover.
    pub(crate) caveat: Option<&'static str>,
    /// The caption of a typed example's line, which takes the place of all others.
    pub(crate) line_caption: Option<Caption>,
    /// The teacher's own words. They take the place of the app's headline.
    pub(crate) own_words: Option<String>,
    /// What Next and Previous do in a presented lecture, which takes these keys from the session.
    pub(crate) lecture_steps: Option<Steps>,
    /// The way through a presentation, which takes the place of the offers.
    pub step_row: Option<StepRow>,
    /// The time of the action whose outcome leads the caption. A view clears it if it has later news.
    pub(crate) action_at: Option<Instant>,
    /// Whether the open view teaches an idea that outranks that outcome. A failed request still leads.
    pub(crate) does_finding_lead: bool,
    /// Whether that outcome is still news in the open view.
    is_outcome_news: bool,
    /// The comparison with the run that this one has replaced. It leads the caption.
    comparison: Option<String>,
    remark: Option<Remark>,
    /// The offers that go before those of the view, whichever feature adds its offers first.
    pub(crate) leading_offers: Vec<Offer>,
    /// The editor in which the user types an example script, while it is open.
    pub example: Option<Rc<ExampleFrame>>,
    /// The open lecture.
    pub lecture: Option<Rc<LectureFrame>>,
    pub lecture_dialog: Option<LectureDialog>,
    /// The open lesson.
    pub lesson: Option<Rc<LessonFrame>>,
    /// The open puzzle, or the list of levels.
    pub puzzle: Option<Rc<PuzzleFrame>>,
    /// The open page of Teach.
    pub teach: Option<Rc<TeachFrame>>,
    /// Whether leaving the app would lose a class that the teacher has added for grading.
    pub has_unsaved_class: bool,
    /// The state of the Find dialog, which searches for a run, while it is open.
    pub find_dialog: Option<FindState>,
    /// The groups of Settings, while it is open.
    pub settings: Rc<Vec<GroupFrame>>,
    /// The coordinators that Settings shows: those that traffic uses, or will use once it is switched on.
    pub traffic_coordinators: CoordinatorChoice,
    /// The link that "Share" has copied last.
    pub share: Option<Rc<ShareFrame>>,
}

/// A snapshot equals only itself. Components compare their properties on every render, and a snapshot is too large to
/// compare field by field.
impl PartialEq for Snapshot {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

/// The data of the open view.
#[derive(Clone, Debug)]
pub enum ViewFrame {
    /// The view needs nothing beyond the rest of the snapshot, or it is not loaded yet.
    Nothing,
    /// The messages of the selected operation.
    Messages(Rc<MessagesFrame>),
    /// A history of operations that the user has typed in. It is shown instead of the messages.
    History(Rc<HistoryFrame>),
    /// A diagram of events that was typed into the editor.
    Diagram(Rc<DiagramFrame>),
    /// The versions of the selected key.
    Versions(Rc<VersionsFrame>),
    /// The states of a counter or a set, which are shown instead of the versions.
    States(Rc<StatesFrame>),
    /// The Merkle trees of two replicas.
    Merkle(Rc<MerkleFrame>),
    /// What each node's failure detector concludes about one chosen node.
    Gossip(Rc<GossipFrame>),
    /// Two runs side by side.
    Twins(Rc<TwinsFrame>),
    /// The ring with all keys.
    AllKeys(Rc<AllKeysFrame>),
    /// The ranges of the ring.
    Ranges(Rc<RangesFrame>),
    /// A live chart of the Staleness view, which has one horizontal strip for each quantity.
    Strips(Rc<Strips>),
    /// The chart "One write", which is empty until a write is found.
    OneWrite(Option<Rc<WriteChart>>),
    /// The table of the nodes in the Staleness view.
    Nodes(Rc<NodeTable>),
    /// The measured table of Compare.
    Compare(Rc<CompareFrame>),
}

impl Snapshot {
    /// Returns a snapshot of the run at the current moment, without the data that features add.
    pub(crate) fn new(session: &mut Session) -> Self {
        let (frame, ring) = session.build_and_record_frames();
        let tiles = session.tiles(&frame, &ring);
        let is_outcome_news = session.is_outcome_news(&ring);
        let lab = session.lab();
        let sides = lab.sides();
        let replay = session.playback.replay();
        Self {
            offers: session.offers(&frame, &ring),
            has_filled_offer: false,
            playing_step: None,
            caption: ring.caption.clone(),
            caveat: None,
            line_caption: None,
            own_words: None,
            lecture_steps: None,
            step_row: None,
            does_finding_lead: false,
            is_outcome_news,
            comparison: None,
            action_at: ring.action_at.filter(|_| session.guide.example().is_none()),
            remark: session.remark().cloned(),
            leading_offers: Vec::new(),
            tiles,
            partition_command: session.partition_command(&frame, &ring.topology),
            ring: Rc::new(ring),
            value_marks: session.value_marks.clone(),
            key_sample: key_dots(session),
            members: lab.members(),
            dragged_partition_line: session.dragged_partition_line(&sides),
            sides,
            frame,
            opening: session.guide.opening_stage(&session.run.timeline),
            introduced: session.introduced(),
            alert: session.alert(),
            client_reads: client_reads(session),
            motions: session.motion.playing.clone(),
            repeatable_motions: Vec::from_iter(session.repeatable_walk()),
            pace: session.pace(),
            is_too_fast: session.is_too_fast_to_watch(),
            skipped_time: session.skipped_time(),
            position: session.timeline_position(),
            skip_from: replay.and_then(|replay| replay.skip_from),
            replay_progress: session.replay_progress(),
            // The remaining fields are placeholders, which the features fill in.
            log: Rc::default(),
            slo_status: Rc::default(),
            verdict: KeyVerdict::unchecked(session.selection.shown_key()),
            node: None,
            message: None,
            why: None,
            invariant_statuses: None,
            staleness_readings: Rc::default(),
            predictions: Rc::default(),
            model_check_results: Rc::default(),
            takeover: None,
            view_frame: ViewFrame::Nothing,
            example: None,
            lecture: None,
            lecture_dialog: None,
            lesson: None,
            puzzle: None,
            teach: None,
            has_unsaved_class: false,
            find_dialog: None,
            settings: Rc::default(),
            traffic_coordinators: CoordinatorChoice::default(),
            share: None,
        }
    }

    /// Assigns a shape and a colour to each of `values`, which are the selected key's values in the open view.
    pub(crate) fn assign_value_marks(&mut self, values: &[&str]) {
        let mut all_values = shown_values(&self.frame, &self.ring);
        all_values.extend(values);
        ValueMarks::assign_shared(&mut self.value_marks, &all_values);
    }

    /// Makes the open view's caption name the selected key while traffic runs.
    pub(crate) fn name_key(&mut self, session: &Session) {
        self.caption =
            std::mem::take(&mut self.caption).about_key(session.lab(), &session.selection.key);
    }

    /// Lets the caption of a picture of the traffic answer the change that has started this run.
    pub(crate) fn compare_with_former_run(&mut self, session: &Session) {
        self.comparison = session.run.former.and_then(|former| former.compare_with(session.lab()));
    }

    /// Makes the caption say so if the picture's request ended at `ended`, before the present fault began.
    pub(crate) fn warn_if_before_fault(&mut self, lab: &Lab, ended: Option<Instant>) {
        let Some(ended) = ended else { return };
        let is_later = |spans: Vec<FaultSpan>| {
            spans.last().is_some_and(|span| span.until.is_none() && ended <= span.from)
        };
        if !self.sides.is_empty() && is_later(partitions_since(lab, ended)) {
            self.caveat = Some(text!("The picture is from before the partition."));
        } else if is_later(faults_since(lab, ended)) {
            self.caveat = Some(text!("The picture is from before the fault."));
        }
    }

    /// Adds the open view's offers to the caption, unless the caption already has an offer, such as a step of the tour.
    pub(crate) fn add_offers(&mut self, session: &Session, offers: Vec<Offer>) {
        if session.may_offer() && self.offers.is_empty() && !session.run.timeline.is_in_the_past() {
            self.offers = offers;
        }
    }

    /// Puts these offers in place of all others.
    pub(crate) fn replace_offers(&mut self, session: &Session, offers: Vec<Offer>) {
        if !session.is_read_only() {
            self.offers = offers;
        }
    }

    /// Chooses the offers to show, once all features have proposed theirs.
    pub(crate) fn arrange_offers(&mut self, session: &Session) {
        let mut proposed = std::mem::take(&mut self.leading_offers);
        if let Some(step) = session.offers_of_step(&self.ring, &self.motions) {
            let is_paused = !session.is_playing() && self.motions.is_empty();
            let is_unfinished = step.first() == Some(&Offer::SkipAhead);
            proposed.extend((is_paused && is_unfinished).then_some(Offer::ContinueStep));
            proposed.extend(step);
        } else {
            proposed.append(&mut self.offers);
            let request = session.reached_mark.and_then(|mark| mark.request);
            proposed.extend(request.filter(|_| session.embedding().is_none()).map(Offer::Explain));
            let can_repeat = !self.repeatable_motions.is_empty() && session.guide.allows_offers();
            proposed.extend(can_repeat.then_some(Offer::WatchAgain));
            proposed.extend(self.alert.as_ref().map(|_| Offer::ShowAlert));
        }
        let to_lecture = self.lecture.as_ref().and_then(|lecture| lecture.way_back);
        let to_guide = session.guide.left_guide().filter(|_| !session.is_read_only());
        if let Some(way_back) = to_lecture.or(to_guide.map(Offer::BackTo)) {
            // A lesson's card has the other buttons.
            proposed.retain(|_| session.guide.has_row_of_offers());
            proposed.insert(if to_lecture.is_some() { 0 } else { proposed.len() }, way_back);
        }
        let row = OfferRow::new(&proposed, self.restartable_node(), session.guide.has_shown_all());
        self.has_filled_offer = row.button.is_some();
        self.offers = row.button.into_iter().chain(row.links).collect();
        let is_step_playing =
            matches!(self.offers.first(), Some(Offer::SkipAhead | Offer::ContinueStep));
        self.playing_step =
            session.guide.playing_step(&session.run.timeline).filter(|_| is_step_playing);
    }

    /// Returns the node that the side panel offers to restart.
    pub fn restartable_node(&self) -> Option<NodeId> {
        let mut nodes = self.frame.nodes.iter();
        nodes.find(|node| !node.up && self.members.contains(&node.id)).map(|node| node.id)
    }

    /// Returns the node that "Crash a node" crashes: the key's first replica that is neither joining nor leaving.
    pub fn node_to_crash(&self) -> Option<NodeId> {
        let replicas =
            || self.frame.key.iter().flat_map(|key| &key.replicas).map(|replica| replica.node);
        replicas()
            .find(|node| self.frame.nodes[node.index()].status == Status::Normal)
            .or_else(|| replicas().next())
    }

    /// Returns N, R and W for a saved picture. The text is empty if the store takes no part in the picture.
    pub fn describe_quorum(&self) -> String {
        let Frame { quorum, levels, .. } = self.frame;
        let is_figure =
            self.example.as_ref().is_some_and(|example| example.subject != Subject::Store);
        if self.puzzle.is_some() || is_figure {
            String::new()
        } else if levels != Levels::default() {
            format!("N = {}, {}", quorum.n(), describe_levels(levels))
        } else {
            format!("N = {}, R = {}, W = {}", quorum.n(), quorum.r(), quorum.w())
        }
    }

    /// Returns the words on an offer.
    pub fn label_of(&self, offer: Offer) -> String {
        self.alert.clone().filter(|_| offer == Offer::ShowAlert).unwrap_or_else(|| offer.label())
    }

    /// Tells the session what the features have shown.
    pub(crate) fn report_to(&self, session: &mut Session) {
        session.first_offer = self.offers.first().copied();
        if let Some(example) = &self.example {
            let [has_previous, has_next] = example.has_steps;
            session.guide.report_steps([has_previous, has_next || example.is_answer_hidden]);
        } else if let Some(lesson) = &self.lesson {
            session.guide.report_steps([true, !lesson.is_demo_over]);
        }
        session.value_marks = self.value_marks.clone();
        if let ViewFrame::Gossip(frame) = &self.view_frame {
            session.selection.gossip_subject = Some(frame.subject);
        }
        session.motion.playing = self.motions.clone();
        session.motion.repeatable.clone_from(&self.repeatable_motions);
        session
            .selection
            .menu
            .take_if(|menu| matches!(menu, MenuSubject::Arrow(_)) && self.message.is_none());
    }

    /// Returns the caption of the guide or the view, under the teacher's words if they have any. Also returns the app's sentence
    /// if that is not shown. `title` is the run's.
    pub(crate) fn caption_under(
        &self,
        session: &Session,
        words: Option<&str>,
        title: &str,
    ) -> (ShownCaption, Option<String>) {
        // The lines of a typed example have their answers in the app's sentence.
        let by_default = words.is_none() || self.example.is_some();
        let shows_sentence = session.selection.emphasis.shows_sentence.unwrap_or(by_default);
        session.guide.caption(self.shown_caption(), title).under(words, shows_sentence)
    }

    /// Returns the caption: the open view's finding, with the outcome of the user's last action while that is news.
    pub(crate) fn shown_caption(&self) -> Caption {
        if let Some(caption) = &self.line_caption {
            return caption.clone();
        }
        let mut caption = self.caption.clone();
        let is_of_ring = caption == self.ring.caption;
        if let Some(comparison) = &self.comparison {
            caption = Caption::new(comparison, caption.headline);
        } else if self.is_outcome_news && self.action_at.is_some() && !is_of_ring {
            let outcome = &self.ring.caption.headline;
            let has_failed = self.ring.answer.as_ref().is_some_and(AnswerFrame::has_failed);
            // The key is named once.
            let key = self.frame.key.as_ref().map_or("", |key| &key.key);
            caption = if self.does_finding_lead && !has_failed {
                let is_named = without_key(key, &caption.headline) != caption.headline;
                let outcome = if is_named { without_key(key, outcome) } else { outcome };
                Caption::new(caption.headline, format!("{} {outcome}", caption.detail).trim_start())
            } else {
                Caption::new(
                    outcome,
                    format!("{} {}", without_key(key, &caption.headline), caption.detail),
                )
            };
        }
        if let Some(caveat) = self.caveat {
            caption =
                Caption::new(caption.headline, format!("{} {caveat}", caption.detail).trim_start());
        }
        match &self.remark {
            Some(Remark::Result(result)) => result.clone(),
            Some(Remark::SideEffects(effects)) if self.is_outcome_news || is_of_ring => {
                Caption { detail: format!("{} {effects}", caption.detail), ..caption }
            }
            Some(Remark::Choice(choice)) => {
                Caption { detail: format!("{} {choice}", caption.detail), ..caption }
            }
            _ => caption,
        }
    }
}

/// Returns the reads of the form's person, while the form is open.
fn client_reads(session: &Session) -> Option<ClientReads> {
    let key = session
        .selection
        .shown_key()
        .filter(|_| session.layout.panel == Some(SidePanel::Request))?;
    Some(frame::client_reads(session.lab(), key, session.request_form().person.client()))
}

fn key_dots(session: &Session) -> Vec<KeyPoint> {
    let has_dots = session.layout.shows_ring() && !session.layout.shows_all_keys();
    if has_dots { key_sample(session.lab(), MAX_KEY_DOTS) } else { Vec::new() }
}

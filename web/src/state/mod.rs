//! The page's state: one struct, its actions, and a pure reducer.
//!
//! The cluster is not part of it: the engine's lab holds that, and a [`Snapshot`] of it arrives a few times a
//! second.

mod action;
pub(crate) mod advisor;
pub(crate) mod diagram;
pub(crate) mod find;
mod follow;
pub(crate) mod glossary;
pub(crate) mod gossip;
pub(crate) mod layout;
pub(crate) mod lens;
pub(crate) mod merkle;
pub(crate) mod part_states;
pub(crate) mod partition;
pub(crate) mod prediction;
pub(crate) mod preferences;
mod refusal;
pub(crate) mod ring;
mod snapshot;
pub(crate) mod staleness;
pub(crate) mod story;
pub(crate) mod twins;
pub(crate) mod versions;
pub(crate) mod view_params;
pub(crate) mod view_request;

pub(crate) use action::Action;
pub(crate) use ringside_viewer::state::notice::{Notice, Tone};
pub(crate) use snapshot::{Opened, Origin, Snapshot};

use std::rc::Rc;

use ringside_lab::instruments::Timescale;
use ringside_lab::story::opening;
use ringside_lab::{Command, Duration, Focus, MessageId, NodeId, Person, RequestId, Scenario};
use ringside_viewer::pictures::kinds::FamilySet;
use ringside_viewer::pictures::ranges::{KEYS, Point};
use ringside_viewer::state::checklist::Checklist;
use ringside_viewer::state::disclosures::{Disclosure, Disclosures};
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::language::Language;
use ringside_viewer::state::lesson::LessonPlace;
use ringside_viewer::state::request_form::{RequestForm, ValueField};
use ringside_viewer::state::shortcuts::Shortcuts;
use ringside_viewer::state::slide::Slide;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::theme::Theme;
use ringside_viewer::state::time::{TimeAction, TimeState};
use yew::Reducible;

use crate::state::advisor::AdvisorPlace;
use crate::state::diagram::DiagramState;
use crate::state::find::FindState;
use crate::state::gossip::GossipState;
use crate::state::lens::Lens;
use crate::state::merkle::MerkleState;
use crate::state::part_states::PartStates;
use crate::state::prediction::Predictions;
use crate::state::preferences::Preferences;
use crate::state::ring::RingView;
use crate::state::staleness::{KeyVerdict, Subscription};
use crate::state::story::StoryState;
use crate::state::twins::{CompareWith, TwinsState};
use crate::state::versions::VersionsState;
use crate::state::view_params::ViewParams;
use layout::SidePanel;

/// The two lists that share one panel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tab {
    /// The event log.
    #[default]
    Log,
    /// The messages in flight.
    Flights,
}

/// The state of the page.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub(crate) struct State {
    /// The origin of the run.
    pub(crate) origin: Origin,
    /// The run's scenario.
    pub(crate) scenario: Rc<Scenario>,
    /// The latest picture.
    pub(crate) snapshot: Rc<Snapshot>,
    /// Whether time runs.
    pub(crate) playing: bool,
    /// The chosen speed.
    pub(crate) speed: SpeedChoice,
    /// The families whose dots are hidden.
    pub(crate) hidden: FamilySet,
    /// The nodes that the fault buttons act on, by number.
    pub(crate) chosen: Rc<Vec<NodeId>>,
    /// The node whose menu is open, which is also the selected one.
    pub(crate) node_menu: Option<NodeId>,
    /// The text of the key field: the selected key.
    pub(crate) key: String,
    /// The key that the user had selected before an operation with another key was selected.
    pub(crate) key_before: Option<String>,
    pub(crate) value: ValueField,
    /// The person who asks next.
    pub(crate) person: Person,
    /// Whether the other person asks while the network is cut in two, on their side of it.
    is_across: bool,
    /// The node that the next operation goes through, or `None` for any.
    pub(crate) through: Option<NodeId>,
    /// The time to live of the next value that is put, or `None` for the settings' own.
    pub(crate) ttl: Option<Duration>,
    /// The open lens.
    pub(crate) lens: Lens,
    /// The settings of the Merkle lens.
    pub(crate) merkle: MerkleState,
    /// The settings of the gossip lens.
    pub(crate) gossip: GossipState,
    /// The open disclosures.
    pub(crate) disclosures: Disclosures,
    /// The window that the objectives' rules run on.
    pub(crate) timescale: Timescale,
    /// The time at which the staleness curve is read out, in milliseconds.
    pub(crate) read_out_ms: f64,
    /// The predictions of PBS.
    pub(crate) predictions: Rc<Predictions>,
    pub(crate) advisor: AdvisorPlace,
    /// The selected operation, or `None` for the user's own last one.
    pub(crate) operation: Option<RequestId>,
    /// Whether the view follows the run until the user selects something.
    is_following: bool,
    /// The key of the operation to which the view has followed the run. Requests still go to the user's own.
    followed_key: Option<String>,
    /// The lens that the user has chosen. A story opens others.
    pub(crate) chosen_lens: Lens,
    /// The state of the versions lens.
    pub(crate) versions: VersionsState,
    /// The state of the time controls.
    pub(crate) time: TimeState,
    /// The story that is told, if any.
    pub(crate) story: Option<StoryState>,
    /// The state of the twins lens.
    pub(crate) twins: TwinsState,
    /// The state of the ring lens.
    pub(crate) ring: RingView,
    /// The state of the diagram lens.
    pub(crate) diagram: DiagramState,
    /// The panel that is open, if any.
    pub(crate) panel: Option<SidePanel>,
    /// The search for a run.
    pub(crate) find: FindState,
    /// Whether the list of lessons and runs is open.
    pub(crate) runs: bool,
    /// The place in the lesson that is given, if any.
    pub(crate) lesson: Option<LessonPlace>,
    /// The list that is shown.
    pub(crate) tab: Tab,
    /// The message that was picked on the ring.
    pub(crate) picked: Option<MessageId>,
    /// The colours.
    pub(crate) theme: Theme,
    /// The language of the page, which stays the same until it is loaded again.
    language: Language,
    /// Which keyboard shortcuts are on.
    pub(crate) shortcuts: Shortcuts,
    /// Whether the page is in stage mode.
    pub(crate) is_staged: bool,
    /// The way in which another page contains this one, or `None` if none does.
    pub(crate) embedding: Option<Embedding>,
    /// Whether a second window shows the run for a room.
    pub(crate) is_presented: bool,
    /// The sentence above the ring, in the place of the story's caption.
    pub(crate) slide: Option<Rc<Slide>>,
    pub(crate) checklist: Checklist,
    /// The notice that is shown, if any.
    pub(crate) notice: Option<Rc<Notice>>,
    /// The parts of the page that were asked for.
    pub(crate) parts: PartStates,
}

/// The selected key of a fresh page.
const FIRST_KEY: &str = "colour";

/// The time at which a fresh page reads out the staleness curve, in milliseconds.
const FIRST_READ_OUT_MS: f64 = 5.0;

impl State {
    /// Creates the state of a fresh page.
    pub(crate) fn new(opened: Opened, playing: bool, preferences: Preferences) -> Self {
        let mut state = Self {
            origin: opened.origin,
            scenario: opened.scenario,
            snapshot: opened.snapshot,
            playing,
            speed: preferences.speed,
            hidden: FamilySet::default(),
            chosen: Rc::default(),
            node_menu: None,
            key: FIRST_KEY.to_owned(),
            key_before: None,
            value: ValueField::default(),
            person: Person::You,
            is_across: false,
            through: None,
            ttl: None,
            lens: preferences.lens,
            merkle: MerkleState::default(),
            gossip: GossipState::default(),
            disclosures: preferences.disclosures,
            timescale: Timescale::default(),
            read_out_ms: FIRST_READ_OUT_MS,
            predictions: Rc::default(),
            advisor: AdvisorPlace::default(),
            operation: None,
            is_following: true,
            followed_key: None,
            chosen_lens: preferences.lens,
            versions: VersionsState::default(),
            time: TimeState::default(),
            story: None,
            twins: TwinsState::default(),
            ring: RingView::default(),
            diagram: DiagramState::default(),
            panel: preferences
                .disclosures
                .is_open(Disclosure::Mechanisms)
                .then_some(SidePanel::Mechanisms),
            find: FindState::default(),
            runs: false,
            lesson: None,
            tab: Tab::Log,
            picked: None,
            theme: preferences.theme,
            language: preferences.language,
            shortcuts: preferences.shortcuts,
            is_staged: false,
            embedding: None,
            is_presented: false,
            slide: None,
            checklist: Checklist::default(),
            notice: None,
            parts: PartStates::default(),
        };
        state.adopt_key();
        let last_put = state.last_put();
        state.value.turn(last_put.as_deref());
        state
    }

    /// Returns the value that the user has put last, if the last operation is a put.
    fn last_put(&self) -> Option<String> {
        // The clients of a first visit are about to write this one.
        let coming = self.snapshot.opening.map(|_| opening::VALUES[1].to_owned());
        coming.or_else(|| self.snapshot.frame.operation.as_ref()?.value.clone())
    }

    /// Selects the key of the operation that a link was made with, or else the first key of the scenario's
    /// schedule, since that is what it is about.
    fn adopt_key(&mut self) {
        let operation = self.snapshot.frame.operation.as_ref();
        let linked = operation.filter(|_| self.origin == Origin::Link);
        let linked = linked.map(|operation| operation.key.clone());
        let scheduled = || self.scenario.events.iter().find_map(|event| key_of(&event.command));
        if let Some(key) = linked.or_else(scheduled) {
            self.key = key;
        }
    }

    /// Returns the contents of the form for client requests.
    pub(crate) fn request_form(&self) -> RequestForm {
        let (key, value) = (self.key.clone(), self.value.text.clone());
        let across = self.node_across();
        let person = if across.is_some() { Person::Other } else { self.person };
        RequestForm { key, value, person, through: across.or(self.through), ttl: self.ttl }
    }

    /// Returns the command that cuts the selected nodes off from the others, or splits the replicas of the selected
    /// key if no node is selected. `None` if one side would be empty.
    pub(crate) fn partition(&self) -> Option<Command> {
        let side = partition::side(&self.chosen, &self.snapshot.frame);
        (!side.is_empty()).then_some(Command::Partition(side))
    }

    /// Returns the selected key and operation.
    pub(crate) fn focus(&self) -> Focus {
        let key = self.selected_key();
        let key = (!key.is_empty()).then(|| key.to_owned());
        Focus { key, operation: self.operation }
    }

    /// The key that is looked at: that of the form, unless the view follows the run.
    fn selected_key(&self) -> &str {
        self.followed_key.as_deref().unwrap_or(&self.key)
    }

    /// Returns the verdict on the selected key. A snapshot of another key says nothing about it.
    pub(crate) fn verdict(&self) -> KeyVerdict {
        self.snapshot.verdict.on(self.selected_key())
    }

    /// Returns the place to zoom in on: the first selected node, or else the selected key.
    pub(crate) fn aim(&self) -> Point {
        let chosen = self.chosen.iter().find_map(|node| self.snapshot.dial.node(*node));
        let turn = self.snapshot.frame.key.as_ref().map_or(0.0, |key| key.place);
        chosen.unwrap_or_else(|| Point::polar(turn, KEYS))
    }

    /// Returns the sentence above the ring: that of a lesson, the caption of the story, or what the picture shows.
    pub(crate) fn shown_slide(&self) -> Slide {
        let caption = || Some(self.story.as_ref()?.step()?.step.caption.clone());
        let shown = &self.snapshot.copies.sentence;
        match &self.slide {
            Some(slide) => (**slide).clone(),
            None => {
                Slide::new(caption().unwrap_or_else(|| format!("{} {}", shown.point, shown.detail)))
            }
        }
    }

    /// Returns the readings that the page needs of the instruments.
    fn subscription(&self) -> Subscription {
        let close = matches!(self.lens, Lens::Staleness | Lens::Compare)
            || self.panel == Some(SidePanel::Objectives);
        Subscription { key: self.focus().key, timescale: self.timescale, close }
    }

    /// Returns the view parameters for the run's address.
    pub(crate) fn view_params(&self) -> ViewParams {
        let twin = match self.twins.versus {
            Some(CompareWith::Knob(knob)) => Some(knob),
            // The link does not hold another run.
            Some(CompareWith::Run(_) | CompareWith::Advised(_)) | None => None,
        };
        ViewParams {
            scenario: None,
            lens: Some(self.lens),
            key: self.focus().key,
            operation: self.operation,
            twin,
            speed: Some(self.speed),
            position: None,
            lesson: self.lesson.clone(),
            language: Some(self.language).filter(|it| *it != Language::English),
        }
    }

    /// Adopts the view parameters of an address.
    pub(crate) fn adopt(&mut self, params: ViewParams) {
        if params.key.is_some() || params.operation.is_some() {
            (self.is_following, self.followed_key) = (false, None);
        }
        self.lens = params.lens.unwrap_or(self.lens);
        self.key = params.key.unwrap_or_else(|| self.key.clone());
        self.operation = params.operation.or(self.operation);
        self.twins.versus = params.twin.map(CompareWith::Knob).or(self.twins.versus);
        self.speed = params.speed.map_or(self.speed, |speed| self.speed.adopt(speed));
        self.lesson = params.lesson;
    }

    fn open(&mut self, opened: Opened, playing: bool) {
        let nodes = opened.snapshot.frame.nodes.len();
        // A reset keeps the key that the user has typed.
        let is_other = self.origin != opened.origin || !matches!(opened.origin, Origin::BuiltIn(_));
        if self.origin != opened.origin {
            // The key of another scenario or of its story says nothing here.
            FIRST_KEY.clone_into(&mut self.key);
        }
        self.origin = opened.origin;
        self.lesson = ringside_viewer::state::lesson::outlived(
            self.lesson.take(),
            &self.scenario,
            &opened.scenario,
        );
        self.scenario = opened.scenario;
        self.snapshot = opened.snapshot;
        self.checklist.open_run(&self.snapshot.tasks_done);
        self.playing = playing;
        self.operation = None;
        self.key_before = None;
        self.followed_key = None;
        self.time = self.time.reset();
        if self.story.is_some() {
            self.lens = self.chosen_lens;
        }
        self.end_story();
        self.twins = self.twins.reset();
        self.diagram = self.diagram.reset();
        self.versions = self.versions.reset();
        self.merkle = self.merkle.reset();
        self.gossip = self.gossip.reset(nodes);
        (self.picked, self.node_menu) = (None, None);
        self.notice = None;
        // The user's selection outlives a reset, limited to the nodes of the new cluster.
        let exists = |node: &NodeId| node.index() < nodes;
        self.through = self.through.filter(exists);
        self.chosen = Rc::new(self.chosen.iter().copied().filter(exists).collect());
        self.ring.turn(nodes);
        let last_put = self.last_put();
        self.value.turn(last_put.as_deref());
        if is_other {
            self.is_following = true;
            self.adopt_key();
        }
    }

    /// Selects the key of an operation, and remembers the one that the user had selected.
    fn take_key(&mut self, key: String) {
        if self.key != key {
            let before = std::mem::replace(&mut self.key, key);
            let own = self.key_before.take().unwrap_or(before);
            self.key_before = Some(own).filter(|own| *own != self.key && !own.is_empty());
        }
    }

    fn toggle_node(&mut self, node: NodeId) {
        let chosen = Rc::make_mut(&mut self.chosen);
        match chosen.binary_search(&node) {
            Ok(place) => drop(chosen.remove(place)),
            Err(place) => chosen.insert(place, node),
        }
    }

    fn play(&mut self, playing: bool) {
        self.playing = playing;
        // Once time goes on, the picked message has moved or arrived.
        self.picked = self.picked.filter(|_| !playing);
        if playing {
            self.time.apply(TimeAction::GoOn);
        }
    }

    fn apply_to_time(&mut self, action: TimeAction) {
        if matches!(action, TimeAction::Explain(Some(_))) {
            self.show_panel(Some(SidePanel::Operation));
        }
        if matches!(action, TimeAction::Turn) {
            // Another run has other events under the same numbers.
            self.diagram = self.diagram.reset();
        }
        self.time.apply(action);
    }

    fn apply(&mut self, action: Action) {
        self.note_turn(&action);
        self.note_selection(&action);
        match action {
            Action::Opened(opened, playing) => self.open(opened, playing),
            Action::Snapshot(snapshot) => self.show(snapshot),
            Action::Play(playing) => self.play(playing),
            Action::SetSpeed(speed) => self.choose_speed(speed),
            Action::ToggleFamily(family) => self.hidden = self.hidden.toggled(family),
            Action::ToggleNode(node) => self.toggle_node(node),
            Action::CloseNodeMenu if self.node_menu.is_none() => {}
            Action::CloseNodeMenu | Action::ClearNodes => {
                (self.chosen, self.node_menu) = (Rc::default(), None);
            }
            Action::OpenNodeMenu(node) => {
                (self.chosen, self.node_menu) = (Rc::new(vec![node]), Some(node));
            }
            Action::SetKey(key) => (self.key, self.key_before) = (key, None),
            Action::SetValue(value) => self.value = ValueField::typed(value),
            Action::ProposeValue(value) => self.value = ValueField::proposed(value),
            Action::HasPut(value) => self.value.put(&value),
            Action::SetPerson(person) => (self.person, self.is_across) = (person, false),
            Action::SetThrough(through) => (self.through, self.is_across) = (through, false),
            Action::Cross(is_across) => self.is_across = is_across,
            Action::SetTtl(ttl) => self.ttl = ttl,
            Action::Adopt(params) => self.adopt(params),
            Action::Look(lens) => (self.lens, self.chosen_lens) = (lens, lens),
            Action::Merkle(action) => self.merkle.apply(action),
            Action::Gossip(action) => self.gossip.apply(action),
            Action::ToggleDisclosure(disclosure) => {
                self.disclosures = self.disclosures.toggled(disclosure);
            }
            Action::SetTimescale(timescale) => self.timescale = timescale,
            Action::ReadOut(ms) => self.read_out_ms = ms,
            Action::Predicted(prediction) => Rc::make_mut(&mut self.predictions).store(prediction),
            Action::Advisor(news) => self.advisor.note(news),
            Action::TakeOperation(request, key) => {
                self.operation = Some(request);
                self.take_key(key);
            }
            Action::FollowOwn => (self.operation, self.time.why) = (None, None),
            Action::Follow(request, key) => self.follow(request, key),
            Action::SetFollowing(follows) => self.set_following(follows),
            Action::ShowPanel(panel) => self.show_panel(panel),
            Action::Find(action) => self.find.apply(action),
            Action::OpenRuns(is_open) => self.runs = is_open,
            Action::Teach(place) => {
                (self.lesson, self.slide) = (place, None);
                self.show_panel(None);
            }
            Action::ShowTab(tab) => self.tab = tab,
            Action::Pick(message) => {
                (self.picked, self.tab) = (Some(message), Tab::Flights);
                self.show_panel(Some(SidePanel::Log));
            }
            Action::SetTheme(theme) => self.theme = theme,
            Action::SetShortcuts(shortcuts) => self.shortcuts = shortcuts,
            Action::Present(is_presented) => self.is_presented = is_presented,
            Action::Slide(slide) => self.slide = slide.map(Rc::new),
            Action::ToggleStage => self.is_staged = !self.is_staged,
            Action::Versions(action) => self.versions.apply(action),
            Action::Time(action) => self.apply_to_time(action),
            Action::Story(action) => self.apply_to_story(action),
            Action::Ring(action) => self.ring.apply(action),
            Action::Diagram(action) => self.diagram.apply(action),
            Action::Twins(action) => self.twins.apply(action),
            Action::Say(notice) => self.notice = Some(Rc::new(notice)),
            Action::Dismiss(notice) => _ = self.notice.take_if(|shown| Rc::ptr_eq(shown, &notice)),
            Action::Arrived { part, is_missing } => self.parts.note(part, is_missing),
        }
    }
}

/// Returns the key of a command, or `None` if it has none.
fn key_of(command: &Command) -> Option<String> {
    command.request().map(|asked| asked.key.to_owned())
}

/// Returns the state after an action.
pub(crate) fn reduce(state: &State, action: Action) -> State {
    let mut next = state.clone();
    next.apply(action);
    next
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        Rc::new(reduce(&self, action))
    }
}

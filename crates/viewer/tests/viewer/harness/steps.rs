//! What a user does in a tab, and what they see there.

use std::rc::Rc;

use ringside_lab::frame::{Frame, OperationFrame, OutcomeFrame};
use ringside_lab::panels::why::Explanation;
use ringside_lab::scenario::Workload;
use ringside_lab::story::Picture;
use ringside_lab::{BuiltIn, Command, Instant, NodeId, Settings};
use ringside_viewer::drawing::scene::{Scene, Size};
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::panels::inspector::NodeControl;
use ringside_viewer::panels::why::Why;
use ringside_viewer::pictures::scene_of;
use ringside_viewer::runs::files::FileMessage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::{CompareTable, SidePanel};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::{RequestForm, Verb};
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{
    FormMessage, LayoutMessage, Message, SelectionMessage, TimeMessage, ViewModel,
};

use super::{Browser, Tab};

pub(crate) const A: NodeId = NodeId(0);
pub(crate) const B: NodeId = NodeId(1);
pub(crate) const C: NodeId = NodeId(2);
pub(crate) const D: NodeId = NodeId(3);
pub(crate) const E: NodeId = NodeId(4);

pub(crate) const fn at_ms(virtual_ms: u64) -> Instant {
    Instant::from_us(virtual_ms * 1_000)
}

impl Tab {
    pub(crate) fn first_visit() -> Self {
        Browser::default().open("")
    }

    /// Opens a built-in scenario at a fixed speed, paused at its beginning.
    pub(crate) fn scenario(name: &str) -> Self {
        let mut tab = Browser::with_fixed_speed().open(&format!("?scenario={name}"));
        tab.pause();
        tab
    }

    /// Opens a healthy cluster without a workload: N 3, R 2, W 2, and the key `colour` on C, E and A.
    pub(crate) fn quiet() -> Self {
        let mut tab = Self::scenario("healthy");
        tab.send(Command::Workload(Workload { on: false, ..tab.cluster().workload }));
        tab
    }

    pub(crate) fn open_built_in(&mut self, name: &str) {
        self.send(RunMessage::OpenBuiltIn(BuiltIn::find(name).expect("a built-in scenario")));
    }

    pub(crate) fn drop_file(&mut self, name: &str, text: &str) {
        self.send(FileMessage::Open(name.to_owned(), Rc::new(text.into())));
    }

    pub(crate) fn click_write(&mut self) {
        self.send(Message::Request(Verb::Put));
    }

    pub(crate) fn click_read(&mut self) {
        self.send(Message::Request(Verb::Get));
    }

    /// Sends the form's request through a node, without choosing that node for later requests.
    pub(crate) fn request_through(&mut self, node: NodeId, verb: Verb) {
        let form = RequestForm { through: Some(node), ..RequestForm::clone(&self.model().form) };
        self.send(form.command(verb).expect("the form has a key"));
    }

    /// Clicks a node, and then one of its actions or one of their choices.
    #[track_caller]
    pub(crate) fn act_on(&mut self, node: NodeId, label: &str) {
        let message = self.node_action(node, label).expect("the node has this action");
        self.send(message);
    }

    /// Clicks a node, and returns the message of one of its actions, if that is offered.
    pub(crate) fn node_action(&mut self, node: NodeId, label: &str) -> Option<Message> {
        self.send(SelectionMessage::InspectNode(node));
        let card = self.model().snapshot.node.clone().expect("the panel is open");
        let message =
            card.actions.iter().filter(|action| action.is_enabled).find_map(|action| match &action
                .control
            {
                NodeControl::Button(message) | NodeControl::Toggle(message, _) => {
                    (action.label == label).then_some(message)
                }
                NodeControl::List(choices) => {
                    choices.iter().find(|(name, _)| name == label).map(|(_, message)| message)
                }
            });
        message.cloned()
    }

    /// Writes a value through a node, and waits for the outcome.
    pub(crate) fn write_at(&mut self, node: NodeId, value: &str) -> OutcomeFrame {
        self.send(FormMessage::SetValue(value.to_owned()));
        self.request_through(node, Verb::Put);
        self.outcome()
    }

    /// Reads through a node, and waits for the outcome.
    pub(crate) fn read_at(&mut self, node: NodeId) -> OutcomeFrame {
        self.request_through(node, Verb::Get);
        self.outcome()
    }

    /// Waits for the outcome of the selected operation: by itself if time runs, and else step by step.
    #[track_caller]
    pub(crate) fn outcome(&mut self) -> OutcomeFrame {
        for _ in 0..5_000 {
            match self.operation().outcome {
                Some(outcome) => return outcome,
                None if self.model().playing => self.frame(),
                None => self.step(),
            }
        }
        panic!("the operation does not end");
    }

    pub(crate) fn click_partition(&mut self) {
        self.send(self.model().snapshot.partition_command.clone().expect("the button is enabled"));
    }

    pub(crate) fn type_key(&mut self, key: &str) {
        self.send(SelectionMessage::SetKey(key.to_owned()));
    }

    pub(crate) fn set_quorum(&mut self, n: u16, r: u16, w: u16) {
        self.send(Command::Quorum { n, r, w });
    }

    pub(crate) fn change_settings(&mut self, change: impl FnOnce(&mut Settings)) {
        let mut settings = self.cluster().settings;
        change(&mut settings);
        self.send(Command::Settings(Box::new(settings)));
    }

    pub(crate) fn show_predictions(&mut self) {
        self.look(ViewKind::Compare);
        self.send(LayoutMessage::ShowTable(CompareTable::Predicted));
    }

    pub(crate) fn show_ranges(&mut self) {
        self.send(LayoutMessage::ShowPicture(Picture::Ranges));
    }

    pub(crate) fn show_all_keys(&mut self) {
        self.send(LayoutMessage::ShowPicture(Picture::AllKeys));
    }

    pub(crate) fn show_one_key(&mut self) {
        self.send(LayoutMessage::ShowPicture(Picture::OneKey));
    }

    pub(crate) fn look(&mut self, view: ViewKind) {
        self.send(LayoutMessage::ShowView(view));
    }

    /// Clicks an action that the caption offers.
    #[track_caller]
    pub(crate) fn take(&mut self, offer: Offer) {
        assert!(
            self.model().snapshot.offers.contains(&offer),
            "{offer:?} is not offered: {}",
            self.caption()
        );
        self.send(offer);
    }

    /// The room for which [`Self::scene`] lays out a picture.
    pub(crate) const SCENE_SIZE: Size = Size { width: 990.0, height: 470.0 };

    /// Returns the picture of the open view on a laptop.
    #[track_caller]
    pub(crate) fn scene(&self) -> Scene {
        scene_of(&self.viewer, Self::SCENE_SIZE).expect("the view has a scene")
    }

    pub(crate) fn open_panel(&mut self, panel: SidePanel) {
        self.send(LayoutMessage::ShowPanel(Some(panel)));
    }

    /// Chooses a speed as a URL writes it, such as `1-30` or `auto~4`.
    pub(crate) fn set_speed(&mut self, speed: &str) {
        self.send(TimeMessage::SetSpeed(SpeedChoice::parse(speed).expect("a speed")));
    }

    pub(crate) fn play(&mut self) {
        self.send(TimeMessage::Play(true));
    }

    /// Stops time. A test that holds an explanation sends the message itself.
    pub(crate) fn pause(&mut self) {
        self.send(TimeMessage::Play(false));
        if self.model().snapshot.motions.is_held() {
            self.send(SelectionMessage::PointAt(None));
        }
    }

    pub(crate) fn step(&mut self) {
        self.send(TimeMessage::StepForward);
    }

    /// Plays until the view meets a condition, and pauses.
    #[track_caller]
    pub(crate) fn play_until(&mut self, is_met: impl Fn(&ViewModel) -> bool) {
        self.play();
        self.wait_until(is_met);
        self.pause();
    }

    /// Plays until a moment of virtual time or a little later, and pauses.
    #[track_caller]
    pub(crate) fn play_to(&mut self, moment: Instant) {
        self.play_until(|model| model.snapshot.frame.now >= moment);
    }

    pub(crate) fn play_for_ms(&mut self, virtual_ms: u64) {
        self.play_to(Instant::from_us(self.now().as_us() + virtual_ms * 1_000));
    }

    pub(crate) fn scrub_to(&mut self, moment: Instant) {
        self.send(TimeMessage::ToMoment(moment));
    }

    /// Shares the run, and returns the fragment of the link.
    pub(crate) fn share(&mut self) -> String {
        self.send(RunMessage::CopyLink);
        let (_, fragment) = self.clipboard().and_then(|link| link.split_once('#')).expect("a link");
        fragment.to_owned()
    }

    /// Returns the cluster as the view shows it.
    pub(crate) fn cluster(&self) -> Frame {
        self.model().snapshot.frame.clone()
    }

    pub(crate) fn now(&self) -> Instant {
        self.model().snapshot.frame.now
    }

    /// Returns the time and the digest, which together identify a moment of a run.
    pub(crate) fn moment(&self) -> (Instant, String) {
        (self.now(), self.model().snapshot.frame.digest.clone())
    }

    #[track_caller]
    pub(crate) fn operation(&self) -> OperationFrame {
        self.model().snapshot.frame.operation.clone().expect("an operation is selected")
    }

    pub(crate) fn is_up(&self, node: NodeId) -> bool {
        self.model().snapshot.frame.nodes[node.index()].up
    }

    /// Returns the values that a replica of the selected key holds.
    pub(crate) fn values_at(&self, node: NodeId) -> Vec<String> {
        let replicas = self.cluster().key.expect("a key is selected").replicas;
        let replica = replicas.into_iter().find(|replica| replica.node == node).expect("a replica");
        replica.versions.into_iter().filter_map(|version| version.value).collect()
    }

    /// Returns the line of the Staleness tile.
    pub(crate) fn stale_count(&self) -> String {
        ringside_lab::views::tiles::staleness(self.viewer.lab(), false).line
    }

    /// Returns the caption as the app shows it.
    pub(crate) fn caption(&self) -> String {
        self.model().caption.to_string()
    }

    /// Returns the choices of the question in the caption with their hands, or `None` if the caption is no question.
    pub(crate) fn choices(&self) -> Option<Vec<(String, u32)>> {
        match &self.model().caption {
            ShownCaption::Question { choices, .. } => Some(choices.clone()),
            _ => None,
        }
    }

    /// Returns the explanation on the card "Why?".
    #[track_caller]
    pub(crate) fn explanation(&self) -> Explanation {
        match self.model().snapshot.why.as_deref() {
            Some(Why::Explained(explanation)) => explanation.clone(),
            other => panic!("the card has no explanation: {other:?}"),
        }
    }

    /// Returns the text of the notice, which is empty if there is none.
    pub(crate) fn notice(&self) -> String {
        self.model().notice.as_ref().map_or_default(|notice| notice.text.clone())
    }

    /// Returns the event log, one line after the other.
    pub(crate) fn log(&self) -> String {
        self.model()
            .snapshot
            .log
            .iter()
            .map(|line| line.text.as_str())
            .collect::<Vec<_>>()
            .join("\n")
    }
}

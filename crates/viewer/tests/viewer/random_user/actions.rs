//! What the random user can do, and what can happen to their browser.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::strategy::Union;
use ringside_lab::settings::Order;
use ringside_lab::story::Picture;
use ringside_lab::twins::TwinSetting;
use ringside_lab::{Command, Duration, Instant, Level, NodeId, Person, Planned, Settings};
use ringside_teaching::lesson::LESSONS;
use ringside_viewer::WindowMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::panels::find::FindMessage;
use ringside_viewer::panels::settings::{Control, SettingsMessage};
use ringside_viewer::runs::navigation::{RunMessage, StoryMessage};
use ringside_viewer::state::group_action::GroupAction;
use ringside_viewer::state::layout::{ChartSpan, SidePanel};
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::tokens::TokenChoice;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::gossip::GossipViewMessage;
use ringside_viewer::views::merkle::MerkleMessage;
use ringside_viewer::views::twins::{CompareWith, TwinsMessage};
use ringside_viewer::views::versions::VersionsMessage;
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{
    BrowserMessage, FormMessage, LayoutMessage, Mechanism, Message, SelectionMessage, Shortcut,
    TimeMessage, Timer,
};

use crate::harness::Tab;

pub(super) const SCENARIOS: [&str; 5] =
    ["healthy", "partition", "lecture-cart", "sloppy-quorum", "failed-write"];

/// Values that a teacher types: short ones that they repeat, lists, long ones, numbers, and other scripts.
const VALUES: [&str; 10] = [
    "milk",
    "blue",
    "milk, eggs",
    "eggs, tea, jam",
    "a note that is much too long for any card or sentence",
    "Donaudampfschifffahrtsgesellschaft",
    "1,000",
    "42",
    "牛奶, 鸡蛋",
    "שלום עולם",
];

/// A step of a visit. What depends on the view is chosen when the step is performed.
#[derive(Clone, Debug)]
pub(super) enum Action {
    Send(Message),
    ClickPartition,
    ChangeStore(fn(&mut Settings)),
    TakeOffer(Index),
    /// Clicks a mark, a range or a bar of "All keys".
    ClickCase(Index),
    /// Partitions the nodes whose bits are set.
    DrawPartition(u8),
    Scrub(Index),
    ClickColumn(Index),
    ClickWhy,
    HoldMessage(Index),
    ActOnGroup(Index, GroupAction),
    OpenScenario(&'static str),
    EnterScenario(&'static str),
    Wait(u32),
    Reload,
    Back,
    Forward,
    /// Lets parts arrive late, and work outlast its budget.
    SlowDown(bool),
    DeliverChunk(Index),
    /// Lets a part that is on its way fail.
    LoseChunk(Index),
    RunWorker(WorkerKind),
    /// Pauses, and waits for everything that is on its way.
    Settle,
}

impl Action {
    pub(super) fn perform(&self, tab: &mut Tab) {
        let model = tab.model();
        let snapshot = &model.snapshot;
        let message: Option<Message> = match self {
            Self::Send(message) => Some(message.clone()),
            Self::ClickPartition => snapshot.partition_command.clone().map(Message::from),
            Self::ChangeStore(change) => return tab.change_settings(change),
            Self::TakeOffer(index) => pick(*index, &snapshot.offers).map(Message::from),
            Self::ClickCase(index) => {
                let scene = model.layout.shows_all_keys().then(|| tab.scene());
                let cases = scene.into_iter().flat_map(|scene| {
                    let bars = scene.case_buttons.into_iter().map(|button| button.message);
                    scene.cases.into_iter().map(|(_, message)| message).chain(bars)
                });
                pick(*index, &cases.collect::<Vec<_>>()).map(Message::from)
            }
            Self::DrawPartition(bits) => {
                let side = (0..5).filter(|node| bits & (1 << node) != 0).map(NodeId);
                Some(Command::Partition(side.collect()).into())
            }
            Self::Scrub(index) => {
                let to_us = index.index(snapshot.position.furthest.as_us() as usize + 1);
                Some(TimeMessage::ToMoment(Instant::from_us(to_us as u64)).into())
            }
            Self::ClickColumn(index) => pick(*index, &snapshot.position.columns)
                .map(|column| TimeMessage::ToColumn(column).into()),
            Self::ClickWhy => {
                snapshot.ring.answer.as_ref().map(|answer| Message::Explain(answer.request))
            }
            Self::HoldMessage(index) => {
                let shown = pick(*index, &tab.viewer.moving_messages());
                shown.map(|shown| SelectionMessage::ToggleMessageMenu(shown.flight.id).into())
            }
            Self::ActOnGroup(index, action) => pick(*index, &snapshot.frame.groups())
                .map(|group| Message::ActOnGroup(group, *action)),
            other => return other.perform_in_browser(tab),
        };
        if let Some(message) = message {
            tab.send(message);
        }
    }

    fn perform_in_browser(&self, tab: &mut Tab) {
        match *self {
            Self::OpenScenario(name) => tab.open_built_in(name),
            Self::EnterScenario(name) => tab.enter(&format!("?scenario={name}")),
            Self::Wait(real_ms) => tab.wait_ms(real_ms),
            Self::Reload => tab.reload(),
            Self::Back => tab.back(),
            Self::Forward => tab.forward(),
            Self::SlowDown(is_slow) => {
                tab.browser.has_slow_network = is_slow;
                tab.browser.work_ms.set(if is_slow { 30.0 } else { 0.0 });
                if !is_slow && !tab.loading.is_empty() {
                    tab.deliver_chunk(0);
                }
            }
            Self::DeliverChunk(_) | Self::LoseChunk(_) if tab.loading.is_empty() => {}
            Self::DeliverChunk(index) => tab.deliver_chunk(index.index(tab.loading.len())),
            Self::LoseChunk(index) => {
                let index = index.index(tab.loading.len());
                tab.browser.missing = vec![tab.loading[index]];
                tab.deliver_chunk(index);
                tab.browser.missing.clear();
            }
            Self::RunWorker(kind) => _ = tab.run_worker(kind),
            Self::Settle => {
                Self::SlowDown(false).perform(tab);
                // A story that is being prepared, or a part that arrives, starts time again.
                for _ in 0..3 {
                    tab.pause();
                    tab.frame();
                }
                tab.wait_ms(800);
                assert!(
                    !tab.model().playing && !tab.has_timer(Timer::Work),
                    "the app comes to rest"
                );
            }
            _ => unreachable!("{self:?} is a message"),
        }
    }
}

fn pick<T: Clone>(index: Index, items: &[T]) -> Option<T> {
    (!items.is_empty()).then(|| index.get(items).clone())
}

fn one_of<M: Into<Message>>(messages: impl IntoIterator<Item = M>) -> BoxedStrategy<Action> {
    let messages: Vec<Message> = messages.into_iter().map(Into::into).collect();
    select(messages).prop_map(Action::Send).boxed()
}

fn nodes() -> impl Iterator<Item = NodeId> {
    (0..5).map(NodeId)
}

fn requests() -> BoxedStrategy<Action> {
    let through = nodes().map(|node| FormMessage::SetCoordinator(Some(node)));
    prop_oneof![
        3 => one_of([Verb::Put, Verb::Put, Verb::Get, Verb::Get, Verb::Delete].map(Message::Request)),
        1 => one_of(through),
        3 => one_of(VALUES.map(|value| FormMessage::SetValue(value.to_owned()))),
        2 => one_of([Verb::Put, Verb::Put, Verb::Get].map(|verb| Message::RequestAs(Person::SECOND, verb))),
        2 => any::<Index>().prop_map(Action::TakeOffer),
        1 => one_of([
            FormMessage::SetPerson(Person::FIRST),
            FormMessage::SetPerson(Person::SECOND),
            FormMessage::SetCoordinator(None),
        ]),
    ]
    .boxed()
}

fn changes() -> BoxedStrategy<Action> {
    let faults = nodes().flat_map(|node| {
        [
            Command::Crash(node).into(),
            Command::Restart(node).into(),
            Command::SlowSender { node, by: Duration::from_ms(200) }.into(),
            Message::from(Command::Plan(Planned {
                at: Duration::from_ms(2_000),
                command: Box::new(Command::Restart(node)),
            })),
            SelectionMessage::InspectNode(node).into(),
        ]
    });
    let mechanisms = Mechanism::MAIN.into_iter().chain([Mechanism::Gossip]);
    let switches = mechanisms.flat_map(|mechanism| {
        [true, true, false].map(|on| Message::SwitchMechanism(mechanism, on))
    });
    prop_oneof![
        3 => Just(Action::ClickPartition),
        2 => (1..31_u8).prop_map(Action::DrawPartition),
        1 => one_of([Shortcut::Heal]),
        3 => one_of(faults),
        2 => (1..=4_u16, 1..=3_u16, 1..=3_u16).prop_map(|(n, r, w)| Action::Send(Command::Quorum { n, r, w }.into())),
        3 => one_of(switches),
        1 => one_of([Message::AddNode]),
        1 => one_of([true, false].map(Message::SwitchTraffic)),
        2 => one_of([Message::Undo, Message::Undo, Message::Redo]),
        1 => any::<Index>().prop_map(Action::HoldMessage),
    ]
    .boxed()
}

/// Chooses a store in which "All keys" has other things to say than in the usual one.
pub(super) fn other_store() -> impl Strategy<Value = Action> {
    select(vec![
        Action::ChangeStore(|settings| {
            settings.quorum.sloppy = true;
            settings.gossip.on = false;
        }),
        Action::ChangeStore(|settings| settings.versions.order = Order::LastWriteWins),
        Action::Send(SettingsMessage::Set(Control::Centres, "2".to_owned()).into()),
        Action::Send(SettingsMessage::Set(Control::Preset, "shared keys".to_owned()).into()),
        Action::Send(
            Command::Levels { read: Some(Level::LocalQuorum), write: Some(Level::LocalQuorum) }
                .into(),
        ),
        Action::Send(
            Command::Levels { read: Some(Level::LocalOne), write: Some(Level::EachQuorum) }.into(),
        ),
    ])
}

fn settings() -> BoxedStrategy<Action> {
    let others = [
        (Control::Delay, "my own"),
        (Control::Delay, "Yammer"),
        (Control::Zones, "1"),
        (Control::Rate, "many"),
    ];
    let values = crate::settings::VALUES.into_iter().chain(others);
    prop_oneof![
        1 => one_of([LayoutMessage::ShowPanel(Some(SidePanel::Settings))]),
        2 => (any::<Index>(), select(&GroupAction::ALL)).prop_map(|(group, action)| Action::ActOnGroup(group, action)),
        2 => other_store(),
        6 => one_of(values.map(|(control, text)| SettingsMessage::Set(control, text.to_owned()))),
    ]
    .boxed()
}

fn time() -> BoxedStrategy<Action> {
    let speeds = ["auto", "auto~4", "1-30", "1"].into_iter().filter_map(SpeedChoice::parse);
    prop_oneof![
        3 => one_of([Shortcut::PlayOrPause]),
        3 => one_of([TimeMessage::StepForward, TimeMessage::StepBack]),
        1 => one_of(speeds.map(TimeMessage::SetSpeed)),
        2 => any::<Index>().prop_map(Action::Scrub),
        1 => any::<Index>().prop_map(Action::ClickColumn),
        2 => one_of([Shortcut::ToStart, Shortcut::ToEnd, Shortcut::ToMark { forward: true }, Shortcut::ToMark { forward: false }]),
        1 => one_of([TimeMessage::SwitchBranch(0).into(), TimeMessage::SwitchBranch(1).into(), Message::TakeOffer(Offer::Measure)]),
    ]
    .boxed()
}

fn guides() -> BoxedStrategy<Action> {
    prop_oneof![
        6 => one_of([Shortcut::RemoteKey { forward: true }]),
        1 => one_of([Shortcut::RemoteKey { forward: false }, Shortcut::TellStory]),
        2 => one_of::<Message>([StoryMessage::Close.into(), RunMessage::BackToGuide.into(), StoryMessage::Next.into()]),
        1 => one_of([Message::CloseTour, RunMessage::OpenTour(4).into()]),
        1 => one_of(LESSONS.iter().map(|&name| LessonMessage::Open(name.to_owned()))),
        1 => one_of([LessonMessage::Close, LessonMessage::Pick(0), LessonMessage::OpenFreePlay, LessonMessage::GradeAndShare]),
    ]
    .boxed()
}

fn views() -> BoxedStrategy<Action> {
    let panels = [SidePanel::Request, SidePanel::Why, SidePanel::Guarantees, SidePanel::Details];
    let panels = panels.map(Some).into_iter().chain([None]);
    prop_oneof![
        1 => one_of([ChartSpan::LastMinute, ChartSpan::WholeRun].map(LayoutMessage::SetChartSpan)),
        2 => one_of(Picture::ALL.map(LayoutMessage::ShowPicture)),
        3 => one_of(ViewKind::ALL.map(LayoutMessage::ShowView)),
        1 => one_of(panels.map(LayoutMessage::ShowPanel)),
        1 => one_of(["colour", "k1", ""].map(|key| SelectionMessage::SetKey(key.to_owned()))),
        1 => Just(Action::ClickWhy),
        3 => one_of::<Message>([
            VersionsMessage::Replace(Some("merged".to_owned())).into(),
            VersionsMessage::Merge.into(),
            VersionsMessage::MakeConflict.into(),
            MerkleMessage::LoseWrite.into(),MerkleMessage::AddKeysAndLoseWrite.into(), MerkleMessage::Compare.into(), MerkleMessage::ChoosePair([NodeId(1), NodeId(2)]).into(),
            GossipViewMessage::SetSubject(NodeId(1)).into(),
            TwinsMessage::Compare(CompareWith::Setting(TwinSetting::W(1))).into(),
            TwinsMessage::Compare(CompareWith::Run(1)).into(),
            TwinsMessage::ToNextDifference.into(),
            FindMessage::Open(None).into(),
            FindMessage::Start.into(),
            WindowMessage::Open.into(),
        ]),
    ]
    .boxed()
}

fn navigation() -> BoxedStrategy<Action> {
    prop_oneof![
        2 => select(&SCENARIOS[..]).prop_map(Action::OpenScenario),
        1 => select(&SCENARIOS[..]).prop_map(Action::EnterScenario),
        1 => one_of(TokenChoice::LISTED.map(RunMessage::SetVirtualNodes)),
        3 => one_of([RunMessage::Reset, RunMessage::OpenTour(2), RunMessage::ReplayOpening, RunMessage::CopyLink]),
        3 => Just(Action::Reload),
        2 => select(vec![Action::Back, Action::Back, Action::Forward]),
    ]
    .boxed()
}

fn late_effects() -> BoxedStrategy<Action> {
    prop_oneof![
        2 => prop::bool::weighted(0.7).prop_map(Action::SlowDown),
        3 => any::<Index>().prop_map(Action::DeliverChunk),
        1 => any::<Index>().prop_map(Action::LoseChunk),
        1 => one_of([BrowserMessage::RetryChunks]),
        1 => select(vec![WorkerKind::Prover, WorkerKind::Finder]).prop_map(Action::RunWorker),
    ]
    .boxed()
}

pub(super) fn action() -> impl Strategy<Value = Action> {
    let waits = select(vec![50, 200, 800, 2_000]).prop_map(Action::Wait).boxed();
    Union::new_weighted(vec![
        (7, requests()),
        (4, changes()),
        (2, settings()),
        (4, time()),
        (3, guides()),
        (3, views()),
        (2, navigation()),
        (2, late_effects()),
        (5, waits),
    ])
}

/// An action of a teacher who records a lecture.
pub(super) fn recorded_action() -> impl Strategy<Value = Action> {
    let waits = select(vec![50, 800, 7_000]).prop_map(Action::Wait).boxed();
    Union::new_weighted(vec![
        (7, requests()),
        (4, changes()),
        (2, settings()),
        (1, time()),
        (3, views()),
        (4, waits),
    ])
}

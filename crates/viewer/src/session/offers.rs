//! Offers: the buttons below the caption that suggest the user's next action, such as "Heal" or "Read".
//!
//! These offers depend on the state of the run. The views add theirs, and the guide's steps take the place of all.

use ringside_lab::frame::{Frame, OperationFrame};
use ringside_lab::pace::next_change_before_rest;
use ringside_lab::present::{present_traffic, usual_traffic};
use ringside_lab::scenario::{Distribution, LatencyModel, Service, Workload};
use ringside_lab::settings::Order;
use ringside_lab::story::Picture;
use ringside_lab::timeline::Among;
use ringside_lab::views::ring::{RingFrame, Topic};
use ringside_lab::{Command, Duration, Endpoint, Lab, NodeId, Operation, Person};
use ringside_teaching::lesson::LESSONS;

use super::Session;
use super::advance::has_reads;
use crate::message::{LectureMessage, LessonMessage, PuzzleMessage, RunMessage};
use crate::state::embedding::Embedding;
use crate::state::layout::{ChartChooser, SettingsGroup, SidePanel};
use crate::state::offer::Offer;
use crate::state::proposals::merge_values;
use crate::state::request_form::Verb;
use crate::state::tokens::TokenChoice;
use crate::state::view::ViewKind;
use crate::views::cases::spec::CaseMessage;
use crate::views::merkle::spec::MerkleMessage;
use crate::views::versions::spec::VersionsMessage;

/// The time in which the app's traffic reads and writes each of its busy keys several times.
const BRIEF_HEALING: Duration = Duration::from_secs(2);

impl Session {
    /// Lists the actions that suit the state of the run, the likeliest first.
    pub(crate) fn offers(&self, frame: &Frame, ring: &RingFrame) -> Vec<Offer> {
        if !self.may_offer() {
            return Vec::new();
        }
        if self.layout.view() == ViewKind::Staleness && !has_reads(self.lab().workload()) {
            let start =
                if self.lab().workload().on { Offer::StartReads } else { Offer::StartTraffic };
            return vec![start, Offer::Measure];
        }
        // A rewound run gets no other offers, and a picture of the whole cluster makes its own.
        if self.run.timeline.is_in_the_past() || self.hides_key() {
            return Vec::new();
        }
        if let Some(write) =
            frame.operation.as_ref().filter(|write| self.state_before_failed(write).is_some())
        {
            let rewind = Offer::RewindWithW(write.counted_votes.len() as u16);
            return vec![rewind, Offer::Heal];
        }
        // If scheduled commands or a workload are making requests, the app selects each request automatically. The
        // selected key would then change before the user could click, so offer nothing about it.
        let has_script = self.selection_follows_run() && frame.planned_command_count > 0;
        if self.layout.view() != ViewKind::Ring || has_script {
            return Vec::new();
        }
        // A sloppy quorum uses fallbacks only once the nodes suspect the failed node, so offer to skip to that time.
        if frame.read_guarantee.is_sloppy
            && self.lab().is_fault_unnoticed()
            && !self.skips_idle_time()
        {
            return vec![Offer::SkipToSuspicion];
        }
        match ring.topic {
            _ if self.follows_workload() && self.lab().has_own_activity() => Vec::new(),
            Topic::Repair(repair) if repair.kind.is_anti_entropy() => vec![Offer::ShowTrees],
            _ if self.is_at_rest(frame) => self.offers_at_rest(frame, ring),
            _ => Vec::from_iter(lagging_replica(self.lab(), frame, ring).map(Offer::ReadFrom)),
        }
    }

    /// Whether the user is free to act: the app has controls, and the guide leaves the choice to the user.
    pub(crate) fn may_offer(&self) -> bool {
        !self.is_read_only() && self.guide.allows_offers()
    }

    /// Whether the user can only watch, because the app is a read-only embedding or the second window.
    pub(crate) fn is_read_only(&self) -> bool {
        matches!(self.embedding(), Some(Embedding::ReadOnly | Embedding::SecondWindow))
    }

    /// Whether the run is at rest: the shown request has ended, and nothing more will happen to the key unless the user
    /// acts.
    fn is_at_rest(&self, frame: &Frame) -> bool {
        let request = frame.operation.as_ref().map(|operation| operation.request);
        next_change_before_rest(self.lab(), self.selection.shown_key().unwrap_or_default(), request)
            .is_none()
    }

    /// Lists the offers for a run at rest. The offers guide the user first to cause a conflict or a stale replica, and
    /// then to resolve that problem.
    fn offers_at_rest(&self, frame: &Frame, ring: &RingFrame) -> Vec<Offer> {
        let user_answer = ring.answer.as_ref().filter(|answer| answer.person.is_some());
        let is_read =
            frame.operation.as_ref().is_some_and(|operation| operation.operation == Operation::Get);
        if user_answer.is_some() && frame.operation.as_ref().is_some_and(has_siblings) {
            return vec![Offer::Merge];
        }
        // During a partition, the sequence is: Ann (`Person::FIRST`) writes, Ben writes on the other side, and the user
        // heals.
        if !self.lab().sides().is_empty() {
            return match user_answer.and_then(|answer| answer.person) {
                Some(Person::FIRST) if !is_read => vec![Offer::WriteAsBen],
                None if ring.lagging_replicas.is_empty() => vec![Offer::Write],
                _ => vec![Offer::Heal],
            };
        }
        if let Some(down_node) =
            ring.lagging_replicas.iter().find(|node| !frame.nodes[node.index()].up)
        {
            return vec![Offer::Restart(*down_node)];
        }
        // The replicas hold conflicting versions. Offer a read first. If that read did not return the siblings, offer
        // to raise R to N.
        if ring.has_conflict {
            let n = frame.quorum.n();
            let r = frame.quorum.r();
            return match user_answer.filter(|_| is_read) {
                Some(answer) if answer.values.is_some() && r < n => vec![Offer::ChangeR(r, n)],
                Some(_) => Vec::new(),
                None => vec![Offer::Read],
            };
        }
        match ring.lagging_replicas.first() {
            Some(stale_node) => vec![Offer::ReadFrom(*stale_node), Offer::ShowTrees],
            // A wrong clock shows only under last write wins, in a write that its node coordinates.
            None if user_answer.is_none() => {
                let skewed = frame.nodes.iter().find(|node| node.up && node.skew_us != 0);
                Vec::from_iter(skewed.map(|node| match frame.settings.order() {
                    Order::LastWriteWins => Offer::WriteThrough(node.id),
                    Order::Dotted | Order::Plain => Offer::LastWriteWins,
                }))
            }
            None => Vec::new(),
        }
    }

    /// Returns the offer that a presenter's remote takes. A teacher must not leave their demo by one of its keys.
    pub(super) fn offer_for_remote(&self) -> Option<Offer> {
        if self.first_offer == Some(Offer::ContinueStep) {
            return Some(Offer::SkipAhead);
        }
        self.first_offer.filter(|offer| {
            let leads_away = matches!(
                offer,
                Offer::Measure | Offer::WatchAgain | Offer::Explain(_) | Offer::ShowAlert
            );
            !leads_away && !offer.opens_course()
        })
    }

    pub(super) fn perform_offer(&mut self, offer: Offer) {
        if matches!(offer, Offer::StartTraffic | Offer::StartReads | Offer::Measure)
            && self.layout.shows_one_write()
        {
            self.layout.chart_chooser = ChartChooser::Traffic;
        }
        let quorum = self.lab().cluster().quorum();
        match offer {
            Offer::ChangeR(_, r) => self.set_r_and_w(r, quorum.w()),
            Offer::ChangeW(_, w) => self.set_r_and_w(quorum.r(), w),
            Offer::UseMajorities(size) => self.set_r_and_w(size, size),
            Offer::Use(choice) => _ = self.execute_user_command(choice.command()),
            Offer::WatchLive | Offer::ShowOverTime => self.watch_live(Picture::OverTime),
            Offer::ChangeSlos => self.show_settings(Some(SettingsGroup::Slos)),
            Offer::BackToOwnRun => self.post(RunMessage::BackToOwnRun),
            Offer::RewindWithW(w) => self.repeat_with_w(w),
            Offer::Write => self.send_offered_write(None),
            Offer::WriteAsBen => self.send_request_as(Person::SECOND, Verb::Put),
            Offer::WriteThrough(node) => self.send_offered_write(Some(node)),
            Offer::Read => self.send_request(Verb::Get, None),
            Offer::ReadFrom(node) => self.send_request(Verb::Get, Some(node)),
            Offer::Merge if self.layout.view() == ViewKind::Versions => {
                self.post(VersionsMessage::Merge);
            }
            Offer::Merge => self.merge_read_siblings(),
            Offer::MakeConflict | Offer::UpdateTwice => self.post(VersionsMessage::MakeConflict),
            Offer::LoseWrite => self.post(MerkleMessage::LoseWrite),
            Offer::AddKeysAndLoseWrite => self.post(MerkleMessage::AddKeysAndLoseWrite),
            Offer::CompareTrees => self.post(MerkleMessage::Compare),
            Offer::Partition => self.partition_selected_or_default(),
            Offer::Heal => _ = self.execute_user_command(Command::Heal),
            Offer::PartitionAgain => self.partition_again(),
            Offer::Crash(node) => _ = self.execute_user_command(Command::Crash(node)),
            Offer::Restart(node) => _ = self.execute_user_command(Command::Restart(node)),
            Offer::SwitchOn(mechanism) => self.switch_mechanism(mechanism, true),
            Offer::LastWriteWins => self.use_timestamps(),
            Offer::AddNode => self.add_node(),
            Offer::UseRandomTokens(number) => {
                self.post(RunMessage::SetVirtualNodes(TokenChoice::Random(number)));
            }
            Offer::MakeKeyHot | Offer::RaiseRate | Offer::LimitNodes => self.change_load(offer),
            Offer::StartTraffic => self.switch_traffic(true),
            Offer::StartReads => self.set_traffic(Workload { on: true, ..usual_traffic() }),
            Offer::ShowNodes => self.layout.choose_chart(Picture::Nodes, ChartChooser::User),
            Offer::Show(kind) => self.post(CaseMessage::Show(kind, Among::All)),
            Offer::ShowLatestRequest => self.post(CaseMessage::ShowLatestRequest),
            Offer::ShareKeys => self.post(CaseMessage::ShareKeys),
            Offer::ShowWindows => self.watch_live(Picture::AfterWrite),
            Offer::ContinueStep => self.set_playing(true),
            Offer::PlayOn => self.play_without_script(),
            Offer::Back(_) => self.post(CaseMessage::Back),
            Offer::Explain(request) => self.post(CaseMessage::Explain(request)),
            Offer::TuneRepairs => self.show_panel(Some(SidePanel::Measurements)),
            Offer::ShowTrees => self.show_merkle_trees(),
            Offer::SkipToSuspicion => self.skip_to_suspicion(),
            Offer::SkipAhead => self.skip_ahead(),
            Offer::CompareClocks => self.set_picture(Picture::Versions),
            Offer::ShowRanges => self.set_picture(Picture::Ranges),
            Offer::ShowAllKeys => self.set_picture(Picture::AllKeys),
            Offer::ShowAlert => self.show_runbook(),
            Offer::WatchAgain => self.watch_again(),
            Offer::TourPart(part) => self.post(RunMessage::OpenTour(part)),
            Offer::BackToLecture { .. } => self.post(LectureMessage::Next),
            Offer::BackTo(_) => self.post(RunMessage::BackToGuide),
            Offer::FirstLesson => self.post(LessonMessage::Open(LESSONS[0].to_owned())),
            Offer::Measure => self.start_measurement(),
            Offer::ContinueCourse => self.post(PuzzleMessage::ContinueCourse),
            Offer::EndTour => self.guide.end_tour(),
        }
    }

    /// Performs an offer that changes the traffic, or what the nodes can bear.
    fn change_load(&mut self, offer: Offer) {
        let traffic = self.lab().workload().clone();
        let command = match offer {
            Offer::MakeKeyHot => {
                let key_share = 1.0 / f64::from(traffic.keys);
                let distribution = Distribution::Hotspot { key_share, operation_share: 0.5 };
                Command::Workload(Workload { distribution, ..traffic })
            }
            Offer::RaiseRate => {
                Command::Workload(Workload { rate: 10.0 * traffic.rate, ..traffic })
            }
            _ => {
                let time = Some(LatencyModel::Constant(Duration::from_ms(1)));
                Command::Service(Service { time, ..self.lab().service().clone() })
            }
        };
        if self.execute_user_command(command).is_ok() {
            self.set_playing(true);
        }
    }

    fn use_timestamps(&mut self) {
        let mut settings = self.lab().cluster().settings().clone();
        settings.versions.order = Order::LastWriteWins;
        _ = self.execute_user_command(Command::Settings(Box::new(settings)));
    }

    fn show_runbook(&mut self) {
        self.layout.choose_chart(Picture::Slos, ChartChooser::User);
        self.show_panel(Some(SidePanel::Measurements));
    }

    fn set_r_and_w(&mut self, r: u16, w: u16) {
        let n = self.lab().cluster().quorum().n();
        _ = self.execute_user_command(Command::Quorum { n, r, w });
    }

    fn watch_live(&mut self, chart: Picture) {
        self.layout.choose_chart(chart, ChartChooser::Name);
        self.show_view(ViewKind::Staleness);
        if !present_traffic(self.lab()).on {
            self.switch_traffic(true);
        }
        self.set_playing(true);
    }

    fn partition_again(&mut self) {
        let sides = self.lab().sides();
        if self.execute_user_command(Command::Heal).is_ok() {
            self.run.timeline.advance_to(self.lab().now() + BRIEF_HEALING);
            for side in sides.into_iter().skip(1) {
                _ = self.execute(Command::Partition(side));
            }
        }
    }

    /// Lets the person who has just read siblings write one value that combines them.
    fn merge_read_siblings(&mut self) {
        let Some(read) = self.selected_operation() else { return };
        let (Some(person), Some(outcome)) = (Person::of(read.client), read.outcome) else { return };
        let values = outcome.versions.iter().filter_map(|version| version.value.as_deref());
        let value = self.typed_merge().or_else(|| Some(merge_values(&values.collect::<Vec<_>>())));
        let operation = Operation::Put;
        let form = self.request_form();
        _ = self.execute_user_command(Command::Ask {
            person,
            operation,
            key: read.key,
            value,
            through: form.chosen_coordinator.filter(|_| form.person == person),
            ttl: None,
        });
    }

    /// Opens the Merkle trees view. If the caption is about an anti-entropy exchange, the view follows that exchange.
    fn show_merkle_trees(&mut self) {
        let (_, ring) = self.build_and_record_frames();
        if let Topic::Repair(repair) = ring.topic
            && repair.kind.is_anti_entropy()
        {
            self.follow_exchange(repair.task);
        }
        // The view chooses two replicas that differ.
        self.selection.pair = None;
        self.show_view(ViewKind::Merkle);
    }
}

fn has_siblings(read: &OperationFrame) -> bool {
    read.outcome.as_ref().is_some_and(|outcome| {
        outcome.versions.len() > 1 && outcome.versions.iter().any(|version| version.value.is_some())
    })
}

/// Returns the replica that the shown write will reach last, once the write has succeeded.
fn lagging_replica(lab: &Lab, frame: &Frame, ring: &RingFrame) -> Option<NodeId> {
    let write = frame.operation.as_ref().filter(|write| write.operation != Operation::Get)?;
    write.outcome.as_ref().filter(|outcome| outcome.ok && frame.cuts.is_empty())?;
    let running = ring.lagging_replicas.iter().copied().filter(|node| frame.nodes[node.index()].up);
    running.max_by_key(|node| {
        let flight = lab
            .in_flight()
            .find(|flight| flight.request == write.request && flight.to == Endpoint::Node(*node));
        flight.map(|flight| (flight.held.is_some(), flight.arrives))
    })
}

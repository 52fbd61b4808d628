//! The settings in which a twin may differ. A twin is a second run that repeats the run on the screen (the shown run)
//! with one setting changed, so that the user can compare the two.

use std::ops::RangeInclusive;

use ringside_language::{Label, label, text};
use ringside_sim::{CoordinatorChoice, MAX_NODES, MessageId};
use ringside_staleness::pbs::Preset;
use ringside_store::settings::{Ask, Order, ReadRepair};
use ringside_store::{Instant, Settings};
use serde::Serialize;

use crate::format::rounded;
use crate::lab::Lab;
use crate::scenario::{Command, Planned};
use crate::scenario::{Legs, Scenario};

/// The one setting in which a twin differs from the shown run, with its value in the twin.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub enum TwinSetting {
    /// The number of replicas of a key.
    N(u16),
    /// The number of answers that a read needs.
    R(u16),
    /// The number of acknowledgements that a write needs.
    W(u16),
    /// Whether fallback nodes count towards a quorum.
    Sloppy(bool),
    /// Whether a read asks all N replicas or only R of them.
    Ask(Ask),
    /// Whether a read repairs stale replicas, and if so, before or after the reply to the client.
    ReadRepair(ReadRepair),
    /// Whether hinted handoff is on: writes are kept for unavailable replicas.
    Hints(bool),
    /// Whether replicas compare their Merkle trees.
    AntiEntropy(bool),
    /// Whether nodes gossip, and so can suspect one another.
    Gossip(bool),
    /// Whether a joining node first fetches the data of its ranges, and a leaving node first hands its data over.
    Streaming(bool),
    /// The rule by which one version replaces another.
    Versions(Order),
    /// Whether keys are linearizable registers.
    Register(bool),
    /// The latency preset for read and write messages, or `None` for the network's own latency model.
    Latency(Option<Preset>),
    /// The share of messages between nodes that are lost.
    Loss(f64),
    /// How clients choose the node that coordinates a request.
    Coordinator(CoordinatorChoice),
}

/// The selectable shares of lost messages.
const LOSS_SHARES: [f64; 5] = [0.0, 0.01, 0.05, 0.1, 0.2];
/// The highest N that can be selected.
const MAX_SELECTABLE_N: u16 = 7;

impl TwinSetting {
    /// Lists the alternatives for a run: for each setting, all selectable values except the current value. A setting
    /// without alternatives is left out.
    pub fn alternatives(lab: &Lab) -> Vec<Vec<Self>> {
        let quorum = lab.cluster().quorum();
        let max_n = lab.cluster().nodes().count().min(usize::from(MAX_SELECTABLE_N)) as u16;
        let min_n = quorum.r().max(quorum.w());
        // With data centres, N is the sum of their replica counts, so the twin cannot change N.
        let is_fixed =
            |setting: &Self| matches!(setting, Self::N(_)) && lab.cluster().placement().is_some();
        let alternatives = all_values(min_n..=max_n, 1..=quorum.n()).into_iter().map(|values| {
            let is_alternative = |setting: &Self| {
                setting.with_current_value(lab) != Some(*setting) && !is_fixed(setting)
            };
            values.into_iter().filter(is_alternative).collect()
        });
        alternatives.filter(|values: &Vec<Self>| !values.is_empty()).collect()
    }

    /// Lists every setting with its current value in a run. `Latency` is left out if the run has custom delays for
    /// reads and writes instead of a preset.
    pub fn all_current(lab: &Lab) -> Vec<Self> {
        // Only one value of each variant is needed, because `with_current_value` replaces the value.
        let one_of_each =
            all_values(1..=1, 1..=1).into_iter().filter_map(|values| values.first().copied());
        one_of_each.filter_map(|setting| setting.with_current_value(lab)).collect()
    }

    /// Finds a setting by the [name](Self::url_name) and the [value](Self::url_value) that it has in URLs. Returns
    /// `None` if there is no such setting or selectable value. A particular run may still not allow the value.
    pub fn find(name: &str, value: &str) -> Option<Self> {
        let all = all_values(1..=MAX_SELECTABLE_N, 1..=MAX_NODES);
        all.into_iter()
            .flatten()
            .find(|setting| setting.url_name() == name && setting.url_value() == value)
    }

    /// Returns the same variant as `self`, but with the value that the run has now. Returns `None` for `Latency` if the
    /// run has custom delays instead of a preset.
    pub fn with_current_value(self, lab: &Lab) -> Option<Self> {
        let cluster = lab.cluster();
        let quorum = cluster.quorum();
        let settings = cluster.settings();
        Some(match self {
            Self::N(_) => Self::N(quorum.n()),
            Self::R(_) => Self::R(quorum.r()),
            Self::W(_) => Self::W(quorum.w()),
            Self::Sloppy(_) => Self::Sloppy(settings.quorum.sloppy),
            Self::Ask(_) => Self::Ask(settings.quorum.ask),
            Self::ReadRepair(_) => Self::ReadRepair(settings.read_repair),
            Self::Hints(_) => Self::Hints(settings.hints.on),
            Self::AntiEntropy(_) => Self::AntiEntropy(settings.anti_entropy.on),
            Self::Gossip(_) => Self::Gossip(settings.gossip.on),
            Self::Streaming(_) => Self::Streaming(settings.streaming.on),
            Self::Versions(_) => Self::Versions(settings.versions.order),
            Self::Register(_) => Self::Register(settings.quorum.register),
            // The legs are the messages of reads and writes. `Legs::Custom` gives them custom delays.
            Self::Latency(_) => match &lab.run.legs {
                None => Self::Latency(None),
                Some(Legs::Preset(preset)) => Self::Latency(Some(*preset)),
                Some(Legs::Custom(_) | Legs::Measured(_)) => return None,
            },
            Self::Loss(_) => Self::Loss(cluster.channels().loss),
            Self::Coordinator(_) => Self::Coordinator(cluster.coordinator()),
        })
    }

    /// Returns the setting's name as it is written in URLs. Unlike its label, it never changes.
    pub const fn url_name(self) -> &'static str {
        match self {
            Self::N(_) => "N",
            Self::R(_) => "R",
            Self::W(_) => "W",
            Self::Sloppy(_) => "Quorum",
            Self::Ask(_) => "Reads ask",
            Self::ReadRepair(_) => "Read repair",
            Self::Hints(_) => "Hinted handoff",
            Self::AntiEntropy(_) => "Anti-entropy",
            Self::Gossip(_) => "Gossip",
            Self::Streaming(_) => "Streaming",
            Self::Versions(_) => "Versions",
            Self::Register(_) => "Linearizable register",
            Self::Latency(_) => "Latency",
            Self::Loss(_) => "Loss",
            Self::Coordinator(_) => "Coordinator",
        }
    }

    /// Returns the setting's name in the reader's language.
    pub fn display_name(&self) -> &'static str {
        self.label().text()
    }

    const fn label(self) -> Label {
        match self {
            Self::N(_) => label!("N"),
            Self::R(_) => label!("R"),
            Self::W(_) => label!("W"),
            Self::Sloppy(_) => label!("Quorum"),
            Self::Ask(_) => label!("Reads ask"),
            Self::ReadRepair(_) => label!("Read repair"),
            Self::Hints(_) => label!("Hinted handoff"),
            Self::AntiEntropy(_) => label!("Anti-entropy"),
            Self::Gossip(_) => label!("Gossip"),
            Self::Streaming(_) => label!("Streaming"),
            Self::Versions(_) => label!("Versions"),
            Self::Register(_) => label!("Linearizable register"),
            Self::Latency(_) => label!("Latency"),
            Self::Loss(_) => label!("Loss"),
            Self::Coordinator(_) => label!("Coordinator"),
        }
    }

    /// Returns the setting's value as it is written in URLs.
    pub fn url_value(self) -> String {
        let word = match self {
            Self::N(count) | Self::R(count) | Self::W(count) => return count.to_string(),
            Self::Loss(share) => return format!("{}%", (share * 1e4).round() / 1e2),
            Self::Latency(Some(preset)) => preset.name(),
            Self::Sloppy(true) => "sloppy",
            Self::Sloppy(false) => "strict",
            Self::Ask(Ask::All) => "all N",
            Self::Ask(Ask::Quorum) => "R only",
            Self::ReadRepair(ReadRepair::Off) => "off",
            Self::ReadRepair(ReadRepair::Asynchronous) => "after the reply",
            Self::ReadRepair(ReadRepair::Blocking) => "before the reply",
            Self::Versions(Order::Dotted) => "dotted vectors",
            Self::Versions(Order::Plain) => "plain vectors",
            Self::Versions(Order::LastWriteWins) => "last write wins",
            Self::Latency(None) => "the network’s own",
            Self::Coordinator(CoordinatorChoice::Replica) => "a replica",
            Self::Coordinator(CoordinatorChoice::Any) => "any node",
            Self::Coordinator(CoordinatorChoice::Fixed) => "always the same",
            Self::Coordinator(CoordinatorChoice::Fastest) => "the fastest",
            Self::Coordinator(CoordinatorChoice::Apart) => "no replica",
            Self::Hints(on)
            | Self::AntiEntropy(on)
            | Self::Gossip(on)
            | Self::Streaming(on)
            | Self::Register(on) => {
                if on {
                    "on"
                } else {
                    "off"
                }
            }
        };
        word.to_owned()
    }

    /// Returns the setting's value in the reader's language.
    pub fn display_value(&self) -> String {
        match (self, self.value_label()) {
            (_, Some(label)) => label.text().to_owned(),
            (Self::Loss(share), _) => text!("{number}%", number = rounded(share * 1e2, 2)),
            _ => self.url_value(),
        }
    }

    /// Returns the label of the setting's value, or `None` if the value is a number or the name of a preset.
    const fn value_label(self) -> Option<Label> {
        Some(match self {
            Self::N(_) | Self::R(_) | Self::W(_) | Self::Loss(_) | Self::Latency(Some(_)) => {
                return None;
            }
            Self::Sloppy(true) => label!("sloppy"),
            Self::Sloppy(false) => label!("strict"),
            Self::Ask(Ask::All) => label!("all N"),
            Self::Ask(Ask::Quorum) => label!("R only"),
            Self::ReadRepair(ReadRepair::Off) => label!("off"),
            Self::ReadRepair(ReadRepair::Asynchronous) => label!("after the reply"),
            Self::ReadRepair(ReadRepair::Blocking) => label!("before the reply"),
            Self::Versions(Order::Dotted) => label!("dotted vectors"),
            Self::Versions(Order::Plain) => label!("plain vectors"),
            Self::Versions(Order::LastWriteWins) => label!("last write wins"),
            Self::Latency(None) => label!("the network’s own"),
            Self::Coordinator(CoordinatorChoice::Replica) => label!("a replica"),
            Self::Coordinator(CoordinatorChoice::Any) => label!("any node"),
            Self::Coordinator(CoordinatorChoice::Fixed) => label!("always the same"),
            Self::Coordinator(CoordinatorChoice::Fastest) => label!("the fastest"),
            Self::Coordinator(CoordinatorChoice::Apart) => label!("not a replica"),
            Self::Hints(on)
            | Self::AntiEntropy(on)
            | Self::Gossip(on)
            | Self::Streaming(on)
            | Self::Register(on) => {
                if on {
                    label!("on")
                } else {
                    label!("off")
                }
            }
        })
    }

    /// Applies the setting to a scenario and to its scheduled commands.
    pub(super) fn apply(self, scenario: &mut Scenario) {
        let cluster = &mut scenario.cluster;
        match self {
            Self::N(n) => cluster.n = n,
            // Clear the consistency level, such as QUORUM, because it would override R or W.
            Self::R(r) => (cluster.r, cluster.read_level) = (r, None),
            Self::W(w) => (cluster.w, cluster.write_level) = (w, None),
            Self::Latency(preset) => scenario.network.legs = preset.map(Legs::Preset),
            Self::Loss(share) => scenario.network.loss = share,
            Self::Coordinator(choice) => cluster.coordinator = choice,
            _ => self.apply_to_store(&mut scenario.store),
        }
        for event in &mut scenario.events {
            if let Some(command) = self.adapt_command(&event.command) {
                event.command = command;
            }
        }
    }

    /// Adapts the commands of the shown run to the twin, and drops the commands that act on a single message.
    pub(super) fn adapt_commands(self, commands: &[(Instant, Command)]) -> Vec<(Instant, Command)> {
        let adapt = |(at, command): &(Instant, Command)| Some((*at, self.adapt_command(command)?));
        commands.iter().filter_map(adapt).collect()
    }

    /// Adapts a command so that it does not override the twin's setting. Returns `None` if the command acts on a single
    /// message. Such a command identifies the message by number, and the twin's messages are numbered differently.
    fn adapt_command(self, command: &Command) -> Option<Command> {
        Some(match (command, self) {
            (
                Command::Hold(_)
                | Command::Release(_)
                | Command::Drop(_)
                | Command::Duplicate(_)
                | Command::Delay { .. },
                _,
            ) => return None,
            (Command::Plan(planned), _) => {
                // `Command::Plan` schedules another command for later. `Command::Cancel` refers to planned commands by
                // number, so dropping one would shift the later numbers. If the planned command has to be dropped, plan
                // a command without effect in its place: the release of a message that does not exist.
                let no_op = Command::Release(MessageId(u64::MAX));
                let command = self.adapt_command(&planned.command).unwrap_or(no_op);
                Command::Plan(Planned { at: planned.at, command: Box::new(command) })
            }
            (&Command::Quorum { n: _, r, w }, Self::N(n)) => {
                Command::Quorum { n, r: r.min(n), w: w.min(n) }
            }
            (&Command::Quorum { n, r: _, w }, Self::R(r)) => Command::Quorum { n, r: r.min(n), w },
            (&Command::Quorum { n, r, w: _ }, Self::W(w)) => Command::Quorum { n, r, w: w.min(n) },
            (&Command::Levels { write, .. }, Self::R(_)) => Command::Levels { read: None, write },
            (&Command::Levels { read, .. }, Self::W(_)) => Command::Levels { read, write: None },
            (Command::Legs(_), Self::Latency(preset)) => Command::Legs(preset.map(Legs::Preset)),
            (Command::Loss(_), Self::Loss(share)) => Command::Loss(share),
            (Command::Coordinator(_), Self::Coordinator(choice)) => Command::Coordinator(choice),
            (Command::Settings(settings), _) => {
                let mut settings = settings.clone();
                self.apply_to_store(&mut settings);
                Command::Settings(settings)
            }
            _ => command.clone(),
        })
    }

    /// Applies this setting to the store's settings. Has no effect if `self` is a setting of the cluster or the
    /// network.
    const fn apply_to_store(self, settings: &mut Settings) {
        match self {
            Self::Sloppy(sloppy) => settings.quorum.sloppy = sloppy,
            Self::Ask(ask) => settings.quorum.ask = ask,
            Self::ReadRepair(repair) => settings.read_repair = repair,
            Self::Hints(on) => settings.hints.on = on,
            Self::AntiEntropy(on) => settings.anti_entropy.on = on,
            Self::Gossip(on) => settings.gossip.on = on,
            Self::Streaming(on) => settings.streaming.on = on,
            Self::Versions(order) => settings.versions.order = order,
            Self::Register(on) => settings.quorum.register = on,
            Self::N(_)
            | Self::R(_)
            | Self::W(_)
            | Self::Latency(_)
            | Self::Loss(_)
            | Self::Coordinator(_) => {}
        }
    }
}

/// Returns one list for each setting, with all its selectable values. N comes from `n_range`, and R and W come from
/// `quorum_range`.
fn all_values(
    n_range: RangeInclusive<u16>,
    quorum_range: RangeInclusive<u16>,
) -> [Vec<TwinSetting>; 15] {
    let off_and_on = [false, true];
    let version_orders = [Order::Dotted, Order::Plain, Order::LastWriteWins];
    let repairs = [ReadRepair::Off, ReadRepair::Asynchronous, ReadRepair::Blocking];
    let coordinators = [
        CoordinatorChoice::Replica,
        CoordinatorChoice::Any,
        CoordinatorChoice::Fixed,
        CoordinatorChoice::Fastest,
        CoordinatorChoice::Apart,
    ];
    let presets = Preset::ALL.into_iter().map(Some).chain([None]);
    [
        n_range.map(TwinSetting::N).collect(),
        quorum_range.clone().map(TwinSetting::R).collect(),
        quorum_range.map(TwinSetting::W).collect(),
        repairs.map(TwinSetting::ReadRepair).to_vec(),
        off_and_on.map(TwinSetting::Hints).to_vec(),
        off_and_on.map(TwinSetting::AntiEntropy).to_vec(),
        off_and_on.map(TwinSetting::Sloppy).to_vec(),
        version_orders.map(TwinSetting::Versions).to_vec(),
        presets.map(TwinSetting::Latency).collect(),
        LOSS_SHARES.map(TwinSetting::Loss).to_vec(),
        off_and_on.map(TwinSetting::Gossip).to_vec(),
        off_and_on.map(TwinSetting::Streaming).to_vec(),
        [Ask::All, Ask::Quorum].map(TwinSetting::Ask).to_vec(),
        off_and_on.map(TwinSetting::Register).to_vec(),
        coordinators.map(TwinSetting::Coordinator).to_vec(),
    ]
}

//! Draws any command and any change of a setting. A new command or setting does not compile until it is drawn here.

use ringside_lab::scenario::{CommandKind, DetailedRequest, LatencyModel, Legs};
use ringside_lab::{Command, DirectedLink, Lab, Person, Planned, pbs};
use ringside_random::Draws;
use ringside_sim::{CoordinatorChoice, MessageId, Regions};
use ringside_store::{Duration, Level, NodeId, Operation, Settings};

use super::plan::{
    draw_clock, draw_duration_ms, draw_service, draw_settings, draw_workload, one_of,
};

/// The keys of the commands, which are also the workload's first keys.
pub(super) const KEYS: [&str; 2] = ["k0", "k1"];

/// Draws a timeout, a delay or a lifetime. They are all of one order, so that any can end before any other.
pub(super) fn draw_time(draws: &mut Draws) -> Duration {
    let longest_ms = one_of(draws, &[300, 3_000]);
    draw_duration_ms(draws, 20, longest_ms)
}

/// Draws a node, which is usually a replica of the first key.
fn draw_node(draws: &mut Draws, lab: &Lab) -> NodeId {
    let replicas = lab.cluster().preference_list(&lab.key(KEYS[0]));
    if draws.happens(0.7) && !replicas.is_empty() {
        return one_of(draws, &replicas);
    }
    NodeId(draws.below(lab.cluster().nodes().count() as u64) as u16)
}

/// Draws a command of one kind. The cluster may refuse it.
#[expect(clippy::too_many_lines, reason = "it has one arm for each command")]
pub(super) fn draw_command(draws: &mut Draws, lab: &Lab, kind: CommandKind) -> Command {
    use CommandKind as Kind;
    let nodes = || lab.cluster().nodes();
    let node = draw_node(draws, lab);
    let other = draw_node(draws, lab);
    let link = DirectedLink { from: node, to: other };
    let through = draws.happens(0.7).then_some(other);
    let former_member =
        nodes().find(|view| view.up && view.disk.status().is_gone()).map(|view| view.id);
    let key = KEYS[usize::from(draws.happens(0.1))].to_owned();
    let value = format!("v{}", lab.commands().len());
    let person = one_of(draws, &Person::ANN_AND_BEN);
    let operation =
        one_of(draws, &[Operation::Put, Operation::Put, Operation::Get, Operation::Delete]);
    let written = (operation == Operation::Put).then(|| value.clone());
    let by = draw_time(draws);
    let ttl = draws.happens(0.1).then_some(by);
    let share = one_of(draws, &[0.0, 0.2, 0.6]);
    let message = lab.in_flight().max_by_key(|message| (message.held.is_some(), draws.bits()));
    let message = message.map_or(MessageId(0), |message| message.id);
    let n = if draws.happens(0.3) { 1 + draws.below(5) as u16 } else { lab.cluster().quorum().n() };
    let w = 1 + draws.below(n.into()) as u16;
    match kind {
        Kind::Put => Command::Put { key, value, through, ttl },
        Kind::Get => Command::Get { key, through },
        Kind::Delete => Command::Delete { key, through },
        Kind::Ask => Command::Ask { person, operation, key, value: written, through, ttl },
        Kind::Request => Command::Request(Box::new(DetailedRequest {
            person,
            operation,
            key,
            value: written,
            through,
            quorum: draws.happens(0.15).then_some(w),
            from: Vec::from_iter((operation == Operation::Get).then_some(other)),
            lost_to: Vec::from_iter(draws.happens(0.6).then_some(node)),
            late_to: Vec::from_iter(draws.happens(0.2).then(|| draw_node(draws, lab))),
            reply_lost: draws.happens(0.1),
        })),
        Kind::Retry => Command::Retry(person),
        Kind::Preload => Command::Preload { key, value },
        Kind::Inform => Command::Inform { key, through },
        Kind::InformPeople => Command::InformPeople { key },
        Kind::Show => Command::Show(key),
        Kind::ShowClocks => Command::ShowClocks(key),
        Kind::Quorum => Command::Quorum { n, r: one_of(draws, &[1, n + 1 - w, n + 1 - w, n]), w },
        Kind::Levels => Command::Levels {
            read: Some(one_of(draws, &Level::ALL)),
            write: Some(one_of(draws, &Level::ALL)),
        },
        Kind::Settings => {
            Command::Settings(Box::new(change_setting(draws, lab.cluster().settings().clone())))
        }
        Kind::Workload => Command::Workload(draw_workload(draws)),
        Kind::Coordinator => Command::Coordinator(one_of(
            draws,
            &[CoordinatorChoice::Any, CoordinatorChoice::Fastest],
        )),
        Kind::Service => Command::Service(draw_service(draws)),
        Kind::Latency => Command::Latency(LatencyModel::Exponential { mean: by }),
        Kind::Legs => Command::Legs(Some(Legs::Preset(one_of(draws, &pbs::Preset::ALL)))),
        Kind::Regions => Command::Regions(Some(Regions { count: 2, apart: by })),
        Kind::Loss => Command::Loss(share),
        Kind::Duplication => Command::Duplication(share),
        Kind::Reordering => Command::Reordering(share),
        Kind::Chaos => Command::Chaos(share),
        Kind::Crash => Command::Crash(node),
        Kind::Restart => {
            Command::Restart(nodes().find(|view| !view.up).map_or(node, |view| view.id))
        }
        Kind::Wipe => Command::Wipe(node),
        Kind::Pause => Command::Pause(node),
        Kind::Resume => {
            Command::Resume(nodes().find(|view| view.paused).map_or(node, |view| view.id))
        }
        Kind::Slow => Command::Slow { node, by },
        Kind::SlowSender => Command::SlowSender { node, by },
        Kind::Clock => Command::Clock(draw_clock(draws, node)),
        Kind::Join => Command::Join(NodeId(
            nodes().take_while(|view| !lab.cluster().is_gone(view.id)).count() as u16,
        )),
        Kind::Leave => Command::Leave(node),
        Kind::Remove => Command::Remove { node, notified_node: former_member.or(through) },
        Kind::Partition => Command::Partition(vec![node, other]),
        Kind::Isolate => Command::Isolate(node),
        Kind::Swizzle => Command::Swizzle { nodes: vec![node, other], every: by },
        Kind::Heal => Command::Heal,
        Kind::Cut => Command::Cut(vec![link]),
        Kind::HealLinks => Command::HealLinks(vec![link]),
        Kind::Clog => Command::Clog(link),
        Kind::Unclog => Command::Unclog(link),
        Kind::SlowLink => Command::SlowLink { from: node, to: other, by },
        Kind::LossyLink => Command::LossyLink { from: node, to: other, share: Some(share) },
        Kind::Hold => Command::Hold(message),
        Kind::Release => Command::Release(message),
        Kind::Drop => Command::Drop(message),
        Kind::Duplicate => Command::Duplicate(message),
        Kind::Delay => Command::Delay { message, by },
        Kind::Deliver => Command::Deliver(Vec::new()),
        Kind::HoldHints => Command::HoldHints,
        Kind::DeliverHints => Command::DeliverHints,
        Kind::ReleaseHints => Command::ReleaseHints,
        Kind::Sync => Command::Sync(node, other),
        Kind::Plan => Command::Plan(Planned {
            at: (lab.now() + by).since_start(),
            command: Box::new(Command::Wipe(node)),
        }),
        Kind::Cancel => Command::Cancel(0),
    }
}

/// Draws new values for one group of settings.
fn change_setting(draws: &mut Draws, mut settings: Settings) -> Settings {
    let Settings { versions, quorum, read_repair, hints, anti_entropy, gossip, streaming, deletes } =
        draw_settings(draws);
    match draws.below(10) {
        0 => settings.versions = versions,
        1 => settings.quorum = quorum,
        2 => settings.read_repair = read_repair,
        3 => settings.hints = hints,
        4 => settings.anti_entropy = anti_entropy,
        5 => settings.gossip = gossip,
        6 => settings.streaming = streaming,
        7 => settings.deletes = deletes,
        8 => settings.streaming.on ^= true,
        _ => settings.quorum.register ^= true,
    }
    settings
}

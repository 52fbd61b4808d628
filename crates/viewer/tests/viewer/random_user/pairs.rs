//! Two things at once: the properties hold for every ordered pair of actions under traffic.

use std::panic::catch_unwind;

use ringside_lab::story::Picture;
use ringside_lab::{Command, Duration, NodeId};
use ringside_test_size::large_size;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, Mechanism, Message, Shortcut, ViewFrame};

use super::actions::Action;
use super::charts::no_headline_hides_a_change;
use super::faults;
use super::laws::{Before, Laws};
use crate::harness::{A, B, Tab};

/// A kind of action on the first screen or in a node's panel.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Request(Verb),
    /// Adds to N, R and W.
    Quorum([i16; 3]),
    Switch(Mechanism),
    Partition,
    Heal,
    AddNode,
    Traffic,
    Undo,
    /// The action with this label, in which `#` stands for the node.
    Panel(&'static str),
}

const PANEL: [&str; 17] = [
    "Crash",
    "Restart",
    "Pause node",
    "Resume",
    "Slow",
    "Full speed",
    "Overload",
    "End overload",
    "Cut off",
    "Cut # → C",
    "Heal # → C",
    "Wipe",
    "Leave",
    "Remove",
    "Join again",
    "clock 1 min ahead",
    "Coordinate",
];

impl Kind {
    fn all() -> Vec<Self> {
        let mut kinds = vec![Self::Partition, Self::Heal, Self::AddNode, Self::Traffic, Self::Undo];
        kinds.extend([Verb::Put, Verb::Get, Verb::Delete].map(Self::Request));
        for step in [1, -1] {
            kinds.extend([[step, 0, 0], [0, step, 0], [0, 0, step]].map(Self::Quorum));
        }
        kinds.extend(Mechanism::MAIN.map(Self::Switch));
        kinds.extend(PANEL.map(Self::Panel));
        kinds
    }

    /// Lists the actions after which this one is offered.
    fn preparation(self) -> &'static [Self] {
        match self {
            Self::Heal => &[Self::Partition],
            Self::Quorum([0, -1, 0]) | Self::Undo => &[Self::Quorum([0, 1, 0])],
            Self::Panel("Restart" | "Remove") => &[Self::Panel("Crash")],
            Self::Panel("Join again") => &[Self::Panel("Crash"), Self::Panel("Remove")],
            Self::Panel("Resume") => &[Self::Panel("Pause node")],
            Self::Panel("Full speed") => &[Self::Panel("Slow")],
            Self::Panel("End overload") => &[Self::Panel("Overload")],
            Self::Panel("Heal # → C") => &[Self::Panel("Cut # → C")],
            _ => &[],
        }
    }

    /// Returns the message of the action, or `None` if the screen does not offer it now.
    fn message(self, tab: &mut Tab, node: NodeId) -> Option<Message> {
        let frame = tab.cluster();
        Some(match self {
            Self::Request(verb) => Message::Request(verb),
            Self::Quorum([n, r, w]) => {
                let n = frame.quorum.n().saturating_add_signed(n);
                let r = frame.quorum.r().saturating_add_signed(r).clamp(1, n);
                let w = frame.quorum.w().saturating_add_signed(w).clamp(1, n);
                Command::Quorum { n, r, w }.into()
            }
            Self::Switch(mechanism) => {
                Message::SwitchMechanism(mechanism, !mechanism.is_on(&frame.settings))
            }
            Self::Partition => tab.model().snapshot.partition_command.clone()?.into(),
            Self::Heal => Shortcut::Heal.into(),
            Self::AddNode => Message::AddNode,
            Self::Traffic => Message::SwitchTraffic(!frame.workload.on),
            Self::Undo => Message::Undo,
            Self::Panel(label) => tab.node_action(node, &label.replace('#', &node.to_string()))?,
        })
    }
}

#[derive(Clone, Copy, Debug)]
struct Pair {
    actions: [(Kind, NodeId); 2],
    gap_ms: u32,
}

/// The virtual time in which a phase gets its figures.
const PHASE_MS: u32 = 2_600;

fn all_pairs() -> Vec<Pair> {
    let mut pairs = Vec::new();
    for first in Kind::all() {
        for second in Kind::all() {
            let are_on_nodes = matches!((first, second), (Kind::Panel(_), Kind::Panel(_)));
            for node in [A, B].into_iter().filter(|node| are_on_nodes || *node == A) {
                pairs.extend(
                    [0, PHASE_MS]
                        .map(|gap_ms| Pair { actions: [(first, B), (second, node)], gap_ms }),
                );
            }
        }
    }
    pairs
}

/// Plays for some virtual time at ten times the speed, and pauses.
fn play(tab: &mut Tab, virtual_ms: u32) {
    let until = tab.viewer.lab().now() + Duration::from_ms(virtual_ms.into());
    tab.play();
    while tab.viewer.lab().now() < until {
        tab.frame();
    }
    tab.pause();
}

fn try_pair(Pair { actions, gap_ms }: Pair) {
    let mut tab = crate::staleness::with_traffic();
    tab.set_speed("10");
    tab.click_write();
    play(&mut tab, 500);
    for (kind, node) in actions {
        for step in kind.preparation() {
            if let Some(message) = step.message(&mut tab, node) {
                tab.send(message);
            }
        }
    }
    play(&mut tab, PHASE_MS);
    let mut laws = Laws::default();
    let mut perform = |tab: &mut Tab, action: Action| {
        let before = Before::of(tab);
        action.perform(tab);
        if matches!(action, Action::Settle) {
            laws.check(&before, &action, tab);
        } else {
            laws.check_screen(&before, &action, tab);
        }
    };
    for ((kind, node), wait_ms) in actions.into_iter().zip([gap_ms, PHASE_MS]) {
        if let Some(message) = kind.message(&mut tab, node) {
            perform(&mut tab, Action::Send(message));
        }
        if wait_ms > 0 {
            play(&mut tab, wait_ms);
        }
    }
    perform(&mut tab, Action::Settle);
    if let ViewFrame::Strips(chart) = &tab.model().snapshot.view_frame {
        faults::every_fault_in_the_chart_held(&tab);
        no_headline_hides_a_change(chart, &tab.model().snapshot.caption.headline);
    }
    let charts = [Picture::OneWrite, Picture::Slos, Picture::Nodes].map(LayoutMessage::ShowPicture);
    let views = [
        ViewKind::Ring,
        ViewKind::Versions,
        ViewKind::Merkle,
        ViewKind::Gossip,
        ViewKind::Messages,
    ];
    for message in charts.into_iter().chain(views.map(LayoutMessage::ShowView)) {
        perform(&mut tab, Action::Send(message.into()));
    }
    tab.click_read();
    faults::every_stopped_lane_is_that_of_a_stopped_member(&tab);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_laws_hold_for_every_pair_of_actions() {
    // The steps are primes, so that a part has every kind in both places, and both gaps.
    let pairs: Vec<Pair> = all_pairs().into_iter().step_by(large_size(307, 47, 1)).collect();
    let has_failed = |pair: &&Pair| {
        catch_unwind(|| try_pair(**pair)).inspect_err(|_| eprintln!("in {pair:?}")).is_err()
    };
    let count_failures = |part: &[Pair]| part.iter().filter(has_failed).count();
    let (one_half, other_half) = pairs.split_at(pairs.len() / 2);
    let failed = std::thread::scope(|scope| {
        let other = scope.spawn(|| count_failures(other_half));
        count_failures(one_half) + other.join().expect("each panic is caught")
    });
    assert_eq!(failed, 0, "of {} pairs", pairs.len());
}

#[test]
fn the_laws_hold_where_a_node_is_removed_or_joins_again_beside_its_own_fault() {
    let changes_the_ring = |pair: &Pair| {
        let [(_, one), (_, other)] = pair.actions;
        one == other
            && pair
                .actions
                .iter()
                .any(|(kind, _)| matches!(kind, Kind::Panel("Remove" | "Join again")))
    };
    all_pairs()
        .into_iter()
        .filter(changes_the_ring)
        .step_by(large_size(53, 7, 1))
        .for_each(try_pair);
}

#[test]
fn a_link_that_is_cut_after_a_heal_does_not_pass_for_the_partition() {
    try_pair(Pair {
        actions: [(Kind::Heal, B), (Kind::Panel("Cut # → C"), A)], gap_ms: PHASE_MS
    });
}

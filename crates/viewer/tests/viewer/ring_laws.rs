//! What holds for every picture of the ring: in every story and in random clusters, at three sizes and in both languages.

use std::collections::BTreeMap;
use std::{env, process};

use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use ringside_lab::format::client_text;
use ringside_lab::scenario::{Cluster, Tokens};
use ringside_lab::settings::Order;
use ringside_lab::story::Detail;
use ringside_lab::story::opening;
use ringside_lab::views::ring::{Role, WalkStepKind};
use ringside_lab::{
    BUILT_IN, Command, Duration, Lab, Names, NodeId, Operation, Person, Placement, Regions,
    Scenario,
};
use ringside_test_size::one_in;
use ringside_viewer::drawing::Point;
use ringside_viewer::drawing::scene::{Scene, Shape, Size, Text, TextColour};
use ringside_viewer::guide::StoryState;
use ringside_viewer::pictures::{moving_layer_of, scene_of};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::group_action::GroupAction;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::views::ring::picture::{PlacedNode, RingLayout};
use ringside_viewer::{LayoutMessage, Mechanism, Message, Shortcut, ViewModel};

use crate::harness::{Browser, Tab};
use crate::pictures::{assert_has_few_words, assert_no_text_is_hidden};
use crate::quorums::assert_request_is_drawn;

/// The sizes of the ring's scene at 1366x768, and at 390x844 with a band and without one.
const SIZES: [Size; 3] = [
    Size { width: 800.0, height: 470.0 },
    Size { width: 482.0, height: 570.0 },
    Size { width: 482.0, height: 380.0 },
];
/// The sizes on Stage at 1280x720, alone and beside a panel.
const STAGE_SIZES: [Size; 2] =
    [Size { width: 1036.0, height: 445.0 }, Size { width: 739.0, height: 365.0 }];
/// The variable that makes a process check the German pictures.
const GERMAN_VARIABLE: &str = "RINGSIDE_TEST_IN_GERMAN";

/// Checks the ring of a paused run at all sizes, with its ranges and without them.
fn check_ring(tab: &mut Tab, context: &str) {
    for shows_ranges in [true, false] {
        if shows_ranges {
            tab.show_ranges();
        } else {
            tab.show_one_key();
        }
        let check = |tab: &Tab, size: Size| {
            let context = format!("{context}, ranges {shows_ranges}, {size:?}");
            let scene = scene_of(&tab.viewer, size).expect("the ring has a scene");
            let layout = scene.ring.as_deref().expect("the scene has a ring");
            let picture = Picture {
                scene: &scene,
                layout,
                lab: tab.viewer.lab(),
                model: &tab.model(),
                context: &context,
            };
            assert_no_text_is_hidden(&scene, &context);
            // Names of several letters would count as words.
            if picture.lab.scenario().names.is_empty() && layout.nodes.len() <= 26 {
                assert_has_few_words(&scene, &context);
            }
            picture.nothing_covers_a_node();
            picture.each_group_is_shown();
            picture.everybody_is_on_the_right_side();
            for message in moving_layer_of(&tab.viewer, &scene).messages {
                let covers_text = scene.texts().any(|(_, area)| area.overlaps(message.area));
                assert!(
                    message.word.is_empty() || !covers_text,
                    "{context}: {message:?} covers a text"
                );
            }
            if picture.model.selection.hides(Detail::Walk) {
                let names = ["label ", "arrow ", "write quorum ", "read quorum "];
                let tells = |key: &str| names.iter().any(|name| key.starts_with(name));
                let tells_replicas = scene.groups.iter().any(|group| tells(&group.key));
                assert!(
                    !tells_replicas && picture.texts_of("walk").is_empty(),
                    "{context}: not hidden"
                );
            } else if !shows_ranges {
                picture.the_walk_names_the_preference_list();
                picture.each_label_equals_its_disk();
                assert_request_is_drawn(tab, &scene, &context);
            }
        };
        SIZES.into_iter().for_each(|size| check(tab, size));
        tab.send(LayoutMessage::ToggleStage);
        STAGE_SIZES.into_iter().for_each(|size| check(tab, size));
        tab.send(LayoutMessage::ToggleStage);
    }
}

struct Picture<'view> {
    scene: &'view Scene,
    layout: &'view RingLayout,
    lab: &'view Lab,
    model: &'view ViewModel,
    context: &'view str,
}

/// Whether a text is `whole`, or `whole` with an ellipsis in its middle.
fn stands_for(shown: &str, whole: &str) -> bool {
    match shown.split_once('…') {
        Some((start, end)) => whole.starts_with(start) && whole.ends_with(end),
        None => shown == whole,
    }
}

impl Picture<'_> {
    /// Lists the texts of the groups with this name.
    fn texts_of(&self, name: &str) -> Vec<&Text> {
        let groups =
            self.scene.groups.iter().filter(|group| group.key.starts_with(&format!("{name} at ")));
        let shapes = groups.flat_map(|group| &group.shapes);
        shapes
            .filter_map(|shape| if let Shape::Text(text) = shape { Some(text) } else { None })
            .collect()
    }

    fn nothing_covers_a_node(&self) {
        let Self { scene, layout, context, .. } = self;
        // The bars of Ranges can stand for the nodes.
        let has_only_bars = layout.nodes.is_empty() && !scene.bar_buttons.is_empty();
        assert!(has_only_bars || layout.nodes.len() == self.lab.members().len(), "{context}");
        for (index, node) in layout.nodes.iter().enumerate() {
            let disc = node.disc;
            assert!(disc.bounds().is_within(scene.size), "{context}: {node:?} is cut off");
            for other in &layout.nodes[..index] {
                let gap = other.disc.centre.distance(disc.centre) - other.disc.radius - disc.radius;
                assert!(gap > 0.0, "{context}: {node:?} covers {other:?}");
            }
            let mut own = self.texts_of(&format!("node {}", node.node));
            assert_eq!(own.len(), usize::from(node.has_disc()), "{context}: the name of {node:?}");
            own.extend(self.texts_of(&format!("count of {}", node.node)));
            for (text, area) in scene.texts().filter(|(text, _)| !own.contains(text)) {
                assert!(!disc.overlaps(area), "{context}: {text:?} covers {node:?}");
            }
            assert!(
                layout.people.iter().all(|person| !disc.overlaps(person.area)),
                "{context}: a person covers {node:?}"
            );
        }
    }

    fn each_group_is_shown(&self) {
        let Self { layout, context, .. } = self;
        let snapshot = &self.model.snapshot;
        let names = self.texts_of("groups");
        let tags = self.texts_of("tags");
        for member in &snapshot.ring.topology.members {
            let groups = &snapshot.frame.nodes[member.node.index()].groups;
            let Some((largest, smallest)) = groups.first().zip(groups.last()) else { continue };
            assert!(
                names.iter().any(|name| name.content == largest.title()),
                "{context}: {largest:?} has no name"
            );
            // On a crowded ring, a tag gives way to the numbers of the sides and to other nodes.
            if member.group.is_none()
                && layout.nodes.len() <= 12
                && snapshot.sides.is_empty()
                && snapshot.frame.placement.is_some()
            {
                let disc = layout.node(member.node).expect("a member").disc;
                let is_own = |tag: &&Text| {
                    tag.content == smallest.number()
                        && tag.at.distance(disc.centre) < disc.radius + 30.0
                };
                assert!(tags.iter().any(is_own), "{context}: {member:?} has no tag");
            }
        }
    }

    fn everybody_is_on_the_right_side(&self) {
        let Self { layout, lab, context, .. } = self;
        let sides = lab.sides();
        let has_number = |group: &str, side: usize, at: Point, reach: f64| {
            self.texts_of(group)
                .iter()
                .any(|text| text.content == (side + 1).to_string() && text.at.distance(at) <= reach)
        };
        for (side, nodes) in sides.iter().enumerate() {
            for node in nodes.iter().map(|node| layout.node(*node).expect("a member")) {
                let is_right = match layout.boundary() {
                    Some(line) => {
                        line.depth(node.disc.centre) * [-1.0, 1.0][side] > node.disc.radius
                    }
                    None => {
                        !node.has_disc()
                            || has_number("sides", side, node.disc.centre, node.disc.radius + 12.0)
                    }
                };
                assert!(is_right && node.side == side, "{context}: {node:?} is not on side {side}");
            }
        }
        for person in layout.people.iter().filter(|_| !sides.is_empty()) {
            let is_right = match layout.boundary() {
                Some(line) => line.side_of(person.area) == Some(person.side),
                None => has_number("people", person.side, person.area.centre, 30.0),
            };
            assert!(is_right, "{context}: {person:?} is not on her side");
            let answer =
                self.model.snapshot.ring.answer.as_ref().filter(|_| person.request.is_some());
            let coordinator = answer.and_then(|answer| answer.coordinator);
            assert!(
                coordinator.is_none_or(|node| sides[person.side].contains(&node)),
                "{context}: {person:?}"
            );
        }
        if !self.model.layout.shows_ranges() {
            assert!(
                layout.people.len() >= sides.len().clamp(1, 3),
                "{context}: somebody is missing"
            );
        }
    }

    fn the_walk_names_the_preference_list(&self) {
        let Self { layout, lab, context, .. } = self;
        let snapshot = &self.model.snapshot;
        let key = snapshot.frame.key.as_ref().expect("a key is selected");
        let replicas = lab.cluster().preference_list(&lab.key(&key.key)).to_vec();
        let steps = snapshot.ring.walk.iter().filter(|step| step.kind == WalkStepKind::Replica);
        assert_eq!(steps.map(|step| step.token.node).collect::<Vec<_>>(), replicas, "{context}");
        assert_eq!(self.texts_of("key").len(), 1, "{context}: the key has no label");
        if snapshot.ring.topology.members[0].turn.is_none() {
            let mut tokens = self.texts_of("walk");
            tokens.retain(|text| text.tone == TextColour::Inverse);
            assert_eq!(tokens.len(), replicas.len(), "{context}: {tokens:?}");
            for (token, replica) in tokens.iter().zip(&replicas) {
                assert!(stands_for(&token.content, &replica.to_string()), "{context}: {tokens:?}");
            }
        } else if lab.cluster().placement().is_none() {
            // Read the picture as a student does: the next N nodes clockwise from the key.
            let centre = layout.ring.centre;
            let angle = |point: Point| libm::atan2(point.y - centre.y, point.x - centre.x);
            let from_key = |node: &PlacedNode| {
                (angle(node.disc.centre) - angle(layout.ring.at(key.position)))
                    .rem_euclid(std::f64::consts::TAU)
            };
            let mut nodes = layout.nodes.clone();
            nodes.retain(|node| lab.cluster().ring().nodes().contains(&node.node));
            nodes.sort_by(|one, other| from_key(one).total_cmp(&from_key(other)));
            let next: Vec<NodeId> =
                nodes.iter().take(replicas.len()).map(|node| node.node).collect();
            assert_eq!(next, replicas, "{context}");
        }
    }

    fn each_label_equals_its_disk(&self) {
        let Self { scene, lab, context, .. } = self;
        let snapshot = &self.model.snapshot;
        let key = lab.key(self.model.selection.shown_key().expect("a key is selected"));
        let mut without_label = 0;
        for holder in &snapshot.ring.holders {
            let disk = lab.cluster().node(holder.node).expect("a node").disk;
            let mut stored = disk.get(&key).cloned().unwrap_or_default();
            for (_, hinted, _) in
                disk.hints().of_key(&key).filter(|_| holder.role == Role::Fallback)
            {
                stored.merge(hinted, lab.cluster().settings().order());
            }
            let values: Vec<Option<&str>> =
                stored.iter().map(|version| Some(version.value.as_ref()?.as_str())).collect();
            assert_eq!(holder.values(), values, "{context}");
            let label = scene.groups.iter().find_map(|group| {
                let (name, _) = group.key.rsplit_once(" at ")?;
                let mut nodes = name.strip_prefix("label ")?.split(", ");
                nodes.any(|node| node == holder.node.to_string()).then_some((name, group))
            });
            let Some((name, group)) = label else {
                without_label += 1;
                continue;
            };
            let marks = group.shapes.iter().filter_map(|shape| {
                if let Shape::Value(mark, _) = shape { Some(mark.clone()) } else { None }
            });
            let expected = values
                .iter()
                .take(3)
                .map(|value| value.map(|value| snapshot.value_marks.mark_of(value)));
            // The node's disc has the mark of a single value.
            let is_right = values.len() == 1 || marks.take(expected.len()).eq(expected);
            assert!(is_right, "{context}: the marks of {name}");
            let texts = self.texts_of(name);
            let says = |whole: &str| {
                texts.iter().any(|text| text.content == whole || stands_for(&text.content, whole))
            };
            if let ([Some(value)], [version]) = (&values[..], &holder.versions[..]) {
                let rests = texts.iter().filter_map(|text| value.strip_prefix(&text.content));
                let is_wrapped = rests.map(str::trim_start).any(says);
                assert!(
                    is_wrapped || says(&client_text(value)),
                    "{context}: {name} lacks {value}: {texts:?}"
                );
                assert!(
                    says(&version.stamp) || says(&version.short_stamp),
                    "{context}: {name} lacks {version:?}: {texts:?}"
                );
            }
        }
        let count = self
            .texts_of("more labels")
            .first()
            .map(|text| text.content.replace(|letter: char| !letter.is_ascii_digit(), ""));
        assert_eq!(count, (without_label > 0).then(|| without_label.to_string()), "{context}");
    }
}

/// Switches the process to German if [`GERMAN_VARIABLE`] is set.
fn choose_language() {
    if env::var_os(GERMAN_VARIABLE).is_some() {
        let file = include_str!("../../../../static/languages/de.json");
        let texts: BTreeMap<String, String> = serde_json::from_str(file).expect("valid JSON");
        ringside_language::choose(ringside_language::Language {
            texts: texts
                .into_iter()
                .map(|(english, german)| (&*english.leak(), &*german.leak()))
                .collect(),
            decimal_separator: ",".to_owned(),
            thousands_separator: ".".to_owned(),
            plural_category: |number| if number == 1 { "one" } else { "other" }.to_owned(),
        });
    }
}

#[test]
fn the_ring_is_right_at_every_step_of_every_story() {
    choose_language();
    for built_in in one_in(10, BUILT_IN) {
        let mut tab = Browser::default().open(&format!("?scenario={}", built_in.name));
        tab.wait_until(|model| {
            model.guide.story().is_some_and(|story| story.step_index().is_some())
        });
        for step in 1..=tab.model().guide.story().map_or(0, StoryState::step_count) {
            check_ring(&mut tab, &format!("{} {step}", built_in.name));
            tab.send(Shortcut::RemoteKey { forward: true });
            tab.wait_until(|model| model.seeking.is_none());
        }
    }
}

/// Opens the first screen's run with other nodes, and with three replicas in each data centre.
pub(crate) fn cluster_with_zones(
    nodes: u16,
    centres: u16,
    zones: u16,
    has_virtual_nodes: bool,
) -> Tab {
    let mut scenario = opening::scenario();
    scenario.events.retain(|event| matches!(event.command, Command::Preload { .. }));
    let racks = (0..100).map(|node| node / centres % zones).filter(|_| zones > 1).collect();
    scenario.cluster = Cluster {
        nodes,
        n: 3 * centres,
        tokens: if has_virtual_nodes { Tokens::Random(8) } else { Tokens::evenly_spaced(nodes) },
        placement: Some(Placement { replicas: vec![3; centres.into()], racks }),
        ..scenario.cluster
    };
    scenario.network.regions =
        (centres > 1).then_some(Regions { count: centres, apart: Duration::from_ms(20) });
    let mut tab = Tab::quiet();
    tab.send(RunMessage::OpenScenario(scenario.clone().into()));
    assert_eq!(*tab.model().scenario, scenario, "{}", tab.notice());
    tab.set_speed("1");
    tab.type_key("fruit");
    tab
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_ring_is_right_with_any_zones_and_data_centres() {
    choose_language();
    let shapes: Vec<(u16, u16)> =
        (1..=3).flat_map(|centres| (1..=5).map(move |zones| (centres, zones))).collect();
    for &(centres, zones) in one_in(7, &shapes) {
        for nodes in [(centres * zones).max(9), 30, 100] {
            for has_virtual_nodes in [false, true] {
                let context =
                    format!("{nodes} nodes, {centres} x {zones}, virtual {has_virtual_nodes}");
                let mut tab = cluster_with_zones(nodes, centres, zones, has_virtual_nodes);
                check_ring(&mut tab, &context);
                let Some(&group) = tab.cluster().groups().first() else { continue };
                for action in &GroupAction::ALL[..3] {
                    tab.send(Message::ActOnGroup(group, *action));
                    tab.send(Message::Request(Verb::Put));
                    tab.play_for_ms(300);
                    check_ring(&mut tab, &format!("{context}, {action:?}"));
                }
            }
        }
    }
}

/// The source of the random clusters. It always begins with the same seed.
struct Dice(TestRunner);

impl Dice {
    fn below(&mut self, limit: u16) -> u16 {
        (0..limit).new_tree(&mut self.0).expect("the range is not empty").current()
    }

    fn one_of<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[usize::from(self.below(choices.len() as u16))]
    }

    fn scenario(&mut self) -> Scenario {
        let max_nodes = self.one_of(&[6, 8, 12, 12, 30, 100]);
        let nodes = max_nodes - self.below(max_nodes);
        let n = self.one_of(&[1, 2, 3, 3, 3, 4, 5, 7, 9]).min(nodes);
        let tokens = match self.one_of(&[0, 0, 1, 1, 2, 8, 8, 256]) {
            0 => Tokens::evenly_spaced(nodes),
            count => Tokens::Random(count),
        };
        let partitions = (self.below(10) == 0).then_some(128);
        let cluster = Cluster {
            nodes,
            tokens,
            partitions,
            n,
            r: 1 + self.below(n),
            w: 1 + self.below(n),
            ..Cluster::default()
        };
        let mut scenario =
            Scenario { cluster, seed: self.below(1_000).into(), ..Scenario::default() };
        if self.below(4) == 0 {
            scenario.names = Names {
                nodes: (0..nodes).map(|node| format!("Madrid{node}")).collect(),
                people: Vec::new(),
            };
        }
        if nodes > 3 && self.below(6) == 0 {
            scenario.network.regions =
                Some(Regions { count: 2 + self.below(2), apart: Duration::from_ms(20) });
        }
        if scenario.network.regions.is_none()
            && partitions.is_none()
            && nodes >= 3
            && self.below(5) == 0
        {
            let racks = (0..100).map(|node| node % 3).collect();
            scenario.cluster.placement = Some(Placement { replicas: vec![n], racks });
        }
        if self.below(5) == 0 {
            scenario.store.versions.order = Order::LastWriteWins;
        }
        scenario
    }

    fn action(&mut self, model: &ViewModel) -> Message {
        let members = &model.snapshot.members;
        let node = self.one_of(members);
        let holders: Vec<NodeId> =
            model.snapshot.ring.holders.iter().map(|holder| holder.node).collect();
        let holder = self.one_of(&holders);
        match self.below(11) {
            0..=2 => model.snapshot.partition_command.clone().unwrap_or(Command::Heal).into(),
            3 => {
                Command::Partition(members.iter().copied().filter(|_| self.below(2) == 0).collect())
                    .into()
            }
            4 => Command::Isolate(node).into(),
            5 => Command::Isolate(holder).into(),
            6 => Command::Crash(holder).into(),
            7 => Message::SwitchMechanism(Mechanism::SloppyQuorum, true),
            8 => Command::Heal.into(),
            _ => Message::AddNode,
        }
    }

    /// Returns a request of any person, who has seen only their own writes, so that siblings arise.
    fn request(&mut self, key: &str) -> Command {
        let operation = self.one_of(&[
            Operation::Put,
            Operation::Put,
            Operation::Put,
            Operation::Get,
            Operation::Get,
            Operation::Delete,
        ]);
        let value = self.one_of(&["blue", "yellow", "7", "milk, bread, eggs and a watermelon"]);
        Command::Ask {
            person: Person::on_side(self.below(6).into()),
            operation,
            key: key.to_owned(),
            value: (operation == Operation::Put).then(|| value.to_owned()),
            through: None,
            ttl: None,
        }
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_ring_is_right_in_random_clusters() {
    choose_language();
    let mut dice = Dice(TestRunner::deterministic());
    let mut seen: BTreeMap<&str, u32> = BTreeMap::new();
    let has_seen_all = |seen: &BTreeMap<&str, u32>| seen.values().all(|count| *count >= 3);
    for case in 0..300 {
        if case >= ringside_test_size::large_size(75, 75, 300) && has_seen_all(&seen) {
            break;
        }
        let mut tab = Tab::quiet();
        let scenario = dice.scenario();
        tab.send(RunMessage::OpenScenario(scenario.clone().into()));
        assert_eq!(*tab.model().scenario, scenario, "{}", tab.notice());
        tab.set_speed("1");
        let key = format!("{}{case}", dice.one_of(&["k", "the shopping cart of customer "]));
        tab.type_key(&key);
        for round in 0..3 {
            for _ in 0..dice.below(5) {
                tab.send(dice.request(&key));
                tab.play_for_ms(dice.one_of(&[10, 100, 600]));
            }
            check_ring(&mut tab, &format!("case {case}, round {round}"));
            let model = tab.model();
            let holders = &model.snapshot.ring.holders;
            for (feature, is_seen) in [
                ("two sides", model.snapshot.sides.len() == 2),
                ("three sides", model.snapshot.sides.len() == 3),
                ("siblings", holders.iter().any(|holder| holder.versions.len() > 3)),
                ("a join", holders.iter().any(|holder| holder.role == Role::NextReplica)),
                ("a fallback", holders.iter().any(|holder| holder.role == Role::Fallback)),
            ] {
                *seen.entry(feature).or_default() += u32::from(is_seen);
            }
            tab.send(dice.action(&model));
        }
    }
    assert!(has_seen_all(&seen), "{seen:?}");
}

/// A process has only one language, so the other tests of this file run again in a process of their own.
#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn all_that_holds_in_german_too() {
    let mut tests = process::Command::new(env::current_exe().expect("the tests are a program"));
    let output = tests
        .args(["ring_laws::the_ring_is_right", "--include-ignored"])
        .env(GERMAN_VARIABLE, "1")
        .output()
        .expect("it starts");
    let report = String::from_utf8_lossy(&output.stdout);
    assert!(report.contains("ok. 3 passed"), "{report}");
}

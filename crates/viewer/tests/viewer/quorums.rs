//! The ring keeps the explanation of a request: its quorums, its arrows, and what its repairs have replaced.

use ringside_lab::frame::Vote;
use ringside_lab::settings::ReadRepair;
use ringside_lab::story::Detail;
use ringside_lab::views::ring::{Fate, VoteContent};
use ringside_lab::{Command, Endpoint, Loss, MessageKind, NodeId, Operation, Person};
use ringside_viewer::drawing::Point;
use ringside_viewer::drawing::scene::{Paint, Scene, Shape};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::{LayoutMessage, Mechanism, Message};

use crate::harness::{A, B, C, D, E, Tab, assert_says};
use crate::pictures::scene_texts;
use crate::ring::{assert_shows, free_play};

/// Lists the closed outlines that a scene has in a paint.
fn outlines(scene: &Scene, is_wanted: fn(Paint) -> bool) -> Vec<Vec<Point>> {
    let mut outlines = Vec::new();
    for group in scene.groups.iter().filter(|group| !group.is_passing) {
        for shape in &group.shapes {
            let Shape::Path(paint, path) = shape else { continue };
            let corner = |pair: &str| {
                let (x, y) = pair.split_once(' ').expect("two numbers");
                group.origin.moved(x.parse().expect("a number"), y.parse().expect("a number"))
            };
            let closed = path.split_terminator('Z').filter(|_| is_wanted(*paint));
            outlines.extend(closed.map(|outline| outline[1..].split('L').map(corner).collect()));
        }
    }
    outlines
}

/// Whether an outline goes around a point, by the sum of the angles at which the point sees its pieces.
fn goes_around(outline: &[Point], point: Point) -> bool {
    let angles = outline.array_windows().map(|[from, to]| {
        let [from, to] = [from, to].map(|end| end.moved(-point.x, -point.y));
        libm::atan2(from.x * to.y - from.y * to.x, from.x * to.x + from.y * to.y)
    });
    angles.sum::<f64>().abs() > std::f64::consts::PI
}

/// Asserts that each area surrounds exactly the voters of its request, and that the votes and the arrows are those of the run.
pub(crate) fn assert_request_is_drawn(tab: &Tab, scene: &Scene, context: &str) {
    let model = tab.model();
    let ring = &model.snapshot.ring;
    let layout = scene.ring.as_deref().expect("the scene has a ring");
    let areas = [
        (&ring.quorums.write, outlines(scene, |paint| matches!(paint, Paint::WriteQuorum(_)))),
        (&ring.quorums.read, outlines(scene, |paint| paint == Paint::ReadQuorum)),
    ];
    for (voters, outlines) in &areas {
        let pieces = outlines.iter().flat_map(|outline| outline.array_windows());
        let points: Vec<Point> = pieces
            .flat_map(|[from, to]| (0..8).map(|step| from.towards(*to, f64::from(step) / 8.0)))
            .collect();
        let size = scene.size;
        let is_inside =
            |at: &Point| (0.0..size.width).contains(&at.x) && (0.0..size.height).contains(&at.y);
        assert!(points.iter().all(is_inside), "{context}: an area is cut off");
        for node in &layout.nodes {
            let is_member = ring.shows_quorums && voters.nodes.contains(&node.node);
            let is_surrounded =
                outlines.iter().any(|outline| goes_around(outline, node.disc.centre));
            assert_eq!(is_surrounded, is_member, "{context}: {node:?} and {voters:?}");
            let touches =
                points.iter().any(|point| point.distance(node.disc.centre) <= node.disc.radius);
            assert!(is_member || !touches, "{context}: {voters:?} touch {node:?}");
        }
    }
    let Some((answer, operation)) =
        ring.answer.as_ref().zip(model.snapshot.frame.operation.as_ref())
    else {
        return;
    };
    let Some(votes) = &answer.votes else { return };
    let counted: Vec<NodeId> = operation.counted_votes.iter().map(|vote| vote.node).collect();
    assert_eq!(areas[usize::from(!votes.are_of_write)].0.nodes, counted, "{context}");
    let has_group = |name: &str| scene.groups.iter().any(|group| group.key.starts_with(name));
    assert_eq!(has_group("votes heading"), !model.selection.hides(Detail::Votes), "{context}");
    let coordinator = Endpoint::Node(operation.coordinator.expect("it counts the votes"));
    for replica in operation.replicas.iter().filter(|replica| !replica.is_coordinator) {
        let node = Endpoint::Node(replica.node);
        let way = if votes.are_of_write { [coordinator, node] } else { [node, coordinator] };
        let arrow = ring.trail.iter().find(|arrow| [arrow.from, arrow.to] == way);
        let is_dark = arrow.is_some_and(|arrow| arrow.fate == Fate::Counted);
        assert_eq!(
            is_dark,
            counted.contains(&replica.node),
            "{context}: {replica:?}, {:?}",
            ring.trail
        );
        let is_lost = ring.trail.iter().any(|arrow| {
            matches!(arrow.fate, Fate::Lost(_)) && [arrow.from, arrow.to].contains(&node)
        });
        assert!(is_lost || !matches!(replica.vote, Vote::Lost { .. }), "{context}: {replica:?}");
    }
}

/// Lists the arrows, such as `A>C late`. A dark arrow has `>>`, and a lost one `x`.
fn trail(tab: &Tab) -> Vec<String> {
    let arrows = tab.model().snapshot.ring.trail.clone().into_iter().map(|arrow| {
        let [from, to] = [arrow.from, arrow.to].map(ringside_viewer::format::endpoint_name);
        let sign = match arrow.fate {
            Fate::Counted => ">>",
            Fate::Uncounted => ">",
            Fate::Lost(_) => " x ",
        };
        format!("{from}{sign}{to} {}", arrow.words).trim_end().to_owned()
    });
    assert_request_is_drawn(tab, &tab.scene(), "");
    arrows.collect()
}

fn shows(tab: &Tab, text: &str) -> bool {
    scene_texts(&tab.scene()).iter().any(|shown| shown == text)
}

/// Returns the first cluster on Stage, with R = W = 2.
fn on_stage() -> Tab {
    let mut tab = free_play();
    tab.send(LayoutMessage::ToggleStage);
    tab.set_quorum(3, 2, 2);
    tab
}

fn write(tab: &mut Tab, node: NodeId, value: &str) {
    tab.write_at(node, value);
    tab.play_for_ms(400);
}

fn read(tab: &mut Tab, node: NodeId) {
    tab.read_at(node);
    tab.play_for_ms(400);
}

/// Writes yellow while C is down, and restarts C.
fn with_stale_c(read_repair: ReadRepair) -> Tab {
    let mut tab = on_stage();
    tab.change_settings(|settings| {
        settings.hints.on = false;
        settings.read_repair = read_repair;
    });
    tab.send(Command::Crash(C));
    write(&mut tab, A, "yellow");
    tab.send(Command::Restart(C));
    tab
}

#[test]
fn a_write_keeps_its_quorum_and_its_late_replica() {
    let mut tab = on_stage();
    write(&mut tab, A, "yellow");
    assert_eq!(trail(&tab), ["Ann>>A write", "A>>B", "A>C late"]);
    assert_shows(&tab, &["write quorum", "late", "A coordinates: 2 of 2 votes"]);
    assert_says(tab.scene().description, "Write quorum: A, B.");
    assert!(!shows(&tab, "R + W > N") && !shows(&tab, "timeout"));
}

#[test]
fn a_fresh_read_shows_the_replica_in_both_quorums_and_the_rule() {
    let mut tab = with_stale_c(ReadRepair::Off);
    read(&mut tab, C);
    assert_eq!(trail(&tab), ["A>>C", "C>>Ann answer", "B>C late answer"]);
    assert_shows(
        &tab,
        &["in both", "write quorum", "read quorum", "R + W > N", "2 + 2 > 3", "stale"],
    );
    assert_says(tab.scene().description, "Write quorum: A, B. Read quorum: C, A. In both: A.");
    tab.send(LayoutMessage::ToggleStage);
    assert!(shows(&tab, "in both") && !shows(&tab, "R + W > N"), "the side column has the rule");
}

#[test]
fn the_rule_has_the_r_and_the_w_of_the_two_requests() {
    let mut tab = with_stale_c(ReadRepair::Off);
    tab.set_quorum(3, 1, 3);
    read(&mut tab, C);
    trail(&tab);
    assert_shows(&tab, &["R + W ≤ N", "1 + 2 ≤ 3"]);
    assert_says(tab.scene().description, "Read quorum: C. No node is in both.");
}

#[test]
fn a_replica_that_lost_its_disk_says_so_and_the_rule_promises_nothing() {
    let mut tab = with_stale_c(ReadRepair::Off);
    tab.send(Command::Wipe(A));
    tab.send(Command::Restart(A));
    tab.send(Command::Crash(B));
    read(&mut tab, C);
    assert_eq!(trail(&tab), ["A>>C", "C>>Ann answer", "C x B"]);
    assert!(shows(&tab, "lost its disk") && !shows(&tab, "in both"));
    assert_says(tab.scene().description, "2 + 2 > 3. A read can miss the last write for now.");
}

#[test]
fn a_read_repair_leaves_an_arrow_and_the_former_value() {
    for (read_repair, word) in
        [(ReadRepair::Asynchronous, "repair"), (ReadRepair::Blocking, "write-back")]
    {
        let mut tab = with_stale_c(read_repair);
        tab.send(Command::Crash(B));
        read(&mut tab, A);
        assert!(trail(&tab).contains(&format!("A>>C {word}")), "{:?}", trail(&tab));
        assert_shows(&tab, &[word, "was", "blue"]);
        assert_says(tab.scene().description, "C (replica, was blue): yellow");
    }
}

#[test]
fn a_sloppy_write_shows_its_fallbacks_and_a_hint_its_delivery() {
    let mut tab = on_stage();
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    tab.send(Command::Crash(B));
    tab.send(Command::Crash(C));
    tab.play_for_ms(8_000);
    write(&mut tab, A, "green");
    let arrows = trail(&tab);
    assert_eq!(arrows.iter().filter(|arrow| arrow.contains("hint for")).count(), 2, "{arrows:?}");
    assert_shows(
        &tab,
        &["hint: keeps it for B", "hint: keeps it for C", "next on the ring", "4", "5"],
    );
    read(&mut tab, A);
    trail(&tab);
    assert!(!shows(&tab, "R + W > N"));
    assert_says(tab.scene().description, "With fallbacks, any read can be stale.");
    tab.send(Command::Restart(B));
    tab.play_for_ms(8_000);
    assert_eq!(trail(&tab), ["D>>B hint"]);
    assert_shows(&tab, &["has deleted the hint", "was", "hint: keeps it for C"]);
    assert_says(tab.scene().description, "From D to B: hint.");
    let walk = tab.model().snapshot.ring.walk.clone();
    assert!(walk.iter().map(|step| step.token.node).eq([A, B, C, D, E]));
}

#[test]
fn anti_entropy_leaves_an_arrow() {
    let mut tab = with_stale_c(ReadRepair::Off);
    tab.send(Command::Sync(A, C));
    tab.play_for_ms(2_000);
    assert_eq!(trail(&tab), ["A>>C anti-entropy"]);
    assert_says(tab.scene().description, "C (replica, was blue): yellow");
}

#[test]
fn a_partition_runs_between_the_people_and_ends_the_messages_that_it_cuts() {
    let mut tab = on_stage();
    tab.change_settings(|settings| settings.hints.on = false);
    let place_of_ann = |tab: &Tab| tab.scene().ring.expect("a ring").people[0].area;
    let before = place_of_ann(&tab);
    tab.click_partition();
    assert_eq!(place_of_ann(&tab), before);
    tab.send(Message::RequestAs(Person::SECOND, Verb::Put));
    tab.play_for_ms(300);
    trail(&tab);
    assert_shows(&tab, &["timeout"]);
    assert!(!tab.outcome().ok);
    assert_eq!(trail(&tab), ["Ben>>C write", "C x A", "C x B"]);
    assert!(
        tab.model().snapshot.ring.trail[1..]
            .iter()
            .all(|arrow| arrow.fate == Fate::Lost(Loss::Cut))
    );
    assert!(shows(&tab, "lacks 1 vote") && !shows(&tab, "timeout"));
}

#[test]
fn every_choice_of_r_and_w_shows_its_smallest_overlap() {
    let mut tab = on_stage();
    write(&mut tab, A, "yellow");
    for (r, w) in (1..=3).flat_map(|r| (1..=3).map(move |w| (r, w))) {
        tab.set_quorum(3, r, w);
        assert_request_is_drawn(&tab, &tab.scene(), "the worst case");
        let texts = scene_texts(&tab.scene());
        let shared = texts.iter().filter(|text| *text == "in both").count();
        assert_eq!(shared, usize::from(r + w).saturating_sub(3), "{texts:?}");
        assert_shows(&tab, &[&format!("a write needs W = {w}"), &format!("a read needs R = {r}")]);
    }
    tab.set_quorum(3, 2, 2);
    assert!(trail(&tab).is_empty());
}

#[test]
fn on_stage_the_ring_shows_the_overlap_in_place_of_the_panel() {
    let mut tab = on_stage();
    write(&mut tab, A, "yellow");
    tab.open_panel(SidePanel::Overlap);
    assert!(tab.model().shown_panel().is_none() && shows(&tab, "a read needs R = 2"));
    assert_says(tab.caption(), "A write waits for 2 of 3 replicas");
    read(&mut tab, A);
    assert!(tab.model().shown_panel().is_none() && shows(&tab, "read quorum"));
    tab.send(Message::SwitchTraffic(true));
    tab.show_one_key();
    tab.open_panel(SidePanel::Overlap);
    assert!(tab.model().shown_panel().is_some() && !shows(&tab, "a read needs R = 2"));
}

#[test]
fn late_answers_of_nothing_land_in_their_slots() {
    let mut tab = free_play();
    tab.type_key("missing");
    tab.click_read();
    tab.outcome();
    tab.play_for_ms(600);
    assert_shows(&tab, &["late answer:", "nothing"]);
    let votes = tab.model().snapshot.ring.answer.clone().and_then(|answer| answer.votes);
    let surplus = votes.expect("a coordinator").surplus.into_iter().map(|vote| vote.content);
    assert_eq!(surplus.collect::<Vec<_>>(), vec![VoteContent::Values(Vec::new()); 2]);
}

#[test]
fn a_digest_is_labelled_and_a_register_shows_its_last_round() {
    let mut tab = on_stage();
    tab.change_settings(|settings| settings.quorum.digests = true);
    read(&mut tab, A);
    assert!(trail(&tab).iter().any(|arrow| arrow.ends_with(">>A #")), "{:?}", trail(&tab));
    tab.change_settings(|settings| settings.quorum.register = true);
    write(&mut tab, A, "yellow");
    assert_eq!(tab.operation().operation, Operation::Put);
    let kinds: Vec<_> = tab.model().snapshot.ring.trail.iter().map(|arrow| arrow.kind).collect();
    assert_eq!(kinds, [MessageKind::Request, MessageKind::Write, MessageKind::Write]);
}

#[test]
fn the_votes_have_times_only_if_the_wait_matters() {
    let has_times =
        |tab: &Tab| tab.scene().groups.iter().any(|group| group.key.starts_with("vote time"));
    let mut tab = on_stage();
    write(&mut tab, A, "yellow");
    write(&mut tab, A, "green");
    assert!(!has_times(&tab));
    tab.set_quorum(3, 2, 3);
    write(&mut tab, A, "violet");
    trail(&tab);
    assert!(has_times(&tab));
}

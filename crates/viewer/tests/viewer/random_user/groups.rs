//! The claims about zones, data centres and consistency levels, and the faults of a whole group.

use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::{Command, Level};
use ringside_viewer::Message;
use ringside_viewer::state::group_action::GroupAction;
use ringside_viewer::state::request_form::Verb;

use super::captions::{Claims, every_caption_agrees_with_the_run, names_nodes, parts};
use crate::harness::Tab;
use crate::ring_laws::cluster_with_zones;

/// Looks up the members of `zone 3`, `zone 2.3` or `data centre 2` in the placement. Returns `None` for any other name.
fn members<'frame>(frame: &'frame Frame, name: &str) -> Option<Vec<&'frame NodeFrame>> {
    let name = name.to_lowercase();
    let is_meant = |node: &&NodeFrame| {
        let centre = node.centre + 1;
        let zone =
            frame.placement.as_ref().and_then(|placement| Some(placement.rack(node.id)? + 1));
        name == format!("data centre {centre}")
            || zone.is_some_and(|zone| {
                name == format!("zone {zone}") || name == format!("zone {centre}.{zone}")
            })
    };
    let nodes: Vec<_> =
        frame.nodes.iter().filter(|node| !node.status.is_gone()).filter(is_meant).collect();
    (!nodes.is_empty()).then_some(nodes)
}

/// Whether all nodes of the named group are down. Returns `None` if no group has that name.
pub(super) fn is_down(frame: &Frame, name: &str) -> Option<bool> {
    Some(members(frame, name)?.iter().all(|node| !node.up))
}

impl Claims<'_> {
    /// Checks a sentence about zones, data centres or levels. Returns `None` for any other sentence.
    pub(super) fn of_group(&self, text: &str) -> Option<bool> {
        let frame = self.frame;
        let replicas = frame.key.as_ref()?.replicas.iter().map(|replica| replica.node);
        let up_count = replicas.clone().filter(|node| frame.nodes[node.index()].up).count();
        Some(if let Some([name]) = parts(text, "* is down.") {
            is_down(frame, name)?
        } else if let Some([name]) = parts(text, "* is back.") {
            members(frame, name)?.iter().all(|node| node.up)
        } else if let Some([up, all, _]) = parts(text, "For this key, * of * replicas * up.") {
            up.parse() == Ok(up_count) && all.parse() == Ok(replicas.count())
        } else if let Some([left, _, w]) =
            parts(text, "Each key has one replica in each zone, so * * left for W = *.")
        {
            let placement = frame.placement.as_ref()?;
            let has_one_replica =
                |zone| replicas.clone().filter(|node| placement.rack(*node) == zone).count() == 1;
            frame
                .nodes
                .iter()
                .all(|node| node.status.is_gone() || has_one_replica(placement.rack(node.id)))
                && left.parse() == Ok(up_count)
                && w.parse() == Ok(frame.quorum.w())
                && up_count >= frame.quorum.w().into()
        } else if let Some([levels]) = parts(text, "The consistency levels are now: *.") {
            let names = |start: &str, level: Option<Level>| {
                levels.split(", ").find_map(|part| part.strip_prefix(start))
                    == level.map(Level::name)
            };
            names("reads at ", frame.levels.read) && names("writes at ", frame.levels.write)
        } else {
            let [rule, nodes] = parts(text, "The walk clockwise picks its replicas by *: *.")?;
            let placement = frame.placement.as_ref()?;
            rule.contains("centre") == (placement.replicas.len() > 1)
                && rule.contains("zone") != placement.racks.is_empty()
                && names_nodes(nodes, replicas)
        })
    }
}

#[test]
fn every_fault_of_a_group_has_a_true_caption() {
    for (centres, zones) in [(1, 2), (1, 3), (1, 5), (2, 1), (3, 2)] {
        let mut tab = cluster_with_zones(9, centres, zones, false);
        every_caption_agrees_with_the_run(&tab);
        for group in tab.cluster().groups().into_iter().take(2) {
            for action in GroupAction::ALL {
                assert_ne!(action.commands(&tab.cluster(), group), [], "{action:?}");
                for message in [Message::ActOnGroup(group, action), Message::Request(Verb::Put)] {
                    tab.send(message);
                    every_caption_agrees_with_the_run(&tab);
                    tab.play_for_ms(1_500);
                    every_caption_agrees_with_the_run(&tab);
                }
                assert_eq!(action.commands(&tab.cluster(), group), [], "{action:?}");
            }
        }
    }
}

#[test]
fn a_zone_crashes_and_returns_as_one_action() {
    let mut tab = cluster_with_zones(9, 1, 3, true);
    let zone = tab.cluster().groups()[2];
    let caption = |tab: &Tab| tab.model().snapshot.ring.caption.clone();
    tab.send(Command::Quorum { n: 3, r: 2, w: 2 });
    tab.send(Message::ActOnGroup(zone, GroupAction::Crash));
    tab.play_for_ms(100);
    assert_eq!(caption(&tab).headline, "Zone 3 is down.");
    assert_eq!(
        caption(&tab).detail,
        "Each key has one replica in each zone, so 2 are left for W = 2."
    );
    assert!(tab.scene().texts().any(|(text, _)| text.content == "in zone 1"));
    tab.send(Message::ActOnGroup(zone, GroupAction::Restart));
    assert_eq!(caption(&tab).headline, "Zone 3 is back.");
    tab.send(Message::Undo);
    assert!(tab.cluster().is_group_down(zone));
    tab.send(Message::Undo);
    assert!(tab.cluster().nodes.iter().all(|node| node.up));
}

#[test]
fn a_new_node_of_a_built_in_run_gets_a_zone() {
    for name in ["zones", "racks"] {
        let mut tab = Tab::scenario(name);
        tab.send(Message::AddNode);
        assert_eq!(tab.cluster().nodes[6].groups[0].name(), "zone 1");
    }
}

//! Groups of nodes that can fail together: data centres and zones.

use ringside_language::text;
use ringside_store::NodeId;
use serde::{Deserialize, Serialize};

use super::{Frame, NodeFrame};
use crate::format::capitalised;
use crate::lab::Lab;

/// A data centre or a zone. Scenarios and the store call a zone a rack, as Cassandra does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NodeGroup {
    /// The index of the data centre, or `None` if there is only one.
    pub centre: Option<u16>,
    /// The index of the zone within its data centre, or `None` for the whole centre.
    pub zone: Option<u16>,
}

impl NodeGroup {
    /// Lists a node's data centre if there are several, and then its zone if it has one.
    pub fn of(lab: &Lab, node: NodeId) -> Vec<Self> {
        let placement = lab.cluster().placement();
        let regions = lab.cluster().channels().regions.filter(|regions| regions.count > 1);
        let centre = match placement {
            Some(placement) => (placement.replicas.len() > 1).then(|| placement.centre(node)),
            None => regions.map(|regions| regions.of(node)),
        };
        let zone = placement.and_then(|placement| placement.rack(node));
        let mut groups = Vec::new();
        if centre.is_some() {
            groups.push(Self { centre, zone: None });
        }
        if zone.is_some() {
            groups.push(Self { centre, zone });
        }
        groups
    }

    /// Returns the number on screen. The third zone of the second data centre is `2.3`.
    pub fn number(self) -> String {
        let number = |index: u16| u32::from(index) + 1;
        match (self.centre, self.zone) {
            (Some(centre), Some(zone)) => format!("{}.{}", number(centre), number(zone)),
            (centre, zone) => number(centre.or(zone).unwrap_or_default()).to_string(),
        }
    }

    /// Returns the name within a sentence: `zone 3` or `data centre 2`.
    pub fn name(self) -> String {
        let number = self.number();
        if self.zone.is_some() { text!("zone {number}") } else { text!("data centre {number}") }
    }

    /// Returns the short name for a label: `Zone 3` or `Centre 2`.
    pub fn title(self) -> String {
        match self.zone {
            Some(_) => capitalised(&self.name()),
            None => text!("Centre {number}", number = self.number()),
        }
    }
}

impl Frame {
    /// Lists the groups that have members, by number. Each data centre is followed by its zones.
    pub fn groups(&self) -> Vec<NodeGroup> {
        let mut groups = Vec::new();
        for node in self.nodes.iter().filter(|node| !node.status.is_gone()) {
            for group in &node.groups {
                if let Err(index) = groups.binary_search(group) {
                    groups.insert(index, *group);
                }
            }
        }
        groups
    }

    /// Lists the nodes of a group that have not left the cluster.
    pub fn members_of(&self, group: NodeGroup) -> impl Iterator<Item = &NodeFrame> {
        self.nodes.iter().filter(move |node| !node.status.is_gone() && node.groups.contains(&group))
    }

    /// Whether a group has members, and all of them are down.
    pub fn is_group_down(&self, group: NodeGroup) -> bool {
        self.members_of(group).next().is_some() && self.members_of(group).all(|node| !node.up)
    }
}

//! Checks of commands on links: sides of a partition, directed links, and swizzles.

use ringside_language::text;
use ringside_sim::MAX_NODES;
use ringside_sorted::SortedSet;
use ringside_store::{Duration, NodeId};

use super::DirectedLink;
use super::bounds::{CheckResult, check_node, check_node_or_person, check_positive};
use crate::scenario::ScenarioError;

pub(super) fn check_partition(side: &[NodeId], nodes: u16) -> CheckResult {
    for (index, node) in side.iter().enumerate() {
        check_node_or_person(&format!("[{index}]"), *node, nodes)?;
    }
    let members = side.iter().filter(|node| node.person().is_none());
    if side.is_empty() || members.collect::<SortedSet<_>>().len() >= usize::from(nodes) {
        let reason = text!("a partition needs nodes on both sides: name some of them, but not all");
        return Err(ScenarioError::new("", reason));
    }
    Ok(())
}

pub(super) fn check_link(link: DirectedLink, nodes: u16) -> CheckResult {
    check_node("from", link.from, nodes)?;
    check_node("to", link.to, nodes)?;
    if link.from == link.to {
        let reason = text!("node {node} has no link to itself", node = link.to);
        return Err(ScenarioError::new("to", reason));
    }
    Ok(())
}

pub(super) fn check_links(links: &[DirectedLink], nodes: u16) -> CheckResult {
    if links.is_empty() {
        let link = r#"{"from": "A", "to": "B"}"#;
        return Err(ScenarioError::new("", text!("name at least one link, such as {link}")));
    }
    let most = usize::from(MAX_NODES) * usize::from(MAX_NODES);
    if links.len() > most {
        let reason = text!("{count} links, but the maximum is {most}", count = links.len());
        return Err(ScenarioError::new("", reason));
    }
    let mut links = links.iter().enumerate();
    links.try_for_each(|(index, link)| {
        check_link(*link, nodes).map_err(|error| error.within(format!("[{index}]")))
    })
}

pub(super) fn check_swizzle(isolated: &[NodeId], every: Duration, nodes: u16) -> CheckResult {
    check_positive("every", every)?;
    if isolated.is_empty() {
        return Err(ScenarioError::new("nodes", text!("name at least one node")));
    }
    for (index, node) in isolated.iter().enumerate() {
        let path = format!("nodes[{index}]");
        check_node(&path, *node, nodes)?;
        if isolated[..index].contains(node) {
            return Err(ScenarioError::new(path, text!("node {node} is named twice")));
        }
    }
    if nodes < 2 {
        let reason = text!("the only node of a cluster can't be isolated");
        return Err(ScenarioError::new("nodes", reason));
    }
    Ok(())
}

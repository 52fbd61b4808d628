//! The messages per second on each link, by family.

use ringside_lab::MessageKind;
use ringside_lab::ring::{Flow, Party};
use ringside_lab::sorted::sort_by;

use super::Scene;
use crate::pictures::kinds::{Family, MessageStyle};

/// The totals of the flows of messages.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct FlowTotals {
    /// The messages per second of virtual time, on all links together.
    pub total: f64,
    /// The link that carries most, with its messages per second, or `None` if no link carries any.
    pub busiest: Option<(Party, Party, f64)>,
    /// The number of links that carry messages.
    pub links: usize,
    /// The number of links that are drawn: the busiest.
    pub drawn: usize,
}

/// The greatest number of links that are drawn: the busiest.
const MOST_LINKS: usize = 300;

/// The messages per second on one link, by family.
#[derive(Clone, Debug, PartialEq)]
pub struct Strands {
    /// The sender.
    pub from: Party,
    /// The receiver.
    pub to: Party,
    /// The messages per second of all families.
    pub total: f64,
    /// The messages per second of each family, in the order of [`Family::ALL`].
    pub by_family: [f64; Family::ALL.len()],
}

/// The flows that are drawn, without hidden families, the busiest links first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Streams {
    /// The flow on each link.
    pub links: Vec<Strands>,
    /// The totals of these flows.
    pub totals: FlowTotals,
}

impl Streams {
    /// Sums each link's flow by family, without hidden families and without nodes that are not on the dial, and
    /// keeps the busiest links.
    pub fn new(flows: &[Flow], scene: &Scene) -> Self {
        let strands = |flow: &Flow| {
            let mut by_family = [0.0; Family::ALL.len()];
            for (kind, per_second) in MessageKind::ALL.into_iter().zip(flow.per_second) {
                let family = MessageStyle::of(kind).family;
                if !scene.hidden.contains(family) {
                    by_family[family as usize] += per_second;
                }
            }
            let total = by_family.iter().sum();
            Strands { from: flow.from, to: flow.to, total, by_family }
        };
        let is_on_dial = |flow: &&Flow| {
            [flow.from, flow.to].into_iter().flatten().all(|node| scene.dial.node(node).is_some())
        };
        let shown = flows.iter().filter(is_on_dial).map(strands);
        let mut links: Vec<Strands> = shown.filter(|link| link.total > 0.0).collect();
        sort_by(&mut links, |one, other| other.total.total_cmp(&one.total));
        let totals = FlowTotals {
            total: links.iter().map(|link| link.total).sum(),
            busiest: links.first().map(|link| (link.from, link.to, link.total)),
            links: links.len(),
            drawn: links.len().min(MOST_LINKS),
        };
        links.truncate(MOST_LINKS);
        Self { links, totals }
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use crate::pictures::kinds::FamilySet;
    use crate::pictures::ranges::{Dial, Zoom};
    use ringside_lab::NodeId;

    use super::*;

    fn scene(hidden: FamilySet) -> Scene {
        let dial = Rc::new(Dial::new((0..3).map(NodeId).collect()));
        Scene { dial, hidden, selected: None, picked: None, view: Zoom::default() }
    }

    fn flow(from: Party, to: Party, writes: f64, reads: f64) -> Flow {
        let mut per_second = [0.0; MessageKind::ALL.len()];
        per_second[MessageKind::Write as usize] = writes;
        per_second[MessageKind::Read as usize] = reads;
        Flow { from, to, per_second }
    }

    #[test]
    fn hidden_families_do_not_count_and_the_busiest_is_first() {
        let a = Some(NodeId(0));
        let b = Some(NodeId(1));
        let flows = [flow(a, b, 3.0, 40.0), flow(b, a, 10.0, 0.0), flow(None, a, 0.0, 5.0)];
        let all = Streams::new(&flows, &scene(FamilySet::default()));
        assert_eq!(all.totals.busiest, Some((a, b, 43.0)));
        assert!((all.totals.total - 58.0).abs() < 1e-9);
        let writes = Streams::new(&flows, &scene(FamilySet::default().toggled(Family::Read)));
        assert_eq!(writes.totals.busiest, Some((b, a, 10.0)));
        assert_eq!((writes.totals.links, writes.totals.drawn), (2, 2));
    }

    #[test]
    fn nothing_flows_to_a_node_that_is_not_on_the_dial() {
        let a = Some(NodeId(0));
        let b = Some(NodeId(1));
        let gone = Some(NodeId(7));
        let flows = [flow(a, gone, 9.0, 0.0), flow(gone, b, 9.0, 0.0), flow(a, b, 2.0, 0.0)];
        let streams = Streams::new(&flows, &scene(FamilySet::default()));
        assert_eq!(streams.totals.busiest, Some((a, b, 2.0)));
        assert_eq!((streams.totals.links, streams.totals.drawn), (1, 1));
    }

    #[test]
    fn only_the_busiest_of_many_links_are_drawn() {
        let link = |number: u16| flow(Some(NodeId(number)), None, f64::from(number) + 1.0, 0.0);
        let flows: Vec<Flow> = (0..1_000).map(link).collect();
        let dial = Rc::new(Dial::new((0..1_000).map(NodeId).collect()));
        let streams = Streams::new(&flows, &Scene { dial, ..scene(FamilySet::default()) });
        assert_eq!((streams.totals.links, streams.totals.drawn), (1_000, MOST_LINKS));
        assert!(streams.links.iter().all(|link| link.total > 700.0));
    }
}

//! The ancestry of versions: the happened-before relation among at most 64 versions, stored as bit sets.

use ringside_sorted::sort_by_key;
use ringside_store::version::{Context, Dot};

/// The maximum number of versions in a graph, because a set of versions is one `u64`.
pub(super) const MAX_VERSIONS: usize = 64;

/// The data of a version that determines its edges in the graph.
#[derive(Clone, Debug)]
pub(super) struct Vertex {
    /// The dot of the write.
    pub(super) dot: Dot,
    /// The context of the write, or `None` if it is not known.
    pub(super) past: Option<Context>,
    /// The versions that were siblings of this version, as a bit set.
    pub(super) sibling_mask: u64,
}

/// The happened-before relation among versions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Graph {
    /// For each version, its ancestors as a bit set.
    ancestors: Vec<u64>,
}

impl Graph {
    /// Finds the ancestors of each version. Versions beyond the first [`MAX_VERSIONS`] are left out.
    pub(super) fn new(nodes: &[Vertex]) -> Self {
        let nodes = &nodes[..nodes.len().min(MAX_VERSIONS)];
        let mut ancestors: Vec<u64> =
            nodes.iter().map(|node| seen_by_writer(node, nodes)).collect();
        close_transitively(&mut ancestors);
        // The clocks of sibling sets that were seen at different times may each claim to contain the other.
        for a in 0..ancestors.len() {
            for b in 0..a {
                if ancestors[a] & bit(b) != 0 && ancestors[b] & bit(a) != 0 {
                    ancestors[a] &= !bit(b);
                    ancestors[b] &= !bit(a);
                }
            }
        }
        for (index, set) in ancestors.iter_mut().enumerate() {
            *set &= !bit(index);
        }
        close_transitively(&mut ancestors);
        Self { ancestors }
    }

    /// Whether a version descends from another.
    pub(super) fn descends(&self, newer: usize, older: usize) -> bool {
        self.ancestors.get(newer).is_some_and(|set| older < MAX_VERSIONS && set & bit(older) != 0)
    }

    /// Lists the pairs of an older and a newer version without another version between them: the transitive
    /// reduction.
    pub(super) fn edges(&self) -> Vec<(usize, usize)> {
        let mut edges = Vec::new();
        for (newer, &set) in self.ancestors.iter().enumerate() {
            let implied =
                set_bits(set).fold(0, |implied, between| implied | self.ancestors[between]);
            edges.extend(set_bits(set & !implied).map(|older| (older, newer)));
        }
        edges
    }

    /// Returns, for each version, the length of its longest chain of ancestors.
    pub(super) fn generations(&self) -> Vec<u16> {
        let mut order: Vec<usize> = (0..self.ancestors.len()).collect();
        // An ancestor has fewer ancestors than its descendants.
        sort_by_key(&mut order, |&index| self.ancestors[index].count_ones());
        let mut generations = vec![0; self.ancestors.len()];
        for index in order {
            let chain_lengths = set_bits(self.ancestors[index]).map(|older| generations[older] + 1);
            generations[index] = chain_lengths.max().unwrap_or(0);
        }
        generations
    }

    /// Lists the versions in a set that have no descendant in the set.
    pub(super) fn heads(&self, set: &[usize]) -> Vec<usize> {
        let has_descendant = |&older: &usize| set.iter().any(|&newer| self.descends(newer, older));
        set.iter().copied().filter(|index| !has_descendant(index)).collect()
    }
}

/// Returns the set of versions that a version's writer had seen.
fn seen_by_writer(node: &Vertex, nodes: &[Vertex]) -> u64 {
    let Some(past) = &node.past else { return 0 };
    // The clock of a sibling set contains the version itself and also its siblings, although the version's writer had
    // not seen those siblings.
    let is_sibling_set_clock = past.contains(node.dot);
    let in_past = nodes.iter().enumerate().filter(|(_, other)| past.contains(other.dot));
    let seen = in_past.fold(0, |seen, (index, _)| seen | bit(index));
    if is_sibling_set_clock { seen & !node.sibling_mask } else { seen }
}

/// Adds the ancestors of ancestors: the transitive closure.
fn close_transitively(ancestors: &mut [u64]) {
    for between in 0..ancestors.len() {
        let inherited = ancestors[between];
        for set in ancestors.iter_mut() {
            if *set & bit(between) != 0 {
                *set |= inherited;
            }
        }
    }
}

pub(super) const fn bit(index: usize) -> u64 {
    1 << index
}

fn set_bits(set: u64) -> impl Iterator<Item = usize> {
    (0..MAX_VERSIONS).filter(move |&index| set & bit(index) != 0)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;
    use ringside_store::NodeId;
    use ringside_store::version::Actor;

    use super::*;

    /// A step in the life of a key: a client writes through a node, or sees a write.
    #[derive(Clone, Debug)]
    enum Step {
        Write { client: usize, node: u16, blind: bool },
        See { client: usize, write: prop::sample::Index },
    }

    const CLIENTS: usize = 3;

    fn steps() -> impl Strategy<Value = Vec<Step>> {
        let step = prop_oneof![
            (0..CLIENTS, 0..3_u16, prop::bool::weighted(0.2))
                .prop_map(|(client, node, blind)| Step::Write { client, node, blind }),
            (0..CLIENTS, any::<prop::sample::Index>())
                .prop_map(|(client, write)| Step::See { client, write }),
        ];
        prop::collection::vec(step, 1..60)
    }

    /// The naive model: each write has the full set of the writes before it, uncompressed.
    #[derive(Default)]
    struct Model {
        before: Vec<BTreeSet<usize>>,
        seen: [BTreeSet<usize>; CLIENTS],
    }

    fn play(steps: &[Step]) -> (Model, Vec<Vertex>) {
        let mut model = Model::default();
        let mut nodes = Vec::<Vertex>::new();
        let mut seen: [Context; CLIENTS] = Default::default();
        let mut named = [0; 3];
        for step in steps {
            match step {
                Step::Write { client, node, blind } => {
                    named[usize::from(*node)] += 1;
                    let actor = Actor { node: NodeId(*node), generation: 0 };
                    let dot = Dot { actor, counter: named[usize::from(*node)] };
                    let past = if *blind { Context::new() } else { seen[*client].clone() };
                    seen[*client].merge(&past);
                    seen[*client].insert(dot);
                    let before = if *blind { BTreeSet::new() } else { model.seen[*client].clone() };
                    model.seen[*client].insert(model.before.len());
                    model.before.push(before);
                    nodes.push(Vertex { dot, past: Some(past), sibling_mask: 0 });
                }
                Step::See { client, write } if !nodes.is_empty() => {
                    let write = write.index(nodes.len());
                    let node = &nodes[write];
                    node.past.iter().for_each(|past| seen[*client].merge(past));
                    seen[*client].insert(node.dot);
                    let before = model.before[write].clone();
                    model.seen[*client].extend(before);
                    model.seen[*client].insert(write);
                }
                Step::See { .. } => {}
            }
        }
        (model, nodes)
    }

    /// Returns the length of the longest chain before a write, by trying all chains.
    fn longest(model: &Model, write: usize) -> u16 {
        model.before[write].iter().map(|&older| longest(model, older) + 1).max().unwrap_or(0)
    }

    proptest! {
        #[test]
        fn descent_and_edges_match_the_full_sets_of_causes(steps in steps()) {
            let (model, nodes) = play(&steps);
            let graph = Graph::new(&nodes);
            let all = 0..nodes.len();
            for newer in all.clone() {
                for older in all.clone() {
                    let expected = model.before[newer].contains(&older);
                    prop_assert_eq!(graph.descends(newer, older), expected, "{} {}", newer, older);
                }
            }
            // An edge is a pair without a version between.
            let edges: BTreeSet<(usize, usize)> = graph.edges().into_iter().collect();
            for newer in all.clone() {
                for older in all.clone() {
                    let pair = model.before[newer].contains(&older);
                    let between = all.clone().any(|middle| {
                        model.before[newer].contains(&middle) && model.before[middle].contains(&older)
                    });
                    prop_assert_eq!(edges.contains(&(older, newer)), pair && !between);
                }
            }
            // The edges alone determine all ancestors.
            for newer in all.clone() {
                let mut reached = BTreeSet::new();
                let mut open = vec![newer];
                while let Some(index) = open.pop() {
                    for &(older, _) in edges.iter().filter(|edge| edge.1 == index) {
                        if reached.insert(older) {
                            open.push(older);
                        }
                    }
                }
                prop_assert_eq!(&reached, &model.before[newer]);
            }
        }

        #[test]
        fn a_generation_is_the_longest_chain_before_it(steps in prop::collection::vec(steps(), 1)) {
            let steps = &steps[0][..steps[0].len().min(16)];
            let (model, nodes) = play(steps);
            let generations = Graph::new(&nodes).generations();
            for (write, generation) in generations.into_iter().enumerate() {
                prop_assert_eq!(generation, longest(&model, write));
            }
        }

        #[test]
        fn foremost_versions_are_those_without_a_descendant(
            steps in steps(),
            chosen in prop::collection::vec(any::<prop::sample::Index>(), 0..8),
        ) {
            let (model, nodes) = play(&steps);
            let some = |index: &prop::sample::Index| {
                (!nodes.is_empty()).then(|| index.index(nodes.len()))
            };
            let set: BTreeSet<usize> = chosen.iter().filter_map(some).collect();
            let followed = |write: &usize| set.iter().any(|other| model.before[*other].contains(write));
            let expected: Vec<usize> = set.iter().copied().filter(|write| !followed(write)).collect();
            let indices: Vec<usize> = set.iter().copied().collect();
            prop_assert_eq!(Graph::new(&nodes).heads(&indices), expected);
        }
    }

    #[test]
    fn siblings_under_one_clock_do_not_descend_from_each_other() {
        let dot = |node| Dot { actor: Actor { node: NodeId(node), generation: 0 }, counter: 1 };
        let mut clock = Context::new();
        clock.insert(dot(0));
        clock.insert(dot(1));
        let node =
            |of, sibling_mask| Vertex { dot: dot(of), past: Some(clock.clone()), sibling_mask };
        let graph = Graph::new(&[node(0, bit(1)), node(1, bit(0))]);
        assert_eq!(graph.edges(), []);
        // If they were seen separately, each would claim to come after the other, so neither does.
        assert_eq!(Graph::new(&[node(0, 0), node(1, 0)]).edges(), []);
    }
}

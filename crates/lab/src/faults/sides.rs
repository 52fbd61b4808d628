//! The sides of a partition.

use ringside_store::NodeId;

/// Finds the sides of a clean partition, in which every link between sides is cut in both directions and none
/// within a side. Returns an empty list if there is no such partition. `blocked` takes indices into `members`.
pub fn clean_sides(members: &[NodeId], blocked: impl Fn(usize, usize) -> bool) -> Vec<Vec<NodeId>> {
    let count = members.len();
    let mut side_of = vec![usize::MAX; count];
    let mut found = Vec::new();
    for first in 0..count {
        if side_of[first] != usize::MAX {
            continue;
        }
        // In a clean partition, a node's side is the set of nodes that the node reaches.
        let side: Vec<usize> =
            (first..count).filter(|&node| node == first || !blocked(first, node)).collect();
        for &node in &side {
            side_of[node] = found.len();
        }
        found.push(side);
    }
    let clean = (0..count).all(|from| {
        (0..count).all(|to| from == to || blocked(from, to) == (side_of[from] != side_of[to]))
    });
    if !clean || found.len() < 2 {
        return Vec::new();
    }
    let named = |side: Vec<usize>| side.into_iter().map(|index| members[index]).collect();
    found.into_iter().map(named).collect()
}

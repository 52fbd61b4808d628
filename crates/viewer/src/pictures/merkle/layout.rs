//! The layout of a Merkle tree: the root on top, and at most two open paths down to the keys that differ.
//! A small tree is drawn whole.

use ringside_lab::merkle::{TreeNode, TreesFrame};

use crate::pictures::Point;

/// The size of the box of a hash.
pub(super) const BOX_WIDTH: f64 = 58.0;
pub(super) const BOX_HEIGHT: f64 = 30.0;
/// The most paths that are open.
const MAX_PATHS: usize = 2;
/// The least width in which a path can go on.
const LEAST_LANE: f64 = 2.0 * BOX_WIDTH + 30.0;

/// What is drawn below a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Below {
    /// Its children.
    Children,
    /// A closed subtree that is equal at both ends.
    Equal,
    /// A subtree that the exchange has not reached yet.
    Unreached,
    /// A closed subtree that differs.
    Different,
    /// The keys of a leaf that differs.
    Keys,
    /// The keys of any other leaf, in a tree that is drawn whole.
    OtherKeys,
}

/// A node with its place. The place is measured from the root.
#[derive(Clone, Copy, Debug)]
pub(super) struct Placed {
    pub(super) node: TreeNode,
    pub(super) at: Point,
    /// The place of the ancestor that it is joined to, with the number of levels between them that are folded away.
    pub(super) parent: Option<(Point, u8)>,
    pub(super) below: Below,
    /// Whether the exchange has come to this node.
    pub(super) is_reached: bool,
}

/// The room of a tree.
#[derive(Clone, Copy, Debug)]
pub(super) struct Room {
    pub(super) width: f64,
    /// The number of rows. The last one has the deepest level that was compared.
    pub(super) rows: u8,
    pub(super) row_height: f64,
}

/// Places the compared nodes down to a level, each before its children.
pub(super) fn place_nodes(trees: &TreesFrame, deepest: u8, room: Room) -> Vec<Placed> {
    let mut layout = TreeLayout { trees, deepest, room, paths: 1, placed: Vec::new() };
    if let Some(root) = trees.nodes.first() {
        let lane = [-room.width / 2.0, room.width / 2.0];
        layout.add(*root, Point::default(), None, Some(lane));
    }
    layout.placed
}

/// Places all nodes of a small tree, the root first. The exchange has reached the compared nodes down to `deepest`.
pub(super) fn place_whole_tree(trees: &TreesFrame, deepest: u8, room: Room) -> Vec<Placed> {
    let position = |number: u32| {
        let level = number.ilog2();
        let share = (f64::from(number) + 0.5) / f64::from(1_u32 << level) - 1.5;
        Point::new(share * room.width, f64::from(level) * room.row_height)
    };
    let place = |node: &TreeNode| {
        let is_reached = node.level <= deepest && trees.nodes.contains(node);
        let below = match node.level {
            level if level < trees.depth => Below::Children,
            _ if is_reached && node.differs() => Below::Keys,
            _ => Below::OtherKeys,
        };
        let parent = (node.level > 0).then(|| (position(node.number / 2), 0));
        Placed { node: *node, at: position(node.number), parent, below, is_reached }
    };
    trees.nodes.iter().chain(&trees.other_nodes).map(place).collect()
}

struct TreeLayout<'frame> {
    trees: &'frame TreesFrame,
    deepest: u8,
    room: Room,
    /// The number of open paths.
    paths: usize,
    placed: Vec<Placed>,
}

impl TreeLayout<'_> {
    fn children(&self, parent: TreeNode) -> Option<[TreeNode; 2]> {
        let find = |number| self.trees.nodes.iter().find(|node| node.number == number).copied();
        let children = [find(2 * parent.number)?, find(2 * parent.number + 1)?];
        (parent.level < self.deepest).then_some(children)
    }

    /// Adds a node. If it is on an open path, `lane` has the left and the right edge for its subtree.
    fn add(
        &mut self,
        node: TreeNode,
        at: Point,
        parent: Option<(Point, u8)>,
        lane: Option<[f64; 2]>,
    ) {
        let open = lane.zip(self.children(node));
        let below = match lane {
            _ if !node.differs() => Below::Equal,
            _ if open.is_some() => Below::Children,
            Some(_) if node.level == self.trees.depth => Below::Keys,
            Some(_) => Below::Unreached,
            None => Below::Different,
        };
        self.placed.push(Placed { node, at, parent, below, is_reached: true });
        let Some((lane, mut children)) = open else { return };
        let mut folded = 0;
        if node.level + 2 >= self.room.rows {
            let next = |children: [TreeNode; 2]| {
                self.children(children.into_iter().find(TreeNode::differs)?)
            };
            while let Some(deeper) = next(children) {
                children = deeper;
                folded += 1;
            }
        }
        let positions = self.child_positions(children, at.x, lane);
        for (child, (x, lane)) in children.into_iter().zip(positions) {
            self.add(child, Point::new(x, at.y + self.room.row_height), Some((at, folded)), lane);
        }
    }

    /// Returns where two children stand, each with its lane if its path is open.
    fn child_positions(
        &mut self,
        children: [TreeNode; 2],
        x: f64,
        lane: [f64; 2],
    ) -> [(f64, Option<[f64; 2]>); 2] {
        let [left, right] = lane;
        let middle = f64::midpoint(left, right);
        if children.iter().all(TreeNode::differs)
            && self.paths < MAX_PATHS
            && middle - left >= LEAST_LANE
        {
            self.paths += 1;
            return [[left, middle], [middle, right]]
                .map(|half| (f64::midpoint(half[0], half[1]), Some(half)));
        }
        let open = children.iter().position(TreeNode::differs);
        let apart = (right - left - BOX_WIDTH - 14.0).min(124.0);
        // The open path stays nearer to the middle than its closed sibling.
        let share = match open {
            Some(0) => 0.35,
            Some(_) => 0.65,
            None => 0.5,
        };
        let margin = BOX_WIDTH / 2.0 + 7.0;
        let first = (x - share * apart).min(right - margin - apart).max(left + margin);
        [0, 1].map(|side| (first + side as f64 * apart, (open == Some(side)).then_some(lane)))
    }
}

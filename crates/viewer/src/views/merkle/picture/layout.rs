//! The layout of a Merkle tree. A small tree is drawn whole. Of a larger tree, the top levels are drawn, and below them at most
//! two open paths: those of an exchange, or else the path of the selected key.

use ringside_lab::views::merkle::{SMALL_TREE_DEPTH, ShownNode, ShownTrees};

use crate::drawing::Point;

/// The size of the box of a hash.
pub(super) const BOX_WIDTH: f64 = 40.0;
pub(super) const BOX_HEIGHT: f64 = 26.0;
/// The deepest level of a large tree that is drawn whole.
const TOP_DEPTH: u8 = 2;
/// The height of a row in these levels, and of a row below them, which also holds a closed subtree and its count.
const TOP_ROW_HEIGHT: f64 = 42.0;
const PATH_ROW_HEIGHT: f64 = 66.0;
const MAX_ROW_HEIGHT: f64 = 105.0;
/// The distance between two siblings on an open path.
const SIBLING_DISTANCE: f64 = 84.0;
/// The least width in which a path can go on.
const LEAST_LANE: f64 = 2.0 * SIBLING_DISTANCE;

/// A node with its place. The place is measured from the root.
#[derive(Clone, Copy, Debug)]
pub(super) struct Placed<'trees> {
    pub(super) node: &'trees ShownNode,
    pub(super) at: Point,
    /// The index of the nearest ancestor that is drawn. Levels in between are folded away.
    pub(super) parent: Option<usize>,
}

/// Places the nodes within a width and a height, each after its parent.
pub(super) fn place_nodes(
    trees: &ShownTrees,
    is_exchange: bool,
    width: f64,
    height: f64,
) -> Vec<Placed<'_>> {
    let whole_depth = if trees.depth <= SMALL_TREE_DEPTH { trees.depth } else { TOP_DEPTH };
    let fitting_rows = ((height - f64::from(TOP_DEPTH) * TOP_ROW_HEIGHT) / PATH_ROW_HEIGHT) as u8;
    let path_rows = fitting_rows.max(1).min(trees.depth - whole_depth);
    let top_height = height - f64::from(path_rows) * PATH_ROW_HEIGHT;
    let row_height =
        (top_height / f64::from(whole_depth.max(1))).clamp(BOX_HEIGHT + 4.0, MAX_ROW_HEIGHT);
    let top = trees.nodes.iter().take_while(|node| node.level() <= whole_depth);
    let mut placed: Vec<Placed<'_>> = top
        .map(|node| {
            let share = (f64::from(node.number) + 0.5) / f64::from(1_u32 << node.level()) - 1.5;
            let at = Point::new(share * width, f64::from(node.level()) * row_height);
            Placed { node, at, parent: (node.number as usize / 2).checked_sub(1) }
        })
        .collect();

    let paths = Paths { trees, is_exchange };
    let mut open: Vec<usize> = (placed.len() / 2..placed.len())
        .filter(|index| paths.children(placed[*index].node).is_some())
        .collect();
    while open.len() > if width >= 2.0 * LEAST_LANE { 2 } else { 1 } {
        let closed = open.iter().rposition(|index| !paths.is_selected(placed[*index].node));
        open.remove(closed.expect("only one path leads to the selected key"));
    }
    let lane_width = width / open.len() as f64;
    for (lane, first) in open.into_iter().enumerate() {
        let middle = (lane as f64 + 0.5) * lane_width - width / 2.0;
        let leeway = (lane_width - LEAST_LANE).max(0.0) / 2.0;
        paths.descend(&mut placed, first, path_rows, [middle - leeway, middle + leeway]);
    }
    placed
}

struct Paths<'trees> {
    trees: &'trees ShownTrees,
    is_exchange: bool,
}

impl<'trees> Paths<'trees> {
    fn is_selected(&self, node: &ShownNode) -> bool {
        self.trees.selected_leaf.is_some_and(|leaf| node.leads_to(leaf))
    }

    /// Returns the children of a node that is on an open path.
    fn children(&self, parent: &ShownNode) -> Option<[&'trees ShownNode; 2]> {
        let children =
            [self.trees.node(2 * parent.number)?, self.trees.node(2 * parent.number + 1)?];
        let is_open = if self.is_exchange {
            // The children are drawn while their hashes are still on the way.
            parent.differed == Some(true)
        } else {
            self.is_selected(parent)
        };
        is_open.then_some(children)
    }

    /// Returns the side of the sibling through which a path goes on, and that sibling's children.
    fn next(&self, siblings: [&ShownNode; 2]) -> Option<(usize, [&'trees ShownNode; 2])> {
        let open = (0..2).filter_map(|side| Some((side, self.children(siblings[side])?)));
        open.min_by_key(|(side, _)| !self.is_selected(siblings[*side]))
    }

    /// Places a path below `parent`. Its last row has the deepest open level. The middle of each row stays within `lane`.
    fn descend(
        &self,
        placed: &mut Vec<Placed<'trees>>,
        mut parent: usize,
        rows: u8,
        lane: [f64; 2],
    ) {
        let Some(mut siblings) = self.children(placed[parent].node) else { return };
        for row in 1..=rows {
            while row == rows
                && let Some((_, deeper)) = self.next(siblings)
            {
                siblings = deeper;
            }
            let above = placed[parent].at;
            let middle = Point::new(above.x.clamp(lane[0], lane[1]), above.y + PATH_ROW_HEIGHT);
            for (node, share) in siblings.into_iter().zip([-0.5, 0.5]) {
                placed.push(Placed {
                    node,
                    at: middle.moved(share * SIBLING_DISTANCE, 0.0),
                    parent: Some(parent),
                });
            }
            let Some((side, children)) = self.next(siblings) else { return };
            parent = placed.len() - 2 + side;
            siblings = children;
        }
    }
}

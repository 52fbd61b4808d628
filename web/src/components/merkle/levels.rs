//! The table of the compared hashes, level by level.

use ringside_lab::merkle::{ExchangeFrame, LevelFrame, TreeNode, TreesFrame};
use ringside_language::text;
use yew::prelude::*;

use super::layout::{covered, short};
use crate::components::widgets::TableSection;
use ringside_viewer::format;

/// The most hashes of one level that are listed.
const MOST_HASHES: usize = 48;

/// Renders the compared hashes of the shown range, level by level.
pub(super) fn levels(frame: &ExchangeFrame) -> Html {
    let Some(trees) = &frame.trees else { return Html::default() };
    let [a, b] = frame.ends;
    html! {
        <TableSection name="tree-levels" title={text!("Level by level")} label={text!("Hashes level by level")}>
            <thead>
                <tr>
                    <th scope="col">{ text!("Part") }</th>
                    <th scope="col">{ text!("{node}’s hash", node = a) }</th>
                    <th scope="col"><span class="visually-hidden">{ text!("Result") }</span></th>
                    <th scope="col">{ text!("{node}’s hash", node = b) }</th>
                    <th scope="col">{ text!("Below it") }</th>
                </tr>
            </thead>
            { for trees.levels.iter().map(|level| body(level, trees)) }
        </TableSection>
    }
}

fn body(level: &LevelFrame, trees: &TreesFrame) -> Html {
    let nodes = trees.nodes.iter().filter(|node| node.level == level.level);
    let left_out = (level.compared as usize).saturating_sub(MOST_HASHES);
    html! {
        <tbody key={level.level}>
            <tr class="tree-level">
                <th scope="rowgroup" colspan="5">{ title(level, trees.depth) }</th>
            </tr>
            { for nodes.take(MOST_HASHES).map(|node| row(node, trees.depth)) }
            if left_out > 0 {
                <tr><td colspan="5">{ text!("and {left_out} more") }</td></tr>
            }
        </tbody>
    }
}

fn title(level: &LevelFrame, depth: u8) -> String {
    let name = match level.level {
        0 => text!("Root").to_owned(),
        level if level == depth => text!("Level {level}, the leaves"),
        level => text!("Level {level}"),
    };
    let equal = level.compared - level.different;
    let result = text!("{equal} equal, {different} different", different = level.different);
    match level.exchanged {
        Some((from, by, sent, at)) => text!(
            "{name}: sent by {from} at {sent}, compared by {by} at {at}: {result}",
            sent = format::moment(sent),
            at = format::moment(at)
        ),
        None => format!("{name}: {result}"),
    }
}

fn row(node: &TreeNode, depth: u8) -> Html {
    let differs = node.differs();
    let (class, sign, word) = if differs {
        ("is-lit", "\u{2260}", text!("different"))
    } else {
        ("", "=", text!("equal"))
    };
    let below = if !differs {
        text!("folded: {content}", content = covered(node))
    } else if node.level == depth {
        let [a, b] = node.keys;
        text!("bucket of {a} and {b} keys")
    } else {
        text!("its two children").to_owned()
    };
    html! {
        <tr key={node.node} {class}>
            <th scope="row">{ part(node) }</th>
            <td class="tree-hash">{ short(node.hashes[0]) }</td>
            <td class="tree-sign">
                <span aria-hidden="true">{ sign }</span>
                <span class="visually-hidden">{ word }</span>
            </td>
            <td class="tree-hash">{ short(node.hashes[1]) }</td>
            <td>{ below }</td>
        </tr>
    }
}

/// Names a part of the range, as `3 of 8`.
fn part(node: &TreeNode) -> String {
    let all = 1_u32 << node.level;
    if all == 1 {
        text!("all" in "a range").to_owned()
    } else {
        text!("{part} of {all}", part = node.node - all + 1)
    }
}

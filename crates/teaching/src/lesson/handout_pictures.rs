//! The line drawings that a worksheet's questions need: a ring with its positions, or a Merkle tree.

use std::f64::consts::TAU;

use ringside_lab::Scenario;
use ringside_lab::escape::escaped;
use ringside_lab::scenario::Tokens;
use ringside_lab::story::Picture;
use ringside_language::text;
use ringside_store::NodeId;

use super::Question;

/// The most nodes or keys that a drawing has room for.
const MAX_ITEMS: usize = 8;

/// Returns an `svg` element, if the question is about hashes or positions, and its scenario has placed them by hand.
pub(super) fn picture(question: &Question, scenario: &Scenario) -> Option<String> {
    let mut keys: Vec<(u32, &str)> =
        scenario.keys.iter().filter_map(|key| Some((key.at?, key.key.as_str()))).collect();
    keys.sort_unstable();
    let marked: Vec<u32> = question.choices.iter().filter_map(|choice| choice.hash).collect();
    if keys.is_empty() || keys.len() > MAX_ITEMS {
        None
    } else if !marked.is_empty() {
        tree(&keys, scenario.store.anti_entropy.depth.into(), &marked)
    } else if question.look.view == Some(Picture::Ranges) {
        ring(&keys, scenario)
    } else {
        None
    }
}

fn ring(keys: &[(u32, &str)], scenario: &Scenario) -> Option<String> {
    let Tokens::Placed(tokens) = &scenario.cluster.tokens else { return None };
    let node_count = usize::from(scenario.cluster.nodes);
    if node_count > MAX_ITEMS || !tokens.also_at.is_empty() || !tokens.numbers.is_empty() {
        return None;
    }
    let place = |position: u32, radius: f64| {
        let (sin, cos) = libm::sincos(TAU * f64::from(position) / f64::from(tokens.ring));
        [140.0 + radius * sin, 95.0 - radius * cos]
    };
    let mut shapes = circle([140.0, 95.0], 68.0, "none");
    for (node, position) in (0..).map(NodeId).zip(tokens.at.iter().take(node_count)) {
        shapes += &circle(place(*position, 68.0), 9.0, "white");
        shapes += &label(place(*position, 68.0), &node.to_string(), "middle");
        shapes += &label(place(*position, 48.0), &position.to_string(), "middle");
    }
    for (position, key) in keys {
        let anchor = if 2 * position < tokens.ring { "start" } else { "end" };
        shapes += &circle(place(*position, 68.0), 2.5, "black");
        shapes += &label(place(*position, 80.0), &format!("{key} {position}"), anchor);
    }
    Some(svg(text!("The ring, with the positions of its nodes and keys"), 190, &shapes))
}

/// Draws a tree with one key in each leaf. The root is hash 1, and the children of hash `n` are `2n` and `2n + 1`.
fn tree(keys: &[(u32, &str)], depth: u32, marked: &[u32]) -> Option<String> {
    let leaf_count = keys.len() as u32;
    let is_evenly_spaced = keys.windows(3).all(|keys| keys[0].0 + keys[2].0 == 2 * keys[1].0);
    if 2_u32.checked_pow(depth) != Some(leaf_count) || !is_evenly_spaced {
        return None;
    }
    let place = |hash: u32| {
        let first = 1 << hash.ilog2();
        let share = (f64::from(hash - first) + 0.5) / f64::from(first);
        [280.0 * share, 10.0 + 34.0 * f64::from(hash.ilog2())]
    };
    let mut shapes = String::new();
    for hash in (1..2 * leaf_count).rev() {
        let [x, y] = place(hash);
        shapes += &line([x, y], place((hash / 2).max(1)));
        shapes += &circle([x, y], 6.0, if marked.contains(&hash) { "black" } else { "white" });
        if let Some(leaf) = hash.checked_sub(leaf_count) {
            shapes += &label([x, y + 17.0], keys[leaf as usize].1, "middle");
        }
    }
    Some(svg(text!("The Merkle tree, with the marked hashes in black"), 38 + 34 * depth, &shapes))
}

fn line([from_x, from_y]: [f64; 2], [to_x, to_y]: [f64; 2]) -> String {
    format!("<path d=\"M{from_x} {from_y}L{to_x} {to_y}\" stroke=\"black\"/>")
}

fn circle([x, y]: [f64; 2], radius: f64, fill: &str) -> String {
    format!("<circle cx=\"{x:.0}\" cy=\"{y:.0}\" r=\"{radius}\" fill=\"{fill}\" stroke=\"black\"/>")
}

fn label([x, y]: [f64; 2], text: &str, anchor: &str) -> String {
    format!(
        "<text x=\"{x:.0}\" y=\"{y:.0}\" dy=\"4\" text-anchor=\"{anchor}\">{}</text>",
        escaped(text)
    )
}

fn svg(description: &str, height: u32, shapes: &str) -> String {
    format!(
        "<svg viewBox=\"0 0 280 {height}\" role=\"img\" aria-label=\"{}\">{shapes}</svg>",
        escaped(description)
    )
}

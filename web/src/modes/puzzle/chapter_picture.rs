//! A small drawing of the idea of each chapter.

use ringside_teaching::course::CHAPTERS;
use yew::prelude::*;

/// The names of the paths of a drawing, from back to front. A node or a value is a line of no length with round ends.
const LAYERS: [&str; 5] = ["lines", "fault", "nodes", "old", "new"];

/// For each chapter, the path of each layer.
const PICTURES: [[&str; LAYERS.len()]; CHAPTERS.len()] = [
    // Three replicas on a ring, one of them stale.
    ["M50 12a30 30 0 1 0 .1 0", "", "M50 12h0M76 57h0M24 57h0", "M24 57h0", "M50 12h0M76 57h0"],
    // Two quorums that share a replica.
    [
        "M20 25h30a15 15 0 0 1 0 30H20a15 15 0 0 1 0-30M50 21h30a19 19 0 0 1 0 38H50a19 19 0 0 1 0-38",
        "",
        "M20 40h0M50 40h0M82 40h0",
        "M82 40h0",
        "M20 40h0M50 40h0",
    ],
    // A partition through the ring.
    [
        "M50 12a30 30 0 1 0 .1 0",
        "M18 12L62 78",
        "M50 12h0M76 57h0M24 57h0",
        "M24 57h0",
        "M50 12h0M76 57h0",
    ],
    // Two siblings, and their merge.
    [
        "M12 40L48 14L88 40L48 66z",
        "",
        "M12 40h0M48 14h0M48 66h0M88 34v12",
        "M48 66h0M88 46h0",
        "M48 14h0M88 34h0",
    ],
    // The path to a difference in a Merkle tree.
    [
        "M12 68L25 40M50 12L75 40L88 68M75 40L63 68",
        "M50 12L25 40L37 68",
        "M50 12h0M25 40h0M75 40h0M12 68h0M37 68h0M63 68h0M88 68h0",
        "",
        "M37 68h0",
    ],
    // A measurement that crosses its target.
    ["M6 6v68h90M6 64l14-4 12 4 14-46 12 8 12 36 24-3", "M6 38h90", "", "", "M46 18h0"],
    // A magnifying glass over one of three nodes.
    [
        "M50 14a20 20 0 1 0 .1 0M64 49L84 72",
        "",
        "M12 34h0M50 34h0M88 34h0",
        "M50 34h0",
        "M12 34h0M88 34h0",
    ],
];

/// Renders the picture of the chapter with this index.
pub(super) fn chapter_picture(index: usize) -> Html {
    let paths = LAYERS
        .into_iter()
        .zip(PICTURES[index])
        .map(|(layer, d)| html! { <path data-layer={layer} {d} /> });
    html! { <svg viewBox="0 0 100 80" aria-hidden="true">{ for paths }</svg> }
}

//! The static part of the Ring view: the ring, its nodes, and the values that they hold.
//!
//! A *holder* is a replica or a fallback of the selected key. A *spot* is the place of a node in the picture, and a
//! *seat* is the place of a client. A value's *mark* is the coloured shape that represents the value. Coordinates are
//! in SVG units, with the origin at the centre of the ring.

use std::rc::Rc;

use ringside_lab::format::shortened;
use ringside_lab::ring::{HolderFrame, RingFrame};
use ringside_lab::{Endpoint, NodeId, Person};
use ringside_language::text;
use ringside_viewer::format;
use ringside_viewer::pictures::Point;
use yew::prelude::*;

use super::client::client;
use super::node_look::NodeAppearance;
use crate::components::widgets::{Picture, mark_of};
use ringside_viewer::pictures::ring::{Arrangement, HEIGHT, HOLDER_RADIUS, Spot, WIDTH, svg_point};

/// The maximum number of characters of a value that fit inside a node's disc.
const MAX_VALUE_LENGTH: usize = 7;
/// The maximum number of characters of a value in a note.
const MAX_NOTE_LENGTH: usize = 14;
/// The notes "written" and "read" are shown only if the key has at most this many holders.
const MAX_ANNOTATED_HOLDERS: usize = 5;
/// Nodes that do not hold the key are labelled with their name only if the ring has at most this many nodes.
const MAX_NAMED_NODES: usize = 30;

/// The props of `RingDrawing`.
#[derive(PartialEq, Properties)]
pub(super) struct RingDrawingProps {
    /// The positions of the nodes and the clients.
    pub(super) arrangement: Rc<Arrangement>,
    /// The selected key's holders, and the operation's result, which is shown at the client.
    pub(super) ring: Rc<RingFrame>,
    pub(super) nodes: Vec<NodeAppearance>,
    /// A description of the partition for screen readers, or `None` if the network is not partitioned.
    pub(super) partition_text: Option<String>,
    /// The individual links that are cut or clogged. A clogged link holds its messages back until it is unclogged.
    pub(super) blocked_links: Vec<(NodeId, NodeId)>,
    /// The labels that name the cut and clogged links.
    pub(super) link_labels: Vec<String>,
    /// The name of the selected key, or `None` if the run has only one key.
    pub(super) key_name: Option<String>,
    /// The person who makes the next request.
    pub(super) person: Person,
}

/// Returns the SVG `viewBox` of the picture, which puts the origin at its centre.
pub(super) fn view_box() -> String {
    format!("{} {} {WIDTH} {HEIGHT}", -WIDTH / 2.0, -HEIGHT / 2.0)
}

/// The ring with its nodes, and the client.
#[component]
pub(super) fn RingDrawing(props: &RingDrawingProps) -> Html {
    let RingDrawingProps {
        arrangement,
        ring,
        nodes,
        partition_text,
        blocked_links,
        link_labels,
        key_name,
        ..
    } = props;
    let coordinator = ring.answer.as_ref().and_then(|answer| answer.coordinator);
    let link_path = |(from, to): &(NodeId, NodeId)| {
        Some(arrangement.message_path(Endpoint::Node(*from), Endpoint::Node(*to))?.path())
    };
    // A node can be drawn inside the ring, away from its position on the ring (its `anchor`). A line, the tether, then
    // connects the node to that position.
    let displaced_spots = arrangement.spots.iter().filter(|spot| spot.anchor != spot.centre);
    let tethers: Vec<String> = displaced_spots
        .map(|spot| format!("M{}L{}", svg_point(spot.anchor), svg_point(spot.centre)))
        .collect();
    let render_node = |appearance: &NodeAppearance| {
        Some(node_group(
            props,
            arrangement.spot(appearance.id)?,
            appearance,
            coordinator == Some(appearance.id),
        ))
    };
    // The labels of links are stacked upwards from the bottom left corner.
    let link_label = |(text, line): (&String, u8)| {
        label("soft", -320.0, 246.0 - 22.0 * f64::from(line), shortened(text, 28))
    };
    let description = text!(
        "A ring of {nodes} nodes. {cut}",
        nodes = arrangement.spots.len(),
        cut = partition_text
            .iter()
            .chain(link_labels)
            .map(String::as_str)
            .collect::<Vec<_>>()
            .join(" ")
    );
    html! {
        // In a forecast, the holders show the worst case for a future write and read, instead of a real operation.
        <svg class={classes!("ring-drawing", ring.is_worst_case.then_some("is-forecast"))} viewBox={view_box()}
            role="img" aria-label={description}>
            // `track` is the outline of the ring, and `gaps` are the parts of it that a partition has broken.
            { path("wire", arrangement.track.clone() + &tethers.concat()) }
            if partition_text.is_some() {
                { path("severed", arrangement.gaps.clone()) }
            }
            { path("severed is-link", blocked_links.iter().filter_map(link_path).collect()) }
            if let Some(spot) = coordinator.and_then(|node| arrangement.spot(node)) {
                // The line from the client to its coordinator.
                { path("wire is-used", format!("M{}L{}", svg_point(arrangement.seats[arrangement.seat_of(spot.node)].centre), svg_point(spot.centre))) }
            }
            <g>{ for nodes.iter().filter_map(render_node) }</g>
            <g>{ for (0..arrangement.seats.len()).map(|seat| client(arrangement, seat, ring.answer.as_ref(), props.person)) }</g>
            // With `is-right`, a text extends to the right of its position.
            <g class="is-right">{ for link_labels.iter().zip(0..).map(link_label) }</g>
            if let Some(key) = key_name {
                <g class="is-right key-name">
                    { label("word", -320.0, -240.0, text!("key {key}", key = shortened(&format::client_text(key), 16))) }
                </g>
            }
        </svg>
    }
}

pub(super) fn path(class: &'static str, d: String) -> Html {
    html! { <path {class} {d} /> }
}

pub(super) fn label(class: &'static str, x: f64, y: f64, text: String) -> Html {
    html! { <text {class} x={x.round().to_string()} y={y.round().to_string()}>{ text }</text> }
}

/// Renders one node. A holder whose spot is large enough also shows its values.
fn node_group(
    props: &RingDrawingProps,
    spot: &Spot,
    appearance: &NodeAppearance,
    is_coordinator: bool,
) -> Html {
    let holder = props
        .ring
        .holders
        .iter()
        .find(|holder| holder.node == appearance.id)
        .filter(|_| spot.is_large);
    let class = classes!(
        "spot",
        // A silent node is down or paused. A highlighted node is selected, or is the topic of the caption.
        appearance.is_silent.then_some("is-silent"),
        appearance.is_highlighted.then_some("is-marked"),
        is_coordinator.then_some("is-asked"),
        holder.and_then(|holder| holder.fallback_for).map(|_| "is-fallback"),
    );
    html! {
        <g key={appearance.id.0} {class} transform={format!("translate({})", svg_point(spot.centre))}>
            if let Some(holder) = holder {
                <g transform={format!("scale({:.2})", spot.radius / HOLDER_RADIUS)}>
                    // A solid half circle on the left means that the node has the write. A dotted half circle on the
                    // right means that its reply counted towards the read. `pathLength` spaces the dots evenly.
                    if holder.has_write {
                        { path("half", "M0-53A53 53 0 0 0 0 53".to_owned()) }
                    }
                    if holder.counted_for_read {
                        <path class="half is-read" pathLength="18.02" d="M0-53A53 53 0 0 1 0 53" />
                    }
                    <circle class="disc is-large" r={HOLDER_RADIUS.to_string()} />
                    { held_values(holder) }
                </g>
            } else {
                <circle class="disc" r={format!("{:.1}", spot.radius)} />
            }
            if holder.is_some() || props.nodes.len() <= MAX_NAMED_NODES {
                { name_and_notes(spot, &notes(props, appearance, holder, is_coordinator)) }
            }
        </g>
    }
}

/// Renders the values that a holder has. If their text is too long for the disc, only the marks are drawn here, and
/// `notes` puts the text below the node's name.
fn held_values(holder: &HolderFrame) -> Html {
    let values = values_of(holder);
    match values_note(&values) {
        Some(text) => html! { <g><g key={text} class="held">{ marks(&values, 0.0) }</g></g> },
        None => value_marks(&values, -10.0, MAX_VALUE_LENGTH),
    }
}

/// Lists the values of a holder. A value of `None` is a tombstone.
fn values_of(holder: &HolderFrame) -> Vec<Option<String>> {
    holder.versions.iter().map(|version| version.value.clone()).collect()
}

/// Returns the note that describes a holder's values, or `None` if their text fits inside the disc.
fn values_note(values: &[Option<String>]) -> Option<String> {
    let is_long = |value: &String| value.chars().count() > MAX_VALUE_LENGTH;
    let needs_note = values.len() > 1 || values.iter().flatten().any(is_long);
    needs_note.then(|| describe_values(values, MAX_NOTE_LENGTH))
}

/// Lists the notes to show below a node's name.
fn notes(
    props: &RingDrawingProps,
    appearance: &NodeAppearance,
    holder: Option<&HolderFrame>,
    is_coordinator: bool,
) -> Vec<String> {
    let mut notes = Vec::from_iter(appearance.note.clone());
    let Some(holder) = holder else {
        notes.extend(is_coordinator.then(|| text!("forwards it").to_owned()));
        return notes;
    };
    notes.extend(values_note(&values_of(holder)));
    if props.ring.holders.len() <= MAX_ANNOTATED_HOLDERS && !props.ring.is_worst_case {
        notes.extend(holder.has_write.then(|| text!("written").to_owned()));
        notes.extend(holder.counted_for_read.then(|| text!("read" in "a copy").to_owned()));
    }
    notes
}

/// Renders a node's name and notes outside the ring.
fn name_and_notes(spot: &Spot, notes: &[String]) -> Html {
    const LINE_HEIGHT: f64 = 21.0;
    /// The width of a character at the largest font size, which phones use.
    const CHARACTER_WIDTH: f64 = 9.5;
    let anchor = spot.anchor;
    let name = spot.node.to_string();
    if spot.is_crowded {
        // There is no room for notes, so only the name is drawn, a little outside the ring.
        let outside = Point::default().towards(anchor, 1.17);
        return label("name", outside.x - spot.centre.x, outside.y - spot.centre.y, name);
    }
    let (class, direction) = if anchor.x < -1.0 { ("is-left", -1.0) } else { ("is-right", 1.0) };
    let x = direction * (spot.radius + if spot.is_large { 20.0 } else { 9.0 });
    // The number of characters that fit between the node and the edge of the picture.
    let max_length = ((WIDTH / 2.0 - (anchor.x + x).abs()) / CHARACTER_WIDTH) as usize;
    let notes: Vec<String> = notes.iter().flat_map(|note| wrap_note(note, max_length)).collect();
    // Shift the text of nodes near the top or bottom outwards to clear the ring, but keep it inside the picture.
    let block_height = LINE_HEIGHT * notes.len() as f64;
    let first_line_y = (anchor.y * 0.14 - block_height / 2.0)
        .min(HEIGHT / 2.0 - 10.0 - anchor.y - block_height)
        .max(12.0 - HEIGHT / 2.0 - anchor.y);
    html! {
        <g {class}>
            { label("name", x, first_line_y, name) }
            { for notes.into_iter().zip(1..).map(|(note, line)| label("soft", x, first_line_y + LINE_HEIGHT * f64::from(line), note)) }
        </g>
    }
}

/// Wraps a note that is longer than `max_length` characters into two lines, at the last space that fits.
fn wrap_note(note: &str, max_length: usize) -> Vec<String> {
    let spaces =
        note.char_indices().take(max_length + 1).filter(|(_, character)| *character == ' ');
    match spaces.last().filter(|_| note.chars().count() > max_length) {
        Some((index, _)) => vec![note[..index].to_owned(), note[index + 1..].to_owned()],
        None => vec![note.to_owned()],
    }
}

/// Returns the only value, shortened to `max_length` characters, or else the number of values.
fn describe_values(values: &[Option<String>], max_length: usize) -> String {
    match values {
        [None] => text!("deleted").to_owned(),
        [Some(value)] => shortened(&format::client_text(value), max_length),
        several => text!("{number} values", number = several.len()),
    }
}

/// Renders the marks of values at height `y`, and below them a text of at most `max_length` characters. A value of
/// `None` is a tombstone.
pub(super) fn value_marks(values: &[Option<String>], y: f64, max_length: usize) -> Html {
    if values.is_empty() {
        return label("soft", 0.0, y + 10.0, text!("nothing").to_owned());
    }
    let text = describe_values(values, max_length);
    let class = if text.chars().count() > MAX_VALUE_LENGTH { "long" } else { "word" };
    html! {
        // The `key` attribute makes Yew create a new element for a new value, which restarts the arrival animation.
        <g><g key={text.clone()} class="held">{ marks(values, y) }{ label(class, 0.0, y + 29.0, text) }</g></g>
    }
}

/// Renders the marks of up to three values side by side at height `y`, followed by a plus sign if there are more
/// values.
fn marks(values: &[Option<String>], y: f64) -> Html {
    let slot_count = values.len().min(4) as f64;
    let size = match values.len() {
        1 => 30.0,
        2 | 3 => 22.0,
        _ => 17.0,
    };
    let x = |index: u8| (f64::from(index) - (slot_count - 1.0) / 2.0) * size;
    let placed_mark =
        |(value, index): (&Option<String>, u8)| mark(value.as_deref(), x(index), y, size);
    html! {
        <>
            { for values.iter().zip(0..3).map(placed_mark) }
            if values.len() > 3 {
                { label("word", x(3), y + 6.0, "+".to_owned()) }
            }
        </>
    }
}

/// Renders a value's mark, or a tombstone for `None`.
pub(super) fn mark(value: Option<&str>, x: f64, y: f64, size: f64) -> Html {
    let corner = svg_point(Point { x: x - size / 2.0, y: y - size / 2.0 });
    let (class, d) = value.map(mark_of).map_or(("is-deleted", Picture::Tombstone.path()), |mark| {
        (mark.hue.class(), mark.outline.path())
    });
    // The outlines are defined in a square of 16 by 16 units.
    html! { <path class={classes!("shape", class)} {d} transform={format!("translate({corner}) scale({})", size / 16.0)} /> }
}

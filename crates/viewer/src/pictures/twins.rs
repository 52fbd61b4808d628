//! The picture of the Twins view, which compares two runs side by side. For each run, it draws the ring with the
//! selected operation, and the number of stale reads.
//!
//! `ValueMarks` gives each value a colour and a shape, and `Scene::describe` adds a sentence for screen readers.

use ringside_lab::NodeId;
use ringside_lab::ring::{AnswerFrame, HolderFrame};
use ringside_language::text;

use super::Point;
use super::ring::{ArrangementInput, svg_point};
use super::scene::{InnerRing, Paint, Scene, Size, Text, TextStyle};
use super::values::ValueMarks;
use crate::features::twins::{RunSnapshot, TwinsFrame};
use crate::format;

/// The height reserved above each ring, for the run's name.
const NAME_HEIGHT: f64 = 30.0;
/// The height reserved below each ring, for the number of stale reads.
const COUNT_HEIGHT: f64 = 62.0;
/// The minimum radius of the client's circle, so that the operation's result fits into it.
const MIN_CLIENT_RADIUS: f64 = 33.0;

pub(super) fn draw(frame: &TwinsFrame, marks: &ValueMarks, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let Some(runs) = &frame.runs else {
        // The other run is not ready yet, so draw two placeholders.
        for x_fraction in [0.25, 0.75] {
            scene.circle(
                Paint::Absent,
                Point::new(x_fraction * size.width, size.height / 2.0),
                size.width / 7.0,
            );
        }
        scene.describe(text!("The other run is being opened."));
        return scene;
    };
    let outer_radius =
        (size.width / 4.0 - 2.0).min((size.height - NAME_HEIGHT - COUNT_HEIGHT) / 2.0);
    for ((run, name), x_fraction) in runs.iter().zip(frame.names()).zip([0.25, 0.75]) {
        let centre =
            Point::new(x_fraction * size.width, (size.height + NAME_HEIGHT - COUNT_HEIGHT) / 2.0);
        let name_style = if size.is_narrow() { TextStyle::Word } else { TextStyle::Big };
        scene.describe(&format!("{name}:"));
        let name = name_style.fit(&name, size.width / 2.0 - 10.0);
        scene.text(Text::new(name_style, centre.moved(0.0, -outer_radius - 16.0), name));
        draw_ring(&mut scene, run, marks, centre, outer_radius);
        // Count only the reads that were answered in both runs.
        let staleness = &run.answered_in_both.staleness;
        let [stale, reads] = [staleness.stale, staleness.reads].map(format::thousands);
        let stale_text = text!("{part} of {cases}", part = stale, cases = reads);
        scene.describe(&format!("{stale_text} {}.", text!("reads were stale")));
        let count_style = if size.is_narrow() { TextStyle::Big } else { TextStyle::Huge };
        scene.text(
            Text::new(count_style, centre.moved(0.0, outer_radius + 20.0), stale_text)
                .bad_if(staleness.stale > 0),
        );
        scene.text(Text::note(centre.moved(0.0, outer_radius + 50.0), text!("reads were stale")));
    }
    scene
}

/// Draws one run's ring, with its nodes and its client, within `outer_radius` of `centre`.
fn draw_ring(
    scene: &mut Scene,
    run: &RunSnapshot,
    marks: &ValueMarks,
    centre: Point,
    outer_radius: f64,
) {
    // The holders are the nodes that hold the selected key.
    let holder_frames = &run.ring.holders;
    let holders: Vec<NodeId> = holder_frames.iter().map(|holder| holder.node).collect();
    let arrangement_input = ArrangementInput {
        grouped_nodes: &run.grouped_nodes,
        holders: &holders,
        is_partitioned: run.is_partitioned,
        dragged_partition_line: None,
    };
    let mut ring = InnerRing::new(arrangement_input, centre, outer_radius);
    // A seat is the position of a client. During a partition, a seat may lie outside the ring. Shrink the ring until
    // every seat fits within `outer_radius`.
    for seat in &ring.arrangement.seats {
        let offset = seat.centre.x.abs().max(seat.centre.y.abs()).max(1.0);
        let largest_scale = ((outer_radius - MIN_CLIENT_RADIUS) / offset)
            .min(outer_radius / (offset + seat.radius));
        ring.scale = ring.scale.min(largest_scale);
    }
    ring.draw_track(scene, run.is_partitioned);
    let answer = run.ring.answer.as_ref();
    let seat_index = answer
        .and_then(|answer| answer.coordinator)
        .map_or(0, |node| ring.arrangement.seat_of(node));
    let seat = ring.arrangement.seats[seat_index];
    let client_centre = ring.to_scene(seat.centre);
    // Draw a line from the client to each holder whose reply counted towards the read's quorum.
    for holder in holder_frames.iter().filter(|holder| holder.counted_for_read && answer.is_some())
    {
        if let Some(holder_centre) = ring.node(holder.node) {
            scene.line(Paint::Line, client_centre, holder_centre);
        }
    }
    // A spot is the position and size of one node. Only a spot with `is_large` has room to show values.
    for spot in &ring.arrangement.spots {
        let at = ring.to_scene(spot.centre);
        let radius = spot.radius * ring.scale;
        let node = &run.frame.nodes[spot.node.index()];
        let holder =
            holder_frames.iter().find(|holder| holder.node == spot.node).filter(|_| spot.is_large);
        let paint = match holder {
            _ if !node.up || node.paused => Paint::Absent,
            Some(_) => Paint::Card,
            None => Paint::Plain,
        };
        scene.circle(paint, at, radius);
        if let Some(holder) = holder {
            draw_holder(scene, holder, marks, at, radius);
        }
    }
    draw_answer(
        scene,
        answer,
        marks,
        client_centre,
        (seat.radius * ring.scale).max(MIN_CLIENT_RADIUS),
    );
}

/// Draws the values that a node holds for the selected key. A half circle on the left shows that the node has the
/// write, and a half circle on the right shows that its reply counted towards the read's quorum.
fn draw_holder(
    scene: &mut Scene,
    holder: &HolderFrame,
    marks: &ValueMarks,
    at: Point,
    radius: f64,
) {
    let values: Vec<Option<&str>> =
        holder.versions.iter().map(|version| version.value.as_deref()).collect();
    scene.values(marks, &values, at, 0.85 * radius);
    let arc_radius = 1.22 * radius;
    let half_circle = |sweep: u8| {
        format!(
            "M{}a{arc_radius:.1} {arc_radius:.1} 0 0 {sweep} 0 {:.1}",
            svg_point(at.moved(0.0, -arc_radius)),
            2.0 * arc_radius
        )
    };
    if holder.has_write {
        scene.path(Paint::Written, half_circle(0));
    }
    if holder.counted_for_read {
        scene.path(Paint::Read, half_circle(1));
    }
    scene.describe(&text!(
        "{node} has {value}.",
        node = holder.node,
        value = describe_values(&values)
    ));
}

/// Draws the client's circle. It shows the operation's result, or the progress towards the quorum until there is one.
fn draw_answer(
    scene: &mut Scene,
    answer: Option<&AnswerFrame>,
    marks: &ValueMarks,
    centre: Point,
    radius: f64,
) {
    let is_warning = answer.is_some_and(|answer| answer.is_warning);
    scene.circle(if is_warning { Paint::Warning } else { Paint::Card }, centre, radius);
    let fit_to_circle = |text: &str| TextStyle::StrongNote.fit(text, 1.75 * radius);
    match answer {
        Some(AnswerFrame { values: Some(values), outcome_text: Some(outcome_text), .. }) => {
            let values: Vec<Option<&str>> = values.iter().map(Option::as_deref).collect();
            scene.values(marks, &values, centre.moved(0.0, -12.0), 25.0);
            scene.text(
                Text::note(centre.moved(0.0, 13.0), fit_to_circle(&describe_values(&values)))
                    .strong(),
            );
            scene.describe(&format!(
                "{}: {}.",
                format::capitalised(outcome_text),
                describe_values(&values)
            ));
        }
        Some(AnswerFrame { outcome_text: Some(outcome_text), .. }) => {
            scene.text(Text::note(centre, fit_to_circle(outcome_text)).strong().bad_if(is_warning));
            scene.describe(&format!("{}.", format::capitalised(outcome_text)));
        }
        Some(AnswerFrame { votes: Some(votes), .. }) => {
            let votes_text =
                text!("{counted} of {needed}", counted = votes.counted, needed = votes.needed);
            scene.text(Text::word(centre, votes_text));
        }
        _ => scene.text(Text::note(centre, text!("client"))),
    }
}

/// Describes a list of values in a word or two. `None` is a tombstone.
fn describe_values(values: &[Option<&str>]) -> String {
    match values {
        [] => text!("nothing").to_owned(),
        [None] => text!("deleted").to_owned(),
        [Some(value)] => format::short_key(value),
        several => text!("{number} values", number = several.len()),
    }
}

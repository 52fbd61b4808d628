//! The pictures of a lesson's arithmetic: quorums as overlapping sets of replicas, and pairs of clock cards.

use std::cmp::Ordering;
use std::ops::Range;

use ringside_lab::NodeId;
use ringside_language::{count, text};
use ringside_teaching::clocks::{Clocks, Relation};
use ringside_teaching::lesson::Illustration;

use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene, Size, Text, TextStyle};

const MARGIN: f64 = 16.0;

pub(crate) fn draw(illustration: &Illustration, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    match illustration {
        Illustration::Quorums { n, r, w, is_answered } => {
            quorums(&mut scene, *n, [*r, *w], *is_answered);
        }
        Illustration::Clocks { pairs, is_answered } => {
            let row_height = ((size.height - 2.0 * MARGIN) / pairs.len() as f64).min(130.0);
            let top = (size.height - row_height * pairs.len() as f64) / 2.0;
            for (index, pair) in pairs.iter().enumerate() {
                let centre = Point::new(size.width / 2.0, top + row_height * (index as f64 + 0.5));
                clock_pair(
                    &mut scene,
                    pair,
                    Rect::new(centre, size.width.min(620.0), row_height),
                    *is_answered,
                );
            }
        }
    }
    scene
}

/// Draws a row of replicas. The write quorum begins at the left and the read quorum at the right, so that they overlap
/// as little as they can.
fn quorums(scene: &mut Scene, n: u16, [r, w]: [Option<u16>; 2], is_answered: bool) {
    let centre = scene.size.centre();
    let stride = ((scene.size.width - 2.0 * MARGIN) / f64::from(n)).min(96.0);
    let x_of = |index: f64| centre.x + (index - f64::from(n) / 2.0) * stride;
    let written = 0..w.unwrap_or(0);
    let read = n - r.unwrap_or(0)..n;
    let sentence = |scene: &mut Scene, at: Point, words: String| {
        scene.describe(&format!("{}.", words.trim_end_matches('.')));
        let half_width = TextStyle::Bold.width(&words) / 2.0;
        let x = at.x.min(scene.size.width - half_width).max(half_width);
        scene.text(Text::word(Point::new(x, at.y), words));
    };
    // `side` is -1 for the set whose label is above the row, and 1 for the other.
    let set = |scene: &mut Scene, members: &Range<u16>, paint: Paint, side: f64, label: String| {
        let middle = x_of(f64::midpoint(members.start.into(), members.end.into()));
        let area = Rect::new(
            Point::new(middle, centre.y + side * 14.0),
            stride * members.len() as f64 - 4.0,
            stride + 30.0,
        );
        scene.rect(paint, area, 16.0);
        sentence(scene, Point::new(middle, centre.y + side * (stride / 2.0 + 48.0)), label);
    };
    sentence(
        scene,
        centre.moved(0.0, -stride / 2.0 - 100.0),
        count!(n, "N = # replica", "N = # replicas"),
    );
    if let Some(w) = w {
        set(scene, &written, Paint::WriteQuorum(None), -1.0, text!("Write: W = {w}"));
    }
    if let Some(r) = r {
        set(scene, &read, Paint::ReadQuorum, 1.0, text!("Read: R = {r}"));
    }
    for index in 0..n {
        let is_shared = is_answered && written.contains(&index) && read.contains(&index);
        let at = Point::new(x_of(f64::from(index) + 0.5), centre.y);
        scene.circle(if is_shared { Paint::Ink } else { Paint::Card }, at, stride * 0.36);
        scene.text(Text::word(at, NodeId(index).to_string()).inverse_if(is_shared));
    }
    if is_answered {
        let shared_count = written.end.saturating_sub(read.start);
        let conclusion = if shared_count == 0 {
            text!("{lacking} of {n} replicas lack the write.", lacking = n - written.end)
        } else {
            count!(
                shared_count,
                "At least # replica is in both.",
                "At least # replicas are in both."
            )
        };
        sentence(scene, centre.moved(0.0, stride / 2.0 + 100.0), conclusion);
    }
}

/// Draws two clocks as cards. The answer adds their relation between them, and the comparison of each entry below.
fn clock_pair(scene: &mut Scene, pair: &Clocks, row: Rect, is_answered: bool) {
    let counters = pair.counters();
    let card_width = row.width * 0.31;
    let middle = row.centre.moved(0.0, -12.0);
    let clocks = [0, 1].map(|side| {
        let entries: Vec<String> = counters.iter().map(|entry| entry[side].to_string()).collect();
        format!("({})", entries.join(", "))
    });
    for (clock, side) in clocks.iter().zip([-1.0, 1.0]) {
        let at = middle.moved(side * row.width * 0.33, 0.0);
        scene.rect(
            Paint::Card,
            Rect::new(at, card_width, (row.height - 34.0).clamp(24.0, 60.0)),
            10.0,
        );
        scene.text(Text::big(at, TextStyle::Large.fit(clock, card_width - 8.0)));
    }
    let relation = match pair.relation() {
        _ if !is_answered => "?",
        Relation::Before => text!("is before"),
        Relation::After => text!("is after"),
        Relation::Equal => text!("equals"),
        Relation::Concurrent => text!("concurrent"),
    };
    scene.text(Text::word(middle, relation));
    scene.describe(&format!("{} {relation} {}.", clocks[0], clocks[1]));
    if is_answered {
        let compare = |[first, second]: &[u64; 2]| match first.cmp(second) {
            Ordering::Less => format!("{first} < {second}"),
            Ordering::Equal => format!("{first} = {second}"),
            Ordering::Greater => format!("{first} > {second}"),
        };
        let comparisons = counters.iter().map(compare).collect::<Vec<_>>().join(",  ");
        let at = middle.moved(0.0, (row.height / 2.0 - 4.0).min(44.0));
        scene.text(Text::note(at, TextStyle::Note.fit(&comparisons, row.width)));
    }
}

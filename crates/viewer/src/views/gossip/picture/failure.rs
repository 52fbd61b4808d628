//! Failure detection: what each node believes of the subject, and how near it is to suspecting it.

use ringside_lab::faults::Fault;
use ringside_lab::views::gossip::{SuspicionHistory, suspicion_level};
use ringside_lab::{Detection, Lab};
use ringside_language::{number, text};

use super::count_chart::CountChart;
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene, Shape, Text, TextColour};
use crate::format;
use crate::views::gossip::{GossipFrame, Opinion};
use crate::views::ring::picture::{PlacedNode, RingPicture};

const BAR_WIDTH: f64 = 96.0;
const BAR_HEIGHT: f64 = 10.0;
/// The distance from the start of a bar to the mark of the limit.
const LIMIT_WIDTH: f64 = 76.0;
/// The height of a belief with its bar, and the bar's name.
const LABEL_HEIGHT: f64 = 50.0;

/// Labels some nodes, and says in the middle what the `majority` believes and where the limit is.
pub(super) fn draw_labels(
    picture: &mut RingPicture<'_>,
    frame: &GossipFrame,
    lab: &Lab,
    nodes: &[PlacedNode],
    majority: Option<Opinion>,
) {
    let (quantity, limit) = match frame.peer_views.detection {
        Detection::Timeout { after } => (
            text!("silence"),
            text!("{time} of silence", time = format::configured_duration(after)),
        ),
        Detection::PhiAccrual { threshold } => {
            (text!("suspicion"), format!("phi {}", number(&threshold.to_string())))
        }
    };
    for node in nodes {
        let start = picture.scene.next_shape();
        let has_bar = suspicion_level(lab, node.node, frame.subject).is_some();
        draw_label(picture, frame, node, has_bar.then_some(quantity));
        picture.scene.name_since(start, node.node.to_string());
    }
    let centre = picture.layout.ring.centre;
    if let Some(majority) = majority {
        let label = text!("most: {belief}", belief = majority.quote(frame.subject));
        picture.scene.describe(&format!("{label}."));
        picture.label_near(Text::word(centre.moved(0.0, -34.0), label), 40.0);
    }
    if !picture.scene.suspicion_bars.is_empty() {
        let note = text!("The mark is the limit: {limit}.");
        picture.scene.describe(&note);
        picture.label_centre(&note, 165.0_f64.min(1.2 * picture.layout.ring.radius));
    }
}

/// Draws what a node believes, with an empty bar of this name. The subject gets its true state instead.
fn draw_label(
    picture: &mut RingPicture<'_>,
    frame: &GossipFrame,
    node: &PlacedNode,
    bar_name: Option<&str>,
) {
    let opinion = frame.opinion(node.node);
    let words = opinion.map_or_else(
        || frame.true_state_label().to_owned(),
        |opinion| opinion.quote(frame.subject),
    );
    picture.scene.describe(&format!("{}: {words}.", node.node));
    let mut label = Text::word(Point::default(), words)
        .bad_if(opinion.is_none() && !frame.is_subject_responsive());
    if opinion == Some(Opinion::Up) {
        label.tone = TextColour::Muted;
    }
    // A label keeps its place when the belief changes.
    let widest = Text::word(Point::default(), Opinion::Down.quote(frame.subject)).area().width;
    let wanted = Rect::new(label.at, label.area().width.max(widest).max(BAR_WIDTH), LABEL_HEIGHT);
    let bar_name = bar_name.filter(|_| opinion.is_some());
    let Some((name, area)) =
        bar_name.and_then(|name| Some((name, picture.take_area_beside(node, wanted.grown(1.0))?)))
    else {
        picture.label_node(node, label);
        return;
    };
    let scene = &mut *picture.scene;
    scene.text(Text { at: area.centre.moved(0.0, -16.0), ..label });
    let left = area.centre.moved(-BAR_WIDTH / 2.0, 2.0);
    scene.rect(Paint::Shade, Rect::from_left(left, BAR_WIDTH, BAR_HEIGHT), 2.0);
    scene.line(Paint::Strong, left.moved(LIMIT_WIDTH, -8.0), left.moved(LIMIT_WIDTH, 7.0));
    scene.text(Text::note(area.centre.moved(0.0, 18.0), name));
    scene.suspicion_bars.push((node.node, left));
}

/// Returns the filled parts of a scene's bars at the present moment. Each leaves a gap at the mark.
pub(super) fn filled_bars(frame: &GossipFrame, lab: &Lab, scene: &Scene) -> Vec<Shape> {
    let mut shapes = Vec::new();
    for &(node, left) in &scene.suspicion_bars {
        let level = suspicion_level(lab, node, frame.subject).unwrap_or_default();
        let length = (level * LIMIT_WIDTH).round();
        for [from, to] in [[0.0, LIMIT_WIDTH - 1.0], [LIMIT_WIDTH + 1.0, BAR_WIDTH]] {
            let part = Rect::from_left(left.moved(from, 0.0), length.min(to) - from, BAR_HEIGHT);
            shapes.extend((part.width > 0.0).then_some(Shape::Box(Paint::Amber, part, 0.0)));
        }
    }
    shapes
}

pub(super) fn chart(frame: &GossipFrame) -> CountChart {
    let origin = |history: &SuspicionHistory| {
        let name = match history.cause {
            Some(Fault::Down(_)) => text!("crash" in "the moment"),
            Some(Fault::Paused(_)) => text!("pause" in "the moment"),
            Some(_) => text!("cut" in "the moment"),
            None => text!("first suspicion"),
        };
        (history.from, name)
    };
    CountChart {
        title: text!("Nodes that suspect {node}", node = frame.subject),
        origin: frame.suspicions.as_ref().map(origin),
        steps: frame.suspicions.as_ref().map_or_default(|history| history.steps.clone()),
        node_count: frame.opinions.len(),
    }
}

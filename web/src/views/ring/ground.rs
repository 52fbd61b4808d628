//! The ground of the ring, on which the pointer draws a partition or selects a key.

use std::rc::Rc;

use ringside_viewer::drawing::scene::Scene;
use ringside_viewer::drawing::{Point, svg_point};
use ringside_viewer::views::cases::CaseMessage;
use ringside_viewer::views::ring::picture::{KeyDot, RingLayout};
use ringside_viewer::{Message, SelectionMessage, format};
use web_sys::Element;
use yew::prelude::*;

use crate::runtime::{Runtime, use_runtime};
use crate::views::picture::DrawnScene;

/// The minimum length of a dragged line that partitions the ring, in scene units. Shorter drags count as clicks.
const MIN_LINE_LENGTH: f64 = 100.0;
/// The distance from a key's dot within which a click selects the key, in scene units.
const DOT_REACH: f64 = 16.0;

#[derive(PartialEq, Properties)]
pub(super) struct GroundProps {
    pub(super) layout: Rc<RingLayout>,
    pub(super) drawn: DrawnScene,
}

/// Dragging a line across the ground partitions the network. A click closes the open menu, and opens the key or the case there.
#[component]
pub(super) fn Ground(GroundProps { layout, drawn }: &GroundProps) -> Html {
    let runtime = use_runtime();
    let dragged_line = use_state(|| None::<[Point; 2]>);
    let title = use_state_eq(|| None::<String>);
    let unit_px = drawn.unit_px;
    let on_pointer = {
        let dragged_line = dragged_line.clone();
        let title = title.setter();
        let layout = layout.clone();
        let scene = drawn.scene.clone();
        Callback::from(move |event: PointerEvent| {
            let Some(ground) = event.target_dyn_into::<Element>() else { return };
            let bounds = ground.get_bounding_client_rect();
            let pointer = Point::new(
                (f64::from(event.client_x()) - bounds.left()) / unit_px,
                (f64::from(event.client_y()) - bounds.top()) / unit_px,
            );
            match (event.type_().as_str(), *dragged_line) {
                ("pointerdown", _) if event.button() == 0 => {
                    let _ = ground.set_pointer_capture(event.pointer_id());
                    runtime.send(SelectionMessage::ClearNodes);
                    point_at_range(&runtime, &scene, pointer);
                    dragged_line.set(Some([pointer; 2]));
                }
                ("pointermove", Some([from, _])) => dragged_line.set(Some([from, pointer])),
                ("pointermove", None) => {
                    title.set(title_at(&scene, &layout, pointer));
                    point_at_range(&runtime, &scene, pointer);
                }
                // A finger leaves as soon as it is lifted.
                ("pointerleave", _) if event.pointer_type() == "touch" => {}
                ("pointerleave", _) => point_at_range(&runtime, &scene, Point::default()),
                ("pointerup", Some([from, _])) => {
                    dragged_line.set(None);
                    if let Some(message) = gesture(&scene, &layout, from, pointer) {
                        runtime.send(message);
                    }
                }
                _ => dragged_line.set(None),
            }
        })
    };
    html! {
        <div class="ring-ground" aria-hidden="true" title={(*title).clone()}
            onpointerdown={&on_pointer} onpointermove={&on_pointer} onpointerup={&on_pointer} onpointercancel={&on_pointer}
            onpointerleave={&on_pointer}>
            if let Some([from, to]) = *dragged_line {
                <svg><path class="as-broken" transform={format!("scale({unit_px:.3})")}
                    d={format!("M{}L{}", svg_point(from), svg_point(to))} /></svg>
            }
        </div>
    }
}

/// Tells "All keys" which range lies under the pointer, if that is another one.
fn point_at_range(runtime: &Runtime, scene: &Scene, pointer: Point) {
    let Some((band, reach)) = &scene.band else { return };
    let range = band.turn_at(pointer).map(|turn| reach.index_at(turn));
    if range != runtime.model().selection.pointed_range {
        runtime.send(SelectionMessage::PointAt(range));
    }
}

/// Returns what a drag or a click between two points asks for.
fn gesture(scene: &Scene, layout: &RingLayout, from: Point, to: Point) -> Option<Message> {
    if from.distance(to) < MIN_LINE_LENGTH {
        let case = scene.case_at(to).cloned().map(Message::from);
        return case.or_else(|| Some(SelectionMessage::SetKey(key_at(layout, to)?).into()));
    }
    let (side, line) = layout.cut_along([from, to])?;
    Some(Message::DrawPartition(side, line))
}

/// Says what a click at a point would open.
fn title_at(scene: &Scene, layout: &RingLayout, point: Point) -> Option<String> {
    let key = || Some(format::client_text(&key_at(layout, point)?));
    scene.case_at(point).map(CaseMessage::title).or_else(key)
}

fn key_at(layout: &RingLayout, point: Point) -> Option<String> {
    let distance = |dot: &&KeyDot| dot.at.distance(point);
    let near = layout.key_dots.iter().filter(|dot| distance(dot) <= DOT_REACH);
    near.min_by(|one, other| distance(one).total_cmp(&distance(other))).map(|dot| dot.key.clone())
}

//! The shapes of a scene as SVG.

use std::rc::Rc;

use ringside_viewer::drawing::scene::{
    Align, Paint, Pose, Scene, Shape, ShapeGroup, Text, TextColour, TextStyle,
};
use ringside_viewer::drawing::{Point, svg_number, svg_point};
use yew::prelude::*;

use crate::widgets::Icon;

/// One group of a scene. The props are equal if the groups are, so a new scene renders only what has changed.
#[derive(Properties)]
pub(crate) struct GroupProps {
    pub(crate) scene: Rc<Scene>,
    pub(crate) index: usize,
    /// Its pose in this frame, if it takes part in a motion.
    pub(crate) pose: Option<Pose>,
}

impl PartialEq for GroupProps {
    fn eq(&self, other: &Self) -> bool {
        let is_same_group = Rc::ptr_eq(&self.scene, &other.scene) && self.index == other.index;
        self.pose == other.pose
            && (is_same_group || self.scene.groups[self.index] == other.scene.groups[other.index])
    }
}

#[component]
pub(crate) fn Group(GroupProps { scene, index, pose }: &GroupProps) -> Html {
    let group = &scene.groups[*index];
    let class = classes!(
        (!group.key.is_empty() && pose.is_none()).then_some("slides"),
        group.is_faded.then_some("is-faded")
    );
    let style = format!("transform:translate({:.1}px,{:.1}px)", group.origin.x, group.origin.y);
    // The pose has an element of its own, so that no transition begins when the motion ends.
    html! {
        <g {class} {style} data-group={group.key.clone()}>
            if let Some(pose) = pose {
                <g style={pose_style(*pose)}>{ shapes_of_group(group) }</g>
            } else {
                { shapes_of_group(group) }
            }
        </g>
    }
}

fn pose_style(Pose { offset, scale, opacity, traced_length }: Pose) -> String {
    let [x, y] = [offset.x, offset.y].map(svg_number);
    // One dash of that length, and then a gap that is longer than any line.
    let dashes =
        traced_length.map_or("none".to_owned(), |length| format!("{} 9999", svg_number(length)));
    format!(
        "transform:translate({x}px,{y}px) scale({scale:.3});opacity:{opacity:.2};stroke-dasharray:{dashes}"
    )
}

/// Renders the shapes of a group. Those that a highlight lets fade do so together, so that they still cover each other.
pub(crate) fn shapes_of_group(group: &ShapeGroup) -> Html {
    if !(0..group.shapes.len()).any(|index| group.is_dimmed(index)) {
        return shapes(&group.shapes);
    }
    let indices: Vec<usize> = (0..group.shapes.len()).collect();
    let run = |indices: &[usize]| {
        html! {
            <g key={indices[0]} class={group.is_dimmed(indices[0]).then_some("is-dimmed")}>
                { for indices.iter().map(|index| shape(*index, &group.shapes[*index])) }
            </g>
        }
    };
    indices.chunk_by(|one, next| group.is_dimmed(*one) == group.is_dimmed(*next)).map(run).collect()
}

pub(crate) fn shapes(shapes: &[Shape]) -> Html {
    // Yew matches children without keys from the last one on, so a new shape at the end would change all others.
    shapes.iter().enumerate().map(|(index, drawn)| shape(index, drawn)).collect()
}

fn paint_classes(paint: Paint) -> Classes {
    classes!(paint.class(), paint.hue().map(ringside_viewer::drawing::values::Hue::class))
}

fn shape(key: usize, shape: &Shape) -> Html {
    let path = |paint: Paint, d: AttrValue, transform: Option<String>| {
        html! { <path {key} class={paint_classes(paint)} {d} {transform} /> }
    };
    match shape {
        Shape::Path(paint, d) => path(*paint, d.clone().into(), None),
        Shape::ScaledPath(paint, d, origin, unit) => path(
            *paint,
            d.clone().into(),
            Some(format!("translate({}) scale({unit:.3})", svg_point(*origin))),
        ),
        Shape::Value(mark, area) => {
            let (class, d) = match mark {
                Some(mark) => (mark.hue.class(), mark.outline.path()),
                None => ("is-deleted", Icon::Tombstone.path()),
            };
            let transform =
                format!("translate({}) scale({:.2})", svg_point(area.corner()), area.width / 16.0);
            html! { <path {key} class={classes!("shape", class)} {d} {transform} /> }
        }
        Shape::Box(paint, area, radius) => {
            let corner = area.corner();
            let [x, y, width, height, rx] =
                [corner.x, corner.y, area.width, area.height, *radius].map(svg_number);
            html! { <rect {key} class={paint_classes(*paint)} {x} {y} {width} {height} {rx} /> }
        }
        Shape::Text(label) => text(key, label, Html::from(&label.content)),
        Shape::TextOnPath(label, d) => {
            let id = format!("text-path-{key}");
            let content = html! { <textPath href={format!("#{id}")} startOffset="50%">{ &label.content }</textPath> };
            html! { <g {key}><path {id} d={d.clone()} />{ text(key, label, content) }</g> }
        }
    }
}

fn text(key: usize, text: &Text, content: Html) -> Html {
    let letters = match text.style {
        TextStyle::Note => "is-note",
        TextStyle::Monospace => "is-hash",
        TextStyle::StrongNote | TextStyle::Bold | TextStyle::Large | TextStyle::Huge => "is-strong",
    };
    let tone = match text.tone {
        TextColour::Plain => None,
        TextColour::Inverse => Some("is-inverse"),
        TextColour::Muted => Some("is-zero"),
        TextColour::Bad => Some("is-bad"),
        TextColour::Warning => Some("is-amber"),
    };
    let anchor = match text.align {
        Align::Start => "start",
        Align::Middle => "middle",
        Align::End => "end",
    };
    html! {
        <text {key} class={classes!(letters, tone)} x={svg_number(text.at.x)} y={svg_number(text.at.y)} text-anchor={anchor}
            font-size={svg_number(text.style.size())}>{ content }</text>
    }
}

/// Renders the miniature of a tile.
pub(crate) fn miniature(scene: &Scene) -> Html {
    html! {
        <svg class="miniature" viewBox={format!("0 0 {}", svg_point(Point::new(scene.size.width, scene.size.height)))} aria-hidden="true">
            { shapes(&scene.groups[0].shapes) }
        </svg>
    }
}

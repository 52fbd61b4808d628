//! The groups of a scene. During a motion, only those whose pose has changed are rendered in a frame.

use std::cell::Cell;
use std::rc::Rc;

use ringside_viewer::Viewer;
use yew::prelude::*;

use super::DrawnScene;
use crate::runtime::{Painter, use_runtime};
use crate::widgets::Group;

#[derive(PartialEq, Properties)]
pub(super) struct GroupsProps {
    pub(super) drawn: DrawnScene,
}

#[component]
pub(super) fn Groups(GroupsProps { drawn }: &GroupsProps) -> Html {
    let runtime = use_runtime();
    let elapsed_ms = use_state(|| None);
    let setter = elapsed_ms.setter();
    use_effect_with((), move |()| {
        let painter: Rc<dyn Painter> = Rc::new(MotionClock { shown_ms: Cell::new(None), setter });
        runtime.add_painter(&painter);
        move || drop(painter)
    });
    let scene = &drawn.scene;
    let elapsed_ms = elapsed_ms.unwrap_or(f64::MAX);
    let groups = scene.groups.iter().enumerate().filter(|(_, group)| !group.shapes.is_empty());
    groups
        .map(|(index, group)| (index, group, group.pose_at(elapsed_ms)))
        .filter(|(_, group, pose)| !group.is_passing || pose.is_some_and(|pose| pose.opacity > 0.0))
        .map(|(index, group, pose)| html! { <Group key={group.key.as_str()} scene={scene.clone()} {index} {pose} /> })
        .collect()
}

/// Passes the progress of the viewer's motion to the groups.
struct MotionClock {
    shown_ms: Cell<Option<f64>>,
    setter: UseStateSetter<Option<f64>>,
}

impl Painter for MotionClock {
    fn paint(&self, viewer: &Viewer) {
        let elapsed_ms = viewer.motion_elapsed_ms();
        if self.shown_ms.replace(elapsed_ms) != elapsed_ms {
            self.setter.set(elapsed_ms);
        }
    }
}

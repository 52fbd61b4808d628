//! A scene that is laid out for the room that it has on the screen.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use ringside_viewer::drawing::scene::{MovingLayer, Rect, Scene, Size, TextStyle};
use ringside_viewer::drawing::svg_number;
use ringside_viewer::pictures::{
    moving_layer_of, moving_layer_of_ring, moving_layer_with_keys, scene_of, scene_of_moving_ring,
    scene_of_ring,
};
use ringside_viewer::{Chunk, Snapshot, Viewer};
use web_sys::Element;
use yew::prelude::*;

use super::groups::Groups;
use super::picks::Picks;
use crate::browser::resize_observer::ResizeWatcher;
use crate::graphics::css_number;
use crate::runtime::{Painter, Runtime, use_runtime};

/// The size from which a scene grows with its room, and the least size that it is laid out for.
const USUAL: Size = Size { width: 800.0, height: 470.0 };
const LEAST: Size = Size { width: 440.0, height: 360.0 };
/// The width that the card of a message needs beside the middle of that message, in scene units.
const CARD_ROOM: f64 = 340.0;

/// The functions that make a picture. They are passed as values, so that the first download has only those of the ring.
#[derive(Clone, Copy)]
pub(crate) struct SceneSource {
    /// The identity of the source. Functions cannot be compared reliably.
    name: &'static str,
    scene: fn(&Viewer, Size) -> Option<Scene>,
    pub(crate) moving_layer: fn(&Viewer, &Scene) -> MovingLayer,
}

impl SceneSource {
    pub(crate) const RING: Self =
        Self { name: "ring", scene: scene_of_ring, moving_layer: moving_layer_of_ring };
    pub(crate) const MOVING_RING: Self = Self {
        name: "moving ring",
        scene: scene_of_moving_ring,
        moving_layer: moving_layer_with_keys,
    };
    pub(crate) const ANY_VIEW: Self =
        Self { name: "any view", scene: scene_of, moving_layer: moving_layer_of };
}

impl PartialEq for SceneSource {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

/// A scene with its scale.
#[derive(Clone)]
pub(crate) struct DrawnScene {
    pub(crate) scene: Rc<Scene>,
    /// The length of a scene unit, in CSS pixels.
    pub(crate) unit_px: f64,
}

/// A scene is replaced whenever it or its scale changes.
impl PartialEq for DrawnScene {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.scene, &other.scene)
    }
}

impl DrawnScene {
    pub(crate) fn svg(&self) -> Html {
        html! {
            <>
                <svg viewBox={self.view_box()} role="img" aria-label={self.scene.description.clone()}>
                    <Groups drawn={self.clone()} />
                </svg>
                { self.picks() }
            </>
        }
    }

    /// Renders the buttons that highlight things, while the user chooses those.
    pub(crate) fn picks(&self) -> Html {
        html! { if !self.scene.picks.is_empty() { <Picks drawn={self.clone()} /> } }
    }

    pub(crate) fn view_box(&self) -> String {
        format!("0 0 {} {}", self.scene.size.width as u32, self.scene.size.height as u32)
    }

    /// Returns the style that puts an element of the class `over` on an area of the scene.
    pub(crate) fn style_over(&self, area: Rect) -> String {
        let [x, y, width, height] = [area.centre.x, area.centre.y, area.width, area.height]
            .map(|length| svg_number(length * self.unit_px));
        format!(
            "transform:translate({x}px,{y}px) translate(-50%,-50%);width:{width}px;height:{height}px"
        )
    }

    /// Like [`Self::style_over`], for the button of a popover. Firefox and Safari ignore a transform when they place that.
    pub(crate) fn anchor_style(&self, area: Rect) -> String {
        let corner = area.corner();
        let [x, y, width, height] = [corner.x, corner.y, area.width, area.height]
            .map(|length| svg_number(length * self.unit_px));
        format!("left:{x}px;top:{y}px;width:{width}px;height:{height}px")
    }

    /// Renders the card of the open message beside an area. On the ring, the card opens to the left, away from the
    /// votes, if it has room there. Elsewhere it opens towards the middle of the scene.
    pub(crate) fn message_card(&self, runtime: &Runtime, area: Rect) -> Html {
        let Scene { size, ring, .. } = &*self.scene;
        let at = area.centre;
        let side = if ring.is_some() && at.x > CARD_ROOM {
            -1.0
        } else if ring.is_some() {
            1.0
        } else {
            (size.width / 2.0 - at.x).signum()
        };
        let [x, y, side] =
            [(at.x + side * area.width / 2.0) * self.unit_px, 100.0 * at.y / size.height, side]
                .map(svg_number);
        html! { <div style={format!("--x:{x}px;--y:{y}%;--side:{side}")}>{ runtime.render(Chunk::Inspector, &runtime.model()) }</div> }
    }

    /// Returns the style that gives an element the scene's smallest letters.
    pub(crate) fn font_style(&self) -> String {
        format!("font-size:{}px", svg_number(TextStyle::Note.size() * self.unit_px))
    }
}

/// Lays out a scene for an element: with each snapshot, and in each frame if the scene is animated. Returns the reference for
/// the element, and the scene. A strip takes its scale from its width and its font alone.
#[hook]
pub(crate) fn use_scene(source: SceneSource, is_strip: bool) -> (NodeRef, Option<DrawnScene>) {
    let runtime = use_runtime();
    let room = use_node_ref();
    let drawn = use_state(|| None);
    let setter = drawn.setter();
    use_effect_with((source, room.clone()), move |(source, room)| {
        let painter = Rc::new(ScenePainter {
            source: *source,
            room: room.cast(),
            is_strip,
            fit: Cell::default(),
            last: RefCell::default(),
            setter,
        });
        painter.measure();
        runtime.add_painter(&(painter.clone() as Rc<dyn Painter>));
        let resizing = ResizeWatcher::watch(painter.room.clone().as_ref(), move || {
            painter.measure();
            runtime.paint();
        });
        move || drop(resizing)
    });
    (room, (*drawn).clone())
}

/// Lays out the scene, and renders it if it has changed.
struct ScenePainter {
    source: SceneSource,
    room: Option<Element>,
    is_strip: bool,
    /// The size of the scene, and the length of its unit in CSS pixels.
    fit: Cell<(Size, f64)>,
    /// The scene that is shown, and the snapshot that it was made from.
    last: RefCell<Option<(Rc<Snapshot>, Rc<Scene>)>>,
    setter: UseStateSetter<Option<DrawnScene>>,
}

impl ScenePainter {
    /// Measures the room. Its font size is that of the smallest letters.
    fn measure(&self) {
        let Some(room) = &self.room else { return };
        let style = gloo::utils::window().get_computed_style(room).ok().flatten();
        let least_px =
            style.and_then(|style| css_number(&style.get_property_value("font-size").ok()?));
        let width = f64::from(room.client_width().max(1));
        let height = f64::from(room.client_height().max(1));
        let to_fit = |size: Size| (width / size.width).min(height / size.height);
        let least_unit_px = least_px.unwrap_or_default() / TextStyle::Note.size();
        let unit_px = if self.is_strip {
            least_unit_px.min(width / LEAST.width)
        } else {
            to_fit(USUAL).max(least_unit_px).min(to_fit(LEAST))
        };
        self.fit.set((
            Size { width: (width / unit_px).floor(), height: (height / unit_px).floor() },
            unit_px,
        ));
        self.last.take();
    }
}

impl Painter for ScenePainter {
    fn paint(&self, viewer: &Viewer) {
        let snapshot = viewer.model().snapshot.clone();
        let mut last = self.last.borrow_mut();
        if last.as_ref().is_some_and(|(known, scene)| *known == snapshot && !scene.is_animated) {
            return;
        }
        let (size, unit_px) = self.fit.get();
        let scene = (self.source.scene)(viewer, size).map(Rc::new);
        if scene.as_ref() != last.as_ref().map(|(_, scene)| scene) {
            let drawn = |scene: Rc<Scene>| DrawnScene {
                unit_px: unit_px * size.width / scene.size.width,
                scene,
            };
            self.setter.set(scene.clone().map(drawn));
        }
        *last = scene.map(|scene| (snapshot, scene));
    }

    /// Stage has larger letters.
    fn read_colours(&self) {
        self.measure();
    }
}

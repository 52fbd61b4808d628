//! The views other than the ring: a row of buttons, and a picture that fills the rest of the pane.

mod frame;
mod scene;
mod shapes;
mod tools;

pub(crate) use frame::{STYLES, Tool, view_frame};
pub(crate) use scene::ScenePicture;
pub(crate) use tools::{illustration, scene_view};

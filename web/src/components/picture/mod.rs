//! The views: a row of buttons, and a picture that fills the rest of the pane.

mod drawn;
mod frame;
mod scene;
mod shapes;
mod tools;

pub(crate) use drawn::{DrawnScene, SceneSource, use_scene};
pub(crate) use frame::{Tool, buttons, details_button, view_frame};
pub(crate) use scene::ScenePicture;
pub(crate) use shapes::{miniature, shapes};
pub(crate) use tools::{illustration, scene_view};

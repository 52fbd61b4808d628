//! What every view has: a row of buttons, and a picture that fills the rest of the pane.

mod drawn;
mod frame;
mod groups;
mod picks;
mod scene;

pub(crate) use drawn::{DrawnScene, SceneSource, use_scene};
pub(crate) use frame::{Tool, buttons, details_button, setting_tool, view_frame, view_tools};
pub(crate) use picks::RowHighlight;
pub(crate) use scene::ScenePicture;

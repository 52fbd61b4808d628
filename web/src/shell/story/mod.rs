//! The story of a scenario: the button that begins it, and its captions.

mod story_bar;
mod tell_button;

pub(crate) use story_bar::story_bar;
pub(crate) use tell_button::TellButton;

//! The story of a scenario: the button that begins it, and its captions.

mod ending;
mod start_button;
mod story_bar;
mod tell_button;

pub(crate) use start_button::StartButton;
pub(crate) use story_bar::StoryBar;
pub(crate) use tell_button::TellButton;

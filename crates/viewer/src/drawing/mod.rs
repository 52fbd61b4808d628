//! The building blocks of pictures, which the session and the features also use. `pictures` exports them.

mod point;
pub mod strips;
pub mod values;
pub mod xml;

pub use point::Point;

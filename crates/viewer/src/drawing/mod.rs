//! The building blocks of pictures, which the session and the features also use. `pictures` exports them.

mod curve;
mod point;
pub mod strips;
pub mod values;

pub use curve::Curve;
pub use point::{Point, svg_number, svg_point};

//! The building blocks of pictures, as plain data: geometry, shapes, and colours by name.

pub(crate) mod area;
mod curve;
pub(crate) mod lanes;
mod point;
pub mod scene;
pub mod values;

pub use curve::Curve;
pub use point::{Point, svg_number, svg_point};

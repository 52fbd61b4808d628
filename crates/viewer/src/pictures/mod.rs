//! Pictures as plain data: geometry, shapes and colours by name. `web` paints them.

pub mod diagram;
pub mod kinds;
mod point;
pub mod ranges;
pub mod ring;
pub mod strips;
pub mod values;
pub mod xml;

pub use point::Point;

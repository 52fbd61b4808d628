//! Pictures as plain data: geometry, shapes and colours by name. `web` paints them.

pub mod diagram;
pub mod kinds;
pub mod ranges;
pub mod strips;
pub mod values;
pub mod xml;

//! The space-time diagram: layout, drawing, hit testing and descriptions.
//!
//! The lab gathers the events as plain data. This module turns them into a picture of lines, fills, marks and
//! words, which a canvas paints and [`svg()`] writes as a file. [`find()`] returns the event at a place.

mod bars;
mod describe;
mod events;
mod fault_spans;
mod find;
mod highlight;
mod lanes;
mod lines;
mod palette;
mod picture;
mod scale;
mod scene;
mod svg;
#[cfg(test)]
mod tests;

pub use describe::{Description, DiagramFrame, Row, clocks, describe};
pub use find::find;
pub use highlight::Evidence;
pub use lanes::Lanes;
pub use palette::{Palette, USUAL_SIZE_PX};
pub use picture::{Align, Item, Paint, Picture, Stroke, Words};
pub use scale::{Room, Scale};
pub use scene::{Subject, draw, summary};
pub use svg::svg;

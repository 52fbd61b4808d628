//! The geometry of the Ranges view: the places of the nodes, the zoom, and the sides of a partition.
//!
//! The unit of length is half the side of the picture. The origin is in its middle, x points to the right and y
//! downwards. A turn runs clockwise from the top, from 0 to 1.

mod cuts;
mod dial;
mod flow;
mod scene;
mod zoom;

pub use super::Point;
pub use cuts::Cuts;
pub use dial::{Curve, Dial};
pub use flow::{FlowTotals, Strands, Streams};
pub use scene::Scene;
pub use zoom::Zoom;

/// The radius of the token band's outer edge.
pub const BAND_OUTER: f64 = 0.89;

/// The radius of the token band's inner edge.
pub const BAND_INNER: f64 = 0.832;

/// The radius of the circle on which keys are marked.
pub const KEYS: f64 = BAND_INNER - 0.028;

/// The radius of the clients' area in the middle.
pub const HUB: f64 = 0.12;

/// The number of SVG units in half the stage's side.
pub const SVG: f64 = 1000.0;

//! The staleness lens with its curve, charts and strip of objectives, the table of N, R and W, and the
//! panels of the objectives and of the verdict.

mod alerts;
mod caveats;
mod chart;
mod charts;
mod curve;
mod objectives;
mod slo;
mod strip;
mod verdict;
mod view;

pub(crate) use chart::{Chart, ChartCanvas, most_rows};
pub(crate) use objectives::ObjectivesPanel;
pub(crate) use strip::StalenessStrip;
pub(crate) use verdict::VerdictPanel;
pub(crate) use view::StalenessLens;

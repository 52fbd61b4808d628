//! The app's charts, and their painter.
//!
//! Pure functions build a [`Plot`] from the measurements. The same plot is painted on a canvas, written into a table,
//! and described for screen readers, so that all three agree.

mod freshness;
mod labels;
mod over_time;
mod paint;
mod palette;
mod phi;
mod strips;
mod surface;

pub(crate) use freshness::Freshness;
pub(crate) use over_time::{CHARTS, ChartData, TimeChart, closed_windows};
pub(crate) use paint::paint;
pub(crate) use phi::{phi_plot, phi_summary, phi_table};
pub(crate) use ringside_lab::plot::{Plot, Table};
pub(crate) use strips::paint_strips;

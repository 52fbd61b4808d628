//! The Staleness view with its three charts, and the panels of the measurements and the SLOs.

mod alerts;
mod caveats;
mod chart;
mod charts;
mod curve;
mod live;
mod slo;
mod slo_panel;
mod view;

pub(crate) use chart::{Chart, ChartCanvas, max_rows};
pub(crate) use slo_panel::SloPanel;
pub(crate) use view::{measurements_panel, staleness_view};

use crate::browser::styles;

/// Adds the styles of the charts and the SLOs.
pub(crate) fn add_styles() {
    styles::add(include_str!("../../../../static/styles/staleness/view.css"));
    styles::add(include_str!("../../../../static/styles/staleness/slos.css"));
}
